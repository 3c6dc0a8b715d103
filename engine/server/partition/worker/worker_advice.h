#pragma once
// Adapts the engine's advice, which assumes a single process, to a partition's worker. `folder` is
// the partition's directory. Pure.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// For the error that stops a worker.
Error withPartitionAdvice(const Error& error, const std::string& folder);
// For the files that describe the directory, which a restore from the broker does not replace.
Status withDeletionAdvice(const Status& bound, const std::string& folder);

}  // namespace foreshard
