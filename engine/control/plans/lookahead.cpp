#include "engine/control/plans/lookahead.h"

#include "engine/control/plans/balancer.h"
#include "engine/storage/control_log/assignment_core.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr Minute kShardLeadMin = 2;
constexpr Minute kShardLeadMax = 360;
constexpr Nanos kShardLeadMargin = 5s;  // for the balancer's pauses
constexpr Nanos kIntervalLead = 2s;
constexpr Minute kOutlookPeriods = 12;

std::size_t workingShards(const AssignmentState& assignment)
{
    return assignment.shards.size() - (assignment.stages > 0 ? 1 : 0);
}

}  // namespace

Lookahead::Lookahead(PeakPlanner::Parts parts, LoadTracker& loads, const Planner& planner,
                     LoadMemory& memory)
    : parts_(parts),
      loads_(loads),
      planner_(planner),
      memory_(memory),
      outlook_(parts.view, loads, memory.history()),
      intervalOutlook_(outlook_),
      log_(parts, memory.blobs())
{
}

void Lookahead::update(const CapacityAdvice& advice,
                       const std::vector<LoadExpectation>& expectations, std::uint32_t wantedNodes)
{
    const std::vector<ForecastPoint> none;
    outlook_.update(advice.gate == CapacityGate::kOpen ? advice.curve : none, expectations);
    intervalOutlook_.update(informsIntervals(advice.gate) ? advice.curve : none, expectations);
    wantedNodes_ = wantedNodes;
    if (advice.curve.empty() && expectations.empty()) return;
    // Reading the profiles decodes many hours of history.
    const Minute period = std::max<Minute>(5, std::llround(memory_.speed() / 12));
    const std::pair current{memory_.minute() / period, parts_.view.assignment.shards.size()};
    if (std::exchange(sharesFor_, current) != current)
        shares_ = outlook_.usualShares(memory_.minute());
}

void Lookahead::tick(Instant now)
{
    if (now - tickedAt_ < Balancer::kLookEvery) return;
    tickedAt_ = now;
    log_.evaluate(memory_.nowMs());
    // A shard may become hot while the total stays flat, so the next minute counts separately.
    const Minute next = memory_.minute() + 1;
    const Minute end = next + 1 + std::llround(toSeconds(kIntervalLead) * memory_.speed() / 60);
    const std::optional<ShardPeak> current =
        intervalOutlook_.peak(next - 1, next, &ForecastPoint::p90);
    const std::optional<ShardPeak> coming = intervalOutlook_.peak(next, end, &ForecastPoint::p90);
    const bool wasSet = std::exchange(outlookSet_, current || coming);
    if (!wasSet && !outlookSet_) return;
    for (const auto& [id, shard] : parts_.view.assignment.shards) {
        const double later = coming ? coming->shards.at(id) : 0;
        loads_.setOutlook(id, clampPpm(std::max(later, current ? current->shards.at(id) : 0)));
    }
}

Minute Lookahead::leadOf(Nanos duration) const
{
    const double seconds = 2 * toSeconds(duration) + toSeconds(kShardLeadMargin);
    return std::min<Minute>(kShardLeadMin + std::llround(seconds * memory_.speed() / 60),
                            kShardLeadMax);
}

std::optional<Preparation> Lookahead::draft(Instant now)
{
    if (std::optional<Preparation> splits = splitForNodes()) return splits;
    const auto foreseen = std::exchange(foreseenMs_, {});
    planned_.clear();
    if (outlook_.empty()) return std::nullopt;
    Nanos slowest{0};
    for (const auto& [id, shard] : parts_.view.assignment.shards)
        slowest = std::max(slowest, std::min<Nanos>(parts_.timeToMove(id), 24h));
    const Minute minute = memory_.minute();
    const Minute horizon = leadOf(slowest * static_cast<int>(Balancer::kStepsMax));
    const Minute period = horizon / kOutlookPeriods + 1;
    for (Minute first = minute; first <= minute + horizon; first += period) {
        const auto peak = outlook_.peak(first, first + period, &ForecastPoint::p50);
        std::optional<Preparation> found = peak ? prepare(now, *peak) : std::nullopt;
        if (!found) continue;
        const auto known = foreseen.find(found->shard);
        const std::int64_t sinceMs = known == foreseen.end() ? memory_.nowMs() : known->second;
        const bool isNew = foreseenMs_.emplace(found->shard, sinceMs).second;
        if (const Minute start = peak->minute - leadOf(found->duration); start > minute) {
            if (isNew) {
                planned_.push_back({CapacityActionKind::kPrepareShard, peak->cause,
                                    startOfMinute(start), startOfMinute(peak->minute), 0, 0,
                                    found->shard, found->need});
            }
            continue;
        }
        found->due = peak->minute;
        found->action.cause = peak->cause;
        found->action.expectedLoad = clampPpm(peak->shards.at(found->shard));
        found->action.forecastMs = peak->declaredMs != 0 ? peak->declaredMs : sinceMs;
        return found;
    }
    return std::nullopt;
}

std::optional<Preparation> Lookahead::prepare(Instant now, const ShardPeak& peak) const
{
    const PeakPlanner planner(parts_, peak);
    std::optional<Preparation> found;
    if (mayReslot(parts_.view.assignment).ok()) found = planner.split(wantedNodes_);
    if (!found) found = planner.moves(log_.waiting());
    if (!found) found = planner.standby(now);
    return found;
}

std::optional<Preparation> Lookahead::splitForNodes() const
{
    const AssignmentState& assignment = parts_.view.assignment;
    if (workingShards(assignment) >= wantedNodes_ || !mayReslot(assignment).ok())
        return std::nullopt;
    const Result<std::vector<PlanStep>> steps = planner_.rescale(wantedNodes_);
    if (!steps.ok() || steps->empty()) return std::nullopt;
    const auto loadOf = [this](const PlanStep& step) { return loads_.of(step.shard).rate.load; };
    const PlanStep& heaviest = *std::ranges::max_element(*steps, {}, loadOf);
    const auto pieces = 1 + std::ranges::count(*steps, heaviest.shard, &PlanStep::shard);
    const Ppm load = loadOf(heaviest);
    const std::string wanted = std::to_string(wantedNodes_);
    Preparation splits{PlanCommand{*steps},
                       heaviest.shard,
                       "reshard " + wanted,
                       "there are too few shards for " + wanted + " nodes, and "
                           + nameOf(heaviest.shard) + " is at " + std::to_string(load / 10'000)
                           + " % load",
                       load,
                       static_cast<Ppm>(load / pieces)};
    splits.due = memory_.minute();
    splits.action.expectedLoad = load;
    return splits;
}

bool Lookahead::allowsMerges() const
{
    return log_.waiting().empty() && workingShards(parts_.view.assignment) > wantedNodes_;
}

}  // namespace foreshard
