#include "engine/query/pipeline/table/sql_words.h"

#include <algorithm>
#include <cctype>

namespace foreshard::sql {
namespace {

bool isWordByte(unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c >= 0x80; }
bool isQuoteByte(char c) { return c == '\'' || c == '"' || c == '`'; }

std::size_t nameLength(std::string_view text)
{
    return static_cast<std::size_t>(std::ranges::find_if_not(text, isWordByte) - text.begin());
}

std::size_t quotedLength(std::string_view text, bool hasEscapes)
{
    for (std::size_t at = 1; at + 1 < text.size(); ++at) {
        if (text[at] == text[0] && text[at + 1] != text[0]) return at + 1;
        if (text[at] == text[0] || (hasEscapes && text[at] == '\\')) ++at;
    }
    return text.size();
}

std::size_t commentLength(std::string_view text)
{
    std::size_t at = 2;
    for (int depth = 1; depth > 0 && at < text.size();) {
        const int change = text.substr(at, 2) == "/*" ? 1 : text.substr(at, 2) == "*/" ? -1 : 0;
        depth += change;
        at += change == 0 ? 1 : 2;
    }
    return at;
}

// May exceed the text.
std::size_t wordLength(std::string_view text)
{
    if (text.starts_with("--")) return text.find_first_of("\r\n");
    if (text.starts_with("/*")) return commentLength(text);
    if (isQuoteByte(text[0])) return quotedLength(text, false);
    if (text.starts_with("E'") || text.starts_with("e'"))
        return 1 + quotedLength(text.substr(1), true);
    if (text[0] != '$') return std::max<std::size_t>(1, nameLength(text));
    const std::string_view tag = text.substr(0, nameLength(text.substr(1)) + 2);
    const std::size_t end = text.find(tag, tag.size());
    return tag.ends_with('$') && end != std::string_view::npos ? end + tag.size() : 1;
}

}  // namespace

std::vector<std::string_view> wordsOfSql(std::string_view text)
{
    std::vector<std::string_view> words;
    while (!text.empty()) {
        const std::string_view word = text.substr(0, wordLength(text));
        text.remove_prefix(word.size());
        const bool comment =
            word.starts_with("--") || (word.starts_with("/*") && !word.starts_with("/*+"));
        if (!comment && std::isspace(static_cast<unsigned char>(word[0])) == 0)
            words.push_back(word);
    }
    return words;
}

std::string unquotedWord(std::string_view word)
{
    if (word.size() < 2 || !isQuoteByte(word[0])) return std::string(word);
    std::string text;
    for (std::size_t at = 1; at + 1 < word.size(); at += word[at] == word[0] ? 2U : 1U)
        text += word[at];
    return text;
}

std::string quotedWord(std::string_view text, char quote)
{
    std::string word(1, quote);
    for (const char c : text)
        word.append(c == quote ? 2 : 1, c);
    return word + quote;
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
