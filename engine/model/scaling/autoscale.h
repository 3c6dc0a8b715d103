#pragma once
// The settings, commands and status of capacity control. Times and durations are milliseconds on
// the capacity clock; a time of 0 means "not yet" or "never".
#include "engine/base/ids.h"
#include "engine/base/names.h"
#include "engine/model/capacity.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class AutoscaleMode : std::uint8_t {
    kOff = 0,
    kPropose = 1,
    kAuto = 2
};
template <>
inline constexpr std::array kNames<AutoscaleMode> = {"off", "propose", "auto"};

struct AutoscaleSettings {
    AutoscaleMode mode = AutoscaleMode::kOff;
    std::uint32_t minNodes = 0;  // both 0: no limits were given
    std::uint32_t maxNodes = 0;
    std::int64_t lateAfterMs = 10'000;
    double lateShare = 0.01;
    friend bool operator==(const AutoscaleSettings&, const AutoscaleSettings&) = default;
};

// A number that is 0 leaves its setting unchanged.
struct AutoscaleCommand {
    bool setsMode = false;
    AutoscaleMode mode = AutoscaleMode::kOff;
    std::uint32_t minNodes = 0;
    std::uint32_t maxNodes = 0;
    std::int64_t lateAfterMs = 0;
    double lateShare = 0;
    bool accept = false;  // applies the proposed node count
};

// Declares a period of higher load, or cancels one.
struct ExpectCommand {
    std::uint64_t cancel = 0;  // the id of an expectation
    double factor = 1;
    std::int64_t atMs = 0;  // 0: `inMs` from now
    std::int64_t inMs = 0;
    std::int64_t forMs = 0;
};

struct SeedLoadCommand {
    LoadSeries series;
};

// Read-only; the answer is CommandReply::series.
struct LoadHistoryCommand {
    Minute first = 0;
    Minute minutes = 0;
};

struct LoadExpectation {
    std::uint64_t id = 0;
    double factor = 1;
    std::int64_t declaredMs = 0;
    std::int64_t fromMs = 0;
    std::int64_t untilMs = 0;
    Ppm baseLoad = 0;        // the load that `factor` multiplies
    bool baseFixed = false;  // from the order on, so that the arriving load is not multiplied
    friend bool operator==(const LoadExpectation&, const LoadExpectation&) = default;
};

enum class CapacityActionKind : std::uint8_t {
    kOrder = 0,
    kRelease = 1,
    kPrepareShard = 2
};
template <>
inline constexpr std::array kNames<CapacityActionKind> = {"order", "release", "prepare-shard"};

// The input that determined a node count.
enum class CapacityCause : std::uint8_t {
    kLoad = 0,
    kBacklog = 1,
    kForecast = 2,
    kExpectation = 3,
    kLimits = 4
};
template <>
inline constexpr std::array kNames<CapacityCause> = {"load", "backlog", "forecast", "expectation",
                                                     "limits"};

struct CapacityAction {
    std::uint64_t id = 0;
    CapacityActionKind kind = CapacityActionKind::kOrder;
    CapacityCause cause = CapacityCause::kLoad;
    std::uint32_t fromNodes = 0;
    std::uint32_t toNodes = 0;
    std::uint32_t reactiveNodes = 0;  // wanted by the reactive rule at `takenMs`
    Ppm load = 0;                     // measured at `takenMs`
    Ppm expectedLoad = 0;
    std::int64_t forecastMs = 0;  // when the load was first forecast or declared
    std::int64_t takenMs = 0;
    std::int64_t readyMs = 0;  // when the action was complete
    std::int64_t loadCameMs = 0;
    std::int64_t reactiveMs = 0;  // when the reactive rule would have acted
    bool evaluated = false;       // the times above are final
    ShardId shard = {};           // of kPrepareShard
    std::string text = {};        // of kPrepareShard: what was done
    friend bool operator==(const CapacityAction&, const CapacityAction&) = default;
};

struct CapacityTotals {
    double nodeSeconds = 0;  // of live, starting and draining nodes
    std::uint64_t records = 0;
    std::uint64_t lateRecords = 0;
    double nodeHoursSaved = 0;  // estimates against the reactive rule; may be negative
    double lateRecordsSaved = 0;
    friend bool operator==(const CapacityTotals&, const CapacityTotals&) = default;
};

struct CapacitySnapshot {
    AutoscaleMode mode = AutoscaleMode::kOff;
    CapacityTerms terms;
    std::int64_t nowMs = 0;
    double clockSpeed = 1;
    std::uint32_t wanted = 0;  // 0: not decided yet
    std::uint32_t reactiveWanted = 0;
    CapacityCause cause = CapacityCause::kLoad;
    std::uint32_t live = 0;
    std::uint32_t starting = 0;
    std::uint32_t draining = 0;
    Ppm offeredLoad = 0;
    double knownWork = 0;       // node-seconds
    bool leadMeasured = false;  // otherwise terms.leadMs is assumed
    std::string provisioner;
    std::string problem;
    CapacityAdvice advice;
    Minute historyMinutes = 0;
    std::vector<LoadExpectation> expectations;
    std::vector<CapacityAction> actions;  // newest last
    CapacityTotals totals;
};

// What capacity control stores in the control log.
struct CapacityState {
    AutoscaleSettings configured;  // the flags of the last start
    AutoscaleSettings settings;    // the same after `ctl autoscale`
    std::int64_t leadMs = 0;       // 0: not measured
    std::uint32_t requested = 0;   // of the provisioner; 0: nothing
    std::uint64_t nextExpectation = 1;
    std::vector<LoadExpectation> expectations;
    std::vector<CapacityAction> actions;
    CapacityTotals totals;
    friend bool operator==(const CapacityState&, const CapacityState&) = default;
};

}  // namespace foreshard
