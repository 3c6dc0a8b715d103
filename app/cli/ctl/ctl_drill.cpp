#include "app/cli/ctl/ctl_drill.h"

#include "app/cli/commands.h"
#include "app/cli/ctl/reply_output.h"
#include "app/settings/add_option.h"
#include "engine/server/report/report_json.h"

#include <chrono>
#include <set>
#include <thread>

namespace foreshard {
namespace {

// Whose drills an engine lists, and their ids, which are not ordered across leaders.
struct DrillsBefore {
    std::string data;
    std::set<std::uint64_t> ids;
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
            const bool its = !before.ids.contains(one.id) && one.kind == drill.kind
                             && one.target == drill.node.value;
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
        for (const DrillSnapshot& one : now->drills)
            before.ids.insert(one.id);
    }
    const Result<Message> answer = ask(flags, drill);
    if (!answer.ok()) return reportError(answer.error());
    const auto* reply = std::get_if<CommandReply>(&*answer);
    if (reply == nullptr) return 1;
    const bool follows = reply->ok && !flags.dryRun && !flags.noWait;
    if (reply->ok && !flags.json) {
        if (const int code = printOut(shown(reply->message) + "\n"); code != 0) return code;
    }
    const std::optional<DrillSnapshot> card =
        follows ? followDrill(flags, drill, before) : std::nullopt;
    if (flags.json) {
        static_cast<void>(printOut(replyJson(*reply, card ? &*card : nullptr)));
    } else if (card) {
        static_cast<void>(printOut(describe(*card) + "\n"));
    }
    if (!reply->ok) return reportError(reply->error());
    if (!follows || card) return 0;
    return reportError(
        Error{Errc::kTimeout,
              "drill " + flags.word
                  + ": no result yet: the engine has exited or needs more time: see `drills`"});
}

std::string drillNames(const std::string& between)
{
    std::string names;
    for (const auto name : kNames<DrillKind>)
        names += (names.empty() ? "" : between) + std::string(name);
    return names + between + "kill-worker";
}

int drill(const CtlFlags& flags)
{
    const bool ofWorker = flags.word == "kill-worker";
    const std::optional<DrillKind> kind =
        ofWorker ? DrillKind::kKillNode : named<DrillKind>(flags.word);
    const bool needsNumber = kind && *kind != DrillKind::kKillLeader
                             && *kind != DrillKind::kPartitionLeader
                             && *kind != DrillKind::kBreakModel;
    if (needsNumber && !flags.nodeGiven) {
        return reportError(
            Error{Errc::kInvalid,
                  "drill " + flags.word
                      + ": the target is missing: add its number after the drill's name"});
    }
    if (kind && !needsNumber && flags.nodeGiven)
        return reportError(Error{
            Errc::kInvalid, "drill " + flags.word + ": this drill takes no number: remove it"});
    if (kind && *kind != DrillKind::kBreakModel && flags.faultGiven)
        return reportError(
            Error{Errc::kInvalid, "--fault applies only to drill break-model: remove it"});
    if (kind) {
        const std::optional<ModelFault> fault = named<ModelFault>(flags.fault);
        return runDrill(flags, {*kind, NodeId{flags.nodeGiven ? flags.node : 0},
                                fault.value_or(ModelFault::kConstant), ofWorker});
    }
    CommandReply refused;
    refused.ok = false;
    refused.code = Errc::kNotFound;
    refused.message = "drill " + flags.word + ": unknown drill: use one of " + drillNames(", ");
    if (flags.json) static_cast<void>(printOut(replyJson(refused)));
    return reportError(Error{refused.code, refused.message});
}

}  // namespace

void addDrill(CLI::App& ctl, const std::shared_ptr<CtlFlags>& flags, int& exitCode)
{
    CLI::App* command =
        ctl.add_subcommand("drill",
                           "inject a fault and measure the recovery: kill-node NODE, freeze-node "
                           "NODE, delay-box NODE, lose-checkpoint SHARD, break-model, kill-leader, "
                           "partition-leader, slow-disk MEMBER, kill-worker PARTITION");
    addOption(*command, "name " + drillNames("|"), flags->word)->required();
    CLI::Option* which =
        command->add_option("number", flags->node, "the node, shard or member to target");
    CLI::Option* fault = command
                             ->add_option("--fault", flags->fault,
                                          "for break-model: constant, senseless, tenfold, stale")
                             ->check(CLI::IsMember({"constant", "senseless", "tenfold", "stale"}));
    command->add_flag("--no-wait", flags->noWait, "do not wait for the drill to finish");
    command->callback([flags, which, fault, &exitCode] {
        flags->nodeGiven = which->count() > 0;
        flags->faultGiven = fault->count() > 0;
        exitCode = drill(*flags);
    });
}

}  // namespace foreshard
