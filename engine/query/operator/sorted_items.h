#pragma once
// A key's state as lists of items sorted by a number, usually a time: open windows, records that
// wait for a partner. An item has a body of fixed size and bytes of any length. All of it lies in
// the key's own bytes, so the engine copies and packs it like any state, and yet adding at the end,
// taking from the front and finding cost no more in a long list than in a vector: what grows moves
// to the end of the bytes, and the gaps are closed once they are a third. Bytes:
// engine/dataflow/node/FORMAT.md. Pure.
#include "engine/query/state/keyed_operator.h"
#include "engine/common/wire/little_endian.h"

#include <cstddef>
#include <cstdint>

namespace foreshard {

struct ItemLayout {
    std::size_t ownBytes =
        0;  // of the fixed part, in front of what the lists need; a multiple of 8
    std::size_t lists = 1;
    std::size_t bodyBytes = 0;

    std::size_t fixedBytes() const { return ownBytes + lists * 16; }
    std::size_t stride() const { return 16 + bodyBytes; }
    // Whether all items of a restored state lie within its bytes, and are sorted.
    bool fits(const KeyStateView& state) const;
};

// One list, to read. Valid as long as the state is not changed by anybody else.
class ItemsView {
public:
    ItemsView(const ItemLayout& layout, const KeyStateView& state, std::size_t list = 0)
        : stride_(layout.stride()),
          head_(state.fixed + layout.ownBytes + list * 16),
          rest_(state.rest)
    {
    }

    std::size_t size() const { return word(kCount); }
    std::int64_t order(std::size_t i) const { return loadNumber<std::int64_t>(item(i)); }
    const char* body(std::size_t i) const { return item(i) + 16; }
    BytesView bytes(std::size_t i) const
    {
        return {rest_.data() + loadNumber<std::uint32_t>(item(i) + 8),
                loadNumber<std::uint32_t>(item(i) + 12)};
    }
    // The first item whose order is not below this one; size() when there is none.
    std::size_t from(std::int64_t order) const;

protected:
    friend struct ItemLayout;
    enum Word : std::size_t {
        kAt,
        kCount,
        kRoom,
        kUnused
    };

    std::size_t word(Word which) const { return loadNumber<std::uint32_t>(head_ + 4 * which); }
    const char* item(std::size_t i) const { return rest_.data() + word(kAt) + i * stride_; }

    std::size_t stride_;
    const char* head_;
    BytesView rest_;
};

// The same to write. Every change may move the items of all lists.
class SortedItems : public ItemsView {
public:
    // Borrows both.
    SortedItems(const ItemLayout& layout, const KeyState& state, std::size_t list = 0)
        : ItemsView(layout, state.view(), list), layout_(layout), state_(state)
    {
    }

    char* bodyToWrite(std::size_t i) { return const_cast<char*>(body(i)); }
    // REQUIRES, of both: the list stays sorted. A new item has a body of zeros, and no bytes.
    void setOrder(std::size_t i, std::int64_t order)
    {
        storeNumber(const_cast<char*>(item(i)), order);
    }
    void insert(std::size_t i, std::int64_t order);
    // REQUIRES: `bytes` lie outside of the state.
    void setBytes(std::size_t i, BytesView bytes);
    void erase(std::size_t first, std::size_t count);

private:
    void set(Word which, std::size_t value);
    std::size_t tightRoom() const { return std::min(word(kRoom), size() + size() / 2); }
    void closeGaps();

    const ItemLayout& layout_;
    const KeyState& state_;
};

}  // namespace foreshard
