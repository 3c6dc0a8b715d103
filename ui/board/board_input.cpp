#include "ui/board/board_input.h"

#include "ui/board/board_accessible.h"
#include "ui/board/shard_board.h"
#include "ui/bridge/partition_texts.h"
#include "ui/models/event_feed_model.h"

#include <QApplication>
#include <QContextMenuEvent>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QToolTip>

#include <algorithm>

namespace foreshard::ui {
namespace {

using DragState = ShardDragController::State;

bool isOverStrip(const NodeStrip& strip, const QMouseEvent& event)
{
    return strip.isVisible()
           && strip.rect().contains(strip.mapFromGlobal(event.globalPosition()).toPoint());
}

std::optional<NodeId> dropTargetAt(const ShardBoard& board, const QMouseEvent& event)
{
    const NodeStrip& strip = board.strip();
    if (isOverStrip(strip, event)) return strip.nodeAt(strip.mapFromGlobal(event.globalPosition()));
    return board.places().columnAt(board.mapToScene(event.pos()));
}

void showBoardTip(const ShardBoard& board, const QHelpEvent& event)
{
    const QPointF at = board.mapToScene(event.pos());
    QString text;
    if (const auto shard = board.places().cardAt(at)) text = tipCell(board.textOf(*shard));
    if (const auto node = board.places().headerAt(at)) text = tipCell(board.textOf(*node));
    if (const auto frame = board.places().frameAt(at)) text = tipCell(board.textOf(*frame));
    QToolTip::showText(event.globalPos(), text, board.viewport());
}

}  // namespace

BoardInput::BoardInput(ShardBoard& board, EngineBridge& bridge)
    : board_(board), bridge_(bridge), drag_(QApplication::startDragDistance())
{
    connect(&bridge, &EngineBridge::selectionChanged, this, [this] {
        followSelection();
        Q_EMIT changed();
    });
}

bool BoardInput::eventFilter(QObject* watched, QEvent* event)
{
    const QEvent::Type type = event->type();
    if (watched == &board_) {
        if (type == QEvent::FocusIn || type == QEvent::FocusOut) Q_EMIT changed();
        return type == QEvent::KeyPress && pressKey(*static_cast<QKeyEvent*>(event));
    }
    if (type == QEvent::MouseButtonPress || type == QEvent::MouseButtonDblClick)
        press(*static_cast<QMouseEvent*>(event));
    else if (type == QEvent::MouseMove)
        move(*static_cast<QMouseEvent*>(event));
    else if (type == QEvent::MouseButtonRelease)
        release(*static_cast<QMouseEvent*>(event));
    else if (type == QEvent::ContextMenu)
        openMenu(*static_cast<QContextMenuEvent*>(event));
    else if (type == QEvent::ToolTip)
        showBoardTip(board_, *static_cast<QHelpEvent*>(event));
    else
        return false;
    return true;
}

void BoardInput::press(const QMouseEvent& event)
{
    if (drag_.state() == DragState::kChoosing) cancelGesture();
    if (event.button() != Qt::LeftButton) return;
    const QPointF at = board_.mapToScene(event.pos());
    const auto shard = board_.places().cardAt(at);
    if (const auto frame = board_.places().frameAt(at)) {
        const bool owns = ownerNode(*bridge_.snapshot(), frame->partition) == frame->node;
        return owns && bridge_.takesCommands() ? drag_.press({at.x(), at.y()}, {}, frame->partition)
                                               : bridge_.selectPartition(frame->partition);
    }
    if (!shard) {
        const auto node = board_.places().headerAt(at);
        return node ? bridge_.selectNode(*node) : bridge_.clearSelection();
    }
    const bool toggles = event.modifiers().testFlag(Qt::ControlModifier);
    // Until release it is unknown whether this is a click or a drag, where Shift means "stage".
    clickSelects_ = !toggles && bridge_.takesCommands();
    if (!clickSelects_)
        select(*shard, event.modifiers());
    else if (!isChosen(*shard))
        selected_ = {*shard};
    if (const auto fold = board_.places().folds.find(*shard);
        clickSelects_ && fold != board_.places().folds.end())
        selected_ = {fold->second.begin(), fold->second.end()};
    if (!bridge_.takesCommands() || !isChosen(*shard)) return focusCard(*shard);
    // The selection is shared on release: it opens the inspector, which would move the columns
    // under the pointer.
    focused_ = *shard;
    drag_.press({at.x(), at.y()}, chosen());
    Q_EMIT changed();
}

void BoardInput::move(const QMouseEvent& event)
{
    const QPointF at = board_.mapToScene(event.pos());
    drag_.moveTo({at.x(), at.y()}, dropTargetAt(board_, event));
    if (drag_.state() != DragState::kDragging) return;
    board_.setFocus();
    Q_EMIT changed();
    // Over the strip the board stands still; beyond any other edge it scrolls.
    if (!isOverStrip(board_.strip(), event))
        board_.ensureVisible(QRectF(at, QSizeF(1, 1)), space::kInCard, space::kInCard);
}

void BoardInput::release(const QMouseEvent& event)
{
    const bool click = drag_.state() == DragState::kPressed;
    if (event.button() != Qt::LeftButton || !(click || drag_.state() == DragState::kDragging))
        return;
    const QPointF at = board_.mapToScene(event.pos());
    const auto partition = drag_.partition();
    const auto wish = drag_.release({at.x(), at.y()}, dropTargetAt(board_, event));
    if (partition) {
        if (click) bridge_.selectPartition(*partition);
    } else if (const std::optional<ShardId> pressed = focused_) {
        if (!wish && click && clickSelects_) {
            followSelection();  // as before the press
            select(*pressed, event.modifiers() & Qt::ShiftModifier);
        }
        // A selection would open the inspector, which reflows the board after the drop.
        if (!wish || bridge_.selectedShard()) focusCard(*pressed);
    }
    finishGesture(wish, event.modifiers().testFlag(Qt::ShiftModifier));
}

void BoardInput::openMenu(const QContextMenuEvent& event)
{
    if (drag_.state() != DragState::kIdle) return;
    const QPointF at = board_.mapToScene(event.pos());
    if (const auto shard = board_.places().cardAt(at)) {
        if (!isChosen(*shard)) selected_ = {*shard};
        focusCard(*shard);
        Q_EMIT shardMenuRequested(event.globalPos());
    } else if (const auto frame = board_.places().frameAt(at)) {
        bridge_.selectPartition(frame->partition);
        Q_EMIT partitionMenuRequested(frame->partition, event.globalPos());
    } else if (const auto node = board_.places().headerAt(at)) {
        bridge_.selectNode(*node);
        Q_EMIT nodeMenuRequested(*node, event.globalPos());
    }
}

bool BoardInput::pressKey(const QKeyEvent& event)
{
    const int key = event.key();
    const QRect card = focused_ ? board_.cardRect(*focused_) : QRect();
    const QPoint menu = board_.viewport()->mapToGlobal(card.center());
    if (key == Qt::Key_Escape)
        drag_.state() == DragState::kIdle ? bridge_.clearSelection() : cancelGesture();
    else if (drag_.state() == DragState::kChoosing)
        chooseTarget(key);
    else if (key == Qt::Key_M)
        beginMove();
    else if (key == Qt::Key_I)
        Q_EMIT intervalMenuRequested(menu);
    else if (key == Qt::Key_C)
        Q_EMIT checkpointRequested();
    else if (key == Qt::Key_P)
        selectNextPartition();
    else if (const auto partition = bridge_.selectedPartition(); partition && key == Qt::Key_Menu)
        Q_EMIT partitionMenuRequested(*partition, menu);
    else if (key == Qt::Key_Menu)
        Q_EMIT shardMenuRequested(menu);
    else
        return walk(event);
    return true;
}

void BoardInput::chooseTarget(int key)
{
    if (key == Qt::Key_Return || key == Qt::Key_Enter || key == Qt::Key_Space)
        return finishGesture(drag_.commit(), key == Qt::Key_Space);
    if (key == Qt::Key_Left || key == Qt::Key_Right) drag_.choose(key == Qt::Key_Left ? -1 : 1);
    Q_EMIT changed();
}

bool BoardInput::walk(const QKeyEvent& event)
{
    const auto is = [&event](Qt::Key key) { return event.key() == key ? 1 : 0; };
    const int dx = is(Qt::Key_Right) - is(Qt::Key_Left);
    const int dy = is(Qt::Key_Down) - is(Qt::Key_Up);
    const BoardLayout& places = board_.places();
    if ((dx == 0 && dy == 0) || places.cards.empty()) return false;
    const ShardId next =
        focused_ ? places.neighbour(*focused_, dx, dy) : places.cards.begin()->first;
    if (!event.modifiers().testFlag(Qt::ShiftModifier)) selected_.clear();
    selected_.insert(next);
    focusCard(next);
    if (const auto card = places.cards.find(next); card != places.cards.end())
        board_.ensureVisible(card->second, space::kAroundPanel, space::kAroundPanel);
    announceFocusedCard(board_);
    return true;
}

void BoardInput::select(ShardId shard, Qt::KeyboardModifiers modifiers)
{
    if (modifiers.testFlag(Qt::ControlModifier)) {
        if (selected_.erase(shard) == 0) selected_.insert(shard);
    } else if (modifiers.testFlag(Qt::ShiftModifier) && focused_) {
        for (const ShardId id : board_.shownShards())
            if (id >= std::min(*focused_, shard) && id <= std::max(*focused_, shard))
                selected_.insert(id);
    } else {
        selected_ = {shard};
    }
}

void BoardInput::focusCard(ShardId shard)
{
    focused_ = shard;
    bridge_.selectShards(chosen(), shard);
    Q_EMIT changed();
}

void BoardInput::followSelection()
{
    if (!bridge_.snapshot() || drag_.state() != DragState::kIdle) return;
    const std::vector<ShardId>& shared = bridge_.selectedShards();
    const std::optional<ShardId> lead =
        bridge_.selectedShard() ? bridge_.selectedShard() : focused_;
    selected_.clear();
    focused_.reset();
    for (const ShardSnapshot& shard : bridge_.snapshot()->shards) {
        if (std::binary_search(shared.begin(), shared.end(), shard.id)) selected_.insert(shard.id);
        if (lead == shard.id) focused_ = lead;
    }
}

void BoardInput::selectNextPartition()
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    if (!isWholeCluster(snapshot.get())) return;
    std::uint32_t next = selected_.empty() ? 0 : partitionOfShard(*selected_.begin());
    if (const auto selected = bridge_.selectedPartition())
        next = (*selected + 1) % static_cast<std::uint32_t>(snapshot->partitions.size());
    if (bridge_.partitionFilter() != kNoPartition) next = bridge_.partitionFilter();
    bridge_.selectPartition(next);
    if (const auto frame = board_.selectedFrame())
        board_.ensureVisible(board_.places().frames.at(*frame).header(), 0, 0);
    announceFocusedCard(board_);
}

void BoardInput::beginMove()
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    if (!bridge_.takesCommands() || !snapshot || drag_.holdsLayout()) return;
    const ShardSnapshot* first =
        selected_.empty() ? nullptr : itemWithId(snapshot->shards, *selected_.begin());
    const std::optional<FrameKey> frame = board_.selectedFrame();
    if (first == nullptr && !frame) return;
    board_.setFocus();
    drag_.beginChoosing(chosen(), board_.shownNodes(), first != nullptr ? first->node : frame->node,
                        bridge_.selectedPartition());
    Q_EMIT changed();
}

void BoardInput::cancelGesture()
{
    drag_.cancel();
    Q_EMIT changed();
}

void BoardInput::finishGesture(const std::optional<ShardDragController::Wish>& wish, bool staged)
{
    if (wish) Q_EMIT dropped(*wish, staged);
    Q_EMIT changed();
}

}  // namespace foreshard::ui
