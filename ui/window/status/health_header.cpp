#include "ui/window/status/health_header.h"

#include "ui/bridge/shard_names.h"
#include "ui/bridge/health/survivor.h"
#include "ui/bridge/health/waiting_rows.h"
#include "ui/models/event_feed_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QEvent>
#include <QHBoxLayout>
#include <QLabel>
#include <QStyle>
#include <QToolButton>
#include <QVBoxLayout>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr std::size_t kPartsMax = 8;
constexpr int kBetweenParts = 4;
constexpr int kAroundPart = 8;

void setRole(QWidget* widget, const QString& role)
{
    if (widget->property("role").toString() == role) return;
    widget->setProperty("role", role);
    widget->style()->unpolish(widget);
    widget->style()->polish(widget);
}

QString roleOf(HealthTone tone)
{
    switch (tone) {
        case HealthTone::kPlain:
            return QStringLiteral("part");
        case HealthTone::kHigh:
            return QStringLiteral("part-high");
        case HealthTone::kFailed:
            return QStringLiteral("part-failed");
    }
    return {};
}

// Never by its colour alone.
QString shownText(const HealthPart& part)
{
    switch (part.tone) {
        case HealthTone::kPlain:
            return part.text;
        case HealthTone::kHigh:
            return QStringLiteral("\u25B3 ") + part.text;
        case HealthTone::kFailed:
            return QStringLiteral("\u2715 ") + part.text;
    }
    return {};
}

// Only load is forecast: latency and failures are figures of the present.
std::vector<HealthPart> forecastParts(const ClusterSnapshot& future, const HealthLimits& limits)
{
    if (future.nodes.empty()) return {};
    const NodeSnapshot& busiest = *std::ranges::max_element(future.nodes, {}, &NodeSnapshot::load);
    const bool full = busiest.load >= limits.nodeLoad;
    return {{QObject::tr("busiest: %1, forecast at %2 of capacity")
                 .arg(nodeName(future, busiest.id), formatPercent(busiest.load)),
             full ? HealthTone::kHigh : HealthTone::kPlain,
             full,
             {.node = busiest.id, .page = QStringLiteral("board")}}};
}

QLabel* plainLabel(QWidget* parent, const QString& name, const QString& role = {})
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setAccessibleName(name);
    if (!role.isEmpty()) label->setProperty("role", role);
    return label;
}

}  // namespace

HealthHeader::HealthHeader(EngineBridge& bridge, const AlertWatch& alerts, const Theme& theme,
                           QWidget* parent)
    : QWidget(parent), bridge_(bridge), alerts_(alerts), theme_(theme)
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kAroundPanel);
    auto* words = new QVBoxLayout;
    words->setSpacing(0);
    state_ = plainLabel(this, tr("State"));
    time_ = plainLabel(this, tr("Time shown"), QStringLiteral("soft"));
    time_->setObjectName(QStringLiteral("wallClock"));
    words->addWidget(state_);
    words->addWidget(time_);
    row->addLayout(words);
    auto* health = new QVBoxLayout;
    health->setSpacing(0);
    line_ = new QWidget(this);
    line_->setAccessibleName(tr("Health"));
    line_->setMinimumWidth(1);
    line_->installEventFilter(this);
    for (std::size_t i = 0; i < kPartsMax; ++i) {
        auto* button = new QToolButton(line_);
        button->setFocusPolicy(Qt::StrongFocus);
        button->setCursor(Qt::PointingHandCursor);
        button->setProperty("role", QStringLiteral("part"));
        button->hide();
        connect(button, &QToolButton::clicked, this, [this, i] {
            if (i < parts_.size()) Q_EMIT jumpWanted(parts_[i].target);
        });
        buttons_.push_back(button);
    }
    figures_ = plainLabel(this, tr("Metrics"), QStringLiteral("soft"));
    figures_->setMinimumWidth(1);
    figures_->setIndent(space::kInCard);
    health->addWidget(line_, 1);
    health->addWidget(figures_);
    row->addLayout(health, 1);
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    applyTheme();
    refresh();
}

void HealthHeader::applyTheme()
{
    state_->setFont(theme_.title());
    time_->setFont(theme_.label());
    figures_->setFont(theme_.label());
    // Wide enough for the longest ones, so that nothing to the right ever jumps.
    state_->setMinimumWidth(
        QFontMetrics(theme_.title()).horizontalAdvance(conditionText(Condition::kSourceEnded)));
    time_->setMinimumWidth(
        QFontMetrics(theme_.label())
            .horizontalAdvance(tr("frozen at %1 UTC").arg(QStringLiteral("00:00:00"))));
    line_->setFixedHeight(QFontMetrics(theme_.body()).height() + 8);
    fit();
}

QString HealthHeader::sentence() const
{
    QStringList words;
    for (const HealthPart& part : parts_)
        words.append(part.text);
    return words.join(QStringLiteral(", "));
}

void HealthHeader::refresh()
{
    showParts(partsNow());
    // Of a lost engine these are how it was.
    line_->setEnabled(bridge_.linkState() != LinkState::kLost);
    showState();
    figures_->setText(figures());
}

// The sentence is about the moment that is shown; where nothing runs, about what that means.
std::vector<HealthPart> HealthHeader::partsNow() const
{
    const SnapshotPtr& snapshot = bridge_.wholeSnapshot();
    if (!snapshot || (lacksLeader(bridge_) && !bridge_.rewound())) return {};
    if (bridge_.rewound()) return healthOf(*snapshot, alerts_.limits());
    if (bridge_.showsFuture()) return forecastParts(*snapshot, alerts_.limits());
    const Condition condition = conditionOf(bridge_);
    const bool over = condition == Condition::kFinished || condition == Condition::kStopped;
    const bool known = bridge_.live() && !over;
    std::vector<HealthPart> parts =
        known ? healthOf(*snapshot, alerts_.limits()) : std::vector<HealthPart>{};
    const QString hint = conditionHint(condition);
    // A job whose rows wait in open windows has not caught up.
    const bool waits = condition == Condition::kIdle && stalledRowsOf(*snapshot);
    const bool isAlerted = !parts.empty() && parts.front().sinceMs != 0;
    if (!hint.isEmpty() && !waits && !isAlerted)
        parts.insert(parts.begin(),
                     {hint, HealthTone::kPlain, false, {.page = QStringLiteral("events")}});
    return parts;
}

void HealthHeader::showState()
{
    const Condition condition = conditionOf(bridge_);
    const auto any = [this](HealthTone tone) {
        return std::any_of(parts_.begin(), parts_.end(), [tone](const HealthPart& part) {
            return part.wrong && part.tone == tone;
        });
    };
    // Never a calm word over a cluster that is not well.
    const bool past = bridge_.rewound() && condition != Condition::kLost;
    const bool stood = past && bridge_.snapshot()->state == EngineState::kDone;
    const bool runs = !stood && (condition == Condition::kRunning || past);
    const bool burns =
        (runs || (!past && condition == Condition::kIdle)) && any(HealthTone::kFailed);
    const bool warns = condition == Condition::kIdle && !parts_.empty() && parts_[0].sinceMs != 0;
    const bool full = (runs || warns) && !burns && any(HealthTone::kHigh);
    // Late and rejected records come last of what is wrong, and say nothing of load.
    const bool late = full && parts_.front().id == QStringLiteral("late");
    const bool rejects = full && parts_.front().id == QStringLiteral("rejected");
    const bool loaded = full && parts_.front().id == QStringLiteral("full");
    const bool isLeaderless = lacksLeader(bridge_);
    const bool isFailed = isLeaderless || burns || (!past && isTrouble(condition));
    state_->setText(bridge_.showsFuture() ? tr("\u25C7 forecast")
                    : isLeaderless        ? noLeaderText()
                    : burns               ? tr("\u25B2 unhealthy")
                    : late                ? tr("\u25B3 records late")
                    : rejects             ? tr("\u25B3 rows rejected")
                    : loaded              ? tr("\u25B3 high load")
                    : full                ? tr("\u25B3 warning")
                    : stood               ? conditionText(Condition::kStopped)
                                          : conditionText(past ? Condition::kRunning : condition));
    setRole(state_, isFailed ? QStringLiteral("failed")
                    : full   ? QStringLiteral("high")
                             : QString());
    state_->setToolTip(tipCell(bridge_.linkDescription()));
    time_->setText(timeText());
    setRole(time_, bridge_.paused() ? QStringLiteral("accent") : QStringLiteral("soft"));
}

QString HealthHeader::timeText() const
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot) return tr("no data yet");
    const QString time = momentText(snapshot->wallMs, bridge_.newest()->wallMs);
    if (bridge_.showsFuture()) return tr("for %1 UTC").arg(time);
    if (bridge_.rewound()) return tr("as of %1 UTC").arg(time);
    if (bridge_.paused()) return tr("frozen at %1 UTC").arg(time);
    return bridge_.live() ? tr("%1 UTC").arg(time)
                          : formatDateTime(snapshot->wallMs).section(u'.', 0, 0) + tr(" UTC");
}

QString HealthHeader::figures() const
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot || bridge_.showsFuture()) return {};
    QStringList words;
    if (bridge_.linkState() == LinkState::kLost) words << tr("last known");
    if (bridge_.live() && bridge_.dataAgeMs() > kLateAfterMs)
        words << tr("data age %1").arg(formatAge(bridge_.dataAgeMs()));
    if (bridge_.live())
        words << formatRate(snapshot->recordsPerSecond)
              << tr("%1 read").arg(formatByteRate(snapshot->bytesPerSecond))
              << tr("%1 checkpoints").arg(formatCount(snapshot->checkpointCount));
    else
        words << tr("%1 records applied").arg(formatCount(snapshot->recordsApplied))
              << tr("%1 checkpoints retained").arg(formatCount(snapshot->checkpointCount));
    // Without a history nobody tells of moves. A cluster's count of them falls with its leader.
    if (snapshot->machines.empty() && (bridge_.live() || !snapshot->events.empty()))
        words << (snapshot->movesDone == 1
                      ? tr("1 move done")
                      : tr("%1 moves done").arg(formatCount(snapshot->movesDone)));
    return words.join(QStringLiteral("  \u00B7  "));
}

void HealthHeader::showParts(std::vector<HealthPart> parts)
{
    if (parts.size() > buttons_.size()) parts.resize(buttons_.size());
    parts_ = std::move(parts);
    for (std::size_t i = 0; i < buttons_.size(); ++i) {
        const bool used = i < parts_.size();
        QToolButton* button = buttons_[i];
        if (!used) continue;
        button->setAccessibleName(parts_[i].text);
        const QString& why = parts_[i].why;
        if (button->accessibleDescription() != why) button->setAccessibleDescription(why);
        button->setToolTip(why.isEmpty() ? QString() : tipCell(why));
        setRole(button, roleOf(parts_[i].tone));
    }
    fit();
}

// What is wrong comes first, and is shortened to fit. A later part without room is left out whole.
void HealthHeader::fit()
{
    int left = 0;
    bool room = true;
    for (std::size_t i = 0; i < buttons_.size(); ++i) {
        QToolButton* button = buttons_[i];
        const QFontMetrics metrics = button->fontMetrics();
        QString text = i < parts_.size() ? shownText(parts_[i]) : QString();
        if (i == 0 && !parts_.empty() && parts_.front().wrong)
            text = metrics.elidedText(text, Qt::ElideRight, line_->width() - 2 * kAroundPart - 1);
        const int width = metrics.horizontalAdvance(text) + 2 * kAroundPart;
        button->setText(text.replace(u'&', QStringLiteral("&&")));
        room = room && i < parts_.size() && left + width <= line_->width();
        if (room) button->setGeometry(left, 0, width, line_->height());
        if (button->isHidden() == room) button->setVisible(room);
        left += width + kBetweenParts;
    }
}

// A longer word for the state leaves the line less room.
bool HealthHeader::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == line_ && event->type() == QEvent::Resize) fit();
    return QWidget::eventFilter(watched, event);
}

void HealthHeader::resizeEvent(QResizeEvent* event)
{
    QWidget::resizeEvent(event);
    layout()->activate();
    fit();
}

}  // namespace foreshard::ui
