#pragma once
// MachineNode is the node of a machine or of a worker: the strand of a HostedNode, and what guards
// its operator. Any thread may call. It lives as long as the process.
#include "engine/common/base/log.h"
#include "engine/cluster/nodes/hosted_node.h"
#include "engine/common/env/real/mapped_witness.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/quota_strand.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/control/view/silence.h"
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
        LogSink log;
        // Both may be empty, and are called on the node's strand.
        std::function<void(NodeOptions&)> adjust = {};
        std::function<void(const Error&)> failed = {};  // to start
    };

    static Result<std::unique_ptr<MachineNode>> open(PosixDisk& disk, Random& random,
                                                     Options options);

    // Records on which the operator has ended earlier processes here.
    const std::vector<OperatorMark>& marks() const { return marks_; }
    // `door` is the same each time.
    void begin(NodeDoor door, NodeStart start);
    QuotaStrand& strand() { return metered_; }
    NodePulse pulse() const { return {beat_.load(std::memory_order_relaxed), strand_.behind()}; }

private:
    MachineNode(PosixDisk& disk, Random& random, Options options)
        : disk_(disk), random_(random), options_(std::move(options))
    {
    }
    Result<NodeOptions> optionsFor(const NodeJob& job);
    Status prepare(const NodeJob& job);
    void watchRepository();

    PosixDisk& disk_;
    Random& random_;
    Options options_;
    std::unique_ptr<MappedWitness> witness_;
    std::vector<OperatorMark> marks_;
    std::atomic<std::uint64_t> beat_{0};
    // Of the strand. The operator outlives every life: a thread of the disk may still load with it.
    std::unique_ptr<CompiledJob> compiled_;
    std::optional<HostedNode> node_;
    std::string failure_;  // said already
    std::uint64_t troubledFor_ = 0;  // seconds of this life
    std::optional<Env> watchEnv_;
    std::unique_ptr<HangWatch> hangs_;
    StrandThread watchStrand_{"fs-watch"};
    StrandThread strand_{"fs-node"};
    QuotaStrand metered_{strand_};
};

}  // namespace foreshard
