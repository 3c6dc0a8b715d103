#include "engine/server/pgwire/copy_format.h"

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

}  // namespace

Result<CopyFormat> readCopyOptions(const Tokens& words, std::size_t first, bool isInput)
{
    CopyFormat format;
    for (std::size_t i = first; i + 1 < words.size(); ++i) {
        const std::string word = lowerCase(words[i].text);
        const std::size_t value = i + (words[i + 1].is("as") ? 2 : 1);
        const std::string& text =
            tokenAt(words, value).sql == "E'\\t'" ? "\t" : tokenAt(words, value).text;
        if (isInput && tokenAt(words, value).kind == Token::Kind::kString
            && (word == "null" || (word == "delimiter" && text.size() == 1))) {
            word == "null" ? void(format.null = text) : void(format.delimiter = text[0]);
            i = value;
            continue;
        }
        const Words known = {"with", "(",   ")",      ",",      "format",
                             "text", "csv", "binary", "header", "true"};
        if (std::ranges::count(known, word) == 0)
            return refusedAt(words[i].at, "this COPY option",
                             isInput ? "use only FORMAT, HEADER, DELIMITER and NULL"
                                     : "use only FORMAT and HEADER");
        format.isCsv = format.isCsv || word == "csv";
        format.isBinary = format.isBinary || word == "binary";
        format.hasHeader = format.hasHeader || word == "header";
        if (format.isBinary && (format.isCsv || format.hasHeader))
            return refusedAt(words[i].at, "BINARY with CSV or HEADER", "remove one of them");
    }
    return format;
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
            const std::size_t special = BytesView("\\\t\r\n").find(c);
            if (special != BytesView::npos) line += '\\';
            line += special == BytesView::npos ? c : "\\trn"[special];
        }
    }
    line += isCsv ? ',' : '\t';
}

}  // namespace foreshard::pg
