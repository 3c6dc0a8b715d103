#pragma once
// Plans how a restored SQL job continues its sinks, which are usually ahead of the backup
// (docs/internals/changes.md). Pure, except for SavedOutputs::of().
#include "engine/job/change/change_plan.h"
#include "engine/job/edit/shard_renumbering.h"

#include <set>

namespace foreshard {

class SavedPartition;

// What one partition has written to a sink.
struct SinkContent {
    std::uint64_t stream = 0;  // 0: nothing
    ShardFrames frames;
    bool isCertain = true;                            // the rows end where the progress says
    std::map<std::string, std::uint64_t> marks = {};  // of a store's progress
};

// What one partition of a backup has emitted.
struct SavedOutputs {
    struct Shard {
        std::uint32_t stage = 0;
        FrameNo confirmedN = 0;  // the outputs up to here cannot be sent again
        FrameNo lastN = 0;
    };

    std::map<ShardId, Shard> shards;  // of the output stages
    ShardId firstUnused;

    // Reads checkpoints.
    static Result<SavedOutputs> of(const SavedPartition& saved, const sql::Plan& plan);
    bool isAfterBackup(ShardId shard, FrameNo n) const;
};

struct RestoreFacts {
    struct Sink {
        SinkUri uri;
        std::uint32_t stage = 0;
        bool converges = false;  // a table whose keys the job writes again and never deletes
        bool retracts = false;
        bool isRewritable = false;  // a table whose rows follow from the backup's state
        // At least one for each saved partition. The lost job may have had more partitions.
        std::vector<SinkContent> parts = {};
    };

    std::uint64_t stream = 0;  // of partition 0
    std::vector<SavedOutputs> partitions = {};
    std::vector<Sink> sinks = {};
    // Why the sources cannot resume at the backup; empty if they can. Asked at most once.
    std::function<std::string()> findLostInput = {};

    // Also for a partition that the backup does not have.
    SavedOutputs outputsOf(std::size_t partition) const;
};

struct RestorePlan : ChangePlan {
    std::set<std::uint32_t> renumberedStages = {};
    std::vector<ShardRenumbering> renumberings = {};  // by partition
};

// What the user allows. Without `resinks`, no plan deletes a row.
struct RestoreConsent {
    bool acceptsRepeats = false;
    bool resinks = false;
};

RestorePlan planRestore(const RestoreFacts& facts, RestoreConsent consent);

}  // namespace foreshard
