#include "engine/connectors/parquet/output_columns.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/event_time.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/format/csv_header.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/utf8.h"
#include "engine/connectors/parquet/parquet_address.h"
#include "engine/connectors/repository/s3_signature.h"

#include <array>
#include <bit>
#include <climits>
#include <cmath>
#include <strings.h>

namespace foreshard {
namespace {

constexpr int kDecimalDigits = 38;
__extension__ using DecimalDigits = __int128;
using ScalarText = std::array<char, kScalarTextMax>;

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
            return placesOf(column) <= kDecimalDigits ? ParquetKind::kDecimal : ParquetKind::kText;
        case CellType::kBoolean:
            return ParquetKind::kBoolean;
        case CellType::kDate:
            return ParquetKind::kDate;
        case CellType::kJson:
            return ParquetKind::kJson;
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

// The operators of a job made of flags may share a cell.
ParquetColumn columnOfCell(const OutputLayout& layout, std::size_t place)
{
    ParquetColumn made{layout.cells[place], ParquetKind::kNull, 0, kDecimalDigits};
    for (const OperatorLayout& one : layout.operators) {
        for (const OutputColumn& column : one.columns) {
            if (column.place != place) continue;
            const ParquetKind kind = kindOfOutput(column);
            const bool agrees = made.kind == ParquetKind::kNull || made.kind == kind;
            made.kind = agrees ? kind : ParquetKind::kText;
            if (kind == ParquetKind::kDecimal) made.scale = placesOf(column);
        }
    }
    if (made.kind == ParquetKind::kNull) made.kind = ParquetKind::kText;
    return made;
}

BytesView textOfCell(const Cell& cell, ScalarText& room)
{
    if (const auto* text = std::get_if<BytesView>(&cell)) return *text;
    if (const auto* json = std::get_if<JsonText>(&cell)) return json->text;
    if (const auto* number = std::get_if<LongNumber>(&cell)) return number->text;
    return {room.data(), writeScalar(room.data(), cell)};
}

// Rounds half away from zero. Nothing: the value has too many digits.
std::optional<DecimalDigits> digitsOfCell(const Cell& cell, int scale)
{
    const auto* exact = std::get_if<ExactNumber>(&cell);
    if (exact != nullptr && exact->scale == scale) return exact->digits;
    ScalarText room{};
    Bytes text(textOfCell(cell, room));
    const bool isNegative = text.starts_with('-');
    const std::size_t point = std::min(text.find('.'), text.size());
    text.erase(point, 1).resize(point + static_cast<std::size_t>(scale) + 1, '0');
    const bool roundsUp = text.back() >= '5';
    text.pop_back();
    text.erase(0, text.find_first_not_of("-0"));
    if (std::ssize(text) > kDecimalDigits || text.find_first_not_of("0123456789") != Bytes::npos)
        return std::nullopt;
    DecimalDigits digits = 0;
    for (const char digit : text)
        digits = digits * 10 + (digit - '0');
    constexpr DecimalDigits kRootOfLimit = 10'000'000'000'000'000'000U;
    if (roundsUp && ++digits == kRootOfLimit * kRootOfLimit) return std::nullopt;
    return isNegative ? -digits : digits;
}

std::optional<std::int64_t> numberOfCell(const Cell& cell, ParquetKind kind)
{
    if (kind == ParquetKind::kInteger) {
        const std::optional<DecimalDigits> digits = digitsOfCell(cell, 0);
        if (!digits || *digits != static_cast<std::int64_t>(*digits)) return std::nullopt;
        return static_cast<std::int64_t>(*digits);
    }
    if (const auto* truth = std::get_if<Boolean>(&cell)) return truth->value ? 1 : 0;
    ScalarText room{};
    if (kind == ParquetKind::kDouble) {
        const auto* number = std::get_if<Number>(&cell);
        const auto value = number != nullptr ? number->value : parseNumber(textOfCell(cell, room));
        return value ? std::optional(std::bit_cast<std::int64_t>(*value)) : std::nullopt;
    }
    if (const auto* time = std::get_if<EventTime>(&cell); time != nullptr && isEventTime(time->ms))
        return time->ms * 1000 + time->micros;
    const BytesView text = textOfCell(cell, room);
    const auto time =
        kind == ParquetKind::kTimeOfDay ? readTime("1970-01-01T" + Bytes(text)) : readTime(text);
    if (!time) return std::nullopt;
    return kind == ParquetKind::kDate ? time->ms / kDayMs : time->ms * 1000 + time->micros;
}

// False: the value does not fit.
bool appendCell(ParquetColumn& column, const Cell& cell, ByteArena& arena)
{
    const bool isAbsent = std::holds_alternative<std::monostate>(cell);
    column.nulls.push_back(isAbsent ? 1 : 0);
    if (column.kind < ParquetKind::kDecimal) {
        const auto number = isAbsent ? 0 : numberOfCell(cell, column.kind);
        column.cells.push_back(number.value_or(0));
        return number.has_value();
    }
    BytesView& stored = column.texts.emplace_back();
    if (isAbsent) return true;
    if (column.kind == ParquetKind::kDecimal) {
        const std::optional<DecimalDigits> digits = digitsOfCell(cell, column.scale);
        if (digits) stored = arena.store({reinterpret_cast<const char*>(&*digits), sizeof *digits});
        return digits.has_value();
    }
    ScalarText room{};
    const BytesView text = textOfCell(cell, room);
    if (column.kind == ParquetKind::kBytes)
        stored = arena.store(fromHex(text.substr(text.find('x') + 1)));
    else  // readers refuse a whole file for one invalid string
        stored = isUtf8(text) ? arena.store(text) : arena.store(withValidUtf8(text));
    return true;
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

Error unfitValue(const ParquetColumn& column, const Cell& cell, const char* problem)
{
    ScalarText room{};
    return {Errc::kInvalid, "column " + column.name + ": '" + readable(textOfCell(cell, room), 80)
                                + "' " + problem + ", and run with --reprocess"};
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
        text += column.name + ' ' + std::to_string(static_cast<int>(column.kind)) + ' '
                + std::to_string(column.scale) + '\n';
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
            if (!appendCell(columns[i], cells[place], arena_))
                return unfitValue(columns[i], cells[place],
                                  "does not fit its Parquet type: cast the column to TEXT");
        }
    }
    return rows.status();
}

}  // namespace foreshard
