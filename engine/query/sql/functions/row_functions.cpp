#include "engine/query/sql/functions/row_functions.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/series_functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/bind_nested.h"
#include "engine/query/sql/binding/bind_type.h"
#include "engine/query/sql/binding/parameter_types.h"
#include "engine/query/sql/functions/postgres_arrays.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr DataType kPlainJson{TypeKind::kJson};
constexpr DataType kCanonicalJson{TypeKind::kJson, 0, TypeForm::kJsonb};

Scalar countLiteral(std::int64_t count) { return literalOf(TypeKind::kBigint, count); }

// It is not folded, so that a plan does not hold the values.
Scalar seriesCall(const char* name, Scalars arguments)
{
    return {Scalar::Kind::kCall, kPlainJson, kNullCell, name, std::move(arguments)};
}

class RowCallBinder {
public:
    RowCallBinder(const Syntax& call, Catalog& catalog)
        : catalog_(catalog),
          name_(calledName(call)),
          at_(call.at),
          element_(catalog.graph.column(catalog.graph.addColumn({name_, kPlainJson})))
    {
    }

    Result<RowCall> bind(Scalars arguments, const Syntax& declared) const
    {
        const bool isRecord = name_.find("_to_record") != std::string::npos;
        if (isRecord == declared.items.empty())
            return invalidAt(
                at_, name_
                         + (isRecord ? "() needs its columns: add AS name(column type, ...)"
                                     : "() has its own column types: remove those after AS"));
        if (name_ == "generate_series") return series(std::move(arguments));
        if (name_ == "generate_subscripts") return subscripts(arguments);
        if (name_ == "regexp_matches") return matches(std::move(arguments));
        if (name_ == "jsonb_path_query") return pathItems(std::move(arguments));
        if (name_.ends_with("_to_table")) return splitText(std::move(arguments));
        if (name_ == "unnest") return elements(arguments.empty() ? Scalar{} : arguments[0]);
        if (arguments.size() != 1) return usage("(value)");
        if (name_.ends_with("_pg_expandarray")) return numberedElements(arguments[0]);
        if (arguments[0].type.kind != TypeKind::kJson || name_.starts_with("jsonb")) {
            FS_TRY(arguments[0], located(at_, makeCast(arguments[0], jsonType())));
        }
        return isRecord ? records(arguments[0], declared) : items(arguments[0]);
    }

    RowCall single(Scalar array, Scalar value) const
    {
        return {std::move(array), idOf(element_), {{name_, std::move(value)}}, true};
    }

private:
    DataType jsonType() const { return name_.starts_with("jsonb") ? kCanonicalJson : kPlainJson; }

    Error usage(const std::string& arguments) const
    {
        return invalidAt(at_, name_ + "() has the wrong arguments: write " + name_ + arguments);
    }

    Result<Scalar> pairsOf(const Scalar& container, bool ofObject) const
    {
        return callAt(
            at_, "$items",
            {container, textLiteral(name_), literalOf(TypeKind::kBoolean, ofObject ? 1 : 0)});
    }

    Result<RowCall> elements(const Scalar& given) const
    {
        if (given.type.kind != TypeKind::kJson)
            return invalidAt(
                at_, "UNNEST takes one array: declare the column as an array, or cast it to JSON");
        FS_TRY(const Scalar array, catalog_.isPostgres() ? flattenedArray(given) : given);
        FS_TRY(Scalar value, typedElement(catalog_, array.type, element_));
        return single(array, std::move(value));
    }

    Result<RowCall> numberedElements(const Scalar& array) const
    {
        FS_TRY(Scalar pairs, pairsOf(array, false));
        FS_TRY(Scalar number, callAt(at_, "->", {element_, countLiteral(0)}));
        FS_TRY(number, makeCast(number, {.kind = TypeKind::kBigint, .modifier = kIntBits}));
        FS_TRY(Scalar value, callAt(at_, "element_at", {element_, countLiteral(2)}));
        FS_TRY(value, typedElement(catalog_, array.type, value));
        return RowCall{std::move(pairs), idOf(element_), {{"x", value}, {"n", number}}};
    }

    Result<RowCall> items(const Scalar& container) const
    {
        const bool isPath = name_ == "jsonb_path_query";
        const bool ofObject = name_.find("_array_") == std::string::npos && !isPath;
        const bool asText = name_.ends_with("_text");
        FS_TRY(Scalar pairs, pairsOf(container, ofObject));
        FS_TRY(const Scalar key, callAt(at_, "->>", {element_, countLiteral(0)}));
        if (name_.ends_with("_keys")) return single(std::move(pairs), key);
        FS_TRY(Scalar value, callAt(at_, asText ? "->>" : "->", {element_, countLiteral(1)}));
        FS_TRY(value, asText ? value : makeCast(value, jsonType()));
        if (isPath) return single(std::move(pairs), std::move(value));
        RowCall call{std::move(pairs), idOf(element_), {{"value", value}}};
        if (ofObject) call.columns.insert(call.columns.begin(), {"key", key});
        return call;
    }

    Result<RowCall> records(const Scalar& json, const Syntax& declared) const
    {
        FS_TRY(const Scalar array,
               name_.ends_with("set") ? json : callAt(at_, "json_array", {json}));
        FS_TRY(Scalar pairs, pairsOf(array, false));
        FS_TRY(const Scalar object, callAt(at_, "->", {element_, countLiteral(1)}));
        RowCall call{std::move(pairs), idOf(element_)};
        for (const Syntax& column : declared.items) {
            const std::string& name = column["colname"].text;
            FS_TRY(const DataType type, bindType(column["typeName"]));
            const bool isJson = type.kind == TypeKind::kJson && !type.isArray();
            FS_TRY(Scalar value,
                   callAt(at_, isJson ? "element_at" : "->>", {object, textLiteral(name)}));
            FS_TRY(value, bindConversion(catalog_, value, column["typeName"]));
            call.columns.push_back({name, std::move(value)});
        }
        return call;
    }

    Result<RowCall> pathItems(Scalars arguments) const
    {
        FS_TRY(const Scalar array, callAt(at_, "jsonb_path_query_array", std::move(arguments)));
        return items(array);
    }

    Result<RowCall> splitText(Scalars arguments) const
    {
        const std::string function = name_.substr(0, name_.rfind('_')) + "_array";
        FS_TRY(Scalar array, bindCall(catalog_, at_, function, std::move(arguments)));
        FS_TRY(Scalar value, makeCast(element_, {TypeKind::kText}));
        return single(std::move(array), std::move(value));
    }

    Result<RowCall> matches(Scalars arguments) const
    {
        if (arguments.size() < 2 || arguments.size() > 3) return usage("(text, pattern [, flags])");
        FS_TRY(Scalar array, bindCall(catalog_, at_, "$regexp_matches", std::move(arguments)));
        FS_TRY(Scalar value, makeCast(element_, arrayOf({TypeKind::kText})));
        return single(std::move(array), std::move(value));
    }

    Result<RowCall> subscripts(const Scalars& arguments) const
    {
        if (arguments.size() < 2 || arguments.size() > 3)
            return usage("(array, dimension [, reverse])");
        FS_TRY(const Scalar size, callAt(at_, "array_length", {arguments[0], arguments[1]}));
        const Scalar reverses =
            arguments.size() > 2 ? arguments[2] : literalOf(TypeKind::kBoolean, 0);
        const Scalar one = countLiteral(1);
        Scalars bounds;
        for (const Scalars& pair : {Scalars{size, one}, {one, size}, {countLiteral(-1), one}}) {
            FS_TRY(bounds.emplace_back(), callAt(at_, "case", {reverses, pair[0], pair[1]}));
        }
        FS_TRY(
            Scalar value,
            makeCast(element_, {.kind = TypeKind::kBigint,
                                .modifier = catalog_.isPostgres() ? kIntBits : std::uint16_t{0}}));
        return single(seriesCall("$series", std::move(bounds)), std::move(value));
    }

    Result<RowCall> series(Scalars arguments) const
    {
        const auto isTime = [](const Scalar& one) {
            return one.type.isTemporal() || hasMonths(one.type);
        };
        const bool hasTimes = std::ranges::any_of(arguments, isTime);
        const Error wrong =
            usage("(first, last [, step]) with exact numbers, or with two times and an interval");
        if (arguments.size() == 3 && hasTimes) return timeSeries(std::move(arguments));
        if (arguments.size() < 2 || arguments.size() > 3) return wrong;
        DataType type;
        for (const Scalar& one : arguments) {
            DataType own = declaredTypeOf(one.type);
            if (isConstantOf(one, TypeKind::kText)) own = typeOfNumeral(one.text).value_or(own);
            if (own.kind != TypeKind::kNull && !own.isExact()) return wrong;
            // The last value does not add places to the others.
            if (&one == &arguments[1]) own.scale = 0;
            type = commonType(type, own).value_or(type);
        }
        if (type.kind == TypeKind::kNull) type = {TypeKind::kBigint};
        if (arguments.size() == 2) arguments.push_back(countLiteral(1));
        for (Scalar& one : arguments) {
            FS_TRY(one, located(at_, makeCast(one, preciseType(type.kind == TypeKind::kBigint
                                                                   ? type.kind
                                                                   : TypeKind::kNumeric))));
        }
        if (type.kind != TypeKind::kBigint) type = {TypeKind::kNumeric, type.scale};
        FS_TRY(Scalar value, makeCast(element_, type));
        return single(seriesCall("$series", std::move(arguments)), std::move(value));
    }

    // As in PostgreSQL, a series of dates has instants.
    Result<RowCall> timeSeries(Scalars arguments) const
    {
        const auto isLocal = [](DataType type) { return type.form == TypeForm::kLocal; };
        DataType type = preciseType(TypeKind::kTimestamp);
        if (std::ranges::any_of(arguments, isLocal, &Scalar::type)
            && std::ranges::none_of(arguments, isInstant, &Scalar::type))
            type.form = TypeForm::kLocal;
        const std::string zone = isInstant(type) ? catalog_.timeZone : "";
        Scalar step = arguments.back();
        arguments.pop_back();
        for (Scalar& bound : arguments) {
            FS_TRY(bound,
                   catalog_.isPostgres() ? bound : located(at_, operandInZone(bound, type, zone)));
            FS_TRY(bound, bindAssignment(catalog_, at_, bound, type));
            FS_TRY(bound, callAt(at_, "$pg_micros", {bound}));
        }
        const std::uint16_t days = isConstantOf(step, TypeKind::kText)
                                       ? intervalDaysOfText(step.text)
                                       : step.type.modifier;
        if (step.type.kind != TypeKind::kInterval && step.type.kind != TypeKind::kText
            && step.type.kind != TypeKind::kNull)
            return usage("(first, last, INTERVAL '1 day')");
        FS_TRY(step, located(at_, makeCast(step, foreignType(ForeignKind::kCalendarInterval))));
        FS_TRY(arguments.emplace_back(), callAt(at_, "$without_months", {step}));
        FS_TRY(arguments.emplace_back(), callAt(at_, "$months", {step}));
        arguments.push_back(
            literalOf(TypeKind::kBoolean, days != kOnlyHours && hasClockChanges(zone) ? 1 : 0));
        arguments.push_back(textLiteral(zone));
        FS_TRY(Scalar value, makeCast(element_, {TypeKind::kBigint}));
        FS_TRY(value, callAt(at_, "to_timestamp_ltz", {value, countLiteral(6)}));
        FS_TRY(value, makeCast(value, type));
        return single(seriesCall("$series", std::move(arguments)), std::move(value));
    }

    Catalog& catalog_;
    std::string name_;
    TextPosition at_;
    Scalar element_;
};

void suggestSeriesTypes(const Syntax& list, const Scalars& arguments, ParameterTypes& parameters)
{
    DataType type;
    for (const Scalar& one : arguments)
        if (type.kind == TypeKind::kNull && one.type.kind != TypeKind::kText) type = one.type;
    if (type.kind == TypeKind::kInterval || (arguments.size() == 3 && hasMonths(arguments[2].type)))
        type = type.kind == TypeKind::kTimestamp ? type : preciseType(TypeKind::kTimestamp);
    if (type.kind == TypeKind::kNull) type = {TypeKind::kBigint};
    for (std::size_t i = 0; i < list.items.size(); ++i)
        parameters.suggest(list.items[i],
                           i == 2 && type.isTemporal() ? preciseType(TypeKind::kInterval) : type);
}

Graph::Copies addUnnest(Graph& graph, Node* rows, Scalar array, ColumnId element, Expansion how)
{
    UnnestNode unnest{std::move(array), how.keepsEmpty, {element}};
    Scalar number;
    if (how.numbers)
        number = graph.column(
            unnest.added.emplace_back(graph.addColumn({"ordinality", {TypeKind::kBigint}})));
    return {graph.add(std::move(unnest), {rows}, how.at), number};
}

bool mayHaveSeveralParts(const Scalar& array)
{
    if (!isCall(array, "$series")) return false;
    const Result<Scalar> starts = makeCall("$series_starts", array.arguments);
    return !starts.ok() || !isLiteral(*starts) || starts->text.find(',') != std::string::npos;
}

// No step holds all values of a series at once, so a query can be interrupted between its parts.
Result<Graph::Copies> expandSeries(Graph& graph, Node* rows, const RowCall& call, Expansion how)
{
    Scalars arguments = call.array.arguments;
    const ColumnId start = graph.addColumn({"series_start", kPlainJson});
    const Graph::Copies parts =
        addUnnest(graph, rows, seriesCall("$series_starts", arguments), start, how);
    FS_TRY(arguments[0], makeCast(graph.column(start), arguments[0].type));
    Graph::Copies values = addUnnest(
        graph, parts.node, seriesCall("$series_part", std::move(arguments)), call.element, how);
    if (!how.numbers) return values;
    FS_TRY(Scalar before, callAt(how.at, "-", {parts.number, countLiteral(1)}));
    FS_TRY(before, callAt(how.at, "*", {before, countLiteral(kSeriesPartValues)}));
    FS_TRY(values.number, callAt(how.at, "+", {before, values.number}));
    return values;
}

}  // namespace

std::vector<std::string> rowFunctionNames()
{
    std::vector<std::string> names{
        "unnest",          "generate_series",       "generate_subscripts",
        "regexp_matches",  "regexp_split_to_table", "string_to_table",
        "jsonb_path_query"};
    for (const std::string type : {"json_", "jsonb_"})
        for (const char* name : {"array_elements", "array_elements_text", "each", "each_text",
                                 "object_keys", "to_record", "to_recordset"})
            names.push_back(type + name);
    return names;
}

bool isRowFunction(const std::string& name)
{
    static const std::vector<std::string> kRowFunctions = rowFunctionNames();
    // Drivers call this one to list the columns of a key.
    return name == "information_schema._pg_expandarray"
           || std::ranges::count(kRowFunctions, name) > 0;
}

Error misplacedRowCall(const Syntax& call)
{
    return invalidAt(
        call.at,
        calledName(call)
            + "() returns rows, and is not allowed here: call it in FROM or in the select list");
}

Result<RowCalls> bindRowCalls(const Syntax& call, const Syntax& declared, ExpressionBinder& binder,
                              Catalog& catalog)
{
    const std::string name = calledName(call);
    // UNNEST is a keyword in FROM, which a declared function does not replace.
    if (!isRowFunction(name) || (name != "unnest" && catalog.functions.contains(name))) {
        FS_TRY(Scalar value, binder.bind(call));
        return RowCalls{
            RowCallBinder(call, catalog)
                .single({Scalar::Kind::kLiteral, kPlainJson, 0, "[0]"}, std::move(value))};
    }
    for (const char* clause : {"over", "agg_star", "agg_distinct", "agg_filter", "agg_order"})
        if (call.has(clause))
            return invalidAt(
                call.at,
                name + "() is not an aggregate: remove OVER, FILTER, ORDER BY, DISTINCT or *");
    FS_TRY(Scalars arguments, binder.bindAll(call["args"]));
    if (catalog.parameters != nullptr && name == "generate_series") {
        suggestSeriesTypes(call["args"], arguments, *catalog.parameters);
        FS_TRY(arguments, binder.bindAll(call["args"]));
    }
    RowCalls calls;
    for (; name == "unnest" && arguments.size() > 1; arguments.erase(arguments.begin())) {
        FS_TRY(calls.emplace_back(), RowCallBinder(call, catalog).bind({arguments[0]}, declared));
    }
    FS_TRY(calls.emplace_back(), RowCallBinder(call, catalog).bind(std::move(arguments), declared));
    return calls;
}

Result<Graph::Copies> expandRowCalls(Graph& graph, Node* rows, const RowCalls& calls, Expansion how)
{
    if (calls.size() == 1 && mayHaveSeveralParts(calls[0].array))
        return expandSeries(graph, rows, calls[0], how);
    if (calls.size() == 1) return addUnnest(graph, rows, calls[0].array, calls[0].element, how);
    const ColumnId tuple = graph.addColumn({"elements", kPlainJson});
    Scalars arrays;
    Definitions elements;
    for (const RowCall& call : calls) {
        arrays.push_back(call.array);
        FS_TRY(
            elements[call.element],
            callAt(how.at, "element_at", {graph.column(tuple), countLiteral(std::ssize(arrays))}));
    }
    Graph::Copies copies =
        addUnnest(graph, rows, seriesCall("$zip", std::move(arrays)), tuple, how);
    copies.node = graph.extend(copies.node, std::move(elements));
    return copies;
}

}  // namespace foreshard::sql::planner
