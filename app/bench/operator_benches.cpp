#include "app/bench/operator_benches.h"

#include "app/bench/node_latencies.h"
#include "engine/job/archive/results.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/process_stats.h"

#include <algorithm>
#include <fstream>

namespace foreshard {
namespace {

constexpr std::uint64_t kBeginMs = 1'700'000'040'000;  // a whole minute
constexpr std::chrono::milliseconds kLook{10};
constexpr double kSecondsMax = 600;

struct Row {
    std::uint64_t key = 0;
    std::uint64_t ms = 0;
};

Status writeRows(const std::string& path, std::uint64_t count,
                 const std::function<Row(std::uint64_t)>& rowOf)
{
    std::ofstream file(path);
    file << "key,value,time\n";
    for (std::uint64_t i = 0; i < count; ++i) {
        const Row row = rowOf(i);
        file << 'k' << row.key << ',' << i * 7919 % 1000 << ',' << kBeginMs + row.ms << '\n';
    }
    if (file.flush()) return {};
    return Error{Errc::kNoSpace, "write " + path + ": the disk is full: use another --directory"};
}

RunWords wordsFor(const Bench& bench, const std::string& text)
{
    RunWords words;
    words.source = "a=csv:" + bench.path("a.csv");
    if (text.starts_with("join")) words.moreSources = {"b=csv:" + bench.path("b.csv")};
    words.key = "key";
    words.time = "time";
    words.aggregates = "count,sum(value)";
    words.operators = {text};
    words.data = bench.path("data");
    words.predictor = "off";
    words.durability = "none";
    words.untilEnd = true;
    bench.folder.drop(words.data);
    return words;
}

// `look` is called again and again; the engine is stopped once it says false.
Result<Round> runEngine(const RunWords& words, const std::function<bool(EngineHost&)>& look = {})
{
    FS_TRY(EngineHostOptions options, engineOptions(words));
    const Meter meter;
    FS_TRY(const std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
    while (!host->waitUntilOver(kLook)) {
        if (look && !look(*host)) host->stop();
        if (meter.elapsedSeconds() > kSecondsMax)
            return Error{Errc::kTimeout,
                         "operators: not finished after 10 minutes: the machine is overloaded: use "
                         "an idle one"};
    }
    FS_TRY_STATUS(host->outcome());
    const SourceSnapshot source = host->snapshot().source;
    return meter.lap(source.recordsIn + source.recordsFiltered, source.bytesIn);
}

// Reads, parses and applies on one thread, into one state. Gives the stream time at the end.
Result<std::int64_t> runLoop(const StreamSchema& schema, Disk& disk, KeyedState& state)
{
    FS_TRY(const std::unique_ptr<Source> source, openSource(schema, disk, {}, 0, nullptr, true));
    std::int64_t ms = kNoTime;
    for (bool end = false; !end;) {
        FS_TRY(Source::Batch batch, source->read(1U << 20U, {}));
        state.beginFrame();
        for (RecordView record : batch.parsed.records) {
            record.streamTimeMs = ms = std::max(ms, record.streamTimeMs);
            if (record.kind == RecordKind::kData) state.apply(record, nullptr);
        }
        end = batch.end;
        if (end) ms += jobOf(schema)->reachMs();
        state.passTime(ms, 0, nullptr);
    }
    return ms;
}

Status compare(Bench& bench, const std::string& name, const RunWords& words)
{
    FS_TRY(const Round engine, runEngine(words));
    FS_TRY(const StreamSchema schema, streamSchema(words));
    FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(schema));
    PosixDisk disk;
    std::vector<std::unique_ptr<KeyedState>> states;
    const Meter meter;
    FS_TRY(const std::int64_t ms,
           runLoop(schema, disk, *states.emplace_back(std::make_unique<KeyedState>(job->keyed()))));
    bench.add(name + "_loop", "records", meter.lap(engine.items, engine.bytes));
    bench.add(name, "records", engine);
    FS_TRY(const ResultTable table, readResults(disk, words.data, *job));
    if (formatCsv(table) == formatCsv({*job, std::move(states), 0, ms})) return {};
    return Error{Errc::kCorrupt,
                 name + ": the engine's results differ from the loop's: this is a bug: report it"};
}

}  // namespace

Status benchEachOperator(Bench& bench)
{
    constexpr std::uint64_t kKeys = 10'000;
    constexpr std::uint64_t kInAMilli = 10;
    SplitMix64 random(1);
    const std::uint64_t records = bench.options.records;
    FS_TRY_STATUS(writeRows(bench.path("a.csv"), records, [&](std::uint64_t i) {
        return Row{random.below(kKeys), i / kInAMilli};
    }));
    FS_TRY_STATUS(writeRows(bench.path("b.csv"), records / kInAMilli, [&](std::uint64_t i) {
        return Row{random.below(kKeys), i};
    }));
    std::ofstream(bench.path("sum.lua"))
        << "columns = {{sum = 0}} numbers = {'value'} function apply(state, record) state.sum = "
           "state.sum + record.value end";
    const std::pair<std::string, std::string> operators[] = {
        {"own", bench.options.ownOperator},  // first: it may be refused
        {"where_and_let", "aggregate"},
        {"tumbling", "window:tumbling?size=10s"},
        {"sliding", "window:sliding?size=60s&every=10s"},
        {"session", "window:session?gap=2s"},
        {"lua", "lua:" + bench.path("sum.lua")},
        {"topk", "topk?k=10"},
        {"topk_of", "topk?k=3&of=value"},
        {"distinct", "distinct?of=value"},
        {"dedup", "dedup?within=10s"},
        {"join", "join?within=1s&select=a.value,b.value"}};
    for (const auto& [name, text] : operators) {
        if (text.empty()) continue;
        for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
            RunWords words = wordsFor(bench, text);
            if (text == "aggregate") {
                words.where = "value >= 100";
                words.lets = {"value=value * 2"};
            }
            FS_TRY_STATUS(compare(bench, name, words));
        }
        bench.report.addRatio(name, name + "_loop", false);
    }
    bench.report.note(
        "NAME_loop: the same file read, parsed and given to the same operator on one thread, "
        "without boxes, shards or checkpoints; both have the same results");
    return {};
}

Status benchOperatorMemory(Bench& bench)
{
    // docs/appendix/flag-jobs/overview.md
    constexpr std::uint64_t kBytesEach = 400;
    constexpr std::uint64_t kBytesOfEngine = 500'000'000;
    const std::uint64_t count = 5 * bench.options.records;
    FS_TRY_STATUS(writeRows(bench.path("a.csv"), count, [](std::uint64_t i) {
        return Row{i, i / 1000};
    }));
    FS_TRY_STATUS(writeRows(bench.path("b.csv"), 0, {}));
    for (const std::string text : {"window:tumbling?size=1d", "join?within=1d&select=a.value"}) {
        RunWords words = wordsFor(bench, text);
        words.untilEnd = false;
        std::uint64_t most = 0;
        FS_TRY([[maybe_unused]] const Round round, runEngine(words, [&](EngineHost& host) {
                   most = std::max(most, readProcessStats().rssBytes);
                   return host.snapshot().operators.at(0).figures.open < count;
               }));
        bench.report.note(text + ": " + std::to_string(count)
                          + " open, each with a key of its own: the process had "
                          + std::to_string(most / 1'000'000) + " MB at most; the reference states "
                          + std::to_string((kBytesOfEngine + count * kBytesEach) / 1'000'000));
    }
    return {};
}

Status benchClosing(Bench& bench)
{
    constexpr std::uint64_t kWindows = 100'000;  // and records a second
    constexpr std::uint64_t kBusyKeys = 1000;
    constexpr std::uint64_t kEnd = 3 * kWindows;  // of the windows
    // The keys of the windows fall silent: nothing but their timers closes them.
    FS_TRY_STATUS(writeRows(bench.path("a.csv"), 2 * kEnd, [](std::uint64_t i) {
        return Row{i < kWindows ? i : i % kBusyKeys, 57'000 + i * 1000 / kWindows};
    }));
    for (const bool closes : {false, true}) {
        LatencyHistogram all;
        for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
            RunWords words =
                wordsFor(bench, closes ? "window:tumbling?size=1m" : "window:tumbling?size=1d");
            words.rate = std::to_string(kWindows);
            words.durability = "sync";
            words.untilEnd = false;
            const std::vector<NodeId> nodes = {NodeId{0}, NodeId{1}, NodeId{2}, NodeId{3}};
            LatencyCounts before;
            bool over = false;
            FS_TRY([[maybe_unused]] const Round round, runEngine(words, [&](EngineHost& host) {
                       const ClusterSnapshot now = host.snapshot();
                       if (now.recordsApplied < kEnd - kWindows / 10)
                           before = latencies(host, nodes);
                       const bool closed =
                           !closes || now.operators.at(0).figures.closed >= kWindows;
                       if (closed && now.recordsApplied >= kEnd + kWindows
                           && !std::exchange(over, true))
                           all.add(since(latencies(host, nodes), before).counts());
                       return !over;
                   }));
        }
        bench.report.addLatency({closes ? "while_100000_windows_close" : "while_none_closes",
                                 static_cast<double>(all.quantile(0.5)),
                                 static_cast<double>(all.quantile(0.99))});
    }
    return {};
}

}  // namespace foreshard
