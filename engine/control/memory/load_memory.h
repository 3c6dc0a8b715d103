#pragma once
// LoadMemory is control's knowledge of the offered load: a LoadArchive that is fed by the edge's
// reports, and the current figures. Pure.
#include "engine/control/memory/load_archive.h"
#include "engine/control/memory/offered_meter.h"

namespace foreshard {

class LoadMemory : public LoadArchive {
public:
    LoadMemory(const ControlView& view, const LoadTracker& loads, const Options& options);

    // After LoadTracker has taken the report.
    void edgeHeard(Instant now, const EdgeReport& report);
    // Advances the clock and flushes the blob store. `ending`: nothing may be left for later.
    void tick(Instant now, bool ending, Effects& effects);

    // In nodes. The mean of the last second, or of the last minute of a clock that is faster.
    double offeredLoad() const { return meter_.load(); }
    double offeredRate() const { return meter_.recordsPerSecond(); }
    // In node-seconds of real time. Includes the windows that close `within` (real time).
    KnownWork knownWork(Nanos within) const { return meter_.knownWork(within); }
    // Of the newest report.
    const MinuteLoad& sample() const { return sample_; }
    // Returns the load of each backfill once. Its minutes are event times.
    LoadSeries takeBackfillLoad();

private:
    void seedFromBackfill(bool ending, Effects& effects);

    const ControlView& view_;
    OfferedMeter meter_;
    MinuteLoad sample_;
    std::vector<BusyRange> busy_;
    EventCounts backfill_;  // waits for the cost of a record
    LoadSeries backfillLoad_;
    bool backfillReported_ = false;
};

}  // namespace foreshard
