#include "engine/common/base/result.h"  // first: moc 6.4 cannot begin with <compare>, as ids.h does
#include "engine/common/base/split_mix.h"
#include "engine/forecast/predict/forecast_core.h"
#include "engine/forecast/predict/forecast_gate.h"

#include <QTest>

#include <deque>
#include <numeric>
#include <utility>
#include <vector>

using namespace foreshard;

namespace {

LoadForecast forecastOf(Ppm p10, Ppm p50, Ppm p90)
{
    return {.shard = ShardId{1}, .p10 = p10, .p50 = p50, .p90 = p90};
}

LoadForecast around(Ppm p50) { return forecastOf(p50 - 20, p50, p50 + 20); }

// Feeds `ticks` of 100 ms in which the reactive estimate is off by 50 and the model by
// `modelError`.
void feed(ForecastGate& gate, Instant& now, int ticks, Ppm modelError)
{
    for (int t = 0; t < ticks; ++t) {
        now = now + 100ms;
        gate.answered(now, {});
        gate.observe(now, 500, around(550), around(500 + modelError));
    }
}

}  // namespace

class ForecastGateTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void gate_beforeTheFirstAnswer_isReactive();
    void gate_afterItsTrial_letsAGoodModelSpeak();
    void gate_whenTheModelGoesStale_benchesItAndTakesItBack();
    void gate_whenNoAnswerComes_isReactiveAtOnce();
    void gate_whenAForecastIsSenseless_isReactiveAtOnce();
    void gate_whenThePredictorFails_saysWhy();
    void coverage_countsLoadsBelowP90();
    void core_whenTheModelIsRight_usesIt();
    void core_onSteadyLoads_isNoWorseThanTheirMean();
    void core_withSlowTicksThatAreAnswered_findsNoSilence();
    void core_whenTheModelIsSpoilt_isSoonNoWorseThanWithoutIt();
    void core_whenRepliesAreLostOrDoubled_staysSound();
    void core_whenRepliesAreTenTicksLate_saysWhatItWouldWithoutThem();
};

void ForecastGateTest::gate_beforeTheFirstAnswer_isReactive()
{
    const ForecastGate gate;
    QVERIFY(!gate.useModel({}));
    QCOMPARE(gate.text({}), std::string("reactive (no model so far)"));
}

void ForecastGateTest::gate_afterItsTrial_letsAGoodModelSpeak()
{
    ForecastGate gate;
    Instant now;
    feed(gate, now, 20, 10);
    QVERIFY(!gate.useModel(now));
    QCOMPARE(gate.text(now), std::string("reactive (model on trial)"));
    feed(gate, now, 20, 10);
    QVERIFY(gate.useModel(now));
    QCOMPARE(gate.text(now), std::string("model"));
    QVERIFY(gate.maeRatio() < 0.3);
}

void ForecastGateTest::gate_whenTheModelGoesStale_benchesItAndTakesItBack()
{
    ForecastGate gate;
    Instant now;
    feed(gate, now, 600, 10);
    QVERIFY(gate.useModel(now));
    feed(gate, now, 400, 150);
    QVERIFY(!gate.useModel(now));
    QVERIFY(gate.text(now).find("reactive (model in shadow mode: error ") == 0);
    QVERIFY(gate.text(now).find("x reactive)") != std::string::npos);
    feed(gate, now, 700, 10);
    QVERIFY(gate.useModel(now));
}

void ForecastGateTest::gate_whenNoAnswerComes_isReactiveAtOnce()
{
    ForecastGate gate;
    Instant now;
    feed(gate, now, 100, 10);
    QVERIFY(gate.useModel(now + 250ms));
    QVERIFY(!gate.useModel(now + 251ms));
    QCOMPARE(gate.text(now + 300ms), std::string("reactive (no answer for 250 ms)"));
}

void ForecastGateTest::gate_whenAForecastIsSenseless_isReactiveAtOnce()
{
    ForecastGate gate;
    Instant now;
    feed(gate, now, 100, 10);
    gate.observe(now, 500, around(550), forecastOf(600, 500, 400));
    QVERIFY(!gate.useModel(now));
    QCOMPARE(gate.text(now), std::string("reactive (model in shadow mode: invalid forecast)"));
    QVERIFY(!ForecastGate::isSane(forecastOf(-1, 0, 0)));
    QVERIFY(!ForecastGate::isSane(forecastOf(0, 0, INT32_MAX)));
}

void ForecastGateTest::gate_whenThePredictorFails_saysWhy()
{
    ForecastGate gate;
    Instant now;
    feed(gate, now, 100, 10);
    gate.answered(now, "model loading");
    QVERIFY(!gate.useModel(now));
    QCOMPARE(gate.text(now), std::string("reactive (model loading)"));
}

void ForecastGateTest::coverage_countsLoadsBelowP90()
{
    ForecastGate gate;
    for (int i = 0; i < 10; ++i)
        gate.observe({}, 500, around(500), around(i < 9 ? 500 : 400));
    QCOMPARE(gate.coverageP90(), 0.9);
}

void ForecastGateTest::core_whenTheModelIsRight_usesIt()
{
    // The load switches every second; the model knows, the mean of the last ticks does not.
    ForecastCore core;
    const auto loadAt = [](std::uint64_t t) { return t / 10 % 2 == 0 ? 100 : 400; };
    Instant now;
    for (std::uint64_t t = 1; t <= 100; ++t) {
        now = now + 100ms;
        core.tick(now, t, {{.shard = ShardId{3}, .actual = loadAt(t)}});
        int sum = 0;
        for (std::uint64_t ahead = 1; ahead <= 10; ++ahead)
            sum += loadAt(t + ahead);
        LoadForecast load = around(sum / 10);
        load.shard = ShardId{3};
        PredictReply reply;
        reply.tick = t;
        reply.model = "shard_predictor 1";
        reply.loads = {load};
        core.reply(now + 5ms, reply);
    }
    QCOMPARE(core.status(now).gate, std::string("model"));
    QCOMPARE(core.status(now).model, std::string("shard_predictor 1"));
    QCOMPARE(core.status(now).answered, std::uint64_t{100});
    QVERIFY(core.status(now).maeRatio < 0.1);
    QVERIFY(core.status(now).errorRatio < 0.5);  // the first seconds are in it
    QVERIFY(core.status(now).experts.starts_with("model "));
    // Who has learnt whom to believe is near: the mean of the last ticks is off by 150 now.
    const Ppm wanted = (loadAt(101) + 9 * loadAt(102)) / 10;
    QVERIFY(std::abs(core.forecast(ShardId{3}, now)[kOneSecond].p50 - wanted) < 40);
    // Half a second of silence, and the reactive estimate decides.
    core.tick(now + 100ms, 101, {{.shard = ShardId{3}, .actual = 100}});
    QCOMPARE(core.status(now + 500ms).gate, std::string("reactive (no answer for 250 ms)"));
}

void ForecastGateTest::core_withSlowTicksThatAreAnswered_findsNoSilence()
{
    ForecastCore core;
    PredictReply reply;
    for (Instant now; reply.tick < 5; now = now + 400ms) {
        core.tick(now, ++reply.tick, {});
        QVERIFY(core.status(now).gateCode != GateCode::kNoAnswer);
        core.reply(now + 5ms, reply);
        QVERIFY(core.status(now + 390ms).gateCode == GateCode::kOnTrial);
    }
}

void ForecastGateTest::core_onSteadyLoads_isNoWorseThanTheirMean()
{
    // A minute of 16 shards, each tick of which has some records more or less by chance.
    SplitMix64 random(7);
    ForecastCore core;
    ReactiveEstimator mean;
    std::vector<std::vector<Ppm>> loads(16);
    std::deque<std::vector<std::pair<Ppm, Ppm>>> waiting;  // of a second: in force, and the mean
    double inForce = 0;
    double ofMean = 0;
    Instant now;
    for (std::uint64_t t = 1; t <= 600; ++t) {
        now = now + 100ms;
        std::vector<ShardTick> ticks;
        for (std::uint32_t shard = 0; shard < loads.size(); ++shard) {
            Ppm load = 0;
            for (int i = 0; i < 8; ++i)
                load += static_cast<Ppm>(random.below(200));
            loads[shard].push_back(load);
            ticks.push_back({.shard = ShardId{shard}, .actual = load});
            mean.push(ticks.back());
        }
        core.tick(now, t, ticks);
        std::vector<std::pair<Ppm, Ppm>>& said = waiting.emplace_back();
        for (std::uint32_t shard = 0; shard < loads.size(); ++shard)
            said.emplace_back(core.forecast(ShardId{shard}, now)[kOneSecond].p50,
                              mean.estimate(ShardId{shard}).p50);
        if (waiting.size() <= 10) continue;
        for (std::size_t shard = 0; shard < loads.size(); ++shard) {
            const Ppm came = std::accumulate(loads[shard].end() - 10, loads[shard].end(), 0) / 10;
            inForce += std::abs(waiting.front()[shard].first - came);
            ofMean += std::abs(waiting.front()[shard].second - came);
        }
        waiting.pop_front();
    }
    QVERIFY2(inForce <= 1.01 * ofMean, qPrintable(QString::number(inForce / ofMean)));
    QVERIFY(core.status(now).errorRatio <= 1);
}

// A drill: half a minute in which the model is wrong, on a load that wanders. What is measured is
// the error of the forecasts in force beside that of the mean of the last half second. What a
// forecast for a second is worth is known a second later: in the first one and a half it may cost
// something.
void ForecastGateTest::core_whenTheModelIsSpoilt_isSoonNoWorseThanWithoutIt()
{
    for (const ModelFault fault : {ModelFault::kConstant, ModelFault::kSenseless,
                                   ModelFault::kTenfold, ModelFault::kStale}) {
        SplitMix64 random(11);
        ForecastCore core;
        ReactiveEstimator mean;
        std::vector<Ppm> loads;
        std::deque<std::pair<Ppm, Ppm>> waiting;  // of a second: in force, and the mean
        struct Errors {
            double inForce = 0;
            double ofMean = 0;
            void add(const std::pair<Ppm, Ppm>& said, Ppm came)
            {
                inForce += std::abs(said.first - came);
                ofMean += std::abs(said.second - came);
            }
            double ratio() const { return inForce / ofMean; }
        };
        Errors whole;  // of the drill
        Errors later;
        Instant now;
        double load = 200'000;
        for (std::uint64_t t = 1; t <= 900; ++t) {
            now = now + 100ms;
            if (t == 300) core.spoilModel(fault, now + 30s);
            load = std::clamp(load + 40'000 * (random.unit() - 0.5), 50'000.0, 400'000.0);
            const ShardTick tick{.shard = ShardId{1},
                                 .actual = clampPpm(load + 60'000 * (random.unit() - 0.5))};
            loads.push_back(tick.actual);
            mean.push(tick);
            core.tick(now, t, {tick});
            PredictReply reply;
            reply.tick = t;
            reply.loads = {around(clampPpm(load))};
            reply.loads.front().shard = ShardId{1};
            core.reply(now, reply);
            waiting.emplace_back(core.forecast(ShardId{1}, now)[kOneSecond].p50,
                                 mean.estimate(ShardId{1}).p50);
            if (waiting.size() <= 10) continue;
            if (t >= 310 && t < 610) {  // what was said in the ticks 300 to 599
                const Ppm came = std::accumulate(loads.end() - 10, loads.end(), 0) / 10;
                whole.add(waiting.front(), came);
                if (t >= 325) later.add(waiting.front(), came);
            }
            waiting.pop_front();
        }
        QVERIFY2(later.ratio() <= 1.03 && whole.ratio() <= 1.08,
                 qPrintable(QStringLiteral("fault %1: %2 times, later %3")
                                .arg(static_cast<int>(fault))
                                .arg(whole.ratio())
                                .arg(later.ratio())));
        QCOMPARE(core.status(now + 60s).answered, std::uint64_t{900});
    }
}

void ForecastGateTest::core_whenRepliesAreLostOrDoubled_staysSound()
{
    ForecastCore core;
    Instant now;
    for (std::uint64_t t = 1; t <= 60; ++t) {
        now = now + 100ms;
        core.tick(now, t, {{.shard = ShardId{1}, .actual = 200}});
        PredictReply reply;
        reply.tick = t % 3 == 0 ? t - 1 : t + 5;  // doubled, late, or of a future that cannot be
        reply.loads = {{.shard = ShardId{1}, .p10 = 1, .p50 = 2, .p90 = 3},
                       {.shard = ShardId{99}, .p10 = 1, .p50 = 2, .p90 = 3}};
        core.reply(now, reply);
        core.reply(now, reply);
    }
    QCOMPARE(core.status(now).answered, std::uint64_t{20});
    QCOMPARE(core.forecast(ShardId{1}, now)[kOneSecond].p50, 200);
    QCOMPARE(core.forecast(ShardId{99}, now)[kOneSecond].p50, 0);
}

void ForecastGateTest::core_whenRepliesAreTenTicksLate_saysWhatItWouldWithoutThem()
{
    constexpr std::uint64_t kSlowFrom = 200;
    constexpr std::uint64_t kSlowTo = 300;
    SplitMix64 random(5);
    ForecastCore core;
    ForecastCore alone;  // with the same answers until then, and none later
    Instant now;
    const auto replyTo = [](std::uint64_t tick) {
        PredictReply reply;
        reply.tick = tick;
        reply.loads = {{.shard = ShardId{1}, .p10 = 190'000, .p50 = 200'000, .p90 = 210'000}};
        return reply;
    };
    const auto said = [&now](const ForecastCore& one) {
        return one.forecast(ShardId{1}, now)[kOneSecond].p50;
    };
    for (std::uint64_t t = 1; t <= kSlowTo + 1; ++t) {
        now = now + 100ms;
        const ShardTick tick{.shard = ShardId{1},
                             .actual = 100'000 + static_cast<Ppm>(random.below(200'000))};
        core.tick(now, t, {tick});
        alone.tick(now, t, {tick});
        const bool slow = t >= kSlowFrom && t < kSlowTo;
        core.reply(now, replyTo(slow ? t - 10 : t));
        if (t < kSlowFrom) alone.reply(now, replyTo(t));
        // A word counts for the next tick.
        if (t < kSlowFrom || (slow && t > kSlowFrom)) QCOMPARE(said(core), said(alone));
    }
    QVERIFY(said(core) != said(alone));  // it is heard again with its first answer in time
    QCOMPARE(core.status(now).gate, std::string("model"));
}

QTEST_GUILESS_MAIN(ForecastGateTest)
#include "tst_forecast_gate.moc"
