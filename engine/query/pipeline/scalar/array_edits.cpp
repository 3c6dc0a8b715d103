// Functions that describe, fill, search and reduce typed arrays. A single element arrives as an
// array of that element, so that it has the text that the array would store.
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

// Empty for an array without elements.
std::vector<std::int64_t> lengthsOfDimensions(const KernelCall& c)
{
    // A list within an array of JSON is an element.
    const bool holdsJson = innermostOf(c.in[0].type).kind == TypeKind::kJson;
    std::vector<std::int64_t> lengths;
    DataType type = c.in[0].type;
    for (BytesView array = c.text(0);
         array.starts_with('[') && lengths.size() < TypeDetail::kDepthMax;
         array = json::element(array, 0)) {
        lengths.push_back(json::itemCount(array));
        if (lengths.back() == 0) return {};
        type = elementOf(type);
        if (holdsJson && !type.isArray()) break;
    }
    return lengths;
}

BytesView dimensionsText(KernelCall& c)
{
    for (const std::int64_t length : lengthsOfDimensions(c))
        c.scratch.append("[1:").append(std::to_string(length)) += ']';
    return c.scratch.empty() ? kNullText : c.ofScratch();
}

BytesView onlyElement(const KernelCall& c, std::size_t i) { return json::element(c.text(i), 0); }

BytesView filledArray(KernelCall& c)
{
    Bytes array(onlyElement(c, 0));
    const std::vector<std::int64_t> lengths =
        elementColumn(c.text(1), c.in[1].type, c.context).cells;
    if (lengths.size() > 6) return c.failText("there are more than six dimensions");
    for (std::size_t i = lengths.size(); i-- > 0;) {
        if (lengths[i] < 0) return c.failText("a length is negative or NULL");
        if (lengths[i] == 0) return "[]";
        if (static_cast<std::size_t>(lengths[i]) > kTextGrowthMax / (array.size() + 1))
            return c.tooLong();
        const Bytes element = std::exchange(array, {});
        for (std::int64_t copy = 0; copy < lengths[i]; ++copy)
            array.append(copy == 0 ? "[" : ",").append(element);
        array += ']';
    }
    return lengths.empty() ? "[]" : c.context.keep(array);
}

// From the position in the third argument on.
BytesView positionsOfElement(KernelCall& c)
{
    if (lengthsOfDimensions(c).size() > 1) return c.failText("the array has several dimensions");
    const BytesView sought = onlyElement(c, 1);
    c.scratch = "[";
    json::Items items(c.text(0));
    for (std::int64_t position = 1; items.next(); ++position)
        if (position >= c.cell(2) && items.value() == sought)
            c.scratch.append(c.scratch.size() > 1 ? "," : "").append(std::to_string(position));
    c.scratch += ']';
    return c.ofScratch();
}

BytesView replacedElements(KernelCall& c)
{
    const BytesView sought = onlyElement(c, 1);
    const BytesView replacement = onlyElement(c, 2);
    const auto fits = [&c] { return c.scratch.size() <= c.text(0).size() + kTextGrowthMax; };
    rewriteElements(c.scratch, c.text(0), c.in[0].type, [&](BytesView element) {
        if (fits()) c.scratch += element == sought ? replacement : element;
    });
    return fits() ? c.ofScratch() : c.tooLong();
}

BytesView withoutLastElements(KernelCall& c)
{
    std::int64_t kept = json::itemCount(c.text(0));
    if (c.cell(1) < 0 || c.cell(1) > kept)
        return c.failText("the number is negative, or exceeds the array's length");
    kept -= c.cell(1);
    c.scratch = "[";
    for (json::Items items(c.text(0)); kept-- > 0 && items.next();)
        c.scratch.append(c.scratch.size() > 1 ? "," : "").append(items.value());
    c.scratch += ']';
    return c.ofScratch();
}

// The bounds are sorted.
std::int64_t boundsUpToValue(KernelCall& c)
{
    const Column bounds = elementColumn(c.text(0), c.in[0].type, c.context);
    const Column value = elementColumn(c.text(1), c.in[1].type, c.context);
    if (bounds.type.hasOwnOrder() || bounds.type.kind == TypeKind::kJson
        || value.type != bounds.type || value.cells.size() + value.texts.size() != 1)
        return c.fail("the bounds are not numbers, times or texts");
    std::int64_t count = 0;
    for (std::size_t i = 0; i < bounds.cells.size() + bounds.texts.size(); ++i) {
        if (bounds.isNullAt(i)) return c.fail("a bound is NULL");
        const bool isReached = bounds.type.isText() ? bounds.texts[i] <= value.texts[0]
                               : bounds.type.kind == TypeKind::kDouble
                                   ? doubleOfCell(bounds.cells[i]) <= doubleOfCell(value.cells[0])
                                   : bounds.cells[i] <= value.cells[0];
        count += isReached ? 1 : 0;
    }
    return count;
}

// The third argument stands for NULL elements, unless it is NULL itself.
BytesView joinedWithNullText(KernelCall& c)
{
    if (isNull(c.text(0)) || isNull(c.text(1))) return kNullText;
    BytesView separator;
    for (json::Items items(c.text(0)); items.isArray() && items.next();) {
        const BytesView text =
            items.value() == "null" ? c.text(2) : json::textOf(items.value(), c.context);
        if (!isNull(text)) c.scratch.append(std::exchange(separator, c.text(1))).append(text);
        if (c.scratch.size() > c.text(0).size() + kTextGrowthMax) return c.tooLong();
    }
    return c.ofScratch();
}

// Of a sorted array. The first of equally frequent elements wins.
BytesView mostFrequentElement(KernelCall& c)
{
    BytesView best = kNullText;
    BytesView previous;
    std::int64_t most = 0;
    std::int64_t run = 0;
    for (json::Items items(c.text(0)); items.next(); previous = items.value()) {
        run = items.value() == previous ? run + 1 : 1;
        if (run > most) best = items.value();
        most = std::max(most, run);
    }
    return best;
}

template <class Combine>
std::int64_t combinedBits(KernelCall& c)
{
    std::optional<std::uint64_t> bits;
    for (const std::int64_t cell : elementColumn(c.text(0), c.in[0].type, c.context).cells) {
        const auto own = static_cast<std::uint64_t>(cell);
        bits = bits ? Combine{}(*bits, own) : own;
    }
    if (!bits) return kNullCell;
    return static_cast<std::int64_t>(*bits) == kNullCell ? c.overflow()
                                                         : static_cast<std::int64_t>(*bits);
}

BytesView mergedObjects(KernelCall& c)
{
    c.scratch = "{";
    for (json::Items objects(c.text(0)); objects.next();)
        for (json::Items members(objects.value()); members.next();)
            c.scratch.append(c.scratch.size() > 1 ? ", " : " ")
                .append(members.name())
                .append(" : ")
                .append(members.value());
    c.scratch += " }";
    return c.ofScratch();
}

}  // namespace

void addArrayEdits(FunctionTable& table)
{
    table.add("array_dims(JSON) TEXT", dimensionsText);
    table.add("array_ndims(JSON) BIGINT", [](KernelCall& c) -> std::int64_t {
        const auto count = std::ssize(lengthsOfDimensions(c));
        return count == 0 ? kNullCell : count;
    });
    table.add("array_lower(JSON, BIGINT) BIGINT", [](KernelCall& c) -> std::int64_t {
        return c.cell(1) >= 1 && c.cell(1) <= std::ssize(lengthsOfDimensions(c)) ? 1 : kNullCell;
    });
    table.add("$array_fill(JSON, JSON) JSON", filledArray);
    table.add("$array_positions(JSON, JSON, BIGINT) JSON", positionsOfElement);
    table.add("$array_replace(JSON, JSON, JSON) ANY", replacedElements);
    table.add("$width_bucket(JSON, JSON) BIGINT", boundsUpToValue);
    table.add("trim_array(JSON, BIGINT) ANY", withoutLastElements);
    table.add("array_to_string array_join(JSON, TEXT, TEXT) TEXT", [](KernelCall& c) {
        for (c.row = 0; c.row < c.rows; ++c.row)
            c.out.texts[c.row] = joinedWithNullText(c);
    });
    table.add("$most_frequent(JSON) JSON", mostFrequentElement);
    table.add("$bit_and(JSON) BIGINT", combinedBits<std::bit_and<>>);
    table.add("$bit_or(JSON) BIGINT", combinedBits<std::bit_or<>>);
    table.add("$bit_xor(JSON) BIGINT", combinedBits<std::bit_xor<>>);
    table.add("$merge_objects(JSON) JSON", mergedObjects);
}

}  // namespace foreshard::sql
