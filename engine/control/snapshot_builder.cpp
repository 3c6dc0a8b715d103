#include "engine/control/snapshot_builder.h"

#include "engine/control/plans/undo.h"
#include "engine/control/shards/restore_points.h"

#include <algorithm>

namespace foreshard {
namespace {

// The entry of the same number becomes `newest`; otherwise that is a new one, of now.
template <class T>
const T& renew(BoundedRing<T>& ring, const T& newest, WallMillis now)
{
    for (T& known : ring.items()) {
        if (known.id != newest.id) continue;
        const WallMillis began = known.wallMs;
        known = newest;
        known.wallMs = began;
        return known;
    }
    ring.push(newest);
    ring.items().back().wallMs = now;
    return ring.items().back();
}

// The shards of later stages count rows, which the job's totals omit.
bool countsRecords(const ControlView& view, ShardId shard)
{
    const ShardAssignment* owner = view.owner(shard);
    return owner == nullptr || owner->stage == 0;
}

bool feedsSink(const ControlView& view, const ControlOptions& options, ShardId shard)
{
    const ShardAssignment* owner = view.owner(shard);
    return owner == nullptr || !feedsStages(options.stages, owner->stage);
}

std::uint32_t shardsWaitingForSink(const ControlView& view, const ControlOptions& options)
{
    std::uint32_t shards = 0;
    for (const auto& [id, owner] : view.assignment.shards) {
        const NodeShardReport* entry = view.reported(id);
        if (entry != nullptr && entry->outputsFull && feedsSink(view, options, id)) ++shards;
    }
    return shards;
}

}  // namespace

const EventSnapshot& SnapshotBuilder::note(const Say& event, WallMillis now)
{
    rings_.events.push(
        {++rings_.eventSeq, now, event.severity, kindOf(event.code), event.text, event.code});
    return rings_.events.items().back();
}

const MoveSnapshot& SnapshotBuilder::note(const MoveSnapshot& move, WallMillis now)
{
    for (MoveSnapshot& known : rings_.moves.items()) {
        if (known.plan != move.plan || known.shard != move.shard) continue;
        known.phase = move.phase;
        known.pauseMs = move.pauseMs;
        known.committedAt = move.committedAt;
        return known;
    }
    rings_.moves.push(move);
    MoveSnapshot& begun = rings_.moves.items().back();
    begun.startedWallMs = now;
    begun.pauseMs = 0;
    return begun;
}

const RecoverySnapshot& SnapshotBuilder::note(const RecoverySnapshot& recovery, WallMillis now)
{
    rings_.recoveries.push(recovery);
    RecoverySnapshot& noted = rings_.recoveries.items().back();
    noted.seq = ++rings_.recoverySeq;
    noted.wallMs = now;
    return noted;
}

const ProposalSnapshot& SnapshotBuilder::note(const ProposalSnapshot& proposal, WallMillis now)
{
    return renew(rings_.proposals, proposal, now);
}

const DrillSnapshot& SnapshotBuilder::note(const DrillSnapshot& drill, WallMillis now)
{
    return renew(rings_.drills, drill, now);
}

void SnapshotBuilder::heard(const NodeReport& report)
{
    work_.heard(report);
    latency_.heard(report.node, report.incarnation, report.latencyBuckets);
    outputLatency_.heard(report.node, report.incarnation, report.outputLatencyBuckets);
    for (const NodeShardReport& entry : report.shards) {
        if (entry.state != ShardState::kLive) continue;
        if (figures_.knows(entry.shard)
            && entry.recordsApplied <= figures_.mostApplied(entry.shard))
            continue;
        if (!view_.isOwner(entry.shard, report.node, entry.epoch)) continue;
        if (!countsRecords(view_, entry.shard)) continue;
        // The shard's Recovered was lost: all records beyond its checkpoint may be replayed ones.
        if (!figures_.knows(entry.shard)) {
            const std::uint64_t restored = parts_.ownership.assignedRecords(entry.shard);
            if (entry.recordsApplied >= restored)
                figures_.begin(entry.shard, restored, entry.recordsApplied - restored);
        }
        figures_.applied(entry.shard, entry.recordsApplied);
    }
}

void SnapshotBuilder::heard(const Recovered& recovered)
{
    if (!countsRecords(view_, recovered.shard)) return;
    const std::uint64_t restored = parts_.ownership.assignedRecords(recovered.shard);
    // After a clean end, frames without any checkpoint were never applied before.
    const bool first = options_.endedWell && restored == 0;
    figures_.begin(recovered.shard, restored, first ? 0 : recovered.recordsReplayed);
}

void SnapshotBuilder::sample(Instant now)
{
    figures_.sample(now, view_.edge.report().source.bytesIn);
    const auto reported = [this](const ShardAssignment& one) { return view_.nodes.reported(one); };
    flow_.sample(now, view_.edge.report(), view_.assignment, reported, parts_.sink.status().rows,
                 options_.stages);
    latency_.sample(now);
    outputLatency_.sample(now);
}

ShardSnapshot SnapshotBuilder::shard(const ShardAssignment& owner) const
{
    ShardSnapshot shard;
    const EdgeShardReport& edge = view_.edge.of(owner.shard);
    const LoadTracker::ShardLoad& load = parts_.loads.of(owner.shard);
    shard.id = owner.shard;
    shard.slots = owner.slots;
    shard.stage = owner.stage;
    shard.node = owner.node;
    shard.box = options_.boxes == 0 ? owner.box : BoxId{owner.box.value % options_.boxes};
    shard.epoch = owner.epoch;
    shard.loadClass = load.loadClass;
    shard.predicted = load.forecast.p50;
    shard.predictedP10 = load.forecast.p10;
    shard.predictedP90 = load.forecast.p90;
    shard.actual = load.rate.load;
    shard.recordsPerSecond = load.rate.records;
    shard.bytesPerSecond = load.rate.bytes;
    shard.nanosPerRecord = load.nanosPerRecord;
    // A new control instance decides no interval before the edge's first report.
    const bool showsOverride = load.interval.reason.empty() && owner.intervalOverrideMs > 0;
    shard.intervalMs = showsOverride ? owner.intervalOverrideMs : load.interval.ms;
    shard.intervalReason = load.interval.reason;
    shard.intervalCode = load.interval.code;
    shard.bufferedBytes = edge.bufferedBytes;
    shard.bufferedRecords = edge.bufferedRecords;
    shard.recordsIn = edge.recordsIn;
    shard.hottestKey = edge.hottestKey;
    if (!edge.hottestKey.empty()) shard.hottestShare = clampPpm(edge.hottestSlotPpm);
    shard.state = ShardState::kRestoring;
    if (const NodeShardReport* entry = view_.nodes.reported(owner)) {
        shard.state = entry->state;
        shard.applied = entry->applied;
        shard.delivered = entry->outputsPending == 0 ? entry->applied : entry->outputFloor;
        shard.appliedOffset = entry->appliedOffset;
        shard.recordsApplied = entry->recordsApplied;
    }
    if (parts_.ownership.activeMove(owner.shard) != nullptr) shard.state = ShardState::kMoving;
    if (const auto standby = parts_.ownership.standbys().of(owner.shard)) {
        shard.hasStandby = true;
        shard.standby = *standby;
        shard.standbyReady = parts_.ownership.standbys().isReady(owner.shard);
    }
    if (const CheckpointInfo* newest = view_.checkpoints.newest(owner.shard)) {
        shard.hasCheckpoint = true;
        shard.lastCheckpoint = *newest;
    }
    shard.restorable = restorableCheckpoints(view_, owner);
    shard.ahead.assign(load.ahead.begin(), load.ahead.end());
    shard.closing = load.closing;
    shard.waiting = load.tick.backlog;
    return shard;
}

void SnapshotBuilder::addNodes(ClusterSnapshot& snapshot, Instant now) const
{
    for (const auto& [id, known] : view_.nodes.all()) {
        NodeSnapshot node;
        node.id = id;
        node.state = known.state;
        node.incarnation = known.report.incarnation;
        node.cpu = parts_.loads.nodeCpu(node.id);
        node.rssBytes = known.report.rssBytes;
        node.residentBytes = known.report.residentBytes;
        node.spilledBytes = known.report.spilledBytes;
        node.netBytes = known.report.netBytes;
        node.cordoned = view_.assignment.cordoned.contains(id);
        node.lastHeardMs = static_cast<std::int64_t>(toMillis(now - known.lastHeard));
        node.place = parts_.ownership.placement().placeOf(id);
        node.speed = clampPpm(parts_.loads.speeds().of(id) * kOneNode);
        if (parts_.ownership.placement().isGone(id)) node.cpu = 0;
        snapshot.nodes.push_back(std::move(node));
    }
    for (const ShardSnapshot& shard : snapshot.shards) {
        const auto found =
            std::ranges::lower_bound(snapshot.nodes, shard.node, {}, &NodeSnapshot::id);
        if (found == snapshot.nodes.end() || found->id != shard.node) continue;
        NodeSnapshot& node = *found;
        ++node.shards;
        node.load += shard.actual;
        node.predicted += shard.predicted;
    }
}

RunTotals SnapshotBuilder::totals() const
{
    const RunTotals& before = rings_.before;
    return {before.moves + parts_.ownership.movesDone(),
            before.recoveries + parts_.ownership.recoveriesDone(),
            before.restores + parts_.ownership.restoresDone(),
            before.checkpoints + parts_.checkpoints.count(),
            before.checkpointBytes + parts_.checkpoints.bytes()};
}

std::vector<DrillSnapshot> SnapshotBuilder::goOn(Instant now, WallMillis wallMs,
                                                 std::optional<HistoryRings> past)
{
    std::vector<DrillSnapshot> over;
    if (past) rings_ = *std::move(past);
    for (ProposalSnapshot& proposal : rings_.proposals.items()) {
        if (!proposal.verdict.empty()) continue;
        proposal.state = ProposalState::kPassed;
        proposal.verdict = "outcome unknown: the control log's leader has changed";
    }
    for (DrillSnapshot& drill : rings_.drills.items()) {
        if (std::exchange(drill.over, true)) continue;
        drill.shards = 0;
        drill.totalMs = wallMs - drill.wallMs;
        const bool meant =
            drill.kind == DrillKind::kKillLeader || drill.kind == DrillKind::kPartitionLeader;
        drill.outcome = (meant ? "a new control log leader was elected after "
                               : "outcome unknown: a new control log leader was elected after ")
                        + std::to_string(drill.totalMs) + " ms";
        over.push_back(drill);
    }
    // Begun once more, if the log says so.
    std::erase_if(rings_.moves.items(),
                  [](const MoveSnapshot& move) { return !isOver(move.phase); });
    // Whoever watches tells news by their numbers. Fewer than one a millisecond were given so far.
    const auto number = static_cast<std::uint64_t>(now.nanos) / 1'000'000;
    seq_ = number;
    rings_.eventSeq = std::max(rings_.eventSeq, number);
    rings_.recoverySeq = std::max(rings_.recoverySeq, number);
    return over;
}

HistoryRings SnapshotBuilder::past(Instant began) const
{
    HistoryRings past = rings_;
    past.before = totals();
    if (past.began == Instant{}) past.began = began;
    return past;
}

// A leader that took over from one that had died knows only its own term: a node may be older.
double SnapshotBuilder::oldestNodeSeconds() const
{
    std::int64_t oldest = 0;
    for (const auto& [id, node] : view_.nodes.all())
        oldest = std::max(oldest, node.report.uptimeNanos);
    return toSeconds(Nanos(oldest));
}

void SnapshotBuilder::addTotals(ClusterSnapshot& snapshot, bool firstLife) const
{
    std::int64_t busy = 0;
    std::int64_t checkpointing = 0;
    for (const auto& [id, node] : view_.nodes.all()) {
        busy += node.report.uptimeNanos;
        for (const NodeShardReport& shard : node.report.shards)
            checkpointing += shard.checkpointNanos;
    }
    snapshot.recordsApplied = view_.assignment.recordsOfEnded;
    // A shard that restores counts with what it had applied before: the sum never falls.
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (shard.stage > 0) continue;
        const std::uint64_t saved = shard.hasCheckpoint ? shard.lastCheckpoint.recordsApplied : 0;
        snapshot.recordsApplied +=
            std::max({shard.recordsApplied, saved, figures_.mostApplied(shard.id)});
    }
    // A node's report is newer than the edge's: what is applied was read.
    if (firstLife)
        snapshot.source.recordsIn = std::max(snapshot.source.recordsIn, snapshot.recordsApplied);
    if (!options_.stages.empty()) {
        // After a crash, later stages may still have to apply what stage 0 had counted.
        const std::uint64_t earlier = snapshot.recordsApplied - figures_.recordsOfRun();
        snapshot.recordsApplied =
            std::max(stages_.recordsApplied(), options_.endedWell ? earlier : 0);
    }
    snapshot.checkpointOverhead =
        busy == 0 ? 0 : static_cast<double>(checkpointing) / static_cast<double>(busy);
    snapshot.recordsPerSecond = figures_.recordsPerSecond();
    snapshot.bytesPerSecond = figures_.bytesPerSecond();
    if (snapshot.uptimeSeconds > 0) {
        // What an earlier run read and this one applied again was not its work.
        const std::uint64_t own = std::min(figures_.recordsOfRun(), snapshot.source.recordsIn);
        snapshot.recordsPerSecondOfRun = static_cast<double>(own) / snapshot.uptimeSeconds;
    }
    snapshot.latency = latency_.ofLate();
    snapshot.latencyOfRun = latency_.ofRun();
    snapshot.outputLatency = outputLatency_.ofLate();
    snapshot.outputLatencyOfRun = outputLatency_.ofRun();
    const RunTotals done = totals();
    snapshot.movesDone = done.moves;
    snapshot.movePauseMs = static_cast<std::uint32_t>(parts_.ownership.usualMove().pauseMs) + 1;
    snapshot.recoveriesDone = done.recoveries;
    snapshot.restoresDone = done.restores;
    snapshot.checkpointCount = done.checkpoints;
    snapshot.checkpointBytes = done.checkpointBytes;
}

SinkSnapshot SnapshotBuilder::sink() const
{
    SinkSnapshot snapshot;
    if (!parts_.sink.present()) return snapshot;
    snapshot.uri = options_.sinkUri;
    snapshot.mode = options_.sinkMode;
    snapshot.rows = parts_.sink.status().rows;
    snapshot.bytes = parts_.sink.status().bytes;
    snapshot.problem = parts_.sink.problem();
    snapshot.problemCode = parts_.sink.problemCode();
    snapshot.isSlow =
        snapshot.problemCode == ProblemCode::kSinkFailing && parts_.sink.status().isSlow;
    for (const auto& [id, node] : view_.nodes.all()) {
        if (parts_.ownership.placement().isAway(id)) continue;  // others owe that now
        for (const NodeShardReport& shard : node.report.shards)
            if (feedsSink(view_, options_, shard.shard)) snapshot.pendingBytes += shard.outputBytes;
    }
    return snapshot;
}

std::vector<OperatorSnapshot> SnapshotBuilder::operators()
{
    const std::int64_t source = view_.edge.report().source.streamTimeMs;
    std::int64_t slowest = source;
    std::vector<OperatorSnapshot> all = options_.operators;
    for (const auto& [id, owner] : view_.assignment.shards) {
        if (owner.slots.empty()) continue;  // another one takes its state over
        const NodeShardReport* const entry = view_.reported(id);
        // A sum without a shard that restores would not be true.
        if (entry == nullptr) return operators_.empty() ? options_.operators : operators_;
        for (std::size_t i = 0; i < std::min(all.size(), entry->operators.size()); ++i)
            all[i].figures.add(entry->operators[i]);
        const TimerReport& timers = entry->timers;
        if (entry->applied < view_.edge.of(id).lastN && timers.streamTimeMs != kNoTime)
            slowest = std::min(slowest, timers.streamTimeMs);
        if (timers.nextMs > kNoTime) slowest = std::min(slowest, timers.nextMs - 1);
    }
    for (OperatorSnapshot& one : all) {
        if (!one.timed || source == kNoTime) continue;
        one.watermarkMs = slowest - one.latenessMs;
        one.lagMs = source - slowest;
    }
    return operators_ = all;
}

void SnapshotBuilder::addPlans(ClusterSnapshot& snapshot) const
{
    const std::vector<PlanRecord>& plans = view_.assignment.plans;
    for (const PlanRecord& plan : plans) {
        if (plan.group != 0 && !plan.heads()) continue;
        PlanSnapshot shown{plan.index, plan.actor, plan.reason, plan.wallMs};
        const Result<std::vector<PlanStep>> inverse = inverseOf(view_, plan);
        // A partition invites a guest that has left again.
        if (!inverse.ok() && !(options_.homeNode && inverse.error().code == Errc::kUnavailable))
            shown.obstacle = inverse.error().message;
        shown.outcome = plan.outcome;
        shown.undoes = plan.undoes != 0;
        shown.expectedMs = plan.expectedMs;
        shown.expectedPauseMs = plan.expectedPauseMs;
        const auto open = view_.assignment.open.find(plan.index);
        if (open != view_.assignment.open.end()) {
            shown.steps = open->second.steps;
            shown.left = static_cast<std::uint32_t>(open->second.left.size());
        } else if (plan.heads()) {
            shown.steps = static_cast<std::uint32_t>(
                std::count_if(plans.begin(), plans.end(), [&plan](const PlanRecord& one) {
                    return one.group == plan.index && !one.after.empty();
                }));
        }
        for (const PlanRecord& step : plans)
            if (plan.heads() && step.group == plan.index) shown.tookMs = step.wallMs - plan.wallMs;
        for (const MoveSnapshot& move : rings_.moves.items()) {
            const bool its =
                plan.heads() ? move.plan.value == plan.index : move.committedAt == plan.index;
            if (its) shown.pauseMs = std::max(shown.pauseMs, move.pauseMs);
        }
        snapshot.plans.push_back(std::move(shown));
    }
}

// Updates the checkpoints that are shown with their newest states.
void SnapshotBuilder::refreshStates()
{
    for (CheckpointInfo& shown : rings_.checkpoints.items()) {
        const CheckpointInfo* now = view_.checkpoints.find(shown.shard, shown.id);
        if (now != nullptr) shown.state = now->state;
    }
}

ClusterSnapshot SnapshotBuilder::build(Instant now, WallMillis wallMs, const Engine& engine,
                                       RaftSnapshot raft)
{
    refreshStates();
    const EdgeReport& edge = view_.edge.report();
    ClusterSnapshot snapshot;
    snapshot.seq = ++seq_;
    snapshot.wallMs = wallMs;
    snapshot.uptimeSeconds = std::max(engine.uptimeSeconds, oldestNodeSeconds());
    snapshot.state = engine.state;
    snapshot.failure = engine.failure;
    snapshot.servesHistory = options_.onHistory != nullptr;
    snapshot.servesLogs = options_.readLog != nullptr;
    if (options_.usage) snapshot.usage = options_.usage();
    snapshot.dataDirectory = options_.dataDirectory;
    snapshot.source = edge.source;
    snapshot.source.uri = options_.sourceUri;
    if (snapshot.source.problem.empty() && !parts_.checkpoints.problem().empty()) {
        snapshot.source.problem = parts_.checkpoints.problem();
        snapshot.source.problemCode = ProblemCode::kCheckpointsInvalid;
    }
    snapshot.routing = view_.assignment.routing;
    snapshot.policy = view_.assignment.policy;
    snapshot.balance = engine.balance;
    const std::map<ShardId, RecoveryForecast::Away> away = recoveries_.all(now);
    const bool promises = snapshot.policy.kind == PolicyKind::kPromise;
    snapshot.shards.reserve(view_.assignment.shards.size());
    for (const auto& [id, owner] : view_.assignment.shards) {
        ShardSnapshot& one = snapshot.shards.emplace_back(shard(owner));
        one.recoveryEstimateMs = static_cast<std::int64_t>(toMillis(away.at(id).reported) + 0.5);
        one.promiseKept = !promises || away.at(id).time <= snapshot.policy.backWithinMs * 1ms;
    }
    addPlans(snapshot);
    snapshot.raft = std::move(raft);
    addNodes(snapshot, now);
    addTotals(snapshot, engine.firstLife);
    snapshot.checkpoints = rings_.checkpoints.copy();
    snapshot.savepoints = savepointSnapshots(view_);
    snapshot.listsRestorable = snapshot.servesResults = true;
    snapshot.events = rings_.events.copy();
    snapshot.recoveries = rings_.recoveries.copy();
    snapshot.moves = rings_.moves.copy();
    snapshot.proposals = rings_.proposals.copy();
    snapshot.drills = rings_.drills.copy();
    snapshot.predictor = parts_.loads.status(now);
    snapshot.intervalGain = parts_.loads.intervalGain();
    snapshot.boxBytes = edge.boxBytes;
    snapshot.diskFreeBytes = edge.diskFreeBytes;
    snapshot.deadLetters = view_.letters.count();
    snapshot.refusedMessages = engine.refusedMessages;
    snapshot.sink = sink();
    snapshot.flow = flow_.flow();
    snapshot.operators = operators();
    snapshot.stages = stages_.snapshots();
    if (!snapshot.stages.empty())
        snapshot.flow.shardsBlocked = shardsWaitingForSink(view_, options_);
    work_.complete(snapshot, options_.readTime ? options_.readTime() : std::vector<TimeShare>(),
                   options_.functions);
    if (options_.diagnosis) snapshot.diagnosis = options_.diagnosis();
    if (options_.diagnosis && snapshot.state == EngineState::kDone)  // no diagnosis follows
        snapshot.diagnosis.summary = snapshot.source.end ? "Finished" : "Stopped";
    return snapshot;
}

}  // namespace foreshard
