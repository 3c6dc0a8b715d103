#pragma once
// RuleBlend plans capacity from past demand. It tunes several rules every hour, and weights them
// by what they have cost. Control runs it on measured demand, and the predictor also on the
// models' forecasts. Pure.
#include "engine/forecast/capacity/tuned_rule.h"

#include <array>
#include <limits>
#include <optional>

namespace foreshard {

inline constexpr std::size_t kLinearModel = 0;
inline constexpr std::size_t kNetworkModel = 1;
inline constexpr std::size_t kCapacityModels = 2;

// What the rules plan from. Each model forecasts the peak within the lead; NaN: no forecast.
struct RuleSignals {
    double demand = 0;
    std::array<double, kCapacityModels> peaks{std::numeric_limits<double>::quiet_NaN(),
                                              std::numeric_limits<double>::quiet_NaN()};
};

class RuleBlend {
public:
    // Whose rules take part.
    struct Sources {
        bool demand = true;
        std::array<bool, kCapacityModels> models{};
    };

    // `models`: the first so many forecast.
    RuleBlend(const CapacityTerms& terms, int stepMinutes, std::size_t models);

    // One step. A gap in the demand is skipped.
    void add(const RuleSignals& signals);

    // The nodes to plan after the last step; 0 before the first. A model that gave no forecast for
    // that step is left out. Without any other source, the demand counts.
    double capacity(const Sources& sources) const;
    // The same if the signals stayed at these values.
    double capacityFor(const RuleSignals& signals, const Sources& sources) const;
    // Of the cheapest rule; nothing before isTuned(), or if no rule takes part.
    std::optional<double> cost(const Sources& sources) const;

    // False during the first day.
    bool isTuned() const { return steps_ >= 24 * hourSteps_; }
    Minute minutes() const { return static_cast<Minute>(steps_) * stepMinutes_; }
    double meanDemand() const { return meanDemand_; }

private:
    struct Entry {
        std::optional<std::size_t> model;
        TunedRule rule;
    };

    void createRules(double demand);
    void closeHour();
    bool takesPart(const Entry& entry, const Sources& sources) const;
    template <class Capacity>
    double blend(Sources sources, Capacity capacityOf) const;

    CapacityTerms terms_;
    int stepMinutes_;
    std::size_t hourSteps_;
    std::size_t models_;
    std::vector<Entry> entries_;
    LatenessBudget budget_;
    RuleSignals last_;
    std::size_t steps_ = 0;
    double workInHour_ = 0;
    double meanDemand_ = 0;
};

}  // namespace foreshard
