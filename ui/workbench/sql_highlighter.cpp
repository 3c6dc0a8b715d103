#include "ui/workbench/sql_highlighter.h"

#include "ui/workbench/sql_tokens.h"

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
    setCurrentBlockState(0);
    for (const SqlToken& token :
         tokensOfSql(text, static_cast<Kind>(std::max(0, previousBlockState())))) {
        QTextCharFormat look;
        if (token.kind == Kind::kComment) look.setForeground(colours.textSoft);
        if (token.kind == Kind::kText) look.setForeground(colours.loadLow);
        if (token.kind == Kind::kNumber) look.setForeground(colours.predicted);
        if (token.kind == Kind::kWord && isHighlightedKeyword(token.text)) {
            look.setForeground(colours.accent);
            look.setFontWeight(QFont::Bold);
        }
        if (token.unclosed) setCurrentBlockState(static_cast<int>(token.kind));
        if (!token.text.isEmpty())
            setFormat(static_cast<int>(token.text.data() - text.data()),
                      static_cast<int>(token.text.size()), look);
    }
}

}  // namespace foreshard::ui
