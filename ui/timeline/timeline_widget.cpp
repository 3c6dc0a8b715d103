#include "ui/timeline/timeline_widget.h"

#include "ui/theme/formatting.h"
#include "ui/timeline/timeline_input.h"

#include <QPainter>
#include <QScrollBar>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

namespace {

constexpr WallMillis kAfterRangeMs = 1'000;  // checkpoints are not quite ordered by time
constexpr double kDescribeEveryMs = 1'000;
constexpr double kSortEveryMs = 5'000;  // rows that jump more often cannot be followed

// A cluster reports its failures and elections. For one process, the scene has inferred them.
std::vector<ClusterMark> marksOf(const TimelineScene& scene, const SnapshotHistory& history,
                                 const ClusterSnapshot& newest, WallRange range)
{
    constexpr WallMillis kSameFailureMs = 3000;
    std::vector<ClusterMark> marks = machineMarks(newest, range);
    for (const TimelineMark& mark : scene.marks()) {
        const WallMillis at = std::llround(mark.timeMs);
        if (!range.has(at)) continue;
        if (mark.kind == TimelineMarkKind::kTermChange) {
            const QString label = QObject::tr("term %1").arg(mark.number);
            if (newest.machines.empty()) marks.push_back({MarkKind::kElection, {at, at}, label});
            continue;
        }
        const auto isReported = [at](const Milestone& one) {
            return at > one.wallMs - kSameFailureMs
                   && (one.endedMs == 0 || at < one.endedMs + kSameFailureMs);
        };
        if (!newest.partitions.empty() || std::ranges::any_of(newest.milestones, isReported))
            continue;
        marks.push_back(
            nodeLossMark(newest, history, NodeId{static_cast<std::uint32_t>(mark.number)}, at));
    }
    std::ranges::move(shardMarks(newest, history, range), std::back_inserter(marks));
    return marks;
}

QString sceneDescription(const TimelineScene& scene)
{
    return QObject::tr("%1 shards, %2 checkpoints from %3 to %4 UTC. Show as table lists them.")
        .arg(scene.lanes().size())
        .arg(scene.barCount())
        .arg(formatTime(static_cast<WallMillis>(scene.firstMs())),
             formatTime(static_cast<WallMillis>(scene.lastMs())));
}

}  // namespace

TimelineWidget::TimelineWidget(const Theme& theme, QWidget* parent)
    : QAbstractScrollArea(parent), theme_(theme), markRow_(new MarkRow(theme, time_, viewport()))
{
    setFocusPolicy(Qt::StrongFocus);
    setFrameShape(QFrame::NoFrame);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    viewport()->setMouseTracking(true);
    setAccessibleName(tr("Checkpoint timeline"));
    connect(&theme_, &Theme::changed, viewport(), qOverload<>(&QWidget::update));
    connect(verticalScrollBar(), &QScrollBar::valueChanged, this,
            [this](int value) { state_.scrollY = value; });
    input_ = std::make_unique<TimelineInput>(*this, time_, state_);
}

void TimelineWidget::observe(const SnapshotHistory& history, const ClusterSnapshot& snapshot,
                             std::optional<WallRange> range)
{
    range_ = range;
    scene_.observe(history, snapshot,
                   range && !state_.live ? range->toMs + kAfterRangeMs : INT64_MAX);
    scene_.addRetained(*state_.newest);
    state_.outages = history.outages();
    followRange();
    state_.marks =
        marksOf(scene_, history, *state_.newest, range.value_or(WallRange{0, INT64_MAX}));
    // Rows never slide away under the pointer, and sorted ones stay where they are for a while.
    const bool due = order() != TimelineOrder::kSlowest
                     || (!underMouse() && std::abs(scene_.lastMs() - arrangedMs_) >= kSortEveryMs);
    if (due || arrangedLanes_ != scene_.lanes().size()) arrange();
    updateScrollBar();
    if (std::abs(scene_.lastMs() - describedMs_) >= kDescribeEveryMs) {
        describedMs_ = scene_.lastMs();
        setAccessibleDescription(sceneDescription(scene_));
    }
    markRow_->setMarks(state_.marks);
    viewport()->update();
}

void TimelineWidget::setNewest(std::shared_ptr<const ClusterSnapshot> newest)
{
    if (newest == state_.newest) return;
    state_.newest = std::move(newest);
    viewport()->update();
}

void TimelineWidget::restart()
{
    unmark();
    scene_ = {};
    state_.followsRange = true;
    state_.rows.clear();
    arrangedLanes_ = 0;
}

void TimelineWidget::setPartition(std::uint32_t partition)
{
    if (std::exchange(state_.arrangement.partition, partition) == partition) return;
    unmark();
    scene_ = {};  // which lacks the intervals of the other partitions
    arrange();
}

void TimelineWidget::followRange()
{
    if (range_)
        time_.setBounds(static_cast<double>(range_->fromMs), static_cast<double>(range_->toMs));
    else
        time_.setBounds(scene_.firstMs(), scene_.lastMs());
    if (state_.followsRange) time_.fit();
}

void TimelineWidget::arrange()
{
    arrangedMs_ = scene_.lastMs();
    state_.rows = timelineRows(scene_, state_.arrangement);
    arrangedLanes_ = scene_.lanes().size();
}

void TimelineWidget::setOrder(TimelineOrder order)
{
    if (std::exchange(state_.arrangement.order, order) != order) state_.arrangement.folded.clear();
    unmark();  // it was one of rows that now stand elsewhere
    arrange();
    updateScrollBar();
    viewport()->update();
}

void TimelineWidget::setLive(bool live)
{
    state_.live = live;
    if (live) state_.followsRange = true;
    followRange();
    viewport()->update();
}

void TimelineWidget::setShownMoment(std::optional<WallMillis> at)
{
    state_.shownMs = static_cast<double>(at.value_or(0));
    const double span = time_.endMs() - time_.startMs();
    const bool hidden = state_.shownMs < time_.startMs() || state_.shownMs > time_.endMs();
    if (at && hidden) time_.show(state_.shownMs - span / 2, state_.shownMs + span / 2);
    if (at && hidden) markRow_->arrange();
    viewport()->update();
}

void TimelineWidget::selectLane(std::optional<ShardId> shard)
{
    if (state_.lane == shard) return;
    state_.lane = shard;
    state_.selected = {};
    if (shard) {
        markRow_->clearChoice();
        const auto hides = [lane = scene_.laneOf(*shard)](const TimelineRow& row) {
            return lane && row.folded && std::ranges::binary_search(row.members, *lane);
        };
        if (const auto head = std::ranges::find_if(state_.rows, hides); head != state_.rows.end()) {
            state_.arrangement.folded[head->group] = false;
            setOrder(order());
        }
        if (const auto row = rowOf(scene_, state_.rows, *shard)) {
            const int top = static_cast<int>(*row) * state_.laneHeight;
            const int page = viewport()->height() - timeline_size::kRuler;
            const int value = verticalScrollBar()->value();
            if (top < value) verticalScrollBar()->setValue(top);
            if (top + state_.laneHeight > value + page)
                verticalScrollBar()->setValue(top + state_.laneHeight - page);
        }
    }
    viewport()->update();
    Q_EMIT checkpointChosen();
}

void TimelineWidget::selectCheckpoint(const CheckpointInfo& info)
{
    selectLane(info.shard);
    state_.selected = info.id;
    state_.selectedMs = info.wallMs;
    const bool hidden = barStartMs(info) < time_.startMs() || barEndMs(info) > time_.endMs();
    if (hidden && !state_.followsRange) time_.centerOn(barStartMs(info));
    markRow_->clearChoice();
    markRow_->arrange();
    viewport()->update();
    Q_EMIT checkpointChosen();
}

const CheckpointInfo* TimelineWidget::selected() const
{
    if (!state_.lane || state_.selected.value == 0) return nullptr;
    const auto row = scene_.laneOf(*state_.lane);
    if (!row) return nullptr;
    const CheckpointInfo* info =
        neighbour(scene_.lanes()[*row], state_.selected, 0, state_.selectedMs);
    return info != nullptr && info->id == state_.selected ? info : nullptr;
}

void TimelineWidget::fit()
{
    if (scene_.empty()) return;
    state_.followsRange = !state_.area;
    if (state_.area)
        time_.show(state_.area->fromMs, state_.area->toMs);
    else
        time_.fit();
    if (state_.area) Q_EMIT leftLive();
    markRow_->arrange();
    viewport()->update();
}

void TimelineWidget::updateScrollBar()
{
    const int page = std::max(1, viewport()->height() - timeline_size::kRuler);
    const int lanes = std::max(1, static_cast<int>(state_.rows.size()));
    state_.laneHeight = std::clamp(page / lanes, timeline_size::kLaneMin, timeline_size::kLaneMax);
    const int all = lanes * state_.laneHeight;
    verticalScrollBar()->setRange(0, std::max(0, all - page));
    verticalScrollBar()->setPageStep(page);
    verticalScrollBar()->setSingleStep(state_.laneHeight);
}

void TimelineWidget::resizeEvent(QResizeEvent*)
{
    time_.setWidth(viewport()->width() - timeline_size::kLabels);
    followRange();
    markRow_->setGeometry(timeline_size::kLabels, timeline_size::kTimes, qRound(time_.width()),
                          timeline_size::kRuler - timeline_size::kTimes);
    markRow_->arrange();
    updateScrollBar();
}

void TimelineWidget::paintEvent(QPaintEvent*)
{
    QPainter painter{viewport()};
    state_.size = viewport()->size();
    state_.focused = hasFocus();
    TimelinePainter{theme_, scene_, time_, state_}.paint(painter);
}

void TimelineWidget::unmark()
{
    if (!state_.area) return;
    state_.area.reset();
    viewport()->update();
    Q_EMIT areaMarked();
}

std::optional<AreaSummary> TimelineWidget::areaSummary() const
{
    if (!state_.area) return std::nullopt;
    return summaryOf(scene_, state_.rows, *state_.area);
}

}  // namespace foreshard::ui
