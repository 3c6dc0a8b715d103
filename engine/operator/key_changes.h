#pragma once
// The bookkeeping around a change of a key's state: undo, the next pack, timers and figures.
// Private to KeyedState.
#include "engine/operator/keyed_state.h"

namespace foreshard {

class KeyedState::Changes {
public:
    explicit Changes(KeyedState& all) : all_(all) {}

    // The entry is about to change. `added`: it was created for this change.
    void touch(Entry& entry, bool added);
    void remember(Entry& entry, bool added);  // for takeBack()
    void markChanged(Entry& entry);           // for the next pack
    // Called before and after a change of the entry's state. The first returns the key's timer.
    std::int64_t beginChange(const Entry& entry);
    void endChange(Entry& entry, std::int64_t wakeBefore, std::optional<std::uint64_t> hash);

    // Calls `change` with the entry's state, then updates timers and figures, also when it throws.
    template <class Change>
    void changeState(Entry& entry, Change&& change)
    {
        struct Keep {
            Changes& changes;
            Entry& entry;
            std::int64_t before;
            ~Keep() noexcept(false) { changes.endChange(entry, before, std::nullopt); }
        } const keep{*this, entry, beginChange(entry)};
        change(KeyState(entry.fixed(), entry.rest));
    }

private:
    KeyedState& all_;
};

}  // namespace foreshard
