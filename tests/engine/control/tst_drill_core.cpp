#include "engine/control/drill_core.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;
using namespace std::chrono_literals;

namespace {

// Two nodes with a shard each, 7 records of 10 ms behind the checkpoint of each.
struct Rig : ControlStage {
    Rig()
    {
        assignment.policy.kind = PolicyKind::kPromise;
        for (const NodeId node : {kNode, kOther})
            nodes.noteUp(report(node, 5), 1);
        heardLive(5);
        heardEdge(5);
        NodeReport applied = report(kNode, 5);
        applied.shards.front().recordsApplied = 7;
        FS_CHECK(nodes.heard(applied, kNow));
        NodeReport measured = report(kNode, 5);
        loads.onNodeReport(measured);
        measured.shards.front().recordsApplied = 100;
        measured.shards.front().busyNanos = 1'000'000'000;
        loads.onNodeReport(measured);
        loads.onEdgeReport(edge.report(), {{kShard, kNode}, {ShardId{1}, kOther}}, kNow);
        loads.decide(assignment, kNow);
    }
    Result<std::string> take(DrillKind kind, std::uint32_t number, bool dryRun = false)
    {
        Command command;
        command.dryRun = dryRun;
        return core.take(kNow, command, {kind, NodeId{number}}, effects);
    }
    DrillSnapshot card() const { return all<NoteDrill>(effects).back().drill; }

    EngineLife life{true};
    LoadTracker loads{{2, 2, 0}};
    OwnershipCore ownership{view, loads, false};
    CheckpointCore saved{view, "data", 300};
    DrillCore core{view, life, {ownership, saved, loads, nodes}};
    Effects effects;
};

}  // namespace

class DrillCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void killedNode_givesACard_withForecastAndMeasured()
    {
        Rig rig;
        QVERIFY(rig.take(DrillKind::kKillNode, 0).ok());
        QVERIFY(!rig.card().over);
        rig.core.step(kNow + 100ms, rig.effects);
        QVERIFY(!rig.card().over);
        RecoverySnapshot back;
        back.shard = kShard;
        back.totalMs = 90;
        back.replayMs = 70;
        back.recordsReplayed = 7;
        rig.core.recovered(back);
        rig.heardLive(6);
        rig.core.step(kNow + 200ms, rig.effects);
        const DrillSnapshot card = rig.card();
        QVERIFY(card.over);
        QCOMPARE(card.shards, 1U);
        QCOMPARE(card.totalMs, 90);
        QVERIFY(card.forecastMs >= 95 && card.forecastMs <= 110);  // 30 to restore, 7 records
        QCOMPARE(card.promisedMs, 1000);
        QCOMPARE(card.framesLost, std::uint64_t{0});
        QVERIFY(describe(card).find("nothing was lost") != std::string::npos);
    }

    void shardWhoseNodeDiedAgain_wasAwayAllTheTime()
    {
        Rig rig;
        QVERIFY(rig.take(DrillKind::kKillNode, 0).ok());
        RecoverySnapshot back;
        back.shard = kShard;
        back.totalMs = 90;  // since the second death
        rig.core.recovered(back);
        rig.heardLive(6);
        rig.core.step(kNow + 3s, rig.effects);
        QCOMPARE(rig.card().totalMs, 3000);
    }

    void shardThatIsBackWithLess_isALoss()
    {
        Rig rig;
        QVERIFY(rig.take(DrillKind::kKillNode, 0).ok());
        RecoverySnapshot back;
        back.shard = kShard;
        rig.core.recovered(back);
        rig.heardLive(3);
        rig.core.step(kNow + 200ms, rig.effects);
        QCOMPARE(rig.card().framesLost, std::uint64_t{2});
        QVERIFY(describe(rig.card()).find("2 frames WERE LOST") != std::string::npos);
    }

    void lostCheckpoint_isOver_withTheNextOne()
    {
        Rig rig;
        QVERIFY(!rig.take(DrillKind::kLoseCheckpoint, 0).ok());
        rig.list(kShard, 3, 10);
        QVERIFY(rig.take(DrillKind::kLoseCheckpoint, 0).ok());
        QCOMPARE(all<JudgeCheckpoints>(rig.effects).size(), std::size_t{1});
        rig.core.step(kNow + 100ms, rig.effects);
        QVERIFY(!rig.card().over);
        rig.list(kShard, 5, 11);
        rig.core.step(kNow + 300ms, rig.effects);
        QVERIFY(rig.card().over);
        QCOMPARE(rig.card().totalMs, 300);
    }

    void stillNodeAndBox_areOver_whenNothingWaits()
    {
        Rig rig;
        QVERIFY(rig.take(DrillKind::kFreezeNode, 0).ok());
        QVERIFY(rig.take(DrillKind::kDelayBox, 1).ok());
        const std::vector<CauseFault> still = all<CauseFault>(rig.effects);
        QCOMPARE(still.size(), std::size_t{2});
        QCOMPARE(*still.front().still.node, kNode);
        QCOMPARE(still.back().still.shards, std::vector{ShardId{1}});
        rig.core.step(kNow + 1s, rig.effects);
        QVERIFY(!rig.card().over);
        rig.core.step(kNow + 3s, rig.effects);
        QVERIFY(rig.card().over);
    }

    void drillWithoutAnEnd_isGivenUp()
    {
        Rig rig;
        QVERIFY(rig.take(DrillKind::kKillNode, 0).ok());
        rig.core.step(kNow + 61s, rig.effects);
        QVERIFY(rig.card().over);
        QVERIFY(describe(rig.card()).find("not finished after") != std::string::npos);
    }

    void drillOfNoOperator_saysWhoseItIs()
    {
        Rig rig;
        Command command;
        command.actor = "scenario";
        QVERIFY(rig.core.take(kNow, command, {DrillKind::kKillNode, kNode}, rig.effects).ok());
        QVERIFY(says(rig.effects, "scenario: node 0 was killed"));
    }

    void whatCannotBe_isRefused_andADryRunDoesNothing()
    {
        Rig rig;
        QVERIFY(!rig.take(DrillKind::kKillNode, 9).ok());
        QVERIFY(!rig.take(DrillKind::kLoseCheckpoint, 9).ok());
        QVERIFY(!rig.take(DrillKind::kKillLeader, 0).ok());
        QVERIFY(rig.take(DrillKind::kKillNode, 0, true).ok());
        QVERIFY(rig.effects.empty());
    }
};

QTEST_GUILESS_MAIN(DrillCoreTest)
#include "tst_drill_core.moc"
