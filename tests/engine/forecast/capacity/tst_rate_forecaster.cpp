#include "engine/common/base/split_mix.h"
#include "engine/forecast/capacity/forecast/rate_forecaster.h"

#include <QTest>

using namespace foreshard;

namespace {

// Five times as many records by day as by night, and too few to show as load.
LoadSeries dayAndNight(Minute minutes, double nightRate)
{
    SplitMix64 random(1);
    LoadSeries series{20'000 * kMinutesPerDay, {}};
    for (Minute minute = 0; minute < minutes; ++minute) {
        const double rate = nightRate * (minute / 720 % 2 == 0 ? 1 : 5) * (0.9 + random.unit() / 5);
        series.minutes.push_back({.load = 0, .recordsPerSecond = static_cast<float>(rate)});
    }
    return series;
}

}  // namespace

class RateForecasterTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sparseInput_isForecastByTheHour_andBeatsTheLastValue()
    {
        const RateOutlook rates =
            RateForecaster().update(1, dayAndNight(13 * kMinutesPerDay, 0.01));
        QCOMPARE(rates.stepMinutes, 60U);
        QCOMPARE(std::ssize(rates.past), 13 * 24);
        double error = 0;
        double naive = 0;
        for (std::size_t i = rates.past.size() / 2; i < rates.past.size(); ++i) {
            error += std::abs(rates.past[i].forecast - rates.past[i].arrived);
            naive += std::abs(rates.past[i - 1].arrived - rates.past[i].arrived);
        }
        QVERIFY(error < naive / 2);
        QVERIFY(std::abs(rates.future.at(18).p50 - 0.05) < 0.01);
    }

    void backtest_hasNoHindsight()
    {
        LoadSeries history = dayAndNight(300, 100);
        const RateOutlook calm = RateForecaster().update(1, history);
        constexpr std::size_t kSurprise = 250;
        for (std::size_t i = kSurprise; i < history.minutes.size(); ++i)
            history.minutes[i].recordsPerSecond *= 3;
        const RateOutlook surprised = RateForecaster().update(1, history);
        const std::size_t informed = kSurprise + calm.horizonSteps;
        QVERIFY(calm.past.at(kSurprise).forecast > 0);
        for (std::size_t i = 0; i < informed; ++i)
            QCOMPARE(surprised.past[i].forecast, calm.past[i].forecast);
        QVERIFY(surprised.past[informed].forecast != calm.past[informed].forecast);
    }

    void historyWithoutRates_hasNoForecast()
    {
        const LoadSeries loads{0, std::vector<MinuteLoad>(600, {kOneNode})};
        const RateOutlook rates = RateForecaster().update(1, loads);
        QVERIFY(rates.future.empty());
        QVERIFY(rates.past.back().arrived < 0);
    }
};

QTEST_GUILESS_MAIN(RateForecasterTest)
#include "tst_rate_forecaster.moc"
