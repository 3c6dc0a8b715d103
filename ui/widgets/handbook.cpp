#include "ui/widgets/handbook.h"

#include <QBoxLayout>
#include <QDesktopServices>
#include <QLineEdit>
#include <QListWidget>
#include <QLocale>
#include <QTextBlock>
#include <QTextBrowser>
#include <QTextTable>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kListWidth = 260;

// Shades commands to distinguish them from text and output, and wraps long lines.
void setOffCode(QTextDocument& document, const Theme& theme)
{
    for (QTextBlock block = document.begin(); block.isValid(); block = block.next()) {
        QTextBlockFormat format = block.blockFormat();
        if (!format.hasProperty(QTextFormat::BlockCodeLanguage)) continue;
        format.setNonBreakableLines(false);
        const QVariant language = format.property(QTextFormat::BlockCodeLanguage);
        if (language != block.previous().blockFormat().property(QTextFormat::BlockCodeLanguage))
            format.setTopMargin(space::kInCard);
        if (language.toString() != QStringLiteral("text"))
            format.setBackground(theme.tokens().surface3);
        QTextCursor cursor(block);
        cursor.setBlockFormat(format);
        QTextCharFormat letters;
        letters.setFont(theme.mono());
        cursor.movePosition(QTextCursor::EndOfBlock, QTextCursor::KeepAnchor);
        cursor.setCharFormat(letters);
    }
}

// Qt's Markdown import leaves no space above headings or inside table cells.
void addSpacing(QTextDocument& document)
{
    for (QTextBlock block = document.begin().next(); block.isValid(); block = block.next()) {
        QTextBlockFormat format = block.blockFormat();
        if (format.headingLevel() == 0) continue;
        format.setTopMargin(14);
        QTextCursor(block).setBlockFormat(format);
    }
    for (QTextFrame* frame : document.rootFrame()->childFrames()) {
        auto* table = qobject_cast<QTextTable*>(frame);
        if (table == nullptr) continue;
        QTextTableFormat format = table->format();
        format.setCellPadding(4);
        format.setBorderCollapse(true);
        table->setFormat(format);
    }
}

// Links that the handbook cannot follow become plain text.
void removeDeadLinks(QTextDocument& document, const std::vector<Chapter>& chapters,
                     const Chapter& shown)
{
    for (QTextBlock block = document.begin(); block.isValid(); block = block.next()) {
        for (QTextLayout::FormatRange range : block.textFormats()) {
            const QUrl link(range.format.anchorHref());
            if (link.isEmpty() || !link.isRelative() || linkedChapter(chapters, shown, link))
                continue;
            range.format.setAnchor(false);
            range.format.clearProperty(QTextFormat::AnchorHref);
            range.format.clearForeground();
            range.format.setFontUnderline(false);
            QTextCursor cursor(block);
            cursor.setPosition(block.position() + range.start);
            cursor.setPosition(cursor.position() + range.length, QTextCursor::KeepAnchor);
            cursor.setCharFormat(range.format);
        }
    }
}

void scrollToHeading(QTextBrowser& text, const QString& anchor)
{
    for (QTextBlock block = text.document()->begin(); block.isValid(); block = block.next()) {
        if (block.blockFormat().headingLevel() == 0 || headingAnchor(block.text()) != anchor)
            continue;
        // Scrolling up from the end leaves the heading at the top.
        text.moveCursor(QTextCursor::End);
        return text.setTextCursor(QTextCursor(block));
    }
}

}  // namespace

Handbook::Handbook(const Theme& theme, QWidget* parent)
    : QDialog(parent), theme_(theme), chapters_(readHandbook())
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Handbook"));
    search_ = new QLineEdit(this);
    search_->setPlaceholderText(tr("Find a word"));
    search_->setAccessibleName(tr("Find a word in the handbook"));
    search_->setClearButtonEnabled(true);
    list_ = new QListWidget(this);
    // When scrolling by item, Qt centres an early row by hiding the rows before it.
    list_->setVerticalScrollMode(QAbstractItemView::ScrollPerPixel);
    list_->setAccessibleName(tr("Chapters"));
    list_->setWordWrap(true);
    list_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    auto* left = new QVBoxLayout;
    left->addWidget(search_);
    left->addWidget(list_, 1);
    search_->setFixedWidth(kListWidth);
    list_->setFixedWidth(kListWidth);
    text_ = new QTextBrowser(this);
    text_->setFont(theme.body());
    text_->setFrameShape(QFrame::NoFrame);
    text_->setAccessibleName(tr("Chapter"));
    auto* row = new QHBoxLayout(this);
    row->addLayout(left);
    row->addWidget(text_, 1);
    connect(search_, &QLineEdit::textChanged, this, &Handbook::filter);
    connect(list_, &QListWidget::currentRowChanged, this, &Handbook::showChosen);
    text_->setOpenLinks(false);
    connect(text_, &QTextBrowser::anchorClicked, this, &Handbook::follow);
    resize(1040, 680);
    filter({});
}

void Handbook::filter(const QString& words)
{
    words_ = words.simplified();
    list_->clear();
    for (std::size_t i = 0; i < chapters_.size(); ++i) {
        if (!chapters_[i].markdown.contains(words_, Qt::CaseInsensitive)) continue;
        if (words_.isEmpty() && i > 0 && chapters_[i].group != chapters_[i - 1].group) {
            auto* heading = new QListWidgetItem(chapters_[i].group, list_);
            heading->setFlags(Qt::NoItemFlags);
            heading->setFont(theme_.title());
            heading->setForeground(palette().text());
        }
        auto* item = new QListWidgetItem(chapters_[i].title, list_);
        item->setData(Qt::UserRole, static_cast<int>(i));
    }
    list_->setCurrentRow(0);
}

void Handbook::showChosen()
{
    const QListWidgetItem* item = list_->currentItem();
    if (item == nullptr) return text_->setPlainText(tr("No chapter contains this word."));
    shown_ = static_cast<std::size_t>(item->data(Qt::UserRole).toInt());
    text_->setMarkdown(chapters_[shown_].markdown);
    removeDeadLinks(*text_->document(), chapters_, chapters_[shown_]);
    setOffCode(*text_->document(), theme_);
    addSpacing(*text_->document());
    if (!words_.isEmpty()) text_->find(words_);
}

void Handbook::select(std::size_t chapter)
{
    search_->clear();
    for (int row = 0; row < list_->count(); ++row)
        if (list_->item(row)->data(Qt::UserRole) == QVariant(static_cast<int>(chapter)))
            list_->setCurrentRow(row);
    // Queued, because the list has its height only after the window is shown.
    QMetaObject::invokeMethod(
        list_,
        [this] { list_->scrollToItem(list_->currentItem(), QAbstractItemView::PositionAtCenter); },
        Qt::QueuedConnection);
}

void Handbook::follow(const QUrl& link)
{
    if (const auto chapter = linkedChapter(chapters_, chapters_[shown_], link)) {
        select(*chapter);
        scrollToHeading(*text_, link.fragment());
    } else if (link.scheme() == QStringLiteral("https")) {
        QDesktopServices::openUrl(link);
    }
}

void Handbook::openPage(const QString& file)
{
    for (std::size_t i = 0; i < chapters_.size(); ++i)
        if (chapters_[i].file == file) return select(i);
}

bool Handbook::openChapter(const QString& title)
{
    const auto found = std::find_if(chapters_.begin(), chapters_.end(),
                                    [&title](const Chapter& one) { return one.title == title; });
    select(found == chapters_.end() ? 0 : static_cast<std::size_t>(found - chapters_.begin()));
    return found != chapters_.end();
}

}  // namespace foreshard::ui
