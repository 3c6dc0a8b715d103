#include "engine/query/sql/functions/row_values.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/parameter_types.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

Result<Scalar> objectOf(const Catalog& catalog, TextPosition at,
                        const std::vector<std::string>& names, const Scalars& values)
{
    Scalars arguments;
    for (std::size_t i = 0; i < names.size(); ++i)
        arguments.insert(arguments.end(), {textLiteral(names[i]), values[i]});
    return bindCall(catalog, at, catalog.isPostgres() ? kBuildCompactObject : "json_build_object",
                    std::move(arguments));
}

Result<DataType> rowTypeOf(TextPosition at, const std::vector<std::string>& names,
                           const Scalars& values)
{
    Fields members;
    for (std::size_t i = 0; i < names.size(); ++i) {
        DataType type = declaredTypeOf(values[i].type);
        if (depthOf(type) + 2 >= TypeDetail::kDepthMax)
            return tooLargeAt(at, "the row", TypeDetail::kDepthMax - 2, "levels");
        if (type.kind == TypeKind::kNull) type = {TypeKind::kText};
        members.push_back({names[i],
                           {.kind = type.kind,
                            .scale = type.scale,
                            .form = type.form,
                            .modifier = type.modifier,
                            .detail = type.detail}});
    }
    return members.empty() ? DataType{TypeKind::kJson} : rowOf(std::move(members));
}

Result<Scalar> joinedTests(TextPosition at, const char* connective, Scalars tests)
{
    return tests.size() == 1 ? tests[0] : callAt(at, connective, std::move(tests));
}

// Whether all values are NULL, or none is.
Result<Scalar> testNulls(TextPosition at, Scalars values, bool areNull)
{
    if (values.empty()) return literalOf(TypeKind::kBoolean, 1);
    for (Scalar& value : values) {
        FS_TRY(value, callAt(at, "is_null", {value}));
        FS_TRY(value, areNull ? value : callAt(at, "not", {value}));
    }
    return joinedTests(at, "and", std::move(values));
}

// In an order, the first parts that are not equal decide.
Result<Scalar> compareParts(const Catalog& catalog, TextPosition at, const std::string& symbol,
                            const Scalars& left, const Scalars& right)
{
    const auto compare = [&](const std::string& name, std::size_t i) {
        return bindCall(catalog, at, name, {left[i], right[i]});
    };
    if (isListedIn(" = <> is_distinct ", symbol)) {
        Scalars tests;
        for (std::size_t i = 0; i < left.size(); ++i) {
            FS_TRY(tests.emplace_back(), compare(symbol, i));
        }
        return joinedTests(at, symbol == "=" ? "and" : "or", std::move(tests));
    }
    if (!isListedIn(" < <= > >= ", symbol))
        return refusedAt(at, "the operator " + symbol + " on rows", "apply it to their columns");
    Scalars choices;
    for (std::size_t i = 0; i + 1 < left.size(); ++i) {
        FS_TRY(const Scalar isEqual, compare("=", i));
        FS_TRY(const Scalar continues, callAt(at, "is_true", {isEqual}));
        FS_TRY(choices.emplace_back(), callAt(at, "not", {continues}));
        FS_TRY(choices.emplace_back(), compare(symbol, i));
    }
    FS_TRY(choices.emplace_back(), compare(symbol, left.size() - 1));
    return joinedTests(at, "case", std::move(choices));
}

Result<Scalar> compareWrittenRows(const Catalog& catalog, const std::string& symbol,
                                  const Syntax& first, const Syntax& second,
                                  ExpressionBinder& binder)
{
    FS_TRY(const Scalars left, binder.bindRow(first));
    FS_TRY(const Scalars right, binder.bindRow(second));
    if (left.size() != right.size() || left.empty())
        return invalidAt(second.at, "the rows have " + std::to_string(left.size()) + " and "
                                        + std::to_string(right.size())
                                        + " values: give both the same number, at least one");
    for (std::size_t i = 0; catalog.parameters != nullptr && i < left.size(); ++i) {
        catalog.parameters->suggest(first["args"].items[i], right[i].type);
        catalog.parameters->suggest(second["args"].items[i], left[i].type);
    }
    return compareParts(catalog, first.at, symbol, left, right);
}

}  // namespace

Result<Scalar> makeRow(const Catalog& catalog, TextPosition at,
                       const std::vector<std::string>& names, const Scalars& values)
{
    FS_TRY(const DataType type, rowTypeOf(at, names, values));
    FS_TRY(Scalar object, objectOf(catalog, at, names, values));
    return makeCast(std::move(object), type);
}

Result<Scalar> bindRowValue(const Catalog& catalog, const Syntax& node, ExpressionBinder& binder)
{
    FS_TRY(const Scalars values, binder.bindRow(node));
    std::vector<std::string> names;
    while (names.size() < values.size())
        names.push_back("f" + std::to_string(names.size() + 1));
    return makeRow(catalog, node.at, names, values);
}

// The result's type lacks the names, because the process would keep them until it ends. Sinks need
// the names of members, so in a job the result is plain JSON.
Result<Scalar> bindWholeRow(const Catalog& catalog, TextPosition at, const Relation& rows,
                            const std::string& table)
{
    std::vector<std::string> names;
    Scalars values;
    bool isOptional = false;
    for (const NamedColumn& column : rows.columns) {
        if (column.hidden || !sameName(column.table, table)) continue;
        if (column.isWholeRow) return catalog.graph.column(column.id);
        names.push_back(column.name);
        values.push_back(catalog.graph.column(column.id));
        isOptional = column.isOptional;
    }
    FS_TRY(Scalar object, objectOf(catalog, at, names, values));
    if (catalog.isPostgres() && catalog.isOfClient()) {
        FS_TRY(const DataType type, rowTypeOf(at, std::vector<std::string>(names.size()), values));
        FS_TRY(object, makeCast(std::move(object), type));
    }
    if (!isOptional) return object;
    FS_TRY(const Scalar isMissing, testNulls(at, values, true));
    return callAt(at, "case", {isMissing, Scalar{}, std::move(object)});
}

bool comparesRows(const Syntax& node)
{
    const auto isRow = [](const Syntax& one) { return one.type == "RowExpr"; };
    const Syntax& right = node["rexpr"];
    return isRow(node["lexpr"])
           && (right.type == "List" ? std::ranges::all_of(right["items"].items, isRow)
                                    : isRow(right));
}

Result<Scalar> bindRowComparison(const Catalog& catalog, const Syntax& node,
                                 ExpressionBinder& binder)
{
    const std::string& kind = node["kind"].text;
    const std::string& symbol = node["name"].items.back().text;
    const std::vector<Syntax>& list = node["rexpr"]["items"].items;
    const auto compare = [&](const std::string& name, const Syntax& other) {
        return compareWrittenRows(catalog, name, node["lexpr"], other, binder);
    };
    if (kind == "AEXPR_OP") return compare(symbol, node["rexpr"]);
    Scalars tests;
    if (kind.ends_with("DISTINCT")) {
        FS_TRY(tests.emplace_back(), compare("is_distinct", node["rexpr"]));
    } else if (kind != "AEXPR_IN" && !kind.ends_with("BETWEEN")) {
        return refusedAt(node.at, "this operator on rows", "apply it to their columns");
    }
    for (const Syntax& other : list) {
        FS_TRY(tests.emplace_back(), compare(kind == "AEXPR_IN" ? "="
                                             : tests.empty()    ? ">="
                                                                : "<=",
                                             other));
    }
    FS_TRY(Scalar test, joinedTests(node.at, kind == "AEXPR_IN" ? "or" : "and", std::move(tests)));
    const bool negates = kind.starts_with("AEXPR_NOT_") || (kind == "AEXPR_IN" && symbol != "=");
    return negates ? callAt(node.at, "not", {std::move(test)}) : test;
}

Result<Scalar> bindRowTest(const Syntax& node, ExpressionBinder& binder)
{
    FS_TRY(Scalars values, binder.bindRow(node["arg"]));
    return testNulls(node.at, std::move(values), node["nulltesttype"].text == "IS_NULL");
}

}  // namespace foreshard::sql::planner
