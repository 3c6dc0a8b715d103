#include "engine/server/pgwire/catalog/system_tables.h"

#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/server/pgwire/catalog/catalog_tables.h"
#include "engine/server/pgwire/prepare_query.h"

#include <algorithm>
#include <chrono>
#include <sstream>

namespace foreshard::pg {
namespace {

using std::to_string;

// A type in capitals applies to the names after it.
sql::Output declareTable(const std::string& name, const char* columns)
{
    sql::Output table{name, {}};
    std::istringstream words(columns);
    sql::DataType type;
    for (std::string word; words >> word;) {
        if (const auto kind = named<sql::TypeKind>(word))
            type = {*kind};
        else
            table.columns.push_back({word, type});
    }
    return table;
}

std::vector<sql::Output> declareSystemTables()
{
    return {
        declareTable("foreshard.shards",
                     "BIGINT partition shard stage node epoch TEXT state BIGINT records_applied "
                     "buffered_bytes checkpoint_interval_ms recovery_estimate_ms "
                     "DOUBLE records_per_second load predicted_load"),
        declareTable("foreshard.checkpoints",
                     "BIGINT partition shard checkpoint TIMESTAMP taken_at TEXT kind state reason "
                     "BIGINT frame source_offset bytes keys"),
        declareTable("foreshard.forecasts", "BIGINT partition shard horizon_ms DOUBLE p10 p50 p90"),
        declareTable(
            "foreshard.findings",
            "TEXT code severity text advice TIMESTAMP since BIGINT stage line TEXT machine"),
        declareTable("foreshard.freshness",
                     "TEXT view_name state BIGINT lag_ms waiting_records TEXT problem "
                     "TIMESTAMP measured_at"),
        declareTable("foreshard.incidents",
                     "BIGINT id TIMESTAMP began_at ended_at TEXT code severity text effect")};
}

void addStatusRows(const std::string& table, const std::string& partition,
                   const ClusterSnapshot& status, TextRows& rows)
{
    const auto nodes = [](Ppm load) { return to_string(static_cast<double>(load) / kOneNode); };
    for (const ShardSnapshot& one : status.shards) {
        const std::string shard = to_string(one.id.value);
        if (table.ends_with("shards"))
            rows.push_back({partition, shard, to_string(one.stage), to_string(one.node.value),
                            to_string(one.epoch.value), nameOf(one.state),
                            to_string(one.recordsApplied), to_string(one.bufferedBytes),
                            to_string(one.intervalMs), to_string(one.recoveryEstimateMs),
                            to_string(one.recordsPerSecond), nodes(one.actual),
                            nodes(one.predicted)});
        for (const LoadForecast& ahead : one.ahead)
            if (table.ends_with("forecasts") && ahead.horizon < kHorizonMs.size())
                rows.push_back({partition, shard, to_string(kHorizonMs.at(ahead.horizon)),
                                nodes(ahead.p10), nodes(ahead.p50), nodes(ahead.p90)});
    }
    if (!table.ends_with("checkpoints")) return;
    for (const CheckpointInfo& one : status.checkpoints)
        rows.push_back({partition, to_string(one.shard.value), to_string(one.id.value),
                        sql::isoTimestamp(one.wallMs, {sql::TypeKind::kTimestamp}),
                        nameOf(one.kind), nameOf(one.state), nameOf(one.reason), to_string(one.n),
                        to_string(one.offset), to_string(one.bytes), to_string(one.keys)});
}

// The views of a job advance together, and are as old as its slowest partition.
TextRows freshnessRows(const Catalog& catalog, const std::vector<ClusterSnapshot>& partitions)
{
    if (partitions.empty()) return {};
    EngineState state = partitions[0].state;
    std::int64_t lagMs = 0;
    std::uint64_t waiting = 0;
    WallMillis measuredMs = partitions[0].wallMs;
    std::string problem;
    for (const ClusterSnapshot& one : partitions) {
        state = state == EngineState::kFailed || one.state == EngineState::kFailed
                    ? EngineState::kFailed
                    : std::min(state, one.state);
        lagMs = std::max(lagMs, one.flow.inputLagMs);
        waiting += one.flow.unreadRecords + one.flow.unappliedRecords;
        measuredMs = std::min(measuredMs, one.wallMs);
        for (const std::string* const text :
             {&one.failure, &one.source.problem, &one.source.sight.waitingFor, &one.sink.problem})
            if (problem.empty()) problem = *text;
    }
    TextRows rows;
    for (const Relation& view : catalog.relations)
        if (view.kind == RelationKind::kView && !view.storedAs.empty())
            rows.push_back({view.name, nameOf(state), to_string(lagMs), to_string(waiting), problem,
                            sql::isoTimestamp(measuredMs, {sql::TypeKind::kTimestamp})});
    return rows;
}

void addFreshnessOfJobs(const std::vector<CatalogEntry>& jobs, TextRows& rows)
{
    const WallMillis nowMs = std::chrono::system_clock::now().time_since_epoch() / 1ms;
    for (const CatalogEntry& job : jobs)
        if (job.kind == "materialized view")
            rows.push_back({job.name, job.state, to_string(job.lagMs), to_string(job.lagRecords),
                            job.problem, sql::isoTimestamp(nowMs, {sql::TypeKind::kTimestamp})});
}

Result<TextRows> diagnosisRows(bool ofIncidents, ViewStore& store, const MayWait& mayWait)
{
    Diagnosis diagnosis = store.clusterDiagnosis();
    if (!diagnosis.isKnown()) {
        FS_TRY(const auto partitions, store.status(mayWait));
        if (!partitions.empty()) diagnosis = partitions.front().diagnosis;
    }
    const auto time = [](WallMillis ms) {
        return sql::isoTimestamp(ms, {sql::TypeKind::kTimestamp});
    };
    const auto number = [](std::uint32_t n) { return n == 0 ? "" : to_string(n); };
    TextRows rows;
    if (!ofIncidents) {
        for (const Finding& one : diagnosis.findings)
            rows.push_back({one.code, nameOf(one.severity), one.text, one.advice, time(one.sinceMs),
                            number(one.stage), number(one.line), one.machine});
        return rows;
    }
    for (const Incident& one : diagnosis.incidents) {
        const IncidentCause& cause = one.causes.at(0);
        rows.push_back({to_string(one.id), time(one.beganMs), one.isOver ? time(one.seenMs) : "",
                        cause.code, nameOf(cause.severity), cause.text, one.effect});
    }
    return rows;
}

}  // namespace

const std::vector<sql::Output>& systemTables()
{
    static const std::vector<sql::Output> kTables = declareSystemTables();
    return kTables;
}

Result<sql::RowPages> readSystemTable(const sql::Output& table, const Catalog& catalog,
                                      ViewStore& store, const Settings& settings,
                                      const MayWait& mayWait)
{
    if (const CatalogTable* const declared = catalogTableNamed(table.name)) {
        const NameScope names = nameScopeOf(catalog, settings);
        return catalogRows(*declared, table.columns, {names, settings, store.dialect()});
    }
    TextRows rows;
    if (table.name.ends_with("findings") || table.name.ends_with("incidents")) {
        FS_TRY(rows, diagnosisRows(table.name.ends_with("incidents"), store, mayWait));
    } else if (!table.name.empty()) {
        FS_TRY(const auto partitions, store.status(mayWait));
        if (table.name.ends_with("freshness")) {
            FS_TRY(const std::vector<CatalogEntry> jobs, store.catalogJobs(mayWait));
            rows = freshnessRows(catalog, partitions);
            addFreshnessOfJobs(jobs, rows);
        }
        for (std::size_t i = 0; i < partitions.size(); ++i)
            addStatusRows(table.name, to_string(i), partitions[i], rows);
    }
    return pagesOfTexts(table.columns, rows);
}

sql::RowPages pagesOfTexts(const sql::Fields& columns, const TextRows& rows)
{
    sql::RowBatch batch(columns);
    sql::ValueContext values;
    for (const std::vector<std::string>& row : rows) {
        for (std::size_t i = 0; i < columns.size(); ++i)
            if (!sql::appendParsedValue(batch.columns[i], row.at(i), values))
                batch.columns[i].appendNull();
        batch.endRow(false, 0, 0);
    }
    sql::PageWriter pages;
    pages.add(batch);
    return pages.take();
}

}  // namespace foreshard::pg
