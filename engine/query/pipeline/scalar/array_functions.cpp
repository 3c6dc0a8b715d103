// Functions that make typed arrays, and that work on the elements of all their dimensions.
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

namespace foreshard::sql {
namespace {

// The arguments of a call with a body, which is computed for each element: the array, the body,
// and optionally the value of $operand.
constexpr std::size_t kBodyArgument = 1;
constexpr std::size_t kOperandArgument = 2;

// Replaces $element and $operand with columns. False: the body reads anything else.
bool bindPlaceholders(Scalar& body, const Scalar& call)
{
    if (body.kind != Scalar::Kind::kCall) return body.kind == Scalar::Kind::kLiteral;
    if (body.text == "$element") {
        body = Scalar::column(0, body.type);
        return body.type == innermostOf(elementOf(call.arguments[0].type));
    }
    if (body.text == "$operand") {
        body = Scalar::column(1, body.type);
        return call.arguments.size() > kOperandArgument
               && body.type == call.arguments[kOperandArgument].type;
    }
    for (Scalar& argument : body.arguments)
        if (!bindPlaceholders(argument, call)) return false;
    return true;
}

Result<Evaluator> compileBody(const Scalar& call)
{
    Scalar body = call.arguments[kBodyArgument];
    if (bindPlaceholders(body, call)) return Evaluator::compile(body);
    return Error{Errc::kInvalid, "the job's plan is damaged: run the job again with --reprocess"};
}

// Computes the body for the elements of many rows at once. `finish` gets the range of the results
// that belongs to c.row.
void runBody(KernelCall& c, const Evaluator& body,
             const std::function<void(const Column&, std::size_t, std::size_t)>& finish)
{
    constexpr std::size_t kElementsAtOnce = 4096;
    const Operand operand = c.in[c.has(kOperandArgument) ? kOperandArgument : 0];
    for (c.row = 0; c.row < c.rows;) {
        RowBatch elements(Fields{{"", innermostOf(elementOf(c.in[0].type))}, {"", operand.type}});
        ValueContext context{.errors = c.context.errors};
        std::vector<std::size_t> ends;
        for (std::size_t row = c.row; row < c.rows && elements.size() < kElementsAtOnce; ++row) {
            visitElements(c.in[0].text(row), c.in[0].type, [&](BytesView element) {
                readElement(elements.columns[0], element, context);
                elements.origins.push_back(0);
            });
            if (operand.type.isText())
                elements.columns[1].texts.resize(elements.size(), operand.text(row));
            else
                elements.columns[1].cells.resize(elements.size(), operand.cell(row));
            ends.push_back(elements.size());
        }
        const Column results = body.evaluate(elements, context);
        c.context.errors = context.errors;
        c.context.tolerated.add(context.tolerated);
        for (std::size_t i = 0; i < ends.size(); ++i, ++c.row)
            finish(results, i == 0 ? 0 : ends[i - 1], ends[i]);
    }
}

// Counts an error unless the first argument is an array or NULL.
bool hasArrayArgument(KernelCall& c)
{
    if (json::Items(c.text(0)).isArray()) return true;
    if (!isNull(c.text(0)) && c.text(0) != "null")
        c.context.errors.add("a value that is used as an array is not an array");
    return false;
}

Result<Kernel> prepareElementCast(const Scalar& call)
{
    FS_TRY(const Evaluator body, compileBody(call));
    return Kernel([body](KernelCall& c) {
        runBody(c, body, [&c](const Column& results, std::size_t next, std::size_t /*end*/) {
            c.out.texts[c.row] = kNullText;
            if (!hasArrayArgument(c)) return;
            rewriteElements(c.scratch, c.text(0), c.in[0].type, [&](BytesView /*element*/) {
                if (results.type.kind == TypeKind::kJson && !results.isNullAt(next))
                    json::appendCompact(c.scratch, results.texts[next++]);
                else
                    json::appendValue(c.scratch, Operand::of(results), next++);
            });
            c.out.texts[c.row] = c.ofScratch();
        });
    });
}

// As in OR and AND, one decisive result settles a row; otherwise a NULL makes it NULL.
Result<Kernel> prepareQuantifier(const Scalar& call)
{
    FS_TRY(const Evaluator body, compileBody(call));
    const std::int64_t decisive = call.text == "$any" ? 1 : 0;
    return Kernel([body, decisive](KernelCall& c) {
        runBody(c, body, [&](const Column& results, std::size_t next, std::size_t end) {
            std::int64_t truth = hasArrayArgument(c) ? 1 - decisive : kNullCell;
            for (; next < end && truth != decisive; ++next)
                if (results.cells[next] != 1 - decisive) truth = results.cells[next];
            c.out.cells[c.row] = truth;
        });
    });
}

BytesView flattenedArray(KernelCall& c)
{
    if (!c.text(0).starts_with('[') || c.text(0).find('[', 1) == BytesView::npos) return c.text(0);
    c.scratch = "[";
    visitElements(c.text(0), c.in[0].type, [&c](BytesView element) {
        c.scratch.append(c.scratch.size() > 1 ? "," : "").append(element);
    });
    c.scratch += ']';
    return c.ofScratch();
}

// The arguments from `bound` on are the first and last index of each dimension. False: the slice
// has no element.
bool appendSlice(KernelCall& c, BytesView value, std::size_t bound)
{
    if (!c.has(bound + 1)) {
        c.scratch += value;
        return true;
    }
    bool hasElement = false;
    c.scratch += '[';
    json::Items items(value);
    for (std::int64_t i = 1; i <= c.cell(bound + 1) && items.isArray() && items.next(); ++i) {
        if (i < c.cell(bound)) continue;
        if (!c.scratch.ends_with('[')) c.scratch += ',';
        hasElement = appendSlice(c, items.value(), bound + 2) || hasElement;
    }
    c.scratch += ']';
    return hasElement;
}

// Without a delimiter, each character is an element. A part that equals the third argument is NULL.
BytesView splitToArray(KernelCall& c)
{
    const BytesView delimiter = c.text(1);
    BytesView rest = c.text(0);
    c.scratch = "[";
    for (bool isLast = rest.empty(); !isLast;) {
        const BytesView part = isNull(delimiter)   ? unicode::prefix(rest, 1)
                               : delimiter.empty() ? rest
                                                   : rest.substr(0, rest.find(delimiter));
        isLast = part.size() == rest.size();
        const bool meansNull = c.has(2) && !isNull(c.text(2)) && part == c.text(2);
        c.scratch.append(meansNull ? "null" : jsonString(part)).append(isLast ? "" : ",");
        if (!isLast) rest.remove_prefix(part.size() + delimiter.size());
    }
    c.scratch += ']';
    return c.ofScratch();
}

void splitTexts(KernelCall& c)
{
    // A replay of a plan from before version 9 must repeat the NULL for a missing delimiter.
    if (!c.out.type.isTypedArray()) return c.forEachRow([&] { return splitToArray(c); });
    for (c.row = 0; c.row < c.rows; ++c.row)
        c.out.texts[c.row] = isNull(c.text(0)) ? kNullText : splitToArray(c);
}

}  // namespace

void addTypedArrayFunctions(FunctionTable& table)
{
    // A body is also computed like any other argument. Its placeholders are NULL then.
    table.add("$element $operand(ANY) ANY", [](KernelCall& c) {
        c.out.type.isText() ? c.out.texts.assign(c.rows, kNullText)
                            : c.out.cells.assign(c.rows, kNullCell);
    });
    table.add("$cast_elements(JSON, ANY) JSON", prepareElementCast);
    table.add("$any $all(JSON, BOOLEAN, ANY) BOOLEAN", prepareQuantifier);
    table.add("$flatten(JSON) JSON", flattenedArray);
    table.add("$slice(JSON, BIGINT*) ANY", [](KernelCall& c) {
        if (!appendSlice(c, c.text(0), 1)) c.scratch = "[]";
        return c.ofScratch();
    });
    table.add("$unless_array(JSON) JSON",
              [](KernelCall& c) { return c.text(0).starts_with('[') ? kNullText : c.text(0); });
    table.add("$array_text(JSON) TEXT", [](KernelCall& c) {
        return c.context.keep(postgresArrayText(c.text(0), c.in[0].type));
    });
    table.add("split(TEXT, TEXT) JSON", splitToArray);
    table.add("string_to_array(TEXT, TEXT, TEXT?) JSON", splitTexts);
}

}  // namespace foreshard::sql
