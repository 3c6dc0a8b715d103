#pragma once
// Changes of a control log as an engine makes them, and what they come to.
#include "engine/common/base/split_mix.h"
#include "engine/storage/control_log/control_state.h"
#include "engine/common/wire/codec.h"
#include "tests/engine/storage/control_log/control_values.h"

#include <cstdint>
#include <vector>

namespace foreshard::test {

// What a state comes to, in bytes that can be compared.
inline Bytes summary(const ControlState& state)
{
    Bytes bytes = encodeControlSnapshot(headOf(state));
    for (const CheckpointInfo& info : state.checkpoints.all())
        bytes += encodeCheckpointInfo(info);
    for (std::uint32_t shard = 0; shard < 4; ++shard) {
        for (const RecordPlace& place : state.letters.deadBehind(ShardId{shard}, 0))
            bytes += describe(place);
    }
    return bytes;
}

// Proposals as an engine makes them, drawn from a seed; each is accepted.
class RandomChanges {
public:
    explicit RandomChanges(std::uint64_t seed) : random_(seed) {}
    ControlChange next(const ControlState& known)
    {
        const auto shard = static_cast<std::uint32_t>(random_.below(4));
        if (known.index == 0) return bootstrap();
        const ShardAssignment& owner = known.assignment.shards.at(ShardId{shard});
        const std::vector<CheckpointInfo>& listed = known.checkpoints.of(ShardId{shard});
        switch (random_.below(8)) {
            case 0:
                return ownership(shard, static_cast<std::uint32_t>(random_.below(2)),
                                 owner.epoch.value + 1);
            case 1:
                if (known.index % 2 == 0)
                    return BlobWritten{std::to_string(shard), Bytes(known.index % 3 * 20, 'b')};
                return FenceRaised{ShardId{shard}};
            case 2:
                return letterAt(known.index * 7, Bytes(random_.below(300), 'x'));
            case 3:
            case 4:
                if (!listed.empty()) return look(listed);
                [[fallthrough]];
            default:
                return newer(owner, known.checkpoints.newest(ShardId{shard}));
        }
    }

private:
    ControlChange look(const std::vector<CheckpointInfo>& listed)
    {
        const CheckpointInfo& info = listed[random_.below(listed.size())];
        const bool bad = random_.chance(200);
        return CheckpointsJudged{info.shard,
                                 {info.id},
                                 bad ? CheckpointState::kInvalidated : CheckpointState::kVerified};
    }
    ControlChange newer(const ShardAssignment& owner, const CheckpointInfo* newest)
    {
        CheckpointListed listed =
            listing(owner.shard.value, newest == nullptr ? 1 : newest->n + 1, owner.epoch.value);
        listed.info.node = owner.node;
        if (newest != nullptr && random_.chance(600)) {
            listed.info.kind = CheckpointKind::kDelta;
            listed.info.base = newest->id;
        }
        return listed;
    }

    SplitMix64 random_;
};

}  // namespace foreshard::test
