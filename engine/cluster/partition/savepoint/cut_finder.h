#pragma once
// CutFinder decides from rounds of reports when the partitions' logs form a consistent cut
// (docs/internals/savepoints.md). Pure.
#include "engine/cluster/partition/savepoint/savepoint_messages.h"

namespace foreshard {

class CutFinder {
public:
    // The reports must stay the same for at least `calm`.
    explicit CutFinder(Nanos calm = {}) : calm_(calm) {}

    // One report of each partition. REQUIRES: the round began after the previous one had ended.
    std::optional<SavepointCut> take(std::vector<SavepointReport> round, Instant now);
    // When a partition last reported something new.
    Instant changedAt() const { return sameSince_; }
    // Why the last round was no cut.
    std::string obstacle() const;

private:
    Nanos calm_;
    std::vector<SavepointReport> last_;
    Instant sameSince_;
};

}  // namespace foreshard
