// Functions that search, join and change arrays and JSON objects.
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <set>

namespace foreshard::sql {
namespace {

constexpr int kContainerDepthMax = 200;

using Elements = std::vector<BytesView>;

Elements elementsOf(BytesView array)
{
    Elements elements;
    for (json::Items items(array); items.isArray() && items.next();)
        elements.push_back(items.value());
    return elements;
}

BytesView arrayResult(KernelCall& c, const Elements& elements)
{
    c.scratch += '[';
    for (BytesView separator; const BytesView element : elements)
        json::appendCompact(c.scratch += std::exchange(separator, ","), element);
    c.scratch += ']';
    return c.ofScratch();
}

Bytes canonicalText(BytesView value)
{
    Bytes text;
    json::appendCanonical(text, value);
    return text;
}

// Compares the text of an element with the second argument.
bool equalsSecondArgument(KernelCall& c, BytesView text)
{
    const DataType type = c.in[1].type;
    if (type.kind == TypeKind::kJson) return text == json::textOf(c.text(1), c.context);
    if (isStoredAsWritten(type)) return text == c.text(1);
    if (!type.isExact() || type.kind == TypeKind::kBigint) {
        Bytes stored;
        return type.isText() ? appendStoredText(stored, text, type) && stored == c.text(1)
                             : parseCell(text, type) == c.cell(1);
    }
    // Reading the element in the argument's type would round it.
    const std::optional<Numeric> element = Numeric::parse(trimmed(text));
    return element && (*element + -numericAt(c.in[1], c.row)).digits.sign() == 0;
}

// NULL equals NULL here.
bool isSecondArgument(KernelCall& c, BytesView element)
{
    const BytesView text = json::textOf(element, c.context);
    const bool lacksValue = c.in[1].isNullAt(c.row);
    return isNull(text) || lacksValue ? isNull(text) == lacksValue : equalsSecondArgument(c, text);
}

std::int64_t arrayContains(KernelCall& c)
{
    std::int64_t otherwise = 0;
    for (json::Items items(c.text(0)); items.isArray() && items.next();) {
        const BytesView text = json::textOf(items.value(), c.context);
        if (isNull(text))
            otherwise = kNullCell;
        else if (equalsSecondArgument(c, text))
            return 1;
    }
    return otherwise;
}

void findElements(KernelCall& c)
{
    for (c.row = 0; c.row < c.rows; ++c.row) {
        const Elements elements = elementsOf(c.text(0));
        const auto found = std::ranges::find_if(
            elements, [&c](BytesView one) { return isSecondArgument(c, one); });
        c.out.cells[c.row] = found == elements.end() ? kNullCell : found - elements.begin() + 1;
    }
}

void removeElements(KernelCall& c)
{
    for (c.row = 0; c.row < c.rows; ++c.row) {
        Elements elements = elementsOf(c.text(0));
        std::erase_if(elements, [&c](BytesView one) { return isSecondArgument(c, one); });
        c.out.texts[c.row] = isNull(c.text(0)) ? kNullText : arrayResult(c, elements);
    }
}

// The type of a database's column does not tell the dimensions of its values.
bool hasOneDimensionLess(const KernelCall& c, std::size_t i)
{
    const BytesView array = c.text(i);
    return elementOf(c.out.type).kind != TypeKind::kJson && array.starts_with('[') && array != "[]"
           && array.find_first_not_of('[') + 1 == c.text(1 - i).find_first_not_of('[');
}

// Bit i of `Arrays`: argument i is an array, which counts as empty if it is NULL.
template <unsigned Arrays>
void joinArrays(KernelCall& c)
{
    for (c.row = 0; c.row < c.rows; ++c.row) {
        Elements elements;
        Bytes single;
        for (const std::size_t i : {0U, 1U}) {
            if (Arrays == 3 && hasOneDimensionLess(c, i)) {
                elements.push_back(c.text(i));
                continue;
            }
            if ((Arrays >> i & 1U) != 0) {
                std::ranges::copy(elementsOf(c.text(i)), std::back_inserter(elements));
                continue;
            }
            json::appendValue(single, c.in[i], c.row);
            elements.emplace_back(single);
        }
        const bool areNull = Arrays == 3 && isNull(c.text(0)) && isNull(c.text(1));
        c.out.texts[c.row] = areNull ? kNullText : arrayResult(c, elements);
    }
}

BytesView sliceOfArray(KernelCall& c)
{
    const Elements all = elementsOf(c.text(0));
    const auto last =
        std::clamp<std::int64_t>(c.has(2) ? c.cell(2) : INT64_MAX, 0, std::ssize(all));
    const auto first = std::clamp<std::int64_t>(c.cell(1) - 1, 0, last);
    return arrayResult(c, {all.begin() + first, all.begin() + last});
}

BytesView distinctElements(KernelCall& c)
{
    Elements elements = elementsOf(c.text(0));
    std::set<Bytes> seen;
    std::erase_if(elements, [&](BytesView one) { return !seen.insert(canonicalText(one)).second; });
    return arrayResult(c, elements);
}

BytesView partsOfObject(KernelCall& c, bool names)
{
    Elements parts;
    for (json::Items items(c.text(0)); items.isObject() && items.next();)
        parts.push_back(names ? items.name() : items.value());
    return arrayResult(c, parts);
}

// PostgreSQL's @> on canonical texts.
bool containsValue(BytesView whole, BytesView part, int depth, ValueContext& context)
{
    json::Items wanted(part);
    if (depth > kContainerDepthMax || (!wanted.isArray() && !wanted.isObject()))
        return whole == part || (depth == 0 && std::ranges::count(elementsOf(whole), part) > 0);
    if (!whole.starts_with(part[0])) return false;
    const Elements elements = elementsOf(whole);
    while (wanted.next()) {
        const auto holds = [&](BytesView one) {
            return containsValue(one, wanted.value(), depth + 1, context);
        };
        if (wanted.isArray()
                ? std::ranges::none_of(elements, holds)
                : !holds(json::member(whole, json::textOf(wanted.name(), context), context)))
            return false;
    }
    return true;
}

std::int64_t containsArgument(KernelCall& c, std::size_t whole)
{
    const BytesView part = c.text(1 - whole);
    // An SQL array's NULL equals nothing.
    const bool isArray = c.in[0].type.form == TypeForm::kArray;
    if (isArray && std::ranges::count(elementsOf(part), "null") > 0) return 0;
    return containsValue(canonicalText(c.text(whole)), canonicalText(part), 0, c.context) ? 1 : 0;
}

std::int64_t arraysOverlap(KernelCall& c)
{
    std::set<Bytes> first;
    for (const BytesView element : elementsOf(c.text(0)))
        if (element != "null") first.insert(canonicalText(element));
    const auto isShared = [&first](BytesView one) { return first.contains(canonicalText(one)); };
    return std::ranges::any_of(elementsOf(c.text(1)), isShared) ? 1 : 0;
}

// A member's name, or an element that is a string.
BytesView keyOfItem(const json::Items& items, ValueContext& context)
{
    const BytesView key = items.isObject() ? items.name() : items.value();
    return key.starts_with('"') ? json::textOf(key, context) : kNullText;
}

bool hasKey(KernelCall& c, BytesView key)
{
    if (c.text(0).starts_with('"')) return json::textOf(c.text(0), c.context) == key;
    for (json::Items items(c.text(0)); items.next();)
        if (const BytesView own = keyOfItem(items, c.context); !isNull(own) && own == key)
            return true;
    return false;
}

std::int64_t hasKeys(KernelCall& c, bool all)
{
    for (const BytesView key : elementsOf(c.text(1)))
        if (key != "null" && hasKey(c, json::textOf(key, c.context)) != all) return all ? 0 : 1;
    return all ? 1 : 0;
}

void appendItem(Bytes& out, const json::Items& items, BytesView value)
{
    if (out.size() > 1) out += ',';
    if (items.isObject()) out.append(items.name()) += ':';
    out += value;
}

BytesView withoutKey(KernelCall& c)
{
    json::Items items(c.text(0));
    if (!items.isArray() && !items.isObject())
        return c.failText("is not an object or array", c.text(0));
    for (c.scratch += items.isObject() ? '{' : '['; items.next();)
        if (const BytesView key = keyOfItem(items, c.context); isNull(key) || key != c.text(1))
            appendItem(c.scratch, items, items.value());
    c.scratch += items.isObject() ? '}' : ']';
    return c.ofScratch();
}

// The cast to JSONB that follows keeps the last member of a name.
BytesView mergeValues(KernelCall& c)
{
    const bool areObjects = json::Items(c.text(0)).isObject() && json::Items(c.text(1)).isObject();
    c.scratch += areObjects ? '{' : '[';
    for (const std::size_t i : {0U, 1U}) {
        json::Items items(c.text(i));
        if (!areObjects && !items.isArray()) appendItem(c.scratch, json::Items("[]"), c.text(i));
        while ((areObjects || items.isArray()) && items.next())
            appendItem(c.scratch, items, items.value());
    }
    c.scratch += areObjects ? '}' : ']';
    return c.ofScratch();
}

Bytes withoutNulls(BytesView value, int depth)
{
    json::Items items(value);
    if (depth > kContainerDepthMax || (!items.isArray() && !items.isObject())) return Bytes(value);
    Bytes out = items.isObject() ? "{" : "[";
    while (items.next())
        if (items.isArray() || items.value() != "null")
            appendItem(out, items, withoutNulls(items.value(), depth + 1));
    return out + (items.isObject() ? '}' : ']');
}

// Only the last step of the path may be new.
Bytes withValueAt(KernelCall& c, BytesView parent, std::span<const BytesView> path)
{
    if (path.empty()) return Bytes(c.text(2));
    json::Items items(parent);
    if (!items.isArray() && !items.isObject()) return Bytes(parent);
    const BytesView step = json::textOf(path[0], c.context);
    std::int64_t index = parseCell(step, {TypeKind::kBigint}).value_or(INT64_MAX);
    if (items.isArray() && index == INT64_MAX) return Bytes(parent);
    if (index < 0) index += json::itemCount(parent);
    const bool mayAdd = path.size() == 1;
    Bytes out = items.isObject() ? "{" : "[";
    if (mayAdd && items.isArray() && index < 0) out += c.text(2);
    bool isFound = items.isArray() && index < 0;
    for (std::int64_t i = 0; items.next(); ++i) {
        const bool isIt = items.isObject() ? keyOfItem(items, c.context) == step : i == index;
        appendItem(out, items,
                   isIt ? withValueAt(c, items.value(), path.subspan(1)) : items.value());
        isFound = isFound || isIt;
    }
    if (mayAdd && !isFound)
        out.append(out.size() > 1 ? "," : "")
            .append(items.isObject() ? jsonString(step) + ':' : "")
            .append(c.text(2));
    return out + (items.isObject() ? '}' : ']');
}

BytesView setAtPath(KernelCall& c)
{
    const Elements path = elementsOf(c.text(1));
    if (path.size() > kContainerDepthMax) return c.failText("the path is too long");
    return path.empty() ? c.text(0) : c.context.keep(withValueAt(c, c.text(0), path));
}

// A part without the second separator has the value NULL. The last of equal keys counts.
BytesView objectOfPairs(KernelCall& c)
{
    const BytesView between = c.has(1) ? c.text(1) : ",";
    const BytesView within = c.has(2) ? c.text(2) : "=";
    if (between.empty() || within.empty()) return c.failText("a separator is empty");
    std::map<BytesView, BytesView> members;
    for (BytesView rest = c.text(0); !rest.empty();) {
        const BytesView pair = rest.substr(0, rest.find(between));
        rest.remove_prefix(std::min(rest.size(), pair.size() + between.size()));
        const std::size_t at = pair.find(within);
        members[pair.substr(0, at)] =
            at == BytesView::npos ? kNullText : pair.substr(at + within.size());
    }
    c.scratch = "{";
    for (const auto& [name, value] : members) {
        if (c.scratch.size() > 1) c.scratch += ',';
        json::appendValue(c.scratch, {{TypeKind::kText}, nullptr, &name}, 0);
        json::appendValue(c.scratch += ':', {{TypeKind::kText}, nullptr, &value}, 0);
    }
    c.scratch += '}';
    return c.ofScratch();
}

void addArrayFunctions(FunctionTable& table)
{
    table.add("array_contains(JSON, ANY) BOOLEAN", arrayContains);
    table.add("array_length array_upper(JSON, BIGINT) BIGINT", [](KernelCall& c) {
        BytesView array = c.text(0);
        for (std::int64_t level = 1; level < c.cell(1) && !isNull(array); ++level)
            array = json::element(array, 0);
        const auto count = std::ssize(elementsOf(array));
        return count == 0 || c.cell(1) < 1 ? kNullCell : count;
    });
    table.add("array_position(JSON, ANY) BIGINT", findElements);
    table.add("array_remove(JSON, ANY) JSON", removeElements);
    table.add("array_append(JSON, ANY) JSON", joinArrays<1>);
    table.add("array_prepend(ANY, JSON) JSON", joinArrays<2>);
    table.add("array_cat array_concat(JSON, JSON) JSON", joinArrays<3>);
    table.add("array_slice(JSON, BIGINT, BIGINT?) JSON", sliceOfArray);
    table.add("array_distinct(JSON) JSON", distinctElements);
    table.add("array_reverse(JSON) JSON", [](KernelCall& c) {
        const Elements elements = elementsOf(c.text(0));
        return arrayResult(c, {elements.rbegin(), elements.rend()});
    });
    table.add("&& arrays_overlap(JSON, JSON) BOOLEAN", arraysOverlap);
}

}  // namespace

void addContainerFunctions(FunctionTable& table)
{
    addArrayFunctions(table);
    table.add("@>(JSON, JSON) BOOLEAN", [](KernelCall& c) { return containsArgument(c, 0); });
    table.add("<@(JSON, JSON) BOOLEAN", [](KernelCall& c) { return containsArgument(c, 1); });
    table.add("?(JSON, TEXT) BOOLEAN",
              [](KernelCall& c) -> std::int64_t { return hasKey(c, c.text(1)) ? 1 : 0; });
    table.add("?|(JSON, JSON) BOOLEAN", [](KernelCall& c) { return hasKeys(c, false); });
    table.add("?&(JSON, JSON) BOOLEAN", [](KernelCall& c) { return hasKeys(c, true); });
    table.add("str_to_map(TEXT, TEXT?, TEXT?) JSON", objectOfPairs);
    table.add("map_keys(JSON) JSON", [](KernelCall& c) { return partsOfObject(c, true); });
    table.add("map_values(JSON) JSON", [](KernelCall& c) { return partsOfObject(c, false); });
    table.add("jsonb_concat(JSON, JSON) JSON", mergeValues);
    table.add("jsonb_delete(JSON, TEXT) JSON", withoutKey);
    table.add("jsonb_set(JSON, JSON, JSON) JSON", setAtPath);
    table.add("json_strip_nulls jsonb_strip_nulls(JSON) JSON",
              [](KernelCall& c) { return c.context.keep(withoutNulls(c.text(0), 0)); });
}

}  // namespace foreshard::sql
