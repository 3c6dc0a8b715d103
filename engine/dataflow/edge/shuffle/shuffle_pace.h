#pragma once
// ShufflePace limits the shuffled rows that wait for a stage to what its shards apply in a few
// seconds. The other rows stay in the repartition topic. A split or a move then takes effect soon,
// however expensive the operator and however long the backlog. Stages are indexes into
// Plan::stages. Pure.
#include "engine/common/model/message.h"
#include "engine/query/pipeline/plan.h"

#include <deque>
#include <map>

namespace foreshard {

class ShufflePace {
public:
    static constexpr Nanos kBacklogLasts = 4s;
    static constexpr std::uint64_t kAllowanceMin = 16U << 10U;  // of a shard, also at first

    struct Grant {
        // Each reader has a shard with room. One slow shard therefore does not delay the others.
        bool isOpen = true;
        std::uint64_t bytes = UINT64_MAX;       // the allowances of a reader's shards
        std::uint64_t frameBytes = UINT64_MAX;  // a quarter of the smallest
    };

    void assign(const RouteTable& routes);
    void sent(ShardId id, FrameNo n, std::uint64_t bytes, Instant now);
    void applied(ShardId id, FrameNo n, Instant now);
    // For the rows that `stage` has shuffled.
    Grant grant(const sql::Plan& plan, std::size_t stage) const;

private:
    struct Frame {
        FrameNo n = 0;
        std::uint64_t bytes = 0;
        std::uint64_t queuedBytes = 0;  // with the frames that waited before it
        Instant sentAt;
    };
    struct Shard {
        std::size_t stage = 0;
        std::uint64_t allowance = kAllowanceMin;
        std::uint64_t waitingBytes = 0;
        std::deque<Frame> frames;
    };

    std::map<ShardId, Shard> shards_;
};

}  // namespace foreshard
