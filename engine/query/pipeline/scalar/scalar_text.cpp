#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

constexpr int kTightestBinding = 9;

struct OperatorSyntax {
    std::string_view function;
    int binding;  // a higher one binds more tightly
    std::string_view infix;
    std::string_view prefix = {};
    std::string_view suffix = {};
};

OperatorSyntax syntaxOf(const Scalar& scalar)
{
    static constexpr OperatorSyntax kOperators[] = {{"or", 1, "OR"},
                                                    {"and", 2, "AND"},
                                                    {"not", 3, {}, "NOT "},
                                                    {"is_null", 4, {}, {}, " IS NULL"},
                                                    {"is_true", 4, {}, {}, " IS TRUE"},
                                                    {"is_distinct", 4, "IS DISTINCT FROM"},
                                                    {"like", 4, "LIKE"},
                                                    {"ilike", 4, "ILIKE"},
                                                    {"in", 4, "IN"},
                                                    {"=", 4, "="},
                                                    {"<>", 4, "<>"},
                                                    {"<", 4, "<"},
                                                    {"<=", 4, "<="},
                                                    {">", 4, ">"},
                                                    {">=", 4, ">="},
                                                    {"+", 6, "+"},
                                                    {"-", 6, "-"},
                                                    {"*", 7, "*"},
                                                    {"/", 7, "/"},
                                                    {"%", 7, "%"},
                                                    {"^", 8, "^"},
                                                    {"negate", 8, {}, "-"}};
    const std::string& name = scalar.text;
    if (scalar.kind != Scalar::Kind::kCall) return {name, kTightestBinding, {}};
    for (const OperatorSyntax& syntax : kOperators)
        if (syntax.function == name) return syntax;
    const bool isFunction = (name[0] >= 'a' && name[0] <= 'z') || name.starts_with("$pg_");
    return {name, isFunction ? kTightestBinding : 5, name};
}

std::string literalSql(const Scalar& literal)
{
    if (literal.cell == kNullCell) return "NULL";
    std::string text;
    if (literal.type.isString()) {
        for (const char c : printable(literal.text))
            text.append(c == '\'' ? 2 : 1, c);
        return "'" + text + "'";
    }
    const BytesView stored = literal.text;
    appendValueText(text, {literal.type, &literal.cell, &stored}, 0);
    if (literal.type.isNumber() || literal.type.kind == TypeKind::kBoolean) return text;
    return typeText(literal.type) + " '" + text + "'";
}

std::string listSql(const Scalar& call, std::size_t first, const Fields& columns)
{
    std::string text = "(";
    for (std::size_t i = first; i < call.arguments.size(); ++i)
        text.append(i == first ? "" : ", ").append(scalarText(call.arguments[i], columns));
    return text + ")";
}

std::string caseSql(const Scalar& call, const Fields& columns)
{
    std::string text = "CASE";
    for (std::size_t i = 0; i < call.arguments.size(); ++i) {
        text += i % 2 == 1 ? " THEN " : i + 1 < call.arguments.size() ? " WHEN " : " ELSE ";
        text += scalarText(call.arguments[i], columns);
    }
    return text + " END";
}

std::string operatorSql(const Scalar& call, const Fields& columns)
{
    const OperatorSyntax syntax = syntaxOf(call);
    std::string text(syntax.prefix);
    for (std::size_t i = 0; i < call.arguments.size(); ++i) {
        const Scalar& argument = call.arguments[i];
        if (i > 0) text.append(" ").append(syntax.infix).append(" ");
        if (i > 0 && call.text == "in") return text + listSql(call, 1, columns);
        const int inner = syntaxOf(argument).binding;
        const bool chains = i == 0 && syntax.prefix.empty() && call.type == argument.type;
        const bool bare = inner > syntax.binding || (inner == syntax.binding && chains);
        text.append(bare ? "" : "(").append(scalarText(argument, columns)).append(bare ? "" : ")");
    }
    return text.append(syntax.suffix);
}

}  // namespace

std::string scalarText(const Scalar& scalar, const Fields& columns)
{
    if (scalar.kind == Scalar::Kind::kLiteral) return literalSql(scalar);
    if (scalar.kind == Scalar::Kind::kColumn) {
        const auto position = static_cast<std::size_t>(scalar.cell);
        return position < columns.size() ? columns[position].name
                                         : "$" + std::to_string(position + 1);
    }
    if (scalar.text == "case") return caseSql(scalar, columns);
    if (scalar.text == "$element" || scalar.text == "$operand") return scalar.text;
    if (scalar.text == "cast" || scalar.text == "$cast_elements" || scalar.text == "$pg_input")
        return "CAST(" + scalarText(scalar.arguments[0], columns) + " AS " + typeText(scalar.type)
               + ")";
    if (syntaxOf(scalar).binding < kTightestBinding) return operatorSql(scalar, columns);
    return scalar.text + listSql(scalar, 0, columns);
}

}  // namespace foreshard::sql
