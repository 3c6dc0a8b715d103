#pragma once
// Where a source stands in each partition of a broker, as bytes (FORMAT.md), and whether a log can
// be read on from there. A NATS stream is one partition, its sequence numbers are offsets. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The cursor is part of every batch.
inline constexpr std::size_t kPartitionsMax = 4096;
// How many missing partitions keep their position across a restart, in addition to kPartitionsMax.
inline constexpr std::size_t kMissingPartitionsMax = 1024;

struct PartitionId {
    static constexpr std::int32_t kWhole = -1;  // a stream without partitions

    std::string topic;
    std::int32_t number = kWhole;

    // "orders/3", escaped.
    std::string name() const;
    friend auto operator<=>(const PartitionId&, const PartitionId&) = default;
};

struct FeedPlace {
    std::uint64_t next = 0;
    // By the last message that was taken, the log is known again.
    std::uint64_t behindLast = 0;  // its offset + 1, at most `next`; 0: there is none
    std::uint32_t lastChecksum = 0;
    bool missing = false;  // reported as deleted, but possibly only hidden from this user
    // Of a changelog in a compacted topic: the reader has missed no tombstone that Kafka wrote
    // before this Unix time. Otherwise 0. A cursor keeps only the earliest of its partitions.
    std::uint32_t syncedAtSeconds = 0;
};

struct LogBounds {
    std::uint64_t first = 0;
    std::uint64_t end = 0;  // behind the newest
};

// The last message that an earlier run has taken from a partition.
struct LastMessage {
    std::int64_t sentMs = 0;  // the message's timestamp
    Bytes row;                // empty: the message has no valid row
};

struct LogPartition {
    PartitionId id;
    FeedPlace place = {};
    std::uint64_t end = 0;  // as far as is known; like the next, not in the cursor
    bool waits = false;     // it cannot be read just now
    bool active = false;    // messages keep arriving, so `end` may be out of date
    std::shared_ptr<const LastMessage> last = {};  // only with FeedOptions::keepOpen
};

// Never empty. Leaves out what stands at 0, where a partition begins that a cursor does not name.
Bytes encodeCursor(const std::vector<LogPartition>& partitions);
// Keeps the last kMissingPartitionsMax missing partitions. kCorrupt.
Result<std::vector<LogPartition>> decodeCursor(BytesView cursor);

std::size_t countMissing(const std::vector<LogPartition>& partitions);

struct LogLoss {
    enum class Kind : std::uint8_t {
        kRemoved,   // messages that were not read yet
        kDeleted,   // the whole partition
        kReplaced,  // it is not the log that was read
        kCompacted  // unread tombstones may have expired
    };
    Kind kind = Kind::kRemoved;
    std::uint64_t goOnAt = 0;
};

std::optional<LogLoss> findLoss(const FeedPlace& place, const LogBounds& bounds);
// "what happened: likely cause".
std::string describeLoss(const LogPartition& partition, const LogLoss& loss);

}  // namespace foreshard
