#include "engine/forecast/capacity/load_trace.h"
#include "engine/forecast/capacity/reactive_policy.h"
#include "tests/engine/forecast/capacity/sample_loads.h"

#include <QTest>

#include <cmath>

using namespace foreshard;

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

    void shrinking_cancelsOrdersBeforeItReleasesNodes()
    {
        FluidCluster cluster(3, 2, 1);
        cluster.resize(5);
        cluster.serve(0);
        cluster.resize(4);
        QCOMPARE(cluster.liveNodes(), 3);
        cluster.serve(0);
        QCOMPARE(cluster.liveNodes(), 4);
    }

    void wantedNodes_coverMeasuredLoadAndKnownWork_whateverTheForecast()
    {
        for (const double forecast : {0.0, -5.0, std::nan("")})
            QCOMPARE(nodesWanted(forecast, 6.2, 600, kSampleTerms), 9U);
        QCOMPARE(nodesWanted(1e30, 1, 0, kSampleTerms), 1000U);
        QCOMPARE(nodesWanted(0, 0, 0, kSampleTerms), 1U);
    }

    void reactivePolicy_keepsHeadroomOnlyWhereTheLoadNeedsIt()
    {
        QCOMPARE(ReactivePolicy().capacity({}, kSampleTerms), 0.0);
        QVERIFY(ReactivePolicy().capacity(seriesOf(hourlyLoad(2, 1, 10)), kSampleTerms) < 14);
        QVERIFY(ReactivePolicy().capacity(seriesOf(hourlyLoad(2, 1, 25)), kSampleTerms) > 25);
    }

    void tuning_meetsTheTarget_acrossGaps()
    {
        std::vector<double> loads = hourlyLoad(3, 5);
        std::fill_n(loads.begin() + 300, 100, std::nan(""));
        const ReplayPeriod period{loads, 50, 5, kSampleTerms};
        const FluidTotals totals = replayRule(period, loads, tuneReactiveRule(period).setting);
        QVERIFY(totals.lateShare() <= 0.01);
        QVERIFY(totals.nodeSteps < 2.3 * totals.work);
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
