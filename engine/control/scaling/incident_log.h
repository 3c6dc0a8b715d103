#pragma once
// IncidentLog follows each peak of the load, from the first order until the load has fallen again,
// and records how the peak was served with and without prediction. Pure.
#include "engine/control/scaling/savings_estimate.h"

#include <vector>

namespace foreshard {

class IncidentLog {
public:
    static constexpr std::size_t kIncidentsKept = 8;
    static constexpr std::size_t kSamplesMax = 48;

    explicit IncidentLog(std::vector<CapacityIncident>& incidents) : incidents_(incidents) {}

    void ordered(const CapacityAction& action);
    void observe(const CapacityInputs& inputs, std::uint32_t reactiveNodes);
    // Adds a completed minute. True if the incident should be stored.
    bool served(const CapacitySample& sample, const SavingsEstimate::Step& step,
                std::uint32_t requested);
    // One shard has recovered from a node failure. The durations are real time.
    bool recovered(std::int64_t failedMs, std::int64_t recoveryMs, std::int64_t targetMs);
    void close(std::int64_t nowMs);

    // Omits an open incident whose load has yet to rise clearly.
    std::vector<CapacityIncident> shown() const;

private:
    CapacityIncident* open();

    std::vector<CapacityIncident>& incidents_;
    Minute calmMinutes_ = 0;
};

}  // namespace foreshard
