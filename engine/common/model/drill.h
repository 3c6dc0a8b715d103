#pragma once
// A fault on purpose, and the card that says how the cluster came through it.
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

enum class DrillKind : std::uint8_t {
    kKillNode = 0,
    // Of the control log's members. The leader's end, and two seconds in which nobody hears it:
    kKillLeader = 1,
    kPartitionLeader = 2,
    kSlowDisk = 3,        // one member's writes take 900 ms, for ten seconds
    kFreezeNode = 4,      // its strand does nothing for two seconds
    kDelayBox = 5,        // a buffer box hands out nothing for two seconds
    kLoseCheckpoint = 6,  // the newest one of a shard does not count any more
    kBreakModel = 7       // its forecasts are wrong for half a minute
};
template <>
inline constexpr std::array kNames<DrillKind> = {
    "kill-node",   "kill-leader", "partition-leader", "slow-disk",
    "freeze-node", "delay-box",   "lose-checkpoint",  "break-model"};

// How the model's forecasts are wrong in a drill.
enum class ModelFault : std::uint8_t {
    kConstant = 0,   // always half of a node
    kSenseless = 1,  // quantiles that cross, and loads below nothing
    kTenfold = 2,
    kStale = 3  // what it said when the drill began
};
template <>
inline constexpr std::array kNames<ModelFault> = {"constant", "senseless", "tenfold", "stale"};

// For so long a node's strand does nothing; or the edge sends these shards nothing.
struct StandStill {
    std::optional<NodeId> node;
    std::vector<ShardId> shards = {};
    Nanos span{0};
};

struct DrillSnapshot {
    std::uint64_t id = 0;   // grows
    WallMillis wallMs = 0;  // when it began
    DrillKind kind = DrillKind::kKillNode;
    std::uint32_t target = 0;  // a node, member, box or shard, as the kind says
    bool over = false;
    std::uint32_t shards = 0;     // that had to come back
    std::int64_t promisedMs = 0;  // by the interval policy; 0: it promises nothing
    // Until the last one is back, as it was shown just before; and as it came, of that shard:
    std::int64_t forecastMs = 0;
    std::int64_t detectMs = 0;
    std::int64_t loadMs = 0;
    std::int64_t replayMs = 0;
    std::int64_t totalMs = 0;
    std::uint64_t recordsReplayed = 0;  // by all of them
    std::uint64_t framesLost = 0;       // applied before it, and not behind it
    std::string outcome = {};           // what else there is to say
    std::uint32_t partitions = 0;  // that were interrupted
    bool worker = false;           // as in DrillCommand
    friend bool operator==(const DrillSnapshot&, const DrillSnapshot&) = default;
};

// "kill-node 2: 4 shards were back after 212 ms ...", or that it is under way.
std::string describe(const DrillSnapshot& drill);

}  // namespace foreshard
