#include "app/pgwire/parameters.h"

#include "app/pgwire/values.h"
#include "engine/connectors/format/utf8.h"

#include <charconv>

namespace foreshard::pg {
namespace {

constexpr std::size_t kBoundBytesMax = 4U << 20U;

// The index is out of range for $0 and $1x.
std::size_t parameterIndex(const Token& token)
{
    std::size_t number = 0;
    const char* const end = token.text.data() + token.text.size();
    return std::from_chars(token.text.data() + 1, end, number).ptr == end ? number - 1 : SIZE_MAX;
}

Error noSuchParameter(const Token& token)
{
    return sql::planner::invalidAt(token.at,
                                   "there is no parameter " + token.text + ": write its value");
}

bool isRowCount(const Tokens& tokens, std::size_t i)
{
    return isAnyOf(tokenAt(tokens, i - 1), {"limit", "offset", "first", "next"});
}

const PgType& typeOfCast(const Token& name)
{
    for (const PgType& type : allTypes())
        if (name.is(type.name) || name.is(type.sqlName)) return type;
    using enum sql::TypeKind;
    return pgTypeOf({name.is("int")                       ? kBigint
                     : isAnyOf(name, {"float", "double"}) ? kDouble
                     : name.is("decimal")                 ? kNumeric
                                                          : kText});
}

// By a cast, or by the column before the operator, BETWEEN, IN or ANY.
std::int64_t guessedOid(const Tokens& tokens, std::size_t i, const sql::Fields& columns)
{
    if (isRowCount(tokens, i)) return pgTypeOf({sql::TypeKind::kBigint}).oid;
    if (tokenAt(tokens, i + 1).is(":")) {
        const PgType& type = typeOfCast(tokenAt(tokens, i + 3));
        return tokenAt(tokens, i + 4).is("[") ? type.arrayOid : type.oid;
    }
    if (tokenAt(tokens, i - 2).is("cast")) return typeOfCast(tokenAt(tokens, i + 2)).oid;
    const bool isArray = tokenAt(tokens, i - 2).is("any");
    while (isAnyOf(tokenAt(tokens, i - 1), {",", "and"})
           && tokenAt(tokens, i - 2).kind == Token::Kind::kParameter)
        i -= 2;
    while (isAnyOf(tokenAt(tokens, --i), {"=", "<", ">", "!", "*", "/", "%", "+", "-", "(", "in",
                                          "not", "any", "between"})) {
    }
    sql::DataType type{sql::TypeKind::kText};
    for (const sql::Field& column : columns)
        if (sameName(column.name, tokenAt(tokens, i).text)
            && (column.type.isNumber() || !isAnyOf(tokenAt(tokens, i + 1), {"+", "-", "*", "("})))
            type = column.type;
    return isArray ? pgTypeOf(type).arrayOid : pgTypeOf(type).oid;
}

}  // namespace

Status inferParameters(const Tokens& statement, const std::vector<sql::Output>& views,
                       Parameters& parameters)
{
    sql::Fields columns;
    for (const sql::Output& view : views)
        if (mentions(statement, view.name))
            columns.insert(columns.end(), view.columns.begin(), view.columns.end());
    for (std::size_t i = 0; i < statement.size(); ++i) {
        if (statement[i].kind != Token::Kind::kParameter) continue;
        const std::size_t index = parameterIndex(statement[i]);
        if (index >= sql::planner::kStatementTokensMax) return noSuchParameter(statement[i]);
        parameters.resize(std::max(parameters.size(), index + 1));
        if (parameters[index].oid == 0) parameters[index].oid = guessedOid(statement, i, columns);
    }
    return {};
}

Result<Tokens> withParameters(Tokens statement, const Parameters& parameters)
{
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < statement.size(); ++i) {
        Token& token = statement[i];
        if (token.kind != Token::Kind::kParameter) continue;
        if (parameterIndex(token) >= parameters.size()) return noSuchParameter(token);
        const Parameter& parameter = parameters[parameterIndex(token)];
        token.text = parameter.value.value_or("null");
        if (!isUtf8(token.text) || token.text.find('\0') != std::string::npos)
            return Error{Errc::kInvalid, "a parameter is not UTF-8 text: pass it as bytea"};
        if (bytes += token.text.size(); bytes > kBoundBytesMax)
            return sql::planner::tooLargeAt(token.at, "the statement", kBoundBytesMax, "bytes");
        token.kind = parameter.value ? Token::Kind::kString : Token::Kind::kWord;
        token.sql = parameter.value ? inQuotes(token.text, '\'') : token.text;
        token.afterSpace = true;
        const PgType& given = pgTypeWithOid(parameter.oid);
        const PgType& type = pgTypeOf({given.kind, 0, given.form});
        const char* const cast = type.form == sql::TypeForm::kLocal ? "timestamp_ntz" : type.name;
        if (isRowCount(statement, i)) {
            const char* const none = statement[i - 1].is("offset") ? "0" : "2147483647";
            token.sql = '(' + (parameter.value ? token.sql : none) + "::int8)";
        } else if ((parameter.isDeclared || !parameter.value) && &type != allTypes().data()) {
            token.sql = '(' + token.sql + "::" + inQuotes(cast, '"') + ')';
        }
    }
    return statement;
}

}  // namespace foreshard::pg
