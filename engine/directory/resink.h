#pragma once
// Writes the sink of a data directory anew, so that an engine can go on with it. It holds the
// directory's lock; what it leaves unfinished, an engine refuses.
#include "engine/base/log.h"
#include "engine/base/result.h"
#include "engine/base/work_count.h"

#include <string>

namespace foreshard {

// In the data directory, while its sink is being written.
inline constexpr const char* kResinkMarker = "stream.resink";

struct ResinkOptions {
    std::string data;
    std::string sink;  // the directory keeps to it from now on, unless it has zmq:; empty: its own
    bool force = false;  // also over what is not known to be this directory's
    bool fromCheckpoints = false;
    LogSink log = {};      // any thread
    WorkWatch watch = {};  // in bytes
};

struct ResinkReport {
    std::string sink;  // without secrets
    std::uint64_t rows = 0;
};

// Blocks; a server that is away is kUnavailable. kBusy: an engine runs. kGap: records are gone, and
// the sink was not touched.
Result<ResinkReport> resink(const ResinkOptions& options);

}  // namespace foreshard
