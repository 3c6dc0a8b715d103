#pragma once
// Obtains a provider's keys from its command, from STS, or from the container's or instance's
// metadata service. Blocks, and caches nothing. Internal to this folder.
#include "engine/connectors/repository/aws_provider.h"

#include <atomic>
#include <limits>

namespace foreshard {

struct TemporaryKeys {
    S3Credentials keys;
    std::int64_t expiresMs = std::numeric_limits<std::int64_t>::max();
};

// kBusy: a server is overloaded. No error contains a key or a token.
Result<TemporaryKeys> fetchAwsKeys(const AwsProvider& provider, const AwsConfig& config,
                                   const std::atomic<bool>& ending);

}  // namespace foreshard
