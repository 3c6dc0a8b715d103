#include "ui/board/board_bar.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>

namespace foreshard::ui {
namespace {

constexpr int kFilterWidth = 180;

}  // namespace

BoardBar::BoardBar(const Theme& theme, QWidget* parent) : QWidget(parent)
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel, 0);
    row->setSpacing(space::kInCard);
    const auto box = [this, row](const QString& name, const QStringList& items) {
        auto* made = new QComboBox(this);
        made->addItems(items);
        made->setAccessibleName(name);
        made->setToolTip(name);
        connect(made, &QComboBox::currentIndexChanged, this, &BoardBar::choiceChanged);
        row->addWidget(made);
        return made;
    };
    QStringList metrics;
    for (const ShardMetric metric : kShardMetrics)
        metrics.append(metricTitle(metric));
    metric_ = box(tr("Metric shown on the cards"), metrics);
    order_ = box(tr("Order of the shards"), {tr("By number"), tr("Highest first"), tr("By class")});
    density_ = box(tr("Size of the cards"), {tr("Density: auto"), tr("Cards"), tr("Rows")});
    stage_ = box(tr("Stage"), {});
    stage_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    stage_->setMaximumWidth(kFilterWidth);
    stage_->hide();
    filter_ = new QLineEdit(this);
    filter_->setPlaceholderText(tr("Filter (/)"));
    filter_->setAccessibleName(tr("Filter the shards"));
    filter_->setToolTip(tr("17, high, node 2, moving, pinned or a key; all words must match"));
    filter_->setClearButtonEnabled(true);
    filter_->setFixedWidth(kFilterWidth);
    filter_->installEventFilter(this);
    connect(filter_, &QLineEdit::textChanged, this, &BoardBar::choiceChanged);
    row->addWidget(filter_);
    const auto label = [this, &theme] {
        auto* made = new QLabel(this);
        made->setTextFormat(Qt::PlainText);
        made->setFont(theme.label());
        made->setProperty("role", QStringLiteral("soft"));
        return made;
    };
    count_ = label();
    scale_ = label();
    row->addWidget(count_);
    row->addStretch(1);
    row->addWidget(scale_);
}

BoardChoice BoardBar::choice() const
{
    BoardChoice choice;
    choice.metric = kShardMetrics[static_cast<std::size_t>(metric_->currentIndex())];
    choice.highestFirst = order_->currentIndex() == 1;
    choice.byClass = order_->currentIndex() == 2;
    choice.density = static_cast<BoardDensity>(density_->currentIndex());
    choice.words = filter_->text().simplified().split(u' ', Qt::SkipEmptyParts);
    if (stage_->currentIndex() > 0)
        choice.stage = static_cast<std::uint32_t>(stage_->currentIndex() - 1);
    return choice;
}

void BoardBar::setStages(const QStringList& names)
{
    if (names == stageNames_) return;
    stageNames_ = names;
    stage_->clear();
    stage_->addItems(QStringList{tr("All stages")} + names);
    filter_->setFixedWidth(names.isEmpty() ? kFilterWidth : kFilterWidth * 2 / 3);
    stage_->setVisible(!names.isEmpty());
}

void BoardBar::setScale(const QString& scale)
{
    // A forecast has no sparklines, and no metric but the load.
    scale_->setVisible(!scale.isEmpty());
    metric_->setVisible(!scale.isEmpty());
    QString text = tr("Sparklines: last 20 s, 0\u2013%1").arg(scale);
    scale_->setToolTip(text);
    // The choice of a stage takes the room of the full text.
    if (!stageNames_.isEmpty()) text = QStringLiteral("0\u2013%1").arg(scale);
    if (scale_->text() != text) scale_->setText(text);
}

void BoardBar::setCount(std::size_t shown, std::size_t all)
{
    const QString text = shown == all ? QString() : tr("%1 of %2 shards").arg(shown).arg(all);
    if (count_->text() != text) count_->setText(text);
}

void BoardBar::focusFilter()
{
    filter_->setFocus();
    filter_->selectAll();
}

bool BoardBar::eventFilter(QObject* watched, QEvent* event)
{
    if (event->type() != QEvent::KeyPress) return QWidget::eventFilter(watched, event);
    const int key = static_cast<QKeyEvent*>(event)->key();
    if (key == Qt::Key_Escape) filter_->clear();
    const bool leaves = key == Qt::Key_Escape || key == Qt::Key_Return || key == Qt::Key_Enter;
    if (leaves) Q_EMIT left();
    return leaves;
}

}  // namespace foreshard::ui
