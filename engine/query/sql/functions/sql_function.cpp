#include "engine/query/sql/functions/sql_function.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_type.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// Also keeps nested calls within the depth that a stored plan may have.
constexpr std::size_t kCallTermsMax = 1000;

// The expression of AS 'SELECT ...'.
Result<Syntax> parseBody(const Syntax& text)
{
    std::vector<Tokens> statements;
    const Error unusable = refusedAt(text.at, "this function body",
                                     "write RETURN expression, or AS 'SELECT expression'");
    if (const Status split = splitStatements(text.text, statements); !split.ok())
        return located(text.at, split.error().during("the function body"));
    if (statements.size() != 1) return unusable;
    for (Token& token : statements[0])
        token.at = text.at;
    FS_TRY(const Syntax select, parseStatement(std::move(statements[0]), text.dialect));
    const auto isPlain = [](const Syntax& part) {
        return part.field == "targetList" || part.field == "op" || part.field == "limitOption";
    };
    if (select["targetList"].items.size() != 1 || !std::ranges::all_of(select.items, isPlain))
        return unusable;
    return select["targetList"].items[0]["val"];
}

struct Definition {
    Syntax body;
    bool isStrict = false;
    bool isLua = false;  // the body is then a text
};

Result<Definition> definitionOf(const Syntax& statement, TextPosition at)
{
    Definition definition{statement["sql_body"]["returnval"]};
    const Syntax* text = nullptr;
    for (const Syntax& option : statement["options"].items) {
        // The option's first word.
        const std::string word = lowerCase(option["defname"].text);
        if (word == "language") definition.isLua = sameName(option["arg"].text, "lua");
        if (word == "language" && !definition.isLua && !sameName(option["arg"].text, "sql"))
            return refusedAt(option.at, "LANGUAGE " + upperCase(option["arg"].text),
                             "write the function as a SQL expression, or in Lua");
        if (word == "as") text = &option["arg"]["items"].items.front();
        if (word == "strict" || word == "returns") definition.isStrict = true;
        if (word == "set" || word == "window")
            return refusedAt(option.at, upperCase(word) + " on a function", "remove it");
    }
    if ((text == nullptr) == definition.body.type.empty())
        return invalidAt(at, "the function needs one body: write RETURN expression");
    if (definition.isLua && text == nullptr)
        return invalidAt(at, "the function has no Lua code: write AS $$ return ... $$");
    if (text != nullptr) {
        FS_TRY(definition.body, definition.isLua ? *text : parseBody(*text));
    }
    return definition;
}

// Lua has booleans, doubles and strings. Its result is cast to `result` afterwards.
Result<Scalar> luaCallOf(const std::string& name, const Fields& parameters, DataType result,
                         const std::string& code)
{
    const bool givesNumber = result.isNumber() || result.kind == TypeKind::kBoolean;
    Scalar call{Scalar::Kind::kCall,
                {givesNumber ? TypeKind::kDouble : TypeKind::kText},
                0,
                givesNumber ? "$lua_number" : "$lua_text",
                {textLiteral(name), {}}};
    std::vector<std::string> names;
    for (const Field& parameter : parameters) {
        const TypeKind kind = parameter.type.kind;
        const bool isKept = kind == TypeKind::kBoolean || kind == TypeKind::kBigint;
        const DataType passed{isKept                      ? kind
                              : parameter.type.isNumber() ? TypeKind::kDouble
                                                          : TypeKind::kText};
        FS_TRY(call.arguments.emplace_back(),
               makeCast(Scalar::column(names.size(), parameter.type), passed));
        names.push_back(parameter.name);
    }
    call.arguments[1] = textLiteral("function(" + listText(names) + ") " + code + "\nend");
    if (const auto compiled = Evaluator::compile(call); !compiled.ok()) {
        // The message begins with the call's name without its $, and a colon. The sandbox's advice
        // is for operators, which have state.
        std::string problem = compiled.error().message.substr(call.text.size() + 1);
        if (const std::size_t advice = problem.find(", which would be lost");
            advice != std::string::npos)
            problem.replace(advice, std::string::npos, ", but a function has none: make it local");
        return Error{compiled.error().code, problem};
    }
    if (result.kind != TypeKind::kBoolean) return call;
    return makeCall("<>", {std::move(call), literalOf(TypeKind::kDouble, 0)});
}

}  // namespace

Status SqlFunction::declare(const Syntax& statement, Catalog& catalog)
{
    SqlFunction function;
    function.name_ = calledName(statement);
    const TextPosition at = statement["funcname"].at;
    if (reductionOf(function.name_)
        || (catalog.functions.contains(function.name_) && !statement.has("replace")))
        return invalidAt(at, "the function '" + function.name_ + "' exists: choose another name");
    if (catalog.functions.size() == kNestedOperationsMax)
        return tooLargeAt(at, "the job", kNestedOperationsMax, "functions");
    FS_TRY(const Definition definition, definitionOf(statement, at));
    if (!statement.has("returnType"))
        return invalidAt(at, "the function has no result type: add RETURNS");
    Catalog scratch{.options = catalog.options,
                    .timeZone = catalog.timeZone,
                    .functions = catalog.functions,
                    .dialect = catalog.dialect};
    Relation parameters;
    Scalars nullTests;
    for (const Syntax& parameter : statement["parameters"].items) {
        FS_TRY(const DataType type, bindType(parameter["argType"]));
        const Field& field = function.parameters_.emplace_back(Field{parameter["name"].text, type});
        const ColumnId id = scratch.graph.addColumn(field);
        parameters.columns.push_back({field.name, id, function.name_});
        FS_TRY(nullTests.emplace_back(), callAt(at, "is_null", {scratch.graph.column(id)}));
    }
    FS_TRY(const DataType type, bindType(statement["returnType"]));
    FS_TRY(const Scalar body,
           definition.isLua ? located(
               at, luaCallOf(function.name_, function.parameters_, type, definition.body.text))
                            : ExpressionBinder(scratch, parameters).bind(definition.body));
    FS_TRY(function.body_, bindAssignment(catalog, definition.body.at, body, type));
    if (definition.isStrict && !nullTests.empty()) {
        FS_TRY(const Scalar hasNull, callAt(at, "or", std::move(nullTests)));
        FS_TRY(function.body_, callAt(at, "case", {hasNull, Scalar{.type = type}, function.body_}));
    }
    if (termCount(function.body_) > kCallTermsMax)
        return tooLargeAt(at, "the function", kCallTermsMax, "terms");
    catalog.functions[function.name_] = std::make_shared<SqlFunction>(function);
    return {};
}

Result<Scalar> SqlFunction::call(Scalars arguments, TextPosition at, const Catalog& catalog) const
{
    if (arguments.size() != parameters_.size())
        return withState(
            SqlState::kUndefinedFunction,
            invalidAt(at, name_ + "() has " + std::to_string(arguments.size())
                              + " arguments: give it " + std::to_string(parameters_.size())));
    const Error tooLarge = tooLargeAt(at, "the call with its body", kCallTermsMax, "terms");
    Definitions values;
    for (Scalar& argument : arguments) {
        const std::size_t i = values.size();
        const DataType type = parameters_[i].type;
        const bool isTextLiteral = isConstantOf(argument, TypeKind::kText);
        const std::optional<DataType> common = commonType(argument.type, type);
        const bool isDecimal = common && common->isExact() && type.kind == TypeKind::kDecimal;
        const bool isInterval = hasMonths(argument.type) && type.kind == TypeKind::kInterval;
        if (!isTextLiteral && !isDecimal && !isInterval && (!common || common->kind != type.kind))
            return withState(
                SqlState::kUndefinedFunction,
                invalidAt(at, "argument " + std::to_string(i + 1) + " of " + name_ + "() is "
                                  + typeText(argument.type) + ": cast it to " + typeText(type)));
        if (termCount(argument) > kCallTermsMax) return tooLarge;
        FS_TRY(values[i], bindAssignment(catalog, at, std::move(argument), type));
    }
    Scalar value = substituted(body_, values);
    if (termCount(value) > kCallTermsMax) return tooLarge;
    return value;
}

}  // namespace foreshard::sql::planner
