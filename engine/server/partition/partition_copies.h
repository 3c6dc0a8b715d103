#pragma once
// Current data directories of a cluster's partitions, for the commands that read one. A directory
// of this machine counts only while the leader confirms that its worker runs here. Every other
// partition is restored from the broker into a temporary directory; its worker is not disturbed.
#include "engine/server/host/run_options.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

struct PartitionCopy {
    std::uint32_t partition = kNoPartition;
    std::string path;
    std::shared_ptr<void> temporary = {};  // removes the directory
    std::shared_ptr<void> broker = {};     // keeps a private broker running for the checkpoints

    // "partitions/3/box/0/..." for a file of a temporary directory.
    std::string shownPath(const std::string& file) const;
};

enum class Reading : std::uint8_t {
    kPosition,
    kState,
    kRecords
};

// Restores a partition from the broker into an empty directory. With `lastBatch`, the copy ends at
// a savepoint. Blocks.
Status restorePartition(const MachineFolder& folder, const Roster& roster, RunWords words,
                        const PartitionCopy& into, Reading reading,
                        std::optional<std::uint64_t> lastBatch = {});

// Likewise into a temporary directory.
Result<PartitionCopy> restoreCopy(const MachineFolder& folder, const Roster& roster,
                                  const RunWords& words, std::uint32_t partition, Reading reading);
// Of the records that the copy retains without a gap.
Offset firstOffsetIn(const PartitionCopy& copy);

// Blocks. `only`: empty for all partitions.
Result<std::vector<PartitionCopy>> copyPartitions(const MachineFolder& folder,
                                                  const Membership& here, const RunWords& words,
                                                  std::optional<std::uint32_t> only,
                                                  Reading reading);

// An empty folder in TMPDIR, which is deleted with the last copy of the result.
Result<PartitionCopy> temporaryFolder(std::uint32_t partition);

}  // namespace foreshard
