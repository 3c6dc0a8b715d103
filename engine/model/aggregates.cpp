#include "engine/model/aggregates.h"

#include "engine/model/plain_text.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace foreshard {
namespace {

constexpr const char* kKnown =
    "count, sum(F), avg(F), min(F), max(F), first(F), last(F), stddev(F), distinct(F) and "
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

// The part up to the next comma that is in no brackets and no quotes; takes it off `list`.
BytesView nextCall(BytesView& list)
{
    int open = 0;
    bool quoted = false;
    std::size_t at = 0;
    for (; at < list.size(); ++at) {
        const char c = list[at];
        if (c == '"') quoted = !quoted;
        if (quoted) continue;
        if (c == '(') ++open;
        if (c == ')') --open;
        if (c == ',' && open <= 0) break;
    }
    const BytesView call = trimmed(list.substr(0, at));
    list.remove_prefix(std::min(at + 1, list.size()));
    return call;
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

Result<AggregateCall> parseCall(BytesView text, AggregateList& list)
{
    AggregateCall call;
    call.name = std::string(text);
    const std::size_t bracket = std::min(text.find('('), text.size());
    const BytesView name = trimmed(text.substr(0, bracket));
    const std::optional<AggregateFunction> known = named<AggregateFunction>(name);
    if (!known) return wrong(text, "unknown function");
    call.function = *known;
    if (call.function == AggregateFunction::kCount) {
        if (bracket == text.size()) return call;
        return wrong(text, "count takes no field: it counts the key's records");
    }
    if (!text.ends_with(')') && text.find(')') != BytesView::npos)
        return wrong(text, "aliases are not supported: a column is named after its function");
    if (bracket == text.size()) return wrong(text, "it needs a field");
    if (!text.ends_with(')')) return wrong(text, "the closing parenthesis is missing");
    BytesView inside = text.substr(bracket + 1, text.size() - bracket - 2);
    const std::optional<std::string> field = takeField(inside);
    if (!field) return wrong(text, "it needs a field");
    if (call.function == AggregateFunction::kQuantile) {
        const BytesView number = trimmed(inside.substr(inside.starts_with(',') ? 1 : 0));
        const char* const last = number.data() + number.size();
        const auto [end, error] = std::from_chars(number.data(), last, call.quantile);
        const bool whole = error == std::errc{} && end == last && !number.empty();
        if (!whole || !(call.quantile >= 0 && call.quantile <= 1))
            return wrong(text, "it needs a number from 0 to 1 after the field");
        inside = {};
    }
    if (!inside.empty()) return wrong(text, "unexpected text after the field");
    call.field = placeField(takesText(call.function) ? list.texts : list.numbers, *field);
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

Result<AggregateList> parseAggregates(const std::string& text)
{
    AggregateList list;
    const auto isControl = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
    if (std::any_of(text.begin(), text.end(), isControl))
        return wrong(text, "it contains a line break or another control character");
    BytesView rest = text;
    while (!trimmed(rest).empty() || list.calls.empty()) {
        const BytesView call = nextCall(rest);
        if (call.empty()) return wrong(text, "a function is missing");
        FS_TRY(AggregateCall parsed, parseCall(call, list));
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
    if (!schema.aggregates.empty()) return parseAggregates(schema.aggregates);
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
