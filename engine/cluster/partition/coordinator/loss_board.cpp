#include "engine/cluster/partition/coordinator/loss_board.h"

namespace foreshard {

void LossBoard::take(const LossReport& report)
{
    raiseLogEnds(logEnds_, report.logEnds);
    heard_.insert(report.requests.begin(), report.requests.end());
}

void LossBoard::takeFromWorker(std::uint32_t partition, const LossReport& report)
{
    raiseLogEnds(logEnds_, report.logEnds);
    ofWorkers_[partition] = report.requests;
}

std::set<RepairRequest> LossBoard::takeRequests()
{
    for (const auto& [partition, requests] : ofWorkers_)
        heard_.insert(requests.begin(), requests.end());
    return std::exchange(heard_, {});
}

void LossBoard::raise(std::uint32_t partition, std::uint64_t logEnd)
{
    if (partition >= logEnds_.size()) logEnds_.resize(std::size_t{partition} + 1);
    logEnds_[partition] = std::max(logEnds_[partition], logEnd);
}

std::uint64_t LossBoard::logEnd(std::uint32_t partition) const
{
    return partition < logEnds_.size() ? logEnds_[partition] : 0;
}

LossReport LossBoard::report(Instant now)
{
    // Reports may be lost, and a leader election may be under way.
    static constexpr Nanos kRepeatedFor = 10s;
    std::erase_if(repairs_, [now](const auto& one) { return now - one.second > kRepeatedFor; });
    LossReport made{logEnds_};
    for (const auto& [partition, requests] : ofWorkers_)
        made.requests.insert(made.requests.end(), requests.begin(), requests.end());
    for (const auto& [text, at] : repairs_)
        made.repairs.push_back(text);
    return made;
}

}  // namespace foreshard
