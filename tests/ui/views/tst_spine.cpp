// What every view shares: the health sentence above, the line of time and the drawer below.
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "tests/support/still_link.h"
#include "ui/board/board_view.h"
#include "ui/cluster/raft_view.h"
#include "ui/inspector/inspector_panel.h"
#include "ui/inspector/shard_answer.h"
#include "ui/inspector/why_sheet.h"
#include "ui/models/raft_log_model.h"
#include "ui/theme/formatting.h"
#include "ui/views/correlation_start.h"
#include "ui/views/correlation_view.h"
#include "ui/widgets/forecast_band.h"
#include "ui/widgets/shard_lanes.h"
#include "ui/window/cluster_window.h"
#include "ui/window/command_palette.h"
#include "ui/window/status/drawer.h"
#include "ui/window/status/health_header.h"
#include "ui/window/main_window.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/status/status_panels.h"
#include "ui/window/time_strip.h"

#include <QAction>
#include <QChartView>
#include <QGraphicsEffect>
#include <QGraphicsTextItem>
#include <QLineEdit>
#include <QListWidget>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QTabBar>
#include <QTableView>
#include <QToolButton>
#include <QtTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

struct Stage {
    ConsoleBench bench;
    MainWindow window{bench.bridge, bench.theme, {.persist = false}};
    HealthHeader& header = *window.findChild<HealthHeader*>();
    TimeStrip& strip = *window.findChild<TimeStrip*>();
    Drawer& drawer = *window.findChild<Drawer*>();

    Stage()
    {
        window.resize(1280, 800);
        window.show();
    }
    // As the window's own timer would, a few times a second.
    void settle()
    {
        strip.refresh();
        drawer.refresh();
        header.refresh();
        QCoreApplication::processEvents();
    }
    QToolButton* part(const QString& words) const
    {
        for (auto* button : header.findChildren<QToolButton*>())
            if (button->isVisible() && button->accessibleName().contains(words)) return button;
        return nullptr;
    }
};

// Somebody's stream, and in front of it another cluster.
struct TwoClusters {
    ConsoleBench stream;
    ConsoleBench other;
    const SavedCluster orders{.kind = ClusterKind::kStream, .name = QStringLiteral("orders")};
    ClusterWindow window{stream.theme};
    MainWindow& first = window.add(stream.bridge, {.persist = false, .cluster = orders});
    MainWindow& second = window.add(other.bridge, {.persist = false});

    TwoClusters()
    {
        window.show();
        (void)QTest::qWaitForWindowActive(&window);
        stream.run(5);
        other.run(5);
    }
    void press(Qt::Key key) { QTest::keyClick(&window, key, Qt::ControlModifier); }
};

}  // namespace

class SpineTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sentence_isNeverCalm_overADeadNode_andLeadsThere()
    {
        Stage stage;
        stage.bench.run(30);
        stage.settle();
        QVERIFY(stage.header.sentence().contains(QStringLiteral("4 nodes up")));
        QVERIFY(showsText(stage.header, QStringLiteral("running")));
        killConfirmed(stage.bench.bridge, {1});
        stage.bench.run(3);
        stage.settle();
        QVERIFY(stage.header.sentence().startsWith(QStringLiteral("node 1 is down")));
        QVERIFY(showsText(stage.header, QStringLiteral("unhealthy")));
        QVERIFY(!showsText(stage.header, QStringLiteral("running")));
        stage.window.showView(QStringLiteral("raft"));
        QToolButton* cause = stage.part(QStringLiteral("node 1 is down"));
        QVERIFY(cause != nullptr);
        cause->setFocus();
        QTest::keyClick(cause, Qt::Key_Space);
        QCOMPARE(stage.window.currentView(), QStringLiteral("board"));
        QCOMPARE(stage.bench.bridge.selectedNode(), std::optional(NodeId{1}));
        QTest::mouseClick(stage.part(QStringLiteral("p99")), Qt::LeftButton);
        QCOMPARE(stage.window.currentView(), QStringLiteral("charts"));
    }

    void sentence_inANarrowWindow_leavesOutWholeParts_notWhatIsWrong()
    {
        Stage stage;
        killConfirmed(stage.bench.bridge, {1});
        stage.bench.run(3);
        stage.header.setFixedWidth(420);
        stage.settle();
        QVERIFY(stage.part(QStringLiteral("node 1 is down")) != nullptr);
        QVERIFY(stage.part(QStringLiteral("worst-case recovery")) == nullptr);
    }

    void inspectorsChart_endsAtTheMomentThatIsShown()
    {
        Stage stage;
        EngineBridge& bridge = stage.bench.bridge;
        stage.bench.run(200);
        bridge.rewind(bridge.snapshot()->wallMs - 7000);
        bridge.selectShard({5});
        const QString then = formatPercent(bridge.snapshot()->shards[5].actual);
        QVERIFY(then != formatPercent(bridge.newest()->shards[5].actual));
        QString said;
        for (const auto* band : stage.window.findChildren<ForecastBand*>())
            if (band->isVisible()) said = band->accessibleDescription();
        QVERIFY2(said.endsWith(then), qPrintable(said));
    }

    void everyChart_hasNumbersOnItsAxis_alsoBelowTen()
    {
        Stage stage;
        stage.window.showView(QStringLiteral("charts"));
        stage.bench.run(30);
        const auto isZero = [](QGraphicsItem* item) {
            const auto* label = dynamic_cast<QGraphicsTextItem*>(item);
            return label != nullptr && label->toPlainText() == u"0";
        };
        for (const auto* chart : stage.window.findChildren<QChartView*>()) {
            const QList<QGraphicsItem*> items = chart->items();
            QVERIFY2(!chart->isVisible() || std::any_of(items.begin(), items.end(), isZero),
                     qPrintable(chart->accessibleName()));
        }
    }

    void clusterThatIsNotSeen_goesOn_andTheTreeSaysHowItIs()
    {
        TwoClusters two;
        QVERIFY(!two.first.isVisible());
        two.stream.link.setEngine(EngineState::kFailed, false);
        two.stream.run(1);
        const QTreeWidgetItem* item = two.window.tree().itemOf(two.orders);
        QTRY_VERIFY(item->toolTip(0).contains(conditionText(Condition::kFailed)));
        QVERIFY(two.window.showCluster(two.orders));
        QVERIFY(two.window.windowTitle().startsWith(two.orders.name));
    }

    void keys_reachOnlyTheClusterThatIsSeen()
    {
        TwoClusters two;
        two.press(Qt::Key_Tab);
        two.press(Qt::Key_Space);
        QVERIFY(two.stream.bridge.paused() && !two.other.bridge.paused());
    }

    void closingOneCluster_leavesTheOther()
    {
        TwoClusters two;
        const EngineBridge* gone = nullptr;
        connect(&two.window, &ClusterWindow::removed, this,
                [&gone](const EngineBridge* bridge) { gone = bridge; });
        two.press(Qt::Key_W);
        QTRY_VERIFY(gone == &two.other.bridge);
        QVERIFY(two.first.isVisible() && two.first.navigation().isVisible());
    }

    void closingTheWindow_asksAboutJobsInTheConsole()
    {
        TwoClusters two;
        two.window.setEmbeddedJobs([&two] { return QStringList{two.orders.name}; });
        QVERIFY(!two.window.close());
        QVERIFY(two.second.messages().text().contains(two.orders.name));
        QTest::keyClick(&two.second, Qt::Key_Escape);
        QVERIFY(two.window.isVisible() && !two.window.close());
        for (auto* button : two.second.messages().findChildren<QPushButton*>())
            if (button->text().startsWith(u"Stop and close")) button->click();
        QTRY_VERIFY(!two.window.isVisible());
    }

    void window_hasRoomForEightClusters()
    {
        TwoClusters two;
        while (!two.window.full())
            two.window.add(two.other.bridge, {.persist = false});
        QCOMPARE(two.window.findChildren<MainWindow*>().size(), 8);
    }

    void shardOfADeadNode_isNotToldWhatIfItDied()
    {
        ClusterSnapshot snapshot;
        snapshot.nodes.emplace_back().state = NodeState::kDead;
        const QString answer = answerOf(ShardSnapshot{}, snapshot);
        QVERIFY(answer.contains(u"is down") && !answer.contains(u"failed now"));
    }

    void highShard_isAWarning_onlyOnAFullNode()
    {
        ClusterSnapshot snapshot;
        snapshot.nodes.emplace_back().load = kOneNode / 100;
        snapshot.shards.emplace_back().loadClass = LoadClass::kHigh;
        QCOMPARE(healthOf(snapshot).back().tone, HealthTone::kPlain);
        snapshot.nodes.front().load = kOneNode / 2;
        QCOMPARE(healthOf(snapshot).back().text, QStringLiteral("1 high-load shard"));
        QCOMPARE(std::ranges::count(healthOf(snapshot), HealthTone::kHigh, &HealthPart::tone), 0);
        snapshot.nodes.front().load = kOneNode;
        QCOMPARE(std::ranges::count(healthOf(snapshot), HealthTone::kHigh, &HealthPart::tone), 1);
    }

    void smallWindow_showsTheInspectorsActs_andWhatChanged()
    {
        Stage stage;
        stage.window.showView(QStringLiteral("raft"));
        stage.bench.bridge.selectShard({5});
        stage.bench.run(10);
        for (const auto* act :
             stage.window.findChild<InspectorPanel*>()->findChildren<QPushButton*>())
            QVERIFY(!act->isVisible() || act->visibleRegion() == QRegion(act->rect()));
        for (const auto* log : stage.window.findChildren<QTableView*>()) {
            if (!log->accessibleName().startsWith(u"Control log")) continue;
            const QModelIndex cell = log->model()->index(0, RaftLogModel::kPayload);
            const QRect room = log->visualRect(cell).adjusted(0, 0, -3 * space::kInCard, 0);
            QVERIFY(room.contains(
                log->fontMetrics().boundingRect(room, Qt::TextWordWrap, cell.data().toString())));
        }
    }

    void largeWindow_drawsOwnersAndReplays_ofEachShard()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.window.resize(1920, 1080);
        stage.window.showView(QStringLiteral("raft"));
        stage.bench.run(5);
        const auto* owners = stage.window.findChild<RaftView*>()->findChild<ShardLanes*>();
        QVERIFY(owners->accessibleDescription().contains(u"shard 3: node 3, node 2;"));
        stage.window.showView(QStringLiteral("correlation"));
        stage.bench.run(5);
        auto* replays = stage.window.findChild<CorrelationStart*>()->findChild<ShardLanes*>();
        QVERIFY(replays->isVisible());
        QTest::mouseClick(replays, Qt::LeftButton, {}, {200, replays->height() - 30});
        QCOMPARE(stage.bench.bridge.selectedShard(), std::optional(ShardId{15}));
    }

    void inspector_fades_whileTheLinkIsLost()
    {
        Stage stage;
        stage.bench.run(5);
        const QGraphicsEffect* fade = stage.window.findChild<InspectorPanel*>()->graphicsEffect();
        QVERIFY(!fade->isEnabled());
        stage.bench.link.setState(LinkState::kLost, "gone");
        QTRY_VERIFY(fade->isEnabled());
    }

    void median_thatFilesDoNotKeep_isNotCalledZero()
    {
        StillLink link(EngineSight::kEnded);
        EngineBridge bridge(link);
        Theme theme;
        MainWindow window(bridge, theme, {.persist = false});
        window.show();
        window.showView(QStringLiteral("charts"));
        link.readAgain(EngineSight::kEnded);
        QTRY_VERIFY(showsText(window, QStringLiteral("p50 ") + unknownText()));
    }

    void scrubbing_takesAllViewsBack_andItsEndIsLive()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.settle();
        const WallMillis newest = stage.bench.bridge.snapshot()->wallMs;
        const int middle = stage.strip.height() / 2;
        const auto x = [&](WallMillis at) {
            return QPoint(static_cast<int>(stage.strip.xOf(at)), middle);
        };
        QTest::mousePress(&stage.strip, Qt::LeftButton, {}, x(newest - 12'000));
        QVERIFY(stage.bench.bridge.rewound());
        QVERIFY(std::abs(stage.bench.bridge.snapshot()->wallMs - (newest - 12'000)) < 200);
        QVERIFY(showsText(stage.header, QStringLiteral("as of")));
        // What nobody remembers is not made up.
        auto& inspector = *stage.window.findChild<InspectorPanel*>();
        stage.bench.bridge.selectNode({2});
        QCOMPARE(figure(inspector, QStringLiteral("Memory")), unknownText());
        QVERIFY(figure(inspector, QStringLiteral("CPU")) != unknownText());
        QVERIFY(stage.strip.accessibleDescription().contains(QStringLiteral("as of")));
        // Shard 3 had not been moved yet, and nothing can be changed in the past.
        auto& board = stage.window.boardView().board();
        QVERIFY(board.columnRect({3}).contains(board.cardRect({3}).center()));
        for (const QAction* action : stage.window.boardView().shardActions())
            QVERIFY(!action->isEnabled());
        stage.window.showView(QStringLiteral("raft"));
        auto* raft = stage.window.findChild<RaftView*>();
        for (auto* table : raft->findChildren<QTableView*>())
            if (table->model()->rowCount() > 4) QVERIFY(table->isRowHidden(0));
        QTest::mouseMove(&stage.strip, x(newest));
        QTest::mouseRelease(&stage.strip, Qt::LeftButton, {}, x(newest));
        QTest::mouseClick(&stage.strip, Qt::LeftButton, {}, x(newest));
        QVERIFY(!stage.bench.bridge.paused());
        for (const QAction* action : stage.window.boardView().shardActions())
            QVERIFY(action->isEnabled());
    }

    void keys_walkInTime_fromMarkToMark()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.settle();
        const auto shown = [&] { return stage.bench.bridge.snapshot()->wallMs; };
        const WallMillis newest = shown();
        for (QAction* action : stage.window.allActions())
            if (action->text() == QStringLiteral("Rewind")) action->trigger();
        QVERIFY(stage.strip.hasFocus());
        QTest::keyClick(&stage.strip, Qt::Key_Left);
        QCOMPARE(shown(), newest - 1000);
        QTest::keyClick(&stage.strip, Qt::Key_Left, Qt::ShiftModifier);
        QCOMPARE(shown(), newest - 11'000);
        QTest::keyClick(&stage.strip, Qt::Key_Right);
        QCOMPARE(shown(), newest - 10'000);
        QTest::keyClick(&stage.strip, Qt::Key_Period);
        const auto& marks = stage.strip.marks();
        QVERIFY(std::any_of(marks.begin(), marks.end(),
                            [&](const Happening& mark) { return mark.wallMs == shown(); }));
        QTest::keyClick(&stage.strip, Qt::Key_End);
        QVERIFY(!stage.bench.bridge.paused());
    }

    void markOfAKill_leadsToItsEvents_andSaysWhatItTook()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.settle();
        int x = 0;
        for (const Happening& mark : stage.strip.marks())
            if (mark.kind == HappeningKind::kFailure) x = qRound(stage.strip.xOf(mark.wallMs));
        QTest::mouseClick(&stage.strip, Qt::LeftButton, {}, {x - 9, 8});
        QTRY_VERIFY_WITH_TIMEOUT(
            stage.window.messages().text().contains(QStringLiteral("recovered in")), 10'000);
        stage.drawer.open(Drawer::kEvents);
        const auto& rows = stage.drawer.rows();
        QVERIFY(std::any_of(rows.begin(), rows.end(), [](const DrawerRow& row) {
            return row.text.contains(QStringLiteral("node 1 killed"));
        }));
    }

    void textOfAnEvent_hasTheRoomThatItsStateLeaves()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.drawer.open(Drawer::kEvents);
        const auto* table = stage.drawer.findChild<QTableView*>();
        QTRY_VERIFY(table->columnWidth(1) > 4 * table->columnWidth(2));
    }

    void openProposal_leadsToItsPage()
    {
        Stage stage;
        stage.bench.run(5);
        QTRY_VERIFY(stage.window.messages().text().startsWith(QStringLiteral("Proposal 2")));
        for (auto* button : stage.window.messages().findChildren<QPushButton*>())
            if (button->text() == u"Show the proposal") button->click();
        QCOMPARE(stage.window.currentView(), QStringLiteral("forecast"));
    }

    void failure_isShownWhole_inPlaceOfAProposal()
    {
        Stage stage;
        stage.bench.run(5);
        stage.bench.link.setEngine(EngineState::kFailed, false);
        stage.bench.run(3);
        QTRY_COMPARE(stage.window.messages().text().toStdString(),
                     stage.bench.bridge.snapshot()->failure);
    }

    void palette_findsTheDraft_alsoInAPastMoment()
    {
        Stage stage;
        stage.bench.run(20);
        stage.bench.bridge.rewind(stage.bench.bridge.newest()->wallMs - 1000);
        stage.window.openPalette();
        const auto* palette = stage.window.findChild<CommandPalette*>();
        palette->findChild<QLineEdit*>()->setText(QStringLiteral("move draft"));
        const auto found = palette->findChild<QListWidget*>()->findItems(
            QStringLiteral("Draft a move"), Qt::MatchStartsWith);
        QCOMPARE(found.size(), 1);
        QVERIFY(!found.front()->flags().testFlag(Qt::ItemIsEnabled));
    }

    void why_isToldInParagraphs()
    {
        Stage stage;
        stage.bench.bridge.insight().why = [](const auto&...) -> Work<std::string> {
            return [](const WorkWatch&) {
                return Result<std::string>("now\n  last moved: shard 5: here\n");
            };
        };
        stage.bench.run(5);
        stage.bench.bridge.selectShard({5});
        QTest::keyClick(&stage.window, Qt::Key_Y);
        QTRY_COMPARE(
            stage.window.findChild<WhySheet*>()->findChild<QPlainTextEdit*>()->toPlainText(),
            QStringLiteral("now\n\nlast moved: here"));
    }

    void keys_goToTheOldestMoment_andBackToLive()
    {
        Stage stage;
        stage.bench.run(620);  // the line is full
        stage.settle();
        stage.strip.setFocus();
        for (const Qt::Key live : {Qt::Key_End, Qt::Key_L, Qt::Key_Escape}) {
            QTest::keyClick(&stage.strip, Qt::Key_Home);
            QVERIFY(stage.bench.bridge.rewound());
            QVERIFY(stage.bench.bridge.snapshot()->wallMs - stage.strip.fromMs() < 200);
            QTest::keyClick(&stage.strip, live);
            QVERIFY(!stage.bench.bridge.paused());
        }
        const WallMillis newest = stage.bench.bridge.snapshot()->wallMs;
        QTest::keyClick(&stage.strip, Qt::Key_Comma);
        QVERIFY(stage.bench.bridge.snapshot()->wallMs < newest);
    }

    void rowOfTheDrawer_leadsToItsMomentAndObject()
    {
        Stage stage;
        stage.bench.runEventfully();
        stage.settle();
        QVERIFY(!stage.drawer.isOpen());
        auto* tabs = stage.drawer.findChild<QTabBar*>();
        const auto click = [&](int tab) {
            QTest::mouseClick(tabs, Qt::LeftButton, {}, tabs->tabRect(tab).center());
        };
        QVERIFY(!tabs->isTabVisible(Drawer::kAudit));
        click(Drawer::kAlerts);
        click(Drawer::kAudit);
        QVERIFY(stage.drawer.isOpen());
        const auto& rows = stage.drawer.rows();
        const auto move = std::find_if(rows.begin(), rows.end(), [](const DrawerRow& row) {
            return row.text == QStringLiteral("Move shard 3 to node 2");
        });
        QVERIFY(move != rows.end());
        QVERIFY2(move->state.contains(QStringLiteral("applied at index")), qPrintable(move->state));
        click(Drawer::kEvents);
        const auto killed = std::find_if(rows.begin(), rows.end(), [](const DrawerRow& row) {
            return row.text == QStringLiteral("node 1 killed (drill)");
        });
        QVERIFY(killed != rows.end());
        const WallMillis at = killed->wallMs;
        QTableView& table = stage.drawer.table();
        Q_EMIT table.activated(table.model()->index(static_cast<int>(killed - rows.begin()), 0));
        QVERIFY(stage.bench.bridge.rewound());
        QCOMPARE(stage.bench.bridge.snapshot()->wallMs, at);
        QCOMPARE(stage.bench.bridge.selectedNode(), std::optional(NodeId{1}));
        click(Drawer::kEvents);
        QVERIFY(!stage.drawer.isOpen());
    }

    void audit_hasWhatTheCommandLineDoes()
    {
        ClusterSnapshot snapshot;
        snapshot.seq = 1;
        for (const char* actor : {"start", "ctl", "recovery"}) {
            snapshot.raft.recent.emplace_back().actor = actor;
            snapshot.raft.recent.back().index = ++snapshot.raft.commit;
        }
        SnapshotHistory history;
        history.add(snapshot);
        QCOMPARE(auditRows(snapshot, history, {}).size(), std::size_t{1});
    }

    void emptyDrawer_fills_alsoUnderThePointer()
    {
        Stage stage;
        stage.bench.run(5);
        stage.drawer.open(Drawer::kAlerts);
        const auto* table = stage.drawer.findChild<QTableView*>();
        const auto first = [table] { return table->model()->index(0, 1).data().toString(); };
        QCOMPARE(first(), QStringLiteral("No entries."));
        table->viewport()->setAttribute(Qt::WA_UnderMouse);
        killConfirmed(stage.bench.bridge, {1});
        stage.bench.run(3);
        QTRY_VERIFY(first() != u"No entries.");
    }

    void audit_hasWhatAScenarioDoes()
    {
        ClusterSnapshot snapshot;
        snapshot.seq = 1;
        snapshot.events = {{1, 5000, EventSeverity::kInfo, EventKind::kDrill, "scenario: a sale",
                            EventCode::kScenarioStep},
                           {2, 6000, EventSeverity::kInfo, EventKind::kDrill, "another event"}};
        SnapshotHistory history;
        history.add(snapshot);
        const std::vector<DrawerRow> rows = auditRows(snapshot, history, {});
        QCOMPARE(rows.size(), std::size_t{1});
        QCOMPARE(rows.front().text, QStringLiteral("scenario: a sale"));
        QCOMPARE(rows.front().wallMs, WallMillis{5000});
    }

    void alerts_areCounted_whileTheyHold()
    {
        Stage stage;
        const auto watch = [&stage](int steps) {
            for (int i = 0; i < steps; ++i) {
                stage.bench.run(1);
                stage.window.alerts().look();
            }
            stage.settle();
        };
        auto* tabs = stage.drawer.findChild<QTabBar*>();
        stage.window.alerts().setLimits({.nodeLoad = 1000});
        watch(40);
        QVERIFY(tabs->tabText(Drawer::kAlerts).contains(QStringLiteral("Alerts 1")));
        stage.drawer.open(Drawer::kAlerts);
        QVERIFY(stage.drawer.rows().front().text.startsWith(QStringLiteral("node ")));
        stage.window.alerts().setLimits({.nodeLoad = 10 * kOneNode});
        watch(80);
        QCOMPARE(tabs->tabText(Drawer::kAlerts), QStringLiteral("Alerts"));
    }
};

QTEST_MAIN(SpineTest)
#include "tst_spine.moc"
