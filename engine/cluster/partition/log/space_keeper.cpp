#include "engine/cluster/partition/log/space_keeper.h"

#include "engine/cluster/partition/log/log_history.h"

#include <algorithm>

namespace foreshard {
namespace {

// Four times what a receiver may leave unreleased (inbox_share.h).
constexpr std::uint64_t kSenderShareMin = 256U << 10U;

// The first position that recovery needs, according to the committed entries.
Result<std::uint64_t> firstNeeded(BrokerLog& log, LogExtent extent)
{
    namespace pl = partition_log;
    FS_TRY(pl::Summary summary, pl::readSummary(log, extent));
    FS_TRY(const ControlState state, pl::controlStateOf(summary.control));
    summary.expire(pl::Floors(state).kept, 1, Nanos{0});
    return summary.marks.front().cursor.position;
}

}  // namespace

SpaceKeeper::SpaceKeeper(std::shared_ptr<BrokerLogs> logs, std::shared_ptr<BrokerBudget> budget,
                         Options options)
    : logs_(std::move(logs)),
      budget_(std::move(budget)),
      options_(std::move(options)),
      own_(logs_->open("p-" + std::to_string(options_.partition.index)))
{
    FS_CHECK(options_.partition.index < options_.partition.count);
}

void SpaceKeeper::warn(const std::string& text) const
{
    if (options_.log) options_.log(LogLevel::kWarning, text);
}

Result<LogStorage> SpaceKeeper::measure()
{
    FS_TRY(const LogStorage storage, own_->storage());
    if (storage.usedBytes > fullAtBytes_ + fullAtBytes_ / 4) fullAtBytes_ = 0;  // it has grown
    const std::uint64_t quota = fullAtBytes_ > 0 ? fullAtBytes_ : storage.quotaBytes;
    const std::uint64_t count = options_.partition.count;
    // JetStream reserves the size limit of a stream, so the quota then does not matter.
    const std::uint64_t room = storage.logBytesMax > 0 ? storage.logBytesMax : quota / count;
    budget_->historyBytes = options_.retentionIsSet ? room / 3 * 2 : room / 4;
    // The log keeps about three such spans: a shard can fall back to an older checkpoint.
    replayBytesMax_ = room / 8;
    const std::uint64_t inbox =
        storage.logBytesMax > 0 ? room / 2 : room / 4 / std::max<std::size_t>(1, options_.shuffles);
    budget_->inboxBytes =
        room == 0 ? BrokerBudget::kInboxBytesMax
                  : std::clamp(inbox, count * kSenderShareMin, BrokerBudget::kInboxBytesMax);
    if (quota > 0 && storage.usedBytes > quota - quota / 8 && !options_.retentionIsSet)
        FS_TRY_STATUS(freeHistory(options_.partition.index));
    FS_TRY(const LogExtent extent, own_->extent());
    budget_->logStart = extent.first;
    return storage;
}

Status SpaceKeeper::makeRoom()
{
    if (const auto storage = own_->storage(); storage.ok() && storage->logBytesMax == 0)
        fullAtBytes_ = std::max(fullAtBytes_, storage->usedBytes);
    Status outcome;
    const PartitionShare share = options_.partition;
    for (std::uint32_t i = 0; i < share.count; ++i) {
        const std::uint32_t partition = (share.index + i) % share.count;
        const Status freed = freeHistory(partition);
        if (!freed.ok() && freed.error().code != Errc::kNotFound) outcome = freed;
    }
    return outcome;
}

Status SpaceKeeper::freeHistory(std::uint32_t partition)
{
    // A handle that has read keeps fetching, so this one is temporary.
    const std::unique_ptr<BrokerLog> handle = logs_->open("p-" + std::to_string(partition));
    BrokerLog& log = *handle;
    FS_TRY(const LogExtent extent, log.extent());
    if (freedAtEnd_[partition] == extent.end) return {};
    FS_TRY(const std::uint64_t needed, firstNeeded(log, extent));
    if (needed > extent.first) {
        if (partition == options_.partition.index) budget_->logStart = needed;
        FS_TRY_STATUS(log.trim(needed));
        warn("the broker is short of space: deleted the history of partition "
             + std::to_string(partition) + " that recovery does not need");
    }
    freedAtEnd_[partition] = extent.end;
    return {};
}

}  // namespace foreshard
