#pragma once
// Repeats or overlaps calls that block. Any thread.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <functional>

namespace foreshard {

// Repeats `attempt` while it fails with one of `codes`, for 20 s after the first failure.
Status repeatWhile(std::initializer_list<Errc> codes, const std::function<Status()>& attempt);

// Calls `task` with each number below `count`, on up to eight threads. After an error, no further
// task starts.
Status runInParallel(std::size_t count, const std::function<Status(std::size_t)>& task);

}  // namespace foreshard
