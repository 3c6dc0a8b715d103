#include "engine/forecast/capacity/advice_client.h"
#include "engine/forecast/predict/advice_service.h"
#include "tests/engine/forecast/capacity/sample_loads.h"
#include "tests/engine/forecast/predict/predict_fakes.h"

#include <QTest>

#include <cmath>

using namespace foreshard;

namespace {

// Control and a predictor, on a network that loses and repeats messages.
struct Exchange {
    ManualStrand strand;
    SplitMix64 random{11};
    AdviceClient client{1};
    std::unique_ptr<AdviceService> service =
        std::make_unique<AdviceService>(strand, AdviceOptions{});
    LoadSeries history = seriesOf(hourlyLoad(1, 1));
    std::uint64_t revision = 0;

    CapacityAdvice settle()
    {
        for (int second = 0; second < 60; ++second) {
            strand.spend(1s, false);
            const auto request = client.request(strand.now(), history, revision, kSampleTerms);
            if (!request) continue;
            for (std::uint64_t copies = random.below(3); copies > 0; --copies)
                service->onRequest(*request, [this](const CapacityReply& reply) {
                    if (random.chance(700)) client.onReply(reply);
                });
            strand.runAll();
        }
        return client.advice(history.end());
    }
};

}  // namespace

class CapacityAdviceTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void advice_ordersCapacityALeadBeforeTheBurst()
    {
        Exchange exchange;
        exchange.history = seriesOf(hourlyLoad(5, 1));
        const CapacityAdvice calm = exchange.settle();
        QCOMPARE(calm.gate, CapacityGate::kOpen);
        QVERIFY(calm.capacity < 15 * kOneNode);
        QCOMPARE(calm.curve.front().minute, calm.at);
        QCOMPARE(calm.curve.back().minute, calm.at + kMinutesPerDay - 1);
        for (const ForecastPoint& point : calm.curve)
            QCOMPARE(point.p50 > 17 * kOneNode, point.minute % 60 / 10 == 3);

        exchange.history.minutes.insert(exchange.history.minutes.end(), 26, {10 * kOneNode});
        QCOMPARE(exchange.client.advice(exchange.history.end()).gate, CapacityGate::kNoPredictor);
        QCOMPARE(exchange.client.advice(exchange.history.end(), 600).gate, CapacityGate::kOpen);
        QVERIFY(exchange.settle().capacity > 25 * kOneNode);
    }

    void restartedPredictor_getsTheHistoryAgain()
    {
        Exchange exchange;
        QCOMPARE(exchange.settle().gate, CapacityGate::kShortHistory);
        int jobs = 0;
        const auto dropFirstJob = [&jobs](const std::function<void()>& work) {
            if (++jobs > 1) work();
        };
        exchange.service =
            std::make_unique<AdviceService>(exchange.strand, AdviceOptions{nullptr, dropFirstJob});
        exchange.history.minutes.push_back({10 * kOneNode});
        const CapacityAdvice advice = exchange.settle();
        QCOMPARE(advice.at, exchange.history.end());
        QVERIFY(advice.replayedMinutes > 600);
    }

    void revisedHistory_replacesThePredictorsCopy()
    {
        Exchange exchange;
        QVERIFY(exchange.settle().peak > 9 * kOneNode);
        std::ranges::fill(exchange.history.minutes, MinuteLoad{kOneNode});
        ++exchange.revision;
        QVERIFY(std::abs(exchange.settle().peak - kOneNode) < kOneNode / 10);
    }

    void suddenDrop_keepsTheCurveNearTheRecordedRange()
    {
        Exchange exchange;
        exchange.history.minutes.push_back({kOneNode / 10});
        const CapacityAdvice advice = exchange.settle();
        QVERIFY(!advice.curve.empty());
        for (const ForecastPoint& point : advice.curve)
            QVERIFY(point.p10 >= kOneNode / 10 && point.p90 < 53 * kOneNode);
    }

    void historyWithoutLoad_ordersNothing()
    {
        for (const Ppm load : {MinuteLoad::kMissing, 0}) {
            Exchange exchange;
            exchange.history.minutes.assign(3000, {load});
            const CapacityAdvice advice = exchange.settle();
            QCOMPARE(advice.at, exchange.history.end());
            QVERIFY(advice.gate != CapacityGate::kOpen);
            QCOMPARE(advice.capacity, 0);
        }
    }
};

QTEST_GUILESS_MAIN(CapacityAdviceTest)
#include "tst_capacity_advice.moc"
