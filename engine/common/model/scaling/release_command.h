#pragma once
// `ctl balance release` travels as a move of no shard to any node, which older releases refuse.
#include "engine/common/model/message.h"

namespace foreshard {

inline constexpr char kPlannerActor[] = "planner";

inline MoveCommand releaseCommand() { return {{}, kAnyNode}; }

inline bool isRelease(const MoveCommand& move)
{
    return move.shards.empty() && move.to == kAnyNode;
}

inline bool isRelease(const CommandBody& body)
{
    const auto* const move = std::get_if<MoveCommand>(&body);
    return move != nullptr && isRelease(*move);
}

}  // namespace foreshard
