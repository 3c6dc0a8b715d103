#pragma once
// What the control of a partition exchanges with the coordinator, which sizes the cluster.
#include "engine/common/model/scaling/autoscale.h"

#include <functional>
#include <optional>

namespace foreshard {

// Of a partition's operators. Loads are in nodes.
struct PartitionDemand {
    bool measured = false;  // false during a backfill, and until the cost of a record is known
    double offered = 0;
    double arrived = 0;    // the part that the edge has read
    double knownWork = 0;  // node-seconds of real time
    std::uint32_t nanosPerRecord = 0;
    std::uint32_t bytesPerRecord = 0;
    std::uint64_t records = 0;  // applied since the previous report
    std::uint64_t lateRecords = 0;
    float recordsPerSecond = 0;  // offered
    LoadSeries backfill = {};    // once after a backfill; its minutes are event times
    friend bool operator==(const PartitionDemand&, const PartitionDemand&) = default;
};

// Of the whole job. Times are on the coordinator's capacity clock.
struct JobOutlook {
    std::int64_t nowMs = 0;
    std::int64_t leadMs = CapacityTerms{}.leadMs;
    std::int64_t lateAfterMs = CapacityTerms{}.lateAfterMs;
    Ppm share = 0;  // of the job's load that the partition's operators have
    CapacityAdvice advice = {};
    std::vector<LoadExpectation> expectations = {};
    friend bool operator==(const JobOutlook&, const JobOutlook&) = default;
};

// Called on the control strand with every tick.
struct CapacityLink {
    std::function<void(Instant now, const PartitionDemand&)> report;
    // Returns each outlook once.
    std::function<std::optional<JobOutlook>()> takeOutlook;
};

}  // namespace foreshard
