#include "engine/server/report/partition_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/failover_times.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "engine/server/report/capacity_report.h"
#include "engine/server/report/catalog_report.h"
#include "engine/server/report/diagnosis_report.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/source_report.h"
#include "engine/server/report/text_line.h"

#include <nlohmann/json.hpp>

namespace foreshard {

nlohmann::ordered_json milestonesJson(const ClusterSnapshot& snapshot)
{
    auto all = nlohmann::ordered_json::array();
    for (const Milestone& one : snapshot.milestones) {
        all.push_back({{"kind", nameOf(one.kind)},
                       {"wall_ms", one.wallMs},
                       {"detected_ms", one.detectedMs},
                       {"ended_ms", one.endedMs},
                       {"machine", one.machine},
                       {"partitions", one.partitions},
                       {"targets", one.targets},
                       {"detail", one.detail},
                       {"version", one.version}});
    }
    return all;
}

nlohmann::ordered_json partitionsJson(const ClusterSnapshot& snapshot)
{
    auto all = nlohmann::ordered_json::array();
    for (const PartitionSnapshot& one : snapshot.partitions) {
        all.push_back({{"partition", one.id},
                       {"machine", one.owner},
                       {"moving_to", one.target},
                       {"epoch", one.epoch.value},
                       {"state", nameOf(one.state)},
                       {"inputs", one.inputs},
                       {"input_count", one.inputCount},
                       {"records_applied", one.recordsApplied},
                       {"records_per_second", one.recordsPerSecond},
                       {"lag", one.lagRecords},
                       {"lag_ms", one.lagMs},
                       {"p99_us", one.p99Micros},
                       {"load", static_cast<double>(one.load) / kOneNode},
                       {"forecast", static_cast<double>(one.forecast) / kOneNode},
                       {"shards", one.shards},
                       {"state_bytes", one.stateBytes},
                       {"restores", one.restores},
                       {"restarts", one.restarts},
                       {"uptime_seconds", one.uptimeSeconds},
                       {"log_replicas", one.logReplicas},
                       {"recovery_estimate_ms", one.recoveryEstimateMs},
                       {"problem", one.problem}});
    }
    return all;
}

std::string partitionLines(const ClusterSnapshot& snapshot)
{
    if (snapshot.job.phase == JobPhase::kNoJob)
        return "no job is deployed: add --job NAME for a job of `ctl jobs`\n";
    if (snapshot.partitions.empty())
        return "no partitions: the job is not divided: see `cluster settings --partitions`\n";
    std::vector<std::vector<std::string>> rows = {{"partition", "machine", "epoch", "state",
                                                   "applied", "records/s", "lag", "p99", "load",
                                                   "inputs"}};
    std::string problems;
    for (const PartitionSnapshot& one : snapshot.partitions) {
        rows.push_back(
            {std::to_string(one.id), one.owner + (one.target.empty() ? "" : " -> " + one.target),
             std::to_string(one.epoch.value), nameOf(one.state), std::to_string(one.recordsApplied),
             line("%.0f", one.recordsPerSecond), std::to_string(one.lagRecords),
             one.p99Micros == 0 ? "" : line("%.1f ms", static_cast<double>(one.p99Micros) / 1000),
             line("%.1f %%", 100 * static_cast<double>(one.load) / kOneNode), one.inputs});
        if (!one.problem.empty())
            problems += "PROBLEM: " + partitionName(one.id) + ": " + printable(one.problem) + '\n';
    }
    return alignedTable(std::move(rows)) + problems + watermarkLines(snapshot.source);
}

std::string replicationLine(const ClusterSnapshot& snapshot)
{
    std::uint32_t least = 0;
    for (const PartitionSnapshot& one : snapshot.partitions)
        if (one.logReplicas > 0 && (least == 0 || one.logReplicas < least)) least = one.logReplicas;
    if (least == 0) return {};
    return "the partition logs have a replication factor of " + std::to_string(least)
           + (least == 1 ? ": the broker has only one copy\n" : "\n");
}

static std::string recoveryLines(const ClusterSnapshot& snapshot)
{
    std::int64_t longestMs = 0;
    for (const PartitionSnapshot& one : snapshot.partitions)
        longestMs = std::max(longestMs, one.recoveryEstimateMs);
    if (longestMs == 0) return {};
    std::string pause = line("the loss of a machine would pause its partitions for up to %.1f s\n",
                             static_cast<double>(longestMs) / 1000);
    if (!isTargetPolicy(snapshot.policy)) return pause;
    const std::int64_t targetMs = snapshot.policy.backWithinMs;
    const double target = static_cast<double>(targetMs) / 1000;
    if (longestMs <= targetMs) return pause + line("the recovery target of %g s is met\n", target);
    return pause
           + line("RECOVERY TARGET MISSED: the target is %g s: %s with `ctl policy target:TIME`\n",
                  target,
                  targetMs <= kMachineLossMs + kWorkerStartMs
                      ? "detecting the loss and starting a worker already take longer: raise it"
                      : "add partitions and machines, set standby = \"all\" if the machines have "
                        "different hosts, or raise it");
}

std::string partitionedStatusText(const ClusterSnapshot& snapshot)
{
    const std::string& gate = snapshot.predictor.gate;
    const IntervalGain& gain = snapshot.intervalGain;
    const std::string forecasts = (gate.empty() ? "" : "\npredictor: " + gate)
                                  + (gain.isKnown() ? "\nintervals: " + describe(gain) : "")
                                  + capacitySummary(snapshot.capacity);
    return summaryLine(snapshot) + diagnosisLines(snapshot) + forecasts + "\n\n"
           + machinesTable(snapshot) + replicationLine(snapshot) + recoveryLines(snapshot)
           + line("balancing: %s\n\n", nameOf(snapshot.balance)) + partitionLines(snapshot)
           + (snapshot.jobName.empty() ? catalogJobLines(snapshot) : "");
}

}  // namespace foreshard
