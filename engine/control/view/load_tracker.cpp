#include "engine/control/view/load_tracker.h"

#include "engine/common/base/slow_pace.h"
#include "engine/common/model/planned_load.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr double kTickNanos = 1e8;
constexpr std::size_t kTicksPerSecond = 10;
constexpr std::uint64_t kGoneAfterTicks = 100;
constexpr double kNetworkFullBytes = 12.5e6;  // per tick: 1 Gbit/s, the scale of nodeNetwork
constexpr std::int64_t kSecond = 1'000'000'000;
constexpr double kNewInUsual = 0.02;  // of each tick: the last five seconds, about
constexpr double kNoticed = 20;       // ppm: below this mean no shard stands out
constexpr double kIdleShard = 10'000;  // ppm
// How far a shard's records may cost more or less than the edge expects of their classes.
constexpr double kApartMax = 10;

Ppm shareOf(double part, double whole) { return clampPpm(part / whole * kOneNode); }

LoadClassifier::Options classThresholds(std::uint32_t shards, std::uint32_t nodes)
{
    // A shard is judged by its fair part of a node: with four shards a node, high begins at 17.5 %.
    const auto perNode = static_cast<Ppm>(std::max(1U, shards / std::max(1U, nodes)));
    LoadClassifier::Options classes;
    classes.high /= perNode;
    classes.medium /= perNode;
    classes.margin /= perNode;
    return classes;
}

}  // namespace

LoadTracker::LoadTracker(Options options)
    : options_(options), intervals_(options.intervalMax, options.failover)
{
}

void LoadTracker::onNodeReport(const NodeReport& report)
{
    Node& node = nodes_[report.node];
    const std::int64_t uptime = report.uptimeNanos - node.uptimeNanos;
    if (report.incarnation == node.incarnation && uptime > 0) {
        const auto span = static_cast<double>(uptime);
        const double busy = static_cast<double>(report.busyNanos - node.busyNanos) / span;
        node.cpu = clampPpm(0.5 * node.cpu + 0.5 * busy * kOneNode);
        const auto bytes = static_cast<double>(report.netBytes - node.netBytes);
        node.network = shareOf(bytes * kTickNanos / span, kNetworkFullBytes);
    }
    if (options_.memoryTotalBytes > 0) {
        node.memory = shareOf(static_cast<double>(report.rssBytes),
                              static_cast<double>(options_.memoryTotalBytes));
    }
    if (report.incarnation != node.incarnation) node.second.clear();
    node.second.push_back({report.uptimeNanos, report.busyNanos});
    // The newest report that is a second old stays: the share is that of a whole second.
    while (node.second.size() > 2 && node.second[1].uptimeNanos <= report.uptimeNanos - kSecond)
        node.second.pop_front();
    node.heardAtTick = number_;
    node.incarnation = report.incarnation;
    node.uptimeNanos = report.uptimeNanos;
    node.busyNanos = report.busyNanos;
    node.netBytes = report.netBytes;
    if (!report.costs.empty()) costs_[report.node] = report.costs;
    newCosts_ = newCosts_ || !report.costs.empty();
    for (const NodeShardReport& entry : report.shards) {
        measure(shards_[entry.shard], entry);
        closings_.onReport(entry.shard, entry.timers);
    }
}

void LoadTracker::measure(Shard& shard, const NodeShardReport& entry)
{
    // An owner that has just begun counts its time from zero.
    if (shard.epoch == entry.epoch && entry.recordsApplied > shard.recordsApplied
        && entry.busyNanos >= shard.busyNanos) {
        const auto records = static_cast<double>(entry.recordsApplied - shard.recordsApplied);
        const auto nanos = static_cast<double>(entry.busyNanos - shard.busyNanos);
        shard.measured.add(records, nanos);
        measured_.add(records, nanos);
    }
    shard.fanOut.note(entry.stage);
    shard.epoch = entry.epoch;
    shard.applied = entry.applied;
    shard.busyNanos = entry.busyNanos;
    shard.recordsApplied = entry.recordsApplied;
}

void LoadTracker::fillIn(ShardTick& tick, const EdgeShardReport& report, NodeId nodeId)
{
    Shard& shard = shards_[tick.shard];
    shard.fanOut.classify(tick);
    if (report.lastN > shard.lastN) {
        const double perFrame = tick.records / static_cast<double>(report.lastN - shard.lastN);
        shard.recordsPerFrame = 0.8 * shard.recordsPerFrame + 0.2 * perFrame;
        shard.lastN = report.lastN;
    }
    const double ofAll = measured_.perRecord();
    const double measured = shard.measured.records > 0 ? shard.measured.perRecord() : ofAll;
    double nanos = tick.records * measured;
    if (tick.actual > 0) {
        // The edge knows what this tick's records are worth beside others, the node what the
        // shard's own keys take.
        const double expected = tick.actual * kTickNanos / kOneNode;
        shard.expected.add(tick.records, expected);
        const double apart = measured > 0 ? measured / shard.expected.perRecord() : 1;
        nanos = expected * std::clamp(apart, 1 / kApartMax, kApartMax);
    }
    tick.actual = shareOf(nanos, kTickNanos);
    if (tick.backlog > 0 && shard.expected.nanos > 0) {
        // Every record that waits was costed by the edge, as those of the tick.
        const double apart = measured > 0 ? measured / shard.expected.perRecord() : 1;
        tick.backlog = clampPpm(tick.backlog * std::clamp(apart, 1 / kApartMax, kApartMax));
    } else {
        const FrameNo frames = report.lastN - std::min(report.lastN, shard.applied);
        const double waiting = static_cast<double>(frames) * shard.recordsPerFrame;
        const double perRecord = tick.records > 0 ? nanos / tick.records : measured;
        tick.backlog = shareOf(waiting * perRecord, 1e9);
    }
    const Node& node = nodes_[nodeId];
    tick.nodeCpu = node.cpu;
    tick.nodeMemory = node.memory;
    tick.nodeNetwork = node.network;
    shard.usual += kNewInUsual * (tick.actual - shard.usual);
    if (shard.second.size() == kTicksPerSecond) shard.second.erase(shard.second.begin());
    const Ppm closing = shareOf(static_cast<double>(closings_.takeSpent(tick.shard).count()),
                                kTickNanos * ticksAReport_);
    shard.usualClosing += kNewInUsual * (closing - shard.usualClosing);
    shard.second.push_back({tick.records, tick.bytes, tick.actual + closing});
    ShardLoad& load = loads_[tick.shard];
    load.tick = tick;
    load.rate = rateOf(shard.second);
    load.nanosPerRecord = measured;
}

LoadTracker::Rate LoadTracker::rateOf(const std::vector<Work>& second) const
{
    Rate sum;
    double load = 0;
    for (const Work& tick : second) {
        sum.records += tick.records;
        sum.bytes += tick.bytes;
        load += tick.load;
    }
    const auto ticks = static_cast<double>(second.size()) * ticksAReport_;
    return {sum.records * kTicksPerSecond / ticks, sum.bytes * kTicksPerSecond / ticks,
            clampPpm(load / static_cast<double>(second.size()))};
}

PredictRequest LoadTracker::onEdgeReport(const EdgeReport& report,
                                         const std::map<ShardId, NodeId>& owner, Instant now)
{
    PredictRequest request;
    request.tick = ++number_;
    // The costs of a node that has left are outdated.
    std::erase_if(costs_, [this](const auto& entry) {
        return number_ - nodes_.at(entry.first).heardAtTick > kGoneAfterTicks;
    });
    closings_.onStreamTime(report.source.streamTimeMs, now);
    closings_.onWatermarks(report.stages, now);
    if (std::exchange(newCosts_, false) && options_.measuresSpeeds) speeds_.measure(costs_);
    ticksAReport_ = slowPace(owner.size());
    // Catching up after a start says nothing about the load that follows.
    if (std::exchange(backfilling_, report.offer.backfilling) && !backfilling_) {
        forecasts_.restart();
        intervals_.restart();
    }
    request.shards.reserve(report.shards.size());
    auto node = owner.begin();
    for (const EdgeShardReport& entry : report.shards) {
        // Both usually have the same shards, in ascending order.
        if (node == owner.end() || node->first != entry.tick.shard)
            node = owner.find(entry.tick.shard);
        if (node == owner.end()) continue;
        ShardTick tick = entry.tick;
        fillIn(tick, entry, node++->second);
        request.shards.push_back(tick);
    }
    forecasts_.tick(now, number_, request.shards);
    return request;
}

void LoadTracker::onPredictReply(const PredictReply& reply, Instant now)
{
    forecasts_.reply(now, reply);
}

void LoadTracker::setOutlook(ShardId shard, Ppm load)
{
    if (load > 0 || loads_.find(shard) != nullptr) loads_[shard].outlook = clampPpm(load);
}

double LoadTracker::meanOfUsual(const AssignmentState& assignment) const
{
    double sum = 0;
    for (const auto& [id, shard] : assignment.shards) {
        const Shard* const known = shards_.find(id);
        if (known != nullptr) sum += known->usual;
    }
    return assignment.shards.empty() ? 0 : sum / static_cast<double>(assignment.shards.size());
}

// Where windows open and close again within a horizon, their timers are not set yet: no less is
// expected than they have taken lately.
void LoadTracker::addClosing(ShardId id, ShardLoad& load) const
{
    const Shard* const shard = shards_.find(id);
    for (std::size_t i = 0; shard != nullptr && i < kHorizonMs.size(); ++i) {
        const Ppm known = closings_.of(id, kHorizonMs[i]);
        const Ppm closing = known == 0 ? 0 : std::max(known, clampPpm(shard->usualClosing));
        if (i == kOneSecond) load.closing = closing;
        for (Ppm* quantile : {&load.ahead[i].p10, &load.ahead[i].p50, &load.ahead[i].p90})
            *quantile = std::min(kLoadMax, *quantile + closing);
    }
}

void LoadTracker::forecast(const AssignmentState& assignment, Instant now)
{
    totals_ = {};
    double upper = 0;
    for (const auto& [id, shard] : assignment.shards) {
        ShardLoad& load = loads_[id];
        load.ahead = forecasts_.forecast(id, now);
        closings_.setStage(id, shard.stage);
        addClosing(id, load);
        totals_.forecast += load.ahead[kOneSecond].p50 / 1e6;
        totals_.measured += load.rate.load / 1e6;
        upper += load.ahead[kOneSecond].p90 / 1e6;
        if (!options_.forecasts || !check_.isTrusted())
            load.ahead.fill({id, load.rate.load, load.rate.load, load.rate.load});
        load.forecast = load.ahead[kOneSecond];
    }
    if (!options_.forecasts) return;
    check_.observe(Nanos{now.nanos} / 1ms, {totals_.forecast, upper},
                   {totals_.measured, totals_.measured});
}

void LoadTracker::decide(const AssignmentState& assignment, Instant now)
{
    const std::uint32_t nodeCount = assignment.nodes > 0 ? assignment.nodes : options_.nodes;
    classifier_.setOptions(classThresholds(options_.shards, nodeCount));
    const double mean = meanOfUsual(assignment);
    forecast(assignment, now);
    std::vector<IntervalPlanner::Shard> planned;
    planned.reserve(assignment.shards.size());
    for (const auto& [id, shard] : assignment.shards) {
        ShardLoad& load = loads_[id];
        // Only the policy `classes` gains from ranking nearly idle shards.
        const bool ranks =
            assignment.policy.kind == PolicyKind::kClasses || shards_[id].usual >= kIdleShard;
        const double apart = ranks && mean >= kNoticed ? shards_[id].usual / mean : 0;
        load.loadClass = classifier_.classify(id, load.forecast.p50, apart, now);
        planned.push_back({id, shard.node, shard.intervalOverrideMs, load.forecast,
                           load.outlook / 1e6, load.tick.backlog / 1e6, load.rate.load / 1e6,
                           load.rate.records, load.rate.bytes, &load.interval, shard.stage});
        if (assignment.policy.kind == PolicyKind::kPromise && shard.intervalOverrideMs == 0)
            continue;
        IntervalInputs inputs;
        inputs.overrideMs = shard.intervalOverrideMs;
        inputs.loadClass = load.loadClass;
        const LoadClass bare = classifier_.bare(load.forecast.p50, apart);
        if (bare != load.loadClass) inputs.closeTo = bare;
        inputs.predicted = load.forecast.p50;
        inputs.apart = apart;
        load.interval = decideInterval(assignment.policy, inputs);
    }
    intervals_.plan(now, assignment.policy, restoreTime_, planned);
}

const LoadTracker::ShardLoad& LoadTracker::of(ShardId shard) const
{
    static const ShardLoad kNone;
    const ShardLoad* const known = loads_.find(shard);
    return known == nullptr ? kNone : *known;
}

LoadForecast LoadTracker::planned(ShardId shard) const
{
    const ShardLoad& load = of(shard);
    LoadForecast planned = load.ahead[kThreeSeconds];
    for (Ppm* quantile : {&planned.p10, &planned.p50, &planned.p90})
        *quantile = plannedLoad(*quantile, load.tick.backlog);
    return planned;
}

Ppm LoadTracker::nodeCpu(NodeId node) const
{
    const auto it = nodes_.find(node);
    if (it == nodes_.end() || it->second.second.size() < 2) return 0;
    const Busy& first = it->second.second.front();
    const Busy& last = it->second.second.back();
    if (last.uptimeNanos <= first.uptimeNanos) return 0;
    return shareOf(static_cast<double>(last.busyNanos - first.busyNanos),
                   static_cast<double>(last.uptimeNanos - first.uptimeNanos));
}

PredictorStatus LoadTracker::status(Instant now) const { return forecasts_.status(now); }

void LoadTracker::noteRestore(Nanos time) { restoreTime_ = (restoreTime_ * 3 + time) / 4; }

}  // namespace foreshard
