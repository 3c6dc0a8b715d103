#include "engine/server/pgwire/copy_format.h"

namespace foreshard::pg {
namespace {

using sql::planner::refusedAt;

Result<CopyFormat> readCopyOptions(const Tokens& words, std::size_t first)
{
    CopyFormat format;
    for (std::size_t i = first; i + 1 < words.size(); ++i) {
        const std::string word = lowerCase(words[i].text);
        const Words known = {"with", "(",   ")",      ",",      "format",
                             "text", "csv", "binary", "header", "true"};
        if (std::ranges::count(known, word) == 0)
            return refusedAt(words[i].at, "this COPY option", "use only FORMAT and HEADER");
        format.isCsv = format.isCsv || word == "csv";
        format.isBinary = format.isBinary || word == "binary";
        format.hasHeader = format.hasHeader || word == "header";
        if (format.isBinary && (format.isCsv || format.hasHeader))
            return refusedAt(words[i].at, "BINARY with CSV or HEADER", "remove one of them");
    }
    return format;
}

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

Result<CopyStatement> readCopyStatement(const Tokens& words)
{
    const std::size_t to = findWord(words, 0, {"to"});
    if (!tokenAt(words, to + 1).is("stdout"))
        return refusedAt(words[to].at, "COPY to a file", "use TO STDOUT, or \\copy in psql");
    FS_TRY(const CopyFormat format, readCopyOptions(words, to + 2));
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
