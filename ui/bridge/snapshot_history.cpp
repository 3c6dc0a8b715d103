#include "ui/bridge/snapshot_history.h"

#include "ui/bridge/health/outages.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

namespace foreshard::ui {
namespace {

std::size_t samplesPerShard(std::size_t shards)
{
    constexpr std::size_t kLeast = 120;
    return std::clamp(SnapshotHistory::kShardSamples / std::max<std::size_t>(shards, 1), kLeast,
                      SnapshotHistory::kSamples / 2);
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

auto identityOf(const EventSnapshot& one) { return std::tuple(one.wallMs, one.text); }
auto identityOf(const RecoverySnapshot& one) { return std::tuple(one.wallMs, one.shard); }
auto identityOf(const CheckpointInfo& one) { return std::tuple(one.wallMs, one.id, one.shard); }
auto identityOf(const IntervalChange& one) { return std::tuple(one.wallMs, one.shard); }
auto identityOf(const MoveSnapshot& one)
{
    return std::tuple(one.plan, one.shard, one.startedWallMs);
}

template <class T>
WallMillis newestUnnumbered(const std::deque<T>& all)
{
    WallMillis newest = 0;
    for (const T& one : all)
        if (one.seq == 0) newest = std::max(newest, one.wallMs);
    return newest;
}

// Appends the entries numbered after `lastSeq`, unless the stored history has supplied them.
template <class T>
std::uint64_t keepNumbered(std::deque<T>& all, const std::vector<T>& fresh, std::uint64_t& lastSeq,
                           std::size_t max)
{
    std::uint64_t dropped = 0;
    std::optional<WallMillis> storedUpToMs;
    for (const T& one : fresh) {
        if (one.seq != 0 && one.seq <= lastSeq) continue;
        lastSeq = std::max(lastSeq, one.seq);
        if (!storedUpToMs) storedUpToMs = newestUnnumbered(all);
        // The entries of several machines are not quite ordered by time.
        const auto isSame = [&one](const T& old) {
            return old.wallMs == one.wallMs && old.seq == 0 && identityOf(old) == identityOf(one);
        };
        const bool mayBeKnown = one.seq == 0 || one.wallMs <= *storedUpToMs;
        if (!mayBeKnown || std::none_of(all.rbegin(), all.rend(), isSame))
            dropped += keep(all, one, max);
    }
    return dropped;
}

// Returns whether anything was added. To make room, the oldest entries that `stored` does not
// contain are dropped.
template <class T, class Order>
bool mergeEntries(std::deque<T>& all, const std::vector<T>& stored, Order order, std::size_t max)
{
    std::set<decltype(identityOf(T{}))> wanted;
    for (const T& one : stored)
        if (wanted.size() < max) wanted.insert(identityOf(one));
    auto missing = wanted;
    for (const T& one : all)
        missing.erase(identityOf(one));
    if (missing.empty()) return false;
    std::size_t size = all.size() + missing.size();
    std::erase_if(all, [&](const T& one) {
        const bool dropped = size > max && !wanted.contains(identityOf(one));
        size -= dropped ? 1 : 0;
        return dropped;
    });
    for (const T& one : stored) {
        if (missing.erase(identityOf(one)) == 0) continue;
        all.push_back(one);
        if constexpr (requires { one.seq; }) all.back().seq = 0;
    }
    std::ranges::stable_sort(all, {}, order);
    return true;
}

// Inserts the stored samples whose time is `wanted`. Returns whether one went before the end.
template <class Samples, class Sample, class Wanted>
bool insertSamples(Samples& all, const std::vector<Sample>& stored, const Wanted& wanted)
{
    const auto had = std::ssize(all);
    std::ranges::copy_if(stored, std::back_inserter(all), wanted, &Sample::wallMs);
    if (had == std::ssize(all)) return false;
    const auto added = all.begin() + had;
    if (had > 0 && std::prev(added)->wallMs < added->wallMs) return false;
    std::ranges::inplace_merge(all, added, {}, &Sample::wallMs);
    return had > 0;
}

SampleMoment momentOf(const ClusterSample& sample)
{
    return {sample.wallMs, sample.recordsPerSecond
                               + static_cast<double>(sample.behind + sample.flow.unreadRecords)};
}

// Stored samples are a second apart, so one this close to a known sample adds nothing.
template <class Samples>
bool hasSampleNear(const Samples& samples, WallMillis at)
{
    constexpr WallMillis kNearMs = 400;
    const auto next =
        std::ranges::lower_bound(samples, at - kNearMs, {}, &Samples::value_type::wallMs);
    return next != samples.end() && next->wallMs <= at + kNearMs;
}

// At most five sixths of `max`, so that thinning is rare: the newest moments unthinned, the
// retained range, and the last minutes.
std::vector<WallMillis> momentsToKeep(const std::vector<SampleMoment>& all, WallRange retained,
                                      std::size_t max)
{
    std::vector<WallMillis> kept;
    const auto add = [&](WallRange range, std::size_t count) {
        for (const SampleMoment& one : busiestMoments(all, range, count))
            kept.push_back(one.wallMs);
    };
    const WallMillis newest = all.back().wallMs;
    add({all[all.size() - max / 4].wallMs, newest}, max / 4);
    add(retained, max * 5 / 12);
    add({newest - SnapshotHistory::kRecentMs, newest}, max / 6);
    // This sample is in effect at the start of the range.
    const auto first = std::ranges::lower_bound(all, retained.fromMs, {}, &SampleMoment::wallMs);
    if (first != all.begin()) kept.push_back(std::prev(first)->wallMs);
    std::ranges::sort(kept);
    return kept;
}

template <class Samples>
void keepOnly(Samples& samples, const std::vector<WallMillis>& moments)
{
    auto next = moments.begin();
    std::erase_if(samples, [&](const auto& one) {
        while (next != moments.end() && *next < one.wallMs)
            ++next;
        return next == moments.end() || *next != one.wallMs;
    });
}

template <class Series>
void keepOnlyInEach(Series& series, const std::vector<WallMillis>& moments)
{
    for (auto& [id, samples] : series)
        keepOnly(samples, moments);
    std::erase_if(series, [](const auto& one) { return one.second.empty(); });
}

// A restore lists an old time under a new id, and a deployment an old id at a new time.
bool advances(std::pair<CheckpointId, WallMillis>& highest, const CheckpointInfo& one)
{
    const std::pair next(std::max(highest.first, one.id), std::max(highest.second, one.wallMs));
    return std::exchange(highest, next) != next;
}

// The console notices a decision a moment after the engine has stored it.
void mergeDecisions(std::deque<IntervalChange>& all, const std::vector<IntervalChange>& stored)
{
    if (!mergeEntries(all, stored, &IntervalChange::wallMs, SnapshotHistory::kDecisions)) return;
    std::map<ShardId, std::pair<std::uint32_t, LoadClass>> inForce;
    std::erase_if(all, [&inForce](const IntervalChange& one) {
        const std::pair now(one.intervalMs, one.loadClass);
        return std::exchange(inForce[one.shard], now) == now;
    });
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
    return std::exchange(lastSeq_.snapshot, snapshot.seq) != snapshot.seq;
}

// The next engine or leader has its own sequence numbers.
void SnapshotHistory::restart()
{
    ++generation_;
    lastSeq_.snapshot = lastSeq_.event = lastSeq_.recovery = 0;
    for (EventSnapshot& event : events_)
        event.seq = 0;
    for (RecoverySnapshot& recovery : recoveries_)
        recovery.seq = 0;
}

void SnapshotHistory::add(const ClusterSnapshot& snapshot)
{
    const WallMillis lastMs = cluster_.empty() ? snapshot.wallMs : cluster_.back().wallMs;
    const WallMillis silentMs = snapshot.wallMs - lastMs;
    const bool silent = silentMs >= Outage::kSilenceMs;
    const bool younger =
        snapshot.uptimeSeconds > 0 && snapshot.uptimeSeconds * 1000 < static_cast<double>(silentMs);
    const bool restarted = snapshot.seq < lastSeq_.snapshot || (silent && younger);
    const bool elected = !snapshot.machines.empty() && !cluster_.empty()
                         && cluster_.back().term != snapshot.raft.term;
    if (restarted || elected) restart();
    if (restarted) logEntries_.clear();
    // The directory may have been emptied. Otherwise, the engine's history restores the lists.
    if (restarted && snapshot.machines.empty()) {
        lastSeq_.checkpoints.clear();
        checkpoints_.clear();
        moves_.clear();
    }
    if (!isNew(snapshot)) return;
    if (silent || (restarted && silentMs > 0)) {
        if (outages_.size() >= kOutages) outages_.erase(outages_.begin());
        const bool down = restarted && snapshot.machines.empty();
        outages_.push_back(
            {lastMs, snapshot.wallMs, down ? OutageKind::kEngineDown : OutageKind::kNoContact});
    }
    addDecisions(snapshot);
    addSamples(snapshot);
    addHappened(snapshot);
    addPlans(snapshot);
    const WallMillis neededMs = std::min(retained_.fromMs, snapshot.wallMs - kRecentMs);
    // The newest checkpoints stay, or the next snapshot would add them again.
    while (checkpoints_.size() > snapshot.checkpoints.size()
           && checkpoints_.front().wallMs < neededMs) {
        checkpoints_.pop_front();
        ++checkpointsDropped_;
    }
}

void SnapshotHistory::addWithoutSamples(const ClusterSnapshot& snapshot)
{
    if (isNew(snapshot)) addHappened(snapshot);
}

void SnapshotHistory::addHappened(const ClusterSnapshot& snapshot)
{
    addMoves(snapshot);
    addCheckpoints(snapshot);
    eventsDropped_ += keepNumbered(events_, snapshot.events, lastSeq_.event, kEvents);
    addRecoveries(snapshot);
    logEntriesDropped_ += keepNewer(
        logEntries_, snapshot.raft.recent, [](const AssignmentEntry& one) { return one.index; },
        kLogEntries);
}

void SnapshotHistory::addRecoveries(const ClusterSnapshot& snapshot)
{
    recoveriesDropped_ +=
        keepNumbered(recoveries_, snapshot.recoveries, lastSeq_.recovery, kRecoveries);
}

void SnapshotHistory::addCheckpoints(const ClusterSnapshot& snapshot)
{
    for (const CheckpointInfo& one : snapshot.checkpoints)
        if (advances(lastSeq_.checkpoints[one.shard], one))
            checkpointsDropped_ += keep(checkpoints_, one, kCheckpoints);
}

void SnapshotHistory::addSamples(const ClusterSnapshot& snapshot)
{
    if (!cluster_.empty() && snapshot.wallMs <= cluster_.back().wallMs)
        dropSamplesFrom(snapshot.wallMs);
    for (const auto& shard : snapshot.shards)
        shards_[shard.id].push_back(sampleOf(snapshot.wallMs, shard));
    for (const auto& node : snapshot.nodes)
        nodes_[node.id].push_back(sampleOf(snapshot.wallMs, node));
    cluster_.emplace_back(sampleOf(snapshot)).policy = snapshot.policy;
    shardMoments_.push_back(momentOf(cluster_.back()));
    thin();
}

// Keeps the samples ordered when the engine's clock is set back.
void SnapshotHistory::dropSamplesFrom(WallMillis at)
{
    const auto drop = [at](auto& samples) {
        while (!samples.empty() && samples.back().wallMs >= at)
            samples.pop_back();
    };
    for (auto& [id, samples] : shards_)
        drop(samples);
    for (auto& [id, samples] : nodes_)
        drop(samples);
    drop(cluster_);
    drop(shardMoments_);
    std::erase_if(outages_, [at](const Outage& one) { return one.toMs > at; });
}

void SnapshotHistory::thin()
{
    if (const std::size_t max = samplesPerShard(shards_.size()); shardMoments_.size() > max) {
        const std::vector<WallMillis> kept = momentsToKeep(shardMoments_, retained_, max);
        keepOnly(shardMoments_, kept);
        keepOnlyInEach(shards_, kept);
    }
    if (cluster_.size() <= kSamples) return;
    std::vector<SampleMoment> moments;
    std::ranges::transform(cluster_, std::back_inserter(moments), momentOf);
    const std::vector<WallMillis> kept = momentsToKeep(moments, retained_, kSamples);
    keepOnly(cluster_, kept);
    keepOnlyInEach(nodes_, kept);
}

void SnapshotHistory::merge(const HistoryPeriod& period)
{
    thin();
    const bool samples = mergeSamples(period);
    if (mergeHappened(period) || samples) ++generation_;
    outages_ = mergedOutages(period.outages, outages_, cluster_);
    if (outages_.size() > kOutages) outages_.erase(outages_.begin(), outages_.end() - kOutages);
}

bool SnapshotHistory::mergeSamples(const HistoryPeriod& period)
{
    std::set<WallMillis> fresh;
    std::vector<SampleMoment> moments;
    for (const ClusterSample& sample : period.cluster) {
        moments.push_back(momentOf(sample));
        if (!hasSampleNear(cluster_, sample.wallMs)) fresh.insert(sample.wallMs);
    }
    const auto isFresh = [&fresh](WallMillis at) { return fresh.contains(at); };
    // The pages of a stopped directory have been drawn before its first samples arrive.
    const bool first = cluster_.empty() && lastSeq_.snapshot != 0;
    const bool inserted = insertSamples(cluster_, period.cluster, isFresh);
    for (const auto& [id, samples] : period.nodes)
        insertSamples(nodes_[id], samples, isFresh);
    fresh.clear();
    for (const auto& [id, samples] : period.shards)
        for (const LoadSample& sample : samples)
            fresh.insert(sample.wallMs);
    std::erase_if(fresh, [this](WallMillis at) { return hasSampleNear(shardMoments_, at); });
    for (const auto& [id, samples] : period.shards)
        insertSamples(shards_[id], samples, isFresh);
    return insertSamples(shardMoments_, moments, isFresh) || inserted || first;
}

bool SnapshotHistory::mergeHappened(const HistoryPeriod& period)
{
    const bool events = mergeEntries(events_, period.events, &EventSnapshot::wallMs, kEvents);
    const bool recoveries =
        mergeEntries(recoveries_, period.recoveries, &RecoverySnapshot::wallMs, kRecoveries);
    const bool checkpoints =
        mergeEntries(checkpoints_, period.checkpoints, &CheckpointInfo::wallMs, kCheckpoints);
    for (const CheckpointInfo& one : period.checkpoints)
        advances(lastSeq_.checkpoints[one.shard], one);
    mergeDecisions(decisions_, period.decisions);
    const bool moves = mergeEntries(moves_, period.moves, &MoveSnapshot::startedWallMs, kMoves);
    return events || recoveries || checkpoints || moves;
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
            return identityOf(one) == identityOf(move);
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

HistoryPeriod periodOf(const std::vector<std::shared_ptr<const ClusterSnapshot>>& snapshots)
{
    HistoryPeriod period;
    SnapshotHistory lists;
    const ClusterSnapshot* blank = nullptr;
    for (const auto& then : snapshots) {
        if (!period.cluster.empty() && then->wallMs <= period.cluster.back().wallMs) continue;
        // A recording marks an outage with snapshots that have no shards.
        if (then->shards.empty() && !period.shards.empty()) {
            blank = then.get();
            continue;
        }
        if (const ClusterSnapshot* during = std::exchange(blank, nullptr)) {
            const bool down = during->state == EngineState::kDone;
            period.outages.push_back({period.cluster.back().wallMs, then->wallMs,
                                      down ? OutageKind::kEngineDown : OutageKind::kNotRecorded});
        }
        period.cluster.push_back(sampleOf(*then));
        for (const NodeSnapshot& node : then->nodes)
            period.nodes[node.id].push_back(sampleOf(then->wallMs, node));
        for (const ShardSnapshot& shard : then->shards)
            period.shards[shard.id].push_back(sampleOf(then->wallMs, shard));
        lists.addWithoutSamples(*then);
    }
    period.events.assign(lists.events().begin(), lists.events().end());
    period.recoveries.assign(lists.recoveries().begin(), lists.recoveries().end());
    period.checkpoints.assign(lists.checkpoints().begin(), lists.checkpoints().end());
    return period;
}

}  // namespace foreshard::ui
