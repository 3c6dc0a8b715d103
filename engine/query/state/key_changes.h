#pragma once
// The bookkeeping around a change of a key's state: undo, the next pack, timers and figures.
// Private to KeyedState.
#include "engine/query/state/keyed_state.h"

#include <array>

namespace foreshard {

inline void appendPackedKey(Bytes& out, BytesView key, BytesView fixed, BytesView rest)
{
    // Most entries are short, and one append is much faster than four.
    constexpr std::size_t kLengthBytes = 2 * sizeof(std::uint32_t);
    std::array<char, 256> whole;  // NOLINT(cppcoreguidelines-pro-type-member-init)
    storeNumber(whole.data(), static_cast<std::uint32_t>(key.size()));
    storeNumber(whole.data() + sizeof(std::uint32_t), static_cast<std::uint32_t>(rest.size()));
    const std::size_t bytes = kLengthBytes + key.size() + fixed.size() + rest.size();
    if (bytes > whole.size()) {
        out.append(whole.data(), kLengthBytes).append(key).append(fixed).append(rest);
        return;
    }
    copyShort(copyShort(copyShort(whole.data() + kLengthBytes, key), fixed), rest);
    out.append(whole.data(), bytes);
}

class KeyedState::Changes {
public:
    explicit Changes(KeyedState& all) : all_(all) {}

    // The entry is about to change. `added`: it was created for this change.
    void touch(Entry& entry, bool added);
    void remember(Entry& entry, bool added);  // for takeBack()
    void markChanged(Entry& entry);           // for the next pack
    void markDirty(Entry& entry)
    {
        if (entry.changedIn != all_.packNumber_) markChanged(entry);
    }
    // Loads the key if it is spilled. Null: it does not exist.
    Entry* find(BytesView key, std::uint64_t hash);
    void assign(Entry& entry, const KeyStateView& value, std::uint64_t hash);
    // One key of KeyedState::unite().
    void unite(BytesView key, std::uint64_t hash, const KeyStateView& theirs,
               const KeyFilter& merged);
    // The entry is about to get a state from a checkpoint or from another shard.
    void markLoaded(Entry& entry);
    bool packSome(std::size_t bytes);  // see packMore()
    // Called before and after a change of the entry's state. The first returns the key's timer.
    std::int64_t beginChange(const Entry& entry)
    {
        const KeyStateView state = entry.state();
        all_.keyBytes_ -= state.rest.size();
        measure(state, false);
        return timed().wakeAt(state);
    }
    void endChange(Entry& entry, std::int64_t wakeBefore, std::optional<std::uint64_t> hash)
    {
        const KeyStateView state = entry.state();
        all_.keyBytes_ += state.rest.size();
        measure(state, true);
        const std::int64_t wake = timed().wakeAt(state);
        if (wake != wakeBefore && wake != kNeverMs)
            all_.timers_.add(entry, wake, hash ? *hash : keyHash(entry.key()));
    }
    // Adds the key to the figures, or takes it off.
    void measure(const KeyStateView& state, bool adds)
    {
        if (all_.open_.empty()) return;
        if (all_.sole_ == nullptr) return all_.operator_.measure(state, adds, all_.open_);
        const std::uint64_t open = all_.sole_->openIn(state);
        const std::uint64_t bytes = all_.fixedBytes_ + state.rest.size();
        all_.open_.front().open += adds ? open : -open;
        all_.open_.front().bytes += adds ? bytes : -bytes;
    }
    // The changes so far cannot be taken back any more.
    void settle();
    void forgetIfSpent(Entry& entry);

    // Calls `change` with the entry's state, then updates timers and figures, also when it throws.
    template <class Change>
    void changeState(Entry& entry, Change&& change, std::optional<std::uint64_t> hash = {})
    {
        struct Keep {
            Changes& changes;
            Entry& entry;
            std::int64_t before = 0;
            const std::optional<std::uint64_t>& hash;
            ~Keep() noexcept(false) { changes.endChange(entry, before, hash); }
        } const keep{*this, entry, beginChange(entry), hash};
        change(KeyState(entry.fixed(), entry.rest));
    }

private:
    const KeyedOperator& timed() const { return all_.sole_ ? *all_.sole_ : all_.operator_; }

    KeyedState& all_;
};

}  // namespace foreshard
