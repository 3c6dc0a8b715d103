#pragma once
// Sums over the time account of a status. Pure.
#include "engine/common/model/status/diagnosis.h"

#include <algorithm>
#include <span>

namespace foreshard {

// In threads, of the entries for which `counts` is true.
template <class Counts>
double loadOf(std::span<const TimeShare> time, const Counts& counts)
{
    double load = 0;
    for (const TimeShare& one : time)
        if (counts(one)) load += static_cast<double>(one.load) / kOneNode;
    return load;
}

// Shares refer to this sum. Waiting for a processor comes on top of it.
inline double workingLoadOf(std::span<const TimeShare> time)
{
    return loadOf(time, [](const TimeShare& one) { return one.kind != WorkKind::kProcessor; });
}

template <class Counts>
double timeShareOf(std::span<const TimeShare> time, const Counts& counts)
{
    const double all = workingLoadOf(time);
    return all > 0 ? loadOf(time, counts) / all : 0;
}

// One entry for each kind of work that takes time, the largest first. `byStage`: and for each
// stage, function and lookup table.
inline std::vector<TimeShare> summedTime(std::span<const TimeShare> time, bool byStage)
{
    std::vector<TimeShare> sums;
    for (const TimeShare& one : time) {
        TimeShare part = byStage ? one : TimeShare{.kind = one.kind, .load = one.load};
        part.machine.clear();
        const auto same = std::ranges::find_if(sums, [&part](const TimeShare& sum) {
            return sum.kind == part.kind && sum.stage == part.stage && sum.name == part.name;
        });
        if (same == sums.end())
            sums.push_back(std::move(part));
        else
            same->load = clampPpm(static_cast<double>(same->load) + part.load);
    }
    std::ranges::stable_sort(sums, std::greater(), &TimeShare::load);
    return sums;
}

}  // namespace foreshard
