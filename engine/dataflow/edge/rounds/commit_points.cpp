#include "engine/dataflow/edge/rounds/commit_points.h"

#include "engine/common/base/split_mix.h"

#include <algorithm>

namespace foreshard {

std::map<std::uint32_t, std::uint64_t> outputLayouts(const RoundRules& rules,
                                                     const RouteTable& routes)
{
    std::map<std::uint32_t, std::uint64_t> layouts;
    for (const ShardAssignment& owner : routes.shards)
        if (owner.stage > 0 && rules.stages[owner.stage - 1].isOutput && !owner.slots.empty())
            layouts[owner.stage] +=
                SplitMix64(owner.slotsSince.value << 32U | owner.shard.value).next();
    return layouts;
}

void CommitPoints::assign(const RouteTable& routes)
{
    noteShards(routes);
    for (const auto& [stage, layout] : outputLayouts(rules_, routes))
        if (std::exchange(progress_.rounds.layouts[stage], layout) != layout) addBoundary(stage);
    sendBoundaries();
}

void CommitPoints::noteShards(const RouteTable& routes)
{
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0 || !rules_.stages[owner.stage - 1].isOutput) continue;
        shards_.insert(before.extract(owner.shard));
        shards_[owner.shard].stage = owner.stage;
    }
    for (OutputRound& boundary : progress_.rounds.boundaries)
        std::erase_if(boundary.ends,
                      [this](const RoundEnd& end) { return !shards_.contains(end.shard); });
    sendBoundaries();
}

void CommitPoints::addBoundary(std::uint32_t stage)
{
    OutputRound boundary{stage};
    for (const auto& [id, shard] : shards_)
        if (const FrameNo n = progress_.shards[id].lastN; shard.stage == stage && n > 0)
            boundary.ends.push_back({id, n});
    if (!boundary.ends.empty()) progress_.rounds.boundaries.push_back(std::move(boundary));
}

void CommitPoints::addFinal()
{
    for (const auto& [stage, layout] : progress_.rounds.layouts)
        addBoundary(stage);
    sendBoundaries();
}

void CommitPoints::heard(const Applied& applied)
{
    const auto found = shards_.find(applied.shard);
    if (found == shards_.end() || applied.n <= found->second.heard) return;
    found->second.heard = applied.n;
    found->second.sinkN = applied.sinkN;
    hasSink_ = hasSink_ || applied.sinkN > 0;
    sendBoundaries();
}

void CommitPoints::sendBoundaries()
{
    const auto isHeard = [this](const RoundEnd& end) {
        return shards_.at(end.shard).heard >= end.n;
    };
    for (OutputRound& boundary : progress_.rounds.boundaries) {
        if (boundary.isApplied || !std::ranges::all_of(boundary.ends, isHeard)) continue;
        boundary.isApplied = true;
        for (RoundEnd& end : boundary.ends)
            end.neededN = std::min(end.n, shards_.at(end.shard).sinkN);
        send(boundary);
    }
}

void CommitPoints::add(OutputRound round)
{
    std::erase_if(progress_.rounds.boundaries,
                  [&round](const OutputRound& boundary) { return boundary.stage == round.stage; });
    // Frames without outputs make no new point.
    for (RoundEnd& end : round.ends)
        end.n = end.neededN;
    send(std::move(round));
}

void CommitPoints::send(OutputRound round)
{
    std::erase_if(round.ends, [](const RoundEnd& end) { return end.neededN == 0; });
    if (round.ends.empty() || newest_[round.stage] == round) return;
    unsent_.push_back(round);
    newest_[round.stage] = std::move(round);
}

void CommitPoints::repeat(std::vector<OutputRound> next)
{
    for (const auto& [stage, round] : newest_)
        unsent_.push_back(round);
    if (hasSink_) std::ranges::move(next, std::back_inserter(unsent_));
}

}  // namespace foreshard
