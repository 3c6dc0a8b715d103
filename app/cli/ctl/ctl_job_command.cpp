#include "app/cli/ctl/ctl_job_command.h"

#include "app/cli/command_tree.h"
#include "app/cli/commands.h"
#include "app/cli/ctl/ctl_flags.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/scaling/job_reports.h"
#include "engine/common/model/scaling/statement_result.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/local_cluster/readiness.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kAskForTaskEvery = 200ms;
constexpr Nanos kClusterReturnsWithin = 120s;
constexpr Nanos kNewJobRunsWithin = 60s;

struct CtlJobFlags {
    ManageJobCommand command;
    std::string file;
    bool skipsSavepoint = false;
    bool fromNow = false;
};

std::string jobDocument(const nlohmann::ordered_json& json)
{
    return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

Result<JobSnapshot> askJobStatus(const CtlConnection& ctl)
{
    FS_TRY(const Message answer, ctl.ask({.body = StatusCommand{}}));
    const auto* const status = std::get_if<ClusterSnapshot>(&answer);
    if (status != nullptr && status->job.phase != JobPhase::kUnmanaged) return status->job;
    return Error{Errc::kUnsupported, "job: this is one process, not a cluster"}.withAdvice(
        "change the job with `foreshard run`");
}

// The cluster has answered before. The leader recognizes a repeated task by its number, so a
// command whose reply was lost is sent again.
Result<Message> askUntilAnswered(const CtlConnection& ctl, const Command& command)
{
    const auto deadline = std::chrono::steady_clock::now() + kClusterReturnsWithin;
    for (bool hasSaid = false;; std::this_thread::sleep_for(kAskForTaskEvery)) {
        Result<Message> answer = ctl.ask(command);
        if (answer.ok() || answer.error().code != Errc::kUnavailable
            || std::chrono::steady_clock::now() > deadline)
            return answer;
        if (!std::exchange(hasSaid, true)) say("the leader does not respond: asking again");
    }
}

Result<CommandReply> askAboutJob(const CtlConnection& ctl, CommandBody body, bool isDryRun)
{
    FS_TRY(const Message answer, askUntilAnswered(ctl, {1, isDryRun, 0, "ctl", std::move(body)}));
    const auto& reply = std::get<CommandReply>(answer);
    if (!reply.ok) return reply.error();
    return reply;
}

Result<std::string> listJobVersions(const CtlConnection& ctl)
{
    FS_TRY_STATUS(askJobStatus(ctl));
    FS_TRY(const CommandReply reply, askAboutJob(ctl, JobVersionsCommand{}, false));
    FS_TRY(const JobVersions versions, decodeFields<JobVersions>(reply.job));
    std::string text = versions.empty() && ctl.job.empty() ? "the cluster has no job yet\n" : "";
    auto all = nlohmann::ordered_json::array();
    for (const JobVersion& one : versions) {
        const std::string time = isoMoment(one.createdMs);
        text += std::to_string(one.number) + "  " + time + "  " + one.summary + ", by " + one.actor
                + '\n';
        all.push_back({{"version", one.number},
                       {"time", time},
                       {"actor", one.actor},
                       {"change", one.summary},
                       {"partitions", one.partitions},
                       {"sql", one.sql}});
    }
    return ctl.json ? jobDocument({{"versions", all}}) : text;
}

// Each question costs the leader a status, so a long task is asked about less often.
void restDuringTask(std::chrono::steady_clock::time_point began)
{
    std::this_thread::sleep_for(
        std::clamp<Nanos>((std::chrono::steady_clock::now() - began) / 10, kAskForTaskEvery, 2s));
}

Result<JobChangePlan> askForPlan(const CtlConnection& ctl, const ManageJobCommand& command)
{
    for (const auto began = std::chrono::steady_clock::now();; restDuringTask(began)) {
        FS_TRY(const CommandReply reply, askAboutJob(ctl, command, true));
        FS_TRY(const JobReport report, decodeFields<JobReport>(reply.job));
        if (report.state == JobTaskState::kFailed) return report.error();
        if (report.state == JobTaskState::kDone) return report.plan;
    }
}

std::string jobPlanLine(const JobChangePlan& plan)
{
    std::string notes;
    for (const std::string& note : plan.notes)
        notes.append(notes.empty() ? ": " : "; ").append(note);
    return nameOf(plan.method) + notes;
}

std::string planOutput(const CtlConnection& ctl, const JobChangePlan& plan)
{
    if (!ctl.json) return jobPlanLine(plan) + '\n';
    return jobDocument({{"method", nameOf(plan.method)},
                        {"discards", plan.discards},
                        {"partial", plan.isPartial},
                        {"notes", plan.notes}});
}

std::string outcomeOutput(const CtlConnection& ctl, const std::string& text)
{
    return ctl.json ? jobDocument({{"ok", true}, {"message", text}}) : text + '\n';
}

// Empty if the flags permit the plan.
std::string missingConfirmation(const JobChangePlan& plan, const CtlJobFlags& flags)
{
    if (plan.isPartial && !flags.command.acceptPartial) return "confirm that with --accept-partial";
    if (!plan.discards || flags.command.reprocess) return {};
    if (flags.fromNow)
        return "keep --from-now and add --reprocess, which recomputes only the outputs that cannot "
               "continue";
    return "confirm that with --reprocess; if only a filter or an expression changes, --from-now "
           "may keep the results";
}

// The coordinator is replaced at a switch, so the cluster may be silent for a while.
Result<std::string> awaitJobTask(const CtlConnection& ctl, std::uint64_t id)
{
    const auto began = std::chrono::steady_clock::now();
    auto heardAt = began;
    for (std::string said;; restDuringTask(began)) {
        const Result<JobSnapshot> job = askJobStatus(ctl);
        const auto now = std::chrono::steady_clock::now();
        if (!job.ok() && now - heardAt > kClusterReturnsWithin) return job.error();
        if (!job.ok()) continue;
        heardAt = now;
        const JobTask& task = job->task;
        if (task.id != id)
            return Error{Errc::kStale, "another task has followed this one: see `ctl events`"};
        if (task.state == JobTaskState::kDone) return task.text;
        if (task.state == JobTaskState::kFailed) return Error{Errc::kIo, task.text};
        if (std::exchange(said, task.text) != task.text) say(said);
    }
}

Status runStatements(const CtlConnection& ctl, const std::string& sql)
{
    ManageJobCommand command{JobAction::kRunStatements};
    for (const auto began = std::chrono::steady_clock::now();; restDuringTask(began)) {
        FS_TRY(const CommandReply reply,
               askAboutJob({ctl.origin, ctl.json, ctl.dryRun, {}}, command, false));
        FS_TRY(const StatementResult result, decodeFields<StatementResult>(reply.job));
        if (command.task == 0) command = {JobAction::kRunStatements, result.ticket, sql};
        if (!result.isDone) continue;
        // The statements' tags are in capitals.
        for (const std::string& message : result.messages)
            if (message != upperCase(message)) say(message, Tone::kWarning);
        return result.error.empty() ? Status{} : Error{Errc::kInvalid, result.error};
    }
}

Result<std::string> createJob(const CtlConnection& ctl, const ManageJobCommand& command)
{
    const std::string create = "CREATE JOB " + inQuotes(ctl.job, '"')
                               + (command.reprocess ? " WITH (rewrite = true)" : "") + " AS "
                               + inQuotes(command.sql, '\'');
    FS_TRY_STATUS(runStatements(ctl, ctl.dryRun ? "BEGIN; " + create + "; ROLLBACK" : create));
    if (ctl.dryRun) return planOutput(ctl, {.method = JobMethod::kStart});
    for (const auto began = std::chrono::steady_clock::now();; restDuringTask(began)) {
        FS_TRY(const Message answer, askUntilAnswered(ctl, {.body = StatusCommand{}}));
        const auto obstacle = startObstacle(std::get<ClusterSnapshot>(answer), {});
        if (!obstacle) return outcomeOutput(ctl, "version 1 is running");
        if (std::chrono::steady_clock::now() - began > kNewJobRunsWithin)
            return Error{Errc::kIo, "version 1 is deployed, but " + obstacle->text};
    }
}

Result<std::string> dropJob(const CtlConnection& ctl)
{
    if (ctl.job.empty())
        return Error{Errc::kInvalid, "job drop: no job is named"}.withAdvice("add --job NAME");
    const std::string drop = "DROP JOB " + inQuotes(ctl.job, '"');
    FS_TRY_STATUS(runStatements(ctl, ctl.dryRun ? "BEGIN; " + drop + "; ROLLBACK" : drop));
    return outcomeOutput(ctl, ctl.dryRun ? "dry run: the command would be accepted"
                                         : "the job is dropped; its sinks keep their rows");
}

Result<std::string> manageJob(const CtlConnection& ctl, const CtlJobFlags& flags)
{
    ManageJobCommand command = flags.command;
    if (command.action == JobAction::kDeploy) {
        RunWords words;
        words.sqlFile = flags.file;
        FS_TRY(command.sql, sqlTextOf(words));
    }
    const Result<JobSnapshot> job = askJobStatus(ctl);
    if (!job.ok() && job.error().code == Errc::kNotFound && !ctl.job.empty()
        && command.action == JobAction::kDeploy)
        return createJob(ctl, command);
    if (!job.ok()) return job.error();
    command.fromVersion = job->version;
    if (flags.skipsSavepoint) command.method = static_cast<std::uint32_t>(JobMethod::kReprocess);
    if (flags.fromNow) command.method = static_cast<std::uint32_t>(JobMethod::kContinue);
    command.task = (SystemRandom().next() >> 1U) + 1;
    if (createsVersion(command.action)) {
        FS_TRY(const JobChangePlan plan, askForPlan(ctl, command));
        const std::string missing = missingConfirmation(plan, flags);
        if (ctl.dryRun && !ctl.json && !missing.empty()) say("to apply this plan, " + missing);
        if (ctl.dryRun) return planOutput(ctl, plan);
        if (!missing.empty())
            return Error{Errc::kInvalid, "the job was not changed: " + jobPlanLine(plan)}
                .withAdvice(missing);
        if (plan.method != JobMethod::kNothing) say(jobPlanLine(plan));
        if (plan.method == JobMethod::kNothing && command.reprocess)
            say("only `foreshard cluster settings --reprocess` reprocesses an unchanged job");
        command = withPlan(command, plan);
        // Only the catch-up shows whether a file sink can get all earlier outputs.
        command.acceptPartial = flags.command.acceptPartial;
    }
    FS_TRY(const CommandReply reply, askAboutJob(ctl, command, ctl.dryRun));
    std::string text = ctl.dryRun ? "dry run: the command would be accepted" : reply.message;
    if (!ctl.dryRun && command.action != JobAction::kCancel) {
        FS_TRY(text, awaitJobTask(ctl, command.task));
    }
    return outcomeOutput(ctl, text);
}

int printOutcome(const Result<std::string>& text)
{
    return text.ok() ? printOut(*text) : reportError(text.error());
}

void addConfirmations(CLI::App& change, CtlJobFlags& flags)
{
    change.add_flag("--from-now", flags.fromNow,
                    "apply changed SQL only to new input, and keep the state and the sinks' rows");
    change.add_flag(
        "--reprocess", flags.command.reprocess,
        "confirm that results and the rows of sinks are replaced; with --from-now, only "
        "those that cannot continue");
    change.add_flag("--accept-partial", flags.command.acceptPartial,
                    "recompute although input may have been deleted");
}

}  // namespace

void addCtlJobCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode)
{
    const auto flags = std::make_shared<CtlJobFlags>();
    CLI::App& job = *ctl.add_subcommand("job", "roll back, repartition or pause a cluster's job");
    job.require_subcommand(1);
    job.add_subcommand("versions", "list the job's versions")->callback([connection, &exitCode] {
        exitCode = printOutcome(listJobVersions(connection));
    });
    job.add_subcommand("drop", "delete the job that --job names, with its state")
        ->callback([connection, &exitCode] { exitCode = printOutcome(dropJob(connection)); });
    const auto add = [&](JobAction action, const char* name, const char* help) {
        return job.add_subcommand(name, help)->callback([connection, flags, action, &exitCode] {
            flags->command.action = action;
            exitCode = printOutcome(manageJob(connection, *flags));
        });
    };
    ManageJobCommand& command = flags->command;
    CLI::App* const back = add(JobAction::kRollBack, "roll-back", "return to an earlier version");
    back->add_option("version", command.version, "number from `job versions`")->required();
    back->add_flag("--no-savepoint", flags->skipsSavepoint,
                   "do not continue from the state in which that version ended");
    addConfirmations(*back, *flags);
    add(JobAction::kRescale, "repartition", "change the number of partitions")
        ->add_option("partitions", command.partitions, "the new number")
        ->required();
    add(JobAction::kBackUp, "backup", "write a backup on one of the cluster's machines");
    add(JobAction::kStop, "pause", "stop reading the sources, and keep serving the results");
    add(JobAction::kResume, "resume", "read the sources again");
    add(JobAction::kCancel, "cancel", "abandon the change that is being prepared");
}

void addDeployCommand(CLI::App& app, int& exitCode)
{
    const auto ctl = std::make_shared<CtlFlags>();
    const auto flags = std::make_shared<CtlJobFlags>();
    flags->command.action = JobAction::kDeploy;
    CLI::App& deploy = *app.add_subcommand("deploy", "run a SQL file on a cluster, or change it");
    addOption(deploy, "file FILE", flags->file, "the SQL statements")->required();
    addJobOption(deploy, ctl->job, "create or change this one of the cluster's jobs");
    deploy.add_flag("--dry-run", ctl->dryRun, "print the change plan, and change nothing");
    addConfirmations(deploy, *flags);
    addOrigin(deploy, ctl->origin);
    deploy.add_flag("--json", ctl->json, "print one JSON document");
    deploy.callback([ctl, flags, &exitCode] {
        exitCode = printOutcome(manageJob({ctl->origin, ctl->json, ctl->dryRun, ctl->job}, *flags));
    });
}

}  // namespace foreshard
