#include "engine/forecast/predict/training/learning_forecaster.h"

#include "engine/forecast/predict/training/training_set.h"

#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kHistoryMin = 900;  // ticks of a shard that there is something to learn from
constexpr std::size_t kHistoryMinAnew = 450;
constexpr std::size_t kStride = 5;
constexpr int kEpochs = 3;
constexpr float kLearningRate = 5e-4F;
constexpr float kLearningRateAnew = 2e-3F;  // as when the model was first trained
constexpr std::size_t kProbation = 600;     // ticks
constexpr std::size_t kProbationBlocks = 10;
constexpr std::size_t kProbationWon = 7;

}  // namespace

Status LearningForecaster::load()
{
    FS_TRY_STATUS(model_.load());
    champion_.ask = model_.ask();
    if (!options_.background) return {};
    FS_TRY(VerifiedModel files, readModel(disk_, options_.model.modelPath, options_.model.keys));
    learns_ = isShipped(files.manifest);
    champion_.bytes = std::move(files.bytes);
    return {};
}

std::string LearningForecaster::title() const
{
    const std::uint32_t learnt = champion_.learnt;
    const std::string times = learnt == 1   ? "once"
                              : learnt == 2 ? "twice"
                                            : std::to_string(learnt) + " times";
    return model_.title() + (learnt == 0 ? "" : ", retrained " + times)
           + (anew_ ? ", retraining from scratch: the loads have changed" : "");
}

void LearningForecaster::keep(const std::vector<ShardTick>& ticks)
{
    for (const ShardTick& tick : ticks) {
        const auto known = histories_.find(tick.shard);
        if (known == histories_.end() && (tick.actual == 0 || histories_.size() >= kShardsMax))
            continue;
        std::deque<ShardTick>& history = histories_[tick.shard];
        history.push_back(tick);
        drift_.came(tick);
        if (history.size() > kHistoryMax) history.pop_front();
    }
}

void LearningForecaster::seen(const std::vector<ShardTick>& ticks)
{
    if (!learns_) return;
    keep(ticks);
    if (const std::size_t since = drift_.tick(); since > 0) learnAnew(since);
    if (contest_) {
        for (const ShardTick& tick : ticks)
            contest_->came(tick.shard, tick.actual);
        if (const auto verdict = contest_->tick(); verdict != ModelContest::Verdict::kOpen)
            settle(verdict);
    }
    if (lesson_ && lesson_->over.load(std::memory_order_acquire)) takeLesson();
    const bool due = ++ticks_ % options_.learnEvery == 0;
    if ((due || anew_) && !contest_ && !lesson_) beginLesson();
}

void LearningForecaster::takeLesson()
{
    const std::shared_ptr<Lesson> lesson = std::exchange(lesson_, nullptr);
    if (lesson->outdated) return;
    if (!lesson->good) {
        anew_ = false;
        return;
    }
    challenger_ = std::move(lesson->version);
    contest_.emplace(options_.rules);
    probation_ = false;
}

void LearningForecaster::learnAnew(std::size_t since)
{
    for (auto& [shard, history] : histories_)
        if (history.size() > since)
            history.erase(history.begin(), history.end() - static_cast<std::ptrdiff_t>(since));
    // Whoever contests has learnt from the loads of before.
    contest_.reset();
    challenger_.reset();
    if (lesson_) lesson_->outdated = true;
    anew_ = true;
}

void LearningForecaster::settle(ModelContest::Verdict verdict)
{
    contest_.reset();
    anew_ = false;
    std::optional<Version> former = std::exchange(challenger_, std::nullopt);
    if (verdict == ModelContest::Verdict::kChampion) return;
    std::swap(champion_, *former);
    if (std::exchange(probation_, !probation_)) return;  // given back: the other one is forgotten
    challenger_ = std::move(former);
    contest_.emplace(
        ModelContest::Rules{kProbation, kProbationBlocks, kProbationWon, options_.rules.better});
}

void LearningForecaster::beginLesson()
{
    const auto lesson = std::make_shared<Lesson>();
    for (const auto& [shard, history] : histories_)
        if (history.size() >= (anew_ ? kHistoryMinAnew : kHistoryMin))
            lesson->histories.emplace_back(history.begin(), history.end());
    if (lesson->histories.empty()) return;
    lesson->modulePaths = options_.model.modulePaths;
    lesson->version = champion_;
    lesson->learningRate = anew_ ? kLearningRateAnew : kLearningRate;
    lesson_ = lesson;
    options_.background([lesson] {
        learn(*lesson);
        lesson->over.store(true, std::memory_order_release);
    });
}

void LearningForecaster::learn(Lesson& lesson)
{
    TrainingSetBuilder builder;
    for (const std::vector<ShardTick>& history : lesson.histories)
        builder.add(history, ForecastTarget::kMean, kStride);
    const TrainingSet set = builder.take();
    if (set.rows <= set.validationRows || set.validationRows == 0) return;
    const Result<TorchModule> module = TorchModule::open(lesson.modulePaths);
    if (!module.ok()) return;
    FitOptions options;
    options.initialModel = lesson.version.bytes;
    options.epochs = kEpochs;
    options.patience = kEpochs;
    options.learningRate = lesson.learningRate;
    options.seed = lesson.version.learnt + 1;
    Result<Bytes> bytes = module->train(set, options);
    if (!bytes.ok()) return;
    Result<TorchModel> model = module->load(*bytes);
    if (!model.ok()) return;
    const auto shared = std::make_shared<TorchModel>(std::move(*model));
    lesson.version.ask = [shared](const std::vector<float>& rows) { return shared->predict(rows); };
    lesson.version.bytes = std::move(*bytes);
    ++lesson.version.learnt;
    lesson.good = true;
}

Result<std::vector<LoadForecast>> LearningForecaster::predict(const FeatureBuilder& features,
                                                              const std::vector<ShardId>& shards)
{
    if (!champion_.ask) return Error{Errc::kUnavailable, "the model is not loaded"};
    const std::vector<float> rows = features.rows(shards);
    FS_TRY(const std::vector<float> answer, model_.answer(champion_.ask, rows));
    std::vector<LoadForecast> loads = features.loads(shards, answer);
    for (const LoadForecast& load : loads)
        if (learns_ && load.horizon == kOneSecond) drift_.said(load);
    if (!contest_) return loads;
    const Result<std::vector<float>> other = model_.answer(challenger_->ask, rows);
    if (!other.ok()) {
        contest_.reset();
        challenger_.reset();
        return loads;
    }
    const std::vector<LoadForecast> said = features.loads(shards, *other);
    for (std::size_t i = 0; i < loads.size(); ++i)
        if (loads[i].horizon == kOneSecond) contest_->said(loads[i], said[i]);
    return loads;
}

}  // namespace foreshard
