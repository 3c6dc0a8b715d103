#pragma once
// The credential chain: chooses where the keys for S3 come from. Pure.
#include "engine/connectors/repository/aws_config.h"
#include "engine/connectors/repository/s3_signature.h"

#include <vector>

namespace foreshard {

// Only `arn` is required.
struct AwsRole {
    std::string arn;
    std::string sessionName = {};
    std::string externalId = {};
    std::string durationSeconds = {};

    bool operator==(const AwsRole&) const = default;
};

struct AwsProvider {
    enum class Kind : std::uint8_t {
        kKeys,
        kProcess,
        kWebIdentity,
        kContainer,
        kInstance
    };

    Kind kind = Kind::kKeys;
    std::string source = {};  // the command, the token file or the URL
    S3Credentials keys = {};  // of kKeys
    // Each is assumed with the keys of the one before. A web identity assumes the first.
    std::vector<AwsRole> roles = {};

    bool operator==(const AwsProvider&) const = default;
};

// kInvalid: no credentials are configured, or their settings are wrong.
Result<AwsProvider> chooseAwsProvider(const AwsConfig& config);

// The error at the end of the chain. `instance` says why the instance has no keys either.
Error noAwsCredentials(const AwsConfig& config, const std::string& instance);

}  // namespace foreshard
