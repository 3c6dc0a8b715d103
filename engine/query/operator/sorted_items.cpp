#include "engine/query/operator/sorted_items.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>

namespace foreshard {
namespace {

void placeBytes(char* item, std::size_t at, std::size_t length)
{
    storeNumber(item + 8, static_cast<std::uint32_t>(length == 0 ? 0 : at));
    storeNumber(item + 12, static_cast<std::uint32_t>(length));
}

}  // namespace

bool ItemLayout::fits(const KeyStateView& state) const
{
    for (std::size_t list = 0; list < lists; ++list) {
        const ItemsView items(*this, state, list);
        const std::size_t room = items.word(ItemsView::kRoom);
        if (items.size() > room || items.word(ItemsView::kAt) + room * stride() > state.rest.size())
            return false;
        for (std::size_t i = 0; i < items.size(); ++i) {
            const std::size_t at = loadNumber<std::uint32_t>(items.item(i) + 8);
            if (at + loadNumber<std::uint32_t>(items.item(i) + 12) > state.rest.size())
                return false;
            if (i > 0 && items.order(i - 1) > items.order(i)) return false;
        }
    }
    return true;
}

std::size_t ItemsView::from(std::int64_t wanted) const
{
    std::size_t low = 0;
    std::size_t high = size();
    // Most records belong to the newest item, or behind it.
    if (high > 1 && order(high - 2) < wanted) low = high - 1;
    while (low < high) {
        const std::size_t middle = (low + high) / 2;
        if (order(middle) < wanted)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void SortedItems::set(Word which, std::size_t value)
{
    storeNumber(const_cast<char*>(head_) + 4 * which, static_cast<std::uint32_t>(value));
}

void SortedItems::insert(std::size_t i, std::int64_t order)
{
    const std::size_t count = size();
    const std::size_t used = count * stride_;
    const std::size_t unused = word(kUnused);
    if (count == word(kRoom)) {
        const std::size_t from = word(kAt);
        const std::size_t to = from + used == rest_.size() ? from : rest_.size();
        set(kAt, to);
        set(kRoom, count + 1 + count / 2);
        char* const rest = state_.resizeRest(to + word(kRoom) * stride_);
        rest_ = state_.rest();
        if (to != from) {
            std::memcpy(rest + to, rest + from, used);
            set(kUnused, word(kUnused) + used);
        }
    }
    char* const at = const_cast<char*>(item(i));
    std::memmove(at + stride_, at, used - i * stride_);
    std::memset(at, 0, stride_);
    storeNumber(at, order);
    set(kCount, count + 1);
    if (word(kUnused) != unused) closeGaps();
}

void SortedItems::setBytes(std::size_t i, BytesView now)
{
    const BytesView before = bytes(i);
    if (now.size() == before.size()) {
        std::copy(now.begin(), now.end(), const_cast<char*>(before.data()));
        return;
    }
    set(kUnused, word(kUnused) + before.size());
    placeBytes(const_cast<char*>(item(i)), rest_.size(), now.size());
    std::copy(now.begin(), now.end(), state_.resizeRest(rest_.size() + now.size()) + rest_.size());
    rest_ = state_.rest();
    if (!before.empty()) closeGaps();
}

void SortedItems::erase(std::size_t first, std::size_t count)
{
    if (count == 0) return;
    std::size_t unused = word(kUnused);
    for (std::size_t i = first; i < first + count; ++i)
        unused += bytes(i).size();
    if (first == 0) {
        unused += count * stride_;
        set(kAt, word(kAt) + count * stride_);
        set(kRoom, word(kRoom) - count);
    } else {
        std::memmove(const_cast<char*>(item(first)), item(first + count),
                     (size() - first - count) * stride_);
    }
    set(kCount, size() - count);
    set(kUnused, unused);
    closeGaps();
}

void SortedItems::closeGaps()
{
    rest_ = state_.rest();
    std::size_t unused = 0;
    std::size_t count = 0;
    char* const heads = state_.fixed() + layout_.ownBytes;
    for (std::size_t list = 0; list < layout_.lists; ++list) {
        unused += loadNumber<std::uint32_t>(heads + 16 * list + 4 * kUnused);
        count += loadNumber<std::uint32_t>(heads + 16 * list + 4 * kCount);
    }
    if (3 * unused <= rest_.size()) return;
    if (count == 0) {
        std::memset(heads, 0, 16 * layout_.lists);
        rest_ = {state_.resizeRest(0), 0};
        return;
    }
    // Most states are short enough to need no allocation.
    std::array<char, 1024> few;
    std::size_t bytes = 0;
    for (std::size_t list = 0; list < layout_.lists; ++list) {
        const SortedItems items(layout_, state_, list);
        bytes += items.tightRoom() * stride_;
        for (std::size_t i = 0; i < items.size(); ++i)
            bytes += items.bytes(i).size();
    }
    const auto many = bytes > few.size() ? std::make_unique_for_overwrite<char[]>(bytes) : nullptr;
    char* const tight = many ? many.get() : few.data();
    char* to = tight;
    for (std::size_t list = 0; list < layout_.lists; ++list) {
        SortedItems items(layout_, state_, list);
        char* const at = to;
        const std::size_t room = items.tightRoom();
        to = std::copy_n(items.item(0), room * stride_, to);
        for (std::size_t i = 0; i < items.size(); ++i) {
            const BytesView own = items.bytes(i);
            placeBytes(at + i * stride_, static_cast<std::size_t>(to - tight), own.size());
            to = std::copy(own.begin(), own.end(), to);
        }
        items.set(kAt, static_cast<std::size_t>(at - tight));
        items.set(kRoom, room);
        items.set(kUnused, 0);
    }
    std::copy_n(tight, bytes, state_.resizeRest(bytes));
    rest_ = state_.rest();
}

}  // namespace foreshard
