#include "engine/forecast/predict/training/keyed_eval.h"

#include "engine/forecast/predict/forecast_core.h"
#include "engine/forecast/predict/load_classifier.h"
#include "engine/forecast/predict/training/tick_generator.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <vector>

namespace foreshard {
namespace {

constexpr std::size_t kWarmUp = 600;  // ticks
constexpr std::size_t kSecond = 10;   // in ticks
constexpr std::size_t kBlocks = 20;
constexpr std::size_t kClasses = 3;
constexpr int kShardsANode = 4;
constexpr std::size_t kCalm = 3 * kSecond;   // below high, before it counts as an onset
constexpr std::size_t kAhead = 5 * kSecond;  // an alarm is for an onset within this time

// What was said of one shard and what came, by tick.
struct Story {
    std::vector<double> loads;
    std::vector<double> p50;
    std::vector<double> p90;

    double meanFrom(std::size_t first, std::size_t count) const
    {
        const auto begin = loads.begin() + static_cast<std::ptrdiff_t>(first);
        return std::accumulate(begin, begin + static_cast<std::ptrdiff_t>(count), 0.0)
               / static_cast<double>(count);
    }
    double nextSecond(std::size_t tick) const { return meanFrom(tick + 1, kSecond); }
    std::size_t scored() const { return loads.size() - kSecond; }
};

std::size_t classOf(double load)
{
    const LoadClassifier::Options classes;
    if (load >= classes.high / kShardsANode) return 2;
    return load >= classes.medium / kShardsANode ? 1 : 0;
}

double meanF1(const std::vector<Story>& stories)
{
    std::array<std::array<double, kClasses>, kClasses> counts{};  // [came][said]
    for (const Story& story : stories)
        for (std::size_t t = kWarmUp; t < story.scored(); ++t)
            ++counts[classOf(story.nextSecond(t))][classOf(story.p50[t])];
    double sum = 0;
    for (std::size_t c = 0; c < kClasses; ++c) {
        double came = 0;
        double said = 0;
        for (std::size_t other = 0; other < kClasses; ++other) {
            came += counts[c][other];
            said += counts[other][c];
        }
        sum += came + said > 0 ? 2 * counts[c][c] / (came + said) : 1;
    }
    return sum / kClasses;
}

void addErrors(const std::vector<Story>& stories, KeyedScore& score)
{
    double error = 0;
    double last = 0;
    double mean5 = 0;
    std::array<double, kBlocks> covered{};
    std::array<double, kBlocks> all{};
    for (const Story& story : stories) {
        for (std::size_t t = kWarmUp; t < story.scored(); ++t) {
            const double came = story.nextSecond(t);
            error += std::abs(came - story.p50[t]);
            last += std::abs(came - story.loads[t]);
            mean5 += std::abs(came - story.meanFrom(t - 4, 5));
            const std::size_t block = (t - kWarmUp) * kBlocks / (story.scored() - kWarmUp);
            covered[block] += came <= story.p90[t] ? 1 : 0;
            ++all[block];
        }
    }
    score.versusLast = error / last;
    score.versusMean5 = error / mean5;
    score.coverageP90 = std::accumulate(covered.begin(), covered.end(), 0.0)
                        / std::accumulate(all.begin(), all.end(), 0.0);
    score.worstP90 = 1;
    for (std::size_t block = 0; block < kBlocks; ++block)
        score.worstP90 = std::min(score.worstP90, covered[block] / std::max(all[block], 1.0));
}

void addAlarms(const std::vector<Story>& stories, KeyedScore& score)
{
    std::size_t onsets = 0;
    std::size_t alarms = 0;
    std::size_t vain = 0;
    double hours = 0;
    std::vector<double> leads;
    for (const Story& story : stories) {
        std::vector<std::size_t> begins;  // of being high
        std::size_t calm = 0;
        for (std::size_t t = kWarmUp; t < story.scored(); ++t) {
            const bool high = classOf(story.meanFrom(t - 4, 5)) == 2;
            if (high && calm >= kCalm) begins.push_back(t);
            calm = high ? 0 : calm + 1;
        }
        onsets += begins.size();
        hours += static_cast<double>(story.scored() - kWarmUp) / kSecond / 3600;
        for (const std::size_t begin : begins) {
            std::size_t first = begin;
            for (std::size_t t = begin; t > kWarmUp && t + kAhead > begin; --t)
                if (classOf(story.p90[t]) == 2) first = t;
            if (first == begin) continue;
            ++alarms;
            leads.push_back(static_cast<double>(begin - first) / kSecond);
        }
        bool alarmed = false;
        for (std::size_t t = kWarmUp; t < story.scored(); ++t) {
            const bool rings = classOf(story.p90[t]) == 2 && classOf(story.meanFrom(t - 4, 5)) < 2;
            const bool comes = std::any_of(begins.begin(), begins.end(), [t](std::size_t begin) {
                return begin >= t && begin <= t + kAhead;
            });
            vain += rings && !alarmed && !comes ? 1U : 0U;
            alarmed = rings;
        }
    }
    score.alarmRecall = onsets == 0 ? 1 : static_cast<double>(alarms) / static_cast<double>(onsets);
    score.falseAlarms = hours > 0 ? static_cast<double>(vain) / hours : 0;
    if (leads.empty()) return;
    std::nth_element(leads.begin(), leads.begin() + static_cast<std::ptrdiff_t>(leads.size() / 2),
                     leads.end());
    score.alarmLeadSeconds = leads[leads.size() / 2];
}

}  // namespace

Result<KeyedScore> evaluateKeyed(const KeyedSetup& setup)
{
    TickGenerator generator({.seed = setup.seed});
    ForecastCore core;
    FeatureBuilder features;
    std::vector<Story> stories;
    Instant now;
    for (std::uint64_t number = 1; number <= setup.ticks; ++number) {
        now = now + 100ms;
        const std::vector<ShardTick> ticks = generator.next();
        core.tick(now, number, ticks);
        std::vector<ShardId> shards;
        for (const ShardTick& tick : ticks) {
            ShardTick bare{.shard = tick.shard};
            bare.actual = tick.actual;
            features.push(setup.data ? tick : bare);
            shards.push_back(tick.shard);
        }
        if (setup.ask) {
            PredictReply reply;
            reply.tick = number;
            FS_TRY(const std::vector<float> answer, setup.ask(features.rows(shards)));
            reply.loads = features.loads(shards, answer);
            core.reply(now, reply);
        }
        stories.resize(ticks.size());
        for (std::size_t i = 0; i < ticks.size(); ++i) {
            const LoadForecast said = core.forecast(shards[i], now)[kOneSecond];
            stories[i].loads.push_back(ticks[i].actual);
            stories[i].p50.push_back(said.p50);
            stories[i].p90.push_back(said.p90);
        }
    }
    KeyedScore score;
    score.classF1 = meanF1(stories);
    addErrors(stories, score);
    addAlarms(stories, score);
    return score;
}

}  // namespace foreshard
