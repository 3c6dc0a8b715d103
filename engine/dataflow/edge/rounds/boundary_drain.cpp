#include "engine/dataflow/edge/rounds/boundary_drain.h"

#include "engine/common/base/mutant.h"
#include "engine/dataflow/edge/rounds/commit_points.h"
#include "engine/query/pipeline/output_mode.h"

#include <algorithm>

namespace foreshard {
namespace {

// RoundProgress::layouts has this key plus the number of each ending shard that has its boundary.
constexpr std::uint32_t kEndingShardKey = 1U << 31U;

}  // namespace

BoundaryDrain::BoundaryDrain(const RoundRules& rules, StageProgress& progress)
    : rules_(rules), progress_(progress)
{
    noteBatch();
}

void BoundaryDrain::noteBatch()
{
    watermarksMs_.clear();
    for (const EdgeStageReport& stage : progress_.stages)
        watermarksMs_.push_back(stage.watermarkMs);
}

bool BoundaryDrain::isBeingMerged(const ShardAssignment& owner) const
{
    return owner.into.there()
           && !progress_.rounds.layouts.contains(kEndingShardKey + owner.shard.value);
}

void BoundaryDrain::assign(const RouteTable& routes)
{
    routes_ = routes;
    const auto layouts = outputLayouts(rules_, routes);
    std::map<ShardId, Shard> known = std::exchange(shards_, {});
    std::set<ShardId> changed;
    for (const ShardAssignment& owner : routes.shards) {
        if (!layouts.contains(owner.stage)) continue;
        if (isBeingMerged(owner)) changed.insert({owner.shard, owner.into.shard});
        // A new shard gets its first frame in the batch after the boundary.
        if (progress_.shards[owner.shard].lastN == 0) changed.insert(owner.parent.shard);
    }
    for (const ShardAssignment& owner : routes.shards) {
        if (!layouts.contains(owner.stage) || !rules_.stages[owner.stage - 1].commits) continue;
        Shard& shard = shards_[owner.shard] = {owner.stage, known[owner.shard].heard};
        const auto logged = progress_.rounds.layouts.find(owner.stage);
        shard.drains =
            logged != progress_.rounds.layouts.end() && logged->second != layouts.at(owner.stage)
            && (!owner.into.there() || isBeingMerged(owner)) && !mutant(Mutant::kCommitPartOfStep);
        if (changed.contains(owner.shard)) shard.before = Epoch{owner.slotsSince.value - 1};
    }
}

void BoundaryDrain::heard(const Applied& applied)
{
    const auto found = shards_.find(applied.shard);
    if (found != shards_.end() && applied.n > found->second.heard.n) found->second.heard = applied;
}

// A shard with a new boundary has a new epoch, and repeats its Applied until it is subscribed.
void BoundaryDrain::probeSilent(const std::function<FrameNo(ShardId)>& confirmedN)
{
    for (auto& [id, shard] : shards_)
        shard.needsProbe = !shard.before && confirmedN(id) >= progress_.shards[id].lastN;
}

bool BoundaryDrain::holds(ShardId id) const
{
    const auto found = shards_.find(id);
    if (!isActive() || found == shards_.end() || !found->second.drains) return false;
    const Shard& shard = found->second;
    return shard.heard.n < progress_.shards[id].lastN
           || shard.heard.wakeMs <= watermarksMs_[shard.stage - 1];
}

std::vector<ShardId> BoundaryDrain::waiting() const
{
    std::vector<ShardId> all;
    for (const auto& [id, shard] : shards_)
        if (holds(id) && (shard.needsProbe || shard.heard.n == progress_.shards[id].lastN))
            all.push_back(id);
    return all;
}

void BoundaryDrain::stamp(FrameHeader& header)
{
    Shard& shard = shards_.at(header.shard);
    shard.needsProbe = false;
    header.n = ++progress_.shards[header.shard].lastN;
    header.epoch = shard.before.value_or(header.epoch);
    header.eventTimeMs = watermarksMs_[shard.stage - 1];
    if (rules_.stages[shard.stage - 1].holds || progress_.rounds.hasTransactions
        || progress_.rounds.hasFailures)
        sql::setOutputMode(header, sql::OutputMode::kHoldBack);
    // After a restart, the drain must resume with the same watermarks.
    for (std::size_t stage = 0; stage < watermarksMs_.size(); ++stage)
        if (rules_.stages[stage].commits)
            progress_.stages[stage].watermarkMs = watermarksMs_[stage];
}

std::optional<RouteTable> BoundaryDrain::finish()
{
    const auto isHeld = [this](const auto& shard) { return holds(shard.first); };
    if (!routes_ || std::ranges::any_of(shards_, isHeld)) return std::nullopt;
    auto& layouts = progress_.rounds.layouts;
    layouts.erase(layouts.lower_bound(kEndingShardKey), layouts.end());
    for (const ShardAssignment& owner : routes_->shards)
        if (owner.into.there() && shards_.contains(owner.shard))
            layouts[kEndingShardKey + owner.shard.value] = 0;
    return std::exchange(routes_, std::nullopt);
}

}  // namespace foreshard
