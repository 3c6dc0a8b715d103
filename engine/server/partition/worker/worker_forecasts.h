#pragma once
// WorkerForecasts attaches a ForecastLink to the engine of the partition's owner.
#include "engine/server/forecast/forecast_link.h"
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

class WorkerForecasts final : public WorkerService {
public:
    explicit WorkerForecasts(const WorkerPort& port)
        : link_(port.services, port.network, port.strand)
    {
    }

    Status configure(EngineHostOptions& options) override
    {
        return link_.attach(options.control, !options.predictorEndpoint.empty());
    }
    void observe(const ClusterSnapshot& status) override { link_.observe(status); }

private:
    ForecastLink link_;
};

}  // namespace foreshard
