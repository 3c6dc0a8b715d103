// The manual inside the console: which pages it has, and where their links lead.
#include "ui/widgets/handbook.h"

#include <QDirIterator>
#include <QLineEdit>
#include <QTest>
#include <QTextBlock>
#include <QTextBrowser>

using namespace foreshard::ui;

namespace {

QList<QUrl> shownLinks(const QTextBrowser& text)
{
    QList<QUrl> links;
    for (QTextBlock block = text.document()->begin(); block.isValid(); block = block.next())
        for (const QTextLayout::FormatRange& range : block.textFormats())
            if (!range.format.anchorHref().isEmpty()) links << QUrl(range.format.anchorHref());
    return links;
}

}  // namespace

class HandbookTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyPageOutsideTheInternals_isEmbedded()
    {
        const Theme theme;
        Handbook book(theme);
        const QDir root(QStringLiteral(FORESHARD_SOURCE_DIR));
        QDirIterator pages(root.filePath(QStringLiteral("docs")), QDir::Files,
                           QDirIterator::Subdirectories);
        QVERIFY(pages.hasNext());
        while (pages.hasNext()) {
            QFile page(pages.next());
            const QString path = root.relativeFilePath(page.fileName());
            if (path.startsWith(u"docs/internals/") || path.endsWith(u"README.md")) continue;
            QVERIFY(page.open(QIODevice::ReadOnly));
            book.openPage(path);
            QCOMPARE(book.findChild<QTextBrowser*>()->document()->begin().text(),
                     QString::fromUtf8(page.readLine()).mid(2).trimmed());
        }
    }

    void everyShownLink_hasATarget()
    {
        const Theme theme;
        Handbook book(theme);
        int links = 0;
        for (const Chapter& chapter : book.chapters()) {
            book.openChapter(chapter.title);
            if (!chapter.group.isEmpty()) book.openPage(chapter.file);
            for (const QUrl& link : shownLinks(*book.findChild<QTextBrowser*>())) {
                if (!link.isRelative()) continue;
                QVERIFY2(linkedChapter(book.chapters(), chapter, link), qPrintable(link.path()));
                ++links;
            }
        }
        QVERIFY(links > 200);
    }

    void linkInASearchResult_opensItsPage_atItsHeading()
    {
        const Theme theme;
        Handbook book(theme);
        book.show();
        auto* text = book.findChild<QTextBrowser*>();
        book.findChild<QLineEdit*>()->setText(QStringLiteral("# Tumbling windows"));
        // The folder of the operators has an overview.md, too.
        Q_EMIT text->anchorClicked(QUrl(QStringLiteral("../../concepts/overview.md#glossary")));
        QCOMPARE(text->document()->begin().text(), QStringLiteral("Concepts"));
        QCOMPARE(text->textCursor().block().text(), QStringLiteral("Glossary"));
        QVERIFY(text->viewport()->rect().contains(text->cursorRect().center()));
        Q_EMIT text->anchorClicked(QUrl(QStringLiteral("../operating/console.md#heatmap")));
        QCOMPARE(text->document()->begin().text(), QStringLiteral("Heatmap"));
    }
};

QTEST_MAIN(HandbookTest)
#include "tst_handbook.moc"
