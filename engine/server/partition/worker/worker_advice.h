#pragma once
// Adapts the engine's advice, which assumes a single process, to a partition's worker. `folder` is
// the partition's directory. Pure.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// For the error that stops a worker.
Error withPartitionAdvice(const Error& error, const std::string& folder);
// Whether the error of an undivided cluster's engine ends its machine, with the exit code of
// `foreshard run`, so that another edge takes over.
bool endsMachine(const Error& error, bool hasStarted);
// For the files that describe the directory, which a restore from the broker does not replace.
Status withDeletionAdvice(const Status& bound, const std::string& folder);

}  // namespace foreshard
