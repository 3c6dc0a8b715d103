#include "engine/forecast/predict/replay_budget.h"

#include "engine/forecast/predict/replay_guard.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <vector>

namespace foreshard {
namespace {

// An overloaded node still gets an answer.
constexpr double kBusiestLoad = 0.98;
// The share of the target and of the overhead limit that is planned with. A checkpoint counts only
// once it is listed, forecasts err, and an interval stays until it is a quarter off.
constexpr double kPlannedShare = 0.8;
// The target is for slow recoveries too, and loading competes for cores and storage.
constexpr double kSlowRestoreFactor = 1.5;
// The shards of a quiet node may recover on a busier one, or while their load rises.
constexpr double kReplayShareOfNode = 0.5;
constexpr double kCheckpointShareOfIdleTime = 0.7;
// Of the recovery time. Less replay would gain almost nothing, and multiply the checkpoints.
constexpr double kLeastReplayShare = 0.1;
// A tenth of the time for which a broker certainly keeps input that a batch refers to.
constexpr double kRereadIntervalMaxSeconds = 180;
constexpr double kIntervalHysteresis = 0.8;
constexpr double kComparableCostFactor = 4;
constexpr double kNoticedBacklog = 0.1;  // seconds of work

struct BudgetShare {
    const BudgetedShard* shard = nullptr;
    double replay = 0;  // seconds of recovery for each second of its interval
    double weight = 0;  // the interval is proportional to it; 0 for an idle shard
    std::uint32_t ms = 0;
    const char* limit = "";  // that has set the interval; empty: the target
};

double totalCostOf(const BudgetedShard& shard) { return shard.cost.work + shard.cost.storage; }

BudgetShare shareOf(const BudgetedShard& shard)
{
    const double replay = shard.load * shard.replayShare;
    return {&shard, replay, replay > 0 ? std::sqrt(totalCostOf(shard) / replay) : 0};
}

// Adds a cost that grows with the longest interval among the shares. The shares with the longest
// intervals then act as one shard, and divide its replay by the costs of their checkpoints.
void addRereading(std::span<BudgetShare> shares, double rereading)
{
    if (rereading <= 0) return;
    const auto reach = [](const BudgetShare& one) {
        return one.weight > 0 ? one.weight : HUGE_VAL;
    };
    std::ranges::stable_sort(shares, std::greater{}, reach);
    double cost = 0;
    std::size_t count = 0;
    for (; count < shares.size() && reach(shares[count]) > std::sqrt(cost / rereading); ++count) {
        cost += totalCostOf(*shares[count].shard);
        rereading += shares[count].replay;
    }
    for (BudgetShare& share : shares.first(count)) {
        share.weight = std::sqrt(cost / rereading);
        share.replay = rereading * totalCostOf(*share.shard) / cost;
    }
}

std::string budgetSecondsText(double value)
{
    char text[32];
    std::snprintf(text, sizeof text, "%.2f s", value);
    return text;
}

double replayBudgetOf(const IntervalPolicySetting& policy, const NodeAhead& node)
{
    const double load = std::min(node.load + node.rise, kBusiestLoad);
    const double target = policy.backWithinMs / 1000.0;
    const double restore = toSeconds(node.restoreTime);
    // The times of a failover are learned on machines that also run another partition.
    const bool isLearned = node.failover > 0s;
    const double slow = isLearned ? restore : kSlowRestoreFactor * restore;
    const double idle = isLearned ? 1 - load : std::min(1 - load, kReplayShareOfNode);
    return std::max((kPlannedShare * (target - toSeconds(node.failover)) - slow) * idle
                        - load * slow - node.queued,
                    kLeastReplayShare * std::max(target, restore + node.queued));
}

// The seconds of interval per unit of weight that use up the budget. A shard at the longest
// interval leaves the rest of its part to the others.
double scaleForBudget(const std::vector<BudgetShare>& shares, double budget, double longest)
{
    constexpr int kRounds = 6;
    double scale = 0;
    for (int round = 0; round < kRounds; ++round) {
        double rest = budget;
        double weighted = 0;
        for (const BudgetShare& share : shares) {
            const bool isCapped = scale * share.weight >= longest;
            rest -= isCapped ? share.replay * longest : 0;
            weighted += isCapped ? 0 : share.replay * share.weight;
        }
        if (weighted <= 0) break;
        scale = std::max(scale, rest / weighted);
    }
    return scale;
}

// The least scale at which checkpoints stay within their share of the node's time.
double scaleForOverhead(const std::vector<BudgetShare>& shares, const IntervalPolicySetting& policy,
                        const NodeAhead& node)
{
    const double idle = 1 - std::min(node.load, kBusiestLoad);
    const double allowed =
        std::min(kPlannedShare * policy.overheadMaxPpm / 1e6, kCheckpointShareOfIdleTime * idle);
    double work = 0;
    for (const BudgetShare& share : shares)
        work += share.weight > 0 ? share.shard->cost.work / share.weight : 0;
    return work / allowed;
}

// Returns the replay that the intervals allow, in seconds of work.
double assignIntervals(const IntervalPolicySetting& policy, const NodeAhead& node, double budget,
                       std::vector<BudgetShare>& shares)
{
    const double longest = toSeconds(node.longest);
    const double forTarget = scaleForBudget(shares, budget, longest);
    const double forOverhead = scaleForOverhead(shares, policy, node);
    // A log is kept and read from the oldest checkpoint on, so this limit holds for idle shards
    // too.
    const double filled = policy.bufferedBytesMax > 0 && node.bytesPerSecond > 0
                              ? static_cast<double>(policy.bufferedBytesMax) / node.bytesPerSecond
                              : longest;
    double replay = 0;
    for (BudgetShare& share : shares) {
        double seconds = std::max(forTarget, forOverhead) * share.weight;
        share.limit = forOverhead > forTarget
                          ? "a shorter interval would take too much of the node's time"
                          : "";
        if (share.weight <= 0 || seconds >= longest) {
            seconds = longest;
            share.limit = "this is the longest interval allowed";
        }
        if (share.shard->readsSource && seconds > kRereadIntervalMaxSeconds) {
            seconds = kRereadIntervalMaxSeconds;
            share.limit = "the source's broker might delete input that a recovery needs";
        }
        if (filled < seconds) {
            seconds = filled;
            share.limit = "a longer interval would retain too many bytes in the buffer box";
        }
        share.ms = std::max(static_cast<std::uint32_t>(seconds * 1000), kTargetIntervalMinMs);
        replay += share.replay * seconds;
    }
    return replay;
}

void keepCloseIntervals(std::vector<BudgetShare>& shares, IntervalCode code, Nanos longest)
{
    for (BudgetShare& share : shares) {
        const IntervalDecision& current = *share.shard->inForce;
        const bool isClose = current.ms > kIntervalHysteresis * share.ms
                             && share.ms > kIntervalHysteresis * current.ms;
        if (current.code == code && isClose && share.ms < toMillis(longest)) share.ms = current.ms;
    }
}

void orderByLoad(std::vector<BudgetShare>& shares)
{
    std::ranges::sort(shares, {}, &BudgetShare::replay);
    const BudgetShare* lighter = nullptr;
    for (BudgetShare& share : shares) {
        if (lighter != nullptr && share.ms > lighter->ms && share.replay > lighter->replay
            && totalCostOf(*share.shard) < kComparableCostFactor * totalCostOf(*lighter->shard)) {
            share.ms = lighter->ms;
            share.limit = "limited by the interval of a shard with less load";
        }
        lighter = &share;
    }
}

bool isClearlyHigher(double load, double other) { return load > 1.25 * other + 0.01; }

// A reason is not renewed for smaller changes, so more digits would soon be wrong.
std::string quotedLoadText(double load) { return load < 0.01 ? "<1 %" : loadShareText(load); }

std::string targetText(const IntervalPolicySetting& policy)
{
    return "recovery target " + budgetSecondsText(policy.backWithinMs / 1000.0);
}

std::string budgetReason(const IntervalPolicySetting& policy, const NodeAhead& node,
                         double medianLoad, const BudgetShare& share, bool isReachable)
{
    const double target = policy.backWithinMs / 1000.0;
    std::string ahead = "node load forecast " + quotedLoadText(medianLoad) + ", this shard "
                        + quotedLoadText(share.shard->load);
    if (node.queued > kNoticedBacklog)
        ahead += "; " + budgetSecondsText(node.queued) + " of backlog";
    if (*share.limit != '\0') ahead += std::string("; ") + share.limit;
    if (*share.limit == '\0' && isClearlyHigher(node.load + node.rise, medianLoad))
        ahead += "; planned for up to " + loadShareText(node.load + node.rise);
    if (isReachable) return targetText(policy) + ": " + ahead;
    const double restore = toSeconds(node.failover + node.restoreTime);
    return targetText(policy) + " cannot be met: " + ahead
           + (restore > kPlannedShare * target
                  ? ": failure detection and loading alone take " + budgetSecondsText(restore)
                  : ": move or split shards, or add nodes");
}

}  // namespace

void divideReplayBudget(const IntervalPolicySetting& policy, const NodeAhead& node,
                        std::span<const BudgetedShard> shards)
{
    std::vector<BudgetShare> shares;
    shares.reserve(shards.size());
    double overridden = 0;
    double medianLoad = 0;
    for (const BudgetedShard& shard : shards) {
        medianLoad += shard.load;
        overridden += shard.load * shard.overrideMs / 1000;
        if (shard.overrideMs == 0) shares.push_back(shareOf(shard));
    }
    const auto readers =
        std::stable_partition(shares.begin(), shares.end(),
                              [](const BudgetShare& one) { return !one.shard->readsSource; });
    addRereading({readers, shares.end()}, node.sourceRereading);
    addRereading(shares, node.logRereading);
    const double whole = replayBudgetOf(policy, node);
    const double budget = std::max(whole - overridden, whole / 2);
    const double replay = assignIntervals(policy, node, budget, shares);
    // As RecoveryForecast computes it.
    const double recovery =
        toSeconds(node.restoreTime) * (1 + std::min(node.load + node.rise, kBusiestLoad))
        + toSeconds(node.failover) + node.queued + overridden + replay;
    const bool isReachable = recovery <= policy.backWithinMs / 1000.0;
    if (isReachable && node.failover > 0s)
        assignIntervals(policy, node, ReplayGuard::kIntervalFactor * budget, shares);
    const IntervalCode code =
        isReachable ? IntervalCode::kRecoveryTarget : IntervalCode::kRecoveryTargetMissed;
    // Shards that share the rereading keep their common interval.
    if (node.logRereading <= 0) orderByLoad(shares);
    keepCloseIntervals(shares, code, node.longest);
    if (node.logRereading <= 0) orderByLoad(shares);
    const std::string target = targetText(policy);
    for (const BudgetShare& share : shares) {
        IntervalDecision& decision = *share.shard->inForce;
        const bool isOutdated = isClearlyHigher(medianLoad, decision.quotedLoad)
                                || isClearlyHigher(decision.quotedLoad, medianLoad)
                                || !decision.reason.starts_with(target);
        if (decision.ms == share.ms && decision.code == code && !isOutdated) continue;
        decision = {share.ms, budgetReason(policy, node, medianLoad, share, isReachable),
                    isReachable, code, medianLoad};
    }
}

}  // namespace foreshard
