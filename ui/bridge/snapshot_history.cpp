#include "ui/bridge/snapshot_history.h"

#include "engine/model/job.h"

#include <algorithm>
#include <limits>

namespace foreshard::ui {
namespace {

// Many shards share about 100 MB; each keeps what its sparkline shows at least.
std::size_t samplesPerShard(std::size_t shards)
{
    constexpr std::size_t kOfAll = 1'000'000;
    constexpr std::size_t kLeast = 300;
    return std::clamp(kOfAll / std::max<std::size_t>(shards, 1), kLeast, SnapshotHistory::kSamples);
}

// Appends one and drops the oldest above `max`; returns how many were dropped.
template <class T>
std::uint64_t keep(std::deque<T>& all, T one, std::size_t max)
{
    all.push_back(std::move(one));
    if (all.size() <= max) return 0;
    all.pop_front();
    return 1;
}

// Appends those of `fresh` whose key is above the last one's. Keys grow along both.
template <class T, class Source, class Key>
std::uint64_t keepNewer(std::deque<T>& all, const Source& fresh, Key key, std::size_t max)
{
    std::uint64_t dropped = 0;
    auto from = fresh.begin();
    if (!all.empty()) {
        const auto last = key(all.back());
        from =
            std::find_if(fresh.begin(), fresh.end(), [&](const T& one) { return key(one) > last; });
    }
    for (; from != fresh.end(); ++from)
        dropped += keep(all, *from, max);
    return dropped;
}

// Puts those of `earlier` in front that are older than all that is known; returns how many.
template <class T>
std::size_t putBefore(std::deque<T>& all, const std::vector<T>& earlier, WallMillis watchedSince,
                      std::size_t max)
{
    const WallMillis known = all.empty() ? watchedSince : all.front().wallMs;
    const std::size_t had = all.size();
    for (auto one = earlier.rbegin(); one != earlier.rend() && all.size() < max; ++one)
        if (one->wallMs < known) all.push_front(*one);
    return all.size() - had;
}

LoadSample sampleOf(WallMillis wallMs, const ShardSnapshot& shard, bool whole)
{
    LoadSample sample{wallMs,
                      shard.predicted,
                      shard.predictedP10,
                      shard.predictedP90,
                      shard.actual,
                      shard.intervalMs,
                      shard.bufferedBytes,
                      shard.bufferedRecords,
                      shard.recordsIn - std::min(shard.recordsIn, shard.recordsApplied),
                      shard.node};
    sample.closing = shard.closing;
    if (!whole) return sample;
    sample.loadClass = shard.loadClass;
    sample.state = shard.state;
    sample.recordsPerSecond = static_cast<float>(shard.recordsPerSecond);
    sample.bytesPerSecond = static_cast<float>(shard.bytesPerSecond);
    sample.recoveryEstimateMs = static_cast<std::int32_t>(
        std::min<std::int64_t>(shard.recoveryEstimateMs, std::numeric_limits<std::int32_t>::max()));
    return sample;
}

// A node that a file tells of was there.
NodeSample sampleOf(WallMillis wallMs, const NodeSnapshot& node, bool whole)
{
    return {wallMs, node.load, node.predicted, node.cpu, whole ? node.state : NodeState::kUp};
}

ClusterSample totalOf(const ClusterSnapshot& snapshot)
{
    ClusterSample total{
        snapshot.wallMs,  snapshot.recordsPerSecond, snapshot.bytesPerSecond, 0,
        snapshot.latency, snapshot.raft.term,        snapshot.raft.commit,    snapshot.raft.leader};
    // Of a moment in a file nobody tells the state: an engine ran.
    if (snapshot.state != EngineState::kStarting) total.state = snapshot.state;
    for (const auto& shard : snapshot.shards) {
        total.bufferedBytes += shard.bufferedBytes;
        total.awayMs = std::max(total.awayMs, shard.recoveryEstimateMs);
    }
    total.checkpoints = snapshot.checkpointCount;
    total.nextOffset = snapshot.source.nextOffset;
    total.recordsFiltered = snapshot.source.recordsFiltered;
    total.streamTimeMs = snapshot.source.streamTimeMs;
    for (const OperatorSnapshot& one : snapshot.operators)
        if (total.operators.size() < Job::kOperatorsMax)
            total.operators.push_back({one.watermarkMs, one.lagMs, one.figures});
    return total;
}

bool sameProposals(const std::vector<ProposalSnapshot>& a, const std::vector<ProposalSnapshot>& b)
{
    return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
        return x.id == y.id && x.state == y.state && x.verdict == y.verdict;
    });
}

}  // namespace

void SnapshotHistory::clear()
{
    const auto generation = generation_ + 1;
    *this = SnapshotHistory{};
    generation_ = generation;
}

bool SnapshotHistory::isNew(const ClusterSnapshot& snapshot)
{
    if (snapshot.seq == lastSeq_) return false;
    if (snapshot.seq < lastSeq_) clear();
    lastSeq_ = snapshot.seq;
    return true;
}

void SnapshotHistory::add(const ClusterSnapshot& snapshot)
{
    if (!isNew(snapshot)) return;
    addDecisions(snapshot);
    addSamples(snapshot, true);
    addHappened(snapshot);
    addPlans(snapshot);
}

void SnapshotHistory::addWithoutSamples(const ClusterSnapshot& snapshot)
{
    if (isNew(snapshot)) addHappened(snapshot);
}

void SnapshotHistory::addHappened(const ClusterSnapshot& snapshot)
{
    addMoves(snapshot);
    checkpointsDropped_ += keepNewer(
        checkpoints_, snapshot.checkpoints, [](const CheckpointInfo& one) { return one.id; },
        kCheckpoints);
    eventsDropped_ += keepNewer(
        events_, snapshot.events, [](const EventSnapshot& one) { return one.seq; }, kEvents);
    recoveriesDropped_ += keepNewer(
        recoveries_, snapshot.recoveries, [](const RecoverySnapshot& one) { return one.seq; },
        kRecoveries);
    logEntriesDropped_ += keepNewer(
        logEntries_, snapshot.raft.recent, [](const AssignmentEntry& one) { return one.index; },
        kLogEntries);
}

void SnapshotHistory::addSamples(const ClusterSnapshot& snapshot, bool whole)
{
    const std::size_t most = samplesPerShard(snapshot.shards.size());
    for (const auto& shard : snapshot.shards) {
        auto& samples = shards_[shard.id];
        samples.push_back(sampleOf(snapshot.wallMs, shard, whole));
        while (samples.size() > most)
            samples.pop_front();
    }
    for (const auto& node : snapshot.nodes)
        keep(nodes_[node.id], sampleOf(snapshot.wallMs, node, whole), kSamples);
    if (!whole && !cluster_.empty())
        for (const ClusterSample& still : outage(cluster_.back().wallMs, snapshot.wallMs))
            keep(cluster_, still, kSamples);
    keep(cluster_, totalOf(snapshot), kSamples);
    if (whole) cluster_.back().policy = snapshot.policy;
}

// An engine keeps a sample of every second: where its files have none for long, none has run.
std::vector<ClusterSample> SnapshotHistory::outage(WallMillis from, WallMillis to)
{
    constexpr WallMillis kAtLeastMs = 6000;
    constexpr WallMillis kEveryMs = 2000;
    std::vector<ClusterSample> samples;
    if (to - from < kAtLeastMs) return samples;
    for (WallMillis at = from + kEveryMs / 2; at < to && samples.size() < kSamples / 4;
         at += kEveryMs) {
        samples.emplace_back().wallMs = at;
        samples.back().state = EngineState::kDone;
    }
    samples.emplace_back(samples.back()).wallMs = to - 1;
    return samples;
}

void SnapshotHistory::addBefore(const std::vector<std::shared_ptr<const ClusterSnapshot>>& past)
{
    const WallMillis watchedSince =
        cluster_.empty() ? std::numeric_limits<WallMillis>::max() : cluster_.front().wallMs;
    for (auto one = past.rbegin(); one != past.rend() && cluster_.size() < kSamples; ++one) {
        const ClusterSnapshot& then = **one;
        addHappenedBefore(then, watchedSince);
        if (!cluster_.empty() && then.wallMs >= cluster_.front().wallMs) continue;
        for (const auto& shard : then.shards) {
            auto& samples = shards_[shard.id];
            if (samples.size() < samplesPerShard(then.shards.size()))
                samples.push_front(sampleOf(then.wallMs, shard, false));
        }
        for (const auto& node : then.nodes)
            nodes_[node.id].push_front(sampleOf(then.wallMs, node, false));
        if (!cluster_.empty()) {
            const auto still = outage(then.wallMs, cluster_.front().wallMs);
            cluster_.insert(cluster_.begin(), still.begin(), still.end());
        }
        cluster_.push_front(totalOf(then));
    }
}

// Another engine has counted them: here they come before all numbers.
void SnapshotHistory::addHappenedBefore(const ClusterSnapshot& then, WallMillis watchedSince)
{
    const std::size_t events = putBefore(events_, then.events, watchedSince, kEvents);
    for (std::size_t i = 0; i < events; ++i)
        events_[i].seq = 0;
    const std::size_t recoveries =
        putBefore(recoveries_, then.recoveries, watchedSince, kRecoveries);
    for (std::size_t i = 0; i < recoveries; ++i)
        recoveries_[i].seq = 0;
    // Their ids go on from one engine to the next.
    const std::size_t known = checkpoints_.size();
    for (auto one = then.checkpoints.rbegin(); one != then.checkpoints.rend(); ++one) {
        const bool older =
            checkpoints_.empty() ? one->wallMs < watchedSince : one->id < checkpoints_.front().id;
        if (older && checkpoints_.size() < kCheckpoints) checkpoints_.push_front(*one);
    }
    if (events + recoveries > 0 || checkpoints_.size() > known) ++generation_;
}

void SnapshotHistory::addDecisions(const ClusterSnapshot& snapshot)
{
    for (const ShardSnapshot& shard : snapshot.shards) {
        const std::deque<LoadSample>& before = samples(shard.id);
        const std::uint32_t wasMs = before.empty() ? 0 : before.back().intervalMs;
        if (wasMs == shard.intervalMs || shard.intervalReason.empty()) continue;
        IntervalChange decision{snapshot.wallMs, shard.id,        shard.intervalMs,
                                wasMs,           shard.loadClass, shard.intervalReason};
        decision.forecast = {shard.id, shard.predictedP10, shard.predicted, shard.predictedP90};
        decision.code = shard.intervalCode;
        decision.actual = shard.actual;
        decision.waiting = shard.waiting;
        keep(decisions_, std::move(decision), kDecisions);
    }
}

void SnapshotHistory::addPlans(const ClusterSnapshot& snapshot)
{
    if (!plans_.empty()) {
        const PlansSample& last = plans_.back();
        if (last.plans == snapshot.plans && last.moves == snapshot.moves
            && last.drills == snapshot.drills && sameProposals(last.proposals, snapshot.proposals))
            return;
        // A move under way changes with every snapshot: a quarter of a second is one moment.
        constexpr WallMillis kMomentMs = 250;
        if (snapshot.wallMs - last.wallMs < kMomentMs) {
            const WallMillis since = last.wallMs;
            plans_.back() = {since, snapshot.plans, snapshot.moves, snapshot.proposals,
                             snapshot.drills};
            return;
        }
    }
    keep(plans_,
         {snapshot.wallMs, snapshot.plans, snapshot.moves, snapshot.proposals, snapshot.drills},
         kPlans);
}

void SnapshotHistory::addMoves(const ClusterSnapshot& snapshot)
{
    for (const auto& move : snapshot.moves) {
        // A running move is near the end: search from there.
        const auto known = std::find_if(moves_.rbegin(), moves_.rend(), [&](const auto& one) {
            return one.plan == move.plan && one.shard == move.shard;
        });
        if (known != moves_.rend()) {
            *known = move;
        } else {
            keep(moves_, move, kMoves);
        }
    }
}

const std::deque<LoadSample>& SnapshotHistory::samples(ShardId shard) const
{
    static const std::deque<LoadSample> kNone;
    const auto found = shards_.find(shard);
    return found == shards_.end() ? kNone : found->second;
}

const std::deque<NodeSample>& SnapshotHistory::samples(NodeId node) const
{
    static const std::deque<NodeSample> kNone;
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? kNone : found->second;
}

}  // namespace foreshard::ui
