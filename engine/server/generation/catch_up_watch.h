#pragma once
// CatchUpWatch decides from successive statuses of a job whether the job has read its input.
#include "engine/common/model/status/snapshot.h"

#include <optional>

namespace foreshard {

class CatchUpWatch {
public:
    // Input that is being read counts as read after so many statuses without progress, because
    // a merge by event time may hold its rows back indefinitely.
    static constexpr int kHeldBackLooks = 15;

    // Whether the job has read all input that the previous status knew of.
    bool hasCaughtUp(const ClusterSnapshot& status);

private:
    std::optional<SourceSnapshot> previous_;
    int looksWithoutProgress_ = 0;
};

}  // namespace foreshard
