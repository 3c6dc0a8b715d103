#pragma once
// BoxCopy writes the buffer box of an edited job: the stored batches without the frames of removed
// shards, and then any new batches. Calls block.
#include "engine/job/archive/archive.h"
#include "engine/job/edit/job_edit.h"
#include "engine/job/migration/segment_writer.h"

#include <set>

namespace foreshard {

class BoxCopy {
public:
    // Borrows all but `to`.
    BoxCopy(Disk& disk, Random& random, const Archive& archive, const DataDirectory& to);

    // Every batch gets this `progress`, because only the newest one's is ever used. Returns the
    // position after the last batch.
    Result<SourcePosition> copy(const JobEdit& edit, const std::set<ShardId>& kept,
                                const Bytes& progress);
    // Numbers the frames as one batch, unless there are none.
    Status append(std::vector<Frame> frames, const SourcePosition& after);
    // Makes the batches so far durable.
    Status sync() { return writer_.finish(batch_); }

private:
    const Archive& archive_;
    std::uint64_t batch_;  // the newest
    SegmentWriter writer_;
};

}  // namespace foreshard
