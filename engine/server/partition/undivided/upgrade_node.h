#pragma once
// The node of an upgraded machine while a leader of data format 2 or 3 still runs the job. That
// leader knows no workers, so the node runs in the machine's own process, as long as that lives.
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/server/machine/machine_node.h"
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

class UpgradeNode {
public:
    Status open(const MachineOptions& machine, const Membership& here)
    {
        disk_.keepPrivate(machine.folder.path);
        disk_.startThreads();
        FS_TRY(node_, MachineNode::open(disk_, random_,
                                        {here.self.node, machine.folder.nodeData(),
                                         here.roster.cluster, machine.log}));
        return {};
    }
    // `made` is the machine that gets these options.
    void addTo(PartitionMachine::Options& options, std::optional<PartitionMachine>& made)
    {
        options.marks = node_->marks();
        options.beginNode = [this, &made](NodeLife life, const NodeJob& job) {
            node_->begin(made->door().nodeDoor(), {life, job});
        };
        options.pulse = [this] { return node_->pulse(); };
    }

private:
    PosixDisk disk_;
    SystemRandom random_;
    std::unique_ptr<MachineNode> node_;
};

}  // namespace foreshard
