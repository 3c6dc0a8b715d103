#include "engine/query/pipeline/steps/cell_reader.h"

#include "engine/connectors/format/short_numbers.h"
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

bool isNumberColumn(DataType type)
{
    return type.kind >= TypeKind::kBigint && type.kind <= TypeKind::kDouble;
}

}  // namespace

Result<CellReader> CellReader::of(Dialect dialect)
{
    CellReader reader;
    FS_TRY(reader.forms_, FieldForms::of(dialect));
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
    const bool plainNumber = isNumberColumn(type) && forms_.hasPlainNumbers();
    std::vector<std::size_t> others;
    if (type.kind == TypeKind::kTimestamp) {
        ShortTimes times;
        const bool plain = forms_.hasPlainTimes();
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
    return others;
}

std::optional<std::int64_t> CellReader::readUnusual(BytesView text, DataType type,
                                                    ByteArena& arena) const
{
    if (text.empty()) return kNullCell;
    if (type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kDate) {
        const bool isDate = type.kind == TypeKind::kDate;
        const FieldForms& forms = isDate ? dateForms_ : forms_;
        std::optional<std::int64_t> ms = forms.time(text);
        if (!ms) ms = forms.timeOfLiteral(text);
        if (!ms || !isEventTime(*ms)) return std::nullopt;
        // A count of days would otherwise be read as seconds of the first day.
        if (isDate && *ms > 0 && *ms < kDayMs && parseNumber(text)) return std::nullopt;
        return isDate ? floorTo(*ms, kDayMs) : *ms;
    }
    if (!isNumberColumn(type) || forms_.hasPlainNumbers()) return parseCell(text, type);
    const std::optional<BytesView> plain = forms_.plainNumber(text, arena);
    return plain ? parseCell(*plain, type) : std::nullopt;
}

}  // namespace foreshard::sql
