#include "engine/common/model/drill.h"

namespace foreshard {
namespace {

std::string millis(std::int64_t ms) { return std::to_string(ms) + " ms"; }

bool hasTarget(DrillKind kind)
{
    return kind != DrillKind::kKillLeader && kind != DrillKind::kPartitionLeader
           && kind != DrillKind::kBreakModel;
}

std::string measured(const DrillSnapshot& drill)
{
    std::string text = std::to_string(drill.shards) + (drill.shards == 1 ? " shard" : " shards")
                       + " recovered in " + millis(drill.totalMs) + " (forecast "
                       + millis(drill.forecastMs);
    if (drill.promisedMs > 0) {
        text += drill.totalMs <= drill.promisedMs ? ", target " : ", missing the target of ";
        text += millis(drill.promisedMs);
    }
    text += "): detection " + millis(drill.detectMs) + ", load " + millis(drill.loadMs)
            + ", replay " + millis(drill.replayMs) + " for " + std::to_string(drill.recordsReplayed)
            + " records; ";
    return text
           + (drill.framesLost == 0 ? "nothing was lost"
                                    : std::to_string(drill.framesLost) + " frames WERE LOST");
}

}  // namespace

std::string describe(const DrillSnapshot& drill)
{
    std::string text = drill.worker ? "kill-worker" : nameOf(drill.kind);
    if (hasTarget(drill.kind)) text += " " + std::to_string(drill.target);
    if (!drill.over) return text + ": in progress";
    const bool restored = drill.kind == DrillKind::kKillNode && drill.shards > 0;
    if (restored) text += ": " + measured(drill);
    if (!drill.outcome.empty()) text += (restored ? "; " : ": ") + drill.outcome;
    return text;
}

}  // namespace foreshard
