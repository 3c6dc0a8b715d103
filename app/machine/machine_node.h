#pragma once
// MachineNode is the node of a machine with that role: a strand on which one NodeDriver follows the
// other as the leader says, and what guards its operator. Any thread may call. It lives as long as
// the process.
#include "engine/common/base/log.h"
#include "engine/cluster/membership/machine_door.h"
#include "engine/common/env/real/mapped_witness.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/dataflow/node/parked_shards.h"
#include "engine/query/operator/hang_watch.h"

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

class MachineNode {
public:
    struct Options {
        NodeId id;
        std::string dataDirectory;  // of the node alone
        std::uint64_t cluster = 0;
        LogSink log;
    };

    static Result<std::unique_ptr<MachineNode>> open(PosixDisk& disk, Random& random,
                                                     Options options);

    // Records on which the operator has ended earlier processes here.
    const std::vector<OperatorMark>& marks() const { return marks_; }
    void begin(MachineDoor& door, NodeLife life, NodeJob job);
    NodePulse pulse() const { return {beat_.load(std::memory_order_relaxed), strand_.behind()}; }

private:
    struct Life {
        MachineDoor::NodePort port;
        Bytes job;  // what must not change if the driver is to serve another leader
        std::optional<Env> env = {};
        std::unique_ptr<NodeDriver> driver = {};
        ParkedShards parked = {};
    };

    MachineNode(PosixDisk& disk, Random& random, Options options)
        : disk_(disk), random_(random), options_(std::move(options))
    {
    }
    Status start(MachineDoor& door, NodeLife life, const NodeJob& job);
    Status prepare(MachineDoor& door, const NodeJob& job);
    void watchRepository();

    PosixDisk& disk_;
    Random& random_;
    Options options_;
    std::unique_ptr<MappedWitness> witness_;
    std::vector<OperatorMark> marks_;
    std::atomic<std::uint64_t> beat_{0};
    // Of the strand. The operator outlives every life: a thread of the disk may still load with it.
    std::unique_ptr<CompiledJob> compiled_;
    std::unique_ptr<Life> life_;
    std::string failure_;  // said already
    std::uint64_t troubledFor_ = 0;  // seconds of this life
    std::optional<Env> watchEnv_;
    std::unique_ptr<HangWatch> hangs_;
    StrandThread watchStrand_{"fs-watch"};
    StrandThread strand_{"fs-node"};
};

}  // namespace foreshard
