#include "engine/query/pipeline/scalar/json/json_view.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql::json {
namespace {

// JsonScan reads only objects.
BytesView asMemberV(Bytes& line, BytesView value)
{
    return line.assign("{\"v\":").append(value).append("}");
}

}  // namespace

BytesView member(BytesView object, BytesView name, ValueContext& context)
{
    for (Items items(object); items.isObject() && items.next();)
        if (textOf(items.name(), context) == name) return items.value();
    return kNullText;
}

BytesView element(BytesView array, std::int64_t index)
{
    if (index < 0) index += itemCount(array);
    for (Items items(array); items.isArray() && index >= 0 && items.next(); --index)
        if (index == 0) return items.value();
    return kNullText;
}

std::int64_t itemCount(BytesView container)
{
    std::int64_t count = 0;
    for (Items items(container); items.next();)
        ++count;
    return count;
}

BytesView textOf(BytesView value, ValueContext& context)
{
    if (value == "null") return kNullText;
    if (value.size() < 2 || value.front() != '"' || value.back() != '"') return value;
    if (value.find('\\') == BytesView::npos) return value.substr(1, value.size() - 2);
    JsonScan scan({"v"});
    Bytes line;
    if (scan.read(asMemberV(line, value))) {
        const BytesView text = scan.at(0).text;
        if (isUtf8(text) && text.find('\0') == BytesView::npos) return context.keep(text);
    }
    context.errors.add("a JSON string has an escape that is not a valid character");
    return kNullText;
}

void appendValue(Bytes& out, const Operand& values, std::size_t row)
{
    const TypeKind kind = values.type.kind;
    if (values.isNullAt(row)) {
        out += "null";
    } else if (kind == TypeKind::kJson) {
        out += values.text(row);
    } else if (kind == TypeKind::kText) {
        out += jsonString(values.text(row));
    } else if (kind == TypeKind::kTimestamp) {
        out += jsonString(isoTimestamp(values.cell(row), values.type));
    } else if (values.type.isNumber() || kind == TypeKind::kBoolean) {
        appendValueText(out, values, row);
    } else {
        Bytes text;
        appendValueText(text, values, row);
        out += jsonString(text);
    }
}

BytesView Validator::valueOf(BytesView text)
{
    const BytesView value = takeJsonValue(text);
    return text.empty() && scan_.read(asMemberV(line_, value)) ? value : kNullText;
}

}  // namespace foreshard::sql::json
