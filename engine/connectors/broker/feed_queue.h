#pragma once
// All that passes between the thread that talks to a broker (the feed's) and the edge's strand.
// Both own it together: a feed that is stuck in a library may outlive its source.
#include "engine/common/base/time.h"
#include "engine/connectors/broker/commit_record.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/broker/retention_policy.h"
#include "engine/common/model/rows/record.h"

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

struct FeedChunk {
    static constexpr std::uint32_t kNoPartition = UINT32_MAX;  // of a bookmark

    struct Entry {
        FeedPlace after;
        std::uint32_t partition = 0;  // index into FeedState::partitions
        std::uint32_t rowBytes = 0;   // 0: no row, only the place moves
        RejectReason reason = RejectReason::kNone;
    };
    Bytes rows;
    std::vector<Entry> entries;
    WallMillis oldestMs = INT64_MAX;  // of the messages' timestamps
};

struct FeedState {
    std::vector<LogPartition> partitions;  // only ever grows, at its end
    std::string waitingFor;
    std::optional<Status> outcome;  // no chunk follows: the end, or why not
    bool replayable = false;        // batches get traces
    bool surveyed = false;          // the feed has looked at the broker
    std::optional<MessageRetention> retention = {};
    TableSight table = {};  // of a pushed table
};

class FeedQueue {
public:
    struct Taken {
        std::optional<FeedChunk> chunk;
        std::optional<FeedState> state;  // when it is new; never older than the chunk
    };

    // For the feed.
    void push(FeedChunk chunk);
    void publish(FeedState state);
    bool waitForRoom(Nanos patience);
    bool waitForClose(Nanos patience);
    // The newest position that is durable, once.
    std::optional<SourcePosition> takeDurable();
    void leave();

    // For the source. Only close() waits; false: the feed has not left in time.
    Taken take(bool withChunk);
    // For a replay. Also returns at the outcome.
    void waitForChunk(Nanos patience);
    // As ArrivalNotifier::announceArrivals(), until close().
    void announceArrivals(std::function<void()> notice);
    void setDurable(const SourcePosition& position);
    bool close(Nanos patience);

private:
    std::mutex mutex_;  // guards all
    std::condition_variable changed_;
    std::condition_variable arrived_;
    std::deque<FeedChunk> chunks_;
    std::size_t bytes_ = 0;
    std::optional<FeedState> state_;
    std::optional<SourcePosition> durable_;
    std::function<void()> notice_;
    bool closed_ = false;
    bool left_ = false;
};

}  // namespace foreshard
