#include "engine/control/memory/offered_meter.h"

#include <algorithm>
#include <utility>

namespace foreshard {

MinuteLoad OfferedMeter::take(Instant now, const EdgeReport& report)
{
    measureRecords(report);
    const double closing = takeClosingWork(now, report);
    std::optional<Span> span = takeOffer(report);
    if (!span) return {};
    if (!report.offer.backfilling) span->work += closing;
    spans_.push_front(*span);
    std::size_t kept = 0;
    for (double seconds = 0; kept < spans_.size() && seconds < toSeconds(window_); ++kept)
        seconds += spans_[kept].seconds;
    spans_.resize(kept);
    if (report.offer.backfilling) return {};
    return {clampPpm(span->work / span->seconds * kOneNode),
            clampPpm(waiting_.total() * kOneNode),
            meanCpu(),
            static_cast<std::uint32_t>(clampPpm(nanosPerRecord_)),
            static_cast<std::uint32_t>(clampPpm(bytesPerRecord_)),
            static_cast<float>(span->records / span->seconds)};
}

void OfferedMeter::measureRecords(const EdgeReport& report)
{
    double records = 0;
    double bytes = 0;
    double weights = 0;
    double nanos = 0;
    waiting_ = {};
    for (const EdgeShardReport& entry : report.shards) {
        const LoadTracker::ShardLoad& load = loads_.of(entry.tick.shard);
        records += entry.tick.records;
        bytes += entry.tick.bytes;
        // The second term decides only in a tick without arrivals.
        const double weight = entry.tick.records + 1e-12 * static_cast<double>(entry.recordsIn);
        weights += weight;
        nanos += weight * load.nanosPerRecord;
        waiting_.backlog += static_cast<double>(load.tick.backlog) / kOneNode;
    }
    if (view_.assignment.stages > 0) {
        measureStages(report);
    } else {
        if (nanos > 0) nanosPerRecord_ = nanos / weights;
        if (records > 0) bytesPerRecord_ = bytes / records;
    }
    waiting_.sourceLag = static_cast<double>(report.offer.waiting) * nanosPerRecord_ / 1e9;
}

// A source record costs as much as the rows that it causes in all stages. Those arrive later, and
// in bursts after a window, so the mean covers many reports.
void OfferedMeter::measureStages(const EdgeReport& report)
{
    constexpr double kKept = 0.99;
    constexpr ShardId kSource{0};
    const ShardTick& source = view_.edge.of(kSource).tick;
    std::erase_if(rows_, [this](const auto& one) { return view_.owner(one.first) == nullptr; });
    double nanos = 0;
    for (const EdgeShardReport& entry : report.shards) {
        double& rows = rows_[entry.tick.shard];
        rows = rows * (source.records > 0 ? kKept : 1) + entry.tick.records;
        nanos += rows * loads_.of(entry.tick.shard).nanosPerRecord;
    }
    if (nanos > 0 && rows_[kSource] > 0) nanosPerRecord_ = nanos / rows_[kSource];
    if (source.records > 0) bytesPerRecord_ = static_cast<double>(source.bytes) / source.records;
}

double OfferedMeter::takeClosingWork(Instant now, const EdgeReport& report)
{
    if (report.source.streamTimeMs == kNoTime && report.stages.empty()) return 0;
    closings_.onStreamTime(report.source.streamTimeMs, now);
    closings_.onWatermarks(report.stages, now);
    double seconds = 0;
    for (const auto& [id, shard] : view_.assignment.shards) {
        closings_.setStage(id, shard.stage);
        if (const NodeShardReport* entry = view_.nodes.reported(shard))
            closings_.onReport(id, entry->timers);
        // The first report that a new leader gets covers the owner's whole life.
        const Nanos spent = closings_.takeSpent(id);
        if (spent < 1s) seconds += toSeconds(spent);
    }
    return seconds;
}

std::optional<OfferedMeter::Span> OfferedMeter::takeOffer(const EdgeReport& report)
{
    const SourceOffer& offer = report.offer;
    if (offer.uptimeNanos == 0) {
        Span arrived{toSeconds(100ms), 0};
        for (const EdgeShardReport& entry : report.shards)
            arrived.work += arrived.seconds * loads_.of(entry.tick.shard).tick.actual / kOneNode;
        return arrived;
    }
    const std::int64_t uptime = std::exchange(uptimeNanos_, offer.uptimeNanos);
    const std::uint64_t offered = std::exchange(offered_, offer.records);
    if (uptime <= 0 || offer.uptimeNanos <= uptime || offer.records < offered) return std::nullopt;
    if (offer.records > offered && nanosPerRecord_ <= 0) return std::nullopt;
    const auto records = static_cast<double>(offer.records - offered);
    return Span{toSeconds(Nanos{offer.uptimeNanos - uptime}), records * nanosPerRecord_ / 1e9,
                records};
}

Ppm OfferedMeter::meanCpu() const
{
    double sum = 0;
    double live = 0;
    for (const auto& [id, node] : view_.nodes.all()) {
        if (node.state != NodeState::kUp) continue;
        sum += loads_.nodeCpu(id);
        ++live;
    }
    return live > 0 ? clampPpm(sum / live) : 0;
}

double OfferedMeter::load() const
{
    Span sum;
    for (const Span& span : spans_) {
        sum.seconds += span.seconds;
        sum.work += span.work;
    }
    return sum.seconds > 0 ? sum.work / sum.seconds : 0;
}

double OfferedMeter::recordsPerSecond() const
{
    Span sum;
    for (const Span& span : spans_) {
        sum.seconds += span.seconds;
        sum.records += span.records;
    }
    return sum.seconds > 0 ? sum.records / sum.seconds : 0;
}

KnownWork OfferedMeter::knownWork(Nanos within) const
{
    KnownWork work = waiting_;
    const Nanos horizon = std::clamp<Nanos>(within, 1ms, 24h);
    const auto horizonMs = static_cast<std::int32_t>(horizon / 1ms);
    for (const auto& [id, shard] : view_.assignment.shards)
        work.closing += toSeconds(horizon) * closings_.of(id, horizonMs) / kOneNode;
    return work;
}

}  // namespace foreshard
