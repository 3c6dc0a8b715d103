#pragma once
// UndividedLead decides when the elected leader of an undivided cluster may start the job, which
// runs where the leader is. It converts the job of an earlier release or of a run, and gives way to
// the previous leader after an outage (docs/internals/undivided.md). Lives on the machine's strand,
// as long as the process.
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/machine/outage_watch.h"

namespace foreshard {

// In data formats 2 and 3, the job of an undivided cluster shared the cluster's control log. A
// machine separates the two when it restarts after the cluster has switched its format.
bool jobSharesControlLog(const Roster& roster);

class UndividedLead {
public:
    // Borrows all but the roster, which is the one with which the process has started.
    UndividedLead(const MachineOptions& machine, const Roster& roster, Strand& strand,
                  MemberLog& member, const std::atomic<bool>& leads);

    void leaderHeard() { outage_.leaderHeard(strand_.now()); }
    // For PartitionMachine::Options.
    bool mayCoordinate(RosterKeeper& keeper);

private:
    bool givesWay(RosterKeeper& keeper);
    void convert(RosterKeeper& keeper);
    void converted(RosterKeeper& keeper, std::uint64_t term, const Status& status);
    void warn(const std::string& text);

    const MachineOptions& machine_;
    bool awaitsRestart_;
    Strand& strand_;
    MemberLog& member_;
    const std::atomic<bool>& leads_;
    OutageWatch outage_;
    Instant nextStep_;
    Instant nextWarning_;
    bool isConverting_ = false;
    std::optional<StrandThread> converter_;
};

}  // namespace foreshard
