#pragma once
// The `local` provisioner of an engine whose nodes are threads. A node's ordinal is its number, so
// the node count of the shard map records which nodes are in service. Pure.
#include "engine/control/control_options.h"
#include "engine/control/pool/node_provider.h"
#include "engine/control/view/effects.h"

#include <vector>

namespace foreshard {

class ThreadNodes final : public NodeProvider {
public:
    ThreadNodes(const ControlOptions& options, const NodeSupervisor& supervisor, std::size_t count)
        : options_(options), supervisor_(supervisor), readyAt_(count), started_(options.nodes)
    {
    }

    PoolMembers members(Instant now) const override
    {
        PoolMembers members;
        for (NodeId node{0}; isReady(node, now); ++node.value) {
            PoolMember& member = members[node];
            if (node.value < options_.places.size()) member.place = options_.places[node.value];
            member.ordinal = node.value;
            member.running = supervisor_.newestIncarnation(node) > 0;
        }
        return members;
    }
    std::uint32_t scaleMax() const override { return nodeSeats(options_); }
    std::optional<Status> outcome() const override { return Status{}; }
    void scale(Instant now, std::uint32_t count) override
    {
        readyAt_.resize(count, now + options_.provisionDelay);
    }

    // Starts the nodes that enter service for the first time.
    void start(Instant now, Effects& effects)
    {
        for (; isReady(NodeId{started_}, now); ++started_) {
            if (supervisor_.newestIncarnation(NodeId{started_}) == 0)
                effects.add(RestartNode{NodeId{started_}});
        }
    }

private:
    bool isReady(NodeId node, Instant now) const
    {
        return node.value < readyAt_.size() && readyAt_[node.value] <= now;
    }

    const ControlOptions& options_;
    const NodeSupervisor& supervisor_;
    std::vector<Instant> readyAt_;
    std::uint32_t started_;
};

}  // namespace foreshard
