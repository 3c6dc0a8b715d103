#include "engine/server/generation/retention_check.h"

#include "engine/cluster/partition/log/log_history.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/job/directory/resink.h"
#include "engine/job/migration/migration.h"
#include "engine/server/partition/partition_copies.h"
#include "engine/server/partition/partition_options.h"

namespace foreshard {

RetentionCheck::RetentionCheck(const NextGeneration& next, const ReprocessingJob& job,
                               const StreamSchema& schema, const std::vector<SinkUri>& sinks)
    : next_(next), job_(job)
{
    for (const SinkUri& sink : sinks) {
        if (const SinkHistory need = historyForSink(schema, sink); need > need_) {
            need_ = need;
            sink_ = sink;
        }
    }
    fillsFromBoxes_ = need_ == SinkHistory::kRequired && std::ranges::all_of(sinks, holdsResults);
}

Status RetentionCheck::run()
{
    if (need_ == SinkHistory::kNotNeeded) return {};
    if (need_ == SinkHistory::kOptional && next_.acceptsPartial) return {};
    for (std::uint32_t i = 0; i < next_.roster.partitions; ++i) {
        FS_TRY(const bool isWhole, retainsAll(i));
        if (isWhole) continue;
        if (need_ == SinkHistory::kRequired)
            return lacksInsertHistory(sink_).withAdvice("raise retain-bytes");
        return Error{Errc::kGap,
                     "sink " + sink_.uri
                         + " would receive only new outputs: the partition logs do not retain "
                           "all input",
                     ErrorReason::kNeedsPartial}
            .withAdvice("raise retain-bytes, or confirm that with --accept-partial");
    }
    return {};
}

Result<bool> RetentionCheck::retainsAll(std::uint32_t partition)
{
    PosixDisk disk;
    const MachineFolder& folder = job_.folder();
    if (fillsFromBoxes_) {
        const Result<bool> isLocal = hasAllOutputs(disk, partitionFolder(folder.path, partition));
        if (isLocal.ok() && *isLocal) return true;
    }
    // The restore retries while the broker is unavailable, and reports a lasting failure.
    const Result<std::uint64_t> start = historyStartOf(partition);
    const auto verified = verifiedStarts_.find(partition);
    if (start.ok() && verified != verifiedStarts_.end() && verified->second == *start) return true;

    const std::string copy = DataDirectory(folder.path).at("history");
    FS_TRY_STATUS(disk.createDirectories(copy));
    FS_TRY_STATUS(
        restorePartition(folder, job_.roster(), next_.words, {partition, copy}, Reading::kRecords));
    FS_TRY(const bool isWhole, hasAllOutputs(disk, copy));
    FS_TRY_STATUS(removeTree(copy));
    if (isWhole && start.ok()) verifiedStarts_[partition] = *start;
    return isWhole;
}

Result<std::uint64_t> RetentionCheck::historyStartOf(std::uint32_t partition) const
{
    const Roster& roster = job_.roster();
    FS_TRY(const auto logs, openBrokerLogs(roster.replica, storageOf(roster)));
    return partition_log::historyStart(*logs, partition);
}

}  // namespace foreshard
