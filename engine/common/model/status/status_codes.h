#pragma once
// Codes for the explanations in a snapshot. Programs decide on a code; the sentence next to it may
// be reworded. The names appear in JSON, so a released name never changes.
#include "engine/common/base/names.h"

#include <cstdint>

namespace foreshard {

// Why input or output is blocked.
enum class ProblemCode : std::uint8_t {
    kUnknown = 0,  // no problem, or one reported by another version
    kDiskFull,
    kDiskLow,
    kSourceWaiting,
    kRowUnterminated,
    kReplicaUnavailable,
    kCheckpointsInvalid,
    kSinkUnreachable,
    kSinkFailing,
    kLookupUnavailable,
    kTooManyRejects
};
template <>
inline constexpr std::array kNames<ProblemCode> = {"unknown",
                                                   "disk-full",
                                                   "disk-low",
                                                   "source-waiting",
                                                   "row-unterminated",
                                                   "replica-unavailable",
                                                   "checkpoints-invalid",
                                                   "sink-unreachable",
                                                   "sink-failing",
                                                   "lookup-unavailable",
                                                   "too-many-rejects"};

// For a source or sink snapshot; empty when it has no problem.
template <class Snapshot>
const char* problemCodeOf(const Snapshot& snapshot)
{
    return snapshot.problem.empty() ? "" : nameOf(snapshot.problemCode);
}

// What set a shard's checkpoint interval.
enum class IntervalCode : std::uint8_t {
    kUnknown = 0,
    kOverride,
    kFixed,
    kLoadClass,
    kRecoveryTarget,
    kRecoveryTargetMissed
};
template <>
inline constexpr std::array kNames<IntervalCode> = {
    "unknown", "override", "fixed", "load-class", "recovery-target", "recovery-target-missed"};

// Whether the model's forecasts are used, and if not, why.
enum class GateCode : std::uint8_t {
    kUnknown = 0,
    kModel,
    kNoModel,
    kNoAnswer,
    kFailed,
    kInvalidForecast,
    kInaccurate,
    kOnTrial
};
template <>
inline constexpr std::array kNames<GateCode> = {"unknown",    "model",   "no-model",
                                                "no-answer",  "failed",  "invalid-forecast",
                                                "inaccurate", "on-trial"};

}  // namespace foreshard
