#pragma once
// The internal streams of a partitioned cluster: replicated, append-only logs in Kafka or
// JetStream. Every call may fail with kUnavailable, which is worth another try.
#include "engine/common/env/env.h"

namespace foreshard {

struct LogMessage {
    std::uint64_t position = 0;
    Bytes bytes;
};

// The first message ever has position 0, and positions have no gaps.
struct LogExtent {
    std::uint64_t first = 0;  // the oldest message that is not trimmed
    std::uint64_t end = 0;    // of the next append
};

// What a broker tells about a log's storage. Sizes are those of one replica; 0: unknown or none.
struct LogStorage {
    std::uint32_t replicas = 0;
    std::uint64_t logBytesMax = 0;
    std::uint64_t quotaBytes = 0;  // for all streams together, including those of other programs
    std::uint64_t usedBytes = 0;   // of that quota
};

// One thread at a time uses a handle, and its calls block for a few seconds at most. A strand uses
// workLater(). kNotFound: the log was never created, or was deleted.
class BrokerLog {
public:
    static constexpr std::size_t kMessageBytesMax = 240U << 10U;

    // Waits for work that has begun, and drops the rest.
    virtual ~BrokerLog() = default;
    // Succeeds if the log exists.
    virtual Status create() = 0;
    // Returns the ascending position of each message once all are replicated. Messages of other
    // writers may lie between them. After an error, any of the messages may be stored, in any
    // order and at any later time.
    virtual Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) = 0;
    // Consecutive messages that begin at `from`, about `bytesMax` bytes of them. Empty if none has
    // arrived within `wait`, or earlier; only extent() proves the end. kGap: `from` was trimmed.
    // Continuing after the previous read is much cheaper than starting elsewhere.
    virtual Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                                 Nanos wait) = 0;
    // Covers every append that has succeeded.
    virtual Result<LogExtent> extent() = 0;
    virtual Result<LogStorage> storage() { return LogStorage{}; }
    // Allows the broker to drop messages. A log may trim in the background, and then reports a
    // failure to a later call.
    virtual Status trim(std::uint64_t before) = 0;
    // Runs `work` on this handle's thread, after earlier work, and then its result on `strand`.
    virtual void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) = 0;

    using Positions = Result<std::vector<std::uint64_t>>;
    using Prepare = std::function<Result<std::vector<Bytes>>(BrokerLog&)>;
    using Finish = std::function<Disk::Then(BrokerLog&, const Positions&)>;
    // Appends the messages that `prepare` returns, if any, passes the outcome to `finish`, and runs
    // its result on `strand`. The handle needs no thread of its own for this: both functions run on
    // threads that all handles share, so they should rarely call the broker.
    // REQUIRES: no other work of this handle is pending.
    virtual void appendLater(Prepare prepare, Finish finish, Strand& strand)
    {
        workLater(
            [prepare = std::move(prepare), finish = std::move(finish)](BrokerLog& log) {
                const Result<std::vector<Bytes>> messages = prepare(log);
                if (!messages.ok()) return finish(log, messages.error());
                if (messages->empty()) return finish(log, std::vector<std::uint64_t>{});
                return finish(log, log.append(*messages));
            },
            strand);
    }
};

// The logs of one cluster. Any thread may call; handles may outlive this object.
class BrokerLogs {
public:
    virtual ~BrokerLogs() = default;
    // Waits for nothing. A name consists of lower-case letters, digits and hyphens.
    virtual std::unique_ptr<BrokerLog> open(const std::string& name) = 0;
    // For people, without credentials.
    virtual std::string describe() const = 0;
    // How many appends of this process the broker has refused for lack of space.
    virtual std::uint64_t refusedAppends() const { return 0; }
};

}  // namespace foreshard
