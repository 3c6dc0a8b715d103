#pragma once
// "Which shard, box, segment and checkpoint holds it?", answered from a data directory: the filters
// say maybe, then the frames are read and say yes.
#include "engine/job/archive/archive.h"
#include "engine/common/model/command.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

namespace sql {
struct Plan;
}

// Null for a job made of flags. Records can also be located without the schema.
Result<std::shared_ptr<const sql::Plan>> planToFollow(Disk& disk, const DataDirectory& data);

// After retention, or after a partition has come to this machine.
inline bool lacksStart(const Archive& archive)
{
    return archive.begin() > 0 || (archive.lastFrame() && archive.catalog().firstBatch() > 1);
}

// The reply's hits are in stream order, at most `hitsMax`; its message says in words what was
// found, and for a key its current result. `watch` is told in bytes, and never where the end is.
// In a pipeline, the hits of the stages follow; see StageSearch.
inline constexpr std::size_t kLocateHitsMax = 1000;
Result<CommandReply> locate(Disk& disk, const DataDirectory& dataDirectory,
                            const LocateCommand& what, std::size_t hitsMax = kLocateHitsMax,
                            const WorkWatch& watch = {});

}  // namespace foreshard
