#pragma once
// The selection and the partition filter that all views share. Qt thread only.
#include "engine/common/model/scaling/partition_snapshot.h"

#include <QObject>

#include <optional>
#include <vector>

namespace foreshard::ui {

class SharedSelection : public QObject {
    Q_OBJECT

public:
    using QObject::QObject;

    std::optional<ShardId> selectedShard() const { return selected_.shard; }
    std::optional<NodeId> selectedNode() const { return selected_.node; }
    std::optional<std::uint32_t> selectedPartition() const { return selected_.partition; }
    // All that are selected, selectedShard() among them; by id.
    const std::vector<ShardId>& selectedShards() const { return selected_.shards; }
    void selectShard(ShardId shard) { selectShards({shard}, shard); }
    // `lead`, one of them, is the one that a single answer is about. Lifts a filter that hides it.
    void selectShards(std::vector<ShardId> shards, ShardId lead);
    void selectNode(NodeId node);
    void selectPartition(std::uint32_t partition);
    void clearSelection();

    std::uint32_t partitionFilter() const { return filter_; }  // kNoPartition: all
    bool showsShard(ShardId shard) const
    {
        return filter_ == kNoPartition || partitionOfShard(shard) == filter_;
    }
    // Emits partitionFilterChanged(), and then calls showFiltered().
    void setPartitionFilter(std::uint32_t partition);

Q_SIGNALS:
    void selectionChanged();
    void partitionFilterChanged();

private:
    virtual void showFiltered() = 0;

    struct {
        std::optional<ShardId> shard;
        std::vector<ShardId> shards;
        std::optional<NodeId> node;
        std::optional<std::uint32_t> partition;
    } selected_;
    std::uint32_t filter_ = kNoPartition;
};

}  // namespace foreshard::ui
