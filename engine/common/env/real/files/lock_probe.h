#pragma once
// Asks whether somebody holds the lock of Disk::lock(), without taking it. For a moment it shares
// the lock, which Disk::lock() outwaits, so that a start beside it does not fail. The holder may
// leave a line for those who ask.
#include "engine/common/base/result.h"

#include <optional>
#include <string>

namespace foreshard {

// "process 1234", as the holder has written it, or "another process"; nothing when the lock is
// free or was never taken. Any thread.
Result<std::optional<std::string>> lockHolder(const std::string& path);

// The holder's line stands until the lock is taken again. REQUIRES: the caller has the lock, and
// `note` has no line feed.
Status noteInLock(const std::string& path, const std::string& note);
// Empty when there is none.
std::string lockNote(const std::string& path);

}  // namespace foreshard
