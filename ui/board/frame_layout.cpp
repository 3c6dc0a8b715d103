#include "ui/board/frame_layout.h"

#include "ui/bridge/partition_texts.h"
#include "ui/theme/tokens.h"

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr double kFrameInset = 6;
constexpr double kCompactWidthMin = 132;

}  // namespace

FrameLayout::FrameLayout(const ClusterSnapshot& snapshot, const Cards& cards,
                         const BoardChoice& choice, QSizeF room, bool isFolded)
    : width_(room.width()),
      byStage_(!snapshot.stages.empty() && !choice.highestFirst && !choice.byClass),
      isFolded_(isFolded)
{
    std::map<std::uint32_t, NodeId> owners;
    for (const PartitionSnapshot& row : snapshot.partitions) {
        if (choice.partition != kNoPartition && choice.partition != row.id) continue;
        // A partition without an owner must still be seen.
        const NodeId first = snapshot.nodes.empty() ? NodeId{} : snapshot.nodes.front().id;
        owners[row.id] = ownerNode(snapshot, row.id).value_or(first);
        columns_[owners[row.id]].try_emplace({true, row.id});
    }
    for (const auto& [node, shards] : cards) {
        Frames& frames = columns_[node];
        for (const ShardSnapshot* shard : shards) {
            const std::uint32_t partition = partitionOfShard(shard->id);
            frames[{owners[partition] == node, partition}].push_back(shard);
        }
        for (auto& [key, inside] : frames)
            if (byStage_) std::ranges::stable_sort(inside, {}, &ShardSnapshot::stage);
    }
    cardHeight_ = space::kRowHeight;
    if (choice.density == BoardDensity::kRows) return;
    const double withRows = tallestColumn();
    for (const double height : {72.0, 56.0, 40.0}) {
        cardHeight_ = height;
        if (tallestColumn() <= room.height()) return;
    }
    // Rows have no interval, so a folded board scrolls instead.
    if (choice.density == BoardDensity::kFit && !isFolded && withRows * 1.2 < tallestColumn())
        cardHeight_ = space::kRowHeight;
}

bool FrameLayout::usesRows() const { return cardHeight_ <= space::kRowHeight; }

double FrameLayout::tallestColumn() const
{
    double tallest = 0;
    for (const auto& [node, frames] : columns_)
        tallest = std::max(tallest, place(node, {}, nullptr));
    return tallest;
}

double FrameLayout::place(NodeId node, QPointF at, BoardLayout* layout) const
{
    double bottom = at.y();
    const auto column = columns_.find(node);
    if (column == columns_.end()) return bottom;
    for (const auto& [key, shards] : column->second) {
        FramePlace frame{QRectF(at, QSizeF(width_, 0)), key.first};
        bottom = placeCards(shards, frame.header().bottomLeft() + QPointF(kFrameInset, 0), layout)
                 + kFrameInset;
        frame.rect.setBottom(bottom);
        if (layout != nullptr) layout->frames[{node, key.second}] = frame;
        at.setY(bottom + space::kInCard);
    }
    return bottom;
}

double FrameLayout::placeCards(const std::vector<const ShardSnapshot*>& shards, QPointF at,
                               BoardLayout* layout) const
{
    const double gap = usesRows() ? 2 : space::kUnit;
    const double inner = width_ - 2 * kFrameInset + gap;
    const double least = (usesRows() ? space::kCardWidth : kCompactWidthMin) + gap;
    // Cards stand in pairs, because a stage has two shards by default.
    const int across = std::max(1, static_cast<int>(inner / least) / 2 * 2);
    const double pitch = std::floor(inner / across);
    double bottom = at.y();
    int cell = 0;
    for (std::size_t i = 0; i < shards.size(); ++i) {
        const bool endsStage = i + 1 == shards.size() || shards[i + 1]->stage != shards[i]->stage;
        const int span = byStage_ && !isFolded_ && endsStage && across > 1 && cell % 2 == 0 ? 2 : 1;
        const int row = cell / across;
        const QRectF card(at.x() + pitch * (cell % across), at.y() + (cardHeight_ + gap) * row,
                          pitch * span - gap, cardHeight_);
        if (layout != nullptr) layout->cards[shards[i]->id] = card;
        bottom = card.bottom();
        cell += span;
    }
    return bottom;
}

}  // namespace foreshard::ui
