#include "engine/connectors/encoding/json_document.h"

#include <algorithm>
#include <charconv>
#include <simdjson.h>

namespace foreshard {
namespace {

JsonDocument documentOf(simdjson::dom::element element)
{
    JsonDocument value;
    if (element.is_string()) value.text = BytesView(element);
    if (element.is_int64()) value.text = std::to_string(std::int64_t(element));
    if (element.is_array()) {
        value.kind = JsonDocument::Kind::kArray;
        for (const simdjson::dom::element item : simdjson::dom::array(element))
            value.items.push_back(documentOf(item));
    } else if (element.is_object()) {
        value.kind = JsonDocument::Kind::kObject;
        for (const auto& member : simdjson::dom::object(element))
            value.items.emplace_back(documentOf(member.value)).name = member.key;
    } else if (!element.is_string()) {
        value.literal = element.is_int64() ? value.text : simdjson::to_string(element);
    }
    return value;
}

}  // namespace

std::optional<JsonDocument> JsonDocument::parse(BytesView json)
{
    simdjson::dom::parser parser;
    simdjson::dom::element root;
    if (json.empty() || parser.allocate(json.size(), kDepthMax) != simdjson::SUCCESS
        || parser.parse(json.data(), json.size()).get(root) != simdjson::SUCCESS)
        return std::nullopt;
    return documentOf(root);
}

const JsonDocument& JsonDocument::operator[](BytesView member) const
{
    static const JsonDocument kMissing;
    const auto found = std::ranges::find(items, member, &JsonDocument::name);
    return found == items.end() ? kMissing : *found;
}

std::optional<std::int64_t> JsonDocument::integer() const { return wholeInteger(text); }

std::optional<std::int64_t> wholeInteger(BytesView text)
{
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return error == std::errc{} && end == text.end() ? std::optional(number) : std::nullopt;
}

}  // namespace foreshard
