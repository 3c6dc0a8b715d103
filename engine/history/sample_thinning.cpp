#include "engine/history/sample_thinning.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

using Moments = std::vector<std::int64_t>;  // newest first

constexpr std::int64_t kSampleAgeMaxMs = std::int64_t{35} * 24 * 3600 * 1000;
constexpr std::size_t kDeleteSlices = 16;  // each one fits into the room reserved for the WAL

// Those that are too old, or that leave a gap of at most their age divided by `density`.
Moments redundantMoments(const Moments& all, std::int64_t density)
{
    Moments redundant;
    std::int64_t kept = all.front();
    for (std::size_t i = 1; i < all.size(); ++i) {
        const std::int64_t age = all.front() - all[i];
        const bool isClose = i + 1 < all.size() && kept - all[i + 1] <= age / density;
        if (isClose || age > kSampleAgeMaxMs)
            redundant.push_back(all[i]);
        else
            kept = all[i];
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

Result<Moments> storedMoments(Sqlite& database)
{
    FS_TRY(SqliteStatement rows, database.prepare("SELECT wall_ms FROM sample_total"));
    Moments all;
    while (true) {
        FS_TRY(const bool another, rows.step());
        if (!another) break;
        all.push_back(rows.number(0));
    }
    std::sort(all.rbegin(), all.rend());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
}

}  // namespace

Status thinSamples(Sqlite& database)
{
    FS_TRY(const Moments all, storedMoments(database));
    const Moments dropped = momentsToDrop(all);
    const std::size_t slice = dropped.size() / kDeleteSlices + 1;
    for (std::size_t first = 0; first < dropped.size(); first += slice) {
        std::string condition = " WHERE wall_ms IN (";
        for (std::size_t i = first; i < std::min(first + slice, dropped.size()); ++i)
            condition += std::to_string(dropped[i]) + ',';
        condition.back() = ')';
        for (const char* table : {"sample_shard", "sample_node", "sample_total"})
            FS_TRY_STATUS(
                database.execute(std::string("DELETE FROM ").append(table).append(condition)));
        FS_TRY_STATUS(database.execute("PRAGMA wal_checkpoint(TRUNCATE)"));
    }
    return {};
}

}  // namespace foreshard
