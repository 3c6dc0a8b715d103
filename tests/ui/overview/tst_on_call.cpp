// What an operator must be able to rely on at a glance.
#include "tests/support/console_bench.h"
#include "tests/support/partitions.h"
#include "tests/support/shown_words.h"
#include "tests/ui/timeline/edited_link.h"
#include "ui/board/board_view.h"
#include "ui/board/partition_frame_item.h"
#include "ui/board/shard_card_item.h"
#include "ui/bridge/health/alert_watch.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/overview/pipeline_graph.h"
#include "ui/window/main_window.h"
#include "ui/window/status/health_header.h"
#include "ui/window/status/status_message_bar.h"

#include <QTableView>
#include <QToolButton>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

struct OnCall {
    explicit OnCall(const QString& view, const std::function<void(ClusterSnapshot&)>& edit = {})
        : window(bench.bridge, bench.theme, {.startView = view, .persist = false})
    {
        bench.link.setEdit(edit);
        window.resize(1080, 800);  // beside the tree
        window.show();
        bench.run(10);
    }

    ConsoleBench bench;
    MainWindow window;
};

// Three machines with 14 stages of two shards each. Shard 0.1 has most of the load.
ClusterSnapshot largeJob()
{
    ClusterSnapshot job;
    for (std::uint32_t id = 0; id < 3; ++id)
        job.nodes.push_back({.id = NodeId{id}, .state = NodeState::kUp});
    for (std::uint32_t id = 0; id < 87; ++id) {
        ShardSnapshot& shard = job.shards.emplace_back();
        shard.id = ShardId{id};
        shard.node = NodeId{id % 3};
        shard.state = ShardState::kLive;
        shard.actual = id == 3 ? 500'000 : 1000;
    }
    divideIntoPartitions(job, 3);
    job.stages.resize(14);
    for (ShardSnapshot& shard : job.shards)
        shard.stage = (shard.id.value % kNumbersPerPartition + 1) / 2;
    return job;
}

}  // namespace

class OnCallTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void uniformStages_fold_butNotAHotOrASelectedOne()
    {
        const BoardLayout layout = BoardLayout::of(largeJob(), {1080, 560});
        QCOMPARE(layout.folds.size(), 41U);
        QVERIFY(layout.cards.contains(ShardId{1}) && layout.cards.contains(ShardId{2}));
        QVERIFY(!layout.rows && layout.size.height() <= 560);
        QVERIFY(!layout.cards.contains(ShardId{4}));
        BoardChoice choice;
        choice.kept = {ShardId{3}};
        QVERIFY(BoardLayout::of(largeJob(), {1080, 560}, choice).cards.contains(ShardId{4}));
        QVERIFY(BoardLayout::of(largeJob(), {1080, 2000}).folds.empty());
    }

    void stageWithABacklog_isNotFolded_althoughNothingArrives()
    {
        ClusterSnapshot job = largeJob();
        ShardSnapshot& paused = *std::ranges::find(job.shards, ShardId{3}, &ShardSnapshot::id);
        paused.actual = 0;
        paused.waiting = 30 * kOneNode;
        QVERIFY(BoardLayout::of(job, {1080, 560}).cards.contains(ShardId{4}));
    }

    void largeGraph_fitsWithCompactCards()
    {
        const Theme theme;
        QWidget page;
        PipelineGraph graph(theme, &page);
        graph.resize(1048, 100);
        std::vector<PipelineNode> nodes;
        nodes.reserve(16);
        for (int i = 0; i < 16; ++i)
            nodes.push_back({{.title = u"shelves: aggregate"_s,
                              .details = {u"aggregate by shop and item"_s},
                              .state = u"6 shards"_s,
                              .figures = {{u"In/s"_s, u"12 000"_s}, {u"Emitted"_s, u"1 000 000"_s}},
                              .view = u"rows"_s},
                             {},
                             {},
                             i / 2});
        page.show();
        graph.setNodes(nodes);
        QVERIFY(graph.widget()->width() <= 1048 && graph.height() <= 330);
        QVERIFY(graph.findChild<StageCard*>()->accessibleDescription().contains(u"Emitted"));
    }

    void details_openBelowTheGraph()
    {
        const OnCall shown(u"streams"_s);
        QCOMPARE(shown.window.currentView(), u"streams"_s);
        QVERIFY(std::ranges::any_of(shown.window.findChildren<StageCard*>(), &QWidget::isVisible));
        for (QToolButton* button : shown.window.findChildren<QToolButton*>())
            if (button->isVisible() && button->text() == u"Close") button->click();
        QCOMPARE(shown.window.currentView(), u"overview"_s);
    }

    void drop_doesNotOpenTheInspector()
    {
        OnCall shown(u"board"_s);
        const ShardBoard& board = shown.window.boardView().board();
        const QPoint target = board.columnRect({2}).center();
        QTest::mousePress(board.viewport(), Qt::LeftButton, {}, board.cardRect({1}).center());
        QTest::mouseMove(board.viewport(), target);
        QTest::mouseRelease(board.viewport(), Qt::LeftButton, {}, target);
        shown.bench.run(5);
        QVERIFY(shown.window.messages().asking() || !shown.bench.link.sent().empty());
        QVERIFY(!shown.window.findChild<InspectorDock*>()->isVisible());
    }

    void move_thatLowersTheHighestLoad_isNoOverload()
    {
        QVERIFY(loadWarning({{{0}, 3'800'000, 1'600'000}, {{1}, 80'000, 2'280'000}}).isEmpty());
        QVERIFY(!loadWarning({{{0}, 1'100'000, 100'000}, {{1}, 200'000, 1'200'000}}).isEmpty());
    }

    void unknownOutcome_isWithdrawnOnceTheShardHasArrived()
    {
        OnCall shown(u"board"_s);
        shown.bench.bridge.commands().setPatience(50);
        shown.bench.link.ignoreNext();
        moveConfirmed(shown.bench.bridge, {{1}}, {2});
        QTRY_VERIFY(shown.window.messages().text().contains(u"outcome unknown"));
        shown.bench.link.setEdit([](ClusterSnapshot& now) { now.shards[1].node = {2}; });
        shown.bench.run(2);
        QVERIFY2(shown.window.messages().text().endsWith(u"done"),
                 qPrintable(shown.window.messages().text()));
        shown.window.messages().showNews(u"later"_s);
        shown.window.messages().findChild<QToolButton*>()->click();
        QVERIFY(!shown.window.messages().text().contains(u"outcome unknown"));
    }

    void question_survivesABriefDisconnection()
    {
        OnCall shown(u"board"_s);
        shown.window.killNode({2});
        for (const LinkState state : {LinkState::kLost, LinkState::kConnected}) {
            shown.bench.link.setState(state, "ipc:///x");
            shown.bench.run(1);
        }
        QVERIFY(shown.window.messages().asking());
    }

    void lostQuorum_isAnAlert_andEndsEveryVerdict()
    {
        EditedLink link;
        EngineBridge bridge{link};
        Theme theme;
        MainWindow window(bridge, theme, {.startView = u"machines"_s, .persist = false});
        window.show();
        link.now = largeJob();
        link.now.state = EngineState::kRunning;
        link.now.uptimeSeconds = 100;
        link.now.diagnosis.summary = "Caught up";
        for (MachineSnapshot& machine : link.now.machines)
            machine.lastHeardMs = 0;
        link.publish();
        const auto hasVerdict = [&window] {
            return std::ranges::any_of(window.findChildren<QTableView*>(), [](QTableView* table) {
                return table->isVisible()
                       && table->model()->index(0, 2).data().toString().contains(u"safe to stop");
            });
        };
        QTRY_VERIFY(hasVerdict());

        ClusterSnapshot alone = link.now;
        alone.diagnosis.summary = "there is no quorum";
        alone.diagnosis.findings = {{"no-quorum", EventSeverity::kError, "there is no quorum"}};
        alone.diagnosis.findings[0].sinceMs = alone.wallMs;
        link.alone = std::make_shared<const ClusterSnapshot>(alone);
        link.publish();

        const auto& header = *window.findChild<HealthHeader*>();
        QTRY_VERIFY(showsText(header, u"no leader"_s));
        QCOMPARE(header.sentence(), QString());
        QTRY_VERIFY(!hasVerdict());
        QTRY_COMPARE(window.alerts().loud(), 1U);
    }

    void slowRecovery_ofAPartition_leavesTheSharesOnItsCards()
    {
        OnCall shown(u"board"_s, [](ClusterSnapshot& now) {
            divideIntoPartitions(now, 2);
            now.shards[0].promiseKept = false;
        });
        int frames = 0;
        for (const QGraphicsItem* item : shown.window.boardView().board().items()) {
            if (const auto* card = dynamic_cast<const ShardCardItem*>(item))
                QVERIFY(!card->spokenText().contains(u"recovery at risk"));
            if (const auto* frame = dynamic_cast<const PartitionFrameItem*>(item))
                frames += frame->spokenText().contains(u"recovery at risk") ? 1 : 0;
        }
        QCOMPARE(frames, 1);
    }

    void streams_ofABlockedJob_doesNotClaimProgress()
    {
        const OnCall shown(u"streams"_s, [](ClusterSnapshot& now) {
            now.flow = {.measured = true, .sourceBlocked = kOneNode};
            now.outputLatency = {};
            now.sink.uri = "csv:out.csv";
            now.diagnosis.summary = "Stalled";
            now.diagnosis.findings = {{"slow-sink", EventSeverity::kWarning, "the sink is slow"}};
        });
        QVERIFY(showsText(shown.window, u"paused while the job catches up"_s));
        for (const QString& claim : {u"being read"_s, u"accepting rows"_s, u"p50 0"_s})
            QVERIFY2(!showsText(shown.window, claim), qPrintable(claim));
    }

    void smallWindow_keepsTheReasonForItsState()
    {
        OnCall shown(u"board"_s, [](ClusterSnapshot& now) { now.sink.problem = "no space"; });
        shown.window.resize(600, 560);
        QTRY_VERIFY(std::ranges::any_of(
            shown.window.findChild<HealthHeader*>()->findChildren<QToolButton*>(), [](auto* part) {
                return part->isVisible() && part->text().contains(u"the sink is not");
            }));
    }

    void hotKey_isListedOnce_whateverItsWindow()
    {
        const OnCall shown(u"correlation"_s, [](ClusterSnapshot& now) {
            for (ShardSnapshot& shard : now.shards)
                shard.hottestKey =
                    "2026-03-01 10:0" + std::to_string(shard.id.value % 9) + ":00,ann";
        });
        for (const QTableView* table : shown.window.findChildren<QTableView*>())
            if (table->isVisible() && table->toolTip().contains(u"key's records")) {
                QCOMPARE(table->model()->rowCount(), 1);
                return;
            }
        QFAIL("the hot keys are not shown");
    }

    void checkpoint_ofAnEarlierVersion_hasNoCurrentStageName()
    {
        ClusterSnapshot job = largeJob();
        job.milestones = {{MilestoneKind::kDeployment, 5000}};
        QCOMPARE(stageNamesAt(job, 4000).at(2), u"earlier stage 2"_s);
        QCOMPARE(stageNamesAt(job, 6000), stageNamesOf(job));
    }

    void cluster_hasOneWordForAMachine_onEveryPage()
    {
        OnCall shown({}, [](ClusterSnapshot& now) {
            divideIntoPartitions(now, 4);
            for (MachineSnapshot& machine : now.machines)
                machine.member = machine.node;
        });
        QCOMPARE(withMachineWords(*shown.bench.bridge.newest(),
                                  u"Nodes: node 1, member 2, key 'node', 5 % of a node"_s),
                 u"Machines: m1, m2, key 'node', 5 % of a processor"_s);
        const QRegularExpression other(uR"(\b([Nn]odes?\b|[Mm]ember \d))"_s);
        QStringList texts;
        for (const QString& page : MainWindow::viewNames()) {
            shown.window.showView(page);
            page == u"board" ? shown.bench.bridge.selectNode({1})
                             : shown.bench.bridge.selectShard({1});
            shown.bench.run(5);
            for (const QWidget* one : shown.window.findChildren<QWidget*>())
                if (one->isVisible())
                    texts << one->property("text").toString()
                          << one->property("currentText").toString();
        }
        for (const QAction* action : shown.window.allActions())
            texts << action->text();
        texts.removeDuplicates();
        for (const QString& text : texts.filter(other))
            qWarning("%s", qPrintable(text));
        QVERIFY(texts.filter(other).isEmpty());
    }
};

QTEST_MAIN(OnCallTest)
#include "tst_on_call.moc"
