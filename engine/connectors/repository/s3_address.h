#pragma once
// The parts of an s3: URI. Pure.
#include "engine/common/base/result.h"

#include <string>
#include <string_view>

namespace foreshard {

struct S3Address {
    std::string scheme;  // "http://" or "https://"
    std::string host;    // with its port, if one was given
    // Begins and ends with "/". Its first segment is the bucket, unless the host names the bucket.
    std::string path = "/";
    std::string region = "us-east-1";

    // A guess from the host name; only the server knows.
    bool looksVirtualHosted() const;
};

// Parses the text after "s3:". kInvalid.
Result<S3Address> parseS3Address(std::string_view url);

}  // namespace foreshard
