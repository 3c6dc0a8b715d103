#include "ui/bridge/future_picture.h"

#include "ui/bridge/capacity_time.h"

#include <functional>
#include <map>
#include <set>

namespace foreshard::ui {
namespace {

using ShardFilter = std::function<bool(const ShardSnapshot&)>;

FuturePoint scaledPoint(const FuturePoint& point, double share)
{
    return {point.wallMs, clampPpm(point.p10 * share), clampPpm(point.p50 * share),
            clampPpm(point.p90 * share)};
}

FutureCurve secondsCurve(const ShardSnapshot& shard, WallMillis now)
{
    FutureCurve curve{{now, shard.actual, shard.actual, shard.actual}};
    for (const LoadForecast& one : shard.ahead) {
        if (one.horizon < kHorizonMs.size() && now + kHorizonMs[one.horizon] > curve.back().wallMs)
            curve.push_back({now + kHorizonMs[one.horizon], one.p10, one.p50, one.p90});
    }
    if (curve.size() == 1) {
        curve.push_back({now + kHorizonMs[kOneSecond], shard.predictedP10, shard.predicted,
                         shard.predictedP90});
    }
    return curve;
}

// In a cluster, a node's load also includes reading, shuffling and writing. That rest is assumed to
// stay the same for seconds, and to grow with the load of the shards over longer periods.
struct LoadParts {
    double shards = 0;
    double rest = 0;

    double factor() const { return shards > 0 ? 1 + rest / shards : 1; }
};

LoadParts loadPartsOf(const ClusterSnapshot& now, std::optional<NodeId> node = {})
{
    if (now.partitions.empty()) return {};
    double shards = 0;
    double whole = 0;
    for (const ShardSnapshot& shard : now.shards)
        if (!node || shard.node == node) shards += shard.actual;
    for (const NodeSnapshot& one : now.nodes)
        if (!node || one.id == node) whole += one.load;
    return {shards, std::max(0.0, whole - shards)};
}

FutureCurve raisedCurve(FutureCurve curve, double load)
{
    for (FuturePoint& point : curve)
        for (Ppm* quantile : {&point.p10, &point.p50, &point.p90})
            *quantile = clampPpm(*quantile + load);
    return curve;
}

// The part of the job's offered load that its shards have.
double operatorShare(const ClusterSnapshot& now)
{
    return now.partitions.size() > 1 ? 1 / loadPartsOf(now).factor() : 1;
}

FutureCurve scaledCurve(FutureCurve curve, double factor)
{
    for (FuturePoint& point : curve)
        point = scaledPoint(point, factor);
    return curve;
}

bool usesSeconds(const ClusterSnapshot& now, ForecastReach reach)
{
    return reach == ForecastReach::kSeconds || !hasLongForecast(now);
}

// Adding quantiles assumes that the shards rise together, which gives the widest band.
FutureCurve summedSeconds(const ClusterSnapshot& now, const ShardFilter& includes)
{
    FutureCurve sum{{now.wallMs}};
    // Measured load is the mean of a second. The median of a shorter period is not comparable: it
    // is zero for input that arrives in batches.
    for (const std::uint8_t horizon : {kOneSecond, kThreeSeconds})
        sum.push_back({now.wallMs + kHorizonMs[horizon]});
    for (const ShardSnapshot& shard : now.shards) {
        if (!includes(shard)) continue;
        const FutureCurve curve = secondsCurve(shard, now.wallMs);
        for (FuturePoint& point : sum) {
            const FuturePoint part = futureAt(curve, point.wallMs);
            for (const auto quantile : {&FuturePoint::p10, &FuturePoint::p50, &FuturePoint::p90})
                point.*quantile = clampPpm(static_cast<double>(point.*quantile) + part.*quantile);
        }
    }
    return sum;
}

FutureCurve withDeclaredLoad(const ClusterSnapshot& now, const FutureCurve& forecast)
{
    const CapacityTime time(now);
    const WallMillis end = forecastEnd(now);
    std::set<WallMillis> moments{end};
    for (const FuturePoint& point : forecast)
        moments.insert(point.wallMs);
    for (const LoadExpectation& event : now.capacity.expectations) {
        for (const WallMillis edge : {time.toWall(event.fromMs), time.toWall(event.untilMs)})
            if (edge > now.wallMs && edge <= end) moments.insert({edge - 1, edge});
    }
    FutureCurve curve;
    for (const WallMillis at : moments) {
        FuturePoint& point = curve.emplace_back(futureAt(forecast, at));
        for (const LoadExpectation& event : now.capacity.expectations) {
            const Ppm load = clampPpm(event.factor * event.baseLoad);
            const bool during = at >= time.toWall(event.fromMs) && at < time.toWall(event.untilMs);
            if (during && load > point.p50) point = {at, load, load, std::max(load, point.p90)};
        }
    }
    return curve;
}

FutureCurve longCurve(const ClusterSnapshot& now)
{
    const CapacityTime time(now);
    const CapacitySnapshot& capacity = now.capacity;
    Ppm load = capacity.offeredLoad;
    // Without a forecast, the load returns to its base after a declared period.
    for (const LoadExpectation& event : capacity.expectations)
        if (capacity.advice.curve.empty() && event.fromMs <= capacity.nowMs) load = event.baseLoad;
    FutureCurve curve{{now.wallMs, load, load, load}};
    for (const auto& point : capacity.advice.curve) {
        const WallMillis at = time.toWall(point.minute * CapacityTime::kMsPerMinute);
        if (at > curve.back().wallMs) curve.push_back({at, point.p10, point.p50, point.p90});
    }
    return withDeclaredLoad(now, curve);
}

// In the order of `now.shards`; they add up to 1.
std::vector<double> shardSharesAt(const ClusterSnapshot& now, WallMillis at)
{
    const Minute minute = CapacityTime(now).toClock(at) / CapacityTime::kMsPerMinute;
    Minute distance = std::abs(minute - now.capacity.nowMs / CapacityTime::kMsPerMinute);
    const ShardShares* nearest = nullptr;
    for (const ShardShares& one : now.capacity.shares) {
        if (std::abs(minute - one.minute) >= distance) continue;
        distance = std::abs(minute - one.minute);
        nearest = &one;
    }
    const bool usual = nearest != nullptr && nearest->millionths.size() == now.shards.size();
    std::vector<double> shares(now.shards.size());
    double sum = 0;
    for (std::size_t i = 0; i < shares.size(); ++i) {
        constexpr double kIdleWeight = 1e-3;  // an idle job's load is spread evenly
        shares[i] = usual ? nearest->millionths[i] + kIdleWeight
                          : std::max(now.shards[i].actual, 0) + kIdleWeight;
        sum += shares[i];
    }
    for (double& share : shares)
        share /= sum;
    return shares;
}

FutureCurve futureOfShards(const ClusterSnapshot& now, ForecastReach reach,
                           const ShardFilter& includes)
{
    if (forecastEnd(now) == now.wallMs) return {};
    if (usesSeconds(now, reach)) return summedSeconds(now, includes);
    FutureCurve curve = longCurve(now);
    std::vector<std::size_t> included;
    for (std::size_t i = 0; i < now.shards.size(); ++i)
        if (includes(now.shards[i])) included.push_back(i);
    if (included.size() == now.shards.size()) return curve;
    for (FuturePoint& point : curve) {
        const std::vector<double> shares = shardSharesAt(now, point.wallMs);
        double share = 0;
        for (const std::size_t i : included)
            share += shares[i];
        point = scaledPoint(point, share);
    }
    return curve;
}

// The engine's thresholds on the fair share of a node, without its hysteresis.
LoadClass forecastClass(Ppm load, const ClusterSnapshot& now)
{
    const double fair = kOneNode
                        * std::min(1.0, static_cast<double>(now.nodes.size())
                                            / static_cast<double>(now.shards.size()));
    if (load >= 0.7 * fair) return LoadClass::kHigh;
    return load >= 0.35 * fair ? LoadClass::kMedium : LoadClass::kLow;
}

void applyForecast(const FuturePoint& point, ShardSnapshot& shard)
{
    const double growth = shard.actual > 0 ? static_cast<double>(point.p50) / shard.actual : 1;
    shard.recordsPerSecond *= growth;
    shard.bytesPerSecond *= growth;
    shard.actual = shard.predicted = point.p50;
    shard.predictedP10 = point.p10;
    shard.predictedP90 = point.p90;
    shard.waiting = shard.closing = 0;
    shard.ahead.clear();
}

}  // namespace

bool hasLongForecast(const ClusterSnapshot& now)
{
    const CapacitySnapshot& capacity = now.capacity;
    const auto withinADay = [&](const LoadExpectation& event) {
        return event.fromMs < capacity.nowMs + kMinutesPerDay * CapacityTime::kMsPerMinute;
    };
    return now.state == EngineState::kRunning
           && (!capacity.advice.curve.empty()
               || std::ranges::any_of(capacity.expectations, withinADay));
}

bool forecastsRate(const ClusterSnapshot& now)
{
    return !hasLongForecast(now)
           || (now.capacity.expectations.empty() && !now.capacity.advice.rates.future.empty());
}

WallMillis forecastEnd(const ClusterSnapshot& now)
{
    if (now.state != EngineState::kRunning || now.shards.empty()) return now.wallMs;
    const WallMillis soon = now.wallMs + kHorizonMs.back();
    if (!hasLongForecast(now)) return soon;
    const auto& curve = now.capacity.advice.curve;
    Minute last = curve.empty() ? now.capacity.nowMs / CapacityTime::kMsPerMinute + kMinutesPerDay
                                : curve.back().minute;
    // Nothing is known after the declared periods, and a short one must stay visible.
    if (curve.empty()) {
        const std::int64_t untilMs =
            std::ranges::max(now.capacity.expectations, {}, &LoadExpectation::untilMs).untilMs;
        const std::int64_t endMs = untilMs + (untilMs - now.capacity.nowMs) / 2;
        last = std::min(last, endMs / CapacityTime::kMsPerMinute + 1);
    }
    return std::max(soon, CapacityTime(now).toWall(last * CapacityTime::kMsPerMinute));
}

FutureCurve clusterFuture(const ClusterSnapshot& now, ForecastReach reach)
{
    return raisedCurve(futureOfShards(now, reach, [](const ShardSnapshot&) { return true; }),
                       usesSeconds(now, reach) ? loadPartsOf(now).rest : 0);
}

FutureCurve nodeFuture(const ClusterSnapshot& now, NodeId node, ForecastReach reach)
{
    const auto isOwned = [node](const ShardSnapshot& one) { return one.node == node; };
    return raisedCurve(futureOfShards(now, reach, isOwned),
                       usesSeconds(now, reach) ? loadPartsOf(now, node).rest : 0);
}

FutureCurve shardFuture(const ClusterSnapshot& now, ShardId shard, ForecastReach reach)
{
    const auto isIt = [shard](const ShardSnapshot& one) { return one.id == shard; };
    return scaledCurve(futureOfShards(now, reach, isIt),
                       usesSeconds(now, reach) ? 1 : operatorShare(now));
}

FuturePoint futureAt(const FutureCurve& curve, WallMillis at)
{
    if (curve.empty()) return {at};
    const auto next = std::ranges::lower_bound(curve, at, {}, &FuturePoint::wallMs);
    const FuturePoint& after = next == curve.end() ? curve.back() : *next;
    const FuturePoint& before = next == curve.begin() ? after : *std::prev(next);
    if (before.wallMs == after.wallMs) return {at, after.p10, after.p50, after.p90};
    const double part =
        static_cast<double>(at - before.wallMs) / static_cast<double>(after.wallMs - before.wallMs);
    const auto between = [part](double from, double to) {
        return clampPpm(std::lerp(from, to, part));
    };
    return {at, between(before.p10, after.p10), between(before.p50, after.p50),
            between(before.p90, after.p90)};
}

std::vector<FutureAction> plannedActions(const ClusterSnapshot& now)
{
    std::vector<FutureAction> actions;
    if (now.state != EngineState::kRunning) return actions;
    for (const PlannedAction& action : now.capacity.planned) {
        if (action.atMs > now.capacity.nowMs)
            actions.push_back({CapacityTime(now).toWall(action.atMs), plannedText(action), action});
    }
    return actions;
}

std::uint32_t plannedNodesAt(const ClusterSnapshot& now, WallMillis at)
{
    std::uint32_t nodes = now.capacity.live;
    if (nodes == 0)
        nodes = static_cast<std::uint32_t>(
            std::ranges::count(now.nodes, NodeState::kUp, &NodeSnapshot::state));
    const CapacityTime time(now);
    for (const PlannedAction& action : now.capacity.planned) {
        if (action.kind != CapacityActionKind::kPrepareShard && time.toWall(action.readyMs) <= at)
            nodes = action.toNodes;
    }
    return nodes;
}

ClusterSnapshot futurePicture(const ClusterSnapshot& now, WallMillis at)
{
    ClusterSnapshot then = now;
    then.wallMs = std::clamp(at, now.wallMs, forecastEnd(now));
    if (then.wallMs == now.wallMs) return then;
    const bool distant =
        hasLongForecast(now)
        && (then.wallMs - now.wallMs) * CapacityTime(now).speed() > kHorizonMs.back();
    const FuturePoint total = futureAt(clusterFuture(now), then.wallMs);
    const std::vector<double> shares = shardSharesAt(now, then.wallMs);
    const FuturePoint operators = scaledPoint(total, operatorShare(now));
    std::map<NodeId, double> loads;
    then.recordsPerSecond = then.bytesPerSecond = 0;
    for (std::size_t i = 0; i < then.shards.size(); ++i) {
        ShardSnapshot& shard = then.shards[i];
        applyForecast(distant ? scaledPoint(operators, shares[i])
                              : futureAt(secondsCurve(shard, now.wallMs), then.wallMs),
                      shard);
        if (distant) shard.loadClass = forecastClass(shard.predicted, now);
        loads[shard.node] += shard.predicted;
        if (shard.stage > 0) continue;
        then.recordsPerSecond += shard.recordsPerSecond;
        then.bytesPerSecond += shard.bytesPerSecond;
    }
    double before = 0;
    double after = 0;
    for (NodeSnapshot& node : then.nodes) {
        before += node.load;
        const LoadParts parts = loadPartsOf(now, node.id);
        node.load = node.predicted =
            clampPpm(distant ? loads[node.id] * parts.factor() : loads[node.id] + parts.rest);
        node.cpu = std::min(node.load, kOneNode);
        after += node.load;
    }
    for (PartitionSnapshot& one : then.partitions)
        one.load = one.forecast = before > 0 ? clampPpm(one.load * after / before) : 0;
    then.capacity.offeredLoad = total.p50;
    return then;
}

}  // namespace foreshard::ui
