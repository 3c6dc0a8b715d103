#pragma once
// TombstoneGuard keeps a changelog table from missing deletions in a compacted topic. Kafka removes
// a tombstone after delete.retention.ms, so a reader that has been behind for longer may keep a
// deleted row forever. The guard stores when each partition was last caught up. If that is too long
// ago and unread records have been compacted, the guard reports a loss. On the feed's thread.
#include "engine/connectors/broker/compaction_probe.h"
#include "engine/connectors/broker/kafka/kafka_retention.h"

namespace foreshard {

class TombstoneGuard {
public:
    // Both outlive the guard.
    TombstoneGuard(FeedWriter& out, const KafkaRetention& topics) : out_(out), topics_(topics) {}

    bool isNeeded() const { return out_.keepsTombstones() && out_.options().until.empty(); }
    // Takes a partition's current bounds. False: do not read the partition yet, and ask again soon.
    // Fails like FeedWriter::lose().
    Result<bool> allowsReading(std::size_t index, const LogBounds& bounds);
    // Call after messages were read.
    void noteProgress();

private:
    struct ObservedEnd {
        std::uint64_t offset = 0;
        std::uint32_t atSeconds = 0;
    };

    Result<bool> check(std::size_t index, const LogBounds& bounds);
    Result<bool> checkBacklog(std::size_t index, ObservedEnd end);

    FeedWriter& out_;
    const KafkaRetention& topics_;
    std::map<std::size_t, ObservedEnd> unreachedEnds_;
    std::unique_ptr<CompactionProbe> probe_;  // of one partition at a time
    std::size_t probed_ = 0;
};

}  // namespace foreshard
