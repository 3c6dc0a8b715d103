#pragma once
// Autoscaler connects CapacityCore to the load memory, the predictor and the node pool. It converts
// between real time and the capacity clock, and stores the core's state in the control log. Pure.
#include "engine/control/control_options.h"
#include "engine/control/scaling/capacity_core.h"
#include "engine/control/scaling/late_counter.h"
#include "engine/control/view/control_view.h"
#include "engine/forecast/capacity/advice_client.h"

#include <string>
#include <utility>
#include <vector>

namespace foreshard {

class LoadMemory;
class Lookahead;
class NodePool;

// The key of CapacityState in the blob store.
inline constexpr char kCapacityStateKey[] = "capacity";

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
    void heard(const CapacityReply& reply) { client_.onReply(reply); }
    void heard(const RecoverySnapshot& recovery);
    // `ending`: the engine is stopping, so the state is stored and nothing more is decided.
    void tick(Instant now, bool ending, Effects& effects);
    static bool handles(const Command& command);
    // REQUIRES: handles(command). The reply is sent once the change is durable.
    void take(const std::string& from, const Command& command, Effects& effects);
    CapacitySnapshot snapshot() const;

private:
    CapacityInputs inputs(Instant now);
    void store();

    const ControlView& view_;
    Parts parts_;
    const ControlOptions& options_;
    std::string unreadable_;  // why the stored state was not loaded
    CapacityCore core_;
    AdviceClient client_;
    LateCounter late_;
    std::optional<Instant> began_;
    Instant storedAt_;
    CapacityAdvice lastForecast_;
    bool ending_ = false;
    std::vector<std::pair<std::string, CommandReply>> replies_;
};

}  // namespace foreshard
