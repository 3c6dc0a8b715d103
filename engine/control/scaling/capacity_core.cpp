#include "engine/control/scaling/capacity_core.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/autoscale_text.h"
#include "engine/control/scaling/capacity_plan.h"
#include "engine/control/scaling/expectations.h"
#include "engine/forecast/capacity/capacity_rule.h"

#include <cmath>
#include <cstdlib>
#include <utility>

namespace foreshard {

CapacityCore::CapacityCore(const Options& options, CapacityState stored)
    : options_(options), state_(std::move(stored))
{
    if (state_.configured == options.settings) return;
    state_.configured = state_.settings = options.settings;
    state_.requested = 0;
    state_.lateDebt = 0;
    feedback_.forgetLateness();
    changed_ = true;
}

CapacityTerms CapacityCore::terms() const
{
    const AutoscaleSettings& settings = state_.settings;
    const std::uint32_t most = settings.maxNodes == 0 ? kNodesMax : settings.maxNodes;
    const std::int64_t leadMs = state_.leadMs > 0 ? state_.leadMs : options_.assumedLeadMs;
    return {std::clamp(settings.minNodes, 1U, most), most, std::min(leadMs, kDayMs),
            settings.lateAfterMs, settings.lateShare};
}

bool CapacityCore::takeChanged() { return std::exchange(changed_, false); }

void CapacityCore::tick(const CapacityInputs& inputs, const LoadSeries& series,
                        CapacityAdvice advice, Effects& effects)
{
    measure(inputs);
    takeAdvice(std::move(advice), effects);
    trail_.noteNodes(inputs.nowMs / kCapacityMinuteMs, inputs.live);
    trail_.noteMeasured(inputs);
    trail_.noteForecast(advice_, terms().leadMs);
    if (state_.settings.mode != AutoscaleMode::kAuto) incidents_.close(inputs.nowMs);
    if (!window_.isFull()) return;

    const std::int64_t leadMs = terms().leadMs;
    const auto due = [this] {
        return std::ranges::count(state_.expectations, true, &LoadExpectation::baseFixed);
    };
    const auto dueBefore = due();
    advanceExpectations(state_.expectations, inputs.nowMs, leadMs, window_.usualLoad());
    if (due() != dueBefore) changed_ = true;
    if (state_.settings.mode == AutoscaleMode::kOff) return;

    if (target_.nodes() == 0) {
        // A new control has yet to hear from the predictor, so it keeps the nodes for a while.
        constexpr double kRealHoldMs = 5000;
        if (inputs.live == 0 && static_cast<double>(inputs.steadyMs) < kRealHoldMs * inputs.speed)
            return;
        restartTargets(
            std::max(kCapacityMinuteMs, static_cast<std::int64_t>(kRealHoldMs * inputs.speed)));
    }
    actions_.noteForecast(advice_);
    decide(series);
    if (state_.settings.mode == AutoscaleMode::kAuto) {
        request(effects);
    } else {
        propose(effects);
    }
    if (actions_.observe(inputs_, reactiveTarget_.nodes(), leadMs, effects)) changed_ = true;
    incidents_.observe(inputs_, reactiveTarget_.nodes());
}

void CapacityCore::recovered(std::int64_t recoveryMs, std::int64_t targetMs)
{
    const auto agoMs = static_cast<std::int64_t>(static_cast<double>(recoveryMs) * inputs_.speed);
    if (incidents_.recovered(inputs_.nowMs - agoMs, recoveryMs, targetMs)) changed_ = true;
}

void CapacityCore::measure(const CapacityInputs& inputs)
{
    CapacityTotals& totals = state_.totals;
    if (std::exchange(started_, true)) {
        totals.nodeSeconds +=
            inputs_.paidFor() * static_cast<double>(inputs.steadyMs - inputs_.steadyMs) / 1000;
    }
    totals.records += inputs.records;
    totals.lateRecords += inputs.lateRecords;
    window_.add(inputs);
    inputs_ = inputs;
    inputs_.load = window_.load();
    inputs_.knownWork = window_.knownWork();

    // Both rules are tuned again for a new lead, so a small difference is ignored.
    if (inputs.leadMs > 0 && std::abs(inputs.leadMs - state_.leadMs) > state_.leadMs / 5) {
        state_.leadMs = inputs.leadMs;
        changed_ = true;
    }
}

void CapacityCore::takeAdvice(CapacityAdvice advice, Effects& effects)
{
    if (window_.isFull()) feedback_.checkForecast(inputs_, window_.usualLoad(), advice, effects);
    if ((advice.gate == CapacityGate::kOpen) != (advice_.gate == CapacityGate::kOpen)) {
        effects.say(EventSeverity::kInfo, EventCode::kCapacityGateChanged,
                    "capacity forecast: " + describe(advice));
    }
    advice_ = std::move(advice);
}

void CapacityCore::decide(const LoadSeries& series)
{
    policy_.update(series, inputs_.historyRevision, terms());
    const Demand reactive{policy_.capacity(), CapacityCause::kLoad};
    const bool isOpen = advice_.gate == CapacityGate::kOpen;
    const Demand chosen = withDeclared(
        isOpen ? Demand{nodesOfLoad(advice_.capacity), CapacityCause::kForecast} : reactive);
    const LatenessFeedback& lateness = feedback_.lateness();
    if (state_.settings.mode == AutoscaleMode::kAuto) {
        if (policy_.isTuned()) feedback_.countRecords(inputs_, terms());
        closeMinutes(series, {chosen.capacity, reactive.capacity, withDeclared(reactive).capacity,
                              lateness.correction(isOpen), lateness.correction(false)});
    }
    const double lastMinute = series.minutes.empty() ? 0 : demandOf(series.minutes.back());
    follow(reactive, lastMinute, lateness.correction(false), reactiveTarget_);
    cause_ = follow(chosen, lastMinute, lateness.correction(isOpen), target_);
}

void CapacityCore::closeMinutes(const LoadSeries& series, const SavingsEstimate::Plans& plans)
{
    const Minute from = std::max(series.first, closedUntil_.value_or(series.end()));
    closedUntil_ = series.end();
    if (!savings_) savings_.emplace(terms(), target_.nodes(), inputs_.speed);
    savings_->setTerms(terms());
    // A longer stretch was seeded or skipped by the clock, not served.
    constexpr Minute kServedAtOnceMax = 60;
    if (series.end() - from > kServedAtOnceMax) return;
    for (Minute minute = from; minute < series.end(); ++minute) {
        const MinuteLoad& served = series.minutes[static_cast<std::size_t>(minute - series.first)];
        const SavingsEstimate::Step step = savings_->step(served, plans, state_.totals);
        const bool isOpen = advice_.gate == CapacityGate::kOpen;
        feedback_.closeMinute(
            served, isOpen ? std::optional(step.avoidableLateShare) : std::nullopt, terms());
        state_.lateDebt = feedback_.lateness().debt();
        trail_.noteReactiveNodes(minute, step.reactiveNodes);
        trail_.noteSimulated(minute, step.declared);
        const CapacitySample sample{minute, served.load, 0, inputs_.live, step.reactiveNodes};
        if (incidents_.served(sample, step, target_.nodes())) changed_ = true;
    }
}

CapacityCore::Demand CapacityCore::withDeclared(Demand demand) const
{
    const LoadExpectation* expected = dueExpectation(state_.expectations);
    const double capacity = expected == nullptr ? 0 : declaredLoad(*expected) / kUsableNodeShare;
    return capacity > demand.capacity ? Demand{capacity, CapacityCause::kExpectation} : demand;
}

CapacityCause CapacityCore::follow(Demand demand, double lastMinute, double correction,
                                   NodeTarget& target) const
{
    const CapacityTerms limits = terms();
    // An overload cannot wait for the end of the minute.
    const double load = inputs_.load;
    const double measured =
        std::fmax(lastMinute, load > target.nodes() ? load / kUsableNodeShare : load);
    const double leadSeconds =
        static_cast<double>(std::max(limits.leadMs, kCapacityMinuteMs)) / 1000;
    const double needed =
        correction * nodesNeeded(demand.capacity, measured, inputs_.knownWork / leadSeconds);
    target.follow(needed, inputs_.steadyMs, limits);
    const double withoutBacklog = correction * nodesNeeded(demand.capacity, measured, 0);
    if (wholeNodes(needed, limits) > wholeNodes(withoutBacklog, limits))
        return CapacityCause::kBacklog;
    return measured > demand.capacity ? CapacityCause::kLoad : demand.cause;
}

void CapacityCore::restartTargets(std::int64_t holdMs)
{
    const std::uint32_t current = state_.requested != 0 ? state_.requested : inputs_.ordered();
    target_ = reactiveTarget_ = NodeTarget(wholeNodes(current, terms()), inputs_.steadyMs + holdMs);
}

CapacityAction CapacityCore::proposal() const
{
    CapacityAction action;
    action.fromNodes = state_.requested != 0 ? state_.requested : inputs_.ordered();
    action.toNodes = target_.nodes();
    action.kind = action.toNodes > action.fromNodes ? CapacityActionKind::kOrder
                                                    : CapacityActionKind::kRelease;
    const CapacityTerms limits = terms();
    const bool forced =
        action.toNodes == std::clamp(action.fromNodes, limits.minNodes, limits.maxNodes);
    action.cause = forced ? CapacityCause::kLimits : cause_;
    action.reactiveNodes = reactiveTarget_.nodes();
    action.load = action.expectedLoad = loadOfNodes(inputs_.load);
    action.takenMs = inputs_.nowMs;
    if (action.cause == CapacityCause::kForecast) actions_.explain(action, advice_, limits.leadMs);
    const LoadExpectation* expected = dueExpectation(state_.expectations);
    if (action.cause == CapacityCause::kExpectation && expected != nullptr) {
        action.expectedLoad = loadOfNodes(declaredLoad(*expected));
        action.forecastMs = expected->declaredMs;
    }
    return action;
}

void CapacityCore::propose(Effects& effects)
{
    // Once an accepted proposal is complete, the operator or an external autoscaler is in charge.
    // The delay lets the pool fill the new nodes and measure the lead.
    constexpr double kRealSettleMs = 30'000;
    if (state_.requested != inputs_.live || inputs_.live != inputs_.paidFor())
        settledAtMs_ = inputs_.steadyMs + static_cast<std::int64_t>(kRealSettleMs * inputs_.speed);
    if (state_.requested != 0 && inputs_.steadyMs >= settledAtMs_) {
        state_.requested = 0;
        changed_ = true;
    }
    if (std::exchange(proposed_, target_.nodes()) == target_.nodes()) return;
    const CapacityAction action = proposal();
    if (action.fromNodes == action.toNodes) return;
    effects.say(EventSeverity::kInfo, EventCode::kCapacityProposed,
                "proposal: " + describe(action) + "; `ctl autoscale accept` applies it");
}

void CapacityCore::request(Effects& effects)
{
    if (state_.requested == target_.nodes()) return;
    CapacityAction action = proposal();
    state_.requested = action.toNodes;
    changed_ = true;
    if (action.fromNodes == action.toNodes) return;
    if (state_.settings.mode == AutoscaleMode::kAuto) incidents_.ordered(action);
    actions_.add(std::move(action), effects);
}

Result<AutoscaleSettings> CapacityCore::changedSettings(const AutoscaleCommand& command) const
{
    const auto invalid = [](const std::string& text) {
        return Error{Errc::kInvalid, "autoscale: " + text};
    };
    AutoscaleSettings settings = state_.settings;
    if (command.setsMode) settings.mode = command.mode;
    if (command.minNodes != 0) settings.minNodes = command.minNodes;
    if (command.maxNodes != 0) settings.maxNodes = command.maxNodes;
    if (command.lateAfterMs != 0) settings.lateAfterMs = command.lateAfterMs;
    if (command.lateShare != 0) settings.lateShare = command.lateShare;
    if (settings.mode != AutoscaleMode::kOff && settings.minNodes == 0)
        return invalid("no limits are set: add --nodes MIN..MAX");
    if (settings.minNodes > settings.maxNodes || settings.maxNodes > kNodesMax)
        return invalid("the limits are out of range: use MIN..MAX within 1..256");
    if (settings.mode == AutoscaleMode::kAuto && settings.maxNodes > options_.nodesMax) {
        return invalid("this process was started for at most " + nodeCountText(options_.nodesMax)
                       + ": restart it with a higher --autoscale MIN..MAX");
    }
    if (settings.lateAfterMs < 1 || settings.lateAfterMs > kDayMs)
        return invalid("the maximum wait is out of range: use 1ms to 1d");
    if (!(settings.lateShare > 0 && settings.lateShare <= 0.5))
        return invalid("the late share is out of range: use more than 0% and at most 50%");
    return settings;
}

Result<std::string> CapacityCore::accept(bool dryRun, Effects& effects)
{
    if (state_.settings.mode != AutoscaleMode::kPropose) {
        return Error{Errc::kInvalid, std::string("autoscale accept: the mode is ")
                                         + nameOf(state_.settings.mode)
                                         + ": use `autoscale propose` first"};
    }
    const CapacityAction action = proposal();
    if (action.toNodes == 0 || action.toNodes == action.fromNodes)
        return Error{Errc::kNotFound, "autoscale accept: no change is proposed: see `capacity`"};
    if (!dryRun) request(effects);
    return describe(action);
}

Result<std::string> CapacityCore::take(const AutoscaleCommand& command, bool dryRun,
                                       Effects& effects)
{
    if (command.accept) return accept(dryRun, effects);
    FS_TRY(const AutoscaleSettings settings, changedSettings(command));
    std::string text = "autoscaling: " + describe(settings);
    if (dryRun || settings == state_.settings) return text;
    state_.settings = settings;
    if (settings.mode != AutoscaleMode::kAuto) state_.requested = 0;
    target_ = reactiveTarget_ = {};
    proposed_ = 0;
    closedUntil_.reset();
    savings_.reset();
    state_.lateDebt = 0;
    feedback_.forgetLateness();
    changed_ = true;
    effects.say(EventSeverity::kInfo, EventCode::kAutoscaleChanged, text);
    return text;
}

Result<std::string> CapacityCore::take(const ExpectCommand& command, bool dryRun, Effects& effects)
{
    CapacityState next = state_;
    FS_TRY(std::string text, applyExpect(command, inputs_.nowMs, next));
    if (command.cancel == 0 && state_.settings.mode == AutoscaleMode::kOff)
        text += "; autoscaling is off, so no nodes will be ordered";
    if (dryRun) return text;
    const bool wasDue = dueExpectation(state_.expectations) != nullptr;
    state_ = std::move(next);
    if (wasDue && dueExpectation(state_.expectations) == nullptr) target_ = reactiveTarget_;
    changed_ = true;
    effects.say(EventSeverity::kInfo, EventCode::kLoadExpected, text);
    return text;
}

CapacitySnapshot CapacityCore::snapshot() const
{
    CapacitySnapshot shown;
    shown.mode = state_.settings.mode;
    shown.terms = terms();
    shown.nowMs = inputs_.nowMs;
    shown.clockSpeed = inputs_.speed;
    shown.wanted = target_.nodes();
    shown.reactiveWanted = reactiveTarget_.nodes();
    shown.cause = cause_;
    shown.live = inputs_.live;
    shown.starting = inputs_.starting;
    shown.draining = inputs_.draining;
    shown.offeredLoad = loadOfNodes(inputs_.load);
    shown.knownWork = inputs_.knownWork;
    shown.correction = feedback_.lateness().correction(advice_.gate == CapacityGate::kOpen) - 1;
    shown.leadMeasured = state_.leadMs > 0;
    shown.advice = advice_;
    shown.expectations = state_.expectations;
    shown.actions = state_.actions;
    shown.totals = state_.totals;
    shown.incidents = incidents_.shown();
    shown.planned = planCapacity(shown);
    return shown;
}

}  // namespace foreshard
