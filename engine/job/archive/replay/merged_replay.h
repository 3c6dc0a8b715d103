#pragma once
// The replay of several sources, or of a set of files, merged by the event times of the new job.
// The stored order of different files does not matter.
#include "engine/job/archive/replay/replay_source.h"

namespace foreshard {

// As openReplay(). `end`: the source position after the archive's last batch.
Result<std::unique_ptr<Source>> openMergedReplay(const ReplayRequest& request,
                                                 const SourcePosition& end);

}  // namespace foreshard
