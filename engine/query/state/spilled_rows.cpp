#include "engine/query/state/spilled_rows.h"

#include "engine/common/base/hex.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

// REQUIRES: no range in `slots` begins after `range`.
void appendSlotRange(std::vector<SlotRange>& slots, SlotRange range)
{
    if (range.first >= range.last) return;
    if (slots.empty() || slots.back().last < range.first) return slots.push_back(range);
    slots.back().last = std::max(slots.back().last, range.last);
}

}  // namespace

void packSpilled(Bytes& out, const SpilledRows& rows)
{
    appendNumber(out, rows.member);
    appendNumber(out, rows.sequence);
    appendNumber(out, static_cast<std::uint8_t>(rows.file.size()));
    out += rows.file;
    for (const SlotRange& range : rows.slots) {
        appendNumber(out, range.first);
        appendNumber(out, range.last);
    }
}

std::optional<SpilledRows> unpackSpilled(NumberReader reader)
{
    SpilledRows rows;
    rows.member = reader.take<std::uint8_t>();
    rows.sequence = reader.take<std::uint64_t>();
    rows.file = reader.takeBytes(reader.take<std::uint8_t>());
    while (reader.ok() && !reader.rest().empty())
        rows.slots.push_back({reader.take<std::uint32_t>(), reader.take<std::uint32_t>()});
    if (!reader.ok() || fromHex(rows.file).empty()) return std::nullopt;
    return rows;
}

SpilledList restrictToSlots(const SpilledList& list,
                            const std::function<bool(std::uint32_t)>& wanted)
{
    SlotRange used{kSlotCount, 0};
    for (const SpilledRows& rows : list)
        for (const SlotRange& range : rows.slots)
            used = {std::min(used.first, range.first), std::max(used.last, range.last)};
    std::vector<SlotRange> allowed;
    for (std::uint32_t slot = used.first; slot < std::min(used.last, kSlotCount); ++slot)
        if (wanted(slot)) appendSlotRange(allowed, {slot, slot + 1});
    SpilledList kept;
    for (SpilledRows rows : list) {
        for (const SlotRange& own : std::exchange(rows.slots, {}))
            for (const SlotRange& range : allowed)
                appendSlotRange(rows.slots,
                                {std::max(own.first, range.first), std::min(own.last, range.last)});
        if (!rows.slots.empty()) kept.push_back(std::move(rows));
    }
    return kept;
}

void mergeSpilled(SpilledList& into, const SpilledList& other)
{
    const auto identity = [](const SpilledRows& rows) {
        return std::tie(rows.sequence, rows.file);
    };
    SpilledList all = std::exchange(into, {});
    all.insert(all.end(), other.begin(), other.end());
    std::ranges::sort(all, {}, identity);
    for (SpilledRows& rows : all) {
        if (into.empty() || identity(into.back()) != identity(rows)) {
            into.push_back(std::move(rows));
            continue;
        }
        for (const SlotRange& range : std::exchange(into.back().slots, {}))
            rows.slots.push_back(range);
        std::ranges::sort(rows.slots, {}, &SlotRange::first);
        for (const SlotRange& range : rows.slots)
            appendSlotRange(into.back().slots, range);
    }
}

}  // namespace foreshard
