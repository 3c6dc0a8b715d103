#pragma once
// The board itself: a column per node, a card per shard, moved by mouse or keyboard. It asks for
// moves and never makes them: a card changes its column only when a snapshot says so. While a
// gesture is under way snapshots change figures, never the layout. Qt thread only.
#include "ui/board/board_input.h"
#include "ui/board/board_scene.h"
#include "ui/board/node_strip.h"
#include "ui/board/requested_moves.h"
#include "ui/bridge/engine_bridge.h"

#include <QGraphicsView>

#include <map>
#include <optional>
#include <vector>

namespace foreshard::ui {

class ShardBoard final : public QGraphicsView {
    Q_OBJECT

public:
    ShardBoard(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // The selected shards by id.
    std::vector<ShardId> chosenShards() const { return input_.chosen(); }
    std::optional<ShardId> focusedShard() const { return input_.focused(); }
    bool gestureUnderWay() const { return input_.drag().holdsLayout(); }
    const BoardInput& input() const { return input_; }

    // Those that have a card, in order of their ids.
    std::vector<ShardId> shownShards() const;
    std::vector<NodeId> shownNodes() const;
    // A card and the head of a column in words, for who does not see them.
    QString textOf(ShardId shard) const { return scene_.textOf(shard); }
    QString textOf(NodeId node) const { return scene_.textOf(node); }
    QString textOf(FrameKey frame) const { return scene_.textOf(frame); }
    // That of the selected partition on its owner, if it is shown.
    std::optional<FrameKey> selectedFrame() const;
    // Viewport positions, for menus and tests; an empty rectangle for an unknown id.
    QRect cardRect(ShardId shard) const;
    QRect columnRect(NodeId node) const;
    QRect headerRect(FrameKey frame) const;
    const BoardLayout& places() const { return scene_.layout(); }

    void setStale(bool stale);
    // Draws a draft as ghost cards and before and after bars. Further drops join the draft.
    void showDraft(const ClusterPlanCommand& plan, const PlanEffect& effect);
    // Cards are sized for this height, so that a panel that opens below does not resize them.
    void setFitHeight(int height);
    // Which figure the cards show, in which order and size, and which shards. The order is made
    // anew with each choice, and rests in between.
    void choose(const BoardChoice& choice);
    // The end of all sparklines, in words.
    QString scaleText() const { return metricText(style_.metric, style_.scaleEnd); }
    NodeStrip& strip() const { return *strip_; }
    std::size_t cardsShown() const { return places().shardCount(); }

public Q_SLOTS:
    // Keyboard move of the chosen shards; nothing happens without any or in read-only mode.
    void beginMove() { input_.beginMove(); }
    void cancelGesture() { input_.cancelGesture(); }

Q_SIGNALS:
    // The forecast of the gesture in words; empty when there is none.
    void previewChanged(const QString& text, bool harmless);
    // Dropped for the draft instead of being sent.
    void movesGathered(const foreshard::ClusterPlanCommand& moves);
    void shown();  // a snapshot, or another choice

protected:
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void drawForeground(QPainter* painter, const QRectF& rect) override;

private:
    void showSnapshot();
    void layOut(bool animated);
    void showStrip();
    void refreshLooks();
    void refreshPreview();
    void drop(const ShardDragController::Wish& wish, bool staged);

    EngineBridge& bridge_;
    BoardStyle style_;
    BoardScene scene_;
    NodeStrip* strip_;
    BoardChoice choice_;
    std::map<ShardId, std::size_t> ranks_;  // empty: by number
    RequestedMoves requests_;
    ClusterPlanCommand staged_;
    PlanEffect draft_;
    WallMillis scaledMs_ = 0;  // when the sparklines' scale was fitted
    int fitHeight_ = 0;
    bool layoutOwed_ = false;
    bool stale_ = false;
    BoardInput input_;
};

}  // namespace foreshard::ui
