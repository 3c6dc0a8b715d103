#include "engine/common/base/split_mix.h"
#include "engine/forecast/predict/training/keyed_eval.h"
#include "engine/forecast/predict/training/learning_forecaster.h"
#include "engine/forecast/predict/training/tick_generator.h"
#include "tests/engine/forecast/predict/predict_fakes.h"

#include <QFile>
#include <QtTest>

#include <set>

using namespace foreshard;

namespace {

const std::string kModule = FORESHARD_BIN_DIR "/libforeshard_predictor.so";
const std::string kModel = FORESHARD_SOURCE_DIR "/resources/model/shard_predictor.pt";

// Two models on one shard whose load wanders; the challenger errs `times` as much.
ModelContest::Verdict contest(double times, int ticks = 400)
{
    ModelContest contest({400, 20, 14, 0.98});
    SplitMix64 random(3);
    auto verdict = ModelContest::Verdict::kOpen;
    for (int t = 0; t < ticks + 10 && verdict == ModelContest::Verdict::kOpen; ++t) {
        const auto error = static_cast<Ppm>(random.below(20'000));
        const auto said = [&](double factor) {
            const Ppm p50 = 300'000 + static_cast<Ppm>(error * factor);
            return LoadForecast{ShardId{1}, p50 - 30'000, p50, p50 + 30'000};
        };
        contest.said(said(1), said(times));
        contest.came(ShardId{1}, 300'000);
        verdict = contest.tick();
    }
    return verdict;
}

// The shipped model on a stream of four shards, learning at once whenever it wants to.
struct Learner {
    explicit Learner(std::size_t learnEvery)
        : forecaster(disk, {.model = {.modelPath = kModel, .modulePaths = {kModule}},
                            .background =
                                [this](const std::function<void()>& work) {
                                    ++lessons;
                                    work();
                                },
                            .learnEvery = learnEvery,
                            .rules = {300, 10, 0, 100}})  // hardly any challenger is refused
    {
    }
    Result<std::vector<LoadForecast>> forecast(const std::vector<ShardTick>& ticks)
    {
        for (const ShardTick& tick : ticks)
            features.push(tick);
        forecaster.seen(ticks);
        return forecaster.predict(features, shards);
    }

    const std::vector<ShardId> shards{ShardId{0}, ShardId{1}, ShardId{2}, ShardId{3}};
    WholeFileDisk disk;
    int lessons = 0;
    LearningForecaster forecaster;
    TickGenerator generator{{.seed = 5, .shards = 4}};
    FeatureBuilder features;
};

}  // namespace

class LearningTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void challenger_winsOnlyWhenItIsClearlyBetter()
    {
        QCOMPARE(contest(0.5), ModelContest::Verdict::kChallenger);
        QCOMPARE(contest(1), ModelContest::Verdict::kChampion);
        QCOMPARE(contest(1.5), ModelContest::Verdict::kChampion);
        QCOMPARE(contest(0.5, 300), ModelContest::Verdict::kOpen);
    }

    void contestWithoutAnyLoad_isTheChampions()
    {
        ModelContest contest({100, 10, 7, 0.98});
        auto verdict = ModelContest::Verdict::kOpen;
        for (int t = 0; t < 100; ++t)
            verdict = contest.tick();
        QCOMPARE(verdict, ModelContest::Verdict::kChampion);
        QCOMPARE(contest.ratio(), 1.0);
    }

    void model_learnsInTheBackground_andGoesOnForecasting()
    {
        if (!QFile::exists(QString::fromStdString(kModule)))
            QSKIP("the predictor module was not built (FORESHARD_WITH_TORCH is off)");
        Learner learner(1000);
        QVERIFY(learner.forecaster.load().ok());
        QCOMPARE(learner.forecaster.title(), std::string("shard_predictor 3"));
        std::set<std::string> titles;
        for (int t = 0; t < 2300; ++t) {
            const auto loads = learner.forecast(learner.generator.next());
            QVERIFY(loads.ok());
            QCOMPARE(loads->size(), learner.shards.size() * kHorizonCount);
            titles.insert(learner.forecaster.title());
        }
        QVERIFY(learner.lessons >= 1);
        for (const std::string& title : titles)
            QVERIFY(title.starts_with("shard_predictor 3"));
        // A lesson that fails leaves the name as it was.
        QVERIFY(std::ranges::any_of(
            titles, [](const std::string& title) { return title.ends_with("retrained once"); }));
    }

    void model_whoseLoadsChange_learnsAnewAtOnce()
    {
        if (!QFile::exists(QString::fromStdString(kModule)))
            QSKIP("the predictor module was not built (FORESHARD_WITH_TORCH is off)");
        Learner learner(1'000'000);  // never, unless something happens
        const LearningForecaster& forecaster = learner.forecaster;
        QVERIFY(learner.forecaster.load().ok());
        constexpr int kChange = 3000;
        int began = 0;
        for (int t = 0; t < kChange + 2000 && !forecaster.title().ends_with("once"); ++t) {
            std::vector<ShardTick> ticks = learner.generator.next();
            // From then on all is quiet but for three ticks in forty, which nothing announces.
            for (ShardTick& tick : ticks)
                if (t >= kChange) tick.actual = t % 40 < 3 ? 900'000 : 10'000;
            QVERIFY(learner.forecast(ticks).ok());
            if (learner.lessons == 0)
                QCOMPARE(forecaster.title(), std::string("shard_predictor 3"));
            if (learner.lessons == 0 || began > 0) continue;
            began = t;
            QVERIFY(
                forecaster.title().ends_with("retraining from scratch: the loads have changed"));
        }
        QVERIFY2(began > kChange && began < kChange + 1000, qPrintable(QString::number(began)));
        QCOMPARE(forecaster.title(), std::string("shard_predictor 3, retrained once"));
    }

    void simpleExperts_onAKeyedStream_beatTheNewestTick()
    {
        const Result<KeyedScore> score = evaluateKeyed({.seed = 3, .ticks = 1500, .ask = {}});
        QVERIFY(score.ok());
        QVERIFY(score->versusLast < 0.9);
        QVERIFY(score->coverageP90 > 0.8 && score->coverageP90 < 0.97);
        QVERIFY(score->classF1 > 0.6);
    }
};

QTEST_GUILESS_MAIN(LearningTest)
#include "tst_learning.moc"
