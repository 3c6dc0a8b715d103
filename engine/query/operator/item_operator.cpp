#include "engine/query/operator/item_operator.h"

#include <algorithm>
#include <utility>

namespace foreshard {

ItemOperator::ItemOperator(OperatorPlan plan, const ItemLayout& layout)
    : plan_(std::move(plan)), layout_(layout)
{
    while (initial_.size() < layout_.ownBytes)
        appendNumber(initial_, kNever);
    initial_.resize(layout_.fixedBytes());
}

std::uint64_t ItemOperator::openIn(const KeyStateView& state) const
{
    std::uint64_t items = 0;
    for (std::size_t list = 0; list < layout_.lists; ++list)
        items += ItemsView(layout_, state, list).size();
    return items;
}

bool ItemOperator::clearIfSpent(const KeyState& state) const
{
    if (!isSpent(state.view())) return false;
    std::copy(initial_.begin(), initial_.end(), state.fixed());
    if (!state.rest().empty()) state.resizeRest(0);
    return true;
}

Status ItemOperator::check(const KeyStateView& state) const
{
    bool sound = layout_.fits(state);
    for (std::size_t list = 0; sound && list < layout_.lists; ++list) {
        const ItemsView items(layout_, state, list);
        for (std::size_t i = 0; sound && i < items.size(); ++i)
            sound = isItem(items, list, i);
    }
    if (sound) return {};
    return Error{Errc::kCorrupt, "serialized state has an impossible entry"};
}

}  // namespace foreshard
