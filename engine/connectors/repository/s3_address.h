#pragma once
// The parts of an s3: URI. Pure, except for s3BucketUrl().
#include "engine/common/base/result.h"

#include <string>
#include <string_view>

namespace foreshard {

struct S3Address {
    std::string scheme;  // "http://" or "https://"
    std::string host;    // with its port, if one was given
    // Begins and ends with "/". Its first segment is the bucket, unless the host names the bucket.
    std::string path = "/";
    std::string region = {};  // empty: not given

    // A guess from the host name; only the server knows.
    bool looksVirtualHosted() const;
    // Empty unless the host is one of Amazon's.
    std::string regionOfHost() const;
    // Amazon's host changes with the region. An invalid region changes nothing.
    S3Address inRegion(const std::string& other) const;
};

// Parses the text after "s3:". kInvalid.
Result<S3Address> parseS3Address(std::string_view url);

// The URL for parseS3Address(). An empty region or endpoint is taken from the process's AwsConfig.
std::string s3BucketUrl(const std::string& bucket, const std::string& region,
                        const std::string& endpoint);

}  // namespace foreshard
