#include "engine/cluster/overview/command_dispatch.h"

#include "engine/cluster/partition/coordinator/partition_placement.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/scaling/release_command.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {
namespace {

bool previewsPlacement(const Command& command)
{
    return command.dryRun
           && (std::holds_alternative<RebalanceCommand>(command.body)
               || std::holds_alternative<DrainCommand>(command.body));
}

// The moves that the coordinator would choose for a drain or a rebalance.
std::vector<PartitionStep> placementSteps(const CoordinatorView& view, const CommandBody& body,
                                          const ClusterSnapshot& status)
{
    constexpr auto kWorst = PartitionPlacement::Fitness::kSuspect;
    PartitionTable table = view.table();
    for (PartitionAssignment& row : table.rows)
        row.isPinned = false;
    const auto* const drain = std::get_if<DrainCommand>(&body);
    for (PartitionAssignment& row : table.rows) {
        const PartitionPlacement placement(view, table);
        if (drain != nullptr) {
            if (row.target.empty() && nodeOfMachine(status, row.owner) == drain->node)
                row.target = placement.leastLoaded(kWorst, row.owner);
            continue;
        }
        const auto next = placement.bestMove(kWorst);
        if (!next) break;
        table.rows[next->partition].target = next->to;
    }
    std::vector<PartitionStep> steps;
    for (const PartitionAssignment& row : table.rows)
        if (destinationOf(row) != destinationOf(view.table().rows[row.partition]))
            steps.push_back({row.partition, nodeOfMachine(status, destinationOf(row))});
    return steps;
}

}  // namespace

bool CommandDispatch::takes(const Command& command)
{
    return isRouted(command.body) || previewsPlacement(command);
}

void CommandDispatch::begin(const std::string& client, const Command& command,
                            const ClusterSnapshot& status)
{
    const Status taken = dispatch(client, command, status);
    if (taken.ok()) return;
    CommandReply reply = refused({}, command, taken.error());
    reply.version = port_.view.table().version;
    port_.clients.send(client, std::move(reply));
}

Status CommandDispatch::dispatch(const std::string& client, const Command& command,
                                 const ClusterSnapshot& status)
{
    const LogIndex version = port_.view.table().version;
    if (command.expectVersion != 0 && command.expectVersion != version)
        return errorOf(ErrorReason::kPartitionTableChanged);
    if (previewsPlacement(command)) {
        FS_TRY(const std::string text, port_.execute(command));
        CommandReply reply = accepted({}, command, "dry run: " + text);
        reply.version = version;
        reply.partitions = placementSteps(port_.view, command.body, status);
        port_.clients.send(client, std::move(reply));
        return {};
    }
    if (isRelease(command.body)) FS_TRY_STATUS(port_.execute(command));
    FS_TRY(const bool isDrill, drills_.take(client, command, status));
    if (isDrill) return {};
    FS_TRY(const bool isPlan, plans_.take(client, command, status));
    return isPlan ? Status{} : relay_.begin(client, command, status);
}

void CommandDispatch::tick()
{
    relay_.tick();
    drills_.tick();
    plans_.recordBalancing();
    if (plans_.hasOpenPlan()) plans_.advance(port_.status());
}

void CommandDispatch::complete(ClusterSnapshot& status)
{
    plans_.complete(status);
    drills_.complete(status);
}

}  // namespace foreshard
