#include "ui/window/handbook.h"

#include <QBoxLayout>
#include <QFile>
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
constexpr const char* kPages[] = {"operators/overview",
                                  "operators/event_time",
                                  "operators/expressions",
                                  "operators/aggregate",
                                  "operators/tumbling",
                                  "operators/sliding",
                                  "operators/session",
                                  "operators/topk",
                                  "operators/distinct",
                                  "operators/dedup",
                                  "operators/join",
                                  "operators/lua",
                                  "operators/plugin",
                                  "connectors/inputs",
                                  "connectors/files",
                                  "connectors/csv",
                                  "connectors/json",
                                  "connectors/logs",
                                  "connectors/rejects",
                                  "connectors/kafka_source",
                                  "connectors/nats_source",
                                  "connectors/changelogs",
                                  "connectors/registry",
                                  "connectors/several_sources",
                                  "connectors/partitioned_input",
                                  "connectors/zmq",
                                  "connectors/sqlite",
                                  "connectors/postgres",
                                  "connectors/file_sink",
                                  "connectors/kafka_sink",
                                  "connectors/nats_sink",
                                  "connectors/resink",
                                  "connectors/monitoring",
                                  "connectors/keys",
                                  "connectors/cluster"};

// In the language of the console, if there is one. The pages of docs/reference are English only.
QString readPage(const QString& name)
{
    const QString language =
        QObject::tr("handbook", "name of the handbook's file").remove(QStringLiteral("handbook"));
    for (const QString& ending : {language, QString()}) {
        QFile file(QStringLiteral(":/handbook/%1%2.md").arg(name, ending));
        if (file.open(QIODevice::ReadOnly)) return QString::fromUtf8(file.readAll());
    }
    return {};
}

std::vector<Chapter> readChapters()
{
    std::vector<Chapter> chapters = chaptersOf(readPage(QStringLiteral("handbook")));
    for (const char* name : kPages) {
        const QString file = QString::fromLatin1(name).section(u'/', 1);
        const QString page = readPage(QString::fromLatin1(name));
        // The first line is "# Title".
        chapters.push_back({page.section(u'\n', 0, 0).mid(2), page, file});
    }
    return chapters;
}

// Commands stand out from the text and from what they print; a long one goes on in the next line.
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

}  // namespace

std::vector<Chapter> chaptersOf(const QString& markdown)
{
    std::vector<Chapter> chapters;
    for (const QString& line : markdown.split(u'\n')) {
        if (line.startsWith(QStringLiteral("# "))) chapters.push_back({line.mid(2).trimmed(), {}});
        if (!chapters.empty()) chapters.back().markdown += line + u'\n';
    }
    return chapters;
}

Handbook::Handbook(const Theme& theme, QWidget* parent)
    : QDialog(parent), theme_(theme), chapters_(readChapters())
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Handbook"));
    auto* search = new QLineEdit(this);
    search->setPlaceholderText(tr("Find a word"));
    search->setAccessibleName(tr("Find a word in the handbook"));
    search->setClearButtonEnabled(true);
    list_ = new QListWidget(this);
    list_->setAccessibleName(tr("Chapters"));
    list_->setWordWrap(true);
    list_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    auto* left = new QVBoxLayout;
    left->addWidget(search);
    left->addWidget(list_, 1);
    search->setFixedWidth(kListWidth);
    list_->setFixedWidth(kListWidth);
    text_ = new QTextBrowser(this);
    text_->setFont(theme.body());
    text_->setFrameShape(QFrame::NoFrame);
    text_->setAccessibleName(tr("Chapter"));
    auto* row = new QHBoxLayout(this);
    row->addLayout(left);
    row->addWidget(text_, 1);
    connect(search, &QLineEdit::textChanged, this, &Handbook::filter);
    connect(list_, &QListWidget::currentRowChanged, this, &Handbook::showChosen);
    text_->setOpenLinks(false);
    connect(text_, &QTextBrowser::anchorClicked, this, [this, search](const QUrl& link) {
        search->clear();
        follow(link);
    });
    resize(1040, 680);
    filter({});
}

void Handbook::filter(const QString& words)
{
    words_ = words.simplified();
    list_->clear();
    for (std::size_t i = 0; i < chapters_.size(); ++i) {
        if (!chapters_[i].markdown.contains(words_, Qt::CaseInsensitive)) continue;
        auto* item = new QListWidgetItem(chapters_[i].title, list_);
        item->setData(Qt::UserRole, static_cast<int>(i));
    }
    list_->setCurrentRow(0);
}

void Handbook::showChosen()
{
    const QListWidgetItem* item = list_->currentItem();
    if (item == nullptr) return text_->setPlainText(tr("No chapter contains this word."));
    const auto chapter = static_cast<std::size_t>(item->data(Qt::UserRole).toInt());
    text_->setMarkdown(chapters_[chapter].markdown);
    setOffCode(*text_->document(), theme_);
    addSpacing(*text_->document());
    if (!words_.isEmpty()) text_->find(words_);
}

// REQUIRES: all chapters are listed.
void Handbook::follow(const QUrl& link)
{
    const QString file = link.fileName().section(u'.', 0, 0);
    for (std::size_t i = 0; i < chapters_.size(); ++i)
        if (!file.isEmpty() && chapters_[i].file == file) list_->setCurrentRow(static_cast<int>(i));
}

bool Handbook::openChapter(const QString& title)
{
    const auto found = list_->findItems(title, Qt::MatchExactly);
    list_->setCurrentItem(found.isEmpty() ? list_->item(0) : found.front());
    return !found.isEmpty();
}

}  // namespace foreshard::ui
