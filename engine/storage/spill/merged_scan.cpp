#include "engine/storage/spill/merged_scan.h"

#include "engine/common/model/rows/key_hash.h"

#include <algorithm>

namespace foreshard {

MergedScan::MergedScan(SortedRuns runs)
{
    for (SortedRun& run : runs)
        inputs_.push_back({std::move(run)});
}

bool MergedScan::readPage(Input& input)
{
    const StateFileRef& ref = input.run[input.file];
    FS_CHECK(ref.file != nullptr);
    if (input.reader && input.entry.hash == ref.file->summary().lastHash) return false;
    const std::uint64_t from = input.reader ? input.entry.hash + 1 : 0;
    const auto slots = std::ranges::upper_bound(ref.slots, slotOfHash(from), {}, &SlotRange::last);
    if (slots == ref.slots.end()) return false;
    if (!input.reader) input.reader = std::make_unique<PageReader>(ref.file);
    const Result<BytesView> page =
        input.reader->entries(std::max(from, std::uint64_t{slots->first} << (64 - kSlotBits)));
    if (page.ok())
        input.page = *page;
    else
        status_ = page.error();
    return !input.page.empty();
}

void MergedScan::advance(Input& input)
{
    input.consumed = false;
    while (!input.ended()) {
        if (input.page.empty() && !readPage(input)) {
            input.reader.reset();
            ++input.file;
            continue;
        }
        const StateFileRef& ref = input.run[input.file];
        StoredEntry& entry = input.entry;
        entry = StoredEntry::take(input.page, ref.file->summary().fixedBytes);
        entry.hash = keyHash(entry.key());
        if (TimerPosition{entry.wakeMs, entry.hash} < ref.timersFrom) entry.wakeMs = kNeverMs;
        if (hasSlot(ref.slots, slotOfHash(entry.hash))) return;
    }
}

const StoredEntry* MergedScan::next()
{
    std::uint64_t hash = UINT64_MAX;
    for (Input& input : inputs_) {
        if (input.consumed) advance(input);
        if (!input.ended()) hash = std::min(hash, input.entry.hash);
    }
    Input* first = nullptr;
    for (Input& input : inputs_) {
        if (input.entry.hash != hash || input.ended()) continue;
        const int order = first == nullptr ? -1 : input.entry.key().compare(first->entry.key());
        if (order == 0) first->consumed = true;  // overridden by the later run
        if (order <= 0) first = &input;
    }
    if (first == nullptr || !status_.ok()) return nullptr;
    first->consumed = true;
    return &first->entry;
}

}  // namespace foreshard
