#pragma once
// Streams is one connection to the streams of a cluster's replica (FORMAT.md). Calls block for a
// few seconds at most. They connect when there is no connection, and drop it when they fail:
// kUnavailable is worth another try, kInvalid is the login or a setting. A stream that is not there
// reads as an empty one. One thread at a time.
#include "engine/connectors/broker/nats/nats_client.h"
#include "engine/cluster/replica/replica_format.h"
#include "engine/connectors/broker/broker_address.h"

#include <optional>
#include <string>
#include <vector>

namespace foreshard::replica {

// Beside the kStreams of frames.
inline constexpr std::size_t kRefillStream = kStreams;
inline constexpr std::size_t kAidStream = kStreams + 1;
inline constexpr std::size_t kMarkStream = kStreams + 2;

struct Stored {
    std::uint64_t sequence = 0;
    Bytes bytes;
};

class Streams {
public:
    struct Bounds {
        std::uint64_t first = 1;
        std::uint64_t last = 0;
    };

    Streams(BrokerAddress address, std::uint64_t cluster);

    // Without terms: there is none.
    Result<Mark> lastMark();

    // From any replica, which may be behind or differ: up to the first that it does not have.
    Result<std::vector<Stored>> readAny(std::size_t stream, std::uint64_t from, std::size_t count);
    // Likewise, the first message of the topic from this sequence on.
    Result<std::optional<Stored>> nextOf(std::size_t stream, std::uint64_t topic,
                                         std::uint64_t from);
    // These two ask the stream's leader.
    Result<std::optional<Stored>> read(std::size_t stream, std::uint64_t sequence);
    Result<Bounds> bounds(std::size_t stream);

private:
    struct Request {
        std::string subject;
        BytesView bytes;
    };

    Status connect();
    Error failed(const std::string& task, const std::string& reason);
    // The answer to each; null where none has come in time. A question goes to one replica by lot,
    // for half a minute also to one whose machine is gone, so it is repeated.
    Result<std::vector<NatsMessage>> exchange(const std::vector<Request>& requests);
    // Sends those of the newest exchange that have no answer.
    Status ask(const std::vector<Request>& requests, const std::vector<NatsMessage>& answers);
    std::string nameOf(std::size_t stream) const;
    std::string subjectOf(std::size_t stream, const std::string& topic) const;

    BrokerAddress address_;
    std::string namePrefix_;  // both end with the cluster id
    std::string subjectPrefix_;
    NatsClient client_;
    std::string inbox_;
    NatsSubscription answers_;
    std::uint64_t requests_ = 0;
    ElectionWatch elections_;
    std::chrono::milliseconds askAgainAfter_{40};  // shorter with each use, longer with each echo
};

}  // namespace foreshard::replica
