#pragma once
// What the board paints: columns, ghost cards and the label of a drag. They hold values to show
// and decide nothing. All share one BoardStyle, owned by the board.
#include "engine/common/model/status/engine_sight.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/board/move_plan.h"
#include "ui/bridge/snapshot_history.h"
#include "ui/models/shard_metric.h"
#include "ui/theme/theme.h"

#include <QFont>
#include <QGraphicsItem>

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>

namespace foreshard::ui {

// Fonts are looked up once per theme; the scale is common to all sparklines, so that cards can be
// compared.
struct BoardStyle {
    static constexpr std::size_t kSparklineSamples = 200;  // 20 s

    const Theme& theme;
    const SnapshotHistory& history;
    QFont body, label, title, mono, strong;
    ShardMetric metric = ShardMetric::kLoad;  // that the cards show
    double scaleEnd = 1;                      // of the sparklines
    EngineSight sight = EngineSight::kLive;
    WallMillis until = 0;  // the moment that is shown
    bool forecast = false;   // that moment is in the future
    std::uint32_t tick = 0;  // counts the snapshots shown
    QStringList stages;      // names by number
    double totalLoad = 0;    // of all shards
    std::shared_ptr<const ClusterSnapshot> cluster = std::make_shared<ClusterSnapshot>();

    explicit BoardStyle(const Theme& shared, const SnapshotHistory& past)
        : theme(shared), history(past)
    {
        refresh();
    }
    void refresh();
    // Makes every sparkline's window fit; in steps of 1, 2 and 5, so that it rests.
    void fitScale(const ClusterSnapshot& snapshot);
    // The newest up to the moment that is shown; null: none.
    const LoadSample* newestOf(ShardId shard) const;
    // How many of them were taken up to the moment that is shown.
    std::size_t countOf(const std::deque<LoadSample>& samples) const;
    // A tenth of a second is too short to read a number. Columns take turns, to spread the work.
    bool isTurnOf(NodeId node) const { return (tick + node.value) % 4 == 0 || !live(); }
    bool live() const { return sight == EngineSight::kLive; }
    const Tokens& tokens() const { return theme.tokens(); }
};

class NodeColumnItem final : public QGraphicsItem {
public:
    explicit NodeColumnItem(const BoardStyle& style) : style_(style) { setZValue(-1); }

    void show(const NodeSnapshot& node);
    void setSize(QSizeF size);
    void setSelected(bool selected);
    // The plan under way, if it touches this node; `target`: the cards would land here.
    // `scale` is the load at the end of the before and after bars.
    void setPreview(std::optional<NodeChange> change, Ppm scale, bool target, bool possible);
    QString spokenText() const;

    QRectF boundingRect() const override { return {QPointF(0, 0), size_}; }
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    QString stateText() const;
    void paintBar(QPainter& painter, const QRectF& rect) const;
    void paintChange(QPainter& painter, const QRectF& line) const;
    void paintFigures(QPainter& painter, const QRectF& rect) const;

    const BoardStyle& style_;
    NodeSnapshot node_;
    QSizeF size_;
    bool selected_ = false;
    std::optional<NodeChange> change_;
    Ppm scale_ = kOneNode;
    bool target_ = false;
    bool possible_ = true;
};

// What a step of the draft would bring to a node.
class GhostCardItem final : public QGraphicsItem {
public:
    explicit GhostCardItem(const BoardStyle& style) : style_(style) {}

    void show(const LoadTransfer& transfer);
    void setSize(QSizeF size);

    QRectF boundingRect() const override { return {QPointF(0, 0), size_}; }
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    const BoardStyle& style_;
    LoadTransfer transfer_;
    QSizeF size_;
};

class GhostItem final : public QGraphicsItem {
public:
    explicit GhostItem(const BoardStyle& style);

    void setText(const QString& text, bool possible);

    QRectF boundingRect() const override;
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    const BoardStyle& style_;
    QString text_;
    bool possible_ = true;
};

struct BoardFigure {
    QString label;
    QString value;  // with its unit
};
// The label on the left and the value on the right. Returns the room between them.
QRectF paintFigure(QPainter& painter, const QRectF& line, const BoardFigure& figure,
                   const Tokens& tokens);
void paintElided(QPainter& painter, const QRectF& line, const QString& text, Qt::Alignment side);
// Red above capacity, amber close to it, otherwise `normal`.
QColor nodeLoadColour(const Tokens& tokens, Ppm load, const QColor& normal);
QColor withAlpha(QColor colour, float alpha);

}  // namespace foreshard::ui
