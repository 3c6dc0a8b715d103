#include "ui/workbench/sql_tokens.h"

namespace foreshard::ui {
namespace {

SqlLexeme firstLexemeOf(QStringView sql)
{
    return firstSqlLexeme(std::u16string_view(sql.utf16(), static_cast<std::size_t>(sql.size())));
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

std::vector<SqlToken> tokensOfSql(QStringView sql)
{
    std::vector<SqlToken> tokens;
    while (!sql.isEmpty()) {
        const SqlLexeme lexeme = firstLexemeOf(sql);
        const auto length = static_cast<qsizetype>(lexeme.length);
        if (lexeme.kind != SqlToken::Kind::kSpace)
            tokens.push_back({lexeme.kind, sql.first(length)});
        sql = sql.mid(length);
    }
    return tokens;
}

QString openDelimitersOf(const SqlToken& token)
{
    const SqlLexeme lexeme = firstLexemeOf(token.text);
    return token.text.first(static_cast<qsizetype>(lexeme.opening))
        .toString()
        .repeated(static_cast<qsizetype>(lexeme.unclosed));
}

QString withAbsolutePaths(const QString& sql, const QDir& folder)
{
    std::vector<SqlToken> tokens = tokensOfSql(sql);
    std::erase_if(tokens,
                  [](const SqlToken& token) { return token.kind == SqlToken::Kind::kComment; });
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
