#include "engine/common/base/split_mix.h"
#include "engine/forecast/predict/series_forecaster.h"

#include <QTest>

#include <cmath>

using namespace foreshard;

namespace {

// 0 to 1.
double random(SplitMix64& source) { return static_cast<double>(source.below(1'000'000)) / 1e6; }

struct Score {
    double last = 0;      // sum of the errors of "the last value stays"
    double forecast = 0;  // and of the forecaster's
    double covered = 0;   // share of the values at or below p90
};

// `valueAt` gives the series, `modelAt` the model's word on the value `horizon` steps ahead.
template <class ValueAt, class ModelAt>
Score scoreOf(int horizon, int steps, ValueAt valueAt, ModelAt modelAt)
{
    SeriesForecaster forecaster(static_cast<std::size_t>(horizon), ForecastTarget::kPoint);
    Score score;
    const int first = steps / 5;
    for (int t = 0; t < steps; ++t) {
        forecaster.push(valueAt(t));
        const double model = modelAt(t);
        forecaster.heard(0, model);
        if (t < first) continue;
        const SeriesForecaster::Forecast forecast = forecaster.forecast(model);
        const double actual = valueAt(t + horizon);
        score.last += std::abs(actual - valueAt(t));
        score.forecast += std::abs(actual - forecast.p50);
        score.covered += actual <= forecast.p90 ? 1.0 / (steps - first) : 0;
    }
    return score;
}

double silent(int) { return SeriesForecaster::kSilent; }

}  // namespace

class SeriesForecasterTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void initTestCase()
    {
        SplitMix64 source(5);
        for (int i = 0; i < 6000; ++i) {
            // Mostly near 100, and now and then a peak.
            const double peak = source.below(20) == 0 ? 300 : 0;
            noise_.push_back(100 + 40 * random(source) + peak);
            walk_.push_back((walk_.empty() ? 1000 : walk_.back()) + random(source) - 0.5);
        }
    }

    void severalHorizons_areForecastAsEachAlone()
    {
        SeriesForecaster all(std::vector<std::size_t>{1, 5, 30}, ForecastTarget::kMean);
        SeriesForecaster five(5, ForecastTarget::kMean);
        SeriesForecaster thirty(30, ForecastTarget::kMean);
        for (int t = 0; t < 500; ++t) {
            const double value = noise_[static_cast<std::size_t>(t)];
            for (SeriesForecaster* one : {&all, &five, &thirty})
                one->push(value);
            all.heard(0, value, 1);
            five.heard(0, value);
            QCOMPARE(all.forecast(value, 1).p90, five.forecast(value).p90);
            QCOMPARE(all.forecast(value, 1).p50, five.forecast(value).p50);
            QCOMPARE(all.forecast(SeriesForecaster::kSilent, 2).p50, thirty.forecast().p50);
        }
    }

    void series_withPeaks_isForecastFarBetterThanByItsLastValue()
    {
        const Score score = scoreOf(
            5, 5000, [this](int t) { return noiseAt(t); }, silent);
        QVERIFY(score.forecast < 0.65 * score.last);
        QVERIFY(score.covered > 0.88 && score.covered < 0.92);
    }

    void series_thatNothingForetells_isNoWorseThanItsLastValue()
    {
        const Score score = scoreOf(
            1, 5000, [this](int t) { return walk_[static_cast<std::size_t>(t)]; }, silent);
        QVERIFY(score.forecast < 1.02 * score.last);
    }

    void model_thatKnows_isBelieved_andOneThatTurnsWrong_isNotForLong()
    {
        const auto value = [this](int t) { return noiseAt(t); };
        const Score good = scoreOf(5, 5000, value, [&](int t) { return value(t + 5) + 1; });
        QVERIFY(good.forecast < 0.05 * good.last);
        const Score without = scoreOf(5, 5000, value, silent);
        for (const double wrong : {0.0, 10'000.0, -1e9}) {
            const Score score =
                scoreOf(5, 5000, value, [&](int t) { return t < 2000 ? value(t + 5) : wrong; });
            // It is heard until its first errors can be seen.
            QVERIFY(score.forecast < 1.03 * without.forecast + 7 * std::abs(wrong));
        }
    }

    void forecast_withoutAnyValue_isZero_andOfAConstantItIsThat()
    {
        SeriesForecaster forecaster(10, ForecastTarget::kMean);
        QCOMPARE(forecaster.forecast().p90, 0.0);
        for (int i = 0; i < 100; ++i)
            forecaster.push(7);
        QCOMPARE(forecaster.forecast().p50, 7.0);
        QCOMPARE(forecaster.forecast(1e9).p10, 7.0);
    }

private:
    double noiseAt(int t) const { return noise_[static_cast<std::size_t>(t)]; }

    std::vector<double> noise_;
    std::vector<double> walk_;
};

QTEST_GUILESS_MAIN(SeriesForecasterTest)
#include "tst_series_forecaster.moc"
