#pragma once
// ChangeQueue is all that the edge and the thread that reads a database share.
#include "engine/common/base/log.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/source_snapshot.h"
#include "engine/connectors/postgres/stream_position.h"

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>

namespace foreshard::cdc {

class ChangeQueue {
public:
    using Progress = std::pair<Lsn, std::uint64_t>;  // StreamPosition's `lsn` and `changes`
    using Notes = std::vector<std::pair<LogLevel, std::string>>;
    struct Taken {
        std::vector<EventChunk> chunks = {};
        bool hasMore = false;
        SourceSight sight = {};
        std::optional<Status> outcome = {};  // set after the last chunk
    };

    // For the edge. Takes about `bytesMax`, but nothing after the last commit among those chunks.
    Taken take(std::size_t bytesMax);
    // Includes the farewell once the queue is closed.
    Notes takeNotes();
    // As ArrivalNotifier::announceArrivals(), until close().
    void announceArrivals(std::function<void()> notice);
    void setDurable(Progress progress);
    // False: the reader has not left in time.
    bool close(Nanos patience);

    // For the reader, which must not read on while the queue is full.
    void push(EventChunk chunk);
    bool isFull() const;
    void report(SourceSight sight);
    void note(LogLevel level, std::string text);
    // Names what stays on the server, even if the reader is blocked when the queue is closed.
    void setFarewell(std::string text);
    void finish(const Status& outcome);
    // Empty until a batch of this run is durable.
    std::optional<Progress> durable() const;
    bool isClosed() const;
    // Returns early when the edge takes chunks, confirms a batch or closes the queue.
    void wait(Nanos patience);
    void leave();

private:
    void wakeReader();

    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<EventChunk> chunks_;
    std::size_t bytes_ = 0;
    SourceSight sight_;
    std::optional<Status> outcome_;
    std::optional<Progress> durable_;
    std::function<void()> notice_;
    Notes notes_;
    std::string farewell_;
    bool hasNews_ = false;
    bool isClosed_ = false;
    bool hasLeft_ = false;
};

}  // namespace foreshard::cdc
