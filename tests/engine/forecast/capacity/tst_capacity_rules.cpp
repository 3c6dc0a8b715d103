#include "engine/forecast/capacity/forecast_check.h"
#include "engine/forecast/capacity/lateness_feedback.h"
#include "engine/forecast/capacity/load_trace.h"
#include "engine/forecast/capacity/reactive_policy.h"
#include "tests/engine/forecast/capacity/sample_loads.h"

#include <QTest>

#include <cmath>

using namespace foreshard;

namespace {

double reactiveCapacityAfter(const std::vector<double>& loads,
                             const CapacityTerms& terms = kSampleTerms)
{
    const LoadSeries history = seriesOf(loads);
    ReactivePolicy policy;
    for (int call = 0; call < 60; ++call)
        policy.update(history, 0, terms);
    return policy.capacity();
}

}  // namespace

class CapacityRulesTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void orderedNode_isPaidAtOnce_andWorksAfterTheLead()
    {
        FluidCluster cluster(1, 2, 0.5);
        cluster.resize(4);
        cluster.serve(2);
        QCOMPARE(cluster.queue(), 1.0);
        QCOMPARE(cluster.totals().lateWork, 1.0);
        cluster.serve(2);
        QCOMPARE(cluster.queue(), 0.0);
        QCOMPARE(cluster.totals().nodeSteps, 3.0 + 4 + 4);
    }

    void node_staysForTenMinutesAfterItsStart()
    {
        ModelCluster cluster(kSampleTerms, 1, 2);
        cluster.serve(1);
        cluster.follow(6);
        int minutesLive = 0;
        for (int minute = 0; minute < 60; ++minute) {
            cluster.serve(1);
            minutesLive += cluster.queue().liveNodes() == 6 ? 1 : 0;
            cluster.follow(1.5);
        }
        QCOMPARE(minutesLive, 10);
        QCOMPARE(cluster.queue().nodes(), 2);
    }

    void target_releasesOnlyAfterAMinuteOfClearlyLowerNeed()
    {
        NodeTarget target(10, 0);
        std::int64_t nowMs = 0;
        const auto follow = [&](int seconds, double needed) {
            for (; seconds > 0; --seconds)
                target.follow(needed, nowMs += 1000, kSampleTerms);
            return target.nodes();
        };
        QCOMPARE(follow(600, 8.5), 10U);
        QCOMPARE(follow(30, 6), 10U);
        QCOMPARE(follow(30, 1), 7U);
        QCOMPARE(follow(1, 1e30), 1000U);
    }

    void neededNodes_coverMeasuredLoadAndKnownWork_whateverTheForecast()
    {
        for (const double forecast : {0.0, -5.0, std::nan("")})
            QCOMPARE(wholeNodes(nodesNeeded(forecast, 6.2, 2), kSampleTerms), 9);
        QCOMPARE(wholeNodes(0, kSampleTerms), 1);
    }

    void reactivePolicy_keepsHeadroomOnlyWhereTheLoadNeedsIt()
    {
        QCOMPARE(reactiveCapacityAfter({}), 0.0);
        QVERIFY(reactiveCapacityAfter(hourlyLoad(2, 1, 10)) < 14);
        QVERIFY(reactiveCapacityAfter(hourlyLoad(2, 1, 25)) > 25);
    }

    void reactivePolicy_keepsNoHeadroomForAnOldBurst()
    {
        std::vector<double> loads = hourlyLoad(14, 1, 10);
        const double usual = reactiveCapacityAfter(loads);
        std::fill_n(loads.begin() + 4 * kMinutesPerDay, 20, 400);
        QVERIFY(reactiveCapacityAfter(loads) < 1.2 * usual);
    }

    void tuning_meetsTheTarget_acrossGaps()
    {
        std::vector<double> loads = hourlyLoad(4, 5);
        std::fill_n(loads.begin() + 300, 100, std::nan(""));
        RuleBlend rules(kSampleTerms, 5, 0);
        ModelCluster cluster(kSampleTerms, 5, 12);
        for (const double load : loads) {
            rules.add({load});
            if (!rules.isTuned()) cluster.resetTotals();
            if (std::isnan(load)) continue;
            cluster.serve(load);
            cluster.follow(rules.capacity({}));
        }
        const FluidTotals& totals = cluster.queue().totals();
        QVERIFY(totals.lateShare() <= 0.01);
        QVERIFY(totals.nodeSteps < 2.3 * totals.work);
    }

    void feedback_addsCapacityWhileRecordsAreLate_andOneHourCountsLittle()
    {
        LatenessFeedback feedback;
        const auto run = [&feedback](int hours, double late) {
            for (; hours > 0; --hours)
                feedback.addHour({1000, late, late}, kSampleTerms);
            return feedback.correction(true);
        };
        QVERIFY(run(100, 0) < 1);
        QVERIFY(run(1, 1000) < 1.05);
        QVERIFY(run(12, 200) > 1.2);
        QVERIFY(run(1000, 1000) < 1.36);
        QCOMPARE(LatenessFeedback(feedback.debt()).correction(true), feedback.correction(false));
        QVERIFY(run(30 * 24, 0) < 1);
        QCOMPARE(LatenessFeedback(std::nan("")).correction(true), 1.0);
    }

    void feedback_hasTheReactiveRulesCorrectionReady_whenTheGateCloses()
    {
        LatenessFeedback feedback;
        for (int hour = 0; hour < 100; ++hour)
            feedback.addHour({1000, 0, 200}, kSampleTerms);
        QVERIFY(feedback.correction(true) < 1);
        QVERIFY(feedback.correction(false) > 1.3);
        // Slow nodes affect both plans, although the model does not show them.
        for (int hour = 0; hour < 1000; ++hour)
            feedback.addHour({1000, 200, 0}, kSampleTerms);
        QCOMPARE(feedback.correction(false), feedback.correction(true));
    }

    void check_distrustsAForecastThatStaysFarOff_inEitherDirection()
    {
        for (const double wrong : {0.1, 30.0}) {
            ForecastCheck check;
            std::int64_t nowMs = 0;
            const auto observe = [&](int seconds, double forecast) {
                for (; seconds > 0; --seconds)
                    check.observe(nowMs += 1000, {forecast, forecast}, {3, 3});
                return check.isTrusted();
            };
            QVERIFY(observe(25, wrong) && observe(1, 4) && observe(25, wrong));
            QVERIFY(!observe(10, wrong));
            QVERIFY(!observe(50, 4));
            QVERIFY(observe(20, 4));
        }
    }

    void trace_ofSamples_keepsItsStepAndGaps()
    {
        const auto trace = parseLoadTrace(
            "t",
            "at;load\r\n1970-01-02 00:00;1,5\r\n1970-01-02 00:05;2\r\n1970-01-02 00:10;3\r\n"
            "1970-01-02 00:15;4\r\n1970-01-02 00:25;5\r\n",
            {});
        QCOMPARE(trace->first, kMinutesPerDay);
        QCOMPARE(trace->stepMinutes, 5);
        QCOMPARE(trace->values.size(), 6U);
        QCOMPARE(trace->values[0], 1.5);
        QVERIFY(std::isnan(trace->values[4]));
    }

    void trace_ofEvents_isSummedOrCounted()
    {
        const char* csv =
            "at,n\n2020-01-01 00:02:30,4\n2020-01-01 00:00:01,2\n2020-01-01 00:00:02,3\n";
        QCOMPARE(parseLoadTrace("t", csv, {})->values, (std::vector<double>{5, 0, 4}));
        QCOMPARE(parseLoadTrace("t", csv, {"at"})->values, (std::vector<double>{2, 0, 1}));
    }

    void trace_withoutTimes_needsAStep()
    {
        QVERIFY(!parseLoadTrace("t", "n\n1\n3\n5\n7\n", {}).ok());
        QCOMPARE(parseLoadTrace("t", "n\n1\n3\n5\n7\n", {"", 0.5})->values,
                 (std::vector<double>{2, 6}));
    }

    void trace_withTheLoadFirst_isRead()
    {
        const auto trace =
            parseLoadTrace("t", "n,at\n4,2020-01-01 00:00\n7,2020-01-01 00:05\n", {});
        QCOMPARE(trace->values, (std::vector<double>{4, 7}));
    }

    void trace_withAWrongYearOrNoValues_isRefused()
    {
        const std::string start = "at,n\n2020-01-01 00:00,\n2020-01-01 00:05,nan\n";
        QVERIFY(parseLoadTrace("t", start, {}).error().message.find("empty") != std::string::npos);
        QVERIFY(parseLoadTrace("t", start + "2021-01-01 00:10,1\n", {})
                    .error()
                    .message.find("2021-01-01")
                != std::string::npos);
    }

    void trace_withABadRow_namesTheLine()
    {
        for (const std::string row : {"-1", "many", "1,2", "1e999"})
            QVERIFY(parseLoadTrace("t", "n\n1\n" + row, {"", 1}).error().message.find("line 3")
                    != std::string::npos);
    }
};

QTEST_GUILESS_MAIN(CapacityRulesTest)
#include "tst_capacity_rules.moc"
