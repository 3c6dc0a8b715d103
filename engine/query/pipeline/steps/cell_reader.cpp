#include "engine/query/pipeline/steps/cell_reader.h"

#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/short_numbers.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_input.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

constexpr auto kCellScales = [] {
    std::array<std::int64_t, 19> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i)
        powers[i] = powers[i - 1] * 10;
    return powers;
}();

// Up to 16 digits. Words are only loaded from the text or from `record`.
inline bool readShortInteger(BytesView text, BytesView record, std::int64_t& cell)
{
    using namespace short_numbers;
    const std::size_t size = text.size();
    if (size == 0 || size > 16) return false;
    if (size > 8) {
        const std::uint64_t high = padded(loadNumber<std::uint64_t>(text.data()), size - 8);
        const auto low = loadNumber<std::uint64_t>(text.end() - 8);
        cell = valueOfDigits(high) * 100'000'000 + valueOfDigits(low);
        return allDigits(high) && allDigits(low);
    }
    std::uint64_t word = 0;
    if (liesWithin({text.data(), sizeof word}, record)) {
        word = loadNumber<std::uint64_t>(text.data());
    } else {
        for (std::size_t i = size; i-- > 0;)
            word = word << 8U | static_cast<unsigned char>(text[i]);
    }
    word = padded(word, size);
    cell = valueOfDigits(word);
    return allDigits(word);
}

inline bool readShortFraction(BytesView text, BytesView record, DataType type, std::int64_t& cell)
{
    Decimal decimal;
    if (!readShortDecimal(text, liesWithin({text.data(), 1 + sizeof cell}, record), decimal))
        return false;
    if (type.kind == TypeKind::kDouble) {
        // Both are exact as doubles, so the quotient is correctly rounded.
        cell = cellOfDouble(static_cast<double>(decimal.digits)
                            / static_cast<double>(kCellScales[decimal.scale]));
        return true;
    }
    return decimal.scale <= type.scale
           && !__builtin_mul_overflow(decimal.digits, kCellScales[type.scale - decimal.scale],
                                      &cell);
}

// Returns the rows for which `read` returned false.
template <class Read>
std::vector<std::size_t> readUsualCells(const TextColumn& texts, std::int64_t* cells, Read read)
{
    constexpr std::size_t kRowsAhead = 16;
    std::vector<std::size_t> others;
    for (std::size_t row = 0, rows = texts.size(); row < rows; ++row) {
        __builtin_prefetch(texts[std::min(row + kRowsAhead, rows - 1)].data());
        if (texts[row].empty())
            cells[row] = kNullCell;
        else if (!read(row, cells[row]))
            others.push_back(std::size_t{row});
    }
    return others;
}

// Nothing: the time is not in one of the usual forms.
inline std::optional<std::int64_t> readShortMicros(BytesView text, bool isPlain)
{
    constexpr std::size_t kSecondsEnd = 19;
    constexpr std::size_t kMillisDigitsMax = 13;
    if (text.size() < kSecondsEnd || text[13] != ':' || text[16] != ':' || text[4] != '-') {
        const bool isWhole = text.size() <= kMillisDigitsMax && text.find('.') == BytesView::npos;
        return isPlain && isWhole ? std::optional(0) : std::nullopt;
    }
    if (text.size() <= kSecondsEnd + 4 || (text[kSecondsEnd] != '.' && text[kSecondsEnd] != ','))
        return 0;
    std::int64_t micros = 0;
    std::int64_t weight = 100'000;
    for (const char digit : text.substr(kSecondsEnd + 1, 6)) {
        if (digit < '0' || digit > '9') break;
        micros += (digit - '0') * std::exchange(weight, weight / 10);
    }
    return micros % 1000;
}

// A date, a count of seconds or milliseconds, or ISO 8601 with whole microseconds and no offset.
bool isUsualTimeText(BytesView text, DataType type)
{
    constexpr std::size_t kDateBytes = 10;
    constexpr std::size_t kMillisDigits = 13;
    constexpr std::size_t kSecondsEnd = 19;
    constexpr std::size_t kMicrosEnd = 26;
    if (type.kind != TypeKind::kTimestamp)
        return type.kind == TypeKind::kDate && text.size() == kDateBytes;
    const auto isInNumber = [](char c) { return c == '.' || (c >= '0' && c <= '9'); };
    if (text.size() == kDateBytes || text.size() == kMillisDigits) return true;
    if (text.ends_with('Z')) text.remove_suffix(1);
    return text.size() >= kSecondsEnd && text.size() <= kMicrosEnd && text[13] == ':'
           && text[16] == ':' && std::ranges::all_of(text.substr(kSecondsEnd), isInNumber);
}

}  // namespace

Result<CellReader> CellReader::of(Dialect dialect, bool readsAsInsert)
{
    CellReader reader;
    FS_TRY(reader.forms_, FieldForms::of(dialect));
    FS_TRY(reader.zone_, TimeZone::named(dialect.timeZone));
    reader.readsAsInsert_ = readsAsInsert;
    reader.readsTimesAsInsert_ = readsAsInsert && dialect.timeFormats.empty();
    dialect.timeZone.clear();
    FS_TRY(reader.dateForms_, FieldForms::of(dialect));
    return reader;
}

std::vector<std::size_t> CellReader::read(const TextColumn& texts, const RecordColumns& records,
                                          RowList rows, bool isTimeColumn, Column& out) const
{
    out.cells.resize(texts.size());
    std::int64_t* const cells = out.cells.data();
    const BytesView* const raw = records.raw.data();
    const DataType type = out.type;
    const bool plainNumber = type.isNumber() && forms_.hasPlainNumbers();
    std::vector<std::size_t> others;
    if (type.kind == TypeKind::kTimestamp) {
        ShortTimes times;
        const bool plain = formsOf(type).hasPlainTimes();
        others = readUsualCells(texts, cells, [&](std::size_t row, std::int64_t& cell) {
            cell = isTimeColumn ? records.eventTimes[rows[row]] : 0;
            return cell != 0 ? isEventTime(cell) : plain && times.read(texts[row], cell);
        });
    } else if (plainNumber && type.kind == TypeKind::kBigint) {
        others = readUsualCells(texts, cells, [&](std::size_t row, std::int64_t& cell) {
            return readShortInteger(texts[row], raw[rows[row]], cell);
        });
    } else {
        others = readUsualCells(texts, cells, [&](std::size_t row, std::int64_t& cell) {
            return plainNumber && readShortFraction(texts[row], raw[rows[row]], type, cell);
        });
    }
    ByteArena arena;
    std::erase_if(others, [&](std::size_t row) {
        const std::optional<std::int64_t> cell = readUnusual(trimmed(texts[row]), type, arena);
        cells[row] = cell.value_or(kNullCell);
        return cell.has_value();
    });
    if (type.kind == TypeKind::kTimestamp && type.scale > 0) addMicros(texts, out);
    return others;
}

bool CellReader::append(BytesView text, ByteArena& arena, Column& out) const
{
    Column one{out.type};
    bool isValid = true;
    if (isStoredAsWritten(out.type)) {
        one.texts = {text};
    } else if (out.type.isText()) {
        isValid = readTexts({text}, false, arena, one).empty();
    } else {
        const std::optional<std::int64_t> cell = readUnusual(trimmed(text), out.type, arena);
        isValid = cell.has_value();
        one.cells = {cell.value_or(kNullCell)};
        if (out.type.kind == TypeKind::kTimestamp && out.type.scale > 0) addMicros({text}, one);
    }
    out.append(one, 0);
    return isValid;
}

bool CellReader::needsFit(DataType type) const
{
    return type.modifier != 0 || (readsTimesAsInsert_ && isDateOrTime(type))
           || (readsAsInsert_ && type.kind == TypeKind::kDouble);
}

bool CellReader::fit(Column& column, std::size_t row, BytesView written, bool isEventTime) const
{
    if (readsAsInsert_ && underflows(written, column, row)) {
        column.cells[row] = kNullCell;
        return false;
    }
    if (!readsTimesAsInsert_ || !isDateOrTime(column.type) || column.isNullAt(row)
        || !mayDifferFromInput(written, column.cells[row], column.type))
        return fitWrittenValue(column, row, written, isEventTime);
    const std::optional<std::int64_t> cell =
        inputTime(trimmed(written), column.cells[row], column.type, isEventTime);
    column.cells[row] = cell.value_or(kNullCell);
    return cell && fitWrittenValue(column, row, {});
}

bool CellReader::mayDifferFromInput(BytesView written, std::int64_t cell, DataType type) const
{
    return !isUsualTimeText(written, type)
           || (!formsOf(type).hasPlainTimes() && zone_.repeatsAfter(millisOfCell(cell, type)) != 0);
}

// `cell` is the source's own reading. Nothing: the text has two meanings, as UTC+2 has, which is
// east of UTC for most programs and west of it for PostgreSQL.
std::optional<std::int64_t> CellReader::inputTime(BytesView written, std::int64_t cell,
                                                  DataType type, bool isEventTime) const
{
    const std::optional<std::int64_t> input = timeOfInput(written, type, zone_);
    // Such as infinity, or a decoded value of a registry's format.
    if (!input) return cell;
    const bool ignoresOffset = type.kind != TypeKind::kTimestamp || type.form == TypeForm::kLocal;
    if (ignoresOffset && !isEventTime) return input;
    const std::int64_t ms = millisOfCell(cell, type);
    const std::int64_t shiftMs = millisOfCell(*input, type) - ms;
    // A rounded seventh digit may carry into the milliseconds.
    if (shiftMs == 0 || shiftMs == 1) return input;
    if (const std::int64_t restMs = shiftMs - zone_.repeatsAfter(ms); restMs != 0 && restMs != 1)
        return std::nullopt;
    // The order of the rows has already placed an event time in the repeated hour.
    return isEventTime ? cell : input;
}

bool CellReader::isInputArray(BytesView text, DataType type) const
{
    return type.isTypedArray() && text.starts_with('{')
           && (isDateOrTime(innermostOf(type)) ? readsTimesAsInsert_ : readsAsInsert_);
}

bool CellReader::readInputArray(BytesView text, DataType type, Bytes& out) const
{
    ValueContext context;
    Column one{type};
    if (!appendInputValue(one, text, zone_, context)) return false;
    out += one.texts[0];
    return true;
}

const FieldForms& CellReader::formsOf(DataType type) const
{
    return type.kind == TypeKind::kDate || type.form == TypeForm::kLocal ? dateForms_ : forms_;
}

void CellReader::addMicros(const TextColumn& texts, Column& out) const
{
    const FieldForms& forms = formsOf(out.type);
    for (std::size_t row = 0; row < texts.size(); ++row) {
        std::int64_t& cell = out.cells[row];
        if (cell == kNullCell) continue;
        const auto micros = readShortMicros(texts[row], forms.hasPlainTimes());
        cell = cell * 1000 + (micros ? *micros : forms.microsOfTime(texts[row]));
    }
}

// The other elements have a form that INSERT lacks, or are kept as written, like a ROW.
bool CellReader::isInputElement(BytesView element, DataType type) const
{
    if (!readsAsInsert_ || element == "null" || type.kind == TypeKind::kJson
        || type.kind == TypeKind::kBytes)
        return false;
    if (type.kind != TypeKind::kTimestamp && type.kind != TypeKind::kDate) return true;
    if (element.size() > 1 && element.starts_with('"'))
        element = element.substr(1, element.size() - 2);
    return readsTimesAsInsert_ && !isNumberForTime(element, type);
}

// Bytes, counts and times with a format are written as in the source's other columns.
bool CellReader::readArray(BytesView text, DataType type, bool isJson, Bytes& out) const
{
    const DataType of = innermostOf(type);
    const bool isTime = of.kind == TypeKind::kTimestamp || of.kind == TypeKind::kDate;
    if (readsAsInsert_ && text.starts_with('[') && !isRectangular(text, type)) return false;
    bool isAccepted = true;
    rewriteElements(out, text, type, [&](BytesView element) {
        if (isInputElement(element, of)) {
            isAccepted = isAccepted && appendInputElement(out, element, of, zone_).has_value();
            return;
        }
        const bool hasOwnForm = element.starts_with('"') && (isTime || of.kind == TypeKind::kBytes);
        const bool isCount = readsAsInsert_ && isNumberForTime(element, of);
        if (!hasOwnForm && !isCount && !isReal(of)) return appendStoredElement(out, element, of);
        ValueContext context;
        Column one{of};
        const BytesView written = json::textOf(element, context);
        bool isValid = of.isText() ? readTexts({written}, isJson, context.texts, one).empty()
                                   : append(written, context.texts, one);
        if (isValid && needsFit(of) && !one.isNullAt(0)) isValid = fit(one, 0, written);
        isAccepted = isAccepted && (isValid || !isCount);
        isValid ? json::appendValue(out, Operand::of(one), 0) : void(out += element);
    });
    return isAccepted;
}

std::vector<std::size_t> CellReader::readTexts(const TextColumn& texts, bool isJson,
                                               ByteArena& arena, Column& out) const
{
    const DataType type = out.type;
    Bytes stored;
    const auto convert = [&](BytesView text) {
        if (type.kind == TypeKind::kBytes && isJson && !text.starts_with("\\x")) {
            const std::optional<Bytes> bytes = fromBase64(text);
            stored = bytes.value_or("");
            return bytes.has_value();
        }
        if (!isJson && isInputArray(text, type)) return readInputArray(text, type, stored);
        if (type.isTypedArray()) return readArray(text, type, isJson, stored);
        if (type.kind != TypeKind::kNumeric) return appendStoredText(stored, text, type);
        if (!forms_.hasPlainNumbers())
            return appendStoredText(stored, forms_.plainNumber(text, arena).value_or(""), type);
        if (Decimal decimal; readShortDecimal(text, false, decimal))
            return Numeric{BigInteger(decimal.digits), decimal.scale}.store(type, stored);
        return appendStoredText(stored, text, type);
    };
    std::vector<std::size_t> invalid;
    out.texts.assign(texts.size(), kNullText);
    for (std::size_t row = 0; row < texts.size(); ++row) {
        const BytesView text = texts[row];
        if (isNull(text) || (type.kind == TypeKind::kNumeric && trimmed(text).empty())) continue;
        stored.clear();
        if (!convert(text))
            invalid.push_back(row);
        else if (text == stored)
            out.texts[row] = text;
        else
            out.texts[row] = stored.empty() ? kZeroLengthText : arena.store(stored);
    }
    return invalid;
}

std::optional<std::int64_t> CellReader::readUnusual(BytesView text, DataType type,
                                                    ByteArena& arena) const
{
    if (text.empty()) return kNullCell;
    if (type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kDate) {
        const bool isDate = type.kind == TypeKind::kDate;
        const FieldForms& forms = formsOf(type);
        std::optional<std::int64_t> ms = forms.time(text);
        if (!ms) ms = forms.timeOfLiteral(text);
        if (!ms || !isEventTime(*ms)) return std::nullopt;
        // A count of days would otherwise be read as seconds of the first day.
        if (isDate && *ms > 0 && *ms < kDayMs && parseNumber(text)) return std::nullopt;
        return isDate ? floorTo(*ms, kDayMs) : *ms;
    }
    if (!type.isNumber() || forms_.hasPlainNumbers()) return parseCell(text, type);
    const std::optional<BytesView> plain = forms_.plainNumber(text, arena);
    return plain ? parseCell(*plain, type) : std::nullopt;
}

}  // namespace foreshard::sql
