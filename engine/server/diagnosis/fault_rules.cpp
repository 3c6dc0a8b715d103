#include "engine/server/diagnosis/fault_rules.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/machine_silence.h"
#include "engine/common/model/status/output_error.h"
#include "engine/server/diagnosis/lag_cause.h"

#include <algorithm>

namespace foreshard {
namespace {

using Counts = FlowTrend::Counts;
using enum EventSeverity;

constexpr WallMillis kProblemLastsMs = 3000;
constexpr WallMillis kRestartLastsMs = 10'000;  // longer than an ordinary failover
constexpr WallMillis kFailureShownMs = 2000;    // a worker can restart between two diagnoses
constexpr WallMillis kRiskLastsMs = 60'000;
constexpr WallMillis kLossWindowMs = 10'000;
constexpr WallMillis kQuietInputMs = 15'000;
constexpr WallMillis kChangeTakesMs = 60'000;
constexpr WallMillis kElectionWindowMs = 600'000;
constexpr WallMillis kHandoverTakesMs = 250;
constexpr std::ptrdiff_t kElectionsMax = 5;
constexpr std::uint64_t kFullDiskBytes = 64U << 20U;  // the default reserve
constexpr std::uint64_t kLowDiskBytes = 1'000'000'000;
constexpr double kLossShareMax = 0.01;
constexpr std::size_t kProblemBytesMax = 600;

std::string shown(const std::string& problem)
{
    return printable(problem.substr(0, kProblemBytesMax));
}

std::string wholeNumber(double count) { return std::to_string(std::llround(count)); }

const char* codeOfSourceProblem(const SourceSnapshot& source)
{
    switch (source.problemCode) {
        case ProblemCode::kDiskFull:
        case ProblemCode::kDiskLow:
            return finding::kDiskFull;
        case ProblemCode::kReplicaUnavailable:
            return finding::kBrokerUnavailable;
        case ProblemCode::kCheckpointsInvalid:
            return finding::kCheckpointsInvalid;
        case ProblemCode::kLookupUnavailable:
            return finding::kLookupUnavailable;
        case ProblemCode::kTooManyRejects:
            return finding::kRowsRejected;
        case ProblemCode::kSourceWaiting:
        case ProblemCode::kRowUnterminated:
        case ProblemCode::kSinkUnreachable:
        case ProblemCode::kSinkFailing:
        case ProblemCode::kUnknown:
            break;
    }
    return source.sight.unit == "messages" ? finding::kBrokerUnavailable
                                           : finding::kSourceUnavailable;
}

// A row that a sink refuses for good ends the engine, or the worker.
bool isFailureOfSink(const std::string& failure) { return failure.starts_with("sink "); }

// The cause comes first, because a header has no room for the address.
std::string sinkProblemText(const std::string& problem, const std::string& address)
{
    if (!address.empty() && problem.starts_with(address + ' '))
        return "the sink" + shown(problem.substr(address.size()));
    const std::size_t cause = problem.find(": ");
    if (!isFailureOfSink(problem) || cause == std::string::npos) return shown(problem);
    return "the sink fails: " + shown(problem.substr(cause + 2)) + " ("
           + shown(problem.substr(0, cause)) + ')';
}

// Calls `visit(machine name, usage)`.
void forEachDisk(const ClusterSnapshot& status, const auto& visit)
{
    if (status.machines.empty() && status.usage.diskTotalBytes > 0) visit("", status.usage);
    for (const MachineSnapshot& machine : status.machines)
        if (machine.usage.diskTotalBytes > 0 && !isSilent(machine, status.uptimeSeconds))
            visit(machine.name, machine.usage);
}

Finding diskFinding(const char* code, EventSeverity severity, const std::string& machine,
                    const MachineUsage& usage)
{
    return {.code = code,
            .severity = severity,
            .text = (machine.empty() ? "the disk" : "the disk of machine " + printable(machine))
                    + " has only " + spokenBytes(usage.diskFreeBytes) + " left",
            .advice = "free some space, or limit the retention with --retain-bytes",
            .machine = machine};
}

// A partition leaves a machine whose disk is full, and then reports no problem.
void addConnectorFaults(const ClusterSnapshot& status, Symptoms& all)
{
    const SourceSnapshot& source = status.source;
    const std::string code =
        source.problem.empty() || source.end ? "" : codeOfSourceProblem(source);
    if (!code.empty() && status.job.phase != JobPhase::kStopped)
        all.push_back({{code, kError, shown(source.problem)}, kProblemLastsMs, true});
    forEachDisk(status, [&](const std::string& machine, const MachineUsage& usage) {
        if (usage.diskFreeBytes < kFullDiskBytes && !machine.empty() && code != finding::kDiskFull)
            all.push_back({diskFinding(finding::kDiskFull, kError, machine, usage)});
    });
    // The sink's own thread falls silent without a processor.
    const bool isStarved =
        status.sink.problemCode == ProblemCode::kSinkUnreachable && starvedMachine(status.time);
    if (!status.sink.problem.empty() && !status.sink.isSlow && !isStarved)
        all.push_back({{finding::kSinkRefusing, kError,
                        sinkProblemText(status.sink.problem, status.sink.uri)},
                       kProblemLastsMs,
                       true});
    const auto refused =
        std::ranges::find_if(status.partitions, isFailureOfSink, &PartitionSnapshot::problem);
    if (refused != status.partitions.end() && status.sink.problem.empty())
        all.push_back(
            {{finding::kSinkRefusing, kError, sinkProblemText(refused->problem, {})}, 0, true});
}

void addMachineFaults(const ClusterSnapshot& status, Symptoms& all)
{
    for (const MachineSnapshot& machine : status.machines) {
        if (!isSilent(machine, status.uptimeSeconds) || machine.leaving) continue;
        const bool isDrained = std::ranges::any_of(status.nodes, [&](const NodeSnapshot& node) {
            return node.id.value == machine.node && node.cordoned && node.shards == 0;
        });
        const bool wasHeard = machine.lastHeardMs >= 0;
        all.push_back({{.code = finding::kMachineUnreachable,
                        .severity = isDrained ? kInfo : kWarning,
                        .text = "machine " + printable(machine.name) + " is unreachable",
                        .advice = "start it, or check its network: the cluster continues while it "
                                  "has a quorum",
                        .sinceMs = wasHeard ? status.wallMs - machine.lastHeardMs : 0,
                        .machine = machine.name},
                       wasHeard ? 0 : kRestartLastsMs});
    }
    for (const Milestone& one : status.milestones)
        if (one.kind == MilestoneKind::kWorkerFailure
            && (one.endedMs == 0 || status.wallMs - one.endedMs < kFailureShownMs)
            && !isFailureOfSink(one.detail)) {
            all.push_back({{.code = finding::kWorkerFailed,
                            .text = "a worker on machine " + printable(one.machine)
                                    + " has failed: " + shown(one.detail),
                            .sinceMs = one.wallMs,
                            .machine = one.machine}});
            break;
        }
}

// The other rules need the status of the job's coordinator, which has a partition at least.
void addMissingStatus(const ClusterSnapshot& status, Symptoms& all)
{
    if (status.jobName.empty() || !status.partitions.empty()) return;
    all.push_back({{finding::kJobDown, kError, "the leader cannot start the job",
                    "read its log with `foreshard ctl logs`"},
                   kRestartLastsMs,
                   true});
}

void addOutputsInError(const ClusterSnapshot& status, Symptoms& all)
{
    const StageSnapshot* const first = firstOutputInError(status.stages);
    if (first == nullptr) return;
    const std::ptrdiff_t others =
        std::ranges::count_if(status.stages, &StageSnapshot::isInError) - 1;
    all.push_back(
        {{.code = finding::kOutputInError,
          .severity = kError,
          .text = printable(outputErrorText(*first))
                  + (others > 0 ? "; other outputs in error: " + std::to_string(others) : ""),
          .advice = kOutputErrorAdvice,
          .stage = first->number,
          .line = first->line}});
}

void addStoppedShards(const ClusterSnapshot& status, Symptoms& all)
{
    const auto stopped = std::ranges::find_if(status.partitions, [](const PartitionSnapshot& one) {
        return one.state != PartitionState::kRunning && one.state != PartitionState::kDone
               && one.state != PartitionState::kMoving;
    });
    const bool isExplained = std::ranges::any_of(all, &Symptom::blocks);
    if (stopped != status.partitions.end() && !isExplained)
        all.push_back({{.code = finding::kPartitionDown,
                        .severity = kError,
                        .text = partitionName(stopped->id) + " is " + nameOf(stopped->state)
                                + (stopped->problem.empty() ? "" : ": " + shown(stopped->problem)),
                        .advice = "read the log of its machine",
                        .machine = stopped->owner,
                        .isFailure = stopped->state == PartitionState::kFailing},
                       kRestartLastsMs,
                       true});
    // A shard that replays is at work, and its lag has a cause of its own.
    const auto waits = [](const ShardSnapshot& one) {
        return one.state == ShardState::kUnowned || one.state == ShardState::kRestoring;
    };
    const auto first = std::ranges::find_if(status.shards, waits);
    if (first == status.shards.end() || !status.partitions.empty()) return;
    all.push_back({{.code = finding::kShardsDown,
                    .severity = kError,
                    .text = std::to_string(std::ranges::count_if(status.shards, waits)) + " of "
                            + std::to_string(status.shards.size()) + " shards are being restored",
                    .advice = "their records wait in the buffer boxes: if this lasts, read the log",
                    .shard = first->id},
                   kRestartLastsMs,
                   true});
}

// A table that is quiet while no other has input leaves nothing waiting that more time would bring.
void addHeldWatermark(const ClusterSnapshot& status, Symptoms& all)
{
    const std::vector<TableTime>& times = status.source.sight.times;
    const bool flows = std::ranges::any_of(
        times, [](const TableTime& one) { return one.active && one.quietMs < kQuietInputMs / 3; });
    const auto held = std::ranges::find_if(times, [](const TableTime& one) {
        return one.isHeldBack() && one.inputQuietMs >= kQuietInputMs;
    });
    if (!flows || held == times.end()) return;
    all.push_back({{.code = finding::kWatermarkHeld,
                    .text = printable(held->input) + " has been quiet for "
                            + spokenSpan(held->inputQuietMs) + ", and holds back the watermark",
                    .advice = "check its producer, or set a short idle in the table's options",
                    .sinceMs = status.wallMs - held->inputQuietMs}});
}

void addLosses(const ClusterSnapshot& status, const FlowTrend& trend, Symptoms& all)
{
    const auto recent = [&trend](double Counts::*count) {
        const double growth = trend.growth(count, kLossWindowMs);
        return std::isfinite(growth) ? growth : 0;
    };
    if (recent(&Counts::lost) > 0)
        all.push_back({{finding::kInputLost, kError, "input was deleted before it was read",
                        "run `foreshard rejects" + jobFlagOf(status)
                            + " --reason lost-input`, and raise the retention"}});
    const double rejected = recent(&Counts::rejected);
    const double input = recent(&Counts::read) + rejected;
    const std::string& last = status.source.lastReject;  // empty after a worker's restart
    if (rejected > std::max(1.0, kLossShareMax * input))
        all.push_back({{finding::kRowsRejected, kWarning,
                        spokenPercent(rejected / input) + " of the new rows are rejected"
                            + (last.empty() ? "" : ": " + shown(last)),
                        "run `foreshard rejects" + jobFlagOf(status)
                            + "`, and correct the producer or the table"}});
    if (const double late = recent(&Counts::late); late > std::max(1.0, kLossShareMax * input))
        all.push_back({{finding::kRowsLate, kWarning,
                        wholeNumber(late) + " rows were dropped as late in the last seconds",
                        "allow a longer delay in the watermark"},
                       kProblemLastsMs});
    if (recent(&Counts::deadLetters) > 0)
        all.push_back({{finding::kDeadLetters, kWarning,
                        "the operator fails on some records, which are skipped",
                        "run `foreshard deadletter" + jobFlagOf(status) + '`'}});
}

void addValueErrors(const ClusterSnapshot& status, const FlowTrend& trend, Symptoms& all)
{
    const double errors = trend.growth(&Counts::valueErrors, kLossWindowMs);
    const double input = trend.growth(&Counts::read, kLossWindowMs);
    if (!std::isfinite(errors) || errors <= std::max(1.0, kLossShareMax * input)) return;
    const StageSnapshot& stage = *std::ranges::max_element(
        status.stages, {}, [](const StageSnapshot& one) { return one.figures.valueErrors; });
    all.push_back({{.code = finding::kValueErrors,
                    .text = wholeNumber(errors) + " values became NULL in the last seconds: "
                            + shown(stage.figures.firstError),
                    .advice = "correct the expression or the function, or filter such rows",
                    .stage = stage.number,
                    .line = stage.line},
                   kProblemLastsMs});
}

// Files that a pattern or a folder has matched may be deleted once they are read.
void addDeletedFile(const SourceSnapshot& source, Symptoms& all)
{
    const auto isDeleted = [](const SourcePart& one) { return one.state.starts_with("deleted"); };
    for (const SourcePart& part : source.sight.parts) {
        if (!isDeleted(part) || source.end) continue;
        const std::string name = part.name.substr(part.name.rfind('/') + 1);
        const auto namesIt = [&name](const std::string& address) {
            const std::string_view path = std::string_view(address).substr(0, address.find('?'));
            return path.ends_with('/' + name) || path.ends_with(':' + name);
        };
        const auto replacesIt = [&](const SourcePart& one) {
            return one.name == part.name && !isDeleted(one);
        };
        if ((!namesIt(source.uri)
             && std::ranges::none_of(source.tables, namesIt, &TableSnapshot::address))
            || std::ranges::any_of(source.sight.parts, replacesIt))
            continue;
        return all.push_back({{finding::kSourceUnavailable, kWarning,
                               "an input file is missing: " + shown(part.name) + " was deleted",
                               "create the file again, or correct its producer"},
                              kQuietInputMs});
    }
}

// The first term is no change, and a handover leaves no time without a leader.
std::ptrdiff_t recentElections(const ClusterSnapshot& status)
{
    const std::vector<LeaderTerm>& terms = status.raft.terms;
    std::ptrdiff_t count = 0;
    for (std::size_t i = 1; i < terms.size(); ++i)
        if (status.wallMs - terms[i].fromMs < kElectionWindowMs
            && terms[i].fromMs - terms[i - 1].untilMs > kHandoverTakesMs)
            ++count;
    return count;
}

void addMissedTarget(const ClusterSnapshot& status, Symptoms& all)
{
    std::int64_t longestMs = 0;
    for (const PartitionSnapshot& one : status.partitions)
        if (isTargetPolicy(status.policy)) longestMs = std::max(longestMs, one.recoveryEstimateMs);
    for (const ShardSnapshot& one : status.shards)
        if (!one.promiseKept && status.partitions.empty())
            longestMs = std::max(longestMs, one.recoveryEstimateMs);
    if (longestMs <= status.policy.backWithinMs) return;
    all.push_back(
        {{finding::kRecoveryTargetMissed, kWarning,
          "a recovery would take about " + spokenSpan(longestMs) + ", which exceeds the target",
          "add machines or a standby, or raise the target"},
         kRiskLastsMs});
}

}  // namespace

bool isBeingChanged(const ClusterSnapshot& status)
{
    const auto isRecent = [&status](WallMillis atMs) {
        return status.wallMs >= atMs && status.wallMs - atMs < kChangeTakesMs;
    };
    return std::ranges::any_of(status.milestones, [&](const Milestone& one) {
        const bool isOpen = one.kind == MilestoneKind::kSavepoint
                                ? status.job.task.state == JobTaskState::kRunning
                                : one.kind == MilestoneKind::kDeployment && one.endedMs == 0;
        const auto failsSince = [&one](const Milestone& other) {
            return other.kind == MilestoneKind::kWorkerFailure && other.endedMs == 0
                   && other.detectedMs >= one.wallMs;
        };
        return isOpen && isRecent(one.wallMs)
               && std::ranges::none_of(status.milestones, failsSince);
    });
}

Symptoms faultsOf(const ClusterSnapshot& status)
{
    if (status.state == EngineState::kFailed && isFailureOfSink(status.failure))
        return {{{finding::kSinkRefusing, kError, shown(status.failure)}, 0, true},
                {{finding::kEngineFailed, kError, "the engine has stopped"}, 0, true}};
    if (status.state == EngineState::kFailed)
        return {{{finding::kEngineFailed, kError, shown(status.failure)}, 0, true}};
    Symptoms all;
    if (status.state == EngineState::kDone || isBeingChanged(status)) return all;
    addConnectorFaults(status, all);
    addOutputsInError(status, all);
    addMachineFaults(status, all);
    if (status.job.phase != JobPhase::kNoJob) addStoppedShards(status, all);
    addMissingStatus(status, all);
    return all;
}

Symptoms risksOf(const ClusterSnapshot& status, const FlowTrend& trend)
{
    Symptoms all;
    addLosses(status, trend, all);
    addHeldWatermark(status, all);
    addValueErrors(status, trend, all);
    addDeletedFile(status.source, all);
    const std::ptrdiff_t elections = recentElections(status);
    if (elections > kElectionsMax)
        all.push_back(
            {{finding::kFrequentElections, kWarning,
              "the leader has changed " + std::to_string(elections) + " times in ten minutes",
              "check the control machines' load, disks and network"}});
    forEachDisk(status, [&all](const std::string& machine, const MachineUsage& usage) {
        if (usage.diskFreeBytes >= kFullDiskBytes
            && usage.diskFreeBytes < std::min(kLowDiskBytes, usage.diskTotalBytes / 10))
            all.push_back(
                {diskFinding(finding::kDiskLow, kWarning, machine, usage), kRestartLastsMs});
    });
    addMissedTarget(status, all);
    return all;
}

}  // namespace foreshard
