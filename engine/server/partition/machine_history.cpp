#include "engine/server/partition/machine_history.h"

#include "engine/cluster/history/cluster_recorder.h"
#include "engine/common/env/real/background_priority.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/status/machine_silence.h"
#include "engine/server/host/history_file.h"

namespace foreshard {

Status MachineHistory::open(const MachineOptions& machine, Network& network, std::uint64_t bytesMax)
{
    file_ = {DataDirectory(machine.folder.path).history(), bytesMax,
             std::bind_front(machine.log, LogLevel::kWarning)};
    if (bytesMax == 0 || !createHistoryFile(file_.path, machine.log)) return {};
    strand_.emplace("fs-history").post(useBackgroundPriority);
    writer_.emplace(*strand_,
                    HistoryDriver::Options{machine.folder.path, bytesMax, file_.trouble, {}, true});
    strand_->post([this] { writer_->start(); });
    readStrand_.emplace("fs-history-read").post(useBackgroundPriority);
    return reader_.emplace(network, file_.path).start(*readStrand_);
}

void MachineHistory::addTo(PartitionMachine::Options& machine)
{
    HistoryOutlet outlet;
    if (writer_) {
        outlet.record = machine.onHistory = std::bind_front(&HistoryDriver::record, &*writer_);
        outlet.sample = [this](ClusterSnapshot status) {
            writer_->sample(std::make_shared<const ClusterSnapshot>(std::move(status)));
        };
    }
    machine.services.emplace_back(std::bind_front(makeClusterRecorder, outlet));
}

void MachineHistory::connect(ServiceNetwork& network)
{
    if (strand_) strand_->post([this, &network] { mirror_.emplace(*strand_, network, file_); });
}

void MachineHistory::tick(const Roster& roster, const RosterKeeper& keeper, bool leads)
{
    if (!strand_ || isTicking_.exchange(true)) return;
    std::set<std::string> peers;
    for (const Machine& one : roster.machines)
        if (one.is(MachineRole::kControl) && one.key != keeper.self().key) peers.insert(one.name);
    // Only a leader hears all machines.
    for (const MachineSnapshot& one : keeper.machines())
        if (leads && (one.lastHeardMs < 0 || one.lastHeardMs > kMachineSilentAfterMs))
            peers.erase(one.name);
    strand_->post([this, leads, peers = std::move(peers)] {
        mirror_->tick(leads, peers);
        isTicking_ = false;
    });
}

}  // namespace foreshard
