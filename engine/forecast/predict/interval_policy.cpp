#include "engine/forecast/predict/interval_policy.h"

#include "engine/forecast/predict/interval_order.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace foreshard {
namespace {

constexpr double kPromisedMsMin = kTargetIntervalMinMs;
// Of the time allowed for checkpoints, the share that a node spends to keep intervals in order.
constexpr double kForOrder = 0.25;
// A node predicted to have more than it can do still gets an answer: the rule needs some headroom.
constexpr double kBusiest = 0.98;
constexpr double kOfHeadroom = 0.7;
// Of the promised time and overhead, that is planned with: a checkpoint counts only once it is
// stored and listed, forecasts err, and an interval stays until it is a quarter off.
constexpr double kPlanned = 0.8;
constexpr double kNoticed = 0.1;  // seconds of work that wait

std::string percent(double share)
{
    char text[32];
    const double value = share * 100;
    std::snprintf(text, sizeof text, value < 1 && value > 0 ? "%.2g %%" : "%.0f %%", value);
    return text;
}

std::string secondsText(double value)
{
    char text[32];
    std::snprintf(text, sizeof text, "%.2f s", value);
    return text;
}

IntervalDecision decideClasses(const IntervalInputs& inputs)
{
    IntervalDecision decision;
    decision.code = IntervalCode::kLoadClass;
    switch (inputs.loadClass) {
        case LoadClass::kHigh:
            decision.ms = 100;
            break;
        case LoadClass::kMedium:
            decision.ms = 500;
            break;
        case LoadClass::kLow:
            decision.ms = 1000;
            break;
    }
    decision.reason = std::string(nameOf(inputs.loadClass)) + ": predicted "
                      + percent(static_cast<double>(inputs.predicted) / kOneNode) + " of a node";
    if (inputs.apart > 1.2) {
        char times[48];
        std::snprintf(times, sizeof times, ", %.1f times the mean shard", inputs.apart);
        decision.reason += times;
    }
    if (inputs.closeTo) decision.reason += std::string(", close to ") + nameOf(*inputs.closeTo);
    return decision;
}

constexpr double kOfRestore = 0.1;  // that a replay may add to it

struct Promised {
    std::uint32_t ms = 0;
    bool reachable = true;
    const char* limit = "";  // that has set the interval; empty: the promise itself
    std::uint32_t shortestMs = 0;  // see IntervalCandidate
};
Promised promisedInterval(const IntervalPolicySetting& policy, const IntervalInputs& inputs)
{
    const NodeAhead& node = inputs.node;
    const double load = std::min(node.load + node.rise, kBusiest);
    const double free = 1 - load;
    const double promised = policy.backWithinMs / 1000.0;
    const double restore = toSeconds(inputs.restoreTime);
    // Where finding a shard alone takes longer than is promised, no interval keeps the promise, and
    // the shortest would only load the repository.
    const double allowed =
        restore > promised ? kOfRestore * restore * free - node.queued
                           : (kPlanned * promised - restore) * free - load * restore - node.queued;
    const double freeNow = 1 - std::min(node.load, kBusiest);
    const double most = std::min(kPlanned * policy.overheadMaxPpm / 1e6, kOfHeadroom * freeNow);
    const double floor = node.roots * node.roots / most;
    // As RecoveryForecast has it: found and loaded, and what was not saved applied again.
    const double back = restore * (1 + load) + node.queued + std::max(allowed, floor);
    double seconds = toSeconds(inputs.longest);
    double affordable = seconds;
    const char* limit = "this is the longest interval allowed";
    if (inputs.load > 0 && node.roots > 0) {
        const double part = std::sqrt(toSeconds(inputs.checkpointCost) / inputs.load) / node.roots;
        const double wanted = std::max(allowed, floor) * part;
        affordable = floor / kForOrder * part;
        if (wanted < seconds)
            limit =
                allowed > floor ? "" : "a shorter interval would take too much of the node's time";
        seconds = std::min(seconds, wanted);
    }
    if (policy.bufferedBytesMax > 0 && node.bytesPerSecond > 0) {
        const double fills = static_cast<double>(policy.bufferedBytesMax) / node.bytesPerSecond;
        if (fills < seconds)
            limit = "a longer interval would retain too many bytes in the buffer box";
        seconds = std::min(seconds, fills);
    }
    const auto msOf = [](double time) {
        return static_cast<std::uint32_t>(std::max(time * 1000, kPromisedMsMin));
    };
    return {msOf(seconds), back <= promised, limit, msOf(std::min(seconds, affordable))};
}

IntervalCode targetCode(const Promised& interval)
{
    return interval.reachable ? IntervalCode::kRecoveryTarget : IntervalCode::kRecoveryTargetMissed;
}

IntervalDecision explained(const IntervalPolicySetting& policy, const IntervalInputs& inputs,
                           const Promised& kept)
{
    const NodeAhead& node = inputs.node;
    IntervalDecision decision{kept.ms, {}, kept.reachable, targetCode(kept)};
    const std::string promised = secondsText(policy.backWithinMs / 1000.0);
    std::string ahead = "node load forecast " + percent(node.load + node.rise) + ", this shard "
                        + percent(inputs.load);
    if (node.queued > kNoticed) ahead += "; " + secondsText(node.queued) + " of backlog";
    if (*kept.limit != '\0') ahead += std::string("; ") + kept.limit;
    const double restore = toSeconds(inputs.restoreTime);
    if (kept.reachable)
        decision.reason = "recovery target " + promised + ": " + ahead;
    else
        decision.reason =
            "recovery target " + promised + " cannot be met: " + ahead
            + (restore > kPlanned * policy.backWithinMs / 1000.0
                   ? ": failure detection and loading alone take " + secondsText(restore)
                   : ": move or split shards, or add nodes");
    return decision;
}

}  // namespace

IntervalDecision decidePromise(const IntervalPolicySetting& policy, const IntervalInputs& inputs)
{
    return explained(policy, inputs, promisedInterval(policy, inputs));
}

void updateIntervals(const IntervalPolicySetting& policy, const std::vector<ShardInterval>& shards)
{
    std::vector<std::pair<const ShardInterval*, Promised>> targeted;
    std::vector<IntervalCandidate> candidates;
    targeted.reserve(shards.size());
    candidates.reserve(shards.size());
    for (const ShardInterval& shard : shards) {
        if (policy.kind != PolicyKind::kPromise || shard.inputs.overrideMs > 0) {
            *shard.inForce = decideInterval(policy, shard.inputs);
            continue;
        }
        const Promised own = promisedInterval(policy, shard.inputs);
        const std::uint32_t current =
            shard.inForce->code == targetCode(own) ? shard.inForce->ms : 0;
        candidates.push_back({shard.inputs.load, own.ms, own.shortestMs, current});
        targeted.emplace_back(&shard, own);
    }
    if (targeted.empty()) return;
    const auto longestMs = static_cast<std::uint32_t>(toMillis(shards.front().inputs.longest));
    const std::vector<std::uint32_t> ordered = orderIntervals(candidates, longestMs);
    for (std::size_t i = 0; i < ordered.size(); ++i) {
        if (ordered[i] == candidates[i].currentMs) continue;
        auto& [shard, own] = targeted[i];
        if (ordered[i] < own.ms) own.limit = "limited by the interval of a shard with less load";
        own.ms = ordered[i];
        *shard->inForce = explained(policy, shard->inputs, own);
    }
}

IntervalDecision decideInterval(const IntervalPolicySetting& policy, const IntervalInputs& inputs)
{
    if (inputs.overrideMs > 0)
        return {.ms = inputs.overrideMs,
                .reason = "override: set manually",
                .code = IntervalCode::kOverride};
    switch (policy.kind) {
        case PolicyKind::kClasses:
            return decideClasses(inputs);
        case PolicyKind::kPromise:
            return decidePromise(policy, inputs);
        case PolicyKind::kFixed:
            break;
    }
    return {.ms = std::max<std::uint32_t>(policy.fixedMs, 1),
            .reason = "fixed: " + std::to_string(policy.fixedMs) + " ms",
            .code = IntervalCode::kFixed};
}

}  // namespace foreshard
