#pragma once
// A source that parses the rows in the buffer boxes again, for another job. Its positions are those
// of the original source, so that the job can continue there.
#include "engine/common/env/file_tree.h"
#include "engine/connectors/source/source.h"
#include "engine/job/archive/archive.h"

#include <atomic>
#include <memory>

namespace foreshard {

// Written by the source; any thread may read it.
struct ReplayProgress {
    std::atomic<Offset> records{0};  // handed out so far
    std::atomic<Offset> retried{0};  // earlier results of `retry`, which are left out
    std::atomic<bool> complete{false};
};

// What it refers to outlives the source.
struct ReplayRequest {
    Disk& disk;
    DataDirectory data;
    const Archive& archive;
    StreamSchema stored;  // the job of the archive
    StreamSchema wanted;
    ReplayProgress& progress;
    WallMillis nowMs = 0;
    bool mergesFiles = false;   // the new job merges the files of its set by event time
    bool finishAtEnd = false;   // the run that continues closes all windows
    Bytes messageHeader = {};   // of a broker's CSV rows
    FileTree* files = nullptr;  // finds the files of the set that are still unread
    std::int64_t holdMs = 0;    // see TimeRules
    bool mayBeEmpty = false;    // a replay without rows is no error
};

// The source never ends, because an end would close all windows. Offsets start at 0. REQUIRES: the
// archive has a frame.
Result<std::unique_ptr<Source>> openReplay(const ReplayRequest& request);

}  // namespace foreshard
