#pragma once
// The values that capacity control and the Shard Predictor exchange. Times are on the capacity
// clock, which is the wall clock unless a replay compresses it.
#include "engine/common/base/names.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

using Minute = std::int64_t;  // since 1970-01-01 00:00 UTC
inline constexpr Minute kMinutesPerDay = 1440;
inline constexpr Minute kLoadHistoryMinutes = 35 * kMinutesPerDay;

// The whole job's means over one minute. Apart from `load`, 0 means unknown.
struct MinuteLoad {
    static constexpr Ppm kMissing = -1;

    Ppm load = kMissing;  // offered
    Ppm backlog = 0;      // kOneNode: a second of one node
    Ppm cpu = 0;          // mean over the live nodes
    std::uint32_t nanosPerRecord = 0;
    std::uint32_t bytesPerRecord = 0;
    float recordsPerSecond = 0;  // offered, in real time
    friend bool operator==(const MinuteLoad&, const MinuteLoad&) = default;
};

// Consecutive completed minutes.
struct LoadSeries {
    Minute first = 0;
    std::vector<MinuteLoad> minutes;

    Minute end() const { return first + static_cast<Minute>(minutes.size()); }
    friend bool operator==(const LoadSeries&, const LoadSeries&) = default;
};

// The limits and the lateness target that a capacity rule is tuned for.
struct CapacityTerms {
    std::uint32_t minNodes = 1;
    std::uint32_t maxNodes = 1;
    std::int64_t leadMs = 60'000;       // from a request to the node's first live shard
    std::int64_t lateAfterMs = 10'000;  // a record that waits longer is late
    double lateShare = 0.01;            // of all records, at most
    friend bool operator==(const CapacityTerms&, const CapacityTerms&) = default;
};

// Quantiles of the job's load in one future minute.
struct ForecastPoint {
    Minute minute = 0;
    Ppm p10 = 0;
    Ppm p50 = 0;
    Ppm p90 = 0;
    Ppm capacity = 0;  // that the forecast rule would provide for this minute, including headroom
    friend bool operator==(const ForecastPoint&, const ForecastPoint&) = default;
};

// The verdict of the outcome gate. Capacity follows the forecast only with kOpen.
enum class CapacityGate : std::uint8_t {
    kNoPredictor = 0,
    kShortHistory = 1,
    kNoSaving = 2,
    kRecentLoss = 3,
    kOpen = 4
};
template <>
inline constexpr std::array kNames<CapacityGate> = {"no-predictor", "short-history", "no-saving",
                                                    "recent-loss", "open"};

// A forecast that saves no nodes still shows when load will rise.
constexpr bool informsIntervals(CapacityGate gate)
{
    return gate == CapacityGate::kOpen || gate == CapacityGate::kNoSaving;
}

// Records per second in one past step. A negative value is unknown.
struct BacktestStep {
    float arrived = -1;
    float forecast = -1;  // made one horizon earlier, from the steps until then
    friend bool operator==(const BacktestStep&, const BacktestStep&) = default;
};

// Quantiles of the records per second in the step that starts at `minute`.
struct RatePoint {
    Minute minute = 0;
    float p10 = 0;
    float p50 = 0;
    float p90 = 0;
    friend bool operator==(const RatePoint&, const RatePoint&) = default;
};

// The forecast of the job's input rate, and its backtest on the load history.
struct RateOutlook {
    Minute first = 0;  // of `past`
    std::uint32_t stepMinutes = 1;
    std::uint32_t horizonSteps = 1;
    std::vector<BacktestStep> past = {};
    std::vector<RatePoint> future = {};
    friend bool operator==(const RateOutlook&, const RateOutlook&) = default;
};

struct CapacityAdvice {
    Minute at = 0;  // the end of the history that the advice is based on
    CapacityGate gate = CapacityGate::kNoPredictor;
    std::string model;      // "linear", or the title of the network
    std::string problem;    // why the network is unavailable
    double savedShare = 0;  // of the reactive rule's node-hours, in the gate's replay
    Minute replayedMinutes = 0;
    Ppm peak = 0;                      // an upper quantile of the highest load within the lead
    Ppm capacity = 0;                  // to order now by the forecast rule, including headroom
    std::vector<ForecastPoint> curve;  // from one minute to a day ahead
    RateOutlook rates = {};
    friend bool operator==(const CapacityAdvice&, const CapacityAdvice&) = default;
};

// control -> predictor, once a minute. The predictor keeps a copy of the load history.
struct CapacityRequest {
    std::uint64_t historyId = 0;  // changes when past minutes change, or control restarts
    CapacityTerms terms;
    Minute historyFirst = 0;
    Minute historyEnd = 0;
    LoadSeries part;  // the next minutes that the predictor lacks
};
struct CapacityReply {
    std::uint64_t historyId = 0;
    Minute receivedEnd = 0;  // the next part starts here
    CapacityAdvice advice;   // the newest one
};

}  // namespace foreshard
