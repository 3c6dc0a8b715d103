#include "engine/forecast/predict/training/drift_watch.h"

#include <cmath>

namespace foreshard {
namespace {

constexpr std::size_t kSecond = 10;  // ticks

}  // namespace

double DriftWatch::modelsShare() const
{
    double model = 0;
    double mean = 0;
    for (const auto& [shard, said] : waiting_) {
        const std::optional<Ppm> load = reactive_.lastSecond(shard);
        if (!load) continue;
        model += std::abs(static_cast<double>(*load) - said.model);
        mean += std::abs(static_cast<double>(*load) - said.mean);
    }
    return model + mean > 0 ? model / (model + mean) : 0.5;  // both were right
}

std::size_t DriftWatch::tick()
{
    if (++ticks_ % kSecond != 0) return 0;
    const std::optional<Adwin::Change> change = shares_.push(modelsShare());
    waiting_.clear();
    return change && change->after > change->before ? change->length * kSecond : 0;
}

void DriftWatch::said(const LoadForecast& model)
{
    if (ticks_ % kSecond == 0 && reactive_.isBusy(model.shard))
        waiting_[model.shard] = {model.p50, reactive_.estimate(model.shard).p50};
}

}  // namespace foreshard
