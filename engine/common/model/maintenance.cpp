#include "engine/common/model/maintenance.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/machine_silence.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr double kUsableShare = 0.9;
constexpr Minute kMaintenanceMinutes = 30;
constexpr std::int64_t kSettledLagMs = 10'000;
constexpr double kMeasurableNodes = 0.05;

bool isReachable(const MachineSnapshot& machine)
{
    return machine.leads
           || (machine.lastHeardMs >= 0 && machine.lastHeardMs <= kMachineSilentAfterMs);
}

const NodeSnapshot* nodeOfMachine(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    const auto node = std::ranges::find_if(
        status.nodes, [&machine](const NodeSnapshot& one) { return one.id.value == machine.node; });
    return node == status.nodes.end() ? nullptr : &*node;
}

// In an undivided cluster, the leader also reads the source.
const MachineSnapshot* successorOf(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    for (const MachineSnapshot& other : status.machines)
        if (&other != &machine && other.member >= 0 && isReachable(other) && !other.leaving
            && other.roles.find("edge") != std::string::npos)
            return &other;
    return nullptr;
}

// Such a machine may have been told that it can stop.
bool isCordoned(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    const NodeSnapshot* const node = nodeOfMachine(status, machine);
    return node != nullptr && node->cordoned;
}

std::string quorumObstacle(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    if (machine.member < 0) return {};
    std::size_t voters = 0;
    std::size_t others = 0;
    std::vector<std::string> cordoned;
    for (const MachineSnapshot& one : status.machines) {
        if (one.member < 0) continue;
        ++voters;
        if (&one == &machine || !isReachable(one)) continue;
        ++others;
        if (isCordoned(status, one)) cordoned.push_back(printable(one.name));
    }
    if (!status.raft.etcd && 2 * others <= voters)
        return "only " + std::to_string(others) + " of " + std::to_string(voters)
               + " control machines would be left, which is no quorum";
    if (!status.raft.etcd && 2 * (others - cordoned.size()) <= voters)
        return cordoned.front() + " is cordoned and may stop too, which would leave no quorum: "
               + "uncordon " + cordoned.front() + " first";
    return {};
}

// Of the forecast's upper band within the next half hour, to the current load.
double expectedGrowth(const CapacitySnapshot& capacity)
{
    double growth = 1;
    if (capacity.offeredLoad < kMeasurableNodes * kOneNode) return growth;
    for (const ForecastPoint& point : capacity.advice.curve)
        if (point.minute <= capacity.nowMs / 60'000 + kMaintenanceMinutes)
            growth = std::max(growth, static_cast<double>(point.p90) / capacity.offeredLoad);
    return growth;
}

// A machine runs one thread of operators for each partition.
std::string loadObstacle(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    double load = 0;
    double capacity = 0;
    const double partitions = std::max(1.0, static_cast<double>(status.partitions.size()));
    for (const MachineSnapshot& one : status.machines) {
        const NodeSnapshot* const node = nodeOfMachine(status, one);
        if (node == nullptr || !isReachable(one)) continue;
        load += static_cast<double>(std::max(node->load, node->predicted)) / kOneNode;
        if (&one != &machine && !node->cordoned && !one.leaving)
            capacity += std::clamp<double>(one.usage.cores, 1, partitions);
    }
    if (capacity == 0) return "no other machine is available for its work: start or uncordon one";
    const double share = load * expectedGrowth(status.capacity) / capacity;
    if (share > kUsableShare)
        return "the others would be at " + spokenPercent(share) + " load within half an hour";
    if (status.flow.lagMs >= kSettledLagMs)
        return "the job is already " + spokenSpan(status.flow.lagMs) + " behind";
    return {};
}

bool hasWork(const ClusterSnapshot& status, const MachineSnapshot& machine)
{
    const NodeSnapshot* const node = nodeOfMachine(status, machine);
    for (const CatalogEntry& entry : status.catalog)
        if (std::ranges::count(entry.machines, machine.name) > 0) return true;
    if (status.job.phase == JobPhase::kNoJob) return false;
    return (node != nullptr && node->shards > 0)
           || std::ranges::any_of(status.partitions, [&machine](const PartitionSnapshot& one) {
                  return one.owner == machine.name || one.target == machine.name;
              });
}

bool isSettling(const ClusterSnapshot& status)
{
    for (const CatalogEntry& entry : status.catalog)
        if (entry.state == nameOf(PartitionState::kStarting)
            || entry.state == nameOf(PartitionState::kMoving))
            return true;
    return status.job.phase != JobPhase::kNoJob
           && std::ranges::any_of(status.partitions, [](const PartitionSnapshot& one) {
                  return one.state == PartitionState::kStarting
                         || one.state == PartitionState::kMoving;
              });
}

}  // namespace

StopVerdict stopVerdictOf(const ClusterSnapshot& status, const std::string& machine)
{
    using enum StopSafety;
    const auto found = std::ranges::find(status.machines, machine, &MachineSnapshot::name);
    if (found == status.machines.end())
        return {kUnsafe, "there is no machine " + printable(machine)};
    if (!status.diagnosis.survivor.empty())
        return {kUnsafe, "not safe to stop: the cluster has no quorum"};
    if (!isReachable(*found)) return {kReady, "already unreachable"};
    // A new leader still counts its predecessor as reachable.
    if (status.uptimeSeconds * 1000 <= kMachineSilentAfterMs)
        return {kUnsafe, "not safe to stop: the leader is new, and has not checked the machines"};
    const bool works = hasWork(status, *found);
    std::string obstacle = quorumObstacle(status, *found);
    if (obstacle.empty() && found->leads && successorOf(status, *found) == nullptr)
        obstacle = "no other reachable machine can lead";
    if (obstacle.empty() && status.job.task.state == JobTaskState::kRunning)
        obstacle = "a change of the job is in progress";
    if (obstacle.empty() && works) obstacle = loadObstacle(status, *found);
    if (!obstacle.empty()) return {kUnsafe, "not safe to stop: " + obstacle};
    if (found->leads)
        return {
            kAfterHandOver, "safe to stop after a handover",
            TransferLeaderCommand{static_cast<std::uint32_t>(successorOf(status, *found)->member)}};
    const NodeSnapshot* const node = nodeOfMachine(status, *found);
    const bool takesNoWork = node == nullptr || node->cordoned;
    if (!works && !isSettling(status)
        && (takesNoWork
            || (status.job.phase == JobPhase::kNoJob
                && std::ranges::none_of(status.catalog, &CatalogEntry::hasJob))))
        return {kReady, "safe to stop now"};
    StopVerdict verdict{kAfterHandOver, "safe to stop after a handover"};
    if (node != nullptr && (works || !takesNoWork) && !isSettling(status))
        verdict.step = DrainCommand{node->id};
    return verdict;
}

}  // namespace foreshard
