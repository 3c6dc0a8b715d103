#include "engine/server/views/view_definitions.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/sql/tokens.h"

#include <algorithm>
#include <span>

namespace foreshard {
namespace {

using sql::planner::Token;

std::string queryText(std::span<const Token> tokens)
{
    std::string text;
    const Token* before = nullptr;
    for (const Token& token : tokens) {
        if (before != nullptr && token.afterSpace)
            text += token.at.line > before->at.line ? "\n    " : " ";
        text += token.sql;
        before = &token;
    }
    return text;
}

}  // namespace

sql::Options viewDefinitionsIn(std::string_view job)
{
    sql::Options definitions;
    std::vector<sql::planner::Tokens> statements;
    if (!splitStatements(job, statements).ok()) return definitions;
    std::size_t queries = 0;
    for (const sql::planner::Tokens& statement : statements) {
        const auto words = std::span(statement).first(statement.size() - 1);
        const Token& verb = words[0];
        const bool isQuery = verb.is("select") || verb.is("values") || verb.is("table")
                             || verb.is("(") || verb.is("with");
        const auto find = [words](const char* word) {
            return std::ranges::find_if(
                words, [word](const Token& one) { return one.depth == 0 && one.is(word); });
        };
        if (isQuery && find("insert") == words.end()) {
            const std::string suffix = ++queries > 1 ? '_' + std::to_string(queries) : "";
            definitions["result" + suffix] = queryText(words);
        }
        if (!verb.is("create") || !statement[1].is("materialized")) continue;
        // The name comes before the list of columns, or else before AS.
        if (const auto as = find("as"); as != words.end())
            definitions[lowerCase(std::min(as, find("("))[-1].text)] =
                queryText({as + 1, words.end()});
    }
    return definitions;
}

}  // namespace foreshard
