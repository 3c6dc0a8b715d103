#include "ui/workbench/sql_highlighter.h"
#include "ui/workbench/sql_statements.h"

#include <QTextBlock>
#include <QTextCursor>
#include <QTextDocument>
#include <QTextLayout>
#include <QtTest>

using namespace foreshard::ui;

namespace {

// The highlighted keywords of all lines.
QStringList boldWordsOf(const QTextDocument& document)
{
    QStringList words;
    for (QTextBlock line = document.begin(); line.isValid(); line = line.next())
        for (const QTextLayout::FormatRange& range : line.layout()->formats())
            if (range.format.fontWeight() == QFont::Bold)
                words += line.text().mid(range.start, range.length);
    return words;
}

}  // namespace

class SqlHighlighterTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void keyword_insideAQuoteOfSeveralLines_isNotHighlighted()
    {
        const Theme theme;
        for (const char* inner : {"$f$\nend $$ end\n$f$", "/* /*\nend */ end\n*/", "'\n''end\n\n'",
                                  "E'\n\\' end\n'", "`\nend\n`"}) {
            QTextDocument document(QStringLiteral("as %1 from").arg(QLatin1String(inner)));
            SqlHighlighter highlighter(theme, &document);
            highlighter.rehighlight();
            QCOMPARE(boldWordsOf(document).join(u' '), u"as from");
        }
    }

    void edit_thatOpensAComment_updatesTheFollowingLines()
    {
        const Theme theme;
        QTextDocument document(QStringLiteral("/*\n*/ select\n*/ from"));
        QVERIFY(document.documentLayout() != nullptr);  // which makes the document report edits
        SqlHighlighter highlighter(theme, &document);
        highlighter.rehighlight();
        QCOMPARE(boldWordsOf(document).join(u' '), u"select from");

        QTextCursor(&document).insertText(QStringLiteral("/* "));

        QCOMPARE(boldWordsOf(document).join(u' '), u"from");
    }

    void semicolon_inANestedComment_endsNoStatement()
    {
        QCOMPARE(statementsOf(u"SELECT /* a /* b */ ; */ 1; SELECT 2").size(), 2U);
    }
};

QTEST_MAIN(SqlHighlighterTest)
#include "tst_sql_highlighter.moc"
