#include "engine/storage/history/sample_thinning.h"

#include "engine/storage/history/sample_rows.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

using Moments = std::vector<SampleMoment>;  // newest first

constexpr std::int64_t kSampleAgeMaxMs = std::int64_t{35} * 24 * 3600 * 1000;
constexpr std::size_t kDeleteSlices = 16;  // each one fits into the room reserved for the WAL

// The top of a burst or backlog is what an operator looks for later.
bool isSpike(const Moments& all, std::size_t i)
{
    const double before = all[i + 1].work;
    const double after = all[i - 1].work;
    return all[i].work > before && all[i].work >= after
           && all[i].work > 2 * std::min(before, after);
}

// Those that are too old, or that leave a gap of at most their age divided by `density`.
Moments redundantMoments(const Moments& all, std::int64_t density)
{
    Moments redundant;
    std::int64_t kept = all.front().wallMs;
    for (std::size_t i = 1; i < all.size(); ++i) {
        const std::int64_t age = all.front().wallMs - all[i].wallMs;
        const bool isClose = i + 1 < all.size() && kept - all[i + 1].wallMs <= age / density;
        if ((isClose && !isSpike(all, i)) || age > kSampleAgeMaxMs)
            redundant.push_back(all[i]);
        else
            kept = all[i].wallMs;
    }
    return redundant;
}

Moments momentsToDrop(const Moments& all)
{
    for (auto density = static_cast<std::int64_t>(all.size()); density > 0;
         density = density * 7 / 8) {
        Moments redundant = redundantMoments(all, density);
        if (redundant.size() * 5 >= all.size()) return redundant;
    }
    return all.empty() ? all : Moments{all.back()};
}

}  // namespace

Status thinSamples(Sqlite& database)
{
    FS_TRY(Moments all, readMoments(database));
    std::ranges::reverse(all);
    const Moments dropped = momentsToDrop(all);
    const std::size_t slice = dropped.size() / kDeleteSlices + 1;
    for (std::size_t first = 0; first < dropped.size(); first += slice) {
        std::string condition = " WHERE wall_ms IN (";
        for (std::size_t i = first; i < std::min(first + slice, dropped.size()); ++i)
            condition += std::to_string(dropped[i].wallMs) + ',';
        condition.back() = ')';
        for (const char* table : {"sample_shard", "sample_node", "sample_total"})
            FS_TRY_STATUS(
                database.execute(std::string("DELETE FROM ").append(table).append(condition)));
        FS_TRY_STATUS(database.execute("PRAGMA wal_checkpoint(TRUNCATE)"));
    }
    return {};
}

}  // namespace foreshard
