#include "ui/bridge/time_range.h"

#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr WallMillis kShortestRangeMs = 1000;
constexpr WallMillis kRetryLoadMs = 10'000;
constexpr WallMillis kHistoryWrittenMs = 2000;  // after which the engine has stored an outage
constexpr std::uint32_t kMomentsWanted = 720;

}  // namespace

WallRange TimeRange::chosen() const
{
    if (absolute_) return *absolute_;
    const WallMillis end = heldEndMs_.value_or(nowMs_);
    return {end - spanMs_, end};
}

WallRange TimeRange::visible() const
{
    WallRange range = chosen();
    if (absolute_ || history_.cluster().empty()) return range;
    const WallMillis begin = std::min(history_.cluster().front().wallMs, range.toMs - kMinuteMs);
    range.fromMs = std::max(range.fromMs, begin);
    return range;
}

void TimeRange::showLast(WallMillis spanMs)
{
    spanMs_ = std::max(spanMs, kShortestRangeMs);
    absolute_.reset();
    heldEndMs_.reset();
    wantedMs_.reset();
    Q_EMIT momentWanted(std::numeric_limits<WallMillis>::max());
    reload();
}

void TimeRange::zoom(WallRange range)
{
    range.toMs = std::min(range.toMs, nowMs_ - 1);
    range.fromMs = std::min(range.fromMs, range.toMs - kShortestRangeMs);
    absolute_ = range;
    reload();
    if (loading_)
        wantedMs_ = range.toMs;
    else
        Q_EMIT momentWanted(range.toMs);
}

void TimeRange::advance(const ClusterSnapshot& newest)
{
    const WallMillis beforeMs = std::exchange(nowMs_, newest.wallMs);
    history_.retain(chosen());
    const auto& outages = history_.outages();
    if (!outages.empty() && outages.back().toMs == nowMs_) reloadAtMs_ = nowMs_ + kHistoryWrittenMs;
    const bool due = reloadAtMs_ && nowMs_ >= *reloadAtMs_;
    if (due) reloadAtMs_.reset();
    if (due || generation_ != history_.generation()) return load(chosen());
    // The snapshots of a directory contain no samples.
    if (link_.sight() == EngineSight::kLive || nowMs_ == beforeMs || loading_) return;
    const auto& samples = history_.cluster();
    load({samples.empty() ? beforeMs : samples.back().wallMs, nowMs_});
}

bool TimeRange::hold(WallMillis at)
{
    wantedMs_.reset();
    if (!heldEndMs_) heldEndMs_ = nowMs_;
    if (chosen().has(at)) return false;
    const WallMillis lengthMs = chosen().lengthMs();
    const WallMillis endMs = std::min(nowMs_, at + lengthMs / 2);
    heldEndMs_ = endMs;
    if (absolute_) absolute_ = WallRange{endMs - lengthMs, endMs};
    reload();
    if (loading_) wantedMs_ = at;
    return loading_;
}

void TimeRange::release()
{
    const bool far = absolute_ || nowMs_ - chosen().toMs > kMinuteMs;
    absolute_.reset();
    heldEndMs_.reset();
    wantedMs_.reset();
    if (far) reload();
}

void TimeRange::reload()
{
    history_.retain(chosen());
    load(chosen());
    Q_EMIT changed();
}

void TimeRange::load(WallRange range)
{
    if (nowMs_ == 0) return;
    generation_ = history_.generation();
    loading_ = link_.requestHistory({range.fromMs, range.toMs, kMomentsWanted});
}

void TimeRange::takeHistory()
{
    const std::optional<Result<HistoryPeriod>> answer = link_.takeHistory();
    if (!answer) return;
    loading_ = false;
    problem_ = answer->ok() ? QString() : errorText(answer->error());
    if (answer->ok())
        history_.merge(**answer);
    else
        reloadAtMs_ = nowMs_ + kRetryLoadMs;
    generation_ = history_.generation();
    if (const auto at = std::exchange(wantedMs_, std::nullopt)) Q_EMIT momentWanted(*at);
    Q_EMIT changed();
}

}  // namespace foreshard::ui
