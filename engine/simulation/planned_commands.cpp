#include "engine/simulation/planned_commands.h"

#include "engine/common/base/split_mix.h"

namespace foreshard::sim {
namespace {

// Draws numbers below a bound, and moments of the run.
class Draw {
public:
    Draw(std::uint64_t seed, Nanos span)
        : random_(seed), span_(static_cast<std::uint64_t>(span.count()))
    {
    }
    std::uint32_t below(std::uint64_t bound)
    {
        return static_cast<std::uint32_t>(random_.below(bound));
    }
    bool chance(std::uint32_t perMille) { return random_.chance(perMille); }
    Nanos moment() { return Nanos{static_cast<std::int64_t>(random_.below(span_))}; }

private:
    SplitMix64 random_;
    std::uint64_t span_;
};

CommandBody drawPlan(Draw& draw, const ClusterShape& shape)
{
    const NodeId node{draw.below(shape.nodes)};
    switch (draw.below(8)) {
        case 0:
            return DrainCommand{node};
        case 1:
            return CordonCommand{node, true};
        case 2:
            return RebalanceCommand{};
        case 3:
            if (shape.shardsPerStage > 0) return RescaleCommand{1 + draw.below(4)};
            return RescaleCommand{1 + draw.below(2ULL * shape.shards)};
        case 4:
            return CancelCommand{};
        case 5:
            return UndoCommand{};
        case 6:
            return IsolateCommand{"k" + std::to_string(draw.below(20)), node, 1 + draw.below(3)};
        default: {
            MoveCommand move{{}, node};
            for (std::uint32_t id = 0; id < shape.shards; ++id)
                move.shards.push_back(ShardId{id});
            return move;
        }
    }
}

}  // namespace

std::vector<PlannedCommand> drawReshards(std::uint64_t seed, Nanos span, const ClusterShape& shape)
{
    Draw draw(seed ^ 0x7265736861726473ULL, span);
    std::vector<PlannedCommand> drawn;
    for (std::uint32_t left = draw.chance(500) ? 1 + draw.below(12) : 0; left > 0; --left) {
        const Nanos at = draw.moment();
        const ShardId shard{draw.below(shape.shards + 3ULL)};
        const ShardId other{draw.below(shape.shards + 3ULL)};
        CommandBody body = MergeCommand{shard, other};
        if (draw.chance(600)) body = SplitCommand{shard, NodeId{draw.below(shape.nodes)}};
        drawn.push_back({at, std::move(body)});
    }
    // Two shards at random are rarely of one stage.
    for (std::uint32_t left = shape.shardsPerStage > 0 ? draw.below(4) : 0; left > 0; --left)
        drawn.push_back({draw.moment(), RescaleCommand{1 + draw.below(3)}});
    return drawn;
}

std::vector<PlannedCommand> drawPlans(std::uint64_t seed, Nanos span, const ClusterShape& shape)
{
    Draw draw(seed ^ 0x706C616E73ULL, span);
    std::vector<PlannedCommand> drawn;
    for (std::uint32_t left = draw.below(10); left > 0; --left) {
        const Nanos at = draw.moment();
        drawn.push_back({at, drawPlan(draw, shape)});
    }
    return drawn;
}

std::vector<PlannedCommand> drawStandbys(std::uint64_t seed, Nanos span, const ClusterShape& shape)
{
    Draw draw(seed ^ 0x7374616E646279ULL, span);
    std::vector<PlannedCommand> drawn;
    for (std::uint32_t left = draw.below(8); left > 0; --left) {
        const Nanos at = draw.moment();
        const ShardId shard{draw.below(shape.shards + 1ULL)};
        drawn.push_back({at, StandbyCommand{shard, static_cast<StandbyWish>(draw.below(3))}});
    }
    return drawn;
}

std::vector<PlannedCommand> drawScalings(std::uint64_t seed, Nanos span, const ClusterShape& shape)
{
    Draw draw(seed ^ 0x7363616C65ULL, span);
    std::vector<PlannedCommand> drawn;
    for (std::uint32_t left = 2 + draw.below(16); left > 0; --left) {
        const Nanos at = draw.moment();
        const std::uint32_t nodes = 1 + draw.below(shape.nodes);
        const AutoscaleMode mode = draw.chance(900) ? AutoscaleMode::kAuto : AutoscaleMode::kOff;
        drawn.push_back({at, AutoscaleCommand{true, mode, nodes, nodes}});
    }
    return drawn;
}

std::vector<PlannedCommand> drawElections(std::uint64_t seed, Nanos span, const ClusterShape& shape)
{
    Draw draw(seed ^ 0x656C656374ULL, span);
    std::vector<PlannedCommand> drawn;
    for (std::uint32_t left = draw.below(8); left > 0; --left) {
        const Nanos at = draw.moment();
        const NodeId member{draw.below(shape.members)};
        const std::uint32_t kind = draw.below(4);
        drawn.push_back({at, DrillCommand{kind < 2    ? DrillKind::kKillLeader
                                          : kind == 2 ? DrillKind::kPartitionLeader
                                                      : DrillKind::kSlowDisk,
                                          member}});
    }
    for (std::uint32_t left = draw.below(3); left > 0; --left)
        drawn.push_back({draw.moment(), TransferLeaderCommand{draw.below(shape.members)}});
    return drawn;
}

std::vector<PlannedCommand> drawPins(std::uint64_t seed, Nanos length, const ClusterShape& shape)
{
    SplitMix64 random(seed ^ 0x70696E73ULL);
    const auto after = [&](Nanos from) {
        const auto left = static_cast<std::uint64_t>((length - from).count());
        return from + Nanos{static_cast<std::int64_t>(random.below(left))};
    };
    std::vector<PlannedCommand> commands;
    for (const char* name : {"a", "b", "c", "d", "e", "f"}) {
        // Few shards, so that one of them goes back and forth between its savepoints.
        const ShardId shard{static_cast<std::uint32_t>(random.below(std::min(shape.shards, 3U)))};
        const Nanos created = after(Nanos{0}) / 2;
        commands.push_back({created, SavepointCommand{SavepointAction::kCreate, name, shard}});
        for (int i = 0; i < 2; ++i)
            commands.push_back({after(created), SavepointCommand{SavepointAction::kRestore, name}});
        if (random.chance(400))
            commands.push_back({after(created), SavepointCommand{SavepointAction::kRelease, name}});
    }
    return commands;
}

}  // namespace foreshard::sim
