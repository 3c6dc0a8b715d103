#pragma once
// ReplayLimit keeps the part of a partition log that no checkpoint covers within the broker's
// limits. A log that fills up with such batches has no room for the checkpoint that would free it.
// No clock: time arrives with each call.
#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/partition_log.h"

namespace foreshard::partition_log {

class ReplayLimit {
public:
    // A checkpoint may itself need another batch, for the outputs of a stage.
    static constexpr Nanos kDelayMax = 1s;

    // Borrows the options.
    explicit ReplayLimit(const PartitionLogOptions& options) : options_(options) {}

    // False: the batches wait for a checkpoint; ask again soon.
    bool admitsBatches(const Summary& summary, const ControlState& state, Instant now);

private:
    const PartitionLogOptions& options_;
    std::uint64_t covered_ = 0;  // these two are values of Summary::end.bytes
    std::uint64_t requested_ = 0;
    std::optional<Instant> waitsSince_;
};

}  // namespace foreshard::partition_log
