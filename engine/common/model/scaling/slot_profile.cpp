#include "engine/common/model/scaling/slot_profile.h"

#include <algorithm>
#include <bitset>
#include <cmath>
#include <functional>
#include <numeric>

namespace foreshard {
namespace {

std::vector<SlotRange> withoutFirstSlots(const std::vector<SlotRange>& slots, std::uint32_t count)
{
    std::vector<SlotRange> rest;
    for (SlotRange range : slots) {
        const std::uint32_t skipped = std::min(count, range.last - range.first);
        count -= skipped;
        range.first += skipped;
        if (range.first < range.last) rest.push_back(range);
    }
    return rest;
}

void keepBusiest(std::vector<BusyRange>& busy, std::size_t limit)
{
    std::ranges::stable_sort(busy, std::greater{}, &BusyRange::share);
    if (busy.size() > limit) busy.resize(limit);
}

}  // namespace

void SlotProfile::add(const std::vector<BusyRange>& busy, double load)
{
    std::bitset<kRanges> listed;
    double rest = load;
    for (const auto& [slots, share] : busy) {
        if (slots.first >= kSlotCount) continue;
        const double part = std::clamp(load * share / kOneNode, 0.0, rest);
        rest -= part;
        if (slots.last == slots.first + 1) {
            slots_[slots.first] += part;
        } else {
            ranges_[slots.first / kRangeSlots] += part;
            listed.set(slots.first / kRangeSlots);
        }
    }
    for (std::size_t i = 0; i < kRanges; ++i)
        if (!listed[i]) ranges_[i] += rest / static_cast<double>(kRanges - listed.count());
    total_ += load;
}

std::vector<BusyRange> SlotProfile::busiest(std::size_t limit) const
{
    std::vector<BusyRange> busy;
    if (empty()) return busy;
    const auto share = [this](double load) { return clampPpm(load / total_ * kOneNode); };
    std::array<double, kRanges> ranges = ranges_;
    for (const auto& [slot, load] : slots_) {
        ranges[slot / kRangeSlots] += load;
        if (load >= kBusyShare * total_) busy.push_back({{slot, slot + 1}, share(load)});
    }
    keepBusiest(busy, limit);
    for (const BusyRange& one : busy)
        ranges[one.slots.first / kRangeSlots] -= slots_.at(one.slots.first);
    const double mean = std::accumulate(ranges.begin(), ranges.end(), 0.0) / kRanges;
    for (std::uint32_t i = 0; i < kRanges; ++i) {
        if (ranges[i] - mean >= kBusyShare * total_)
            busy.push_back({{i * kRangeSlots, (i + 1) * kRangeSlots}, share(ranges[i])});
    }
    keepBusiest(busy, limit);
    return busy;
}

double SlotProfile::shareOf(const std::vector<SlotRange>& slots) const
{
    double load = 0;
    for (const SlotRange& range : slots) {
        for (auto it = slots_.lower_bound(range.first); it != slots_.lower_bound(range.last); ++it)
            load += it->second;
        for (std::uint32_t slot = range.first; slot < std::min(range.last, kSlotCount);) {
            const std::uint32_t index = slot / kRangeSlots;
            const std::uint32_t end = std::min(range.last, (index + 1) * kRangeSlots);
            load += ranges_[index] * (end - slot) / kRangeSlots;
            slot = end;
        }
    }
    return empty() ? 0 : load / total_;
}

std::vector<SlotRange> SlotProfile::upperHalf(const std::vector<SlotRange>& slots) const
{
    if (countOf(slots) < 2) return {};
    const double half = shareOf(slots) / 2;
    const auto excess = [&](std::uint32_t cut) {
        return shareOf(withoutFirstSlots(slots, cut)) - half;
    };
    std::uint32_t low = 1;
    std::uint32_t high = countOf(slots) - 1;
    while (low + 1 < high) {
        const std::uint32_t middle = std::midpoint(low, high);
        (excess(middle) > 0 ? low : high) = middle;
    }
    return withoutFirstSlots(slots, std::abs(excess(low)) < std::abs(excess(high)) ? low : high);
}

}  // namespace foreshard
