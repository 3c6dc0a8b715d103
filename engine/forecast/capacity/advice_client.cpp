#include "engine/forecast/capacity/advice_client.h"

#include <algorithm>
#include <cstdlib>

namespace foreshard {
namespace {

constexpr Minute kPartMinutes = 4 * kMinutesPerDay;
constexpr Minute kAdviceValidMinutes = 10;
constexpr Nanos kRepeatAfter = 2s;

}  // namespace

std::optional<CapacityRequest> AdviceClient::request(Instant now, const LoadSeries& history,
                                                     std::uint64_t revision,
                                                     const CapacityTerms& terms)
{
    if (history.minutes.empty()) return {};
    if (revision != revision_) {
        revision_ = revision;
        ++historyId_;
        receivedEnd_.reset();
        sentAt_.reset();
    }
    // No minutes are sent until a predictor has answered.
    const Minute from =
        std::clamp(receivedEnd_.value_or(history.end()), history.first, history.end());
    const bool hasNews = from < history.end() && (from != sentFrom_ || history.end() != sentEnd_);
    if (!hasNews && sentAt_ && now - *sentAt_ < kRepeatAfter) return {};
    sentAt_ = now;
    sentFrom_ = from;
    sentEnd_ = history.end();
    const auto begin = history.minutes.begin() + (from - history.first);
    const auto end = begin + std::min(kPartMinutes, history.end() - from);
    return CapacityRequest{historyId_, terms, history.first, history.end(), {from, {begin, end}}};
}

void AdviceClient::onReply(const CapacityReply& reply)
{
    if (reply.historyId != historyId_) return;
    receivedEnd_ = reply.receivedEnd;
    if (reply.advice.gate != CapacityGate::kNoPredictor) advice_ = reply.advice;
}

CapacityAdvice AdviceClient::advice(Minute now, double clockSpeed) const
{
    // Refitting a model takes real seconds, however fast the capacity clock runs.
    constexpr double kRefitSeconds = 6;
    const Minute valid =
        std::max(kAdviceValidMinutes, static_cast<Minute>(kRefitSeconds * clockSpeed / 60));
    const bool isRecent = advice_.at >= now - valid && advice_.at <= now + 1;
    return isRecent ? advice_ : CapacityAdvice{};
}

}  // namespace foreshard
