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

bool hasSoundCapacity(const CapacitySnapshot& capacity)
{
    bool sound = true;
    const auto check = [&](auto... ms) {
        sound = sound && ((ms > -kYear3000 && ms < kYear3000) && ...);
    };
    const auto checkMinute = [&](Minute minute) {
        check(std::clamp(minute, -kYear3000, kYear3000) * 60'000);
    };
    const auto checkMinutes = [&](const auto& points) {
        for (const auto& point : points)
            checkMinute(point.minute);
    };
    check(capacity.nowMs, capacity.wallMs, capacity.terms.leadMs, capacity.terms.lateAfterMs);
    checkMinute(capacity.historyMinutes);
    checkMinute(capacity.advice.replayedMinutes);
    checkMinutes(capacity.advice.curve);
    checkMinutes(capacity.past);
    checkMinutes(capacity.shares);
    for (const LoadExpectation& one : capacity.expectations)
        check(one.fromMs, one.untilMs);
    for (const PlannedAction& one : capacity.planned)
        check(one.atMs, one.readyMs);
    for (const CapacityAction& one : capacity.actions)
        check(one.forecastMs, one.takenMs, one.readyMs, one.loadCameMs, one.reactiveMs);
    for (const CapacityIncident& one : capacity.incidents) {
        check(one.forecastMs, one.actedMs, one.readyMs, one.loadCameMs, one.reactiveMs, one.peakMs,
              one.endedMs, one.failedMs, one.chosen.longestWaitMs, one.reactive.longestWaitMs);
        checkMinutes(one.samples);
    }
    return sound;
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
           && areSound(snapshot.raft.recent) && hasSoundCapacity(snapshot.capacity)
           && std::all_of(snapshot.shards.begin(), snapshot.shards.end(), checkpointSound)
           && std::all_of(snapshot.moves.begin(), snapshot.moves.end(), moveSound);
}

}  // namespace foreshard
