#include "engine/query/pipeline/scalar/json/json_forms.h"

#include "engine/common/base/hex.h"
#include "engine/common/base/letter_case.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"

#include <algorithm>
#include <map>

namespace foreshard::sql::json {
namespace {

// Deeper values only lose their white space.
constexpr int kCanonicalDepthMax = 200;

void appendQuoted(Bytes& out, BytesView text)
{
    constexpr BytesView kEscaped = "\"\\\b\f\n\r\t";
    out += '"';
    for (const char c : text) {
        if (const std::size_t known = kEscaped.find(c); known != BytesView::npos)
            (out += '\\') += R"("\bfnrt)"[known];
        else if (static_cast<unsigned char>(c) < ' ')
            out.append("\\u00").append(toHex({&c, 1}));
        else
            out += c;
    }
    out += '"';
}

// A string with an invalid escape stays as it is.
void appendScalar(Bytes& out, BytesView value, ValueContext& context)
{
    const BytesView text = value.starts_with('"') ? textOf(value, context) : kNullText;
    if (!isNull(text)) return appendQuoted(out, text);
    const std::optional<Numeric> number = Numeric::parse(value);
    number ? out.append(number->trimmed().text()) : out.append(value);
}

void appendSorted(Bytes& out, BytesView value, int depth, ValueContext& context)
{
    Items items(value);
    if (depth == kCanonicalDepthMax) return appendCompact(out, value);
    if (!items.isArray() && !items.isObject()) return appendScalar(out, value, context);
    // Shorter names come first. An element's number takes the place of the length.
    std::map<std::pair<std::size_t, BytesView>, std::pair<BytesView, BytesView>> sorted;
    while (items.next()) {
        const BytesView decoded = items.isObject() ? textOf(items.name(), context) : BytesView();
        const BytesView name = isNull(decoded) ? items.name() : decoded;
        sorted[{items.isObject() ? name.size() : sorted.size(), name}] = {items.name(),
                                                                          items.value()};
    }
    out += items.isObject() ? '{' : '[';
    for (BytesView separator; const auto& [place, item] : sorted) {
        out += std::exchange(separator, ", ");
        if (items.isObject()) {
            appendScalar(out, item.first, context);
            out += ": ";
        }
        appendSorted(out, item.second, depth + 1, context);
    }
    out += items.isObject() ? '}' : ']';
}

BytesView withoutWhiteSpace(BytesView text)
{
    constexpr BytesView kWhiteSpace = " \t\n\r\v\f";
    text.remove_prefix(std::min(text.find_first_not_of(kWhiteSpace), text.size()));
    return text.substr(0, text.find_last_not_of(kWhiteSpace) + 1);
}

// Removes one element that is not a list.
bool takeLiteralElement(BytesView& text, Bytes& out)
{
    if (!text.starts_with('"')) {
        const BytesView written = text.substr(0, text.find_first_of(",{}\""));
        text.remove_prefix(written.size());
        const BytesView word = withoutWhiteSpace(written);
        const bool isNumber = parseNumber(word) && !isNull(Validator().valueOf(word));
        if (word == "NULL" || word == "null")
            out += "null";
        else
            isNumber ? void(out += word) : appendQuoted(out, word);
        return !word.empty();
    }
    Bytes element;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] == '"') {
            appendQuoted(out, element);
            text.remove_prefix(at + 1);
            return true;
        }
        if (text[at] == '\\' && at + 1 < text.size()) ++at;
        element += text[at];
    }
    return false;
}

}  // namespace

void appendCanonical(Bytes& out, BytesView value)
{
    ValueContext context;
    appendSorted(out, value, 0, context);
}

void appendCompact(Bytes& out, BytesView value)
{
    bool isQuoted = false;
    for (std::size_t at = 0; at < value.size(); ++at) {
        const char c = value[at];
        if (isQuoted || static_cast<unsigned char>(c) > ' ') out += c;
        if (c == '"') isQuoted = !isQuoted;
        if (c == '\\' && at + 1 < value.size()) out += value[++at];
    }
}

std::optional<Bytes> arrayOfLiteral(BytesView text)
{
    text = withoutWhiteSpace(text);
    if (!text.starts_with('{')) return std::nullopt;
    Bytes out;
    for (; !text.empty(); text = withoutWhiteSpace(text)) {
        const std::size_t sign = BytesView("{},").find(text[0]);
        if (sign != BytesView::npos) {
            out += "[],"[sign];
            text.remove_prefix(1);
        } else if ((!out.ends_with('[') && !out.ends_with(',')) || !takeLiteralElement(text, out)) {
            return std::nullopt;
        }
    }
    if (isNull(Validator().valueOf(out))) return std::nullopt;
    return out;
}

std::optional<Bytes> arrayOfPostgresLiteral(BytesView text)
{
    Bytes quoted;
    while (!text.empty()) {
        const bool isQuoted = text[0] == '"';
        const BytesView ends = isQuoted ? "\"" : ",{}\"";
        std::size_t end = isQuoted ? 1 : 0;
        while (end < text.size() && !ends.contains(text[end]))
            end += text[end] == '\\' ? 2U : 1U;
        const BytesView element = text.substr(0, isQuoted || end == 0 ? end + 1 : end);
        const BytesView word = withoutWhiteSpace(element);
        text.remove_prefix(element.size());
        // The last backslash may escape a blank.
        const std::size_t kept = word.ends_with('\\') && word.end() != element.end() ? 1 : 0;
        if (!isQuoted && word.contains('\\'))
            quoted.append(1, '"').append(word.data(), word.size() + kept) += '"';
        else
            quoted += sameName(word, "null") ? "NULL" : element;
    }
    return arrayOfLiteral(quoted);
}

}  // namespace foreshard::sql::json
