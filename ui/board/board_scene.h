#pragma once
// Owns the board's columns, frames and cards, and moves them to a layout. Knows neither the
// bridge nor input events.
#include "ui/board/board_items.h"
#include "ui/board/board_layout.h"
#include "ui/board/partition_frame_item.h"
#include "ui/board/shard_card_item.h"

#include <QGraphicsScene>
#include <QVariantAnimation>

#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace foreshard::ui {

class BoardScene final : public QGraphicsScene {
public:
    explicit BoardScene(const BoardStyle& style);

    // With `held`, figures change but no item comes or goes.
    void show(const ClusterSnapshot& snapshot, bool held);
    void showGhostCards(const std::vector<LoadTransfer>& transfers);
    // Before and after bars; `drop` outlines the column that a dragged card is over.
    void showChanges(const std::vector<NodeChange>& changes, const std::optional<MovePlan>& drop);
    void showLooks(const std::function<ShardCardItem::Look(ShardId)>& lookOf,
                   std::optional<NodeId> selected);
    void showFrameLooks(std::optional<std::uint32_t> selected,
                        const std::vector<PartitionStep>& drafted);
    void arrange(BoardLayout layout, int motionMs);
    void finishMotion();

    const BoardLayout& layout() const { return layout_; }
    GhostItem& dragLabel() { return dragLabel_; }
    QString textOf(NodeId node) const;
    QString textOf(ShardId shard) const;
    QString textOf(FrameKey frame) const;

private:
    void place(double progress);

    const BoardStyle& style_;
    BoardLayout layout_;
    std::map<NodeId, std::unique_ptr<NodeColumnItem>> columns_;
    std::map<ShardId, std::unique_ptr<ShardCardItem>> cards_;
    std::vector<std::unique_ptr<GhostCardItem>> ghostCards_;
    std::map<FrameKey, std::unique_ptr<PartitionFrameItem>> frames_;
    GhostItem dragLabel_;
    std::map<ShardId, QPointF> motionFrom_;
    QVariantAnimation motion_;
};

}  // namespace foreshard::ui
