#pragma once
// ParkedShards holds a node's shards between two leaders of a cluster. A parked shard applies and
// reports nothing. It resumes with its state if the new leader assigns it to this node and has all
// that the shard has applied. Lives on the node's strand, and must not outlive the NodeDriver.
#include "engine/dataflow/node/shard_runner.h"

#include <map>
#include <memory>

namespace foreshard {

class ParkedShards {
public:
    // Replaces the parked shards, and discards those that are ahead of `ends`.
    void park(std::map<ShardId, std::unique_ptr<ShardRunner>> runners, const BoxEnds& ends);
    // Null: the shard has to be restored.
    std::unique_ptr<ShardRunner> resume(const Assign& assign);

private:
    struct Parked {
        std::unique_ptr<ShardRunner> runner;
        Epoch epoch;
        bool owned = false;
        bool framesMatch = false;  // the new leader provably has the frames that were applied
        Lifetime lifetime = {};
    };
    std::map<ShardId, Parked> parked_;
};

}  // namespace foreshard
