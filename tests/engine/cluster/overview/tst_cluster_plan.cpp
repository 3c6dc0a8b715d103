// Cluster plans, their journal, and the routes of savepoints and drills.
#include "engine/cluster/overview/command_routes.h"
#include "engine/cluster/overview/drill_driver.h"

#include <QTest>

using namespace foreshard;

namespace {

// Plan 7 of partition 0, and then that partition from node 0 to node 1, where its shard 3 was.
ClusterPlan finishedPlan()
{
    return {{1, "a", "r", 5}, {{.members = {7}}, {{{0, {0}, {1}, {{3}}}}, true}}, 2};
}

ClusterSnapshot statusAfterPlan()
{
    ClusterSnapshot status;
    for (const std::uint32_t id : {0U, 1U}) {
        status.partitions.push_back({.id = id, .owner = "m1", .state = PartitionState::kRunning});
        status.machines.emplace_back().name = "m" + std::to_string(id);
        status.machines.back().node = id;
        status.nodes.push_back({NodeId{id}, NodeState::kUp});
    }
    return status;
}

}  // namespace

class ClusterPlanTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void inverse_returnsThePartition_thenItsGuests_thenUndoesTheMembers()
    {
        const std::vector<PlanPhase> phases = inversePhases(finishedPlan(), {});
        QCOMPARE(phases.size(), 3U);
        QCOMPARE(phases[0].moves.at(0).to, NodeId{0});
        QCOMPARE(phases[1].steps.at(0), (PlanStep{PlanStepKind::kMove, {3}, {1}}));
        QCOMPARE(phases[2].reverts.at(0), 7U);
    }

    void plan_cannotBeUndone_afterALaterMove_orOntoADeadMachine()
    {
        ClusterSnapshot status = statusAfterPlan();
        const auto obstacle = [&status] {
            return describePlan(finishedPlan(), status, {{7, {7, "", "", 0, "moved"}}}).obstacle;
        };
        QCOMPARE(obstacle(), "");
        status.nodes[0].state = NodeState::kDead;
        QVERIFY(obstacle().starts_with("node 0 is down"));
        status.partitions[0].target = "m0";
        QVERIFY(obstacle().starts_with("partition 0 has since moved"));
    }

    void journal_keepsItsStoredForm_andItsSize()
    {
        CommandJournal journal{
            4, {finishedPlan()}, {{9, 8, DrillKind::kKillLeader}}, {"m", 2, {{{6}, 0, true}}}};
        const Bytes stored = QByteArray::fromHex(
                                 "0104 01 01016101720500000002 000000000107 01000001010301000000 02"
                                 "01 0908010000000000000000 016d0201060001")
                                 .toStdString();
        QCOMPARE(encodeCommandJournal(journal), stored);
        QCOMPARE(encodeCommandJournal(decodeCommandJournal(stored)), stored);
        QVERIFY(decodeCommandJournal(stored.substr(0, stored.size() - 1)).plans.empty());
        QVERIFY(decodeCommandJournal('\2' + stored.substr(1)).plans.empty());
        journal.plans[0].phases[0].members.resize(CommandJournal::kBytesMax);
        journal.plans.push_back(finishedPlan());
        QCOMPARE(encodeCommandJournal(journal), stored);
    }

    void savepointNames_areUniqueInTheCluster_andFindTheirPartition()
    {
        ClusterSnapshot status = statusAfterPlan();
        status.savepoints.emplace_back().name = "savepoint-2";
        status.savepoints[0].checkpoint.shard = {1'000'003};
        const auto route = [&status](SavepointAction action, const char* name) {
            return routeCommand(SavepointCommand{action, name}, status);
        };
        QCOMPARE(std::get<SavepointCommand>(route(SavepointAction::kCreate, "")->at(0)).name,
                 "savepoint-3");
        QVERIFY(!route(SavepointAction::kCreate, "savepoint-2").ok());
        QCOMPARE(route(SavepointAction::kRestore, "savepoint-2")->begin()->first, 1U);
        QVERIFY(!isRouted(SavepointCommand{SavepointAction::kCreate, "backup", kNoShard}));
    }

    void drillOfSeveralPartitions_hasTheResultOfTheSlowest()
    {
        const auto frozen = [](WallMillis at, std::int64_t totalMs) {
            return DrillSnapshot{.wallMs = at,
                                 .kind = DrillKind::kFreezeNode,
                                 .over = true,
                                 .totalMs = totalMs,
                                 .partitions = 1};
        };
        const auto all = combineDrills({frozen(0, 2200), frozen(9000, 2300), frozen(5, 2600)});
        QCOMPARE(all.size(), 2U);
        QVERIFY(all[0].partitions == 2 && all[0].totalMs == 2600);
    }
};

QTEST_GUILESS_MAIN(ClusterPlanTest)
#include "tst_cluster_plan.moc"
