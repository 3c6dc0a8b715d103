#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/keyed_messages.h"
#include "engine/connectors/sink/stream_description.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/pipeline/table/table_options.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

constexpr DataType kTimestamp{TypeKind::kTimestamp};

Fields fieldsOf(std::size_t count) { return Fields(count, {"c", kTimestamp}); }

// Has every kind of step and operator.
Plan samplePlan()
{
    const Scalar column = Scalar::column(0, kTimestamp);
    const Scalar call{Scalar::Kind::kCall, {TypeKind::kDecimal, 2}, -5, "f", {column}};
    const Aggregation sum{"sum", {0}, 0, true, kTimestamp};
    Plan plan{
        "SQL", {{"t", {{"a", "b c"}}, fieldsOf(1), {0}, {}, 0, Envelope::kUpsert}}, {}, {}, 77};
    const auto add = [&plan](Operator operation, std::size_t width) {
        const StageInput input{true, 0, {}, fieldsOf(1), {}, 0, -1, Clock::kArrival};
        plan.stages.push_back(
            {"s", "", {input}, std::move(operation), fieldsOf(width), {}, fieldsOf(width)});
    };
    add(JoinOperator{JoinKind::kAnti, {}, -3, 4, 5}, 1);
    plan.stages[0].inputs.push_back(
        {true, 0, {}, {{"c", kTimestamp}}, {}, {}, 0, Clock::kEvent, true, 1});
    add(GroupOperator{{sum}, WindowSpec{6, 3, 1}}, 3);
    add(TopOperator{RankKind::kDenseRank, {{0, true, false}}, 9, false, true, false}, 1);
    add(OverOperator{{}, 8, true}, 1);
    add(UpsertOperator{}, 1);
    add(PassOperator{}, 1);
    plan.stages[5].steps = {
        FilterStep{call},
        UnnestStep{{Scalar::Kind::kLiteral, {TypeKind::kJson}, 0, "[]"}, true, false},
        WindowStep{0, {4, 2, 1}},
        ArrivalStep{},
        LookupStep{"l", {}, fieldsOf(1), {0}, {column}, true},
        ProjectStep{{column}}};
    plan.stages[5].output = 0;
    plan.outputs = {{"o", fieldsOf(1), {0}, true, false}};
    return plan;
}

// Written by hand from FORMAT.md.
std::string versionOneText()
{
    const std::string one = "1 1 c5 0 ";
    const std::string three = "3 1 c5 0 1 c5 0 1 c5 0 ";
    const std::string column = "0 5 0 0 0 0 ";
    const std::string input = "1 0 0 " + one + "0 1 0 -1 1 0 0 ";
    const std::string head = "1 s0 1 " + input;
    const std::string tail = one + "0 " + one + "0 0 ";
    std::string text = "foreshard-plan 1 3 SQL1 1 t2 1 a3 b c" + one + "1 0 0 1 0 2 6 ";
    text += "1 s0 2 " + input + "1 0 0 " + one + "0 0 0 0 1 1 2 5 0 1 -3 1 4 5 " + tail;
    text += head + "1 1 3 sum1 0 1 0 1 5 0 1 6 3 1 " + three + "0 " + three + "0 0 ";
    text += head + "3 2 1 0 1 0 9 0 1 0 " + tail;
    text += head + "4 0 1 8 1 0 " + tail;
    text += head + "5 " + tail;
    text += head + "0 " + one + "6 0 2 3 2 -5 1 f1 " + column + "2 1 9 0 0 2 []0 1 0 3 0 4 2 1 4 ";
    text += "5 1 l0 " + one + "1 0 1 " + column + "1 0 1 1 " + column + one + "0 1 0 ";
    return text + "1 1 o" + one + "1 0 1 0 0 77 ";
}

}  // namespace

class StoredPlanTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void versionOne_isWrittenAndRead()
    {
        QCOMPARE(encodePlan(samplePlan()), versionOneText());
        QCOMPARE(encodePlan(decodePlan(versionOneText()).value()), versionOneText());
    }

    void versionFive_isWrittenAndRead()
    {
        const std::string one = "1 1 c5 0 ";
        const std::string text =
            "foreshard-plan 5 0 1 1 t0 0 0 0 0 0 0 0 "
            "1 1 s0 1 1 0 1 1 1 1 5 0 -9223372036854775808 0 0 "
            + one + "0 0 0 0 0 0 1 1 1 3 max1 0 0 0 5 0 0 0 0 1 " + one + "0 " + one
            + "1 1 0 0 1 1 o" + one + "0 1 1 0 1 0 1 0 0 ";
        const Plan plan = decodePlan(text).value();
        QVERIFY(plan.stages[0].inputs[0].isSeed);
        QVERIFY(std::get<GroupOperator>(plan.stages[0].operation).keepsEmpty);
        QVERIFY(plan.outputs[0].order.at(0).descending);
        QCOMPARE(encodePlan(plan), text);
    }

    void version10_hasSizesAndReasons()
    {
        const std::string text =
            "foreshard-plan 10 152 CREATE TABLE t (k TEXT) WITH (path='s.csv'); SELECT 1 AS a "
            "FROM t x JOIN t y USING (k) JOIN t z USING (k) UNION ALL SELECT 2 FROM t x JOIN t y "
            "USING (k)1 1 t2 4 path5 s.csv1 1 k8 0 0 0 0 0 0 0 0 0 0 0 0 0 8 3 6 join-115 inner "
            "join on k2 1 0 0 1 1 k8 0 0 0 0 1 0 0 0 0 0 0 0 0 1 0 0 1 1 k8 0 0 0 0 1 0 0 0 0 0 1"
            " 0 0 2 0 0 0 0 0 0 0 0 2 1 k8 0 0 0 0 1 k8 0 0 0 0 0 2 1 k8 0 0 0 0 1 k8 0 0 0 0 0 0"
            " 0 0 1 27 computes 2 equal joins once6 join-215 inner join on k2 0 0 1 1 1 0 8 0 0 0"
            " 0 0 0 0 1 1 k8 0 0 0 0 1 0 0 0 0 0 0 0 0 1 0 0 1 1 k8 0 0 0 0 1 0 0 0 0 0 1 0 0 2 0"
            " 0 0 0 0 0 0 0 2 1 k8 0 0 0 0 1 k8 0 0 0 0 1 1 1 1 2 0 0 0 0 1 0 0 1 1 a2 0 0 0 0 0 "
            "0 0 0 1 0 8 select-317 pass rows through2 0 1 0 1 1 a2 0 0 0 0 0 0 0 0 0 0 0 0 0 0 1"
            " 1 1 1 2 0 0 0 0 2 0 0 1 1 a2 0 0 0 0 0 0 0 0 0 0 0 0 0 1 1 a2 0 0 0 0 0 1 1 a2 0 0 "
            "0 0 0 1 0 0 0 0 0 1 6 result1 1 a2 0 0 0 0 0 0 1 0 0 1 0 0 ";
        const Plan plan = decodePlan(text).value();
        QCOMPARE(plan.sources.at(0).bytes, 8U);
        QCOMPARE(plan.stages.at(0).reason, "computes 2 equal joins once");
        QCOMPARE(encodePlan(plan), text);
    }

    void newerVersion_isUnsupported()
    {
        QCOMPARE(decodePlan("foreshard-plan 13 x").error().code, Errc::kUnsupported);
    }

    void truncatedPlan_isCorrupt()
    {
        const std::string text = versionOneText();
        for (std::size_t size = 0; size < text.size(); ++size)
            QCOMPARE(decodePlan(text.substr(0, size)).error().code, Errc::kCorrupt);
        QVERIFY(!decodePlan(text + "0 ").ok());
        QVERIFY(!decodePlan("foreshard-plan 1 0 -1 ").ok());
    }

    void positionOutOfRange_isCorrupt()
    {
        std::vector<Plan> plans(6, samplePlan());
        plans[0].stages[0].inputs[0].fromSource = false;
        plans[1].stages[0].inputs.pop_back();
        plans[2].stages[4].inputs[0].key = {1};
        plans[3].stages[5].steps[0] = FilterStep{Scalar::column(1, kTimestamp)};
        plans[4].stages[5].output = 1;
        plans[5].sources[0].timeColumn = 1;
        for (const Plan& plan : plans)
            QVERIFY(!decodePlan(encodePlan(plan)).ok());
    }

    void expression_nestedTooDeeply_isCorrupt()
    {
        Plan plan = samplePlan();
        Scalar* inner = &std::get<FilterStep>(plan.stages[5].steps[0]).condition;
        for (int depth = 0; depth < 2000; ++depth)
            inner = &inner->arguments.emplace_back();
        QVERIFY(!decodePlan(encodePlan(plan)).ok());
    }

    void secrets_areHiddenHoweverTheyAreQuoted()
    {
        Plan plan = samplePlan();
        plan.sources[0].options = {{"properties.ssl.key.pem", "sesame"}};
        for (const char* option :
             {"password = 'a'',)sesame'", "'PASSWORD' = E'\\',sesame'", "url = $x$ $$,sesame$x$",
              "password = sesame", "uri = 'nats:sesame@h/s'", "/* /* */ sesame */ a = 1"}) {
            plan.text = std::string("CREATE TABLE t WITH (") + option + ", topic = '--') -- sesame";
            QCOMPARE(encodePlan(redactedPlan(plan)).find("sesame"), std::string::npos);
            QVERIFY(redactedPlan(plan).text.ends_with("topic = '--')"));
        }
    }

    void sameStatements_resumeEvenIfThePlannerHasChanged()
    {
        Plan stored = samplePlan();
        Plan wanted = stored;
        wanted.reachMs = 1;
        stored.text = "SELECT 'a b' FROM t;";
        wanted.text = "SELECT\n  'a b' -- note\nFROM t";
        QVERIFY(isSameQuery(stored, wanted));
        wanted.text = "SELECT 'a  b' FROM t;";
        QVERIFY(!isSameQuery(stored, wanted));
    }

    void flinkOptions_becomeAUri()
    {
        const Options options = {{"connector", "kafka"},
                                 {"topic", "t"},
                                 {"properties.bootstrap.servers", "h:1"},
                                 {"properties.sasl.password", "a&b"},
                                 {"scan.startup.mode", "latest-offset"},
                                 {"format", "debezium-json"}};
        QCOMPARE(sourceOfTable(options)->uri,
                 "kafka:h:1/t?sasl.password=a%26b&format=json&start=latest");
    }

    void cells_keepEveryDigit()
    {
        Bytes packed;
        packCells(packed, {ExactNumber{-5, 3}, ExactNumber{INT64_MAX, 18}, ExactNumber{-7},
                           Boolean{true}, JsonText{"[1,\n2]"}, EventTime{-62'135'596'800'000},
                           EventTime{253'402'300'800'001}});
        std::vector<Cell> cells;
        QVERIFY(unpackCells(packed, cells));
        std::string text;
        for (const Cell& cell : cells)
            text += jsonCell(cell) + ' ';
        QCOMPARE(text,
                 "-0.005 9.223372036854775807 -7 true [1,2] \"0001-01-01T00:00:00.000Z\" "
                 "\"10000-01-01T00:00:00.001Z\" ");
    }

    void nestedType_isStoredUpToTheDepthLimit()
    {
        DataType type = rowOf({{"at", kTimestamp}});
        while (depthOf(type) < TypeDetail::kDepthMax)
            type = arrayOf(type);
        const std::string stored = encodeType(type);
        const std::string inner = encodeType(elementOf(type));
        const std::string deeper =
            std::string(stored).replace(stored.find(inner), inner.size(), stored);

        QVERIFY(decodeType(stored) == type);
        QVERIFY(decodeType(inner) != type);
        QVERIFY(!decodeType(deeper));
        QVERIFY(!arrayOf(type).isTypedArray());
    }

    void update_hasNoTombstone_alsoInASinkProcess()
    {
        const Bytes described = packDescription({1, layoutOfOutput(samplePlan().outputs[0]), {}});
        OutputPacker packer;
        packer.add(0, {}, {kDeleteWord, ExactNumber{1}});
        packer.add(0, {}, {kDeleteWord, ExactNumber{2}});
        packer.add(0, {}, {kInsertWord, ExactNumber{1}});
        OutputBatch batch;
        batch.packed = packer.take();

        const auto sent =
            keyedMessagesOf(unpackDescription(described).value().layout, batch).value();

        QCOMPARE(sent.size(), 2U);
        QVERIFY(sent[0].key == R"({"c":1})" && sent[0].value == sent[0].key);
        QVERIFY(sent[1].key == R"({"c":2})" && !sent[1].value);
    }
};

QTEST_APPLESS_MAIN(StoredPlanTest)
#include "tst_stored_plan.moc"
