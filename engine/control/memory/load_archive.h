#pragma once
// LoadArchive keeps a job's load by the minute for five weeks. It owns the capacity clock and the
// blob store, and answers the load history commands. It does not know how load is measured. Pure.
#include "engine/control/memory/blob_store.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/control/memory/load_history.h"
#include "engine/control/memory/minute_recorder.h"
#include "engine/control/view/engine_life.h"

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class LoadArchive {
public:
    struct Options {
        CapacityClockSetting clock = {};
        std::function<WallMillis()> wallNow = {};              // empty: instants count from 1970
        std::function<void(const LoadSeries&)> onChange = {};  // of series(), from flush()
    };

    LoadArchive(const ControlState& state, Options options);
    LoadArchive(const LoadArchive&) = delete;
    LoadArchive& operator=(const LoadArchive&) = delete;

    // The sample covers the time since the previous one.
    void record(Instant now, const MinuteLoad& sample, const std::vector<BusyRange>& busy);
    void advance(Instant now);
    // kInvalid: the capacity clock is the wall clock.
    Status pauseClock(bool paused, bool dryRun);
    // The minutes of `loads` are event times.
    void seedBackfill(LoadSeries loads, Effects& effects);
    // Flushes the blob store and sends due replies. `ending`: nothing may be left for later.
    void flush(bool ending, Effects& effects);
    // Everything up to the first flush with `ending` is durable.
    bool isSaved() const { return lastWrite_ && blobs_.isWritten(*lastWrite_); }
    // False for a command that does not concern the load history.
    bool take(const EngineLife& life, const std::string& from, const Command& command,
              Effects& effects);

    // The capacity clock at the last sample or advance(). It jumps when the wall clock does.
    std::int64_t nowMs() const { return nowMs_; }
    Minute minute() const { return minuteOfTime(nowMs_); }
    const CapacityClock& clock() const { return clock_; }
    double speed() const { return options_.clock.speed; }

    // Ends at minute(), or slightly earlier while a sample is outstanding.
    const LoadSeries& series() const { return history_.series(); }
    // Changes when series() changes other than by growing at its end or expiring at its start.
    std::uint64_t revision() const { return history_.revision(); }
    const LoadHistory& history() const { return history_; }

    const ControlState& state() const { return state_; }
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
    void seed(const std::string& from, const Command& command, Effects& effects);

    const ControlState& state_;
    Options options_;
    BlobStore blobs_;
    LoadHistory history_;
    CapacityClock clock_;
    std::int64_t nowMs_;
    Instant now_;
    MinuteRecorder recorder_;
    std::optional<std::uint64_t> lastWrite_;
    std::deque<DeferredReply> replies_;
    std::pair<std::uint64_t, Minute> reported_;  // the revision and end for `onChange`
};

}  // namespace foreshard
