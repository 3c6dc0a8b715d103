#pragma once
// What `foreshard explain` prints. A job made of flags has one stage.
#include "engine/base/result.h"
#include "engine/model/record.h"

namespace foreshard {

Result<std::string> explainJob(const StreamSchema& schema, bool json);

}  // namespace foreshard
