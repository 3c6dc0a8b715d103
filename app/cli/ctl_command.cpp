// `foreshard ctl`: asks and tells a running engine.
#include "app/cli/add_option.h"
#include "app/cli/commands.h"
#include "app/cli/ctl_client.h"
#include "app/cli/reply_output.h"
#include "app/host/run_options.h"
#include "app/report/plan_report.h"
#include "app/report/report_json.h"
#include "engine/model/policy_text.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

namespace foreshard {
namespace {

struct CtlFlags {
    std::string endpoint;
    WireSecurity security;
    bool json = false;
    bool dryRun = false;
    LogIndex expectVersion = 0;
    // Of the subcommands; each uses its own.
    std::uint32_t shard = 0;
    std::uint32_t other = 0;
    LogIndex plan = 0;
    std::uint32_t node = UINT32_MAX;
    bool nodeGiven = false;
    std::uint32_t count = 0;
    std::vector<std::uint32_t> shards;
    bool lift = false;
    std::uint64_t checkpoint = 0;
    std::string word;
    std::string fault = "constant";
    bool faultGiven = false;
    bool noWait = false;
    LocateCommand locate;
};

Result<Message> ask(const CtlFlags& flags, CommandBody body)
{
    Command command;
    command.id = 1;
    command.dryRun = flags.dryRun;
    command.expectVersion = flags.expectVersion;
    command.actor = "ctl";
    command.body = std::move(body);
    return askEngine(flags.endpoint, flags.security, command);
}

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
    } else if (reply->ok) {
        printed = printOut(shown(reply->message) + "\n" + hitLines(*reply)
                           + forecastLines(reply->forecast));
    }
    return reply->ok ? printed : reportError(Error{reply->code, reply->message});
}

int setInterval(const CtlFlags& flags)
{
    IntervalCommand interval{ShardId{flags.shard}, 0};
    if (flags.word != "auto") {
        const Result<IntervalPolicySetting> fixed = parsePolicy("fixed:" + flags.word);
        if (!fixed.ok()) {
            return reportError(
                Error{Errc::kInvalid, "interval " + flags.word
                                          + ": this is no interval: give 10 to 600000 "
                                            "(milliseconds), or auto"});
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
    return reportError(Error{Errc::kInvalid, "standby " + flags.word + ": give on, off or auto"});
}

int setBalance(const CtlFlags& flags)
{
    const std::optional<BalanceMode> mode = named<BalanceMode>(flags.word);
    if (mode) return tell(flags, BalanceCommand{*mode});
    return reportError(
        Error{Errc::kInvalid, "balance " + flags.word + ": give off, propose or auto"});
}

// Whose drills an engine lists, and the newest of them.
struct DrillsBefore {
    std::string data;
    std::uint64_t newest = 0;
};

std::optional<ClusterSnapshot> askStatus(const CtlFlags& flags)
{
    Result<Message> answer = ask(flags, StatusCommand{});
    auto* snapshot = answer.ok() ? std::get_if<ClusterSnapshot>(&*answer) : nullptr;
    return snapshot == nullptr ? std::nullopt : std::optional(std::move(*snapshot));
}

// The card of the drill once it is over; nothing when that takes too long, or the engine ends.
std::optional<DrillSnapshot> followDrill(const CtlFlags& flags, const DrillCommand& drill,
                                         const DrillsBefore& before)
{
    constexpr auto kPatience = std::chrono::seconds(90);
    constexpr auto kAgain = std::chrono::milliseconds(100);
    const auto until = std::chrono::steady_clock::now() + kPatience;
    const bool ofLeader =
        drill.kind == DrillKind::kKillLeader || drill.kind == DrillKind::kPartitionLeader;
    // While another member of the control log is elected nobody may answer.
    for (int left = ofLeader ? 3 : 1; left > 0 && std::chrono::steady_clock::now() < until;) {
        const std::optional<ClusterSnapshot> now = askStatus(flags);
        if (!now) {
            --left;
            continue;
        }
        if (now->dataDirectory != before.data) break;  // another engine
        for (const DrillSnapshot& one : now->drills) {
            const bool its =
                one.id > before.newest && one.kind == drill.kind && one.target == drill.node.value;
            if (its && one.over) return one;
        }
        std::this_thread::sleep_for(kAgain);
    }
    return std::nullopt;
}

int runDrill(const CtlFlags& flags, const DrillCommand& drill)
{
    DrillsBefore before;
    if (const auto now = askStatus(flags)) {
        before.data = now->dataDirectory;
        if (!now->drills.empty()) before.newest = now->drills.back().id;
    }
    const Result<Message> answer = ask(flags, drill);
    if (!answer.ok()) return reportError(answer.error());
    const auto* reply = std::get_if<CommandReply>(&*answer);
    if (reply == nullptr) return 1;
    const bool follows = reply->ok && !flags.dryRun && !flags.noWait;
    if (reply->ok && !flags.json) {
        if (const int printed = printOut(shown(reply->message) + "\n"); printed != 0)
            return printed;
    }
    const std::optional<DrillSnapshot> card =
        follows ? followDrill(flags, drill, before) : std::nullopt;
    if (flags.json) {
        static_cast<void>(printOut(replyJson(*reply, card ? &*card : nullptr)));
    } else if (card) {
        static_cast<void>(printOut(describe(*card) + "\n"));
    }
    if (!reply->ok) return reportError(Error{reply->code, reply->message});
    if (!follows || card) return 0;
    return reportError(
        Error{Errc::kTimeout, "drill " + flags.word
                                  + ": its end was not seen: the engine has ended, or needs "
                                    "longer: look at `drills`"});
}

std::string drillNames(const std::string& between)
{
    std::string names;
    for (const auto name : kNames<DrillKind>)
        names += (names.empty() ? "" : between) + std::string(name);
    return names;
}

int drill(const CtlFlags& flags)
{
    const std::optional<DrillKind> kind = named<DrillKind>(flags.word);
    const bool needsNumber = kind && *kind != DrillKind::kKillLeader
                             && *kind != DrillKind::kPartitionLeader
                             && *kind != DrillKind::kBreakModel;
    if (needsNumber && !flags.nodeGiven) {
        return reportError(Error{Errc::kInvalid, "drill " + flags.word
                                                     + ": which one is not said: give its number "
                                                       "behind the name"});
    }
    if (kind && !needsNumber && flags.nodeGiven)
        return reportError(
            Error{Errc::kInvalid, "drill " + flags.word + ": it takes no number: leave it out"});
    if (kind && *kind != DrillKind::kBreakModel && flags.faultGiven)
        return reportError(Error{Errc::kInvalid, "--fault is of drill break-model: leave it out"});
    if (kind) {
        const std::optional<ModelFault> fault = named<ModelFault>(flags.fault);
        return runDrill(flags, {*kind, NodeId{flags.nodeGiven ? flags.node : 0},
                                fault.value_or(ModelFault::kConstant)});
    }
    CommandReply refused;
    refused.ok = false;
    refused.code = Errc::kNotFound;
    refused.message =
        "drill " + flags.word + ": there is none of this name: give one of " + drillNames(", ");
    if (flags.json) static_cast<void>(printOut(replyJson(refused)));
    return reportError(Error{refused.code, refused.message});
}

using Flags = std::shared_ptr<CtlFlags>;

void addShows(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    ctl.add_subcommand("status", "everything at a glance")->callback([flags, &exitCode] {
        exitCode = show(*flags, "");
    });
    ctl.add_subcommand("events", "what control has told since it began; `history` has the rest")
        ->callback([flags, &exitCode] { exitCode = show(*flags, "events"); });
    for (const char* part :
         {"shards", "nodes", "raft", "checkpoints", "plans", "proposals", "drills", "operators"}) {
        ctl.add_subcommand(part, std::string("the ") + part)->callback([flags, part, &exitCode] {
            exitCode = show(*flags, part);
        });
    }
}

void addPlans(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand(
        "drain", "move all shards of a node to the others; it gets none until `cordon --lift`");
    command->add_option("node", flags->node)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, DrainCommand{NodeId{flags->node}}); });
    command = ctl.add_subcommand("cordon", "give a node no shard that is not named for it");
    command->add_option("node", flags->node)->required();
    command->add_flag("--lift", flags->lift, "it may get shards again");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, CordonCommand{NodeId{flags->node}, flags->lift});
    });
    ctl.add_subcommand("rebalance", "move shards until the nodes have about as much to do")
        ->callback([flags, &exitCode] { exitCode = tell(*flags, RebalanceCommand{}); });
    command = ctl.add_subcommand("rescale", "split or merge until there are so many shards");
    command->add_option("shards", flags->count)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, RescaleCommand{flags->count}); });
    command = ctl.add_subcommand("cancel", "end a plan where it is");
    command->add_option("plan", flags->plan, "its number in `plans`; otherwise the newest");
    CLI::Option* shard = command->add_option("--shard", flags->shard, "the move of this shard");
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

void addIsolate(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand("isolate", "give a key's slot a shard of its own");
    command->add_option("key", flags->locate.key)->required();
    command->add_option("node", flags->node, "where that shard lives (the idlest node)");
    command
        ->add_option("--over", flags->other,
                     "so many shards that get the key's records in turn, for a key that is more "
                     "than a node can do; results put their parts together")
        ->check(CLI::Range(1U, 64U));
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, IsolateCommand{flags->locate.key, NodeId{flags->node},
                                               std::max(1U, flags->other)});
    });
}

void addDrill(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand(
        "drill",
        "a fault on purpose, and how the cluster comes through it: kill-node NODE, freeze-node "
        "NODE, delay-box NODE, lose-checkpoint SHARD, break-model, kill-leader, partition-leader, "
        "slow-disk MEMBER");
    addOption(*command, "name " + drillNames("|"), flags->word)->required();
    CLI::Option* which = command->add_option("number", flags->node, "of the node, shard or member");
    CLI::Option* fault = command
                             ->add_option("--fault", flags->fault,
                                          "of break-model: constant, senseless, tenfold, stale")
                             ->check(CLI::IsMember({"constant", "senseless", "tenfold", "stale"}));
    command->add_flag("--no-wait", flags->noWait, "do not wait for its end");
    command->callback([flags, which, fault, &exitCode] {
        flags->nodeGiven = which->count() > 0;
        flags->faultGiven = fault->count() > 0;
        exitCode = drill(*flags);
    });
}

void addDecisions(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    for (const bool accept : {true, false}) {
        CLI::App* command = ctl.add_subcommand(
            accept ? "accept" : "reject",
            accept ? "carry out what the planner proposes" : "turn down what the planner proposes");
        command->add_option("proposal", flags->plan,
                            "its number in `proposals`; else the open one");
        command->callback([flags, accept, &exitCode] {
            exitCode = tell(*flags, DecideCommand{flags->plan, accept});
        });
    }
}

void addChanges(CLI::App& ctl, const Flags& flags, int& exitCode)
{
    CLI::App* command = ctl.add_subcommand("move", "move shards to a node");
    command->add_option("shard", flags->shards, "one shard or more, and behind them the node")
        ->required()
        ->expected(2, CLI::detail::expected_max_vector_size);
    command->callback([flags, &exitCode] {
        MoveCommand move{{}, NodeId{flags->shards.back()}};
        flags->shards.pop_back();
        for (const std::uint32_t shard : flags->shards)
            move.shards.push_back(ShardId{shard});
        exitCode = tell(*flags, std::move(move));
    });
    command = ctl.add_subcommand("split", "give half of a shard's load to a new shard");
    command->add_option("shard", flags->shard)->required();
    command->add_option("node", flags->node, "where the new shard lives (the idlest node)");
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, SplitCommand{ShardId{flags->shard}, NodeId{flags->node}});
    });
    command = ctl.add_subcommand("merge", "let a shard take over all of another, which then ends");
    command->add_option("shard", flags->shard)->required();
    command->add_option("other", flags->other, "the shard that ends")->required();
    command->callback([flags, &exitCode] {
        exitCode = tell(*flags, MergeCommand{ShardId{flags->shard}, ShardId{flags->other}});
    });
    addIsolate(ctl, flags, exitCode);
    addPlans(ctl, flags, exitCode);
    command = ctl.add_subcommand("undo", "take a plan back: a move, split, merge or several");
    command->add_option("plan", flags->plan, "its number in `plans`; otherwise the newest");
    command->callback([flags, &exitCode] { exitCode = tell(*flags, UndoCommand{flags->plan}); });
    command = ctl.add_subcommand("interval", "fix a shard's checkpoint interval, or auto");
    command->add_option("shard", flags->shard)->required();
    addOption(*command, "ms MS|auto", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setInterval(*flags); });
    command = ctl.add_subcommand(
        "standby",
        "let a second node follow a shard all the time, to take over at once: on or "
        "off; auto: as `run --standby` says");
    command->add_option("shard", flags->shard)->required();
    addOption(*command, "wish on|off|auto", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setStandby(*flags); });
    command = ctl.add_subcommand(
        "restore", "set a shard back to a checkpoint that `run --keep-checkpoints` has kept");
    command->add_option("shard", flags->shard)->required();
    command
        ->add_option("checkpoint", flags->checkpoint,
                     "its id; a wrong one is answered with those there are")
        ->required();
    command->callback([flags, &exitCode] {
        exitCode =
            tell(*flags, RestoreCommand{ShardId{flags->shard}, CheckpointId{flags->checkpoint}});
    });
    command = ctl.add_subcommand("checkpoint", "checkpoint a shard now");
    command->add_option("shard", flags->shard)->required();
    command->callback(
        [flags, &exitCode] { exitCode = tell(*flags, CheckpointCommand{ShardId{flags->shard}}); });
    command = ctl.add_subcommand("policy", "classes, promise, promise:1s,10%,64MB or fixed:MS");
    addOption(*command, "name promise|promise:LIMITS|classes|fixed:MS", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setPolicy(*flags); });
    command = ctl.add_subcommand("balance",
                                 "what the planner does when a node gets too much to do: off, "
                                 "propose or auto");
    addOption(*command, "mode off|propose|auto", flags->word)->required();
    command->callback([flags, &exitCode] { exitCode = setBalance(*flags); });
    addDecisions(ctl, flags, exitCode);
    addDrill(ctl, flags, exitCode);
    ctl.add_subcommand("stop", "checkpoint everything and end")->callback([flags, &exitCode] {
        exitCode = tell(*flags, StopCommand{});
    });
}

}  // namespace

void addCtlCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<CtlFlags>();
    CLI::App* ctl = app.add_subcommand("ctl", "ask and tell a running engine");
    ctl->require_subcommand(1);
    ctl->fallthrough();
    addOption(*ctl, "--connect ENDPOINT", flags->endpoint,
              "endpoint the engine listens at; of a cluster several, with commas between them")
        ->required();
    addDialOptions(*ctl, flags->security);
    ctl->add_flag("--json", flags->json, "one JSON document");
    ctl->add_flag("--dry-run", flags->dryRun, "say what would happen, change nothing");
    ctl->add_option("--expect-version", flags->expectVersion,
                    "refuse unless the shard map is at this version");
    addShows(*ctl, flags, exitCode);
    addChanges(*ctl, flags, exitCode);
    CLI::App* command = ctl->add_subcommand("locate", "where a record or a key is");
    CLI::Option* offset =
        addOption(*command, "--offset OFFSET", flags->locate.offset, "record at this offset");
    CLI::Option* key = addOption(*command, "--key K", flags->locate.key, "records of this key");
    offset->excludes(key);
    command->callback([flags, offset, key, &exitCode] {
        if (offset->count() + key->count() == 0) {
            exitCode = reportError(
                Error{Errc::kInvalid, "locate: nothing to look for: give --offset N or --key K"});
            return;
        }
        flags->locate.byKey = key->count() > 0;
        exitCode = tell(*flags, flags->locate);
    });
}

}  // namespace foreshard
