#pragma once
// GenerationCleaner has an edge delete the streams and checkpoints of the generations that are too
// old for a rollback, whichever command has replaced them. Lives on the coordinator's strand.
#include "engine/cluster/partition/coordinator/coordinator_service.h"
#include "engine/server/deploy/version_log.h"

namespace foreshard {

class GenerationCleaner {
public:
    // Borrows both.
    GenerationCleaner(const CoordinatorPort& port, const VersionLog& versions);

    // What to send to an edge now, if anything.
    std::optional<TaskOrder> nextOrder();
    void heard(const JobReport& report);

private:
    const CoordinatorPort& port_;
    const VersionLog& versions_;
    std::uint32_t cleaned_ = 0;   // the generations up to that of this version are deleted
    std::uint32_t cleaning_ = 0;  // likewise, once the order is done
    std::optional<TaskOrder> order_;
    Nanos nextOrderAt_{0};
};

}  // namespace foreshard
