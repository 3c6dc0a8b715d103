#include "ui/bridge/past_picture.h"

#include "engine/common/model/status/machine_silence.h"
#include "ui/bridge/health/outages.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace foreshard::ui {
namespace {

// As in a snapshot.
constexpr std::size_t kEntriesMax = 64;
constexpr std::size_t kHappenedMax = 256;
constexpr std::size_t kCheckpointsMax = 512;

// The newest not after `at`, or the next if only that is on the same side of an outage; null when
// there is none.
template <class Samples>
const typename Samples::value_type* sampleFor(const SnapshotHistory& history,
                                              const Samples& samples, WallMillis at)
{
    const auto after =
        std::upper_bound(samples.begin(), samples.end(), at,
                         [](WallMillis time, const auto& one) { return time < one.wallMs; });
    if (after == samples.begin()) return nullptr;
    const bool cutOff = after != samples.end()
                        && crossesOutage(history.outages(), std::prev(after)->wallMs, at)
                        && !crossesOutage(history.outages(), at, after->wallMs);
    return cutOff ? &*after : &*std::prev(after);
}

// A cluster takes no samples during an election. Once the new leader's term has begun, its first
// sample is closer to the truth than the last one of the failed leader.
WallMillis sampledMoment(const SnapshotHistory& history, const ClusterSnapshot& newest,
                         WallMillis at)
{
    const auto& samples = history.cluster();
    const auto after = std::ranges::upper_bound(samples, at, {}, &ClusterSample::wallMs);
    if (after == samples.begin() || after == samples.end()
        || crossesOutage(history.outages(), at, after->wallMs))
        return at;
    const auto term = std::ranges::find(newest.raft.terms, after->term, &LeaderTerm::term);
    const bool hasBegun = term != newest.raft.terms.end() && term->fromMs <= at
                          && term->fromMs > std::prev(after)->wallMs;
    return hasBegun ? after->wallMs : at;
}

// How many have happened since.
template <class T>
std::ptrdiff_t countAfter(const std::deque<T>& all, WallMillis at)
{
    const auto last =
        std::find_if(all.rbegin(), all.rend(), [at](const T& one) { return one.wallMs <= at; });
    return last - all.rbegin();
}

// The newest of those that had happened.
template <class T>
std::vector<T> until(const std::deque<T>& all, WallMillis at, std::size_t max)
{
    const auto end = all.end() - countAfter(all, at);
    const auto count =
        std::min<std::ptrdiff_t>(end - all.begin(), static_cast<std::ptrdiff_t>(max));
    return {end - count, end};
}

ShardSnapshot shardAt(ShardSnapshot shard, const LoadSample& sample)
{
    shard.node = sample.node;
    if (sample.stage != 0) shard.stage = sample.stage;
    shard.state = sample.state.value_or(ShardState::kLive);
    shard.loadClass = sample.loadClass.value_or(LoadClass::kLow);
    shard.predicted = sample.predicted;
    shard.predictedP10 = sample.p10;
    shard.predictedP90 = sample.p90;
    shard.closing = sample.closing;
    shard.actual = sample.actual;
    shard.intervalMs = sample.intervalMs;
    shard.bufferedBytes = sample.bufferedBytes;
    shard.bufferedRecords = sample.bufferedRecords;
    shard.recordsPerSecond = sample.recordsPerSecond;
    shard.bytesPerSecond = sample.bytesPerSecond;
    shard.recoveryEstimateMs = sample.recoveryEstimateMs;
    shard.recordsIn = shard.recordsApplied + sample.behind;
    // Nobody remembers these.
    shard.promiseKept = true;
    shard.ahead.clear();
    shard.intervalReason.clear();
    shard.intervalCode = IntervalCode::kUnknown;
    shard.hottestKey.clear();
    shard.hasCheckpoint = shard.hasStandby = false;
    return shard;
}

void addShards(const SnapshotHistory& history, const ClusterSnapshot& newest, WallMillis moment,
               ClusterSnapshot& then)
{
    then.shards.clear();
    std::map<ShardId, ShardSnapshot> known;
    for (const ShardSnapshot& shard : newest.shards)
        known[shard.id] = shard;
    // Of shards that are no more, the log tells slots and epoch.
    for (const AssignmentEntry& entry : then.raft.recent) {
        for (const ShardAssignment& one : entry.shards) {
            ShardSnapshot& shard = known[one.shard];
            shard.id = one.shard;
            shard.slots = one.slots;
            shard.stage = one.stage;
            shard.box = one.box;
            shard.epoch = one.epoch;
        }
    }
    // All shards are sampled together, so a shard without a sample at that time did not exist.
    WallMillis sampledMs = 0;
    for (const auto& [id, samples] : history.shardSamples()) {
        const LoadSample* sample = sampleFor(history, samples, moment);
        if (sample == nullptr || sample->wallMs < sampledMs) continue;
        if (std::exchange(sampledMs, sample->wallMs) < sample->wallMs) then.shards.clear();
        known[id].id = id;
        then.shards.push_back(shardAt(std::move(known[id]), *sample));
    }
    const auto byId = [](const ShardSnapshot& one, ShardId id) { return one.id < id; };
    for (const CheckpointInfo& info : then.checkpoints) {
        const auto at = std::lower_bound(then.shards.begin(), then.shards.end(), info.shard, byId);
        if (at == then.shards.end() || at->id != info.shard) continue;
        at->hasCheckpoint = true;
        at->lastCheckpoint = info;
    }
    for (const IntervalChange& decision : history.decisions()) {
        if (decision.wallMs > then.wallMs) break;
        const auto at =
            std::lower_bound(then.shards.begin(), then.shards.end(), decision.shard, byId);
        if (at != then.shards.end() && at->id == decision.shard) {
            at->intervalReason = decision.reason;
            at->intervalCode = decision.code;
        }
    }
}

void addNodes(const SnapshotHistory& history, WallMillis moment, WallMillis sampledMs,
              ClusterSnapshot& then)
{
    std::vector<NodeSnapshot> nodes;
    for (const auto& [id, samples] : history.nodeSamples()) {
        const NodeSample* sample = sampleFor(history, samples, moment);
        if (sample == nullptr || sample->wallMs < sampledMs) continue;
        const auto known = std::ranges::find(then.nodes, id, &NodeSnapshot::id);
        NodeSnapshot node = known == then.nodes.end() ? NodeSnapshot{} : *known;
        node.id = id;
        node.state = sample->state;
        node.load = sample->load;
        node.predicted = sample->predicted;
        node.cpu = sample->cpu;
        node.residentBytes = node.spilledBytes = 0;  // not recorded
        node.shards = static_cast<std::uint32_t>(
            std::count_if(then.shards.begin(), then.shards.end(),
                          [&](const ShardSnapshot& shard) { return shard.node == node.id; }));
        nodes.push_back(std::move(node));
    }
    then.nodes = std::move(nodes);
}

// A file does not tell how far they were then: only of which there had been none.
void addPlans(const SnapshotHistory& history, ClusterSnapshot& then)
{
    const auto& samples = history.plans();
    const auto after =
        std::upper_bound(samples.begin(), samples.end(), then.wallMs,
                         [](WallMillis time, const PlansSample& one) { return time < one.wallMs; });
    if (after != samples.begin()) {
        const PlansSample& last = *std::prev(after);
        then.plans = last.plans;
        then.moves = last.moves;
        then.proposals = last.proposals;
        then.drills = last.drills;
        return;
    }
    const WallMillis at = then.wallMs;
    std::erase_if(then.moves, [at](const MoveSnapshot& one) { return one.startedWallMs > at; });
    std::erase_if(then.plans, [at](const PlanSnapshot& one) { return one.wallMs > at; });
    std::erase_if(then.proposals, [at](const ProposalSnapshot& one) { return one.wallMs > at; });
    std::erase_if(then.drills, [at](const DrillSnapshot& one) { return one.wallMs > at; });
}

// The history records only whether a machine was reachable.
std::int64_t silenceOf(bool silent) { return silent ? kMachineSilentAfterMs + 1 : 0; }

// REQUIRES: `then` has the nodes of that time.
void addMachines(const ClusterSample& total, ClusterSnapshot& then)
{
    std::erase_if(then.machines, [&](const MachineSnapshot& one) {
        const NodeId id{static_cast<std::uint32_t>(one.node)};
        return !total.counters
               || (one.node >= 0 && std::ranges::count(then.nodes, id, &NodeSnapshot::id) == 0);
    });
    for (MachineSnapshot& machine : then.machines) {
        const bool dead = std::ranges::any_of(then.nodes, [&](const NodeSnapshot& node) {
            return node.id.value == machine.node && node.state == NodeState::kDead;
        });
        const bool silent = std::ranges::count(total.silentMembers, machine.member) > 0;
        machine = {machine.name,
                   machine.address,
                   machine.place,
                   machine.roles,
                   machine.version,
                   machine.protocol,
                   silenceOf(dead || silent),
                   machine.member == total.leader,
                   machine.dataFormat,
                   machine.member,
                   machine.node};
    }
}

// REQUIRES: `then` has the shards and machines of that time.
void addPartitions(const ClusterSample& total, ClusterSnapshot& then)
{
    if (!total.counters) return;
    then.partitions.resize(total.partitions.size());
    for (std::uint32_t id = 0; id < total.partitions.size(); ++id) {
        const PartitionSample& sample = total.partitions[id];
        const auto owner = std::ranges::find(then.machines, sample.node, &MachineSnapshot::node);
        PartitionSnapshot& row = then.partitions[id];
        row = {.id = id,
               .owner = sample.node < 0 || owner == then.machines.end() ? "" : owner->name,
               .state = sample.state,
               .inputs = row.inputs,
               .inputCount = row.inputCount,
               .recordsPerSecond = sample.recordsPerSecond,
               .lagRecords = sample.lagRecords,
               .lagMs = sample.lagMs,
               .load = sample.load,
               .forecast = sample.load};
    }
    for (const ShardSnapshot& shard : then.shards) {
        if (partitionOfShard(shard.id) >= then.partitions.size()) continue;
        PartitionSnapshot& row = then.partitions[partitionOfShard(shard.id)];
        ++row.shards;
        row.recoveryEstimateMs = std::max(row.recoveryEstimateMs, shard.recoveryEstimateMs);
    }
}

void addCounters(const CounterSample& counters, ClusterSnapshot& then)
{
    then.source.recordsIn = counters.recordsIn;
    then.source.recordsRejected = counters.recordsRejected;
    then.recordsApplied = counters.recordsApplied;
    then.sink.rows = counters.sinkRows;
    then.checkpointCount = counters.checkpoints;
    then.checkpointBytes = counters.checkpointBytes;
    then.recoveriesDone = counters.recoveries;
    then.movesDone = counters.moves;
}

void addRaft(const ClusterSample& total, ClusterSnapshot& then)
{
    then.raft.term = total.term;
    then.raft.commit = then.raft.applied = total.commit;
    then.raft.leader = total.leader;
    if (total.term == 0 && !then.raft.recent.empty()) {  // not stored by earlier releases
        then.raft.term = then.raft.recent.back().term;
        then.raft.commit = then.raft.applied = then.raft.recent.back().index;
    }
    for (RaftMemberSnapshot& member : then.raft.members) {
        member.lastHeardMs = silenceOf(std::ranges::count(total.silentMembers, member.id) > 0);
        member.match = std::min(member.match, total.commit);
        if (member.role == RaftRole::kLeader) member.role = RaftRole::kFollower;
        if (member.id == total.leader) member.role = RaftRole::kLeader;
    }
}

// Where their figures are not remembered there are none.
void addOperators(const ClusterSample& total, ClusterSnapshot& then)
{
    then.operators.resize(std::min(then.operators.size(), total.operators.size()));
    for (std::size_t i = 0; i < then.operators.size(); ++i) {
        then.operators[i].watermarkMs = total.operators[i].watermarkMs;
        then.operators[i].lagMs = total.operators[i].lagMs;
        then.operators[i].figures = total.operators[i].figures;
    }
    for (std::size_t i = 0; i < then.stages.size(); ++i)
        static_cast<StageSample&>(then.stages[i]) =
            i < total.stages.size() ? total.stages[i] : StageSample{};
    then.source.recordsFiltered = total.recordsFiltered;
    then.source.streamTimeMs = total.streamTimeMs;
}

}  // namespace

std::shared_ptr<const ClusterSnapshot> pictureAt(const SnapshotHistory& history,
                                                 const ClusterSnapshot& newest, WallMillis at)
{
    const WallMillis moment = sampledMoment(history, newest, at);
    const ClusterSample* total = sampleFor(history, history.cluster(), moment);
    if (total == nullptr) return nullptr;
    const Outage* outage = outageAt(history.outages(), at);
    ClusterSample blank{.wallMs = at, .latency = {}};
    if (outage != nullptr) {
        if (outage->kind == OutageKind::kEngineDown) blank.state = EngineState::kDone;
        total = &blank;
    }
    auto then = std::make_shared<ClusterSnapshot>(newest);
    then->uptimeSeconds =
        std::max(0.0, newest.uptimeSeconds - static_cast<double>(newest.wallMs - at) / 1000);
    then->wallMs = at;
    then->state = total->state;
    then->source.end = newest.source.end && total->state != EngineState::kRunning;
    if (total->nextOffset > 0) then->source.nextOffset = total->nextOffset;
    then->recordsPerSecond = total->recordsPerSecond;
    then->bytesPerSecond = total->bytesPerSecond;
    then->source.sight.lag = total->sourceLag;
    then->flow = total->flow;
    then->diagnosis = {.incidents = newest.diagnosis.incidents};
    then->time.clear();
    then->latency = total->latency;
    then->checkpoints = until(history.checkpoints(), at, kCheckpointsMax);
    then->checkpointCount -= std::min(
        then->checkpointCount, static_cast<std::uint64_t>(countAfter(history.checkpoints(), at)));
    then->events = until(history.events(), at, kHappenedMax);
    then->recoveries = until(history.recoveries(), at, kHappenedMax);
    then->raft.recent = until(history.logEntries(), at, kEntriesMax);
    const auto later = [at](const MoveSnapshot& one) {
        return one.phase == MovePhase::kDone && one.startedWallMs > at;
    };
    const auto moved = std::count_if(history.moves().begin(), history.moves().end(), later);
    then->movesDone -= std::min(then->movesDone, static_cast<std::uint64_t>(moved));
    if (total->counters) addCounters(*total->counters, *then);
    addPlans(history, *then);
    addRaft(*total, *then);
    addOperators(*total, *then);
    addShards(history, newest, moment, *then);
    if (outage != nullptr) then->shards.clear();
    addNodes(history, moment, total->wallMs, *then);
    addMachines(*total, *then);
    addPartitions(*total, *then);
    return then;
}

}  // namespace foreshard::ui
