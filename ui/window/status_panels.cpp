#include "ui/window/status_panels.h"

#include "ui/bridge/partition_texts.h"
#include "ui/models/event_feed_model.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>
#include <QStatusBar>
#include <QStyle>
#include <QVBoxLayout>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

// A path may be longer than the window, which it must not widen.
constexpr int kLinkWidthMax = 260;
constexpr int kPageWidthMax = 380;

QString whereText(const EngineBridge& bridge, const QLabel* label, int widthMax)
{
    return label->fontMetrics().elidedText(bridge.linkDescription(), Qt::ElideMiddle, widthMax);
}

QLabel* plainLabel(QWidget* parent, const QString& role = {})
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    if (!role.isEmpty()) label->setProperty("role", role);
    return label;
}

void setRole(QLabel* label, const QString& role)
{
    if (label->property("role").toString() == role) return;
    label->setProperty("role", role);
    label->style()->unpolish(label);
    label->style()->polish(label);
}

QString ageText(const EngineBridge& bridge)
{
    const qint64 age = bridge.dataAgeMs();
    if (age < 0) return QObject::tr("no data yet");
    return QObject::tr("data age %1").arg(formatAge(age));
}

// A picture of files is as old as it says; that is no alarm.
bool old(const EngineBridge& bridge) { return bridge.live() && bridge.dataAgeMs() > kLateAfterMs; }

QString forecastQualityText(const PredictorStatus& predictor)
{
    const GateCode code = predictor.gateCode;
    if (code == GateCode::kNoAnswer || code == GateCode::kFailed
        || code == GateCode::kInvalidForecast)
        return QObject::tr("Forecast model unavailable, using recent load");
    if (code == GateCode::kInaccurate)
        return QObject::tr("Forecast model inaccurate, using recent load");
    if (!(predictor.errorRatio > 0)) return QObject::tr("Forecast error not measured yet");
    const long percent = std::lround(100 * (predictor.errorRatio - 1));
    if (percent == 0) return QObject::tr("Forecast error equal to a moving average");
    return percent < 0 ? QObject::tr("Forecast error %1 % below a moving average").arg(-percent)
                       : QObject::tr("Forecast error %1 % above a moving average").arg(percent);
}

QString gateText(const EngineBridge& bridge, const PredictorStatus& predictor)
{
    if (bridge.live()) return forecastQualityText(predictor);
    return bridge.sight() == EngineSight::kElsewhere
               ? QObject::tr("an engine is running, not connected")
               : QObject::tr("no engine is running");
}

QString raftText(const EngineBridge& bridge, const RaftSnapshot& raft)
{
    if (raft.term == 0) return {};  // files do not keep it of a past moment
    if (!bridge.live()) return QObject::tr("Raft term %1").arg(raft.term);
    return QObject::tr("Raft leader: member %1, term %2").arg(raft.leader).arg(raft.term);
}

// The whole text as a tip, and of it what fits; a label alone cuts letters in half.
void setElided(QLabel* label, const QString& text)
{
    label->setToolTip(tipCell(text));
    label->setText(label->fontMetrics().elidedText(text, Qt::ElideRight, label->width() - 2));
}

}  // namespace

// ------------------------------------------------------------------------------ strip

StatusStrip::StatusStrip(EngineBridge& bridge, const Theme& theme, QStatusBar* bar)
    : QObject(bar), bridge_(bridge), theme_(theme)
{
    link_ = plainLabel(bar);
    raft_ = plainLabel(bar);
    gate_ = plainLabel(bar);
    gate_->setMinimumWidth(60);  // its tip has the whole of it
    age_ = plainLabel(bar);
    link_->setAccessibleName(tr("Connection"));
    raft_->setAccessibleName(tr("Control log"));
    gate_->setAccessibleName(tr("Load predictor"));
    bar->setSizeGripEnabled(false);
    bar->addWidget(link_);
    bar->addWidget(raft_);
    bar->addWidget(gate_, 1);
    age_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    bar->addPermanentWidget(age_);
    gate_->setMinimumWidth(1);
    const QFontMetrics metrics(theme_.body());
    age_->setMinimumWidth(
        metrics.horizontalAdvance(QObject::tr("data age %1").arg(formatAge(9'999'900))) + 24);
    refresh();
}

void StatusStrip::refresh()
{
    const QString shown = whereText(bridge_, link_, kLinkWidthMax);
    link_->setToolTip(tipCell(bridge_.linkDescription()));
    const bool lost = conditionOf(bridge_) == Condition::kLost;
    switch (bridge_.linkState()) {
        case LinkState::kConnecting:
            link_->setText(tr("\u25CC connecting to %1").arg(shown));
            break;
        case LinkState::kConnected:
            link_->setText(tr("\u25CF %1").arg(shown));
            break;
        case LinkState::kLost:
            link_->setText(lost ? tr("\u2715 disconnected")
                                : tr("\u25CC connecting to %1").arg(shown));
            break;
    }
    setRole(link_, lost ? QStringLiteral("failed") : QString());
    if (const auto snapshot = bridge_.snapshot()) {
        // Only the cluster has a leader, and only a partition has a predictor.
        raft_->setText(isOnePartition(snapshot.get()) ? partitionTitle(snapshot->partition)
                                                      : raftText(bridge_, snapshot->raft));
        const bool summary = bridge_.live() && isWholeCluster(snapshot.get());
        setElided(gate_, summary ? tr("Latency and lag are those of the slowest partition")
                                 : gateText(bridge_, snapshot->predictor));
        if (bridge_.live() && !summary)
            gate_->setToolTip(
                tipCell(tr("predictor: %1").arg(engineText(snapshot->predictor.gate))));
    }
    age_->setText(ageText(bridge_));
    setRole(age_, old(bridge_) ? QStringLiteral("failed") : QString());
}

// ------------------------------------------------------------------------------ empty page

StatusEmptyPage::StatusEmptyPage(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    auto* column = new QVBoxLayout(this);
    column->addStretch(2);
    title_ = plainLabel(this);
    title_->setAlignment(Qt::AlignCenter);
    text_ = plainLabel(this, QStringLiteral("soft"));
    text_->setAlignment(Qt::AlignCenter);
    text_->setWordWrap(true);
    column->addWidget(title_);
    column->addSpacing(space::kInCard);
    column->addWidget(text_);
    column->addSpacing(space::kAroundPanel);
    remedy_ = new QPushButton(this);
    remedy_->setProperty("role", QStringLiteral("primary"));
    connect(remedy_, &QPushButton::clicked, this, &StatusEmptyPage::remedyRequested);
    column->addWidget(remedy_, 0, Qt::AlignHCenter);
    column->addStretch(3);
    applyTheme();
    refresh();
}

void StatusEmptyPage::applyTheme() { title_->setFont(theme_.title()); }

void StatusEmptyPage::explain(Explanation explanation)
{
    explanation_ = std::move(explanation);
    refresh();
}

void StatusEmptyPage::refresh()
{
    const QString where = whereText(bridge_, text_, kPageWidthMax);
    text_->setToolTip(tipCell(bridge_.linkDescription()));
    remedy_->setText(explanation_.remedy);
    remedy_->setVisible(!explanation_.remedy.isEmpty());
    if (isExplained()) {
        title_->setText(explanation_.title);
        text_->setText(explanation_.text);
    } else if (bridge_.linkState() == LinkState::kLost) {
        title_->setText(tr("No engine is responding"));
        text_->setText(
            tr("%1\nCheck that the engine is running and reachable; the console keeps retrying.")
                .arg(where));
    } else {
        title_->setText(tr("Waiting for the first data"));
        text_->setText(
            tr("From %1. Nodes, shards and their loads appear here once it responds.").arg(where));
    }
}

}  // namespace foreshard::ui
