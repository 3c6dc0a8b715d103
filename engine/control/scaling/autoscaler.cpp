#include "engine/control/scaling/autoscaler.h"

#include "engine/control/memory/load_memory.h"
#include "engine/control/plans/lookahead.h"

#include <cmath>

namespace foreshard {
namespace {

CapacityKeeper::Options keeperOptions(const ControlOptions& options, std::uint64_t firstId)
{
    return {options.autoscale, options.provisionDelay,
            options.places.empty() ? nodeSeats(options) : CapacityCore::kNodesMax, firstId};
}

// Compressed clocks that were started at different moments show different times.
JobOutlook shareOfOutlook(JobOutlook outlook, std::int64_t nowMs)
{
    const Minute shift = std::llround(static_cast<double>(nowMs - outlook.nowMs) / 60'000);
    const auto scale = [share = nodesOfLoad(outlook.share)](Ppm& load) {
        load = clampPpm(share * load);
    };
    outlook.advice.at += shift;
    for (ForecastPoint& point : outlook.advice.curve) {
        point.minute += shift;
        for (Ppm* const load : {&point.p10, &point.p50, &point.p90, &point.capacity})
            scale(*load);
    }
    for (LoadExpectation& event : outlook.expectations) {
        for (std::int64_t* const ms : {&event.declaredMs, &event.fromMs, &event.untilMs})
            *ms += startOfMinute(shift);
        scale(event.baseLoad);
    }
    return outlook;
}

}  // namespace

Autoscaler::Autoscaler(const ControlView& view, Parts parts, const ControlOptions& options,
                       std::uint64_t firstId)
    : view_(view),
      parts_(parts),
      options_(options),
      keeper_(parts.memory, keeperOptions(options, firstId)),
      late_(options.goesOn)
{
}

void Autoscaler::heard(const NodeReport& report)
{
    const std::int64_t limitMs =
        outlook_ ? outlook_->lateAfterMs : keeper_.core().state().settings.lateAfterMs;
    late_.heard(report, 1000 * static_cast<double>(limitMs) / parts_.memory.speed());
}

void Autoscaler::heard(const RecoverySnapshot& recovery)
{
    if (recovery.cause != RestoreCause::kNodeKilled && recovery.cause != RestoreCause::kNodeSilent)
        return;
    const IntervalPolicySetting& policy = view_.assignment.policy;
    keeper_.recovered(recovery.totalMs,
                      policy.kind == PolicyKind::kPromise ? policy.backWithinMs : 0);
}

void Autoscaler::tick(Instant now, bool ending, Effects& effects)
{
    const LoadMemory& memory = parts_.memory;
    const CapacityCore& core = keeper_.core();
    const auto leadMs = static_cast<double>(outlook_ ? outlook_->leadMs : core.terms().leadMs);
    const Nanos lead{static_cast<std::int64_t>(leadMs * 1e6 / memory.speed())};
    const CapacityKeeper::Observed observed{memory.offeredLoad(), memory.knownWork(lead).total(),
                                            parts_.pool.status(), late_.take()};
    keeper_.tick(now, observed, ending, effects);
    if (ending) return;
    if (options_.capacityLink != nullptr) return exchange(now, observed);
    parts_.pool.want(core.state().requested);
    parts_.ahead.update(core.advice(), core.state().expectations, core.state().requested);
    if (auto request = keeper_.request(now))
        effects.send(options_.predictorName, *std::move(request));
}

void Autoscaler::exchange(Instant now, const CapacityKeeper::Observed& observed)
{
    const MinuteLoad& sample = parts_.memory.sample();
    const auto rate = static_cast<float>(parts_.memory.offeredRate());
    options_.capacityLink->report(now, {.measured = sample.load != MinuteLoad::kMissing,
                                        .offered = observed.load,
                                        .knownWork = observed.knownWork,
                                        .nanosPerRecord = sample.nanosPerRecord,
                                        .bytesPerRecord = sample.bytesPerRecord,
                                        .records = observed.counts.records,
                                        .lateRecords = observed.counts.late,
                                        .recordsPerSecond = rate,
                                        .backfill = parts_.memory.takeBackfillLoad()});
    if (std::optional<JobOutlook> outlook = options_.capacityLink->takeOutlook())
        outlook_ = shareOfOutlook(*std::move(outlook), parts_.memory.nowMs());
    // Load can also be declared for this partition alone.
    std::vector<LoadExpectation> expected = keeper_.core().state().expectations;
    if (!outlook_) return parts_.ahead.update({}, expected, 0);
    expected.insert(expected.end(), outlook_->expectations.begin(), outlook_->expectations.end());
    parts_.ahead.update(outlook_->advice, expected, 0);
}

CapacitySnapshot Autoscaler::snapshot() const
{
    CapacitySnapshot shown = keeper_.snapshot();
    shown.provisioner = options_.provisioner;
    shown.problem = parts_.pool.status().problem;
    shown.shares = parts_.ahead.shares();
    for (const PlannedAction& action : parts_.ahead.planned())
        if (action.atMs > shown.nowMs) shown.planned.push_back(action);
    std::ranges::stable_sort(shown.planned, {}, &PlannedAction::atMs);
    const std::vector<CapacityAction>& prepared = parts_.ahead.actions();
    shown.actions.insert(shown.actions.end(), prepared.begin(), prepared.end());
    std::ranges::stable_sort(shown.actions, {}, &CapacityAction::takenMs);
    return shown;
}

}  // namespace foreshard
