// SQL text, stored plans, and the rows that travel between stages.
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/query/pipeline/steps/decoded_values.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/sql/compile.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/fuzz/sample_rows.h"

namespace foreshard::fuzz {
namespace {

// Precedes every SQL input, so that most mutations reach the query.
constexpr char kFuzzedTable[] =
    "CREATE TABLE a (k TEXT, n BIGINT, d DECIMAL(9,2), f DOUBLE, j JSON, t TIMESTAMP,"
    " WATERMARK FOR t AS t - INTERVAL '1' SECOND) WITH (uri = 'csv:a');\n";

std::vector<Bytes> sqlSeeds()
{
    return {
        ("SELECT CASE WHEN n > 1 AND k LIKE '1%' THEN upper(k) ELSE j ->> 'a' END, round(d * 2, 1),"
         " coalesce(f / n, 0), NULL FROM a WHERE n IN (-3, 2) OR k <> ''"),
        ("SELECT date_trunc('day', t) + INTERVAL '1' MONTH, to_char(t, 'YYYY'), CAST(k AS DATE),"
         " substr(k, n, 2), regexp_replace(k, '(a)', '\\1'), extract(hour FROM t) FROM a"),
        ("SELECT k, count(DISTINCT n), avg(d) FILTER (WHERE f < 0) FROM a GROUP BY 1 HAVING "
         "min(n) < 0"),
        ("SELECT window_end, max(k), stddev(f) FROM hop(a, t, '1s', '2s') GROUP BY window_start, "
         "window_end"),
        ("SELECT k, sum(n) FROM TABLE(session(TABLE a PARTITION BY k, DESCRIPTOR(t), INTERVAL '1' "
         "SECOND)) GROUP BY k, window_start, window_end"),
        ("SELECT a.n, b.k FROM a LEFT JOIN a b ON a.k = b.k AND b.t BETWEEN a.t AND a.t + INTERVAL "
         "'2' SECOND"),
        ("SET join_ttl = '1h'; SELECT k FROM a WHERE NOT EXISTS (SELECT 1 FROM a b WHERE b.n = a.n "
         "AND b.f > a.f)"),
        ("WITH c AS (SELECT k, count(*) m FROM a GROUP BY k) SELECT * FROM (SELECT k, rank() OVER "
         "(ORDER BY m DESC) r FROM c) WHERE r <= 2"),
        "SELECT sum(d) OVER (PARTITION BY k ORDER BY t ROWS 1 PRECEDING) FROM a",
        ("SELECT (SELECT count(*) FROM a b WHERE b.n < a.n), n IN (SELECT n FROM a), x FROM a, "
         "LATERAL (SELECT j x FROM a c WHERE c.k = a.k LIMIT 1) l WHERE f > ALL (SELECT d FROM a)"),
        ("SELECT k, grouping(k), sum(n) FROM a GROUP BY CUBE (k, n), tumble(t, '1s') EXCEPT ALL "
         "VALUES ('a', 1, 2) ORDER BY 3 DESC"),
        ("CREATE FUNCTION g(x INT) RETURNS INT STRICT RETURN x + 1; SELECT lead(g(n), 2) OVER w, "
         "max(f) OVER w FROM a WINDOW w AS (ORDER BY d RANGE 1 PRECEDING)"),
        ("SELECT d / 3, k::NUMERIC * 1234567890123456789012.5, k::TIME, k::BYTEA, k::UUID, "
         "j::JSONB "
         "@> '{}', t AT TIME ZONE 'UTC', decode(k, 'base64'), str_to_map(k) FROM a WHERE t < "
         "now()"),
        ("SET time_zone = 'Europe/Berlin'; SELECT median(n), string_agg(k, ',' ORDER BY f) FROM "
         "cumulate(a, t, INTERVAL '1' DAY, INTERVAL '2' DAY) GROUP BY window_start, window_end"),
        ("SET state_ttl = '1h'; CREATE FUNCTION g(x TEXT) RETURNS INT LANGUAGE lua AS $$ return 1 "
         "$$; SELECT g(k), array_agg(n), avg(d::NUMERIC) FROM a GROUP BY 1"),
        ("CREATE TABLE r (k TEXT PRIMARY KEY, n INT, o INT METADATA FROM 'offset', t AS "
         "to_timestamp(n), WATERMARK FOR t AS t) WITH (uri = 'jsonl:r', envelope = 'upsert'); "
         "SELECT r.n FROM a JOIN r FOR SYSTEM_TIME AS OF a.t ON r.k = a.k"),
        "SELECT k, e FROM a, UNNEST(j) AS u(e) UNION SELECT k, j FROM tumble(a, t, '1s')",
        ("CREATE TABLE l (n INT, v TEXT) WITH (uri = 'csv:l'); SELECT v FROM a LEFT JOIN l FOR "
         "SYSTEM_TIME AS OF proctime() ON l.n = a.n"),
        ("CREATE TABLE u (r ROW<p DECIMAL(9, 2) 'x', l ARRAY<ROW(n INT[])>>, g INT[][]) "
         "WITH (uri = 'jsonl:u'); "
         "SELECT sum(r.p), min(g || ARRAY[1]) FROM u WHERE r.l[1].n[2] < ALL(g::DOUBLE[])"),
        ("CREATE TABLE u (n INT PRIMARY KEY, m AS n + 1, s ARRAY<INT>) WITH (uri = 'jsonl:u', "
         "envelope = 'upsert'); CREATE TABLE o (m DOUBLE) WITH (uri = 'csv:o'); /* all */ INSERT "
         "INTO o SELECT m FROM u; CREATE MATERIALIZED VIEW v AS SELECT n FROM u ORDER BY n LIMIT "
         "1")};
}

// The first key matches every sample row.
class SampleLookup final : public sql::LookupTable {
public:
    explicit SampleLookup(const sql::Fields& columns) : rows_(sampleRows(columns)) {}
    Result<Matches> find(const sql::RowBatch& keys, sql::ValueContext& /*context*/) override
    {
        const sql::RowBatch found = keys.size() == 0 ? rows_.select({}) : rows_;
        return Matches{std::vector<std::uint32_t>(found.size()), found.columns};
    }

private:
    sql::RowBatch rows_;
};

// Sliding windows and joins multiply rows, so a valid plan can take arbitrarily long.
bool isCheapToRun(const sql::Plan& plan)
{
    double growth = 1;
    const auto addWindow = [&growth](const sql::WindowSpec& window) {
        if (window.everyMs > 0 && window.sizeMs > window.everyMs)
            growth *= static_cast<double>(window.sizeMs) / static_cast<double>(window.everyMs);
    };
    const auto addSteps = [&addWindow](const std::vector<sql::Step>& steps) {
        for (const sql::Step& step : steps)
            if (const auto* const one = std::get_if<sql::WindowStep>(&step)) addWindow(one->window);
    };
    for (const sql::Stage& stage : plan.stages) {
        growth *= static_cast<double>(stage.inputs.size());
        addSteps(stage.steps);
        for (const sql::StageInput& input : stage.inputs)
            addSteps(input.steps);
        const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
        if (group != nullptr && group->window) addWindow(*group->window);
    }
    return growth <= 16;
}

// False: the plan does not compile. A plan that compiles must run to its end.
bool compilesAndRuns(const sql::Plan& plan)
{
    FS_CHECK(!sql::explainPlan(plan).empty());
    const auto open = [](const sql::LookupStep& step) -> std::shared_ptr<sql::LookupTable> {
        return std::make_shared<SampleLookup>(step.columns);
    };
    const auto started = sql::LocalRun::start(plan, open);
    if (!started.ok() || !isCheapToRun(plan)) return started.ok();
    sql::LocalRun& run = **started;
    std::vector<sql::RowBatch> tables;
    tables.reserve(plan.sources.size());
    for (const sql::SourceTable& table : plan.sources)
        tables.push_back(sampleRows(table.columns));
    const bool ran = run.feed(tables, 0).ok() && run.feed(tables, 1).ok() && run.finish().ok();
    FS_CHECK(ran);
    for (std::size_t output = 0; output < plan.outputs.size(); ++output)
        FS_CHECK(run.rows(output).size() <= run.changes(output).size());
    return true;
}

void checkPlanRoundTrip(const sql::Plan& plan)
{
    const Bytes stored = sql::encodePlan(plan);
    const Result<sql::Plan> decoded = sql::decodePlan(stored);
    FS_CHECK(decoded.ok());
    FS_CHECK(sql::encodePlan(*decoded) == stored);
}

constexpr char kFlink[] = "SET dialect = 'flink';";

void runSqlAfter(const Bytes& settings, BytesView input)
{
    const Result<sql::Plan> plan = sql::compileSql((settings + kFuzzedTable).append(input));
    if (!plan.ok()) {
        FS_CHECK(plan.error().code == Errc::kInvalid || plan.error().code == Errc::kUnsupported);
        return;
    }
    checkPlanRoundTrip(*plan);
    FS_CHECK(sql::isSameQuery(*plan, sql::redactedPlan(*plan)));
    FS_CHECK(compilesAndRuns(*plan));
    const Result<sql::Plan> partitioned = sql::partitionPlan(*plan);
    if (partitioned.ok()) checkPlanRoundTrip(*partitioned);
}

sql::Plan planOfQuery(const Bytes& query)
{
    sql::Plan plan = sql::compileSql(Bytes(kFlink) + kFuzzedTable + query).value();
    plan.text.clear();
    for (sql::Stage& stage : plan.stages)
        stage.summary.clear();
    return plan;
}

std::vector<Bytes> planSeeds()
{
    std::vector<Bytes> seeds;
    for (const Bytes& query : sqlSeeds())
        seeds.push_back(sql::encodePlan(sql::partitionPlan(planOfQuery(query)).value()));
    return seeds;
}

// Wrong types and scales, times that overflow or cannot be computed, and an output without a stage.
std::vector<Bytes> planRegressions()
{
    constexpr sql::DataType kTextType{sql::TypeKind::kText};
    std::vector<sql::Plan> plans(
        10, planOfQuery(
                "SELECT k, count(*) FROM tumble(a, t, '1s') GROUP BY k, window_start, window_end"));
    const auto groupOf = [](sql::Plan& plan) -> sql::GroupOperator& {
        return std::get<sql::GroupOperator>(plan.stages[0].operation);
    };
    const sql::Scalar key = sql::Scalar::column(0, kTextType);
    const sql::Scalar number{sql::Scalar::Kind::kLiteral, {sql::TypeKind::kBigint}, 1};
    plans[0].stages[0].inputs[0].timeColumn = 0;
    plans[1].stages[0].inputs[0].steps.emplace_back(sql::FilterStep{key});
    plans[2].stages[0].inputs[0].steps.emplace_back(sql::FilterStep{
        {sql::Scalar::Kind::kCall, {sql::TypeKind::kBoolean}, 0, "=", {key, number}}});
    plans[3].stages[0].emitted.back().type = kTextType;
    groupOf(plans[4]).calls[0] = {"min", {0}, {}, false, number.type};
    groupOf(plans[5]).window->offsetMs = INT64_MAX;
    plans[6].reachMs = INT64_MAX;
    plans[7].outputs.push_back(plans[7].outputs[0]);
    const sql::Scalar cents{sql::Scalar::Kind::kLiteral, {sql::TypeKind::kDecimal, 2}, 1};
    plans[8].stages[0].inputs[0].steps.emplace_back(sql::FilterStep{
        {sql::Scalar::Kind::kCall, {sql::TypeKind::kDecimal, 0}, 0, "round", {cents, number}}});
    plans[9].sources[0].timeColumn.reset();
    plans[9].sources[0].time = {
        sql::Scalar::Kind::kCall, {sql::TypeKind::kTimestamp}, 0, "unknown"};
    std::vector<Bytes> stored(plans.size());
    std::ranges::transform(plans, stored.begin(), sql::encodePlan);
    return stored;
}

void runStoredPlan(BytesView input)
{
    const Result<sql::Plan> plan = sql::decodePlan(input);
    if (!plan.ok()) return;
    checkPlanRoundTrip(*plan);
    compilesAndRuns(*plan);
}

void checkSameRows(const sql::RowBatch& rows, const sql::RowBatch& again)
{
    FS_CHECK(rows.origins == again.origins);
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        const sql::Column& column = rows.columns[i];
        FS_CHECK(column.cells.size() + column.texts.size() == rows.size());
        FS_CHECK(column.cells == again.columns[i].cells && column.texts == again.columns[i].texts);
        FS_CHECK(std::ranges::equal(column.texts, again.columns[i].texts, {}, isNull, isNull));
    }
    for (std::size_t row = 0; row < rows.size(); ++row)
        FS_CHECK(rows.retracts[row] == again.retracts[row] && rows.slots[row] == again.slots[row]
                 && rows.watermarks[row] == again.watermarks[row]);
}

// An input is a stage frame, or the output of a stage.
void runStageRows(BytesView input)
{
    sql::StageFrame frame;
    if (!sql::decodeStageFrame(input, sampleStage(), frame).ok()) {
        frame.inputs = {sql::RowBatch(sampleStage().columns)};
        frame.failures.clear();
        const std::uint32_t rows = sql::rowsOfOutput(input);
        if (!sql::decodeOutput(input, rows, frame.inputs[0], frame.failures).ok()) return;
        FS_CHECK(frame.inputs[0].size() == rows && rows <= sql::kOutputRowsMax);
        if (rows > sql::kStageFrameRowsMax) return;
    }
    sql::StageFrame again;
    if (!frame.failures.empty()) {
        const Bytes encoded = sql::encodeFailureFrame(frame.failures);
        FS_CHECK(sql::decodeStageFrame(encoded, sampleStage(), again).ok());
        FS_CHECK(sql::encodeFailureFrame(again.failures) == encoded);
        return;
    }
    const Bytes encoded = sql::encodeStageFrame(frame);
    FS_CHECK(sql::decodeStageFrame(encoded, sampleStage(), again).ok());
    FS_CHECK(again.watermarkMs == frame.watermarkMs && again.streamTimeMs == frame.streamTimeMs);
    for (std::size_t i = 0; i < frame.inputs.size(); ++i)
        checkSameRows(frame.inputs[i], again.inputs[i]);
}

std::vector<Bytes> stageRowSeeds()
{
    sql::StageFrame frame{{}, 5, 7};
    for (const sql::StageInput& input : sampleStage().inputs)
        frame.inputs.push_back(sampleRows(input.columns));
    frame.inputs[1].retracts.set(2, 1);
    frame.inputs[1].slots.set(1, 300);
    frame.inputs[1].watermarks.set(0, 70'000);
    const sql::Failures failures{sql::failureOf("division by zero", {}, true),
                                 {.kind = sql::Failure::Kind::kSetAside, .slot = 3, .slotsEnd = 9}};
    return {sql::encodeStageFrame(frame), sql::encodeBatch(frame.inputs[0]),
            sql::encodeFailureFrame(failures)};
}

// Constant columns take no bytes, so these few describe 16 million rows.
Bytes hugeConstantBatch()
{
    Bytes batch = sql::encodeBatch(sampleRows(sampleStage().columns).select(sql::allRows(1)));
    storeNumber(batch.data(), std::uint32_t{1} << 24U);
    return batch;
}

sql::Plan changesPlan(const std::string& keyAndOptions)
{
    sql::Plan plan = sql::compileSql(
                         "SET dialect = 'flink';"
                         "CREATE TABLE c (k BIGINT, s TEXT, j JSON, d DECIMAL(9,2), t TIMESTAMP, "
                         "i INTERVAL"
                         + keyAndOptions + "; SELECT * FROM c")
                         .value();
    plan.sources[0].readsConnectJson = true;
    return plan;
}

void runChangesAs(const sql::Plan& plan, BytesView lines)
{
    const StreamSchema schema = sql::schemaOfPlan(plan, {{"c", "jsonl:c"}}, 0);
    const auto parser = makeParser(schema, RecordFormatKind::kJsonl, 0);
    ParsedBatch block;
    if (!parser.value()->feed(lines, true, block).ok()) return;
    block.readFields();
    const auto run = sql::LocalRun::start(plan);
    Status badChange;
    const Status fed =
        run.value()->feed(sql::SourceRows::make(plan, schema).value().read(block, &badChange), 0);
    FS_CHECK(fed.ok());
    FS_CHECK(run.value()->rows(0).size() <= block.records.size());
    FS_CHECK(plan.sources[0].primaryKey.empty() || run.value()->unmatched() == 0);
}

void runChanges(BytesView lines)
{
    static const std::vector<sql::Plan> kPlans{
        changesPlan(", PRIMARY KEY (k)) WITH (envelope = 'debezium', source_table = 'c*')"),
        changesPlan(", PRIMARY KEY (k)) WITH (envelope = 'upsert')"),
        changesPlan(") WITH (envelope = 'debezium')")};
    for (const sql::Plan& plan : kPlans)
        runChangesAs(plan, lines);
}

std::vector<Bytes> changeSeeds()
{
    return {R"({"op":"c","after":{"k":1,"s":"a","t":5,"i":"P1Y2DT3.5S"},"source":{"table":"c"}}
{"_header.__debezium.oldkey":"1","op":"c","source":{"table":"c","lsn":5},)"
            R"("after":{"k":2,"s":"__debezium_unavailable_value","d":{"scale":1,"value":"AQ=="}}}
{"_header.__debezium.newkey":"2","op":"d","before":{"k":1},"source":{"table":"c","lsn":5}}
{"_key":"{\"k\":2}","_tombstone":true,"_topic":"c","_partition":0,"_offset":3}
{"op":"t","source":{"table":"c","lsn":9},"ts_ms":4}
{"op":"r","after":{"k":3},"source":{"table":"c","lsn":11,"snapshot":"last","sequence":"[null"}})",
            (R"({"schema":{"fields":[{"field":"j","type":"array","items":{"name":"date"}},)"
             R"({"field":"d","name":"org.apache.kafka.connect.data.Decimal","parameters":)"
             R"({"scale":"1"}}]},"payload":{"k":1,"j":[1,null],"d":"AQ=="}})")};
}

void runDecodedValue(BytesView text)
{
    using Kind = sql::TypeKind;
    for (const Kind kind :
         {Kind::kBigint, Kind::kDecimal, Kind::kDouble, Kind::kInterval, Kind::kNumeric}) {
        sql::Column column{{kind}};
        column.appendNull();
        std::vector<std::size_t> invalid = {0};
        ByteArena texts;
        sql::readDecodedValues({&text, 1}, invalid, column, texts);
        FS_CHECK(invalid.empty() || column.isNullAt(0));
    }
}

void runSqlText(BytesView input) { runSqlAfter(kFlink, input); }
void runPostgresSql(BytesView input) { runSqlAfter("SET dialect = 'postgresql';", input); }

std::vector<Bytes> postgresSqlSeeds()
{
    return {
        R"(SELECT substring(k FROM '[^[:alpha:]\W]{1,2}?(?:\w|\b)*$'), k ~ k FROM a)",
        ("SET time_zone = 'Europe/Berlin'; SELECT (t::timestamptz(1) + INTERVAL '1 day 2h')::text,"
         " k::timestamp AT TIME ZONE '+01:00', extract(epoch FROM t) FROM a"),
        "SELECT stddev(DISTINCT n), sum(f::real), avg(n::int * 1e3), max(k::char(2)) FROM a",
        "SELECT j::jsonb - 1, json_object(ARRAY[k], '{a}') FROM a ORDER BY 1 LIMIT 2"};
}

// The printed form of a value must be read as the same value.
void runStoredText(BytesView text)
{
    using enum sql::TypeKind;
    using sql::TypeForm;
    for (const sql::DataType type :
         std::initializer_list<sql::DataType>{sql::preciseType(kNumeric),
                                              {kNumeric, 10},
                                              {kBytes},
                                              {kText, 0, TypeForm::kUuid},
                                              {kJson, 0, TypeForm::kJsonb},
                                              {kJson, 0, TypeForm::kArray},
                                              sql::arrayOf({kBigint}),
                                              sql::arrayOf({kText})}) {
        const sql::Scalar written{sql::Scalar::Kind::kLiteral, {kText}, 0, Bytes(text)};
        const Result<sql::Scalar> value = sql::makeCast(written, type);
        if (!value.ok() || value->kind != sql::Scalar::Kind::kLiteral) continue;
        const sql::Scalar printed = sql::makeCast(*value, {kText}).value();
        // A cast removes the quotes of a JSON string.
        if (!value->text.starts_with('"') && printed.cell != sql::kNullCell)
            FS_CHECK(sql::makeCast(printed, type).value().text == value->text);
    }
}

// The normal spelling of an address or amount has the same place in the order.
void runForeignText(BytesView text)
{
    using enum sql::ForeignKind;
    for (const sql::ForeignKind kind : {kCitext, kCalendarInterval, kInet, kMacaddr, kMoney}) {
        const sql::DataType type = sql::foreignType(kind);
        Bytes normal;
        if (!sql::appendForeignText(normal, text, sql::normalizedType(type, true))) continue;
        const bool isSame = sql::foreignSortKey(normal, type) == sql::foreignSortKey(text, type);
        FS_CHECK(isSame || (kind != kInet && kind != kMoney));
    }
}

std::vector<Bytes> foreignTextSeeds()
{
    return {"P1Y-2M3DT4M5.5S", "1 mon 02:00", "10.1.2.3/9", "::ffff:1.2.3.4", "-$1,000.50"};
}

std::vector<Bytes> storedTextSeeds()
{
    return {"-123456789012345678901234.50e-3", "\\x00fF", "{A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11}",
            R"({"b": [1.0, 2e3], "a": "\u00e4", "b": null})", "{1,NULL,\"a b\"}"};
}

std::vector<Bytes> decodedValueSeeds()
{
    return {"2262-04-11T23:47:16.854775807Z",
            "01:02:03.000004",
            "out of range: -5",
            "AAAAAAIAAAAFAAAA",
            R"({"seconds":-9,"nanos":-5})",
            R"({"value":"1.5"})"};
}

}  // namespace

std::vector<FuzzTarget> sqlTargets()
{
    return {{"sql", runSqlText, sqlSeeds},
            {"sql-postgresql", runPostgresSql, postgresSqlSeeds},
            {"changes", runChanges, changeSeeds},
            {"decoded-value", runDecodedValue, decodedValueSeeds},
            {"stored-text", runStoredText, storedTextSeeds, {"{\xd4}", "\n{}", "{\n}"}},
            {"foreign-text", runForeignText, foreignTextSeeds},
            {"stored-plan", runStoredPlan, planSeeds, planRegressions()},
            {"stage-rows", runStageRows, stageRowSeeds, {hugeConstantBatch()}}};
}

}  // namespace foreshard::fuzz
