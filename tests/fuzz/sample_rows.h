#pragma once
// Valid rows of any column types, as seeds and as the input of fuzzed plans.
#include "engine/common/base/check.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/scalar/stored_text.h"

namespace foreshard::fuzz {

inline void appendSample(sql::Column& column, std::int64_t number)
{
    using sql::TypeKind;
    constexpr std::int64_t kMidnightMs = 19'000 * kDayMs;
    switch (column.type.kind) {
        case TypeKind::kNull:
            return column.appendNull();
        case TypeKind::kBoolean:
            return column.cells.push_back(number);
        case TypeKind::kBigint:
        case TypeKind::kDecimal:
        case TypeKind::kInterval:
            return column.cells.push_back(number == 0 ? -3 : INT64_MAX);
        case TypeKind::kDouble:
            return column.cells.push_back(sql::cellOfDouble(number == 0 ? -0.5 : 1e300));
        case TypeKind::kTimestamp:
            return column.cells.push_back((kMidnightMs + 1500 * number)
                                          * (column.type.scale == 0 ? 1 : 1000));
        case TypeKind::kTime:
            return column.cells.push_back(number * (kDayMs * 1000 - 1));
        case TypeKind::kNumeric: {
            static sql::ValueContext texts;
            FS_CHECK(sql::appendParsedValue(column, number == 0 ? "-0.5" : "1e30", texts));
            return;
        }
        case TypeKind::kDate:
            return column.cells.push_back(kMidnightMs + kDayMs * number);
        case TypeKind::kText:
        case TypeKind::kBytes:
            return column.texts.push_back(number == 0 ? kZeroLengthText : "12 caf\xC3\xA9s");
        case TypeKind::kJson:
            return column.texts.push_back(
                BytesView(number == 0 ? R"([1,"x"])" : R"({"a":[null]})"));
    }
}

// Two different rows, the first one again, and a row of NULLs.
inline sql::RowBatch sampleRows(const sql::Fields& fields)
{
    constexpr std::uint32_t kNullRow = 3;
    sql::RowBatch rows(fields);
    for (std::uint32_t row = 0; row <= kNullRow; ++row) {
        for (sql::Column& column : rows.columns)
            row == kNullRow ? column.appendNull() : appendSample(column, row % 2);
        rows.endRow(false, row, 0);
    }
    return rows;
}

inline const sql::Stage& sampleStage()
{
    static const sql::Stage kStage = [] {
        sql::Stage stage;
        stage.columns = {{"n", {sql::TypeKind::kBigint}},
                         {"k", {sql::TypeKind::kText}},
                         {"t", {sql::TypeKind::kTimestamp}}};
        stage.inputs = {{.columns = stage.columns}, {.columns = {stage.columns.front()}}};
        stage.shuffle = sql::ColumnList{1};
        return stage;
    }();
    return kStage;
}

}  // namespace foreshard::fuzz
