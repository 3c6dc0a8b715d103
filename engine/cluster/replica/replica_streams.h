#pragma once
// Streams is one connection to the streams of a cluster's replica (FORMAT.md). Calls block for a
// few seconds at most. They connect when there is no connection, and drop it when they fail:
// kUnavailable is worth another try, kInvalid is the login or a setting. A stream that is not there
// reads as an empty one. One thread at a time.
#include "engine/connectors/broker/nats_client.h"
#include "engine/cluster/replica/replica_context.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard::replica {

// Beside the kStreams of frames.
inline constexpr std::size_t kRefillStream = kStreams;
inline constexpr std::size_t kAidStream = kStreams + 1;
inline constexpr std::size_t kMarkStream = kStreams + 2;

struct Outgoing {
    std::size_t stream = 0;
    std::uint64_t topic = 0;  // the last word of its subject
    Bytes bytes;
};
struct Stored {
    std::uint64_t sequence = 0;
    Bytes bytes;
};
struct StoredMark {
    std::uint64_t sequence = 0;  // of the subject's last message, as read; 0: it has none
    Mark mark;
};

class Streams {
public:
    struct Bounds {
        std::uint64_t first = 1;
        std::uint64_t last = 0;
    };
    struct Servers {
        std::string version;  // empty: it does not say
        std::int64_t replicas = 0;
    };

    explicit Streams(const Context& context);

    // Creates those from `first` on that are missing, and fails while one has no leader. For a
    // leader only: servers that are asked by several at once may make two streams of one.
    Result<Servers> create(std::size_t first = 0);
    // How much of a frame fits into a message.
    Result<std::size_t> pieceBytes();
    // Takes those out of `messages` that are acknowledged, and notes their sequences in `ends`.
    Status publish(std::vector<Outgoing>& messages, std::span<std::uint64_t> ends = {});

    Result<StoredMark> lastMark();
    // False: the subject's last message is not at `sequence`. After an error it may have landed.
    Result<bool> swapMark(std::uint64_t sequence, const Mark& mark);

    // From any replica, which may be behind or differ: up to the first that it does not have.
    Result<std::vector<Stored>> readAny(std::size_t stream, std::uint64_t from, std::size_t count);
    // Likewise, the first message of the topic from this sequence on.
    Result<std::optional<Stored>> nextOf(std::size_t stream, std::uint64_t topic,
                                         std::uint64_t from);
    // These three ask the stream's leader.
    Result<std::optional<Stored>> read(std::size_t stream, std::uint64_t sequence);
    Result<Bounds> bounds(std::size_t stream);
    Status purgeBefore(std::size_t stream, std::uint64_t sequence);

    // Asks all machines to refill this batch.
    Status want(std::uint64_t batch);
    // What somebody has asked for since the first call; 0: nothing within `wait`.
    Result<std::uint64_t> nextWanted(std::chrono::milliseconds wait);

private:
    struct Request {
        std::string subject;
        BytesView bytes;
        std::optional<std::uint64_t> expected = {};
    };

    // A question to any replica goes to one by lot, for half a minute also to one whose machine is
    // gone without a word.
    enum class Ask : std::uint8_t {
        kOnce,
        kUntilAnswered
    };

    Status connect();
    Error failed(const std::string& task, const std::string& reason);
    Result<std::int64_t> createOne(std::size_t stream);
    std::string askVersion();
    // The answer to each; null where none has come in time.
    Result<std::vector<NatsMessage>> exchange(const std::vector<Request>& requests,
                                              Ask how = Ask::kOnce);
    // Sends those of the newest exchange that have no answer.
    Status ask(const std::vector<Request>& requests, const std::vector<NatsMessage>& answers);
    std::string nameOf(std::size_t stream) const;
    std::string subjectOf(std::size_t stream, const std::string& topic) const;

    const Context& context_;
    std::string namePrefix_;  // both end with the cluster id
    std::string subjectPrefix_;
    NatsClient client_;
    std::string inbox_;
    NatsSubscription answers_;
    NatsSubscription wants_;
    std::uint64_t requests_ = 0;
    ElectionWatch elections_;
    std::chrono::milliseconds askAgainAfter_{40};  // shorter with each use, longer with each echo
    bool hasMarks_ = false;               // as this connection has seen last
    std::optional<std::string> version_;  // of this connection
};

// The messages of a batch: each frame to the stream of its shard, or all to that of refills.
void addFrames(std::vector<Outgoing>& out, Piece of, const std::vector<SealedFrame>& frames,
               std::size_t pieceBytes, bool refill);

}  // namespace foreshard::replica
