// The part of KeyedState that applies whole frames: it looks up all keys first, so that their
// memory arrives together, and does the bookkeeping once for each key instead of each record.
#include "engine/model/key_hashes.h"
#include "engine/operator/key_emitter.h"
#include "engine/operator/keyed_frame.h"
#include "engine/operator/keyed_state.h"

#include <stdexcept>

namespace foreshard {

void KeyedState::findEntries(const RecordColumns& records, FrameScratch& scratch)
{
    scratch.rows.resize(records.size());
    std::size_t count = 0;
    for (std::uint32_t row = 0; row < records.size(); ++row) {
        scratch.rows[count] = row;
        count += records.isData(row) ? 1U : 0U;
    }
    scratch.rows.resize(count);
    scratch.entries.resize(count);
    if (count == 0) return;
    hashKeys(records.keys, records.size(), scratch.hashes);
    table_.findCandidates(scratch.hashes, scratch.rows, scratch.entries);

    const bool undoes = !open_.empty();
    for (std::size_t i = 0; i < count; ++i) {
        const BytesView key = records.keys[scratch.rows[i]];
        KeyEntry*& entry = scratch.entries[i];
        bool added = false;
        if (entry == nullptr || !entry->hasKey(key)) {
            const std::uint64_t hash = scratch.hashes[scratch.rows[i]];
            entry = table_.find(key, hash);
            added = entry == nullptr;
            if (added) entry = &add(key, hash);
        }
        if (!undoes) {
            if (entry->changedIn != packNumber_) markChanged(*entry);
        } else if (!entry->touched) {
            entry->touched = 1;
            __builtin_prefetch(entry->rest.get());
            scratch.touched.push_back({entry, scratch.hashes[scratch.rows[i]], added});
        }
    }
}

bool KeyedState::applyFrame(const RecordColumns& records, FrameScratch& scratch, RowTaker* rows)
{
    FS_CHECK(undo_.empty());
    scratch.touched.clear();
    findEntries(records, scratch);
    KeyedFrame frame{records, scratch.rows, scratch.entries};
    KeyEmitter out(*this, rows, frame);
    if (open_.empty()) {
        operator_.applyFrame(frame, out.orNull());
        keyBytes_ += static_cast<std::size_t>(frame.grownBytes);
        return true;
    }

    constexpr std::size_t kKeysAhead = 6;
    for (std::size_t i = 0; i < scratch.touched.size(); ++i) {
        if (i + kKeysAhead < scratch.touched.size())
            scratch.touched[i + kKeysAhead].entry->prefetchRest();
        FrameScratch::Touched& one = scratch.touched[i];
        remember(*one.entry, one.added);
        one.wakeMs = beginChange(*one.entry);
    }
    bool fits = true;
    try {
        operator_.applyFrame(frame, out.orNull());
    } catch (const std::length_error&) {
        fits = false;
    }
    for (const FrameScratch::Touched& one : scratch.touched) {
        endChange(*one.entry, one.wakeMs, one.hash);
        // A key near the limit may have passed it within the frame.
        fits = fits && one.entry->state().rest.size() <= kKeyBytesMax / 2;
    }
    if (!fits) takeBack();
    return fits;
}

}  // namespace foreshard
