#include "engine/control/view/stage_probes.h"

#include <algorithm>

namespace foreshard {

bool StageProbes::passes(Probe& probe, const ControlView& view, bool feeds)
{
    // The next report may have been on its way when the probe arrived.
    if (view.edge.report().tick < probe.arrivedAt + 2) return false;
    if (probe.frames.empty()) {
        for (const auto& [id, owner] : view.assignment.shards)
            if (owner.stage == probe.stage) probe.frames[id] = view.edge.of(id).lastN;
    }
    return std::ranges::all_of(probe.frames, [&](const auto& wanted) {
        const auto& [id, n] = wanted;
        const NodeShardReport* entry = view.reported(id);
        if (entry == nullptr) return view.owner(id) == nullptr;
        return entry->applied >= n
               && (!feeds || entry->outputsPending == 0 || entry->outputFloor >= n);
    });
}

void StageProbes::tick(const ControlView& view, std::span<const StageSnapshot> stages)
{
    constexpr std::size_t kProbesMax = 64;
    const EdgeReport& edge = view.edge.report();
    const NodeShardReport* source = view.reported(ShardId{0});
    const std::uint64_t logged = source == nullptr ? 0 : source->recordsApplied;
    if (edge.drained) records_ = std::max(records_, logged);
    for (Probe& probe : probes_) {
        if (!passes(probe, view, feedsStages(stages, probe.stage))) continue;
        probe = {probe.records, probe.stage + 1, edge.tick};
        if (probe.stage > stages.size()) records_ = std::max(records_, probe.records);
    }
    std::erase_if(probes_, [this](const Probe& probe) { return probe.records <= records_; });
    const std::uint64_t newest = probes_.empty() ? records_ : probes_.back().records;
    if (logged > newest && probes_.size() < kProbesMax) probes_.push_back({logged, 1, edge.tick});
}

}  // namespace foreshard
