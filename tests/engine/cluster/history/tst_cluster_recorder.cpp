// What a cluster records of its failures, moves and partitions, across changes of the leader.
#include "engine/cluster/history/cluster_recorder.h"
#include "engine/cluster/history/history_feed.h"
#include "engine/cluster/history/lasting_counters.h"
#include "engine/cluster/history/milestone_tracker.h"
#include "engine/common/model/scaling/recovery_cause.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/read_picture.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

struct RecordedRig : CoordinatorRig {
    RecordedRig() : CoordinatorRig("")
    {
        const HistoryOutlet outlet{[this](HistoryEntry one) { entries.push_back(std::move(one)); },
                                   [this](ClusterSnapshot one) { sample = std::move(one); }};
        onHistory = [this](HistoryEntry one) { events.push_back(std::move(one)); };
        services.emplace_back(std::bind_front(makeClusterRecorder, outlet));
        for (const char name : {'a', 'b', 'c', 'd'})
            boot(name);
        world.runFor(8s);
    }
    std::vector<Milestone> all(MilestoneKind kind)
    {
        std::vector<Milestone> found = status().milestones;
        std::erase_if(found, [kind](const Milestone& one) { return one.kind != kind; });
        return found;
    }

    std::vector<HistoryEntry> entries;
    std::vector<HistoryEntry> events;
    ClusterSnapshot sample;
};

ClusterSnapshot engineWith(std::size_t shards)
{
    ClusterSnapshot engine;
    for (std::uint32_t id = 0; id < shards; ++id)
        engine.shards.emplace_back().id = {id};
    return engine;
}

FeedBatch batchOf(const std::optional<Bytes>& bytes)
{
    return decodeHistoryValue<FeedBatch>(bytes.value()).value();
}

}  // namespace

class ClusterRecorderTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void leaderCrash_isMeasuredOnce_andKnownToLaterLeaders()
    {
        RecordedRig rig;
        const char first = rig.leader();
        const WallMillis crashedMs = rig.status().wallMs;
        rig.crash(first);
        rig.world.runFor(10s);
        const std::vector<Milestone> failures = rig.all(MilestoneKind::kMachineFailure);
        QCOMPARE(std::ssize(failures), 1);
        const Milestone& failure = failures.front();
        QCOMPARE(failure.machine, std::string(1, first));
        QVERIFY(std::abs(failure.wallMs - crashedMs) < 300);
        QVERIFY(failure.detectedMs > crashedMs + 1000 && failure.endedMs > failure.detectedMs);
        QCOMPARE(std::ssize(failure.partitions), 2);
        QCOMPARE(std::ranges::count(failure.targets, failure.machine), 0);

        rig.boot(first);
        rig.world.runFor(20s);
        rig.crash(rig.leader());
        rig.world.runFor(10s);
        QCOMPARE(std::ssize(rig.all(MilestoneKind::kMachineFailure)), 2);
        QVERIFY(rig.all(MilestoneKind::kMachineFailure).front() == failure);
        QCOMPARE(std::ssize(rig.all(MilestoneKind::kMachineReturn)), 1);
        QCOMPARE(rig.all(MilestoneKind::kPartitionMove).back().targets.at(0), failure.machine);
    }

    void lag_coversTheOutageOfAPartition()
    {
        RecordedRig rig;
        rig.crash('d');
        std::int64_t mostMs = 0;
        for (int i = 0; i < 100; ++i) {
            rig.world.runFor(50ms);
            mostMs = std::max(mostMs, rig.status().flow.lagMs);
        }
        const Milestone failure = rig.all(MilestoneKind::kMachineFailure).at(0);
        QVERIFY(mostMs >= failure.detectedMs - failure.wallMs && mostMs > 0);
        QCOMPARE(rig.status().flow.lagMs, 0);
    }

    void machine_thatRestartsBeforeItIsMissed_hasFailed()
    {
        RecordedRig rig;
        rig.crash('d');
        rig.boot('d');
        rig.world.runFor(5s);
        QVERIFY(rig.all(MilestoneKind::kMachineFailure).at(0).endedMs > 0);
    }

    void briefSilence_withASlowFailover_lastsUntilTheNewOwnerRuns()
    {
        RecordedRig rig;
        for (const char name : {'a', 'b', 'c'})
            rig.disks[name]->slowSyncs("", 400ms, 400ms);
        rig.isolated.insert('d');
        while (rig.all(MilestoneKind::kMachineFailure).empty())
            rig.world.runFor(10ms);
        rig.isolated.clear();
        rig.world.runFor(5s);
        const Milestone failure = rig.all(MilestoneKind::kMachineFailure).at(0);
        QVERIFY(failure.endedMs - failure.detectedMs >= 400);
        QCOMPARE(std::ranges::count(failure.targets, "d"), 0);
    }

    void restartOfTheWholeCluster_isNoFailure()
    {
        RecordedRig rig;
        for (const char name : {'a', 'b', 'c', 'd'}) {
            rig.crash(name);
            rig.boot(name);
        }
        rig.world.runFor(10s);
        QVERIFY(rig.all(MilestoneKind::kMachineFailure).empty());
    }

    void workerExit_isAFailureWithItsCause()
    {
        RecordedRig rig;
        ScriptedMachine& machine = rig.machines.at('d');
        const std::string cause = std::string(400, 'a') + ".csv is a copy: move it";
        machine.end(machine.running.begin()->first, cause);
        rig.world.runFor(3s);
        const Milestone failure = rig.all(MilestoneKind::kWorkerFailure).at(0);
        QCOMPARE(failure.detail, cause);
        QVERIFY(failure.endedMs > failure.wallMs);
    }

    void batch_isRecordedOnce_andOnlyFromTheOwner()
    {
        RecordedRig rig;
        const std::uint32_t partition = rig.machines.at('d').running.begin()->first;
        const auto send = [&](char from, std::uint64_t worker) {
            HistoryFeed feed({partition, 8, worker});
            feed.add(CheckpointInfo{});
            rig.machines.at(from).machine.route(
                partition, {FeedBatch::kService, {}, {}, feed.next({}, engineWith(3)).value()});
            rig.world.runFor(2s);
        };
        send('d', 1);
        send('d', 1);
        send('a', 2);
        QCOMPARE(std::ssize(rig.entries), 1);
        QCOMPARE(partitionOfShard(std::get<CheckpointInfo>(rig.entries[0]).shard), partition);
        QCOMPARE(std::ssize(rig.sample.shards), 3);
    }

    void counters_ofALostLeadersWorkers_remainInTheTotal()
    {
        RecordedRig rig;
        rig.sinkRows = 10;  // of each worker
        rig.world.runFor(7s);
        const std::uint64_t before = rig.status().sink.rows;
        QCOMPARE(before, std::uint64_t{80});
        rig.crash(rig.leader());
        rig.world.runFor(10s);
        QCOMPARE(rig.status().sink.rows, before + 20);
    }

    // A console merges the two lists by time and text.
    void command_readsTheSameInTheStatusAndInTheHistory()
    {
        RecordedRig rig;
        Command command;
        command.body = BalanceCommand{};
        QVERIFY(rig.ask(command).ok);
        const QTemporaryDir folder;
        const std::string path = folder.path().toStdString() + "/history";
        QVERIFY(HistoryStore::open(path, 0).value()->write(rig.events, {}).ok());
        const EventSnapshot stored = readHistoryPeriod(path, {0, INT64_MAX})->events.back();
        QCOMPARE(stored.kind, EventKind::kCommand);
        QCOMPARE(stored.text, rig.status().events.back().text);
        QCOMPARE(stored.wallMs, rig.status().events.back().wallMs);
    }

    void feed_repeatsUntilConfirmed_andIsSilentWhileIdle()
    {
        HistoryFeed feed({1, 2, 7});
        const ClusterSnapshot engine = engineWith(2);
        feed.add(CheckpointInfo{});
        for (const Nanos at : {0s, 1s})
            QCOMPARE(std::ssize(batchOf(feed.next(Instant{} + at, engine)).lists.checkpoints), 1);
        feed.heard({7, 1});
        QVERIFY(!feed.next(Instant{} + 1h, engine));
        feed.heard({});
        QVERIFY(batchOf(feed.next(Instant{} + 1h, engine)).lists.checkpoints.empty());
    }

    void feed_inAStorm_isBounded_andKeepsRecoveries()
    {
        HistoryFeed feed({0, 64, 1});
        for (int i = 0; i < 5000; ++i)
            feed.add(CheckpointInfo{});
        for (int i = 0; i < 5000; ++i)
            feed.add(RecoverySnapshot{});
        ClusterSnapshot engine = engineWith(100);
        engine.shards.back().actual = 1;
        const ClusterSnapshot lists = batchOf(feed.next({}, engine)).lists;
        QCOMPARE(std::ssize(lists.checkpoints), 64);
        QCOMPARE(lists.recoveries.size(), HistoryFeed::kWaitingMax - 64);
        QCOMPARE(lists.shards.size(), HistoryFeed::kShardsMax / 64);
        QCOMPARE(lists.shards.back().id.value, 99U);
    }

    void manyMoves_doNotDisplaceAFailure()
    {
        const CoordinatorView view(1, {});
        MilestoneTracker tracker(view, {}, {});
        tracker.add({MilestoneKind::kMachineFailure, 1});
        for (WallMillis at = 2; at < 300; ++at)
            tracker.add({MilestoneKind::kPartitionMove, at});
        const std::vector<Milestone>& kept = tracker.book().milestones;
        QCOMPARE(kept.size(), MilestoneTracker::kMilestonesMax);
        QVERIFY(kept.front().wallMs == 1 && kept.back().wallMs == 299);
    }

    void startOfAWorker_isARecoveryUnlessItWasPlanned()
    {
        const RecoverySnapshot start{.wallMs = 3900, .shard = {1'000'002}, .totalMs = 270};
        Milestone cause{MilestoneKind::kMachineFailure, 1000, 2100, 4000, "a", {1}};
        QCOMPARE(attributed(start, {cause})->totalMs, 2900);
        QCOMPARE(attributed(start, {cause})->detectMs, 1100);
        RecoverySnapshot ofGuest = start;
        ofGuest.cause = RestoreCause::kNodeSilent;
        QCOMPARE(attributed(ofGuest, {cause})->totalMs, 2900);
        cause.kind = MilestoneKind::kDeployment;
        QVERIFY(attributed(ofGuest, {cause}) == ofGuest);
        QVERIFY(!attributed(start, {cause}));
        cause.partitions = {0};
        QVERIFY(attributed(start, {cause}) == start);
    }

    void blobs_ofVersion1_stayReadable()
    {
        const auto bytes = [](const char* hex) { return QByteArray::fromHex(hex).toStdString(); };
        const MilestoneBook milestones{
            {{MilestoneKind::kPartitionMove, 5, 6, 7, "a", {2}, {"b"}, "", 4}}, {{"a", 9}}, 8, 1};
        const Bytes stored = bytes("01 01 03050607 0161 0102 010162 00 04 01016109 08 0101");
        QVERIFY(decodeHistoryValue<MilestoneBook>(stored) == milestones);
        QVERIFY(!decodeHistoryValue<MilestoneBook>('\2' + stored.substr(1)));
        const CounterBook counters{8, {0, 0, {1, 2, 3, 4}}, {{2, 1, {5, 6, 7, 8}}}};
        QVERIFY(decodeHistoryValue<CounterBook>(bytes("01 08 000001020304 01 020105060708"))
                == counters);
    }
};

QTEST_GUILESS_MAIN(ClusterRecorderTest)
#include "tst_cluster_recorder.moc"
