#include "engine/query/sql/binding/bind_expression.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/bind_nested.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/bind_type.h"
#include "engine/query/sql/binding/parameter_types.h"
#include "engine/query/sql/functions/array_query.h"
#include "engine/query/sql/functions/composed_functions.h"
#include "engine/query/sql/functions/derived_aggregates.h"
#include "engine/query/sql/functions/row_functions.h"
#include "engine/query/sql/functions/row_values.h"
#include "engine/query/sql/job_zone.h"
#include "engine/query/sql/planning/follow_clock.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

Result<Scalar> negatedIf(bool negates, TextPosition at, Result<Scalar> test)
{
    if (!negates || !test.ok()) return test;
    return callAt(at, "not", {std::move(test).value()});
}

Result<Scalar> betweenOf(const Catalog& catalog, TextPosition at, const Scalars& operands)
{
    FS_TRY(const Scalar low, bindCall(catalog, at, ">=", {operands[0], operands[1]}));
    FS_TRY(const Scalar high, bindCall(catalog, at, "<=", {operands[0], operands[2]}));
    return callAt(at, "and", {low, high});
}

bool hasSameParts(const Syntax& one, const Syntax& other)
{
    return std::ranges::equal(one.items, other.items, [](const Syntax& a, const Syntax& b) {
        return a.type == b.type && a.field == b.field && a.text == b.text && hasSameParts(a, b);
    });
}

bool isWrittenInterval(const Syntax& node)
{
    return node.type == "TypeCast" && node["arg"].has("sval") && !node["typeName"].has("typmods")
           && !node["typeName"].has("arrayBounds")
           && sameName(node["typeName"]["names"].items.back().text, "interval");
}

Error expressionTooLarge(TextPosition at)
{
    return tooLargeAt(at, "the expression", kExpressionTermsMax, "terms");
}

}  // namespace

std::vector<std::string> allFunctionNames()
{
    std::vector<std::string> names = functionNames();
    for (const auto list :
         {aggregateNames, composedFunctionNames, derivedAggregateNames, rowFunctionNames})
        std::ranges::move(list(), std::back_inserter(names));
    names.insert(names.end(), {"lead", "proctime", "now", "current_watermark"});
    return names;
}

Error unknownFunction(TextPosition at, const std::string& name)
{
    const std::string stem = name.substr(0, name.find('_'));
    const std::string near = nearestName(name, allFunctionNames());
    std::string advice =
        near.empty() ? "see docs/reference/sql/functions.md" : "did you mean '" + near + "'?";
    if (stem == "tumble" || stem == "hop" || stem == "session")
        advice = "write GROUP BY " + stem + "(column, INTERVAL ...), and select " + stem
                 + "_start() or " + stem + "_end() with the same arguments";
    return withState(SqlState::kUndefinedFunction,
                     refusedAt(at, "the function '" + name + "'", advice));
}

Result<Scalar> callAt(TextPosition at, const std::string& name, Scalars arguments)
{
    Result<Scalar> call = makeCall(name, std::move(arguments));
    if (!call.ok() && call.error().code == Errc::kNotFound) return unknownFunction(at, name);
    return located(at, std::move(call));
}

Result<Scalar> chooseByNumber(TextPosition at, const Scalar& number, const Scalars& values)
{
    Scalars arguments;
    for (std::int64_t i = 1; const Scalar& value : values) {
        if (&value != &values.back()) {
            FS_TRY(arguments.emplace_back(),
                   callAt(at, "=", {number, literalOf(TypeKind::kBigint, i++)}));
        }
        arguments.push_back(value);
    }
    return arguments.size() == 1 ? arguments[0] : callAt(at, "case", std::move(arguments));
}

Result<Scalar> ExpressionBinder::bind(const Syntax& node)
{
    if (ParameterTypes* const parameters = catalog_.parameters) {
        if (node.type == "ParamRef") return parameters->sampleOf(node);
        parameters->inferOperands(node, *this);
    }
    FS_TRY(Scalar value, bindNode(node));
    if (termCount(value) > kExpressionTermsMax) return expressionTooLarge(node.at);
    if (isConstantOf(value, TypeKind::kText)) value.type.isTypedText = !node.has("sval");
    return value;
}

Result<Scalars> ExpressionBinder::bindAll(const Syntax& list)
{
    Scalars values;
    for (const Syntax& item : list.items) {
        FS_TRY(values.emplace_back(), bind(item));
    }
    return values;
}

Result<Scalars> ExpressionBinder::bindRow(const Syntax& node)
{
    if (node.type == "RowExpr") return bindAll(node["args"]);
    FS_TRY(const Scalar value, bind(node));
    return Scalars{value};
}

Result<Scalar> ExpressionBinder::bindCondition(const Syntax& node)
{
    FS_TRY(Scalar value, bind(node));
    const TypeKind kind = value.type.kind;
    if (kind != TypeKind::kBoolean && kind != TypeKind::kNull && kind != TypeKind::kJson
        && !value.type.isLoose)
        return withState(SqlState::kDatatypeMismatch,
                         invalidAt(node.at, std::string("the condition is ") + nameOf(kind)
                                                + ", not BOOLEAN: compare it with a value"));
    return located(node.at, makeCast(std::move(value), {TypeKind::kBoolean}));
}

Result<std::int64_t> ExpressionBinder::bindCount(const Syntax& node)
{
    FS_TRY(const Scalar value, bind(node));
    if (isConstantOf(value, TypeKind::kBigint) && value.cell >= 0 && value.cell <= INT32_MAX)
        return value.cell;
    return invalidAt(node.at,
                     "this is not a number of rows: write a constant from 0 to 2147483647");
}

Result<std::int64_t> ExpressionBinder::bindSpan(const Syntax& node)
{
    FS_TRY(Scalar value, bind(node));
    if (isConstantOf(value, TypeKind::kText)) {
        if (const auto ms = parseSpanMs(value.text)) return *ms;
        FS_TRY(value, located(node.at, makeCast(value, {TypeKind::kInterval})));
    }
    const std::int64_t ms = millisOfCell(value.cell, value.type);
    if (isConstantOf(value, TypeKind::kInterval) && std::abs(ms) <= kSpanMaxMs) return ms;
    return invalidAt(node.at,
                     "this is not a constant interval of at most 100 years: write INTERVAL '10' "
                     "SECOND, for example");
}

Result<Scalar> ExpressionBinder::callOn(const std::string& name, const Syntax& list,
                                        TextPosition at)
{
    FS_TRY(Scalars arguments, bindAll(list));
    return bindCall(catalog_, at, name, std::move(arguments));
}

Result<Scalar> ExpressionBinder::bindNode(const Syntax& node)
{
    const std::string& type = node.type;
    if (type == "A_Const") return bindLiteral(node);
    if (type == "ColumnRef") return bindColumn(node);
    if (type == "A_Expr") return bindOperator(node);
    if (type == "FuncCall") return bindFunction(node);
    if (type == "CaseExpr") return bindCase(node);
    if (type == "A_Indirection") return bindPath(catalog_, node, *this);
    if (type == "NullTest" || type == "BooleanTest") return bindTest(node);
    if (type == "CoalesceExpr") return callOn("coalesce", node["args"], node.at);
    if (type == "A_ArrayExpr") {
        FS_TRY(Scalars elements, bindAll(node["elements"]));
        return bindArray(catalog_, node.at, std::move(elements));
    }
    if (type == "MinMaxExpr")
        return callOn(node["op"].text == "IS_LEAST" ? "least" : "greatest", node["args"], node.at);
    if (type == "BoolExpr") {
        const std::string& name = node["boolop"].text;
        return callOn(lowerCase(name.substr(0, name.find('_'))), node["args"], node.at);
    }
    if (type == "TypeCast") {
        FS_TRY(Scalar value, bind(node["arg"]));
        Result<Scalar> cast = bindConversion(catalog_, value, node["typeName"]);
        // A constant is converted while the query is planned.
        if (!cast.ok() && node.text == kTryCall && value.kind == Scalar::Kind::kLiteral
            && value.type.isString())
            return bindConversion(catalog_, Scalar{}, node["typeName"]);
        if (cast.ok() && node.text == kTryCall && catalog_.onError != OnError::kSkip
            && cast->kind == Scalar::Kind::kCall)
            return Scalar{Scalar::Kind::kCall, cast->type, kNullCell, node.text, {*cast}};
        if (cast.ok() || !isWrittenInterval(node)) return cast;
        Result<Scalar> span =
            makeCast(std::move(value), foreignType(ForeignKind::kCalendarInterval));
        return span.ok() ? span : cast;
    }
    if (type == "SQLValueFunction") return bindNow(node);
    if (type == "SubLink") return bindSubquery(node);
    if (type == "GroupingFunc" && onCall_) return onCall_(node);
    if (type == "GroupingFunc")
        return invalidAt(node.at,
                         "GROUPING() is not allowed here: use it in the select list or in HAVING");
    if (type == "RowExpr") return bindRowValue(catalog_, node, *this);
    return refusedAt(node.at, "this expression", "see docs/reference/sql/functions.md");
}

Result<Scalar> ExpressionBinder::bindColumn(const Syntax& node)
{
    const bool hasStar = node["fields"].items.back().type == "A_Star";
    const std::vector<std::string> parts = node["fields"].texts();
    std::vector<const Relation*> scopes{&rows_};
    scopes.insert(scopes.end(), catalog_.outerRows.rbegin(), catalog_.outerRows.rend());
    for (const Relation* const scope : scopes) {
        if (hasStar) break;
        const bool qualified = parts.size() > 1 && scope->hasTable(parts[0]);
        std::size_t next = qualified ? 1 : 0;
        FS_TRY(const auto id, scope->find(qualified ? parts[0] : "", parts[next], node.at));
        if (!id && qualified) return scope->missing(parts[0], parts[1], node.at);
        if (!id) continue;
        Scalar value = catalog_.graph.column(*id);
        if (!qualified && parts.size() > 1 && value.type.kind != TypeKind::kJson) continue;
        while (++next < parts.size()) {
            FS_TRY(value, bindMember(catalog_, node.at, value, parts[next]));
        }
        return value;
    }
    for (const Relation* const scope : scopes)
        if (parts.size() == (hasStar ? 2 : 1) && scope->hasTable(parts[0]))
            return bindWholeRow(catalog_, node.at, *scope, parts[0]);
    if (hasStar) return invalidAt(node.at, "* is not a value: name a column");
    return rows_.missing(parts.size() > 1 ? parts[0] : "", parts.back(), node.at);
}

Result<Scalar> ExpressionBinder::bindOperand(const Syntax& node, const std::string& symbol)
{
    // Months have no fixed length, so + and - take them as text.
    Result<Scalar> value = bind(node);
    const bool hasNoLength = !value.ok() || hasMonths(value->type);
    return hasNoLength && isWrittenInterval(node) && (symbol == "+" || symbol == "-")
               ? bindLiteral(node["arg"])
               : value;
}

Result<Scalar> ExpressionBinder::bindOperator(const Syntax& node)
{
    const std::string& kind = node["kind"].text;
    const std::string& symbol = node["name"].items.back().text;
    const TextPosition at = node.at;
    if (comparesRows(node)) return bindRowComparison(catalog_, node, *this);
    FS_TRY(Scalars operands, bindAll(node["rexpr"]["items"]));
    for (const char* side : {"rexpr", "lexpr"}) {
        if (!node.has(side) || node[side].type == "List") continue;
        FS_TRY(Scalar operand, bindOperand(node[side], symbol));
        operands.insert(operands.begin(), std::move(operand));
    }
    const auto call = [&](const std::string& name) {
        return bindCall(catalog_, at, name, operands);
    };
    if (operands.size() == 1 && symbol == "+") return operands[0];
    if (operands.size() == 1 && symbol == "-") return call("negate");
    if (kind == "AEXPR_OP" || kind == "AEXPR_SIMILAR" || kind.ends_with("LIKE"))
        return call(symbol);
    if (kind == "AEXPR_NULLIF") return call("nullif");
    if (kind == "AEXPR_IN") return negatedIf(symbol != "=", at, call("in"));
    const bool negates = kind.starts_with("AEXPR_NOT_");
    if (kind.ends_with("DISTINCT")) return negatedIf(negates, at, call("is_distinct"));
    if (kind.ends_with("BETWEEN")) return negatedIf(negates, at, betweenOf(catalog_, at, operands));
    if (kind.ends_with("_SYM"))
        return negatedIf(
            negates, at,
            formula("or", {betweenOf(catalog_, at, operands),
                           betweenOf(catalog_, at, {operands[0], operands[2], operands[1]})}));
    return bindQuantifier(catalog_, node, operands[0], operands[1]);
}

Result<Scalar> ExpressionBinder::bindTest(const Syntax& node)
{
    if (node.type == "NullTest" && node["arg"].type == "RowExpr") return bindRowTest(node, *this);
    const std::string test = node["nulltesttype"].text + node["booltesttype"].text;
    const bool ofNull = test.ends_with("NULL") || test.ends_with("UNKNOWN");
    FS_TRY(const Scalar value, negatedIf(test.ends_with("FALSE"), node.at, bind(node["arg"])));
    return negatedIf(test.starts_with("IS_NOT_"), node.at,
                     callAt(node.at, ofNull ? "is_null" : "is_true", {value}));
}

Result<Scalar> ExpressionBinder::bindCase(const Syntax& node)
{
    const bool compares = node.has("arg");
    FS_TRY(const Scalar subject, compares ? bind(node["arg"]) : Scalar{});
    if (termCount(subject) * node["args"].items.size() > kExpressionTermsMax)
        return expressionTooLarge(node.at);
    Scalars arguments;
    for (const Syntax& when : node["args"].items) {
        FS_TRY(const Scalar test, compares ? bind(when["expr"]) : bindCondition(when["expr"]));
        FS_TRY(arguments.emplace_back(),
               compares ? bindCall(catalog_, when.at, "=", {subject, test}) : test);
        FS_TRY(arguments.emplace_back(), bind(when["result"]));
    }
    FS_TRY(arguments.emplace_back(), node.has("defresult") ? bind(node["defresult"]) : Scalar{});
    return bindCall(catalog_, node.at, "case", std::move(arguments));
}

Result<Scalar> ExpressionBinder::bindFunction(const Syntax& node)
{
    const std::string name = calledName(node);
    const auto declared = catalog_.functions.find(name);
    const bool isDeclared = declared != catalog_.functions.end();
    // The parser has refused the other names with a $.
    if (name.starts_with('$') ? reductionOf(name) && !catalog_.options.allowsFlagSums
                              : !isDeclared && isInternalFunction(name))
        return unknownFunction(node.at, name);
    if (!isDeclared && isWindowBoundCall(name) && onCall_) return onCall_(node);
    if (!isDeclared && isRowFunction(name)) return onCall_ ? onCall_(node) : misplacedRowCall(node);
    if (!isDeclared && (reductionOf(name) || name == "lead" || isDerivedAggregate(name))) {
        if (onCall_) return onCall_(node);
        return withState(
            SqlState::kGroupingError,
            invalidAt(node.at, name + "() is not allowed here: compute it in a subquery"
                                   + (node.has("over") ? "" : ", or filter groups with HAVING")));
    }
    if (node.has("over") || node.has("agg_star") || node.has("agg_distinct")
        || node.has("agg_filter") || node.has("agg_order")) {
        if (!isDeclared && nearestName(name, functionNames()) != name)
            return unknownFunction(node.at, name);
        return invalidAt(
            node.at, name + "() is not an aggregate: remove OVER, FILTER, ORDER BY, DISTINCT or *");
    }
    if (isDeclared) {
        FS_TRY(Scalars arguments, bindAll(node["args"]));
        return declared->second->call(std::move(arguments), node.at, catalog_);
    }
    if (name == "now" && !node.has("args")) return bindNow(node);
    if (name == "current_watermark") return bindWatermark(node);
    return name == "proctime" ? bindArrival(node) : callOn(name, node["args"], node.at);
}

Result<Scalar> ExpressionBinder::bindSubquery(const Syntax& node)
{
    using enum Subquery::Kind;
    const std::string& type = node["subLinkType"].text;
    const bool isArray = type == "ARRAY_SUBLINK";
    if (subqueries_ == nullptr)
        return refusedAt(node.at, "a subquery in this place", "select it in a subquery of FROM");
    for (const Subquery& earlier : *subqueries_)
        if (hasSameParts(*earlier.syntax, node)) return earlier.value;
    Subquery subquery{.kind = isArray || type == "EXPR_SUBLINK" ? kValue
                              : type == "EXISTS_SUBLINK"        ? kExists
                              : type == "ANY_SUBLINK"           ? kAny
                                                                : kAll,
                      .symbol = node.has("operName") ? node["operName"].items.back().text : "=",
                      .at = node.at,
                      .syntax = &node};
    if (node.has("testexpr")) {
        FS_TRY(subquery.operands, bindRow(node["testexpr"]));
    }
    FS_TRY(subquery.rows, bindCorrelated(rows_, catalog_, [&] {
               if (isArray) return bindArrayQuery(node["subselect"], catalog_);
               return bindQuery(node["subselect"], catalog_, subquery.kind != kValue);
           }));
    const std::size_t width = subquery.kind == kValue ? 1 : subquery.operands.size();
    if (subquery.kind != kExists && subquery.rows.columns.size() != width)
        return invalidAt(node.at, "the subquery has " + std::to_string(subquery.rows.columns.size())
                                      + " columns: select " + std::to_string(width));
    if (catalog_.parameters != nullptr && subquery.operands.size() == 1)
        catalog_.parameters->suggest(node["testexpr"],
                                     catalog_.graph.field(subquery.rows.columns[0].id).type);
    FS_TRY_STATUS(checkComparedTypes(catalog_, subquery));
    return addSubquery(std::move(subquery), *subqueries_, catalog_.graph);
}

Result<Scalar> ExpressionBinder::bindArrival(const Syntax& node)
{
    if (node.has("args")) return invalidAt(node.at, "proctime() takes no argument: remove it");
    if (rows_.node == nullptr)
        return refusedAt(node.at, "proctime() in this place", "select it in a subquery");
    Graph& graph = catalog_.graph;
    if (!rows_.arrival) {
        rows_.arrival = graph.addColumn({"proctime", {TypeKind::kTimestamp}});
        rows_.node = graph.add(ArrivalNode{*rows_.arrival}, {rows_.node}, node.at);
        catalog_.arrivals.insert(*rows_.arrival);
    }
    return graph.column(*rows_.arrival);
}

Result<Scalar> ExpressionBinder::bindNow(const Syntax& node)
{
    const std::string& name = node["op"].text;
    if (!name.empty() && name.find("TIME") == std::string::npos && !name.ends_with("DATE"))
        return refusedAt(node.at, name.substr(name.find('_') + 1), "write the value");
    const bool isArrival = !usesClock_ && !catalog_.isPostgres() && rows_.node != nullptr;
    FS_TRY(Scalar now, isArrival ? bindArrival(node) : currentTime());
    DataType type = preciseType(name.ends_with("DATE") ? TypeKind::kDate : TypeKind::kTime);
    if (name.empty() || name.find("TIMESTAMP") != std::string::npos) {
        if (name.find("LOCAL") == std::string::npos) return now;
        type = {TypeKind::kTimestamp, 0, TypeForm::kLocal};
    }
    FS_TRY(now, located(node.at, operandInZone(std::move(now), type, catalog_.timeZone)));
    return located(node.at, makeCast(std::move(now), type));
}

Result<Scalar> ExpressionBinder::bindWatermark(const Syntax& node)
{
    FS_TRY(const Scalars arguments, bindAll(node["args"]));
    if (arguments.size() != 1 || !isColumn(arguments[0]) || rows_.node == nullptr
        || !rows_.node->columns.contains(idOf(arguments[0])))
        return invalidAt(node.at,
                         "current_watermark() has the wrong arguments: pass the column of "
                         "WATERMARK FOR, in WHERE or in the select list");
    Graph& graph = catalog_.graph;
    const auto [known, isNew] = rows_.watermarks.try_emplace(idOf(arguments[0]));
    if (isNew) {
        known->second = graph.addColumn(
            {"current_watermark", {TypeKind::kTimestamp, 0, arguments[0].type.form}});
        rows_.node = graph.add(WatermarkNode{known->first, known->second}, {rows_.node}, node.at);
    }
    return graph.column(known->second);
}

}  // namespace foreshard::sql::planner
