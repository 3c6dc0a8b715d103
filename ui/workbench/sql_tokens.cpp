#include "ui/workbench/sql_tokens.h"

namespace foreshard::ui {
namespace {

using SqlKind = SqlToken::Kind;

SqlToken enclosedToken(QStringView sql, SqlKind kind, qsizetype from)
{
    const QStringView closing = kind == SqlKind::kComment ? u"*/"
                                : kind == SqlKind::kText  ? u"'"
                                                          : u"\"";
    const qsizetype end = sql.indexOf(closing, from);
    return {kind, end < 0 ? sql : sql.first(end + closing.size()), end < 0};
}

// The length of E'...', $$...$$, $tag$...$tag$ or `...`; 0 if `sql` begins with no complete one.
qsizetype specialQuoteLength(QStringView sql)
{
    if (sql[0] == u'`') return sql.indexOf(u'`', 1) + 1;
    if (sql.startsWith(u"e'", Qt::CaseInsensitive)) {
        for (qsizetype at = 2; at < sql.size(); ++at) {
            if (sql[at] == u'\\' || sql.mid(at).startsWith(u"''"))
                ++at;
            else if (sql[at] == u'\'')
                return at + 1;
        }
    }
    if (sql[0] != u'$') return 0;
    qsizetype size = 1;
    while (size < sql.size() && (sql[size].isLetterOrNumber() || sql[size] == u'_'))
        ++size;
    if (!sql.mid(size++).startsWith(u'$')) return 0;
    const qsizetype end = sql.indexOf(sql.first(size), size);
    return end < 0 ? 0 : end + size;
}

SqlToken firstToken(QStringView sql)
{
    if (const qsizetype length = specialQuoteLength(sql); length > 0)
        return {sql[0] == u'`' ? SqlKind::kQuotedName : SqlKind::kText, sql.first(length)};
    if (sql.startsWith(u"--")) return {SqlKind::kComment, sql.left(sql.indexOf(u'\n'))};
    if (sql.startsWith(u"/*")) return enclosedToken(sql, SqlKind::kComment, 2);
    if (sql[0] == u'\'') return enclosedToken(sql, SqlKind::kText, 1);
    if (sql[0] == u'"') return enclosedToken(sql, SqlKind::kQuotedName, 1);
    const bool number = sql[0].isDigit();
    qsizetype end = 0;
    while (end < sql.size() && (sql[end].isLetterOrNumber() || sql[end] == (number ? u'.' : u'_')))
        ++end;
    if (end == 0) return {SqlKind::kSymbol, sql.first(1)};
    return {number ? SqlKind::kNumber : SqlKind::kWord, sql.first(end)};
}

// The part of a quoted value from its relative path on; empty if it has none.
QStringView relativePathIn(QStringView option, QStringView value)
{
    const QString name = option.toString().remove(u'\'').toLower();
    QStringView path;
    if (name == u"path" || name == u"settings") path = value.mid(1);
    for (const QStringView scheme :
         {u"'csv:", u"'parquet:", u"'json:", u"'jsonl:", u"'lines:", u"'sqlite:"})
        if (name == u"uri" && value.startsWith(scheme)) path = value.mid(scheme.size());
    const bool stays = path.startsWith(u'/') || path.startsWith(u"${") || path.contains(u"://")
                       || path == u"-'" || path == u"'";
    return stays ? QStringView() : path;
}

}  // namespace

std::vector<SqlToken> tokensOfSql(QStringView sql, SqlToken::Kind inside)
{
    std::vector<SqlToken> tokens;
    if (inside != SqlKind::kSymbol)
        sql = sql.mid(tokens.emplace_back(enclosedToken(sql, inside, 0)).text.size());
    while (!sql.isEmpty())
        sql = sql.mid(sql[0].isSpace() ? 1 : tokens.emplace_back(firstToken(sql)).text.size());
    return tokens;
}

QString withAbsolutePaths(const QString& sql, const QDir& folder)
{
    std::vector<SqlToken> tokens = tokensOfSql(sql);
    std::erase_if(tokens, [](const SqlToken& token) { return token.kind == SqlKind::kComment; });
    QString resolved = sql;
    bool inOptions = false;
    for (std::size_t i = 2; i < tokens.size(); ++i) {
        const QStringView text = tokens[i].text;
        if (text == u"(" || text == u")")
            inOptions = tokens[i - 1].text.compare(u"with", Qt::CaseInsensitive) == 0;
        if (!inOptions || !text.startsWith(u'\'') || tokens[i - 1].text != u"=") continue;
        const QStringView path = relativePathIn(tokens[i - 2].text, text);
        if (path.isEmpty()) continue;
        const bool atHome = path.startsWith(u"~/");
        QString start = atHome ? QDir::homePath() : folder.absolutePath() + u'/';
        resolved.replace(resolved.size() - (sql.constEnd() - path.begin()), atHome ? 1 : 0,
                         start.replace(u'\'', QStringLiteral("''")));
    }
    return resolved;
}

}  // namespace foreshard::ui
