#pragma once
// ReprocessingJob runs the next generation without its sinks, as one of the cluster's jobs on
// this machine. The leader ends that job with the change. Calls block.
#include "engine/server/generation/generation_switch.h"

namespace foreshard {

class ReprocessingJob {
public:
    // Borrows `preparation`.
    static Result<ReprocessingJob> start(const GenerationWork& preparation);

    const MachineFolder& folder() const { return folder_; }
    const Roster& roster() const { return roster_; }

    // Returns once the job has read what its sources had a moment ago. Fails if a worker
    // keeps exiting, or if a partition fails for longer than the command's timeout.
    Result<ClusterSnapshot> catchUp(std::optional<Nanos> patience);
    // Afterwards, nothing writes to the generation's logs and directories.
    Status stop();

private:
    explicit ReprocessingJob(const GenerationWork& preparation)
        : preparation_(&preparation), folder_{preparation.stop.to, preparation.stop.folder.home()}
    {
    }
    Status askLeaderTo(JobAction action) const;
    // Nothing while the job or a partition starts or fails.
    Result<std::optional<ClusterSnapshot>> look();
    Status noteFailure(const PartitionSnapshot& row);

    const GenerationWork* preparation_;
    MachineFolder folder_;
    Roster roster_;
    std::shared_ptr<void> lock_;  // after stop()
    std::string problem_;         // empty once all partitions run again
    std::chrono::steady_clock::time_point failingSince_;
    std::chrono::steady_clock::time_point heardAt_ = std::chrono::steady_clock::now();
};

// Waits until no worker of a reprocessing job uses the folder, and keeps the machine from starting
// one. Null if the folder does not exist.
Result<std::shared_ptr<void>> lockNextFolder(const std::string& folder);

}  // namespace foreshard
