#pragma once
// LoadMemory is control's knowledge of the offered load: now, and by the minute for five weeks. It
// owns the capacity clock and the blob store, and answers the load history commands. Pure.
#include "engine/control/memory/blob_store.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/control/memory/load_history.h"
#include "engine/control/memory/minute_recorder.h"
#include "engine/control/memory/offered_meter.h"
#include "engine/control/view/engine_life.h"

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class LoadMemory {
public:
    struct Options {
        CapacityClockSetting clock = {};
        bool inCluster = false;
        std::function<WallMillis()> wallNow = {};  // empty: instants count from 1970
    };

    LoadMemory(const ControlView& view, const LoadTracker& loads, Options options);
    LoadMemory(const LoadMemory&) = delete;
    LoadMemory& operator=(const LoadMemory&) = delete;

    // After LoadTracker has taken the report.
    void edgeHeard(Instant now, const EdgeReport& report);
    // Advances the clock and flushes the blob store. `ending`: nothing may be left for later.
    void tick(Instant now, bool ending, Effects& effects);
    // Everything up to the first tick with `ending` is durable.
    bool isSaved() const { return lastWrite_ && blobs_.isWritten(*lastWrite_); }
    // False for a command that does not concern the load history.
    bool take(const EngineLife& life, const std::string& from, const Command& command,
              Effects& effects);

    // The capacity clock at the last tick or report. It jumps when the wall clock does.
    std::int64_t nowMs() const { return nowMs_; }
    Minute minute() const { return minuteOfTime(nowMs_); }
    const CapacityClock& clock() const { return clock_; }
    double speed() const { return options_.clock.speed; }

    // Ends at minute(), or slightly earlier while an edge report is outstanding.
    const LoadSeries& series() const { return history_.series(); }
    // Changes when series() changes other than by growing at its end or expiring at its start.
    std::uint64_t revision() const { return history_.revision(); }
    const LoadHistory& history() const { return history_; }
    // In nodes. The mean of the last second, or of the last minute of a clock that is faster.
    double offeredLoad() const { return meter_.load(); }
    // In node-seconds of real time. Includes the windows that close `within` (real time).
    KnownWork knownWork(Nanos within) const { return meter_.knownWork(within); }

    BlobStore& blobs() { return blobs_; }
    const BlobStore& blobs() const { return blobs_; }

private:
    struct DeferredReply {
        std::string to;
        CommandReply reply;
        std::uint64_t ticket = 0;  // of the blob store
    };

    WallMillis wallAt(Instant now) const;
    Status checkSeed(const EngineLife& life, const Command& command) const;
    void seedFromBackfill(bool ending, Effects& effects);
    void seed(const std::string& from, const Command& command, Effects& effects);

    const ControlView& view_;
    Options options_;
    BlobStore blobs_;
    LoadHistory history_;
    CapacityClock clock_;
    std::int64_t nowMs_;
    OfferedMeter meter_;
    MinuteRecorder recorder_;
    std::vector<BusyRange> busy_;
    std::optional<std::uint64_t> lastWrite_;
    EventCounts backfill_;  // waits for the cost of a record
    bool backfillReported_ = false;
    std::deque<DeferredReply> replies_;
};

}  // namespace foreshard
