#pragma once
// The frame around a partition's shards on one machine. Its header is the handle by which the
// partition is dragged. Holds values to show and decides nothing.
#include "ui/board/board_items.h"
#include "ui/board/board_layout.h"

namespace foreshard::ui {

class PartitionFrameItem final : public QGraphicsItem {
public:
    struct Look {
        bool selected = false;
        std::optional<NodeId> drafted;  // the draft takes the partition there
        friend bool operator==(const Look&, const Look&) = default;
    };

    PartitionFrameItem(const BoardStyle& style, FrameKey key);

    // Takes the partition's figures from the style's snapshot.
    void refresh();
    void setPlace(const FramePlace& place);
    void setLook(const Look& look);
    QString spokenText() const;

    QRectF boundingRect() const override { return place_.rect; }
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    QString stateText() const;
    // The problem, or else the figures, most important first.
    QStringList details() const;
    void paintHeader(QPainter& painter) const;

    const BoardStyle& style_;
    FrameKey key_;
    PartitionSnapshot partition_;
    FramePlace place_;
    Look look_;
};

}  // namespace foreshard::ui
