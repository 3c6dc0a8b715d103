#pragma once
// How the operators of a stream are doing.
#include "engine/common/model/job/event_time.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

// Of one operator, in one shard or in all. Counts are of the whole stream: they are in checkpoints.
struct OperatorFigures {
    // Windows (of sliding ones: their panes), records that wait in a join or dedup; else keys.
    std::uint64_t open = 0;
    std::uint64_t closed = 0;  // final rows
    std::uint64_t late = 0;
    std::uint64_t dropped = 0;  // as duplicates
    std::uint64_t bytes = 0;    // of its state as it is packed, with the final rows that are kept

    void add(const OperatorFigures& other)
    {
        open += other.open;
        closed += other.closed;
        late += other.late;
        dropped += other.dropped;
        bytes += other.bytes;
    }
    friend bool operator==(const OperatorFigures&, const OperatorFigures&) = default;
};

// The keys of a shard that wait for a time.
struct TimerReport {
    std::int64_t streamTimeMs = kNoTime;  // that the shard has been told
    std::int64_t nextMs = kNeverMs;       // the earliest that a key waits for
    std::uint64_t waiting = 0;
    std::vector<std::int64_t> sample = {};  // of their times, each for as many of them
    std::uint64_t fired = 0;                // by this owner so far, and what that took
    std::int64_t firedNanos = 0;
};

struct OperatorSnapshot {
    std::string name;    // "daily"
    std::string text;    // "window:tumbling?size=1d"
    bool timed = false;  // it goes by event time; else the next three mean nothing
    std::int64_t latenessMs = 0;
    std::int64_t watermarkMs = kNoTime;  // that all shards have come to; kNoTime: none yet
    std::int64_t lagMs = 0;  // event time by which the slowest shard is behind the source
    OperatorFigures figures = {};
};

}  // namespace foreshard
