#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

// A member by its name, or an element by its written index.
BytesView jsonChild(KernelCall& c, BytesView parent, BytesView step)
{
    if (!json::Items(parent).isArray()) return json::member(parent, step, c.context);
    const auto index = parseCell(step, {TypeKind::kBigint});
    return index ? json::element(parent, *index) : kNullText;
}

// A part as the function's result type: JSON or TEXT.
BytesView jsonResult(KernelCall& c, BytesView part)
{
    return c.out.type.kind == TypeKind::kText ? json::textOf(part, c.context) : part;
}

BytesView jsonAtKey(KernelCall& c)
{
    return jsonResult(c, c.in[1].type.isText() ? json::member(c.text(0), c.text(1), c.context)
                                               : json::element(c.text(0), c.cell(1)));
}

BytesView jsonAtSteps(KernelCall& c)
{
    BytesView part = c.text(0);
    for (std::size_t i = 1; c.has(i); ++i)
        part = jsonChild(c, part, c.text(i));
    return jsonResult(c, part);
}

// Removes a step, which is quoted or ends before one of `ends`.
std::optional<BytesView> takePathStep(BytesView& path, BytesView ends)
{
    const bool quoted = path.starts_with('"') || path.starts_with('\'');
    const std::size_t end =
        quoted ? path.find(path[0], 1) : std::min(path.find_first_of(ends), path.size());
    if (end == BytesView::npos || end == 0) return std::nullopt;
    const BytesView step = quoted ? path.substr(1, end - 1) : trimmed(path.substr(0, end));
    path.remove_prefix(quoted ? end + 1 : end);
    if (!quoted && step.find_first_of("*?(:, ") != BytesView::npos) return std::nullopt;
    return step;
}

// "$.a[0]['b c']" or "{a,0}"
Result<std::vector<std::string>> parseJsonPath(BytesView path)
{
    const Error wrong{
        Errc::kInvalid,
        "the path '" + printable(path)
            + "' is not supported: write it like $.items[0].name, without wildcards or filters"};
    if (path.starts_with("lax ") || path.starts_with("strict "))
        path = trimmed(path.substr(path.find(' ')));
    const bool isList = path.starts_with('{') && path.ends_with('}');
    if (!isList && !path.starts_with('$')) return wrong;
    isList ? path.remove_suffix(path == "{}" ? 2 : 1) : path.remove_prefix(1);
    std::vector<std::string> steps;
    while (!path.empty()) {
        if (path.find_first_of(isList ? "{," : ".[") != 0) return wrong;
        const bool bracket = path[0] == '[';
        path.remove_prefix(1);
        const auto step = takePathStep(path, isList ? "," : bracket ? "]" : ".[");
        if (!step || (bracket && !path.starts_with(']'))) return wrong;
        if (bracket) path.remove_prefix(1);
        steps.emplace_back(*step);
    }
    return steps;
}

Result<Kernel> prepareJsonPath(const Scalar& call)
{
    FS_TRY(const auto steps, parseJsonPath(call.arguments[1].text));
    return Kernel([steps, onlyScalars = call.text == "json_value"](KernelCall& c) {
        const auto find = [&] {
            BytesView part = c.text(0);
            for (const std::string& step : steps)
                part = jsonChild(c, part, step);
            return onlyScalars && (part.starts_with('[') || part.starts_with('{')) ? kNullText
                                                                                   : part;
        };
        if (c.out.type.isText())
            c.forEachRow([&] { return jsonResult(c, find()); });
        else
            c.forEachRow([&] { return !isNull(find()); });
    });
}

BytesView jsonTypeName(KernelCall& c)
{
    const BytesView value = c.text(0);
    if (json::Items(value).isObject()) return "object";
    if (json::Items(value).isArray()) return "array";
    if (value == "true" || value == "false") return "boolean";
    if (value == "null") return "null";
    return parseNumber(value) ? "number" : "string";
}

BytesView jsonSubscript(KernelCall& c)
{
    const BytesView part = c.in[1].type.isText() ? json::member(c.text(0), c.text(1), c.context)
                           : c.cell(1) > 0       ? json::element(c.text(0), c.cell(1) - 1)
                                                 : kNullText;
    return part == "null" ? kNullText : part;
}

BytesView joinElements(KernelCall& c)
{
    BytesView separator;
    for (json::Items items(c.text(0)); items.isArray() && items.next();) {
        const BytesView text = json::textOf(items.value(), c.context);
        if (!isNull(text)) c.scratch.append(std::exchange(separator, c.text(1))).append(text);
        if (c.scratch.size() > c.text(0).size() + kTextGrowthMax) return c.tooLong();
    }
    return c.ofScratch();
}

BytesView containerOfRow(KernelCall& c, bool isObject)
{
    c.scratch += isObject ? '{' : '[';
    for (std::size_t i = 0; c.has(i); ++i) {
        if (isObject && i % 2 == 0 && isNull(c.text(i))) return c.failText("a name is NULL");
        if (i > 0) c.scratch += isObject && i % 2 == 1 ? ':' : ',';
        json::appendValue(c.scratch, c.in[i], c.row);
    }
    c.scratch += isObject ? '}' : ']';
    return c.ofScratch();
}

void buildContainers(KernelCall& c, bool isObject)
{
    for (c.row = 0; c.row < c.rows; ++c.row)
        c.out.texts[c.row] = containerOfRow(c, isObject);
}

Result<Kernel> prepareJsonObject(const Scalar& call)
{
    for (std::size_t i = 0; i < call.arguments.size(); i += 2) {
        if (i + 1 == call.arguments.size() || call.arguments[i].type.kind != TypeKind::kText)
            return Error{Errc::kInvalid,
                         "the arguments are not pairs: give a TEXT name before each value"};
    }
    return Kernel([](KernelCall& c) { buildContainers(c, true); });
}

}  // namespace

void addJsonFunctions(FunctionTable& table)
{
    // UNNEST repeats a row by such an array.
    table.add("$array_of_size(BIGINT) JSON", [](KernelCall& c) {
        for (std::int64_t i = 0; i < c.cell(0); ++i)
            c.scratch += i == 0 ? "[0" : ",0";
        c.scratch += c.scratch.empty() ? "[]" : "]";
        return c.ofScratch();
    });
    for (const std::string key : {"TEXT", "BIGINT"}) {
        table.add("->(JSON, " + key + ") JSON", jsonAtKey);
        table.add("->>(JSON, " + key + ") TEXT", jsonAtKey);
        table.add("element_at(JSON, " + key + ") JSON", jsonSubscript);
    }
    table.add("field_of(JSON, TEXT) JSON",
              [](KernelCall& c) { return memberOfRow(c.text(0), c.text(1), c.context); });
    table.add("json_extract_path jsonb_extract_path(JSON, TEXT*) JSON", jsonAtSteps);
    table.add("json_extract_path_text jsonb_extract_path_text(JSON, TEXT*) TEXT", jsonAtSteps);
    table.add("#> json_query json_extract(JSON, TEXT!) JSON", prepareJsonPath);
    table.add("#>> json_value(JSON, TEXT!) TEXT", prepareJsonPath);
    table.add("json_exists(JSON, TEXT!) BOOLEAN", prepareJsonPath);
    table.add("json_typeof jsonb_typeof(JSON) TEXT", jsonTypeName);
    table.add("json_valid(TEXT) BOOLEAN", [](KernelCall& c) {
        json::Validator validator;
        c.forEachRow([&] { return !isNull(validator.valueOf(c.text(0))); });
    });
    table.add("cardinality json_array_length jsonb_array_length(JSON) BIGINT", [](KernelCall& c) {
        const json::Items items(c.text(0));
        if (items.isArray() || (items.isObject() && c.function == "cardinality"))
            return json::itemCount(c.text(0));
        return c.fail("is not an array", c.text(0));
    });
    table.add("array_to_string array_join(JSON, TEXT) TEXT", joinElements);
    table.add("json_array json_build_array jsonb_build_array(ANY*) JSON",
              [](KernelCall& c) { buildContainers(c, false); });
    table.add("json_build_object jsonb_build_object(ANY*) JSON", prepareJsonObject);
    table.add("to_json to_jsonb(ANY) JSON", [](KernelCall& c) {
        json::appendValue(c.scratch, c.in[0], c.row);
        return c.ofScratch();
    });
}

}  // namespace foreshard::sql
