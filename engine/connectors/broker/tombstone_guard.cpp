#include "engine/connectors/broker/tombstone_guard.h"

#include <algorithm>

namespace foreshard {
namespace {

// Each update can cost a bookmark.
constexpr int kUpdatesPerRetention = 16;

std::uint32_t unixSeconds()
{
    return static_cast<std::uint32_t>(std::chrono::system_clock::now().time_since_epoch() / 1s);
}

}  // namespace

Result<bool> TombstoneGuard::allowsReading(std::size_t index, const LogBounds& bounds)
{
    if (!isNeeded()) return true;
    FS_TRY(const bool allowed, check(index, bounds));
    if (allowed && index == probed_) probe_.reset();
    return allowed;
}

Result<bool> TombstoneGuard::check(std::size_t index, const LogBounds& bounds)
{
    const LogPartition& partition = out_.partitions()[index];
    const FeedPlace& place = partition.place;
    if (findLoss(place, bounds)) return true;
    const std::optional<std::chrono::milliseconds> retention =
        topics_.ofTombstones(partition.id.topic);
    if (!retention) return place.syncedAtSeconds == 0;
    if (*retention == KafkaRetention::kNotCompacted) {
        out_.setSyncedAt(index, 0);
        return true;
    }
    const ObservedEnd end{bounds.end, unixSeconds()};
    // Earlier deletions cannot concern a reader that has no rows yet.
    if (place.behindLast == 0 || place.syncedAtSeconds == 0) out_.setSyncedAt(index, end.atSeconds);
    const std::chrono::seconds behind(std::int64_t{end.atSeconds} - place.syncedAtSeconds);
    // The time advances only with the surveys, and in whole seconds.
    const auto limit =
        std::max<std::chrono::milliseconds>(*retention, 2s + 4 * out_.options().periods.refresh);
    if (behind > limit && place.next < end.offset) return checkBacklog(index, end);
    if (behind > limit / kUpdatesPerRetention) unreachedEnds_.try_emplace(index, end);
    return true;
}

void TombstoneGuard::noteProgress()
{
    std::erase_if(unreachedEnds_, [this](const auto& entry) {
        const auto& [index, end] = entry;
        if (out_.partitions()[index].place.next < end.offset) return false;
        out_.setSyncedAt(index, end.atSeconds);
        return true;
    });
}

Result<bool> TombstoneGuard::checkBacklog(std::size_t index, ObservedEnd end)
{
    using Verdict = CompactionProbe::Verdict;
    if (!probe_) {
        const LogPartition& partition = out_.partitions()[index];
        FS_TRY(probe_, CompactionProbe::start(out_.options().address, partition.id,
                                              {partition.place.next, end.offset}));
        probed_ = index;
    }
    if (probed_ != index) {
        const FeedPlace& other = out_.partitions()[probed_].place;
        if (other.missing) probe_.reset();
        return false;
    }
    const Verdict verdict = probe_->advance();
    if (verdict == Verdict::kPending) return false;
    probe_.reset();
    if (verdict == Verdict::kFailed) return false;
    if (verdict == Verdict::kCompacted)
        FS_TRY_STATUS(
            out_.lose(index, {LogLoss::Kind::kCompacted, out_.partitions()[index].place.next}));
    unreachedEnds_.erase(index);
    out_.setSyncedAt(index, end.atSeconds);
    return true;
}

}  // namespace foreshard
