#include "engine/forecast/capacity/study/capacity_study.h"
#include "tests/engine/forecast/capacity/sample_loads.h"

#include <QTest>

#include <cmath>
#include <numbers>

using namespace foreshard;

namespace {

class FailingNetwork final : public LoadNetwork {
public:
    std::string title() const override { return "failing"; }
    Status learn(const LoadExamples&) override { return {}; }
    Result<std::vector<float>> predict(const std::vector<float>&) override
    {
        return Error{Errc::kUnavailable, "broken"};
    }
};

ForecastRun runOn(const std::vector<double>& loads, StudyFault fault = {},
                  LoadNetwork* network = nullptr)
{
    ForecastRun run{loads, 5, loads.size() * 6 / 10};
    runForecaster(run, 1, fault, network, {});
    return run;
}

GateVerdict verdictAfter(const ForecastRun& run)
{
    OutcomeGate gate(kSampleTerms, run.stepMinutes, kCapacityModels);
    for (std::size_t step = 0; step < run.loads.size(); ++step)
        gate.add(run.record().at(step));
    return gate.verdict();
}

double relativeCost(const CapacityStudy& study)
{
    const auto hours = [&](const char* name) {
        return std::ranges::find(study.policies, std::string(name), &PolicyScore::name)->nodeHours;
    };
    return hours("forecast") / hours("reactive");
}

}  // namespace

class CapacityForecastTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void forecasts_useNoLaterLoad()
    {
        std::vector<double> loads = hourlyLoad(4, 5);
        const std::vector<double> before = runOn(loads).peaks[kLinearModel];
        std::fill(loads.begin() + 600, loads.end(), 99);
        const std::vector<double> after = runOn(loads).peaks[kLinearModel];
        QVERIFY(std::equal(before.begin() + 100, before.begin() + 600, after.begin() + 100));
        QVERIFY(before[600] != after[600]);
    }

    void rows_useNoLaterLoad_atAnyHorizon()
    {
        LoadFeatures features(5);
        for (const double load : hourlyLoad(15, 5))
            features.add({load});
        LoadFeatures later = features;
        for (int step = 0; step < 300; ++step)
            later.add({500});
        for (std::size_t horizon = 1; horizon <= 288; ++horizon) {
            std::vector<float> row;
            std::vector<float> laterRow;
            features.appendRow(features.size() - 1, horizon, row);
            later.appendRow(features.size() - 1, horizon, laterRow);
            QCOMPARE(row, laterRow);
            QCOMPARE(row.size(), kLoadFeatureCount);
        }
        QCOMPARE(LoadFeatures::columns().size(), kLoadFeatureCount);
    }

    void recordMix_thatAnnouncesABurst_raisesTheForecast()
    {
        SplitMix64 random(3);
        std::vector<LoadStep> steps(1);
        for (int step = 0; step < 1000; ++step)
            steps.push_back({steps.back().bytesPerRecord > 100 ? 20.0 : 10.0, 0,
                             random.chance(100) ? 200.0F : 100.0F});
        steps.insert(steps.end(), {{10, 0, 100}, {10, 0, 200}});
        LeadForecaster forecaster(5, 1, nullptr);
        forecaster.extend(steps);
        const auto peaks = forecaster.record().peaks[kLinearModel].last(2);
        QVERIFY(peaks[0] < 13);
        QVERIFY(peaks[1] > 17);
    }

    void seasonalLoad_opensTheGate_evenIfTheNetworkFails()
    {
        FailingNetwork network;
        const ForecastRun run = runOn(hourlyLoad(8, 5), {}, &network);
        const CapacityStudy study = studyCapacity(run, kSampleTerms);
        QCOMPARE(run.networkProblem, "broken");
        QCOMPARE(study.openShare, 1.0);
        QVERIFY(relativeCost(study) < 0.7);
        QVERIFY(study.policies.back().nodeHours < study.models.front().nodeHours);
    }

    void gate_choosesTheBetterModel()
    {
        ForecastRun run = runOn(hourlyLoad(4, 5));
        run.peaks[kNetworkModel].assign(run.loads.size(), 10);
        QCOMPARE(verdictAfter(run).model, kLinearModel);
        std::swap(run.peaks[kLinearModel], run.peaks[kNetworkModel]);
        QCOMPARE(verdictAfter(run).model, kNetworkModel);
    }

    void gate_closesWithinMinutesOfATenfoldForecast()
    {
        ForecastRun run = runOn(hourlyLoad(4, 5));
        QCOMPARE(verdictAfter(run).gate, CapacityGate::kOpen);
        for (double& peak : std::span(run.peaks[kLinearModel]).last(4))
            peak *= 10;
        QCOMPARE(verdictAfter(run).gate, CapacityGate::kRecentLoss);
    }

    void randomBursts_costNoMoreWithAForecast()
    {
        SplitMix64 random(5);
        std::vector<double> loads = hourlyLoad(8, 5, 10);
        for (double& load : loads)
            load *= random.chance(30) ? 2.5 : 1;
        const CapacityStudy study = studyCapacity(runOn(loads), kSampleTerms);
        QVERIFY(study.unattended[0].score < 1.03 * study.unattended[1].score);
    }

    void coarseImportedHistory_keepsTheGateOpenOnNoisyLoad()
    {
        SplitMix64 random(9);
        const auto loadAt = [](Minute minute) {
            const double wave = std::sin(static_cast<double>(minute) * 2 * std::numbers::pi / 1440);
            return 8 + 30 * std::clamp(3 * wave, 0.0, 1.0);
        };
        ForecastRun run{{}, 1, 7 * kMinutesPerDay};
        for (Minute minute = 0; minute < 8 * kMinutesPerDay; ++minute)
            run.loads.push_back(minute < 7 * kMinutesPerDay
                                    ? loadAt(minute / 30 * 30 + 15)
                                    : loadAt(minute) * (0.9 + 0.2 * random.unit()));
        const CapacityTerms terms{.maxNodes = 1000, .leadMs = 30 * kCapacityMinuteMs};
        runForecaster(run, 30, {}, nullptr, {});
        const CapacityStudy study = studyCapacity(run, terms);
        QCOMPARE(study.openShare, 1.0);
        QVERIFY(study.unattended[0].score < 0.97 * study.unattended[1].score);
    }

    void fault_costsAtMostThreePercent_afterADay()
    {
        for (std::size_t fault = 1; fault < kNames<StudyFault>.size(); ++fault) {
            const ForecastRun run = runOn(hourlyLoad(10, 5), static_cast<StudyFault>(fault));
            const CapacityStudy study = studyCapacity(run, kSampleTerms);
            const UnattendedScore& forecast = study.unattended[0];
            QVERIFY2(forecast.score <= 1.03 * study.unattended[1].score, kNames<StudyFault>[fault]);
            QVERIFY2(forecast.lateShare <= 0.025, kNames<StudyFault>[fault]);
            // The gate opens again during a holiday. With hindsight, one factor for all days then
            // has to cover the hours in which the usual load returns.
            if (static_cast<StudyFault>(fault) != StudyFault::kHoliday)
                QVERIFY2(relativeCost(study) <= 1.03, kNames<StudyFault>[fault]);
            if (static_cast<StudyFault>(fault) <= StudyFault::kTenfold)
                QCOMPARE(study.openShare, 0.0);
        }
    }
};

QTEST_GUILESS_MAIN(CapacityForecastTest)
#include "tst_capacity_forecast.moc"
