#include "app/bench/bench.h"

#include "app/bench/bench_context.h"
#include "app/bench/disk_limit.h"
#include "app/bench/drill_bench.h"
#include "app/bench/engine_benches.h"
#include "app/bench/growth_bench.h"
#include "app/bench/memory_limits.h"
#include "app/bench/memory_source.h"
#include "app/bench/policy_bench.h"
#include "app/bench/raft_bench.h"
#include "app/bench/reshard_bench.h"
#include "app/bench/shard_benches.h"
#include "app/bench/source_trial.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <memory>
#include <vector>

namespace foreshard {
namespace {

// Parts that touch no disk settle fast.
constexpr double kShortPart = 6;

Status addDiskLimit(Bench& bench, std::vector<double>& commits)
{
    const BenchOptions& options = bench.options;
    FS_TRY(const DiskRound disk,
           sustainedWrites(bench.path("disk"), options.diskBytes, options.seconds));
    bench.add("disk_limit", "commits", disk.round);
    commits.insert(commits.end(), disk.commitMicros.begin(), disk.commitMicros.end());
    if (!disk.direct)
        bench.report.note(
            "the file system refuses O_DIRECT: disk_limit is buffered, its pages "
            "dropped after each commit");
    if (!disk.allocated) bench.report.note("the file system does not support preallocation");
    return {};
}

// `also` is another round of the same work; may be empty.
Status engineBench(Bench& bench, const char* name, const EngineBody& body,
                   const std::function<Status(const EngineWork&)>& also = {})
{
    const BenchOptions& options = bench.options;
    BenchStream stream(options.records);
    FS_TRY(const EngineWork work, prepare(bench, stream, body));

    std::vector<double> commits;
    std::vector<BenchLatency> latencies;
    for (std::uint32_t i = 0; i < options.rounds; ++i) {
        bench.add("plain_loop", "records", stream.plainLoop(options.seconds / kShortPart));
        FS_TRY_STATUS(addDiskLimit(bench, commits));
        FS_TRY(const EngineRound engine, engineRound(bench, work, body));
        bench.add(name, "records", engine.round);
        if (also) FS_TRY_STATUS(also(work));
        if (engine.latency.p99 > 0)
            latencies.push_back({std::string(name) + "_round_" + std::to_string(i + 1),
                                 static_cast<double>(engine.latency.p50),
                                 static_cast<double>(engine.latency.p99)});
    }
    bench.report.addRatio(name, "plain_loop", false);
    bench.report.addRatio(name, "disk_limit", true);
    bench.report.addLatency("disk_limit_commit_4_MiB", std::move(commits));
    for (const BenchLatency& latency : latencies)
        bench.report.addLatency(latency);
    bench.report.note("checked in every round: " + std::to_string(work.passes * options.records)
                      + " records, count and sum of every key equal to the plain loop's");
    return {};
}

struct FromMemory {
    const char* name;
    const char* durability;
    std::uint32_t nodes;
};
constexpr FromMemory kFromMemory[] = {
    {"from_memory", "sync", 4}, {"unsynced_1_node", "none", 1}, {"unsynced_2_nodes", "none", 2}};

Status runPipeline(Bench& bench)
{
    bench.report.note(
        "pipeline: CSV file to keyed state with synced buffer boxes and checkpoints, 4 nodes, 16 "
        "shards, no predictor; latency is measured at full speed and includes queueing; "
        "from_memory: the same records, parsed in advance; unsynced: from_memory with --durability "
        "none");
    std::shared_ptr<const ParsedFile> parsed;
    const auto fromMemory = [&](const EngineWork& work) -> Status {
        if (!parsed) {
            const std::string once = bench.path("once.csv");
            FS_TRY_STATUS(work.stream->writeCsv(once, 1));
            FS_TRY(parsed, ParsedFile::read(once));
        }
        EngineWork memory = work;
        memory.wrapSource = [&parsed, &work](std::unique_ptr<Source>) {
            return memorySource(parsed, work.passes);
        };
        for (const FromMemory& one : kFromMemory) {
            memory.adjust = [&one](RunWords& words) {
                words.durability = one.durability;
                words.nodes = one.nodes;
            };
            FS_TRY(const EngineRound engine, engineRound(bench, memory, pipelineRound));
            bench.add(one.name, "records", engine.round);
        }
        return {};
    };
    FS_TRY_STATUS(engineBench(bench, "pipeline", pipelineRound, fromMemory));
    for (const FromMemory& one : kFromMemory)
        bench.report.addRatio(one.name, "plain_loop", false);
    return {};
}

Status runIngest(Bench& bench)
{
    bench.report.note("ingest: the edge alone, from csv file to durable in 4 boxes of 16 shards");
    return engineBench(bench, "ingest", ingestRound);
}

Status runLimits(Bench& bench)
{
    const BenchOptions& options = bench.options;
    const double part = options.seconds / kShortPart;
    FS_TRY_STATUS(bench.folder.mustHold(2 * options.diskBytes));
    BenchStream stream(options.records);
    std::vector<double> commits;
    std::vector<double> small;
    for (std::uint32_t i = 0; i < options.rounds; ++i) {
        bench.add("plain_loop", "records", stream.plainLoop(part));
        FS_TRY_STATUS(addDiskLimit(bench, commits));
        bench.add("xxh3_cached", "records", hashRecords(part));
        bench.add("memcpy_256_MiB", "blocks", copyMemory(part));
        FS_TRY(const DiskRound appends, smallCommits(bench.path("small"), part));
        bench.add("fdatasync_4_KiB", "commits", appends.round);
        small.insert(small.end(), appends.commitMicros.begin(), appends.commitMicros.end());
        for (const DiskWay& way : kDiskWays) {
            FS_TRY(const DiskRound written, commitsBy(way, bench.path("way"), part));
            bench.add(way.name, "commits", written.round);
        }
        FS_TRY(const Round batches, sendBatches(part));
        bench.add("inproc_64_KiB", "batches", batches);
    }
    bench.report.addRatio("disk_limit", "plain_loop", true);
    bench.report.addRatio("inproc_64_KiB", "plain_loop", true);
    bench.report.addLatency("disk_limit_commit_4_MiB", std::move(commits));
    bench.report.addLatency("fdatasync_4_KiB", std::move(small));
    return {};
}

struct KnownBench {
    const char* name;
    Status (*run)(Bench& bench);
};
constexpr KnownBench kKnown[] = {
    {"pipeline", runPipeline}, {"ingest", runIngest},       {"csv", runCsv},
    {"json", runJson},         {"operators", runOperators}, {"checkpoint", runCheckpoint},
    {"scale", runScale},       {"latency", runLatency},     {"start", runStart},
    {"produce", runProduce},   {"move", runMove},           {"recovery", runRecovery},
    {"policy", runPolicy},     {"reshard", runReshard},     {"raft", runRaft},
    {"sources", runSources},   {"limits", runLimits},       {"growth", runGrowth},
    {"drills", runDrills}};

Status checkNumbers(const BenchOptions& options)
{
    const bool good = std::isfinite(options.seconds) && options.seconds > 0
                      && options.seconds <= 600 && options.rounds > 0 && options.records > 0
                      && options.records <= 100'000'000 && options.rows > 0
                      && options.rows <= 100'000'000;
    if (good) return {};
    return Error{Errc::kInvalid,
                 "cannot run the benchmark: an option is out of range: use more than 0 and up to "
                 "600 seconds, at least 1 round and up to 100000000 records"};
}

}  // namespace

std::vector<std::string> benchNames()
{
    std::vector<std::string> names;
    for (const KnownBench& known : kKnown)
        names.emplace_back(known.name);
    return names;
}

Result<std::string> runBench(const BenchOptions& options)
{
    const auto* const known =
        std::find_if(std::begin(kKnown), std::end(kKnown),
                     [&](const KnownBench& bench) { return options.name == bench.name; });
    if (known == std::end(kKnown)) {
        std::string names;
        for (const std::string& name : benchNames())
            names += (names.empty() ? "" : ", ") + name;
        return Error{Errc::kInvalid, "bench '" + options.name
                                         + "' not found: no benchmark has this name: use " + names
                                         + ", capacity"};
    }
    FS_TRY_STATUS(checkNumbers(options));
    FS_TRY(const std::unique_ptr<ScratchFolder> folder, ScratchFolder::make(options.directory));
    Bench bench{options, *folder, BenchReport(options.name)};
    FS_TRY_STATUS(known->run(bench).during("bench " + options.name));
    return options.json ? bench.report.json() : bench.report.text();
}

}  // namespace foreshard
