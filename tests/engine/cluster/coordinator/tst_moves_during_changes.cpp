// A partition that moves after the sources have stopped fails the switch to another generation.
#include "engine/cluster/partition/savepoint/savepoint_coordinator.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"

#include <QTest>

using namespace foreshard;

namespace {

struct ChangingCluster : test::CoordinatorRig {
    ChangingCluster() : CoordinatorRig("")
    {
        services.emplace_back([](const CoordinatorPort& port) {
            return std::make_unique<SavepointCoordinator>(port);
        });
        for (const char name : {'a', 'b', 'c', 'd'})
            boot(name);
        world.runFor(6s);
    }
    void advance(GenerationStep step)
    {
        machines.at(leader()).keeper->request(GenerationAsked{0, {step, 77, 8, 0}, {}}, 5s,
                                              [](const Status& done) { FS_CHECK(done.ok()); });
    }
    void stopDuringAMove()
    {
        warming = {'a'};
        FS_CHECK(ask({.body = MovePartitionCommand{3, "a"}}).ok);
        machines.at(follower())
            .send(provenName("peer:1", {PeerRole::kOperator, "ann", std::string(64, 'f')}),
                  kClientsDoor, encode(jobSavepointCommand(SavepointAction::kCreate, "stop-1")));
    }
    // The workers obey every request meanwhile.
    bool stopsWithin(Nanos span)
    {
        for (; span > 0s; span -= 100ms) {
            world.runFor(100ms);
            for (auto& [name, one] : machines) {
                for (const Routed& routed : std::exchange(one.delivered, {})) {
                    const std::optional<SavepointAsk> asked = SavepointAsk::decode(routed.message);
                    if (!asked || routed.service != kSavepointService) continue;
                    if (asked->step == SavepointStep::kStop) return true;
                    const std::uint32_t id = routed.to.partition;
                    const SavepointReport report{asked->round, claims[id], 1, true};
                    one.machine.route(id, {kSavepointService, {}, {}, report.encode()});
                }
            }
        }
        return false;
    }
};

}  // namespace

class MovesDuringChangesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void preparation_allowsFailover_butPostponesBalancing()
    {
        ChangingCluster cluster;
        cluster.advance(GenerationStep::kPreparing);
        cluster.crash('d');
        QCOMPARE(cluster.countsAfter(2s), "3320");
        cluster.boot('d');
        QCOMPARE(cluster.countsAfter(20s), "3320");
        cluster.advance(GenerationStep::kAbandoned);
        QCOMPARE(cluster.countsAfter(3s), "2222");
    }

    void stop_waitsForAMove()
    {
        ChangingCluster cluster;
        cluster.stopDuringAMove();
        QVERIFY(!cluster.stopsWithin(4s));
        cluster.warming.clear();
        QVERIFY(cluster.stopsWithin(3s));
    }

    void stop_doesNotTimeOutForALongMove()
    {
        ChangingCluster cluster;
        cluster.stopDuringAMove();
        QVERIFY(cluster.stopsWithin(12s));
    }
};

QTEST_GUILESS_MAIN(MovesDuringChangesTest)
#include "tst_moves_during_changes.moc"
