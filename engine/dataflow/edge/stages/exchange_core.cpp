#include "engine/dataflow/edge/stages/exchange_core.h"

#include "engine/common/base/mutant.h"

#include <utility>

namespace foreshard {

ExchangeCore::ExchangeCore(const sql::Plan& plan, bool skipsLostInput)
    : queues_(plan.stages.size()), skipsLostInput_(skipsLostInput)
{
    for (std::size_t stage = 0; stage < queues_.size(); ++stage)
        queues_[stage].feedsStages = !plan.stages[stage].output;
}

std::vector<ShardId> ExchangeCore::assign(const RouteTable& routes, const ProgressByShard& progress)
{
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0) continue;
        Shard& shard = shards_[owner.shard];
        if (const auto known = before.extract(owner.shard))
            shard = known.mapped();
        else if (const auto stored = progress.find(owner.shard); stored != progress.end())
            shard.accepted = shard.durable = stored->second.outputN;
        FS_CHECK(owner.stage <= queues_.size());
        shard.stage = owner.stage - 1;
        shard.node = owner.node;
        shard.epoch = owner.epoch;
    }
    std::vector<ShardId> ended;
    ended.reserve(before.size());
    for (const auto& [id, shard] : before)
        ended.push_back(id);
    return ended;
}

bool ExchangeCore::isOwner(const Tenure& tenure, NodeId node) const
{
    const auto found = shards_.find(tenure.shard);
    if (found == shards_.end()) return false;
    return node == found->second.node || tenure.epoch > found->second.epoch;
}

Result<ExchangeCore::Verdict> ExchangeCore::judge(const OutputBatch& batch) const
{
    if (!isOwner(batch, batch.node)) return Verdict::kIgnore;
    const Shard& shard = shards_.at(batch.shard);
    if (!queues_[shard.stage].feedsStages) return Verdict::kIgnore;
    if (mutant(Mutant::kDuplicateStageOutput) && batch.n == shard.accepted) return Verdict::kAccept;
    if (batch.n <= shard.durable) return Verdict::kConfirm;
    if (batch.n <= shard.accepted) return Verdict::kIgnore;
    if (batch.previous == shard.accepted) return Verdict::kAccept;
    if (batch.previous < shard.accepted && skipsLostInput_) return Verdict::kAccept;
    if (batch.previous > shard.accepted && batch.floor <= shard.accepted) return Verdict::kIgnore;
    return Error{Errc::kCorrupt,
                 "the outputs of " + nameOf(batch.shard) + " resume after frame "
                     + std::to_string(batch.previous) + ", but the next stage has them up to frame "
                     + std::to_string(shard.accepted)
                     + ": a checkpoint does not match the buffer boxes: run `foreshard verify`, "
                       "and restore the data directory from a backup"};
}

void ExchangeCore::accept(StageOutput output)
{
    Shard& shard = shards_.at(output.shard);
    FS_CHECK(output.n > shard.accepted || mutant(Mutant::kDuplicateStageOutput));
    shard.accepted = output.n;
    Queue& queue = queues_[shard.stage];
    FS_CHECK(queue.feedsStages);
    queue.bytes += output.packed.size();
    queue.outputs.push_back(std::move(output));
}

std::vector<StageOutput> ExchangeCore::take(std::size_t stage, std::uint64_t bytes,
                                            const Limit& limit)
{
    FS_CHECK(stage < queues_.size());
    Queue& queue = queues_[stage];
    std::vector<StageOutput> taken;
    auto next = queue.outputs.begin();
    for (std::uint64_t size = 0; next != queue.outputs.end() && (taken.empty() || size < bytes);) {
        if (limit && next->n > limit(next->shard)) {
            ++next;
            continue;
        }
        const StageOutput& output = taken.emplace_back(std::move(*next));
        next = queue.outputs.erase(next);
        queue.bytes -= output.packed.size();
        // Equal values take no bytes until they are decoded.
        size += output.packed.size() + output.rows * sizeof(Offset);
    }
    FS_CHECK(!queue.outputs.empty() || queue.bytes == 0);
    return taken;
}

void ExchangeCore::durable(ShardId id, FrameNo n)
{
    if (const auto found = shards_.find(id); found != shards_.end()) found->second.durable = n;
}

std::optional<OutputTaken> ExchangeCore::confirmation(ShardId id) const
{
    const auto found = shards_.find(id);
    if (found == shards_.end() || found->second.durable == 0) return std::nullopt;
    const Shard& shard = found->second;
    return OutputTaken{{id, shard.epoch}, shard.node, shard.durable, std::nullopt};
}

}  // namespace foreshard
