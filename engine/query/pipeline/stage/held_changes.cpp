#include "engine/query/pipeline/stage/held_changes.h"

#include "engine/query/pipeline/stage/net_changes.h"
#include "engine/query/pipeline/stage/stage_tags.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kHeldPageBytes = 16U << 10U;
constexpr std::size_t kCompactedBytesMin = 256;
constexpr std::size_t kChangeHeadBytes = sizeof(std::uint32_t) + sizeof(std::uint64_t) + 1;

// The word of a slot's head.
struct HeldPages {
    std::uint32_t count = 0;
    std::uint32_t limitBits = 0;  // the slot is compacted at 2^limitBits bytes; 0: it is new

    static HeldPages of(const KeyEntry& head)
    {
        return std::bit_cast<HeldPages>(EntryStore::word(head));
    }
    static HeldPages after(std::size_t bytes)
    {
        const std::size_t limit = std::max(kCompactedBytesMin, 2 * bytes);
        return {0, static_cast<std::uint32_t>(std::bit_width(limit - 1))};
    }
    void writeTo(KeyEntry& head) const
    {
        EntryStore::setWord(head, std::bit_cast<std::int64_t>(*this));
    }
};

struct HeldChange {
    std::uint64_t origin = 0;
    bool isRetraction = false;
    BytesView row;
};

template <class Visit>
void forEachHeld(BytesView bytes, Visit visit)
{
    for (NumberReader in(bytes); in.ok() && !in.rest().empty();) {
        const auto size = in.take<std::uint32_t>();
        visit(
            HeldChange{in.take<std::uint64_t>(), in.take<std::uint8_t>() != 0, in.takeBytes(size)});
    }
}

}  // namespace

HeldChanges::HeldChanges(EntryStore& state, bool retracts)
    : state_(state), slots_(state.slotsWithTag(kHeldHeadTag)), retracts_(retracts)
{
}

KeyEntry& HeldChanges::openHead(std::uint32_t slot)
{
    beginKey(key_, slot, kHeldHeadTag);
    return state_.open(key_, keyHash(key_));
}

KeyEntry& HeldChanges::openPage(std::uint32_t slot, std::uint32_t number)
{
    beginKey(key_, slot, kHeldPageTag);
    appendNumber(key_, number);
    return state_.open(key_, keyHash(key_));
}

void HeldChanges::closeFullPage(KeyEntry& head, std::uint32_t slot)
{
    if (EntryStore::bytes(head).size() < kHeldPageBytes) return;
    HeldPages pages = HeldPages::of(head);
    EntryStore::bytesToWrite(openPage(slot, pages.count++)).swap(EntryStore::bytesToWrite(head));
    pages.writeTo(head);
}

void HeldChanges::add(const RowBatch& rows)
{
    if (rows.size() == 0) return;
    PackedRows packed(rows, allColumns(rows.columns.size()), kChangeHeadBytes);
    for (std::size_t row = 0; row < rows.size(); ++row) {
        char* const to = packed.headOf(row);
        storeNumber(to, static_cast<std::uint32_t>(packed[row].size() - kChangeHeadBytes));
        storeNumber(to + sizeof(std::uint32_t), rows.origins[row]);
        storeNumber(to + kChangeHeadBytes - 1, rows.retracts[row]);
        const std::uint32_t slot = rows.slots[row];
        KeyEntry& head = openHead(slot);
        if (EntryStore::word(head) == 0) {
            HeldPages::after(0).writeTo(head);
            slots_.push_back(slot);
        }
        const std::size_t newest = EntryStore::bytesToWrite(head).append(packed[row]).size();
        const HeldPages pages = HeldPages::of(head);
        const bool hasDoubled = (pages.count * kHeldPageBytes + newest) >> pages.limitBits != 0;
        retracts_&& hasDoubled ? compact(head, slot) : closeFullPage(head, slot);
    }
}

Bytes HeldChanges::takeSlot(KeyEntry& head, std::uint32_t slot)
{
    Bytes newest = std::exchange(EntryStore::bytesToWrite(head), {});
    Bytes all;
    for (std::uint32_t number = 0; number < HeldPages::of(head).count; ++number) {
        KeyEntry& page = openPage(slot, number);
        all += EntryStore::bytes(page);
        state_.erase(page);
    }
    if (all.empty()) return newest;
    all += newest;
    return all;
}

void HeldChanges::compact(KeyEntry& head, std::uint32_t slot)
{
    const Bytes all = takeSlot(head, slot);
    std::vector<BytesView> rows;
    SparseColumn<std::uint8_t> retracts;
    forEachHeld(all, [&](const HeldChange& change) {
        retracts.set(rows.size(), change.isRetraction ? 1 : 0);
        rows.push_back(change.row);
    });
    const std::vector<std::uint32_t> kept = netChanges(rows, retracts);
    std::size_t bytes = 0;
    for (const std::uint32_t row : kept)
        bytes += kChangeHeadBytes + rows[row].size();
    HeldPages::after(bytes).writeTo(head);
    for (const std::uint32_t row : kept) {
        EntryStore::bytesToWrite(head).append(rows[row].data() - kChangeHeadBytes,
                                              kChangeHeadBytes + rows[row].size());
        closeFullPage(head, slot);
    }
}

void HeldChanges::takeAll(RowBatch& out, ValueContext& values)
{
    // A replay must emit the same rows in the same order.
    std::ranges::sort(slots_);
    for (const std::uint32_t slot : slots_) {
        KeyEntry& head = openHead(slot);
        forEachHeld(values.keep(takeSlot(head, slot)), [&](HeldChange change) {
            unpackRow(change.row, out.columns);
            out.endRow(change.isRetraction, change.origin, slot);
        });
        state_.erase(head);
    }
    slots_.clear();
}

ReleasedRows::ReleasedRows(const KeyedState& state)
{
    state.table().forEach([this](const KeyEntry& entry) {
        const std::uint8_t tag = tagOfKey(entry.key());
        if (tag != kHeldHeadTag && tag != kHeldPageTag) return;
        forEachHeld(EntryStore::bytes(entry), [this](const HeldChange& change) {
            held_[change.row] += change.isRetraction ? -1 : 1;
        });
    });
}

void ReleasedRows::dropInserted(RowBatch& rows)
{
    if (held_.empty()) return;
    const PackedRows packed(rows, allColumns(rows.columns.size()), 0);
    std::vector<std::uint32_t> kept;
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
        const auto found = held_.find(packed[row]);
        if (found != held_.end() && found->second > 0)
            --found->second;
        else
            kept.push_back(row);
    }
    rows = rows.select(kept);
}

void ReleasedRows::appendRetracted(RowBatch& rows) const
{
    for (const auto& [row, count] : held_) {
        for (std::int64_t copy = count; copy < 0; ++copy) {
            BytesView packed = row;
            unpackRow(packed, rows.columns);
            rows.endRow(false, 0, 0);
        }
    }
}

}  // namespace foreshard::sql
