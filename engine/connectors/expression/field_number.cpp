#include "engine/connectors/expression/field_number.h"

#include "engine/connectors/expression/expression.h"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace foreshard {
namespace {

// Writes scaled / 10000 with one to four decimals and returns the end.
char* writeTenThousandths(std::int64_t scaled, char* to, char* limit)
{
    if (scaled < 0) *to++ = '-';
    scaled = std::abs(scaled);
    to = std::to_chars(to, limit, scaled / 10000).ptr;
    *to++ = '.';
    std::int64_t rest = scaled % 10000;
    do {
        *to++ = static_cast<char>('0' + rest / 1000);
        rest = rest % 1000 * 10;
    } while (rest != 0);
    return to;
}

char* writeReal(double number, char* to, char* limit)
{
    const double size = std::fabs(number);
    if (size < 1e-4 || size >= 1e11) return std::ranges::copy(realText(number), to).out;
    // At most one decimal of up to 15 digits reads back as a given double, so it is the shortest.
    const auto scaled = static_cast<std::int64_t>(number * 1e4 + std::copysign(0.5, number));
    if (static_cast<double>(scaled) / 1e4 == number) return writeTenThousandths(scaled, to, limit);
    return std::to_chars(to, limit, number, std::chars_format::fixed).ptr;
}

}  // namespace

SqlValue fieldNumber(BytesView text, FieldUse use)
{
    if (use == FieldUse::kText) return {};
    const bool asWritten = use == FieldUse::kAny;
    if (!asWritten) {
        text = text.substr(0, text.find_last_not_of(" \t") + 1);
        text.remove_prefix(std::min(text.size(), text.find_first_not_of(" \t")));
        if (text.starts_with('+')) text.remove_prefix(1);
        if (text == "true" || text == "false") text = text == "true" ? "1" : "0";
    }
    std::int64_t whole = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), whole);
    if (end == text.end() && error == std::errc{})
        return !asWritten || std::to_string(whole) == text ? SqlValue::ofInteger(whole)
                                                           : SqlValue();
    if (end == text.end() && use != FieldUse::kNumber) return {};
    double number = 0;
    const auto [last, wrong] = std::from_chars(text.begin(), text.end(), number);
    const bool valid = last == text.end() && wrong == std::errc{} && std::isfinite(number)
                       && (!asWritten || realText(number) == text);
    return valid ? SqlValue::ofReal(number) : SqlValue();
}

BytesView writeNumber(SqlValue number, NumberBuffer& buffer)
{
    char* const begin = buffer.data();
    char* const limit = begin + buffer.size();
    return {begin, number.isInteger() ? std::to_chars(begin, limit, number.integer()).ptr
                                      : writeReal(number.real(), begin, limit)};
}

}  // namespace foreshard
