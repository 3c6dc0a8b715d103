#include "app/bench/reshard_bench.h"

#include "app/bench/bundled_model.h"
#include "engine/server/report/text_line.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/forecast/predict/training/predict_commands.h"
#include "engine/forecast/predict/training/tick_generator.h"
#include "engine/simulation/rehearsal.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint32_t kNodes = 4;
constexpr double kMean = 0.66;  // that each node has to do
constexpr std::size_t kSeconds = 600;
constexpr std::size_t kTicks = 10;  // in a second

struct Case {
    std::string name;
    RecordedLoads loads;
    bool isRecorded = false;
};

struct Outcome {
    double p99Ms = 0;
    double meanMs = 0;
    double fullSeconds = 0;
    double movesAMinute = 0;
    double modelShare = 0;
};

// All nodes together have the same to do in every second, so that places decide, and not how many
// nodes there are. No shard has more than one node can do: moves could not help it.
void level(RecordedLoads& loads)
{
    for (auto& second : loads.seconds) {
        double sum = 0;
        for (const auto& [shard, load] : second)
            sum += load.load;
        const double scale = sum > 0 ? kMean * kNodes / sum : 0;
        for (auto& [shard, load] : second)
            load.load = std::min(load.load * scale, 0.9);
    }
}

Case keyedStream(std::uint64_t seed)
{
    Case made{line("keyed stream, seed %d", static_cast<int>(seed)), {}};
    made.loads.nodes = kNodes;
    TickGenerator generator({.seed = seed, .shards = 16, .nodes = kNodes});
    for (std::size_t second = 0; second < kSeconds; ++second) {
        auto& loads = made.loads.seconds.emplace_back();
        for (std::size_t tick = 0; tick < kTicks; ++tick) {
            for (const ShardTick& shard : generator.next()) {
                RecordedLoad& load = loads[shard.shard];
                load.node = NodeId{shard.shard.value % kNodes};
                load.load += static_cast<double>(shard.actual) / kOneNode / kTicks;
            }
        }
    }
    level(made.loads);
    return made;
}

// Each trace is cut into shards of its own, a step of it a second.
Result<Case> traces(const std::vector<std::string>& paths)
{
    Case made{line("%d recorded traces", static_cast<int>(paths.size())), {}, true};
    made.loads.nodes = kNodes;
    made.loads.seconds.resize(kSeconds);
    constexpr std::uint32_t kPieces = 3;  // of each, from its end on
    PosixDisk disk;
    ShardId shard{0};
    for (const std::string& path : paths) {
        FS_TRY(const Bytes text, disk.readWhole(path));
        FS_TRY(const ColumnValues column, readColumn(path, text, ""));
        const std::size_t rows = column.values.size();
        if (rows < kSeconds)
            return Error{Errc::kInvalid, path + ": too short: give a trace of "
                                             + std::to_string(kSeconds) + " rows or more"};
        for (std::uint32_t piece = 0; piece < kPieces; ++piece, ++shard.value) {
            const std::size_t first = (rows - kSeconds) * piece / kPieces;
            double sum = 0;
            for (std::size_t i = 0; i < kSeconds; ++i)
                sum += column.values[first + i];
            for (std::size_t i = 0; i < kSeconds; ++i)
                made.loads.seconds[i][shard] = {NodeId{shard.value % kNodes},
                                                sum > 0 ? column.values[first + i] / sum : 0};
        }
    }
    level(made.loads);
    return made;
}

Result<Outcome> play(RecordedLoads loads, BalanceMode mode, bool forecasts,
                     const ModelFactory& model = {})
{
    loads.model = model;
    loads.forecasts = forecasts;
    loads.policy.kind = PolicyKind::kPromise;
    FS_TRY(const Rehearsed played, rehearse(loads, {BalanceCommand{mode}}));
    const double minutes = static_cast<double>(loads.seconds.size()) / 60;
    return Outcome{1000 * played.waitP99, 1000 * played.waitMean, played.fullSeconds,
                   static_cast<double>(played.moves) / minutes, played.modelShare};
}

double ratio(double a, double b) { return b > 0 ? a / b : 1; }

// Of several cases, geometric means: forecasts beside recent loads.
class Ratios {
public:
    void add(const Outcome& foresees, const Outcome& reacts)
    {
        p99_ += std::log(ratio(foresees.p99Ms, reacts.p99Ms));
        mean_ += std::log(ratio(foresees.meanMs, reacts.meanMs));
        foreseen_ += foresees.fullSeconds;
        reacted_ += reacts.fullSeconds;
        moves_ += std::log(std::max(0.01, ratio(foresees.movesAMinute, reacts.movesAMinute)));
        ++cases_;
    }
    double p99() const { return std::exp(p99_ / cases_); }
    double mean() const { return std::exp(mean_ / cases_); }
    double tooMuch() const { return ratio(foreseen_, reacted_); }
    double moves() const { return std::exp(moves_ / cases_); }

private:
    double p99_ = 0;
    double mean_ = 0;
    double foreseen_ = 0;
    double reacted_ = 0;
    double moves_ = 0;
    double cases_ = 0;
};

const char* reached(bool yes) { return yes ? "reached" : "NOT reached"; }

void tell(Bench& bench, const Case& one, const char* how, const Outcome& outcome)
{
    bench.report.note(line(
        "%s, %s: p99 %.0f ms, mean %.0f ms, %.0f node-seconds of overload, %.1f moves per minute",
        one.name.c_str(), how, outcome.p99Ms, outcome.meanMs, outcome.fullSeconds,
        outcome.movesAMinute));
}

}  // namespace

Status runReshard(Bench& bench)
{
    std::vector<Case> cases;
    for (std::uint64_t seed = 1; seed <= bench.options.rounds; ++seed)
        cases.push_back(keyedStream(seed));
    if (!bench.options.traces.empty()) {
        FS_TRY(Case recorded, traces(bench.options.traces));
        cases.push_back(std::move(recorded));
    }
    Ratios keyed;
    Ratios recorded;
    Ratios ofModel;
    PosixDisk disk;
    const ModelFactory model = bundledModel(disk, bench.report);
    for (const Case& one : cases) {
        FS_TRY(const Outcome stays, play(one.loads, BalanceMode::kOff, true));
        FS_TRY(const Outcome reacts, play(one.loads, BalanceMode::kAuto, false));
        FS_TRY(const Outcome modelOff, play(one.loads, BalanceMode::kAuto, true));
        FS_TRY(const Outcome foresees, play(one.loads, BalanceMode::kAuto, true, model));
        tell(bench, one, "no moves", stays);
        tell(bench, one, "by recent loads", reacts);
        tell(bench, one, "by forecasts with --predictor off", modelOff);
        tell(bench, one, "by forecasts", foresees);
        bench.report.note(one.name
                          + line(": model in use %.0f %% of the time", 100 * foresees.modelShare));
        ofModel.add(foresees, modelOff);
        (one.isRecorded ? recorded : keyed).add(foresees, reacts);
    }
    bench.report.note(
        line("model compared with --predictor off, all loads: p99 %.2f times, mean %.2f, "
             "overload %.2f, moves %.2f",
             ofModel.p99(), ofModel.mean(), ofModel.tooMuch(), ofModel.moves()));
    bench.report.note(
        line("goal: forecasts compared with recent loads, keyed streams: p99 %.2f times (at most "
             "0.55), overload %.2f (0.5), %s",
             keyed.p99(), keyed.tooMuch(), reached(keyed.p99() <= 0.55 && keyed.tooMuch() <= 0.5)));
    if (!bench.options.traces.empty())
        bench.report.note(
            line("goal: likewise, recorded traces: mean %.2f times (at most 0.90), "
                 "moves %.2f (1), %s",
                 recorded.mean(), recorded.moves(),
                 reached(recorded.mean() <= 0.9 && recorded.moves() <= 1)));
    bench.report.note(line("%d nodes at an average load of %.0f %%, %d s each",
                           static_cast<int>(kNodes), 100 * kMean, static_cast<int>(kSeconds)));
    return {};
}

}  // namespace foreshard
