// Timeouts follow the delays of the machines, and a savepoint lasts while it makes progress.
#include "engine/cluster/partition/savepoint/savepoint_coordinator.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"

#include <QTest>

using namespace foreshard;

namespace {

struct SlowCluster : test::CoordinatorRig {
    SlowCluster() : CoordinatorRig("")
    {
        services.emplace_back([](const CoordinatorPort& port) {
            return std::make_unique<SavepointCoordinator>(port);
        });
        for (const char name : {'a', 'b', 'c', 'd'})
            boot(name);
        world.runFor(6s);
    }
    // One machine after another stands still for `stall`.
    void stallFor(Nanos span, Nanos stall)
    {
        for (const Instant end = world.now() + span; world.now() < end;) {
            for (const auto& [name, one] : machines) {
                world.pause(one.process, stall);
                world.runFor(stall + 250ms);
            }
        }
    }
    Nanos timeToReplaceLeader()
    {
        const Instant began = world.now();
        crash(leader());
        while (world.now() < began + 60s
               && (leader() == '?' || count(PartitionState::kRunning) < 8))
            world.runFor(100ms);
        return world.now() - began;
    }
    // The workers apply batches for `progress`, and are quiet after `backlog`.
    CommandReply savepointWith(Nanos progress, Nanos backlog)
    {
        test::ScriptedMachine& via = machines.at(follower());
        via.send(provenName("peer:1", {PeerRole::kOperator, "ann", std::string(64, 'f')}),
                 kClientsDoor, encode(jobSavepointCommand(SavepointAction::kCreate, "one")));
        for (Nanos age{0}; via.answers.empty() && age < 100s; age += 100ms) {
            world.runFor(100ms);
            const EdgeRest edge{age >= backlog,
                                static_cast<std::uint64_t>(std::min(age, progress) / 1s)};
            for (auto& [name, one] : machines) {
                for (const Routed& routed : std::exchange(one.delivered, {})) {
                    const std::optional<SavepointAsk> asked = SavepointAsk::decode(routed.message);
                    if (!asked || routed.service != kSavepointService) continue;
                    const std::uint32_t id = routed.to.partition;
                    const SavepointReport report{asked->round, claims[id], 1, true, edge};
                    one.machine.route(id, {kSavepointService, {}, {}, report.encode()});
                }
            }
        }
        return std::get<CommandReply>(via.answers.at(0));
    }
};

}  // namespace

class OverloadTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void growingStalls_causeNoElectionAndNoFailover()
    {
        SlowCluster cluster;
        const Term term = cluster.status().raft.term;

        cluster.stallFor(20s, 400ms);
        cluster.stallFor(60s, 1500ms);

        QCOMPARE(cluster.status().raft.term, term);
        QCOMPARE(cluster.status().recoveriesDone, 0U);
        QVERIFY(cluster.timeToReplaceLeader() < 20s);
    }

    void failover_afterOverloadOrOneFreeze_isAsFastAsUsual()
    {
        const Nanos usual = SlowCluster().timeToReplaceLeader();
        SlowCluster cluster;
        cluster.stallFor(20s, 400ms);
        cluster.world.runFor(SlowdownMeter::kWindow + 1s);
        cluster.world.pause(cluster.machines.at(cluster.follower()).process, 5s);
        cluster.world.runFor(22s);

        QVERIFY(usual < 4s);
        QVERIFY(cluster.timeToReplaceLeader() < usual + 700ms);
    }

    void savepoint_outlastsALongBacklog() { QVERIFY(SlowCluster().savepointWith(60s, 60s).ok); }

    void savepoint_withoutProgress_fails()
    {
        const CommandReply reply = SlowCluster().savepointWith(10s, 35s);
        QVERIFY(!reply.ok && reply.code == Errc::kTimeout);
    }
};

QTEST_GUILESS_MAIN(OverloadTest)
#include "tst_overload.moc"
