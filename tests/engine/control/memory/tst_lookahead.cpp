#include "engine/control/plans/lookahead.h"
#include "tests/engine/control/control_stage.h"
#include "tests/engine/control/memory/seasonal_cluster.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr Ppm kTotal = 1'200'000;
constexpr Minute kSecondPeak = 100;
constexpr std::int64_t kSecondPeakMs = startOfMinute(SeasonalCluster::kStart + kSecondPeak);

struct IdleParts {
    explicit IdleParts(ControlStage& stage)
        : ownership(stage.view, loads, true), all{stage.view, loads, ownership, budget}
    {
        stage.heardLive(3);
        for (const NodeId node : {kNode, kOther})
            stage.nodes.noteUp(stage.report(node, 3), 1);
    }

    LoadTracker loads{{2, 2, 0}};
    MoveBudget budget{0};
    OwnershipCore ownership;
    PeakPlanner::Parts all;
};

// The planner is off during the first peak, so that the shards stay where they started.
void observeFirstHour(SeasonalCluster& cluster, BalanceMode mode = BalanceMode::kAuto)
{
    cluster.start();
    cluster.runTo(72);
    FS_CHECK(cluster.ask(BalanceCommand{mode}).ok);
}

// In node-seconds.
double backlogOfSecondPeak(SeasonalCluster& cluster)
{
    cluster.runTo(120);
    const LoadSeries peak =
        cluster.ask(LoadHistoryCommand{SeasonalCluster::kStart + kSecondPeak, 15}).series;
    return std::ranges::max(peak.minutes, {}, &MinuteLoad::backlog).backlog / 1e6;
}

}  // namespace

class LookaheadTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void hotShards_withAnOpenGate_arePreparedBeforeThePeak_data()
    {
        QTest::addColumn<bool>("splits");
        QTest::newRow("split") << true;
        QTest::newRow("move") << false;
    }
    void hotShards_withAnOpenGate_arePreparedBeforeThePeak()
    {
        QFETCH(bool, splits);
        const auto hot = splits ? std::vector{0U} : std::vector{0U, 2U, 4U, 6U};
        SeasonalCluster ahead(hot, kTotal);
        SeasonalCluster reactive(hot, kTotal);
        reactive.gate = CapacityGate::kNoSaving;
        for (SeasonalCluster* cluster : {&ahead, &reactive}) {
            cluster->options.control.moveBytesPerSecond = splits ? 0 : 60;
            observeFirstHour(*cluster);
        }
        const double prepared = backlogOfSecondPeak(ahead);
        const double unprepared = backlogOfSecondPeak(reactive);
        qInfo("highest backlog: %.3f node-seconds; reactive: %.3f", prepared, unprepared);
        QVERIFY(reactive.status().capacity.actions.empty());
        const std::vector<CapacityAction> actions = ahead.status().capacity.actions;
        QVERIFY(!actions.empty());
        const CapacityAction& action = actions.front();
        QVERIFY(action.text.starts_with(QTest::currentDataTag()));
        QCOMPARE(action.cause, CapacityCause::kForecast);
        QVERIFY(action.forecastMs > 0 && action.forecastMs <= action.takenMs);
        QVERIFY(action.takenMs < action.readyMs && action.readyMs < kSecondPeakMs);
        QVERIFY(action.loadCameMs >= kSecondPeakMs && action.reactiveMs >= kSecondPeakMs);
        QVERIFY(prepared < unprepared / 4);
        QCOMPARE(ahead.status().balance, BalanceMode::kAuto);
        ahead.start();
        ahead.runTo(122);
        QVERIFY(ahead.status().capacity.actions.at(0) == action);
    }

    void quickMoves_waitForMeasuredLoad()
    {
        SeasonalCluster cluster({0, 2, 4, 6}, kTotal);
        observeFirstHour(cluster);
        cluster.runTo(kSecondPeak);
        QCOMPARE(cluster.status().movesDone, 0U);
        cluster.runTo(110);
        QVERIFY(cluster.status().movesDone > 0 && cluster.status().capacity.actions.empty());
    }

    void balanceMode_propose_waitsForAnAnswer()
    {
        SeasonalCluster cluster({0}, kTotal);
        observeFirstHour(cluster, BalanceMode::kPropose);
        cluster.runTo(97);
        QCOMPARE(cluster.status().shards.size(), 8U);
        QVERIFY(cluster.status().proposals.at(0).need.ends_with("at 01:40 UTC"));
        QVERIFY(cluster.ask(DecideCommand{}).ok);
        cluster.runTo(kSecondPeak);
        QCOMPARE(cluster.status().shards.size(), 9U);
        QCOMPARE(cluster.status().capacity.actions.size(), 1U);
    }

    void balanceMode_off_onlyTightensIntervals()
    {
        SeasonalCluster cluster({0}, 840'000);
        cluster.options.control.policy.kind = PolicyKind::kPromise;
        observeFirstHour(cluster, BalanceMode::kOff);
        cluster.runTo(90);
        const ShardSnapshot calm = cluster.status().shards.at(0);
        cluster.runTo(kSecondPeak);
        const ClusterSnapshot status = cluster.status();
        qInfo("interval: %u ms, then %u ms", calm.intervalMs, status.shards.at(0).intervalMs);
        QVERIFY(status.shards.at(0).actual < calm.actual * 1.2);
        QVERIFY(status.shards.at(0).intervalMs < calm.intervalMs / 2);
        QVERIFY(status.shards.size() == 8 && status.proposals.empty());
    }

    void declaredEvent_withAClosedGate_isPreparedFor()
    {
        SeasonalCluster cluster({0}, 480'000);
        cluster.gate = CapacityGate::kShortHistory;
        observeFirstHour(cluster);
        QVERIFY(cluster.ask(ExpectCommand{0, 3, kSecondPeakMs, 0, startOfMinute(10)}).ok);
        cluster.runTo(90);
        QCOMPARE(cluster.status().shards.size(), 8U);
        cluster.runTo(kSecondPeak);
        QCOMPARE(cluster.status().shards.size(), 9U);
        QCOMPARE(cluster.status().capacity.actions.at(0).cause, CapacityCause::kExpectation);
    }

    void shard_thatWillMissTheRecoveryTarget_getsAStandby()
    {
        ControlStage stage;
        stage.assignment.policy = {PolicyKind::kPromise, 0, 40};  // a restore takes 30 ms
        IdleParts parts(stage);
        ShardPeak peak;
        peak.shards = {{ShardId{0}, 300'000}, {ShardId{1}, 0}};
        QVERIFY(!PeakPlanner(parts.all, peak).standby(kNow));
        peak.shards[ShardId{0}] = 600'000;
        QVERIFY(PeakPlanner(parts.all, peak).standby(kNow).value().command == "standby 0 on");
        peak.shards[ShardId{1}] = 240'000;  // no room for the standby
        QVERIFY(!PeakPlanner(parts.all, peak).standby(kNow));
    }

    void shards_fewerThanTheWantedNodes_areSplit()
    {
        ControlStage stage;
        IdleParts parts(stage);
        const Planner planner(stage.view, parts.loads, parts.budget);
        LoadMemory memory(stage.view, parts.loads, {});
        Lookahead ahead(parts.all, parts.loads, planner, memory);
        ahead.update({}, {}, 2);
        QVERIFY(!ahead.draft(kNow) && !ahead.allowsMerges());
        ahead.update({}, {}, 5);
        QCOMPARE(std::get<PlanCommand>(ahead.draft(kNow).value().body).steps.size(), 3U);
    }

    void history_underBackpressure_showsTheOfferedLoad()
    {
        SeasonalCluster cluster({0}, 1'680'000);
        cluster.options.edge.backlogBytesMax = 4U << 10U;
        cluster.options.edge.batchBytes = 512;
        cluster.start();
        cluster.runTo(55);
        QVERIFY(cluster.status().source.recordsIn < 53 * SeasonalCluster::kRate);
        cluster.runTo(90);
        const LoadSeries series = cluster.history();
        QVERIFY(series.minutes.size() >= 88);
        for (const MinuteLoad& minute : std::span(series.minutes).subspan(2))
            QVERIFY2(std::abs(minute.load - 1'680'000) < 250'000,
                     qPrintable(QString::number(minute.load)));
    }

    void history_survivesALeaderChangeAndAPowerCut()
    {
        SeasonalCluster cluster({0}, kTotal);
        cluster.options.control.logSnapshotBytesMin = 4096;
        cluster.start(3);
        cluster.runTo(10);
        const LoadSeries seed{SeasonalCluster::kStart - 500, std::vector<MinuteLoad>(400, {77})};
        QVERIFY(cluster.ask(SeedLoadCommand{seed}).ok);
        const LoadSeries before = cluster.history();
        QCOMPARE(before.first, seed.first);
        QVERIFY(std::abs(before.minutes.back().load - kTotal) < 60'000);
        const LoadHistoryCommand same{before.first, std::ssize(before.minutes)};
        cluster.runTo(11);
        const std::uint64_t term = cluster.status().raft.term;
        QVERIFY(cluster.ask(DrillCommand{DrillKind::kKillLeader, {}}).ok);
        cluster.runTo(20);
        QVERIFY(cluster.status().raft.term > term);
        QVERIFY(cluster.ask(same).series == before);
        cluster.start(3);
        cluster.runTo(30);
        QVERIFY(cluster.ask(same).series == before);
        QVERIFY(cluster.history().end() >= SeasonalCluster::kStart + 27);
    }
};

QTEST_GUILESS_MAIN(LookaheadTest)
#include "tst_lookahead.moc"
