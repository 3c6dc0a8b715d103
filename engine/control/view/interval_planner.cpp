#include "engine/control/view/interval_planner.h"

#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/view/failover_model.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr double kSteadySeconds = 5;
// The start-up has left the steadied loads by then.
constexpr Nanos kComparedAfter = 20s;
constexpr Nanos kCatchUpMax = 5s;

}  // namespace

void IntervalPlanner::restart()
{
    steadied_ = {};
    nextComparison_.reset();
}

void IntervalPlanner::plan(Instant now, const IntervalPolicySetting& policy, Nanos restoreTime,
                           const std::vector<Shard>& shards)
{
    steady(now, shards);
    if (policy.kind == PolicyKind::kPromise) divideBudgets(now, policy, restoreTime, shards);
    compare(now, policy, shards);
}

void IntervalPlanner::steady(Instant now, const std::vector<Shard>& shards)
{
    const Nanos elapsed = now - std::exchange(plannedAt_, now).value_or(now);
    plannedFor_ += elapsed;
    const double gain = std::clamp(toSeconds(elapsed) / kSteadySeconds, 0.0, 1.0);
    for (const Shard& shard : shards) {
        const double forecast = shard.forecast.p50 / 1e6;
        if (steadied_.find(shard.id) == nullptr)
            steadied_[shard.id] = {forecast, shard.load, shard.recordsPerSecond};
        Steadied& one = steadied_[shard.id];
        one.planned = std::max(forecast, std::lerp(one.planned, forecast, gain));
        one.load = std::lerp(one.load, shard.load, gain);
        one.recordsPerSecond = std::lerp(one.recordsPerSecond, shard.recordsPerSecond, gain);
    }
}

double IntervalPlanner::lastingBacklog(NodeId node, Instant now, double seconds)
{
    Backlog& backlog = backlogs_.try_emplace(node, Backlog{now}).first->second;
    if (now - backlog.since >= 1s) backlog = {now, seconds, backlog.least};
    backlog.least = std::min(backlog.least, seconds);
    return std::min(backlog.least, backlog.leastBefore);
}

// Costs are learned from checkpoints, and an engine that keeps failing must still take some. The
// limit therefore grows with the uptime, in steps, because each change is sent and recorded.
Nanos IntervalPlanner::longestInterval(const IntervalPolicySetting& policy) const
{
    Nanos limit = kPromiseIntervalMax;
    for (Nanos from = 3 * limit; isTargetPolicy(policy) && from <= plannedFor_ && limit < longest_;
         from *= 2)
        limit = 4 * from;
    return std::min(limit, longest_);
}

void IntervalPlanner::divideBudgets(Instant now, const IntervalPolicySetting& policy,
                                    Nanos restoreTime, const std::vector<Shard>& shards)
{
    struct Node {
        NodeAhead ahead;
        double squaredBands = 0;
        Nanos loadTime{0};
        std::vector<BudgetedShard> shards;
    };
    std::map<NodeId, Node> nodes;
    const bool failsOver = failover_ != nullptr && isTargetPolicy(policy);
    for (const Shard& shard : shards) {
        const double planned = steadied_[shard.id].planned;
        const double band = std::max(0.0, shard.forecast.p90 / 1e6 - planned);
        Node& node = nodes[shard.node];
        node.ahead.load += planned;
        node.ahead.rise += std::max(0.0, shard.outlook - planned);
        node.ahead.queued += shard.backlog;
        node.ahead.bytesPerSecond += shard.bytesPerSecond;
        node.squaredBands += band * band;
        node.loadTime += costs_.loadTime(shard.id);
        BudgetedShard& budgeted = node.shards.emplace_back(
            BudgetedShard{std::max(planned, shard.outlook), costs_.of(shard.id), shard.overrideMs,
                          shard.inForce});
        if (failsOver) failover_->complete(shard.id, shard.stage, budgeted);
    }
    for (auto& [id, node] : nodes) {
        // The shards' forecasts err independently of each other.
        node.ahead.load += std::sqrt(node.squaredBands);
        node.ahead.queued = lastingBacklog(id, now, node.ahead.queued);
        node.ahead.restoreTime = std::max(restoreTime, node.loadTime);
        node.ahead.longest = longestInterval(policy);
        if (failsOver) failover_->complete(node.ahead);
        // A successor's first checkpoints are full ones, and would prolong its catch-up.
        if (failsOver && plannedFor_ < std::min<Nanos>(policy.backWithinMs * 1ms, kCatchUpMax)) {
            node.ahead.logRereading = node.ahead.sourceRereading = 0;
            for (BudgetedShard& shard : node.shards)
                shard.load = 0;
        }
        divideReplayBudget(policy, node.ahead, node.shards);
    }
}

void IntervalPlanner::compare(Instant now, const IntervalPolicySetting& policy,
                              const std::vector<Shard>& shards)
{
    if (std::exchange(comparedFor_, policy) != policy || !nextComparison_) {
        comparison_.clear();
        nextComparison_ = now + kComparedAfter;
    }
    if (now < nextComparison_ || policy.kind == PolicyKind::kFixed) return;
    nextComparison_ = now + 1s;
    std::vector<IntervalComparison::Shard> compared;
    compared.reserve(shards.size());
    for (const Shard& shard : shards) {
        const Steadied& one = steadied_[shard.id];
        compared.push_back(
            {shard.id, shard.node, one.load, one.recordsPerSecond, shard.inForce->ms / 1000.0});
    }
    comparison_.update(now, compared, costs_);
}

}  // namespace foreshard
