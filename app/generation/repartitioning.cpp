#include "app/backup/cluster_restore.h"
#include "app/generation/generation_switch.h"

namespace foreshard {
namespace {

// The stopped partitions may still be writing their last outputs.
constexpr Nanos kSinksFinishWithin = 15s;

Status seedFromSavepoint(const GenerationWork& preparation)
{
    const NextGeneration& next = preparation.next;
    next.cluster.say("stopping the sources, and dividing the state among "
                     + std::to_string(next.roster.partitions) + " partitions");
    FS_TRY_STATUS(backUpCluster(preparation.stop));
    FS_TRY(const SavedJob job, SavedJob::open(preparation.stop.to));
    return seedCluster(job, next.words, next.roster, {}, kSinksFinishWithin);
}

}  // namespace

Status repartition(const NextGeneration& next)
{
    return switchToGeneration(next, seedFromSavepoint).during("change the number of partitions");
}

}  // namespace foreshard
