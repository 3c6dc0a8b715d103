#include "engine/server/diagnosis/flow_trend.h"

#include <algorithm>
#include <limits>

namespace foreshard {
namespace {

constexpr WallMillis kTrendMs = 30'000;
constexpr WallMillis kSpeedNeedsMs = 5000;
constexpr WallMillis kPauseMinMs = 10'000;
constexpr WallMillis kPauseSettlesMs = 2000;
constexpr std::int64_t kBusyLagMs = 1000;
constexpr double kGrowingLagPerMs = 0.03;
constexpr double kHotShareMin = 0.5;
constexpr double kKeyShareKept = 0.8;

FlowTrend::Counts countsOf(const ClusterSnapshot& status)
{
    const auto number = [](auto count) { return static_cast<double>(count); };
    const SourceSnapshot& source = status.source;
    FlowTrend::Counts counts{status.wallMs, number(status.flow.lagMs), number(source.recordsIn)};
    counts.offered = counts.read + number(status.flow.unreadRecords);
    counts.done = counts.read - number(status.flow.unappliedRecords);
    constexpr auto kLost = static_cast<std::size_t>(RejectReason::kLostInput);
    if (kLost < source.rejectsByReason.size()) counts.lost = number(source.rejectsByReason[kLost]);
    counts.rejected = number(source.recordsRejected) - counts.lost;
    counts.deadLetters = number(status.deadLetters);
    for (const OperatorSnapshot& one : status.operators)
        counts.late = std::max(counts.late, number(one.figures.late));
    for (const StageSnapshot& stage : status.stages) {
        counts.late = std::max(counts.late, number(stage.figures.late));
        counts.valueErrors += number(stage.figures.valueErrors);
        counts.stages.emplace_back(stage.figures.rowsIn, stage.figures.rowsOut);
    }
    return counts;
}

}  // namespace

void FlowTrend::add(const ClusterSnapshot& status, bool isBlocked)
{
    Counts counts = countsOf(status);
    if (!counts_.empty()
        && (counts.wallMs < newest().wallMs || counts.read < newest().read
            || counts.stages.size() != newest().stages.size()))
        *this = {};
    // A start restores some counters from the checkpoints.
    const bool restores = std::ranges::any_of(status.shards, [](const ShardSnapshot& shard) {
        return shard.state == ShardState::kRestoring;
    });
    if (restores
        || std::ranges::count(status.partitions, PartitionState::kStarting,
                              &PartitionSnapshot::state)
               > 0) {
        constexpr double kUnknown = std::numeric_limits<double>::infinity();
        for (Counts& earlier : counts_)
            earlier.late = earlier.deadLetters = earlier.valueErrors = kUnknown;
        counts.late = counts.deadLetters = counts.valueErrors = kUnknown;
    }
    // The input that has piled up during a pause is found at once, and is no measure of its rate.
    const bool wasCalm = counts_.empty() || newest().lagMs < kBusyLagMs;
    counts_.push_back(std::move(counts));
    const bool wasPaused = status.wallMs - ago(kPauseSettlesMs).wallMs > kPauseMinMs;
    if (wasCalm || wasPaused || isBlocked || status.flow.lagMs < kBusyLagMs)
        busySinceMs_ = status.wallMs;
    while (counts_.size() > 2 && status.wallMs - counts_[1].wallMs >= kTrendMs)
        counts_.pop_front();
    addHotKeys(status);
}

// Under backpressure rows arrive in bursts, so the share is that of several statuses.
void FlowTrend::addHotKeys(const ClusterSnapshot& status)
{
    std::erase_if(keys_,
                  [&](const auto& one) { return status.wallMs - one.second.seenMs > kTrendMs; });
    std::map<std::uint32_t, const HotKey*> hottest;
    for (const HotKey& key : status.hotKeys) {
        const HotKey*& best = hottest[key.stage];
        if (best == nullptr || key.recordsPerSecond > best->recordsPerSecond) best = &key;
    }
    for (const auto& [stage, key] : hottest) {
        double all = 0;
        for (const HotKey& one : status.hotKeys)
            if (one.stage == stage) all += one.stagePerSecond;
        if (all <= 0) continue;
        KeyShare& share = keys_[stage];
        share.stageRecords = kKeyShareKept * share.stageRecords + all;
        share.keyRecords *= kKeyShareKept;
        if (key->key != share.key.key && key->recordsPerSecond <= share.keyRecords) continue;
        if (key->key != share.key.key) share.keyRecords = 0;
        share = {*key, share.keyRecords + key->recordsPerSecond, share.stageRecords, status.wallMs};
    }
}

const FlowTrend::Counts& FlowTrend::ago(WallMillis ms) const
{
    const auto later = std::ranges::upper_bound(counts_, newest().wallMs - ms, {}, &Counts::wallMs);
    return later == counts_.begin() ? *later : *(later - 1);
}

bool FlowTrend::lagGrows(WallMillis ms) const
{
    const auto grows = [](const Counts& from, const Counts& to) {
        return to.lagMs - from.lagMs
               > kGrowingLagPerMs * static_cast<double>(to.wallMs - from.wallMs);
    };
    return newest().wallMs - ago(ms).wallMs >= ms && grows(ago(ms), ago(ms / 2))
           && grows(ago(ms / 2), newest());
}

std::optional<FlowTrend::Speeds> FlowTrend::speeds() const
{
    const Counts& first = ago(std::min(kTrendMs, newest().wallMs - busySinceMs_));
    const WallMillis spanMs = newest().wallMs - first.wallMs;
    if (spanMs < kSpeedNeedsMs) return std::nullopt;
    const double seconds = static_cast<double>(spanMs) / 1000;
    return Speeds{std::max(0.0, newest().offered - first.offered) / seconds,
                  std::max(0.0, newest().done - first.done) / seconds};
}

double FlowTrend::hotShareOf(std::uint32_t stage) const
{
    const auto found = keys_.find(stage);
    return found == keys_.end() ? 0 : found->second.keyRecords / found->second.stageRecords;
}

const HotKey* FlowTrend::hotKeyOf(std::uint32_t stage) const
{
    return hotShareOf(stage) >= kHotShareMin ? &keys_.at(stage).key : nullptr;
}

}  // namespace foreshard
