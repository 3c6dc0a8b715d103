#include "engine/control/control_core.h"

#include "engine/control/early_checkpoints.h"
#include "engine/control/plans/shard_pins.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/base/slow_pace.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/common/model/addresses.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/pool/node_provider.h"
#include "engine/storage/control_log/edit_mark.h"
#include "engine/control/view/failover_model.h"

namespace foreshard {
namespace {

LoadTracker::Options loadOptions(const ControlOptions& options)
{
    // Outputs wait for a checkpoint: nobody is to wait long for them.
    const bool waits = !options.sinkUri.empty() && options.sinkMode == SinkMode::kCommitted
                       && options.outputsAwaitCheckpoints;
    return {options.nodes,
            firstShardCount(options),
            options.memoryTotalBytes,
            waits ? Nanos{1s} : options.intervalMax,
            options.forecasts,
            !options.places.empty(),
            options.failover.get()};
}

// Where shards do not come out even, the zones still do.
void dealOverZones(const std::vector<NodePlace>& places, std::vector<ShardAssignment>& shards)
{
    const std::vector<NodeId> nodes = acrossZones(places);
    for (ShardAssignment& shard : shards) {
        if (shard.node.value >= nodes.size()) continue;
        shard.node = nodes[shard.node.value];
        shard.box = BoxId{shard.node.value};
    }
}

// Those that get nothing when the number of nodes changes. One that has lost its shards to the
// others may be away still; if it is back, the balancer sees to it.
std::set<NodeId> closedNodes(const AssignmentState& assignment, bool spreads)
{
    std::set<NodeId> closed;
    for (NodeId node{0}; spreads && node.value < assignment.nodes; ++node.value)
        closed.insert(node);
    for (const auto& [id, shard] : assignment.shards)
        closed.erase(shard.node);
    closed.insert(assignment.cordoned.begin(), assignment.cordoned.end());
    return closed;
}

std::uint32_t nodesAtStart(const ControlOptions& options, const AssignmentState& assignment)
{
    if (options.homeNode) return 0;  // see gatherShards()
    if (!options.goesOn || assignment.shards.empty()) return options.nodes;
    return std::min(assignment.nodes, nodeSeats(options));
}

// Puts a partition's home node into service, and those of its guests that own shards.
void gatherShards(Instant now, const ControlOptions& options, const NodeSupervisor& supervisor,
                  NodeTable& nodes, AssignmentEntry& entry)
{
    const NodeId home = *options.homeNode;
    const PoolMembers members = options.provider->members(now);
    nodes.add(home, supervisor.newestIncarnation(home), now);
    for (ShardAssignment& shard : entry.shards) {
        const bool stays = entry.kind == AssignmentEntryKind::kAssign
                           && shard.node.value < options.nodes && members.contains(shard.node);
        if (!stays) shard.node = home;
        shard.box = BoxId{shard.node.value};
        if (!nodes.has(shard.node))
            nodes.add(shard.node, supervisor.newestIncarnation(shard.node), now);
    }
}

void requestLastCheckpoints(const AssignmentState& assignment, Effects& effects)
{
    for (const auto& [id, owner] : assignment.shards)
        effects.send(nodeAddress(owner.node),
                     CheckpointNow{{id, owner.epoch}, CheckpointReason::kClose});
}

// CheckpointCore and RestoreCore both get a ScrubReply; this bit marks the ids of the latter.
constexpr std::uint64_t kReadsOfRestores = 1ULL << 63U;

// In a cluster, control cannot restart a node whose machine is down.
const char* restartNote(const Placement& placement)
{
    return placement.spreads() ? "" : ": restarting it";
}

}  // namespace

ControlCore::ControlCore(const ControlOptions& options, const NodeSupervisor& supervisor, Log log,
                         std::uint64_t firstId)
    : options_(options),
      supervisor_(supervisor),
      life_{.first = log.state.assignment.shards.empty()},
      nodes_(nodesAtStart(options, log.state.assignment), options.silence),
      view_{log.state, log.suspects, log.pending, settingBack_, nodes_, edge_},
      loads_(view_, loadOptions(options), options.predictorName),
      ownership_(view_, loads_.tracker(), options.endedWell || isFreshlyEdited(log.state)),
      checkpoints_(view_, options.dataDirectory, firstId),
      restores_(view_, ownership_, settingBack_, firstId | kReadsOfRestores),
      reshards_(view_, ownership_),
      plans_{
          MoveBudget(options.moveBytesPerSecond, options.places.size()),
          {view_, loads_.tracker(), plans_.budget},
          {view_, ownership_, reshards_, plans_.planner,
           !options.sinkUri.empty() || !options.mergesKeys},
          {view_, ownership_, reshards_, plans_.budget},
          // The balancer only stores this address, which Clang would take for a use with `&`.
          {view_, loads_.tracker(), plans_.planner, ownership_, options.balance,
           std::addressof(scaling_.ahead)},
          {view_, loads_.tracker(), ownership_}},
      asked_{{view_, restores_},
             {view_, life_, {ownership_, checkpoints_, loads_.tracker(), nodes_}},
             {view_,
              life_,
              {ownership_, restores_, plans_.commands, plans_.balancer, asked_.drills},
              firstId}},
      scaling_{{view_,
                loads_.tracker(),
                {options.capacityClock, options.wallNow, options.onLoadHistory}},
               {{view_, loads_.tracker(), ownership_, plans_.budget},
                loads_.tracker(),
                plans_.planner,
                scaling_.memory},
               {view_, {nodes_, ownership_, plans_.planner, loads_.tracker(), supervisor}, options},
               {view_, {scaling_.memory, scaling_.pool, scaling_.ahead}, options, firstId}},
      quarantine_(view_, options.onPoison),
      sink_(options.sinkUri),
      ending_(view_, {ownership_, restores_, checkpoints_, sink_, options.stages}, options.untilEnd,
              options.recordPatience),
      snapshots_(view_, {ownership_, checkpoints_, loads_.tracker(), sink_}, options)
{
    view_.nodesReadBoxes = options.nodesReadBoxes;
    view_.boxesAreLimited = options.boxesAreLimited;
    life_.keepsHistory = options.onHistory != nullptr;
    life_.members = options.members;
    life_.membersElsewhere = options.membersElsewhere;
    ownership_.standbys().keep(options.standby, options.movesFollow);
    FS_CHECK(options.places.empty() || options.places.size() == options.nodes);
    ownership_.placement().set(options.places, options.spreadAfter);
    if (!options.places.empty()) ownership_.routes().gather();
}

void ControlCore::begin(Instant now, Effects& effects)
{
    AssignmentEntry entry;
    if (life_.first) {
        entry = makeBootstrap(options_.nodes, options_.shards, options_.routing, options_.policy,
                              static_cast<std::uint32_t>(options_.stages.size()));
        entry.balance = options_.balance;
        dealOverZones(options_.places, entry.shards);
        if (!options_.firstShards.empty()) entry.shards = options_.firstShards;
    } else if (options_.goesOn) {
        entry.actor = "control";
        entry.reason = "control resumed, and shards stay on their nodes";
    } else {
        // A new epoch for every shard fences the owners from before this start.
        entry.kind = AssignmentEntryKind::kAssign;
        entry.actor = "start";
        entry.reason = "the engine has restarted";
        for (const auto& [id, shard] : view_.assignment.shards) {
            entry.shards.push_back(shard);
            entry.shards.back().epoch = Epoch{shard.epoch.value + 1};
        }
        if (options_.nodes != view_.assignment.nodes && options_.homeNode) {
            entry.nodes = options_.nodes;
        } else if (options_.nodes != view_.assignment.nodes) {
            entry.reason += " with " + std::to_string(options_.nodes) + " nodes instead of "
                            + std::to_string(view_.assignment.nodes);
            entry.nodes = options_.nodes;
            spreadOver(options_.nodes,
                       closedNodes(view_.assignment, options_.spreadAfter.has_value()),
                       entry.shards);
        }
    }
    if (options_.homeNode) gatherShards(now, options_, supervisor_, nodes_, entry);
    if (!life_.first) plans_.balancer.set(view_.assignment.balance);
    for (const auto& [id, node] : nodes_.all())
        nodes_.find(id, supervisor_.newestIncarnation(id));
    ownership_.begin(now, options_.goesOn);
    effects.add(ProposeAssignment{std::move(entry), 0, {ControlPart::kBegin, 0}});
}

void ControlCore::began(Instant now, const Status& status, Effects& effects)
{
    if (!status.ok())
        return effects.fail(status.error().during("commit the first shard map of this start"));
    life_.ready = true;
    effects.add(SetState{EngineState::kRunning});
    ownership_.routes().send(now, effects);
}

void ControlCore::message(Instant now, const std::string& from, const Message& message,
                          Effects& effects)
{
    std::visit(Overloaded{
                   [&](const NodeReport& m) { nodeHeard(now, m, effects); },
                   [&](const EdgeReport& m) { edgeHeard(now, m, effects); },
                   [&](const CheckpointDone& m) { checkpoints_.announced(m, effects); },
                   [&](const RestoreFailed& m) { checkpoints_.restoreFailed(m, effects); },
                   [&](const ScrubReply& m) {
                       if (!restores_.chainRead(now, m, effects)) checkpoints_.read(m, effects);
                   },
                   [&](const Poisoned& m) {
                       if (life_.ready) quarantine_.poisoned(m, effects);
                   },
                   [&](const Recovered& m) { recovered(now, m, effects); },
                   [&](const Retained& m) { restores_.retained(m, effects); },
                   [&](const PredictReply& m) { loads_.tracker().onPredictReply(m, now); },
                   [&](const CapacityReply& m) { scaling_.autoscaler.heard(m); },
                   [&](const SinkStatus& m) { sink_.heard(m, now); },
                   // A sink in another process answers control, which dialed it: pass it on to the
                   // node.
                   [&](const OutputTaken& m) { effects.send(nodeAddress(m.node), m); },
                   [&](const Command& m) {
                       if (scaling_.memory.take(life_, from, m, effects)) return;
                       if (Autoscaler::handles(m) && asked_.commands.admissible(m).ok())
                           return scaling_.autoscaler.take(from, m, effects);
                       if (std::holds_alternative<SavepointCommand>(m.body)
                           && asked_.commands.admissible(m).ok())
                           return asked_.savepoints.take(now, from, m, life_.stopping, effects);
                       life_.leaving = supervisor_.membersLeaving();
                       const std::size_t earlier = effects.list().size();
                       asked_.commands.take(now, from, m, effects);
                       updatePins(m, view_.assignment, earlier, scaling_.memory.blobs(), effects);
                   },
                   [&](const LocateReply& m) {
                       if (!from.starts_with("node/")) return asked_.commands.located(m, effects);
                       asked_.commands.tails().heard(now, from, m, effects);
                   },
                   [](const auto&) {},  // meant for other receivers
               },
               message);
}

void ControlCore::nodeHeard(Instant now, const NodeReport& report, Effects& effects)
{
    if (!nodes_.has(report.node)) return;
    if (report.failure && !options_.places.empty() && report.node != options_.homeNode)
        return nodeFailed(now, report, effects);
    if (!nodes_.heard(report, now)) return;
    snapshots_.heard(report);
    scaling_.autoscaler.heard(report);
    loads_.tracker().onNodeReport(report);
    if (report.failure) return effects.fail(report.failure->during(nameOf(report.node)));
    if (!life_.ready || life_.over) return;
    if (const auto back = nodes_.takeReturn(report, now))
        ownership_.nodeReturned(now, *back, effects);
    nodes_.noteUp(report, supervisor_.newestIncarnation(report.node));
    ownership_.reconcile(now, report, effects);
}

void ControlCore::nodeFailed(Instant now, const NodeReport& report, Effects& effects)
{
    const NodeId node = report.node;
    if (!life_.ready || life_.over || report.incarnation != supervisor_.newestIncarnation(node))
        return;
    Placement& placement = ownership_.placement();
    const bool first = placement.noteFailed(now, node);
    const bool wasDead = nodes_.of(node).restarting;
    if (first || !wasDead) {
        effects.say(EventSeverity::kError, EventCode::kNodeFailed,
                    nameOf(node) + " has failed and is considered down: "
                        + printable(report.failure->message));
    }
    // What fails again and again is not started as fast as it can.
    if (first || (wasDead && placement.takeTry(now, node))) effects.add(RestartNode{node});
    if (wasDead) return;
    nodes_.noteKilled(node, now);
    ownership_.nodeGone(now, node, RestoreCause::kNodeKilled, effects);
    ownership_.spread(now, effects);
}

void ControlCore::edgeHeard(Instant now, const EdgeReport& report, Effects& effects)
{
    const bool wasDrained = edge_.report().drained;
    if (!edge_.heard(report, effects)) return;
    if (report.failure) return effects.fail(checkpoints_.withInvalidated(*report.failure));
    if (!life_.ready) return;
    loads_.edgeHeard(now, report, effects);
    scaling_.memory.edgeHeard(now, report);
    asked_.savepoints.edgeHeard(effects);
    if (report.routeVersion < view_.assignment.version) ownership_.routes().send(now, effects);
    // The nodes have applied everything, although their reports do not show it yet.
    const bool ends = life_.stopping || (options_.untilEnd && report.source.end);
    if (ends && report.drained && !wasDrained && !ownership_.moving() && !restores_.any())
        requestLastCheckpoints(view_.assignment, effects);
}

void ControlCore::recovered(Instant now, const Recovered& recovered, Effects& effects)
{
    const ShardAssignment* owner = view_.owner(recovered.shard);
    if (owner == nullptr || owner->epoch != recovered.epoch) return;
    snapshots_.heard(recovered);
    if (options_.failover) options_.failover->noteRecovered(view_, recovered);
    std::optional<RecoverySnapshot> recovery = ownership_.recovered(now, recovered);
    if (!recovery) return;
    loads_.tracker().noteRestore(std::chrono::milliseconds(recovery->totalMs - recovery->replayMs));
    scaling_.autoscaler.heard(*recovery);
    effects.add(NoteRecovery{*std::move(recovery)});
}

void ControlCore::tick(Instant now, Nanos ran, const std::vector<NodePulse>& pulses,
                       Effects& effects)
{
    if (!life_.ready) {
        // A stop may get no further before the first shard map is committed, too.
        if (life_.stopping) ending_.watch(ran, pulses, effects);
        return;
    }
    watchNodes(now, ran, pulses, effects);
    ownership_.step(now, effects);
    ownership_.spread(now, effects);
    ownership_.routes().sendOwed(now, effects);
    asked_.drills.step(now, effects);
    asked_.commands.tails().tick(now, effects);
    // What follows looks at every shard. Plans do so just once, and few are open at a time: at a
    // slow pace, a large cluster would get through fewer of them than a small one.
    const std::uint64_t pace = slowPace(view_.assignment.shards.size());
    const bool due = ++ticks_.count % pace == 0;
    if (due) restores_.step(now, effects);
    if (due) reshards_.step(now, effects);
    const bool goesOn = !life_.stopping && ticks_.end == EndCore::Step::kGoOn;
    if (goesOn) scaling_.pool.tick(now, effects);
    if (!options_.places.empty()) plans_.budget.setMachines(nodes_.all().size());
    if (goesOn && plans_.core.any())
        plans_.core.step(now, std::chrono::microseconds(snapshots_.latency().p99), effects);
    if (!due) return;
    if (goesOn) {
        scaling_.ahead.tick(now);
        const auto asked = plans_.balancer.step(now, plans_.core.any(), effects);
        if (asked) asked_.commands.take(now, "planner", *asked, effects);
    }
    // The watch forecasts the recovery of every shard, only to warn.
    if (goesOn && (pace == 1 || ticks_.count % (10 * pace) == 0)) plans_.promise.step(now, effects);
    if (goesOn && options_.failover && ticks_.count % (10 * pace) == 0) {
        const RecoveryForecast forecast(view_, loads_.tracker(), ownership_);
        requestEarlyCheckpoints(now, {view_, loads_.tracker(), forecast.all(now)},
                                options_.failover->guard(), effects);
    }
    watchSink(now, effects);
    snapshots_.stages().tick(now, effects);
    checkpoints_.tick(now, effects);
    ownership_.routes().repeat(now, effects);
    if (life_.stopping) effects.send("edge", Stop{});
    ticks_.end = ending_.check(now, life_.stopping, effects);
    scaling_.autoscaler.tick(now, life_.stopping || ticks_.end != EndCore::Step::kGoOn, effects);
    const bool settled = ticks_.end == EndCore::Step::kSettled;
    scaling_.memory.tick(now, settled, effects);
    if (settled && !scaling_.memory.isSaved()) ticks_.end = EndCore::Step::kDrains;
    if (ticks_.end != EndCore::Step::kGoOn) effects.add(SetState{EngineState::kDraining});
    if (life_.stopping && ticks_.end != EndCore::Step::kSettled)
        ending_.watch(ran, pulses, effects);
}

void ControlCore::watchNodes(Instant now, Nanos ran, const std::vector<NodePulse>& pulses,
                             Effects& effects)
{
    Placement& placement = ownership_.placement();
    std::set<NodeId> known;  // to be gone: that was said
    for (const auto& [id, node] : nodes_.all())
        if (placement.isGone(id)) known.insert(id);
    for (const NodeId silent : nodes_.tick(now, ran, pulses)) {
        if (known.contains(silent)) {
            if (placement.takeTry(now, silent)) effects.add(RestartNode{silent});
            continue;
        }
        effects.say(EventSeverity::kError, EventCode::kNodeUnresponsive,
                    nameOf(silent) + " is not responding" + restartNote(placement));
        effects.add(RestartNode{silent});
        ownership_.nodeGone(now, silent, RestoreCause::kNodeSilent, effects);
    }
}

void ControlCore::nodeGone(Instant now, NodeId node, Effects& effects)
{
    if (!life_.ready || life_.over || nodes_.of(node).restarting) return;
    nodes_.noteKilled(node, now);
    effects.say(EventSeverity::kError, EventCode::kNodeExited,
                nameOf(node) + " has exited" + restartNote(ownership_.placement()));
    effects.add(RestartNode{node});
    ownership_.nodeGone(now, node, RestoreCause::kNodeKilled, effects);
}

void ControlCore::watchSink(Instant now, Effects& effects)
{
    const SinkMonitor::Effects sink = sink_.tick(now);
    if (sink.ask) effects.send("sink", SinkAsk{});
    if (!sink.news) return;
    if (sink.news->empty())
        return effects.say(EventSeverity::kInfo, EventCode::kSinkRecovered,
                           "the sink accepts rows again");
    effects.say(EventSeverity::kWarning, EventCode::kSinkProblem, *sink.news);
}

void ControlCore::appended(Instant now, const Ticket& ticket, const Outcome& outcome,
                           Effects& effects)
{
    const Result<LogIndex> index = outcome.status.ok() ? Result<LogIndex>(outcome.index)
                                                       : Result<LogIndex>(outcome.status.error());
    const Result<CheckpointInfo> listed = outcome.status.ok()
                                              ? Result<CheckpointInfo>(outcome.checkpoint)
                                              : Result<CheckpointInfo>(outcome.status.error());
    switch (ticket.part) {
        case ControlPart::kBegin:
            return began(now, outcome.status, effects);
        case ControlPart::kOwnership:
            return ownership_.committed(now, ticket.number, index, effects);
        case ControlPart::kListing:
            if (listed.ok()) loads_.tracker().noteCheckpoint(*listed);
            checkpoints_.listed(now, ticket.number, listed, effects);
            if (listed.ok()) reshards_.listed(now, listed->shard, effects);
            return;
        case ControlPart::kJudging:
            return checkpoints_.judged(now, ticket.number, outcome.status, effects);
        case ControlPart::kRestoreFence:
            return restores_.fenceRaised(now, ticket.number, outcome.status, effects);
        case ControlPart::kRestoreOwner:
            return restores_.committed(now, ticket.number, index, effects);
        case ControlPart::kRestoreListing:
            return restores_.listed(now, ticket.number, listed, effects);
        case ControlPart::kSavepoints:
            return asked_.savepoints.committed(ticket.number, outcome.status, effects);
        case ControlPart::kCommands:
            return asked_.commands.committed(now, ticket.number, index, effects);
        case ControlPart::kReshard:
            return reshards_.committed(now, ticket.number, outcome.status, effects);
        case ControlPart::kPool:
            return scaling_.pool.committed(outcome.status, effects);
        case ControlPart::kPlans:
            return plans_.core.committed(now, ticket.number, outcome.status, effects);
        case ControlPart::kBlobs:
            return scaling_.memory.blobs().written(ticket.number, outcome.status, effects);
        case ControlPart::kLetters:
            return quarantine_.written(ticket.number, outcome.status, effects);
    }
}

void ControlCore::stop(Effects& effects)
{
    if (life_.stopping) return;
    life_.stopping = true;
    effects.say(EventSeverity::kInfo, EventCode::kEngineStopping,
                "stopping: input is closed and every shard takes a final checkpoint");
    effects.add(SetState{EngineState::kDraining});
    effects.send("edge", Stop{});
}

void ControlCore::lost(ShardId shard, CheckpointId id, const std::string& text, Effects& effects)
{
    // An entry on its way into the log may be this very invalidation: the next look repeats it.
    if (!view_.pending.any(shard)) checkpoints_.invalidate(shard, id, text, effects);
}

void ControlCore::repaired(const std::vector<CheckpointInfo>& chain, Effects& effects)
{
    checkpoints_.reinstate(chain, effects);
}

}  // namespace foreshard
