#include "app/console/demo/sample_script.h"

#include <algorithm>

namespace foreshard {
namespace {

using ui::SampleStep;

constexpr double kSampleFirstRate = 100;
constexpr double kSampleBurstFactor = 6;
// Of one processor, for the two busy shards together.
constexpr double kSampleBurstLoad = 1.15;
constexpr Nanos kSampleMeasuredFor = 5s;
constexpr Nanos kSampleCalmFor = 15s;
constexpr Nanos kSampleAnnouncedFor = 15s;
constexpr Nanos kSampleBurstFor = 3min;
constexpr Nanos kSampleReliefFor = 8s;  // at least
constexpr Nanos kSampleEndsAfter = 30min;

const ShardSnapshot* sampleShard(const ClusterSnapshot& status, ShardId id)
{
    const auto found = std::ranges::find(status.shards, id, &ShardSnapshot::id);
    return found == status.shards.end() ? nullptr : &*found;
}

}  // namespace

double SampleScript::rate() const
{
    if (state_.step == SampleStep::kStarting) return enteredAt_ ? kSampleFirstRate : 0;
    if (state_.step == SampleStep::kEnded) return 0;
    // A computer without a spare processor catches up only when the orders pause.
    if (state_.step == SampleStep::kBurst || state_.step == SampleStep::kRelief)
        return bursts_ ? burstRate_ : 0;
    return burstRate_ / kSampleBurstFactor;
}

void SampleScript::enter(SampleStep step, Instant now)
{
    state_.step = step;
    bursts_ = step == SampleStep::kBurst || step == SampleStep::kRelief;
    enteredAt_ = now;
}

void SampleScript::measure(const ClusterSnapshot& status)
{
    // While a cluster starts, the shards of other stages can seem the busiest.
    constexpr std::uint32_t kFunctionStage = 1;
    std::vector<ShardSnapshot> shards = status.shards;
    std::erase_if(shards, [](const ShardSnapshot& one) { return one.stage != kFunctionStage; });
    std::ranges::sort(shards, std::greater<>(), &ShardSnapshot::actual);
    if (shards.size() < 2 || shards[1].recordsPerSecond <= 0 || shards[0].nanosPerRecord <= 0)
        return;
    constexpr double kBusyShopsShare = 0.95;
    state_.hot = shards[0].id;
    second_ = shards[1].id;
    burstRate_ = std::clamp(kSampleBurstLoad / kBusyShopsShare / (shards[0].nanosPerRecord * 1e-9),
                            60.0, 20'000.0);
}

std::optional<CommandBody> SampleScript::observe(Instant now, const ClusterSnapshot& status)
{
    if (status.state != EngineState::kRunning || status.shards.empty()) return std::nullopt;
    if (!enteredAt_) {
        enteredAt_ = now;
        return BalanceCommand{BalanceMode::kPropose};
    }
    const Nanos spent = now - *enteredAt_;
    const ShardSnapshot* hot = sampleShard(status, state_.hot);
    const ShardSnapshot* second = sampleShard(status, second_);
    if (state_.step == SampleStep::kBurst || state_.step == SampleStep::kRelief)
        state_.peakLagMs = std::max(state_.peakLagMs, status.flow.lagMs);
    const bool isCaughtUp = status.flow.lagMs < 1000;
    switch (state_.step) {
        case SampleStep::kStarting:
            if (spent >= kSampleMeasuredFor) measure(status);
            if (burstRate_ > 0) enter(SampleStep::kCalm, now);
            break;
        case SampleStep::kCalm:
            if (spent < kSampleCalmFor) break;
            measure(status);
            if (hot != nullptr) state_.calmIntervalMs = hot->intervalMs;
            enter(SampleStep::kForecast, now);
            state_.secondsLeft = static_cast<int>(kSampleAnnouncedFor / 1s);
            return ExpectCommand{.factor = kSampleBurstFactor,
                                 .inMs = kSampleAnnouncedFor / 1ms,
                                 .forMs = kSampleBurstFor / 1ms};
        case SampleStep::kForecast:
            state_.secondsLeft = static_cast<int>((kSampleAnnouncedFor - spent) / 1s) + 1;
            if (spent >= kSampleAnnouncedFor) enter(SampleStep::kBurst, now);
            break;
        case SampleStep::kBurst:
            // Either busy shard may have been moved, split or merged.
            if (hot == nullptr || second == nullptr || hot->node != second->node)
                enter(SampleStep::kRelief, now);
            else if (spent >= kSampleBurstFor)
                bursts_ = false;
            if (!bursts_ && isCaughtUp) enter(SampleStep::kFailure, now);
            break;
        case SampleStep::kRelief:
            bursts_ = spent < 1min;
            if (spent < kSampleReliefFor || !isCaughtUp) break;
            enter(SampleStep::kFailure, now);
            if (status.capacity.expectations.empty()) break;
            return ExpectCommand{.cancel = status.capacity.expectations.front().id};
        case SampleStep::kFailure:
            if (hot == nullptr) measure(status);
            if (spent >= kSampleEndsAfter) enter(SampleStep::kEnded, now);
            break;
        case SampleStep::kEnded:
            break;
    }
    return std::nullopt;
}

}  // namespace foreshard
