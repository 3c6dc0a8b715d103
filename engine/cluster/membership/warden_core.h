#pragma once
// WardenCore judges what nodes on other machines say: each may speak of the shards that control has
// given it in this life, and of no others. It learns those from the messages that it lets pass.
// Edge and control then judge as they do for their own nodes. Pure.
#include "engine/common/model/message.h"

#include <cstdint>
#include <map>
#include <set>
#include <string_view>

namespace foreshard {

class WardenCore {
public:
    enum class Verdict : std::uint8_t {
        kPass,
        kLate,   // outputs of a shard that is another's by now
        kForged  // no node that keeps the rules says that
    };

    void newLife(NodeId node) { given_.erase(node); }
    void assigned(NodeId node, const Assign& assign);
    // `to`: the part of the engine that it is for.
    Verdict judge(NodeId node, std::uint32_t incarnation, std::string_view to,
                  const Message& message) const;

private:
    bool has(NodeId node, ShardId shard) const;

    std::map<NodeId, std::set<ShardId>> given_;
    std::map<ShardId, NodeId> owners_;
};

// Only its owner can cast suspicion on the records of a shard.
void keepMarksOf(NodeId node, const AssignmentState& assignment, std::vector<OperatorMark>& marks);

}  // namespace foreshard
