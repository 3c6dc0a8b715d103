#include "app/console/demo/demo_script.h"

#include "app/console/demo/shop_evening.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/server/host/load_transfer.h"

namespace foreshard {
namespace {

using ui::DemoClock;
using ui::DemoStep;

DemoStep demoStepOf(const CapacitySnapshot& capacity)
{
    const Minute minute = minuteOfTime(capacity.nowMs);
    if (minute >= shop_evening::kPeakEnd + 30) return DemoStep::kResult;
    if (minute >= shop_evening::kPeakStart) return DemoStep::kPeak;
    const bool hasOrdered = std::ranges::any_of(capacity.actions, [](const CapacityAction& one) {
        return one.kind == CapacityActionKind::kOrder
               && one.takenMs > startOfMinute(shop_evening::kStart);
    });
    return hasOrdered ? DemoStep::kScaleAhead : DemoStep::kForecast;
}

DemoClock demoClockOf(const CapacitySnapshot& capacity)
{
    constexpr Minute kForecastAgeMax = 15;
    const Minute minute = minuteOfTime(capacity.nowMs);
    if (minute >= shop_evening::kEnd) return DemoClock::kEnded;
    const bool isRecent = capacity.advice.replayedMinutes >= shop_evening::kHistoryMinutes
                          && minute - capacity.advice.at <= kForecastAgeMax;
    if (capacity.nowMs == startOfMinute(shop_evening::kStart)) {
        if (!isRecent) return DemoClock::kAwaitsForecast;
        return capacity.live == capacity.wanted ? DemoClock::kRuns : DemoClock::kAwaitsEngine;
    }
    // Nodes that started during a pause would have a shorter lead than those of the rival.
    return isRecent || capacity.starting > 0 ? DemoClock::kRuns : DemoClock::kAwaitsForecast;
}

}  // namespace

DemoScript::DemoScript()
    : state_{.evening = {startOfMinute(shop_evening::kStart), startOfMinute(shop_evening::kEnd)}}
{
}

std::optional<CommandBody> DemoScript::observe(Instant now, const ClusterSnapshot& status)
{
    const CapacitySnapshot& capacity = status.capacity;
    if (status.state != EngineState::kRunning || capacity.nowMs == 0) return std::nullopt;
    if (capacity.historyMinutes < shop_evening::kHistoryMinutes || !unstored_.minutes.empty())
        return prepare(now, status);
    state_.step = demoStepOf(capacity);
    state_.clock = demoClockOf(capacity);
    const bool pauses = state_.clock != DemoClock::kRuns;
    if (pauses != capacity.clockPaused && now >= clockCommandAt_) {
        clockCommandAt_ = now + 1s;
        return AutoscaleCommand{.pausesClock = pauses, .resumesClock = !pauses};
    }
    // The last minute's load holds its nodes for as long as the clock stands still.
    if (state_.clock == DemoClock::kEnded && capacity.clockPaused
        && !std::exchange(hasShrunk_, true) && capacity.wanted > capacity.terms.minNodes)
        return AutoscaleCommand{.maxNodes = capacity.terms.minNodes};
    if (pauses || state_.killedMs != 0 || minuteOfTime(capacity.nowMs) < shop_evening::kNodeFailure)
        return std::nullopt;
    return killNode(status);
}

std::optional<CommandBody> DemoScript::prepare(Instant now, const ClusterSnapshot& status)
{
    constexpr Nanos kMeasureCostFor = 3s;
    const CapacitySnapshot& capacity = status.capacity;
    const Result<double> load = loadOfOneRecord(status);
    if (!load.ok() || capacity.live < capacity.terms.minNodes) return std::nullopt;
    if (!seedAt_) seedAt_ = now + kMeasureCostFor;
    if (now < *seedAt_) return std::nullopt;
    seedAt_ = now + 10s;
    const bool isFirst = unstored_.minutes.empty();
    if (isFirst) unstored_ = shop_evening::history(*load * 60 / capacity.clockSpeed);
    // On a slow computer, storing all days at once can itself cause the election.
    sentMinutes_ = std::ssize(unstored_.minutes);
    if (!isFirst) sentMinutes_ = std::min(sentMinutes_, kMinutesPerDay);
    const auto begin = unstored_.minutes.begin();
    return SeedLoadCommand{{unstored_.first, {begin, begin + sentMinutes_}}};
}

void DemoScript::historyStored()
{
    unstored_.minutes.erase(unstored_.minutes.begin(), unstored_.minutes.begin() + sentMinutes_);
    unstored_.first += std::exchange(sentMinutes_, 0);
    if (!unstored_.minutes.empty()) seedAt_ = Instant{};
}

std::optional<CommandBody> DemoScript::killNode(const ClusterSnapshot& status)
{
    // In a cluster, the first node is on the only machine that can lead.
    for (const NodeSnapshot& node : status.nodes) {
        if (node.id == status.nodes.front().id || node.state != NodeState::kUp || node.shards == 0)
            continue;
        state_.killedMs = status.capacity.nowMs;
        return DrillCommand{DrillKind::kKillNode, node.id};
    }
    return std::nullopt;
}

}  // namespace foreshard
