#include "engine/server/diagnosis/lag_cause.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/time_shares.h"

#include <cctype>

namespace foreshard {
namespace {

// In threads.
constexpr double kBusyLoad = 0.5;
constexpr double kNoticeableLoad = 0.1;
// A machine is starved if it gets less than this, and waits three times as long.
constexpr double kStarvedCores = 0.25;
constexpr double kStarvedWaitFactor = 3;
constexpr double kSpillLoadMin = 0.03;
constexpr double kSpillWarningShare = 0.1;
constexpr double kSpillCauseShare = 0.25;
constexpr double kFunctionShareMin = 0.4;
constexpr double kFanOutMin = 10;
constexpr WallMillis kFanOutWindowMs = 30'000;
constexpr std::size_t kKeyBytesShown = 60;

using Cause = std::optional<Finding>;

auto ofKind(WorkKind kind)
{
    return [kind](const TimeShare& one) { return one.kind == kind; };
}

// A sink or a disk that commits in groups is always busy, also while it keeps up.
bool occupiesAWorker(const TimeShare& one)
{
    return one.kind != WorkKind::kSinks && one.kind != WorkKind::kLogging
           && one.kind != WorkKind::kProcessor;
}

std::string takes(double share) { return " takes " + spokenPercent(share) + " of the time"; }

std::string inLine(std::uint32_t line)
{
    return line == 0 ? "" : " in line " + std::to_string(line);
}

// More partitions help if there are both inputs and machines for them.
std::string adviceOnCapacity(const ClusterSnapshot& status)
{
    std::uint64_t inputs = 0;
    for (const PartitionSnapshot& one : status.partitions)
        inputs += one.inputCount;
    // Each further table has an input of its own, which says nothing about dividing one.
    inputs -= std::min<std::uint64_t>(inputs, std::max(status.source.tables.size(), 1UZ) - 1);
    const auto nodes = std::ranges::count_if(status.machines, [](const MachineSnapshot& one) {
        return one.roles.contains("node") && !one.leaving;
    });
    const std::uint64_t useful = std::min(inputs, static_cast<std::uint64_t>(nodes));
    if (useful <= status.partitions.size()) return "rebalance, or add processors or machines";
    return "more partitions would read the input in parallel: run `foreshard ctl"
           + jobFlagOf(status) + " job repartition " + std::to_string(useful) + '`';
}

class LagAnalysis {
public:
    LagAnalysis(const ClusterSnapshot& status, const FlowTrend& trend)
        : status_(status), trend_(trend), time_(status.time)
    {
        for (const TimeShare& one : summedTime(time_, true))
            if (occupiesAWorker(one) && one.load > top_.load) top_ = one;
    }

    Cause slowFunction() const
    {
        const double share = shareOfTop();
        if (top_.kind != WorkKind::kFunctions || shareAmongWorkers(top_) < kFunctionShareMin)
            return std::nullopt;
        if (Cause hot = hotKey()) return hot;
        return Finding{.code = finding::kSlowFunction,
                       .text = printable(top_.name) + "()" + inLine(top_.line) + takes(share),
                       .advice =
                           "make the function cheaper, filter before it, or spread its "
                           "shards over more machines",
                       .stage = top_.stage,
                       .line = top_.line};
    }

    Cause multiplyingJoin(double fanOutMin) const
    {
        const auto& now = trend_.newest().stages;
        const auto& before = trend_.ago(kFanOutWindowMs).stages;
        for (std::size_t i = 0; i < now.size(); ++i) {
            const StageSnapshot& stage = status_.stages[i];
            const double in = std::max(1.0, now[i].first - before[i].first);
            const double out = now[i].second - before[i].second;
            if (!stage.joins || out < fanOutMin * in) continue;
            return Finding{.code = finding::kMultiplyingJoin,
                           .text = "the join of " + stageName(stage.number) + " emits "
                                   + std::to_string(std::llround(out / in))
                                   + " rows for each input row",
                           .advice = "join on a more selective key, or limit the join by time",
                           .stage = stage.number,
                           .line = stage.line};
        }
        return std::nullopt;
    }

    // Outputs also wait while a slow stage holds their round open, but the sink is idle then.
    Cause slowSink() const
    {
        const bool isBusy = std::ranges::any_of(time_, [](const TimeShare& one) {
            return one.kind == WorkKind::kSinks && one.load >= kBusyLoad * kOneNode;
        });
        const FlowSnapshot& flow = status_.flow;
        const bool isAwaited = flow.shardsBlocked > 0 || 4 * flow.sinkLagMs >= flow.lagMs;
        if (!status_.sink.isSlow && !(isBusy && isAwaited)) return std::nullopt;
        return Finding{.code = finding::kSlowSink,
                       .text = "writing to the sink " + printable(status_.sink.uri)
                               + takes(timeShareOf(time_, ofKind(WorkKind::kSinks))),
                       .advice = "check the server's load, locks, triggers and indexes"};
    }

    Cause idleWorkers() const
    {
        const auto isActive = [](const TimeShare& one) {
            return occupiesAWorker(one) || one.kind == WorkKind::kProcessor;
        };
        if (loadOf(time_, isActive) >= kBusyLoad) return std::nullopt;
        if (loadOf(time_, ofKind(WorkKind::kLogging)) >= kBusyLoad)
            return Finding{
                .code = finding::kSlowDisk,
                .text = "syncing the disk" + takes(timeShareOf(time_, ofKind(WorkKind::kLogging))),
                .advice = "check the disk's latency, and what else uses it"};
        if (loadOf(time_, isActive) >= 2 * kNoticeableLoad) return std::nullopt;
        if (2 * status_.flow.sinkLagMs >= status_.flow.lagMs)
            return Finding{.code = finding::kBehind,
                           .text = "outputs wait for their commit, while the job is idle",
                           .advice = "check the sink, and the checkpoint intervals"};
        return Finding{.code = finding::kBehind,
                       .text = "the job is mostly idle, and waits for its input",
                       .advice = "check the broker and the network"};
    }

    Finding largestShare() const
    {
        if (Cause hot = hotKey()) return *hot;
        if (top_.kind == WorkKind::kLookups)
            return {.code = finding::kSlowLookup,
                    .text = "the lookup in " + printable(top_.name) + takes(shareOfTop()),
                    .advice = "index the table's key, or cache its rows",
                    .stage = top_.stage,
                    .line = lineOf(top_.stage)};
        const std::string advice = adviceOnCapacity(status_);
        if (top_.kind == WorkKind::kOperators || top_.kind == WorkKind::kFunctions)
            return {.code = finding::kSlowStage,
                    .text = stageName(top_.stage) + takes(shareOfStage()),
                    .advice = advice,
                    .stage = top_.stage,
                    .line = lineOf(top_.stage)};
        const char* const work = top_.kind == WorkKind::kSource    ? "reading the source"
                                 : top_.kind == WorkKind::kParsing ? "parsing the input"
                                 : top_.kind == WorkKind::kShuffle ? "routing rows"
                                                                   : "other work";
        return {.code = finding::kBehind,
                .text = work + takes(timeShareOf(time_, ofKind(top_.kind))),
                .advice = advice};
    }

private:
    double shareOfTop() const
    {
        const double all = workingLoadOf(time_);
        return all > 0 ? top_.load / all / kOneNode : 0;
    }
    double shareAmongWorkers(const TimeShare& one) const
    {
        return one.load / loadOf(time_, occupiesAWorker) / kOneNode;
    }
    double shareOfStage() const
    {
        return timeShareOf(time_, [this](const TimeShare& one) {
            return top_.stage == 0 ? one.kind == top_.kind : one.stage == top_.stage;
        });
    }
    std::uint32_t lineOf(std::uint32_t stage) const
    {
        return stage > 0 && stage <= status_.stages.size() ? status_.stages[stage - 1].line : 0;
    }
    std::string stageName(std::uint32_t stage) const
    {
        if (stage == 0 || stage > status_.stages.size()) return "the operator";
        return "stage " + std::to_string(stage) + " (" + printable(status_.stages[stage - 1].name)
               + ")" + inLine(lineOf(stage));
    }

    Cause hotKey() const
    {
        const bool isKeyed = top_.kind == WorkKind::kOperators || top_.kind == WorkKind::kFunctions;
        const HotKey* const hot = isKeyed ? trend_.hotKeyOf(top_.stage) : nullptr;
        if (hot == nullptr || hot->key.empty()) return std::nullopt;
        return Finding{.code = finding::kHotKey,
                       .text = "key '" + printable(hot->key.substr(0, kKeyBytesShown)) + "' has "
                               + spokenPercent(trend_.hotShareOf(top_.stage)) + " of the rows of "
                               + stageName(top_.stage) + ", which" + takes(shareOfStage()),
                       .advice =
                           "one thread processes a key: isolate the key on an idle node, or "
                           "group by a finer key first",
                       .stage = top_.stage,
                       .line = top_.line != 0 ? top_.line : lineOf(top_.stage),
                       .shard = hot->shard};
    }

    const ClusterSnapshot& status_;
    const FlowTrend& trend_;
    std::span<const TimeShare> time_;
    TimeShare top_;  // of the work that occupies a worker, over all machines
};

}  // namespace

std::string jobFlagOf(const ClusterSnapshot& status)
{
    if (status.jobName.empty()) return {};
    const std::string name = printable(status.jobName);
    const bool isPlain = std::ranges::all_of(name, [](unsigned char letter) {
        return std::isalnum(letter) != 0 || letter == '_' || letter == '.' || letter == '-';
    });
    if (isPlain) return " --job " + name;
    std::string quoted;
    for (const char letter : name)
        quoted += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
    return " --job '" + quoted + '\'';
}

std::optional<Finding> starvedMachine(std::span<const TimeShare> time)
{
    for (const TimeShare& entry : time) {
        const auto onMachine = [&](auto counts) {
            return loadOf(time, [&](const TimeShare& one) {
                return one.machine == entry.machine && counts(one);
            });
        };
        if (entry.kind != WorkKind::kProcessor) continue;
        const double waits = onMachine(ofKind(WorkKind::kProcessor));
        const double works = onMachine(occupiesAWorker);
        if (waits < kBusyLoad || works >= kStarvedCores || waits < kStarvedWaitFactor * works)
            continue;
        if (waits < onMachine(ofKind(WorkKind::kSinks))) continue;
        const std::string who =
            entry.machine.empty() ? "the process" : "machine " + printable(entry.machine);
        return Finding{.code = finding::kStarvedMachine,
                       .text = who + " waits for a processor "
                               + spokenPercent(waits / (waits + works)) + " of the time",
                       .advice =
                           "raise its CPU quota, stop other programs there, or move "
                           "its work to another machine",
                       .machine = entry.machine};
    }
    return std::nullopt;
}

std::optional<Finding> expensiveSpilling(const ClusterSnapshot& status, bool isBehind)
{
    const double load = loadOf(status.time, ofKind(WorkKind::kSpill));
    const double share = isBehind ? kSpillCauseShare : kSpillWarningShare;
    if (load < kSpillLoadMin || load < share * loadOf(status.time, occupiesAWorker))
        return std::nullopt;
    const std::vector<TimeShare> parts = summedTime(status.time, true);
    return Finding{.code = finding::kSpilling,
                   .text = "state that has spilled to disk"
                           + takes(timeShareOf(status.time, ofKind(WorkKind::kSpill))),
                   .advice = "raise --state-memory, add machines, or let old keys expire",
                   .stage = std::ranges::find(parts, WorkKind::kSpill, &TimeShare::kind)->stage};
}

// A cause comes before its effects: a multiplying join also keeps the sink and later stages busy.
Finding causeOfLag(const ClusterSnapshot& status, const FlowTrend& trend)
{
    const LagAnalysis analysis(status, trend);
    // Machines that share a computer starve each other when their work explodes.
    if (Cause cause = analysis.multiplyingJoin(10 * kFanOutMin)) return *cause;
    if (Cause cause = starvedMachine(status.time)) return *cause;
    if (Cause cause = analysis.multiplyingJoin(kFanOutMin)) return *cause;
    if (Cause cause = analysis.slowSink()) return *cause;
    if (Cause cause = analysis.slowFunction()) return *cause;
    if (Cause cause = expensiveSpilling(status, true)) return *cause;
    if (Cause cause = analysis.idleWorkers()) return *cause;
    return analysis.largestShare();
}

}  // namespace foreshard
