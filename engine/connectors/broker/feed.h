#pragma once
// A Feed talks to one kind of broker and tells a FeedWriter what it finds there. The writer does
// what all kinds share: rows, places, what becomes of a loss. Both live on the feed's own thread,
// where a call may wait for the broker for a few seconds.
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/broker/feed_queue.h"
#include "engine/connectors/broker/message_decoder.h"

#include <chrono>
#include <map>
#include <memory>

namespace foreshard {

using FeedClock = std::chrono::steady_clock;
// How long a feed waits for messages or room before it sees to other things.
inline constexpr std::chrono::milliseconds kFeedWait = 20ms;
// Between two tries at a broker that is in trouble.
inline constexpr std::chrono::milliseconds kFeedRetry = 100ms;

class FeedWriter {
public:
    // `stored` is what the cursor says behind so many `records`.
    FeedWriter(FeedOptions options, MessageRows rows, std::shared_ptr<FeedQueue> queue,
               std::vector<LogPartition> stored, Offset records);

    const FeedOptions& options() const { return options_; }
    const std::vector<std::string>& headerNames() const { return rows_.headerNames(); }
    bool keepsTombstones() const { return rows_.keepsTombstones(); }
    FeedQueue& queue() const { return *queue_; }
    // Others name them by their index in here.
    const std::vector<LogPartition>& partitions() const { return state_.partitions; }
    // How long to wait for a message. A machine may run the feeds of many idle partitions.
    std::chrono::milliseconds patience() const
    {
        return kFeedWait * (options_.share.isPartitioned() ? 5 : 1);
    }
    // The same for a wait that the first message ends. Longer while a partition is idle.
    std::chrono::milliseconds blockingPatience() const;
    Offset records() const { return records_; }
    bool hasBegun() const { return begun_; }
    bool isOver() const { return state_.outcome.has_value(); }

    // Chooses where to start in all that there is. REQUIRES: !hasBegun().
    Status begin(const std::map<PartitionId, LogBounds>& logs);
    // One that is new stands at 0. kUnsupported: there are too many.
    Result<std::size_t> indexOf(const PartitionId& id);
    void show(std::size_t index, std::uint64_t end, bool waits, bool active = false);
    // The least retention of the inputs; assumed to be unlimited until this is called.
    void setRetention(MessageRetention retention);
    void showTable(const TableSight& table);
    void waitFor(std::string trouble) { state_.waitingFor = std::move(trouble); }

    // Waits while the schema registry is unavailable. REQUIRES: it is the next one of the log.
    void add(std::size_t index, const BrokerMessage& message);
    // Once add() has failed, no place moves any more.
    const Status& failure() const { return failure_; }
    // There is nothing to take in front of `next`. Never goes back.
    void passTo(std::size_t index, std::uint64_t next);
    // The next flush() has the places stored, even without a message.
    void hurryBookmark() { nextBookmark_ = {}; }
    // Writes a note and goes on, where the options allow that; else kGap or kStale.
    Status lose(std::size_t index, const LogLoss& loss);
    // The partition is the log that was read, even if it was missing in between.
    void recognise(std::size_t index);
    // The message that FeedPlace::behindLast refers to was fetched again.
    void noteLast(std::size_t index, const BrokerMessage& message);
    // See FeedPlace::syncedAtSeconds.
    void setSyncedAt(std::size_t index, std::uint32_t seconds);

    // What the broker may be told; empty: nothing. Never a cursor of a log that is gone.
    const Bytes& durableCursor();

    // Hands over what was written. Of a timed job nothing goes before, or without what was shown.
    void flush();
    // The same for the last time.
    void finish(const Status& outcome);

private:
    void addEntry(std::size_t index, std::size_t rowBytes, RejectReason reason);
    Result<BrokerMessage> decode(const BrokerMessage& message);
    void addBookmark();
    void pushChunks();

    FeedOptions options_;
    MessageRows rows_;
    std::shared_ptr<FeedQueue> queue_;
    std::optional<MessageDecoder> decoder_;
    Status failure_;
    bool begun_;
    Offset records_;  // of the stream, with those that are written here
    std::size_t partitionsMax_;
    Offset recordsAtLoss_ = 0;
    Bytes durableCursor_;
    FeedState state_;
    std::map<PartitionId, std::size_t> indexes_;
    std::vector<FeedChunk> full_;  // in front of chunk_
    FeedChunk chunk_;
    bool movedWithoutRow_ = false;
    FeedClock::time_point nextBookmark_;
    FeedClock::time_point nextState_;
    FeedClock::time_point pushedAt_ = FeedClock::now();
};

class Feed {
public:
    virtual ~Feed() = default;
    // Looks at the broker when that is due; with `room`, takes messages, or waits kFeedWait for
    // some. Trouble that may pass goes to FeedWriter::waitFor(); an error ends the source.
    virtual Status step(bool room) = 0;
    // All is taken that was there at the start. REQUIRES: finishAtEnd.
    virtual bool isAtEnd() const = 0;
    // Tells the broker what is durable, when that is due. `last`: now, and waits for it.
    virtual void confirm(bool last) = 0;
};

// Neither waits. `out` outlives the feed. kInvalid: a setting, the pattern.
Result<std::unique_ptr<Feed>> makeKafkaFeed(FeedWriter& out);
Result<std::unique_ptr<Feed>> makeNatsFeed(FeedWriter& out);

// Waits `patience` for room in the queue.
void stepFeed(Feed& feed, FeedWriter& out, Nanos patience);
// Returns when the queue is closed.
void runFeed(Feed& feed, FeedWriter& out);

}  // namespace foreshard
