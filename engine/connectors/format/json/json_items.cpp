#include "engine/connectors/format/json/json_items.h"

#include "engine/common/model/rows/text_column.h"

namespace foreshard {
namespace {

bool isJsonSpace(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }

void skipJsonSpace(BytesView& text)
{
    while (!text.empty() && isJsonSpace(text[0]))
        text.remove_prefix(1);
}

}  // namespace

BytesView takeJsonValue(BytesView& text)
{
    skipJsonSpace(text);
    std::size_t end = 0;
    for (std::size_t depth = 0; end < text.size(); ++end) {
        const char c = text[end];
        if (c == '"') {
            for (++end; end < text.size() && text[end] != '"'; ++end)
                if (text[end] == '\\') ++end;
        } else if (c == '[' || c == '{') {
            ++depth;
        } else if (c == ']' || c == '}') {
            if (depth-- == 0) break;
        } else if (depth == 0 && (c == ',' || c == ':' || isJsonSpace(c))) {
            break;
        }
    }
    const BytesView value = text.substr(0, end);
    text.remove_prefix(value.size());
    skipJsonSpace(text);
    return value;
}

JsonItems::JsonItems(BytesView container) : rest_(container)
{
    skipJsonSpace(rest_);
    if (rest_.starts_with('[') || rest_.starts_with('{')) opening_ = rest_[0];
}

bool JsonItems::next()
{
    if (opening_ == 0 || !rest_.starts_with(isNull(value_) ? opening_ : ',')) return false;
    rest_.remove_prefix(1);
    if (isObject()) {
        name_ = takeJsonValue(rest_);
        if (!rest_.starts_with(':')) return false;
        rest_.remove_prefix(1);
    }
    value_ = takeJsonValue(rest_);
    return !value_.empty();
}

}  // namespace foreshard
