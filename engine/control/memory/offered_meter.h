#pragma once
// OfferedMeter converts the edge's record counts into load and known work, by the measured cost of
// a record. Pure.
#include "engine/control/view/closing_forecast.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"

#include <deque>
#include <map>
#include <optional>

namespace foreshard {

// In node-seconds.
struct KnownWork {
    double backlog = 0;  // in the buffer boxes
    double sourceLag = 0;
    double closing = 0;  // of windows

    double total() const { return backlog + sourceLag + closing; }
};

class OfferedMeter {
public:
    // load() is the mean over `window`.
    OfferedMeter(const ControlView& view, const LoadTracker& loads, Nanos window)
        : view_(view), loads_(loads), window_(window)
    {
    }

    // The means since the previous report. Their load is missing during a backfill, and until the
    // cost of a record is known.
    MinuteLoad take(Instant now, const EdgeReport& report);

    double load() const;  // in nodes
    double recordsPerSecond() const;
    KnownWork knownWork(Nanos within) const;
    double nanosPerRecord() const { return nanosPerRecord_; }  // 0: unknown

private:
    struct Span {
        double seconds = 0;
        double work = 0;  // node-seconds
        double records = 0;
    };

    void measureRecords(const EdgeReport& report);
    void measureStages(const EdgeReport& report);
    double takeClosingWork(Instant now, const EdgeReport& report);
    std::optional<Span> takeOffer(const EdgeReport& report);
    Ppm meanCpu() const;

    const ControlView& view_;
    const LoadTracker& loads_;
    Nanos window_;
    ClosingForecast closings_;
    std::deque<Span> spans_;
    std::int64_t uptimeNanos_ = 0;  // these two are of the previous report
    std::uint64_t offered_ = 0;
    double nanosPerRecord_ = 0;
    double bytesPerRecord_ = 0;
    KnownWork waiting_;
    std::map<ShardId, double> rows_;  // of a pipeline: arrivals, with less weight for older ones
};

}  // namespace foreshard
