#include "app/bench/drill_bench.h"

#include "app/bench/bundled_model.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/policy_text.h"
#include "engine/server/report/text_line.h"
#include "engine/simulation/rehearsal.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint32_t kDrillNodes = 4;
constexpr std::uint32_t kDrillShards = 16;
constexpr double kQuietLoad = 0.2;  // of each node
constexpr double kPeakLoad = 0.8;
constexpr double kDrillsPerRound = 100;  // with the default --seconds
// A rehearsal has a limited number of records. In a longer run, most ticks of a quiet shard would
// have none.
constexpr double kDrillsPerRunMax = 50;
constexpr std::uint64_t kRiseSecondsMax = 5;

struct DrillSetup {
    std::string name;
    IntervalPolicySetting policy;
    bool hasLargeState = false;
    ModelFactory model;
};

// Each node has shards with 10, 20, 30 and 40 % of its load, each varying by a tenth.
void appendSeconds(RecordedLoads& loads, std::uint64_t count, double nodeLoad, SplitMix64& random)
{
    for (std::uint64_t i = 0; i < count; ++i) {
        auto& second = loads.seconds.emplace_back();
        for (ShardId shard{0}; shard.value < kDrillShards; ++shard.value) {
            const std::uint32_t tenths = 1 + shard.value / kDrillNodes;
            second[shard] = {NodeId{shard.value % kDrillNodes},
                             nodeLoad * tenths / 10 * (0.9 + 0.2 * random.unit())};
        }
    }
}

// One drill at a random moment of each rise.
RecordedLoads risingLoads(std::uint32_t rises, std::uint64_t seed)
{
    SplitMix64 random(seed);
    RecordedLoads loads;
    loads.nodes = kDrillNodes;
    appendSeconds(loads, 10, kQuietLoad, random);
    for (std::uint32_t rise = 0; rise < rises; ++rise) {
        const std::uint64_t length = 1 + random.below(kRiseSecondsMax);
        const std::chrono::milliseconds at(1000 * loads.seconds.size()
                                           + random.below(1000 * length));
        loads.drills[at] = {DrillKind::kKillNode, NodeId{rise % kDrillNodes}};
        for (std::uint64_t second = 1; second <= length; ++second) {
            const double progress = static_cast<double>(second) / static_cast<double>(length);
            appendSeconds(loads, 1, std::lerp(kQuietLoad, kPeakLoad, progress), random);
        }
        appendSeconds(loads, 2, kPeakLoad, random);
        appendSeconds(loads, 4 + random.below(3), kQuietLoad, random);
    }
    return loads;
}

Status measureDrills(Bench& bench, const DrillSetup& setup)
{
    const double drills =
        kDrillsPerRound * bench.options.rounds * bench.options.seconds / BenchOptions{}.seconds;
    const auto runs = static_cast<std::uint32_t>(std::ceil(drills / kDrillsPerRunMax));
    const auto rises = static_cast<std::uint32_t>(std::ceil(drills / runs));
    std::vector<double> micros;
    std::uint32_t met = 0;
    std::uint64_t lost = 0;
    std::int64_t longestMs = 0;
    double overhead = 0;
    double modelShare = 0;
    for (std::uint32_t seed = 1; seed <= runs; ++seed) {
        RecordedLoads loads = risingLoads(rises, seed);
        loads.policy = setup.policy;
        loads.hasLargeState = setup.hasLargeState;
        loads.model = setup.model;
        FS_TRY(const Rehearsed played, rehearse(loads, {BalanceCommand{BalanceMode::kOff}}));
        for (const DrillSnapshot& drill : played.drills) {
            if (!drill.over || drill.shards == 0) continue;  // counts as a miss
            micros.push_back(1000 * static_cast<double>(drill.totalMs));
            met += drill.totalMs <= setup.policy.backWithinMs ? 1U : 0U;
            lost += drill.framesLost;
            longestMs = std::max(longestMs, drill.totalMs);
        }
        overhead += played.checkpointOverhead / runs;
        modelShare += played.modelShare / runs;
    }
    bench.report.addLatency(setup.name + "_recovery", std::move(micros));
    bench.report.note(
        setup.name
        + line(": %u of %u drills recovered within %u ms (the longest took %lld), %llu frames lost",
               met, rises * runs, setup.policy.backWithinMs, static_cast<long long>(longestMs),
               static_cast<unsigned long long>(lost))
        + line("; %.2f %% of the nodes' time on checkpoints; model in use %.0f %% of the time",
               100 * overhead, 100 * modelShare));
    return {};
}

}  // namespace

Status runDrills(Bench& bench)
{
    PosixDisk disk;
    const ModelFactory model = bundledModel(disk, bench.report);
    for (const bool isLarge : {false, true}) {
        std::string text = bench.options.policy;
        // The default targets of a cluster and of one process.
        if (text.empty()) text = isLarge ? "promise:3s" : "promise:1s";
        FS_TRY(const IntervalPolicySetting policy, parsePolicy(text));
        const std::string name = isLarge ? "large_state" : "small_state";
        if (model) FS_TRY_STATUS(measureDrills(bench, {name, policy, isLarge, model}));
        FS_TRY_STATUS(measureDrills(bench, {name + "_predictor_off", policy, isLarge, {}}));
    }
    bench.report.note(
        line("simulated time; %u nodes, %u shards; node load rises from %.0f to %.0f %% in 1 to "
             "%d steps of a second, and one node is killed during each rise",
             kDrillNodes, kDrillShards, 100 * kQuietLoad, 100 * kPeakLoad,
             static_cast<int>(kRiseSecondsMax)));
    return {};
}

}  // namespace foreshard
