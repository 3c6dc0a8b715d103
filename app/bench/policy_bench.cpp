#include "app/bench/policy_bench.h"

#include "app/bench/node_latencies.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/host/run_options.h"
#include "engine/server/report/text_line.h"
#include "engine/common/base/split_mix.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/control/view/load_tracker.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/source/warped_source.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <map>
#include <numbers>
#include <thread>
#include <utility>

namespace foreshard {
namespace {

using std::chrono::milliseconds;

constexpr double kSwing = 0.6;    // of the rate
constexpr double kPeriod = 20;    // seconds
constexpr double kBusiest = 0.8;  // of the busiest node, at the highest rate
constexpr std::uint32_t kNodes = 4;
const std::vector<NodeId> kAllNodes = {NodeId{0}, NodeId{1}, NodeId{2}, NodeId{3}};
constexpr double kRate = 3000;  // records a second, on average
constexpr milliseconds kLook{5};
constexpr milliseconds kCalm{350};  // between two drills
// Until costs and loads are known, and the model has loaded and passed its trial.
constexpr milliseconds kWarmUp{12'000};
constexpr milliseconds kEnds = std::chrono::minutes(2);
constexpr std::int64_t kPromisedMs = 1000;
constexpr double kNoiseMs = 5;
// What the promise is to reach: checkpoints in percent of the nodes' time, recoveries' p99.
constexpr double kOverheadGoal = 1.3;
constexpr double kRecoveryGoalMs = 2600;
// And where checkpoints are dear: how long records wait without a drill, and recoveries' p99.
constexpr std::int64_t kQueueGoalMs = 20;
constexpr double kDearRecoveryGoalMs = 6000;
constexpr std::array kPolicies = {"promise:1s", "classes", "fixed:100", "fixed:1000"};
constexpr std::array kDearPolicies = {"promise:1s", "classes"};
constexpr double kWatched = 0.4;  // of each part, before the first drill

// One part of the bench.
struct Part {
    std::string policy;
    bool dear = false;  // checkpoints, as if there were much state: see `work?state=large`
    double seconds = 0;
    bool hasModel = true;
};

struct Stream {
    std::string source;
    std::string key;
    std::string pattern;
};

// The rows of the file again and again, as many as the longest part may take.
Status repeatRows(const std::string& from, bool header, const std::string& to, double rows)
{
    PosixDisk disk;
    FS_TRY(const Bytes all, disk.readWhole(from));
    const std::size_t begin = header ? all.find('\n') + 1 : 0;
    const auto lines = static_cast<double>(std::count(all.begin(), all.end(), '\n'));
    if (lines < 2) return Error{Errc::kInvalid, from + " has too few lines: use a longer stream"};
    std::ofstream out(to, std::ios::binary);
    out << all.substr(0, begin);
    for (double written = 0; written < rows && out; written += lines)
        out << all.substr(begin);
    out.close();
    if (out) return {};
    return Error{Errc::kNoSpace, "write " + to + ": the disk is full: give another --directory"};
}

Result<Stream> prepareStream(const Bench& bench)
{
    const double rows = 2 * kRate * (bench.options.seconds + 30);
    const std::string& given = bench.options.source;
    const std::string path = bench.path("stream");
    if (given.empty()) {
        BenchStream stream(200'000);
        FS_TRY_STATUS(stream.writeCsv(path, static_cast<std::uint64_t>(rows / 200'000) + 1));
        return Stream{"csv:" + path, "key", ""};
    }
    const std::size_t colon = given.find(':');
    const std::string kind = given.substr(0, colon);
    if (colon == std::string::npos || (kind != "csv" && kind != "lines" && kind != "jsonl"))
        return Error{
            Errc::kInvalid,
            "--source " + given
                + ": the benchmark reads its input repeatedly: use a csv:, jsonl: or lines: file"};
    FS_TRY_STATUS(repeatRows(given.substr(colon + 1), kind == "csv", path, rows));
    return Stream{kind + ":" + path, bench.options.key, bench.options.pattern};
}

// The rate goes from (1 - kSwing) to (1 + kSwing) of the usual one and back within kPeriod.
double driftingClock(double seconds)
{
    // The integral of 1 + kSwing x sin.
    constexpr double kTurn = 2 * std::numbers::pi / kPeriod;
    return seconds + kSwing / kTurn * (1 - std::cos(kTurn * seconds));
}

Result<std::unique_ptr<EngineHost>> start(const Stream& stream, const std::string& data,
                                          const Part& part, double scale)
{
    RunWords words;
    words.source = stream.source;
    words.key = stream.key;
    words.pattern = stream.pattern;
    words.data = data;
    words.nodes = kNodes;
    words.policy = part.policy;
    if (!part.hasModel) words.predictor = "off";
    words.rate = std::to_string(kRate);
    words.operators.emplace_back() =
        line("work?mode=wait&scale=%.6f", scale) + (part.dear ? "&state=large" : "");
    FS_TRY(EngineHostOptions options, engineOptions(words));
    if (part.seconds > 0)
        options.edge.wrapSource = [](std::unique_ptr<Source> source) {
            return warpedSource(std::move(source), driftingClock);
        };
    return EngineHost::start(std::move(options));
}

Status end(const Bench& bench, EngineHost& host, const std::string& data)
{
    host.stop();
    host.waitUntilOver(kEnds);
    FS_TRY_STATUS(host.outcome());
    host.close();
    bench.folder.drop(data);
    return {};
}

double busiest(const ClusterSnapshot& snapshot)
{
    double most = 0;
    for (const NodeSnapshot& node : snapshot.nodes)
        most = std::max(most, static_cast<double>(node.load) / kOneNode);
    return most;
}

// Of the cluster with this scale, after some seconds.
Result<double> loadAt(const Bench& bench, const Stream& stream, double scale)
{
    const std::string data = bench.path("data");
    FS_TRY(const std::unique_ptr<EngineHost> host, start(stream, data, {"classes"}, scale));
    double most = 0;
    for (int i = 0; i < 8; ++i) {
        host->waitUntilOver(milliseconds(500));
        if (i >= 4) most = std::max(most, busiest(host->snapshot()));
    }
    FS_TRY_STATUS(end(bench, *host, data));
    if (most > 0) return most;
    return Error{Errc::kInvalid, stream.source + " gives no records: check --key and --pattern"};
}

// Of the operator, at which the busiest node has `wanted` to do. A record has a cost of its own
// beside what the operator is told to use up, so one look is not enough.
Result<double> scaleFor(const Bench& bench, const Stream& stream, double wanted)
{
    double scale = 1;
    for (int look = 0; look < 3; ++look) {
        FS_TRY(const double load, loadAt(bench, stream, scale));
        scale *= std::clamp(wanted / load, 0.02, 50.0);
    }
    return scale;
}

struct Sight {
    std::vector<DrillSnapshot> drills;
    std::map<LoadClass, std::uint64_t> classes;  // of shards, looked at before each drill
    std::uint64_t intervals = 0;  // shards whose interval was another one than before
    std::uint64_t looks = 0;
    std::uint64_t withModel = 0;  // drills that began with the model in use
    double overhead = 0;
    double busiest = 0;  // node, at any look
    double p99Ms = 0;
    std::int64_t queueMicros = 0;  // p99.9 of the records before the first drill
};

Result<DrillSnapshot> kill(EngineHost& host, NodeId node)
{
    const std::uint64_t before =
        host.snapshot().drills.empty() ? 0 : host.snapshot().drills.back().id;
    Command command;
    command.actor = "bench";
    command.body = DrillCommand{DrillKind::kKillNode, node};
    host.command(std::move(command));
    while (!host.waitUntilOver(kLook)) {
        const ClusterSnapshot now = host.snapshot();
        if (!now.drills.empty() && now.drills.back().id > before && now.drills.back().over)
            return now.drills.back();
    }
    FS_TRY_STATUS(host.outcome());
    return Error{Errc::kInvalid, "the stream ended too early: use fewer --seconds"};
}

Result<Sight> drillFor(const Bench& bench, const Stream& stream, const Part& part, double scale)
{
    const std::string data = bench.path("data");
    FS_TRY(const std::unique_ptr<EngineHost> host, start(stream, data, part, scale));
    host->waitUntilOver(kWarmUp);
    Sight sight;
    std::map<ShardId, std::uint32_t> before;
    const Meter meter;
    const LatencyCounts began = latencies(*host, kAllNodes);
    host->waitUntilOver(milliseconds(static_cast<int>(1000 * kWatched * part.seconds)));
    sight.queueMicros = since(latencies(*host, kAllNodes), began).quantile(0.999);
    for (std::uint32_t i = 0; meter.elapsedSeconds() < part.seconds; ++i) {
        const ClusterSnapshot now = host->snapshot();
        sight.busiest = std::max(sight.busiest, busiest(now));
        sight.withModel += now.predictor.gateCode == GateCode::kModel ? 1U : 0U;
        for (const ShardSnapshot& shard : now.shards) {
            ++sight.looks;
            ++sight.classes[shard.loadClass];
            sight.intervals +=
                std::exchange(before[shard.id], shard.intervalMs) != shard.intervalMs;
        }
        FS_TRY(DrillSnapshot drill, kill(*host, NodeId{i % kNodes}));
        sight.drills.push_back(std::move(drill));
        host->waitUntilOver(kCalm);
    }
    const ClusterSnapshot last = host->snapshot();
    sight.overhead = last.checkpointOverhead;
    sight.p99Ms = static_cast<double>(last.latencyOfRun.p99) / 1000;
    FS_TRY_STATUS(end(bench, *host, data));
    return sight;
}

double percent(std::uint64_t part, std::uint64_t whole)
{
    return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

const char* verdict(bool reached) { return reached ? "reached" : "NOT reached"; }

std::string goal(const Sight& sight, double p99Ms)
{
    const bool reached = 100 * sight.overhead <= kOverheadGoal && p99Ms <= kRecoveryGoalMs;
    return line(
        "goal: checkpoints at most %.1f %%, recoveries' p99 at most %.0f ms: %.2f %% and %.0f ms, "
        "%s",
        kOverheadGoal, kRecoveryGoalMs, 100 * sight.overhead, p99Ms, verdict(reached));
}

std::string dearGoal(const Sight& sight, double p99Ms)
{
    // The histogram knows latencies to a quarter: the step that holds the goal reaches it.
    const int step = LatencyHistogram::bucketOf(kQueueGoalMs * 1000);
    const bool reached =
        LatencyHistogram::bucketOf(sight.queueMicros) <= step && p99Ms <= kDearRecoveryGoalMs;
    return line(
        "goal: 99.9 %% of the records applied within %lld ms while no node fails, recoveries' p99 "
        "at most %.0f ms: %.0f ms and %.0f ms, %s",
        static_cast<long long>(kQueueGoalMs), kDearRecoveryGoalMs,
        static_cast<double>(sight.queueMicros) / 1000, p99Ms, verdict(reached));
}

std::string figureName(const Part& part)
{
    const std::string policy = part.policy + (part.dear ? "_dear" : "");
    return part.hasModel ? policy : policy + "_predictor_off";
}

void add(Bench& bench, const Part& part, const Sight& sight)
{
    const std::string policy = figureName(part);
    std::vector<double> micros;
    std::uint64_t kept = 0;
    std::uint64_t foreseen = 0;
    std::uint64_t nearly = 0;  // or so few milliseconds off that it is the noise of any machine
    std::uint64_t lost = 0;
    std::int64_t longest = 0;
    for (const DrillSnapshot& drill : sight.drills) {
        micros.push_back(static_cast<double>(drill.totalMs) * 1000);
        kept += drill.totalMs <= kPromisedMs ? 1U : 0U;
        const double off = std::abs(static_cast<double>(drill.forecastMs - drill.totalMs));
        const bool within = off <= 0.2 * static_cast<double>(drill.totalMs);
        foreseen += within ? 1U : 0U;
        nearly += within || off <= kNoiseMs ? 1U : 0U;
        lost += drill.framesLost;
        longest = std::max(longest, drill.totalMs);
    }
    std::sort(micros.begin(), micros.end());
    const double p99Ms = micros.empty() ? 0 : micros[(micros.size() - 1) * 99 / 100] / 1000;
    bench.report.addLatency(policy + "_recovery", std::move(micros));
    const auto shareOf = [&sight](LoadClass loadClass) {
        const auto found = sight.classes.find(loadClass);
        return found == sight.classes.end() ? 0 : percent(found->second, sight.looks);
    };
    const std::string name = policy + ": ";
    bench.report.note(
        name
        + line("%zu drills, %.1f %% recovered within %lld ms (the longest took %lld), forecast "
               "within 20 %% in %.1f %%, or %.0f ms in %.1f %%, %llu frames lost",
               sight.drills.size(), percent(kept, sight.drills.size()),
               static_cast<long long>(kPromisedMs), static_cast<long long>(longest),
               percent(foreseen, sight.drills.size()), kNoiseMs,
               percent(nearly, sight.drills.size()), static_cast<unsigned long long>(lost)));
    bench.report.note(name
                      + line("%.2f %% of the nodes' time on checkpoints, p99 of all records %.0f "
                             "ms, p99.9 before the first drill %.0f ms; peak node load %.0f %%",
                             100 * sight.overhead, sight.p99Ms,
                             static_cast<double>(sight.queueMicros) / 1000, 100 * sight.busiest));
    bench.report.note(name
                      + line("high %.0f %%, medium %.0f %%, low %.0f %% of shard-time; the "
                             "interval changed in %.0f %% of the samples",
                             shareOf(LoadClass::kHigh), shareOf(LoadClass::kMedium),
                             shareOf(LoadClass::kLow), percent(sight.intervals, sight.looks)));
    bench.report.note(name
                      + line("model in use at %.0f %% of the drills",
                             percent(sight.withModel, sight.drills.size())));
    bench.report.note(name + (part.dear ? dearGoal(sight, p99Ms) : goal(sight, p99Ms)));
}

// What control does for the loads of a thousand busy shards, ten times a second.
Round loadTicks(double seconds)
{
    constexpr std::uint32_t kShards = 1000;
    constexpr std::uint32_t kOwners = 50;
    LoadTracker tracker({kOwners, kShards, 0});
    AssignmentState assignment;
    AssignmentEntry first = makeBootstrap(kOwners, kShards, RoutingMode::kKeyed, {});
    first.index = 1;
    first.policy.kind = PolicyKind::kPromise;
    applyEntry(assignment, first);
    std::map<ShardId, NodeId> owners;
    EdgeReport report;
    for (const auto& [id, shard] : assignment.shards) {
        owners[id] = shard.node;
        EdgeShardReport& entry = report.shards.emplace_back();
        entry.tick.shard = id;
        entry.tick.records = 50;
    }
    SplitMix64 random(5);
    Instant now{1'000'000'000};
    const auto pass = [&] {
        now = now + Nanos{milliseconds(100)};
        for (EdgeShardReport& entry : report.shards)
            entry.tick.actual = 20'000 + static_cast<Ppm>(random.below(20'000));
        tracker.onEdgeReport(report, owners, now);
        tracker.decide(assignment, now);
    };
    for (int i = 0; i < 100; ++i)  // until every horizon is scored
        pass();
    const Meter meter;
    std::uint64_t ticks = 0;
    for (; meter.elapsedSeconds() < seconds; ++ticks)
        pass();
    return meter.lap(ticks, 0);
}

// The parts with the model take as long together as if each policy had --seconds. Those of the
// first policy are repeated without the model.
std::vector<Part> partsOf(const BenchOptions& options)
{
    std::vector<Part> parts;
    if (!options.policy.empty()) parts = {{options.policy, false}, {options.policy, true}};
    if (parts.empty()) {
        for (const char* policy : kPolicies)
            parts.push_back({policy, false});
        for (const char* policy : kDearPolicies)
            parts.push_back({policy, true});
    }
    const auto policies = options.policy.empty() ? kPolicies.size() : 1;
    for (Part& part : parts)
        part.seconds =
            options.seconds * static_cast<double>(policies) / static_cast<double>(parts.size());
    std::vector<Part> all;
    for (const Part& part : parts) {
        all.push_back(part);
        if (part.policy == parts.front().policy) all.emplace_back(part).hasModel = false;
    }
    return all;
}

}  // namespace

Status runPolicy(Bench& bench)
{
    bench.add("load_tick_1000_shards", "ticks", loadTicks(std::min(1.0, bench.options.seconds)));
    FS_TRY(const Stream stream, prepareStream(bench));
    FS_TRY(const double scale, scaleFor(bench, stream, kBusiest / (1 + kSwing)));
    for (const Part& part : partsOf(bench.options)) {
        FS_TRY(const Sight sight, drillFor(bench, stream, part, scale));
        add(bench, part, sight);
    }
    bench.report.note(
        line("4 nodes, 16 shards; %.0f records per second on average, varying by %.0f %% within "
             "%.0f s; the record cost is set for a peak node load of %.0f %%",
             kRate, 100 * kSwing, kPeriod, 100 * kBusiest));
    bench.report.note(
        "expensive: simulates large state; a checkpoint takes its node 10 to 110 ms, and a shard "
        "loads half a second longer");
    return {};
}

}  // namespace foreshard
