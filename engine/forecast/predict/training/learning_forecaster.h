#pragma once
// LearningForecaster is the shipped model, which goes on learning from the loads it meets: now and
// then a copy is trained in the background on the last minutes and forecasts beside the model,
// unheard. It takes the model's place when it has been clearly better for five minutes
// (ModelContest), and gives it back when the former one turns out to be better after all. When the
// loads are no longer those the model knows (DriftWatch), it learns anew at once: faster, and from
// what came since. Lives on the predictor's strand.
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/forecast/predict/training/drift_watch.h"
#include "engine/forecast/predict/training/model_contest.h"

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class LearningForecaster final : public ForecastModel {
public:
    struct Options {
        TorchForecaster::Options model;
        // Has `work` done on another thread, now or later, and does not wait. Empty: nothing is
        // learnt. The shipped model alone learns: others are programs of somebody else.
        std::function<void(std::function<void()> work)> background = {};
        std::size_t learnEvery = 1500;  // ticks
        ModelContest::Rules rules = {};
    };

    // `disk` must outlive it.
    LearningForecaster(Disk& disk, Options options)
        : disk_(disk), options_(std::move(options)), model_(disk, options_.model)
    {
    }

    Status load() override;
    // "shard_predictor 1, learnt twice", "..., learning anew: the loads have changed".
    std::string title() const override;
    void seen(const std::vector<ShardTick>& ticks) override;
    Result<std::vector<LoadForecast>> predict(const FeatureBuilder& features,
                                              const std::vector<ShardId>& shards) override;

private:
    static constexpr std::size_t kShardsMax = 16;     // that are learnt from
    static constexpr std::size_t kHistoryMax = 3000;  // ticks: five minutes

    struct Version {
        AskModel ask;
        Bytes bytes;
        std::uint32_t learnt = 0;  // so often
    };
    struct Lesson {  // shared with the thread that works on it
        std::vector<std::vector<ShardTick>> histories;
        std::vector<std::string> modulePaths;
        Version version;  // to begin with, and then the new one
        float learningRate = 0;
        bool good = false;
        bool outdated = false;  // of loads that have changed since; the thread does not look at it
        std::atomic<bool> over{false};
    };

    static void learn(Lesson& lesson);
    void keep(const std::vector<ShardTick>& ticks);
    void beginLesson();
    // `since`: ticks ago, the loads became others.
    void learnAnew(std::size_t since);
    void takeLesson();
    void settle(ModelContest::Verdict verdict);

    Disk& disk_;
    Options options_;
    TorchForecaster model_;
    bool learns_ = false;
    Version champion_;
    std::optional<Version> challenger_;
    std::optional<ModelContest> contest_;
    bool probation_ = false;  // the challenger is the former champion
    std::shared_ptr<Lesson> lesson_;
    std::map<ShardId, std::deque<ShardTick>> histories_;
    std::size_t ticks_ = 0;
    DriftWatch drift_;
    bool anew_ = false;  // from a change of the loads until what was learnt of them is judged
};

}  // namespace foreshard
