#pragma once
// Writes the SQL for a job whose flags include --unnest or --envelope. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

// `flags` is the job without those two. kInvalid names a flag that SQL cannot express.
Result<std::string> queryOfFlags(const StreamSchema& flags, const std::vector<std::string>& unnest,
                                 const std::string& envelope);

}  // namespace foreshard
