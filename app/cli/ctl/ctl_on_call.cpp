#include "app/cli/ctl/ctl_on_call.h"

#include "app/cli/commands.h"
#include "app/cli/ctl/ctl_flags.h"
#include "app/cli/ctl/reply_output.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/common/env/real/files/whole_file.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/stop_preparation.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/support_bundle.h"

#include <chrono>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

namespace foreshard {
namespace {

class OnCallCommands {
public:
    explicit OnCallCommands(const CtlConnection& connection) : connection_(connection) {}

    Result<std::string> part(const std::string& name) const
    {
        FS_TRY(const ClusterSnapshot status, askStatus());
        return connection_.json ? statusPartJson(status, name) : statusPartText(status, name);
    }

    Result<std::string> overview() const
    {
        FS_TRY(ClusterSnapshot status, askStatus());
        saySkew(status);
        if (connection_.json) return statusJson(status);
        if (onTerminal()) makePrintable(status);
        return overviewText(status);
    }

    Result<std::string> logs(const MachineLogCommand& request) const
    {
        FS_TRY(const ClusterSnapshot status, askStatus());
        FS_TRY(const std::string log, logOf(status, request));
        if (connection_.json) return document({{"log", log}});
        std::istringstream lines(log);
        std::string text;
        for (std::string line; std::getline(lines, line);)
            text += shown(line) + '\n';
        return text;
    }

    Result<std::string> testAlert() const
    {
        FS_TRY(const ClusterSnapshot status, askStatus());
        if (!status.diagnosis.survivor.empty())
            return Error{Errc::kUnavailable, "send a test alert: " + status.diagnosis.summary};
        FS_TRY(const CommandReply reply, tell(TestAlertCommand{}));
        return connection_.json ? replyJson(reply) : shown(reply.message) + '\n';
    }

    Result<std::string> supportBundle(const std::string& path) const
    {
        FS_TRY(const ClusterSnapshot status, askStatus());
        std::vector<std::string> machines;
        machines.reserve(status.machines.size());
        for (const MachineSnapshot& one : status.machines)
            machines.push_back(one.name);
        if (machines.empty()) machines.emplace_back("engine");
        std::map<std::string, std::string> logs;
        for (const std::string& machine : machines) {
            const Result<std::string> log = logOf(status, {.machine = machine});
            if (log.ok())
                logs[machine] = *log;
            else
                say("the bundle lacks a log: " + log.error().message, Tone::kWarning);
        }
        if (!connection_.dryRun) {
            WholeFile file("support bundle", path, "folder");
            FS_TRY_STATUS(file.write(supportBundleOf(status, logs)));
            FS_TRY_STATUS(file.finish());
        }
        if (connection_.json) return document({{"file", path}, {"logs", logs.size()}});
        return (connection_.dryRun ? "would save " : "saved ") + path + '\n';
    }

    // Fails if the named machine cannot stop.
    Result<std::string> safeToStop(const std::string& machine) const
    {
        FS_TRY(const ClusterSnapshot status, clusterStatus(machine));
        if (!machine.empty()) return verdictText(machine, stopVerdictOf(status, machine));
        if (connection_.json) return statusPartJson(status, "machines");
        std::vector<std::vector<std::string>> rows = {{"machine", "verdict"}};
        for (const MachineSnapshot& one : status.machines)
            rows.push_back({one.name, stopVerdictOf(status, one.name).text});
        return alignedTable(std::move(rows));
    }

    Result<std::string> prepareStop(const std::string& machine) const
    {
        using namespace std::chrono;
        constexpr auto kPatience = minutes(10);
        constexpr auto kAgain = milliseconds(200);
        if (connection_.dryRun) return safeToStop(machine);
        StopPreparation preparation(machine);
        std::string obstacle = "the moves have not finished";
        const auto began = steady_clock::now();
        for (auto now = began; now - began < kPatience; now = steady_clock::now()) {
            FS_TRY(const ClusterSnapshot status, clusterStatus(machine));
            StopVerdict verdict =
                preparation.advance(status, duration_cast<milliseconds>(now - began).count());
            if (verdict.safety == StopSafety::kReady)
                verdict.text += uncordonAdvice(status, machine);
            if (verdict.safety != StopSafety::kAfterHandOver) return verdictText(machine, verdict);
            // The reply to a handover can be lost with the leader, so the next status decides.
            if (verdict.step) {
                const Result<CommandReply> reply = tell(*verdict.step);
                const std::string outcome = reply.ok() ? reply->message : reply.error().message;
                if (std::exchange(obstacle, outcome) != outcome) say(shown(outcome));
            }
            std::this_thread::sleep_for(kAgain);
        }
        return Error{Errc::kTimeout,
                     "machine " + machine + " is not ready after 10 minutes: " + obstacle};
    }

private:
    static std::string document(const nlohmann::ordered_json& json)
    {
        return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
    }

    static std::string uncordonAdvice(const ClusterSnapshot& status, const std::string& machine)
    {
        const auto one = std::ranges::find(status.machines, machine, &MachineSnapshot::name);
        for (const NodeSnapshot& node : status.nodes)
            if (node.id.value == one->node && node.cordoned)
                return "; after its restart, run `ctl cordon --lift "
                       + std::to_string(node.id.value) + "`";
        return {};
    }

    Result<std::string> verdictText(const std::string& machine, const StopVerdict& verdict) const
    {
        const bool isSafe = verdict.safety != StopSafety::kUnsafe;
        const std::string json = document({{"machine", machine},
                                           {"safe_to_stop", isSafe},
                                           {"ready_to_stop", verdict.safety == StopSafety::kReady},
                                           {"stop_verdict", verdict.text}});
        const std::string text = "machine " + printable(machine) + ": " + verdict.text;
        if (isSafe) return connection_.json ? json : text + '\n';
        if (connection_.json) static_cast<void>(printOut(json));
        return Error{Errc::kUnavailable, text};
    }

    Result<Message> ask(CommandBody body) const
    {
        Command command;
        command.id = 1;
        command.dryRun = connection_.dryRun;
        command.actor = "ctl";
        command.withoutLeader = std::holds_alternative<StatusCommand>(body)
                                || std::holds_alternative<MachineLogCommand>(body);
        command.body = std::move(body);
        return connection_.ask(command);
    }

    Result<CommandReply> tell(CommandBody body) const
    {
        FS_TRY(const Message answer, ask(std::move(body)));
        const auto& reply = std::get<CommandReply>(answer);
        if (!reply.ok) return reply.error();
        return reply;
    }

    Result<ClusterSnapshot> askStatus() const
    {
        FS_TRY(const Message answer, ask(StatusCommand{}));
        return std::get<ClusterSnapshot>(answer);
    }

    Result<ClusterSnapshot> clusterStatus(const std::string& machine) const
    {
        FS_TRY(ClusterSnapshot status, askStatus());
        if (status.machines.empty())
            return Error{Errc::kInvalid, "the engine is one process, without machines: use `stop`"};
        if (machine.empty()
            || std::ranges::count(status.machines, machine, &MachineSnapshot::name) > 0)
            return status;
        return Error{Errc::kNotFound, "machine " + printable(machine)
                                          + ": there is no such machine: see `safe-to-stop`"};
    }

    Result<std::string> logOf(const ClusterSnapshot& status, MachineLogCommand request) const
    {
        const std::string& survivor = status.diagnosis.survivor;
        const auto leader = std::ranges::find_if(status.machines, &MachineSnapshot::leads);
        if (request.machine.empty())
            request.machine = leader == status.machines.end() ? survivor : leader->name;
        const Error onlyOwn{
            Errc::kUnavailable,
            "log of machine " + printable(request.machine)
                + ": without a quorum, a machine serves only its own: connect to it"};
        if (!survivor.empty() && request.machine != survivor) return onlyOwn;
        FS_TRY(const CommandReply reply, tell(request));
        if (!survivor.empty() && reply.message != survivor) return onlyOwn;
        return reply.log;
    }

    CtlConnection connection_;
};

CLI::App* addPrintingCommand(CLI::App& ctl, int& exitCode, const char* name, const char* help,
                             const std::function<Result<std::string>()>& action)
{
    return ctl.add_subcommand(name, help)->callback([action, &exitCode] {
        const Result<std::string> text = action();
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
}

}  // namespace

void addStatusCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<CtlFlags>();
    CLI::App& status =
        *app.add_subcommand("status", "show whether the job keeps up, and if not, why");
    addOrigin(status, flags->origin);
    addJobOption(status, flags->job, "show this job, or that of this view or sink");
    status.add_flag("--json", flags->json, "print one JSON document");
    status.callback([flags, &exitCode] {
        const OnCallCommands on({flags->origin, flags->json, flags->dryRun, flags->job});
        const Result<std::string> text = on.overview();
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
}

void addCtlDiagnosisCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode)
{
    const OnCallCommands on(connection);
    addPrintingCommand(ctl, exitCode, "diagnosis",
                       "show what is wrong, where the time goes, and what is forecast",
                       [on] { return on.part("diagnosis"); });
    addPrintingCommand(ctl, exitCode, "incidents",
                       "list recent incidents with their cause, duration and effect",
                       [on] { return on.part("incidents"); });
}

void addCtlOnCallCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode)
{
    const OnCallCommands on(connection);
    const auto add = std::bind_front(addPrintingCommand, std::ref(ctl), std::ref(exitCode));
    const auto request = std::make_shared<MachineLogCommand>();
    CLI::App* command = add("logs", "print the end of a machine's log",
                            [on, request] { return on.logs(*request); });
    addOption(*command, "machine NAME", request->machine, "name of the machine (the leader)");
    addOption(*command, "--filter WORDS", request->filter, "only lines that contain this text");
    addOption(*command, "--lines N", request->lines, "number of lines (500)")
        ->check(CLI::Range(1U, 100'000U));
    add("test-alert", "send a test notification", [on] { return on.testAlert(); });
    const auto word = std::make_shared<std::string>();
    command = add("support-bundle", "save the status and the logs, without secrets or rows",
                  [on, word] { return on.supportBundle(*word); });
    addOption(*command, "file FILE", *word, "the JSON file to write")->required();
    command = add("safe-to-stop", "show whether a machine can be stopped, or why not",
                  [on, word] { return on.safeToStop(*word); });
    addOption(*command, "machine NAME", *word, "name of the machine (all)");
    command = add("prepare-stop", "hand over a machine's leadership and work, and wait for that",
                  [on, word] { return on.prepareStop(*word); });
    addOption(*command, "machine NAME", *word, "name of the machine")->required();
}

}  // namespace foreshard
