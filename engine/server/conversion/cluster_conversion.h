#pragma once
// ClusterConversion lets the leader of an undivided cluster convert it to one partition
// (FORMAT.md). Lives on the machine's strand, as long as the process.
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/services/private_broker.h"

namespace foreshard {

// A machine restarts whenever the stage of its roster changes.
enum class ConversionStage : std::uint8_t {
    kAwaitingMachines,  // an earlier program may still return, so no file may change
    kCopying,
    kDone
};
ConversionStage conversionStageOf(const Roster& roster);

class ClusterConversion {
public:
    // Borrows the references. `partition`: this machine's directory of partition 0.
    // REQUIRES: the process has started in the stage kCopying, and has called moveUndividedJob().
    ClusterConversion(const MachineOptions& machine, DataDirectory partition, Strand& strand,
                      MemberLog& member, const std::atomic<bool>& leads);

    // Call again and again while this machine leads.
    void advance(RosterKeeper& keeper);

private:
    // What the first two steps add to the roster.
    struct Copied {
        std::uint64_t term = 0;
        std::optional<NewPrivateBroker> broker = {};
        Bytes schema = {};
    };

    bool givesWay(RosterKeeper& keeper);
    void beginCopy(const RosterKeeper& keeper);
    // On the thread `copier_`. `shared`: the cluster's control log, if that has the job.
    Result<Copied> copy(Membership here, Bytes shared, Copied made);
    Status commit(RosterKeeper& keeper);
    void retryAfter(const Error& error);

    const MachineOptions& machine_;
    DataDirectory partition_;
    Strand& strand_;
    MemberLog& member_;
    const std::atomic<bool>& leads_;
    Instant nextStep_;
    Instant nextWarning_;
    bool isBusy_ = false;
    std::optional<Copied> copied_;
    std::unique_ptr<PrivateBroker> broker_;  // on copier_; the restarted machine adopts it
    StrandThread copier_{"fs-convert"};
};

}  // namespace foreshard
