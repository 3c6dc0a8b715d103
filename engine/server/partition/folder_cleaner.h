#pragma once
// FolderCleaner deletes the directories of partitions that have moved to another machine. It keeps
// a directory while a return would be likely, as in a rolling restart, and until the leader
// confirms that every partition is running. Lives as long as the generation.
#include "engine/server/partition/worker/worker_processes.h"

namespace foreshard {

class FolderCleaner {
public:
    // `workers` lives on the strand of `env`.
    FolderCleaner(const MachineOptions& options, const Membership& here, Env& env,
                  const WorkerProcesses& workers);

private:
    void tick();
    Status sweep();
    std::vector<std::uint32_t> unusedFolders();
    Status discard(std::uint32_t partition);

    const MachineOptions& options_;
    std::string machine_;
    std::uint32_t partitions_;
    std::string folder_;  // of the generation
    std::string trash_;
    Env& env_;
    const WorkerProcesses& workers_;
    StrandThread strand_{"fs-cleaner"};
};

}  // namespace foreshard
