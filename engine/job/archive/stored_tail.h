#pragma once
// The last input records of a data directory, for a job that is not running.
#include "engine/common/env/env.h"
#include "engine/common/model/command.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// The rows name no shard. Output rows are not stored, so the reply has none.
Result<CommandReply> storedTail(Disk& disk, const DataDirectory& dataDirectory);

}  // namespace foreshard
