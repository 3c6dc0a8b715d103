#pragma once
// The stream in which a table without a connector keeps its rows (FORMAT.md). Calls block for a few
// seconds at most. kUnavailable is worth another try.
#include "engine/common/env/broker_log.h"

#include <span>

namespace foreshard {

// One thread at a time.
class TableStream {
public:
    virtual ~TableStream() = default;

    // Succeeds if the stream exists.
    virtual Status create() = 0;
    // The number of messages.
    virtual Result<std::uint64_t> end() = 0;
    // Some messages from this position on; none if they take long to arrive.
    virtual Result<std::vector<LogMessage>> read(std::uint64_t from) = 0;
    // kUnavailable also if the position is not before end().
    virtual Result<Bytes> messageAt(std::uint64_t position) = 0;
    // The newest message that was appended with this key; without bytes if there is none.
    virtual Result<LogMessage> newestOf(std::uint64_t key) = 0;
    // Stores a prefix of the messages at `end`, and none anywhere else. Returns how many were
    // acknowledged. More may be stored, until another message takes their place. `key` may be 0.
    virtual Result<std::size_t> append(std::uint64_t end, std::span<const Bytes> messages,
                                       std::uint64_t key) = 0;
};

// The streams of one cluster. Any thread.
class TableStreams {
public:
    // `replica` is Roster::replica. Waits for nothing. kUnsupported: it is not JetStream.
    static Result<std::shared_ptr<TableStreams>> open(const std::string& replica);
    virtual ~TableStreams() = default;

    virtual std::unique_ptr<TableStream> streamOf(std::uint64_t id) = 0;
    // The options of a CREATE TABLE that reads the stream.
    virtual std::string sourceOptions(std::uint64_t id) const = 0;
    // A missing stream is no error.
    virtual Status remove(std::uint64_t id) = 0;
};

}  // namespace foreshard
