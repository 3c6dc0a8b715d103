#pragma once
// CapacityFeedback holds what measurements say about the plans of capacity control: whether the
// forecast can be trusted, and how much capacity measured lateness adds. Pure.
#include "engine/control/scaling/capacity_inputs.h"
#include "engine/control/view/effects.h"
#include "engine/forecast/capacity/forecast_check.h"
#include "engine/forecast/capacity/lateness_feedback.h"

namespace foreshard {

class CapacityFeedback {
public:
    explicit CapacityFeedback(double lateDebt) : lateness_(lateDebt) {}

    // Closes the gate of `advice` while its curve stays far from the measured load.
    void checkForecast(const CapacityInputs& inputs, double usualLoad, CapacityAdvice& advice,
                       Effects& effects);

    // For the ticks in which autoscaling sizes the cluster with tuned rules.
    void countRecords(const CapacityInputs& inputs, const CapacityTerms& terms);
    // The records of a minute that is a gap in the load history, such as a backfill, are dropped.
    // `reactiveLateShare`: modelled, if the cluster follows the forecast.
    void closeMinute(const MinuteLoad& minute, std::optional<double> reactiveLateShare,
                     const CapacityTerms& terms);
    // After a change of the settings.
    void forgetLateness() { lateness_ = LatenessFeedback(); }
    const LatenessFeedback& lateness() const { return lateness_; }

private:
    struct Counts {
        double records = 0;
        double late = 0;
    };

    void checkPoint(const CapacityInputs& inputs, double usualLoad, const ForecastPoint& point,
                    Effects& effects);

    ForecastCheck check_;
    LatenessFeedback lateness_;
    Counts minute_;
    LatenessFeedback::Hour hour_;
    Minute minutes_ = 0;
};

}  // namespace foreshard
