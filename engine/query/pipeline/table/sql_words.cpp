#include "engine/query/pipeline/table/sql_words.h"

#include "engine/common/model/job/sql_lexer.h"

namespace foreshard::sql {

std::vector<std::string_view> wordsOfSql(std::string_view text)
{
    std::vector<std::string_view> words;
    while (!text.empty()) {
        const SqlLexeme lexeme = firstSqlLexeme(text);
        const bool isComment = lexeme.kind == SqlLexeme::Kind::kComment && lexeme.unclosed == 0
                               && !text.starts_with("/*+");
        if (!isComment && lexeme.kind != SqlLexeme::Kind::kSpace)
            words.push_back(text.substr(0, lexeme.length));
        text.remove_prefix(lexeme.length);
    }
    return words;
}

std::string unquotedWord(std::string_view word)
{
    if (word.size() < 2 || word.find_first_of("'\"`") != 0) return std::string(word);
    std::string text;
    for (std::size_t at = 1; at + 1 < word.size(); at += word[at] == word[0] ? 2U : 1U)
        text += word[at];
    return text;
}

std::string withoutComments(std::string_view text)
{
    std::string bare;
    const char* at = text.data();
    for (const std::string_view word : wordsOfSql(text)) {
        for (; at < word.data(); ++at) {
            if (*at == '\n') bare.erase(bare.find_last_not_of(' ') + 1);
            bare += *at == '\n' ? '\n' : ' ';
        }
        bare += word;
        at += word.size();
    }
    return bare;
}

}  // namespace foreshard::sql
