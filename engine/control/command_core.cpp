#include "engine/control/command_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/base/overloaded.h"
#include "engine/control/view/command_reply.h"
#include "engine/common/model/addresses.h"
#include "engine/common/model/policy_text.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kLookUpMax = 11min;  // longer than `ctl` waits for any answer
constexpr Nanos kWatcherSilence = 5s;

std::string dryRun(const Command& command, const std::string& text)
{
    return command.dryRun ? "dry run: " + text : text;
}

Error stoppingError() { return errorOf(ErrorReason::kEngineStopping); }

// For the commands that ClusterDriver takes where they are possible.
Error needsRunning(const EngineLife& life, const std::string& what, const std::string& setup)
{
    if (life.stopping || life.over) return stoppingError();
    return {Errc::kInvalid,
            what + ": this needs a running " + setup + ": see the deployment guide"};
}

}  // namespace

void CommandCore::take(Instant now, const std::string& from, const Command& command,
                       Effects& effects)
{
    if (const Status status = admissible(command); !status.ok())
        return effects.send(from, refused(view_.assignment, command, status.error()));
    const auto answered = [&](const Result<std::string>& outcome) {
        answer(from, command, outcome, effects);
    };
    const auto needsCluster = [&](const std::string& what) {
        answered(needsRunning(life_, what, "cluster"));
    };
    std::visit(
        Overloaded{
            [&](const StatusCommand&) { effects.add(SendSnapshot{from}); },
            [&](const SubscribeCommand&) { subscribe(now, from, command, effects); },
            [&](const FollowCommand& m) { follow(now, from, command, m, effects); },
            [&](const HistoryCommand&) { readHistory(now, from, command, effects); },
            [&](const ResultsCommand&) { lookUp(now, from, command, "query", effects); },
            [&](const IntervalCommand& m) { interval(from, command, m, effects); },
            [&](const CheckpointCommand& m) { answered(checkpoint(command, m, effects)); },
            [&](const PolicyCommand& m) { policy(from, command, m, effects); },
            [&](const DrillCommand& m) {
                const Result<std::string> text = parts_.drills.take(now, command, m, effects);
                answered(text.ok() ? dryRun(command, *text) : text);
            },
            [&](const DecideCommand& m) { decide(now, from, command, m, effects); },
            [&](const TailCommand&) { tails_.take(now, from, command.id, view_.nodes, effects); },
            [&](const LocateCommand& m) { locate(now, from, command, m, effects); },
            [&](const RestoreCommand& m) {
                if (life_.stopping && view_.owner(m.shard) != nullptr)
                    return answered(stoppingError());
                parts_.restores.begin(now, from, command, m, effects);
            },
            [&](const StopCommand&) { answered(stop(command, effects)); },
            [&](const MemberCommand& m) { answered(member(command, m, effects)); },
            [&](const TransferLeaderCommand&) {
                answered(needsRunning(life_, "transfer leadership", "replicated control log"));
            },
            [&](const InviteMachineCommand&) { needsCluster("add a machine"); },
            [&](const RemoveMachineCommand&) { needsCluster("remove a machine"); },
            [&](const MovePartitionCommand&) {
                answered(needsRunning(life_, "move a partition", "cluster with --partitions"));
            },
            [&](const ClusterPlanCommand&) { needsCluster("move a partition"); },
            [&](const ManageJobCommand&) { needsCluster("manage the job"); },
            [&](const JobVersionsCommand&) { needsCluster("list the versions"); },
            [&](const MachineLogCommand&) { needsCluster("read a log"); },
            [&](const InvitationCommand&) { needsCluster("invite a client"); },
            [&](const TestAlertCommand&) {
                answered(Error{Errc::kInvalid, "a partition sends no alerts: remove --partition"});
            },
            [&](const SetAsideCommand&) {
                if (life_.stopping) return answered(stoppingError());
                if (!command.dryRun) effects.send("edge", Command{.body = command.body});
                answered(dryRun(command, "the failed rows are being set aside"));
            },
            [&](const BalanceCommand& m) { balance(from, command, m.mode, effects); },
            [&](const auto&) { plan(now, from, command, effects); },
        },
        command.body);
}

Status CommandCore::admissible(const Command& command) const
{
    if (onlyAsks(command)) return {};
    if (!life_.ready)
        return errorOf(ErrorReason::kEngineStarting);
    const LogIndex version = view_.assignment.version;
    if (command.expectVersion == 0 || command.expectVersion == version) return {};
    return errorOf(ErrorReason::kShardMapChanged, {version, command.expectVersion});
}

Status CommandCore::knownShard(ShardId shard) const
{
    if (view_.owner(shard) != nullptr) return {};
    return errorOf(ErrorReason::kNoSuchShard, {shard.value});
}

void CommandCore::answer(const std::string& to, const Command& command,
                         const Result<std::string>& outcome, Effects& effects) const
{
    effects.send(to, outcome.ok() ? accepted(view_.assignment, command, *outcome)
                                  : refused(view_.assignment, command, outcome.error()));
}

void CommandCore::plan(Instant now, const std::string& from, const Command& command,
                       Effects& effects)
{
    if (life_.stopping) return answer(from, command, stoppingError(), effects);
    const auto taken = parts_.plans.take(now, command, effects);
    FS_CHECK(taken);
    if (!taken->ok()) return answer(from, command, taken->error(), effects);
    const PlanCommands::Outcome& outcome = **taken;
    if (command.dryRun) {
        CommandReply reply = accepted(view_.assignment, command, dryRun(command, outcome.text));
        reply.forecast = outcome.forecast;
        if (outcome.entry) reply.steps = outcome.entry->steps;
        return effects.send(from, std::move(reply));
    }
    if (!outcome.entry) return answer(from, command, outcome.text, effects);
    propose({from, command, outcome.text, outcome.changed}, *outcome.entry, effects);
}

Result<std::string> CommandCore::checkpoint(const Command& command,
                                            const CheckpointCommand& checkpoint,
                                            Effects& effects) const
{
    FS_TRY_STATUS(knownShard(checkpoint.shard));
    const ShardAssignment& owner = *view_.owner(checkpoint.shard);
    if (!command.dryRun) {
        effects.send(nodeAddress(owner.node),
                     CheckpointNow{{checkpoint.shard, owner.epoch}, CheckpointReason::kCommand});
    }
    return dryRun(command,
                  nameOf(checkpoint.shard)
                      + ": checkpoint requested; an unchanged state is written at most once more");
}

void CommandCore::decide(Instant now, const std::string& from, const Command& command,
                         const DecideCommand& decide, Effects& effects)
{
    Result<CommandBody> plan = parts_.balancer.open(decide.proposal);
    if (!plan.ok()) return answer(from, command, plan.error(), effects);
    if (life_.stopping) return answer(from, command, stoppingError(), effects);
    if (!command.dryRun) parts_.balancer.answered(now, decide.accept, command.actor, effects);
    if (!decide.accept)
        return answer(from, command, dryRun(command, "the proposal is rejected"), effects);
    Command accepted = command;
    accepted.body = *std::move(plan);
    this->plan(now, from, accepted, effects);
}

void CommandCore::balance(const std::string& from, const Command& command, BalanceMode mode,
                          Effects& effects)
{
    const std::string text = std::string("planner: ") + nameOf(mode);
    if (command.dryRun) return answer(from, command, dryRun(command, text), effects);
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kBalance;
    entry.balance = mode;
    entry.reason = text;
    propose({from, command, text}, std::move(entry), effects);
}

Result<std::string> CommandCore::stop(const Command& command, Effects& effects) const
{
    if (!command.dryRun) effects.add(BeginStop{});
    return dryRun(command, "stopping after a final checkpoint of every shard");
}

void CommandCore::interval(const std::string& from, const Command& command,
                           const IntervalCommand& interval, Effects& effects)
{
    if (interval.intervalMs != 0 && !isInterval(interval.intervalMs)) {
        return answer(
            from, command,
            errorOf(ErrorReason::kIntervalOutOfRange, {interval.intervalMs}),
            effects);
    }
    if (const Status known = knownShard(interval.shard); !known.ok())
        return answer(from, command, known.error(), effects);
    const std::string text =
        nameOf(interval.shard) + ": interval "
        + (interval.intervalMs == 0 ? "automatic" : std::to_string(interval.intervalMs) + " ms");
    if (command.dryRun) return answer(from, command, dryRun(command, text), effects);
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kInterval;
    entry.reason = text;
    ShardAssignment shard;
    shard.shard = interval.shard;
    shard.intervalOverrideMs = interval.intervalMs;
    entry.shards = {shard};
    propose({from, command, text}, std::move(entry), effects);
}

Result<std::string> CommandCore::member(const Command& command, const MemberCommand& member,
                                        Effects& effects) const
{
    const std::string what =
        std::string(nameOf(member.change)) + " member " + std::to_string(member.member);
    if (life_.members == 1)
        return Error{Errc::kInvalid,
                     what + ": the control log has only one member: start the engine with "
                            "--members 3; for a cluster, see `foreshard cluster`"};
    if (member.member >= life_.members)
        return Error{Errc::kNotFound,
                     what + ": no such member: the members are 0 to "
                         + std::to_string(life_.members - 1)
                         + ": to add more, start the engine with a higher --members"};
    const std::uint32_t stay = ((1U << life_.members) - 1) & ~life_.leaving;
    if (member.change == MemberChange::kRemove && (stay & ~(1U << member.member)) == 0)
        return Error{Errc::kInvalid, what + ": this is the last member: add another one first"};
    if (life_.membersElsewhere && member.member == 0)
        return Error{Errc::kInvalid, what + ": this member runs in the engine's process, and "
                                            "the external members cannot take over control"};
    if (life_.membersElsewhere && member.change == MemberChange::kReplace)
        return Error{Errc::kInvalid,
                     what + ": this member is a separate process: remove it, start `foreshard "
                            "member` with another --data, then add it"};
    if (life_.stopping) return stoppingError();
    if (!command.dryRun) effects.add(ChangeMember{member});
    return command.dryRun ? dryRun(command, what) : what + ": started; `raft` shows the progress";
}

void CommandCore::policy(const std::string& from, const Command& command,
                         const PolicyCommand& policy, Effects& effects)
{
    const std::string text = "interval policy " + textOf(policy.policy);
    if (policy.policy.kind == PolicyKind::kFixed && !isInterval(policy.policy.fixedMs)) {
        return answer(from, command,
                      Error{Errc::kInvalid, text + ": out of range: use 10 to 600000 ms"}, effects);
    }
    if (command.dryRun) return answer(from, command, dryRun(command, text), effects);
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPolicy;
    entry.policy = policy.policy;
    entry.reason = text;
    propose({from, command, text}, std::move(entry), effects);
}

void CommandCore::propose(Asked asked, AssignmentEntry entry, Effects& effects)
{
    if (proposed_.size() >= kCommandsWaitingMax) {
        return answer(
            asked.from, asked.command,
            errorOf(ErrorReason::kTooManyChanges, {kCommandsWaitingMax}),
            effects);
    }
    entry.actor = asked.command.actor;
    const LogIndex expect = asked.command.expectVersion;
    const std::uint64_t number = nextTicket_++;
    proposed_[number] = std::move(asked);
    effects.add(ProposeAssignment{std::move(entry), expect, {ControlPart::kCommands, number}});
}

void CommandCore::committed(Instant now, std::uint64_t number, const Result<LogIndex>& index,
                            Effects& effects)
{
    const Asked asked = std::move(proposed_.extract(number).mapped());
    if (!index.ok()) return answer(asked.from, asked.command, index.error(), effects);
    const CommandBody& body = asked.command.body;
    if (const auto* mode = std::get_if<BalanceCommand>(&body)) parts_.balancer.set(mode->mode);
    const bool interval = std::holds_alternative<IntervalCommand>(body)
                          || std::holds_alternative<PolicyCommand>(body);
    effects.say(EventSeverity::kInfo,
                interval ? EventCode::kIntervalSet : EventCode::kAssignmentChanged,
                asked.done + ", committed at index " + std::to_string(*index));
    parts_.ownership.routes().send(now, effects);
    for (const ShardId shard : asked.changed)
        parts_.ownership.assignNow(now, shard, effects);
    CommandReply reply = accepted(view_.assignment, asked.command, asked.done);
    if (std::ranges::count(view_.assignment.plans, *index, &PlanRecord::index) > 0)
        reply.plan = *index;
    effects.send(asked.from, std::move(reply));
}

void CommandCore::subscribe(Instant now, const std::string& from, const Command& command,
                            Effects& effects)
{
    const bool fresh = !watchers_.contains(from);
    if (fresh && watchers_.size() >= kWatchersMax) {
        return answer(from, command,
                      errorOf(ErrorReason::kTooManyConsoles, {kWatchersMax}),
                      effects);
    }
    watchers_[from].heard = now;
    if (fresh) effects.add(SendSnapshot{from});
}

void CommandCore::follow(Instant now, const std::string& from, const Command& command,
                         const FollowCommand& follow, Effects& effects)
{
    subscribe(now, from, command, effects);
    const auto watcher = watchers_.find(from);
    if (watcher == watchers_.end()) return;
    watcher->second.follows = true;
    if (follow.has == 0) watcher->second.whole = true;
}

std::vector<CommandCore::Watcher> CommandCore::watchers(Instant now)
{
    std::erase_if(watchers_,
                  [now](const auto& one) { return now - one.second.heard > kWatcherSilence; });
    std::vector<Watcher> all;
    for (auto& [name, watching] : watchers_) {
        all.push_back({name, watching.whole});
        watching.whole = !watching.follows;
    }
    return all;
}

Result<std::uint64_t> CommandCore::beginLookUp(Instant now, const std::string& from,
                                               const Command& command)
{
    // Forgets look-ups whose answer was lost: whoever asked has given up by then.
    std::erase_if(lookUps_, [now](const auto& one) { return now - one.second.since > kLookUpMax; });
    if (lookUps_.size() >= kLookUpsMax) {
        return errorOf(ErrorReason::kTooManyLookups, {kLookUpsMax});
    }
    lookUps_[nextId_] = {from, command.id, now};
    return nextId_++;
}

void CommandCore::locate(Instant now, const std::string& from, const Command& command,
                         const LocateCommand& locate, Effects& effects)
{
    const Result<std::uint64_t> id = beginLookUp(now, from, command);
    if (!id.ok()) return answer(from, command, id.error(), effects);
    effects.send("query", LocateRequest{*id, "control", locate});
}

void CommandCore::readHistory(Instant now, const std::string& from, const Command& command,
                              Effects& effects)
{
    const Error off = errorOf(ErrorReason::kNoHistory);
    if (!life_.keepsHistory) return answer(from, command, off, effects);
    lookUp(now, from, command, "history", effects);
}

void CommandCore::lookUp(Instant now, const std::string& from, Command command, const char* reader,
                         Effects& effects)
{
    const Result<std::uint64_t> id = beginLookUp(now, from, command);
    if (!id.ok()) return answer(from, command, id.error(), effects);
    command.id = *id;
    effects.send(reader, std::move(command));
}

void CommandCore::located(const LocateReply& reply, Effects& effects)
{
    const auto asked = lookUps_.find(reply.id);
    if (asked == lookUps_.end()) return;
    CommandReply answer = reply.reply;
    answer.id = asked->second.id;
    answer.version = view_.assignment.version;
    effects.send(asked->second.peer, std::move(answer));
    lookUps_.erase(asked);
}

}  // namespace foreshard
