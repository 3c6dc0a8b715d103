#pragma once
// Finds from a sample how a table's values are written, and which types they have. Pure.
#include "engine/query/pipeline/data_type.h"
#include "engine/query/pipeline/table/table_sample.h"

#include <map>

namespace foreshard::sql {

// `declared` is empty for a table without columns. What the dialect sets is not detected.
DetectedForms detectTableForms(const TableSample& sample, const Fields& declared,
                               const Dialect& dialect);

// Fails if a declared time has a spreadsheet's day numbers, which would be read as seconds.
Status checkDayNumbers(const TableSample& sample, const Fields& declared, const Dialect& dialect);

struct InferredColumns {
    Fields columns;
    std::map<std::string, std::string> doubts = {};  // by column
    // By column: TEXT or JSON, for a query that treats a written date or a nested value as that.
    std::map<std::string, DataType> plainTypes = {};
};
// `dialect` includes what detectTableForms() has found.
Result<InferredColumns> inferColumns(const TableSample& sample, const Dialect& dialect);

}  // namespace foreshard::sql
