#include "app/bench/engine_benches.h"

#include "app/bench/disk_limit.h"
#include "app/bench/json_limit.h"
#include "app/bench/operator_benches.h"
#include "app/bench/peer.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

constexpr const char* kPlainLoop = "plain_loop";
// Long enough that the wait for the first seconds is in no quantile.
constexpr double kLatencySeconds = 12;

struct Variant {
    std::string name;
    std::function<void(RunWords&)> adjust = {};
    bool checked = true;
};

// Every variant in each round, over the same file.
Status runVariants(Bench& bench, const EngineWork& work, const std::vector<Variant>& variants,
                   const std::function<void(const Variant&, const EngineRound&)>& also = {})
{
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        for (const Variant& variant : variants) {
            EngineWork varied = work;
            varied.adjust = variant.adjust;
            varied.checked = variant.checked;
            FS_TRY(const EngineRound round, engineRound(bench, varied, pipelineRound));
            bench.add(variant.name, "records", round.round);
            if (also) also(variant, round);
        }
    }
    return {};
}

std::function<void(RunWords&)> policy(const char* text)
{
    return [text](RunWords& words) { words.policy = text; };
}

std::function<void(RunWords&)> shards(std::uint32_t count)
{
    return [count](RunWords& words) { words.shards = count; };
}

std::function<void(RunWords&)> work(std::uint32_t nodes)
{
    // 22 us a record of 100 bytes, times this: 1 us.
    return [nodes](RunWords& words) {
        words.operators.emplace_back() = "work?scale=0.04545&mode=busy";
        words.nodes = nodes;
        words.durability = "none";
    };
}

void aggregateOfFive(RunWords& words)
{
    words.value.clear();
    words.aggregates = "count,sum(value),min(value),max(value),avg(value)";
    words.durability = "none";
}

Result<EngineRound> steady(const Bench& bench, const EngineWork& work, double seconds,
                           const std::function<void(RunWords&)>& adjust)
{
    EngineWork varied = work;
    varied.adjust = adjust;
    return engineRound(bench, varied,
                       [seconds](const EngineWork& one) { return steadyRound(one, seconds); });
}

}  // namespace

Status runCsv(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(const EngineWork work, prepare(bench, stream, pipelineRound));
    const std::string& against = bench.options.against;
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        FS_TRY(const Round parse, parseRound(work));
        bench.add("parse", "records", parse);
        FS_TRY(const Round parse2, parseRound(work, true));
        bench.add("parse_2_threads", "records", parse2);
        FS_TRY(const EngineRound engine, engineRound(bench, work, pipelineRound));
        bench.add("csv", "records", engine.round);
        if (against.empty()) continue;
        FS_TRY(Round peer, runPeer(against, work.csvPath));
        peer.items = engine.round.items;
        peer.bytes = engine.round.bytes;
        bench.add("peer", "records", peer);
    }
    bench.report.addRatio("csv", "parse", false);
    bench.report.addRatio("parse_2_threads", "parse", false);
    if (!against.empty()) bench.report.addRatio("csv", "peer", false);
    bench.report.note(
        "csv: from the file to exactly-once state, fully synced; parse: the same rows parsed and "
        "discarded");
    return {};
}

Status runJson(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(EngineWork work, prepare(bench, stream, pipelineRound));
    const std::string path = bench.path("stream.jsonl");
    FS_TRY_STATUS(stream.writeJson(path, work.passes));
    work.adjust = [&](RunWords& words) { words.source = "jsonl:" + path; };
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        FS_TRY(const Round limit, parseJsonLines(path));
        bench.add("simdjson", "records", limit);
        FS_TRY(const Round parse, parseRound(work));
        bench.add("parse", "records", parse);
        FS_TRY(const Round parse2, parseRound(work, true));
        bench.add("parse_2_threads", "records", parse2);
        FS_TRY(const EngineRound engine, engineRound(bench, work, pipelineRound));
        bench.add("json", "records", engine.round);
    }
    bench.report.addRatio("parse", "simdjson", false);
    bench.report.addRatio("parse_2_threads", "parse", false);
    bench.report.addRatio("json", "simdjson", false);
    bench.report.note(
        "json: from the file to exactly-once state, fully synced; simdjson: that library reads the "
        "key and value of the same lines on one thread; parse: each line fully parsed, validated "
        "and discarded");
    return {};
}

Status runOperators(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(const EngineWork file, prepare(bench, stream, pipelineRound));
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i)
        bench.add(kPlainLoop, "records", stream.plainLoop(bench.options.seconds / 6));
    FS_TRY_STATUS(runVariants(bench, file,
                              {{"aggregate_of_5", aggregateOfFive, false},
                               {"work_1_us_1_node", work(1), false},
                               {"work_1_us_2_nodes", work(2), false}}));
    bench.report.addRatio("aggregate_of_5", kPlainLoop, false);
    bench.report.addRatio("work_1_us_2_nodes", "work_1_us_1_node", false);
    bench.report.note("operators: with --durability none; plain_loop keeps count and sum");
    FS_TRY_STATUS(benchEachOperator(bench));
    FS_TRY_STATUS(benchClosing(bench));
    return benchOperatorMemory(bench);
}

Status runCheckpoint(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(const EngineWork file, prepare(bench, stream, pipelineRound));
    std::vector<double> stalls;
    const auto note = [&stalls](const Variant& variant, const EngineRound& round) {
        if (variant.name != "every_100_ms") return;
        stalls.insert(stalls.end(), round.checkpointMicros.begin(), round.checkpointMicros.end());
    };
    FS_TRY_STATUS(runVariants(bench, file,
                              {{"every_10_min", policy("fixed:600000")},
                               {"every_1_s", policy("fixed:1000")},
                               {"every_100_ms", policy("fixed:100")}},
                              note));
    bench.report.addRatio("every_1_s", "every_10_min", false);
    bench.report.addRatio("every_100_ms", "every_10_min", false);
    const double most = stalls.empty() ? 0 : *std::max_element(stalls.begin(), stalls.end());
    bench.report.addLatency("stall_of_a_shard_every_100_ms", std::move(stalls));
    bench.report.note("the longest stall of a shard by a checkpoint: " + std::to_string(most)
                      + " us");
    return {};
}

Status runScale(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(const EngineWork file, prepare(bench, stream, pipelineRound));
    FS_TRY_STATUS(runVariants(bench, file,
                              {{"shards_10", shards(10)},
                               {"shards_1000", shards(1000)},
                               {"shards_100000", shards(100'000)}}));
    bench.report.addRatio("shards_1000", "shards_10", false);
    bench.report.addRatio("shards_100000", "shards_10", false);
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        FS_TRY(const EngineRound quiet,
               steady(bench, file, bench.options.seconds, [](RunWords& words) {
                   words.nodes = 10;
                   words.shards = 1000;
                   words.rate = "4000";
               }));
        bench.add("shards_1000_at_4000_a_second", "records", quiet.round);
        const double cores = quiet.round.cpuSeconds / quiet.round.seconds;
        bench.report.note("1000 shards on 10 nodes at 4000 records a second take "
                          + std::to_string(cores) + " of a processor");
    }
    return {};
}

Status runLatency(Bench& bench)
{
    BenchStream stream(bench.options.records);
    FS_TRY(const EngineWork file, prepare(bench, stream, pipelineRound));
    const double seconds = std::max(bench.options.seconds, kLatencySeconds);
    FS_TRY(const EngineRound most, engineRound(bench, file, pipelineRound));
    bench.add("most", "records", most.round);
    const auto half = static_cast<std::uint64_t>(most.round.itemsPerSecond() / 2);
    const auto needed = static_cast<std::uint64_t>(static_cast<double>(half) * (seconds + 3));
    const std::uint64_t passes = needed / stream.records() + 1;
    FS_TRY_STATUS(bench.folder.mustHold(3 * passes * stream.records() * BenchStream::kRecordBytes));
    FS_TRY_STATUS(stream.writeCsv(file.csvPath, passes));
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        FS_TRY(DiskRound bare, smallCommits(bench.path("bare"), seconds / 3));
        bench.report.addLatency("bare_fdatasync_round_" + std::to_string(i + 1),
                                std::move(bare.commitMicros));
        for (const std::uint64_t rate : {std::uint64_t{100'000}, half}) {
            const std::string name = rate == half ? "half_of_most" : "100000_a_second";
            FS_TRY(const EngineRound round, steady(bench, file, seconds, [rate](RunWords& words) {
                       words.rate = std::to_string(rate);
                   }));
            bench.add(name, "records", round.round);
            bench.report.addLatency({name + "_round_" + std::to_string(i + 1),
                                     static_cast<double>(round.latency.p50),
                                     static_cast<double>(round.latency.p99)});
        }
    }
    bench.report.note(
        "latency: from a record's scheduled time until it is durable and applied; open loop; "
        "bare_fdatasync: 4 KiB appended to a file and synced");
    return {};
}

Status runStart(Bench& bench)
{
    BenchStream stream(std::min<std::uint64_t>(bench.options.records, 10'000));
    EngineWork file{&stream, bench.path("stream.csv"), 1, {}};
    FS_TRY_STATUS(stream.writeCsv(file.csvPath, 1));
    std::vector<double> micros;
    for (std::uint32_t i = 0; i < 10 * bench.options.rounds; ++i) {
        file.dataDirectory = bench.path("data");
        FS_TRY(const Round round, startRound(file));
        bench.folder.drop(file.dataDirectory);
        micros.push_back(round.seconds * 1e6);
    }
    bench.report.addLatency("start_to_first_record_applied", std::move(micros));
    return {};
}

Status runProduce(Bench& bench)
{
    BenchStream stream(bench.options.records);
    EngineWork file{&stream, bench.path("stream.csv"), 1, {}};
    FS_TRY_STATUS(stream.writeCsv(file.csvPath, 1));
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        file.dataDirectory = bench.path("data");
        bench.add(kPlainLoop, "records", stream.plainLoop(bench.options.seconds / 6));
        FS_TRY(const Round round, produceRound(file));
        bench.folder.drop(file.dataDirectory);
        bench.add("produce", "records", round);
    }
    bench.report.addRatio("produce", kPlainLoop, false);
    bench.report.note(
        "produce: one call per record in the same process, over a socket, until all are "
        "acknowledged as durable");
    return {};
}

}  // namespace foreshard
