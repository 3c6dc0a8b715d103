#include "ui/workbench/sql_highlighter.h"

#include "ui/workbench/sql_tokens.h"

#include <algorithm>
#include <climits>
#include <memory>

namespace foreshard::ui {
namespace {

// Words that often name a column, such as date and key, are left out.
bool isHighlightedKeyword(QStringView word)
{
    static const QStringList kKeywords =
        QStringLiteral(
            "all and any array as asc between bigint boolean by case cast create cross current "
            "decimal desc distinct double else end escape except exists false filter for from full "
            "group having ilike in inner insert int integer intersect interval into is join json "
            "lateral left like limit materialized not null nulls numeric of on or order outer over "
            "partition preceding primary range right row rows select string system_time table text "
            "then timestamp true unbounded union unnest using varchar view watermark when where "
            "with")
            .split(u' ');
    return kKeywords.contains(word, Qt::CaseInsensitive);
}

// The quote or comments that are open at the end of a line.
struct OpenDelimiters final : QTextBlockUserData {
    explicit OpenDelimiters(QString delimiters) : text(std::move(delimiters)) {}
    QString text;
};

QString delimitersOpenAfter(const QTextBlock& line)
{
    const auto* const open = dynamic_cast<const OpenDelimiters*>(line.userData());
    return open != nullptr ? open->text : QString();
}

}  // namespace

SqlHighlighter::SqlHighlighter(const Theme& theme, QTextDocument* document)
    : QSyntaxHighlighter(document), theme_(theme)
{
    connect(&theme, &Theme::changed, this, &SqlHighlighter::rehighlight);
}

void SqlHighlighter::highlightBlock(const QString& text)
{
    using Kind = SqlToken::Kind;
    const Tokens& colours = theme_.tokens();
    const QString inherited = delimitersOpenAfter(currentBlock().previous());
    const QString line = inherited + text;
    const std::vector<SqlToken> tokens = tokensOfSql(line);
    for (const SqlToken& token : tokens) {
        QTextCharFormat look;
        if (token.kind == Kind::kComment) look.setForeground(colours.textSoft);
        if (token.kind == Kind::kString) look.setForeground(colours.loadLow);
        if (token.kind == Kind::kNumber) look.setForeground(colours.predicted);
        if (token.kind == Kind::kWord && isHighlightedKeyword(token.text)) {
            look.setForeground(colours.accent);
            look.setFontWeight(QFont::Bold);
        }
        const qsizetype end = token.text.end() - line.constData() - inherited.size();
        const qsizetype begin = std::max<qsizetype>(0, end - token.text.size());
        setFormat(static_cast<int>(begin), static_cast<int>(end - begin), look);
    }
    const QString open = tokens.empty() ? QString() : openDelimitersOf(tokens.back());
    setCurrentBlockUserData(std::make_unique<OpenDelimiters>(open).release());
    // Qt highlights the next line again if this number changes.
    setCurrentBlockState(static_cast<int>(qHash(open) % INT_MAX));
}

}  // namespace foreshard::ui
