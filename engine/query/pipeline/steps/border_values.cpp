#include "engine/query/pipeline/steps/border_values.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/connect_json.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

bool isSameFolded(BytesView a, BytesView b)
{
    return std::ranges::equal(a, b, {}, JsonRules::folded, JsonRules::folded);
}

bool mayLoseDigits(DataType type)
{
    if (type.isTypedArray()) return mayLoseDigits(elementOf(type));
    if (type.isNumber()) return type.kind != TypeKind::kBigint && type.scale != kAnyScale;
    return std::ranges::any_of(detailOf(type).members, mayLoseDigits, &Field::type);
}

bool exceedsDouble(BytesView text)
{
    constexpr std::size_t kExactDigits = 15;
    constexpr std::size_t kPrintedDigitsMax = 17;
    if (text.size() <= kExactDigits) return false;
    const std::size_t point = std::min(text.find('.'), text.size());
    const std::size_t first = std::min(text.find_first_not_of("+-0."), text.size());
    const std::size_t places = text.size() - std::min(point + 1, text.size());
    // Programs differ in the last of 17 digits that they print for a binary fraction.
    if (places >= 10 && text.size() - first - (point > first ? 1 : 0) <= kPrintedDigitsMax)
        return false;
    const std::optional<double> value = parseNumber(text);
    const std::optional<Numeric> written = Numeric::parse(text);
    if (!value || !written || text.find_first_of("eE") != BytesView::npos) return false;
    Bytes room(text.size() + kPrintedDigitsMax, '\0');
    const auto isPrintedAs = [&](auto... format) {
        const char* const end =
            std::to_chars(room.data(), room.data() + room.size(), *value, format...).ptr;
        const std::optional<Numeric> printed = Numeric::parse(BytesView(room.c_str(), end));
        return printed && (*printed + -*written).digits.sign() == 0;
    };
    return !isPrintedAs(std::chars_format::scientific)
           && !isPrintedAs(std::chars_format::fixed, static_cast<int>(places));
}

bool exceedsScale(BytesView text, std::size_t scale)
{
    std::size_t places = 0;
    while (places < text.size() && text[text.size() - 1 - places] >= '0'
           && text[text.size() - 1 - places] <= '9')
        ++places;
    if (places == text.size() || (places <= scale && text[text.size() - 1 - places] == '.'))
        return false;
    const std::optional<Numeric> number = Numeric::parse(text);
    return number && std::cmp_greater(number->trimmed().scale, scale);
}

}  // namespace

bool losesDigits(BytesView text, DataType type)
{
    if (type.kind == TypeKind::kDouble) return exceedsDouble(text);
    if (type.isExact()) return type.scale != kAnyScale && exceedsScale(text, type.scale);
    if (type.detail == nullptr) return false;
    ValueContext scratch;
    for (json::Items items(text); items.next();) {
        if (type.isArray() && losesDigits(items.value(), elementOf(type))) return true;
        for (const Field& member : type.detail->members)
            if (isSameFolded(json::textOf(items.name(), scratch), member.name)
                && losesDigits(items.value(), member.type))
                return true;
    }
    return false;
}

void addChangedValues(const TextColumn& texts, DataType type, bool isJson,
                      std::vector<std::size_t>& invalid)
{
    const auto addIf = [&](auto changes) {
        for (std::size_t row = 0; row < texts.size(); ++row)
            if (changes(texts[row])) invalid.push_back(row);
    };
    if (type.kind == TypeKind::kDate)
        addIf([](BytesView text) { return text.find(':') != BytesView::npos; });
    if (type.isNumber() && !isJson) addIf([](BytesView text) { return looksLikeCode(text); });
    if (mayLoseDigits(type)) addIf([type](BytesView text) { return losesDigits(text, type); });
}

std::size_t readNonFiniteValues(const TextColumn& texts, std::vector<std::size_t>& invalid,
                                Column& column)
{
    const DataType type = column.type;
    if (type.isNumber())
        return std::erase_if(invalid, [&texts](std::size_t row) {
            BytesView text = trimmed(texts[row]);
            if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
            return isSameFolded(text, "nan") || isSameFolded(text, "inf")
                   || isSameFolded(text, "infinity");
        });
    if (type.kind != TypeKind::kDate && type.kind != TypeKind::kTimestamp) return 0;
    std::erase_if(invalid, [&](std::size_t row) {
        const auto time = infiniteTime(trimmed(texts[row]), type.kind == TypeKind::kDate);
        if (time) column.cells[row] = parseCell(*time, type).value_or(kNullCell);
        return time.has_value();
    });
    return 0;
}

}  // namespace foreshard::sql
