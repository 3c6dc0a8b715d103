#include "engine/cluster/nodes/hosted_node.h"

#include "engine/common/wire/cluster_codec.h"

namespace foreshard {
namespace {

Bytes settingsOf(NodeJob job)
{
    job.boxEnds.clear();
    job.outputBytesMax = 0;  // follows the number of shards
    Welcome welcome;
    welcome.job = {std::move(job)};
    return encodeMachineMessage({kProtocol, 0, std::move(welcome)});
}

}  // namespace

Status HostedNode::begin(const NodeStart& start)
{
    Bytes settings = settingsOf(start.job);
    if (life_ && life_->port.life().term != start.life.term && life_->job == settings) {
        life_->port.enter(start.life);
        const Status resumed = life_->driver->changeLeader(
            start.life.incarnation, start.job.boxEnds, start.sharesEdgeMemory);
        if (resumed.ok()) return {};
    }
    life_.reset();
    FS_TRY(NodeOptions options, optionsFor_(start.job));
    options.incarnation = start.life.incarnation;
    options.sharesEdgeMemory = start.sharesEdgeMemory;
    options.edgeAhead = door_.edgeAhead;
    std::unique_ptr<Life> life(new Life{{door_, start.life}, std::move(settings)});
    options.parked = &life->parked;
    life->env.emplace(Env{env_.strand, env_.disk, life->port, env_.random});
    life->driver = std::make_unique<NodeDriver>(*life->env, std::move(options));
    FS_TRY_STATUS(life->driver->start());
    life_ = std::move(life);
    return {};
}

}  // namespace foreshard
