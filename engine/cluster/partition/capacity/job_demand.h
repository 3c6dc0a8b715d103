#pragma once
// JobDemand adds up the load of all partitions: what is offered to their operators, and the CPU
// time of the rest of their workers. A partition that moves or restores counts with its previous
// load, so that the work of scaling does not cause more scaling. Pure.
#include "engine/cluster/partition/coordinator/coordinator_view.h"
#include "engine/control/scaling/capacity_link.h"
#include "engine/control/scaling/late_counter.h"

#include <map>

namespace foreshard {

class JobDemand {
public:
    // A partition that has measured nothing for longer leaves a gap in the load history.
    static constexpr Nanos kMeasurementLasts = 10s;

    // Loads are in processors.
    struct Totals {
        double load = 0;
        double operators = 0;  // their part of `load`
        double knownWork = 0;  // processor-seconds
        MinuteLoad sample = {};
    };

    explicit JobDemand(const CoordinatorView& view);

    // REQUIRES: the view has the partition.
    void heard(std::uint32_t partition, const PartitionDemand& demand);
    Totals totals() const;
    // Since the previous call.
    LateCounter::Counts takeCounts() { return std::exchange(counts_, {}); }
    // The sum of the partitions' backfills, once all with input have reported. Otherwise empty.
    LoadSeries takeBackfill();
    // Of the cluster's `load`, for the partition's operators.
    Ppm shareOf(std::uint32_t partition, double load) const;
    // Of several jobs. A small one without a measurement leaves no gap in the load history.
    static Totals sumOf(const std::vector<Totals>& jobs);

private:
    struct Partition {
        PartitionDemand demand;
        double rest = 0;  // the load of the worker without its operators
        bool wasSteady = false;
        Minute backfillEnd = 0;
        double load = 0;
        std::optional<Nanos> measuredAt;
    };

    void addBackfill(const LoadSeries& part, Partition& from);
    Ppm meanCpu() const;

    const CoordinatorView& view_;
    std::vector<Partition> partitions_;
    LateCounter::Counts counts_;
    std::map<Minute, MinuteLoad> backfill_;
    bool backfillGrew_ = false;
};

}  // namespace foreshard
