#include "engine/control/scaling/capacity_trail.h"

#include "engine/common/model/job/event_time.h"

#include <cmath>

namespace foreshard {
namespace {

std::uint32_t nodesByActions(const std::vector<CapacityAction>& actions, Minute minute)
{
    const std::int64_t atMs = minute * kCapacityMinuteMs;
    if (actions.empty() || atMs < actions.front().takenMs) return 0;
    std::uint32_t nodes = actions.front().fromNodes;
    for (const CapacityAction& action : actions)
        if (action.readyMs != 0 && action.readyMs <= atMs) nodes = action.toNodes;
    return nodes;
}

void addComparedMinute(const CapacitySample& minute, CapacitySample& sum)
{
    if (minute.comparedMinutes == 0) return;
    ++sum.comparedMinutes;
    sum.nodeMinutes += minute.nodeMinutes;
    sum.reactiveNodeMinutes += minute.reactiveNodeMinutes;
    sum.records += minute.records;
    sum.lateRecords += minute.lateRecords;
    sum.work += minute.work;
    sum.reactiveLateWork += minute.reactiveLateWork;
}

}  // namespace

void CapacityTrail::noteMeasured(const CapacityInputs& inputs)
{
    CapacitySample& sample = minutes_[inputs.nowMs / kCapacityMinuteMs];
    sample.nodeMinutes = inputs.paidFor();
    sample.records += static_cast<float>(inputs.records);
    sample.lateRecords += static_cast<float>(inputs.lateRecords);
}

void CapacityTrail::noteSimulated(Minute minute, const IncidentOutcome& reactive)
{
    if (reactive.nodeHours <= 0) return;
    const auto entry = minutes_.try_emplace(minute).first;
    CapacitySample& sample = entry->second;
    // A compressed clock can pass a minute between two ticks.
    if (sample.nodeMinutes == 0 && entry != minutes_.begin())
        sample.nodeMinutes = std::prev(entry)->second.nodeMinutes;
    sample.comparedMinutes = sample.nodeMinutes > 0 ? 1 : 0;
    sample.reactiveNodeMinutes = static_cast<std::uint32_t>(std::lround(60 * reactive.nodeHours));
    sample.work = static_cast<float>(reactive.work);
    sample.reactiveLateWork = static_cast<float>(reactive.lateWork);
}

void CapacityTrail::noteNodes(Minute minute, std::uint32_t live)
{
    minutes_[minute].nodes = live;
    minutes_.erase(minutes_.begin(), minutes_.lower_bound(minute - kMinutesPerDay));
    minutes_.erase(minutes_.upper_bound(minute + kMinutesPerDay), minutes_.end());
}

void CapacityTrail::noteForecast(const CapacityAdvice& advice, std::int64_t leadMs)
{
    const Minute due = advice.at + leadMs / kCapacityMinuteMs;
    const auto point =
        std::ranges::find_if(advice.curve, [due](const auto& one) { return one.minute >= due; });
    if (point != advice.curve.end()) minutes_[point->minute].forecast = point->p50;
}

std::vector<CapacitySample> CapacityTrail::lastDay(const LoadSeries& series,
                                                   const std::vector<CapacityAction>& actions) const
{
    constexpr std::size_t kSingleMinutesMax = 240;
    const Minute step = series.minutes.size() <= kSingleMinutesMax ? 1 : 5;
    const Minute first = std::max(series.first, series.end() - kMinutesPerDay);
    std::vector<CapacitySample> samples;
    for (Minute start = floorTo(first + step - 1, step); start < series.end(); start += step) {
        CapacitySample sample{.minute = start};
        double sum = 0;
        int count = 0;
        for (Minute minute = start; minute < std::min(start + step, series.end()); ++minute) {
            const MinuteLoad& one = series.minutes[static_cast<std::size_t>(minute - series.first)];
            if (one.load == MinuteLoad::kMissing) continue;
            sum += one.load;
            sample.load = clampPpm(sum / ++count);
            sample.recordsPerSecond +=
                (one.recordsPerSecond - sample.recordsPerSecond) / static_cast<float>(count);
            const auto known = minutes_.find(minute);
            if (known == minutes_.end()) continue;
            addComparedMinute(known->second, sample);
            sample.nodes = std::max(sample.nodes, known->second.nodes);
            sample.reactiveNodes = std::max(sample.reactiveNodes, known->second.reactiveNodes);
            if (sample.forecast == 0) sample.forecast = known->second.forecast;
        }
        if (sample.nodes == 0 && count > 0) sample.nodes = nodesByActions(actions, start);
        samples.push_back(sample);
    }
    return samples;
}

}  // namespace foreshard
