#pragma once
// Turns the saved partitions of a job into the first state of another number of partitions
// (docs/internals/savepoints.md). Writes nothing. Blocks.
#include "engine/common/env/file_tree.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/job/generation/saved_partition.h"

namespace foreshard {

struct GenerationOptions {
    StreamSchema schema;  // without shuffles
    std::uint32_t partitions = 1;
    std::uint32_t shards = 1;  // of each partition and stage
    IntervalPolicySetting policy = {};
    FileTree* files = nullptr;  // for the sources
    WallMillis wallMs = 0;
    std::vector<SlotRange> savedSlots = {};  // of the old stages; empty: the job was never edited
    // Each thread has one old shard in memory at a time.
    std::size_t threads = 1;
    // Calls the function with each number below the count, possibly at the same time. Required.
    std::function<Status(std::size_t, const std::function<Status(std::size_t)>&)> runThreads = {};
};

struct NewPartition {
    Bytes control;  // a control log journal
    std::vector<SourceAid> files;
    std::map<ShardId, FrameNo> frames;  // of the checkpoints
    SourcePosition position;
    std::map<std::string, Pieces> checkpoints;  // by the name of the object
};

struct Generation {
    std::vector<NewPartition> partitions;  // none: the job has not read anything
    std::vector<std::map<ShardId, SavedShard>> oldShards;
};

// kUnsupported names what cannot be divided. REQUIRES: `old` ran partitionJob() of the schema.
Result<Generation> divideJob(const std::vector<SavedPartition>& old,
                             const GenerationOptions& options);

// The files that a source needs beside its position.
Result<std::vector<SourceAid>> readSourceAids(Disk& disk, const DataDirectory& data);

}  // namespace foreshard
