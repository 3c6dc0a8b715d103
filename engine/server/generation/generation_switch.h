#pragma once
// The client's side of a change of generation (docs/internals/generations.md). Calls block.
#include "engine/job/change/change_plan.h"
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/sql/database_positions.h"

#include <atomic>

namespace foreshard {

struct SourceUri;

// Of a change that the leader runs for a client. The leader then waits for the new partitions.
struct GenerationTask {
    std::function<void(const std::string&)> say;
    std::function<bool()> isCancelled;
    bool replacesFailingJob = false;  // which cannot take a savepoint
};

struct NextGeneration {
    ClusterBackup cluster;  // the running generation; without `to`
    Roster roster;          // after the switch
    RunWords words;         // of its settings
    bool acceptsPartial = false;
    // Keeps the running generation if the new one has rejected too many rows.
    std::function<Status(const SourceSnapshot&)> checkRejects;
    std::optional<GenerationTask> task;
    // Roster::runStream of earlier versions, whose detached sinks reprocessing may rewrite.
    std::vector<std::uint64_t> earlierStreams;
    std::vector<LeftSlot> leftSlots;  // of the running job; dropped after the switch
};

// What a preparation may use.
struct GenerationWork {
    const NextGeneration& next;
    ClusterBackup stop;  // for the stopping savepoint; `to` is a missing folder for any purpose
    const std::atomic<bool>& isAbandoned;
    // Run right after the switch, or destroyed if there is none. The workers make up for a failure.
    std::vector<std::function<Status()>>& afterSwitch;

    Result<SavepointCut> stopSources() const;
};

// `prepare` stops the sources, and writes the new generation's logs and checkpoints. If it fails,
// the old generation resumes. Returns once every new partition runs.
Status switchToGeneration(const NextGeneration& next,
                          const std::function<Status(const GenerationWork&)>& prepare);

// Accepts every source that is not one file or folder.
Status checkFileExists(const NextGeneration& next, const SourceUri& uri);
// kInvalid: the first rows of a file do not fit the job.
Status tryFirstRows(const StreamSchema& schema);
// For a cluster without a job. The check tries the sources and sinks, and describes them.
Result<std::vector<std::string>> checkFirstJob(const NextGeneration& next);
Status switchToFirstJob(const NextGeneration& next);

// Divides the state of a savepoint among the new partitions. The sinks continue.
Status repartition(const NextGeneration& next);

// ChangeFacts::examine for reprocess(): adds what it would delete from the sinks and miss of the
// input. Changes nothing.
Status checkReprocessing(const NextGeneration& next, ChangePlan& plan);
// Repeats its check of single files, once the new job has opened them.
Status checkFilesHaveNotShrunk(const NextGeneration& next, const StreamSchema& schema);
// Its part that concerns the sinks.
Status checkSinkRewrites(const NextGeneration& next, ChangePlan& plan);
// kInvalid: a sink of the catalog has the destination of one of `sinks`. Only a control machine can
// tell.
Status checkSinksAreFree(const NextGeneration& next, const std::vector<SinkUri>& sinks);
// Runs the new job over the retained input while the old one serves. REQUIRES: checkReprocessing().
// `seed` may first give the new job a state.
Status reprocess(const NextGeneration& next,
                 const std::function<Status(const GenerationWork&)>& seed = {});

// An earlier generation, whose logs and checkpoints are a savepoint of its job.
struct EndedGeneration {
    Roster roster;
    SavepointCut cut;
};
// As checkReprocessing() and reprocess(), but the job reads only the input after the savepoint.
// REQUIRES: `next` has the settings and the number of partitions of `ended`.
Status checkSavepointReturn(const NextGeneration& next, const EndedGeneration& ended,
                            ChangePlan& plan);
Status reprocessFromSavepoint(const NextGeneration& next, const EndedGeneration& ended);

// The files that a rewrite also empties: those of an earlier generation with more partitions.
void noteSurplusFiles(const NextGeneration& next, const SinkUri& sink,
                      std::vector<std::string>& notes);

// As checkReprocessing(), for editJob().
Status checkEditing(const NextGeneration& next, ChangePlan& plan);
// Its proof that the brokers are still the ones that were read.
Status checkSourcesResume(const NextGeneration& next, const StreamSchema& schema);
// Its check of the input, for ChangePlan::rereadsSources.
Status checkRereading(const NextGeneration& next, ChangePlan& plan);
// Seeds the partitions with their kept stages, and with the earlier input of the new ones
// (docs/internals/edits.md). REQUIRES: checkEditing().
Status editJob(const NextGeneration& next, const ChangePlan& plan);

}  // namespace foreshard
