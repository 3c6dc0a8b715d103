#pragma once
// Writes the data directory of an edited job beside the old one, which is only read. Blocks.
#include "engine/common/model/status/source_snapshot.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/job/edit/job_edit.h"
#include "engine/job/edit/shard_renumbering.h"
#include "engine/job/generation/saved_partition.h"

namespace foreshard {

// Reads a partition's earlier input from the brokers.
struct SourceHistory {
    PartitionShare share;
    // As openBrokerHistory().
    std::function<Result<std::unique_ptr<Source>>(const SourceRequest&, BytesView cursor)> open;
    // Waits a moment if there were no rows. A failure ends the edit.
    std::function<Status(std::size_t rows)> onBatch;
};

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
    const SourceHistory* history = nullptr;         // in place of the stored records
    const ShardRenumbering* renumbering = nullptr;  // of the stages that lose their frames
};

// Returns the new checkpoints by their names in a repository. The directory has no sinks.
// kBusy: the old job must run once more, to finish what it was doing.
Result<std::map<std::string, Pieces>> writeEditedDirectory(const EditRequest& request,
                                                           Random& random);

// No sink knows this number or a higher one from this partition.
ShardId firstUnusedShard(const ControlState& control);

// Whether retention has deleted records that the new stages would read.
bool lacksStoredRows(const JobEdit& edit, const SavedPartition& saved);

// Whether the stored rows suit the tables that remain, and the new tables can be read. `uris` are
// those of all tables, with their secrets.
Status checkEditedTables(Disk& disk, const JobEdit& edit, const SourceDoors& doors,
                         const std::vector<std::string>& uris);

}  // namespace foreshard
