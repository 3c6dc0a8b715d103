#include "engine/server/diagnosis/outlook_core.h"

#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"

#include <cmath>
#include <limits>
#include <span>

namespace foreshard {
namespace {

constexpr Minute kQuarter = SeasonalForecast::kQuarterHour;
constexpr Minute kOutlookHistory = 23 * kMinutesPerDay;
constexpr Minute kScoredEvery = 360;
constexpr Minute kHistoryFreshFor = 3;
constexpr Minute kShownPast = 360;
constexpr Minute kShownFuture = 720;
constexpr Minute kOverloadWarnsWithin = 120;
constexpr double kCapacitySmoothing = 0.02;
constexpr double kMeasurableLoad = 0.1;

float pointValue(double value) { return std::isfinite(value) ? static_cast<float>(value) : -1; }

// The load that the nodes can process while it is distributed as it is now.
double capacityOf(const ClusterSnapshot& status)
{
    double all = 0;
    double busiest = 0;
    double nodes = 0;
    for (const NodeSnapshot& node : status.nodes) {
        if (node.state != NodeState::kUp || node.cordoned) continue;
        const double load = static_cast<double>(node.load) / kOneNode;
        all += load;
        busiest = std::max(busiest, load);
        ++nodes;
    }
    if (status.machines.empty() && status.usage.cores > 0)
        nodes = std::min<double>(nodes, status.usage.cores);
    const bool staysUneven = status.balance != BalanceMode::kAuto && busiest >= kMeasurableLoad;
    return staysUneven ? std::min(nodes, all / busiest) : nodes;
}

}  // namespace

void OutlookCore::setHistory(const LoadSeries& history)
{
    constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
    std::vector<double> rates;
    std::vector<double> loads;
    // Whole days are dropped, so that the days of the series keep their bounds.
    const Minute excess = std::max<Minute>(0, std::ssize(history.minutes) - kOutlookHistory);
    const auto dropped = static_cast<std::size_t>(excess / kMinutesPerDay * kMinutesPerDay);
    for (const MinuteLoad& one : std::span(history.minutes).subspan(dropped)) {
        const bool hasRate = one.recordsPerSecond > 0 || one.load == 0 || one.cpu > 0;
        rates.push_back(hasRate ? one.recordsPerSecond : kUnknown);
        loads.push_back(one.load < 0 ? kUnknown : static_cast<double>(one.load) / kOneNode);
    }
    rates_.emplace(std::move(rates));
    loads_.emplace(std::move(loads));
    end_ = history.end();
    if (std::abs(end_ - scoredEnd_) < kScoredEvery
        && std::abs(rates_->size() - scoredSize_) < kScoredEvery)
        return;
    scores_ = scoreWarnings(*rates_);
    scoredEnd_ = end_;
    scoredSize_ = rates_->size();
}

InputForecast OutlookCore::inputAt(WallMillis nowMs) const
{
    InputForecast input{nowMs};
    if (!rates_ || std::abs(nowMs / kOutlookMinuteMs - end_) > kHistoryFreshFor) return input;
    input.historyMinutes = rates_->size();
    if (const auto curve = rates_->curveFrom(rates_->size()); curve.isSeasonal()) {
        input.curve = curve;
        input.scores = scores_;
    }
    return input;
}

Outlook OutlookCore::lowInput(const InputForecast& input) const
{
    Outlook outlook{.code = finding::kInputLow,
                    .text = "whether the input is low is not known yet",
                    .accuracy = input.shortHistoryText(),
                    .unit = "records/s"};
    const Minute now = input.curve ? rates_->size() : 0;
    const std::optional<double> limit = input.curve ? rates_->lowShare(now) : std::nullopt;
    if (!limit) return outlook;
    for (Minute end = now - kShownPast; end <= now; end += kQuarter) {
        const double expected = rates_->expected(end);
        const double low = rates_->lowShare(end).value_or(*limit);
        outlook.curve.push_back(
            {(end_ - now + end) * kOutlookMinuteMs, pointValue(rates_->mean(end - kQuarter, end)),
             pointValue(expected * low), pointValue(expected), pointValue(expected * (2 - low))});
    }
    const double share = rates_->mean(now - kQuarter, now) / rates_->expected(now);
    outlook.warns = rates_->isLow(now);
    if (std::isfinite(share))
        outlook.text = "the input of the last 15 minutes is " + spokenPercent(share)
                       + " of what is usual at this time";
    outlook.accuracy = "warns below " + spokenPercent(*limit);
    if (input.scores.scoredMinutes > 0)
        outlook.accuracy +=
            "; in this job's history, that would have noticed "
            + spokenPercent(input.scores.halvedNoticed) + " of halvings within 30 min, with "
            + std::to_string(std::llround(input.scores.warningsPerWeek)) + " other warnings a week";
    return outlook;
}

Outlook OutlookCore::overload(const ClusterSnapshot& status, const InputForecast& input)
{
    const double capacity = capacityOf(status);
    capacity_ = capacity_ > 0 ? std::lerp(capacity_, capacity, kCapacitySmoothing) : capacity;
    Outlook outlook{.code = finding::kFallsBehind,
                    .text = "the coming load is not known yet",
                    .accuracy = input.shortHistoryText(),
                    .unit = "nodes"};
    if (!input.curve || capacity_ <= 0) return outlook;
    const SeasonalForecast::Curve loads = loads_->curveFrom(loads_->size());
    const bool scales = status.capacity.mode == AutoscaleMode::kAuto;
    const double limit =
        scales ? std::max<double>(capacity_, status.capacity.terms.maxNodes) : capacity_;
    outlook.limit = static_cast<float>(limit);
    for (Minute ahead = 0; ahead <= kShownFuture; ++ahead) {
        const WallMillis atMs = (end_ + ahead) * kOutlookMinuteMs;
        const double load = loads.at(ahead);
        if (outlook.atMs == 0 && load > limit) outlook.atMs = std::max(atMs, input.nowMs);
        if (ahead % kQuarter == 0)
            outlook.curve.push_back({atMs, -1, pointValue(load * input.scores.lowFactor),
                                     pointValue(load), pointValue(load * input.scores.highFactor)});
    }
    const WallMillis inMs = outlook.atMs - input.nowMs;
    outlook.warns =
        outlook.atMs != 0 && inMs > 0 && inMs <= kOverloadWarnsWithin * kOutlookMinuteMs;
    outlook.text = outlook.atMs == 0 ? "the load stays within the capacity for the next 12 hours"
                   : inMs == 0       ? "the usual load at this time exceeds the capacity"
                                     : "the job will fall behind in about " + spokenSpan(inMs);
    if (input.scores.scoredMinutes > 0)
        outlook.accuracy = "eight of ten times, the next four hours had "
                           + spokenPercent(input.scores.lowFactor) + " to "
                           + spokenPercent(input.scores.highFactor) + " of the forecast input";
    return outlook;
}

std::vector<Outlook> OutlookCore::observe(const ClusterSnapshot& status, const FlowTrend& trend,
                                          bool isBehind)
{
    const InputForecast input = inputAt(status.wallMs);
    std::vector<Outlook> all{lowInput(input), overload(status, input)};
    all.back().warns = all.back().warns && !isBehind;
    // The speed is that of the operators, which says nothing about rows that wait for a sink.
    const bool hasBacklog = isBehind && 4 * status.flow.sinkLagMs < status.flow.lagMs;
    for (const auto& one : {hasBacklog ? backlogOutlook(trend, input) : std::nullopt,
                            disks_.observe(status, input), expiry_.observe(status)})
        if (one) all.push_back(*one);
    return all;
}

Finding findingOf(const Outlook& outlook)
{
    const char* const advice =
        outlook.code == finding::kInputLow       ? "check the producers"
        : outlook.code == finding::kDiskFills    ? "free some space, or limit the retention with "
                                                   "--retain-bytes"
        : outlook.code == finding::kInputExpires ? "raise the broker's retention, or speed the "
                                                   "job up"
                                                 : "add machines before then, or turn on "
                                                   "autoscaling";
    return {outlook.code, EventSeverity::kWarning, outlook.text, advice};
}

}  // namespace foreshard
