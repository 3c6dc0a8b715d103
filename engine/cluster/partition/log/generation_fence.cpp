#include "engine/cluster/partition/log/generation_fence.h"

#include "engine/cluster/partition/log/log_summary.h"

namespace foreshard::partition_log {
namespace {

// No partition table reaches this epoch, so no later claim succeeds.
constexpr std::uint64_t kRetiredEpoch = 1ULL << 40U;
// More than the failovers of a partition can add before the switch.
constexpr std::uint64_t kFenceEpochs = 256;

// Claims the log until its epoch is at least `epochAfter` of the present one. `visit` gets every
// entry from a snapshot to that claim.
Status claimLog(BrokerLog& log, Random& random,
                const std::function<std::uint64_t(std::uint64_t)>& epochAfter,
                const FencedLog::Visit& visit)
{
    FS_TRY(const LogExtent extent, log.extent());
    FS_TRY(const auto anchor, FencedLog::findAnchor(log, extent));
    FencedLog reader(anchor);
    FS_TRY_STATUS(reader.readUntil(log, extent.end, visit));
    const std::uint64_t epoch = epochAfter(reader.cursor().epoch);
    // Repeats only if another claim arrived first.
    while (reader.cursor().epoch < epoch) {
        FS_TRY(const std::uint64_t end, reader.claim(log, random.next() | 1U, epoch, anchor));
        FS_TRY_STATUS(reader.readUntil(log, end, visit));
    }
    return {};
}

}  // namespace

Status retireLog(BrokerLog& log, Random& random)
{
    return claimLog(log, random, [](std::uint64_t /*epoch*/) { return kRetiredEpoch; }, {});
}

Status fenceLogAt(BrokerLog& log, Random& random, std::uint64_t lastBatch)
{
    Summary summary;
    const auto take = [&summary](BytesView bytes) -> Status {
        if (bytes.empty()) {
            summary.claimed(1);  // the owner does not matter here
            return {};
        }
        FS_TRY(const Entry entry, decodeLogEntry(bytes));
        return summary.apply(entry, bytes.size());
    };
    FS_TRY_STATUS(claimLog(
        log, random, [](std::uint64_t epoch) { return epoch + kFenceEpochs; }, take));
    if (summary.end.batch == lastBatch) return {};
    return Error{Errc::kStale,
                 "the log does not end at the savepoint: a worker has restarted, or has finished "
                 "a slow read"}
        .withAdvice("repeat the command");
}

}  // namespace foreshard::partition_log
