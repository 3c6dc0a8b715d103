#pragma once
// FlowMeter derives rates, lag and backpressure from the reports of the edge, the nodes and the
// sink. Its resolution is the time between two samples. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/message.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

namespace foreshard {

// Remembers when a growing position reached each value, until that value has been processed.
class ArrivalMarks {
public:
    static constexpr std::size_t kMarksMax = 128;

    // `records` counts what has arrived up to `arrived`. Both may be corrected downwards.
    void update(Instant now, std::uint64_t arrived, std::uint64_t records, std::uint64_t processed);
    Nanos oldestAge(Instant now) const;
    std::uint64_t waitingRecords() const;

private:
    struct Mark {
        Instant at;
        std::uint64_t position = 0;
        std::uint64_t records = 0;
    };

    std::vector<Mark> marks_;
    Mark processed_;
};

class FlowMeter {
public:
    // What a shard's owner last reported; null while the shard is being restored.
    using Reported = std::function<const NodeShardReport*(const ShardAssignment&)>;

    void sample(Instant now, const EdgeReport& edge, const AssignmentState& assignment,
                const Reported& reported, std::uint64_t sinkRows,
                std::span<const StageSnapshot> stages = {});
    const FlowSnapshot& flow() const { return flow_; }

private:
    struct Totals {
        Nanos uptime{0};  // of the edge
        std::uint64_t read = 0;
        std::uint64_t written = 0;
        Nanos blocked{0};
    };

    void measureRates(const Totals& newest);

    std::deque<Totals> totals_;
    struct ShardMarks {  // of frame numbers
        ArrivalMarks unapplied;
        ArrivalMarks undelivered;  // since they arrived
        ArrivalMarks unconfirmed;  // since they were applied
    };
    std::vector<ShardMarks> shards_;  // by shard id
    ArrivalMarks source_;             // by record count
    FlowSnapshot flow_;
};

}  // namespace foreshard
