#include "engine/forecast/predict/forecast_core.h"

#include <algorithm>
#include <array>
#include <utility>

namespace foreshard {
namespace {

// A forecast older than this many ticks is about a time that has passed.
constexpr std::uint64_t kForecastAgeMax = 1;
constexpr Nanos kUsualTick = 100ms;
constexpr Nanos kSlowestTick = 1s;

}  // namespace

void ForecastCore::tick(Instant now, std::uint64_t number, const std::vector<ShardTick>& shards)
{
    // An idle partition ticks more slowly than the gate expects answers.
    if (newestAnswer_ == newestTick_) gate_.excuse(now - kUsualTick);
    tickedAt_ = now;
    newestTick_ = number;
    ++asked_;
    for (const ShardTick& tick : shards) {
        reactive_.push(tick);
        if (!reactive_.isBusy(tick.shard)) {
            shards_.erase(tick.shard);
            continue;
        }
        Shard& shard = shards_[tick.shard];
        shard.series.push(tick.actual);
        score(now, number, shard, reactive_.lastSecond(tick.shard));
        shard.madeAt(number) = {number + kHorizon,
                                reactive_.estimate(tick.shard),
                                {},
                                mixture(shard, tick.shard, now, kOneSecond)};
    }
}

void ForecastCore::score(Instant now, std::uint64_t number, Shard& shard,
                         const std::optional<Ppm>& lastSecond)
{
    const Past& past = shard.madeAt(number);
    if (past.due != number || !lastSecond) return;
    gate_.observe(now, *lastSecond, past.reactive, past.model);
    experts_.observe(now, *lastSecond, past.reactive, past.experts);
}

void ForecastCore::reply(Instant now, const PredictReply& reply)
{
    if (reply.tick > newestTick_ || reply.tick <= newestAnswer_) return;  // doubled or overtaken
    newestAnswer_ = reply.tick;
    if (!reply.model.empty()) model_ = reply.model;
    batchMs_ = reply.batchMs;
    if (reply.tick + kForecastAgeMax >= newestTick_) gate_.answered(now, reply.failure);
    if (!reply.failure.empty()) return;
    ++answered_;
    for (const LoadForecast& load : spoiled_.said(now, reply.loads)) {
        Shard* const found = shards_.find(load.shard);
        if (found == nullptr || load.horizon >= kHorizonCount) continue;
        Shard& shard = *found;
        shard.model[load.horizon] = load;
        shard.modelTick = reply.tick;
        if (ForecastGate::isSane(load))
            shard.series.heard(newestTick_ - reply.tick, load.p50, load.horizon);
        Past& made = shard.madeAt(reply.tick);
        if (load.horizon == kOneSecond && made.due == reply.tick + kHorizon) made.model = load;
    }
}

ForecastCore::Ahead ForecastCore::forecast(ShardId shard, Instant now) const
{
    Ahead ahead;
    const Shard* const known = shards_.find(shard);
    const LoadForecast mean = expertsErrMore() ? reactive_.estimate(shard) : LoadForecast{shard};
    for (std::uint8_t horizon = 0; horizon < kHorizonCount; ++horizon) {
        ahead[horizon] =
            known == nullptr || expertsErrMore() ? mean : mixture(*known, shard, now, horizon);
        ahead[horizon].horizon = horizon;
    }
    return ahead;
}

LoadForecast ForecastCore::mixture(const Shard& known, ShardId id, Instant now,
                                   std::uint8_t horizon) const
{
    const std::optional<LoadForecast>& model = known.model[horizon];
    const bool isFresh = model && known.modelTick + kForecastAgeMax >= newestTick_;
    const bool counts = isFresh && ForecastGate::isSane(*model) && gate_.useModel(now);
    const SeriesForecaster::Forecast load =
        known.series.forecast(counts ? model->p50 : SeriesForecaster::kSilent, horizon);
    return {id, clampPpm(load.p10), clampPpm(load.p50), clampPpm(load.p90), horizon};
}

std::string ForecastCore::expertsText(Instant now) const
{
    if (expertsErrMore()) return "half-second moving average 100 %";
    constexpr std::size_t kNamed = 3;
    std::array<std::pair<double, const char*>, SeriesForecaster::kExperts> sums{};
    for (std::size_t i = 0; i < sums.size(); ++i)
        sums[i].second = SeriesForecaster::names()[i];
    double busy = 0;
    for (const auto& [id, shard] : shards_) {
        ++busy;
        const auto weights = shard.series.weights(gate_.useModel(now), kOneSecond);
        for (std::size_t i = 0; i < sums.size(); ++i)
            sums[i].first += weights[i];
    }
    std::stable_sort(sums.begin(), sums.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    std::string text;
    for (std::size_t i = 0; i < kNamed && busy > 0; ++i) {
        text += (i == 0 ? "" : ", ") + std::string(sums[i].second) + " "
                + std::to_string(static_cast<int>(100 * sums[i].first / busy + 0.5)) + " %";
    }
    return text;
}

PredictorStatus ForecastCore::status(Instant now) const
{
    if (newestAnswer_ == newestTick_ && now - tickedAt_ < kSlowestTick) now = tickedAt_;
    PredictorStatus status;
    status.model = model_.empty() ? "reactive" : model_;
    status.gate = gate_.text(now);
    status.gateCode = gate_.code(now);
    status.maeRatio = gate_.maeRatio();
    status.errorRatio = std::min(experts_.maeRatio(), 1.0);  // else the mean itself is in force
    status.experts = expertsText(now);
    status.coverageP90 = experts_.coverageP90();
    status.batchMs = batchMs_;
    status.answered = answered_;
    status.missed = asked_ - answered_;
    return status;
}

}  // namespace foreshard
