#include "ui/board/board_scene.h"

#include "ui/theme/formatting.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard::ui {
namespace {

template <class Key, class Item, class Value>
void syncItems(QGraphicsScene& scene, const BoardStyle& style,
               std::map<Key, std::unique_ptr<Item>>& items, const std::vector<Value>& values,
               bool held)
{
    for (const Value& value : values) {
        if (held && !items.contains(value.id)) continue;
        std::unique_ptr<Item>& item = items[value.id];
        if (!item) {
            item = std::make_unique<Item>(style);
            item->setVisible(false);  // until a layout places it
            scene.addItem(item.get());
        }
        item->show(value);
    }
    if (held || items.size() == values.size()) return;
    std::set<Key> present;
    for (const Value& value : values)
        present.insert(value.id);
    std::erase_if(items, [&](const auto& one) { return !present.contains(one.first); });
}

template <class Item, class Key>
void placeItem(Item& item, const std::map<Key, QRectF>& places, Key key)
{
    const auto found = places.find(key);
    item.setVisible(found != places.end());
    if (found == places.end()) return;
    item.setPos(found->second.topLeft());
    item.setSize(found->second.size());
}

}  // namespace

BoardScene::BoardScene(const BoardStyle& style) : style_(style), dragLabel_(style)
{
    setItemIndexMethod(QGraphicsScene::NoIndex);
    addItem(&dragLabel_);
    motion_.setStartValue(0.0);
    motion_.setEndValue(1.0);
    connect(&motion_, &QVariantAnimation::valueChanged, this,
            [this](const QVariant& value) { place(value.toDouble()); });
}

void BoardScene::show(const ClusterSnapshot& snapshot, bool held)
{
    syncItems(*this, style_, columns_, snapshot.nodes, held);
    syncItems(*this, style_, cards_, snapshot.shards, held);
    for (const auto& [key, frame] : frames_)
        frame->refresh();
}

void BoardScene::showGhostCards(const std::vector<LoadTransfer>& transfers)
{
    ghostCards_.resize(transfers.size());
    for (std::size_t i = 0; i < transfers.size(); ++i) {
        if (!ghostCards_[i]) {
            ghostCards_[i] = std::make_unique<GhostCardItem>(style_);
            addItem(ghostCards_[i].get());
        }
        ghostCards_[i]->show(transfers[i]);
        placeItem(*ghostCards_[i], layout_.ghosts, i);
    }
}

void BoardScene::showChanges(const std::vector<NodeChange>& changes,
                             const std::optional<MovePlan>& drop)
{
    std::map<NodeId, std::optional<NodeChange>> byNode;
    Ppm scale = kOneNode;
    for (const NodeChange& change : changes) {
        byNode[change.node] = change;
        scale = std::max({scale, change.capacity, change.before, change.after});
    }
    for (const auto& [id, column] : columns_)
        column->setPreview(byNode[id], scale, drop && drop->to == id, !drop || drop->possible());
}

void BoardScene::showLooks(const std::function<ShardCardItem::Look(ShardId)>& lookOf,
                           std::optional<NodeId> selected)
{
    for (const auto& [id, card] : cards_)
        card->setLook(lookOf(id));
    for (const auto& [id, column] : columns_)
        column->setSelected(selected == id);
}

void BoardScene::showFrameLooks(std::optional<std::uint32_t> selected,
                                const std::vector<PartitionStep>& drafted)
{
    for (const auto& [key, frame] : frames_) {
        const auto step = std::ranges::find(drafted, key.partition, &PartitionStep::partition);
        frame->setLook({selected == key.partition,
                        step == drafted.end() ? std::nullopt : std::optional(step->to)});
    }
}

void BoardScene::arrange(BoardLayout layout, int motionMs)
{
    if (layout == layout_ && motionMs > 0) return;
    const BoardLayout before = std::exchange(layout_, std::move(layout));
    setSceneRect(QRectF(QPointF(0, 0), layout_.size));
    std::erase_if(frames_, [this](const auto& one) { return !layout_.frames.contains(one.first); });
    for (const auto& [key, where] : layout_.frames) {
        std::unique_ptr<PartitionFrameItem>& frame = frames_[key];
        if (!frame) {
            frame = std::make_unique<PartitionFrameItem>(style_, key);
            addItem(frame.get());
        }
        frame->setPlace(where);
    }
    motionFrom_.clear();
    for (const auto& [id, card] : cards_)
        if (motionMs > 0 && before.cards.contains(id)) motionFrom_[id] = card->pos();
    if (motionFrom_.empty()) return finishMotion();
    motion_.stop();
    motion_.setDuration(motionMs);
    motion_.start();
}

void BoardScene::finishMotion()
{
    motion_.stop();
    motionFrom_.clear();
    place(1);
}

void BoardScene::place(double progress)
{
    for (const auto& [id, column] : columns_)
        placeItem(*column, layout_.columns, id);
    for (const auto& [id, card] : cards_) {
        placeItem(*card, layout_.cards, id);
        if (const auto from = motionFrom_.find(id); from != motionFrom_.end())
            card->setPos(from->second + (card->pos() - from->second) * progress);
    }
    for (std::size_t i = 0; i < ghostCards_.size(); ++i)
        placeItem(*ghostCards_[i], layout_.ghosts, i);
}

QString BoardScene::textOf(NodeId node) const
{
    const auto found = columns_.find(node);
    return found == columns_.end() ? nodeName(node) : found->second->spokenText();
}

QString BoardScene::textOf(FrameKey frame) const
{
    const auto found = frames_.find(frame);
    return found == frames_.end() ? QString() : found->second->spokenText();
}

QString BoardScene::textOf(ShardId shard) const
{
    const auto found = cards_.find(shard);
    return found == cards_.end() ? shardName(shard) : found->second->spokenText();
}

}  // namespace foreshard::ui
