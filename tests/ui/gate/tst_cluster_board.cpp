// The board, the inspector, the drills and the partition filter on a partitioned cluster.
#include "app/links/console_rehearsal.h"
#include "tests/support/partitions.h"
#include "tests/support/shown_words.h"
#include "tests/ui/gate/gate_rig.h"
#include "ui/board/board_view.h"
#include "ui/bridge/partition_texts.h"
#include "ui/cluster/drill_texts.h"
#include "ui/cluster/drills_view.h"
#include "ui/inspector/inspector_panel.h"
#include "ui/window/page_stack.h"
#include "ui/window/status/status_message_bar.h"

#include <QComboBox>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

constexpr ShardId kGuestShard{1'000'003};

// Partitions 0 to 3 are on m0, m2, m5 and m9, each with a load of 50 %.
struct ClusterRig : GateRig {
    Theme theme;
    BoardView view{bridge, theme};
    ShardBoard& board = view.board();

    ClusterRig()
    {
        for (NodeSnapshot& node : link.now.nodes)
            node.load = node.predicted = 400'000;
        divideIntoPartitions(link.now, 4);
        view.resize(1050, 620);
        view.show();
        link.publish();
    }
    ShardSnapshot& guest() { return link.now.shards.at(7); }
    void hover(QPoint from, NodeId node)
    {
        QTest::mousePress(board.viewport(), Qt::LeftButton, {}, from);
        QTest::mouseMove(board.viewport(), board.columnRect(node).center());
    }
    void drop(NodeId node)
    {
        QTest::mouseRelease(board.viewport(), Qt::LeftButton, {}, board.columnRect(node).center());
        QCoreApplication::processEvents();
    }
    void dragFirstPartition(NodeId node)
    {
        hover(board.headerRect({{0}, 0}).center(), node);
        drop(node);
    }
    ClusterPlanCommand appliedPlan() const
    {
        return std::get<ClusterPlanCommand>(link.applied.at(0));
    }
};

QComboBox& shownBox(const QWidget& widget, const QString& name)
{
    for (QComboBox* box : widget.findChildren<QComboBox*>())
        if (box->isVisible() && box->accessibleName() == name) return *box;
    qFatal("no box: %s", qPrintable(name));
}

}  // namespace

class ClusterBoardTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyCard_isInItsPartitionsFrame_inItsMachinesColumn()
    {
        ClusterRig rig;
        rig.guest().node = {0};
        rig.link.now.partitions[2].state = PartitionState::kFailing;
        rig.link.now.partitions[2].problem = "the disk is full";
        rig.link.publish();
        const BoardLayout& places = rig.board.places();
        QCOMPARE(places.frames.size(), 5U);
        for (const ShardSnapshot& shard : rig.link.now.shards) {
            const QRectF frame = places.frames.at({shard.node, partitionOfShard(shard.id)}).rect;
            QVERIFY(frame.contains(places.cards.at(shard.id)));
            QVERIFY(places.columns.at(shard.node).contains(frame));
        }
        QCOMPARE(rig.board.textOf(FrameKey{{0}, 1}), u"Partition 1 on m0, guest shards"_s);
        QVERIFY(rig.board.textOf(FrameKey{{2}, 1}).contains(u"lag "_s));
        QVERIFY(rig.board.textOf(FrameKey{{5}, 2}).contains(u"the disk is full"_s));
        QVERIFY(rig.board.textOf(kGuestShard).startsWith(u"shard 1.3 of stage paid"_s));
    }

    void draggedShard_showsTheMachinesLoads_andMoves()
    {
        ClusterRig rig;
        rig.hover(rig.board.cardRect(kGuestShard).center(), {5});
        QVERIFY(showsText(rig.view, u"m2: 50 \u2192 40 %, m5: 50 \u2192 60 %, pause about 20"_s));
        rig.drop({5});
        const auto move = std::get<MoveCommand>(rig.link.applied.at(0));
        QVERIFY(move.shards.at(0) == kGuestShard && move.to == NodeId{5});
    }

    void draggedPartition_movesAfterConsent_andOnlyToAReachableMachine()
    {
        ClusterRig rig;
        rig.link.now.nodes.back().state = NodeState::kDead;
        rig.link.publish();
        rig.dragFirstPartition({9});
        QVERIFY(!rig.agree);
        rig.hover(rig.board.headerRect({{0}, 0}).center(), {5});
        QVERIFY(showsText(rig.view, u"m5: 50 \u2192 100 %, pause about 420 ms"_s));
        rig.drop({5});
        QVERIFY(rig.agree && rig.link.applied.empty());
        QVERIFY(rig.question().warning.isEmpty());  // m5 has two processors
        rig.agree();
        QCOMPARE(rig.appliedPlan().partitions.at(0), (PartitionStep{0, {5}}));
    }

    void question_outlastsTheNewsOfThePreviousMove()
    {
        Theme theme;
        StatusMessageBar asked(theme, nullptr);
        StatusMessageBar later(theme, nullptr);
        asked.showNews(u"Moved"_s);
        asked.ask([] { return u"Move?"_s; }, u"Move"_s, [] {});
        later.showNews(u"Moved"_s);
        QTRY_VERIFY_WITH_TIMEOUT(later.text().isEmpty(), 60'000);
        QCOMPARE(asked.text(), u"Move?"_s);
    }

    void partition_movesWithoutAPlan_inAPictureWithoutShards()
    {
        ClusterRig rig;
        rig.link.now.servesResults = false;
        rig.link.now.shards.clear();
        rig.link.publish();
        rig.dragFirstPartition({5});
        rig.agree();
        QCOMPARE(std::get<MovePartitionCommand>(rig.link.applied.at(0)).machine, "m5");
    }

    void keyboard_movesAPartition_unlessCancelledOrReadOnly()
    {
        ClusterRig rig;
        QTest::keyClicks(&rig.board, u"pp"_s);
        const auto move = [&rig](Qt::Key last) {
            for (const Qt::Key key : {Qt::Key_M, Qt::Key_Right, last})
                QTest::keyClick(&rig.board, key);
        };
        move(Qt::Key_Escape);
        move(Qt::Key_Return);
        rig.agree();
        rig.bridge.access().readOnly = true;
        move(Qt::Key_Return);
        QCOMPARE(rig.questions, 1);
        QCOMPARE(rig.appliedPlan().partitions.at(0), (PartitionStep{1, {9}}));
    }

    void guardedDrops_ofAPartitionAndAShard_becomeOnePlan_thatCanBeRehearsed()
    {
        ClusterRig rig;
        rig.bridge.access().guarded = true;
        rig.dragFirstPartition({5});
        rig.hover(rig.board.cardRect(kGuestShard).center(), {5});
        rig.drop({5});
        QVERIFY(rig.link.applied.empty());
        QCOMPARE(rig.board.places().ghosts.size(), 2U);
        QVERIFY(rig.view.draft().text().contains(u"m5: 50 \u2192 110 %"_s));
        for (int second = 0; second < 2; ++second)
            rig.link.publish();
        const auto rehearsed =
            consoleRehearsal(rig.link.now, rig.bridge.history(), rig.view.draft().plan(), {})({});
        QVERIFY2(rehearsed.ok(), rehearsed.ok() ? "" : rehearsed.error().message.c_str());
        QCOMPARE(rehearsed->idle.most, 500'000);
        QCOMPARE(rehearsed->plan.most, 1'100'000);
        QCOMPARE(rehearsed->plan.busiest, NodeId{5});
        shownButton(rig.view, u"Apply"_s).click();
        QCOMPARE(stepCount(rig.appliedPlan()), 2U);
    }

    void clusterPlan_isCancelledAndUndoneAsAWhole()
    {
        ClusterRig rig;
        constexpr LogIndex kPlan = 256'000'001;
        rig.link.now.plans = {{kPlan, "ann", "move partition 1 to node 5", 0, "", 1, 1}};
        rig.link.now.moves = {{{1'000'007}, kGuestShard, {2}, {5}}};
        rig.link.publish();
        QVERIFY(showsText(rig.view, u"move partition 1 to m5"_s));
        shownButton(rig.view, u"Cancel"_s).click();
        QCOMPARE(std::get<CancelCommand>(rig.link.applied.at(0)).plan, kPlan);
        rig.link.now.plans[0].left = 0;
        rig.link.publish();
        shownButton(rig.view, u"Undo"_s).click();
        shownButton(rig.view, u"Undo"_s).click();  // before the reply
        QCOMPARE(rig.link.applied.size(), 2U);
        QCOMPARE(std::get<UndoCommand>(rig.link.applied.at(1)).plan, kPlan);
        QCOMPARE(withClusterNames(rig.link.now, u"plan 256000001: shard 3, 'node 2', shard 12 %"_s),
                 u"plan C.1: shard 0.3, 'node 2', shard 12 %"_s);
    }

    void filter_narrowsTheShards_butNotTheLoadsOrTheCommands()
    {
        ClusterRig rig;
        PageStack pages(rig.bridge, rig.theme, nullptr);
        pages.show();
        QVERIFY(pages.showView(u"partitions"_s));
        QCOMPARE(pages.currentView().name, u"board"_s);
        shownBox(pages, u"Partition filter"_s).setCurrentText(u"Partition 1"_s);
        rig.link.publish();
        QCOMPARE(rig.board.cardsShown(), 4U);
        QCOMPARE(rig.board.places().frames.size(), 1U);
        QCOMPARE(rig.bridge.wholeSnapshot()->shards.size(), 16U);
        rig.hover(rig.board.cardRect(kGuestShard).center(), {5});
        QVERIFY(showsText(rig.view, u"m5: 50 \u2192 60 %"_s));
        rig.drop({5});
        QCOMPARE(rig.link.applied.size(), 1U);
        pages.showView(u"timeline"_s);
        QCOMPARE(shownBox(pages, u"Partition filter"_s).currentIndex(), 2);
        rig.bridge.selectShard({2});
        QCOMPARE(rig.board.cardsShown(), 16U);
    }

    void newGeneration_dropsTheDraftAndTheSelection()
    {
        ClusterRig rig;
        rig.bridge.selectShard(kGuestShard);
        rig.view.draft().gather(moveSteps({kGuestShard}, {5}));
        ++rig.link.now.job.generation;
        rig.link.publish();
        QVERIFY(!rig.view.draft().open() && !rig.bridge.selectedShard());
    }

    void inspector_namesTheHotKey_thePartition_andTheMachine()
    {
        ClusterRig rig;
        InspectorPanel panel(rig.bridge, rig.theme);
        panel.show();
        rig.guest().hottestKey = "ann";
        rig.guest().hottestShare = 330'000;
        rig.link.now.machines[2].usage.cpuMillicores = 770;
        rig.link.publish();
        rig.bridge.selectShard(kGuestShard);
        for (const QString& text : {u"shard 1.3"_s, u"1000003"_s, u"key is ann, with 33 %"_s})
            QVERIFY2(showsText(panel, text), qPrintable(text));
        rig.bridge.selectPartition(1);
        QVERIFY(showsText(panel, u"If m2 failed now, the partition would pause for about 1.5"_s));
        rig.bridge.selectNode({5});
        QVERIFY(showsText(panel, u"Busiest shards: shard 2."_s));
        QVERIFY(showsText(panel, u"77 %"_s));
    }

    void drill_tellsItsEffectOnPartitions_beforeAndAfter()
    {
        ClusterRig rig;
        DrillsView drills(rig.bridge, rig.theme);
        drills.show();
        shownBox(drills, u"Target"_s).setCurrentText(u"m2"_s);
        shownButton(drills, u"Run drill"_s).click();
        QVERIFY(rig.question().cost.startsWith(u"1 of 4 partitions fail over"_s));
        rig.bridge.selectPartition(3);
        shownBox(drills, u"Drill"_s).setCurrentText(u"Kill a worker"_s);
        shownButton(drills, u"Run drill"_s).click();
        rig.agree();
        const auto drill = std::get<DrillCommand>(rig.link.applied.at(0));
        QVERIFY(drill.worker && drill.node.value == 3);
        const DrillSnapshot result{.kind = DrillKind::kKillLeader,
                                   .over = true,
                                   .totalMs = 2900,
                                   .outcome = "partition 0 resumed on m2 after 2900 ms",
                                   .partitions = 1};
        QVERIFY(lastFailoverText({result}).contains(u"partition 0 resumed on m2"_s));
    }
};

QTEST_MAIN(ClusterBoardTest)
#include "tst_cluster_board.moc"
