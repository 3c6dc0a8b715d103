#include "engine/server/pgwire/parameters.h"

#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_input.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/values.h"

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
    return sql::withState(sql::SqlState::kUndefinedParameter,
                          sql::planner::invalidAt(token.at, "there is no parameter " + token.text
                                                                + ": write its value"));
}

bool isRowCount(const Tokens& tokens, std::size_t i)
{
    return isAnyOf(tokenAt(tokens, i - 1), {"limit", "offset", "first", "next"});
}

bool isValueOf(const std::string& text, sql::DataType type)
{
    sql::RowBatch row(sql::Fields{{"", type}});
    sql::ValueContext values;
    return sql::appendParsedValue(row.columns[0], text, values)
           || sql::appendInputValue(row.columns[0], text, {}, values);
}

// The type that the literal is cast to. Empty: it adapts to its context.
std::string castOfParameter(const Parameter& parameter, bool hasOwnCast)
{
    const sql::DataType type = dataTypeOfOid(parameter.oid);
    const PgType& element = pgTypeOf(sql::innermostOf(type));
    if (type.kind == sql::TypeKind::kText && type.form == sql::TypeForm::kPlain) return {};
    if (!parameter.isDeclared && hasOwnCast) return {};
    if (!parameter.isDeclared && parameter.value) {
        if (&element == allTypes().data() || !isValueOf(*parameter.value, type)) return {};
        // A decimal keeps its places, as a written constant does.
        const auto exact = sql::typeOfNumeral(*parameter.value);
        if (type.kind == sql::TypeKind::kNumeric && exact && exact->digits > 0)
            return "numeric(" + std::to_string(exact->digits) + ',' + std::to_string(exact->scale)
                   + ')';
    }
    return inQuotes(element.form == sql::TypeForm::kLocal ? "timestamp_ntz" : element.name, '"')
           + (type.isArray() ? "[]" : "");
}

}  // namespace

Status addParameters(const Tokens& statement, Parameters& parameters)
{
    for (const Token& token : statement) {
        if (token.kind != Token::Kind::kParameter) continue;
        const std::size_t index = parameterIndex(token);
        if (index >= UINT16_MAX) return noSuchParameter(token);
        parameters.resize(std::max(parameters.size(), index + 1));
    }
    return {};
}

std::vector<sql::DataType> typesOfParameters(const Parameters& parameters)
{
    std::vector<sql::DataType> types;
    for (const Parameter& parameter : parameters)
        types.push_back(parameter.isDeclared ? dataTypeOfOid(parameter.oid) : sql::DataType{});
    return types;
}

Parameters withSampleValues(Parameters parameters)
{
    for (Parameter& parameter : parameters) {
        const sql::DataType type = dataTypeOfOid(parameter.oid);
        if (type.isNumber() || type.kind == sql::TypeKind::kInterval) parameter.value = "1";
        // This word is valid as a separator, a pattern and a field of a time.
        if (type.kind == sql::TypeKind::kText) parameter.value = "day";
    }
    return parameters;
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
            return sql::withState(
                sql::SqlState::kInvalidEncoding,
                Error{Errc::kInvalid, "a parameter is not UTF-8 text: pass it as bytea"});
        if (bytes += token.text.size(); bytes > kBoundBytesMax)
            return sql::planner::tooLargeAt(token.at, "the statement", kBoundBytesMax, "bytes");
        token.kind = parameter.value ? Token::Kind::kString : Token::Kind::kWord;
        token.sql = parameter.value ? inQuotes(token.text, '\'') : token.text;
        token.afterSpace = true;
        const bool hasOwnCast =
            (statement[i + 1].is(":") && statement[i + 2].is(":"))
            || (tokenAt(statement, i - 2).is("cast") && statement[i + 1].is("as"));
        if (isRowCount(statement, i)) {
            const char* const none = statement[i - 1].is("offset") ? "0" : "2147483647";
            token.sql = '(' + (parameter.value ? token.sql : none) + "::int8)";
        } else if (const std::string cast = castOfParameter(parameter, hasOwnCast); !cast.empty()) {
            token.sql = '(' + token.sql + "::" + cast + ')';
        }
    }
    return statement;
}

}  // namespace foreshard::pg
