#include "engine/control/view/failover_model.h"

#include "engine/common/model/scaling/failover_times.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

// Typical seconds on a machine that also runs another partition.
constexpr double kPerLoggedFrame = 8e-6;
constexpr double kPerLoggedByte = 9e-9;
constexpr double kPerSourceRecord = 5.5e-6;
constexpr double kPerLoadedCheckpoint = 1e-3;
// Beyond the replay, with which loading overlaps.
constexpr double kPerLoadedByte = 8e-9;
// The upload, synced copy, verification, deletion and log entries of even an empty checkpoint.
constexpr double kPerStoredCheckpoint = 3e-3;

// A live frame finds the processor's caches cold, and a replayed one does not. That saves at most
// this time for each frame, and this share of its work.
constexpr double kPerColdFrame = 35e-6;
constexpr double kColdShareMax = 0.4;

// A step that is much shorter says little about the speed.
constexpr double kInformativeSeconds = 0.5;
constexpr double kCorrectionMax = 4;
constexpr double kStoredUnit = 1000;

double logSecondsOf(const RereadWork& work)
{
    return work.frames * kPerLoggedFrame + work.bytes * kPerLoggedByte;
}

double rereadSecondsOf(const RereadWork& work)
{
    return logSecondsOf(work) + work.sourceRecords * kPerSourceRecord;
}

double loadSecondsOf(const std::vector<CheckpointInfo>& chain)
{
    double seconds = 0;
    for (const CheckpointInfo& info : chain)
        seconds += kPerLoadedCheckpoint + static_cast<double>(info.bytes) * kPerLoadedByte;
    const std::uint64_t spilled = chain.empty() ? 0 : chain.back().spilledBytes;
    return seconds + static_cast<double>(spilled) * kPerLoadedByte;
}

std::set<ShardId> shardsWithStandby(const ControlView& view, NodeId home)
{
    std::set<ShardId> shards;
    for (const auto& [id, node] : view.nodes.all())
        for (const NodeShardReport& one : node.report.followers)
            if (id != home && node.state != NodeState::kDead && one.state == ShardState::kLive)
                shards.insert(one.shard);
    return shards;
}

double boundedCorrection(double factor)
{
    return std::clamp(factor, 1 / kCorrectionMax, kCorrectionMax);
}

void correct(double& factor, double expected, double measured)
{
    if (expected <= 0) return;
    factor = std::lerp(factor, boundedCorrection(measured / expected),
                       expected / (expected + kInformativeSeconds));
}

Nanos durationOf(double seconds) { return Nanos{std::llround(seconds * 1e9)}; }

}  // namespace

FailoverModel::FailoverModel(Options options, const ControlState& state)
    : options_(std::move(options))
{
    const auto stored = state.blobs.find(kBlobKey);
    if (stored == state.blobs.end()) return;
    NumberReader in(stored->second);
    const Corrections read{boundedCorrection(in.take<std::uint32_t>() / kStoredUnit),
                           boundedCorrection(in.take<std::uint32_t>() / kStoredUnit)};
    if (in.ok()) corrections_ = read;
}

bool FailoverModel::readsSource(std::uint32_t stage) const
{
    if (!options_.rereadsSource || stage > options_.stages.size()) return false;
    return stage == 0
           || std::ranges::count(options_.stages[stage - 1].inputs, 0U, &StageInputSnapshot::stage)
                  > 0;
}

void FailoverModel::Shard::addReplay(const NodeShardReport& report)
{
    // A new owner counts from zero, and begins with a replay.
    if (report.busyNanos < busyNanos) {
        replay = work = 0;
        busyNanos = 0;
    }
    const double more = static_cast<double>(report.busyNanos - busyNanos) / 1e9;
    const auto frames = static_cast<double>(report.applied - std::min(report.applied, applied));
    work += more;
    replay += more - (busyNanos > 0 ? std::min(kColdShareMax * more, kPerColdFrame * frames) : 0);
    busyNanos = report.busyNanos;
    applied = report.applied;
}

double FailoverModel::replaySeconds(ShardId shard) const
{
    const auto found = shards_.find(shard);
    return found == shards_.end() ? 0 : found->second.replay;
}

void FailoverModel::observe(Instant now, const ControlView& view)
{
    std::erase_if(shards_, [&view](const auto& one) { return view.owner(one.first) == nullptr; });
    const Rereading before = total_;
    Rereading oldest{HUGE_VAL, HUGE_VAL};
    const std::set<ShardId> followed = shardsWithStandby(view, options_.homeNode);
    loading_ = 0;
    for (const auto& [id, owner] : view.assignment.shards) {
        const EdgeShardReport& edge = view.edge.of(id);
        Shard& shard = shards_.try_emplace(id, Shard{edge.lastN, {}, before}).first->second;
        const FrameNo frames = edge.lastN - std::min(edge.lastN, shard.lastN);
        shard.lastN = edge.lastN;
        const bool isReread = readsSource(owner.stage);
        total_.log += logSecondsOf({static_cast<double>(frames), isReread ? 0.0 : edge.tick.bytes});
        if (isReread && owner.stage == 0) total_.source += edge.tick.records * kPerSourceRecord;
        const CheckpointInfo* const newest = view.checkpoints.newest(id);
        if (newest != nullptr && std::exchange(shard.newest, newest->id) != newest->id) {
            shard.loading = loadSecondsOf(view.checkpoints.chain(id));
            shard.saved = before;
            shard.replay = shard.work = 0;
        }
        if (const NodeShardReport* const report = view.nodes.reported(owner))
            shard.addReplay(*report);
        if (isOnOwner(owner) && !followed.contains(id)) loading_ += shard.loading;
        if (edge.lastN <= (newest != nullptr ? newest->n : 0)) {
            shard.saved = before;
            continue;
        }
        oldest.log = std::min(oldest.log, shard.saved.log);
        if (isReread) oldest.source = std::min(oldest.source, shard.saved.source);
    }
    unsaved_ = {std::max(0.0, total_.log - oldest.log),
                std::max(0.0, total_.source - oldest.source)};
    measureRates(now);
    considerRehearsal(now, view);
}

// The speed matters only once rereading is a large part of the estimate. One measurement is noisy,
// so the first ones follow each other soon.
void FailoverModel::considerRehearsal(Instant now, const ControlView& view)
{
    constexpr double kShareOfTargetMin = 0.15;
    constexpr Nanos kPauseMax = 1h;
    if (!rehearsal_.dueAt) rehearsal_.dueAt = now + rehearsal_.pause;
    const IntervalPolicySetting& policy = view.assignment.policy;
    if (!options_.rehearse || rehearsal_.isRunning || now < *rehearsal_.dueAt
        || !isTargetPolicy(policy))
        return;
    const double share = corrections_.rereading * (unsaved_.log + unsaved_.source)
                         / toSeconds(policy.backWithinMs * 1ms);
    // A partition that is behind has no processor time to spare.
    const SourceOffer& offer = view.edge.report().offer;
    if (share < kShareOfTargetMin || share > 1 || offer.backfilling
        || static_cast<double>(offer.waiting) * kPerSourceRecord > kInformativeSeconds)
        return;
    rehearsal_ = {now + rehearsal_.pause, std::min(4 * rehearsal_.pause, kPauseMax), true};
    options_.rehearse();
}

void FailoverModel::noteRehearsal(const Reread& reread)
{
    rehearsal_.isRunning = false;
    const double expected = rereadSecondsOf(reread.work);
    if (expected <= 0) return;
    const double before = corrections_.rereading;
    correct(corrections_.rereading, expected, toSeconds(reread.time));
    // Loading depends on the same processor and broker.
    corrections_.loading =
        boundedCorrection(corrections_.loading * corrections_.rereading / before);
    storeCorrections();
}

// The rates rise at once, and fall within seconds.
void FailoverModel::measureRates(Instant now)
{
    constexpr double kFall = 0.3;
    if (!measuredAt_) measuredAt_.emplace(now, total_);
    const auto [since, before] = *measuredAt_;
    if (now - since < 2s) return;
    for (double Rereading::*const part : {&Rereading::log, &Rereading::source}) {
        const double rate = (total_.*part - before.*part) / toSeconds(now - since);
        perSecond_.*part = std::max(rate, std::lerp(perSecond_.*part, rate, kFall));
    }
    measuredAt_.emplace(now, total_);
}

void FailoverModel::noteRecovered(const ControlView& view, const Recovered& recovered)
{
    if (loaded_.shards == SIZE_MAX) return;
    loaded_.expected += loadSecondsOf(view.checkpoints.chain(recovered.shard));
    // The shards load at the same time.
    loaded_.measured = std::max(
        loaded_.measured, static_cast<double>(recovered.loadMicros + recovered.replayMicros) / 1e6);
    if (++loaded_.shards < view.assignment.shards.size()) return;
    loaded_.shards = SIZE_MAX;
    // The replay is estimated separately.
    for (const auto& [id, owner] : view.assignment.shards)
        if (const NodeShardReport* const report = view.nodes.reported(owner))
            loaded_.measured -= static_cast<double>(report->busyNanos) / 1e9;
    learn();
}

void FailoverModel::learn()
{
    const double reread = rereadSecondsOf(options_.atStart.work);
    // A worker that found the frames on its own disk has found the checkpoints there too.
    if (reread < kInformativeSeconds / 10) return;
    correct(corrections_.rereading, reread, toSeconds(options_.atStart.time));
    correct(corrections_.loading, loaded_.expected, loaded_.measured);
    storeCorrections();
}

void FailoverModel::storeCorrections() const
{
    Bytes value;
    for (const double factor : {corrections_.rereading, corrections_.loading})
        appendNumber(value, static_cast<std::uint32_t>(factor * kStoredUnit));
    if (options_.store) options_.store({kBlobKey, std::move(value)});
}

Nanos FailoverModel::waitTime() { return (kMachineLossMs + kWorkerStartMs) * 1ms; }

Nanos FailoverModel::restoreTime() const
{
    return durationOf(corrections_.rereading * (unsaved_.log + unsaved_.source)
                      + corrections_.loading * loading_);
}

void FailoverModel::complete(NodeAhead& node) const
{
    node.failover = waitTime();
    node.restoreTime = durationOf(corrections_.loading * loading_);
    node.logRereading = corrections_.rereading * perSecond_.log;
    node.sourceRereading = corrections_.rereading * perSecond_.source;
}

void FailoverModel::complete(ShardId id, std::uint32_t stage, BudgetedShard& shard) const
{
    if (const auto known = shards_.find(id); known != shards_.end() && known->second.work > 0)
        shard.replayShare = known->second.replay / known->second.work;
    shard.readsSource = readsSource(stage);
    shard.cost.storage += kPerStoredCheckpoint;
}

}  // namespace foreshard
