#include "ui/timeline/timeline_details.h"

#include "ui/bridge/shard_names.h"
#include "ui/models/checkpoint_table_model.h"
#include "ui/theme/formatting.h"

#include <QApplication>
#include <QClipboard>
#include <QGridLayout>
#include <QLabel>
#include <QPushButton>
#include <QVBoxLayout>

#include <cmath>

namespace foreshard::ui {

namespace {

QString change(double now, double before)
{
    if (before <= 0) return unknownText();
    const double percent = (now / before - 1) * 100;
    if (std::abs(percent) < 0.5) return QObject::tr("unchanged");
    return QStringLiteral("%1%2 %")
        .arg(percent > 0 ? QStringLiteral("+") : QString())
        .arg(QString::number(percent, 'f', 0));
}

double tookMicros(const CheckpointInfo& info)
{
    return static_cast<double>(info.snapshotMicros + info.storeMicros);
}

QString statusAdvice(CheckpointStatus status)
{
    switch (status) {
        case CheckpointStatus::kUnknown:
            return QObject::tr("This engine version does not report which checkpoints it retains.");
        case CheckpointStatus::kDeleted:
            return QObject::tr("Deleted. Use “Create savepoint” to keep the newest checkpoint.");
        case CheckpointStatus::kRestorable:
            return QObject::tr("Restorable until newer checkpoints replace it. Pin it to keep it.");
        case CheckpointStatus::kSavepoint:
            return QObject::tr("Pinned as a savepoint, and kept until you release it.");
    }
    return {};
}

}  // namespace

TimelineDetails::TimelineDetails(const Theme& theme, QWidget* parent)
    : QFrame(parent),
      theme_(theme),
      title_(new QLabel{this}),
      facts_(new QWidget{this}),
      grid_(new QGridLayout{facts_}),
      acts_(new QWidget{this})
{
    setProperty("role", QStringLiteral("plain"));
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kInCard);
    title_->setTextFormat(Qt::PlainText);
    title_->setWordWrap(true);
    column->addWidget(title_);
    auto* acts = new QVBoxLayout{acts_};
    acts->setContentsMargins(0, 0, 0, 0);
    acts->setSpacing(space::kUnit);
    status_ = new QLabel{acts_};
    status_->setWordWrap(true);
    acts->addWidget(status_);
    pin_ = addAct(tr("Pin as savepoint"),
                  tr("Keeps this checkpoint until you release it, under the name entered below the "
                     "timeline or an automatic one"),
                  &TimelineDetails::pinWanted);
    acts->addWidget(pin_);
    restore_ =
        addAct(tr("Rewind\u2026"), tr("Loads this checkpoint and replays the records after it"),
               &TimelineDetails::restoreWanted);
    acts->addWidget(restore_);
    acts->addWidget(addAct(tr("Show this moment"),
                           tr("Rewinds all pages to the time of this checkpoint"),
                           &TimelineDetails::momentWanted));
    acts->addWidget(
        addAct(tr("Find its last record"),
               tr("Shows the buffer box, segment and checkpoints that contain the record"),
               &TimelineDetails::recordsWanted));
    column->addWidget(acts_);
    column->addWidget(facts_);
    zoom_ = addAct(tr("Zoom to selection"), tr("Fits the selected time range to the timeline (F)"),
                   &TimelineDetails::areaWanted);
    column->addWidget(zoom_);
    auto* copy = new QPushButton{tr("Copy details"), this};
    column->addWidget(copy);
    column->addStretch(1);
    grid_->setContentsMargins(0, 0, 0, 0);
    grid_->setVerticalSpacing(space::kUnit);
    grid_->setHorizontalSpacing(space::kInCard);
    grid_->setColumnStretch(1, 1);
    connect(copy, &QPushButton::clicked, this, [this] { this->copy(); });
    connect(&theme_, &Theme::changed, this, [this] { applyTheme(); });
    applyTheme();
}

QPushButton* TimelineDetails::addAct(const QString& text, const QString& tip,
                                     void (TimelineDetails::*wanted)())
{
    auto* button = new QPushButton{text, this};
    button->setToolTip(tip);
    connect(button, &QPushButton::clicked, this, wanted);
    return button;
}

void TimelineDetails::applyTheme() { title_->setFont(theme_.title()); }

void TimelineDetails::setStatus(CheckpointStatus status, bool takesCommands)
{
    status_->setText(statusAdvice(status));
    pin_->setEnabled(takesCommands && status == CheckpointStatus::kRestorable);
    restore_->setEnabled(takesCommands && status != CheckpointStatus::kDeleted);
}

void TimelineDetails::show(const std::vector<ClusterMark>& marks)
{
    constexpr std::size_t kListed = 20;
    Facts facts{{QObject::tr("Time (UTC)"), utcCell(marks.front().time.fromMs)}};
    facts += marks.front().facts;
    for (std::size_t i = 1; i < std::min(marks.size(), kListed); ++i)
        facts.append({formatTime(marks[i].time.fromMs), marks[i].label});
    acts_->setVisible(false);
    zoom_->setVisible(true);
    showFacts(QString(marks.front().label).replace(QStringLiteral(", "), QStringLiteral(",\n")),
              facts);
}

void TimelineDetails::show(const CheckpointInfo& info, const CheckpointInfo* before,
                           const ClusterSnapshot& newest)
{
    Facts facts = checkpointFacts(info, newest);
    if (before != nullptr) {
        const QString against = tr("Compared with %1").arg(before->id.value);
        facts.append({against, tr("%1 in size, %2 in time")
                                   .arg(change(static_cast<double>(info.bytes),
                                               static_cast<double>(before->bytes)),
                                        change(tookMicros(info), tookMicros(*before)))});
    }
    acts_->setVisible(true);
    zoom_->setVisible(false);
    showFacts(tr("Checkpoint %1").arg(info.id.value), facts);
}

void TimelineDetails::show(const TimelineArea& area, const AreaSummary& sum,
                           const ClusterSnapshot& newest)
{
    acts_->setVisible(false);
    zoom_->setVisible(true);
    const bool some = sum.checkpoints > 0;
    showFacts(tr("Selection"),
              {{tr("From (UTC)"), formatTime(static_cast<WallMillis>(area.fromMs))},
               {tr("To (UTC)"), formatTime(static_cast<WallMillis>(area.toMs))},
               {tr("Duration"), formatMillis(area.toMs - area.fromMs)},
               {tr("Shards"), formatCount(sum.shards)},
               {tr("Checkpoints"),
                tr("%1, %2 of them full").arg(formatCount(sum.checkpoints), formatCount(sum.full))},
               {tr("Size"), formatBytes(sum.bytes)},
               {tr("Keys"), formatCount(sum.keys)},
               {tr("Duration, p50"), some ? formatMillis(sum.p50Ms) : unknownText()},
               {tr("Duration, p95"), some ? formatMillis(sum.p95Ms) : unknownText()},
               {tr("Duration, max"),
                some ? tr("%1, %2").arg(formatMillis(sum.mostMs), shardName(newest, sum.slowest))
                     : unknownText()}});
}

void TimelineDetails::showFacts(const QString& title, const Facts& facts)
{
    title_->setText(title);
    text_ = title;
    int row = 0;
    for (const auto& [name, value] : facts) {
        text_ += QStringLiteral("\n%1: %2").arg(name, value);
        if (grid_->itemAtPosition(row, 0) == nullptr) {
            auto* label = new QLabel{facts_};
            label->setProperty("role", QStringLiteral("soft"));
            label->setAlignment(Qt::AlignLeft | Qt::AlignTop);
            label->setWordWrap(true);
            grid_->addWidget(label, row, 0);
            auto* shown = new QLabel{facts_};
            shown->setTextFormat(Qt::PlainText);
            shown->setWordWrap(true);
            shown->setAlignment(Qt::AlignRight | Qt::AlignTop);
            shown->setTextInteractionFlags(Qt::TextSelectableByMouse);
            grid_->addWidget(shown, row, 1);
        }
        auto* label = qobject_cast<QLabel*>(grid_->itemAtPosition(row, 0)->widget());
        auto* shown = qobject_cast<QLabel*>(grid_->itemAtPosition(row, 1)->widget());
        label->setText(name);
        shown->setAccessibleName(name);
        // A path has no spaces to break at; zero-width ones are offered after its separators.
        QString broken = value;
        broken.replace(u'/', QStringLiteral("/\u200B"));
        shown->setText(broken);
        label->show();
        shown->show();
        ++row;
    }
    for (; grid_->itemAtPosition(row, 0) != nullptr; ++row) {
        grid_->itemAtPosition(row, 0)->widget()->hide();
        grid_->itemAtPosition(row, 1)->widget()->hide();
    }
}

void TimelineDetails::copy() const { QApplication::clipboard()->setText(text_); }

}  // namespace foreshard::ui
