#include "ui/deploy/versions_view.h"

#include "engine/common/model/plain_text.h"
#include "ui/bridge/work_aside.h"
#include "ui/deploy/deploy_texts.h"
#include "ui/deploy/line_diff.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QStandardItemModel>
#include <QTextBlock>

namespace foreshard::ui {
namespace {

constexpr int kVersionPartitionsColumn = 3;
constexpr int kDiffAlpha = 45;

QString shownSql(std::string sql)
{
    std::erase(sql, '\r');
    std::ranges::replace(sql, '\t', ' ');
    return QString::fromStdString(printable(sql, LineEnds::kKeep));
}

// Also scrolls to the first of them.
void markChangedLines(QPlainTextEdit& text, const Tokens& tokens)
{
    QList<QTextEdit::ExtraSelection> marks;
    for (QTextBlock line = text.document()->begin(); line.isValid(); line = line.next()) {
        const bool isAdded = line.text().startsWith(u'+');
        if (!isAdded && !line.text().startsWith(u'-')) continue;
        QColor colour = isAdded ? tokens.accent : tokens.failed;
        colour.setAlpha(kDiffAlpha);
        QTextEdit::ExtraSelection mark{QTextCursor(line), {}};
        if (marks.isEmpty()) text.setTextCursor(mark.cursor);
        mark.cursor.movePosition(QTextCursor::EndOfBlock, QTextCursor::KeepAnchor);
        mark.format.setBackground(colour);
        marks << mark;
    }
    text.setExtraSelections(marks);
    text.centerCursor();
}

}  // namespace

VersionsView::VersionsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      empty_(makeEmptyLabel(
          tr("Versions are kept for clusters, and for jobs that this console has started."), this)),
      content_(new QWidget(this)),
      model_(new QStandardItemModel(this)),
      table_(makePlainTable(model_, tr("Versions"), content_)),
      heading_(new QLabel(content_)),
      edit_(new QPushButton(tr("Edit this version\u2026"), content_)),
      rollBack_(new QPushButton(tr("Roll back\u2026"), content_)),
      text_(new QPlainTextEdit(content_))
{
    model_->setHorizontalHeaderLabels(
        {tr("Version"), tr("Time (UTC)"), tr("Actor"), tr("Partitions"), tr("Change")});
    empty_->setTextFormat(Qt::PlainText);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    table_->horizontalHeader()->setStretchLastSection(true);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    text_->setAccessibleName(tr("Definition of the version"));
    text_->setReadOnly(true);
    text_->setTabChangesFocus(true);
    auto* page = new QVBoxLayout(this);
    page->addWidget(empty_);
    page->addWidget(content_);
    auto* column = new QVBoxLayout(content_);
    column->setContentsMargins(0, 0, 0, 0);
    column->addWidget(table_, 1);
    auto* row = new QHBoxLayout;
    column->addLayout(row);
    row->addWidget(heading_, 1);
    for (QPushButton* button : {edit_, rollBack_}) {
        row->addWidget(button);
        button->hide();
    }
    column->addWidget(text_, 2);
    content_->hide();
    connect(edit_, &QPushButton::clicked, this, [this] {
        if (const JobVersion* version = selected()) Q_EMIT editRequested(JobVersion(*version));
    });
    connect(rollBack_, &QPushButton::clicked, this, [this] {
        if (const JobVersion* version = selected()) Q_EMIT rollBackRequested(version->number);
    });
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            &VersionsView::showSelected);
    connect(&theme, &Theme::changed, this, &VersionsView::showSelected);
    connect(&bridge, &EngineBridge::figuresChanged, this, &VersionsView::fetch);
}

void VersionsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    fetch();
}

void VersionsView::fetch()
{
    if (isFetching_ || !isVisible()) return;
    const std::uint32_t current = clusterJobOf(bridge_).version;
    if (current == 0 || (!versions_.empty() && versions_.back().number == current)) return;
    isFetching_ = true;
    workAside(this, fetchJobVersions(bridge_), [this](const Result<JobVersions>& versions) {
        isFetching_ = false;
        if (versions.ok()) return setVersions(*versions);
        empty_->setText(engineSentence(versions.error().message));
    });
}

void VersionsView::setVersions(JobVersions versions)
{
    model_->setRowCount(0);
    versions_ = std::move(versions);
    for (const JobVersion& version : versions_) {
        const QString number = QString::number(version.number);
        const QStringList cells = {
            &version == &versions_.back() ? tr("%1 (current)").arg(number) : number,
            formatEventTime(version.createdMs / 1000 * 1000), engineText(version.actor),
            QString::number(std::max(1U, version.partitions)), engineSentence(version.summary)};
        model_->insertRow(0);
        for (int column = 0; column < cells.size(); ++column)
            model_->setData(model_->index(0, column), cells[column]);
    }
    empty_->setVisible(versions_.empty());
    content_->setVisible(!versions_.empty());
    fitColumns(*table_);
    table_->setColumnHidden(kVersionPartitionsColumn,
                            versions_.empty() || versions_.back().partitions == 0);
    table_->selectRow(0);
}

void VersionsView::offerChanges(bool canEdit, bool canRollBack)
{
    edit_->show();
    rollBack_->show();
    edit_->setEnabled(canEdit);
    canRollBack_ = canRollBack;
    rollBack_->setEnabled(canRollBack && table_->currentIndex().row() > 0);
}

const JobVersion* VersionsView::selected() const
{
    const int row = table_->currentIndex().row();
    return row < 0 || row >= std::ssize(versions_) ? nullptr : &versions_.rbegin()[row];
}

void VersionsView::showSelected()
{
    const JobVersion* const version = selected();
    if (version == nullptr) return;
    const JobVersion* const previous = version == versions_.data() ? version : version - 1;
    heading_->setText(previous->sql == version->sql ? tr("Version %1").arg(version->number)
                                                    : tr("Version %1, compared with version %2")
                                                          .arg(version->number)
                                                          .arg(previous->number));
    rollBack_->setEnabled(canRollBack_ && version != &versions_.back());
    rollBack_->setToolTip(tr("Returns the job to the selected earlier version"));
    text_->document()->setDefaultFont(theme_.mono());
    text_->setPlainText(
        version->sql.empty()
            ? tr("This version is defined by flags, which only the machines store.")
            : diffLines(shownSql(previous->sql), shownSql(version->sql)).join(u'\n'));
    markChangedLines(*text_, theme_.tokens());
}

}  // namespace foreshard::ui
