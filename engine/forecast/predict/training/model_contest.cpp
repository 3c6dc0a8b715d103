#include "engine/forecast/predict/training/model_contest.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

double pinball(double actual, double said, double quantile)
{
    return actual > said ? quantile * (actual - said) : (1 - quantile) * (said - actual);
}

double lossOf(double actual, const LoadForecast& said)
{
    return pinball(actual, said.p10, 0.1) + pinball(actual, said.p50, 0.5)
           + pinball(actual, said.p90, 0.9);
}

}  // namespace

void ModelContest::said(const LoadForecast& champion, const LoadForecast& challenger)
{
    waiting_[champion.shard].push_back({champion, challenger});
}

void ModelContest::came(ShardId shard, Ppm load)
{
    std::deque<Said>& waiting = waiting_[shard];
    for (Said& said : waiting) {
        said.sum += load;
        ++said.ticks;
    }
    while (!waiting.empty() && waiting.front().ticks >= kSecond) {
        const Said said = waiting.front();
        waiting.pop_front();
        const double actual = static_cast<double>(said.sum) / static_cast<double>(said.ticks);
        if (blocks_.empty()) blocks_.emplace_back();
        blocks_.back().champion += lossOf(actual, said.champion);
        blocks_.back().challenger += lossOf(actual, said.challenger);
    }
}

double ModelContest::ratio() const
{
    Losses all;
    for (const Losses& block : blocks_) {
        all.champion += block.champion;
        all.challenger += block.challenger;
    }
    return all.champion > 0 ? all.challenger / all.champion : 1;
}

ModelContest::Verdict ModelContest::tick()
{
    const std::size_t length = rules_.ticks / rules_.blocks;
    if (++ticks_ % length == 0 && ticks_ < rules_.ticks) blocks_.emplace_back();
    if (ticks_ < rules_.ticks) return Verdict::kOpen;
    std::size_t won = 0;
    Losses worst;
    for (const Losses& block : blocks_) {
        won += block.challenger < block.champion ? 1U : 0U;
        worst.champion = std::max(worst.champion, block.champion);
        worst.challenger = std::max(worst.challenger, block.challenger);
    }
    const bool wins =
        ratio() <= rules_.better && won >= rules_.won && worst.challenger <= worst.champion;
    return wins ? Verdict::kChallenger : Verdict::kChampion;
}

}  // namespace foreshard
