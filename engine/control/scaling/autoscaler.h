#pragma once
// Autoscaler connects CapacityKeeper to an engine's load memory, node pool and lookahead. In a
// partition, the coordinator sizes the cluster instead: Autoscaler reports the demand, and passes
// the partition's share of the job's outlook to the lookahead. Pure.
#include "engine/control/control_options.h"
#include "engine/control/scaling/capacity_keeper.h"
#include "engine/control/scaling/capacity_link.h"
#include "engine/control/view/control_view.h"

#include <string>

namespace foreshard {

class LoadMemory;
class Lookahead;

class Autoscaler {
public:
    struct Parts {
        LoadMemory& memory;
        NodePool& pool;
        Lookahead& ahead;
    };

    Autoscaler(const ControlView& view, Parts parts, const ControlOptions& options,
               std::uint64_t firstId);

    void heard(const NodeReport& report);
    void heard(const CapacityReply& reply) { keeper_.heard(reply); }
    void heard(const RecoverySnapshot& recovery);
    // `ending`: the engine is stopping, so the state is stored and nothing more is decided.
    void tick(Instant now, bool ending, Effects& effects);
    static bool handles(const Command& command) { return CapacityKeeper::handles(command); }
    // REQUIRES: handles(command). The reply is sent once the change is durable.
    void take(const std::string& from, const Command& command, Effects& effects)
    {
        keeper_.take(from, command, effects);
    }
    CapacitySnapshot snapshot() const;

private:
    void exchange(Instant now, const CapacityKeeper::Observed& observed);

    const ControlView& view_;
    Parts parts_;
    const ControlOptions& options_;
    CapacityKeeper keeper_;
    LateCounter late_;
    std::optional<JobOutlook> outlook_;  // in this partition's loads and on its clock
};

}  // namespace foreshard
