#pragma once
// Places the frames of a partitioned cluster in their columns, and compact cards in the frames.
// Pure.
#include "ui/board/board_layout.h"

namespace foreshard::ui {

class FrameLayout {
public:
    using Cards = std::map<NodeId, std::vector<const ShardSnapshot*>>;  // in their order

    // Chooses the largest cards with which the frames of each column fit into `room`.
    FrameLayout(const ClusterSnapshot& snapshot, const Cards& cards, const BoardChoice& choice,
                QSizeF room, bool isFolded);

    bool usesRows() const;
    // Returns the bottom of the node's last frame. Without a `layout`, it only measures.
    double place(NodeId node, QPointF at, BoardLayout* layout) const;

private:
    // By whether the node is the owner, and then by partition. Guests come first, so that a
    // dropped shard stays in sight.
    using Frames = std::map<std::pair<bool, std::uint32_t>, std::vector<const ShardSnapshot*>>;

    double tallestColumn() const;
    double placeCards(const std::vector<const ShardSnapshot*>& shards, QPointF at,
                      BoardLayout* layout) const;

    std::map<NodeId, Frames> columns_;
    double width_;
    bool byStage_;
    bool isFolded_;
    double cardHeight_ = 0;
};

}  // namespace foreshard::ui
