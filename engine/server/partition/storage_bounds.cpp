#include "engine/server/partition/storage_bounds.h"

#include "engine/cluster/partition/log/default_history.h"
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/repository/copies/copied_repository.h"
#include "engine/storage/checkpoint/checkpoint_store.h"

namespace foreshard {

StorageBounds StorageBounds::of(const EdgeOptions& edge, const Roster& roster)
{
    const StorageBounds chosen{edge.boxes.retainBytes, edge.boxes.retainBytes,
                               edge.boxes.retainAge.count() > 0};
    if (chosen.diskBytes > 0 || chosen.isLimitedByAge) return chosen;
    // Reprocessing fills the sinks from its buffer boxes.
    const bool isCache = roster.change.step != GenerationStep::kBuilding
                         && !sourceOfKind(edge.schema, SourceKind::kPushed);
    return {isCache ? kDefaultHistoryBytes : 0, kDefaultHistoryBytes};
}

std::string StorageBounds::describe() const
{
    const auto amount = [this](std::uint64_t bytes) -> std::string {
        constexpr std::uint64_t kBeyondAnyDisk = 1ULL << 50U;
        if (bytes > 0 && bytes < kBeyondAnyDisk)
            return "up to " + std::to_string((bytes - 1) / (1U << 20U) + 1) + " MiB of input";
        return isLimitedByAge ? "the input of its retention time" : "all input";
    };
    std::string text =
        "besides its state, each partition keeps " + amount(diskBytes) + " on its machine";
    text += ", and " + amount(logBytes) + " in the broker";
    if (diskBytes == 0 && !isLimitedByAge) text += ": set retain-bytes to limit that";
    const std::uint64_t copiedBytes = kCopySegmentsMax * PartitionLogOptions{}.copySegmentBytes
                                      + CopiedRepository::Options{}.bytesMax;
    return text + "\nits machine also caches up to "
           + std::to_string(CheckpointStore::kCacheBytes >> 20U)
           + " MiB of checkpoints, and copies up to " + std::to_string(copiedBytes >> 20U)
           + " MiB of recent writes to repair the broker";
}

}  // namespace foreshard
