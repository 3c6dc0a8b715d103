// The part of KeyedState that applies whole frames: it looks up all keys first, so that their
// memory arrives together, and does the bookkeeping once for each key instead of each record.
#include "engine/common/model/rows/key_hashes.h"
#include "engine/query/state/key_changes.h"
#include "engine/query/state/key_emitter.h"
#include "engine/query/state/keyed_frame.h"
#include "engine/query/state/keyed_state.h"

#include <stdexcept>

namespace foreshard {

class KeyedState::WholeFrame {
public:
    explicit WholeFrame(KeyedState& all) : all_(all), changes_(all) {}
    bool apply(const RecordColumns& records, FrameScratch& scratch, RowTaker* rows);

private:
    void findEntries(const RecordColumns& records, FrameScratch& scratch);

    KeyedState& all_;
    Changes changes_;
};

void KeyedState::WholeFrame::findEntries(const RecordColumns& records, FrameScratch& scratch)
{
    scratch.rows.resize(records.size());
    std::uint32_t* const rows = scratch.rows.data();
    std::size_t count = 0;
    records.kinds.withReader(records.size(), [&, end = records.size()](auto kindOf) {
        for (std::uint32_t row = 0; row < end; ++row) {
            rows[count] = row;
            count += kindOf(row) == RecordKind::kData ? 1U : 0U;
        }
    });
    scratch.rows.resize(count);
    scratch.entries.resize(count);
    if (count == 0) return;
    hashKeys(records.keys, records.size(), scratch.hashes);
    const std::uint64_t* const hashes = scratch.hashes.data();
    KeyEntry** const entries = scratch.entries.data();
    const KeyTable& table = all_.table_;

    // A key's place is fetched 2 * kAhead rows before it is needed, and its entry kAhead rows.
    constexpr std::size_t kAhead = 12;
    for (std::size_t i = 0; i < std::min(count, 2 * kAhead); ++i)
        table.fetchPlace(hashes[rows[i]]);
    for (std::size_t i = 0; i < std::min(count, kAhead); ++i)
        entries[i] = table.fetchEntry(hashes[rows[i]]);
    const bool spilled = all_.spilled_;
    const bool undoes = !all_.open_.empty();
    for (std::size_t i = 0; i < count; ++i) {
        if (i + 2 * kAhead < count) table.fetchPlace(hashes[rows[i + 2 * kAhead]]);
        if (i + kAhead < count) entries[i + kAhead] = table.fetchEntry(hashes[rows[i + kAhead]]);
        const BytesView key = records.keys[rows[i]];
        KeyEntry*& entry = entries[i];
        bool added = false;
        if (entry == nullptr || !entry->hasKey(key)) {
            const std::uint64_t hash = hashes[rows[i]];
            entry = changes_.find(key, hash);
            added = entry == nullptr;
            if (added) entry = &all_.add(key, hash);
        } else if (spilled) {
            entry->reused = 1;
        }
        if (!undoes) {
            if (entry->changedIn != all_.packNumber_) changes_.markChanged(*entry);
        } else if (!entry->touched) {
            entry->touched = 1;
            __builtin_prefetch(entry->rest.get());
            scratch.touched.push_back({entry, hashes[rows[i]], added});
        }
    }
}

bool KeyedState::WholeFrame::apply(const RecordColumns& records, FrameScratch& scratch,
                                   RowTaker* rows)
{
    FS_CHECK(all_.undo_.entries.empty());
    scratch.touched.clear();
    findEntries(records, scratch);
    KeyedFrame frame{records, scratch.rows, scratch.entries};
    KeyEmitter out(all_, rows, frame);
    if (all_.open_.empty()) {
        all_.operator_.applyFrame(frame, out.orNull());
        all_.keyBytes_ += static_cast<std::size_t>(frame.grownBytes);
        return true;
    }

    constexpr std::size_t kKeysAhead = 6;
    for (std::size_t i = 0; i < scratch.touched.size(); ++i) {
        if (i + kKeysAhead < scratch.touched.size())
            scratch.touched[i + kKeysAhead].entry->prefetchRest();
        FrameScratch::Touched& one = scratch.touched[i];
        changes_.remember(*one.entry, one.added);
        one.wakeMs = changes_.beginChange(*one.entry);
    }
    bool fits = true;
    try {
        all_.operator_.applyFrame(frame, out.orNull());
    } catch (const std::length_error&) {
        fits = false;
    }
    for (const FrameScratch::Touched& one : scratch.touched) {
        changes_.endChange(*one.entry, one.wakeMs, one.hash);
        // A key near the limit may have passed it within the frame.
        fits = fits && one.entry->state().rest.size() <= kKeyBytesMax / 2;
    }
    if (!fits) all_.takeBack();
    return fits;
}

bool KeyedState::applyFrame(const RecordColumns& records, FrameScratch& scratch, RowTaker* rows)
{
    return WholeFrame(*this).apply(records, scratch, rows);
}

}  // namespace foreshard
