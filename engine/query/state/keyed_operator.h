#pragma once
// KeyedOperator is what a stream is put through. The engine owns the state, one for each key, and
// does everything around it: it takes back what a failed frame has changed, finds what a checkpoint
// must hold, packs, restores, splits and merges. An operator only says what a record does to the
// state of its key. It must be a function of what it is given (state, record, time): then a shard
// that is restored and replayed has the same state, byte for byte, and puts out the same rows.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/cell.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

// What an operator knows of a key: a part of fixed size, and as many bytes more as it likes.
struct KeyStateView {
    const char* fixed = nullptr;  // operator.initial().size() bytes, aligned for a double
    BytesView rest;
};

// The same to write. Only valid during the call it is given to.
class KeyState {
public:
    KeyState(char* fixed, std::unique_ptr<Bytes>& rest) : fixed_(fixed), rest_(rest) {}

    // Whose rest is a section (sections.h) of that of `all`; its length stands at `lengthAt`.
    KeyState(char* fixed, const KeyState& all, std::size_t lengthAt)
        : fixed_(fixed), rest_(all.rest_), begin_(lengthAt + sizeof(std::uint32_t))
    {
    }

    char* fixed() const { return fixed_; }
    BytesView rest() const
    {
        if (begin_ == 0) return rest_ == nullptr ? BytesView{} : BytesView(*rest_);
        return {rest_->data() + begin_, loadNumber<std::uint32_t>(length())};
    }
    // REQUIRES: it is no section.
    Bytes& restToWrite() const
    {
        if (rest_ == nullptr) rest_ = std::make_unique<Bytes>();
        return *rest_;
    }
    // Cuts its end off, or adds zeros. Gives where it begins now.
    char* resizeRest(std::size_t size) const
    {
        // Room for an item or two, so that a new key's first records do not move its bytes.
        constexpr std::size_t kFirstCapacity = 95;
        const std::size_t had = rest().size();
        const std::size_t kept = std::min(had, size);
        Bytes& all = restToWrite();
        if (all.empty() && size > all.capacity()) all.reserve(std::max(size, kFirstCapacity));
        if (begin_ == 0)
            all.resize(size);
        else
            all.replace(begin_ + kept, had - kept, size - kept, '\0');
        if (all.capacity() > kFirstCapacity && all.size() < all.capacity() / 4) all.shrink_to_fit();
        if (begin_ > 0) storeNumber(length(), static_cast<std::uint32_t>(size));
        return all.data() + begin_;
    }
    KeyStateView view() const { return {fixed_, rest()}; }

private:
    char* length() const { return rest_->data() + begin_ - sizeof(std::uint32_t); }

    char* fixed_;
    std::unique_ptr<Bytes>& rest_;  // null while there are no such bytes
    std::size_t begin_ = 0;
};

struct KeyedFrame;

class KeyedOperator {
public:
    static constexpr std::int64_t kNever = kNeverMs;

    virtual ~KeyedOperator() = default;

    // The names of the cells that result() and apply() put out.
    virtual const std::vector<std::string>& columns() const = 0;
    // The fixed part of a key that has had no record. Its size is a multiple of 8, not 0.
    virtual BytesView initial() const = 0;

    // One record of the key. `out` is null when nobody takes rows. An exception counts as a failure
    // on this record; nothing of its frame is then applied. Never called for an EntryStore's state.
    virtual void apply(const KeyState&, const RecordView&, Emitter* /*out*/) const
    {
        FS_CHECK(false);
    }

    // All data records of a frame, with the same effect as catchUp() and apply() for each. Only for
    // operators that cannot fail on a record; asked only where takesFrames().
    virtual bool takesFrames() const { return false; }
    virtual void applyFrame(KeyedFrame&, Emitter*) const { FS_CHECK(false); }
    // The stream time at which the key wants onTime(), as its state says.
    virtual std::int64_t wakeAt(const KeyStateView&) const { return kNever; }
    // Called with wakeAt() once the stream time has come there: soon, and in any case before the
    // key's next record. So nothing depends on how the stream was cut into frames. It is called
    // again until wakeAt() has moved on, and must not fail.
    virtual void onTime(const KeyState&, std::int64_t, Emitter*) const {}
    // The state is that of a key without any record again: the engine forgets the key.
    virtual bool isSpent(const KeyStateView&) const { return false; }

    // As if the records of `other` had been applied, too: a key may have been in several shards.
    // Only asked where Job::mergesKeys().
    virtual void merge(const KeyState&, const KeyStateView&) const { FS_CHECK(false); }
    // The current result of the key. Texts live as long as the state is not changed.
    virtual void result(const KeyStateView&, std::vector<Cell>& row) const { row.clear(); }
    // The same for an operator that may have any number of rows of a key, without the final ones.
    virtual void results(const KeyStateView& state, Emitter& out) const
    {
        std::vector<Cell> row;
        result(state, row);
        if (!row.empty()) out.put({}, row);
    }
    // See OperatorFigures::open.
    virtual std::uint64_t openIn(const KeyStateView&) const { return 1; }

    // Of an OperatorSet: how many operators it has. It always gets an Emitter, and measure() adds
    // `open` and `bytes` of a key to the figures of each, or takes them off.
    virtual std::size_t members() const { return 0; }
    virtual void measure(const KeyStateView&, bool, std::span<OperatorFigures>) const {}
    // The only member, where that goes by event time: its state, timer and count are the set's.
    virtual const KeyedOperator* soleTimedMember() const { return nullptr; }

    // The operator never uses a KeyState, so a short variable part may lie in its entry.
    virtual bool allowsInlineBytes() const { return false; }

    // kCorrupt when no records lead to such a state: asked for everything that is restored.
    virtual Status check(const KeyStateView& state) const = 0;
};

// Calls onTime() for all that the key has waited for up to `streamTimeMs`.
inline void catchUp(const KeyedOperator& keyed, const KeyState& state, std::int64_t streamTimeMs,
                    Emitter* out)
{
    for (std::int64_t ms = 0; (ms = keyed.wakeAt(state.view())) <= streamTimeMs;)
        keyed.onTime(state, ms, out);
}

}  // namespace foreshard
