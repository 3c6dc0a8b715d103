#pragma once
// JetStream requests and response fields that libnats 3.4 does not support. Each query blocks for
// at most kNatsPatience and fails with kUnavailable. Must not depend on the feed.
#include "engine/connectors/broker/nats/nats_client.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

// Whether some subject matches both patterns, which may contain `*` and `>`.
bool subjectsOverlap(std::string_view first, std::string_view second);

class JetStreamQueries {
public:
    // `client` outlives this object.
    JetStreamQueries(const NatsClient& client, std::string stream);

    // The first sequence at or after `from` whose message matches `subject` (empty: any subject).
    // Only the stream's leader answers.
    Result<std::optional<std::uint64_t>> nextSequence(const std::string& subject,
                                                      std::uint64_t from) const;
    // Whether the consumer's only filter is `subject`, or it has none and `subject` is empty.
    Result<bool> consumerSelects(const std::string& consumer, const std::string& subject) const;
    // Whether the stream mirrors only some subjects of its origin.
    Result<bool> isFilteredMirror() const;
    // False only if no stored or future message can match `subject`.
    Result<bool> mayContain(const jsStreamInfo& info, const std::string& subject) const;

private:
    // Returns the text at each JSON path of the response; empty if the field is absent.
    Result<std::vector<std::string>> request(const std::string& api, const std::string& body,
                                             std::vector<std::string> paths) const;

    const NatsClient& client_;
    std::string stream_;
};

}  // namespace foreshard
