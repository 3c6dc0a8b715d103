#pragma once
// The client's side of a change of generation (docs/internals/generations.md). Calls block.
#include "app/backup/cluster_backup.h"

#include <atomic>

namespace foreshard {

struct JobEdit;

struct NextGeneration {
    ClusterBackup cluster;  // the running generation; without `to`
    Roster roster;          // after the switch
    RunWords words;         // of its settings
    bool acceptsPartial = false;
    // Keeps the running generation if the new one has rejected too many rows.
    std::function<Status(const SourceSnapshot&)> checkRejects;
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

// Divides the state of a savepoint among the new partitions. The sinks continue.
Status repartition(const NextGeneration& next);

// Says what reprocess() would delete from the sinks and miss of the input, or why it would refuse.
// Changes nothing.
Result<std::vector<std::string>> checkReprocessing(const NextGeneration& next);
// Runs the new job over the retained input while the old one serves. REQUIRES: checkReprocessing().
Status reprocess(const NextGeneration& next);

struct EditPreview {
    std::vector<std::string> notes;
    bool discards = false;  // state, or all previous sinks
};
// As checkReprocessing(), for editJob().
Result<EditPreview> checkEditing(const NextGeneration& next, const JobEdit& edit);
// Seeds the partitions with their kept stages, and with the earlier input of the new ones
// (docs/internals/edits.md). REQUIRES: checkEditing().
Status editJob(const NextGeneration& next, const JobEdit& edit);

}  // namespace foreshard
