#pragma once
// Creates history.sqlite for its owner alone.
#include "engine/common/base/log.h"
#include "engine/common/env/real/posix_io.h"

#include <fcntl.h>

namespace foreshard {

// SQLite gives its other files the mode of this one. False: the reason was logged.
inline bool createHistoryFile(const std::string& path, const LogSink& log)
{
    const auto file = openPrivate(path, O_RDWR | O_CREAT, "open the history");
    if (!file.ok() && log) log(LogLevel::kError, "history: off: " + file.error().message);
    return file.ok();
}

}  // namespace foreshard
