#pragma once
// `foreshard resink` for a stopped partitioned cluster. Writes to neither the partition logs nor
// the machine's directory.
#include "engine/job/directory/resink.h"
#include "engine/server/partition/partition_copies.h"

namespace foreshard {

struct PartitionResink {
    ResinkOptions options;
    std::optional<std::uint32_t> only;  // empty: all partitions
    bool startEmpty = false;
};

// Blocks. kBusy: a machine or worker is running. kGap: records are gone, and the sink is unchanged.
Result<ResinkReport> resinkPartitions(const MachineFolder& folder, const Membership& here,
                                      const RunWords& words, const PartitionResink& request);

}  // namespace foreshard
