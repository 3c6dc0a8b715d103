#include "engine/server/diagnosis/resource_outlooks.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"

namespace foreshard {
namespace {

constexpr Minute kHorizon = kMinutesPerDay;
constexpr double kWarnsWithinMinutes = 240;
constexpr int kCurvePoints = 24;
constexpr WallMillis kDiskSampledEveryMs = 10'000;
constexpr WallMillis kDiskWindowMs = 60 * kOutlookMinuteMs;
constexpr WallMillis kDiskWindowMinMs = kOutlookMinuteMs;
// A trend is extrapolated by at most this multiple of the time that it has lasted.
constexpr double kExtrapolationMax = 24;
constexpr double kReservedBytes = 64U << 20U;
constexpr WallMillis kExpiryWindowMs = 10 * kOutlookMinuteMs;
constexpr WallMillis kExpiryWindowMinMs = 10'000;
constexpr std::int64_t kUnreadForMs = 10'000;

WallMillis msOfMinutes(double minutes) { return std::llround(minutes * kOutlookMinuteMs); }

// A quantity falls from `total` by `perMinute(minute, factor)`, where the factor scales the input.
template <class PerMinute>
void addDecline(Outlook& outlook, const InputForecast& input, double total,
                const PerMinute& perMinute)
{
    const auto minutes =
        minutesUntil(total, kHorizon, [&](Minute ahead) { return perMinute(ahead, 1.0); });
    if (minutes) outlook.atMs = input.nowMs + msOfMinutes(*minutes);
    outlook.limit = 0;
    const double step = minutes.value_or(kWarnsWithinMinutes) / kCurvePoints;
    const std::array factors{input.scores.lowFactor, 1.0, input.scores.highFactor};
    std::array left{total, total, total};
    for (int point = 0; point <= kCurvePoints; ++point) {
        const auto shown = [](double value) { return static_cast<float>(std::max(0.0, value)); };
        outlook.curve.push_back({input.nowMs + msOfMinutes(point * step),
                                 point == 0 ? shown(total) : -1, shown(std::ranges::min(left)),
                                 shown(left[1]), shown(std::ranges::max(left))});
        const auto middle = static_cast<Minute>((point + 0.5) * step);
        for (std::size_t i = 0; i < left.size(); ++i)
            left[i] -= step * perMinute(middle, factors[i]);
    }
}

std::string timeAccuracy(const InputForecast& input, double error)
{
    if (input.scores.scoredMinutes == 0)
        return "assumes that the current rate continues: " + input.shortHistoryText();
    return "in this job's history, nine of ten such times were within " + spokenPercent(error);
}

}  // namespace

std::string InputForecast::shortHistoryText() const
{
    if (curve) return "the history is too short to measure the accuracy";
    return "the forecast needs 4 days of history, and has "
           + (historyMinutes == 0 ? "none" : spokenSpan(historyMinutes * kOutlookMinuteMs));
}

std::optional<Outlook> backlogOutlook(const FlowTrend& trend, const InputForecast& input)
{
    const std::optional<FlowTrend::Speeds> speeds = trend.speeds();
    if (!speeds || trend.backlog() <= 0) return std::nullopt;
    Outlook outlook{.code = finding::kBacklog, .unit = "records"};
    // The next minutes are more like the last seconds than like earlier days.
    addDecline(outlook, input, trend.backlog(), [&](Minute ahead, double factor) {
        const bool isSoon = ahead < SeasonalForecast::kQuarterHour;
        return 60
               * (speeds->done
                  - factor * (isSoon ? speeds->arriving : input.at(ahead, speeds->arriving)));
    });
    // A difference within the noise of the two rates would give any time.
    constexpr double kSurplusMin = 1.05;
    const bool keepsPace = !input.curve && speeds->done < kSurplusMin * speeds->arriving;
    if (keepsPace) outlook.atMs = 0;
    outlook.text = outlook.atMs == 0 ? "at this speed, the backlog will not be cleared within a day"
                                     : "the backlog will be cleared in about "
                                           + spokenSpan(outlook.atMs - input.nowMs);
    if (keepsPace) outlook.text = "the backlog is not shrinking";
    outlook.accuracy = timeAccuracy(input, input.scores.catchUpError);
    return outlook;
}

// Retention frees space in steps, and other programs write in bursts. The lesser growth of the
// window's two halves is therefore taken for the trend.
std::optional<Outlook> DiskOutlook::project(const std::string& machine,
                                            const std::deque<Sample>& samples,
                                            const InputForecast& input)
{
    const Sample& first = samples.front();
    const Sample& middle = samples[samples.size() / 2];
    const Sample& last = samples.back();
    if (last.wallMs - first.wallMs < kDiskWindowMinMs || samples.size() < 3) return std::nullopt;
    const auto minutesOf = [](const Sample& from, const Sample& to) {
        return static_cast<double>(to.wallMs - from.wallMs) / kOutlookMinuteMs;
    };
    const double perMinute =
        std::min((first.freeBytes - middle.freeBytes) / minutesOf(first, middle),
                 (middle.freeBytes - last.freeBytes) / minutesOf(middle, last));
    if (perMinute <= 0 || last.freeBytes <= kReservedBytes) return std::nullopt;
    const double rate = (last.records - first.records) / minutesOf(first, last) / 60;
    Outlook outlook{.code = finding::kDiskFills, .unit = "GB"};
    constexpr double kGigabyte = 1e9;
    addDecline(outlook, input, (last.freeBytes - kReservedBytes) / kGigabyte,
               [&](Minute ahead, double factor) {
                   const double scale = rate >= 1 ? input.at(ahead, rate) / rate : 1;
                   return perMinute * scale * factor / kGigabyte;
               });
    if (outlook.atMs == 0) return std::nullopt;
    const WallMillis inMs = outlook.atMs - input.nowMs;
    outlook.warns = inMs <= msOfMinutes(
                        std::min(kWarnsWithinMinutes, kExtrapolationMax * minutesOf(first, last)));
    outlook.text = (machine.empty() ? "the disk" : "the disk of machine " + printable(machine))
                   + " will be full in about " + spokenSpan(inMs);
    outlook.accuracy = timeAccuracy(input, input.scores.diskError);
    return outlook;
}

std::optional<Outlook> DiskOutlook::observe(const ClusterSnapshot& status,
                                            const InputForecast& input)
{
    if (status.wallMs < sampledMs_) *this = {};
    if (status.wallMs - sampledMs_ < kDiskSampledEveryMs) return outlook_;
    sampledMs_ = status.wallMs;
    outlook_.reset();
    std::vector<MachineSnapshot> machines = status.machines;
    if (machines.empty()) machines.emplace_back().usage = status.usage;
    auto earlier = std::exchange(machines_, {});
    for (const MachineSnapshot& machine : machines) {
        if (machine.usage.diskTotalBytes == 0) continue;
        std::deque<Sample>& samples = machines_[machine.name] = std::move(earlier[machine.name]);
        samples.push_back({status.wallMs, static_cast<double>(machine.usage.diskFreeBytes),
                           static_cast<double>(status.source.recordsIn)});
        while (status.wallMs - samples.front().wallMs > kDiskWindowMs)
            samples.pop_front();
        auto own = project(machine.name, samples, input);
        if (own && (!outlook_ || own->atMs < outlook_->atMs)) outlook_ = std::move(own);
    }
    return outlook_;
}

std::optional<Outlook> ExpiryOutlook::observe(const ClusterSnapshot& status)
{
    const SourceSight& sight = status.source.sight;
    const bool isUnread = sight.lag > 0 || status.flow.unreadRecords > 0;
    if (sight.expiresMs == 0 || !isUnread || status.flow.lagMs < kUnreadForMs
        || (!margins_.empty() && status.wallMs < margins_.back().first)) {
        margins_.clear();
        return std::nullopt;
    }
    const auto minutes = [](WallMillis ms) { return static_cast<double>(ms) / kOutlookMinuteMs; };
    const double margin = std::max(0.0, minutes(sight.expiresMs - status.wallMs));
    margins_.emplace_back(status.wallMs, margin);
    while (status.wallMs - margins_.front().first > kExpiryWindowMs)
        margins_.pop_front();
    const WallMillis spanMs = status.wallMs - margins_.front().first;
    if (spanMs < kExpiryWindowMinMs) return std::nullopt;
    // A job that reads nothing loses a minute of its margin each minute.
    const double pace = margin == 0 ? 1 : (margins_.front().second - margin) / minutes(spanMs);
    Outlook outlook{.code = finding::kInputExpires,
                    .accuracy =
                        "from the messages' timestamps and the broker's retention time; "
                        "a broker deletes whole segments, and so may keep them longer",
                    .unit = "min"};
    addDecline(outlook, {status.wallMs}, margin, [pace](Minute, double) { return pace; });
    if (outlook.atMs == 0) return std::nullopt;
    const WallMillis inMs = outlook.atMs - status.wallMs;
    outlook.warns = inMs <= msOfMinutes(kWarnsWithinMinutes);
    outlook.text = margin == 0 ? "the source may delete unread input at any moment"
                               : "the source will delete unread input in about " + spokenSpan(inMs);
    return outlook;
}

}  // namespace foreshard
