#include "engine/server/catalog/job_views.h"

#include <thread>

namespace foreshard::catalog {
namespace {

constexpr Nanos kAskSettledEvery = 20ms;

bool coversMessages(const std::vector<std::uint64_t>& has, const std::vector<std::uint64_t>& wanted)
{
    for (std::size_t i = 0; i < wanted.size(); ++i)
        if (wanted[i] > (i < has.size() ? has[i] : 0)) return false;
    return true;
}

}  // namespace

Status JobViews::await(const sql::Output& view, const std::vector<std::uint64_t>& messages,
                       const MayWait& mayWait)
{
    if (const std::lock_guard lock(mutex_); coversMessages(copied_, messages)) return {};
    std::vector<std::uint64_t> settled;
    while (true) {
        FS_TRY(const std::vector<ClusterSnapshot> partitions, replicas_.status(mayWait));
        settled.clear();
        // Only the first partition reads a table's stream.
        for (const TableSnapshot& table : partitions.front().source.tables)
            settled.push_back(table.settled);
        if (coversMessages(settled, messages)) break;
        FS_TRY_STATUS(mayWait());
        std::this_thread::sleep_for(kAskSettledEvery);
    }
    FS_TRY_STATUS(replicas_.sync(view, mayWait));
    const std::lock_guard lock(mutex_);
    if (coversMessages(settled, copied_)) copied_ = std::move(settled);
    return {};
}

}  // namespace foreshard::catalog
