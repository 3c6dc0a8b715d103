#pragma once
// AWS Signature Version 4, for S3 and STS. Pure. libcurl's own does not put a
// query into its canonical form before 8.3.
#include "engine/common/base/bytes.h"

#include <string>
#include <vector>

namespace foreshard {

struct S3Credentials {
    std::string keyId;
    std::string secret;
    std::string token;  // empty: none

    // The key id and the token must be valid in HTTP headers.
    bool areUsable() const;
    bool operator==(const S3Credentials&) const = default;
};

struct S3Request {
    std::string method;
    std::string host;   // with its port, if the URL has one
    std::string path;   // encoded
    std::string query;  // encoded, and sorted by name
    std::string region;
    std::string time;  // 20261225T215134Z
    Bytes payloadHash;
    std::string service = "s3";
};

// The lines "name: value" that the request must carry.
std::vector<std::string> signedHeaders(const S3Request& request, const S3Credentials& credentials);

// Every byte but letters, digits and "-._~" as %XX.
std::string uriEncoded(BytesView text);

}  // namespace foreshard
