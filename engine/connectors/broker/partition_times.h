#pragma once
// PartitionTimes decides which partitions of a broker source hold its stream time: those with a
// backlog, those that are unreachable, and those that had a row recently. Pure.
#include "engine/connectors/broker/feed_queue.h"
#include "engine/connectors/source/quiet_timer.h"
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

class PartitionTimes {
public:
    // `state` outlives this object.
    PartitionTimes(const SourceRequest& request, const FeedState& state);

    static bool hasMore(const LogPartition& one) { return one.waits || one.place.next < one.end; }

    // Call this whenever the state was replaced.
    void noteState();
    void noteRow(std::size_t partition, std::int64_t ms)
    {
        Input& input = inputs_[partition];
        input.latestMs = std::max(input.latestMs, ms);
        input.quiet.noteData();
        latestMs_ = std::max(latestMs_, ms);
        delivers_ = true;
    }
    // Whether LogPartition::last is recent enough to hold the time, and has not been noted yet.
    bool needsLastRow(std::size_t partition) const;
    // `ms`: the event time of LogPartition::last, or kNoTime.
    void noteLastRow(std::size_t partition, std::int64_t ms);
    // The least time of the other partitions that hold it, or kNeverMs.
    std::int64_t heldBackAtMs(std::size_t except) const;
    // Call this after each read.
    InputTime passTime(Instant now);

private:
    struct Input {
        std::int64_t latestMs = kNoTime;  // in this run, or of its recent last row
        QuietTimer quiet = {};
        bool hasRecentRow = false;  // from an earlier run
    };

    bool holds(std::size_t partition) const;
    std::optional<std::size_t> slowest(std::size_t except) const;

    const FeedState& state_;
    std::vector<Input> inputs_;
    std::int64_t holdMs_;
    WallMillis startMs_;
    std::int64_t storedMs_;            // the latest time of earlier runs
    std::int64_t latestMs_ = kNoTime;  // of this run
    bool finishAtEnd_;
    bool keepOpen_;
    std::string trouble_;
    bool delivers_ = false;  // rows arrive despite trouble_, so the broker is reachable
};

}  // namespace foreshard
