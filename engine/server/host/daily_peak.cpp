#include "engine/server/host/daily_peak.h"

#include "engine/connectors/source/shop_stream.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/server/host/load_transfer.h"
#include "engine/server/host/predictor_model.h"

namespace foreshard {

void useDailyPeak(const Scenario& scenario, RunWords& words)
{
    const RunWords defaults;
    const auto fill = [](std::string& word, const std::string& value) {
        if (word.empty()) word = value;
    };
    // Nodes wait instead of computing, so that a laptop can run all of them.
    fill(words.source, "synth:shop?rate=2000");
    if (words.operators.empty()) words.operators = {"work?scale=26"};
    if (words.members == 0) words.members = 3;
    if (words.nodes == 0) words.nodes = 2;
    fill(words.autoscale.nodes, "2..8");
    fill(words.autoscale.maxWait, "5m");
    fill(words.provisionDelay, "4s");
    // Training the network would take hours of the shop's time.
    fill(words.capacityModel, kLinearCapacityModel);
    if (words.capacityClock == defaults.capacityClock)
        words.capacityClock =
            std::to_string(shopSpeed(scenario)) + "x@" + isoMoment(shopStartMs(scenario));
}

Result<LoadSeries> earlierShopLoad(const SynthOptions& stream, Nanos streamTime,
                                   const ClusterSnapshot& status)
{
    // The peak differs from day to day, which gives the forecast a margin. Yesterday is first.
    struct Peak {
        Minute early;
        double height;
    };
    constexpr std::array<Peak, 6> kPeaks{
        {{25, 1.15}, {-15, 1}, {10, 1.25}, {-10, 0.95}, {20, 1.1}, {0, 1}}};
    // With fewer days, the peaks that the untrained model missed would still set the headroom.
    constexpr Minute kMinutes = 12 * kMinutesPerDay;
    // Measured load varies by about this much, and the models must have seen such variation.
    constexpr double kNoise = 0.1;
    FS_TRY(const double loadPerRecord, loadOfOneRecord(status));
    const ShopStream shop({stream.seed, stream.rate, stream.scenario});
    const auto minute = std::chrono::duration_cast<Nanos>(Nanos{1min} / status.capacity.clockSpeed);
    SplitMix64 random(stream.seed);
    LoadSeries series{minuteOfTime(status.capacity.nowMs) - kMinutes, {}};
    for (Minute age = kMinutes; age > 0; --age) {
        const Peak& peak =
            kPeaks[static_cast<std::size_t>((age - 1) / kMinutesPerDay) % kPeaks.size()];
        const double rate = shop.rateAt(streamTime - (age - peak.early) * minute);
        const bool isPeak = rate > static_cast<double>(stream.rate);
        const double records = rate * (isPeak ? peak.height : 1) * toSeconds(minute);
        const double variation = 1 + kNoise * (2 * random.unit() - 1);
        series.minutes.push_back(
            {.load = clampPpm(records * variation * loadPerRecord * kOneNode),
             .recordsPerSecond = static_cast<float>(records * variation / toSeconds(minute))});
    }
    return series;
}

}  // namespace foreshard
