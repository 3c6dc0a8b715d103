// The stored forms of a star join's plan and state, as the FORMAT.md files give them.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/state/keyed_state.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

// SELECT t.k FROM f LEFT JOIN t USING (k)
const std::string kPlan =
    "foreshard-plan 11 0 2 1 f2 4 path5 f.csv1 1 k2 0 0 0 0 0 0 0 0 0 0 0 0 0 1200004 1 t2 4 path5 "
    "t.csv1 1 k2 0 0 0 0 0 0 0 0 0 0 0 0 0 4 1 6 join-114 star join on k2 1 0 0 1 1 k2 0 0 0 0 1 0 "
    "0 0 0 0 0 0 0 1 1 0 1 1 k2 0 0 0 0 1 0 0 0 0 0 1 0 0 9 1 1 0 1 0 16 2 1 k2 0 0 0 0 1 k2 0 0 0 "
    "0 1 1 1 0 2 0 0 0 0 1 0 0 1 1 k2 0 0 0 0 1 1 0 0 0 1 5 small0 1 6 result1 1 k2 0 0 0 0 0 1 1 "
    "0 0 1 0 0 ";

using Entries = std::map<std::string, std::string>;

RowBatch rowsWithKey(const StageInput& input, std::size_t count)
{
    RowBatch rows(input.columns);
    while (rows.size() < count) {
        rows.columns.front().cells.push_back(7);
        rows.endRow(false, 0, 0);
    }
    return rows;
}

std::string hexText(BytesView bytes)
{
    return QByteArray::fromStdString(std::string(bytes)).toHex().toStdString();
}

// By the key after the slot: the word and the bytes.
Entries entriesOf(const KeyedState& state)
{
    Entries entries;
    state.forEach([&entries](BytesView key, const KeyStateView& value) {
        entries[hexText(key.substr(kSlotPrefixBytes))] =
            std::to_string(loadNumber<std::int64_t>(value.fixed + 8)) + ' ' + hexText(value.rest);
    });
    return entries;
}

}  // namespace

class StarFormatTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void plan_keepsItsText_andItsBuckets()
    {
        const Plan plan = decodePlan(kPlan).value();
        QCOMPARE(encodePlan(plan), kPlan);
        const Stage& stage = plan.stages.at(0);
        const StarJoinOperator& star = *starJoinOf(stage);
        QVERIFY(star.buckets == 16 && star.tables.at(0).isOuter);
        QCOMPARE(slotOfBucket(star, 3, {100, 420}), 170U);
        for (std::uint32_t size = 32; size < 200; ++size)
            for (std::uint32_t bucket = 0; bucket < star.buckets; ++bucket)
                QCOMPARE(
                    bucketOfSlot(star, slotOfBucket(star, bucket, {5, 5 + size}), {5, 5 + size}),
                    bucket);
    }

    void plan_withoutItsTable_isRefused()
    {
        Plan plan = decodePlan(kPlan).value();
        plan.stages.front().inputs.pop_back();
        QCOMPARE(decodePlan(encodePlan(plan)).error().code, Errc::kCorrupt);
    }

    void state_hasEachFactOnce_andIndexesAllOnlyForASecondRow()
    {
        const Plan plan = decodePlan(kPlan).value();
        const Stage& stage = plan.stages.at(0);
        CompiledStage compiled(stage, nullptr, SIZE_MAX);
        QVERIFY(compiled.compile(nullptr).ok());
        const EntryLayout layout;
        KeyedState state(layout);
        const auto apply = [&](std::size_t facts, std::size_t tableRows) {
            StageFrame frame{
                {rowsWithKey(stage.inputs[0], facts), rowsWithKey(stage.inputs[1], tableRows)}};
            return compiled.run(state, std::move(frame), {}).rows.size();
        };
        const std::string seven = "0700000000000000";
        const std::string row = "0c000000" + seven;

        QCOMPARE(apply(1, 0), 1U);
        QCOMPARE(apply(1, 1), 3U);
        Entries expected = {{"00" + seven, "0 " + row},
                            {"01" + seven, "1 0000000000000000"},
                            {"c8", "1 0000000000"},
                            {"c900000000", "0 " + seven + seven}};
        QCOMPARE(entriesOf(state), expected);

        QCOMPARE(apply(0, 1), 2U);
        expected["00" + seven] += row;
        expected["01" + seven] = "2 00000000000000000800000000000000";
        expected["c8"] = "1 0200000000";
        QCOMPARE(entriesOf(state), expected);
    }
};

QTEST_GUILESS_MAIN(StarFormatTest)
#include "tst_star_format.moc"
