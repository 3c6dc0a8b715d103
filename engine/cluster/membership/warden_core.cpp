#include "engine/cluster/membership/warden_core.h"

#include "engine/common/base/overloaded.h"

#include <algorithm>

namespace foreshard {

void WardenCore::assigned(NodeId node, const Assign& assign)
{
    given_[node].insert(assign.shard);
    if (!assign.follows) owners_[assign.shard] = node;
    // A new shard begins beside its parent, before anybody has assigned it.
    for (const ShardAssignment& child : assign.seam.births) {
        given_[node].insert(child.shard);
        if (!assign.follows) owners_.try_emplace(child.shard, node);
    }
}

void keepMarksOf(NodeId node, const AssignmentState& assignment, std::vector<OperatorMark>& marks)
{
    std::erase_if(marks, [&](const OperatorMark& mark) {
        const auto owner = assignment.shards.find(mark.place.shard);
        return owner == assignment.shards.end() || owner->second.node != node;
    });
}

bool WardenCore::has(NodeId node, ShardId shard) const
{
    const auto given = given_.find(node);
    return given != given_.end() && given->second.contains(shard);
}

WardenCore::Verdict WardenCore::judge(NodeId node, std::uint32_t incarnation, std::string_view to,
                                      const Message& message) const
{
    const auto own = [&](const auto& m, ShardId shard, std::string_view meant) {
        return m.node == node && has(node, shard) && to == meant;
    };
    const auto all = [&](const std::vector<NodeShardReport>& entries) {
        return std::ranges::all_of(entries, [&](const auto& one) { return has(node, one.shard); });
    };
    const bool sound =
        std::visit(Overloaded{
                       [&](const Subscribe& m) {
                           return own(m, m.shard, "edge") && m.incarnation == incarnation;
                       },
                       [&](const Applied& m) { return own(m, m.shard, "edge"); },
                       [&](const CheckpointDone& m) { return own(m, m.info.shard, "control"); },
                       [&](const Recovered& m) { return own(m, m.shard, "control"); },
                       [&](const RestoreFailed& m) { return own(m, m.shard, "control"); },
                       [&](const Poisoned& m) { return own(m, m.letter.place.shard, "control"); },
                       [&](const OutputBatch& m) {
                           return own(m, m.shard, "sink") || own(m, m.shard, "edge");
                       },
                       [&](const NodeReport& m) {
                           return m.node == node && m.incarnation == incarnation && to == "control"
                                  && all(m.shards) && all(m.followers);
                       },
                       [](const auto&) { return false; },
                   },
                   message);
    if (!sound) return Verdict::kForged;
    const auto* outputs = std::get_if<OutputBatch>(&message);
    if (outputs == nullptr) return Verdict::kPass;
    const auto owner = owners_.find(outputs->shard);
    return owner != owners_.end() && owner->second == node ? Verdict::kPass : Verdict::kLate;
}

}  // namespace foreshard
