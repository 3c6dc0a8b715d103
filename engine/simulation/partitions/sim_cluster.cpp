#include "engine/simulation/partitions/sim_cluster.h"

#include "engine/common/model/data_directory.h"

namespace foreshard::sim {

SimCluster::SimCluster(ClusterContext& context, std::uint32_t machines, std::uint32_t idle)
    : context_(context)
{
    Roster& roster = context.roster;
    roster.cluster = kFirstStorage;
    roster.version = 1;
    roster.settings = context.job.settings;
    roster.nextMember = kControlMachines;
    roster.dataFormat = kDataFormat;
    roster.partitions = static_cast<std::uint32_t>(context.shapes.size());
    for (std::uint32_t i = 0; i < machines; ++i) {
        Machine& machine = roster.machines.emplace_back();
        machine.name = 'm' + std::to_string(i);
        machine.key = std::to_string(i);
        machine.key.resize(64, 'f');
        if (i < kControlMachines) {
            machine.roles |= bitOf(MachineRole::kControl);
            machine.member = MemberId{i};
        }
        if (i >= idle) {
            machine.roles |= bitOf(MachineRole::kNode);
            machine.node = NodeId{i - idle};
        }
    }
    for (std::uint32_t i = 0; i < machines; ++i)
        machines_.emplace_back(context, i).start();
}

std::uint32_t SimCluster::leader() const
{
    for (std::uint32_t i = 0; i < kControlMachines; ++i)
        if (machines_[i].leads()) return i;
    return 0;
}

SimWorker* SimCluster::workerOf(std::uint32_t partition) const
{
    SimWorker* newest = nullptr;
    for (const SimMachine& machine : machines_) {
        if (!machine.workers().contains(partition)) continue;
        SimWorker* const worker = machine.workers().at(partition).get();
        if (worker->options().epoch == Epoch{} || worker->isOfOldGeneration()) continue;
        if (newest == nullptr || newest->options().epoch < worker->options().epoch) newest = worker;
    }
    return newest;
}

void SimCluster::send(std::uint32_t machine, CommandBody body, std::uint32_t partition)
{
    Command command;
    command.body = std::move(body);
    command.partition = partition;
    send(machine, std::move(command));
}

std::uint64_t SimCluster::send(std::uint32_t machine, Command command)
{
    command.id = ++context_.counts["commands"];
    machines_[machine].send(command);
    return command.id;
}

CommandBody SimCluster::drawPlan(SplitMix64& random, std::uint32_t shards, std::uint32_t nodes)
{
    const ShardId shard{static_cast<std::uint32_t>(random.below(shards))};
    const NodeId to{static_cast<std::uint32_t>(random.below(nodes))};
    if (random.chance(300)) return SplitCommand{shard, to};
    if (random.chance(500)) return MergeCommand{shard, ShardId{shard.value + 1}};
    return MoveCommand{{shard}, to};
}

std::string SimCluster::checkRunning()
{
    status_ = machines_[leader()].snapshot().value_or(ClusterSnapshot{});
    if (status_.partitions.empty()) return "there is no coordinator";
    if (const GenerationStep step = context_.roster.change.step; step != GenerationStep::kNone)
        return std::string("a change of generation is still at the step ") + nameOf(step);
    for (const PartitionSnapshot& row : status_.partitions) {
        const SimWorker* const worker = workerOf(row.id);
        if (row.state != PartitionState::kRunning)
            return partitionName(row.id) + " is " + nameOf(row.state) + ": " + row.problem;
        if (worker == nullptr || worker->options().epoch != row.epoch || !worker->isRunning())
            return partitionName(row.id) + " has no running worker";
    }
    std::size_t workers = 0;
    for (const SimMachine& machine : machines_)
        for (const auto& [partition, worker] : machine.workers())
            workers += worker->options().epoch != Epoch{} ? 1U : 0U;
    return workers == status_.partitions.size() ? "" : "a replaced worker is still running";
}

std::string SimCluster::checkCaughtUp()
{
    if (std::string problem = checkRunning(); !problem.empty()) return problem;
    for (const PartitionSnapshot& row : status_.partitions)
        if (row.lagRecords > 0) return partitionName(row.id) + " is lagging";
    const ShuffleSight& shuffle = status_.source.sight.shuffle;
    context_.counts["rows_shuffled"] = shuffle.rowsReceived;
    if (shuffle.rowsSent == shuffle.rowsReceived) return {};
    return "the shuffle has sent " + std::to_string(shuffle.rowsSent) + " rows and received "
           + std::to_string(shuffle.rowsReceived);
}

std::string SimCluster::checkResults()
{
    if (std::string problem = checkCaughtUp(); !problem.empty()) return problem;
    if (context_.checkSinks) return context_.checkSinks();
    std::string wrong;
    for (const std::size_t sink : sinksOf(context_.roster)) {
        wrong = firstDifference(context_.sinks[sink].rows(), context_.job.outputs);
        if (context_.sinks[sink].wasWritten() && isAlwaysEmpty(context_.job.text))
            wrong = " has had a row that was never true";
        if (!wrong.empty()) return "sink " + std::to_string(sink) + wrong;
    }
    RowCounts rows;
    for (const PartitionSnapshot& row : status_.partitions) {
        const Status read = workerOf(row.id)->addResults(rows);
        if (!read.ok()) return read.error().message;
    }
    wrong = firstDifference(rows, context_.job.results);
    return wrong.empty() ? "" : "the result" + wrong;
}

bool SimCluster::await(const char* checker, const std::function<std::string()>& check)
{
    for (const Instant deadline = context_.world.now() + 60s; !context_.violations.any();) {
        context_.world.runFor(100ms);
        std::string problem = check();
        if (problem.empty()) break;
        if (context_.world.now() > deadline)
            context_.violations.report(checker, std::move(problem));
    }
    return !context_.violations.any();
}

bool SimCluster::changeLeader(bool kill)
{
    const std::uint32_t old = leader();
    std::map<std::uint32_t, std::pair<ProcessId, std::uint64_t>> before;
    if (kill)
        machines_[old].kill(Ending::kPowerCut);
    else
        send(old, TransferLeaderCommand{(old + 1) % kControlMachines});
    for (const SimMachine& machine : machines_)
        for (const auto& [partition, worker] : machine.workers())
            if (worker->isRunning()) before[partition] = {worker->process(), worker->restores()};
    // Longer than the new coordinator waits for a silent machine.
    const Instant until = context_.world.now() + 3s;
    await("progress", [&] {
        return machines_[old].leads() || context_.world.now() < until ? "the leader is unchanged"
                                                                      : checkRunning();
    });
    for (const auto& [partition, was] : before) {
        const SimWorker* const worker = workerOf(partition);
        if (worker == nullptr || std::pair{worker->process(), worker->restores()} != was)
            context_.violations.report(
                "failover", "a change of leader has disturbed " + partitionName(partition));
    }
    ++context_.counts["leader_changes_checked"];
    machines_[old].start();
    return !context_.violations.any();
}

}  // namespace foreshard::sim
