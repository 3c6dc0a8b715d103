#include "engine/server/catalog/job_views.h"

#include <algorithm>
#include <thread>

namespace foreshard::catalog {
namespace {

constexpr Nanos kAskSettledEvery = 20ms;
constexpr Nanos kShufflesAwaited = 10s;
constexpr Nanos kShufflesAwaitedDuringInput = 1s;

struct ShuffleTotals {
    explicit ShuffleTotals(const std::vector<ClusterSnapshot>& partitions)
    {
        for (const ClusterSnapshot& one : partitions) {
            read += one.source.recordsIn;
            sent += one.source.sight.shuffle.rowsSent;
            received += one.source.sight.shuffle.rowsReceived;
            isBusy = isBusy || one.source.sight.shuffle.busy || one.state == EngineState::kStarting;
        }
    }
    bool isQuiet() const { return !isBusy && sent == received; }

    std::uint64_t read = 0;
    std::uint64_t sent = 0;
    std::uint64_t received = 0;
    bool isBusy = false;
};

bool coversMessages(const std::vector<std::uint64_t>& has, const std::vector<std::uint64_t>& wanted)
{
    for (std::size_t i = 0; i < wanted.size(); ++i)
        if (wanted[i] > (i < has.size() ? has[i] : 0)) return false;
    return true;
}

}  // namespace

// The partitions report at different times, so two equal reports are needed.
Result<bool> JobViews::awaitShuffles(std::vector<ClusterSnapshot> partitions,
                                     const MayWait& mayWait)
{
    if (partitions.size() == 1) return true;
    const auto began = std::chrono::steady_clock::now();
    const ShuffleTotals first(partitions);
    for (ShuffleTotals before = first;;) {
        std::this_thread::sleep_for(kAskSettledEvery);
        FS_TRY(partitions, replicas_.status(mayWait));
        const ShuffleTotals now(partitions);
        if (before.isQuiet() && now.isQuiet() && now.sent == before.sent) return true;
        if (std::chrono::steady_clock::now() - began
            > (now.read != first.read ? kShufflesAwaitedDuringInput : kShufflesAwaited))
            return false;
        FS_TRY_STATUS(mayWait());
        before = now;
    }
}

Result<bool> JobViews::await(const sql::Output& view, const std::vector<std::uint64_t>& messages,
                             bool awaitsSeeds, const MayWait& mayWait)
{
    if (const std::lock_guard lock(mutex_);
        coversMessages(copied_, messages) && !(awaitsSeeds && copied_.empty()))
        return true;
    std::vector<std::uint64_t> settled;
    std::vector<ClusterSnapshot> partitions;
    while (true) {
        FS_TRY(partitions, replicas_.status(mayWait));
        settled.clear();
        // Only the first partition reads a table's stream.
        for (const TableSnapshot& table : partitions.front().source.tables)
            settled.push_back(table.settled);
        const bool hasNoRecords = std::ranges::all_of(settled, std::logical_not());
        const bool lacksSeeds = awaitsSeeds && hasNoRecords
                                && (settled.empty() || ShuffleTotals({partitions.front()}).isBusy);
        if (coversMessages(settled, messages) && !lacksSeeds) break;
        FS_TRY_STATUS(mayWait());
        std::this_thread::sleep_for(kAskSettledEvery);
    }
    FS_TRY(const bool isCertain, awaitShuffles(std::move(partitions), mayWait));
    FS_TRY_STATUS(replicas_.sync(view, mayWait));
    const std::lock_guard lock(mutex_);
    if (coversMessages(settled, copied_)) copied_ = std::move(settled);
    return isCertain;
}

}  // namespace foreshard::catalog
