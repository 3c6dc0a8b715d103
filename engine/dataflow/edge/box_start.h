#pragma once
// Opens the buffer boxes of an edge and sets them behind what the listed checkpoints contain.
#include "engine/common/base/result.h"
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/backlog_core.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

struct StartedBoxes {
    std::unique_ptr<BoxStore> boxes;
    BacklogCore backlog;
    std::vector<ShardId> shards;  // those with a listed checkpoint
};

// kCorrupt: a checkpoint contains records from behind the boxes' end; others as BoxStore::open().
Result<StartedBoxes> startBoxes(Env& env, const DataDirectory& dataDirectory,
                                const BoxStore::Options& options);

// kCorrupt: the control log does not reach as far as the boxes. REQUIRES: nothing was appended to
// either since they were opened.
Status checkControlLog(Disk& disk, const DataDirectory& dataDirectory, const BoxStore& boxes);

}  // namespace foreshard
