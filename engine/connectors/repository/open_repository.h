#pragma once
// The repositories that there are (FORMAT.md), by their URIs. Any thread.
//   dir:PATH
//   jetstream:nats://[LOGIN@]HOST:PORT[,nats://...][?settings=FILE&auth.token=...]
//   s3:http[s]://HOST[:PORT]/BUCKET[/PREFIX][?region=REGION], or with BUCKET.HOST
// No error quotes a URI: it may hold a password.
#include "engine/common/base/result.h"

#include <cstdint>
#include <memory>
#include <string>

namespace foreshard {

class Repository;

// Of its syntax only. kInvalid.
Status checkRepositoryUri(const std::string& uri);

// For a new cluster with so many repositories. Blocks. Errors are as those of tryJetStream(); other
// kinds of repository pass.
Status tryRepositoryStreams(const std::string& uri, std::uint64_t cluster, std::uint64_t count);

// The place that it names, without any secret and escaped: fit to be shown.
std::string publicRepositoryUri(const std::string& uri);

// `cluster`, not 0, keeps those apart that share a place. Asks no server; dir: makes its folder.
// s3: takes its credentials from the environment or a profile (s3_credentials.h).
// kInvalid: the URI, a setting or the credentials; else what a folder or settings file is at fault.
// Whoever drops it last waits a few seconds at most; a strand that was given to it is there until
// then, though it may have stopped.
Result<std::shared_ptr<Repository>> openRepository(const std::string& uri, std::uint64_t cluster);
// The same for one that was opened before. A folder that is missing is not made but away.
Result<std::shared_ptr<Repository>> reopenRepository(const std::string& uri, std::uint64_t cluster);

// Deletes all objects, and their folder or stream. Blocks. A missing repository is no error.
Status deleteRepository(const std::string& uri, std::uint64_t cluster);

}  // namespace foreshard
