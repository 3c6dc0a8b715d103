#include "engine/query/pipeline/operators/sorted_map.h"

#include "engine/common/base/per_thread.h"
#include "engine/query/pipeline/packed_row.h"

#include <array>

namespace foreshard::sql {
namespace {

constexpr std::size_t kNodeItemsMax = 32;
constexpr std::size_t kItemHeadBytes = 2 * sizeof(std::uint32_t);
constexpr std::int64_t kNumberStep = 256;  // the root's word: number * 256 + height

struct MapItem {
    std::size_t at = 0;
    std::size_t end = 0;  // equals `at` after the last item
    BytesView key = {};
    BytesView value = {};

    explicit operator bool() const { return end != at; }
};

[[gnu::always_inline]] inline MapItem itemAt(const KeyEntry& node, std::size_t at)
{
    const BytesView items = EntryStore::bytes(node);
    if (at >= items.size()) return {at, at};
    const char* const head = items.data() + at;
    const BytesView key(head + kItemHeadBytes, loadNumber<std::uint32_t>(head));
    const BytesView value(key.data() + key.size(), loadNumber<std::uint32_t>(head + 4));
    return {at, at + kItemHeadBytes + key.size() + value.size(), key, value};
}

// In a leaf, the first item that is not below `key`; in an inner node, the child that covers it.
MapItem seekItem(const KeyEntry& node, unsigned level, BytesView key)
{
    MapItem item = itemAt(node, 0);
    while (level == 0 && item && item.key < key)
        item = itemAt(node, item.end);
    while (level > 0) {
        const MapItem next = itemAt(node, item.end);
        if (!next || key < next.key) break;
        item = next;
    }
    return item;
}

// Replaces the bytes from item.at to item.end.
void writeItem(Bytes& items, const MapItem& item)
{
    items.replace(item.at, item.end - item.at, kItemHeadBytes + item.key.size() + item.value.size(),
                  '\0');
    char* to = items.data() + item.at;
    storeNumber(to, static_cast<std::uint32_t>(item.key.size()));
    storeNumber(to + 4, static_cast<std::uint32_t>(item.value.size()));
    to += kItemHeadBytes;
    item.value.copy(to + item.key.copy(to, BytesView::npos), BytesView::npos);
}

// The first item of the upper half, if the node is too large.
MapItem splitPoint(const KeyEntry& node)
{
    if (EntryStore::bytes(node).size() <= kNodeItemsMax * kItemHeadBytes) return {};
    std::size_t count = 0;
    std::size_t middle = 0;
    for (MapItem item = itemAt(node, 0); item; item = itemAt(node, item.end))
        if (count++ == kNodeItemsMax / 2) middle = item.at;
    return count > kNodeItemsMax ? itemAt(node, middle) : MapItem{};
}

// Valid until this thread asks again.
BytesView nodeKey(BytesView rootKey, BytesView id)
{
    auto& key = perThread<Bytes, struct SortedNodeKey>();
    ++key.assign(rootKey).append(id)[kSlotPrefixBytes];
    return key;
}

}  // namespace

unsigned SortedMap::height() const
{
    return static_cast<unsigned>(EntryStore::word(*root_) % kNumberStep);
}

KeyEntry& SortedMap::child(BytesView id) const
{
    const BytesView key = nodeKey(rootKey_, id);
    KeyEntry* const node = state_.find(key, keyHash(key));
    FS_CHECK(node != nullptr);
    return *node;
}

std::uint64_t SortedMap::nextNumber()
{
    if (root_ == nullptr) root_ = &state_.open(rootKey_, hash_);
    state_.open(*root_);
    EntryStore::setWord(*root_, EntryStore::word(*root_) + kNumberStep);
    return static_cast<std::uint64_t>(EntryStore::word(*root_) / kNumberStep);
}

Bytes SortedMap::addNode(Bytes items)
{
    Bytes id;
    appendNumber(id, nextNumber());
    const BytesView key = nodeKey(rootKey_, id);
    EntryStore::bytesToWrite(state_.open(key, keyHash(key))) = std::move(items);
    return id;
}

std::optional<BytesView> SortedMap::find(BytesView key) const
{
    if (root_ == nullptr) return std::nullopt;
    const KeyEntry* node = root_;
    for (unsigned level = height(); level > 0; --level)
        node = &child(seekItem(*node, level, key).value);
    const MapItem item = seekItem(*node, 0, key);
    return item && item.key == key ? std::optional(item.value) : std::nullopt;
}

std::optional<SortedMap::Item> SortedMap::first() const
{
    if (root_ == nullptr) return std::nullopt;
    const KeyEntry* node = root_;
    for (unsigned level = height(); level > 0; --level)
        node = &child(itemAt(*node, 0).value);
    const MapItem item = itemAt(*node, 0);
    return item ? std::optional(Item{item.key, item.value}) : std::nullopt;
}

void SortedMap::put(BytesView key, BytesView value)
{
    if (root_ == nullptr) root_ = &state_.open(rootKey_, hash_);
    Bytes upper = putBelow(*root_, height(), key, value);
    if (upper.empty()) return;
    Bytes& items = EntryStore::bytesToWrite(*root_);
    const Bytes lower = addNode(std::exchange(items, std::move(upper)));
    writeItem(items, {.value = lower});
    EntryStore::setWord(*root_, EntryStore::word(*root_) + 1);
}

Bytes SortedMap::putBelow(KeyEntry& node, unsigned level, BytesView key, BytesView value)
{
    const MapItem item = seekItem(node, level, key);
    Bytes sibling;
    if (level > 0) {
        sibling = putBelow(child(item.value), level - 1, key, value);
        if (sibling.empty()) return {};
    }
    state_.open(node);
    Bytes& items = EntryStore::bytesToWrite(node);
    if (level > 0)
        items.insert(item.end, sibling);
    else
        writeItem(items, {item.at, item.key == key ? item.end : item.at, key, value});

    const MapItem middle = splitPoint(node);
    if (!middle) return {};
    const Bytes id = addNode(items.substr(middle.at));
    writeItem(sibling, {0, sibling.size(), middle.key, id});
    items.resize(middle.at);
    return sibling;
}

void SortedMap::erase(BytesView key)
{
    if (root_ != nullptr && eraseBelow(*root_, height(), key)) root_ = nullptr;
}

bool SortedMap::eraseBelow(KeyEntry& node, unsigned level, BytesView key)
{
    const MapItem item = seekItem(node, level, key);
    if (level > 0 ? !eraseBelow(child(item.value), level - 1, key) : item.key != key) return false;
    state_.open(node);
    if (!EntryStore::bytesToWrite(node).erase(item.at, item.end - item.at).empty()) return false;
    state_.erase(node);
    return true;
}

void SortedMap::clear()
{
    if (root_ != nullptr) clearBelow(*root_, height());
    root_ = nullptr;
}

void SortedMap::clearBelow(KeyEntry& node, unsigned level)
{
    for (MapItem item = itemAt(node, 0); level > 0 && item; item = itemAt(node, item.end))
        clearBelow(child(item.value), level - 1);
    state_.open(node);
    state_.erase(node);
}

void SortedMap::scan(BytesView from, const Visit& visit) const
{
    if (root_ != nullptr) scanBelow(*root_, height(), from, visit);
}

bool SortedMap::scanBelow(const KeyEntry& node, unsigned level, BytesView from,
                          const Visit& visit) const
{
    for (MapItem item = seekItem(node, level, from); item; item = itemAt(node, item.end))
        if (level == 0 ? !visit(item.key, item.value)
                       : !scanBelow(child(item.value), level - 1, from, visit))
            return false;
    return true;
}

void SortedMap::scanBack(std::optional<BytesView> before, const Visit& visit) const
{
    if (root_ != nullptr) scanBackBelow(*root_, height(), before, visit);
}

bool SortedMap::scanBackBelow(const KeyEntry& node, unsigned level, std::optional<BytesView> before,
                              const Visit& visit) const
{
    std::array<std::size_t, kNodeItemsMax> places{};
    std::size_t count = 0;
    for (MapItem item = itemAt(node, 0); item; item = itemAt(node, item.end)) {
        // An inner node's first child also has the keys below its own.
        if (before && item.key >= *before && (level == 0 || count > 0)) break;
        places.at(count++) = item.at;
    }
    while (count > 0) {
        const MapItem item = itemAt(node, places[--count]);
        if (level == 0 ? !visit(item.key, item.value)
                       : !scanBackBelow(child(item.value), level - 1, before, visit))
            return false;
    }
    return true;
}

}  // namespace foreshard::sql
