#include "ui/board/shard_board.h"

#include "ui/board/board_accessible.h"
#include "ui/theme/formatting.h"

#include <QApplication>
#include <QContextMenuEvent>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QPainter>
#include <QStyle>

#include <algorithm>

namespace foreshard::ui {
namespace {

ShardDragController::Point pointOf(QPointF point) { return {point.x(), point.y()}; }

QString shardsText(const std::vector<ShardId>& shards)
{
    return shards.size() == 1 ? shardName(shards.front())
                              : QObject::tr("%1 shards").arg(shards.size());
}

}  // namespace

ShardBoard::ShardBoard(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QGraphicsView(parent),
      bridge_(bridge),
      style_(theme, bridge.history()),
      strip_(new NodeStrip(theme, this)),
      drag_(QApplication::startDragDistance()),
      ghost_(style_)
{
    // First: where a reader listens, the first news of a widget settles what it is taken for.
    installBoardAccessibility();
    setScene(&scene_);
    scene_.setItemIndexMethod(QGraphicsScene::NoIndex);
    scene_.addItem(&ghost_);
    setFrameShape(QFrame::NoFrame);
    setAlignment(Qt::AlignLeft | Qt::AlignTop);
    setFocusPolicy(Qt::StrongFocus);
    setMouseTracking(true);
    setRenderHint(QPainter::Antialiasing);
    setAccessibleName(tr("Board of shards"));
    strip_->hide();
    connect(strip_, &NodeStrip::nodePressed, this, [this](NodeId node) {
        bridge_.selectNode(node);
        if (const auto column = layout_.columns.find(node); column != layout_.columns.end())
            ensureVisible(column->second, space::kAroundPanel, 0);
    });
    motion_.setStartValue(0.0);
    motion_.setEndValue(1.0);
    connect(&motion_, &QVariantAnimation::valueChanged, this,
            [this](const QVariant& value) { place(value.toDouble()); });
    const auto recolour = [this] {
        style_.refresh();
        setBackgroundBrush(style_.tokens().surface0);
        viewport()->update();
    };
    recolour();
    connect(&theme, &Theme::changed, this, recolour);
    connect(&bridge, &EngineBridge::snapshotChanged, this, [this] { showSnapshot(); });
    connect(&bridge, &EngineBridge::linkChanged, this, [this] {
        style_.sight = bridge_.sight();
        viewport()->update();
    });
    connect(&bridge, &EngineBridge::replyArrived, this, &ShardBoard::handleReply);
    connect(&bridge, &EngineBridge::selectionChanged, this, &ShardBoard::followSelection);
    if (bridge.snapshot()) showSnapshot();
}

ShardBoard::~ShardBoard()
{
    motion_.stop();
    scene_.removeItem(&ghost_);  // a member, not the scene's to delete
}

std::vector<ShardId> ShardBoard::chosenShards() const
{
    return {selected_.begin(), selected_.end()};
}

std::vector<ShardId> ShardBoard::shownShards() const
{
    std::vector<ShardId> shards;
    for (const auto& [id, rect] : layout_.cards)
        shards.push_back(id);
    return shards;
}

std::vector<NodeId> ShardBoard::shownNodes() const
{
    std::vector<NodeId> nodes;
    for (const auto& [id, rect] : layout_.columns)
        nodes.push_back(id);
    return nodes;
}

QString ShardBoard::textOf(NodeId node) const
{
    const auto found = columns_.find(node);
    return found == columns_.end() ? nodeName(node) : found->second->spokenText();
}

QString ShardBoard::textOf(ShardId shard) const
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    if (!snapshot) return shardName(shard);
    for (const ShardSnapshot& one : snapshot->shards) {
        if (one.id != shard) continue;
        if (!style_.live())
            return QStringLiteral("%1, %2, %3")
                .arg(shardName(shard), nodeName(one.node), sightShardText(style_.sight));
        return tr("%1 on %2, %3, load %4, checkpoint every %5, %6")
            .arg(shardName(shard), nodeName(one.node), tr(nameOf(one.loadClass)),
                 formatPercent(one.actual), formatInterval(one.intervalMs),
                 shardStateText(one.state));
    }
    return shardName(shard);
}

QRect ShardBoard::cardRect(ShardId shard) const
{
    const auto found = layout_.cards.find(shard);
    return found == layout_.cards.end() ? QRect() : mapFromScene(found->second).boundingRect();
}

QRect ShardBoard::columnRect(NodeId node) const
{
    const auto found = layout_.columns.find(node);
    return found == layout_.columns.end() ? QRect() : mapFromScene(found->second).boundingRect();
}

void ShardBoard::setStale(bool stale)
{
    if (stale == stale_) return;
    stale_ = stale;
    viewport()->update();
}

void ShardBoard::choose(const BoardChoice& choice)
{
    choice_ = choice;
    style_.metric = choice.metric;
    const SnapshotPtr snapshot = bridge_.snapshot();
    ranks_.clear();
    if (!snapshot) return;
    if (choice.highestFirst) ranks_ = ranksOf(*snapshot, bridge_.history(), choice.metric);
    if (choice.byClass) ranks_ = ranksByClass(*snapshot);
    style_.fitScale(*snapshot);
    layOut(false);
    viewport()->update();
    Q_EMIT shown();
}

QString ShardBoard::scaleText() const { return metricText(style_.metric, style_.scaleEnd); }

void ShardBoard::showSnapshot()
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    style_.sight = bridge_.sight();
    style_.until = snapshot->wallMs;
    style_.fitScale(*snapshot);
    forgetSettled(*snapshot);
    syncItems(*snapshot);
    // No card slides away under the pointer.
    if (choice_.byClass && !underMouse()) ranks_ = ranksByClass(*snapshot);
    // Cards skip pictures, and no other one follows that of a past moment.
    if (bridge_.paused())
        for (QGraphicsItem* item : items())
            item->update();
    refreshLooks();
    if (drag_.holdsLayout()) {
        layoutOwed_ = true;
        refreshPreview();
    } else {
        layOut(true);
    }
    Q_EMIT shown();
}

void ShardBoard::syncItems(const ClusterSnapshot& snapshot)
{
    const bool held = drag_.holdsLayout();
    for (const auto& node : snapshot.nodes) {
        if (held && !columns_.contains(node.id)) continue;
        auto& column = columns_[node.id];
        if (!column) {
            column = std::make_unique<NodeColumnItem>(style_);
            column->setZValue(-1);
            scene_.addItem(column.get());
        }
        column->show(node);
    }
    for (const auto& shard : snapshot.shards) {
        if (held && !cards_.contains(shard.id)) continue;
        auto& card = cards_[shard.id];
        if (!card) {
            card = std::make_unique<ShardCardItem>(style_);
            scene_.addItem(card.get());
        }
        card->show(shard);
    }
    if (held) return;
    std::erase_if(columns_, [&](const auto& one) {
        return std::none_of(snapshot.nodes.begin(), snapshot.nodes.end(),
                            [&](const auto& node) { return node.id == one.first; });
    });
    std::erase_if(cards_, [&](const auto& one) {
        return std::none_of(snapshot.shards.begin(), snapshot.shards.end(),
                            [&](const auto& shard) { return shard.id == one.first; });
    });
    std::erase_if(selected_, [&](ShardId id) { return cards_.count(id) == 0; });
    if (focused_ && cards_.count(*focused_) == 0) focused_.reset();
}

void ShardBoard::forgetSettled(const ClusterSnapshot& snapshot)
{
    moving_.clear();
    for (const auto& move : snapshot.moves) {
        const bool over = isOver(move.phase);
        if (!over) moving_[move.shard] = move.to;
        const auto asked = staged_.find(move.shard);
        if (asked != staged_.end() && move.plan > asked->second.newestPlan) staged_.erase(asked);
    }
    std::erase_if(staged_, [&](const auto& one) {
        return one.second.version != 0 && snapshot.raft.applied >= one.second.version;
    });
    for (const auto& shard : snapshot.shards) {
        const auto asked = staged_.find(shard.id);
        if (asked != staged_.end() && asked->second.to == shard.node) staged_.erase(asked);
    }
}

void ShardBoard::handleReply(const CommandReply& reply)
{
    // A refusal or silence ends what was asked for; the message bar says why.
    for (auto& [shard, asked] : staged_) {
        if (reply.ok && asked.command == reply.id) asked.version = reply.version;
    }
    if (reply.ok) return;
    std::erase_if(staged_, [&](const auto& one) { return one.second.command == reply.id; });
    refreshLooks();
}

void ShardBoard::stage(const MovePlan& plan)
{
    PlanId newest;
    for (const auto& move : bridge_.snapshot()->moves)
        newest = std::max(newest, move.plan);
    const std::uint64_t command = bridge_.moveShards(plan.shards, plan.to);
    if (command == 0) return;  // not sent; the bridge has said why
    for (const ShardId shard : plan.shards)
        staged_[shard] = {plan.to, command, newest};
}

void ShardBoard::refreshLooks()
{
    const auto stagedTo = [this](ShardId id) {
        const auto found = staged_.find(id);
        return found == staged_.end() ? std::optional<NodeId>() : found->second.to;
    };
    const auto movingTo = [this](ShardId id) {
        const auto found = moving_.find(id);
        return found == moving_.end() ? std::optional<NodeId>() : found->second;
    };
    const std::set<ShardId> lifted(drag_.shards().begin(), drag_.shards().end());
    for (const auto& [id, card] : cards_) {
        card->setLook({.selected = selected_.count(id) != 0,
                       .focused = hasFocus() && focused_ == id,
                       .lifted = drag_.holdsLayout() && lifted.count(id) != 0,
                       .staged = stagedTo(id),
                       .moving = movingTo(id)});
    }
    for (const auto& [id, column] : columns_) {
        column->setSelected(bridge_.selectedNode() == id);
    }
}

void ShardBoard::refreshPreview()
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    const bool under = snapshot && drag_.holdsLayout();
    std::optional<MovePlan> plan;
    if (under && drag_.target()) plan = planMove(*snapshot, drag_.shards(), *drag_.target());
    const bool possible = plan && plan->possible();
    for (const auto& [id, column] : columns_) {
        const NodeChange* change = possible ? plan->changeOf(id) : nullptr;
        column->setPreview(change != nullptr ? std::optional(*change) : std::nullopt,
                           plan && plan->to == id, possible);
    }
    strip_->setTarget(plan ? std::optional(plan->to) : std::nullopt);
    ghost_.setVisible(under);
    if (!under) {
        Q_EMIT previewChanged({}, true);
        return;
    }
    QString text = shardsText(drag_.shards());
    if (plan)
        text += possible ? QStringLiteral(" \u2192 ") + nodeName(plan->to)
                         : QStringLiteral(": ") + plan->obstacle;
    ghost_.setText(text, possible);
    QPointF at(drag_.position().x + 12, drag_.position().y + 12);
    if (drag_.state() == ShardDragController::State::kChoosing && drag_.target()) {
        const QRectF column = layout_.columns[*drag_.target()];
        at = column.topLeft() + QPointF(space::kInCard, BoardLayout::kHeaderHeight);
    }
    ghost_.setPos(at);
    Q_EMIT previewChanged(plan ? movePlanText(*plan) : tr("%1: drop on a node to move").arg(text),
                          !plan || possible);
}

void ShardBoard::mousePressEvent(QMouseEvent* event)
{
    if (drag_.state() == ShardDragController::State::kChoosing) cancelGesture();
    const QPointF at = mapToScene(event->pos());
    const auto shard = layout_.cardAt(at);
    if (event->button() != Qt::LeftButton || !shard) {
        if (event->button() == Qt::LeftButton && !shard) {
            selected_.clear();
            if (const auto node = layout_.headerAt(at)) bridge_.selectNode(*node);
            refreshLooks();
        }
        return;
    }
    const bool plain = (event->modifiers() & (Qt::ControlModifier | Qt::ShiftModifier)) == 0;
    // A plain press on a selected card keeps the selection, in case it becomes a drag.
    clickSelects_ = plain && selected_.count(*shard) != 0;
    if (!clickSelects_) selectAt(*shard, event->modifiers());
    focused_ = *shard;
    shareSelection();
    if (bridge_.takesCommands() && selected_.count(*shard) != 0)
        drag_.press(pointOf(at), chosenShards());
    refreshLooks();
}

bool ShardBoard::isOverStrip(const QMouseEvent& event) const
{
    return strip_->isVisible()
           && strip_->rect().contains(strip_->mapFromGlobal(event.globalPosition()).toPoint());
}

std::optional<NodeId> ShardBoard::targetAt(const QMouseEvent& event) const
{
    if (isOverStrip(event)) return strip_->nodeAt(strip_->mapFromGlobal(event.globalPosition()));
    return layout_.columnAt(mapToScene(event.pos()));
}

void ShardBoard::mouseMoveEvent(QMouseEvent* event)
{
    const QPointF at = mapToScene(event->pos());
    const bool lifted = drag_.holdsLayout();
    drag_.moveTo(pointOf(at), targetAt(*event));
    if (drag_.state() != ShardDragController::State::kDragging) return;
    if (!lifted) {
        motion_.stop();
        place(1);
        setFocus();
        refreshLooks();
    }
    refreshPreview();
    // Over the strip the board stands still; beyond any other edge it scrolls.
    if (!isOverStrip(*event)) ensureVisible(QRectF(at, QSizeF(1, 1)), 8, 8);
}

void ShardBoard::mouseReleaseEvent(QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton) return;
    if (drag_.state() == ShardDragController::State::kPressed && clickSelects_ && focused_)
        selectAt(*focused_, Qt::NoModifier);
    if (drag_.state() == ShardDragController::State::kChoosing) return;
    const QPointF at = mapToScene(event->pos());
    finishGesture(drag_.release(pointOf(at), targetAt(*event)),
                  event->modifiers().testFlag(Qt::ShiftModifier));
}

void ShardBoard::finishGesture(const std::optional<ShardDragController::Wish>& wish, bool gathers)
{
    if (wish && bridge_.snapshot()) {
        const MovePlan plan = planMove(*bridge_.snapshot(), wish->shards, wish->to);
        const bool drafts = gathers || guarded_;
        if (plan.possible() && !drafts) stage(plan);
        if (plan.possible() && drafts) {
            std::vector<PlanStep> steps;
            for (const ShardId shard : plan.shards)
                steps.push_back({PlanStepKind::kMove, shard, plan.to});
            Q_EMIT movesGathered(steps);
        }
    }
    refreshPreview();
    refreshLooks();
    if (layoutOwed_) {
        syncItems(*bridge_.snapshot());
        layOut(true);
    }
}

void ShardBoard::cancelGesture()
{
    drag_.cancel();
    finishGesture({});
}

void ShardBoard::beginMove()
{
    const SnapshotPtr snapshot = bridge_.snapshot();
    if (!bridge_.takesCommands() || !snapshot || drag_.holdsLayout()) return;
    const auto shards = chosenShards();
    if (shards.empty()) return;
    std::vector<NodeId> nodes;
    for (const auto& node : snapshot->nodes)
        nodes.push_back(node.id);
    NodeId from;
    for (const auto& shard : snapshot->shards) {
        if (shard.id == shards.front()) from = shard.node;
    }
    setFocus();
    drag_.beginChoosing(shards, std::move(nodes), from);
    refreshLooks();
    refreshPreview();
}

void ShardBoard::selectAt(ShardId shard, Qt::KeyboardModifiers modifiers)
{
    if (modifiers.testFlag(Qt::ControlModifier)) {
        if (selected_.erase(shard) == 0) selected_.insert(shard);
    } else if (modifiers.testFlag(Qt::ShiftModifier) && focused_) {
        const auto [low, high] = std::minmax(*focused_, shard);
        for (const auto& [id, card] : cards_) {
            if (id >= low && id <= high) selected_.insert(id);
        }
    } else {
        selected_ = {shard};
    }
    refreshLooks();
}

void ShardBoard::focusCard(ShardId shard, bool extend)
{
    focused_ = shard;
    if (!extend) selected_.clear();
    selected_.insert(shard);
    shareSelection();
    refreshLooks();
    if (const auto found = layout_.cards.find(shard); found != layout_.cards.end())
        ensureVisible(found->second, space::kAroundPanel, space::kAroundPanel);
    announceFocusedCard(*this);
}

void ShardBoard::shareSelection()
{
    bridge_.selectShards({selected_.begin(), selected_.end()}, focused_.value_or(ShardId{}));
}

void ShardBoard::followSelection()
{
    selected_ = {bridge_.selectedShards().begin(), bridge_.selectedShards().end()};
    std::erase_if(selected_, [this](ShardId id) { return cards_.count(id) == 0; });
    const auto shard = bridge_.selectedShard();
    if (shard && cards_.count(*shard) != 0) focused_ = *shard;
    refreshLooks();
}

bool ShardBoard::chooseByKey(int key)
{
    if (drag_.state() != ShardDragController::State::kChoosing) return false;
    if (key == Qt::Key_Left || key == Qt::Key_Right) {
        drag_.choose(key == Qt::Key_Left ? -1 : 1);
        refreshPreview();
    }
    if (key == Qt::Key_Return || key == Qt::Key_Enter) finishGesture(drag_.commit());
    if (key == Qt::Key_Space) finishGesture(drag_.commit(), true);
    return true;
}

bool ShardBoard::walkByKey(QKeyEvent* event)
{
    int dx = 0;
    int dy = 0;
    switch (event->key()) {
        case Qt::Key_Left:
            dx = -1;
            break;
        case Qt::Key_Right:
            dx = 1;
            break;
        case Qt::Key_Up:
            dy = -1;
            break;
        case Qt::Key_Down:
            dy = 1;
            break;
        default:
            return false;
    }
    // The first arrow chooses the first card.
    if (!focused_ && !layout_.cards.empty())
        focusCard(layout_.cards.begin()->first, false);
    else if (focused_)
        focusCard(layout_.neighbour(*focused_, dx, dy),
                  event->modifiers().testFlag(Qt::ShiftModifier));
    return true;
}

void ShardBoard::keyPressEvent(QKeyEvent* event)
{
    if (event->key() == Qt::Key_Escape) {
        if (drag_.state() != ShardDragController::State::kIdle) {
            cancelGesture();
        } else {
            selected_.clear();
            bridge_.clearSelection();
            refreshLooks();
        }
        return;
    }
    if (chooseByKey(event->key()) || walkByKey(event)) return;
    switch (event->key()) {
        case Qt::Key_M:
            beginMove();
            return;
        case Qt::Key_I:
            Q_EMIT intervalMenuRequested(menuPoint());
            return;
        case Qt::Key_C:
            Q_EMIT checkpointRequested();
            return;
        case Qt::Key_Menu:
            Q_EMIT shardMenuRequested(menuPoint());
            return;
        default:
            QGraphicsView::keyPressEvent(event);
    }
}

QPoint ShardBoard::menuPoint() const
{
    const QRect card = focused_ ? cardRect(*focused_) : QRect();
    return viewport()->mapToGlobal(card.isNull() ? QPoint(16, 16) : card.center());
}

void ShardBoard::contextMenuEvent(QContextMenuEvent* event)
{
    if (drag_.state() != ShardDragController::State::kIdle) return;
    const QPointF at = mapToScene(event->pos());
    if (const auto shard = layout_.cardAt(at)) {
        if (selected_.count(*shard) == 0) selectAt(*shard, Qt::NoModifier);
        focused_ = *shard;
        shareSelection();
        refreshLooks();
        Q_EMIT shardMenuRequested(event->globalPos());
    } else if (const auto node = layout_.headerAt(at)) {
        bridge_.selectNode(*node);
        Q_EMIT nodeMenuRequested(*node, event->globalPos());
    }
}

void ShardBoard::resizeEvent(QResizeEvent* event)
{
    QGraphicsView::resizeEvent(event);
    layOut(false);
}

void ShardBoard::focusInEvent(QFocusEvent* event)
{
    QGraphicsView::focusInEvent(event);
    refreshLooks();
}

void ShardBoard::focusOutEvent(QFocusEvent* event)
{
    QGraphicsView::focusOutEvent(event);
    refreshLooks();
}

void ShardBoard::drawForeground(QPainter* painter, const QRectF& rect)
{
    if (!stale_) return;
    QColor ink = style_.tokens().textFaint;
    ink.setAlphaF(0.25F);
    painter->fillRect(rect, QBrush(ink, Qt::BDiagPattern));
}

}  // namespace foreshard::ui
