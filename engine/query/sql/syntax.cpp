#include "engine/query/sql/syntax.h"

#include "engine/common/model/password_text.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/dialect.h"
#include "engine/query/sql/session_syntax.h"
#include "engine/query/sql/supported_syntax.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <pg_query.h>

namespace foreshard::sql::planner {
namespace {

using Json = nlohmann::json;

// Puts the named arguments of make_interval() in their positions, with zeros between them.
Status placeIntervalFields(Syntax& call)
{
    static constexpr std::array<std::string_view, 7> kIntervalFields = {
        "years", "months", "weeks", "days", "hours", "mins", "secs"};
    const auto list = std::ranges::find(call.items, "args", &Syntax::field);
    if (list == call.items.end()) return {};
    std::vector<Syntax>& arguments = list->items;
    const auto first = std::ranges::find(arguments, "NamedArgExpr", &Syntax::type);
    const std::vector<Syntax> named(first, arguments.end());
    arguments.erase(first, arguments.end());
    for (const Syntax& one : named) {
        const auto place =
            static_cast<std::size_t>(std::ranges::find(kIntervalFields, lowerCase(one["name"].text))
                                     - kIntervalFields.begin());
        arguments.resize(std::max(arguments.size(), place + 1));
        if (place == kIntervalFields.size() || !arguments[place].type.empty())
            return invalidAt(one.at,
                             "this argument is unknown, unnamed or given twice: name it years, "
                             "months, weeks, days, hours, mins or secs");
        arguments[place] = one["arg"];
        arguments[place].field.clear();
    }
    for (Syntax& one : arguments)
        if (one.type.empty())
            one = {"A_Const", "", "", call.at, {{"", "ival", "0", call.at}}, call.dialect};
    return {};
}

// The parser omits the type of a node where a field can hold only one.
std::string impliedType(const std::string& field)
{
    if (field == "relation" || field == "view" || field == "rel") return "RangeVar";
    if (field == "larg" || field == "rarg") return "SelectStmt";
    if (field == "argType" || field == "returnType") return "TypeName";
    if (field == "over") return "WindowDef";
    return upperCase(field.substr(0, 1)) + (field.empty() ? "" : field.substr(1));
}

std::string valueText(const Json& value)
{
    if (value.is_object()) return value.empty() ? "" : valueText(value.front());
    if (value.is_string()) return value.get<std::string>();
    return value.is_number() ? std::to_string(value.get<std::int64_t>()) : "true";
}

// PostgreSQL 16 and 17 made keywords of these. Quoted, they are names in every libpg_query.
void quoteNewKeywords(Tokens& tokens)
{
    static constexpr std::array kWords = {
        "json",           "json_array",   "json_arrayagg", "json_exists",    "json_object",
        "json_objectagg", "json_query",   "json_scalar",   "json_serialize", "json_table",
        "json_value",     "merge_action", "system_user"};
    for (Token& token : tokens) {
        const std::size_t at = token.sql.find(token.text);
        for (const char* word : kWords)
            if (token.is(word) && at != std::string::npos && (at == 0 || token.sql[at - 1] != '"'))
                token.sql.replace(at, token.text.size(), inQuotes(word, '"'));
    }
}

// A misplaced quote can turn a password into any kind of token. So outside of queries, no string is
// shown, and nothing after a string or the name of a secret option.
bool mayBeSecret(const Tokens& tokens, std::size_t index)
{
    const Token& token = tokens[index];
    if (token.kind == Token::Kind::kEnd || token.is(",") || token.is(")")) return false;
    if (token.depth == 0 && (token.is("select") || token.is("create") || token.is("insert")))
        return false;
    bool secret = false;
    for (std::size_t i = 0; i <= index; ++i) {
        if (tokens[i].is("select") && !secret) return mayContainPassword(token.text);
        const std::string name = lowerCase(tokens[i].text);
        const bool isColumn = tokens[i + 1].is("text") || tokens[i + 1].is("string")
                              || tokens[i + 1].is("varchar") || tokens[i + 1].is("bigint");
        const bool isOption = (tokens[i].depth > 0 || tokens[0].is("set")) && !isColumn;
        secret = secret || tokens[i].kind == Token::Kind::kString || mayContainPassword(name)
                 || name == "password"
                 || (isOption && (mentionsSecret(name) || name == "url" || name == "uri"));
    }
    return secret;
}

class StatementParser {
public:
    StatementParser(Tokens tokens, SqlDialect dialect)
        : tokens_(std::move(tokens)), dialect_(dialect)
    {
    }

    Result<Syntax> parse()
    {
        FS_CHECK(tokens_.size() > 1 && tokens_.back().kind == Token::Kind::kEnd);
        FS_TRY_STATUS(rewriteDialect(tokens_));
        FS_TRY(Syntax statement, parseTree());
        FS_TRY_STATUS(checkSupported(statement, statementName()));
        return statement;
    }

    Result<Syntax> parseForSession()
    {
        restoresOptionNames_ = false;
        return parseTree();
    }

private:
    Result<Syntax> parseTree()
    {
        quoteNewKeywords(tokens_);
        FS_TRY(const std::string text, runParser());
        const Json tree = Json::parse(text, nullptr, false);
        if (tree.is_discarded() || tree["stmts"].size() != 1)
            return invalidAt(tokens_[0].at, "the statement cannot be read: save the SQL as UTF-8");
        Syntax statement;
        FS_TRY_STATUS(convert(tree["stmts"].front()["stmt"], statement, 0, 0));
        return statement;
    }

    std::string statementName() const
    {
        const bool twoWords =
            tokens_[0].is("create") || tokens_[0].is("drop") || tokens_[0].is("alter");
        return upperCase(tokens_[0].text + (twoWords ? " " + tokens_[1].text : ""));
    }

    Result<std::string> runParser()
    {
        for (std::size_t aliases = 0; aliases < kNestedOperationsMax; ++aliases) {
            sql_.clear();
            starts_.clear();
            for (const Token& token : tokens_) {
                starts_.push_back(sql_.size());
                sql_.append(token.afterSpace ? " " : "").append(token.sql);
            }
            const PgQueryParseResult result = pg_query_parse(sql_.c_str());
            const bool failed = result.error != nullptr;
            std::string text = failed ? result.error->message : result.parse_tree;
            const std::size_t token = failed ? tokenOfCharacter(result.error->cursorpos) : 0;
            pg_query_free_parse_result(result);
            if (!failed) return text;
            if (!text.ends_with("in FROM must have an alias"))
                return withState(SqlState::kSyntaxError, syntaxError(token, text));
            tokens_[closingToken(tokens_, token)].sql += " \"$" + std::to_string(aliases) + "\" ";
        }
        return tooLargeAt(tokens_[0].at, "the statement", kNestedOperationsMax, "subqueries");
    }

    std::size_t tokenOfByte(std::size_t byte) const
    {
        return static_cast<std::size_t>(std::upper_bound(starts_.begin(), starts_.end(), byte)
                                        - starts_.begin() - 1);
    }

    std::size_t tokenOfCharacter(int number) const
    {
        std::size_t byte = 0;
        while (byte < sql_.size() && ((sql_[byte] & 0xC0) == 0x80 || --number > 0))
            ++byte;
        return tokenOfByte(byte);
    }

    Error syntaxError(std::size_t index, const std::string& message) const
    {
        const Token& token = tokens_[index];
        if (message.starts_with("memory exhausted"))
            return tooLargeAt(token.at, "the statement", kSyntaxDepthMax, "levels of nesting");
        if (mayBeSecret(tokens_, index))
            return invalidAt(token.at, "syntax error at text that may contain a password")
                .withAdvice("check the quotes and commas, and write each option as name = 'value'");
        if (!message.starts_with("syntax error")) return invalidAt(token.at, message);
        return invalidAt(token.at,
                         "syntax error at "
                             + (token.kind == Token::Kind::kEnd ? "the end of the statement"
                                                                : "'" + token.text + "'")
                             + ": " + adviceAt(index));
    }

    std::string adviceAt(std::size_t index) const
    {
        const Token& token = tokens_[index];
        if (token.kind == Token::Kind::kEnd)
            return token.depth > 0 ? "close the parenthesis" : "complete the last clause";
        if (token.depth == 0 && (token.is("select") || token.is("create") || token.is("insert")))
            return "is a semicolon or AS missing before it?";
        const Token& before = tokens_[index > 0 ? index - 1 : 0];
        if (before.is(",") && (token.is("from") || token.is(")")))
            return "remove the comma before it";
        if (index > 0 && mayBeSecret(tokens_, index - 1)) return "check the commas and parentheses";
        // A misspelled keyword often parses as an alias, so that the next token fails.
        for (const Token* word : {&before, &token}) {
            const std::string near = nearestName(word->text, sqlKeywords());
            if (word->kind == Token::Kind::kWord && !near.empty() && !word->is(near))
                return "did you mean " + near + " instead of '" + word->text + "'?";
        }
        return "check the commas and parentheses, and put a name that is a keyword in \"quotes\"";
    }

    // PostgreSQL folds names to lower case, and gives many of them no position.
    std::size_t findName(const std::string& name, std::size_t from, bool endsTarget) const
    {
        for (std::size_t i = from; i + 1 < tokens_.size(); ++i) {
            const Token& token = tokens_[i];
            if (token.kind == Token::Kind::kQuotedName ? token.text != name : !token.is(name))
                continue;
            if (!endsTarget
                || (token.depth == tokens_[from].depth
                    && (tokens_[i + 1].is(",") || tokens_[i + 1].is("from"))))
                return i;
        }
        return from;
    }

    void respell(Syntax& name, std::size_t from, bool endsTarget = false) const
    {
        const Token& token = tokens_[findName(name.text, from, endsTarget)];
        if (dialect_ == SqlDialect::kFlink && sameName(token.text, name.text))
            name.text = token.text;
        name.at = token.at;
    }

    // libpg_query 15-4.0 writes no value for an integer below 1.
    std::string integerBelowOne(std::size_t token) const
    {
        while (tokens_[token].is("-") || tokens_[token].is("("))
            ++token;
        return tokens_[token].kind == Token::Kind::kNumber ? "-" + tokens_[token].text : "0";
    }

    void restoreText(const std::string& type, Syntax& value, std::size_t token) const
    {
        const std::string& field = value.field;
        if (restoresOptionNames_ && field == "defname") value.text = tokens_[token].text;
        if (restoresOptionNames_ && field == "name" && type == "VariableSetStmt")
            value.text = tokens_[1].text;
        if (field == "name" && type == "ResTarget") respell(value, token, true);
        if (field == "colname" || field == "relname") respell(value, token);
        if (field == "ival" && value.text.empty()) value.text = integerBelowOne(token);
    }

    // Whether the call at this token is one that rewriteDialect() has inserted.
    bool isRewrittenCall(const std::string& name, std::size_t token) const
    {
        const Token& first = tokens_[token];
        return first.sql.find(inQuotes(name, '"')) != std::string::npos
               && first.text.find(name) == std::string::npos;
    }

    Status convert(const Json& json, Syntax& out, std::size_t token, std::size_t depth)
    {
        out.at = tokens_[token].at;
        out.dialect = dialect_;
        if (json.is_array()) {
            for (const Json& item : json)
                FS_TRY_STATUS(convert(item, out.items.emplace_back(), token, depth));
            if (!out.items.empty()) out.at = out.items.front().at;
            return {};
        }
        if (!json.is_object() || json.empty()
            || (out.field.ends_with("val") && out.field != "val" && out.field != "returnval")) {
            out.text = valueText(json);
            return {};
        }
        const bool wrapped = json.begin().key()[0] <= 'Z';
        out.type = wrapped ? json.begin().key() : impliedType(out.field);
        if (out.type != "String")
            return convertNode(wrapped ? json.front() : json, out, token, depth);
        out.text = valueText(json);
        if (out.field.empty()) respell(out, token);
        return {};
    }

    Status convertNode(const Json& json, Syntax& out, std::size_t token, std::size_t depth)
    {
        const int location = json.value("location", -1);
        if (location >= 0) token = tokenOfByte(static_cast<std::size_t>(location));
        out.at = tokens_[token].at;
        if (depth > kSyntaxDepthMax)
            return tooLargeAt(out.at, "the statement", kSyntaxDepthMax, "levels of nesting");
        for (auto entry = json.begin(); entry != json.end(); ++entry) {
            if (entry.key() == "location") continue;
            // The bound of INT[] is -1, which libpg_query 15 omits and later versions write.
            if (out.type == "Integer" && *entry == -1) continue;
            Syntax& value = out.items.emplace_back(Syntax{.field = entry.key()});
            FS_TRY_STATUS(convert(*entry, value, token, depth + 1));
            restoreText(out.type, value, token);
        }
        // The binder decides on the two aggregates of flags.
        if (const std::string name = calledName(out); name.starts_with('$') && name != "$sum"
                                                      && name != "$avg"
                                                      && !isRewrittenCall(name, token))
            return withState(SqlState::kUndefinedFunction,
                             refusedAt(out.at, "the function '" + name + "'",
                                       "see docs/reference/sql/functions.md"));
        if (out.type == "TypeCast" && location >= 0 && tokens_[token].is("try_cast"))
            out.text = kTryCall;
        if (calledName(out) == "make_interval") FS_TRY_STATUS(placeIntervalFields(out));
        // libpg_query 15 demands an alias, which runParser() supplies. Later versions do not.
        if (out.type == "RangeSubselect" && !out.has("alias")) {
            const Json alias = {{"aliasname", "$" + std::to_string(unnamedSubqueries_++)}};
            Syntax& value = out.items.emplace_back(Syntax{.field = "alias"});
            FS_TRY_STATUS(convert(alias, value, token, depth));
        }
        for (const char* field : {"arg", "typeName", "node", "rarg", "targetList", "subquery",
                                  "functions", "items", "valuesLists"})
            if (location < 0 && out.has(field)) out.at = out[field].at;
        for (Syntax& value : out.items)
            if (value.items.empty()) value.at = out.at;
        return {};
    }

    Tokens tokens_;
    SqlDialect dialect_;
    std::string sql_;
    std::vector<std::size_t> starts_;  // of each token in sql_
    std::size_t unnamedSubqueries_ = 0;
    bool restoresOptionNames_ = true;
};

}  // namespace

const Syntax& Syntax::operator[](std::string_view name) const
{
    static const Syntax kAbsent;
    for (const Syntax& item : items)
        if (item.field == name) return item;
    return kAbsent;
}

std::vector<std::string> Syntax::texts() const
{
    std::vector<std::string> all;
    all.reserve(items.size());
    for (const Syntax& item : items)
        all.push_back(item.text);
    return all;
}

Result<Syntax> parseStatement(Tokens tokens, SqlDialect dialect)
{
    return StatementParser(std::move(tokens), dialect).parse();
}

Result<Syntax> parseSessionStatement(Tokens tokens)
{
    return StatementParser(std::move(tokens), SqlDialect::kPostgres).parseForSession();
}

std::string calledName(const Syntax& node)
{
    std::string name;
    for (const Syntax& part : node["funcname"].items)
        if (part.text != "pg_catalog") name.append(name.empty() ? "" : ".").append(part.text);
    return lowerCase(name);
}

std::vector<std::string> sqlKeywords()
{
    static constexpr std::array kKeywords = {
        "SELECT",    "FROM",     "WHERE",     "GROUP",     "ORDER",        "BY",     "HAVING",
        "LIMIT",     "OFFSET",   "JOIN",      "LEFT",      "RIGHT",        "FULL",   "CROSS",
        "INNER",     "OUTER",    "ON",        "USING",     "UNION",        "ALL",    "DISTINCT",
        "AS",        "WITH",     "CREATE",    "TABLE",     "MATERIALIZED", "VIEW",   "INSERT",
        "INTO",      "SET",      "WATERMARK", "FOR",       "SYSTEM_TIME",  "OF",     "PRIMARY",
        "KEY",       "INTERVAL", "SECOND",    "MINUTE",    "HOUR",         "DAY",    "OVER",
        "PARTITION", "ROWS",     "PRECEDING", "UNBOUNDED", "CURRENT",      "ROW",    "FILTER",
        "ASC",       "DESC",     "AND",       "OR",        "NOT",          "IN",     "IS",
        "NULL",      "TRUE",     "FALSE",     "EXISTS",    "BETWEEN",      "LIKE",   "CASE",
        "WHEN",      "THEN",     "ELSE",      "END",       "CAST",         "UNNEST", "BOOLEAN",
        "BIGINT",    "DECIMAL",  "DOUBLE",    "TIMESTAMP", "DATE",         "TEXT",   "JSON",
        "INTERSECT", "EXCEPT",   "LATERAL",   "VALUES",    "ROLLUP",       "CUBE",   "GROUPING",
        "SETS"};
    return {kKeywords.begin(), kKeywords.end()};
}

}  // namespace foreshard::sql::planner
