#include "engine/server/pgwire/system_tables.h"

#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/server/pgwire/catalog.h"
#include "engine/server/pgwire/values.h"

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
        declareTable("foreshard.incidents",
                     "BIGINT id TIMESTAMP began_at ended_at TEXT code severity text effect"),
        declareTable("$schemas", "BIGINT oid TEXT name"),
        declareTable("$relations", "BIGINT oid schema TEXT schema_name name kind"),
        declareTable("$columns",
                     "BIGINT relation TEXT schema_name table_name BIGINT number TEXT name "
                     "BIGINT type bytes TEXT type_name sql_name BOOLEAN is_key"),
        declareTable("$types", "BIGINT oid array_oid TEXT name BIGINT bytes element"),
        declareTable("pg_settings", "TEXT name setting")};
}

TextRows describeRelations(const Catalog& catalog, sql::SqlDialect dialect, bool byColumn)
{
    TextRows rows;
    for (const Relation& table : catalog.relations) {
        if (table.schema == kCatalogSchema || table.schema == kInformationSchema) continue;
        const std::string oid = to_string(table.oid);
        const std::string& schema = catalog.schemaOf(table.schema)->name;
        if (!byColumn)
            rows.push_back({oid, to_string(table.schema), schema, table.name,
                            std::string(1, static_cast<char>(table.kind))});
        for (std::size_t i = 0; byColumn && i < table.columns.size(); ++i) {
            const SentType type = wireTypeOf(table.columns[i].type, dialect);
            rows.push_back({oid, schema, table.name, to_string(i + 1), table.columns[i].name,
                            to_string(type.oid), to_string(type.bytes),
                            std::string(type.isArray ? "_" : "") + type.element->name,
                            type.isArray ? "ARRAY" : type.element->sqlName,
                            std::ranges::count(table.primaryKey, i) > 0 ? "true" : "false"});
        }
    }
    return rows;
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
    TextRows rows;
    if (table.name == "pg_settings") {
        for (const auto& [name, value] : settings.values())
            rows.push_back({name, value});
    } else if (table.name == "$types") {
        for (const PgType& type : allTypes()) {
            const std::string oid = to_string(type.oid);
            rows.push_back({oid, to_string(type.arrayOid), type.name, to_string(type.bytes), "0"});
            rows.push_back(
                {to_string(type.arrayOid), "0", '_' + std::string(type.name), "-1", oid});
        }
    } else if (table.name == "$schemas") {
        for (const Catalog* const part : {&catalog, &systemCatalog()})
            for (const Schema& schema : part->schemas)
                if (schema.oid != kInformationSchema)
                    rows.push_back({to_string(schema.oid), schema.name});
    } else if (table.name.starts_with('$')) {
        for (const Catalog* const part : {&catalog, &systemCatalog()})
            std::ranges::move(describeRelations(*part, store.dialect(), table.name == "$columns"),
                              std::back_inserter(rows));
    } else if (table.name.ends_with("findings") || table.name.ends_with("incidents")) {
        FS_TRY(rows, diagnosisRows(table.name.ends_with("incidents"), store, mayWait));
    } else if (!table.name.empty()) {
        FS_TRY(const auto partitions, store.status(mayWait));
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
