#include "ui/board/board_layout.h"

#include "ui/board/frame_layout.h"
#include "ui/theme/tokens.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

namespace foreshard::ui {
namespace {

constexpr double kGap = space::kBetweenCards;
constexpr double kMargin = space::kAroundPanel;
constexpr double kBottom = 2;  // the hint below has its own margin
constexpr double kTop = space::kInCard;
constexpr double kPad = space::kInCard;

// Cards take what room there is, in steps: they are to rest while shards come and go.
constexpr std::array kCardHeights = {168.0, 140.0, 112.0, 80.0};
constexpr double kGhostHeight = 44;
constexpr double kMachineWidthMin = 220;
// Up to so many cards below each other, the board scrolls instead of changing to rows.
constexpr std::size_t kCardsDownMax = 10;

struct Grid {
    int cardsAcross = 1;
    double cardWidth = space::kCardWidth;
    double cardHeight = space::kCardHeight;
    double columnWidth = space::kCardWidth + 2 * kPad;
    double pad = kPad;
};

// The available width is shared by all columns; cards widen until one more fits beside them.
Grid gridFor(std::size_t columns, double width)
{
    Grid grid;
    const auto count = static_cast<double>(std::max<std::size_t>(1, columns));
    const double share = std::floor((width - 2 * kMargin - (count - 1) * kGap) / count);
    grid.columnWidth = std::max(grid.columnWidth, share);
    const double inner = grid.columnWidth - 2 * kPad;
    grid.cardsAcross = std::max(1, static_cast<int>((inner + kPad) / (space::kCardWidth + kPad)));
    const double gaps = kPad * static_cast<double>(grid.cardsAcross - 1);
    grid.cardWidth = std::floor((inner - gaps) / static_cast<double>(grid.cardsAcross));
    return grid;
}

using Cards = FrameLayout::Cards;

Cards cardsOf(const ClusterSnapshot& snapshot, const BoardChoice& choice,
              const std::map<ShardId, std::size_t>& ranks)
{
    Cards cards;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (choice.stage.value_or(shard.stage) == shard.stage
            && fits(snapshot, shard, choice.words))
            cards[shard.node].push_back(&shard);
    if (ranks.empty()) return cards;
    const auto rankOf = [&ranks](ShardId id) {
        const auto found = ranks.find(id);
        return found == ranks.end() ? ranks.size() : found->second;
    };
    for (auto& [node, ids] : cards)
        std::stable_sort(ids.begin(), ids.end(),
                         [&](auto* a, auto* b) { return rankOf(a->id) < rankOf(b->id); });
    return cards;
}

// The highest cards with which all have room; nothing: they are too many.
std::optional<double> heightFor(const Cards& cards, const Grid& grid, double available)
{
    std::size_t most = 1;
    for (const auto& [node, ids] : cards)
        most = std::max(most, (ids.size() + static_cast<std::size_t>(grid.cardsAcross) - 1)
                                  / static_cast<std::size_t>(grid.cardsAcross));
    const double room = available - kTop - kBottom - BoardLayout::kHeaderHeight;
    for (const double height : kCardHeights)
        if (static_cast<double>(most) * (height + kPad) <= room) return height;
    if (most <= kCardsDownMax) return kCardHeights.back();
    return std::nullopt;
}

Grid fittingGrid(const Cards& cards, std::size_t columns, QSizeF available, BoardDensity density)
{
    Grid grid = gridFor(columns, available.width());
    const std::optional<double> height = heightFor(cards, grid, available.height());
    if (density == BoardDensity::kRows || (density == BoardDensity::kFit && !height)) {
        grid.cardHeight = space::kRowHeight;
        grid.pad = 2;
    } else {
        grid.cardHeight = height.value_or(space::kCardHeight);
    }
    return grid;
}

// No shard has a notable share of the load, needs attention, or is in the user's hands.
bool isUniform(const std::vector<const ShardSnapshot*>& shards, double totalLoad,
               const BoardChoice& choice)
{
    constexpr double kNotableShare = 0.1;
    return shards.size() > 1 && std::ranges::all_of(shards, [&](const ShardSnapshot* shard) {
               return busyLoadOf(*shard) <= kNotableShare * totalLoad && shard->promiseKept
                      && shard->state == ShardState::kLive && !isPinned(*shard)
                      && !std::ranges::binary_search(choice.kept, shard->id);
           });
}

// Leaves the first shard of each uniform stage in `cards`.
std::map<ShardId, std::vector<ShardId>> foldStages(const ClusterSnapshot& snapshot,
                                                   const BoardChoice& choice, Cards& cards)
{
    double totalLoad = 0;
    for (const ShardSnapshot& shard : snapshot.shards)
        totalLoad += busyLoadOf(shard);
    std::map<ShardId, std::vector<ShardId>> folds;
    for (auto& [node, shown] : cards) {
        std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<const ShardSnapshot*>> groups;
        for (const ShardSnapshot* shard : shown)
            groups[{partitionOfShard(shard->id), shard->stage}].push_back(shard);
        for (const auto& [key, shards] : groups) {
            if (!isUniform(shards, totalLoad, choice)) continue;
            for (const ShardSnapshot* shard : shards) {
                folds[shards.front()->id].push_back(shard->id);
                if (shard != shards.front()) std::erase(shown, shard);
            }
        }
    }
    return folds;
}

BoardLayout layoutOfCards(const ClusterSnapshot& snapshot, Cards cards, QSizeF available,
                          const BoardChoice& choice, const BoardExtras& extras, bool isFolded)
{
    constexpr double kHeaderHeight = BoardLayout::kHeaderHeight;
    BoardLayout layout;
    const QSizeF fit(available.width(),
                     extras.fitHeight > 0 ? extras.fitHeight : available.height());
    Grid grid = fittingGrid(cards, snapshot.nodes.size(), fit, choice.density);
    std::optional<FrameLayout> frames;
    if (!snapshot.partitions.empty()) {
        grid.columnWidth = std::max(grid.columnWidth, kMachineWidthMin);
        grid.pad = kPad;
        frames.emplace(snapshot, std::exchange(cards, {}), choice,
                       QSizeF(grid.columnWidth - 2 * kPad,
                              fit.height() - kTop - kBottom - kHeaderHeight - kPad),
                       isFolded);
    }
    layout.rows = frames ? frames->usesRows() : grid.cardHeight <= space::kRowHeight;
    double x = kMargin;
    double bottom = 0;
    for (const NodeSnapshot& node : snapshot.nodes) {
        int index = 0;
        double top = kTop + kHeaderHeight;
        for (std::size_t i = 0; i < extras.ghosts.size(); ++i) {
            if (extras.ghosts[i] != node.id) continue;
            layout.ghosts[i] = QRectF(x + kPad, top, grid.columnWidth - 2 * kPad,
                                      layout.rows ? space::kRowHeight : kGhostHeight);
            top = layout.ghosts[i].bottom() + grid.pad;
        }
        bottom = std::max(bottom, frames ? frames->place(node.id, {x + kPad, top}, &layout) : top);
        double y = top;
        for (const ShardSnapshot* shard : cards[node.id]) {
            const int across = index % grid.cardsAcross;
            y = top + static_cast<double>(index / grid.cardsAcross) * (grid.cardHeight + grid.pad);
            layout.cards[shard->id] =
                QRectF(x + kPad + static_cast<double>(across) * (grid.cardWidth + kPad), y,
                       grid.cardWidth, grid.cardHeight);
            ++index;
        }
        if (index > 0) bottom = std::max(bottom, y + grid.cardHeight);
        layout.columns[node.id] = QRectF(x, kTop, grid.columnWidth, 0);
        x += grid.columnWidth + kGap;
    }
    const double height = std::max(bottom + kPad + kBottom, available.height());
    for (auto& [id, rect] : layout.columns)
        rect.setHeight(height - kTop - kBottom);
    layout.size = QSizeF(std::max(x - kGap + kMargin, available.width()), height);
    return layout;
}

}  // namespace

BoardLayout BoardLayout::of(const ClusterSnapshot& snapshot, QSizeF available,
                            const BoardChoice& choice, const std::map<ShardId, std::size_t>& ranks,
                            const BoardExtras& extras)
{
    Cards cards = cardsOf(snapshot, choice, ranks);
    BoardLayout layout = layoutOfCards(snapshot, cards, available, choice, extras, false);
    const bool mayFold = !snapshot.stages.empty() && choice.density == BoardDensity::kFit
                         && !choice.stage && choice.words.isEmpty();
    const double room = std::max(available.height(), extras.fitHeight);
    if (!mayFold || (!layout.rows && layout.size.height() <= room)) return layout;
    auto folds = foldStages(snapshot, choice, cards);
    if (folds.empty()) return layout;
    layout = layoutOfCards(snapshot, std::move(cards), available, choice, extras, true);
    layout.folds = std::move(folds);
    return layout;
}

std::size_t BoardLayout::shardCount() const
{
    std::size_t count = cards.size();
    for (const auto& [first, shards] : folds)
        count += shards.size() - 1;
    return count;
}

std::optional<ShardId> BoardLayout::cardAt(QPointF point) const
{
    for (const auto& [id, rect] : cards) {
        if (rect.contains(point)) return id;
    }
    return {};
}

std::optional<FrameKey> BoardLayout::frameAt(QPointF point) const
{
    for (const auto& [key, frame] : frames) {
        if (frame.header().contains(point)) return key;
    }
    return {};
}

std::optional<NodeId> BoardLayout::columnAt(QPointF point) const
{
    for (const auto& [id, rect] : columns) {
        if (point.x() >= rect.left() && point.x() < rect.right()) return id;
    }
    return {};
}

std::optional<NodeId> BoardLayout::headerAt(QPointF point) const
{
    const auto node = columnAt(point);
    if (!node) return {};
    const QRectF& rect = columns.at(*node);
    const bool inside = point.y() >= rect.top() && point.y() < rect.top() + kHeaderHeight;
    return inside ? node : std::nullopt;
}

ShardId BoardLayout::neighbour(ShardId from, int dx, int dy) const
{
    const auto own = cards.find(from);
    if (own == cards.end()) return cards.empty() ? from : cards.begin()->first;
    const QPointF centre = own->second.center();
    ShardId best = from;
    double bestCost = 0;
    for (const auto& [id, rect] : cards) {
        const QPointF way = rect.center() - centre;
        const double along = way.x() * dx + way.y() * dy;
        if (along <= 1) continue;
        const double aside = std::fabs(dx != 0 ? way.y() : way.x());
        // Up and down keep to the column; sideways takes the nearest height.
        const double cost = along + aside * (dx != 0 ? 2 : 8);
        if (best == from || cost < bestCost) {
            best = id;
            bestCost = cost;
        }
    }
    return best;
}

}  // namespace foreshard::ui
