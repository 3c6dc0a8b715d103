#include "engine/cluster/worker/predecessor_steps.h"

#include "engine/cluster/partition/log/generation_fence.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/common/base/partition_share.h"
#include "engine/connectors/sink/partition_sink.h"

#include <algorithm>

namespace foreshard {
namespace {

// Empty if there is no such object. A worker's repository takes a missing object for a loss.
Result<Bytes> readLineList(Repository& repository, const std::string& object)
{
    FS_TRY(const std::vector<std::string> objects, repository.list());
    if (std::ranges::count(objects, object) == 0) return Bytes();
    return repository.get(object);
}

bool listsLine(const Bytes& list, const std::string& line)
{
    return ('\n' + list).find('\n' + line + '\n') != Bytes::npos;
}

Error notEmptiedYet() { return {Errc::kBusy, "partition 0 has not emptied the sink yet"}; }

}  // namespace

Status PredecessorSteps::fenceLogs(Random& random)
{
    if (!isSwitched()) return {};
    FS_TRY(const auto logs, openOldLogs());
    for (std::uint32_t old = partition_; old < roster_.change.partitions;
         old += roster_.partitions) {
        const Status status =
            partition_log::retireLog(*logs->open("p-" + std::to_string(old)), random);
        // No worker can restore from a deleted or damaged log either.
        const auto harmless = {Errc::kNotFound, Errc::kGap, Errc::kCorrupt};
        if (!status.ok() && std::ranges::count(harmless, status.error().code) == 0)
            return status.error().during("fence the previous generation");
    }
    return {};
}

Status PredecessorSteps::emptySinks(Repository& own)
{
    if (roster_.generation == 0) return {};
    // An attempt to replace a failing job ends the switch, but this list remains.
    FS_TRY(earlierStreams_, readLineList(own, kEarlierStreamsObject));
    FS_TRY(const Bytes replaced, isSwitched() ? readLineList(own, kReplacedSinksObject) : Bytes());
    const bool replacesAll =
        isSwitched() ? sinkClusterOf(roster_.change.sinkStream) != sinkClusterOf(roster_)
                     : !earlierStreams_.empty();
    if (replacesAll ? mutant(Mutant::kKeepReplacedRows) : replaced.empty()) return {};
    if (!replacesAll) FS_TRY_STATUS(checkSharedSinksAreEmpty());
    FS_TRY(const std::vector<SinkUri> all, sinks());
    for (const SinkUri& sink : all) {
        if (!replacesAll && !listsLine(replaced, sink.uri)) continue;
        FS_TRY_STATUS(
            emptyAllParts(sink).during("delete the previous job's rows from sink " + sink.uri));
    }
    if (!earlierStreams_.empty()) FS_TRY_STATUS(own.remove(kEarlierStreamsObject));
    return replacesAll ? Status{} : own.remove(kReplacedSinksObject);
}

bool PredecessorSteps::isReplaced(std::uint64_t stream, std::uint32_t partition) const
{
    const std::uint64_t old = sinkClusterOf(roster_.change.sinkStream);
    const std::uint64_t step = partitionStream(0, partition) - partitionStream(0, 0);
    return (isSwitched() && stream == partitionStream(old, partition))
           || listsLine(earlierStreams_, std::to_string(stream - step));
}

// An edit keeps the stream ids, so a table's progress does not show that it has been emptied.
Status PredecessorSteps::checkSharedSinksAreEmpty()
{
    if (partition_ == 0) return {};
    FS_TRY(const auto first, openFirstRepository());
    const Result<Bytes> replaced = first->get(kReplacedSinksObject);
    if (replaced.ok()) return Error{Errc::kBusy, "partition 0 has not emptied the sinks yet"};
    return replaced.error().code == Errc::kNotFound ? Status{} : replaced.error();
}

Status PredecessorSteps::checkOwnership()
{
    FS_TRY(const bool owns, isOwner());
    if (owns) return {};
    return Error{Errc::kStale, "another worker owns the partition", ErrorReason::kFenced};
}

Status PredecessorSteps::emptyAllParts(const SinkUri& sink)
{
    if (sink.kind == SinkKind::kDatabase || sink.kind == SinkKind::kFolder)
        return emptyPart(sink, partition_);
    if (sink.kind != SinkKind::kFile) return {};
    // Earlier generations may have had more files.
    for (std::uint32_t i = partition_; i < PartitionShare::kCountMax; i += roster_.partitions)
        FS_TRY_STATUS(emptyPart(sink, i));
    return {};
}

Status PredecessorSteps::emptyPart(const SinkUri& sink, std::uint32_t partition)
{
    const SinkUri own =
        sinkOfPartition(sink, sinkClusterOf(roster_), partition, roster_.plainFirstSink);
    FS_TRY(const std::uint64_t found, streamIn(own));
    // The previous job may have written nothing from this partition, but partition 0 still deletes
    // all rows of the table or folder.
    if (found == 0 && own.partition != 0) {
        FS_TRY(const auto first,
               streamIn(sinkOfPartition(sink, sinkClusterOf(roster_), 0, roster_.plainFirstSink)));
        if (first != partitionStream(sinkClusterOf(roster_), 0) && isReplaced(first, 0))
            return notEmptiedYet();
    }
    if (!isReplaced(found, partition)) return {};
    if (own.partition != 0) return notEmptiedYet();
    // A table is left to a stream that nothing writes, so that a replaced worker which arrives here
    // late cannot delete its successor's rows. A file has a lock.
    const std::uint32_t heir = sink.kind == SinkKind::kFile ? partition : PartitionShare::kCountMax;
    FS_TRY_STATUS(checkOwnership());
    return empty({own, found, partitionStream(sinkClusterOf(roster_), heir)});
}

}  // namespace foreshard
