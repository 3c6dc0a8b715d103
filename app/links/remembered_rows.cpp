#include "app/links/remembered_rows.h"

#include "engine/server/report/text_line.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kBeforeMs = 3000;  // samples that may speak for a moment
constexpr std::int64_t kAfterMs = 2000;
constexpr std::int64_t kAroundMs = 60'000;  // events

HistoryRow rowOf(HistoryEvent event)
{
    HistoryRow row;
    row.kind = nameOf(event.kind);
    row.event = std::move(event);
    return row;
}

HistoryRow rowOf(const ui::LoadSample& sample, ShardId shard)
{
    HistoryRow row;
    row.kind = "sample";
    row.event.kind = EventKind::kOther;
    row.event.wallMs = sample.wallMs;
    row.event.shard = shard;
    row.event.node = sample.node;
    row.event.detail =
        line("{\"predicted\":%.6g,\"actual\":%.6g,\"lag\":%llu,\"buffered_records\":%llu}",
             sample.predicted / 1000.0, sample.actual / 1000.0,
             static_cast<unsigned long long>(sample.behind),
             static_cast<unsigned long long>(sample.bufferedRecords));
    return row;
}

}  // namespace

std::vector<HistoryRow> rememberedRows(const ui::SnapshotHistory& history, ShardId shard,
                                       std::optional<WallMillis> at)
{
    std::vector<HistoryRow> rows;
    const auto& samples = history.samples(shard);
    if (samples.empty()) return rows;
    const WallMillis then = at.value_or(samples.back().wallMs);
    // Old samples are far apart: lookAt() then needs the previous one and the newest.
    auto sample = std::ranges::lower_bound(samples, then - kBeforeMs, {}, &LoadSample::wallMs);
    if (sample != samples.begin()) --sample;
    for (; sample != samples.end() && sample->wallMs <= then + kAfterMs; ++sample)
        rows.push_back(rowOf(*sample, shard));
    if (sample != samples.end()) rows.push_back(rowOf(samples.back(), shard));
    const auto take = [&rows, shard](const auto& all) {
        for (const auto& one : all)
            if (one.shard == shard) rows.push_back(rowOf(eventOf(one)));
    };
    take(history.decisions());
    take(history.moves());
    take(history.checkpoints());
    take(history.recoveries());
    for (const EventSnapshot& event : history.events()) {
        if (event.wallMs < then - kAroundMs || event.wallMs > then) continue;
        HistoryEvent said;
        said.wallMs = event.wallMs;
        said.severity = event.severity;
        said.kind = event.kind;
        said.code = event.code;
        said.text = event.text;
        rows.push_back(rowOf(std::move(said)));
    }
    std::stable_sort(rows.begin(), rows.end(), [](const HistoryRow& a, const HistoryRow& b) {
        return a.event.wallMs < b.event.wallMs;
    });
    return rows;
}

std::vector<HistoryRow> selected(const std::vector<HistoryRow>& rows, const HistoryQuery& query)
{
    std::vector<HistoryRow> found;
    for (const HistoryRow& row : rows) {
        const bool inTime = row.event.wallMs >= query.since && row.event.wallMs <= query.until;
        const bool ofKind = row.kind == query.kind || (query.kind.empty() && row.kind != "sample");
        if (inTime && ofKind && (!query.shard || row.event.shard == query.shard))
            found.push_back(row);
    }
    if (found.size() > query.limit)
        found.erase(found.begin(), found.end() - static_cast<std::ptrdiff_t>(query.limit));
    return found;
}

}  // namespace foreshard
