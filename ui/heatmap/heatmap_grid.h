#pragma once
// Shards x time: the highest sample of each shard in each stretch of time. What was cut into
// columns stays, so that a live picture costs only its newest column. Pure.
#include "ui/bridge/snapshot_history.h"
#include "ui/models/shard_metric.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace foreshard::ui {

class HeatmapGrid {
public:
    struct Shown {
        std::vector<ShardId> rows;
        ShardMetric metric = ShardMetric::kLoad;
        WallMillis fromMs = 0;
        WallMillis toMs = 0;
        WallMillis stepMs = 1000;  // of a column; columns begin at whole steps
        std::vector<float> forecast = {};  // of each row, while a future moment is shown
        std::vector<NodeId> nodes = {};    // of each row
        // Names the shards and nodes; never null.
        std::shared_ptr<const ClusterSnapshot> cluster = std::make_shared<ClusterSnapshot>();
        friend bool operator==(const Shown&, const Shown&) = default;
    };

    // REQUIRES: stepMs > 0 and fromMs <= toMs.
    void show(const SnapshotHistory& history, Shown shown);

    const Shown& shown() const { return shown_; }
    std::size_t columns() const { return columns_.size(); }
    WallMillis timeOf(std::size_t column) const;
    // Nothing: no sample is known.
    std::optional<double> at(std::size_t row, std::size_t column) const;
    double highest() const { return highest_; }
    // Lower than highest() if a brief spike would leave all other cells pale.
    double scaleTop() const { return scaleTop_; }
    const std::vector<Outage>& outages() const { return outages_; }

    using Column = std::vector<float>;  // below zero: unknown
    const Column& column(std::size_t column) const { return columns_[column]; }

private:
    Column cut(const SnapshotHistory& history, std::int64_t number) const;

    Shown shown_;
    std::uint64_t generation_ = 0;
    WallMillis oldestMs_ = 0;  // of the history, when it was read
    std::int64_t first_ = 0;   // number of the first column: its time in steps
    std::deque<Column> columns_;
    std::vector<Outage> outages_;
    float highest_ = 0;
    float scaleTop_ = 0;
};

}  // namespace foreshard::ui
