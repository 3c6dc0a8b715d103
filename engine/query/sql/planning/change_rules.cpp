#include "engine/query/sql/planning/change_rules.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/json/connect_json.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/sql/problem.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr std::uint32_t kShardedBuckets = 256;
constexpr std::uint32_t kInsertOnlyBuckets = 16;  // each gets every heartbeat
constexpr std::uint64_t kRememberedDeletions = 1U << 18U;

std::string changeOption(const SourceTable& table, std::string name)
{
    if (!table.options.contains(name)) std::ranges::replace(name, '_', '-');
    return table.options.contains(name) ? table.options.at(name) : "";
}

std::string stateOption(const SourceTable& table)
{
    return lowerCase(changeOption(table, "state"));
}

// A key change takes its unchanged values from the old key's row, so both need the same bucket.
bool mayMoveUnchangedValues(const SourceTable& table)
{
    return !table.primaryKey.empty() && hasTextBesidesKey(table.columns, table.primaryKey);
}

}  // namespace

bool hasTextBesidesKey(const Fields& columns, const ColumnList& key)
{
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (mayBeToasted(columns[i].type) && std::ranges::count(key, i) == 0) return true;
    return false;
}

Result<ChangeRules> changeRulesOf(const SourceTable& table)
{
    const std::string placeholder = changeOption(table, "unavailable_value");
    ChangeRules rules{
        .tables = changeOption(table, "source_table"),
        .placeholders = placeholderForms(placeholder.empty() ? kDefaultPlaceholder : placeholder)};
    const std::string state = stateOption(table);
    if (readsDatabaseLog(table.options)) {
        if (state == "none" || !rules.tables.empty() || !placeholder.empty())
            return Error{Errc::kInvalid,
                         "source_table, unavailable_value and state = 'none' do not apply to "
                         "postgres-cdc: remove them"};
        rules.placeholders = {Bytes(kUnchangedValue)};
    }
    if (table.envelope != Envelope::kDebezium && (!state.empty() || !rules.tables.empty()))
        return Error{Errc::kInvalid,
                     "the options state and source_table need Debezium events: remove them"};
    if (!state.empty() && state != "single" && state != "sharded" && state != "none")
        return Error{Errc::kInvalid,
                     "unknown state '" + state + "': use 'single', 'sharded' or 'none'"};
    if (state == "none" && !table.primaryKey.empty())
        return Error{Errc::kInvalid,
                     "a table with a PRIMARY KEY keeps its rows: remove state = 'none'"};
    rules.isInsertOnly = lowerCase(changeOption(table, "insert_only")) == "true";
    if (rules.isInsertOnly && !readsDatabaseLog(table.options))
        return Error{Errc::kInvalid, "the option insert_only needs postgres-cdc: remove it"};
    const std::string gaps = changeOption(table, kOffsetGapsOption);
    if (!gaps.empty() && table.envelope != Envelope::kDebezium)
        return Error{Errc::kInvalid, "the option offset_gaps needs Debezium events: remove it"};
    if (!gaps.empty() && gaps != "check" && gaps != kIgnoreOffsetGaps)
        return Error{Errc::kInvalid, "unknown offset_gaps '" + gaps + "': use 'check' or 'ignore'"};
    return rules;
}

bool keepsChangedRows(const SourceTable& table)
{
    return table.envelope == Envelope::kDebezium && stateOption(table) != "none";
}

Stage planChangeStage(SourceTable& table, std::size_t source, bool emitsVersions)
{
    FS_CHECK(table.rules.has_value());
    ChangeRules& rules = *table.rules;
    const std::string state = stateOption(table);
    const bool isSharded =
        state.empty() ? rules.isInsertOnly || !mayMoveUnchangedValues(table) : state == "sharded";
    rules.buckets = !isSharded ? 1 : rules.isInsertOnly ? kInsertOnlyBuckets : kShardedBuckets;
    rules.hasClock = readsDatabaseLog(table.options) && (emitsVersions || rules.isInsertOnly);
    ChangeTable changes{table.name, table.primaryKey, isSharded, rules.tables.empty(),
                        kRememberedDeletions / rules.buckets};
    // A repeated copy has other metadata.
    if (rules.isInsertOnly)
        std::erase_if(changes.fixedColumns.emplace(allColumns(table.columns.size())),
                      [&](std::size_t i) { return std::ranges::count(table.metadata, i) > 0; });
    Stage stage;
    stage.operation = UpsertOperator{{}, std::move(changes), emitsVersions};
    stage.emitted = table.columns;
    stage.retracts = !rules.isInsertOnly;
    const Fields added = changeFields();
    table.columns.insert(table.columns.end(), added.begin(), added.end());
    stage.inputs.push_back({.fromSource = true,
                            .from = source,
                            .columns = table.columns,
                            .key = {table.columns.size() - 1},
                            .retracts = true});
    return stage;
}

}  // namespace foreshard::sql::planner
