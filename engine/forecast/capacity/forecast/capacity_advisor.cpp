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

// The rule's signal is an upper quantile of the peak within the lead. Later minutes are assumed to
// keep the current distance between that quantile and the median.
void projectCapacity(RuleSetting rule, Minute lead, CapacityAdvice& advice)
{
    Ppm median = 0;
    for (const ForecastPoint& point : advice.curve)
        if (point.minute <= advice.at + lead) median = std::max(median, point.p50);
    rule.shape.capped = false;
    for (ForecastPoint& point : advice.curve) {
        const double signal = demandOf({point.p50 + std::max(advice.peak - median, 0)});
        point.capacity = clampPpm(kOneNode * latestCapacity({&signal, 1}, 1, rule));
    }
}

}  // namespace

LeadForecaster& CapacityAdvisor::update(std::uint64_t historyId, const LoadSeries& history,
                                        std::size_t lead)
{
    if (!forecaster_ || historyId != historyId_ || end_ < history.first || end_ > history.end()
        || !isSimilarLead(lead, forecaster_->leadSteps())) {
        forecaster_ = std::make_unique<LeadForecaster>(1, lead, network_.get());
        historyId_ = historyId;
        end_ = nextReview_ = history.first;
    }
    std::vector<LoadStep> steps(static_cast<std::size_t>(history.end() - end_));
    std::ranges::transform(std::span(history.minutes).last(steps.size()), steps.begin(),
                           loadStepOf);
    forecaster_->extend(steps);
    end_ = history.end();
    return *forecaster_;
}

CapacityAdvice CapacityAdvisor::advise(std::uint64_t historyId, const LoadSeries& history,
                                       const CapacityTerms& terms)
{
    LeadForecaster& forecaster = update(historyId, history, leadStepsOf(terms, 1));
    const ForecastRecord record = forecaster.record();
    if (end_ >= nextReview_ || terms != judgedFor_ || verdict_.gate == CapacityGate::kShortHistory
        || std::isnan(record.peaks[verdict_.model].back())) {
        verdict_ = judgeOutcomes(record, terms);
        judgedFor_ = terms;
        nextReview_ = end_ + kGateReviewMinutes;
        nextCheck_ = end_;
    }
    if (end_ >= nextCheck_) {
        verdict_ = checkLateness(verdict_, record, terms);
        nextCheck_ = end_ + kGateCheckMinutes;
    }
    constexpr double kPpmPerDemand = kOneNode * kUsableNodeShare;
    const std::span<const double> peaks = record.peaks[verdict_.model];
    CapacityAdvice advice;
    advice.at = end_;
    advice.gate = verdict_.gate;
    advice.model = verdict_.model == kNetworkModel ? network_->title() : "linear";
    advice.savedShare = verdict_.savedShare;
    advice.replayedMinutes = verdict_.replayedMinutes;
    advice.peak = clampPpm(kPpmPerDemand * peaks.back());
    advice.capacity = clampPpm(kOneNode * latestCapacity(peaks, 1, verdict_.forecast));
    advice.curve = forecaster.curve(verdict_.model, end_, kPpmPerDemand);
    projectCapacity(verdict_.forecast, static_cast<Minute>(forecaster.leadSteps()), advice);
    advice.problem = forecaster.networkProblem();
    return advice;
}

}  // namespace foreshard
