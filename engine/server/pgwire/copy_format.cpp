#include "engine/server/pgwire/copy_format.h"

#include "engine/common/base/hex.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/client_encoding.h"

#include <set>

namespace foreshard::pg {
namespace {

using sql::planner::refusedAt;

// Of `COPY table [(columns)] TO`.
Tokens queryOfTable(const Tokens& words, std::size_t to)
{
    const auto keyword = [&words](const char* text) {
        Token token = words[0];
        token.text = token.sql = text;
        token.afterSpace = true;
        return token;
    };
    const std::size_t list = findWord(words, 1, {"(", "to"});
    Tokens table = statementOf(words, 1, list);
    table[0].afterSpace = true;
    table.insert(table.begin(), keyword(list < to ? "from" : "table"));
    if (list >= to) return table;
    Tokens query = statementOf(words, list + 1, to - 1);
    query[0].afterSpace = true;
    query.pop_back();
    query.insert(query.begin(), keyword("select"));
    query.insert(query.end(), table.begin(), table.end());
    return query;
}

// Reads the list in parentheses, and the older form without them.
class CopyOptionReader {
public:
    CopyOptionReader(const Tokens& words, std::size_t first) : words_(words), next_(first) {}

    Result<CopyFormat> read()
    {
        accept({"with"});
        const bool isList = accept({"("});
        while (peek().kind != Token::Kind::kEnd && !(isList && peek().is(")"))) {
            FS_TRY_STATUS(readOption());
            if (isList && !accept({","}) && !peek().is(")"))
                return invalid(peek(), "syntax error in the options", "separate them with commas");
        }
        if (isList && (!accept({")"}) || peek().kind != Token::Kind::kEnd))
            return refusedAt(peek().at, "this end of COPY", "end it with the list of options");
        FS_TRY_STATUS(checkCombination());
        return format_;
    }

private:
    const Token& peek() const { return tokenAt(words_, next_); }
    bool accept(Words any)
    {
        if (!isAnyOf(peek(), any)) return false;
        ++next_;
        return true;
    }
    // Also as a string. Empty if the next token is none of them.
    std::string acceptValue(Words any)
    {
        std::string word = lowerCase(peek().text);
        if (std::ranges::count(any, word) == 0) return {};
        ++next_;
        return word;
    }
    static Error invalid(const Token& at, const std::string& problem, const std::string& advice)
    {
        return sql::withState(sql::SqlState::kSyntaxError,
                              sql::planner::invalidAt(at.at, problem).withAdvice(advice));
    }

    bool readTruth()
    {
        if (!acceptValue({"false", "off", "0"}).empty()) return false;
        acceptValue({"true", "on", "1"});
        return true;
    }

    Result<std::string> readString()
    {
        accept({"as"});
        const Token& value = tokenAt(words_, next_++);
        if (value.kind != Token::Kind::kString)
            return invalid(value, "the option has no string", "write its value in single quotes");
        if (!value.sql.starts_with('E') && !value.sql.starts_with('e')) return value.text;
        std::string text;
        for (BytesView rest = BytesView(value.sql).substr(2, value.sql.size() - 3);
             !rest.empty();) {
            const char c = rest[0];
            rest.remove_prefix(rest.starts_with("''") ? 2 : 1);
            text += c == '\\' && !rest.empty() ? takeCopyEscape(rest) : c;
        }
        return text;
    }

    Result<char> readCharacter()
    {
        const Token& at = peek();
        FS_TRY(const std::string text, readString());
        if (text.size() == 1 && text != "\n" && text != "\r") return text[0];
        return invalid(at, "the option is not one character", "use one byte, but no line break");
    }

    Status readColumns(std::vector<std::string>& names)
    {
        const bool isList = accept({"("});
        do {
            if (!peek().isName() && !peek().is("*"))
                return invalid(peek(), "the option has no columns", "list them in parentheses");
            names.push_back(objectName(words_[next_++]));
        } while ((isList || words_[next_ - 1].depth == 0) && accept({","}));
        if (!isList || accept({")"})) return {};
        return invalid(peek(), "the list of columns does not end", "separate them with commas");
    }

    Status readOption()
    {
        const Token& at = words_[next_++];
        std::string name =
            at.is("format") ? acceptValue({"text", "csv", "binary"}) : objectName(at);
        while (name.starts_with("force") && !name.ends_with("null") && accept({"not", "null"}))
            name += '_' + objectName(words_[next_ - 1]);
        if (!seen_.insert(at.is("format") ? "format" : name).second)
            return invalid(at, "the option is given twice", "remove one");
        if (name == "force_null") return readColumns(format_.forceNull);
        if (name == "force_not_null") return readColumns(format_.forceNotNull);
        if (name == "csv" || name == "binary") {
            (name == "csv" ? format_.isCsv : format_.isBinary) = true;
        } else if (name == "header") {
            format_.matchesHeader = !acceptValue({"match"}).empty();
            format_.hasHeader = format_.matchesHeader || readTruth();
        } else if (name == "freeze") {
            readTruth();
        } else if (name == "delimiter" || name == "escape") {
            FS_TRY((name == "escape" ? format_.escape : format_.delimiter), readCharacter());
        } else if (name == "quote") {
            FS_TRY(format_.quote, readCharacter());
        } else if (name == "null" || name == "default") {
            FS_TRY((name == "null" ? format_.null : format_.defaultMark), readString());
        } else if (name == "encoding") {
            FS_TRY(const std::string written, readString());
            FS_TRY(const ClientEncoding encoding, ClientEncoding::named(written));
            format_.encoding = encoding.name();
        } else if (name != "text" && !(name == "on_error" && !acceptValue({"stop"}).empty())
                   && !(name == "log_verbosity" && !acceptValue({"default"}).empty())) {
            return refusedAt(at.at, "this COPY option",
                             "use FORMAT, HEADER, DELIMITER, NULL, DEFAULT, QUOTE, ESCAPE, "
                             "ENCODING, FORCE_NULL or FORCE_NOT_NULL");
        }
        return {};
    }

    Status checkCombination() const
    {
        const auto has = [this](Words names) {
            return std::ranges::any_of(
                names, [this](BytesView name) { return seen_.contains(std::string(name)); });
        };
        const TextPosition at = words_[0].at;
        if (format_.isBinary
            && (format_.isCsv || format_.hasHeader || has({"delimiter", "null", "default"})))
            return refusedAt(at, "BINARY with an option for text", "remove one of them");
        if (!format_.isCsv && has({"quote", "escape", "force_null", "force_not_null"}))
            return refusedAt(at, "this option without CSV", "add FORMAT csv");
        const char delimiter = format_.delimiterOrDefault();
        if (delimiter == (format_.isCsv ? format_.quote : '\\')
            || format_.nullOrDefault().contains(delimiter))
            return invalid(words_[0], "the delimiter also has another meaning", "choose another");
        return {};
    }

    const Tokens& words_;
    std::size_t next_;
    CopyFormat format_;
    std::set<std::string> seen_;
};

bool hasOutputDefaults(const CopyFormat& format)
{
    const CopyFormat plain{.isCsv = format.isCsv};
    return format.delimiterOrDefault() == plain.delimiterOrDefault()
           && format.nullOrDefault() == plain.nullOrDefault() && format.quote == plain.quote
           && format.escape.value_or(plain.quote) == plain.quote && !format.defaultMark
           && format.encoding.value_or("UTF8") == "UTF8" && !format.matchesHeader
           && format.forceNull.empty() && format.forceNotNull.empty();
}

}  // namespace

char takeCopyEscape(BytesView& data)
{
    const bool isHex = data[0] == 'x' && data.size() > 1
                       && std::isxdigit(static_cast<unsigned char>(data[1])) != 0;
    const BytesView digits = kHexDigits.substr(0, isHex ? 16 : 8);
    std::size_t code = 0;
    std::size_t used = isHex ? 1 : 0;
    for (; used < std::min<std::size_t>(3, data.size()); ++used) {
        const auto lower = static_cast<char>(std::tolower(static_cast<unsigned char>(data[used])));
        if (digits.find(lower) == BytesView::npos) break;
        code = code * digits.size() + digits.find(lower);
    }
    const std::size_t control = BytesView("bfnrtv").find(data[0]);
    const char plain = control == BytesView::npos ? data[0] : "\b\f\n\r\t\v"[control];
    data.remove_prefix(std::max<std::size_t>(used, 1));
    return used > 0 ? static_cast<char>(code) : plain;
}

Result<CopyFormat> readCopyOptions(const Tokens& words, std::size_t first, bool isInput)
{
    FS_TRY(CopyFormat format, CopyOptionReader(words, first).read());
    if (isInput || hasOutputDefaults(format)) return format;
    return refusedAt(tokenAt(words, first).at, "this option of COPY TO",
                     "set only FORMAT and HEADER, and leave the others at their defaults");
}

Result<CopyStatement> readCopyStatement(const Tokens& words)
{
    const std::size_t to = findWord(words, 0, {"to"});
    if (!tokenAt(words, to + 1).is("stdout"))
        return refusedAt(words[to].at, "COPY to a file", "use TO STDOUT, or \\copy in psql");
    FS_TRY(const CopyFormat format, readCopyOptions(words, to + 2, false));
    return CopyStatement{words[1].is("(") ? statementOf(words, 2, to - 1) : queryOfTable(words, to),
                         format};
}

void appendCopyField(Bytes& line, const std::string* text, bool isCsv)
{
    if (text == nullptr) {
        line += isCsv ? "" : "\\N";
    } else if (isCsv) {
        const bool isPlain = !text->empty() && text->find_first_of(",\"\r\n\\") == Bytes::npos;
        line += isPlain ? *text : inQuotes(*text, '"');
    } else {
        for (const char c : *text) {
            const std::size_t special = BytesView("\\\t\r\n\b\f\v").find(c);
            if (special != BytesView::npos) line += '\\';
            line += special == BytesView::npos ? c : "\\trnbfv"[special];
        }
    }
    line += isCsv ? ',' : '\t';
}

}  // namespace foreshard::pg
