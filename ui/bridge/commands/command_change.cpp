#include "ui/bridge/commands/command_change.h"

#include "engine/common/base/overloaded.h"
#include "ui/bridge/commands/checkpoint_changes.h"
#include "ui/bridge/commands/cluster_changes.h"
#include "ui/bridge/commands/shard_changes.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"

#include <variant>

namespace foreshard::ui {
namespace {

std::optional<Change> changeOfCommand(const CommandBody& body, const ClusterSnapshot& snapshot)
{
    using Described = std::optional<Change>;
    if (Described change = partitionedChange(body, snapshot)) return change;
    return std::visit(Overloaded{
                          [](const StatusCommand&) { return Described(); },
                          [](const LocateCommand&) { return Described(); },
                          [](const TailCommand&) { return Described(); },
                          [](const ResultsCommand&) { return Described(); },
                          [](const SubscribeCommand&) { return Described(); },
                          [](const FollowCommand&) { return Described(); },
                          [](const LoadHistoryCommand&) { return Described(); },
                          [](const HistoryCommand&) { return Described(); },
                          [](const JobVersionsCommand&) { return Described(); },
                          [](const MachineLogCommand&) { return Described(); },
                          // Every other command needs its own overload of changeFor().
                          [&](const auto& one) { return Described(changeFor(one, snapshot)); },
                      },
                      body);
}

}  // namespace

std::optional<Change> describeChange(const CommandBody& body, const ClusterSnapshot& snapshot)
{
    std::optional<Change> change = changeOfCommand(body, snapshot);
    if (!change) return change;
    for (QString* text : {&change->title, &change->verb, &change->cost, &change->warning})
        *text = withMachineWords(snapshot, *text);
    return change;
}

}  // namespace foreshard::ui
