#include "engine/common/base/latency_histogram.h"
#include "engine/common/wire/codec.h"
#include "engine/control/scaling/capacity_core.h"
#include "engine/control/scaling/late_counter.h"

#include <QObject>
#include <QTest>

#include <cmath>

using namespace foreshard;

namespace {

constexpr Minute kStartMinute = 29'000'000;
constexpr int kLeadSeconds = 300;
constexpr AutoscaleSettings kAutoSettings{AutoscaleMode::kAuto, 1, 40};

// A core with a pool that delivers each node after the lead. One step is a second.
struct ScalingRig {
    explicit ScalingRig(AutoscaleSettings settings = kAutoSettings, CapacityState stored = {})
        : core({settings, kLeadSeconds * 1000LL}, std::move(stored))
    {
    }

    void run(int seconds, double load)
    {
        for (inputs.load = load; seconds > 0; --seconds) {
            inputs.steadyMs += 1000;
            inputs.nowMs += 1000;
            minuteLoad += load / 60;
            if (inputs.steadyMs % kCapacityMinuteMs == 0)
                series.minutes.push_back(
                    {loadOfNodes(std::exchange(minuteLoad, 0)), 0, 0, 1'000'000});
            advice.at = series.end();
            core.tick(inputs, series, advice, effects);
            provision(core.state().requested);
        }
    }
    void provision(std::uint32_t requested)
    {
        if (requested == 0) return;
        inputs.live = std::min(inputs.live, requested);
        arrivals.resize(requested - inputs.live, inputs.steadyMs + kLeadSeconds * 1000LL);
        inputs.live += static_cast<std::uint32_t>(std::erase(arrivals, inputs.steadyMs));
        inputs.starting = static_cast<std::uint32_t>(arrivals.size());
    }
    void forecast(double capacity, CapacityGate gate = CapacityGate::kOpen)
    {
        advice.gate = gate;
        advice.peak = advice.capacity = loadOfNodes(capacity);
    }
    // The forecast orders eight nodes seven minutes before the load.
    void preparePeak()
    {
        forecast(1.7);
        run(1800, 1.5);
        forecast(8);
        run(420, 1.5);
    }
    void endPeak()
    {
        forecast(1.7);
        run(1800, 1.5);
    }
    bool take(const auto& command) { return core.take(command, false, effects).ok(); }
    std::uint32_t wanted() const { return core.snapshot().wanted; }
    int count(EventCode code) const
    {
        return static_cast<int>(std::ranges::count_if(effects.list(), [code](const Effect& effect) {
            return std::get<Say>(effect).code == code;
        }));
    }
    CapacityAction order(CapacityCause cause) const
    {
        for (const CapacityAction& action : core.state().actions)
            if (action.kind == CapacityActionKind::kOrder && action.cause == cause) return action;
        return {};
    }

    CapacityCore core;
    CapacityInputs inputs{.nowMs = kStartMinute * kCapacityMinuteMs, .live = 3};
    LoadSeries series{kStartMinute, {}};
    CapacityAdvice advice;
    Effects effects;
    std::vector<std::int64_t> arrivals;
    double minuteLoad = 0;
};

}  // namespace

class CapacityCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void tick_overload_ordersWithinSeconds()
    {
        ScalingRig rig;
        rig.run(610, 1.5);
        rig.run(7, 9);
        QVERIFY(rig.core.state().requested >= 9);
        rig.run(7, 500);
        QCOMPARE(rig.wanted(), 40U);
        rig.run(4 * 3600, 0.1);
        QCOMPARE(rig.inputs.live, 1U);
    }

    void incident_forecastPeak_isComparedBothWaysWhileItLasts()
    {
        ScalingRig rig;
        rig.preparePeak();
        rig.inputs.leadMs = 290'000;  // measuring the lead must not reset the comparison
        rig.inputs.records = 10;
        rig.run(600, 6);
        rig.forecast(10);
        rig.run(5400, 6.5);
        rig.core.recovered(400, 1000);
        rig.core.recovered(300, 1000);
        QCOMPARE(rig.core.snapshot().incidents.size(), std::size_t{1});
        const CapacityIncident peak = rig.core.snapshot().incidents.back();
        QCOMPARE(peak.endedMs, 0);
        QCOMPARE(peak.fromNodes, 2U);
        QCOMPARE(peak.toNodes, 10U);
        QVERIFY(peak.forecastMs > 0 && peak.forecastMs <= peak.actedMs);
        QVERIFY(peak.actedMs < peak.readyMs && peak.readyMs < peak.loadCameMs);
        QCOMPARE(peak.records, 60'000U);
        QCOMPARE(peak.chosen.lateWork, 0.0);
        QVERIFY(peak.reactive.lateWork > 30 && peak.reactive.longestWaitMs > 60'000);
        QCOMPARE(peak.recoveredShards, 2U);
        QCOMPARE(peak.recoveryMs, 400);
        QVERIFY(peak.samples.size() <= IncidentLog::kSamplesMax);
        QCOMPARE(std::ranges::max(peak.samples, {}, &CapacitySample::load).load, peak.peakLoad);
        rig.endPeak();
        QVERIFY(rig.core.snapshot().incidents.back().endedMs > peak.peakMs);
    }

    void incident_falseAlarm_showsItsCost()
    {
        ScalingRig rig;
        rig.preparePeak();
        rig.endPeak();
        const CapacityIncident alarm = rig.core.snapshot().incidents.at(0);
        QVERIFY(alarm.endedMs != 0);
        QCOMPARE(alarm.loadCameMs, 0);
        QVERIFY(alarm.chosen.nodeHours > alarm.reactive.nodeHours);
    }

    void incident_withoutAForecast_isEqualBothWays()
    {
        ScalingRig rig;
        rig.run(900, 1.5);
        QVERIFY(rig.core.snapshot().incidents.empty());
        rig.run(900, 7);
        const CapacityIncident peak = rig.core.snapshot().incidents.at(0);
        QCOMPARE(peak.forecastMs, 0);
        QVERIFY(peak.chosen.lateWork > 0 && peak.chosen == peak.reactive);
    }

    void incidents_areBoundedAndEndWithALongStop()
    {
        ScalingRig rig;
        for (std::size_t i = 0; i < IncidentLog::kIncidentsKept + 2; ++i)
            rig.preparePeak();
        ScalingRig next(kAutoSettings, *decodeCapacityState(encodeCapacityState(rig.core.state())));
        QVERIFY(next.core.snapshot().incidents == rig.core.snapshot().incidents);
        next.inputs.nowMs = rig.inputs.nowMs + 600 * kCapacityMinuteMs;
        next.run(10, 1);
        QCOMPARE(next.core.state().incidents.size(), IncidentLog::kIncidentsKept);
        const std::int64_t endedMs = next.core.state().incidents.back().endedMs;
        QVERIFY(endedMs != 0 && endedMs <= rig.inputs.nowMs);
    }

    void plan_forecastPeak_ordersOneLeadEarlier()
    {
        ScalingRig rig;
        rig.forecast(1.7);
        for (const auto& [minute, nodes] :
             {std::pair{0, 1.7}, {29, 1.7}, {30, 6}, {60, 6}, {61, 1.7}})
            rig.advice.curve.push_back({.minute = kStartMinute + minute,
                                        .p90 = loadOfNodes(nodes),
                                        .capacity = loadOfNodes(nodes)});
        rig.run(600, 1.5);
        const std::vector<PlannedAction> plan = rig.core.snapshot().planned;
        QCOMPARE(plan.size(), std::size_t{2});
        QCOMPARE(plan[0].atMs, (kStartMinute + 25) * kCapacityMinuteMs);
        QCOMPARE(plan[0].readyMs, (kStartMinute + 30) * kCapacityMinuteMs);
        QCOMPARE(plan[0].toNodes, 6U);
        QCOMPARE(plan[1].toNodes, 2U);
        rig.forecast(1.7, CapacityGate::kNoSaving);
        rig.run(600, 1.5);
        QVERIFY(rig.core.snapshot().planned.empty());
    }

    void plan_declaredLoad_matchesTheLaterOrder()
    {
        ScalingRig rig;
        rig.run(600, 1.5);
        QVERIFY(rig.take(ExpectCommand{.factor = 4, .inMs = 1'200'000, .forMs = 600'000}));
        rig.run(5, 1.5);
        const PlannedAction planned = rig.core.snapshot().planned.at(0);
        rig.run(1000, 1.5);
        const CapacityAction taken = rig.order(CapacityCause::kExpectation);
        QCOMPARE(planned.toNodes, taken.toNodes);
        QVERIFY(std::abs(planned.atMs - taken.takenMs) <= kCapacityMinuteMs);
    }

    void trail_afterARestart_takesNodeCountsFromTheActions()
    {
        ScalingRig rig;
        rig.preparePeak();
        for (const CapacityTrail& trail : {rig.core.trail(), CapacityTrail{}}) {
            const auto past = trail.lastDay(rig.series, rig.core.state().actions);
            QCOMPARE(past.at(20).nodes, 2U);
            QCOMPARE(past.back().nodes, 8U);
        }
        rig.series.minutes.resize(3 * kMinutesPerDay);
        QCOMPARE(rig.core.trail().lastDay(rig.series, {}).size(), std::size_t{288});
    }

    void tick_noNodeAtAll_ordersTheMinimum()
    {
        ScalingRig rig;
        rig.inputs.live = 0;
        rig.run(10, 0);
        QCOMPARE(rig.order(CapacityCause::kLimits).toNodes, 1U);
    }

    void tick_noisyLoad_doesNotFlap()
    {
        ScalingRig rig;
        rig.forecast(3);
        for (int i = 0; i < 100; ++i) {
            rig.run(10, 2.5);
            rig.run(10, 3.2);
        }
        QCOMPARE(rig.count(EventCode::kNodesOrdered), 1);
        QVERIFY(rig.count(EventCode::kNodesReduced) <= 1);
    }

    void tick_backlog_addsNodesOnlyIfItLasts()
    {
        ScalingRig rig;
        rig.run(600, 1.5);
        const std::uint32_t before = rig.wanted();
        rig.inputs.knownWork = 6000;
        rig.run(2, 1.5);
        QCOMPARE(rig.wanted(), before);
        rig.run(6, 1.5);
        QVERIFY(rig.order(CapacityCause::kBacklog).toNodes > before);
    }

    void tick_closedGate_ignoresTheForecastAndSavesNothing()
    {
        ScalingRig rig;
        rig.forecast(30, CapacityGate::kNoSaving);
        for (const double load : {1.0, 6.0, 2.0}) {
            rig.run(900, load);
            QCOMPARE(rig.wanted(), rig.core.snapshot().reactiveWanted);
        }
        QCOMPARE(rig.core.state().totals.nodeHoursSaved, 0.0);
        QCOMPARE(rig.core.state().totals.lateRecordsSaved, 0.0);
    }

    void tick_openGate_ordersAheadAndRecordsTheOutcome()
    {
        ScalingRig rig;
        rig.forecast(1.7);
        rig.advice.curve = {{kStartMinute + 35, kOneNode, 7 * kOneNode, 8 * kOneNode}};
        rig.run(1800, 1.5);
        rig.forecast(8);
        rig.run(420, 1.5);
        QCOMPARE(rig.inputs.live, 8U);
        const std::int64_t rise = rig.inputs.nowMs;
        rig.run(900, 7);
        const CapacityAction action = rig.order(CapacityCause::kForecast);
        QVERIFY(action.evaluated);
        QCOMPARE(action.forecastMs, kStartMinute * kCapacityMinuteMs);
        QVERIFY(action.takenMs < action.readyMs && action.readyMs < rise);
        QVERIFY(action.loadCameMs > rise && action.reactiveMs > rise);
        QVERIFY(action.reactiveNodes < action.toNodes);
        QVERIFY(rig.core.state().totals.lateRecordsSaved > 0);
        QCOMPARE(rig.count(EventCode::kCapacityGateChanged), 1);
    }

    void savings_neitherCreditNorChargeADeclaredEvent()
    {
        for (const double load : {2.0, 18.0}) {
            ScalingRig rig;
            rig.run(600, 2);
            QVERIFY(rig.take(ExpectCommand{.factor = 10, .inMs = 600'000, .forMs = 600'000}));
            rig.run(600, 2);
            QVERIFY(rig.inputs.live >= 20);
            rig.run(600, load);
            QCOMPARE(rig.core.state().totals.nodeHoursSaved, 0.0);
            QCOMPARE(rig.core.state().totals.lateRecordsSaved, 0.0);
        }
    }

    void tick_forecastFarFromTheLoad_isIgnoredWithinAMinute()
    {
        ScalingRig rig;
        rig.run(600, 1.5);
        rig.forecast(20);
        for (Minute minute = kStartMinute; minute < kStartMinute + 60; ++minute)
            rig.advice.curve.push_back({minute, 14 * kOneNode, 15 * kOneNode, 16 * kOneNode});
        rig.run(45, 1.5);
        QCOMPARE(rig.core.advice().gate, CapacityGate::kRecentLoss);
        QCOMPARE(rig.count(EventCode::kForecastIgnored), 1);
        rig.run(1000, 1.5);
        QCOMPARE(rig.wanted(), rig.core.snapshot().reactiveWanted);
        rig.run(120, 14);
        QCOMPARE(rig.core.advice().gate, CapacityGate::kOpen);
        QCOMPARE(rig.count(EventCode::kForecastRestored), 1);
    }

    void tick_measuredLateness_addsCapacityThatSurvivesARestart()
    {
        ScalingRig rig;
        rig.series.first -= 2 * kMinutesPerDay;
        rig.series.minutes.assign(2 * kMinutesPerDay, {loadOfNodes(10)});
        rig.inputs.records = 100;
        rig.run(3600, 10);
        const std::uint32_t before = rig.wanted();
        rig.inputs.lateRecords = 100;
        rig.run(5 * 3600, 10);
        QVERIFY(rig.wanted() >= before + 2);
        const ScalingRig next(kAutoSettings,
                              *decodeCapacityState(encodeCapacityState(rig.core.state())));
        QVERIFY(next.core.snapshot().correction > 0.2);
    }

    void tick_wrongForecast_showsTheLossAndCoversTheMeasuredLoad()
    {
        ScalingRig rig;
        rig.forecast(20);
        rig.run(3600, 1.5);
        QVERIFY(rig.core.state().totals.nodeHoursSaved < -10);
        const CapacityAction action = rig.order(CapacityCause::kForecast);
        QVERIFY(action.evaluated && action.loadCameMs == 0);
        rig.forecast(0.1);
        rig.run(3600, 5.5);
        QVERIFY(rig.wanted() >= 6 && rig.wanted() < 20);
    }

    void expect_declaredLoad_isReadyInTimeAndDoesNotCompound()
    {
        ScalingRig rig;
        rig.run(600, 2);
        QVERIFY(rig.take(ExpectCommand{.factor = 3, .inMs = 1'200'000, .forMs = 1'800'000}));
        QVERIFY(rig.take(ExpectCommand{.factor = 3, .inMs = 2'400'000, .forMs = 1'200'000}));
        rig.run(780, 2);
        QVERIFY(rig.wanted() < 6);
        rig.run(420, 2);
        QVERIFY(rig.inputs.live >= 6);
        rig.run(2300, 6);
        QVERIFY(rig.wanted() < 12);
        rig.run(4 * 3600, 2);
        QVERIFY(rig.core.state().expectations.empty());
        QVERIFY(rig.wanted() < 6);
    }

    void expect_cancelled_withdrawsTheOrder()
    {
        ScalingRig rig;
        rig.run(600, 2);
        const std::uint32_t before = rig.wanted();
        QVERIFY(rig.take(ExpectCommand{.factor = 10, .forMs = 600'000}));
        rig.run(1, 2);
        QVERIFY(rig.wanted() >= 20);
        QVERIFY(rig.take(ExpectCommand{.cancel = 1}));
        rig.run(1, 2);
        QCOMPARE(rig.core.state().requested, before);
    }

    void take_invalidOrDryRun_changesNothing()
    {
        ScalingRig rig(AutoscaleSettings{});
        rig.run(10, 20);
        const CapacityState before = rig.core.state();
        QVERIFY(!rig.take(AutoscaleCommand{true, AutoscaleMode::kAuto}));
        QVERIFY(!rig.take(AutoscaleCommand{.minNodes = 5, .maxNodes = 2}));
        QVERIFY(!rig.take(AutoscaleCommand{.lateShare = std::nan("")}));
        QVERIFY(!rig.take(AutoscaleCommand{.accept = true}));
        QVERIFY(!rig.take(ExpectCommand{.cancel = 7}));
        QVERIFY(!rig.take(ExpectCommand{.factor = std::nan(""), .forMs = 60'000}));
        QVERIFY(!rig.take(ExpectCommand{.factor = 2, .atMs = 1, .forMs = 60'000}));
        QVERIFY(!rig.take(ExpectCommand{.factor = 2, .atMs = INT64_MAX, .forMs = 60'000}));
        QVERIFY(rig.core.take(ExpectCommand{.factor = 2, .forMs = 60'000}, true, rig.effects).ok());
        QVERIFY(rig.core.take(AutoscaleCommand{.lateAfterMs = 5}, true, rig.effects).ok());
        QVERIFY(rig.core.state() == before && before.requested == 0);
        QVERIFY(rig.effects.empty() && !rig.core.takeChanged());
    }

    void propose_untilAccepted_requestsNothing()
    {
        ScalingRig rig({AutoscaleMode::kPropose, 1, 6});
        rig.run(600, 9);
        QCOMPARE(rig.wanted(), 6U);
        QCOMPARE(rig.inputs.ordered(), 3U);
        QCOMPARE(rig.count(EventCode::kCapacityProposed), 1);
        QVERIFY(rig.take(AutoscaleCommand{.accept = true}));
        rig.run(400, 9);
        QCOMPARE(rig.inputs.live, 6U);
        QCOMPARE(rig.core.state().requested, 0U);
    }

    void restart_keepsTheStateUnlessTheFlagsChanged()
    {
        ScalingRig first;
        first.inputs.leadMs = 123'000;
        first.run(60, 9);
        QVERIFY(first.take(AutoscaleCommand{.minNodes = 2, .maxNodes = 30}));
        QVERIFY(first.take(ExpectCommand{.factor = 2, .inMs = 7'200'000, .forMs = 60'000}));
        const auto stored = decodeCapacityState(encodeCapacityState(first.core.state()));
        ScalingRig second(kAutoSettings, stored.value());
        QVERIFY(second.core.state() == first.core.state());
        second.run(30, 0);
        QCOMPARE(second.wanted(), first.core.state().requested);
        QCOMPARE(second.core.terms().leadMs, 123'000);
        const ScalingRig third({AutoscaleMode::kAuto, 1, 5}, stored.value());
        QCOMPARE(third.core.terms().maxNodes, 5U);
        QCOMPARE(third.core.state().expectations.size(), std::size_t{1});
    }

    void lateCounter_repeatedReportsAndRestarts_countEachRecordOnce()
    {
        LatencyHistogram histogram;
        histogram.record(1000, 90);
        histogram.record(20'000'000, 10);
        NodeReport report;
        report.latencyBuckets = histogram.counts();
        for (const bool resumes : {false, true}) {
            LateCounter counter(resumes);
            for (const std::uint32_t incarnation : {1U, 1U, 2U}) {
                report.incarnation = incarnation;
                counter.heard(report, 1e7);
            }
            const LateCounter::Counts counts = counter.take();
            QCOMPARE(counts.records, resumes ? 100U : 200U);
            QCOMPARE(counts.late, resumes ? 10U : 20U);
        }
    }
};

QTEST_GUILESS_MAIN(CapacityCoreTest)
#include "tst_capacity_core.moc"
