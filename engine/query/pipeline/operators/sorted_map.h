#pragma once
// SortedMap is an ordered map from bytes to bytes within one key's state: a B+ tree whose nodes are
// entries. A small map is a single entry, and an empty one has none. See FORMAT.md.
#include "engine/query/state/entry_store.h"

#include <functional>
#include <optional>

namespace foreshard::sql {

class SortedMap {
public:
    // Returns whether the scan continues. It must not change the map.
    using Visit = std::function<bool(BytesView key, BytesView value)>;

    struct Item {
        BytesView key;
        BytesView value;
    };

    // The map uses the tag of `rootKey` and the next one. `rootKey` must outlive the map, so it
    // may not point into the root entry.
    SortedMap(EntryStore& state, BytesView rootKey, std::uint64_t hash)
        : state_(state), rootKey_(rootKey), hash_(hash), root_(state.find(rootKey, hash))
    {
    }

    // For its timer, which is lost when the map becomes empty. Null: the map is empty.
    KeyEntry* root() const { return root_; }
    // A number that grows with each call, until the map becomes empty. put() must follow.
    std::uint64_t nextNumber();

    // Views that the map returns are valid until it changes, and may not be passed to a change.
    std::optional<BytesView> find(BytesView key) const;
    std::optional<Item> first() const;
    void put(BytesView key, BytesView value);
    void erase(BytesView key);
    void clear();
    // Ascending, from the first key that is not below `from`.
    void scan(BytesView from, const Visit& visit) const;
    // Descending, from the last key below `before`, or from the last of all.
    void scanBack(std::optional<BytesView> before, const Visit& visit) const;

private:
    unsigned height() const;
    KeyEntry& child(BytesView id) const;
    Bytes addNode(Bytes items);
    // Returns the parent's item for the new sibling, if the node was split.
    Bytes putBelow(KeyEntry& node, unsigned level, BytesView key, BytesView value);
    // True: the node became empty and was erased.
    bool eraseBelow(KeyEntry& node, unsigned level, BytesView key);
    void clearBelow(KeyEntry& node, unsigned level);
    bool scanBelow(const KeyEntry& node, unsigned level, BytesView from, const Visit& visit) const;
    bool scanBackBelow(const KeyEntry& node, unsigned level, std::optional<BytesView> before,
                       const Visit& visit) const;

    EntryStore& state_;
    BytesView rootKey_;
    std::uint64_t hash_;
    KeyEntry* root_;
};

}  // namespace foreshard::sql
