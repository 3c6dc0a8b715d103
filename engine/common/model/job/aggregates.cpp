#include "engine/common/model/job/aggregates.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>

namespace foreshard {
namespace {

constexpr const char* kKnown =
    "count, count(F), sum(F), avg(F), min(F), max(F), first(F), last(F), stddev(F), distinct(F) "
    "and "
    "quantile(F,Q)";

Error wrong(BytesView call, const std::string& why)
{
    return {Errc::kInvalid,
            "--agg " + printable(call) + ": " + why + ": the functions are " + kKnown};
}

BytesView trimmed(BytesView text)
{
    const std::size_t first = text.find_first_not_of(" \t");
    if (first == BytesView::npos) return {};
    return text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

// The first `wanted` outside of quotes and parentheses; a parenthesis that closes them counts.
// Single quotes count only after a call's arguments: a field name may contain an apostrophe.
std::size_t findOutside(BytesView text, char wanted, bool inCondition = false)
{
    int open = 0;
    char quote = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (quote != 0) {
            if (c == quote) quote = 0;
            continue;
        }
        if (c == '"' || (c == '\'' && inCondition && open > 0)) quote = c;
        if (c == '(') ++open;
        if (c == ')') --open;
        if (open > 0) continue;
        if (c == wanted) return at;
        inCondition = inCondition || lowerCase(text.substr(at, 7)) == " filter";
    }
    return BytesView::npos;
}

// The part up to the next comma that is in no brackets and no quotes; takes it off `list`.
BytesView nextCall(BytesView& list)
{
    const std::size_t at = std::min(findOutside(list, ','), list.size());
    const BytesView call = trimmed(list.substr(0, at));
    list.remove_prefix(std::min(at + 1, list.size()));
    return call;
}

// Takes the keyword, in any letter case, off the front of `text` if it is there.
bool takeKeyword(BytesView& text, BytesView keyword)
{
    const BytesView rest = text.substr(std::min(text.size(), keyword.size()));
    if (lowerCase(text.substr(0, keyword.size())) != keyword || rest.find_first_of(" (\"") != 0)
        return false;
    text = trimmed(rest);
    return true;
}

// Takes the field off the front of what is in the brackets: up to a comma outside of quotes.
// Nothing: there is none.
std::optional<std::string> takeField(BytesView& inside)
{
    inside = trimmed(inside);
    const bool quoted = inside.starts_with('"');
    const std::size_t end =
        quoted ? inside.find('"', 1) : std::min(inside.find(','), inside.size());
    if (end == BytesView::npos) return std::nullopt;
    std::string field(quoted ? inside.substr(1, end - 1) : trimmed(inside.substr(0, end)));
    inside.remove_prefix(quoted ? end + 1 : end);
    inside = trimmed(inside);
    if (field.empty()) return std::nullopt;
    return field;
}

// FUNCTION[(ARGUMENTS)] [FILTER (WHERE CONDITION)] [AS ALIAS]
struct CallParts {
    std::string function;
    BytesView arguments = {};
    BytesView condition = {};
    std::string alias = {};
};

Result<CallParts> partsOf(BytesView text)
{
    const std::size_t nameEnd = std::min(text.find_first_of(" ("), text.size());
    CallParts parts{lowerCase(text.substr(0, nameEnd))};
    BytesView rest = trimmed(text.substr(nameEnd));
    if (rest.starts_with('(')) {
        const std::size_t close = std::min(findOutside(rest, ')'), rest.rfind(')'));
        if (close == BytesView::npos) return wrong(text, "the closing parenthesis is missing");
        parts.arguments = trimmed(rest.substr(1, close - 1));
        rest = trimmed(rest.substr(close + 1));
    }
    if (takeKeyword(rest, "filter")) {
        const std::size_t close = findOutside(rest, ')', true);
        const bool enclosed = rest.starts_with('(') && close != BytesView::npos;
        if (enclosed) parts.condition = trimmed(rest.substr(1, close - 1));
        if (!takeKeyword(parts.condition, "where"))
            return wrong(text, "its filter is incomplete, unlike FILTER (WHERE total > 0)");
        rest = trimmed(rest.substr(close + 1));
    }
    if (takeKeyword(rest, "as")) parts.alias = takeField(rest).value_or("");
    if (!rest.empty()) return wrong(text, "only FILTER (WHERE ...) and AS NAME may follow a call");
    return parts;
}

// The name of a derived field that has `value` where the condition holds, and is NULL elsewhere.
std::string filteredField(const std::string& value, BytesView condition, AggregateList& list)
{
    std::string test = '(' + std::string(condition) + ')';
    // A JSON boolean reaches an expression as text.
    if (condition.find_first_of(" =<>(") == BytesView::npos) test += " OR " + test + " = 'true'";
    return list.derived[placeField(list.derived, "CASE WHEN " + test + " THEN " + value + " END")];
}

Status readQuantile(BytesView text, BytesView& inside, AggregateCall& call)
{
    const BytesView number = trimmed(inside.substr(inside.starts_with(',') ? 1 : 0));
    const char* const last = number.data() + number.size();
    const auto [end, error] = std::from_chars(number.data(), last, call.quantile);
    const bool whole = error == std::errc{} && end == last && !number.empty();
    if (!whole || !(call.quantile >= 0 && call.quantile <= 1))
        return wrong(text, "it needs a number from 0 to 1 after the field");
    inside = {};
    return {};
}

Result<AggregateCall> parseCall(BytesView text, const std::string& timeField, AggregateList& list)
{
    FS_TRY(const CallParts parts, partsOf(text));
    const std::optional<AggregateFunction> known = named<AggregateFunction>(parts.function);
    if (!known) return wrong(text, "unknown function");
    AggregateCall call{*known, 0, 0, parts.alias.empty() ? std::string(text) : parts.alias};
    for (const BytesView taken : {"key", "window_start", "window_end"})
        if (parts.alias == taken)
            return wrong(text, "the results already have a column of this name");
    call.aliased = !parts.alias.empty();
    const bool counts = call.function == AggregateFunction::kCount;
    BytesView inside = parts.arguments;
    if (BytesView rest = inside; counts && takeKeyword(rest, "distinct"))
        return wrong(text, "DISTINCT is not supported, but distinct(F) estimates that count");
    std::optional<std::string> field;
    if (!counts || (!inside.empty() && inside != "*" && inside != "1")) {
        field = takeField(inside);
        if (!field) return wrong(text, "it needs a field");
        if (call.function == AggregateFunction::kQuantile)
            FS_TRY_STATUS(readQuantile(text, inside, call));
        if (!inside.empty()) return wrong(text, "unexpected text after the field");
    }
    call.ofTime = field == timeField
                  && (*known == AggregateFunction::kMin || *known == AggregateFunction::kMax);
    if (call.ofTime) field.reset();
    call.filtered = !parts.condition.empty();
    if (call.filtered)
        field = filteredField(field ? '"' + *field + '"' : "1", parts.condition, list);
    call.countsField = counts && field;
    if (field) call.field = placeField(call.usesText() ? list.texts : list.numbers, *field);
    return call;
}

}  // namespace

std::size_t placeField(std::vector<std::string>& fields, const std::string& field)
{
    const auto found = std::find(fields.begin(), fields.end(), field);
    if (found != fields.end()) return static_cast<std::size_t>(found - fields.begin());
    fields.push_back(field);
    return fields.size() - 1;
}

Result<AggregateList> parseAggregates(const std::string& text, const std::string& timeField)
{
    AggregateList list;
    const auto isControl = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
    if (std::any_of(text.begin(), text.end(), isControl))
        return wrong(text, "it contains a line break or another control character");
    BytesView rest = text;
    while (!trimmed(rest).empty() || list.calls.empty()) {
        const BytesView call = nextCall(rest);
        if (call.empty()) return wrong(text, "a function is missing");
        FS_TRY(AggregateCall parsed, parseCall(call, timeField, list));
        const auto same = [&](const AggregateCall& other) { return other.name == parsed.name; };
        if (std::any_of(list.calls.begin(), list.calls.end(), same))
            return wrong(call, "it appears twice, but column names must be unique");
        if (list.calls.size() == AggregateList::kCallsMax)
            return wrong(call, "at most 64 aggregates are supported");
        list.calls.push_back(std::move(parsed));
    }
    return list;
}

Result<AggregateList> aggregatesOf(const StreamSchema& schema)
{
    if (!schema.aggregates.empty())
        return parseAggregates(schema.aggregates, hasCurrentRules(schema) ? schema.timeField : "");
    AggregateList list;
    list.calls = {{AggregateFunction::kCount, 0, 0, "count"},
                  {AggregateFunction::kSum, 0, 0, "sum"},
                  {AggregateFunction::kMin, 0, 0, "min"},
                  {AggregateFunction::kMax, 0, 0, "max"}};
    if (!schema.valueField.empty()) list.numbers = {schema.valueField};
    list.required = true;
    return list;
}

}  // namespace foreshard
