#pragma once
// Checks whether a job's sinks have exactly the outputs of its saved state, so that another number
// of partitions can continue them. Connects to the sinks, changes nothing, and blocks.
#include "engine/job/change/restore_planner.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/generation/generation.h"
#include "engine/server/backup/backup_folder.h"

namespace foreshard {

// `sink` is that of one partition.
Result<SinkContent> readSink(const SinkUri& sink, const OutputLayout& layout);

struct SinkMismatch {
    std::string text;      // empty: all sinks can be continued
    bool mayPass = false;  // if the old partitions are still writing
};

// Says how the first sink that cannot be continued differs. `saved` has the schema of the old
// partitions, and the sinks of the new job.
Result<SinkMismatch> findSinkMismatch(const SavedJob& job, const SinkSettings& saved,
                                      const std::vector<SavedPartition>& old,
                                      const Generation& generation);

}  // namespace foreshard
