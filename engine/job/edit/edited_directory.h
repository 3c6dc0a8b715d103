#pragma once
// Writes the data directory of an edited job beside the old one, which is only read. Blocks.
#include "engine/common/model/source_snapshot.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/job/edit/job_edit.h"
#include "engine/job/generation/saved_partition.h"

namespace foreshard {

struct EditRequest {
    const JobEdit& edit;
    const SavedPartition& saved;
    DataDirectory to;            // does not exist
    const EdgeOptions& options;  // of the new job
    bool isPartition = false;    // the result has one node, and its checkpoints in a repository
    SourceSnapshot& counts;      // gains the stored records that are applied and rejected
    WallMillis nowMs = 0;
    bool readsDatabases = true;  // of several partitions, only the first does
    std::function<void(std::uint64_t percent)> onProgress = [](std::uint64_t) {};
};

// Returns the new checkpoints by their names in a repository. The directory has no sinks.
// kBusy: the old job must run once more, to finish what it was doing.
Result<std::map<std::string, Pieces>> writeEditedDirectory(const EditRequest& request);

// Whether retention has deleted records that the new stages would read.
bool lacksStoredRows(const JobEdit& edit, const SavedPartition& saved);

// Whether the stored rows suit the tables that remain, and the new tables can be read. `uris` are
// those of all tables, with their secrets.
Status checkEditedTables(Disk& disk, const JobEdit& edit, const SourceDoors& doors,
                         const std::vector<std::string>& uris);

}  // namespace foreshard
