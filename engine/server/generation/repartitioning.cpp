#include "engine/common/base/crash_point.h"
#include "engine/job/archive/proof_range.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/generation/generation_switch.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/partition/predecessor.h"
#include "engine/storage/control_log/single_control_log.h"

#include <future>

namespace foreshard {
namespace {

// A sink in the mode `committed` receives the last outputs only with a checkpoint. If a request is
// lost, the shard's interval still ends.
Status requestLastCheckpoints(const ClusterBackup& cluster, const SavedJob& job,
                              const std::atomic<bool>& areNeeded)
{
    return runInParallel(job.folders.size(), [&](std::size_t partition) -> Status {
        FS_TRY(const ControlState state,
               SingleControlLog::read(*job.disks[partition], job.folders[partition]));
        FS_TRY(const StreamSchema schema, schemaOf(*job.disks[partition], job.folders[partition]));
        FS_TRY(const auto compiled, compileJob(schema));
        for (const auto& [shard, owner] : state.assignment.shards) {
            if (!areNeeded || state.assignment.logsSource(owner)
                || compiled->routeOf(owner.stage).to != OutputRoute::To::kSink)
                continue;
            Command command;
            command.id = 1;  // the client takes a reply with 0 for that to its own probe
            command.body = CheckpointCommand{shard};
            command.partition = static_cast<std::uint32_t>(partition);
            FS_TRY_STATUS(cluster.ask(command));
        }
        return {};
    });
}

Status seedFromSavepoint(const GenerationWork& preparation)
{
    const NextGeneration& next = preparation.next;
    const ClusterBackup& stop = preparation.stop;
    next.cluster.say("stopping the sources, and dividing the state among "
                     + std::to_string(next.roster.partitions) + " partitions");
    FS_TRY(const SavepointCut cut, preparation.stopSources());
    // The stopped partitions delete no checkpoint, so the division reads them in place.
    FS_TRY(const SavedJob job, copyStoppedJob(stop, cut));
    std::atomic<bool> needsCheckpoints{true};
    const auto requested = std::async(
        std::launch::async, [&] { return requestLastCheckpoints(stop, job, needsCheckpoints); });
    const Status seeded = seedCluster(job, next.words, next.roster, {}, next.cluster.patience);
    needsCheckpoints = false;
    if (!seeded.ok()) return seeded.error();
    requested.wait();
    crashPoint("change.built");
    return fenceGeneration(stop.here.roster, cut);
}

}  // namespace

Status repartition(const NextGeneration& next)
{
    return switchToGeneration(next, seedFromSavepoint).during("change the number of partitions");
}

}  // namespace foreshard
