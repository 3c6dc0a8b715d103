#include "app/bench/shard_benches.h"

#include "app/bench/node_latencies.h"
#include "engine/server/host/engine_host.h"
#include "engine/common/base/latency_histogram.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <thread>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kLook{1};
constexpr milliseconds kReports{150};  // until every node has told its latencies
constexpr double kPatience = 300;      // seconds
constexpr std::uint32_t kMoves = 8;    // of a round
constexpr double kBytesPerKey = 60;    // of state in a checkpoint, about
constexpr std::size_t kRowBytes = 100;
constexpr std::uint64_t kManyKeys = 1'000'000;
constexpr std::uint64_t kBacklogRows = 1'000'000;  // 100 MB
// Shard 0 is on node 0, and shard 1 stays on node 1; the other two have nothing to do.
constexpr ShardId kMoving{0};
constexpr NodeId kHome{0};
constexpr NodeId kAway{2};

// Each of the keys once, and then any of them.
Status writeKeys(const std::string& path, std::uint64_t keys, std::uint64_t rows,
                 std::size_t rowBytes = kRowBytes)
{
    constexpr std::size_t kBlock = 4U << 20U;
    FS_TRY(const UniqueFd file,
           openFile(path, O_WRONLY | O_CREAT | O_TRUNC, "write the benchmark's stream"));
    SplitMix64 random(7);
    Bytes block = "key,value,payload\n";
    std::uint64_t position = 0;
    std::array<char, kRowBytes> row{};
    row.fill('p');
    std::memcpy(row.data(), "k00000000,1.25,", 15);
    row[rowBytes - 1] = '\n';
    for (std::uint64_t i = 0; i <= rows; ++i) {
        if (block.size() >= kBlock || i == rows) {
            FS_TRY_STATUS(writeAt(file.get(), block, position, path));
            position += block.size();
            block.clear();
        }
        std::uint64_t key = i < keys ? i : random.below(keys);
        for (std::size_t at = 8; at > 0; --at, key /= 10)
            row[at] = static_cast<char>('0' + key % 10);
        block.append(row.data(), rowBytes);
    }
    return {};
}

struct Wanted {
    std::uint64_t rate = 0;
    bool follow = true;
    StandbyFor standby = StandbyFor::kNone;
    const char* policy = "fixed:1000";
    std::uint32_t nodes = 4;
    std::uint32_t shards = 2;
};

Result<std::unique_ptr<EngineHost>> startEngine(const std::string& csv, const std::string& data,
                                                const Wanted& wanted)
{
    RunWords words;
    words.source = "csv:" + csv;
    words.key = "key";
    words.value = "value";
    words.data = data;
    words.nodes = wanted.nodes;
    words.shards = wanted.shards;
    words.predictor = "off";
    words.policy = wanted.policy;
    if (wanted.rate > 0) words.rate = std::to_string(wanted.rate);
    FS_TRY(EngineHostOptions options, engineOptions(words));
    options.control.movesFollow = wanted.follow;
    options.control.standby = wanted.standby;
    return EngineHost::start(std::move(options));
}

// Looks every millisecond until `holds`.
template <class Holds>
Result<double> waitUntil(EngineHost& host, const char* what, Holds holds)
{
    const Meter meter;
    while (!holds(host.snapshot())) {
        if (host.waitUntilOver(kLook)) {
            FS_TRY_STATUS(host.outcome());
            return Error{Errc::kInvalid,
                         std::string(what) + ": the stream ended too early: use fewer --seconds"};
        }
        if (meter.elapsedSeconds() > kPatience)
            return Error{Errc::kTimeout, std::string(what) + ": not within five minutes: the disk "
                                                             "or the machine is very slow"};
    }
    return meter.elapsedSeconds() * 1000;
}

const ShardSnapshot* shardOf(const ClusterSnapshot& snapshot, ShardId id)
{
    for (const ShardSnapshot& shard : snapshot.shards)
        if (shard.id == id) return &shard;
    return nullptr;
}

bool isQuiet(const ClusterSnapshot& snapshot)
{
    return !snapshot.shards.empty()
           && std::all_of(snapshot.shards.begin(), snapshot.shards.end(),
                          [](const ShardSnapshot& shard) {
                              return shard.state == ShardState::kLive && shard.hasCheckpoint;
                          });
}

bool hasNoPlan(const ClusterSnapshot& snapshot)
{
    return std::all_of(snapshot.plans.begin(), snapshot.plans.end(),
                       [](const PlanSnapshot& plan) { return plan.left == 0; });
}

// Gathers latencies of the moving shard and of the other one.
struct Sight {
    LatencyHistogram moving;
    LatencyHistogram staying;
    std::vector<double> pauses;  // microseconds, as the engine tells them

    void add(BenchReport& report, const std::string& name) const
    {
        const auto micros = [](const LatencyHistogram& of, double share) {
            return static_cast<double>(of.quantile(share));
        };
        report.addLatency({name + "_its_records", micros(moving, 0.5), micros(moving, 0.99)});
        report.addLatency({name + "_other_shard", micros(staying, 0.5), micros(staying, 0.99)});
        report.addLatency(name + "_pause", pauses);
    }
};

// Does `change` and waits until `done`; what was measured meanwhile goes into `sight`.
template <class Change, class Done>
Status watched(EngineHost& host, Sight& sight, Change change, Done done)
{
    const std::vector<NodeId> others = {kHome, kAway, NodeId{3}};
    const LatencyCounts moving = latencies(host, others);
    const LatencyCounts staying = latencies(host, {NodeId{1}});
    change();
    FS_TRY(const double took, waitUntil(host, "a change of the shard map", done));
    static_cast<void>(took);
    std::this_thread::sleep_for(kReports);
    sight.moving.add(since(latencies(host, others), moving).counts());
    sight.staying.add(since(latencies(host, {NodeId{1}}), staying).counts());
    return {};
}

Command commandOf(CommandBody body)
{
    Command command;
    command.actor = "bench";
    command.body = std::move(body);
    return command;
}

Status moveRound(EngineHost& host, std::uint32_t count, Sight& quiet, Sight& moves)
{
    for (std::uint32_t i = 0; i < count; ++i) {
        FS_TRY_STATUS(watched(
            host, quiet, [] { std::this_thread::sleep_for(kReports); },
            [](const ClusterSnapshot&) { return true; }));
        const NodeId to = i % 2 == 0 ? kAway : kHome;
        const std::uint64_t before = host.snapshot().movesDone;
        FS_TRY_STATUS(watched(
            host, moves,
            [&] {
                host.command(commandOf(MoveCommand{{kMoving}, to}));
            },
            [before](const ClusterSnapshot& now) { return now.movesDone > before; }));
        const ClusterSnapshot now = host.snapshot();
        if (!now.moves.empty())
            moves.pauses.push_back(static_cast<double>(now.moves.back().pauseMs) * 1000);
    }
    return {};
}

// Splits the shard, and merges the new one into it again.
Status reslotRound(EngineHost& host, std::uint32_t count, Sight& splits, Sight& merges)
{
    for (std::uint32_t i = 0; i < count; ++i) {
        const auto settled = [](std::size_t shards) {
            return [shards](const ClusterSnapshot& now) {
                return now.shards.size() == shards && isQuiet(now) && hasNoPlan(now);
            };
        };
        FS_TRY_STATUS(watched(
            host, splits,
            [&] {
                host.command(commandOf(SplitCommand{kMoving, kAway}));
            },
            settled(3)));
        const ShardId fresh = host.snapshot().shards.back().id;
        // Refused until the split is settled.
        FS_TRY_STATUS(watched(
            host, merges, [] {},
            [&](const ClusterSnapshot& now) {
                if (now.shards.size() == 3 && now.seq % 50 == 0)
                    host.command(commandOf(MergeCommand{kMoving, fresh}));
                return now.shards.size() == 2 && isQuiet(now) && hasNoPlan(now);
            }));
    }
    return {};
}

// How fast the engine takes such a stream with two shards that have all keys.
Result<std::uint64_t> mostRecords(const Bench& bench, const std::string& csv, std::uint64_t keys)
{
    const std::string data = bench.path("most");
    FS_TRY(const std::unique_ptr<EngineHost> host, startEngine(csv, data, {}));
    FS_TRY(const double filled,
           waitUntil(*host, "the keys are read",
                     [keys](const ClusterSnapshot& now) { return now.recordsApplied >= keys; }));
    static_cast<void>(filled);
    // Long enough for the checkpoints of a large state to cost what they cost.
    const milliseconds span(keys > kManyKeys ? 15'000 : 1'000);
    std::this_thread::sleep_for(milliseconds(1000));
    const std::uint64_t before = host->snapshot().recordsApplied;
    const Meter meter;
    std::this_thread::sleep_for(span);
    const std::uint64_t records = host->snapshot().recordsApplied - before;
    const double seconds = meter.elapsedSeconds();
    host->stop();
    host->waitUntilOver(std::chrono::minutes(2));
    FS_TRY_STATUS(host->outcome());
    host->close();
    bench.folder.drop(data);
    return static_cast<std::uint64_t>(static_cast<double>(records) / seconds);
}

struct Size {
    const char* name;
    double bytes;  // of the moving shard's state
    std::uint32_t rounds;
    std::uint32_t moves = kMoves;  // of a round; half as many splits and merges
    std::size_t rowBytes = kRowBytes;
};

Status moveAtSize(Bench& bench, const Size& size)
{
    const auto keys = static_cast<std::uint64_t>(2 * size.bytes / kBytesPerKey);
    const std::string csv = bench.path("keys.csv");
    // For as long as the longest round may take, at the greatest rate.
    const std::uint64_t rows = 20'000'000 + 2 * keys;
    FS_TRY_STATUS(bench.folder.mustHold(4 * rows * size.rowBytes));
    FS_TRY_STATUS(writeKeys(csv, keys, rows, size.rowBytes));
    FS_TRY(const std::uint64_t most, mostRecords(bench, csv, keys));
    Sight quiet;
    Sight behindStops;  // where what has waited is still being caught up with
    Sight follow;
    Sight stop;
    Sight splits;
    Sight merges;
    for (std::uint32_t i = 0; i < 2 * size.rounds; ++i) {
        const bool follows = i % 2 == 0;
        const std::string data = bench.path("data");
        Wanted wanted;
        wanted.rate = most / 2;
        wanted.follow = follows;
        FS_TRY(const std::unique_ptr<EngineHost> host, startEngine(csv, data, wanted));
        FS_TRY(const double filled,
               waitUntil(*host, "the keys are read", [keys](const ClusterSnapshot& now) {
                   return now.recordsApplied >= keys && isQuiet(now);
               }));
        static_cast<void>(filled);
        std::this_thread::sleep_for(milliseconds(1200));  // until the checkpoints have all of it
        FS_TRY_STATUS(
            moveRound(*host, size.moves, follows ? quiet : behindStops, follows ? follow : stop));
        if (follows) FS_TRY_STATUS(reslotRound(*host, size.moves / 2, splits, merges));
        host->stop();
        host->waitUntilOver(std::chrono::minutes(2));
        FS_TRY_STATUS(host->outcome());
        host->close();
        bench.folder.drop(data);
    }
    const std::string name = size.name;
    quiet.add(bench.report, name + "_quiet");
    follow.add(bench.report, name + "_move");
    stop.add(bench.report, name + "_stop_and_copy");
    splits.add(bench.report, name + "_split");
    merges.add(bench.report, name + "_merge");
    bench.report.note(name + ": " + std::to_string(keys) + " keys in two shards, "
                      + std::to_string(most / 2) + " records per second: half of the maximum");
    return {};
}

// From the death of shard 0's node until the shard is live again.
Result<std::vector<double>> killRound(const Bench& bench, const std::string& csv,
                                      StandbyFor standby)
{
    std::vector<double> micros;
    const std::string data = bench.path("data");
    Wanted wanted;
    wanted.rate = 100'000;
    wanted.standby = standby;
    wanted.policy = "fixed:100";
    FS_TRY(const std::unique_ptr<EngineHost> host, startEngine(csv, data, wanted));
    for (std::uint32_t i = 0; i < kMoves; ++i) {
        FS_TRY(const double ready,
               waitUntil(*host, "the shards are live", [standby](const ClusterSnapshot& now) {
                   const ShardSnapshot* shard = shardOf(now, kMoving);
                   const bool followed =
                       standby == StandbyFor::kNone || (shard != nullptr && shard->standbyReady);
                   return followed && isQuiet(now) && now.recordsApplied > 50'000;
               }));
        static_cast<void>(ready);
        std::this_thread::sleep_for(milliseconds(700));
        const ClusterSnapshot before = host->snapshot();
        const ShardSnapshot* shard = shardOf(before, kMoving);
        const Epoch epoch = shard->epoch;
        host->killNode(shard->node);
        FS_TRY(const double took,
               waitUntil(*host, "the shard is live again", [epoch](const ClusterSnapshot& now) {
                   const ShardSnapshot* again = shardOf(now, kMoving);
                   return again != nullptr && again->epoch > epoch
                          && again->state == ShardState::kLive;
               }));
        micros.push_back(took * 1000);
    }
    host->stop();
    host->waitUntilOver(std::chrono::minutes(2));
    FS_TRY_STATUS(host->outcome());
    host->close();
    bench.folder.drop(data);
    return micros;
}

// What an engine leaves that is killed with everything in its boxes and nothing in a checkpoint.
Result<std::uint64_t> leaveBacklog(const std::string& csv, const std::string& data,
                                   const std::string& copy)
{
    Wanted wanted;
    wanted.policy = "fixed:600000";
    wanted.shards = 16;
    FS_TRY(const std::unique_ptr<EngineHost> host, startEngine(csv, data, wanted));
    FS_TRY(const double read, waitUntil(*host, "the backlog is read", [](const auto& now) {
               return now.recordsApplied >= kBacklogRows;
           }));
    static_cast<void>(read);
    const std::uint64_t records = host->snapshot().recordsApplied;
    std::error_code failed;
    std::filesystem::copy(data, copy, std::filesystem::copy_options::recursive, failed);
    host->stop();
    host->waitUntilOver(std::chrono::minutes(2));
    if (failed) return Error{Errc::kIo, "copy " + data + ": " + failed.message()};
    return records;
}

Status backlogRounds(Bench& bench)
{
    const std::string csv = bench.path("backlog.csv");
    FS_TRY_STATUS(writeKeys(csv, 100'000, kBacklogRows));
    std::vector<double> micros;
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        const std::string data = bench.path("data");
        const std::string copy = bench.path("killed");
        FS_TRY(const std::uint64_t records, leaveBacklog(csv, data, copy));
        Wanted wanted;
        wanted.policy = "fixed:600000";
        wanted.shards = 0;
        wanted.nodes = 0;
        const Meter meter;
        FS_TRY(const std::unique_ptr<EngineHost> host, startEngine(csv, copy, wanted));
        FS_TRY(const double took,
               waitUntil(*host, "the backlog is applied", [records](const ClusterSnapshot& now) {
                   return now.recordsApplied >= records;
               }));
        static_cast<void>(took);
        const Round round = meter.lap(records, records * kRowBytes);
        micros.push_back(round.seconds * 1e6);
        bench.add("replay_100_MB", "records", round);
        host->stop();
        host->waitUntilOver(std::chrono::minutes(2));
        FS_TRY_STATUS(host->outcome());
        host->close();
        bench.folder.drop(data);
        bench.folder.drop(copy);
    }
    bench.report.addLatency("whole_engine_with_100_MB", std::move(micros));
    return {};
}

}  // namespace

Status runMove(Bench& bench)
{
    const std::uint32_t rounds = bench.options.rounds;
    // Seventeen million keys want minutes: only when that was asked for.
    if (bench.options.seconds >= 60) {
        FS_TRY_STATUS(moveAtSize(bench, {"500_MB", 500e6, 1, 2, 24}));
    } else {
        FS_TRY_STATUS(moveAtSize(bench, {"2_MB", 2e6, rounds}));
        FS_TRY_STATUS(moveAtSize(bench, {"20_MB", 20e6, rounds}));
    }
    bench.report.note(
        "latency of records from when they were due; a move counts from the command until 150 ms "
        "after its end; stop_and_copy: the shard stops, and the target restores its newest "
        "checkpoint; --seconds 60: 500 MB instead");
    return {};
}

Status runRecovery(Bench& bench)
{
    const std::string csv = bench.path("keys.csv");
    FS_TRY_STATUS(writeKeys(csv, 20'000, 10'000'000));
    std::vector<double> restored;
    std::vector<double> followed;
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        for (const StandbyFor standby : {StandbyFor::kNone, StandbyFor::kAll}) {
            FS_TRY(const std::vector<double> micros, killRound(bench, csv, standby));
            std::vector<double>& all = standby == StandbyFor::kNone ? restored : followed;
            all.insert(all.end(), micros.begin(), micros.end());
        }
    }
    bench.report.addLatency("shard_restored", std::move(restored));
    bench.report.addLatency("shard_with_standby", std::move(followed));
    FS_TRY_STATUS(backlogRounds(bench));
    bench.report.note(
        "shard: from its node's unannounced failure until it is live elsewhere; 100000 records per "
        "second, a checkpoint every 100 ms");
    return {};
}

}  // namespace foreshard
