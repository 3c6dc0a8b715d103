#pragma once
// Gathers the facts for planRestore(), and executes its plan (docs/internals/savepoints.md).
// Connects to the sources and sinks, and blocks.
#include "engine/job/change/restore_planner.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/server/backup/backup_folder.h"

namespace foreshard {

class SinkRestore {
public:
    struct Request {
        std::shared_ptr<SavedJob> job;
        std::vector<SinkUri> sinks;
        std::vector<std::string> sources;  // with their secrets
        RestoreConsent consent = {};
        // kBusy if a sink that is ahead still advances. Takes seconds, and misses an idle job.
        bool expectsStoppedJob = false;
    };

    // Changes nothing.
    static Result<SinkRestore> examine(const Request& request);

    const RestorePlan& plan() const { return plan_; }
    // Those of the request.
    const std::vector<std::string>& sources() const { return sources_; }
    // The saved job, or a temporary copy of it with the plan's shard numbers.
    Result<std::shared_ptr<SavedJob>> jobToRestore();
    // The only step that writes to a sink.
    Status rewindTables() const;

private:
    Status writeRenumbered(std::uint32_t partition, const DataDirectory& to) const;

    std::shared_ptr<SavedJob> job_;
    std::vector<std::string> sources_;
    RestoreFacts facts_;
    RestorePlan plan_;
    std::shared_ptr<void> temporary_;
};

// A sink that was added after a backup is new to the restored directory, which would replace its
// rows. kGap: the sink is ahead, and the sources cannot supply those rows again.
Status checkAddedSinks(const SinkSettings& settings, const std::vector<std::string>& sources);

}  // namespace foreshard
