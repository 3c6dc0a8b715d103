#include "engine/storage/history/period_codec.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

constexpr std::uint64_t kPeriodVersion = 1;
constexpr std::uint64_t kPeriodElementsMax = 500'000;
constexpr WallMillis kPeriodTimeMaxMs = 32'503'680'000'000;  // the year 3000

template <class T, class Plain>
constexpr bool kIsA = std::is_same_v<std::remove_const_t<T>, Plain>;

// Passes the members of `m` to a writer or reader, in the order of the encoding.
template <class Codec, class T>
void eachMember(Codec& codec, T& m)
{
    const auto all = [&codec](auto&... members) { (codec.value(members), ...); };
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
    } else if constexpr (kIsA<T, Outage>) {
        all(m.fromMs, m.toMs, m.kind);
    } else if constexpr (kIsA<T, HistoryPeriod>) {
        all(m.cluster, m.nodes, m.shards, m.outages);
    } else {
        all(m.value);  // an id
    }
}

struct PeriodWriter {
    Bytes out;

    template <class T>
    void value(const T& one)
    {
        if constexpr (std::is_floating_point_v<T>)
            appendNumber(out, one);
        else if constexpr (std::is_scalar_v<T>)
            appendVarint(out, static_cast<std::uint64_t>(one));
        else
            eachMember(*this, one);
    }
    template <class T>
    void value(const std::optional<T>& one)
    {
        value(one.has_value());
        if (one) value(*one);
    }
    template <class T>
    void value(const std::vector<T>& all)
    {
        value(all.size());
        for (const T& one : all)
            value(one);
    }
    template <class Key, class T>
    void value(const std::map<Key, T>& all)
    {
        value(all.size());
        for (const auto& [key, one] : all) {
            value(key);
            value(one);
        }
    }
};

struct PeriodReader {
    NumberReader in;
    bool valid = true;
    std::uint64_t elementsLeft = kPeriodElementsMax;

    std::uint64_t count()
    {
        const std::uint64_t size = takeVarint(in);
        valid = valid && size <= elementsLeft && size <= in.rest().size();
        if (valid) elementsLeft -= size;
        return valid ? size : 0;
    }
    template <class T>
    void value(T& one)
    {
        if constexpr (std::is_floating_point_v<T>) {
            one = in.take<T>();
            valid = valid && std::isfinite(one);
        } else if constexpr (std::is_scalar_v<T>) {
            const std::uint64_t number = takeVarint(in);
            if constexpr (std::is_enum_v<T>) valid = valid && number < kNames<T>.size();
            one = static_cast<T>(number);
        } else {
            eachMember(*this, one);
        }
    }
    template <class T>
    void value(std::optional<T>& one)
    {
        if (takeVarint(in) != 0) value(one.emplace());
    }
    template <class T>
    void value(std::vector<T>& all)
    {
        all.resize(count());
        for (T& one : all)
            value(one);
    }
    template <class Key, class T>
    void value(std::map<Key, T>& all)
    {
        for (std::uint64_t left = count(); left > 0; --left) {
            Key key;
            value(key);
            value(all[key]);
        }
    }
};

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

Bytes encodePeriod(const HistoryPeriod& period)
{
    PeriodWriter writer;
    writer.value(kPeriodVersion);
    writer.value(period);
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
    PeriodReader reader{NumberReader(bytes)};
    if (takeVarint(reader.in) != kPeriodVersion) {
        return Error{
            Errc::kUnsupported,
            "read the history: the engine has another version: use a client of that version"};
    }
    HistoryPeriod period;
    reader.value(period);
    if (!reader.valid || !reader.in.ok()) return damaged;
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
           && hasPlausibleTimes(period.moves, &MoveSnapshot::startedWallMs)
           && hasPlausibleTimes(period.outages, &Outage::fromMs)
           && hasPlausibleTimes(period.outages, &Outage::toMs);
}

}  // namespace foreshard
