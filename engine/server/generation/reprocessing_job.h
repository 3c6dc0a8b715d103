#pragma once
// TemporaryCluster runs the next generation without its sinks, as a cluster of one machine on
// loopback. That machine is a child, and ends with this object or this process. Calls block.
#include "engine/server/generation/generation_switch.h"
#include "engine/server/provision/child_process.h"

namespace foreshard {

class TemporaryCluster {
public:
    // Borrows `preparation`.
    static Result<TemporaryCluster> start(const GenerationWork& preparation);

    const MachineFolder& folder() const { return folder_; }
    const Roster& roster() const { return roster_; }

    // Returns once the job has read what its sources had a moment ago. Fails if a worker
    // keeps exiting, or if a partition fails for longer than the command's timeout.
    Result<ClusterSnapshot> catchUp(std::optional<Nanos> patience);
    // Afterwards, nothing writes to the generation's logs and directories.
    Status stop();

private:
    explicit TemporaryCluster(const GenerationWork& preparation)
        : preparation_(&preparation), folder_{preparation.stop.to}
    {
    }
    // Nothing while the machine or a partition starts or fails.
    Result<std::optional<ClusterSnapshot>> look();
    Status noteFailure(const PartitionSnapshot& row);

    const GenerationWork* preparation_;
    MachineFolder folder_;
    Roster roster_;
    std::unique_ptr<ChildProcess> machine_;
    std::string problem_;  // empty once all partitions run again
    std::chrono::steady_clock::time_point failingSince_;
};

}  // namespace foreshard
