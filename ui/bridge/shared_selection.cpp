#include "ui/bridge/shared_selection.h"

#include <algorithm>
#include <utility>

namespace foreshard::ui {

void SharedSelection::selectShards(std::vector<ShardId> shards, ShardId lead)
{
    if (shards.empty()) return clearSelection();
    std::sort(shards.begin(), shards.end());
    if (selected_.shard == lead && selected_.shards == shards) return;
    if (!showsShard(lead)) setPartitionFilter(kNoPartition);
    selected_.partition.reset();
    selected_.shard = lead;
    selected_.shards = std::move(shards);
    selected_.node.reset();
    Q_EMIT selectionChanged();
}

void SharedSelection::selectNode(NodeId node)
{
    if (selected_.node == node) return;
    selected_ = {};
    selected_.node = node;
    Q_EMIT selectionChanged();
}

void SharedSelection::selectPartition(std::uint32_t partition)
{
    if (selected_.partition == partition) return;
    selected_ = {};
    selected_.partition = partition;
    Q_EMIT selectionChanged();
}

void SharedSelection::clearSelection()
{
    if (!selected_.shard && !selected_.node && !selected_.partition) return;
    selected_ = {};
    Q_EMIT selectionChanged();
}

void SharedSelection::setPartitionFilter(std::uint32_t partition)
{
    if (std::exchange(filter_, partition) == partition) return;
    const bool hidesPartition =
        partition != kNoPartition && selected_.partition.value_or(partition) != partition;
    if (hidesPartition
        || !std::ranges::all_of(selected_.shards, [this](ShardId one) { return showsShard(one); }))
        clearSelection();
    Q_EMIT partitionFilterChanged();
    showFiltered();
}

}  // namespace foreshard::ui
