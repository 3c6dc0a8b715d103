#pragma once
// SpillReshard splits and merges spilled states by dividing and joining their references to files.
// An object is one split in progress. Private to KeyedState.
#include "engine/query/state/state_spill.h"

namespace foreshard {

class SpillReshard {
public:
    // See KeyedState::beginCut().
    SpillReshard(KeyedState& state, const SlotShare& ofSlot, std::size_t parts);
    // Takes a resident entry out for a part, or for kForgotten.
    void take(KeyEntry& entry, std::size_t part);
    // Counts so many of the keys that have left. True when all parts have their manifests.
    bool finishSome(std::size_t entries, std::vector<KeyedState::Part>& parts);

    // See KeyedState::unite(). REQUIRES: `into` has a StateSpill.
    static void unite(KeyedState& into, const KeyedState& other, const KeyFilter& merged);

private:
    struct Leaving {
        SortedRuns runs;
        KeyTotals totals;
        Bytes dirty = {};
    };

    // The slots in which the state certainly has nothing, and the others.
    static std::vector<SlotRanges> freeAndUsedSlots(const KeyedState& state);
    // Takes over the keys of `other` in slots that `into` does not use.
    static void adoptSlots(KeyedState& into, const KeyedState& other, const SlotRanges& slots);

    KeyedState& state_;
    StateSpill& spill_;
    std::vector<Leaving> leaving_;  // the forgotten keys last
    std::size_t counted_ = 0;
    std::optional<MergedScan> scan_;
};

}  // namespace foreshard
