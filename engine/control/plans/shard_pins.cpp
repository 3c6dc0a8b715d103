#include "engine/control/plans/shard_pins.h"

#include "engine/common/model/scaling/release_command.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>

namespace foreshard {
namespace {

using ShardPins = std::map<ShardId, NodeId>;

constexpr char kPinsKey[] = "shard-pins";
constexpr std::uint8_t kPinsVersion = 1;

ShardPins decodePins(BytesView bytes)
{
    ShardPins pins;
    NumberReader in(bytes);
    if (in.take<std::uint8_t>() != kPinsVersion) return pins;
    while (in.rest().size() >= 2 * sizeof(std::uint32_t)) {
        const ShardId shard{in.take<std::uint32_t>()};
        pins[shard] = NodeId{in.take<std::uint32_t>()};
    }
    return pins;
}

Bytes encodePins(const ShardPins& pins)
{
    Bytes bytes;
    if (!pins.empty()) appendNumber(bytes, kPinsVersion);
    for (const auto& [shard, node] : pins) {
        appendNumber(bytes, shard.value);
        appendNumber(bytes, node.value);
    }
    return bytes;
}

// The planner would repeat a plan that was undone.
bool placesByHand(const CommandBody& body)
{
    return std::holds_alternative<MoveCommand>(body) || std::holds_alternative<PlanCommand>(body)
           || std::holds_alternative<UndoCommand>(body);
}

}  // namespace

std::set<ShardId> pinnedShards(const ControlState& state)
{
    std::set<ShardId> pinned;
    const auto stored = state.blobs.find(kPinsKey);
    if (stored == state.blobs.end()) return pinned;
    for (const auto& [shard, node] : decodePins(stored->second)) {
        const auto owner = state.assignment.shards.find(shard);
        if (owner != state.assignment.shards.end() && owner->second.node == node)
            pinned.insert(shard);
    }
    return pinned;
}

void updatePins(const Command& command, const AssignmentState& assignment,
                std::size_t earlierEffects, BlobStore& blobs, Effects& effects)
{
    if (command.dryRun || !placesByHand(command.body)) return;
    ShardPins pins = decodePins(blobs.get(kPinsKey));
    for (const Effect& effect : std::span(effects.list()).subspan(earlierEffects)) {
        if (const auto* const proposal = std::get_if<ProposeAssignment>(&effect))
            for (const PlanStep& step : proposal->entry.steps)
                if (step.kind == PlanStepKind::kMove) pins[step.shard] = step.to;
        const auto* const sent = std::get_if<Send>(&effect);
        const auto* const reply =
            sent != nullptr ? std::get_if<CommandReply>(&sent->message) : nullptr;
        if (reply != nullptr && reply->ok && isRelease(command.body)) pins.clear();
    }
    std::erase_if(pins, [&](const auto& pin) { return !assignment.shards.contains(pin.first); });
    blobs.put(kPinsKey, encodePins(pins));
    blobs.flush(effects);
}

}  // namespace foreshard
