#pragma once
// Objects in a bucket of S3 or of a server like it, addressed by path. Internal to this folder.
#include "engine/repository/object_store.h"

#include <string>
#include <string_view>

namespace foreshard {

struct S3Address {
    std::string scheme;  // "http://", "https://"
    std::string host;    // with its port, if one was given
    std::string bucket;
    std::string prefix;  // empty, or ends in "/"
    std::string region = "us-east-1";
};

// Of what stands behind "s3:". kInvalid.
Result<S3Address> parseS3Address(std::string_view url);

// `cluster`: in hex. kInvalid: the environment has no credentials.
Result<MakeStore> s3Store(S3Address address, const std::string& cluster);

}  // namespace foreshard
