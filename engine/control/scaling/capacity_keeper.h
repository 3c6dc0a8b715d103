#pragma once
// CapacityKeeper connects CapacityCore to a load archive and the predictor. It converts between
// real time and the capacity clock, stores the core's state in the control log, and answers the
// capacity commands. It does not know what a node is. Pure.
#include "engine/control/pool/node_pool.h"
#include "engine/control/scaling/capacity_core.h"
#include "engine/control/scaling/late_counter.h"
#include "engine/forecast/capacity/advice_client.h"

#include <string>
#include <utility>
#include <vector>

namespace foreshard {

class LoadArchive;

// The key of CapacityState in the blob store.
inline constexpr char kCapacityStateKey[] = "capacity";

class CapacityKeeper {
public:
    struct Options {
        AutoscaleSettings settings = {};
        Nanos provisionDelay{0};
        std::uint32_t nodesMax = CapacityCore::kNodesMax;
        std::uint64_t firstId = 0;  // see AdviceClient
    };
    struct Observed {
        double load = 0;       // in nodes
        double knownWork = 0;  // node-seconds of real time
        const PoolStatus& pool;
        LateCounter::Counts counts;
    };

    CapacityKeeper(LoadArchive& archive, const Options& options);

    void heard(const CapacityReply& reply) { client_.onReply(reply); }
    // The durations are real time.
    void recovered(std::int64_t recoveryMs, std::int64_t targetMs)
    {
        core_.recovered(recoveryMs, targetMs);
    }
    // `ending`: the engine is stopping, so the state is stored and nothing more is decided.
    void tick(Instant now, const Observed& observed, bool ending, Effects& effects);
    // For the predictor.
    std::optional<CapacityRequest> request(Instant now);
    static bool handles(const Command& command);
    // REQUIRES: handles(command). The reply is sent once the change is durable.
    void take(const std::string& from, const Command& command, Effects& effects);
    // Without the provisioner and its problem.
    CapacitySnapshot snapshot() const;
    const CapacityCore& core() const { return core_; }

private:
    CapacityInputs inputs(Instant now, const Observed& observed);
    void store();

    LoadArchive& archive_;
    std::string unreadable_;  // why the stored state was not loaded
    CapacityCore core_;
    AdviceClient client_;
    std::optional<Instant> began_;
    Instant storedAt_;
    CapacityAdvice lastForecast_;
    bool ending_ = false;
    std::vector<std::pair<std::string, CommandReply>> replies_;
};

}  // namespace foreshard
