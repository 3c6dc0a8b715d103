#pragma once
// RetentionCheck verifies that a reprocessing job retains the records from which its sinks are
// filled. Some tables can be filled from the state, but other sinks need every record.
#include "engine/server/generation/reprocessing_job.h"
#include "engine/server/generation/sink_history.h"

#include <map>

namespace foreshard {

class RetentionCheck {
public:
    // Borrows `next` and `job`.
    RetentionCheck(const NextGeneration& next, const ReprocessingJob& job,
                   const StreamSchema& schema, const std::vector<SinkUri>& sinks);

    // Blocks. A repeated call restores only the partition logs that have deleted history since.
    Status run();

private:
    Result<bool> retainsAll(std::uint32_t partition);
    Result<std::uint64_t> historyStartOf(std::uint32_t partition) const;

    const NextGeneration& next_;
    const ReprocessingJob& job_;
    SinkUri sink_;  // the one that needs most
    SinkHistory need_ = SinkHistory::kNotNeeded;
    bool fillsFromBoxes_ = false;
    std::map<std::uint32_t, std::uint64_t> verifiedStarts_;  // by partition
};

}  // namespace foreshard
