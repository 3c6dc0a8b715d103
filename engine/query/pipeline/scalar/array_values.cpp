#include "engine/query/pipeline/scalar/array_values.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

struct ElementWalk {
    const ElementVisitor& visit;
    Bytes* out = nullptr;
    BytesView brackets = "[]";

    void write(char sign) const
    {
        if (out != nullptr) *out += sign;
    }

    // A list within an array is a dimension, unless the elements are JSON.
    void run(BytesView array, DataType type, std::size_t depth = 1) const
    {
        const DataType element = elementOf(type);
        const bool nests =
            depth < TypeDetail::kDepthMax && (element.isArray() || element.kind != TypeKind::kJson);
        write(brackets[0]);
        bool isFirst = true;
        for (json::Items items(array); items.isArray() && items.next(); isFirst = false) {
            if (!isFirst) write(',');
            if (nests && items.value().starts_with('['))
                run(items.value(), element.isArray() ? element : type, depth + 1);
            else
                visit(items.value());
        }
        write(brackets[1]);
    }
};

// One element in the form that a column stores.
struct ElementValue {
    std::int64_t cell = kNullCell;
    BytesView text = kNullText;
    Bytes converted;  // if it is not empty, `text` points into it

    // False: the element is null, or not of this type.
    bool read(BytesView element, DataType type, ValueContext& context)
    {
        if (element == "null") return false;
        const BytesView written =
            type.kind == TypeKind::kJson ? element : json::textOf(element, context);
        if (isNull(written)) return false;
        if (!type.isText())
            cell = parseCell(written, type).value_or(kNullCell);
        else if (isStoredAsWritten(type))
            text = written;
        else if (appendStoredText(converted, written, type))
            text = converted.empty() ? kZeroLengthText : BytesView(converted);
        return cell != kNullCell || !isNull(text);
    }
};

bool isUnescapedString(BytesView element)
{
    return element.starts_with('"') && std::ranges::all_of(element, [](char c) {
               return c >= ' ' && c <= '~' && c != '\\';
           });
}

void appendLiteralElement(Bytes& out, BytesView text)
{
    const bool needsQuotes = text.empty() || unicode::equalIgnoringAsciiCase(text, "null")
                             || text.find_first_of("{},\"\\ \t\n\r\v\f") != BytesView::npos;
    if (needsQuotes) out += '"';
    for (const char c : text)
        out.append(c == '"' || c == '\\' ? "\\" : "") += c;
    if (needsQuotes) out += '"';
}

}  // namespace

void visitElements(BytesView array, DataType type, const ElementVisitor& visit)
{
    ElementWalk{visit}.run(array, type);
}

void rewriteElements(Bytes& out, BytesView array, DataType type, const ElementVisitor& write)
{
    if (!json::Items(array).isArray()) return json::appendCompact(out, array);
    ElementWalk{write, &out}.run(array, type);
}

bool isRectangular(BytesView array, DataType type)
{
    if (!array.starts_with('[')) return false;
    const auto isList = [](BytesView part) { return part.starts_with('['); };
    const bool hasJson = innermostOf(type).kind == TypeKind::kJson;
    std::vector<BytesView> lists = {array};
    for (std::size_t dimension = 0; !hasJson && std::ranges::any_of(lists, isList); ++dimension) {
        const std::int64_t size = json::itemCount(lists[0]);
        if (dimension == kArrayDimensionsMax || (dimension > 0 && size == 0)) return false;
        for (const BytesView list : std::exchange(lists, {})) {
            if (!isList(list) || json::itemCount(list) != size) return false;
            for (json::Items items(list); items.next();)
                lists.push_back(items.value());
        }
    }
    return true;
}

void appendStoredElement(Bytes& out, BytesView element, DataType type)
{
    // The unit of a time that is a number depends on its source.
    const bool isCount = type.isTemporal() && !element.starts_with('"');
    if (isCount || (isStoredAsWritten(type) && isUnescapedString(element)))
        return json::appendCompact(out, element);
    ValueContext context;
    ElementValue value;
    if (!value.read(element, type, context)) return json::appendCompact(out, element);
    if (type.kind == TypeKind::kJson) return json::appendCompact(out, value.text);
    // Invalid UTF-8 becomes U+FFFD, which must have one spelling.
    if (type.kind == TypeKind::kText && !isUtf8(value.text))
        value.text = json::textOf(context.keep(jsonString(value.text)), context);
    json::appendValue(out, {type, &value.cell, &value.text}, 0);
}

void readElement(Column& column, BytesView element, ValueContext& context)
{
    ElementValue value;
    if (!value.read(element, column.type, context) && element != "null")
        context.errors.add("the element " + readable(element) + " is not a valid "
                           + typeText(column.type));
    if (!column.type.isText()) return column.cells.push_back(value.cell);
    const bool isTemporary = !isNull(value.text) && !value.converted.empty();
    column.texts.push_back(isTemporary ? context.keep(value.text) : value.text);
}

Column elementColumn(BytesView array, DataType type, ValueContext& context)
{
    Column column{innermostOf(type)};
    visitElements(array, type, [&](BytesView element) { readElement(column, element, context); });
    return column;
}

BytesView memberOfRow(BytesView row, BytesView name, ValueContext& context)
{
    BytesView part = json::member(row, name, context);
    for (json::Items items(row); isNull(part) && items.isObject() && items.next();)
        if (std::ranges::equal(json::textOf(items.name(), context), name, {}, JsonRules::folded,
                               JsonRules::folded))
            part = items.value();
    return part == "null" ? kNullText : part;
}

Bytes postgresArrayText(BytesView array, DataType type,
                        const std::function<Bytes(const Column&)>& print)
{
    if (!json::Items(array).isArray()) return Bytes(array);
    Bytes out;
    ValueContext context;
    const ElementVisitor write = [&](BytesView element) {
        Column one{innermostOf(type)};
        readElement(one, element, context);
        Bytes text;
        if (one.isNullAt(0))
            text = json::textOf(element, context);
        else if (print)
            text = print(one);
        else
            appendValueText(text, Operand::of(one), 0);
        element == "null" ? void(out += "NULL") : appendLiteralElement(out, text);
    };
    ElementWalk{write, &out, "{}"}.run(array, type);
    return out;
}

}  // namespace foreshard::sql
