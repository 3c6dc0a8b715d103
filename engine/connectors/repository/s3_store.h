#pragma once
// Objects in a bucket of S3 or of a server like it. Internal to this folder.
#include "engine/connectors/repository/object_store.h"
#include "engine/connectors/repository/s3_address.h"

#include <string>

namespace foreshard {

// `cluster`: in hex. kInvalid: no credentials are configured.
Result<MakeStore> s3Store(S3Address address, const std::string& cluster);

}  // namespace foreshard
