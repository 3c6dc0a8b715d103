#include "app/bench/bundled_model.h"

#include "engine/forecast/predict/training/learning_forecaster.h"
#include "engine/server/host/program_paths.h"

namespace foreshard {

ModelFactory bundledModel(Disk& disk, BenchReport& report)
{
    ModelFactory factory = [&disk] {
        LearningForecaster::Options options;
        options.model.modelPath = findModel();
        options.model.modulePaths = predictorModulePaths();
        options.background = [](const std::function<void()>& work) { work(); };
        return std::make_unique<LearningForecaster>(disk, std::move(options));
    };
    const Status loaded = factory()->load();
    if (loaded.ok()) return factory;
    report.note("all runs are without the model: " + loaded.error().message);
    return {};
}

}  // namespace foreshard
