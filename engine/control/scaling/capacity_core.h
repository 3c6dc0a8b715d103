#pragma once
// CapacityCore decides how many nodes the job needs. It follows the forecast while the outcome gate
// is open and the reactive rule otherwise. Declared load, measured load and known work can only
// raise the count, and measured lateness corrects it. Pure; Autoscaler connects it to the other
// parts of control.
#include "engine/control/scaling/action_log.h"
#include "engine/control/scaling/capacity_feedback.h"
#include "engine/control/scaling/capacity_trail.h"
#include "engine/control/scaling/demand_window.h"
#include "engine/control/scaling/incident_log.h"
#include "engine/control/scaling/savings_estimate.h"
#include "engine/forecast/capacity/node_target.h"
#include "engine/forecast/capacity/reactive_policy.h"

#include <optional>
#include <string>

namespace foreshard {

class CapacityCore {
public:
    static constexpr std::uint32_t kNodesMax = 256;

    struct Options {
        AutoscaleSettings settings = {};  // replace the stored ones if the flags have changed
        std::int64_t assumedLeadMs = kCapacityMinuteMs;
        std::uint32_t nodesMax = kNodesMax;  // that this engine can run
    };

    CapacityCore(const Options& options, CapacityState stored);
    CapacityCore(const CapacityCore&) = delete;
    CapacityCore& operator=(const CapacityCore&) = delete;

    void tick(const CapacityInputs& inputs, const LoadSeries& series, CapacityAdvice advice,
              Effects& effects);
    // Both return the reply's text. REQUIRES: tick() has been called.
    Result<std::string> take(const AutoscaleCommand& command, bool dryRun, Effects& effects);
    Result<std::string> take(const ExpectCommand& command, bool dryRun, Effects& effects);
    // A shard has recovered from a node failure. The durations are real time.
    void recovered(std::int64_t recoveryMs, std::int64_t targetMs);

    CapacityTerms terms() const;
    const CapacityTrail& trail() const { return trail_; }
    const CapacityAdvice& advice() const { return advice_; }
    // `requested` is the count for the node pool.
    const CapacityState& state() const { return state_; }
    // True once after each change that should be stored promptly.
    bool takeChanged();
    CapacitySnapshot snapshot() const;

private:
    struct Demand {
        double capacity = 0;
        CapacityCause cause = CapacityCause::kLoad;
    };

    void measure(const CapacityInputs& inputs);
    void takeAdvice(CapacityAdvice advice, Effects& effects);
    void decide(const LoadSeries& series);
    void closeMinutes(const LoadSeries& series, const SavingsEstimate::Plans& plans);
    Demand withDeclared(Demand demand) const;
    CapacityCause follow(Demand demand, double lastMinute, double correction,
                         NodeTarget& target) const;
    void restartTargets(std::int64_t holdMs);
    CapacityAction proposal() const;
    void propose(Effects& effects);
    void request(Effects& effects);
    Result<AutoscaleSettings> changedSettings(const AutoscaleCommand& command) const;
    Result<std::string> accept(bool dryRun, Effects& effects);

    Options options_;
    CapacityState state_;
    ActionLog actions_{state_.actions};
    IncidentLog incidents_{state_.incidents};
    CapacityTrail trail_;
    bool changed_ = false;
    bool started_ = false;
    CapacityInputs inputs_;  // with the smoothed load and known work
    DemandWindow window_;
    CapacityAdvice advice_;
    ReactivePolicy policy_;
    CapacityFeedback feedback_{state_.lateDebt};
    std::optional<Minute> closedUntil_;
    std::optional<SavingsEstimate> savings_;
    NodeTarget target_;
    NodeTarget reactiveTarget_;
    CapacityCause cause_ = CapacityCause::kLoad;
    std::uint32_t proposed_ = 0;
    std::int64_t settledAtMs_ = 0;  // of an accepted proposal
};

}  // namespace foreshard
