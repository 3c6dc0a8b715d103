#pragma once
// A source that parses the rows in the buffer boxes again, for another job. Its positions are those
// of the original source, so that the job can continue there.
#include "engine/archive/archive.h"
#include "engine/source/source.h"

#include <atomic>
#include <memory>

namespace foreshard {

// Written by the source; any thread may read it.
struct ReplayProgress {
    std::atomic<Offset> records{0};  // handed out so far
    std::atomic<Offset> retried{0};  // earlier results of `retry`, which are left out
    std::atomic<bool> complete{false};
};

// The source never ends, because an end would close all windows. Offsets start at 0. `stored` is
// the job of the archive. The archive and `progress` outlive the source.
Result<std::unique_ptr<Source>> openReplay(Disk& disk, const Archive& archive,
                                           const StreamSchema& stored, const StreamSchema& wanted,
                                           ReplayProgress& progress);

}  // namespace foreshard
