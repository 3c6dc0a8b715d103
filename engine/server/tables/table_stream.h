#pragma once
// The streams in which tables without a connector keep their rows and their commit log (FORMAT.md).
// Calls block for a few seconds at most. kUnavailable is worth another try. kBusy and kNoSpace are
// refusals of the broker.
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/commit_record.h"

#include <span>

namespace foreshard {

// One thread at a time.
class TableStream : public TableMessages {
public:
    // Succeeds if the stream exists.
    virtual Status create() = 0;
    // Some messages from this position on; none if they take long to arrive.
    virtual Result<std::vector<LogMessage>> read(std::uint64_t from) = 0;
    // The newest message that was appended with this key; without bytes if there is none.
    virtual Result<LogMessage> newestOf(std::uint64_t key) = 0;
    // Fails if the broker is known to refuse one of the messages, each with `extraBytes` more.
    virtual Status checkRoom(std::span<const Bytes> messages, std::size_t extraBytes) = 0;
    // Stores each message at its own position from `end` on, or not at all. Returns the length of
    // the stored prefix. After an error, a message may be stored until another one takes its place.
    // `key` may be 0.
    virtual Result<std::size_t> append(std::uint64_t end, std::span<const Bytes> messages,
                                       std::uint64_t key) = 0;
    // With the private broker, makes the stored messages survive a power cut.
    virtual Status sync() = 0;
};

// The streams of one cluster. Any thread.
class TableStreams {
public:
    // `replica` is Roster::replica, and `brokerStore` the folder of a private broker. Waits for
    // nothing. kUnsupported: it is not JetStream.
    static Result<std::shared_ptr<TableStreams>> open(const std::string& replica,
                                                      const std::string& brokerStore = {});
    virtual ~TableStreams() = default;

    virtual std::unique_ptr<TableStream> streamOf(std::uint64_t id) = 0;
    virtual std::unique_ptr<TableStream> commitStream() = 0;
    // The options of a CREATE TABLE that reads the stream.
    virtual std::string sourceOptions(std::uint64_t id) const = 0;
    // Also removes the table from the commit log. A missing stream is no error.
    virtual Status remove(std::uint64_t id) = 0;
};

}  // namespace foreshard
