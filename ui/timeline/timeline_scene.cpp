#include "ui/timeline/timeline_scene.h"

#include "engine/common/model/scaling/recovery_cause.h"

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

namespace {

constexpr double kNarrowPixels = 2.0;
constexpr std::size_t kMovesStillRunning = 256;

template <class Sample>
auto firstAfter(const std::deque<Sample>& samples, WallMillis wallMs)
{
    return std::upper_bound(samples.begin(), samples.end(), wallMs,
                            [](WallMillis time, const Sample& one) { return time < one.wallMs; });
}

auto firstBarFrom(const TimelineLane& lane, double timeMs)
{
    return std::lower_bound(
        lane.bars.begin(), lane.bars.end(), timeMs,
        [](const CheckpointInfo& bar, double time) { return barStartMs(bar) < time; });
}

template <class T>
void trimFront(std::vector<T>& values, std::size_t keep)
{
    if (values.size() <= keep) return;
    const std::size_t drop = values.size() - keep + keep / 10;  // amortised: a tenth more
    values.erase(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(drop));
}

// A node may be back before a sample has seen it dead, so recoveries are evidence too.
std::optional<TimelineMark> missingLossMark(const SnapshotHistory& history,
                                            const RecoverySnapshot& recovery,
                                            const std::vector<TimelineMark>& marks)
{
    constexpr double kSameLossMs = 1000;
    if (recovery.cause != RestoreCause::kNodeKilled && recovery.cause != RestoreCause::kNodeSilent)
        return std::nullopt;
    const WallMillis lostMs = recovery.wallMs - recovery.totalMs;
    const auto& samples = history.samples(recovery.shard);
    const auto after = firstAfter(samples, lostMs);
    if (after == samples.begin()) return std::nullopt;
    // If the shard moved between the two samples, either node may have failed.
    if (after != samples.end() && after->node != std::prev(after)->node) return std::nullopt;
    const TimelineMark mark{.kind = TimelineMarkKind::kNodeLost,
                            .timeMs = static_cast<double>(lostMs),
                            .number = std::prev(after)->node.value};
    const bool known = std::ranges::any_of(marks, [&](const TimelineMark& one) {
        return one.kind == mark.kind && one.number == mark.number
               && one.timeMs > mark.timeMs - kSameLossMs
               && one.timeMs < static_cast<double>(recovery.wallMs) + kSameLossMs;
    });
    return known ? std::nullopt : std::optional(mark);
}

}  // namespace

std::optional<std::size_t> TimelineScene::laneOf(ShardId shard) const
{
    const auto at =
        std::lower_bound(lanes_.begin(), lanes_.end(), shard,
                         [](const TimelineLane& l, ShardId id) { return l.shard < id; });
    if (at == lanes_.end() || at->shard != shard) return std::nullopt;
    return static_cast<std::size_t>(at - lanes_.begin());
}

TimelineLane& TimelineScene::lane(ShardId shard)
{
    auto at = std::lower_bound(lanes_.begin(), lanes_.end(), shard,
                               [](const TimelineLane& l, ShardId id) { return l.shard < id; });
    if (at == lanes_.end() || at->shard != shard) {
        at = lanes_.insert(at, TimelineLane{});
        at->shard = shard;
    }
    return *at;
}

void TimelineScene::touch(double timeMs)
{
    if (firstMs_ <= 0 || timeMs < firstMs_) firstMs_ = timeMs;
    lastMs_ = std::max(lastMs_, timeMs);
}

void TimelineScene::observe(const SnapshotHistory& history, const ClusterSnapshot& snapshot,
                            WallMillis untilMs)
{
    if (history.generation() != generation_) {
        *this = TimelineScene{};
        generation_ = history.generation();
    }
    observeShards(history, snapshot);
    const auto& checkpoints = history.checkpoints();
    const std::uint64_t dropped = history.checkpointsDropped();
    checkpointsRead_ = std::max(checkpointsRead_, dropped);
    for (; checkpointsRead_ < dropped + checkpoints.size(); ++checkpointsRead_) {
        const CheckpointInfo& info = checkpoints[checkpointsRead_ - dropped];
        if (info.wallMs > untilMs) break;
        addCheckpoint(info);
    }
    observeNodes(history, snapshot);
    observeLog(history);
    observeMoves(history);
    observeRecoveries(history, snapshot);
    for (TimelineLane& own : lanes_) {
        if (own.state || history.samples(own.shard).empty()) continue;
        own.node = history.samples(own.shard).back().node;
        own.stage = history.samples(own.shard).back().stage;
    }
    // All of them were looked at, also when an older moment is shown.
    samplesUntilMs_ = std::max(samplesUntilMs_, snapshot.wallMs);
    if (!history.cluster().empty())
        samplesUntilMs_ = std::max(samplesUntilMs_, history.cluster().back().wallMs);
    if (snapshot.wallMs > 0) touch(static_cast<double>(snapshot.wallMs));
}

void TimelineScene::observeShards(const SnapshotHistory& history, const ClusterSnapshot& snapshot)
{
    for (TimelineLane& own : lanes_)
        own.state.reset();
    for (const ShardSnapshot& shard : snapshot.shards) {
        TimelineLane& own = lane(shard.id);
        own.node = shard.node;
        own.stage = shard.stage;
        own.loadClass = shard.loadClass;
        own.state = shard.state;
        own.intervalMs = shard.intervalMs;
        own.predicted = shard.predicted;
        own.bufferedRecords = shard.bufferedRecords;
        const auto& samples = history.samples(shard.id);
        // The history thins its samples, so starting over bounds the steps at any time range.
        if (own.steps.size() > samples.size() + samples.size() / 2) own.steps.clear();
        const WallMillis knownMs = own.steps.empty() ? 0 : samplesUntilMs_;
        for (auto sample = firstAfter(samples, knownMs); sample != samples.end(); ++sample)
            addStep(own,
                    {static_cast<double>(sample->wallMs), sample->intervalMs, sample->loadClass});
    }
}

void TimelineScene::observeNodes(const SnapshotHistory& history, const ClusterSnapshot& snapshot)
{
    for (const NodeSnapshot& node : snapshot.nodes) {
        NodeState& known = nodes_.try_emplace(node.id, NodeState::kStarting).first->second;
        const auto& samples = history.samples(node.id);
        for (auto sample = firstAfter(samples, samplesUntilMs_); sample != samples.end();
             ++sample) {
            if (sample->state == NodeState::kDead && known != NodeState::kDead)
                addMark({.kind = TimelineMarkKind::kNodeLost,
                         .timeMs = static_cast<double>(sample->wallMs),
                         .number = node.id.value});
            known = sample->state;
        }
    }
}

void TimelineScene::observeLog(const SnapshotHistory& history)
{
    const auto& entries = history.logEntries();  // indices grow
    for (auto entry = std::upper_bound(
             entries.begin(), entries.end(), logIndex_,
             [](LogIndex index, const AssignmentEntry&known) { return index < known.index; });
         entry != entries.end(); ++entry) {
        logIndex_ = entry->index;
        if (entry->term > term_ && term_ > 0)
            addMark({.kind = TimelineMarkKind::kTermChange,
                     .timeMs = static_cast<double>(entry->wallMs),
                     .number = entry->term});
        term_ = std::max(term_, entry->term);
    }
}

void TimelineScene::observeMoves(const SnapshotHistory& history)
{
    // A move changes its phase while it is known; only the newest ones can still do so.
    const auto& moves = history.moves();
    const std::size_t from = samplesUntilMs_ == 0 || moves.size() < kMovesStillRunning
                                 ? 0
                                 : moves.size() - kMovesStillRunning;
    for (std::size_t i = from; i < moves.size(); ++i) {
        auto& known = lane(moves[i].shard).moves;
        const auto same = std::find_if(known.rbegin(), known.rend(), [&](const MoveSnapshot& one) {
            return one.plan == moves[i].plan && one.startedWallMs == moves[i].startedWallMs;
        });
        if (same != known.rend())
            *same = moves[i];
        else
            known.push_back(moves[i]);
        trimFront(known, kMovesPerLaneMax);
    }
}

void TimelineScene::observeRecoveries(const SnapshotHistory& history,
                                      const ClusterSnapshot& snapshot)
{
    const auto& all = history.recoveries();
    const std::uint64_t dropped = history.recoveriesDropped();
    recoveriesRead_ = std::max(recoveriesRead_, dropped);
    for (; recoveriesRead_ < dropped + all.size(); ++recoveriesRead_) {
        const auto recovery = attributed(all[recoveriesRead_ - dropped], snapshot.milestones);
        if (!recovery) continue;
        if (const auto mark = missingLossMark(history, *recovery, marks_)) addMark(*mark);
        auto& known = lane(recovery->shard).recoveries;
        known.push_back(*recovery);
        trimFront(known, kMovesPerLaneMax);
    }
}

void TimelineScene::addMark(TimelineMark mark)
{
    const auto at =
        std::upper_bound(marks_.begin(), marks_.end(), mark.timeMs,
                         [](double time, const TimelineMark& m) { return time < m.timeMs; });
    marks_.insert(at, mark);
    trimFront(marks_, kMarksMax);
}

void TimelineScene::addStep(TimelineLane& own, const IntervalStep& step)
{
    auto& steps = own.steps;
    const bool same = !steps.empty() && steps.back().intervalMs == step.intervalMs
                      && steps.back().loadClass == step.loadClass;
    if (same || (!steps.empty() && step.timeMs < steps.back().timeMs)) return;
    steps.push_back(step);
    touch(step.timeMs);
}

void TimelineScene::addRetained(const ClusterSnapshot& newest)
{
    for (const ShardSnapshot& shard : newest.shards)
        if (shard.hasCheckpoint) addCheckpoint(shard.lastCheckpoint);
    for (const SavepointSnapshot& savepoint : newest.savepoints)
        if (savepoint.state == SavepointState::kRestorable) addCheckpoint(savepoint.checkpoint);
}

void TimelineScene::addCheckpoint(const CheckpointInfo& info)
{
    TimelineLane& own = lane(info.shard);
    if (!own.bars.empty() && own.bars.back().id == info.id && own.bars.back().wallMs == info.wallMs)
        return;
    // Nodes have their own clocks: a bar may come out of order by a little.
    auto at = firstBarFrom(own, barStartMs(info));
    for (; at != own.bars.end() && at->wallMs == info.wallMs; ++at)
        if (at->id == info.id) return;
    own.bars.insert(at, info);
    own.longestBarMs = std::max(own.longestBarMs, barEndMs(info) - barStartMs(info));
    touch(barStartMs(info));
    if (++barCount_ > kBarsMax) dropOldest();
}

void TimelineScene::dropOldest()
{
    // One cut for all lanes, so that a quiet shard does not lose its recent bars to a busy one.
    std::vector<WallMillis> times;
    times.reserve(barCount_);
    for (const TimelineLane& own : lanes_)
        for (const CheckpointInfo& bar : own.bars)
            times.push_back(bar.wallMs);
    const auto cut = times.begin() + static_cast<std::ptrdiff_t>(times.size() / 5);
    std::nth_element(times.begin(), cut, times.end());
    barCount_ = 0;
    for (TimelineLane& own : lanes_) {
        own.bars.erase(own.bars.begin(), firstBarFrom(own, static_cast<double>(*cut) + 1));
        barCount_ += own.bars.size();
    }
}

void visibleBoxes(const TimelineLane& lane, const TimelineCoordinates& time,
                  std::vector<TimelineBox>& boxes)
{
    const double endMs = time.endMs();
    const std::size_t firstBox = boxes.size();
    for (auto bar = firstBarFrom(lane, time.startMs() - lane.longestBarMs);
         bar != lane.bars.end() && barStartMs(*bar) <= endMs; ++bar) {
        const double x0 = time.toX(barStartMs(*bar));
        const double x1 = time.toX(barEndMs(*bar));
        if (x1 < 0) continue;
        const bool full = bar->kind == CheckpointKind::kFull;
        if (x1 - x0 >= kNarrowPixels) {
            boxes.push_back({.x0 = x0,
                             .xMid = time.toX(barSnapshotEndMs(*bar)),
                             .x1 = x1,
                             .full = full,
                             .bars = 1,
                             .first = bar->id});
            continue;
        }
        const double pixel = std::floor(x0);
        TimelineBox* last = boxes.size() > firstBox ? &boxes.back() : nullptr;
        if (last != nullptr && last->xMid == last->x0 && last->x0 == pixel) {
            last->full = last->full || full;
            ++last->bars;
            continue;
        }
        boxes.push_back({.x0 = pixel,
                         .xMid = pixel,
                         .x1 = pixel + 1,
                         .full = full,
                         .bars = 1,
                         .first = bar->id});
    }
}

std::size_t barsWithin(const TimelineLane& lane, const TimelineCoordinates& time)
{
    return static_cast<std::size_t>(firstBarFrom(lane, time.endMs())
                                    - firstBarFrom(lane, time.startMs()));
}

std::uint64_t checkpointsTaken(const SnapshotHistory& history, const TimelineCoordinates& time)
{
    const auto& samples = history.cluster();
    const auto end = firstAfter(samples, static_cast<WallMillis>(time.endMs()));
    std::uint64_t taken = 0;
    std::uint64_t before = 0;  // the counter restarts with the engine; 0: not recorded
    for (auto one = firstAfter(samples, static_cast<WallMillis>(time.startMs())); one < end;
         ++one) {
        if (before > 0 && one->checkpoints > before) taken += one->checkpoints - before;
        before = one->checkpoints;
    }
    return taken;
}

const CheckpointInfo* barBeforeView(const TimelineLane& lane, const TimelineCoordinates& time)
{
    if (lane.bars.empty() || barEndMs(lane.bars.back()) >= time.startMs()) return nullptr;
    return &lane.bars.back();
}

const CheckpointInfo* barAt(const TimelineLane& lane, const TimelineCoordinates& time, double x,
                            double reachPixels)
{
    const double reachMs = reachPixels * time.msPerPixel();
    const double atMs = time.toTime(x);
    const CheckpointInfo* best = nullptr;
    double bestMs = reachMs;
    for (auto bar = firstBarFrom(lane, atMs - reachMs - lane.longestBarMs);
         bar != lane.bars.end() && barStartMs(*bar) <= atMs + reachMs; ++bar) {
        const double away = std::max({0.0, barStartMs(*bar) - atMs, atMs - barEndMs(*bar)});
        if (away > bestMs || (best != nullptr && away == bestMs && away > 0)) continue;
        best = &*bar;
        bestMs = away;
    }
    return best;
}

const CheckpointInfo* neighbour(const TimelineLane& lane, CheckpointId from, int steps,
                                WallMillis fromMs)
{
    if (lane.bars.empty()) return nullptr;
    const auto at = std::ranges::find_if(lane.bars, [&](const CheckpointInfo& bar) {
        return bar.id == from && (fromMs == 0 || bar.wallMs == fromMs);
    });
    if (at == lane.bars.end()) return &lane.bars.back();
    const auto last = static_cast<std::ptrdiff_t>(lane.bars.size()) - 1;
    const auto index = std::clamp<std::ptrdiff_t>((at - lane.bars.begin()) + steps, 0, last);
    return &lane.bars[static_cast<std::size_t>(index)];
}

}  // namespace foreshard::ui
