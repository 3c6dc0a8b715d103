// PostgreSQL's order of JSONB values, its operator -, and json_object() of arrays.
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/pipeline/scalar/time_fields.h"

#include <set>

namespace foreshard::sql {
namespace {

constexpr int kJsonbOrderDepthMax = 200;

// Null < string < number < boolean < array < object, and a container with fewer items is smaller.
// Deeper values, and numbers of more than 1,000 digits, are left to the order of their texts.
void appendOrderedItem(Bytes& out, BytesView value, int depth, ValueContext& context)
{
    json::Items items(value);
    if (items.isArray() || items.isObject()) {
        appendPadded(out += items.isArray() ? '5' : '6', json::itemCount(value), 10);
        while (depth < kJsonbOrderDepthMax && items.next()) {
            if (items.isObject()) appendOrderedItem(out, items.name(), depth + 1, context);
            appendOrderedItem(out, items.value(), depth + 1, context);
        }
    } else if (value == "null") {
        out += '1';
    } else if (value.starts_with('"')) {
        out.append("2").append(json::textOf(value, context)) += '\0';
    } else if (value == "true" || value == "false") {
        out.append("4").append(value);
    } else {
        Numeric::parse(value).value_or(Numeric{}).store(preciseType(TypeKind::kNumeric),
                                                        out += '3');
        out += '\0';
    }
}

template <class Predicate>
BytesView withoutItems(KernelCall& c, Predicate isDeleted)
{
    json::Items items(c.text(0));
    c.scratch += items.isObject() ? '{' : '[';
    while (items.next()) {
        if (isDeleted(items.isObject() ? items.name() : items.value())) continue;
        if (c.scratch.size() > 1) c.scratch += ", ";
        if (items.isObject()) c.scratch.append(items.name()).append(": ");
        c.scratch += items.value();
    }
    c.scratch += items.isObject() ? '}' : ']';
    return c.ofScratch();
}

BytesView withoutElementAt(KernelCall& c)
{
    c.function = "-";
    if (!json::Items(c.text(0)).isArray()) return c.failText("is not an array", c.text(0));
    const BytesView element = json::element(c.text(0), c.cell(1));
    return withoutItems(c, [element](BytesView item) { return item.data() == element.data(); });
}

// The texts of an array. Those of inner arrays are included if each has `innerSize` of them.
std::optional<std::vector<BytesView>> elementTexts(KernelCall& c, std::size_t i,
                                                   std::int64_t innerSize = 0)
{
    std::vector<BytesView> texts;
    for (json::Items items(c.text(i)); items.next();) {
        json::Items inner(items.value());
        if (!inner.isArray())
            texts.push_back(json::textOf(items.value(), c.context));
        else if (json::itemCount(items.value()) != innerSize)
            return std::nullopt;
        while (inner.isArray() && inner.next())
            texts.push_back(json::textOf(inner.value(), c.context));
    }
    return texts;
}

BytesView withoutListedKeys(KernelCall& c)
{
    c.function = "-";
    const json::Items items(c.text(0));
    if (!items.isArray() && !items.isObject()) return c.failText("is a scalar", c.text(0));
    auto listed = elementTexts(c, 1);
    if (!listed) return c.failText("has more than one dimension", c.text(1));
    std::erase_if(*listed, [](BytesView key) { return isNull(key); });
    const std::set<BytesView> keys(listed->begin(), listed->end());
    return withoutItems(c, [&](BytesView item) {
        return item.starts_with('"') && keys.contains(json::textOf(item, c.context));
    });
}

// One array alternates names and values. Two arrays have the names and the values.
BytesView objectOfArrays(KernelCall& c)
{
    c.function = "json_object";
    const std::size_t step = c.has(1) ? 1 : 2;
    const auto names = elementTexts(c, 0, c.has(1) ? 0 : 2);
    const auto values = c.has(1) ? elementTexts(c, 1) : names;
    if (!names || !values || names->size() != values->size() || names->size() % step != 0)
        return c.failText("the names and the values do not form pairs");
    c.scratch += '{';
    for (std::size_t i = 0; i < names->size(); i += step) {
        const BytesView value = (*values)[i + step - 1];
        if (isNull((*names)[i])) return c.failText("a name is NULL");
        c.scratch.append(i == 0 ? "" : ", ").append(jsonString((*names)[i])).append(" : ");
        c.scratch += isNull(value) ? "null" : jsonString(value);
    }
    c.scratch += '}';
    return c.ofScratch();
}

}  // namespace

void appendOrderedJsonb(Bytes& out, BytesView value)
{
    // PostgreSQL puts an empty array at the top level before all other values.
    if (value == "[]") return out.push_back('0');
    ValueContext context;
    appendOrderedItem(out, value, 0, context);
}

void addJsonbFunctions(FunctionTable& table)
{
    table.add("$pg_delete(JSON, BIGINT) ANY", withoutElementAt);
    table.add("$pg_delete(JSON, JSON) ANY", withoutListedKeys);
    table.add("$pg_json_text(JSON) TEXT", [](KernelCall& c) { return c.text(0); });
    table.add("$pg_object(JSON, JSON?) JSON", objectOfArrays);
}

}  // namespace foreshard::sql
