// `foreshard ctl`: asks and tells a running engine.
#include "app/cli/commands.h"
#include "app/cli/command_tree.h"
#include "engine/common/model/scaling/release_command.h"
#include "app/cli/ctl/ctl_drill.h"
#include "app/cli/ctl/ctl_on_call.h"
#include "app/cli/moment.h"
#include "app/cli/ctl/reply_output.h"
#include "app/cli/run/run_settings.h"
#include "engine/server/host/load_transfer.h"
#include "engine/server/host/run_options.h"
#include "engine/server/report/period_report.h"
#include "engine/server/report/plan_report.h"
#include "engine/server/report/report_json.h"
#include "app/settings/add_option.h"
#include "engine/storage/history/period_codec.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/policy_text.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard {
namespace {

int show(const CtlFlags& flags, const std::string& part)
{
    Result<Message> answer = ask(flags, StatusCommand{});
    if (!answer.ok()) return reportError(answer.error());
    auto* snapshot = std::get_if<ClusterSnapshot>(&*answer);
    if (snapshot == nullptr) return 1;
    saySkew(*snapshot);
    if (!flags.json && onTerminal()) makePrintable(*snapshot);
    if (part.empty()) return printOut(flags.json ? statusJson(*snapshot) : statusText(*snapshot));
    return printOut(flags.json ? statusPartJson(*snapshot, part) : statusPartText(*snapshot, part));
}

int tell(const CtlFlags& flags, CommandBody body)
{
    const Result<Message> answer = ask(flags, std::move(body));
    if (!answer.ok()) return reportError(answer.error());
    const auto* reply = std::get_if<CommandReply>(&*answer);
    if (reply == nullptr) return 1;
    int printed = 0;
    if (flags.json) {
        printed = printOut(replyJson(*reply));
    } else if (!reply->joinToken.empty()) {
        printed = printOut(shown(reply->joinToken) + "\n");
    } else if (reply->ok) {
        printed = printOut(shown(reply->message) + "\n" + hitLines(*reply) + tailLines(reply->tail)
                           + forecastLines(reply->forecast));
    }
    return reply->ok ? printed : reportError(reply->error());
}

int setInterval(const CtlFlags& flags)
{
    IntervalCommand interval{ShardId{flags.shard}, 0};
    if (flags.word != "auto") {
        const Result<IntervalPolicySetting> fixed = parsePolicy("fixed:" + flags.word);
        if (!fixed.ok()) {
            return reportError(
                Error{Errc::kInvalid,
                      "interval " + flags.word
                          + ": invalid interval: use 10 to 600000 (milliseconds), or auto"});
        }
        interval.intervalMs = fixed->fixedMs;
    }
    return tell(flags, interval);
}

int setPolicy(const CtlFlags& flags)
{
    const Result<IntervalPolicySetting> policy = parsePolicy(flags.word, "policy");
    return policy.ok() ? tell(flags, PolicyCommand{*policy}) : reportError(policy.error());
}

int setStandby(const CtlFlags& flags)
{
    const std::optional<StandbyWish> wish = named<StandbyWish>(flags.word);
    if (wish) return tell(flags, StandbyCommand{ShardId{flags.shard}, *wish});
    return reportError(
        Error{Errc::kInvalid, "standby " + flags.word + ": invalid value: use on, off or auto"});
}

int setBalance(const CtlFlags& flags)
{
    const std::optional<BalanceMode> mode = named<BalanceMode>(flags.word);
    if (mode) return tell(flags, BalanceCommand{*mode});
    if (flags.word == "release") return tell(flags, releaseCommand());
    return reportError({Errc::kInvalid, "balance " + flags.word + ": use off, propose or auto"});
}

int setAutoscale(const CtlFlags& flags)
{
    const Result<AutoscaleCommand> command = autoscaleCommand(flags.autoscale);
    return command.ok() ? tell(flags, *command) : reportError(command.error());
}

int expectLoad(const CtlFlags& flags)
{
    // A usage error is reported before the engine is asked for its clock.
    Result<ExpectCommand> command = expectCommand(flags.expect, kDayMs);
    if (command.ok() && command->atMs != 0) {
        const Result<Message> answer = ask(flags, StatusCommand{});
        if (!answer.ok()) return reportError(answer.error());
        if (const auto* snapshot = std::get_if<ClusterSnapshot>(&*answer))
            command = expectCommand(flags.expect, snapshot->capacity.nowMs);
    }
    return command.ok() ? tell(flags, *command) : reportError(command.error());
}

using Flags = std::shared_ptr<CtlFlags>;

void addShows(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    ctl.add_subcommand("status", "show an overview of the engine")
        ->callback([flags, &exitCode] { exitCode = show(*flags, ""); });
    ctl.add_subcommand("events", "list events since control started; `history` has earlier ones")
        ->callback([flags, &exitCode] { exitCode = show(*flags, "events"); });
    for (const char* part : {"shards", "nodes", "raft", "checkpoints", "plans", "proposals",
                             "drills", "operators", "stages", "partitions", "jobs"}) {
        ctl.add_subcommand(part, part == std::string("raft")
                                     ? "show the control log and its members"
                                     : std::string("list the ") + part)
            ->callback([flags, part, &exitCode] { exitCode = show(*flags, part); });
    }
}

void addPlans(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand(
        "drain", "move all shards off a node, and cordon it until `cordon --lift`");
    command->add_option("node", flags->node)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, DrainCommand{NodeId{flags->node}}); });
    command =
        ctl.add_subcommand("cordon", "stop placing shards on a node, except by explicit moves");
    command->add_option("node", flags->node)->required();
    command->add_flag("--lift", flags->lift, "uncordon the node");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, CordonCommand{NodeId{flags->node}, flags->lift});
    });
    ctl.add_subcommand("rebalance", "move shards to even out the nodes' load")
        ->callback([flags, &exitCode] { exitCode = tell(*flags, RebalanceCommand{}); });
    command = ctl.add_subcommand("reshard", "split or merge shards to reach this number");
    command->add_option("shards", flags->count)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, RescaleCommand{flags->count}); });
    command = ctl.add_subcommand("cancel", "cancel the remaining steps of a plan");
    command->add_option("plan", flags->plan, "plan number from `plans` (the latest)");
    CLI::Option* shard =
        command->add_option("--shard", flags->shard, "cancel the move of this shard");
    command->callback([flags, shard, &exitCode] {
        const ShardId of = shard->count() > 0 ? ShardId{flags->shard} : kNoShard;
        exitCode = tell(*flags, CancelCommand{flags->plan, of});
    });
    command = ctl.add_subcommand("member", "add, remove or replace a member of the control log");
    command->add_option("change", flags->word, "add, remove or replace")
        ->required()
        ->check(CLI::IsMember({"add", "remove", "replace"}));
    command->add_option("number", flags->count)->required();
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, MemberCommand{*named<MemberChange>(flags->word), flags->count});
    });
}

void addMachines(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand("transfer-leader", "make another member the leader");
    command->add_option("member", flags->count, "member number from `raft`")->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, TransferLeaderCommand{flags->count}); });
    ctl.add_subcommand("join-token", "print a token with which machines can join as nodes")
        ->callback([flags, &exitCode] { exitCode = tell(*flags, InviteMachineCommand{}); });
    command = ctl.add_subcommand("remove-machine", "drain a machine and remove it permanently");
    addOption(*command, "name NAME", flags->word, "name of the machine")->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, RemoveMachineCommand{flags->word}); });
    command = ctl.add_subcommand("move-partition", "move a partition to another machine");
    command->add_option("number", flags->count, "number from `partitions`")->required();
    addOption(*command, "machine NAME", flags->word, "name of the machine (the least loaded)");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, MovePartitionCommand{flags->count, flags->word});
    });
}

Result<std::string> samplesText(const CtlFlags& flags)
{
    FS_TRY(const auto since, parseMoment("--since", flags.word.empty() ? "1h" : flags.word));
    const WallRange range{since, INT64_MAX};
    FS_TRY(const Message answer, ask(flags, HistoryCommand{range.fromMs, range.toMs, 120}));
    const auto& reply = std::get<CommandReply>(answer);
    if (!reply.ok) return reply.error();
    FS_TRY(const HistoryPeriod period, decodePeriod(reply.history));
    return flags.json ? periodJson(period, range) : periodText(period, range);
}

void addLoadHistory(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    const EngineRequest request = [flags](CommandBody body) {
        return ask(*flags, std::move(body));
    };
    CLI::App* samples = ctl.add_subcommand("samples", "list past throughput, lag and outages");
    addOption(*samples, "--since TIME", flags->word, "start of the period, such as 7d (1h)");
    samples->callback([flags, &exitCode] {
        const Result<std::string> text = samplesText(*flags);
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
    CLI::App* history =
        ctl.add_subcommand("load-history", "import or export the load of the last five weeks");
    history->require_subcommand(1);
    history->add_subcommand("export", "print the load of each minute as CSV, in nodes")
        ->callback([flags, request, &exitCode] {
            const Result<std::string> text = exportLoadHistory(request, flags->json);
            exitCode = text.ok() ? printOut(*text) : reportError(text.error());
        });
    const auto trace = std::make_shared<LoadImport>();
    CLI::App* command = history->add_subcommand("import", "seed the history from a recorded trace");
    addOption(*command, "file FILE", trace->file, "CSV file with a header")->required();
    addOption(*command, "--column NAME", trace->column, "column with the load (the last one)");
    addOption(*command, "--step DURATION", trace->step, "time between rows (from their times)");
    addOption(*command, "--unit records|nodes", trace->unit,
              "unit of the values (records per step; nodes in an exported file)")
        ->check(CLI::IsMember({"records", "nodes"}));
    addOption(*command, "--scale FACTOR", trace->scale, "multiply the values by this factor");
    command->callback([flags, trace, request, &exitCode] {
        trace->dryRun = flags->dryRun;
        const Result<CommandReply> reply = importLoadHistory(request, *trace);
        exitCode = reply.ok() ? printOut(flags->json ? replyJson(*reply) : reply->message + "\n")
                              : reportError(reply.error());
    });
}

void addSavepoints(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    ctl.add_subcommand("savepoints", "list the savepoints and the disk space that they keep")
        ->callback([flags, &exitCode] { exitCode = show(*flags, "savepoints"); });
    CLI::App* group =
        ctl.add_subcommand("savepoint", "create, rewind to or release a shard savepoint");
    group->require_subcommand(1);
    const auto add = [&](SavepointAction action, CLI::App* command) {
        return command->callback([flags, action, &exitCode] {
            exitCode = tell(*flags, SavepointCommand{action, flags->word, ShardId{flags->shard},
                                                     CheckpointId{flags->checkpoint}});
        });
    };
    CLI::App* create = add(
        SavepointAction::kCreate,
        group->add_subcommand("create", "keep a shard's checkpoint until released"));
    create->add_option("shard", flags->shard)->required();
    addOption(*create, "name NAME", flags->word, "name of the savepoint (savepoint-N)");
    create->add_option("--checkpoint", flags->checkpoint, "checkpoint id (the newest)");
    CLI::App* const rewind = group->add_subcommand("rewind", "replay a shard from its savepoint");
    CLI::App* const release = group->add_subcommand("release", "stop keeping a savepoint");
    for (CLI::App* command :
         {add(SavepointAction::kRestore, rewind), add(SavepointAction::kRelease, release)})
        addOption(*command, "name NAME", flags->word, "name from `savepoints`")->required();
}

void addIsolate(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand("isolate", "give a key's slot a shard of its own");
    command->add_option("key", flags->locate.key)->required();
    command->add_option("node", flags->node, "node for the new shard (the least loaded)");
    command
        ->add_option("--over", flags->other,
                     "spread the key's records round-robin over this many shards, for a key that "
                     "overloads a node; `results` combines the parts")
        ->check(CLI::Range(1U, 64U));
    addOption(*command, "--stage N", flags->count, "stage of a SQL job in which the key is hot");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, IsolateCommand{flags->locate.key, NodeId{flags->node},
                                               std::max(1U, flags->other), flags->count});
    });
}

void addDecisions(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    for (const bool accept : {true, false}) {
        CLI::App* command = ctl.add_subcommand(
            accept ? "accept" : "reject",
            accept ? "apply the planner's proposal" : "reject the planner's proposal");
        command->add_option("proposal", flags->plan,
                            "proposal number from `proposals` (the open one)");
        command->callback([flags, accept, &exitCode] {
            exitCode = tell(*flags, DecideCommand{flags->plan, accept});
        });
    }
}

void addAutoscaling(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    ctl.add_subcommand("capacity", "show the wanted nodes, the load forecast and recent scaling")
        ->callback([flags, &exitCode] { exitCode = show(*flags, "capacity"); });
    CLI::App* command = ctl.add_subcommand(
        "autoscale", "change the autoscaling settings, or accept the proposed node count");
    addOption(*command, "mode off|propose|auto|accept", flags->autoscale.mode);
    addOption(*command, "--nodes MIN..MAX", flags->autoscale.nodes, "limits of the node count");
    addWaitTargetOptions(*command, flags->autoscale);
    command->callback([flags, &exitCode] { exitCode = setAutoscale(*flags); });
    command = ctl.add_subcommand("expect", "declare higher load, so that nodes are ready for it");
    addOption(*command, "factor FACTOR", flags->expect.factor, "multiple of the load, such as 3x");
    addOption(*command, "--at TIME", flags->expect.at, "start: 20:00 (UTC), or a date and time");
    addOption(*command, "--in DURATION", flags->expect.in, "start after this time, such as 30m");
    addOption(*command, "--for DURATION", flags->expect.duration, "length, such as 1h");
    command->add_option("--cancel", flags->expect.cancel, "cancel this expectation");
    command->callback([flags, &exitCode] { exitCode = expectLoad(*flags); });
}

void addRewind(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* const command = ctl.add_subcommand(
        "rewind", "replay a shard from a checkpoint retained by --keep-checkpoints");
    command->add_option("shard", flags->shard)->required();
    command
        ->add_option("checkpoint", flags->checkpoint,
                     "checkpoint id; for an unknown id, the error lists the available ones")
        ->required();
    command->callback([flags, &exitCode] {
        exitCode =
            tell(*flags, RestoreCommand{ShardId{flags->shard}, CheckpointId{flags->checkpoint}});
    });
}

void addChanges(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand("move", "move shards to a node");
    command->add_option("shard", flags->shards, "one or more shards, followed by the node")
        ->required()
        ->expected(2, CLI::detail::expected_max_vector_size);
    command->callback([flags, &exitCode] {
        MoveCommand move{{}, NodeId{flags->shards.back()}};
        flags->shards.pop_back();
        for (const std::uint32_t shard : flags->shards)
            move.shards.push_back(ShardId{shard});
        exitCode = tell(*flags, std::move(move));
    });
    command = ctl.add_subcommand("split", "move half of a shard's load to a new shard");
    command->add_option("shard", flags->shard)->required();
    command->add_option("node", flags->node, "node for the new shard (the least loaded)");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, SplitCommand{ShardId{flags->shard}, NodeId{flags->node}});
    });
    command = ctl.add_subcommand("merge", "merge another shard into a shard");
    command->add_option("shard", flags->shard)->required();
    command->add_option("other", flags->other, "the shard to merge and remove")->required();
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, MergeCommand{ShardId{flags->shard}, ShardId{flags->other}});
    });
    addIsolate(ctl, flags, exitCode);
    addPlans(ctl, flags, exitCode);
    command = ctl.add_subcommand("undo", "revert a plan: its moves, splits and merges");
    command->add_option("plan", flags->plan, "plan number from `plans` (the latest)");
    command->callback([flags, &exitCode] { exitCode = tell(*flags, UndoCommand{flags->plan}); });
    command = ctl.add_subcommand("interval",
                                 "set a shard's checkpoint interval in milliseconds, or auto");
    command->add_option("shard", flags->shard)->required();
    addOption(*command, "ms MS|auto", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setInterval(*flags); });
    command = ctl.add_subcommand("standby",
                                 "keep a live copy of a shard on a second node for fast failover: "
                                 "on, off, or auto (follows `run --standby`)");
    command->add_option("shard", flags->shard)->required();
    addOption(*command, "wish on|off|auto", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setStandby(*flags); });
    addRewind(ctl, flags, exitCode);
    command = ctl.add_subcommand("checkpoint", "checkpoint a shard now");
    command->add_option("shard", flags->shard)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, CheckpointCommand{ShardId{flags->shard}}); });
    command = ctl.add_subcommand(
        "policy", "set the interval policy, such as target:5s or promise:1s,10%,64MB");
    addOption(*command, "name target:TIME|promise|promise:LIMITS|classes|fixed:MS", flags->word)
        ->required();
    command->callback([flags, &exitCode] { exitCode = setPolicy(*flags); });
    command = ctl.add_subcommand(
        "balance", "set what the planner does about an overloaded node, or release manual moves");
    addOption(*command, "mode off|propose|auto|release", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setBalance(*flags); });
    addDecisions(ctl, flags, exitCode);
    addDrill(ctl, flags, exitCode);
    ctl.add_subcommand("stop", "checkpoint all shards and stop the engine")
        ->callback([flags, &exitCode] { exitCode = tell(*flags, StopCommand{}); });
}

}  // namespace

void addCtlCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<CtlFlags>();
    CLI::App* ctl = app.add_subcommand(
        "ctl", "inspect and tune a running job: shards, checkpoints, versions and logs");
    ctl->require_subcommand(1);
    ctl->fallthrough();
    addOrigin(*ctl, flags->origin);
    ctl->add_flag("--json", flags->json, "print one JSON document");
    ctl->add_flag("--dry-run", flags->dryRun, "show what would happen without changing anything");
    ctl->add_option("--expect-version", flags->expectVersion,
                    "refuse unless the shard map is at this version");
    addOption(*ctl, "--partition N", flags->partition, "address the engine of this partition");
    CLI::Option* const job = addJobOption(*ctl, flags->job,
                                       "address this job, or that of this view or sink");
    addShows(*ctl, flags, exitCode);
    addChanges(*ctl, flags, exitCode);
    addAutoscaling(*ctl, flags, exitCode);
    addMachines(*ctl, flags, exitCode);
    addSavepoints(*ctl, flags, exitCode);
    addLoadHistory(*ctl, flags, exitCode);
    const CtlConnection connection{flags->origin, flags->json, flags->dryRun, flags->job};
    const auto all = [ctl] { return ctl->get_subcommands([](const CLI::App*) { return true; }); };
    addCtlJobCommands(*ctl, connection, exitCode);
    addCtlDiagnosisCommands(*ctl, connection, exitCode);
    const std::size_t forAnyJob = all().size();
    addCtlOnCallCommands(*ctl, connection, exitCode);
    for (std::size_t i = forAnyJob; i < all().size(); ++i)
        all()[i]->excludes(job);
    ctl->add_subcommand("tail", "show recent input records and output rows")
        ->callback([flags, &exitCode] { exitCode = tell(*flags, TailCommand{}); });
    CLI::App* command = ctl->add_subcommand("locate", "find a record or a key");
    CLI::Option* offset =
        addOption(*command, "--offset OFFSET", flags->locate.offset, "record at this offset");
    CLI::Option* key = addOption(*command, "--key K", flags->locate.key, "records of this key");
    offset->excludes(key);
    command->callback([flags, offset, key, &exitCode] {
        if (offset->count() + key->count() == 0) {
            exitCode = reportError(Error{
                Errc::kInvalid, "locate: nothing to search for: specify --offset N or --key K"});
            return;
        }
        flags->locate.byKey = key->count() > 0;
        exitCode = tell(*flags, flags->locate);
    });
}

}  // namespace foreshard
