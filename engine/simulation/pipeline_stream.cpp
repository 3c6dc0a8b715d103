#include "engine/simulation/pipeline_stream.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/sql/compile.h"
#include "engine/simulation/fault_set.h"
#include "engine/simulation/operator_stream.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace foreshard::sim {
namespace {

// In all SQL here, each $ stands for a drawn interval.
constexpr const char* kSimTables = R"(
CREATE TABLE a (k TEXT, g BIGINT, v BIGINT, t TIMESTAMP, WATERMARK FOR t AS t - INTERVAL '5' SECOND)
    WITH (uri = 'csv:in/a');
CREATE TABLE b (k TEXT, g BIGINT, v BIGINT, t TIMESTAMP, WATERMARK FOR t AS t - INTERVAL '9' SECOND)
    WITH (uri = 'csv:in/b');
CREATE TABLE versions (k TEXT, g BIGINT PRIMARY KEY, v BIGINT, t TIMESTAMP,
    WATERMARK FOR t AS t - INTERVAL '9' SECOND) WITH (uri = 'csv:in/versions');
)";
constexpr const char* kSimHelpers = R"(CREATE TABLE weights (id BIGINT, weight BIGINT)
    WITH (uri = 'csv:in/weights');
CREATE VIEW counts AS SELECT k, count(*) AS n FROM a GROUP BY k;
CREATE VIEW panes AS SELECT k, window_start AS began, window_end AS ended, count(*) AS n
    FROM tumble(a, t, $) GROUP BY k, window_start, window_end;
SET state_ttl = '1 day';
CREATE VIEW expiring AS SELECT g, count(DISTINCT k) AS kinds FROM a GROUP BY g;
SET state_ttl = '0';
)";

// No result depends on the order in which the rows of different shards meet.
constexpr std::array kOnTimeQueries = {
    ("SELECT k, 1000 / v AS part FROM a WHERE g <> 2"),
    ("SELECT k, count(*) AS n, sum(v) AS total, count(DISTINCT g) AS kinds FROM a GROUP BY k"),
    ("SELECT n, count(*) AS many, min(k) AS low FROM counts GROUP BY n"),
    ("SELECT many, count(*) AS sizes, max(n) AS high FROM (SELECT n, count(*) AS many FROM "
     "counts GROUP BY n) s GROUP BY many"),
    ("SELECT g, sum(v) AS total FROM (SELECT g, v, row_number() OVER (PARTITION BY k ORDER BY "
     "t DESC, g, v) AS place FROM a) s WHERE place = 1 GROUP BY g"),
    ("SELECT k, n, place FROM (SELECT k, n, row_number() OVER (PARTITION BY n % 2 ORDER BY n "
     "DESC, k) AS place FROM counts) s WHERE place <= 3"),
    ("SELECT n % 3 AS m, median(n) AS middle, string_agg(k, '/' ORDER BY k) AS names, sum(n / 7.0) "
     "AS share FROM counts GROUP BY n % 3"),
    ("SELECT * FROM expiring"),
    ("SELECT g, count(*) AS n FROM a WHERE t > now() - INTERVAL '900' DAY GROUP BY g"),
    ("SELECT a.k, a.t, r.t AS since FROM a LEFT JOIN versions FOR SYSTEM_TIME AS OF a.t AS r ON "
     "r.g "
     "= a.g"),
    ("SELECT d.weight, count(*) AS many FROM counts c JOIN weights FOR SYSTEM_TIME AS OF "
     "proctime() "
     "AS d ON d.id = c.n GROUP BY d.weight"),
    ("SELECT a.k, b.g FROM a FULL JOIN b ON a.v = b.v"),
    ("SELECT count(*) AS n, max(v) AS high FROM a WHERE v = 3 AND g = 1"),
    ("SELECT g, (SELECT count(*) FROM counts WHERE n > g) AS larger FROM b GROUP BY ROLLUP (g)"),
    ("SELECT b.g, sum(c.n) AS total FROM b LEFT JOIN counts c ON c.k = b.k AND b.v < 20 GROUP "
     "BY b.g"),
    ("SELECT a.g, count(*) AS n, sum(b.v) AS total FROM a LEFT JOIN b ON a.k = b.k AND b.t "
     "BETWEEN a.t - INTERVAL '2' SECOND AND a.t + INTERVAL '3' SECOND GROUP BY a.g"),
    ("WITH pairs AS (SELECT a.g, a.t FROM a JOIN b ON a.k = b.k AND b.t BETWEEN a.t AND a.t + "
     "INTERVAL '4' SECOND) SELECT g, window_end, count(*) AS n FROM tumble(pairs, t, $) GROUP "
     "BY g, window_start, window_end"),
    ("SELECT n, count(*) AS many FROM (SELECT n FROM counts UNION ALL SELECT g FROM b) s GROUP "
     "BY n"),
    ("SELECT d.weight, count(*) AS n FROM a LEFT JOIN weights FOR SYSTEM_TIME AS OF proctime() "
     "AS d ON d.id = a.v GROUP BY d.weight"),
    ("WITH received AS (SELECT k, proctime() AS arrival FROM a) SELECT k, sum(n) AS total FROM "
     "(SELECT k, count(*) AS n FROM tumble(received, arrival, INTERVAL '1' SECOND) GROUP BY k, "
     "window_start, window_end) s GROUP BY k")};

// Their first stage drops late records, so their input may have some.
constexpr std::array kWindowQueries = {
    ("SELECT g, window_end, max(v) AS high FROM hop(a, t, INTERVAL '4' SECOND, INTERVAL '12' "
     "SECOND) GROUP BY g, window_start, window_end"),
    ("SELECT n, window_end, count(*) AS many FROM tumble(panes, ended, $) GROUP BY n, "
     "window_start, window_end"),
    ("WITH wide AS (SELECT n, window_end AS closed, count(*) AS many FROM tumble(panes, ended, "
     "$) GROUP BY n, window_start, window_end) SELECT window_end, sum(n * many) AS total FROM "
     "tumble(wide, closed, $) GROUP BY window_start, window_end"),
    ("SELECT k, ended, n FROM (SELECT k, ended, n, rank() OVER (PARTITION BY began, ended "
     "ORDER BY n DESC) AS place FROM panes) s WHERE place <= 2"),
    ("SELECT p.k, p.ended FROM panes p JOIN (SELECT began, ended, max(n) AS n FROM panes GROUP "
     "BY began, ended) m ON m.began = p.began AND m.ended = p.ended AND p.n >= m.n"),
    ("WITH visits AS (SELECT k, window_end AS ended, count(*) AS n FROM session(a, t, $) GROUP "
     "BY k, window_start, window_end) SELECT n, window_end, count(*) AS many FROM "
     "tumble(visits, ended, $) GROUP BY n, window_start, window_end"),
    ("SELECT g, window_end, percentile_disc(0.9) WITHIN GROUP (ORDER BY v) AS high FROM "
     "cumulate(a, "
     "t, INTERVAL '4' SECOND, INTERVAL '12' SECOND) GROUP BY g, window_start, window_end"),
    ("SELECT k, sum(n) OVER (PARTITION BY n % 3 ORDER BY ended RANGE $ PRECEDING) AS recent FROM "
     "panes"),
    ("SELECT k, ended, sum(n) OVER (PARTITION BY k ORDER BY ended ROWS BETWEEN 2 PRECEDING AND "
     "CURRENT ROW) AS recent FROM panes")};

// Both compare two ways to count the same rows.
constexpr std::array kAlarmQueries = {
    ("SELECT x.n - y.n AS alarm FROM (SELECT sum(n) AS n FROM counts) x, (SELECT sum(n) AS n FROM "
     "(SELECT g, count(*) AS n FROM a GROUP BY g) s) y WHERE x.n <> y.n"),
    ("SELECT a.k AS alarm FROM a LEFT JOIN (SELECT k, count(*) AS n FROM (SELECT k, g FROM a "
     "GROUP BY k, g) s GROUP BY k) c ON c.k = a.k WHERE c.n IS NULL AND a.k IS NOT NULL")};

// The planner merges their equal joins and subqueries, or reorders their joins.
constexpr std::array kOptimizedQueries = {
    ("SELECT g, count(*) AS many FROM (SELECT b.g FROM b JOIN counts c ON c.k = b.k WHERE b.v < 30 "
     "UNION ALL SELECT c.n FROM b JOIN counts c ON b.k = c.k WHERE b.v > 60) s GROUP BY g"),
    ("SELECT x.n, count(*) AS many FROM (SELECT g, count(*) AS n FROM a GROUP BY g) x JOIN (SELECT "
     "g AS h, count(*) AS m FROM a GROUP BY g) y ON x.n > y.m GROUP BY x.n"),
    ("SELECT b.g, count(*) AS many FROM a JOIN b ON a.v = b.v JOIN counts c ON c.k = b.k WHERE c.n "
     "% 2 = 0 AND b.g = 1 GROUP BY b.g")};

// For the fault word `failures`. The first four fail while a key has a certain count, at the
// output, in an earlier stage, before a stage and in a join. The others fail permanently.
constexpr std::array kFailingQueries = {
    ("SELECT k, 100 / (n - 4) AS part FROM counts"),
    ("SELECT n % 3 AS m, sum(100 / (n - 5)) AS total FROM counts GROUP BY n % 3"),
    ("SELECT g, sum(100 / (n - 3)) AS total FROM (SELECT g, k, count(*) AS n FROM a WHERE v < 30 "
     "GROUP BY g, k) s GROUP BY g"),
    ("SELECT b.g, count(*) AS many FROM b JOIN counts c ON c.k = b.k AND 100 / (c.n + b.g - 9) > 1 "
     "WHERE b.v < 10 GROUP BY b.g"),
    ("SELECT k, sum(1000 / (v + 100 * g)) AS total FROM a GROUP BY k"),
    ("SELECT k, 1000 / (v + 100 * g) AS part FROM a")};

constexpr const char* kStarMark = "; /* b is small */";
// Star joins, if the planner takes `b` for a small table.
constexpr std::array kStarQueries = {
    ("SELECT a.k, b.g FROM a JOIN b ON a.v = b.v WHERE b.g < 2"),
    ("SELECT a.g, c.n FROM a LEFT JOIN (SELECT v, count(*) AS n FROM b GROUP BY v) c ON c.v = a.v"),
    ("SELECT b.g, sum(c.high) AS total FROM a LEFT JOIN b ON a.v = b.v AND b.g < 3 JOIN (SELECT k, "
     "max(v) AS high FROM b GROUP BY k) c ON c.k = a.k GROUP BY b.g")};

// By their line. Rejected lines are missing.
using DrawnRows = std::map<Bytes, DrawnRow, std::less<>>;

std::int64_t signedBelow(SplitMix64& random, std::uint64_t bound)
{
    return static_cast<std::int64_t>(random.below(bound));
}

struct TableShape {
    std::uint64_t rows = 0;
    bool hasLateRows = false;
    bool hasRejectedRows = false;
};

Bytes drawTable(SplitMix64& random, std::size_t table, TableShape shape, DrawnRows& rows)
{
    const std::uint64_t keys = 1 + random.below(random.chance(300) ? 300 : 30);
    Bytes file = "k,g,v,t,source\n";
    // Shortly before the simulated wall clock. Steps of half a second often hit a window's end.
    std::int64_t nowMs = 1'699'999'500'000;
    for (; shape.rows > 0; --shape.rows) {
        nowMs += 500 * signedBelow(random, random.chance(5) ? 200 : 3);
        DrawnRow row{table};
        if (random.chance(980)) row.k = 'k' + std::to_string(random.below(1 + random.below(keys)));
        row.g = signedBelow(random, 6);
        row.v = random.chance(30) ? sql::kNullCell : signedBelow(random, 100);
        row.t = nowMs - 500 * signedBelow(random, shape.hasLateRows && random.chance(100) ? 80 : 8);
        const Bytes line = row.k + ',' + std::to_string(row.g) + ','
                           + (row.v == sql::kNullCell ? "" : std::to_string(row.v)) + ','
                           + isoMoment(row.t) + ',' + std::to_string(table) + '\n';
        rows[line] = row;
        file += line;
        if (random.chance(10) && shape.hasRejectedRows) file += "k0,few,many,never,too,long\n";
    }
    return file;
}

std::string withIntervals(std::string text, SplitMix64& random)
{
    for (std::size_t at = text.find('$'); at != std::string::npos; at = text.find('$', at))
        text.replace(at, 1, "INTERVAL '" + std::to_string(1 + random.below(20)) + "' SECOND");
    return text;
}

void appendDrawn(const DrawnRow& row, const sql::Fields& fields, sql::RowBatch& batch)
{
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const std::string& name = fields[i].name;
        sql::Column& column = batch.columns[i];
        if (name == "k") column.texts.push_back(row.k.empty() ? kNullText : BytesView(row.k));
        if (name == "g") column.cells.push_back(row.g);
        if (name == "v") column.cells.push_back(row.v);
        if (name == "t") column.cells.push_back(column.type.scale == 0 ? row.t : row.t * 1000);
    }
}

std::vector<sql::RowBatch> emptyTables(const sql::Plan& plan)
{
    std::vector<sql::RowBatch> tables;
    tables.reserve(plan.sources.size());
    for (const sql::SourceTable& source : plan.sources)
        tables.emplace_back(source.columns);
    return tables;
}

std::vector<sql::RowBatch> rowsBetween(const sql::Plan& plan, const DrawnPipeline& drawn,
                                       Offset begin, Offset end)
{
    std::vector<sql::RowBatch> tables = emptyTables(plan);
    for (auto next = drawn.rows.lower_bound(begin); next != drawn.rows.lower_bound(end); ++next) {
        const auto& [offset, row] = *next;
        appendDrawn(row, plan.sources[row.table].columns, tables[row.table]);
        tables[row.table].endRow(false, offset, 0);
    }
    return tables;
}

// Also merges the files into the stream's input.
std::vector<sql::RowBatch> tablesOf(RandomStream& stream, const sql::Plan& plan,
                                    const DrawnRows& rows, DrawnPipeline& drawn)
{
    std::vector<sql::RowBatch> tables = emptyTables(plan);
    Bytes merged;
    readStream(stream, [&](const RecordView& record) {
        merged += record.raw;
        const auto found = rows.find(record.raw);
        if (found == rows.end()) return;
        const DrawnRow& row = found->second;
        appendDrawn(row, plan.sources[row.table].columns, tables[row.table]);
        tables[row.table].endRow(false, record.offset, 0);
        drawn.rows[record.offset] = row;
        ++stream.records;
    });
    stream.input = merged;
    return tables;
}

void addReference(DrawnPipeline& drawn, const sql::Plan& plan, std::vector<sql::RowBatch> tables)
{
    const auto run = sql::LocalRun::start(plan, simulatedLookup(0, 0)).value();
    const bool ran = run->feed(std::move(tables), 0).ok() && run->finish().ok();
    FS_CHECK(ran);
    drawn.late = run->late();
    ByteArena texts;
    for (std::size_t output = 0; output < plan.outputs.size(); ++output) {
        const sql::RowBatch rows = run->rows(output);
        RowCounts& counts = drawn.outputs.emplace_back();
        std::vector<Cell> cells(rows.columns.size());
        for (std::size_t row = 0; row < rows.size(); ++row) {
            for (std::size_t i = 0; i < cells.size(); ++i)
                cells[i] = sql::cellOf(rows.columns[i], row, texts);
            countRow(counts, cells);
        }
    }
}

void shrinkForStages(ClusterShape& shape, SplitMix64& random, std::size_t stages, Nanos length)
{
    const Nanos before = std::exchange(shape.length, length > Nanos{0} ? length : Nanos{8s});
    constexpr std::uint64_t kFewer = 8;
    shape.records /= kFewer;
    // Rounded up, for the header lines of a tiny stream.
    shape.ratePerSecond =
        std::ceil(shape.ratePerSecond / kFewer * toSeconds(before) / toSeconds(shape.length));
    shape.nodes = 1 + shape.nodes % 4;
    shape.shardsPerStage = 1 + shape.shards % 3;
    shape.shards = 1 + shape.shardsPerStage * static_cast<std::uint32_t>(stages);
    shape.operatorSpec = {};
    if (random.chance(300)) shape.frameOutputBytes = 50 + random.below(500);
}

std::string drawFailingView(SplitMix64& random)
{
    return std::string("SET on_error = 'fail'; CREATE MATERIALIZED VIEW one AS ")
           + kFailingQueries.at(random.below(kFailingQueries.size())) + ';';
}

class WeightTable final : public sql::LookupTable {
public:
    WeightTable(sql::Fields columns, std::uint64_t seed, std::uint32_t failuresPerMille)
        : columns_(std::move(columns)), random_(seed), failuresPerMille_(failuresPerMille)
    {
    }

    Result<Matches> find(const sql::RowBatch& keys, sql::ValueContext& /*context*/) override
    {
        if (random_.chance(failuresPerMille_))
            return Error{Errc::kUnavailable, "look up weights: the table is down: try again"};
        Matches matches{{}, sql::RowBatch(columns_).columns};
        for (std::uint32_t row = 0; row < keys.size(); ++row) {
            const std::int64_t id = keys.columns.front().cells[row];
            for (std::int64_t match = 0; match < id % 3; ++match) {
                matches.rows.push_back(row);
                for (std::size_t i = 0; i < columns_.size(); ++i)
                    matches.columns[i].cells.push_back(columns_[i].name == "id" ? id
                                                                                : id % 7 + match);
            }
        }
        return matches;
    }

private:
    sql::Fields columns_;
    SplitMix64 random_;
    std::uint32_t failuresPerMille_;
};

}  // namespace

void countRow(RowCounts& rows, std::span<const Cell> cells, std::int64_t change)
{
    std::string line;
    for (const Cell& cell : cells)
        line += csvCell(cell) + ',';
    rows[line] += change;
    if (rows[line] == 0) rows.erase(line);
}

std::string firstDifference(RowCounts got, const RowCounts& wanted)
{
    for (const auto& [row, count] : wanted)
        got[row] -= count;
    for (const auto& [row, more] : got)
        if (more != 0)
            return (more > 0 ? " has an extra row " : " lacks the row ") + printable(row);
    return {};
}

std::string drawHelpers(SplitMix64& random) { return withIntervals(kSimHelpers, random); }

std::string drawView(SplitMix64& random, bool windows)
{
    std::string query = windows ? kWindowQueries.at(random.below(kWindowQueries.size()))
                                : kOnTimeQueries.at(random.below(kOnTimeQueries.size()));
    SplitMix64 other(SplitMix64(random).next());
    if (!windows && other.chance(200))
        query = kAlarmQueries.at(other.below(kAlarmQueries.size()));
    else if (!windows && other.chance(120))
        query = kOptimizedQueries.at(other.below(kOptimizedQueries.size()));
    else if (!windows && other.chance(150))
        return withIntervals("CREATE MATERIALIZED VIEW one AS "
                                 + std::string(kStarQueries.at(other.below(kStarQueries.size())))
                                 + kStarMark,
                             random);
    return withIntervals("CREATE MATERIALIZED VIEW one AS " + query + ";", random);
}

DrawnPlans planDrawn(const std::string& text)
{
    const bool hasSizes = text.find(kStarMark) != std::string::npos;
    // Without event times, a small table's file is read before any fact.
    sql::CompileOptions options{.keepsEventTime = hasSizes && textHash(text) % 4 != 0,
                                .inherited = {.dialect = sql::SqlDialect::kFlink}};
    options.inherited.onError = sql::OnError::kSkip;
    DrawnPlans plans{sql::compileSql(text, options).value(), {}};
    options.measureTable = [](const sql::SourceTable& table) -> std::uint64_t {
        return table.name.ends_with('b') ? 1U << 20U : 1U << 27U;
    };
    plans.running = hasSizes ? sql::compileSql(text, options).value() : plans.reference;
    return plans;
}

bool isAlwaysEmpty(const std::string& view) { return view.find(" AS alarm ") != std::string::npos; }

std::uint64_t digestOfRow(std::span<const Cell> cells)
{
    RowCounts one;
    countRow(one, cells);
    return textHash(one.begin()->first);
}

// In one block, each stage computes only the final rows.
bool failsBefore(const sql::Plan& plan, const DrawnPipeline& drawn, Offset end)
{
    if (!plan.failsOnErrors()) return false;
    const auto run = sql::LocalRun::start(plan, simulatedLookup(0, 0)).value();
    const Status ran = run->feed(rowsBetween(plan, drawn, 0, end), 0);
    FS_CHECK(ran.ok());
    return run->errors().count > 0;
}

std::set<std::uint64_t> prefixDigests(const sql::Plan& plan, const DrawnPipeline& drawn,
                                      const std::set<Offset>& ends)
{
    const auto run = sql::LocalRun::start(plan, simulatedLookup(0, 0)).value();
    std::uint64_t digest = 0;
    std::set<std::uint64_t> digests{digest};
    std::size_t counted = 0;
    Offset fed = 0;
    const auto note = [&](const Status& ran) {
        FS_CHECK(ran.ok());
        const sql::RowBatch& changes = run->changes(0);
        std::vector<Cell> cells(changes.columns.size());
        for (ByteArena texts; counted < changes.size(); ++counted) {
            for (std::size_t i = 0; i < cells.size(); ++i)
                cells[i] = sql::cellOf(changes.columns[i], counted, texts);
            digest += changes.retracts[counted] != 0 ? -digestOfRow(cells) : digestOfRow(cells);
        }
        if (!failsBefore(plan, drawn, fed)) digests.insert(digest);
    };
    const auto feedUpTo = [&](Offset end) {
        note(run->feed(rowsBetween(plan, drawn, std::exchange(fed, end), end), 0));
    };
    const Offset size = drawn.transactionRecords;
    for (const Offset end : ends)
        feedUpTo((end + size - 1) / size * size);
    feedUpTo(UINT64_MAX);
    note(run->finish());
    return digests;
}

RowCounts referenceOf(const sql::Plan& plan, const std::vector<DrawnRow>& rows)
{
    std::vector<sql::RowBatch> tables = emptyTables(plan);
    Offset offset = 0;
    for (const DrawnRow& row : rows) {
        appendDrawn(row, plan.sources[row.table].columns, tables[row.table]);
        tables[row.table].endRow(false, offset++, 0);
    }
    DrawnPipeline drawn;
    addReference(drawn, plan, std::move(tables));
    return drawn.outputs.front();
}

RandomStream drawPipeline(SplitMix64& random, ClusterShape& shape, const SimulationOptions& options)
{
    const bool fails = faultWords(options.faultSet).contains("failures");
    const bool windows = random.chance(450) && !fails;
    DrawnPipeline drawn{fails ? drawFailingView(random) : drawView(random, windows)};
    drawSink(shape, options.seed);
    const bool hasLargeSteps = faultWords(options.faultSet).contains("large-steps");
    shape.sink = shape.sink || hasLargeSteps || (fails && random.chance(600));
    // A sink file takes only one output.
    if (!shape.sink && !fails && random.chance(150))
        drawn.query += std::string(" CREATE MATERIALIZED VIEW two AS SELECT max(n) FROM ")
                       + (windows ? "panes;" : "counts;");
    auto [reference, plan] = planDrawn(kSimTables + drawHelpers(random) + drawn.query);
    if (options.seed % 11 == 0 && !fails) plan.outputs.front().isConsistent = false;
    if (shape.sink && random.chance(500)) {
        plan.outputs.front().materialized = false;
        plan.outputs.front().options = {{"uri", "csv:sink/rows"}};
        drawn.query += " -- as INSERT INTO";
    }
    shrinkForStages(shape, random, plan.stages.size(), options.length);
    if (hasLargeSteps) shape.frameOutputBytes = 30 + random.below(100);
    RandomStream stream;
    if (windows && random.chance(150)) stream.idleMs = 50 + signedBelow(random, 900);
    DrawnRows rows;
    std::vector<NamedSource> sources;
    for (const sql::SourceTable& source : plan.sources) {
        stream.path = "in/" + source.name;
        stream.files[stream.path] = drawTable(
            random, sources.size(), {shape.records / plan.sources.size(), windows, !fails}, rows);
        sources.push_back({source.name, "csv:" + stream.path});
    }
    if (sources.size() > 1) stream.path = "in/merged";
    stream.schema = sql::schemaOfPlan(plan, sources, stream.idleMs);
    stream.schema.recordBytesMax = 512;
    for (std::size_t i = 0; i < sources.size(); ++i)
        stream.readFirst[i] =
            sources[i].name == "b" && std::ranges::any_of(plan.stages, sql::starJoinOf);
    reference.outputs = plan.outputs;
    addReference(drawn, reference, tablesOf(stream, reference, rows, drawn));
    if (options.seed % 3 == 0 && stream.idleMs == 0)
        drawn.transactionRecords = 2 + options.seed % 7;
    stream.pipeline = std::make_shared<const DrawnPipeline>(std::move(drawn));
    return stream;
}

sql::OpenLookup simulatedLookup(std::uint64_t seed, std::uint32_t failuresPerMille)
{
    return [=](const sql::LookupStep& step) -> std::shared_ptr<sql::LookupTable> {
        return std::make_shared<WeightTable>(step.columns, seed, failuresPerMille);
    };
}

}  // namespace foreshard::sim
