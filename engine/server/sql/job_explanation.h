#pragma once
// What `foreshard explain` prints. A job made of flags has one stage.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

// With `partitions`, as a partitioned cluster runs the job.
Result<std::string> explainJob(const StreamSchema& whole, bool json, std::uint32_t partitions = 0);

}  // namespace foreshard
