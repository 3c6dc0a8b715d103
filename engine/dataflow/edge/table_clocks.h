#pragma once
// TableClocks keeps the stream time of each source table, and advances that of quiet and ended
// tables: with the other partitions of a cluster, with combined tables, and with the wall clock.
// docs/internals/event-time.md has the rules. Pure.
#include "engine/common/model/job/time_zone.h"
#include "engine/connectors/source/input_time.h"
#include "engine/connectors/source/quiet_timer.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

#include <span>

namespace foreshard {
namespace sql {
struct Plan;
}

// `plan` is null for a flag-defined job, whose operators share one stream time.
TimeRules timeRulesOf(const EdgeOptions& options, const sql::Plan* plan);

class TableClocks {
public:
    TableClocks() = default;  // of a job without event time
    // Resumes at `position`. `plan`: see timeRulesOf(). Errors as jobOf().
    static Result<TableClocks> of(const EdgeOptions& options, const sql::Plan* plan,
                                  const SourcePosition& position);

    bool on() const { return !tables_.empty(); }
    // Call this for every read, in stream order. A single InputTime stands for all tables.
    void take(std::span<const InputTime> times, const BlockTimes& block, Instant readAt);
    // Call this after take(). `sendersMs`: the highest SenderMark::streamMs.
    void advance(WallMillis wallMs, std::int64_t sendersMs);

    std::span<const std::int64_t> byTable() const { return streamMs_; }
    // Of the tables with event time.
    std::int64_t leastMs() const;
    // The latest event time that is known of any partition.
    std::int64_t latestMs() const;
    void note(SourcePosition& position) const;
    std::vector<TableTime> describe() const;

private:
    struct Table {
        std::string name;
        std::string uri;
        bool timed = false;
        // The versions of a database table. Other tables do not follow its time, which is the
        // present.
        bool standsApart = false;
        TimeZone zone;  // whose clock a local event time follows; UTC for instants
        std::int64_t idleMs = 0;
        std::int64_t holdMs = 0;
        std::int64_t latestMs = kNoTime;
        InputTime input;
        QuietTimer quiet;
        std::int64_t quietEverywhereMs = 0;
        TimeFollower follower;
        std::int64_t followedMs = kNoTime;  // adopted once the table is not active

        std::int64_t quietMs() const;
        bool isActive() const;
        bool isIdle() const;
    };

    void resumeTables(const SourcePosition& position);
    void followPartitions(std::int64_t sendersMs);
    void advanceGroup(const SourceSet& group, WallMillis wallMs);

    TimeRules rules_;
    std::vector<Table> tables_;
    std::vector<std::int64_t> streamMs_;  // by table
    // Empty unless the job has other partitions.
    std::function<std::vector<TableTime>()> clusterTimes_;
    std::int64_t reachMs_ = 0;
    std::int64_t ownLatestMs_ = kNoTime;
    std::int64_t sendersMs_ = kNoTime;
    bool separate_ = false;  // a row's stream time applies to its table only
    bool finishAtEnd_ = false;
};

}  // namespace foreshard
