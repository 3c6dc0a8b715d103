#pragma once
// LossBoard holds what one machine knows about losses in the broker. Workers and the coordinator
// add to it, and the machine's RepairDriver acts on it. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/scaling/loss_report.h"

#include <map>
#include <set>
#include <utility>

namespace foreshard {

class LossBoard {
public:
    void take(const LossReport& report);
    // The requests replace the worker's previous ones.
    void takeFromWorker(std::uint32_t partition, const LossReport& report);
    void raise(std::uint32_t partition, std::uint64_t logEnd);
    void repaired(std::string text, Instant now) { repairs_[std::move(text)] = now; }

    // For the coordinator.
    LossReport report(Instant now);
    // Those of this machine's workers, and those that were heard since the last call.
    std::set<RepairRequest> takeRequests();
    const LogEnds& logEnds() const { return logEnds_; }
    std::uint64_t logEnd(std::uint32_t partition) const;

private:
    LogEnds logEnds_;
    std::map<std::uint32_t, std::vector<RepairRequest>> ofWorkers_;
    std::set<RepairRequest> heard_;
    std::map<std::string, Instant> repairs_;
};

}  // namespace foreshard
