#include "engine/cluster/partition/savepoint/cut_finder.h"

#include "engine/common/base/mutant.h"

#include <algorithm>

namespace foreshard {
namespace {

bool isAtRest(const SavepointReport& report) { return report.obeys && report.edge.isQuiet; }

bool shufflesAreEmpty(const std::vector<SavepointReport>& round)
{
    std::uint64_t inFlight = 0;
    for (const SavepointReport& report : round)
        inFlight += report.edge.rowsSent - report.edge.rowsReceived;
    return inFlight == 0 || mutant(Mutant::kSavepointBeforeDrain);
}

}  // namespace

// If no log has grown between two rounds, all logs ended at these batches at one moment. No
// partition had then received more than another had sent, so equal totals mean empty shuffles.
std::optional<SavepointCut> CutFinder::take(std::vector<SavepointReport> round, Instant now)
{
    const bool isSame = std::ranges::equal(round, last_, [](const auto& one, const auto& before) {
        return one.claim == before.claim && one.obeys == before.obeys && one.edge == before.edge;
    });
    last_ = std::move(round);
    if (!isSame) sameSince_ = now;
    if (!isSame || now - sameSince_ < calm_ || !std::ranges::all_of(last_, isAtRest)
        || !shufflesAreEmpty(last_))
        return std::nullopt;
    SavepointCut cut;
    for (const SavepointReport& report : last_)
        cut.push_back(report.edge.batch);
    return cut;
}

std::string CutFinder::obstacle() const
{
    const auto busy = std::ranges::find_if_not(last_, isAtRest);
    if (busy == last_.end()) return "rows are still in a shuffle";
    return "partition " + std::to_string(busy - last_.begin())
           + " has a backlog, or waits for its sink or the broker";
}

}  // namespace foreshard
