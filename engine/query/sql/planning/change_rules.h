#pragma once
// Plans how a changelog table is read and where its rows are kept.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql::planner {

// From the table's options. `buckets` and `timeDigits` are left to the caller. kInvalid.
Result<ChangeRules> changeRulesOf(const SourceTable& table);

// Whether a stage with a ChangeTable keeps the table's rows.
bool keepsChangedRows(const SourceTable& table);

// Only such a column can have Debezium's placeholder for an unchanged value.
bool hasTextBesidesKey(const Fields& columns, const ColumnList& key);

// Chooses the buckets, appends the columns of a change to `table`, and returns that stage without
// its column for faults.
// REQUIRES: keepsChangedRows(table), and `table` has only the columns that the job uses.
Stage planChangeStage(SourceTable& table, std::size_t source, bool emitsVersions);

}  // namespace foreshard::sql::planner
