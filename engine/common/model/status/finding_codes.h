#pragma once
// The codes of findings. They appear in JSON, metrics and notifications, so they never change.
// Each has a line in code_meanings.cpp.

namespace foreshard::finding {

inline constexpr char kEngineFailed[] = "engine-failed";
inline constexpr char kUnresponsive[] = "engine-unresponsive";
inline constexpr char kNoQuorum[] = "no-quorum";
inline constexpr char kDiskFull[] = "disk-full";
inline constexpr char kBrokerUnavailable[] = "broker-unavailable";
inline constexpr char kSourceUnavailable[] = "source-unavailable";
inline constexpr char kLookupUnavailable[] = "lookup-unavailable";
inline constexpr char kCheckpointsInvalid[] = "checkpoints-invalid";
inline constexpr char kSinkRefusing[] = "sink-refusing";
inline constexpr char kMachineUnreachable[] = "machine-unreachable";
inline constexpr char kWorkerFailed[] = "worker-failed";
inline constexpr char kJobDown[] = "job-down";
inline constexpr char kPartitionDown[] = "partition-down";
inline constexpr char kShardsDown[] = "shards-down";
inline constexpr char kFrequentElections[] = "frequent-elections";

// Why the job is behind.
inline constexpr char kSlowFunction[] = "slow-function";
inline constexpr char kHotKey[] = "hot-key";
inline constexpr char kMultiplyingJoin[] = "multiplying-join";
inline constexpr char kSlowStage[] = "slow-stage";
inline constexpr char kSlowLookup[] = "slow-lookup";
inline constexpr char kSlowSink[] = "slow-sink";
inline constexpr char kSlowDisk[] = "slow-disk";
inline constexpr char kSpilling[] = "spilling";
inline constexpr char kStarvedMachine[] = "starved-machine";
inline constexpr char kBehind[] = "behind";

inline constexpr char kWatermarkHeld[] = "watermark-held";
inline constexpr char kRowsRejected[] = "rows-rejected";
inline constexpr char kRowsLate[] = "rows-late";
inline constexpr char kDeadLetters[] = "dead-letters";
inline constexpr char kValueErrors[] = "value-errors";
inline constexpr char kOutputInError[] = "output-in-error";
inline constexpr char kInputLost[] = "input-lost";
inline constexpr char kRecoveryTargetMissed[] = "recovery-target-missed";
inline constexpr char kDiskLow[] = "disk-low";

// Of outlooks.
inline constexpr char kInputLow[] = "input-low";
inline constexpr char kFallsBehind[] = "will-fall-behind";
inline constexpr char kBacklog[] = "backlog";
inline constexpr char kDiskFills[] = "disk-fills";
inline constexpr char kInputExpires[] = "input-expires";

}  // namespace foreshard::finding
