#include "engine/storage/history/period_codec.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/compact_codec.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr WallMillis kPeriodTimeMaxMs = 32'503'680'000'000;  // the year 3000

struct PeriodLayout {
    template <class Codec, class T>
    static void eachMember(Codec& all, T& m);
};

template <class Codec, class T>
void PeriodLayout::eachMember(Codec& all, T& m)
{
    if constexpr (kIsA<T, LoadSample>) {
        all(m.wallMs, m.predicted, m.p10, m.p90, m.actual, m.intervalMs, m.bufferedBytes,
            m.bufferedRecords, m.behind, m.node, m.loadClass, m.state, m.recordsPerSecond,
            m.bytesPerSecond, m.recoveryEstimateMs);
    } else if constexpr (kIsA<T, NodeSample>) {
        all(m.wallMs, m.load, m.predicted, m.cpu, m.state);
    } else if constexpr (kIsA<T, OperatorSample>) {
        all(m.watermarkMs, m.lagMs, m.figures.open, m.figures.closed, m.figures.late,
            m.figures.dropped, m.figures.bytes);
    } else if constexpr (kIsA<T, ClusterSample>) {
        all(m.wallMs, m.recordsPerSecond, m.bytesPerSecond, m.bufferedBytes, m.latency.p50,
            m.latency.p99, m.term, m.commit, m.leader, m.nextOffset, m.recordsFiltered,
            m.streamTimeMs, m.operators, m.awayMs, m.behind, m.sourceLag, m.flow, m.load, m.nodesUp,
            m.stages);
    } else if constexpr (kIsA<T, StageSample>) {
        all(m.figures, m.rowsInPerSecond, m.rowsOutPerSecond, m.watermarkMs, m.latencyMicros,
            m.backpressure, m.load, m.shards);
    } else if constexpr (kIsA<T, StageFigures>) {
        all(m.rowsIn, m.rowsOut, m.late, m.unmatched, m.valueErrors, m.stateEntries, m.stateBytes);
    } else if constexpr (kIsA<T, FlowSnapshot>) {
        all(m.measured, m.readPerSecond, m.writtenPerSecond, m.lagMs, m.unreadRecords,
            m.unappliedRecords, m.sourceBlocked, m.shardsBlocked);
    } else if constexpr (kIsA<T, PartitionSample>) {
        all(m.node, m.state, m.load, m.recordsPerSecond, m.lagRecords, m.lagMs);
    } else if constexpr (kIsA<T, CounterSample>) {
        all(m.recordsIn, m.recordsApplied, m.recordsRejected, m.sinkRows, m.checkpoints,
            m.checkpointBytes, m.recoveries, m.moves);
    } else if constexpr (kIsA<T, IntervalChange>) {
        all(m.wallMs, m.shard, m.intervalMs, m.wasMs, m.loadClass, m.reason, m.forecast.p10,
            m.forecast.p50, m.forecast.p90, m.actual, m.waiting, m.code);
    } else if constexpr (kIsA<T, Outage>) {
        all(m.fromMs, m.toMs, m.kind);
    } else if constexpr (kIsA<T, HistoryPeriod>) {
        all(m.cluster, m.nodes, m.shards, m.outages);
    } else {
        all(m.value);  // an id
    }
}

// What version 2 appends to version 1. A reader has the samples by then.
template <class Codec, class Period>
void eachAddition(Codec& all, Period& period)
{
    for (auto& sample : period.cluster)
        all(sample.partitions, sample.silentMembers, sample.counters, sample.checkpoints);
    for (auto& [id, samples] : period.shards)
        for (auto& sample : samples)
            all(sample.stage);
    all(period.decisions);
}

template <class T>
bool hasPlausibleTimes(const std::vector<T>& all, WallMillis T::*time = &T::wallMs)
{
    return std::ranges::all_of(
        all, [](WallMillis at) { return at >= 0 && at < kPeriodTimeMaxMs; }, time);
}

template <class T>
bool isSeries(const std::vector<T>& all)
{
    return hasPlausibleTimes(all) && std::ranges::is_sorted(all, {}, &T::wallMs);
}

}  // namespace

Bytes encodePeriod(const HistoryPeriod& period, std::uint32_t version)
{
    CompactWriter<PeriodLayout> writer;
    writer(std::clamp(version, 1U, kPeriodVersion), period);
    if (version > 1) eachAddition(writer, period);
    ClusterSnapshot lists;
    lists.events = period.events;
    lists.checkpoints = period.checkpoints;
    lists.recoveries = period.recoveries;
    lists.moves = period.moves;
    return writer.out + encode(std::move(lists));
}

Result<HistoryPeriod> decodePeriod(BytesView bytes)
{
    const Error damaged{Errc::kCorrupt, "read the history: the reply is damaged: try again"};
    CompactReader<PeriodLayout> reader{NumberReader(bytes)};
    const std::uint64_t version = takeVarint(reader.in);
    if (version < 1 || version > kPeriodVersion) {
        return Error{
            Errc::kUnsupported,
            "read the history: the engine has another version: use a client of that version"};
    }
    HistoryPeriod period;
    reader.value(period);
    if (version > 1) eachAddition(reader, period);
    if (!reader.ok()) return damaged;
    Result<Message> message = decode(reader.in.rest());
    auto* lists = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
    if (lists == nullptr) return damaged;
    period.events = std::move(lists->events);
    period.checkpoints = std::move(lists->checkpoints);
    period.recoveries = std::move(lists->recoveries);
    period.moves = std::move(lists->moves);
    if (!isWellFormed(period)) return damaged;
    return period;
}

bool isWellFormed(const HistoryPeriod& period)
{
    const auto hasSeries = [](const auto& entry) { return isSeries(entry.second); };
    return isSeries(period.cluster) && std::ranges::all_of(period.nodes, hasSeries)
           && std::ranges::all_of(period.shards, hasSeries) && hasPlausibleTimes(period.events)
           && hasPlausibleTimes(period.checkpoints) && hasPlausibleTimes(period.recoveries)
           && hasPlausibleTimes(period.decisions)
           && hasPlausibleTimes(period.moves, &MoveSnapshot::startedWallMs)
           && hasPlausibleTimes(period.outages, &Outage::fromMs)
           && hasPlausibleTimes(period.outages, &Outage::toMs);
}

}  // namespace foreshard
