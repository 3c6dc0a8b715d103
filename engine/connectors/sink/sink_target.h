#pragma once
// SinkTarget is where a SinkDriver puts rows: something that keeps, exactly as durably as the rows,
// the last frame of each shard that it has. Lives on the sink's strand, and never waits for a
// server.
#include "engine/connectors/sink/stream_description.h"

#include <functional>
#include <string>

namespace foreshard {

class SinkTarget {
public:
    // Called on the strand.
    struct Events {
        std::function<void()> onDurable;              // more is durable
        std::function<void(const Error&)> onFailure;  // it takes no more
    };

    virtual ~SinkTarget() = default;

    // The part that takes rows with these OutputBatch::columns; null: they are to be discarded.
    virtual SinkTarget* partFor(const std::string& /*columns*/) { return this; }

    // For people; without a password.
    virtual const std::string& name() const = 0;
    // May come any number of times.
    virtual void describe(const StreamDescription& description) = 0;
    // It knows what it holds. Until then it gets no rows.
    virtual bool isOpen() const = 0;
    // All that it has ever confirmed is there for readers.
    virtual bool whole() const = 0;
    virtual SinkStatus status() const = 0;
    // What is said when the problem of status() is over.
    virtual std::string relief() const = 0;
    // Of its rows, one a line; known with the stream.
    virtual const std::string& columns() const = 0;
    // kNoSpace: nothing has changed, and it may be asked for again. REQUIRES: it has no stream.
    virtual Status bind(std::uint64_t stream, const std::string& columns) = 0;

    // The last frame of the shard that it has taken; that is durable.
    virtual FrameNo has(ShardId shard) const = 0;
    virtual FrameNo durable(ShardId shard) const = 0;
    // As has(), of the furthest of several sinks.
    virtual FrameNo furthest(ShardId shard) const { return has(shard); }
    // Notes the epoch; false when a newer one was heard of already.
    virtual bool admits(ShardId shard, Epoch epoch) = 0;
    // A damaged batch is not taken. What waits is held in memory: callers bound bytesUnderWay().
    // REQUIRES: batch.n > has(batch.shard).
    virtual void append(const OutputBatch& batch) = 0;
    // The batches since the last call are committed together. Follows them in the same task.
    virtual void endRound() {}
    virtual std::uint64_t bytesUnderWay() const = 0;

    // An error: somebody has changed it, and it takes no more.
    virtual Status stillThere() = 0;
    // About once a second. The error is one of stillThere().
    virtual Status tick() = 0;
};

}  // namespace foreshard
