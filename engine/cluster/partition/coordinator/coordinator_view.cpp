#include "engine/cluster/partition/coordinator/coordinator_view.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/cluster/partition/coordinator/worker_load.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kRemovalRepeatedWithin = 3s;
constexpr Nanos kWorkerOverdue = 3s;
constexpr Nanos kProbationAfterLoss = 10s;
constexpr Nanos kProbationAfterFailure = 5s;
constexpr double kForecastSmoothing = 0.1;  // per summary: about five seconds

void addShare(NodeSnapshot& machine, const NodeSnapshot& process)
{
    for (const auto load : {&NodeSnapshot::load, &NodeSnapshot::predicted, &NodeSnapshot::cpu})
        machine.*load = clampPpm(static_cast<double>(machine.*load) + process.*load);
    machine.shards += process.shards;
    machine.rssBytes += process.rssBytes;
    machine.residentBytes += process.residentBytes;
    machine.spilledBytes += process.spilledBytes;
    machine.netBytes += process.netBytes;
}

// The part of a partition that runs on its owner.
NodeSnapshot ownersShare(const ClusterSnapshot& summary)
{
    const PartitionSnapshot& row = summary.partitions.front();
    NodeSnapshot process = summary.nodes.empty() ? NodeSnapshot{} : summary.nodes.front();
    process.load = row.load;
    process.predicted = row.forecast;
    process.shards = row.shards;
    for (std::size_t guest = 1; guest < summary.nodes.size(); ++guest)
        process.shards -= std::min(process.shards, summary.nodes[guest].shards);
    return process;
}

void markReplaced(CoordinatorView::Partition& partition)
{
    markStopped(partition.summary);
    partition.replaced = true;
}

}  // namespace

CoordinatorView::CoordinatorView(Term term, PartitionTable table, std::string leader)
    : term_(term),
      table_(std::move(table)),
      leader_(std::move(leader)),
      partitions_(table_.rows.size()),
      logEnds_(table_.logEnds)
{
    for (Partition& partition : partitions_)
        partition.summary = startingSummary();
}

void CoordinatorView::tick(Nanos ran, const Roster& roster,
                           const std::vector<MachineSnapshot>& seen, const Slowdowns& slowdowns)
{
    now_ += ran;
    slowdown_ = slowdowns.ofAll;
    std::erase_if(hosts_, [&roster](const auto& one) {
        return machineWithKey(roster, one.second.machine.key) == nullptr;
    });
    std::size_t voters = 0;
    for (const Machine& machine : roster.machines) {
        const auto [entry, joined] = hosts_.try_emplace(machine.name);
        Host& one = entry->second;
        if (joined) one = {machine, {}, NodeState::kStarting, now_};
        const auto hello = std::ranges::find(seen, machine.name, &MachineSnapshot::name);
        const Nanos quiet = (hello == seen.end() ? -1 : hello->lastHeardMs) * 1ms;
        const Slowdown slowdown = slowdowns.of(machine.name);
        const Nanos lostAfter = slowdown.stretch(kLostAfter);
        // A new leader has counted its predecessor's silence during the election. A longer silence
        // may have been this machine's own.
        const bool wasLostInElection = one.state == NodeState::kStarting
                                       && machine.is(MachineRole::kControl) && quiet >= lostAfter
                                       && quiet < 2 * lostAfter;
        if (wasLostInElection
            || now_ - one.heard
                   >= (quiet >= lostAfter ? kLostAfter : lostAfter + kGivenUpAfter - kLostAfter))
            setState(one, NodeState::kDead);
        if (machine.is(MachineRole::kControl) && quiet >= 0ms && quiet < lostAfter / 2) ++voters;
    }
    // Machines that have joined but never started do not vote yet.
    const auto known = std::ranges::count_if(
        seen, [](const MachineSnapshot& one) { return one.member >= 0 && one.lastHeardMs >= 0; });
    hearsQuorum_ = !roster.etcd.empty() || 2 * voters > static_cast<std::size_t>(known);
    for (const PartitionAssignment& row : table_.rows) {
        Partition& partition = partitions_[row.partition];
        if (isLost(row.owner)) markStopped(partition.summary);
        if (isLost(row.owner)) suspect(row.owner, 0ns);
        if (describe(row.partition).state != PartitionState::kFailing) {
            partition.failingSince.reset();
            continue;
        }
        if (!partition.failingSince) partition.failingSince = now_;
        suspect(row.owner, kProbationAfterFailure);
    }
    times_ = mergeTableTimes(summaries());
}

void CoordinatorView::setState(Host& host, NodeState state)
{
    const NodeState before = std::exchange(host.state, state);
    if (before == state || host.report.ended) return;
    const std::string name = "machine " + host.machine.name;
    if (state == NodeState::kDead)
        events_.push_back(
            {EventSeverity::kWarning, EventCode::kNodeFailed, name + " is unreachable"});
    if (before != NodeState::kDead) return;
    events_.push_back({EventSeverity::kInfo, EventCode::kNodeJoined, name + " is reachable"});
}

bool CoordinatorView::heard(const std::string& machine, AgentReport report)
{
    const auto found = hosts_.find(machine);
    if (found == hosts_.end()) return false;
    Host& one = found->second;
    if (report.process == one.report.process && report.seq <= one.report.seq) return false;
    // A machine that keeps dropping out must not attract partitions each time it returns.
    // That includes the previous leader, which has failed over without ever reporting to this one.
    const bool hasFailedOver = one.report.process == 0 && one.suspectUntil != 0ns;
    if (one.state == NodeState::kDead && (one.report.term == term_ || hasFailedOver)
        && !one.report.leaving)
        suspect(machine, kProbationAfterLoss);
    if (report.process != one.report.process) {
        for (const PartitionAssignment& row : table_.rows)
            if (row.owner == machine) markReplaced(partitions_[row.partition]);
    }
    for (WorkerReport& worker : report.workers)
        takeWorker(machine, worker);
    takeLosses(one, report.losses);
    one.report = std::move(report);
    if (one.report.ended) {
        setState(one, NodeState::kDead);
    } else if (one.report.term == term_ && one.report.version == table_.version) {
        one.heard = now_;
        setState(one, NodeState::kUp);
    }
    return true;
}

void CoordinatorView::takeWorker(const std::string& machine, WorkerReport& report)
{
    std::vector<ClusterSnapshot> summary = std::exchange(report.summary, {});
    const std::uint32_t id = report.partition;
    if (id >= partitions_.size()) return;
    if (table_.rows[id].owner != machine || table_.rows[id].epoch != report.epoch) return;
    Partition& partition = partitions_[id];
    if (!report.problem.empty() && report.problem != partition.worker.problem)
        events_.push_back({EventSeverity::kWarning, EventCode::kWorkerFailed,
                           partitionName(id) + " failed on " + machine + ": " + report.problem});
    if (!report.alive || report.restarts != partition.worker.restarts) markReplaced(partition);
    if (partition.worker.alive && report.failures > partition.worker.failures) ++workerFailures_;
    partition.worker = report;
    if (!summary.empty() && summary.front().partitions.size() == 1)
        takeSummary(id, std::move(summary.front()));
}

void CoordinatorView::takeLosses(const Host& host, const LossReport& losses)
{
    if (losses.logEnds.size() <= partitions_.size()) raiseLogEnds(logEnds_, losses.logEnds);
    for (const std::string& text : losses.repairs)
        if (std::ranges::count(host.report.losses.repairs, text) == 0)
            events_.push_back({EventSeverity::kWarning, EventCode::kBrokerRepaired,
                               text + " on " + host.machine.name});
}

void CoordinatorView::takeSummary(std::uint32_t id, ClusterSnapshot summary)
{
    Partition& partition = partitions_[id];
    FS_CHECK(!partition.summary.partitions.empty() && summary.partitions.size() == 1);
    PartitionSnapshot& before = partition.summary.partitions.front();
    PartitionSnapshot& row = summary.partitions.front();
    partition.summarizedAt = now_;
    if (summary.state == EngineState::kStarting) {
        // The previous worker's counters stay until this one has its own.
        markReplaced(partition);
        before.state = row.state;
        before.problem = row.problem;
        return;
    }
    // A position in the input, which a new worker reports only after its first batch.
    summary.source.bytesIn = std::max(summary.source.bytesIn, partition.summary.source.bytesIn);
    if (std::exchange(partition.replaced, false)) {
        addCounters(retired_, partition.summary);
        partition.lastEvent = 0;
    }
    for (const EventSnapshot& event : std::exchange(summary.events, {})) {
        if (event.seq <= partition.lastEvent) continue;
        partition.lastEvent = event.seq;
        // The previous leader has listed it. A repeated warning is better than a missed one.
        if (event.severity == EventSeverity::kInfo && (summary.wallMs - event.wallMs) * 1ms > now_)
            continue;
        events_.push_back(
            {event.severity, event.code, partitionName(id) + ": " + textInCluster(id, event.text)});
    }
    for (HotKey& key : summary.hotKeys)
        key.shard = shardInCluster(id, key.shard);
    row.recordsApplied = summary.recordsApplied =
        std::max(summary.recordsApplied, before.recordsApplied);
    if (row.state == PartitionState::kRunning) {
        const double forecast = clampPpm(row.forecast);
        const double old = partition.forecast.value_or(forecast);
        // Otherwise the work that follows one move would cause the next.
        if (!isWarmingUp(summary) && table_.rows[id].target.empty())
            partition.forecast = old + kForecastSmoothing * (forecast - old);
        if (const auto since = std::exchange(partition.assignedAt, {}))
            events_.push_back({EventSeverity::kInfo, EventCode::kPartitionRunning,
                               partitionName(id) + " is running on " + table_.rows[id].owner
                                   + " after " + std::to_string((now_ - *since) / 1ms) + " ms"});
    }
    partition.summary = std::move(summary);
}

void CoordinatorView::commit(PartitionTable table)
{
    for (const PartitionAssignment& row : table.rows) {
        if (row.epoch == table_.rows[row.partition].epoch) continue;
        Partition& partition = partitions_[row.partition];
        markReplaced(partition);
        partition.worker = {};
        partition.failingSince.reset();
        partition.assignedAt = now_;
    }
    table_ = std::move(table);
}

void CoordinatorView::removing(const std::string& machine)
{
    if (hosts_.contains(machine)) hosts_[machine].removingUntil = now_ + kRemovalRepeatedWithin;
}

void CoordinatorView::suspect(const std::string& machine, Nanos span)
{
    const auto found = hosts_.find(machine);
    if (found != hosts_.end())
        found->second.suspectUntil = std::max(found->second.suspectUntil, now_ + span);
}

const CoordinatorView::Host* CoordinatorView::host(const std::string& name) const
{
    const auto found = hosts_.find(name);
    return found == hosts_.end() ? nullptr : &found->second;
}

bool CoordinatorView::isLost(const std::string& name) const
{
    const Host* const found = host(name);
    return found == nullptr || found->state == NodeState::kDead
           || !(found->machine.is(MachineRole::kNode) || found->machine.is(MachineRole::kEdge));
}

bool CoordinatorView::isLeaving(const Host& host) const
{
    return host.report.leaving || now_ < host.removingUntil;
}

bool CoordinatorView::isComplete() const
{
    return now_ >= kLostAfter || std::ranges::none_of(hosts_, [](const auto& one) {
               return one.second.state == NodeState::kStarting;
           });
}

TableUpdate CoordinatorView::updateFor(const Host& host) const
{
    const LogIndex base = host.report.term == term_ ? host.report.version : 0;
    TableUpdate update{host.report.process, term_, base, table_.version};
    update.times = times_;
    for (const PartitionAssignment& row : table_.rows)
        if (row.version > base) update.rows.push_back(row);
    update.losses.logEnds = logEnds_;
    for (const auto& [name, one] : hosts_)
        if (one.state != NodeState::kDead)
            std::ranges::copy(one.report.losses.requests,
                              std::back_inserter(update.losses.requests));
    return update;
}

PartitionSnapshot CoordinatorView::describe(std::uint32_t partition) const
{
    FS_CHECK(partition < table_.rows.size() && partition < partitions_.size());
    const PartitionAssignment& assigned = table_.rows[partition];
    const WorkerReport& worker = partitions_[partition].worker;
    PartitionSnapshot row = partitions_[partition].summary.partitions.front();
    row.id = partition;
    row.owner = assigned.owner;
    row.target = assigned.target;
    row.epoch = assigned.epoch;
    row.restarts = worker.restarts;
    for (const PartitionGuest& guest : assigned.guests) {
        const NodeSnapshot* const node = guestNode(partition, guest.node);
        if (node == nullptr) continue;
        row.load = clampPpm(static_cast<double>(row.load) + node->load);
        row.forecast = clampPpm(static_cast<double>(row.forecast) + node->predicted);
    }
    if (isLost(row.owner)) {
        row.state = PartitionState::kUnassigned;
        const auto mayTakeIt = [this](const auto& one) {
            return one.second.machine.is(MachineRole::kNode) && !isLost(one.first)
                   && !isLeaving(one.second);
        };
        // Otherwise a failover is being committed, or a new table waits for the first reports.
        if (std::ranges::none_of(hosts_, mayTakeIt))
            row.problem = "no machine is available: start or add a machine with the role node";
    } else if (!row.target.empty()) {
        row.state = PartitionState::kMoving;
    } else if (!worker.problem.empty() && row.problem.empty()) {
        row.problem = worker.problem;
        row.state = workerState(partition);
    }
    return row;
}

PartitionState CoordinatorView::workerState(std::uint32_t partition) const
{
    const WorkerReport& worker = partitions_[partition].worker;
    const PartitionSnapshot& row = partitions_[partition].summary.partitions.front();
    // One exit and a long restore are not a reason to move.
    const bool exits =
        !worker.problem.empty() && row.problem.empty() && (!worker.alive || worker.failures > 1);
    return exits ? PartitionState::kFailing : row.state;
}

const NodeSnapshot* CoordinatorView::guestNode(std::uint32_t partition, NodeId node) const
{
    const std::vector<NodeSnapshot>& nodes = partitions_[partition].summary.nodes;
    if (nodes.empty()) return nullptr;
    const auto found = std::ranges::find(nodes.begin() + 1, nodes.end(), node, &NodeSnapshot::id);
    return found == nodes.end() ? nullptr : &*found;
}

std::vector<const ClusterSnapshot*> CoordinatorView::summaries() const
{
    std::vector<const ClusterSnapshot*> all;
    all.reserve(partitions_.size());
    for (const Partition& partition : partitions_)
        all.push_back(&partition.summary);
    return all;
}

ClusterSnapshot CoordinatorView::snapshot() const
{
    ClusterSnapshot all = mergeSummaries(summaries());
    addCounters(all, retired_);
    // A worker cannot tell a move from a failure.
    all.recoveriesDone = table_.failovers + workerFailures_;
    all.balance = table_.balance;
    all.movesDone += table_.moves;
    for (const PartitionAssignment& row : table_.rows)
        all.partitions.push_back(describe(row.partition));
    // The last summary of a frozen worker still says that it has caught up.
    for (const PartitionSnapshot& row : all.partitions)
        if (const Nanos silence = now_ - partitions_[row.id].summarizedAt;
            row.state == PartitionState::kRunning && silence > stretch(kWorkerOverdue))
            all.flow.lagMs = std::max<std::int64_t>(all.flow.lagMs, silence / 1ms);
    for (const auto& [name, one] : hosts_) {
        if (!one.machine.is(MachineRole::kNode)) continue;
        NodeSnapshot& node = all.nodes.emplace_back(NodeSnapshot{one.machine.node, one.state});
        node.lastHeardMs = (now_ - one.heard) / 1ms;
        node.cordoned = std::ranges::count(table_.cordoned, name) > 0;
        node.place = one.machine.place;
        for (const PartitionAssignment& row : table_.rows) {
            if (row.owner == name)
                addShare(node, ownersShare(partitions_[row.partition].summary));
            else if (const NodeSnapshot* guest = guestNode(row.partition, node.id))
                addShare(node, *guest);
        }
    }
    std::ranges::sort(all.nodes, {}, &NodeSnapshot::id);
    return all;
}

}  // namespace foreshard
