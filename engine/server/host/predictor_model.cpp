#include "engine/server/host/predictor_model.h"

#include "engine/common/env/real/thread_reserve.h"
#include "engine/server/host/model_cage.h"
#include "engine/server/host/program_paths.h"
#include "engine/forecast/predict/capacity/torch_load_network.h"
#include "engine/forecast/predict/training/learning_forecaster.h"

#include <sys/resource.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kNice =
    15;  // a lesson takes a second or two of one processor, and nobody waits for it
constexpr int kAdviceNice = 5;  // advice matters most when the processors are busy

std::shared_ptr<void> reserveThreads() { return std::make_shared<ThreadReserve>(); }

}  // namespace

std::unique_ptr<ForecastModel> predictorModel(const PredictorPlace& place)
{
    LearningForecaster::Options options;
    // LibTorch is opened at normal priority, because it holds the dynamic loader's locks.
    options.model = {place.modelPath, place.modulePaths,
                     [&asked = place.asked](std::function<void()> work, Nanos patience) {
                         return asked.run(std::move(work), patience);
                     },
                     modelCage(), place.keys, reserveThreads};
    options.background = [&learns = place.learns](std::function<void()> work) {
        auto politely = [work = std::move(work)] {
            setpriority(PRIO_PROCESS, 0, kNice);  // of this thread alone
            work();
        };
        static_cast<void>(learns.run(std::move(politely), Nanos{0}));
    };
    return std::make_unique<LearningForecaster>(place.disk, std::move(options));
}

AdviceOptions capacityAdvice(Disk& disk, SideThread& thread, const std::string& modelPath,
                             const std::vector<SigningKey>& keys)
{
    const std::string path = modelPath.empty() ? findCapacityModel() : modelPath;
    AdviceOptions options;
    if (modelPath != kLinearCapacityModel)
        options.network =
            loadNetworkOf(readModel(disk, path, keys, ModelKind::kCapacity),
                          {path, predictorModulePaths(), nullptr, modelCage(), {}, reserveThreads});
    options.background = [&thread](std::function<void()> work) {
        auto lowered = [work = std::move(work)] {
            setpriority(PRIO_PROCESS, 0, kAdviceNice);
            work();
        };
        static_cast<void>(thread.run(std::move(lowered), Nanos{0}));
    };
    return options;
}

}  // namespace foreshard
