// `foreshard set-aside`: outputs that are in error continue without the failed rows.
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/run/retry.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/common/base/letter_case.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/output_error.h"

#include <thread>

namespace foreshard {
namespace {

constexpr auto kAskEvery = std::chrono::milliseconds(100);
constexpr auto kStatusAgeMax = std::chrono::seconds(4);
constexpr int kAsksPerRequest = 50;
constexpr int kRequestsMax = 6;

struct SetAsideFlags {
    Origin origin;
    std::string output;
    std::vector<std::string> sinks;
};
using Stages = std::vector<StageSnapshot>;

Stages outputsNamed(const std::string& name, Stages stages)
{
    std::erase_if(stages, [&name](const StageSnapshot& one) {
        return one.output.empty() || (!name.empty() && lowerCase(one.output) != lowerCase(name));
    });
    return stages;
}

std::uint64_t setAsideRowsOf(const Stages& outputs)
{
    std::uint64_t rows = 0;
    for (const StageSnapshot& output : outputs)
        rows += output.figures.setAsideRows;
    return rows;
}

// `job` is empty for the deployed one.
class RunningJob {
public:
    RunningJob(const Origin& origin, std::string job, std::string output)
        : origin_(origin), job_(std::move(job)), output_(std::move(output))
    {
    }

    Result<ClusterSnapshot> status() const
    {
        FS_TRY(Message answer, ask(StatusCommand{}));
        return std::move(std::get<ClusterSnapshot>(answer));
    }

    // A status may not show the newest failures yet, so the request does not depend on it.
    Status request()
    {
        FS_TRY(const ClusterSnapshot now, status());
        const Stages outputs = outputsNamed(output_, now.stages);
        setAsideBefore_ = setAsideRowsOf(outputs);
        if (outputs.empty()) return {};
        shownBy_ = std::chrono::steady_clock::now() + kStatusAgeMax;
        FS_TRY([[maybe_unused]] const Message accepted, ask(SetAsideCommand{output_}));
        return {};
    }

    // Returns the outputs afterwards. A request is lost if the engine restarts just then.
    Result<Stages> await() const
    {
        for (int asks = 1;; ++asks) {
            FS_TRY(const ClusterSnapshot now, status());
            Stages outputs = outputsNamed(output_, now.stages);
            const bool hasActed = setAsideRowsOf(outputs) > setAsideBefore_;
            if (firstOutputInError(outputs) == nullptr) {
                if (hasActed || std::chrono::steady_clock::now() >= shownBy_) return outputs;
            } else if (asks % kAsksPerRequest == 0) {
                if (hasActed || asks == kRequestsMax * kAsksPerRequest) return outputs;
                FS_TRY([[maybe_unused]] const Message accepted, ask(SetAsideCommand{output_}));
            }
            std::this_thread::sleep_for(kAskEvery);
        }
    }

    const std::string& name() const { return job_; }

private:
    Result<Message> ask(CommandBody body) const
    {
        FS_TRY(Message answer,
               askOrigin(origin_, {.id = 1, .actor = "ctl", .body = std::move(body), .job = job_}));
        const auto* const reply = std::get_if<CommandReply>(&answer);
        if (reply != nullptr && !reply->ok) return reply->error();
        return answer;
    }

    const Origin& origin_;
    std::string job_;
    std::string output_;  // empty: all
    std::uint64_t setAsideBefore_ = 0;
    std::chrono::steady_clock::time_point shownBy_;
};

Result<Stages> setAsideInEngine(const SetAsideFlags& flags)
{
    std::vector<RunningJob> jobs{{flags.origin, {}, flags.output}};
    FS_TRY(const ClusterSnapshot cluster, jobs.front().status());
    for (const CatalogEntry& entry : cluster.catalog)
        if (entry.hasJob() && (flags.output.empty() || entry.name == flags.output))
            jobs.emplace_back(flags.origin, entry.name, "");
        else if (entry.hasJob() && flags.output.starts_with(entry.name + '.'))
            jobs.emplace_back(flags.origin, entry.name, flags.output.substr(entry.name.size() + 1));
    for (RunningJob& job : jobs)
        FS_TRY_STATUS(job.request());
    Stages all;
    for (const RunningJob& job : jobs) {
        FS_TRY(Stages own, job.await());
        const bool hasSeveral = own.size() > 1 || flags.output.size() > job.name().size();
        for (StageSnapshot& output : own)
            if (!job.name().empty())
                output.output = job.name() + (hasSeveral ? '.' + output.output : "");
        all.append_range(own);
    }
    return all;
}

Result<Stages> setAsideRows(const SetAsideFlags& flags)
{
    if (!flags.origin.endpoint.empty()) return setAsideInEngine(flags);
    FS_TRY(const std::string data, directoryOf(flags.origin));
    const Result<std::string> socket = socketOfDirectory(data);
    const bool isStoppedRun = !socket.ok() && socket.error().code == Errc::kUnavailable
                              && kindOfDirectory(data) == DirectoryKind::kOther;
    if (!isStoppedRun) return setAsideInEngine(flags);
    RunWords words;
    words.data = data;
    words.sinks = flags.sinks;
    FS_TRY(const ClusterSnapshot last, commandStoppedRun(words, SetAsideCommand{flags.output}));
    if (!last.sink.problem.empty())
        say("pending outputs are kept for the next `foreshard run`: " + last.sink.problem,
            Tone::kWarning);
    return outputsNamed(flags.output, last.stages);
}

int setAside(const SetAsideFlags& flags)
{
    const Result<Stages> outputs = setAsideRows(flags);
    if (!outputs.ok()) return reportError(outputs.error());
    if (outputs->empty() && !flags.output.empty())
        return reportError(
            Error{Errc::kInvalid, "set-aside: there is no view or sink " + printable(flags.output)}
                .withAdvice("check the name, or omit it for all outputs"));
    std::string text;
    for (const StageSnapshot& output : *outputs)
        if (const std::uint64_t rows = output.figures.setAsideRows; rows > 0)
            text += printable(output.output) + ": " + std::to_string(rows)
                    + (rows == 1 ? " row is" : " rows are") + " set aside\n";
    const StageSnapshot* const failing = firstOutputInError(*outputs);
    if (text.empty() && failing == nullptr)
        text = flags.output.empty() ? "no output is in error\n"
                                    : printable(flags.output) + " is not in error\n";
    const int printed = printOut(text);
    if (failing == nullptr) return printed;
    return reportError(Error{Errc::kIo, printable(outputErrorText(*failing))}.withAdvice(
        "run this command again, or begin the job with SET on_error = 'skip'"));
}

}  // namespace

void addSetAsideCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<SetAsideFlags>();
    CLI::App& command = *app.add_subcommand(
        "set-aside", "let views and sinks that are in error continue without the failed rows");
    command.add_option("output", flags->output, "name of a view or sink (default: all)");
    addOrigin(command, flags->origin);
    addOption(
        command, "--sink URI", flags->sinks,
        "the sinks of a stopped run; required for a server, or to keep parameters; repeatable")
        ->allow_extra_args(false);
    command.callback([flags, &exitCode] { exitCode = setAside(*flags); });
}

}  // namespace foreshard
