#include "engine/connectors/parquet/column_text.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/utf8.h"

#include <bit>
#include <strings.h>

namespace foreshard {
namespace {

bool hasScalarCells(const ParquetColumn& column)
{
    return column.kind <= ParquetKind::kDecimal && column.texts.empty();
}

// As writeScalar(). Up to eight digits are split in parallel, as lanes of one word, and without the
// branches that numbers of mixed lengths mispredict.
[[gnu::always_inline]] inline char* writeDigits(char* to, std::int64_t digits, std::uint8_t scale)
{
    constexpr std::int64_t kEnd = 100'000'000;
    if (digits <= -kEnd || digits >= kEnd || scale > 7)
        return writeScalar(to, ExactNumber{digits, scale});
    *to = '-';
    to += digits < 0 ? 1 : 0;
    auto word = static_cast<std::uint64_t>(std::abs(digits));
    word = word / 10'000 | word % 10'000 << 32U;
    const std::uint64_t hundreds = word * 10'486 >> 20U & 0x7F'0000'007F;
    word = hundreds | (word - 100 * hundreds) << 16U;
    const std::uint64_t tens = word * 103 >> 10U & 0xF'000F'000F'000F;
    word = tens | (word - 10 * tens) << 8U;
    const int zeros = std::min(std::countr_zero(word) / 8, 7 - scale);
    word |= 0x3030'3030'3030'3030U;
    storeNumber(to, word >> 8 * zeros);
    to += 8 - scale - zeros;
    if (scale == 0) return to;
    *to++ = '.';
    storeNumber(to, word >> 8 * (8 - scale));
    return to + scale;
}

// Writes the cells of one column, each in at most kScalarTextMax bytes.
class CellWriter {
public:
    explicit CellWriter(const ParquetColumn& column)
        : kind_(column.kind), scale_(static_cast<std::uint8_t>(column.scale))
    {
    }

    [[gnu::always_inline]] char* write(char* to, std::int64_t cell)
    {
        const bool isExact = kind_ == ParquetKind::kInteger || kind_ == ParquetKind::kDecimal;
        return isExact ? writeDigits(to, cell, scale_) : writeOther(to, cell);
    }

private:
    static constexpr std::ptrdiff_t kClockBytes = 8;

    char* writeOther(char* to, std::int64_t cell)
    {
        using enum ParquetKind;
        char* const end = to + kScalarTextMax;
        if (kind_ == kDouble) return writeReal(to, std::bit_cast<double>(cell));
        if (kind_ == kFloat)
            return std::to_chars(to, end, static_cast<float>(std::bit_cast<double>(cell))).ptr;
        if (kind_ == kBoolean) return writeScalar(to, Boolean{cell != 0});
        if (kind_ == kUnsigned) return writeScalar(to, static_cast<std::uint64_t>(cell));
        if (kind_ == kDuration)
            return std::copy_n(" seconds", 8, writeScalar(to, ExactNumber{cell, scale_}));
        // As DuckDB writes infinite dates and timestamps.
        const std::int64_t infinite = kind_ == kDate ? INT32_MAX : INT64_MAX;
        if (cell >= infinite || cell <= -infinite)
            return std::ranges::copy(BytesView(cell > 0 ? "infinity" : "-infinity"), to).out;
        if (kind_ == kDate) return writeSecond(to, cell * (kDayMs / 1000)) - kClockBytes - 1;
        return writeMoment(to, cell);
    }

    // Most doubles in tables have few places, and the general algorithm is several times slower.
    static char* writeReal(char* to, double value)
    {
        if (!(std::abs(value) < 1e11)) return writeScalar(to, Number{value});
        const auto digits = static_cast<std::int64_t>(value * 1e4 + std::copysign(0.5, value));
        if (static_cast<double>(digits) / 1e4 != value) return writeScalar(to, Number{value});
        to = writeDigits(to, digits, 4);
        while (to[-1] == '0')
            --to;
        return to[-1] == '.' ? to - 1 : to;
    }

    // The next row often has the same second.
    char* writeSecond(char* to, std::int64_t second)
    {
        constexpr std::int64_t kSecondsMax = INT64_MAX / 1000;
        if (second != second_ || textBytes_ == 0) {
            second_ = second;
            const std::int64_t ms = std::clamp(second, -kSecondsMax, kSecondsMax) * 1000;
            textBytes_ = writeIsoMoment(text_.data(), ms) - text_.data() - 5;
        }
        std::ranges::copy(text_, to);
        return to + textBytes_;
    }

    char* writeMoment(char* to, std::int64_t cell)
    {
        constexpr std::array<std::int64_t, 4> kPerSecond = {1, 1000, 1'000'000, 1'000'000'000};
        const std::int64_t unit = kPerSecond[scale_ / 3U];
        const std::int64_t rest = cell % unit;
        char* end = writeSecond(to, cell / unit - (rest < 0 ? 1 : 0));
        if (kind_ == ParquetKind::kTimeOfDay)
            end = std::copy_n(cell == kDayMs / 1000 * unit ? "24:00:00" : end - kClockBytes,
                              kClockBytes, to);
        if (rest != 0) {
            char* const point = end;
            end = std::to_chars(point, point + 10, unit + rest + (rest < 0 ? unit : 0)).ptr;
            *point = '.';
            while (BytesView(point, end).ends_with("000"))
                end -= 3;
        }
        if (kind_ == ParquetKind::kInstant) *end++ = 'Z';
        return end;
    }

    ParquetKind kind_;
    std::uint8_t scale_;
    std::int64_t second_ = 0;
    std::array<char, kIsoMomentMax> text_{};
    std::ptrdiff_t textBytes_ = 0;
};

// REQUIRES: the column is not nested.
Bytes scalarTextOf(const ParquetColumn& column, std::size_t row)
{
    if (hasScalarCells(column)) {
        std::array<char, kScalarTextMax> text{};
        return {text.data(), CellWriter(column).write(text.data(), column.cells[row])};
    }
    const BytesView bytes = column.texts[row];
    if (column.kind == ParquetKind::kDecimal)
        return unscaledText(Bytes(bytes.rbegin(), bytes.rend()), column.scale).value_or("NaN");
    if (column.kind == ParquetKind::kBytes && !(column.holdsText && isUtf8(bytes)))
        return "\\x" + toHex(bytes);
    if (column.kind != ParquetKind::kUuid || bytes.size() != 16) return Bytes(bytes);
    Bytes uuid = toHex(bytes);
    for (const std::size_t at : {8U, 13U, 18U, 23U})
        uuid.insert(at, 1, '-');
    return uuid;
}

// An invalid document becomes a string.
void appendEmbeddedJson(Bytes& out, BytesView json)
{
    Bytes line(json);
    std::ranges::replace_if(
        line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    const Bytes wrapped = "{\"v\":" + line + '}';
    JsonScan scan({"v"}, {false, {true}});
    if (trimmed(line) == "null" || (scan.read(wrapped) && scan.at(0).text == trimmed(line)))
        out += trimmed(line);
    else
        writeJsonText(json, out);
}

void appendMapEntry(Bytes& out, const ParquetColumn& entries, std::size_t row)
{
    Bytes key;
    appendValueJson(key, entries.children.front(), row);
    if (key.starts_with('"'))
        out += key;
    else
        writeJsonText(key, out);
    appendValueJson(out += ':', entries.children.back(), row);
}

void appendNestedJson(Bytes& out, const ParquetColumn& column, std::size_t row)
{
    const bool isList = column.kind == ParquetKind::kList;
    out += isList ? '[' : '{';
    if (column.kind == ParquetKind::kStruct) {
        for (const ParquetColumn& member : column.children) {
            writeJsonText(member.name, out);
            appendValueJson(out += ':', member, row);
            out += ',';
        }
    } else {
        const auto appendItem = isList ? appendValueJson : appendMapEntry;
        for (std::int64_t item = column.cells[row]; item < column.cells[row + 1]; ++item) {
            appendItem(out, column.children.front(), static_cast<std::size_t>(item));
            out += ',';
        }
    }
    if (out.back() == ',') out.pop_back();
    out += isList ? ']' : '}';
}

void readCellTexts(const ParquetColumn& column, std::size_t first, std::span<BytesView> to,
                   ByteArena& arena)
{
    constexpr std::size_t kPieceBytes = 1024;
    CellWriter writer(column);
    const std::int64_t* const cells = column.cells.data() + first;
    for (std::size_t row = 0; row < to.size();) {
        char* at = arena.allocate(kPieceBytes);
        const char* const last = at + kPieceBytes - kScalarTextMax;
        for (; row < to.size() && at <= last; ++row) {
            char* const end = writer.write(at, cells[row]);
            to[row] = BytesView(std::exchange(at, end), end);
        }
    }
}

void applyDeclaredType(ParquetColumn& column, const DeclaredField& field)
{
    using Kind = DeclaredField::Kind;
    applyDeclaredTypes(column.children, field.parts);
    if (column.kind != ParquetKind::kBytes || field.kind == Kind::kBytes) return;
    column.holdsText = true;
    if (field.kind == Kind::kUuid)
        column.kind = ParquetKind::kUuid;
    else if (field.kind == Kind::kJson)
        column.kind = ParquetKind::kJson;
    else if (column.isAscii)
        column.kind = ParquetKind::kText;
}

}  // namespace

void applyDeclaredTypes(ParquetColumns& columns, const std::vector<DeclaredField>& declared)
{
    for (ParquetColumn& column : columns) {
        if (column.kind != ParquetKind::kBytes && column.children.empty()) continue;
        auto field = std::ranges::find(declared, column.name, &DeclaredField::name);
        if (field == declared.end())
            field = std::ranges::find_if(declared, [&column](const DeclaredField& one) {
                return ::strcasecmp(one.name.c_str(), column.name.c_str()) == 0;
            });
        if (field != declared.end()) applyDeclaredType(column, *field);
    }
}

std::size_t valueBytesOf(const ParquetColumns& columns, std::size_t first, std::size_t end)
{
    std::size_t bytes = 0;
    for (const ParquetColumn& column : columns) {
        if (column.kind == ParquetKind::kList || column.kind == ParquetKind::kMap)
            bytes += valueBytesOf(column.children, static_cast<std::size_t>(column.cells[first]),
                                  static_cast<std::size_t>(column.cells[end]));
        else
            bytes += valueBytesOf(column.children, first, end);
        bytes += end - first;
        if (column.texts.empty()) continue;
        for (std::size_t row = first; row < end; ++row)
            bytes += column.isNullAt(row) ? 0 : column.texts[row].size();
    }
    return bytes;
}

void appendValueJson(Bytes& out, const ParquetColumn& column, std::size_t row)
{
    using enum ParquetKind;
    if (column.isNullAt(row)) {
        out += "null";
        return;
    }
    if (column.kind == kText) return writeJsonText(column.texts[row], out);
    if (column.kind == kJson && column.holdsText && !isUtf8(column.texts[row]))
        return writeJsonText("\\x" + toHex(column.texts[row]), out);
    if (column.kind == kJson) return appendEmbeddedJson(out, column.texts[row]);
    if (column.kind >= kStruct) return appendNestedJson(out, column, row);
    const Bytes text = scalarTextOf(column, row);
    const bool isNumber = (column.kind <= kDouble || column.kind == kDecimal) && text.back() <= '9';
    if (!isNumber && column.kind != kBoolean) return writeJsonText(text, out);
    out += text;
}

void appendRowJson(Bytes& out, const ParquetColumns& columns, std::size_t row)
{
    out += '{';
    for (const ParquetColumn& column : columns) {
        if (&column != columns.data()) out += ',';
        writeJsonText(column.name, out);
        appendValueJson(out += ':', column, row);
    }
    out += "}\n";
}

void readColumnTexts(const ParquetColumn& column, std::size_t first, bool keepsQuotes,
                     std::span<RowPath> paths, BytesView* to, ByteArena& arena)
{
    const std::size_t rows = paths.size();
    const bool isJson =
        keepsQuotes || column.kind == ParquetKind::kJson || column.kind >= ParquetKind::kStruct;
    bool isAscii = false;
    if (!isJson && hasScalarCells(column)) {
        readCellTexts(column, first, {to, rows}, arena);
        isAscii = true;
    } else if (!isJson && column.kind == ParquetKind::kText && !column.texts.empty()) {
        std::copy_n(column.texts.data() + first, rows, to);
        isAscii = column.isAscii;
    } else {
        Bytes text;
        for (std::size_t row = 0; row < rows; ++row, text.clear()) {
            if (column.isNullAt(first + row)) continue;
            if (isJson) appendValueJson(text, column, first + row);
            to[row] = arena.store(isJson ? text : scalarTextOf(column, first + row));
            if (isNull(to[row])) to[row] = kZeroLengthText;
            if (text == "null" || (!keepsQuotes && text.starts_with('"')))
                paths[row] = RowPath::kSlow;
        }
    }
    for (std::size_t row = 0; row < rows && !column.nulls.empty(); ++row)
        if (column.nulls[first + row] != 0) to[row] = kNullText;
    for (std::size_t row = 0; row < rows && !isAscii; ++row)
        if (!isUtf8(to[row]) || to[row].find('\0') != BytesView::npos) paths[row] = RowPath::kSlow;
}

}  // namespace foreshard
