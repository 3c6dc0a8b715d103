// The timeline, the past and the health of a partitioned cluster.
#include "tests/support/paint_counter.h"
#include "tests/ui/timeline/edited_link.h"
#include "ui/bridge/health/happenings.h"
#include "ui/bridge/paced_redraw.h"
#include "ui/bridge/stage_names.h"
#include "ui/cluster/leader_rules.h"
#include "ui/cluster/raft_view.h"
#include "ui/heatmap/heatmap_grid.h"
#include "ui/models/checkpoint_status.h"
#include "ui/models/raft_log_model.h"
#include "ui/models/raft_member_model.h"
#include "ui/timeline/timeline_view.h"
#include "ui/timeline/timeline_widget.h"
#include "ui/views/events_view.h"
#include "ui/window/status/drawer_rows.h"

#include <QAbstractButton>
#include <QLabel>
#include <QTableView>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

// Three machines, each with a partition whose two shards have the checkpoints 1 and 2.
struct ClusterPage {
    EditedLink link;
    ClusterSnapshot& now = link.now;
    EngineBridge bridge{link};
    Theme theme;
    TimelineView view{bridge, theme};
    TimelineWidget& timeline = view.timeline();

    ClusterPage()
    {
        now.wallMs = 1'800'000'000'000;
        now.state = EngineState::kRunning;
        now.listsRestorable = true;
        now.stages.emplace_back().name = "paid";
        now.raft.term = 1;
        now.raft.terms = {{1, 0, now.wallMs}};
        for (std::uint32_t id = 0; id < 3; ++id)
            addMachine(id);
        view.resize(1050, 620);
        view.show();
        for (int i = 0; i < 5; ++i)
            link.publish();
    }
    void addMachine(std::uint32_t id)
    {
        MachineSnapshot& machine = now.machines.emplace_back();
        machine.name = 'm' + std::to_string(id);
        machine.member = machine.node = id;
        machine.lastHeardMs = 0;
        now.nodes.push_back({{id}, NodeState::kUp});
        now.raft.members.push_back({id});
        now.partitions.push_back(
            {.id = id, .owner = machine.name, .state = PartitionState::kRunning});
        for (const std::uint32_t stage : {0U, 1U}) {
            ShardSnapshot& shard = now.shards.emplace_back();
            shard.id = shard.lastCheckpoint.shard = {id * kNumbersPerPartition + stage};
            shard.node = {id};
            shard.stage = stage;
            shard.state = ShardState::kLive;
            shard.recoveryEstimateMs = 270;
            shard.lastCheckpoint.id = shard.restorable.emplace_back(CheckpointId{stage + 1});
            shard.lastCheckpoint.wallMs = now.wallMs;
            now.checkpoints.push_back(shard.lastCheckpoint);
        }
    }
    void loseLeader()
    {
        const WallMillis at = now.wallMs;
        now.milestones = {
            {MilestoneKind::kMachineFailure, at, at + 1100, at + 2900, "m0", {0}, {"m2"}}};
        now.raft.terms = {{1, 0, at - 5000, at}, {2, 1, at + 700}};
        now.raft.term = 2;
        now.raft.leader = 1;
        now.raft.members[0].lastHeardMs = now.machines[0].lastHeardMs = 3000;
        now.nodes[0].state = NodeState::kDead;
        now.partitions[0].owner = "m2";
        link.publish(3000);
    }
    bool paints(const QString& text)
    {
        PaintCounter counter{timeline.viewport()->width(), timeline.viewport()->height()};
        timeline.viewport()->render(&counter);
        return counter.counts().words.join(u' ').contains(text);
    }
    QString health() const
    {
        QString all;
        for (const HealthPart& part : healthOf(*bridge.snapshot()))
            all += part.text + u';';
        return all;
    }
};

template <class Widget>
Widget& namedIn(const QWidget& parent, const QString& start)
{
    for (Widget* one : parent.findChildren<Widget*>())
        if (!one->isHidden() && one->accessibleName().startsWith(start)) return *one;
    qFatal("no widget %s", qPrintable(start));
}

}  // namespace

class ClusterTimelineTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void largeCluster_isRedrawn_alsoIfNoSnapshotFollows()
    {
        EditedLink link;
        EngineBridge bridge{link};
        WallMillis drawnMs = 0;
        QWidget view;
        view.show();
        redrawWithSnapshots(bridge, &view, [&] { drawnMs = bridge.snapshot()->wallMs; });
        link.now.shards.resize(2000);
        for (const int passedMs : {1000, 100, 1000}) {
            link.publish(passedMs);
            QTRY_COMPARE(drawnMs, link.now.wallMs);
        }
    }

    void recoveryOfTheJob_ignoresThePartitionFilter()
    {
        ClusterPage page;
        IntervalGain& gain = page.now.intervalGain;
        gain.singleIntervalMs = 700;
        gain.singleBytesPerSecond = gain.singleCheckpointsPerSecond = 1;
        page.now.shards[2].recoveryEstimateMs = page.now.partitions[1].recoveryEstimateMs = 2000;
        page.bridge.setPartitionFilter(0);
        page.link.publish();
        QTRY_VERIFY(std::ranges::any_of(page.view.findChildren<QLabel*>(), [](const QLabel* label) {
            return label->text().startsWith(u"This job") && label->text().contains(u"270");
        }));
    }

    void lanes_coverAllPartitions_andNameTheirStageAndMachine()
    {
        ClusterPage page;
        QCOMPARE(page.timeline.scene().barCount(), std::size_t{6});
        QCOMPARE(page.timeline.order(), TimelineOrder::kStage);
        QCOMPARE(std::ssize(page.timeline.rows()), 2 + 6);
        for (const TimelineOrder order : {TimelineOrder::kNode, TimelineOrder::kStage}) {
            page.timeline.setOrder(order);
            for (const QString& text : {stageNamesOf(page.now).at(1), u"m2"_s, u"2.1"_s})
                QVERIFY2(page.paints(text), qPrintable(text));
        }
        page.bridge.setPartitionFilter(1);
        QCOMPARE(std::ssize(page.timeline.rows()), 2 + 2);
        QCOMPARE(page.view.checkpointRows().rowCount(), 2);
        QTest::keyClick(&page.timeline, Qt::Key_Left);
        QCOMPARE(std::ssize(page.timeline.rows()), 2);
    }

    void failure_hasALabel_thatExplainsIt()
    {
        ClusterPage page;
        page.loseLeader();
        auto& failure = namedIn<QAbstractButton>(page.view, u"m0 failed, recovered in 2.9"_s);
        auto& election = namedIn<QAbstractButton>(page.view, u"m1 elected leader"_s);
        QVERIFY(!failure.geometry().intersects(election.geometry()));
        QTest::mouseClick(&failure, Qt::LeftButton);
        const QWidget& details = *page.view.details();
        QVERIFY(namedIn<QLabel>(details, u"Detected after"_s).text().startsWith(u"1.1"));
        QCOMPARE(namedIn<QLabel>(details, u"Resumed on"_s).text(), u"m2"_s);
        QCOMPARE(page.timeline.scene().barCount(), std::size_t{6});
        QCOMPARE(happeningsOf({}, page.now).at(0).text, failure.accessibleName());
    }

    void labels_withoutRoom_joinTheNearestOne()
    {
        const auto placed = placeMarks(std::vector(10, MarkRequest{790, 200}), 800);
        QCOMPARE(std::ssize(placed), PlacedMark::kLines);
        QCOMPARE(std::ssize(placed.front().marks), 10 - PlacedMark::kLines + 1);
    }

    void checkpointIds_ofOtherPartitionsAndGenerations_areNotConfused()
    {
        ClusterPage page;
        const CheckpointInfo old = page.now.checkpoints[0];
        page.now.savepoints = {{"a", page.now.wallMs, page.now.checkpoints[2]}};
        QCOMPARE(checkpointStatus(old, page.now), CheckpointStatus::kRestorable);
        page.now.milestones = {
            {.kind = MilestoneKind::kDeployment, .wallMs = page.now.wallMs, .detail = "new"}};
        CheckpointInfo& again = page.now.shards[0].lastCheckpoint;
        again.wallMs = page.now.wallMs + 1;
        page.now.checkpoints = {again};
        page.link.publish();
        QCOMPARE(checkpointStatus(old, page.now), CheckpointStatus::kDeleted);
        page.timeline.selectCheckpoint(again);
        QCOMPARE(page.timeline.selected()->wallMs, again.wallMs);
    }

    void rewinding_showsThePartitionsMachinesAndCountersOfThatTime()
    {
        ClusterPage page;
        const WallMillis before = page.now.wallMs;
        page.now.sink.rows = page.now.recordsApplied = 500;
        page.loseLeader();
        page.link.publish();
        page.bridge.rewind(before);
        QCOMPARE(page.bridge.snapshot()->partitions.at(0).owner, std::string("m0"));
        QVERIFY(page.bridge.snapshot()->machines.at(0).leads);
        QVERIFY(page.bridge.snapshot()->sink.rows + page.bridge.snapshot()->recordsApplied == 0);
        QVERIFY(!page.health().contains(u"unreachable"));
        page.bridge.rewind(before + 3500);
        QVERIFY(page.health().contains(u"machine m0 is unreachable"));
    }

    void rewinding_toJustAfterAnElection_showsTheNewLeader()
    {
        ClusterPage page;
        const WallMillis failed = page.now.wallMs;
        page.loseLeader();
        page.link.publish();

        page.bridge.rewind(failed + 1500);

        QCOMPARE(page.bridge.snapshot()->wallMs, failed + 1500);
        QVERIFY(page.bridge.snapshot()->machines.at(1).leads);
        QCOMPARE(page.bridge.snapshot()->shards.size(), 6U);
        QVERIFY(page.health().contains(u"machine m0 is unreachable"));
    }

    void events_ofANewLeader_areListedOnce_whateverTheirNumbers()
    {
        ClusterPage page;
        page.now.events = {{900, page.now.wallMs, {}, {}, "old"}};
        page.link.publish();
        page.now.events.insert(page.now.events.begin(), {1, page.now.wallMs, {}, {}, "new"});
        page.loseLeader();
        QCOMPARE(std::ssize(page.bridge.history().events()), 2);
    }

    void audit_listsACommandOfThisConsoleOnce()
    {
        ClusterPage page;
        const std::uint64_t id = page.bridge.send(CheckpointCommand{}, u"Checkpoint"_s);
        QVERIFY(id != 0);
        page.now.events = {{1, page.now.wallMs, {}, {}, "checkpoint", EventCode::kCommandReceived}};
        page.link.publish();
        CommandReply reply;
        reply.id = id;
        page.bridge.commands().answered(reply);
        QCOMPARE(std::ssize(auditRows(page.now, page.bridge.history(), page.bridge.commands())), 1);
    }

    void controlLog_namesMachines()
    {
        ClusterPage page;
        page.now.partitions.clear();
        page.now.raft.recent.emplace_back().reason = "from node 1 to node 2, not node 12";
        page.link.publish();
        RaftView raft(page.bridge, page.theme);
        raft.show();
        const QAbstractItemModel& log = *namedIn<QTableView>(raft, u"Control log"_s).model();
        QCOMPARE(log.index(0, RaftLogModel::kReason).data().toString(),
                 u"from m1 to m2, not node 12"_s);
    }

    void outage_thatTwoLeadersReport_isOneAlert_untilItIsResolved()
    {
        ClusterPage page;
        page.loseLeader();
        for (const std::uint64_t seq : {1U, 2U}) {
            page.now.events = {
                {seq, page.now.wallMs, EventSeverity::kWarning, {}, "m0", EventCode::kNodeFailed}};
            page.link.publish(2000);
        }
        const auto rows = [&page] { return alertRows({}, 0, page.bridge.history()); };
        QCOMPARE(std::ssize(rows()), 1);
        QCOMPARE(rows().at(0).state, u"warning"_s);
        page.now.nodes[0].state = NodeState::kUp;
        page.now.raft.members[0].lastHeardMs = 0;
        page.link.publish();
        QCOMPARE(rows().at(0).state, u"resolved"_s);
    }

    void drawerEvents_nameShardsAndMachinesAsTheBoardDoes()
    {
        ClusterPage page;
        page.now.events = {{1, page.now.wallMs, {}, {}, "shard 2000001: node 0 to node 2"}};
        page.link.publish();

        QCOMPARE(eventRows(page.now, page.bridge.history()).at(0).text, u"shard 2.1: m0 to m2"_s);
    }

    void restartOfADeployment_isNoAlert_unlessItTakesLong()
    {
        ClusterPage page;
        page.now.milestones = {{MilestoneKind::kDeployment, page.now.wallMs}};
        page.now.shards[0].state = ShardState::kRestoring;
        page.link.publish();
        QVERIFY(!page.health().contains(u"restoring"));
        page.link.publish(60'000);
        QVERIFY(page.health().contains(u"restoring"));
    }

    void heatmapScale_ignoresABriefSpike()
    {
        ClusterPage page;
        for (int second = 0; second < 30; ++second) {
            page.now.shards[0].actual = second == 10 ? kOneNode : kOneNode / 100;
            page.link.publish();
        }
        HeatmapGrid grid;
        grid.show(page.bridge.history(),
                  {{ShardId{}}, ShardMetric::kLoad, page.now.wallMs - 30'000, page.now.wallMs});
        QVERIFY(grid.scaleTop() > 0 && grid.scaleTop() < grid.highest() / 10);
    }

    void events_thatAreOnlyStored_appearWithoutReconnecting()
    {
        ClusterPage page;
        page.now.partitions.clear();
        page.link.stored.emplace().events = {{1, page.now.wallMs, {}, {}, "the model is new"}};
        const auto listed = [&page] {
            page.link.publish(1);
            return std::ssize(page.bridge.history().events());
        };
        QCOMPARE(listed(), 0);
        EventsView events(page.bridge, page.theme);
        events.show();
        QTRY_COMPARE_WITH_TIMEOUT(listed(), 1, 60'000);
    }

    void deadMember_isNoFollower_andNoReserve()
    {
        ClusterPage page;
        page.loseLeader();
        RaftMemberModel model;
        model.observe(page.now.raft, page.now.machines);
        QVERIFY(model.index(0, RaftMemberModel::kRole).data().toString().contains(u"unreachable"));
        QVERIFY(membershipText(page.now.raft).startsWith(u"Only 2 of 3"));
        QVERIFY(!membershipText(page.now.raft).contains(u"may fail"));
        QVERIFY(!transferObstacle(page.now, 0).isEmpty() && !failoverObstacle(page.now).isEmpty());
        QVERIFY(transferObstacle(page.now, 2).isEmpty());
        QVERIFY(page.health().contains(u"no spare control machine"));
    }

    void recoveryEstimate_isThatOfAPartition_andYieldsToAMeasurement()
    {
        ClusterPage page;
        page.loseLeader();
        QVERIFY2(page.health().contains(u"last recovery: 2.9"), qPrintable(page.health()));
        page.now.milestones.clear();
        page.now.partitions.front().recoveryEstimateMs = 1700;
        page.link.publish();
        QVERIFY2(page.health().contains(u"worst-case recovery: 1.7"), qPrintable(page.health()));
    }

    void text_namesAShardInEitherNotation()
    {
        for (const QString& text : {u"shard 2.3 moves"_s, u"see shard 2000003."_s})
            QCOMPARE(targetOf(text).shard, std::optional(ShardId{2'000'003}));
    }

    void unreadableSource_isNotIdle()
    {
        ClusterPage page;
        const Sighting seen{LinkState::kConnected};
        QCOMPARE(conditionOf(seen, &page.now, page.bridge.history()), Condition::kIdle);
        page.now.source.problem = "the broker is unreachable";
        QCOMPARE(conditionOf(seen, &page.now, page.bridge.history()), Condition::kRunning);
    }
};

QTEST_MAIN(ClusterTimelineTest)
#include "tst_cluster_timeline.moc"
