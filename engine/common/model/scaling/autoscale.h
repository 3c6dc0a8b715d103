#pragma once
// The settings, commands and status of capacity control. Times and durations are milliseconds on
// the capacity clock; a time of 0 means "not yet" or "never".
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/capacity.h"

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
    // For a replay's capacity clock. With either, the other fields are ignored.
    bool pausesClock = false;
    bool resumesClock = false;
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

// Load and capacity during one or more minutes. A node count of 0 is unknown.
struct CapacitySample {
    Minute minute = 0;
    Ppm load = MinuteLoad::kMissing;
    Ppm forecast = 0;                 // the median that was forecast one lead earlier; 0: none
    std::uint32_t nodes = 0;          // live
    std::uint32_t reactiveNodes = 0;  // live in the queue model of the reactive rule
    float recordsPerSecond = 0;
    // Sums over the minutes in which the reactive rule was simulated. Starting nodes count.
    std::uint32_t comparedMinutes = 0;
    std::uint32_t nodeMinutes = 0;
    std::uint32_t reactiveNodeMinutes = 0;
    float records = 0;
    float lateRecords = 0;
    float work = 0;  // node-minutes
    float reactiveLateWork = 0;
    friend bool operator==(const CapacitySample&, const CapacitySample&) = default;
};

// How a queue model served the measured load of an incident.
struct IncidentOutcome {
    double work = 0;  // node-minutes
    double lateWork = 0;
    double nodeHours = 0;
    std::int64_t longestWaitMs = 0;
    friend bool operator==(const IncidentOutcome&, const IncidentOutcome&) = default;
};

// One peak of the load, from the first order until the load has fallen again.
struct CapacityIncident {
    std::uint64_t id = 0;
    CapacityCause cause = CapacityCause::kLoad;
    std::int64_t forecastMs = 0;
    std::int64_t actedMs = 0;
    std::int64_t readyMs = 0;     // the first additional node was live
    std::int64_t loadCameMs = 0;  // the load needed more than `fromNodes`
    std::int64_t reactiveMs = 0;  // the reactive rule would have ordered
    std::int64_t peakMs = 0;
    std::int64_t endedMs = 0;
    std::uint32_t fromNodes = 0;
    std::uint32_t toNodes = 0;  // the highest count ordered
    Ppm baseLoad = 0;
    Ppm expectedLoad = 0;
    Ppm peakLoad = 0;
    std::uint64_t records = 0;  // measured
    std::uint64_t lateRecords = 0;
    IncidentOutcome chosen = {};  // with the node counts that were ordered
    IncidentOutcome reactive = {};
    std::int64_t failedMs = 0;  // of the node failure with the slowest recovery
    std::uint32_t recoveredShards = 0;
    std::int64_t recoveryMs = 0;        // real time
    std::int64_t recoveryTargetMs = 0;  // real time; 0: none
    std::uint32_t sampleMinutes = 1;
    std::vector<CapacitySample> samples = {};
    friend bool operator==(const CapacityIncident&, const CapacityIncident&) = default;
};

// An action that control expects to take if the forecast holds.
struct PlannedAction {
    CapacityActionKind kind = CapacityActionKind::kOrder;
    CapacityCause cause = CapacityCause::kForecast;
    std::int64_t atMs = 0;  // in the past for nodes that are starting
    std::int64_t readyMs = 0;
    std::uint32_t fromNodes = 0;
    std::uint32_t toNodes = 0;
    ShardId shard = {};     // of kPrepareShard
    std::string text = {};  // of kPrepareShard: the reason
    friend bool operator==(const PlannedAction&, const PlannedAction&) = default;
};

// The share of the job's load that each shard usually has at a future time.
struct ShardShares {
    Minute minute = 0;
    std::vector<std::uint32_t> millionths = {};  // by shard id; empty: as at present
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
    WallMillis wallMs = 0;                    // when the capacity clock showed `nowMs`
    std::vector<CapacitySample> past;         // up to a day, evenly spaced
    std::vector<PlannedAction> planned;       // by time
    std::vector<ShardShares> shares;          // by time
    std::vector<CapacityIncident> incidents;  // newest last
    double correction = 0;                    // the share of capacity that measured lateness adds
    bool clockPaused = false;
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
    std::vector<CapacityIncident> incidents;
    double lateDebt = 0;  // see LatenessFeedback
    friend bool operator==(const CapacityState&, const CapacityState&) = default;
};

}  // namespace foreshard
