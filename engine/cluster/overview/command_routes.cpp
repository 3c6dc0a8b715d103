#include "engine/cluster/overview/command_routes.h"

#include "engine/cluster/overview/partition_details.h"
#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/scaling/release_command.h"
#include "engine/common/model/status/hottest_key.h"

#include <algorithm>

namespace foreshard {
namespace {

using Routes = Result<CommandRoutes>;

constexpr std::uint64_t kResultBytesOfCluster = 2 * ResultsCommand::kBytesMax;

class CommandRouter {
public:
    explicit CommandRouter(const ClusterSnapshot& status) : status_(status) {}

    Routes operator()(const MoveCommand& move) const
    {
        if (isRelease(move)) return toAll(move);
        FS_TRY_STATUS(checkNode(move.to));
        CommandRoutes routes;
        for (ShardId shard : move.shards) {
            FS_TRY(const std::uint32_t partition, takePartition(shard));
            CommandBody& body =
                routes.try_emplace(partition, MoveCommand{{}, move.to}).first->second;
            std::get<MoveCommand>(body).shards.push_back(shard);
        }
        if (routes.empty()) return Error{Errc::kInvalid, "move: specify at least one shard"};
        return routes;
    }
    Routes operator()(const PlanCommand& plan) const
    {
        CommandRoutes routes;
        for (PlanStep step : plan.steps) {
            if (step.kind != PlanStepKind::kMerge) FS_TRY_STATUS(checkNode(step.to));
            if (step.kind == PlanStepKind::kMerge)
                FS_TRY_STATUS(takePartner(step.shard, step.ends));
            FS_TRY(const std::uint32_t partition, takePartition(step.shard));
            CommandBody& body = routes.try_emplace(partition, PlanCommand{}).first->second;
            std::get<PlanCommand>(body).steps.push_back(std::move(step));
        }
        if (routes.empty()) return errorOf(ErrorReason::kEmptyPlan);
        return routes;
    }
    // PlanDriver takes those that move partitions.
    Routes operator()(const ClusterPlanCommand& plan) const
    {
        return (*this)(PlanCommand{plan.steps});
    }
    Routes operator()(MergeCommand merge) const
    {
        FS_TRY_STATUS(takePartner(merge.shard, merge.ends));
        return ofShard(merge);
    }
    Routes operator()(const SplitCommand& split) const
    {
        FS_TRY_STATUS(checkNode(split.to));
        return ofShard(split);
    }
    Routes operator()(const IntervalCommand& command) const { return ofShard(command); }
    Routes operator()(const StandbyCommand& command) const { return ofShard(command); }
    Routes operator()(const CheckpointCommand& command) const { return ofShard(command); }
    Routes operator()(const RestoreCommand& command) const { return ofShard(command); }
    Routes operator()(const PolicyCommand& command) const { return toAll(command); }
    Routes operator()(const SetAsideCommand& command) const { return toAll(command); }
    Routes operator()(const RescaleCommand& command) const { return toAll(command); }
    Routes operator()(SavepointCommand command) const
    {
        const std::vector<SavepointSnapshot>& all = status_.savepoints;
        const auto uses = [&all](const std::string& name) {
            return std::ranges::count(all, name, &SavepointSnapshot::name);
        };
        const std::string task = "savepoint '" + printable(command.name) + "': ";
        if (command.action == SavepointAction::kCreate) {
            if (uses(command.name) > 0)
                return Error{Errc::kInvalid, task + "the name is in use: choose another one"};
            for (auto n = all.size() + 1; command.name.empty() || uses(command.name) > 0; ++n)
                command.name = "savepoint-" + std::to_string(n);
            return ofShard(command);
        }
        const auto found = std::ranges::find(all, command.name, &SavepointSnapshot::name);
        if (found == all.end())
            return Error{Errc::kNotFound, task + "no such savepoint: see `savepoints`"};
        if (uses(command.name) > 1)
            return Error{Errc::kInvalid, task + "several partitions have one: add --partition"};
        command.shard = found->checkpoint.shard;
        return ofShard(command);
    }
    // DrillDriver takes those that kill a process.
    Routes operator()(DrillCommand drill) const
    {
        if (drill.kind == DrillKind::kBreakModel) return toAll(drill);
        if (drill.kind == DrillKind::kLoseCheckpoint) {
            ShardId shard{drill.node.value};
            FS_TRY(const std::uint32_t partition, takePartition(shard));
            drill.node.value = shard.value;
            return CommandRoutes{{partition, drill}};
        }
        if (drill.kind != DrillKind::kFreezeNode && drill.kind != DrillKind::kDelayBox)
            return Error{Errc::kInvalid,
                         "this drill needs Raft members in one process: use kill-leader instead"};
        CommandRoutes routes;
        for (const ShardSnapshot& shard : status_.shards)
            if (shard.node == drill.node) routes.try_emplace(partitionOfShard(shard.id), drill);
        if (!routes.empty()) return routes;
        return Error{Errc::kNotFound, nameOf(drill.node) + " has no shards: choose another node"};
    }
    Routes operator()(CancelCommand cancel) const
    {
        if (cancel.shard != kNoShard) return ofShard(cancel);
        cancel.plan = planNamedBy(cancel, status_);
        return ofNumber(cancel, &CancelCommand::plan,
                        "cancel: no such plan is in progress: see `plans`");
    }
    Routes operator()(UndoCommand undo) const
    {
        undo.plan = planNamedBy(undo, status_);
        return ofNumber(undo, &UndoCommand::plan, "undo: there is no such change: see `plans`");
    }
    Routes operator()(DecideCommand decide) const
    {
        const std::vector<ProposalSnapshot>& all = status_.proposals;
        if (decide.proposal == 0 && !all.empty() && all.back().state == ProposalState::kOpen)
            decide.proposal = all.back().id;
        return ofNumber(decide, &DecideCommand::proposal,
                        "no such proposal is open: see `proposals`");
    }
    // Before a shuffle, a key may be hot in every partition.
    Routes operator()(const IsolateCommand& isolate) const
    {
        FS_TRY_STATUS(checkNode(isolate.to));
        if (status_.partitions.size() == 1) return toAll(isolate);
        CommandRoutes routes;
        std::set<std::uint32_t> stages;
        for (const ShardSnapshot& shard : status_.shards) {
            if (isolate.stage != 0 && isolate.stage != shard.stage) continue;
            if (!namesHottestKey(isolate.key, shard.hottestKey)) continue;
            stages.insert(shard.stage);
            routes.try_emplace(shard.id.value / kNumbersPerPartition, isolate);
        }
        FS_TRY_STATUS(checkOneStage(isolate.key, stages));
        return routes;
    }
    Routes operator()(LocateCommand locate) const
    {
        const std::size_t count = status_.partitions.size();
        if (count == 1 && locate.partition == kNoPartition) locate.partition = 0;
        if (locate.partition < count) return CommandRoutes{{locate.partition, locate}};
        if (locate.byKey && locate.partition == kNoPartition) return toAll(locate);
        return needsPartition();
    }
    Routes operator()(ResultsCommand results) const
    {
        const std::size_t count = status_.partitions.size();
        if (results.asOf != ResultsCommand::kAll && count > 1) return needsPartition();
        results.bytesMax = std::min(results.bytesMax, kResultBytesOfCluster / count);
        return toAll(results);
    }

private:
    // A partition knows only the nodes that it has used.
    Status checkNode(NodeId node) const
    {
        if (node == kAnyNode || std::ranges::count(status_.nodes, node, &NodeSnapshot::id) > 0)
            return {};
        return errorOf(ErrorReason::kNoSuchNode, {node.value});
    }

    // Leaves the shard's number in its partition.
    Result<std::uint32_t> takePartition(ShardId& shard) const
    {
        const std::uint32_t partition = shard.value / kNumbersPerPartition;
        if (partition >= status_.partitions.size())
            return errorOf(ErrorReason::kNoSuchShard, {shard.value});
        shard.value %= kNumbersPerPartition;
        return partition;
    }

    static Status takePartner(ShardId shard, ShardId& ends)
    {
        if (shard.value / kNumbersPerPartition != ends.value / kNumbersPerPartition)
            return errorOf(ErrorReason::kMergeAcrossPartitions, {ends.value, shard.value});
        ends.value %= kNumbersPerPartition;
        return {};
    }

    template <class Body>
    Routes ofShard(Body body) const
    {
        FS_TRY(const std::uint32_t partition, takePartition(body.shard));
        return CommandRoutes{{partition, std::move(body)}};
    }

    template <class Body>
    Routes ofNumber(Body body, std::uint64_t Body::*number, const char* unknown) const
    {
        const std::uint64_t partition = body.*number / kNumbersPerPartition;
        body.*number %= kNumbersPerPartition;
        if (body.*number == 0 || partition >= status_.partitions.size())
            return Error{Errc::kNotFound, unknown};
        return CommandRoutes{{static_cast<std::uint32_t>(partition), body}};
    }

    CommandRoutes toAll(const CommandBody& body) const
    {
        CommandRoutes routes;
        for (const PartitionSnapshot& row : status_.partitions)
            routes.emplace(row.id, body);
        return routes;
    }

    Error needsPartition() const
    {
        return {Errc::kInvalid,
                "each partition has its own stream and offsets: specify --partition with a number "
                "from 0 to "
                    + std::to_string(status_.partitions.size() - 1)};
    }

    const ClusterSnapshot& status_;
};

template <class Body>
concept HasRoute = requires(const CommandRouter& router, const Body& body)
{
    router(body);
};

void addForecast(PlanForecast& total, const PlanForecast& one)
{
    total.steps += one.steps;
    total.bytes += one.bytes;
    total.records += one.records;
    total.pauseMs = std::max(total.pauseMs, one.pauseMs);
    total.durationMs = std::max(total.durationMs, one.durationMs);
    for (const NodeForecast& node : one.nodes) {
        const auto known = std::ranges::find(total.nodes, node.node, &NodeForecast::node);
        if (known == total.nodes.end()) {
            total.nodes.push_back(node);
            continue;
        }
        using N = NodeForecast;
        for (const auto load : {&N::before, &N::after, &N::afterP10, &N::afterP90})
            (*known).*load = clampPpm(static_cast<double>((*known).*load) + node.*load);
    }
}

// A message that all partitions share appears once. A search names only the partitions with hits.
std::string combinedMessage(const PartitionReplies& replies, bool failed)
{
    const CommandReply& first = replies.begin()->second;
    const auto any = [&replies](auto holds) {
        return std::ranges::any_of(replies, holds, &PartitionReplies::value_type::second);
    };
    if (!any([&first](const CommandReply& one) { return one.message != first.message; }))
        return first.message;
    const bool found = any([](const CommandReply& one) { return !one.hits.empty(); });
    std::string failures;
    std::string others;
    for (const auto& [partition, reply] : replies) {
        if (reply.message.empty() || (reply.ok && found && reply.hits.empty())) continue;
        std::string& text = reply.ok ? others : failures;
        text += (text.empty() ? "" : "; ") + partitionName(partition) + ": " + reply.message;
    }
    return failures + (failed && !others.empty() ? "; the rest succeeded: " : "") + others;
}

}  // namespace

LogIndex planNamedBy(const CommandBody& body, const ClusterSnapshot& status)
{
    const auto* const undo = std::get_if<UndoCommand>(&body);
    const auto* const cancel = std::get_if<CancelCommand>(&body);
    if (undo == nullptr && (cancel == nullptr || cancel->shard != kNoShard)) return 0;
    if (const LogIndex given = undo != nullptr ? undo->plan : cancel->plan; given != 0)
        return given;
    const auto newest = std::find_if(status.plans.rbegin(), status.plans.rend(), [undo](auto& one) {
        return undo == nullptr ? one.left > 0
                               : !one.undoes && (one.left > 0 || one.obstacle.empty());
    });
    return newest == status.plans.rend() ? 0 : newest->index;
}

bool isRouted(const CommandBody& body)
{
    // Without a shard, a savepoint is that of the whole job.
    if (const auto* savepoint = std::get_if<SavepointCommand>(&body))
        return savepoint->shard != kNoShard;
    return std::visit([]<class Body>(const Body&) { return HasRoute<Body>; }, body);
}

Result<CommandRoutes> routeCommand(const CommandBody& body, const ClusterSnapshot& status)
{
    const CommandRouter router(status);
    return std::visit(
        [&]<class Body>([[maybe_unused]] const Body& one) -> Routes {
            if constexpr (HasRoute<Body>) return router(one);
            return errorOf(ErrorReason::kNeedsPartition);
        },
        body);
}

CommandReply combineReplies(PartitionReplies replies)
{
    CommandReply total;
    for (auto& entry : replies) {
        const std::uint32_t partition = entry.first;
        CommandReply& reply = entry.second;
        if (reply.ok)
            reply.message = textInCluster(partition, reply.message);
        else
            reply.refuse(errorInCluster(partition, reply.error()));
        if (!reply.ok && total.ok) total.refuse(reply.error());
        renumberSteps(partition, reply.steps);
        total.steps.insert(total.steps.end(), reply.steps.begin(), reply.steps.end());
        addForecast(total.forecast, reply.forecast);
        for (const LocateHit& hit : reply.hits)
            total.hits.emplace_back(hit).shard = shardInCluster(partition, hit.shard);
        total.segments.asked += reply.segments.asked;
        total.segments.maybe += reply.segments.maybe;
        total.results += reply.results;
        total.trails += reply.trails;
    }
    std::string message = combinedMessage(replies, !total.ok);
    if (message != total.message) total.refusal.adviceBytes = 0;
    total.message = std::move(message);
    return total;
}

}  // namespace foreshard
