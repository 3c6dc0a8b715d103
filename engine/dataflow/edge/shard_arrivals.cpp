#include "engine/dataflow/edge/shard_arrivals.h"

#include <iterator>
#include <numeric>
#include <utility>

namespace foreshard {

ShardTick ShardArrivals::closeTick(Nanos span)
{
    ShardTick next;
    next.shard = tick_.shard;
    ShardTick tick = std::exchange(tick_, next);
    tick.records = std::accumulate(std::begin(tick.types), std::end(tick.types), 0U);
    tick.bytes = std::accumulate(std::begin(tick.typeBytes), std::end(tick.typeBytes), 0U);
    records_ += tick.records;
    topSlot_ = std::min(topSlot_, tick.records);
    if (tick.records > 0)
        tick.topKeyShare = static_cast<Ppm>(std::uint64_t{topSlot_} * kOneNode / tick.records);
    if (span.count() > 0)
        tick.actual = clampPpm(workNanos_ / static_cast<double>(span.count()) * kOneNode);
    workNanos_ = 0;
    topSlot_ = 0;
    return tick;
}

}  // namespace foreshard
