#include "engine/control/history_watch.h"

#include "engine/common/model/scaling/release_command.h"
#include "engine/common/base/overloaded.h"
#include "engine/control/plans/plan_commands.h"
#include "engine/common/model/status/interval_change.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/policy_text.h"

#include <cmath>

namespace foreshard {
namespace {

std::string placeOf(NodeId node)
{
    return node == kAnyNode ? "the least loaded node" : nameOf(node);
}

std::string planOf(LogIndex plan)
{
    return plan == 0 ? "the latest plan" : "plan " + std::to_string(plan);
}

std::string autoscaleText(const AutoscaleCommand& command)
{
    if (command.accept) return "autoscale accept";
    if (command.pausesClock) return "autoscale pause-clock";
    if (command.resumesClock) return "autoscale resume-clock";
    return std::string("autoscale ") + (command.setsMode ? nameOf(command.mode) : "settings");
}

std::string savepointText(const SavepointCommand& command)
{
    std::string text = std::string(nameOf(command.action)) + " savepoint";
    if (!command.name.empty()) text += " '" + printable(command.name) + "'";
    if (command.shard == kNoShard)
        return command.action == SavepointAction::kRestore ? "resume the sources"
                                                           : text + " of the whole job";
    return command.action == SavepointAction::kCreate ? text + " of " + nameOf(command.shard)
                                                      : text;
}

std::string expectText(const ExpectCommand& command)
{
    if (command.cancel != 0) return "cancel expectation " + std::to_string(command.cancel);
    return "expect " + plainDecimal(command.factor) + " times the load";
}

// Empty for every other command.
std::string membershipText(const CommandBody& body)
{
    constexpr std::size_t kNameBytesKept = 64;
    if (const auto* m = std::get_if<MemberCommand>(&body))
        return std::string(nameOf(m->change)) + " member " + std::to_string(m->member);
    if (const auto* m = std::get_if<TransferLeaderCommand>(&body))
        return "transfer leadership to member " + std::to_string(m->member);
    if (const auto* m = std::get_if<RemoveMachineCommand>(&body))
        return "remove machine " + printable(m->name.substr(0, kNameBytesKept));
    if (const auto* m = std::get_if<ClusterPlanCommand>(&body)) {
        if (!m->steps.empty() || m->partitions.size() != 1)
            return "a plan of " + std::to_string(m->steps.size() + m->partitions.size()) + " steps";
        const PartitionStep& step = m->partitions.front();
        return "move " + partitionName(step.partition) + " to " + nameOf(step.to);
    }
    if (const auto* m = std::get_if<MovePartitionCommand>(&body))
        return "move " + partitionName(m->partition) + (m->machine.empty() ? "" : " to ")
               + printable(m->machine.substr(0, kNameBytesKept));
    if (const auto* m = std::get_if<InvitationCommand>(&body))
        return (m->revoke ? "revoke the invitation of " : "invite ")
               + printable(m->name.substr(0, kNameBytesKept));
    if (const auto* m = std::get_if<SetAsideCommand>(&body))
        return "set aside the failed rows of "
               + (m->output.empty() ? "all outputs"
                                    : printable(m->output.substr(0, kNameBytesKept)));
    if (std::holds_alternative<TestAlertCommand>(body)) return "send a test alert";
    return std::holds_alternative<InviteMachineCommand>(body) ? "create a join token" : "";
}

constexpr std::size_t kMovesMax = 8192;  // more than can be under way: one per shard

std::string textOf(const CommandBody& body)
{
    return std::visit(
        Overloaded{[](const MoveCommand& m) {
                       if (isRelease(m)) return std::string("balance release");
                       std::string text = "move";
                       for (const ShardId shard : m.shards)
                           text += " " + nameOf(shard);
                       return text + " to node " + std::to_string(m.to.value);
                   },
                   [](const IntervalCommand& m) {
                       return "interval " + nameOf(m.shard) + " "
                              + (m.intervalMs == 0 ? "auto" : std::to_string(m.intervalMs) + " ms");
                   },
                   [](const StandbyCommand& m) {
                       return "standby " + nameOf(m.shard) + " " + nameOf(m.standby);
                   },
                   [](const CheckpointCommand& m) { return "checkpoint " + nameOf(m.shard); },
                   [](const PolicyCommand& m) { return "policy " + textOf(m.policy); },
                   [](const DrillCommand& m) {
                       DrillSnapshot drill;
                       drill.kind = m.kind;
                       drill.worker = m.worker;
                       drill.target = m.node.value;
                       const std::string text = describe(drill);  // "kill-node 2: under way"
                       return "drill " + text.substr(0, text.find(':'));
                   },
                   [](const DecideCommand& m) {
                       return std::string(m.accept ? "accept " : "reject ")
                              + (m.proposal == 0 ? "the open proposal"
                                                 : "proposal " + std::to_string(m.proposal));
                   },
                   [](const RestoreCommand& m) {
                       return "restore " + nameOf(m.shard) + " to checkpoint "
                              + std::to_string(m.checkpoint.value);
                   },
                   [](const AutoscaleCommand& m) { return autoscaleText(m); },
                   [](const ExpectCommand& m) { return expectText(m); },
                   [](const SavepointCommand& m) { return savepointText(m); },
                   [](const StopCommand&) { return std::string("stop"); },
                   [](const SplitCommand& m) {
                       return "split " + nameOf(m.shard) + ", with the new shard on "
                              + placeOf(m.to);
                   },
                   [](const MergeCommand& m) {
                       return "merge " + nameOf(m.ends) + " into " + nameOf(m.shard);
                   },
                   [](const IsolateCommand& m) {
                       return "isolate '" + printable(m.key) + "' on " + placeOf(m.to);
                   },
                   [](const DrainCommand& m) { return "drain " + nameOf(m.node); },
                   [](const CordonCommand& m) {
                       return (m.lift ? "uncordon " : "cordon ") + nameOf(m.node);
                   },
                   [](const RebalanceCommand&) { return std::string("rebalance"); },
                   [](const RescaleCommand& m) {
                       return "rescale to " + std::to_string(m.shards) + " shards";
                   },
                   [](const PlanCommand& m) {
                       if (m.steps.size() == 1) return std::string("a plan of one step");
                       return "a plan of " + std::to_string(m.steps.size()) + " steps";
                   },
                   [](const CancelCommand& m) { return "cancel " + planOf(m.plan); },
                   [](const UndoCommand& m) { return "undo " + planOf(m.plan); },
                   [&body](const auto&) { return membershipText(body); }},
        body);
}

}  // namespace

void HistoryWatch::decisions(const ShardTable<LoadTracker::ShardLoad>& loads, WallMillis now)
{
    if (!sink_) return;
    for (const auto& [id, load] : loads) {
        const Decision decided{load.interval.ms, load.loadClass};
        Decision& before = decisions_[id];
        if (decided == before) continue;
        note(eventOf(IntervalChange{now, id, decided.ms, before.ms, decided.loadClass,
                                    load.interval.reason, load.forecast, load.rate.load,
                                    load.tick.backlog, load.interval.code}));
        before = decided;
    }
}

void HistoryWatch::gain(const IntervalGain& gain, WallMillis now)
{
    if (!sink_ || !gain.isKnown() || std::abs(now - gainNotedMs_) < 60'000) return;
    const auto differs = [](double one, double other) { return std::abs(one - other) > other / 5; };
    if (!differs(gain.bytesPerSecond, gain_.bytesPerSecond)
        && !differs(gain.singleBytesPerSecond, gain_.singleBytesPerSecond))
        return;
    gain_ = gain;
    gainNotedMs_ = now;
    note(eventOf(gain, now));
}

void HistoryWatch::predictor(const PredictorStatus& status, WallMillis now)
{
    if (!sink_) return;
    const auto say = [&](EventCode code, std::string text) {
        HistoryEvent event;
        event.wallMs = now;
        event.kind = EventKind::kPredictor;
        event.code = code;
        event.text = std::move(text);
        note(std::move(event));
    };
    // The text contains an error ratio that changes with every tick.
    if (std::exchange(gateCode_, status.gateCode) != status.gateCode)
        say(EventCode::kForecasterChanged, "load estimates come from: " + status.gate
                                               + (gate_.empty() ? "" : ", previously " + gate_));
    gate_ = status.gate;
    // A model that has learnt, or learns anew, has another title.
    if (status.model != model_ && !model_.empty())
        say(EventCode::kModelChanged, "the model is " + status.model);
    model_ = status.model;
}

void HistoryWatch::command(const Command& command, WallMillis now)
{
    // A dry run changes nothing; a console asks for one every second while somebody drafts a plan.
    if (!sink_ || command.dryRun) return;
    HistoryEvent event;
    event.wallMs = now;
    event.kind = EventKind::kCommand;
    event.code = EventCode::kCommandReceived;
    event.actor = command.actor;
    event.text = textOf(command.body);
    if (event.text.empty()) return;
    if (command.expectVersion != 0)
        event.text += ", expecting version " + std::to_string(command.expectVersion);
    note(std::move(event));
}

void HistoryWatch::assignment(const AssignmentEntry& entry)
{
    if (!sink_) return;
    HistoryEvent event;
    event.wallMs = entry.wallMs;
    event.kind = EventKind::kAssignment;
    event.code = EventCode::kAssignmentCommitted;
    event.actor = entry.actor;
    event.text = "version " + std::to_string(entry.index) + ": " + entry.reason;
    if (entry.shards.size() == 1) {
        event.shard = entry.shards.front().shard;
        event.node = entry.shards.front().node;
    }
    event.detail = "{\"index\":" + std::to_string(entry.index)
                   + ",\"term\":" + std::to_string(entry.term)
                   + ",\"kind\":" + std::to_string(static_cast<int>(entry.kind)) + ",\"shards\":[";
    const char* comma = "";
    for (const ShardAssignment& shard : entry.shards) {
        event.detail += std::exchange(comma, ",") + ("{\"id\":" + std::to_string(shard.shard.value))
                        + ",\"node\":" + std::to_string(shard.node.value)
                        + ",\"epoch\":" + std::to_string(shard.epoch.value)
                        + ",\"interval_ms\":" + std::to_string(shard.intervalOverrideMs) + "}";
    }
    event.detail += "]}";
    note(std::move(event));
}

void HistoryWatch::move(const MoveSnapshot& move)
{
    if (!sink_) return;
    const std::pair key{move.plan, move.shard};
    const auto [phase, begins] = phases_.try_emplace(key, move.phase);
    if (!begins && phase->second == move.phase) return;
    phase->second = move.phase;
    note(move);
    // A forgotten move that is over is noted once more, and then never again.
    if (phases_.size() > kMovesMax) phases_.erase(phases_.begin());
}

}  // namespace foreshard
