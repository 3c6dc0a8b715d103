#pragma once
// HostedNode is a node that outlives its engines. One NodeDriver follows the other as the engines
// say, and under a new engine the shards keep their state. Lives on the node's strand.
#include "engine/cluster/membership/node_port.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/dataflow/node/parked_shards.h"

namespace foreshard {

struct NodeStart {
    NodeLife life;
    NodeJob job;
    bool sharesEdgeMemory = false;  // see NodeOptions
};

class HostedNode {
public:
    // Everything but the incarnation and what concerns the way to the edge.
    using OptionsFor = std::function<Result<NodeOptions>(const NodeJob&)>;

    // The network of `env` is not used.
    HostedNode(Env env, NodeDoor door, OptionsFor optionsFor)
        : env_(env), door_(std::move(door)), optionsFor_(std::move(optionsFor))
    {
    }

    // After an error the node is silent until the next call.
    Status begin(const NodeStart& start);
    // Null while the node is silent.
    Network* port() { return life_ ? &life_->port : nullptr; }

private:
    struct Life {
        NodePort port;
        Bytes job;  // what must not change if the driver is to serve another engine
        std::optional<Env> env = {};
        std::unique_ptr<NodeDriver> driver = {};
        ParkedShards parked = {};
    };

    Env env_;
    NodeDoor door_;
    OptionsFor optionsFor_;
    std::unique_ptr<Life> life_;
};

}  // namespace foreshard
