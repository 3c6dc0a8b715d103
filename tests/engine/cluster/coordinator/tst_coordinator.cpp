// Which machine runs which partition, through failures, maintenance and commands.
#include "engine/cluster/membership/audit_log.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/partition_codec.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"

#include <QTest>

using namespace foreshard;
using test::CoordinatorRig;
using test::MeteredWorker;

class CoordinatorTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void status_addsCounters_andShowsTheWorstLatency()
    {
        CoordinatorRig rig;
        const auto all = rig.ask<ClusterSnapshot>({.body = StatusCommand{}}, PeerRole::kViewer);
        QCOMPARE(rig.countsAfter(0s), "2222");
        QCOMPARE(all.recordsApplied, 800U);
        QCOMPARE(all.latency.p99, 7);
        QCOMPARE(all.nodes.at(3).shards, 2U);
        QCOMPARE(rig.count(PartitionState::kRunning), 8);
    }

    void table_ofDataFormat3_isRead_andAnotherTypeIsRefused()
    {
        const QByteArray hex =
            "4653563191000000000100005d061319000000001f00000000000000040004000900000000000000"
            "0200000000000000060000000000000007000000000000000d000000570000004100000016000000"
            "4d0000000e000000510000000e000000080000000300020000000000000000000300000000000000"
            "04000000000000001900000012000000000000000000000001000000000000000500000000000000"
            "08000000000000000900000012000000090000001200000061000000000000006200000000000000"
            "63000000000000000500000012000000050000001200000062000000000000006400000000000000"
            "0100000012000000620000000000000001000000120000006100000000000000";
        const Bytes stored = QByteArray::fromHex(hex).toStdString();
        const std::vector<PartitionAssignment> rows = {{0, "a", "", {3}, 4}, {1, "b", "c", {5}, 8}};
        const PartitionTable table{9, rows, {"b", "d"}, {"b"}, {"a"}, BalanceMode::kAuto, 6, 7, {}};
        QVERIFY(decodePartitionTable(stored).value() == table);
        QVERIFY(decodePartitionTable(encodePartitionTable(table)).value() == table);
        QVERIFY(!decodePartitionTable(seal(999, openEnvelope(stored).value().payload)).ok());
    }

    void newCluster_waitsForItsMachines_butNotForEver()
    {
        for (const bool lastArrives : {true, false}) {
            CoordinatorRig rig("");
            rig.awaitedMachines = 4;
            for (const char name : {'a', 'b', 'c'})
                rig.boot(name);
            QCOMPARE(rig.countsAfter(10s), "0000");
            if (lastArrives) rig.boot('d');
            QCOMPARE(rig.countsAfter(lastArrives ? 2s : 55s), lastArrives ? "2222" : "3320");
            QCOMPARE(rig.starts, 8);
        }
    }

    void machine_isReady_onlyWhileItsWorkersRun()
    {
        CoordinatorRig rig;
        const Agent& agent = rig.machines.at('d').machine.agent();
        QCOMPARE(agent.whyNotReady(), "");
        rig.brokerless = {'d'};
        rig.world.runFor(2s);
        QVERIFY(agent.whyNotReady().ends_with("is starting or failing."));
        rig.brokerless.clear();
        rig.world.runFor(2s);
        QCOMPARE(agent.whyNotReady(), "");
    }

    void machine_whoseWorkersNeverStart_isNeverReady()
    {
        CoordinatorRig rig;
        rig.crash('d');
        rig.world.runFor(3s);
        rig.crashing = {'d'};
        rig.boot('d');
        const Agent& agent = rig.machines.at('d').machine.agent();
        for (int step = 0; step < 400; ++step) {
            QVERIFY(!agent.whyNotReady().empty());
            rig.world.runFor(100ms);
        }
        QCOMPARE(agent.whyNotReady(), "No worker could start on this machine.");
    }

    void machine_thatGetsNoPartition_becomesReady()
    {
        CoordinatorRig rig;
        QVERIFY(rig.ask({.body = DrainCommand{rig.machines.at('d').self.node}}).ok);
        rig.world.runFor(3s);
        rig.crash('d');
        rig.boot('d');
        rig.world.runFor(Agent::kShareWait + 5s);
        QVERIFY(rig.machines.at('d').running.empty());
        QCOMPARE(rig.machines.at('d').machine.agent().whyNotReady(), "");
    }

    void counters_includeReplacedWorkers_andOnlyFailuresAreRecoveries()
    {
        CoordinatorRig rig;
        QVERIFY(rig.ask({.body = MovePartitionCommand{0, "b"}}).ok);
        rig.world.runFor(2s);
        QCOMPARE(rig.status().source.recordsIn, 90U);
        QCOMPARE(rig.status().recoveriesDone, 0U);
        rig.machines.at('d').end(3, "killed");
        rig.world.runFor(2s);
        rig.crash('d');
        rig.world.runFor(3s);
        QCOMPARE(rig.status().source.recordsIn, 120U);
        QCOMPARE(rig.status().source.bytesIn, 80U);
        QCOMPARE(rig.status().recoveriesDone, 3U);
    }

    void status_showsTheMostLaggingInputs_andTheMostAwaitedPartition()
    {
        ClusterSnapshot one;
        one.state = EngineState::kRunning;
        ClusterSnapshot other = one;
        for (std::uint64_t i = 0; i < 20; ++i)
            one.source.sight.parts.push_back({std::to_string(i), 0, i});
        one.source.sight.shuffle.slowest = 3;
        other.source.sight.shuffle.slowest = 1;
        one = summarizeWorker(one);
        const SourceSight all = mergeSummaries({&one, &other, &other}).source.sight;
        QCOMPARE(all.parts.front().name, "4");
        QCOMPARE(all.parts.back().name, "19");
        QCOMPARE(all.shuffle.slowest, 1U);
    }

    void lateMachine_getsItsShare_withTheFewestMoves()
    {
        CoordinatorRig rig("abc");
        rig.boot('d');
        QCOMPARE(rig.countsAfter(2s), "2222");
        QCOMPARE(rig.starts, 10);
    }

    void lostMachine_isReplacedQuickly_andRefilledAfterProbation()
    {
        CoordinatorRig rig;
        rig.crash('d');
        QCOMPARE(rig.countsAfter(1400ms), "3320");
        QCOMPARE(rig.status().recordsApplied, 800U);
        rig.boot('d');
        QCOMPARE(rig.countsAfter(5s), "3320");
        QCOMPARE(rig.countsAfter(8s), "2222");
    }

    void lostLeader_isOnProbation_likeAnyOtherMachine()
    {
        CoordinatorRig rig;
        const char lost = rig.leader();
        rig.crash(lost);
        const auto without = rig.countsAfter(3s);
        rig.boot(lost);
        QCOMPARE(rig.countsAfter(8s), without);
        QCOMPARE(rig.starts, 10);
        QCOMPARE(rig.countsAfter(6s), "2222");
    }

    void newLeader_restartsOnlyTheWorkersOfALostMachine()
    {
        CoordinatorRig rig;
        const char next = rig.follower();
        QVERIFY(rig.ask({.body = TransferLeaderCommand{next == 'a' ? 0U : 1U}}).ok);
        rig.world.runFor(8s);
        QCOMPARE(rig.leader(), next);
        QCOMPARE(rig.starts, 8);
        rig.crash(next);
        rig.world.runFor(5s);
        QCOMPARE(rig.starts, 10);
        QCOMPARE(rig.count(PartitionState::kRunning), 8);
        const auto audit = AuditLog::read(rig.machines.at(rig.leader()).log->state());
        QVERIFY(audit.at(0).text.starts_with("transfer") && audit[0].actor.starts_with("ann"));
    }

    void lostLeader_isDetectedDuringTheElection()
    {
        CoordinatorRig rig;
        rig.crash(rig.leader());
        rig.world.runFor(1550ms);  // less than an election and a detection in turn
        QCOMPARE(rig.starts, 10);
    }

    void leaderWithAFullDisk_doesNotBlockAFailover()
    {
        CoordinatorRig rig;
        rig.disks[rig.leader()]->setCapacity(1);
        rig.crash('d');
        QCOMPARE(rig.countsAfter(12s), "3320");
    }

    void networkOutage_touchesNoWorker()
    {
        CoordinatorRig rig;
        rig.isolated = {'a', 'b', 'c', 'd'};
        QCOMPARE(rig.countsAfter(20s), "2222");
        rig.isolated.clear();
        QCOMPARE(rig.countsAfter(10s), "2222");
        QCOMPARE(rig.starts, 8);
    }

    void crashingWorker_showsItsReason_andMovesAway()
    {
        CoordinatorRig rig;
        rig.crashing = {'d'};
        rig.machines.at('d').end(3, "the disk is broken");
        rig.world.runFor(100ms);
        QCOMPARE(rig.status().partitions[3].problem, "the disk is broken");
        QCOMPARE(rig.countsAfter(5s), "3221");
        QCOMPARE(rig.status().partitions[3].problem, "");
    }

    void move_keepsTheOwnerWorking_untilTheTargetIsReady()
    {
        CoordinatorRig rig;
        rig.warming = {'a'};
        QVERIFY(rig.ask({.body = MovePartitionCommand{3, "a"}}).ok);
        QCOMPARE(rig.countsAfter(30s), "2222");
        QCOMPARE(rig.guests(), "a3");
        rig.warming.clear();
        QCOMPARE(rig.countsAfter(1s), "3221");
        QCOMPARE(rig.guests(), "");
        QCOMPARE(rig.starts, 9);  // the guest has become the owner
    }

    void move_waitsForTheOwnersExit_becauseThatTellsWhereTheLogEnds()
    {
        CoordinatorRig rig;
        rig.warming = {'a'};
        QVERIFY(rig.ask({.body = MovePartitionCommand{3, "a"}}).ok);
        rig.world.runFor(2s);
        rig.lingering = {'d'};
        rig.warming.clear();
        QCOMPARE(rig.countsAfter(2s), "2222");

        rig.machines.at('d').kill(3);

        QCOMPARE(rig.countsAfter(90ms), "3221");
    }

    void move_ofAHungWorker_stopsIt()
    {
        CoordinatorRig rig;
        rig.hanging = {'d'};
        QVERIFY(rig.ask({.body = MovePartitionCommand{3, "a"}}).ok);
        QCOMPARE(rig.countsAfter(6s), "3221");
    }

    void move_toAFailingTarget_isCancelled()
    {
        CoordinatorRig rig;
        rig.crashing = {'a'};
        QVERIFY(rig.ask({.body = MovePartitionCommand{3, "a"}}).ok);
        QCOMPARE(rig.countsAfter(3s), "2222");
        QCOMPARE(rig.count(PartitionState::kRunning), 8);
        QCOMPARE(rig.status().partitions[3].epoch, Epoch{1});
    }

    void largeMoves_warmUpTwoAtATime()
    {
        CoordinatorRig rig;
        rig.stateBytes = CoordinatorCore::kLargeStateBytes;
        rig.warming = {'a'};
        rig.world.runFor(1s);
        for (const std::uint32_t partition : {1U, 2U, 3U})
            QVERIFY(rig.ask({.body = MovePartitionCommand{partition, "a"}}).ok);
        QCOMPARE(rig.countsAfter(5s), "2222");
        QCOMPARE(rig.guests(), "a1a2");
        rig.warming.clear();
        QCOMPARE(rig.countsAfter(2s), "5111");
    }

    void guest_comesOnRequest_andLeavesWhenUnused()
    {
        CoordinatorRig rig;
        rig.wishes[3].nodes = {NodeId{1}, NodeId{9}};
        rig.world.runFor(1s);
        QCOMPARE(rig.guests(), "b3");
        const PartitionMessage reply =
            decodePartitionMessage(rig.machines.at('d').delivered.at(0).message).value();
        QVERIFY(std::get<GuestWishes>(reply.body).nodes == std::vector{NodeId{9}});
        rig.wishes.clear();
        rig.world.runFor(GuestCore::kUnusedFor - 2s);
        QCOMPARE(rig.guests(), "b3");
        rig.world.runFor(4s);
        QCOMPARE(rig.guests(), "");
    }

    void overloadedPartition_borrowsAMachine_onlyInModeAuto_andReturnsIt()
    {
        CoordinatorRig rig;
        rig.loads[3] = rig.operatorLoads[3] = kOneNode;
        QVERIFY(rig.ask({.body = BalanceCommand{BalanceMode::kPropose}}).ok);
        rig.world.runFor(10s);
        QCOMPARE(rig.guests(), "");
        QVERIFY(rig.ask({.body = BalanceCommand{BalanceMode::kAuto}}).ok);
        rig.world.runFor(10s);
        QCOMPARE(rig.guests(), "a3");
        rig.loads[3] = rig.operatorLoads[3] = 0;
        rig.lagMs = 50'000;
        rig.world.runFor(GuestCore::kCalmLasts + 3s);
        QCOMPARE(rig.guests(), "a3");
        rig.lagMs = 0;
        rig.world.runFor(GuestCore::kCalmLasts + 3s);
        QCOMPARE(rig.guests(), "");
    }

    void returnedMachine_getsNoPartition_whileOthersRestore()
    {
        CoordinatorRig rig;
        rig.crash('d');
        rig.restoring = {3};
        rig.world.runFor(3s);
        rig.boot('d');
        QCOMPARE(rig.countsAfter(30s), "3320");
        rig.restoring.clear();
        QCOMPARE(rig.countsAfter(2s), "2222");
    }

    void hungWorker_isKilled_andDoesNotBlockAMove()
    {
        CoordinatorRig rig;
        rig.restoring = {3};  // so the move is not live
        rig.world.runFor(1s);
        rig.hanging = {'d'};
        QVERIFY(rig.ask({.body = MovePartitionCommand{3, "a"}}).ok);
        QCOMPARE(rig.countsAfter(1s), "2222");
        QCOMPARE(rig.countsAfter(2s), "3221");
        rig.world.runFor(Agent::kWorkerSilence);
        QCOMPARE(rig.status().partitions[7].restarts, 1U);
    }

    void lostBroker_movesPartitions_onlyIfOtherMachinesReachIt()
    {
        CoordinatorRig rig;
        rig.brokerless = {'a', 'b', 'c', 'd'};
        rig.world.runFor(30s);
        QCOMPARE(rig.count(PartitionState::kFailing), 8);
        QCOMPARE(rig.starts, 8);
        rig.brokerless = {'d'};
        QCOMPARE(rig.countsAfter(8s), "3320");
    }

    void drain_emptiesAMachine_untilItIsUncordoned()
    {
        CoordinatorRig rig;
        QVERIFY(rig.ask({.body = DrainCommand{{3}}}).ok);
        QVERIFY(rig.ask({.body = RebalanceCommand{}}).ok);
        QCOMPARE(rig.ask({.body = MovePartitionCommand{0, "d"}}).code, Errc::kBusy);
        QCOMPARE(rig.countsAfter(2s), "3320");
        QVERIFY(rig.ask({.body = CordonCommand{{3}, true}}).ok);
        QCOMPARE(rig.countsAfter(2s), "2222");
    }

    void stoppingOrRemovedMachine_isDrainedFirst()
    {
        for (const bool removed : {false, true}) {
            CoordinatorRig rig;
            std::optional<std::size_t> left;
            const auto done = [&](const auto&) { left = rig.machines.at('d').running.size(); };
            if (removed)
                rig.machines.at(rig.leader()).keeper->request(LeaveAsked{"d"}, 1min, done);
            else
                rig.machines.at('d').machine.agent().drain(done);
            QCOMPARE(rig.countsAfter(2s), "3320");
            QVERIFY(left == 0U);
        }
    }

    void autoBalance_ignoresABurst_andSettlesUnderLastingSkew()
    {
        CoordinatorRig rig;
        QVERIFY(rig.ask({.body = BalanceCommand{BalanceMode::kAuto}}).ok);
        for (std::uint32_t id = 0; id < 8; ++id)
            rig.loads[id] = kOneNode / 10;
        rig.loads[0] = rig.loads[4] = kOneNode / 2;
        rig.world.runFor(3s);
        rig.loads[0] = rig.loads[4] = kOneNode / 10;
        QCOMPARE(rig.countsAfter(30s), "2222");
        rig.loads[0] = rig.loads[4] = kOneNode / 2;
        QCOMPARE(rig.countsAfter(80s), "1133");
        rig.world.runFor(45s);
        QCOMPARE(rig.starts, 11);
    }

    void load_countsEveryThreadOnce_andWaitsAndUnmetDemandToo()
    {
        const auto percentOf = [](MeteredWorker worker, Ppm shardsLoad) {
            ClusterSnapshot engine;
            engine.shards.emplace_back().actual = shardsLoad;
            engine.shards.back().predicted = shardsLoad + kOneNode / 100;
            ClusterSnapshot summary;
            for (int i = 0; i < 10; ++i)
                summary = worker.report(engine);
            const auto percent = [](Ppm load) { return (load + 5000) / 10'000; };
            const PartitionSnapshot& row = summary.partitions.front();
            return QList<int>{percent(summary.nodes.front().cpu), percent(row.load),
                              percent(row.forecast)};
        };
        QCOMPARE(percentOf({0.2, 0.06}, 20'000), (QList<int>{26, 26, 27}));
        QCOMPARE(percentOf({0.2, 0.06, 0.5}, 520'000), (QList<int>{26, 76, 77}));
        QCOMPARE(percentOf({0.2, 1}, 3 * kOneNode), (QList<int>{120, 320, 321}));
        QCOMPARE(percentOf({.otherThreads = 0.2, .usage = {.at = {}, .share = 0.25}}, 0),
                 (QList<int>{20, 80, 81}));
    }

    void autoBalance_ignoresAWorkerThatCatchesUp_butNotOneThatNeverDoes()
    {
        CoordinatorRig rig;
        QVERIFY(rig.ask({.body = BalanceCommand{BalanceMode::kAuto}}).ok);
        for (std::uint32_t id = 0; id < 8; ++id)
            rig.metered[id] = {.otherThreads = 0.1};
        rig.world.runFor(15s);
        const MeteredWorker restarted{.otherThreads = 1.5, .lagMs = 5000};
        rig.metered[0] = restarted;
        rig.world.runFor(30s);
        QCOMPARE(rig.status().partitions.front().load, kOneNode / 2 * 3);
        rig.metered[0].otherThreads = 0.1;
        rig.metered[0].lagMs = 0;
        rig.world.runFor(25s);
        QCOMPARE(rig.starts, 8);
        rig.metered[0] = restarted;
        rig.world.runFor(95s);
        QCOMPARE(rig.starts, 9);
    }

    void dryRunsAndRefusals_changeNothing()
    {
        CoordinatorRig rig;
        const MovePartitionCommand move{0, "b"};
        QCOMPARE(rig.ask({.dryRun = true, .body = move}).message,
                 "dry run: partition 0 moves from a to b");
        QCOMPARE(rig.ask({.expectVersion = 99, .body = move}).code, Errc::kStale);
        QCOMPARE(rig.ask({.body = move}, PeerRole::kViewer).code, Errc::kReadOnly);
        QCOMPARE(rig.ask({.body = MovePartitionCommand{8, "b"}}).code, Errc::kNotFound);
        QCOMPARE(rig.ask({.body = MovePartitionCommand{0, "x"}}).code, Errc::kNotFound);
        QVERIFY(rig.ask({.body = CheckpointCommand{}}).message.find("--partition") != Bytes::npos);
        QCOMPARE(rig.starts, 8);
    }

    void commandForAPartition_reachesItsWorker_withTheClientsRole()
    {
        CoordinatorRig rig;
        const Command checkpoint{.body = CheckpointCommand{}, .partition = 3};
        QCOMPARE(rig.ask(checkpoint).message, "d for ann (key ffffffff)");
        QCOMPARE(rig.ask(checkpoint, PeerRole::kViewer).code, Errc::kReadOnly);
        const auto one = rig.ask<ClusterSnapshot>({.body = StatusCommand{}, .partition = 3});
        QVERIFY(one.partition == 3 && one.shards.size() == 1);
        QCOMPARE(rig.ask({.body = TailCommand{}, .partition = 8}).code, Errc::kNotFound);
    }

    void epochBelowThePartitionLogs_isRaised()
    {
        CoordinatorRig rig;
        rig.claims[2] = {40};
        QCOMPARE(rig.countsAfter(3s), "2222");
        QCOMPARE(rig.status().partitions[2].epoch.value, 41U);
    }

    void randomFaults_endWithOneWorkerPerPartition()
    {
        for (std::uint64_t seed = 1; seed <= 6; ++seed) {
            CoordinatorRig rig("abcd", seed);
            rig.world.network().setFaults(
                {.lossPerMille = 30, .duplicatePerMille = 50, .reorderPerMille = 100});
            SplitMix64 random(seed);
            for (int fault = 0; fault < 12; ++fault) {
                const auto name = static_cast<char>('a' + random.next() % 4);
                const Nanos span = 100ms * static_cast<int>(random.next() % 40);
                if (fault % 3 == 0) rig.crash(name);
                if (fault % 3 == 1) rig.isolated = {name};
                if (fault % 3 == 2) rig.world.pause(rig.machines.at(name).process, span);
                rig.world.runFor(span);
                rig.boot(name);
            }
            rig.isolated.clear();
            rig.world.network().setFaults({});
            rig.world.runFor(30s);
            std::size_t workers = 0;
            for (const auto& [name, one] : rig.machines)
                workers += one.running.size();
            QCOMPARE(workers, 8U);
            QCOMPARE(rig.count(PartitionState::kRunning), 8);
        }
    }
};

QTEST_GUILESS_MAIN(CoordinatorTest)
#include "tst_coordinator.moc"
