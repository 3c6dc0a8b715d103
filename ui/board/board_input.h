#pragma once
// Turns the board's mouse and key events into a selection and drops. Paints nothing and sends no
// command.
#include "ui/board/shard_drag_controller.h"
#include "ui/bridge/engine_bridge.h"

#include <QObject>
#include <QPoint>

#include <optional>
#include <set>
#include <vector>

class QContextMenuEvent;
class QKeyEvent;
class QMouseEvent;

namespace foreshard::ui {

class ShardBoard;

class BoardInput final : public QObject {
    Q_OBJECT

public:
    BoardInput(ShardBoard& board, EngineBridge& bridge);

    const ShardDragController& drag() const { return drag_; }
    std::vector<ShardId> chosen() const { return {selected_.begin(), selected_.end()}; }
    bool isChosen(ShardId shard) const { return selected_.contains(shard); }
    std::optional<ShardId> focused() const { return focused_; }

    // Takes the shared selection, without shards that do not exist.
    void followSelection();
    // Selects the partition of the selected shard, or else the next partition.
    void selectNextPartition();
    void beginMove();
    void cancelGesture();

Q_SIGNALS:
    void changed();  // selection, focus or gesture
    // `staged`: with Shift or Space.
    void dropped(const foreshard::ui::ShardDragController::Wish& wish, bool staged);
    void shardMenuRequested(QPoint global);
    void partitionMenuRequested(std::uint32_t partition, QPoint global);
    void nodeMenuRequested(foreshard::NodeId node, QPoint global);
    void intervalMenuRequested(QPoint global);
    void checkpointRequested();

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    void press(const QMouseEvent& event);
    void move(const QMouseEvent& event);
    void release(const QMouseEvent& event);
    void openMenu(const QContextMenuEvent& event);
    bool pressKey(const QKeyEvent& event);
    void chooseTarget(int key);
    bool walk(const QKeyEvent& event);
    void select(ShardId shard, Qt::KeyboardModifiers modifiers);
    void focusCard(ShardId shard);
    void finishGesture(const std::optional<ShardDragController::Wish>& wish, bool staged);

    ShardBoard& board_;
    EngineBridge& bridge_;
    ShardDragController drag_;
    std::set<ShardId> selected_;
    std::optional<ShardId> focused_;
    bool clickSelects_ = false;
};

}  // namespace foreshard::ui
