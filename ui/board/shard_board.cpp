#include "ui/board/shard_board.h"

#include "ui/board/board_accessible.h"
#include "ui/bridge/paced_redraw.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/stage_names.h"
#include "ui/theme/formatting.h"

#include <QPainter>
#include <QPointer>
#include <QStyle>

#include <algorithm>
#include <tuple>

namespace foreshard::ui {
namespace {

MovePlan planWish(const ClusterSnapshot& snapshot, const ShardDragController::Wish& wish,
                  const ClusterPlanCommand& staged = {})
{
    return wish.partition ? planPartitionMove(snapshot, {*wish.partition, wish.to}, staged)
                          : planMove(snapshot, wish.shards, wish.to, staged);
}

bool hasSamePlaces(const ClusterSnapshot& a, const ClusterSnapshot& b)
{
    const auto same = [](const auto& before, const auto& after, auto key) {
        return std::ranges::equal(before, after, {}, key, key);
    };
    return a.stages.size() == b.stages.size() && same(a.nodes, b.nodes, &NodeSnapshot::id)
           && same(a.partitions, b.partitions, &PartitionSnapshot::owner)
           && same(a.machines, b.machines, [](auto& one) { return std::tie(one.name, one.node); })
           && same(a.shards, b.shards, [](auto& s) { return std::tie(s.id, s.node, s.stage); });
}

}  // namespace

ShardBoard::ShardBoard(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QGraphicsView(parent),
      bridge_(bridge),
      style_(theme, bridge.history()),
      scene_(style_),
      strip_(new NodeStrip(theme, this)),
      input_(*this, bridge)
{
    // First: where a reader listens, the first news of a widget settles what it is taken for.
    installBoardAccessibility();
    setScene(&scene_);
    setFrameShape(QFrame::NoFrame);
    setAlignment(Qt::AlignLeft | Qt::AlignTop);
    setFocusPolicy(Qt::StrongFocus);
    setMouseTracking(true);
    setRenderHint(QPainter::Antialiasing);
    setAccessibleName(tr("Board of shards"));
    installEventFilter(&input_);
    viewport()->installEventFilter(&input_);
    strip_->hide();
    connect(strip_, &NodeStrip::nodePressed, this, [this](NodeId node) {
        bridge_.selectNode(node);
        if (const auto column = places().columns.find(node); column != places().columns.end())
            ensureVisible(column->second, space::kAroundPanel, 0);
    });
    const auto recolour = [this] {
        style_.refresh();
        setBackgroundBrush(style_.tokens().surface0);
        viewport()->update();
    };
    recolour();
    connect(&theme, &Theme::changed, this, recolour);
    redrawWithSnapshots(bridge, this, [this] { showSnapshot(); });
    connect(&bridge, &EngineBridge::linkChanged, this, [this] {
        style_.sight = bridge_.sight();
        viewport()->update();
    });
    connect(&bridge, &EngineBridge::replyArrived, this, [this](const CommandReply& reply) {
        requests_.answered(reply);
        if (!reply.ok) refreshLooks();
    });
    connect(&bridge, &EngineBridge::selectionChanged, this, [this] {
        if (!places().folds.empty()) layOut(false);
    });
    connect(&input_, &BoardInput::dropped, this, &ShardBoard::drop);
    connect(&input_, &BoardInput::changed, this, [this] {
        if (layoutOwed_ && !gestureUnderWay()) showSnapshot();
        refreshLooks();
        refreshPreview();
    });
}

std::vector<ShardId> ShardBoard::shownShards() const
{
    std::vector<ShardId> shards;
    for (const auto& [id, rect] : places().cards)
        shards.push_back(id);
    return shards;
}

std::vector<NodeId> ShardBoard::shownNodes() const
{
    std::vector<NodeId> nodes;
    for (const auto& [id, rect] : places().columns)
        nodes.push_back(id);
    return nodes;
}

QRect ShardBoard::cardRect(ShardId shard) const
{
    const auto found = places().cards.find(shard);
    return found == places().cards.end() ? QRect() : mapFromScene(found->second).boundingRect();
}

QRect ShardBoard::columnRect(NodeId node) const
{
    const auto found = places().columns.find(node);
    return found == places().columns.end() ? QRect() : mapFromScene(found->second).boundingRect();
}

QRect ShardBoard::headerRect(FrameKey frame) const
{
    const auto found = places().frames.find(frame);
    if (found == places().frames.end()) return {};
    return mapFromScene(found->second.header()).boundingRect();
}

std::optional<FrameKey> ShardBoard::selectedFrame() const
{
    for (const auto& [key, frame] : places().frames)
        if (frame.owns && key.partition == bridge_.selectedPartition()) return key;
    return std::nullopt;
}

void ShardBoard::setStale(bool stale)
{
    if (stale == stale_) return;
    stale_ = stale;
    viewport()->update();
}

void ShardBoard::showDraft(const ClusterPlanCommand& plan, const PlanEffect& effect)
{
    if (plan.steps == staged_.steps && plan.partitions == staged_.partitions && effect == draft_)
        return;
    staged_ = plan;
    draft_ = effect;
    scene_.showGhostCards(draft_.transfers);
    layOut(true);
    refreshLooks();
    refreshPreview();
}

void ShardBoard::setFitHeight(int height)
{
    fitHeight_ = height;
    layOut(false);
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

void ShardBoard::showSnapshot()
{
    constexpr WallMillis kRescaleMs = 1000;
    constexpr WallMillis kRefoldMs = 3000;
    const SnapshotPtr snapshot = bridge_.snapshot();
    if (!snapshot || !isVisible()) return;
    // Cards skip pictures, and no other one follows that of a past moment.
    if (bridge_.paused() || bridge_.showsFuture() || style_.forecast) viewport()->update();
    style_.sight = bridge_.sight();
    style_.forecast = bridge_.showsFuture();
    style_.until = snapshot->wallMs;
    style_.stages = stageNamesOf(*snapshot);
    style_.totalLoad = 0;
    for (const ShardSnapshot& shard : snapshot->shards)
        style_.totalLoad += busyLoadOf(shard);
    // Folds follow the load slowly, and never under the pointer.
    const bool refolds = !snapshot->stages.empty() && !underMouse()
                         && snapshot->wallMs / kRefoldMs != style_.cluster->wallMs / kRefoldMs;
    const bool keepsLayout = !layoutOwed_ && !refolds && !choice_.byClass && choice_.words.isEmpty()
                             && choice_.partition == bridge_.partitionFilter()
                             && hasSamePlaces(*style_.cluster, *snapshot);
    style_.cluster = snapshot;
    ++style_.tick;
    if (std::abs(snapshot->wallMs - scaledMs_) >= kRescaleMs) {
        scaledMs_ = snapshot->wallMs;
        style_.fitScale(*snapshot);
    }
    requests_.settle(*snapshot);
    scene_.show(*snapshot, gestureUnderWay());
    input_.followSelection();
    // No card slides away under the pointer.
    if (choice_.byClass && !underMouse()) ranks_ = ranksByClass(*snapshot);
    refreshLooks();
    if (gestureUnderWay() || stepCount(staged_) > 0) refreshPreview();
    keepsLayout ? showStrip() : layOut(true);
    Q_EMIT shown();
}

void ShardBoard::layOut(bool animated)
{
    layoutOwed_ = gestureUnderWay() || !bridge_.snapshot() || !isVisible();
    if (layoutOwed_) return;
    choice_.partition = bridge_.partitionFilter();
    BoardExtras extras{.ghosts = {}, .fitHeight = static_cast<double>(fitHeight_)};
    choice_.kept = bridge_.selectedShards();
    for (const LoadTransfer& transfer : draft_.transfers) {
        extras.ghosts.push_back(transfer.to);
        choice_.kept.push_back(transfer.shard);
    }
    std::ranges::sort(choice_.kept);
    // Uses the largest viewport, not the present one: otherwise one scroll bar would take room and
    // so bring the other one.
    const QSizeF room(maximumViewportSize());
    BoardLayout fit = BoardLayout::of(*bridge_.snapshot(), room, choice_, ranks_, extras);
    const int bar = style()->pixelMetric(QStyle::PM_ScrollBarExtent, nullptr, this);
    const QSizeF bars(fit.size.height() > room.height() ? bar : 0,
                      fit.size.width() > room.width() ? bar : 0);
    if (!bars.isNull())
        fit = BoardLayout::of(*bridge_.snapshot(), room - bars, choice_, ranks_, extras);
    const int most = style()->styleHint(QStyle::SH_Widget_Animation_Duration, nullptr, this);
    scene_.arrange(std::move(fit), animated ? std::min(kMotionMs, most) : 0);
    refreshLooks();
    showStrip();
}

void ShardBoard::showStrip()
{
    const bool needed = places().size.width() > maximumViewportSize().width() + 1;
    if (needed == strip_->isHidden()) {
        strip_->setVisible(needed);
        setViewportMargins(0, 0, 0, needed ? NodeStrip::kHeight : 0);
    }
    if (!needed) return;
    strip_->show(*bridge_.snapshot());
    const QRect inside = viewport()->geometry();
    strip_->setGeometry(inside.left(), inside.bottom() + 1, inside.width(), NodeStrip::kHeight);
}

void ShardBoard::drop(const ShardDragController::Wish& wish, bool staged)
{
    if (!bridge_.snapshot()) return;
    const MovePlan plan = planWish(*bridge_.wholeSnapshot(), wish);
    if (!plan.possible()) return;
    staged = staged || bridge_.access().guarded || bridge_.showsFuture() || stepCount(staged_) > 0;
    if (staged && !lacksShards(bridge_.newest().get())) {
        Q_EMIT movesGathered(plan.command());
        return;
    }
    if (wish.partition) {
        movePartition(bridge_, plan.partitions.front());
        return;
    }
    const MoveCommand move{plan.shards, wish.to};
    const auto markCards = [board = QPointer(this), move](std::uint64_t id) {
        if (!board.isNull()) board->requests_.sent(move, id, *board->bridge_.newest());
    };
    bridge_.send(move, {}, {.onSent = markCards});
}

void ShardBoard::refreshLooks()
{
    std::map<ShardId, NodeId> leaving;
    for (const LoadTransfer& transfer : draft_.transfers)
        if (transfer.kind != PlanStepKind::kSplit) leaving[transfer.shard] = transfer.to;
    const std::optional<ShardId> focused =
        hasFocus() && !bridge_.selectedPartition() ? input_.focused() : std::nullopt;
    const auto carried = input_.drag().partition();
    const auto isCarried = [&](ShardId id) {
        if (!carried) return input_.isChosen(id);
        const ShardSnapshot* shard =
            carried == partitionOfShard(id) ? itemWithId(style_.cluster->shards, id) : nullptr;
        return shard != nullptr && shard->node == ownerNode(*style_.cluster, *carried);
    };
    const auto lookOf = [&](ShardId id) {
        return ShardCardItem::Look{
            .selected = input_.isChosen(id),
            .focused = focused == id,
            .lifted = gestureUnderWay() && isCarried(id),
            .drafted = leaving.contains(id) ? std::optional(leaving[id]) : std::nullopt,
            .requested = requests_.requestedTarget(id),
            .moving = requests_.movingTarget(id),
            .folded = places().folds.contains(id) ? places().folds.at(id) : std::vector<ShardId>()};
    };
    scene_.showLooks(lookOf, bridge_.selectedNode());
    scene_.showFrameLooks(carried ? carried : bridge_.selectedPartition(), staged_.partitions);
}

void ShardBoard::refreshPreview()
{
    const ShardDragController& drag = input_.drag();
    const bool under = bridge_.snapshot() && drag.holdsLayout();
    std::optional<MovePlan> plan;
    if (under && drag.target())
        plan = planWish(*bridge_.wholeSnapshot(), {drag.shards(), *drag.target(), drag.partition()},
                        staged_);
    const bool possible = plan && plan->possible();
    scene_.showChanges(possible ? plan->changes : draft_.changes, plan);
    strip_->setTarget(plan ? std::optional(plan->to) : std::nullopt);
    GhostItem& label = scene_.dragLabel();
    if (!under && !label.isVisible()) return;
    if (!label.isVisible()) scene_.finishMotion();
    label.setVisible(under);
    if (!under) {
        Q_EMIT previewChanged({}, true);
        return;
    }
    QString text = drag.partition() ? partitionTitle(*bridge_.snapshot(), *drag.partition())
                                    : nameOfShards(*bridge_.snapshot(), drag.shards());
    if (plan)
        text += possible ? QStringLiteral(" \u2192 ") + plan->target
                         : QStringLiteral(": ") + plan->obstacle;
    const bool harmless = !plan || (possible && loadWarning(plan->changes).isEmpty());
    label.setText(text, harmless);
    QPointF at(drag.position().x + 12, drag.position().y + 12);
    if (drag.state() == ShardDragController::State::kChoosing && plan)
        at = mapToScene(columnRect(plan->to).topLeft())
             + QPointF(space::kInCard, BoardLayout::kHeaderHeight);
    const QSizeF size = label.boundingRect().size();
    const QRectF room = mapToScene(viewport()->rect()).boundingRect();
    label.setPos(std::max(room.left(), std::min(at.x(), room.right() - size.width())),
                 std::max(room.top(), std::min(at.y(), room.bottom() - size.height())));
    Q_EMIT previewChanged(plan ? movePlanText(*plan) : tr("%1: drop on a column to move").arg(text),
                          harmless);
}

void ShardBoard::showEvent(QShowEvent* event)
{
    QGraphicsView::showEvent(event);
    showSnapshot();
    scene_.finishMotion();
}

void ShardBoard::resizeEvent(QResizeEvent* event)
{
    QGraphicsView::resizeEvent(event);
    layOut(false);
}

void ShardBoard::drawForeground(QPainter* painter, const QRectF& rect)
{
    if (!stale_) return;
    QColor ink = style_.tokens().textFaint;
    ink.setAlphaF(0.25F);
    painter->fillRect(rect, QBrush(ink, Qt::BDiagPattern));
}

}  // namespace foreshard::ui
