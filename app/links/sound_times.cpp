#include "app/links/sound_times.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr WallMillis kYear3000 = 32'503'680'000'000;

bool isSound(WallMillis at) { return at >= 0 && at < kYear3000; }

template <class Things>
bool areSound(const Things& things)
{
    return std::all_of(things.begin(), things.end(),
                       [](const auto& one) { return isSound(one.wallMs); });
}

}  // namespace

bool hasSoundTimes(const ClusterSnapshot& snapshot)
{
    const auto checkpointSound = [](const ShardSnapshot& one) {
        return isSound(one.lastCheckpoint.wallMs);
    };
    const auto moveSound = [](const MoveSnapshot& one) { return isSound(one.startedWallMs); };
    return isSound(snapshot.wallMs) && areSound(snapshot.checkpoints) && areSound(snapshot.events)
           && areSound(snapshot.recoveries) && areSound(snapshot.plans)
           && areSound(snapshot.proposals) && areSound(snapshot.drills)
           && areSound(snapshot.raft.recent)
           && std::all_of(snapshot.shards.begin(), snapshot.shards.end(), checkpointSound)
           && std::all_of(snapshot.moves.begin(), snapshot.moves.end(), moveSound);
}

}  // namespace foreshard
