#include "app/bench/nexmark/nexmark_bench.h"

#include "app/bench/child_command.h"
#include "app/bench/nexmark/auction_events.h"
#include "app/bench/report.h"
#include "app/bench/scratch_folder.h"
#include "engine/common/env/real/files/whole_file.h"

#include <algorithm>
#include <filesystem>

namespace foreshard {

// The tables and then each query, all ended by a line of four dashes.
extern const std::string_view kNexmarkSql;

namespace {

struct NexmarkJob {
    std::string name;
    std::string sql;
};

std::string withFolder(std::string tables, const std::string& folder)
{
    constexpr std::string_view kPath = "path = '";
    std::string quoted;
    for (const char letter : folder + '/')
        quoted.append(letter == '\'' ? 2 : 1, letter);
    for (std::size_t at = 0; (at = tables.find(kPath, at)) != std::string::npos;
         at += quoted.size())
        tables.insert(at += kPath.size(), quoted);
    return tables;
}

Result<std::vector<NexmarkJob>> chosenJobs(const NexmarkOptions& options, const std::string& folder)
{
    std::string head;
    std::vector<NexmarkJob> all;
    constexpr std::string_view kEnd = "----\n";
    for (std::string_view rest = kNexmarkSql; rest.find(kEnd) != std::string_view::npos;) {
        const std::string text(rest.substr(0, rest.find(kEnd)));
        rest.remove_prefix(text.size() + kEnd.size());
        if (head.empty())
            head =
                withFolder(text, folder)
                + "\nCREATE TABLE output WITH (connector = 'blackhole');\n\nINSERT INTO output\n";
        else
            all.push_back({'q' + std::to_string(all.size()), head + text});
    }
    if (options.queries.empty()) return all;
    std::vector<NexmarkJob> chosen;
    for (const std::string& name : options.queries) {
        const auto found = std::ranges::find(all, name, &NexmarkJob::name);
        if (found == all.end())
            return Error{
                Errc::kInvalid,
                "--query " + name + ": Nexmark has no such query: use q0 to " + all.back().name};
        chosen.push_back(*found);
    }
    return chosen;
}

Result<std::vector<NexmarkJob>> writeInputs(const NexmarkOptions& options,
                                            const std::string& folder)
{
    std::error_code ignored;  // writing the first file reports the problem
    FS_TRY(std::vector<NexmarkJob> jobs,
           chosenJobs(options, std::filesystem::absolute(folder, ignored)));
    std::filesystem::create_directories(folder, ignored);
    for (const NexmarkJob& job : jobs) {
        WholeFile file("query", folder + '/' + job.name + ".sql", "folder");
        FS_TRY_STATUS(file.write(job.sql));
        FS_TRY_STATUS(file.finish());
    }
    FS_TRY_STATUS(writeAuctionEvents(folder, options.events));
    return jobs;
}

}  // namespace

Result<std::string> runNexmarkBench(const NexmarkOptions& options, const BenchOptions& bench)
{
    constexpr std::uint64_t kDiskBytesPerEvent = 2000;
    if (options.events == 0 || options.events > UINT32_MAX || bench.rounds == 0)
        return Error{Errc::kInvalid,
                     "bench nexmark: --events or --rounds is out of range: use 1 to 4294967295"};
    if (!options.generateInto.empty()) {
        FS_TRY(const auto jobs, writeInputs(options, options.generateInto));
        return "wrote " + std::to_string(options.events) + " events and "
               + std::to_string(jobs.size()) + " jobs to " + options.generateInto + '\n';
    }
    FS_TRY(const auto scratch, ScratchFolder::make(bench.directory));
    FS_TRY_STATUS(scratch->mustHold(options.events * kDiskBytesPerEvent));
    const std::string folder = scratch->path() + '/';
    FS_TRY(const auto jobs, writeInputs(options, scratch->path()));
    BenchReport report("nexmark");
    WorkCount done(bench.watch);
    done.expect(bench.rounds * jobs.size());
    for (std::uint32_t round = 0; round < bench.rounds; ++round) {
        for (const NexmarkJob& job : jobs) {
            const Meter meter;
            FS_TRY(const CommandCost cost,
                   measureCommand({"run", "--sql", folder + job.name + ".sql", "--data",
                                   folder + "data", "--until-end"},
                                  folder + "log"));
            Round measured = meter.lap(options.events, 0);
            measured.cpuSeconds = cost.cpuSeconds;
            measured.foreignCores =
                std::max(0.0, measured.foreignCores - cost.cpuSeconds / cost.seconds);
            report.add(job.name, "events", measured);
            scratch->drop(folder + "data");
            done.did(1);
        }
    }
    report.note(
        "Each query is a whole run with default settings. Its result rows are computed and "
        "discarded.");
    return bench.json ? report.json() : report.text();
}

}  // namespace foreshard
