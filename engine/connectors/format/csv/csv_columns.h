#pragma once
// Extracts text columns from CSV rows whose borders the vector scan has found. Pure.
#include "engine/common/model/rows/text_column.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/row_block.h"

#include <span>

namespace foreshard {

// The field of a column that the file lacks.
inline constexpr std::size_t kAbsentCsvField = SIZE_MAX;

struct CsvLayout {
    const CsvSyntax& syntax;
    std::size_t fields = 0;               // of every row
    std::span<const std::size_t> wanted;  // the field for each column
};

// An unquoted empty field is NULL. A row becomes kSlow when the row parser has cut it, has another
// number of fields, begins with a byte order mark, has only blanks in a wanted field, or has
// nothing but delimiters.
void readCsvColumns(const RowRun& run, const CsvLayout& layout, std::span<TextColumn> columns,
                    ByteArena& arena);

}  // namespace foreshard
