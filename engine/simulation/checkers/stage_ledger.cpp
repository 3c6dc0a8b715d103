#include "engine/simulation/checkers/stage_ledger.h"

#include "engine/query/pipeline/stage/entry_layout.h"

namespace foreshard::sim {

std::uint64_t digestOf(const KeyedState& state)
{
    const StageFigures figures = sql::stageFiguresOf(state);
    std::uint64_t digest = 0;
    for (const std::uint64_t count :
         {figures.rowsIn, figures.rowsOut, figures.late, figures.valueErrors})
        digest = digest * 1'000'003 + count;
    const std::size_t fixedBytes = state.keyed().initial().size();
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (!state.keyed().isSpent(value))
            digest += textHash(Bytes(key).append(value.fixed, fixedBytes).append(value.rest));
    });
    state.finalRows().forEach([&](const FinalRows::Row& row) { digest += textHash(row.packed); });
    return digest;
}

void StageLedger::onRoutes(const RouteTable& routes)
{
    for (const ShardAssignment& shard : routes.shards) {
        const auto [known, added] = shards.try_emplace(shard.shard, shard);
        if (added && shard.parent.there()) reshards.push_back({shard.parent, shard});
        if (shard.into.there() && !known->second.into.there())
            reshards.push_back({shard.into, shard});
        known->second = shard;
    }
}

void StageLedger::onOutput(const OutputBatch& batch)
{
    outputs[{batch.shard, batch.n}].insert(batch.packed);
}

void StageLedger::onCheckpoint(const CheckpointInfo& info, const KeyedState& state)
{
    digests[{info.shard, info.slotsSince, info.n}].insert(digestOf(state));
}

}  // namespace foreshard::sim
