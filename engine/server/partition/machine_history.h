#pragma once
// MachineHistory runs a control machine's history file: its writer, its reader and its mirror.
// Lives as long as the process.
#include "engine/cluster/history/history_mirror.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/storage/history/history_driver.h"
#include "engine/storage/history/history_service.h"

namespace foreshard {

class MachineHistory {
public:
    // Without this call, or with `bytesMax` 0, only the milestones are kept.
    Status open(const MachineOptions& machine, Network& network, std::uint64_t bytesMax);
    // Call after all other services have been added.
    void addTo(PartitionMachine::Options& machine);
    // Borrows the network.
    void connect(ServiceNetwork& network);
    // Call once a second, on the machine's strand.
    void tick(const Roster& roster, const RosterKeeper& keeper, bool leads);

private:
    HistoryMirror::Options file_;
    std::optional<StrandThread> strand_;
    std::optional<StrandThread> readStrand_;
    std::optional<HistoryDriver> writer_;
    std::optional<HistoryService> reader_;
    std::optional<HistoryMirror> mirror_;  // on strand_
    std::atomic<bool> isTicking_{false};
};

}  // namespace foreshard
