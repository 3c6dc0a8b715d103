#pragma once
// What somebody has chosen to see on the board: which figure, how dense, in which order, and which
// shards. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/models/shard_metric.h"

#include <QStringList>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

namespace foreshard::ui {

enum class BoardDensity : std::uint8_t {
    kFit = 0,  // cards, and rows when they have no room
    kCards = 1,
    kRows = 2
};

struct BoardChoice {
    ShardMetric metric = ShardMetric::kLoad;
    BoardDensity density = BoardDensity::kFit;
    bool highestFirst = false;
    bool byClass = false;  // within its node's column: the high ones, the medium, the low
    QStringList words;     // all of them are in what is said of a shard
    std::optional<std::uint32_t> stage = {};  // nothing: all
    std::uint32_t partition = kNoPartition;   // that of the partition filter
    std::vector<ShardId> kept = {};           // whose stages are never folded; ascending
    friend bool operator==(const BoardChoice&, const BoardChoice&) = default;
};

// "17", "high", "node 2", "moving", "pinned": a number alone is the shard's.
bool fits(const ClusterSnapshot& snapshot, const ShardSnapshot& shard, const QStringList& words);

// The place of each shard in the order; the newest sample decides.
std::map<ShardId, std::size_t> ranksOf(const ClusterSnapshot& snapshot,
                                       const SnapshotHistory& history, ShardMetric metric);

// The same with the shards of a class together, the high ones first.
std::map<ShardId, std::size_t> ranksByClass(const ClusterSnapshot& snapshot);

// The stages that these shards belong to.
std::set<std::uint32_t> stagesOfShards(const ClusterSnapshot& snapshot,
                                       const std::vector<ShardId>& shards);

// Its checkpoint interval was set by hand.
bool isPinned(const ShardSnapshot& shard);

}  // namespace foreshard::ui
