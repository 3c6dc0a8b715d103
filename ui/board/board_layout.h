#pragma once
// Where columns and cards are: a column per node, the cards of a node in their order, as many
// beside each other as fit. In a partitioned cluster, frames group the cards. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/board/board_choice.h"

#include <QPointF>
#include <QRectF>
#include <QSizeF>

#include <map>
#include <optional>
#include <vector>

namespace foreshard::ui {

struct BoardExtras {
    std::vector<NodeId> ghosts;  // the column of each ghost card
    double fitHeight = 0;        // that cards are sized for; 0: the available height
};

// The part of a partition that is on one node.
struct FrameKey {
    NodeId node;
    std::uint32_t partition = 0;
    friend auto operator<=>(const FrameKey&, const FrameKey&) = default;
};

struct FramePlace {
    QRectF rect;
    bool owns = false;  // false: the frame holds guest shards
    friend bool operator==(const FramePlace&, const FramePlace&) = default;

    QRectF header() const { return {rect.topLeft(), QSizeF(rect.width(), owns ? 46 : 26)}; }
};

struct BoardLayout {
    static constexpr double kHeaderHeight = 76;

    std::map<NodeId, QRectF> columns;
    std::map<ShardId, QRectF> cards;
    std::map<std::size_t, QRectF> ghosts;  // by index in BoardExtras; above the cards
    std::map<FrameKey, FramePlace> frames;
    // A card that stands for all shards of a stage in its frame or column, with those shards.
    std::map<ShardId, std::vector<ShardId>> folds;
    QSizeF size;
    bool rows = false;  // cards are rows of one line
    friend bool operator==(const BoardLayout&, const BoardLayout&) = default;

    // Counts each shard of a folded card.
    std::size_t shardCount() const;
    std::optional<ShardId> cardAt(QPointF point) const;
    // By its header alone.
    std::optional<FrameKey> frameAt(QPointF point) const;
    // By the column's x range alone, at any height.
    std::optional<NodeId> columnAt(QPointF point) const;
    std::optional<NodeId> headerAt(QPointF point) const;
    // The nearest card in a direction (dx or dy is -1 or +1); the same card when there is none.
    ShardId neighbour(ShardId from, int dx, int dy) const;

    // What is left out by the choice has no card. `ranks`: see ranksOf(); empty: by id.
    // If the cards of a SQL job do not fit, its uniform stages are folded.
    static BoardLayout of(const ClusterSnapshot& snapshot, QSizeF available,
                          const BoardChoice& choice = {},
                          const std::map<ShardId, std::size_t>& ranks = {},
                          const BoardExtras& extras = {});
};

// The load by which shares are computed. A shard with a backlog is busy even if nothing arrives.
inline Ppm busyLoadOf(const ShardSnapshot& shard)
{
    return shard.waiting >= kOneNode ? std::max(shard.actual, kOneNode) : shard.actual;
}

}  // namespace foreshard::ui
