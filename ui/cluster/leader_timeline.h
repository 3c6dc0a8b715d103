#pragma once
// Who led the control log during a time range. All times are the engine's, so the result does not
// depend on when the console connected. Pure.
#include "ui/bridge/snapshot_history.h"

#include <QString>

#include <optional>
#include <vector>

namespace foreshard::ui {

struct TermSpan {
    std::uint64_t term = 0;
    std::optional<std::uint32_t> leader;  // unknown for a term that only log entries mention
    WallRange time;                       // not clipped; starts at 0 if the start is unknown
    std::optional<WallMillis> leaderlessMs = {};  // before this term, if measured
};

struct LeaderTimeline {
    WallRange range;
    std::vector<TermSpan> terms;
    std::vector<WallMillis> commits;  // of the shard map
    bool hasShardMap = true;          // false: the coordinator of a partitioned cluster
    bool commitsComplete = true;      // false: the log's retained entries start within the range
    std::vector<Outage> outages;
};

LeaderTimeline leaderTimeline(const ClusterSnapshot& newest, const SnapshotHistory& history,
                              WallRange range);
QString timelineSummary(const LeaderTimeline& timeline);
QString termSummary(const TermSpan& term, WallMillis nowMs);

}  // namespace foreshard::ui
