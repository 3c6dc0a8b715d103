#include "engine/control/memory/load_memory.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// For a run that ends before LoadTracker has measured a cost.
double meanNanosPerRecord(const ControlView& view)
{
    double nanos = 0;
    for (const auto& [id, shard] : view.assignment.shards)
        if (const NodeShardReport* entry = view.reported(id))
            nanos += static_cast<double>(entry->busyNanos);
    return nanos / std::max(1.0, static_cast<double>(view.edge.report().source.recordsIn));
}

}  // namespace

LoadMemory::LoadMemory(const ControlView& view, const LoadTracker& loads, const Options& options)
    : LoadArchive(view.state, options),
      view_(view),
      meter_(view, loads, std::min<Nanos>(1s, Nanos{1min} / options.clock.speed))
{
}

void LoadMemory::edgeHeard(Instant now, const EdgeReport& report)
{
    // Under backpressure, most ticks have offered load but no arrivals.
    const auto hasArrivals = [](const EdgeShardReport& one) { return one.tick.records > 0; };
    if (std::ranges::any_of(report.shards, hasArrivals)) busy_ = report.offer.busy;
    sample_ = meter_.take(now, report);
    record(now, sample_, busy_);
    const EventCounts& counts = report.offer.backfill;
    const bool valid = !counts.records.empty() && counts.first > 0 && isEventTime(counts.first);
    if (!std::exchange(backfillReported_, valid) && valid) backfill_ = counts;
}

void LoadMemory::tick(Instant now, bool ending, Effects& effects)
{
    advance(now);
    if (!backfill_.records.empty()) seedFromBackfill(ending, effects);
    flush(ending, effects);
}

void LoadMemory::seedFromBackfill(bool ending, Effects& effects)
{
    double nanos = meter_.nanosPerRecord();
    if (nanos <= 0 && !ending) return;
    if (nanos <= 0) nanos = meanNanosPerRecord(view_);
    const EventCounts counts = std::exchange(backfill_, {});
    // A faster clock compresses the records of a minute into less time.
    const double ppmPerRecord = nanos * speed() / 60e9 * kOneNode;
    backfillLoad_ = {counts.first, {}};
    for (const std::uint32_t records : counts.records) {
        backfillLoad_.minutes.push_back(
            {.load = clampPpm(records * ppmPerRecord),
             .recordsPerSecond = static_cast<float>(records * speed() / 60)});
    }
    seedBackfill(backfillLoad_, effects);
}

LoadSeries LoadMemory::takeBackfillLoad() { return std::exchange(backfillLoad_, {}); }

}  // namespace foreshard
