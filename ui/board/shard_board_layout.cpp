// Where the board's cards are, and how they get there.
#include "ui/board/shard_board.h"

#include <QStyle>

#include <algorithm>
#include <utility>

namespace foreshard::ui {

BoardLayout ShardBoard::fittingLayout(const ClusterSnapshot& snapshot) const
{
    // Uses the largest viewport, not the present one: otherwise one scroll bar would take room and
    // so bring the other one.
    QSizeF room(maximumViewportSize());
    BoardLayout fit = BoardLayout::of(snapshot, room, choice_, ranks_);
    const int bar = style()->pixelMetric(QStyle::PM_ScrollBarExtent, nullptr, this);
    const bool wide = fit.size.width() > room.width();
    const bool tall = fit.size.height() > room.height();
    if (!wide && !tall) return fit;
    room -= QSizeF(tall ? bar : 0, wide ? bar : 0);
    return BoardLayout::of(snapshot, room, choice_, ranks_);
}

void ShardBoard::showStrip()
{
    const bool needed = layout_.size.width() > maximumViewportSize().width() + 1;
    if (needed == strip_->isHidden()) {
        strip_->setVisible(needed);
        setViewportMargins(0, 0, 0, needed ? NodeStrip::kHeight : 0);
    }
    if (!needed) return;
    strip_->show(bridge_.snapshot()->nodes);
    const QRect inside = viewport()->geometry();
    strip_->setGeometry(inside.left(), inside.bottom() + 1, inside.width(), NodeStrip::kHeight);
}

void ShardBoard::layOut(bool animated)
{
    layoutOwed_ = false;
    if (!bridge_.snapshot()) return;
    const BoardLayout before = std::exchange(layout_, fittingLayout(*bridge_.snapshot()));
    showStrip();
    const bool sameCards = before.cards == layout_.cards && before.columns == layout_.columns;
    if (sameCards && animated) return;
    scene_.setSceneRect(QRectF(QPointF(0, 0), layout_.size));
    motionFrom_.clear();
    for (const auto& [id, card] : cards_) {
        // Only cards that changed their column travel; a mere resize is at once.
        if (animated && before.cards.count(id) != 0) motionFrom_[id] = card->pos();
    }
    motion_.stop();
    const int most = style()->styleHint(QStyle::SH_Widget_Animation_Duration, nullptr, this);
    const int duration = std::min(kMotionMs, most);
    if (motionFrom_.empty() || duration <= 0) {
        place(1);
        return;
    }
    motion_.setDuration(duration);
    motion_.start();
}

void ShardBoard::place(double progress)
{
    for (const auto& [id, column] : columns_) {
        const auto found = layout_.columns.find(id);
        if (found == layout_.columns.end()) continue;
        column->setPos(found->second.topLeft());
        column->setSize(found->second.size());
    }
    for (const auto& [id, card] : cards_) {
        const auto found = layout_.cards.find(id);
        card->setVisible(found != layout_.cards.end());
        if (found == layout_.cards.end()) continue;
        card->setSize(found->second.size());
        const QPointF to = found->second.topLeft();
        const auto from = motionFrom_.find(id);
        card->setPos(from == motionFrom_.end() ? to
                                               : from->second + (to - from->second) * progress);
    }
}

}  // namespace foreshard::ui
