// Automatic moves of partitions can be undone, and leave an operator's placement alone.
#include "engine/cluster/overview/overview_service.h"
#include "engine/common/model/scaling/release_command.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"

#include <QTest>

using namespace foreshard;

namespace {

// Both partitions of machine "a" are busy.
struct SkewedCluster : test::CoordinatorRig {
    SkewedCluster() : CoordinatorRig("")
    {
        services = {makeOverviewService};
        for (const char name : {'a', 'b', 'c', 'd'})
            boot(name);
        loads[0] = loads[4] = kOneNode / 2;
        world.runFor(6s);
        tell(BalanceCommand{BalanceMode::kAuto});
    }

    // The scripted workers send no details, for which a command waits a while.
    void tell(CommandBody body)
    {
        machines.at(follower())
            .send(provenName("peer:1", {PeerRole::kOperator, "ann", std::string(64, 'f')}),
                  kClientsDoor, encode(Command{.body = std::move(body)}));
        world.runFor(2s);
    }

    std::string ownerAfter(Nanos span, std::uint32_t partition)
    {
        world.runFor(span);
        return status().partitions.at(partition).owner;
    }
};

}  // namespace

class ManualPlacementTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void placement_outlastsALeader_untilItIsReleased()
    {
        SkewedCluster cluster;
        cluster.tell(MovePartitionCommand{0, "a"});
        cluster.tell(MovePartitionCommand{4, "a"});
        const char leader = cluster.leader();
        cluster.machines.at(leader).keeper->handOver();
        QCOMPARE(cluster.countsAfter(50s), "2222");
        QVERIFY(cluster.leader() != leader);

        cluster.tell(releaseCommand());
        QVERIFY(cluster.ownerAfter(30s, 0) != "a");
    }

    void automaticMove_isOnePlan_andIsNotRepeatedAfterItsUndo()
    {
        SkewedCluster cluster;
        QVERIFY(cluster.ownerAfter(25s, 0) != "a");
        const std::vector<PlanSnapshot> plans = cluster.status().plans;
        QCOMPARE(plans.size(), 1U);
        QVERIFY(plans.front().actor == kPlannerActor);

        cluster.tell(UndoCommand{plans.front().index});
        QVERIFY(cluster.ownerAfter(60s, 0) == "a");
        QVERIFY(cluster.ownerAfter(0s, 4) != "a");
    }
};

QTEST_GUILESS_MAIN(ManualPlacementTest)
#include "tst_manual_placement.moc"
