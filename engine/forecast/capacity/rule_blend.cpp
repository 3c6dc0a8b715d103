#include "engine/forecast/capacity/rule_blend.h"

#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr Minute kMeanDemandMinutes = 3 * kMinutesPerDay;
// The rules and models know little about the load on the first day.
constexpr double kFirstDayFade = 1 - 1.0 / 12;
// A rule that costs this much more than the cheapest has 1/e of its weight.
constexpr double kCostScale = 0.03;

// The first one applies until the rules are tuned.
constexpr std::array kDemandShapes{
    RuleShape{0, 0, true},   RuleShape{0, 0, false},   RuleShape{20, 0, true},
    RuleShape{20, 0, false}, RuleShape{0, 60, true},   RuleShape{0, 60, false},
    RuleShape{120, 0, true}, RuleShape{120, 0, false}, RuleShape{kMeanDemandMinutes, 0, true}};
constexpr std::array kForecastShapes{RuleShape{0, 0, true},  RuleShape{0, 0, false},
                                     RuleShape{10, 0, true}, RuleShape{10, 0, false},
                                     RuleShape{0, 10, true}, RuleShape{0, 10, false}};

double signalOf(const RuleSignals& signals, std::optional<std::size_t> model)
{
    return model && !std::isnan(signals.peaks[*model]) ? signals.peaks[*model] : signals.demand;
}

}  // namespace

RuleBlend::RuleBlend(const CapacityTerms& terms, int stepMinutes, std::size_t models)
    : terms_(terms),
      stepMinutes_(stepMinutes),
      hourSteps_(stepsIn(60, stepMinutes)),
      models_(models)
{
}

void RuleBlend::createRules(double demand)
{
    const int nodes = wholeNodes(1.2 * demand + 1, terms_);
    for (const RuleShape& shape : kDemandShapes)
        entries_.push_back({std::nullopt, TunedRule(shape, terms_, stepMinutes_, nodes)});
    for (std::size_t model = 0; model < models_; ++model)
        for (const RuleShape& shape : kForecastShapes)
            entries_.push_back({model, TunedRule(shape, terms_, stepMinutes_, nodes)});
}

void RuleBlend::add(const RuleSignals& signals)
{
    if (std::isnan(signals.demand)) return;
    if (entries_.empty()) createRules(signals.demand);
    last_ = signals;
    const std::size_t meanSteps = std::min(++steps_, stepsIn(kMeanDemandMinutes, stepMinutes_));
    meanDemand_ += (signals.demand - meanDemand_) / static_cast<double>(meanSteps);
    workInHour_ += signals.demand;
    for (Entry& entry : entries_)
        entry.rule.add(signals.demand, signalOf(signals, entry.model), meanDemand_);
    if (steps_ % hourSteps_ == 0) closeHour();
}

void RuleBlend::closeHour()
{
    const double fade = isTuned() ? LatenessBudget::kFade : kFirstDayFade;
    budget_.addHour(std::exchange(workInHour_, 0), fade);
    for (Entry& entry : entries_) {
        entry.rule.closeHour(budget_, fade);
        if (isTuned()) entry.rule.tune(budget_);
    }
}

bool RuleBlend::takesPart(const Entry& entry, const Sources& sources) const
{
    if (!entry.model) return sources.demand;
    return sources.models[*entry.model] && !std::isnan(last_.peaks[*entry.model]);
}

std::optional<double> RuleBlend::cost(const Sources& sources) const
{
    std::optional<double> least;
    for (const Entry& entry : entries_)
        if (isTuned() && takesPart(entry, sources) && (!least || entry.rule.cost() < *least))
            least = entry.rule.cost();
    return least;
}

template <class Capacity>
double RuleBlend::blend(Sources sources, Capacity capacityOf) const
{
    if (entries_.empty()) return 0;
    if (!cost(sources)) sources = {};
    const std::optional<double> least = cost(sources);
    if (!least) return capacityOf(entries_.front());
    double weights = 0;
    double sum = 0;
    for (const Entry& entry : entries_) {
        if (!takesPart(entry, sources)) continue;
        const double weight = std::exp((1 - entry.rule.cost() / *least) / kCostScale);
        weights += weight;
        sum += weight * capacityOf(entry);
    }
    return std::max(sum / weights, 0.0);
}

double RuleBlend::capacity(const Sources& sources) const
{
    return blend(sources, [](const Entry& entry) { return entry.rule.capacity(); });
}

double RuleBlend::capacityFor(const RuleSignals& signals, const Sources& sources) const
{
    return blend(sources, [&signals](const Entry& entry) {
        return entry.rule.capacityFor(signalOf(signals, entry.model));
    });
}

}  // namespace foreshard
