#pragma once
// UndividedLead decides when the elected leader of an undivided cluster may start the job, which
// runs where the leader is. It waits for an upgrade, converts the job of an earlier release or of a
// run, and gives way to the previous leader after an outage (docs/internals/undivided.md). Lives on
// the machine's strand, as long as the process.
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/machine/outage_watch.h"

namespace foreshard {

class UndividedLead {
public:
    // Borrows all but the roster, which is the one with which the process has started. `announce`
    // tells the other machines of this leader although it has no coordinator.
    UndividedLead(const MachineOptions& machine, const Roster& roster, Strand& strand,
                  MemberLog& member, const std::atomic<bool>& leads, Strand::Task announce);

    void leaderHeard() { outage_.leaderHeard(strand_.now()); }
    // For PartitionMachine::Options.
    bool mayCoordinate(RosterKeeper& keeper);

private:
    void awaitUpgrade(RosterKeeper& keeper);
    bool givesWay(RosterKeeper& keeper);
    void convert(RosterKeeper& keeper);
    void converted(RosterKeeper& keeper, std::uint64_t term, const Status& status);
    void warn(const std::string& text);

    const MachineOptions& machine_;
    bool awaitsUpgrade_;
    Strand& strand_;
    MemberLog& member_;
    const std::atomic<bool>& leads_;
    Strand::Task announce_;
    OutageWatch outage_;
    std::optional<Instant> pausedSince_;  // in this term
    std::uint64_t term_ = 0;
    Instant nextStep_;
    Instant nextWarning_;
    bool isConverting_ = false;
    std::optional<StrandThread> converter_;
};

}  // namespace foreshard
