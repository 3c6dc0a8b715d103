#include "engine/forecast/capacity/forecast/capacity_advisor.h"

#include <cmath>

namespace foreshard {
namespace {

LoadStep loadStepOf(const MinuteLoad& minute)
{
    return {demandOf(minute), static_cast<float>(minute.nanosPerRecord),
            static_cast<float>(minute.bytesPerRecord),
            static_cast<float>(minute.backlog) / kOneNode,
            static_cast<float>(minute.cpu) / kOneNode};
}

// The measured lead varies a little from node to node.
bool isSimilarLead(std::size_t one, std::size_t other)
{
    return std::max(one, other) <= std::min(one, other) * 5 / 4 + 1;
}

// The rules' signal is an upper quantile of the peak within the lead. Later minutes are assumed to
// keep the current distance between that quantile and the median.
void projectCapacity(const OutcomeGate& gate, Minute lead, CapacityAdvice& advice)
{
    Ppm median = 0;
    for (const ForecastPoint& point : advice.curve)
        if (point.minute <= advice.at + lead) median = std::max(median, point.p50);
    for (ForecastPoint& point : advice.curve) {
        const double peak = demandOf({point.p50 + std::max(advice.peak - median, 0)});
        const RuleSignals signals{demandOf({point.p50}), {peak, peak}};
        const double planned = gate.rules().capacityFor(signals, gate.trusted());
        point.capacity = clampPpm(kOneNode * nodesNeeded(planned, signals.demand, 0));
    }
}

}  // namespace

std::size_t CapacityAdvisor::forecast(std::uint64_t historyId, const LoadSeries& history,
                                      std::size_t lead)
{
    if (!forecaster_ || historyId != historyId_ || end_ < history.first || end_ > history.end()
        || !isSimilarLead(lead, forecaster_->leadSteps())) {
        forecaster_ = std::make_unique<LeadForecaster>(1, lead, network_.get());
        gate_.reset();
        historyId_ = historyId;
        end_ = history.first;
    }
    std::vector<LoadStep> steps(static_cast<std::size_t>(history.end() - end_));
    std::ranges::transform(std::span(history.minutes).last(steps.size()), steps.begin(),
                           loadStepOf);
    forecaster_->extend(steps);
    end_ = history.end();
    return steps.size();
}

const OutcomeGate& CapacityAdvisor::judge(std::size_t newSteps, const CapacityTerms& terms)
{
    const ForecastRecord record = forecaster_->record();
    if (!gate_ || terms != judgedFor_) {
        gate_ = std::make_unique<OutcomeGate>(terms, 1, network_ ? 2 : 1);
        judgedFor_ = terms;
        newSteps = record.loads.size();
    }
    for (std::size_t step = record.loads.size() - newSteps; step < record.loads.size(); ++step)
        gate_->add(record.at(step));
    return *gate_;
}

CapacityAdvice CapacityAdvisor::advise(std::uint64_t historyId, const LoadSeries& history,
                                       const CapacityTerms& terms)
{
    constexpr double kPpmPerDemand = kOneNode * kUsableNodeShare;
    const OutcomeGate& gate = judge(forecast(historyId, history, leadStepsOf(terms, 1)), terms);
    const GateVerdict& verdict = gate.verdict();
    CapacityAdvice advice;
    advice.at = end_;
    advice.gate = verdict.gate;
    advice.model = verdict.model == kNetworkModel ? network_->title() : "linear";
    advice.savedShare = verdict.savedShare;
    advice.replayedMinutes = std::min(gate.rules().minutes(), kLoadHistoryMinutes);
    advice.peak = clampPpm(kPpmPerDemand * forecaster_->record().peaks[verdict.model].back());
    advice.capacity = clampPpm(kOneNode * gate.rules().capacity(gate.trusted()));
    advice.curve = forecaster_->curve(verdict.model, end_, kPpmPerDemand);
    projectCapacity(gate, static_cast<Minute>(forecaster_->leadSteps()), advice);
    advice.problem = forecaster_->networkProblem();
    advice.rates = rates_.update(historyId, history);
    return advice;
}

}  // namespace foreshard
