#pragma once
// One shard on the board, as a card or as a row. Holds values to show and decides nothing.
#include "ui/board/board_items.h"

#include <QGraphicsItem>

#include <optional>
#include <vector>

namespace foreshard::ui {

class ShardCardItem final : public QGraphicsItem {
public:
    struct Look {
        bool selected = false;
        bool focused = false;
        bool lifted = false;              // being dragged
        std::optional<NodeId> drafted;    // the draft takes the shard there
        std::optional<NodeId> requested;  // sent, but not yet in a snapshot
        std::optional<NodeId> moving;     // the engine is moving the shard there
        std::vector<ShardId> folded;      // the shards that the card stands for; empty: its own
        friend bool operator==(const Look&, const Look&) = default;
    };

    explicit ShardCardItem(const BoardStyle& style) : style_(style) {}

    void show(const ShardSnapshot& shard);
    void setLook(const Look& look);
    void setSize(QSizeF size);
    QString spokenText() const;
    // The chosen metric first, then the others by importance.
    std::vector<BoardFigure> figures() const;

    QRectF boundingRect() const override;
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    void paintFrame(QPainter& painter) const;
    void paintHead(QPainter& painter, const QRectF& line) const;
    void paintCompact(QPainter& painter, const QRectF& inside) const;
    void paintRow(QPainter& painter, const QRectF& line) const;
    void paintStage(QPainter& painter, const QRectF& room) const;
    void paintSparkline(QPainter& painter, const QRectF& rect) const;
    void paintForecastBar(QPainter& painter, const QRectF& rect) const;
    BoardFigure mainFigure() const;
    double shareOfLoad() const;
    bool isHot() const;
    QString numberText() const;
    QString stateText() const;
    // Why the shard needs action; empty: it does not.
    QString problemText() const;

    const BoardStyle& style_;
    ShardSnapshot shard_;
    Look look_;
    QSizeF size_;
};

}  // namespace foreshard::ui
