#include "engine/control/view/stage_probes.h"

#include <algorithm>

namespace foreshard {
namespace {

std::vector<std::uint32_t> depthsOfStages(std::span<const StageSnapshot> stages)
{
    std::vector<std::uint32_t> depths{0};
    for (const StageSnapshot& stage : stages) {
        // A stage without described inputs may read any earlier one.
        std::uint32_t below = stage.inputs.empty() ? std::ranges::max(depths) : 0;
        for (const StageInputSnapshot& input : stage.inputs)
            if (input.stage < depths.size()) below = std::max(below, depths[input.stage]);
        depths.push_back(below + 1);
    }
    return depths;
}

}  // namespace

bool StageProbes::passes(Probe& probe, const ControlView& view,
                         std::span<const StageSnapshot> stages) const
{
    // The next report may have been on its way when the probe arrived.
    if (view.edge.report().tick < probe.arrivedAt + 2) return false;
    if (probe.frames.empty()) {
        for (const auto& [id, owner] : view.assignment.shards)
            if (owner.stage < depths_.size() && depths_[owner.stage] == probe.depth)
                probe.frames[id] = view.edge.of(id).lastN;
    }
    return std::ranges::all_of(probe.frames, [&](const auto& wanted) {
        const auto& [id, n] = wanted;
        const NodeShardReport* entry = view.reported(id);
        const auto* const owner = view.owner(id);
        if (entry == nullptr) return owner == nullptr;
        const bool feeds = owner == nullptr || feedsStages(stages, owner->stage);
        return entry->applied >= n
               && (!feeds || entry->outputsPending == 0 || entry->outputFloor >= n);
    });
}

void StageProbes::tick(const ControlView& view, std::span<const StageSnapshot> stages)
{
    constexpr std::size_t kProbesMax = 64;
    if (depths_.empty()) depths_ = depthsOfStages(stages);
    const EdgeReport& edge = view.edge.report();
    const NodeShardReport* source = view.reported(ShardId{0});
    const std::uint64_t logged = source == nullptr ? 0 : source->recordsApplied;
    if (edge.drained) records_ = std::max(records_, logged);
    for (Probe& probe : probes_) {
        if (!passes(probe, view, stages)) continue;
        probe = {probe.records, probe.depth + 1, edge.tick};
        if (probe.depth > std::ranges::max(depths_)) records_ = std::max(records_, probe.records);
    }
    std::erase_if(probes_, [this](const Probe& probe) { return probe.records <= records_; });
    const std::uint64_t newest = probes_.empty() ? records_ : probes_.back().records;
    if (logged > newest && probes_.size() < kProbesMax) probes_.push_back({logged, 1, edge.tick});
}

}  // namespace foreshard
