#include "engine/dataflow/node/parked_shards.h"

#include "engine/dataflow/node/node_driver.h"

#include <utility>

namespace foreshard {

void ParkedShards::park(std::map<ShardId, std::unique_ptr<ShardRunner>> runners,
                        const BoxEnds& ends)
{
    constexpr Nanos kAssignedWithin = 30s;
    parked_.clear();
    for (const BoxEnd& end : ends) {
        const auto found = runners.extract(end.shard);
        if (!found) continue;
        ShardRunner& runner = *found.mapped();
        const NodeShardReport report = runner.report();
        const bool outputsLost =
            runner.outputs_.newestForEdge() != 0 && report.outputFloor > end.outputN;
        if (report.applied > end.n || outputsLost || !runner.seam_->mayCheckpoint()) continue;
        // As a follower without an epoch, the runner announces no checkpoint that is under way.
        Parked& parked = parked_[end.shard];
        parked.epoch = std::exchange(runner.assigned_.epoch, {});
        parked.owned = !std::exchange(runner.assigned_.follows, true);
        // Only one edge cuts the frames of an epoch, so the logs agree up to such a frame.
        parked.framesMatch = end.epoch == parked.epoch
                             || (end.epoch != Epoch{} && end.epoch == runner.lastFrame_.epoch);
        runner.waiting_.clear();
        runner.context_.env.strand.postAfter(
            kAssignedWithin,
            parked.lifetime.guard([this, shard = end.shard] { parked_.erase(shard); }));
        parked.runner = std::move(found.mapped());
    }
}

std::unique_ptr<ShardRunner> ParkedShards::resume(const Assign& assign)
{
    const auto found = parked_.extract(assign.shard);
    if (!found) return nullptr;
    Parked& parked = found.mapped();
    ShardRunner& runner = *parked.runner;
    const CheckpointInfo newest = assign.chain.empty() ? CheckpointInfo{} : assign.chain.back();
    const bool saved = newest.n == runner.core_.appliedN() && newest.epoch <= parked.epoch;
    const bool staysOwner = !assign.follows && assign.epoch.value == parked.epoch.value + 1;
    const bool settled = !newest.setsBack && newest.slotsSince == assign.seam.since;
    const bool resumes = (parked.framesMatch || saved) && (staysOwner || !parked.owned) && settled;
    return resumes && runner.goOn(assign) ? std::move(parked.runner) : nullptr;
}

Status NodeDriver::changeLeader(std::uint32_t incarnation, const BoxEnds& ends,
                                bool sharesEdgeMemory)
{
    if (failure_) return *failure_;
    options_.sharesEdgeMemory = sharesEdgeMemory;
    options_.parked->park(std::exchange(shards_, {}), ends);
    loading_.clear();
    inbox_ = {};
    applied_.clear();
    latency_ = outputLatency_ = {};
    context_->incarnation = options_.incarnation = incarnation;
    ticks_.report = {};
    return env_.network.open(address_, env_.strand, std::bind_front(&NodeDriver::onMessage, this));
}

}  // namespace foreshard
