#include "app/links/console_insight.h"

#include "app/links/kept_history.h"
#include "app/links/recording.h"
#include "app/links/remembered_rows.h"
#include "app/links/result_rows.h"
#include "app/report/shard_moment.h"
#include "engine/directory/rebuilt_stream.h"
#include "engine/model/data_directory.h"
#include "engine/model/plain_text.h"
#include "engine/simulation/rehearsal.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

constexpr WallMillis kRehearsedMs = 60'000;

// Of the shards that there are, on the nodes where they are now: the question is what comes next.
RecordedLoads loadsOf(const ClusterSnapshot& now, const ui::SnapshotHistory& history)
{
    RecordedLoads loads;
    loads.nodes = static_cast<std::uint32_t>(now.nodes.size());
    loads.policy = now.policy;
    if (history.cluster().empty()) return loads;
    const WallMillis newest = history.cluster().back().wallMs;
    std::map<std::int64_t, std::map<ShardId, RecordedLoad>> seconds;  // by age
    for (const ShardSnapshot& shard : now.shards) {
        const auto& samples = history.samples(shard.id);
        std::int64_t last = -1;
        for (auto one = samples.rbegin(); one != samples.rend(); ++one) {
            const WallMillis age = newest - one->wallMs;
            if (age >= kRehearsedMs) break;
            // Each sample is the mean of a second: one of them is enough.
            if (std::exchange(last, age / 1000) == age / 1000) continue;
            seconds[last][shard.id] = {shard.node, static_cast<double>(one->actual) / kOneNode,
                                       shard.hottestKey,
                                       static_cast<double>(shard.hottestShare) / 1e6};
        }
    }
    for (auto second = seconds.rbegin(); second != seconds.rend(); ++second)
        loads.seconds.push_back(std::move(second->second));
    return loads;
}

ui::RehearsedLoads figuresOf(const Rehearsed& result)
{
    ui::RehearsedLoads figures;
    for (const auto& [id, node] : result.nodes) {
        const Ppm mean = clampPpm(node.mean * kOneNode);
        if (mean > figures.mean) figures.busiest = id;
        figures.mean = std::max(figures.mean, mean);
        figures.most = std::max(figures.most, clampPpm(node.most * kOneNode));
    }
    figures.waitP99Ms = result.waitP99 * 1000;
    figures.waitMostMs = result.waitMost * 1000;
    return figures;
}

Result<ui::Rehearsal> rehearsed(const RecordedLoads& loads, const std::vector<PlanStep>& steps,
                                const WorkWatch& watch)
{
    if (loads.seconds.empty())
        return Error{Errc::kNotFound, "no loads are known yet: try again in a few seconds"};
    ui::Rehearsal result;
    result.seconds = static_cast<std::uint32_t>(loads.seconds.size());
    // Both take about as long.
    const auto half = [&watch](std::uint64_t before) -> WorkWatch {
        if (!watch) return {};
        return [&watch, before](std::uint64_t done, std::uint64_t total) {
            watch(before * total + done, 2 * total);
        };
    };
    FS_TRY(const Rehearsed idle, rehearse(loads, {}, half(0)));
    FS_TRY(const Rehearsed plan, rehearse(loads, {PlanCommand{steps}}, half(1)));
    result.idle = figuresOf(idle);
    result.plan = figuresOf(plan);
    return result;
}

Result<std::string> answerFrom(const ReadRows& read, ShardId shard, std::optional<WallMillis> at)
{
    FS_TRY(const ShardMoment moment, lookAt(read, shard, at));
    return textOf(moment, [](const std::string& text) { return printable(text); });
}

Result<std::string> answerFrom(const std::string& data, ShardId shard, std::optional<WallMillis> at)
{
    FS_TRY(const auto reader, HistoryReader::open(DataDirectory(data).history()));
    return answerFrom([&reader](const HistoryQuery& query) { return reader->read(query); }, shard,
                      at);
}

}  // namespace

ui::Insight consoleInsight(const std::string& data)
{
    ui::Insight insight;
    insight.rehearse = [](const ClusterSnapshot& now, const ui::SnapshotHistory& history,
                          const std::vector<PlanStep>& steps) -> ui::Work<ui::Rehearsal> {
        return [loads = loadsOf(now, history), steps](const WorkWatch& watch) {
            return rehearsed(loads, steps, watch);
        };
    };
    insight.record = [](const ClusterSnapshot& newest, const ui::SnapshotHistory& history,
                        const std::string& path) -> ui::Work<bool> {
        return [pictures = picturesOf(history, newest), path](const WorkWatch&) -> Result<bool> {
            FS_TRY_STATUS(writeRecording(path, pictures));
            return true;
        };
    };
    if (!data.empty()) {
        insight.results = [data](const ui::ResultQuestion& question) -> ui::Work<ui::ResultRows> {
            return [data, question](const WorkWatch&) { return readResultRows(data, question); };
        };
        insight.exportResults = [data](const ui::ResultQuestion& question,
                                       const std::string& path) -> ui::Work<std::size_t> {
            return [=](const WorkWatch&) { return exportResultRows(data, question, path); };
        };
        insight.verify = [data]() -> ui::Work<std::string> {
            return [data](const WorkWatch& watch) -> Result<std::string> {
                FS_TRY(std::string sound, checkStored(data, watch));
                FS_TRY_STATUS(checkHistory(DataDirectory(data).history()));
                return sound;
            };
        };
        insight.rebuild = [data](const std::string& path) -> ui::Work<std::string> {
            return [data, path](const WorkWatch& watch) { return rebuildInto(data, path, watch); };
        };
        insight.kept = [data](ui::WallRange range) -> ui::Work<ui::KeptHistory> {
            return [data, range](const WorkWatch&) {
                return readKeptHistory(DataDirectory(data).history(), range);
            };
        };
    }
    insight.why = [data](const ui::SnapshotHistory& history, ShardId shard,
                         std::optional<WallMillis> at) -> ui::Work<std::string> {
        return [data, shard, at, rows = rememberedRows(history, shard, at)](const WorkWatch&) {
            Result<std::string> kept = Error{Errc::kNotFound, {}};
            if (!data.empty()) kept = answerFrom(data, shard, at);
            if (kept.ok()) return kept;
            return answerFrom([&rows](const HistoryQuery& query) { return selected(rows, query); },
                              shard, at);
        };
    };
    return insight;
}

}  // namespace foreshard
