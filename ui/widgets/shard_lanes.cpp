#include "ui/widgets/shard_lanes.h"

#include "ui/theme/formatting.h"

#include <QMouseEvent>
#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kTitle = 36;
constexpr int kLabels = 96;
constexpr int kLaneMin = 15;
constexpr WallMillis kReplayMs = 30'000;
constexpr WallMillis kSampleMsMax = 2000;  // beyond it nothing was measured

auto within(const std::deque<LoadSample>& samples, WallRange range)
{
    return std::pair{std::ranges::lower_bound(samples, range.fromMs, {}, &LoadSample::wallMs),
                     std::ranges::upper_bound(samples, range.toMs, {}, &LoadSample::wallMs)};
}

struct Stay {
    NodeId node;
    WallRange time;
};

std::vector<Stay> staysOf(const std::deque<LoadSample>& samples, WallRange range)
{
    std::vector<Stay> stays;
    for (auto [at, end] = within(samples, range); at != end; ++at) {
        if (!stays.empty()) stays.back().time.toMs = at->wallMs;
        if (stays.empty() || stays.back().node != at->node)
            stays.push_back({at->node, {at->wallMs, at->wallMs}});
    }
    return stays;
}

// The stretch of `lane` that `part` is of `whole`.
QRect stretchOf(const QRect& lane, WallRange whole, WallRange part)
{
    const auto x = [&](WallMillis at) {
        return static_cast<int>((at - whole.fromMs) * lane.width() / (whole.toMs - whole.fromMs));
    };
    return {lane.left() + x(part.fromMs), lane.top(), x(part.toMs) - x(part.fromMs), lane.height()};
}

}  // namespace

ShardLanes::ShardLanes(Kind kind, EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QFrame(parent), kind_(kind), bridge_(bridge), theme_(theme)
{
    setProperty("role", QStringLiteral("panel"));
    setAccessibleName(kind == Kind::kOwner ? tr("Owner of each shard over time")
                                           : tr("Records since each shard's checkpoint"));
    connect(&bridge_, &EngineBridge::figuresChanged, this, &ShardLanes::refresh);
    connect(&bridge_, &EngineBridge::selectionChanged, this, &ShardLanes::refresh);
}

void ShardLanes::showEvent(QShowEvent* event)
{
    QFrame::showEvent(event);
    refresh();
}

void ShardLanes::refresh()
{
    if (!isVisible()) return;
    QStringList lanes;
    for (const ShardSnapshot& shard : shards()) {
        QStringList words;
        if (kind_ == Kind::kReplay) {
            words << formatCount(shard.bufferedRecords);
        } else {
            for (const Stay& stay : staysOf(bridge_.history().samples(shard.id), range()))
                words << nodeName(stay.node);
        }
        lanes << tr("%1: %2").arg(shardName(shard.id), words.join(QStringLiteral(", ")));
    }
    setAccessibleDescription(lanes.join(QStringLiteral("; ")));
    update();
}

QRect ShardLanes::plot() const
{
    return rect().adjusted(kLabels, kTitle, -space::kAroundPanel, -space::kRowHeight);
}

// REQUIRES: there are shards().
WallRange ShardLanes::range() const
{
    const WallMillis to = bridge_.snapshot()->wallMs;
    const WallMillis oldest = std::min(bridge_.history().cluster().front().wallMs, to - 1);
    const WallMillis from = kind_ == Kind::kOwner ? bridge_.time().chosen().fromMs : to - kReplayMs;
    return {std::clamp(from, oldest, to - 1), to};
}

std::span<const ShardSnapshot> ShardLanes::shards() const
{
    if (!bridge_.snapshot() || bridge_.history().cluster().empty()) return {};
    const std::span all(bridge_.snapshot()->shards);
    const auto room = static_cast<std::size_t>(std::max(1, plot().height() / kLaneMin));
    if (all.size() <= room) return all;
    const auto selected = std::ranges::find_if(
        all, [this](const ShardSnapshot& one) { return bridge_.selectedShard() == one.id; });
    const auto at = static_cast<std::size_t>(selected == all.end() ? 0 : selected - all.begin());
    return all.subspan(std::min(at / room * room, all.size() - room), room);
}

std::uint64_t ShardLanes::mostToReplay() const
{
    std::uint64_t most = 1;
    for (const ShardSnapshot& shard : shards())
        for (auto [at, end] = within(bridge_.history().samples(shard.id), range()); at != end; ++at)
            most = std::max(most, at->bufferedRecords);
    return most;
}

void ShardLanes::mousePressEvent(QMouseEvent* event)
{
    const auto shown = shards();
    const int y = event->pos().y() - plot().top();
    if (shown.empty() || y < 0 || y >= plot().height()) return;
    bridge_.selectShard(
        shown[static_cast<std::size_t>(y * std::ssize(shown) / plot().height())].id);
}

void ShardLanes::paintEvent(QPaintEvent* event)
{
    QFrame::paintEvent(event);
    QPainter painter(this);
    const Tokens& tokens = theme_.tokens();
    const std::uint64_t most = kind_ == Kind::kReplay ? mostToReplay() : 0;
    paintWords(painter, most);
    const auto shown = shards();
    const QRect all = plot();
    const int count = static_cast<int>(shown.size());
    int row = 0;
    for (const ShardSnapshot& shard : shown) {
        const QRect lane(all.left(), all.top() + row++ * all.height() / count, all.width(),
                         all.height() / count - 1);
        painter.setPen(bridge_.selectedShard() == shard.id ? tokens.accent : tokens.textSoft);
        painter.drawText(QRect(space::kAroundPanel, lane.top(), kLabels, lane.height()),
                         Qt::AlignVCenter, shardName(shard.id));
        if (kind_ == Kind::kOwner)
            paintOwners(painter, shard.id, lane);
        else
            paintReplay(painter, shard.id, lane, most);
    }
}

void ShardLanes::paintWords(QPainter& painter, std::uint64_t most) const
{
    const QRect head(space::kAroundPanel, 0, width() - 2 * space::kAroundPanel, kTitle);
    painter.setFont(theme_.title());
    painter.setPen(theme_.tokens().text);
    painter.drawText(head, Qt::AlignVCenter, accessibleName());
    painter.setFont(theme_.label());
    painter.setPen(theme_.tokens().textSoft);
    if (shards().empty())
        return painter.drawText(rect(), Qt::AlignCenter, tr("No data for this time."));
    painter.drawText(head, Qt::AlignVCenter | Qt::AlignRight,
                     kind_ == Kind::kOwner
                         ? tr("each mark is a change of owner")
                         : tr("a full lane is %1 records").arg(formatCount(most)));
    const QRect foot(plot().left(), plot().bottom(), plot().width(), space::kRowHeight);
    painter.drawText(foot, Qt::AlignVCenter, formatTime(range().fromMs).left(8));
    painter.drawText(foot, Qt::AlignVCenter | Qt::AlignRight,
                     formatTime(range().toMs).left(8) + QStringLiteral(" UTC"));
    if (const std::size_t all = bridge_.snapshot()->shards.size(); all > shards().size())
        painter.drawText(
            foot, Qt::AlignCenter,
            tr("%1 of %2 shards: select another one to see it").arg(shards().size()).arg(all));
}

void ShardLanes::paintOwners(QPainter& painter, ShardId shard, const QRect& lane) const
{
    const Tokens& tokens = theme_.tokens();
    QColor later = tokens.text;
    later.setAlphaF(0.28F);
    bool moved = false;
    for (const Stay& stay : staysOf(bridge_.history().samples(shard), range())) {
        const QRect bar = stretchOf(lane, range(), stay.time);
        painter.fillRect(bar, moved ? later : tokens.surface3);
        if (moved)
            painter.fillRect(bar.left(), bar.top(), space::kFocusRing, bar.height(), tokens.text);
        moved = true;
        const QRect room = bar.adjusted(space::kInCard, 0, 0, 0);
        const QString name = nodeName(stay.node);
        painter.setPen(tokens.text);
        if (painter.fontMetrics().horizontalAdvance(name) <= room.width())
            painter.drawText(room, Qt::AlignVCenter, name);
    }
}

void ShardLanes::paintReplay(QPainter& painter, ShardId shard, const QRect& lane,
                             std::uint64_t most) const
{
    const Tokens& tokens = theme_.tokens();
    const QColor ink = bridge_.selectedShard() == shard ? tokens.accent : tokens.textFaint;
    painter.fillRect(lane.left(), lane.bottom(), lane.width(), 1, tokens.line);
    const WallRange whole = range();
    WallMillis before = whole.fromMs;
    for (auto [at, end] = within(bridge_.history().samples(shard), whole); at != end; ++at) {
        QRect bar =
            stretchOf(lane, whole, {std::max(before, at->wallMs - kSampleMsMax), at->wallMs});
        before = at->wallMs;
        if (at->bufferedRecords == 0) continue;
        const double share = static_cast<double>(at->bufferedRecords) / static_cast<double>(most);
        bar.setTop(lane.bottom() - static_cast<int>(share * (lane.height() - 1)));
        painter.fillRect(bar, ink);
    }
}

}  // namespace foreshard::ui
