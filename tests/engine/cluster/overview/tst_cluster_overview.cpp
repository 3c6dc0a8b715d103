// The pure parts of the one view of a partitioned cluster.
#include "engine/cluster/overview/command_routes.h"
#include "engine/cluster/overview/event_log.h"
#include "engine/cluster/overview/machine_loss.h"
#include "engine/cluster/overview/partition_details.h"
#include "engine/cluster/partition/coordinator/cluster_numbers.h"

#include <QTest>

using namespace foreshard;

namespace {

constexpr ShardId kOfSecond{1'000'003};

// Partition P is on the machine "mP" with node P, and m0 leads.
ClusterSnapshot clusterOf(std::uint32_t partitions)
{
    ClusterSnapshot status;
    for (std::uint32_t id = 0; id < partitions; ++id) {
        status.partitions.push_back({.id = id, .owner = "m" + std::to_string(id)});
        MachineSnapshot& machine = status.machines.emplace_back();
        machine.name = status.partitions.back().owner;
        machine.node = id;
        machine.leads = id == 0;
        status.nodes.push_back({NodeId{id}, NodeState::kUp});
    }
    return status;
}

ShardSnapshot& addShard(ClusterSnapshot& status, ShardId id, std::uint32_t stage = 0)
{
    ShardSnapshot& shard = status.shards.emplace_back();
    shard.id = id;
    shard.stage = stage;
    return shard;
}

CommandReply replyOf(const std::string& message, bool ok = true)
{
    CommandReply reply;
    reply.ok = ok;
    reply.code = Errc::kBusy;
    reply.message = message;
    return reply;
}

}  // namespace

class ClusterOverviewTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void text_getsTheClustersNumbers_exceptInQuotes()
    {
        QCOMPARE(textInCluster(2, "the key's shard 0, 'shard 1', plan 7 on node 3 of 2 shards"),
                 "the key's shard 2000000, 'shard 1', plan 2000007 on node 3 of 2 shards");
        QCOMPARE(textInCluster(2, "shard 4294967295 and 'shard 1"),
                 "shard 4294967295 and 'shard 1");
        QCOMPARE(textInCluster(1, "shard 4: this shard 12 %"), "shard 1000004: this shard 12 %");
    }

    void details_areRenumbered_bounded_andMergedByTime()
    {
        ClusterSnapshot engine;
        addShard(engine, {3}).hasCheckpoint = true;
        engine.checkpoints.resize(512);
        engine.plans = {{5, "ann", "move shard 3", 20}, {kNumbersPerPartition, "ann", "", 30}};
        const ClusterSnapshot second = detailsOf(engine, 1, 256);
        engine.plans = {{9, "bob", "move shard 3", 40}};
        const ClusterSnapshot first = detailsOf(engine, 0, 2);
        ClusterSnapshot status;
        addDetails(status, {&first, &second});
        QCOMPARE(status.shards.at(1).id, kOfSecond);
        QCOMPARE(status.shards[1].lastCheckpoint.shard, kOfSecond);
        QCOMPARE(status.checkpoints.size(), 256U + 8U);
        QCOMPARE(status.plans.size(), 2U);
        QCOMPARE(status.plans[0].index, 1'000'005U);
        QCOMPARE(status.plans[0].reason, "move shard 1000003");
    }

    void move_isDividedAmongPartitions()
    {
        const auto routes = routeCommand(MoveCommand{{{2}, kOfSecond, {1}}, {1}}, clusterOf(2));
        QCOMPARE(routes->size(), 2U);
        QCOMPARE(std::get<MoveCommand>(routes->at(0)).shards.size(), 2U);
        QCOMPARE(std::get<MoveCommand>(routes->at(1)).shards.at(0), ShardId{3});
        QCOMPARE(routeCommand(MoveCommand{{kOfSecond}, {0}}, clusterOf(1)).error().code,
                 Errc::kNotFound);
        QVERIFY(!routeCommand(SplitCommand{kOfSecond, {7}}, clusterOf(2)).ok());
        QVERIFY(!isRouted(DrainCommand{}));
    }

    void merge_acrossPartitions_isRefused()
    {
        const PlanStep step{PlanStepKind::kMerge, {1}, {}, {}, kOfSecond};
        QVERIFY(!routeCommand(PlanCommand{{step}}, clusterOf(2)).ok());
        const auto routes = routeCommand(MergeCommand{{1'000'001}, kOfSecond}, clusterOf(2));
        QCOMPARE(std::get<MergeCommand>(routes->at(1)).ends, ShardId{3});
    }

    void undo_withoutANumber_takesTheNewestPlanThatCanBeUndone()
    {
        ClusterSnapshot status = clusterOf(2);
        QVERIFY(!routeCommand(UndoCommand{}, status).ok());
        status.plans = {
            {4, "", "", 0}, {1'000'005, "", "", 0}, {6, "", "", 0, "undone"}, {7, "", "", 0}};
        status.plans.back().undoes = true;
        QCOMPARE(std::get<UndoCommand>(routeCommand(UndoCommand{}, status)->at(1)).plan, 5U);
        QVERIFY(!routeCommand(UndoCommand{1'000'000}, status).ok());
        QVERIFY(!routeCommand(CancelCommand{}, status).ok());
    }

    void isolate_goesWhereTheKeyIsHot_inOneStage()
    {
        ClusterSnapshot status = clusterOf(3);
        addShard(status, {1}, 1).hottestKey = "k";
        addShard(status, {1'000'001}, 1).hottestKey = "k";
        addShard(status, kOfSecond, 2).hottestKey = "k";
        QCOMPARE(routeCommand(IsolateCommand{"k", kAnyNode}, status).error().code, Errc::kInvalid);
        QCOMPARE(routeCommand(IsolateCommand{"j", kAnyNode}, status).error().code, Errc::kNotFound);
        QCOMPARE(routeCommand(IsolateCommand{"k", kAnyNode, 1, 1}, status)->size(), 2U);
        QCOMPARE(routeCommand(IsolateCommand{"k", kAnyNode, 1, 2}, status)->begin()->first, 1U);
    }

    void results_shareOneLimit()
    {
        const auto routes = routeCommand(ResultsCommand{}, clusterOf(8));
        QCOMPARE(routes->size(), 8U);
        QCOMPARE(std::get<ResultsCommand>(routes->at(7)).bytesMax, ResultsCommand::kBytesMax / 4);
    }

    void replies_sayWhatFailed_andWhatDidNot()
    {
        QCOMPARE(combineReplies({{0, replyOf("done")}, {1, replyOf("done")}}).message, "done");
        const CommandReply mixed =
            combineReplies({{0, replyOf("shard 1 moves")}, {1, replyOf("shard 3 is busy", false)}});
        QVERIFY(!mixed.ok);
        QCOMPARE(mixed.code, Errc::kBusy);
        QCOMPARE(mixed.message,
                 "partition 1: shard 1000003 is busy; the rest succeeded: partition 0: shard 1 "
                 "moves");
    }

    void machineLoss_includesDetection_theElection_andTheOtherPartitions()
    {
        ClusterSnapshot status = clusterOf(2);
        addShard(status, kOfSecond).node = {1};
        addShard(status, {1'000'004}).recoveryEstimateMs = 30;  // on a guest
        ClusterSnapshot crowded = status;
        crowded.partitions.push_back({.id = 2, .owner = "m1", .recoveryEstimateMs = 10'000});
        estimateMachineLoss(status);
        estimateMachineLoss(crowded);
        const std::int64_t alone = status.partitions[1].recoveryEstimateMs;
        QVERIFY(alone > 1000);
        QVERIFY(status.partitions[0].recoveryEstimateMs > alone);
        QVERIFY(crowded.partitions[1].recoveryEstimateMs > alone + 5000);
        QCOMPARE(status.shards[0].recoveryEstimateMs, alone);
        QCOMPARE(status.shards[1].recoveryEstimateMs, 1030);
    }

    void eventLog_keepsTheNewestEvents_acrossLeaders()
    {
        ControlState state;
        std::uint64_t seq = 0;
        for (const int count : {3, 5000, 2}) {
            EventLog log(state);
            HistoryEvent event;
            event.code = EventCode::kNodeFailed;
            event.severity = EventSeverity::kWarning;
            event.text = std::string(count == 2 ? 100'000 : 20, 'x');
            for (int i = 0; i < count; ++i)
                log.add({++seq, event});
            for (const BlobWritten& blob : log.takeChanges())
                state.blobs[blob.key] = blob.value;
            QVERIFY(log.takeChanges().empty());
        }
        const std::vector<LoggedEvent> events = EventLog::read(state);
        QCOMPARE(state.blobs.size(), EventLog::kPagesMax);
        QCOMPARE(events.back().seq, seq);
        QCOMPARE(events.front().seq + events.size() - 1, seq);
        QCOMPARE(events.back().event.text.size(), EventLog::kTextBytesMax);
        QCOMPARE(events.back().event.kind, EventKind::kRecovery);
        QCOMPARE(events.back().event.severity, EventSeverity::kWarning);
    }
};

QTEST_GUILESS_MAIN(ClusterOverviewTest)
#include "tst_cluster_overview.moc"
