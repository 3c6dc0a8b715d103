#include "engine/query/pipeline/scalar/type_modifier.h"

#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

std::optional<std::int64_t> cellOfReal(double value)
{
    const auto real = static_cast<float>(value);
    if (!std::isfinite(real) || (real == 0 && value != 0)) return std::nullopt;
    std::array<char, 32> digits{};
    char* const end =
        std::to_chars(digits.begin(), digits.end(), real, std::chars_format::scientific).ptr;
    std::from_chars(digits.begin(), end, value);
    return cellOfDouble(static_cast<float>(value) == real ? value : static_cast<double>(real));
}

// PostgreSQL rounds halves away from its own epoch, the year 2000.
std::optional<std::int64_t> roundedTime(std::int64_t cell, DataType type)
{
    if (type.scale == 0 || type.modifier >= kFullTimePrecision) return cell;
    const std::int64_t origin = type.kind == TypeKind::kTime ? 0 : 946'684'800'000'000;
    const std::int64_t unit = exact::tenTo(kFullTimePrecision - type.modifier);
    cell = origin + exact::divideRounded(cell - origin, unit) * unit;
    return isEventTime(millisOfCell(cell, type)) ? std::optional(cell) : std::nullopt;
}

bool isCanonicalUuid(BytesView text)
{
    return text.size() == 36 && std::ranges::count(text, '-') == 4
           && text.find_first_not_of("0123456789abcdef-") == BytesView::npos;
}

bool hasFittingElements(BytesView array, DataType type)
{
    ValueContext context;
    const Column elements = elementColumn(array, type, context);
    const auto textFits = [&elements](BytesView text) {
        return isNull(text) || fittedText(text, elements.type);
    };
    const auto cellFits = [&elements](std::int64_t cell) {
        return cell == kNullCell || fittedCell(cell, elements.type);
    };
    return array.starts_with('[') && context.errors.count == 0
           && std::ranges::all_of(elements.texts, textFits)
           && std::ranges::all_of(elements.cells, cellFits);
}

std::optional<std::int64_t> withoutOffset(std::int64_t cell, DataType type, BytesView written,
                                          bool isEventTime)
{
    const std::int64_t offsetMs = writtenOffsetMs(written);
    if (offsetMs == 0) return cell;
    if (isEventTime) return std::nullopt;
    if (type.kind != TypeKind::kDate) return cell + offsetMs * (type.scale == 0 ? 1 : 1000);
    const std::optional<WrittenTime> time = readTime(written);
    return time ? std::optional(floorTo(time->ms + offsetMs, kDayMs)) : std::nullopt;
}

}  // namespace

std::uint16_t commonModifier(DataType a, DataType b)
{
    if (a.kind == TypeKind::kNull) return b.modifier;
    if (b.kind == TypeKind::kNull) return a.modifier;
    if (a != b || a.modifier == 0 || b.modifier == 0) return 0;
    if (a.kind == TypeKind::kBigint) return std::max(a.modifier, b.modifier);
    return a.modifier == b.modifier ? a.modifier : std::uint16_t{0};
}

std::string declaredTypeText(DataType type)
{
    if (type.modifier == 0 || type.form == TypeForm::kUuid || type.form == TypeForm::kForeign
        || type.scale == kAnyScale)
        return typeText(type);
    const std::string size = std::to_string(type.modifier);
    if (type.kind == TypeKind::kBigint) return type.modifier == kIntBits ? "INT" : "SMALLINT";
    if (type.isExact()) return "DECIMAL(" + size + ", " + std::to_string(type.scale) + ")";
    if (type.kind == TypeKind::kText)
        return (type.form == TypeForm::kChar ? "CHAR(" : "VARCHAR(") + size + ")";
    return isReal(type) ? "REAL" : typeText(type);
}

std::optional<std::int64_t> fittedCell(std::int64_t cell, DataType type)
{
    if (type.modifier == 0) return cell;
    if (isReal(type)) return cellOfReal(doubleOfCell(cell));
    if (type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kTime)
        return roundedTime(cell, type);
    bool fits = true;
    if (type.kind == TypeKind::kBigint)
        fits = type.modifier == kIntBits ? std::in_range<std::int32_t>(cell)
                                         : std::in_range<std::int16_t>(cell);
    if (type.kind == TypeKind::kDecimal && type.modifier <= exact::kDigitsMax)
        fits = std::abs(cell) < exact::tenTo(type.modifier);
    return fits ? std::optional(cell) : std::nullopt;
}

std::optional<BytesView> fittedText(BytesView stored, DataType type)
{
    if (type.modifier == 0 || type.scale == kAnyScale || type.form == TypeForm::kForeign)
        return stored;
    bool fits = true;
    if (type.isArray()) {
        fits = hasFittingElements(stored, type);
    } else if (type.kind == TypeKind::kNumeric) {
        fits = Numeric::load(stored, type).digits.digits().size() <= type.modifier;
    } else if (type.form == TypeForm::kUuid) {
        fits = isCanonicalUuid(stored);
    } else if (type.kind == TypeKind::kText && stored.size() > type.modifier) {
        const BytesView kept = unicode::prefix(stored, type.modifier);
        fits = stored.find_first_not_of(' ', kept.size()) == BytesView::npos;
        stored = kept;
    }
    return fits ? std::optional(stored) : std::nullopt;
}

bool fitWrittenValue(Column& column, std::size_t row, BytesView written, bool isEventTime)
{
    const DataType type = column.type;
    if (type.modifier == 0 || column.isNullAt(row)) return true;
    if (type.isText()) {
        const std::optional<BytesView> text = fittedText(column.texts[row], type);
        column.texts[row] = text.value_or(kNullText);
        return text.has_value();
    }
    std::optional<std::int64_t> cell = column.cells[row];
    if (type.form == TypeForm::kLocal || type.kind == TypeKind::kDate)
        cell = withoutOffset(*cell, type, written, isEventTime);
    if (cell) cell = fittedCell(*cell, type);
    column.cells[row] = cell.value_or(kNullCell);
    return cell.has_value();
}

std::int64_t writtenOffsetMs(BytesView text)
{
    constexpr std::size_t kBasicDateSize = 8;
    const bool isBasic = text.size() > kBasicDateSize && text[kBasicDateSize] == 'T';
    for (std::size_t at = isBasic ? kBasicDateSize : text.find(':'); at < text.size(); ++at) {
        if (text[at] != '+' && text[at] != '-') continue;
        return -readTime("1970-01-01 00:00" + Bytes(text.substr(at))).value_or(WrittenTime{}).ms;
    }
    return 0;
}

Bytes paddedText(BytesView text, std::size_t length)
{
    const auto own = static_cast<std::size_t>(unicode::length(text));
    return Bytes(text).append(length - std::min(length, own), ' ');
}

}  // namespace foreshard::sql
