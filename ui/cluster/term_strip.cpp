#include "ui/cluster/term_strip.h"

#include "ui/cluster/leader_rules.h"
#include "ui/widgets/time_axis.h"

#include <QHelpEvent>
#include <QPainter>
#include <QToolTip>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kLaneHeight = 20;
constexpr int kLaneLabelMax = 200;

}  // namespace

TermStrip::TermStrip(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setObjectName(QStringLiteral("terms"));
    setAccessibleName(tr("Terms over time"));
}

void TermStrip::setTimeline(LeaderTimeline timeline, const ClusterSnapshot& shown)
{
    timeline_ = std::move(timeline);
    shownMs_ = shown.wallMs;
    lanes_.clear();
    for (const RaftMemberSnapshot& member : shown.raft.members)
        lanes_[member.id] = memberName(shown, member.id);
    for (const TermSpan& term : timeline_.terms)
        lanes_[term.leader] = term.leader ? memberName(shown, *term.leader) : tr("unknown member");
    const QFontMetrics metrics(theme_.label());
    int widest = metrics.horizontalAdvance(tr("commits"));
    for (const auto& [member, name] : lanes_)
        widest = std::max(widest, metrics.horizontalAdvance(name));
    labelWidth_ = std::min(widest, kLaneLabelMax) + space::kBetweenCards;
    setFixedHeight(kLaneHeight * static_cast<int>(lanes_.size() + (timeline_.hasShardMap ? 2 : 1)));
    setAccessibleDescription(timelineSummary(timeline_));
    update();
}

double TermStrip::xOf(WallMillis wallMs) const
{
    const double length = std::max(1.0, static_cast<double>(timeline_.range.lengthMs()));
    const double share = static_cast<double>(wallMs - timeline_.range.fromMs) / length;
    return labelWidth_ + std::clamp(share, 0.0, 1.0) * (width() - labelWidth_);
}

QRectF TermStrip::laneRect(std::ptrdiff_t lane) const
{
    return QRect(labelWidth_, static_cast<int>(lane) * kLaneHeight, width() - labelWidth_,
                 kLaneHeight - space::kUnit);
}

QRectF TermStrip::termRect(const TermSpan& term) const
{
    QRectF box = laneRect(std::distance(lanes_.begin(), lanes_.find(term.leader)));
    box.setLeft(xOf(term.time.fromMs));
    box.setRight(std::max(box.left() + 2, xOf(term.time.toMs) - 1));
    return box;
}

void TermStrip::paintFrame(QPainter& painter) const
{
    const Tokens& tokens = theme_.tokens();
    painter.setPen(tokens.textSoft);
    std::ptrdiff_t lane = 0;
    const auto paintLane = [&](const QString& name) {
        const QRectF box = laneRect(lane++);
        painter.fillRect(box, tokens.surface0);
        painter.drawText(QRectF(0, box.top(), labelWidth_, box.height()), Qt::AlignVCenter,
                         painter.fontMetrics().elidedText(name, Qt::ElideRight, kLaneLabelMax));
    };
    for (const auto& [member, name] : lanes_)
        paintLane(name);
    if (timeline_.hasShardMap) paintLane(tr("commits"));
    const QRectF axis = laneRect(lane);
    for (const TimeTick& tick : timeTicks(timeline_.range, axis.width())) {
        const double x = xOf(tick.atMs);
        painter.fillRect(QRectF(x, 0, 1, axis.top()), tokens.grid());
        const double half = painter.fontMetrics().horizontalAdvance(tick.label) / 2.0 + 1;
        if (x + half <= width())
            painter.drawText(QRectF(x - half, axis.top(), 2 * half, axis.height()), Qt::AlignCenter,
                             tick.label);
    }
}

void TermStrip::paintEvent(QPaintEvent* /*event*/)
{
    QPainter painter(this);
    const Tokens& tokens = theme_.tokens();
    painter.setFont(theme_.label());
    paintFrame(painter);
    painter.setPen(tokens.onAccent);
    for (const TermSpan& term : timeline_.terms) {
        const QRectF box = termRect(term);
        painter.fillRect(box, tokens.accent);
        const QRectF room = box.adjusted(space::kUnit, 0, 0, 0);
        const QString name = tr("term %1").arg(term.term);
        if (painter.fontMetrics().horizontalAdvance(name) <= room.width())
            painter.drawText(room, Qt::AlignVCenter, name);
    }
    const QRectF commits = laneRect(std::ssize(lanes_));
    const QRectF plot =
        laneRect(0).united(timeline_.hasShardMap ? commits : laneRect(std::ssize(lanes_) - 1));
    paintOutages(painter, theme_, plot, timeline_.range, timeline_.outages);
    for (const WallMillis commit : timeline_.commits)
        painter.fillRect(QRectF(xOf(commit) - 1, commits.top(), 2, commits.height()),
                         tokens.textSoft);
    if (shownMs_ < timeline_.range.toMs)
        painter.fillRect(QRectF(xOf(shownMs_), 0, 1, plot.height()), tokens.text);
}

bool TermStrip::event(QEvent* event)
{
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QString text;
    for (const TermSpan& term : timeline_.terms)
        if (termRect(term).contains(help->pos())) text = termSummary(term, timeline_.range.toMs);
    QToolTip::showText(help->globalPos(), text, this);
    return true;
}

}  // namespace foreshard::ui
