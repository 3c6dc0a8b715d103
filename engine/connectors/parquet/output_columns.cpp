#include "engine/connectors/parquet/output_columns.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/utf8.h"
#include "engine/connectors/parquet/output_values.h"
#include "engine/connectors/parquet/parquet_address.h"
#include "engine/connectors/repository/s3_signature.h"

#include <climits>
#include <strings.h>

namespace foreshard {
namespace {

// Parquet has no decimal without a scale.
int placesOf(const OutputColumn& column) { return column.scale == UINT8_MAX ? 18 : column.scale; }

ParquetKind kindOfOutput(const OutputColumn& column)
{
    switch (column.type) {
        case CellType::kWhole:
            return ParquetKind::kInteger;
        case CellType::kNumber:
            return ParquetKind::kDouble;
        case CellType::kTime:
            return ParquetKind::kInstant;
        case CellType::kDecimal:
            return placesOf(column) <= kParquetDecimalDigits ? ParquetKind::kDecimal
                                                             : ParquetKind::kText;
        case CellType::kBoolean:
            return ParquetKind::kBoolean;
        case CellType::kDate:
            return ParquetKind::kDate;
        case CellType::kJson:
            if (column.parts.empty()) return ParquetKind::kJson;
            return column.parts.front().name.empty() ? ParquetKind::kList : ParquetKind::kStruct;
        case CellType::kLocalTime:
            return ParquetKind::kLocalTime;
        case CellType::kTimeOfDay:
            return ParquetKind::kTimeOfDay;
        case CellType::kBytes:
            return ParquetKind::kBytes;
        case CellType::kText:
            break;
    }
    return ParquetKind::kText;
}

ParquetColumn columnOfOutput(const OutputColumn& column)
{
    ParquetColumn made{column.name, kindOfOutput(column), 0, kParquetDecimalDigits};
    if (made.kind == ParquetKind::kDecimal) made.scale = placesOf(column);
    if (made.kind == ParquetKind::kList) made.cells = {0};
    std::ranges::transform(column.parts, std::back_inserter(made.children), columnOfOutput);
    return made;
}

// The operators of a job made of flags may share a cell.
ParquetColumn columnOfCell(const OutputLayout& layout, std::size_t place)
{
    ParquetColumn made{{}, ParquetKind::kNull};
    for (const OperatorLayout& one : layout.operators) {
        for (const OutputColumn& column : one.columns) {
            if (column.place != place) continue;
            if (made.kind == ParquetKind::kNull) made = columnOfOutput(column);
            if (made.kind != kindOfOutput(column)) made.kind = ParquetKind::kText;
        }
    }
    made.name = layout.cells[place];
    if (made.kind == ParquetKind::kNull) made.kind = ParquetKind::kText;
    return made;
}

// NAME KIND SCALE, and the parts of a nested type in parentheses.
std::string fingerprintOf(const ParquetColumn& column)
{
    std::string text = column.name + ' ' + std::to_string(static_cast<int>(column.kind)) + ' '
                       + std::to_string(column.scale);
    for (const ParquetColumn& child : column.children)
        text += '(' + fingerprintOf(child) + ')';
    return text;
}

// False: the name would be too long.
bool appendFolder(std::string& path, const std::string& column, const Cell& cell)
{
    ScalarText room{};
    const BytesView text = textOfCell(cell, room);
    std::string value = isUtf8(text) ? uriEncoded(text) : uriEncoded(withValidUtf8(text));
    // Readers take these words for NULL.
    if (value == kNullPartition || ::strcasecmp(value.c_str(), "null") == 0)
        value.replace(0, 1, '%' + toHex(text.substr(0, 1)));
    if (std::holds_alternative<std::monostate>(cell)) value = kNullPartition;
    const std::size_t before = path.size();
    path.append(uriEncoded(column)).append("=").append(value) += '/';
    constexpr std::size_t kFoldersBytesMax = 768;  // an S3 key has at most 1,024
    return path.size() - before <= NAME_MAX && path.size() <= kFoldersBytesMax;
}

std::string describeValue(const ParquetColumn& column, const Cell& cell)
{
    ScalarText room{};
    return "column " + column.name + ": '" + readable(textOfCell(cell, room), 80) + "' ";
}

Error unfitValue(const ParquetColumn& column, const Cell& cell, const char* problem)
{
    return {Errc::kInvalid, describeValue(column, cell) + problem + ", and run with --reprocess"};
}

const char* changeOfValue(ValueFit fit)
{
    if (fit == ValueFit::kRounded)
        return "and values like it are rounded: a Parquet decimal has a fixed scale, which is 18 "
               "for "
               "NUMERIC: cast the column to DECIMAL(38, s) or TEXT";
    if (fit == ValueFit::kRepaired)
        return "and values like it are written with U+FFFD: they are not UTF-8: set the source's "
               "encoding";
    return "and values like it have parts that are written as NULL: they do not fit their type: "
           "cast the column to JSON";
}

}  // namespace

Result<OutputSchema> OutputSchema::of(const OutputLayout& layout,
                                      const std::vector<std::string>& partitionBy)
{
    OutputSchema schema;
    schema.hasKey = !layout.keyColumns.empty();
    if (schema.hasKey) schema.columns.push_back({"key"});
    for (std::size_t place = 0; place < layout.cells.size(); ++place)
        schema.columns.push_back(columnOfCell(layout, place));
    std::vector<std::string> names(schema.columns.size());
    std::ranges::transform(schema.columns, names.begin(), &ParquetColumn::name);
    for (const std::string& name : partitionBy) {
        const std::vector<std::size_t> found = columnsNamed(name, names);
        if (found.empty())
            return Error{Errc::kInvalid, "partition-by: there is no column '" + printable(name)
                                             + "': the output " + nameAdvice(name, names)};
        if (name.starts_with('_') || name.starts_with('.'))
            return Error{Errc::kInvalid,
                         "partition-by: readers skip folders that begin with _ or "
                         "a dot: rename the column "
                             + printable(name)};
        if (std::ranges::count(schema.inFolders, found[0]) == 0)
            schema.inFolders.push_back(found[0]);
    }
    for (std::size_t i = 0; i < names.size(); ++i)
        if (std::ranges::count(schema.inFolders, i) == 0) schema.inFiles.push_back(i);
    if (!schema.inFiles.empty()) return schema;
    return Error{Errc::kInvalid, "partition-by names every column: leave one for the files"};
}

std::string OutputSchema::fingerprint() const
{
    std::string text;
    for (const ParquetColumn& column : columns)
        text += fingerprintOf(column) + '\n';
    for (const std::size_t place : inFolders)
        text += std::to_string(place) + '\n';
    return text;
}

Status OutputColumns::add(const OutputSchema& schema, BytesView packed)
{
    packedBytes_ += packed.size();
    OutputUnpacker rows(packed);
    std::string folder;
    for (OutputRow row; rows.next(row); folder.clear()) {
        std::vector<Cell>& cells = row.cells;
        if (schema.hasKey) cells.insert(cells.begin(), Cell(row.key));
        if (cells.size() != schema.columns.size())
            return Error{Errc::kCorrupt, "a staged row has other columns: run `foreshard resink`"};
        for (const std::size_t i : schema.inFolders)
            if (!appendFolder(folder, schema.columns[i].name, cells[i]))
                return unfitValue(schema.columns[i], cells[i],
                                  "is too long for a folder's name: shorten it in the query");
        ParquetColumns& columns = folders_[folder];
        for (std::size_t i = 0; i < schema.inFiles.size(); ++i) {
            const std::size_t place = schema.inFiles[i];
            if (columns.size() == i) columns.push_back(schema.columns[place]);
            const ValueFit fit = appendCell(columns[i], cells[place], arena_);
            if (fit == ValueFit::kNone)
                return unfitValue(columns[i], cells[place],
                                  "does not fit its Parquet type: cast the column to TEXT");
            if (fit != ValueFit::kExact && !changedValues_.contains(columns[i].name))
                changedValues_[columns[i].name] =
                    describeValue(columns[i], cells[place]) + changeOfValue(fit);
        }
    }
    return rows.status();
}

}  // namespace foreshard
