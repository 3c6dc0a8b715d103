#pragma once
// The part of the coordinator that holds the load history of all jobs, sizes the cluster, and
// chooses the predictor's machine. It knows no particular provisioner or model.
#include "engine/cluster/partition/capacity/demand_service.h"
#include "engine/cluster/partition/capacity/machine_sizer.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

struct CapacitySettings {
    enum class Predictor : std::uint8_t {
        kOff,
        kShared,
        kExternal  // each partition asks an endpoint itself
    };

    Predictor predictor = Predictor::kShared;
    AutoscaleSettings autoscale = {};
    CapacityClockSetting clock = {};
    std::string provisioner = {};  // its kind, for the status
    Nanos provisionDelay{0};
    Nanos provisionTimeout = 10min;
    std::uint64_t generation = 0;  // changes when the provisioner is replaced
    friend bool operator==(const CapacitySettings&, const CapacitySettings&) = default;
};

// The machine on which the coordinator runs. Used on its strand; no call blocks.
struct CapacityHost {
    std::string machine = {};
    CapacitySettings settings = {};  // may change at any time
    MachineSizer::Ordinal ordinal = {};
    // As in NodeProvider.
    std::function<void(std::uint32_t count)> scale = {};
    std::function<std::optional<Status>()> outcome = {};
    std::function<void()> onTick = {};  // while this machine is the coordinator
    std::function<void(const LoadSeries&)> onLoadHistory = {};  // see LoadArchive
    ClusterDemand demand = {};
};

// `host` outlives the service.
std::unique_ptr<CoordinatorService> makeCapacityService(CapacityHost& host,
                                                        const CoordinatorPort& port);

}  // namespace foreshard
