// The window: its pages, what it asks and says.
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/forecast/forecast_view.h"
#include "ui/inspector/inspector_panel.h"
#include "ui/inspector/why_sheet.h"
#include "ui/theme/icons.h"
#include "ui/views/events_view.h"
#include "ui/window/main_window.h"
#include "ui/window/status/status_message_bar.h"

#include <QAbstractItemView>
#include <QAction>
#include <QButtonGroup>
#include <QComboBox>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QSet>
#include <QSettings>
#include <QTableView>
#include <QTemporaryDir>
#include <QtTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

class MainWindowTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void pages_haveAName_aTitle_andAnIconOfTheirOwn()
    {
        const Theme theme;
        QSet<QString> names;
        for (const Page& page : pages()) {
            QVERIFY(!page.title.isEmpty());
            QVERIFY2(!icon(page.iconName(), theme).isNull(), qPrintable(page.name));
            names.insert(page.name);
        }
        QCOMPARE(names.size(), static_cast<qsizetype>(pages().size()));
        QCOMPARE(MainWindow::viewNames().front(), QStringLiteral("overview"));
    }

    void eachPage_hasAButton_aMenuEntry_andAShortcut_thatLeadToIt()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        const auto* buttons = window.findChild<QButtonGroup*>();
        QVERIFY(buttons != nullptr);
        int index = 0;
        for (const Page& page : pages()) {
            QAbstractButton* button = buttons->button(index++);
            QVERIFY(button != nullptr);
            QCOMPARE(button->text().trimmed(), page.title);
            QVERIFY(window.showView(pages().back().name));
            button->click();
            QCOMPARE(window.currentView(), page.views.front().name);
            QVERIFY(button->isChecked());
            const QKeySequence keys = keyOfPage(static_cast<std::size_t>(index) - 1);
            const QList<QAction*> actions = window.allActions();
            const auto found =
                std::find_if(actions.begin(), actions.end(),
                             [&](const QAction* action) { return action->shortcut() == keys; });
            QVERIFY(found != actions.end());
            QCOMPARE((*found)->text(), page.title);
            QVERIFY(window.showView(MainWindow::viewNames().front()));
            (*found)->trigger();
            QCOMPARE(window.currentView(), page.views.front().name);
        }
        QVERIFY(buttons->button(index) == nullptr);
    }

    void refusal_isSaidInline_withItsNextStep()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        bench.link.refuseNext(Errc::kStale, "move refused: the log has moved on: try again");
        moveConfirmed(bench.bridge, {{1}}, {2});
        QCoreApplication::processEvents();
        QVERIFY(window.messages().text().contains(QStringLiteral("try again")));
    }

    void killDrill_asksFirst_andSendsOnlyWhenTold()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        window.killNode({2});
        QVERIFY(window.messages().asking());
        QVERIFY(bench.link.sent().empty());
        for (auto* button : window.messages().findChildren<QPushButton*>()) {
            if (button->text() == QStringLiteral("Kill node 2")) button->click();
        }
        QCOMPARE(bench.link.sent().size(), std::size_t{1});
        QVERIFY(std::holds_alternative<DrillCommand>(bench.link.sent().front().body));
    }

    void question_outlivesNews_keepsItsFigures_andTakesEscAndEnter()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        StatusMessageBar& line = window.messages();
        int records = 63;
        int done = 0;
        const auto ask = [&] {
            line.ask([&] { return QStringLiteral("replay %1?").arg(records); },
                     QStringLiteral("Do it"), [&] { ++done; });
        };
        ask();
        line.showNews(QStringLiteral("news"));
        line.showError(QStringLiteral("an error"), {});
        records = 70;
        line.refresh();
        QCOMPARE(line.text(), QStringLiteral("replay 70?"));
        QTest::keyClick(&window, Qt::Key_Escape);
        QVERIFY(!line.asking());
        QCOMPARE(done, 0);
        QCOMPARE(line.text(), QStringLiteral("an error"));  // it has waited
        ask();
        auto* focused = QApplication::focusWidget();
        QVERIFY(focused != nullptr && line.isAncestorOf(focused));
        QTest::keyClick(focused, Qt::Key_Return);  // meant for what was there before
        QCOMPARE(done, 0);
        QTest::qWait(350);
        QTest::keyClick(focused, Qt::Key_Return);
        QCOMPARE(done, 1);
        QVERIFY(!line.asking());
    }

    void whatIsSaid_movesNothingBelow()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        const auto place = [&] {
            QCoreApplication::processEvents();
            const QWidget& board = window.boardView();
            return QRect(board.mapTo(&window, QPoint()), board.size());
        };
        const QRect before = place();
        window.killNode({2});
        QCOMPARE(place(), before);
        window.messages().showError(QString(400, u'x'), QStringLiteral("details"));
        QTest::keyClick(&window, Qt::Key_Escape);
        QCOMPARE(place(), before);
        bench.bridge.setPaused(true);
        QCOMPARE(place(), before);
        bench.link.setState(LinkState::kLost, "tcp://engine:7310 is not responding");
        QCOMPARE(place(), before);
        QVERIFY(showsText(window, QStringLiteral("disconnected")));
    }

    void unansweredMove_isSaidToBeUnknown_andLeavesNoGhost()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        bench.bridge.commands().setPatience(50);
        bench.bridge.selectShard({5});
        QCoreApplication::processEvents();  // the inspector opens
        auto& board = window.boardView().board();
        const QImage before = board.grab(board.cardRect({5})).toImage();
        bench.link.ignoreNext();
        board.beginMove();
        QTest::keyClick(&board, Qt::Key_Right);
        QTest::keyClick(&board, Qt::Key_Return);
        QCOMPARE(bench.link.sent().size(), std::size_t{1});
        QVERIFY(board.grab(board.cardRect({5})).toImage() != before);
        QTRY_VERIFY(window.messages().text().contains(QStringLiteral("outcome unknown")));
        QCOMPARE(board.grab(board.cardRect({5})).toImage(), before);
    }

    void nothingCanBeChanged_whileTheLinkIsLost()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        bench.bridge.selectShard({5});
        bench.link.setState(LinkState::kLost, "tcp://engine:7310 is not responding");
        QCoreApplication::processEvents();
        for (const QAction* action : window.boardView().shardActions())
            QVERIFY(!action->isEnabled());
        const auto* inspector = window.findChild<InspectorPanel*>();
        for (const auto* button : inspector->findChildren<QPushButton*>())
            if (button->isVisibleTo(inspector))
                QCOMPARE(button->isEnabled(), button->text().startsWith(QStringLiteral("Expla")));
        window.boardView().board().beginMove();
        QVERIFY(!window.boardView().board().gestureUnderWay());
        window.killNode({1});
        QVERIFY(!window.messages().asking());
        bench.link.setState(LinkState::kConnected, "tcp://engine:7310");
        QCoreApplication::processEvents();
        for (const QAction* action : window.boardView().shardActions())
            QVERIFY(action->isEnabled());
    }

    void policyOfAllShards_isAskedFirst()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        for (QAction* action : window.allActions())
            if (action->text().contains(QStringLiteral("fixed at 100 ms"))) action->trigger();
        QVERIFY(window.messages().text().contains(QStringLiteral("all 16 shards")));
        QVERIFY(bench.link.sent().empty());
        for (auto* button : window.messages().findChildren<QPushButton*>())
            if (button->text() == QStringLiteral("Set for all shards")) button->click();
        QCOMPARE(bench.link.sent().size(), std::size_t{1});
    }

    void proposal_isEditedOnTheBoard()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme,
                          {.startView = QStringLiteral("forecast"), .persist = false});
        window.show();
        bench.run(5);
        QTest::keyClick(window.findChild<ForecastView*>(), Qt::Key_E);
        QCOMPARE(window.currentView(), QStringLiteral("board"));
        QVERIFY(window.boardView().draft().text().contains(QStringLiteral("from proposal 2")));
    }

    void node_saysWhatMakesItBusy_andIsDrainedFromItsMenu()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(20);
        const auto act = [&window](const QString& words) {
            for (QAction* action : window.allActions())
                if (action->text().contains(words)) return action;
            qFatal("no such act: %s", qPrintable(words));
        };
        QAction* drain = act(QStringLiteral("Drain"));
        QVERIFY(!drain->isEnabled());
        bench.bridge.selectNode(NodeId{2});
        QVERIFY(showsText(*window.findChild<InspectorPanel*>(), QStringLiteral("Busiest shards")));
        window.showView(QStringLiteral("raft"));
        drain->trigger();
        QCOMPARE(window.currentView(), QStringLiteral("board"));
        QVERIFY(window.boardView().draft().text().contains(QStringLiteral("drain node 2")));
        act(QStringLiteral("Cordon"))->trigger();
        QCOMPARE(std::get<CordonCommand>(bench.link.sent().back().body).node, NodeId{2});
    }

    void errorOfBefore_doesNotHideThatTheLinkIsLost()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        window.messages().showError(QStringLiteral("an old error"), {});
        bench.link.setState(LinkState::kLost, "ipc:///x");
        bench.run(1);
        QVERIFY(window.messages().text().contains(QStringLiteral("Disconnected since")));
    }

    void listOfChoices_takesEnter()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        auto* choice = window.boardView().bar().findChild<QComboBox*>();
        choice->showPopup();
        QTRY_VERIFY(choice->view()->isVisible());
        QTest::keyClick(choice->view(), Qt::Key_Down);
        QTest::keyClick(choice->view(), Qt::Key_Return);
        QTRY_VERIFY(!choice->view()->isVisible());
        QCOMPARE(choice->currentIndex(), 1);
    }

    void why_isAnswered_toAKey_aButton_andAnEvent()
    {
        ConsoleBench bench;
        QStringList asked;
        bench.bridge.insight().why = [&asked](const SnapshotHistory&, ShardId shard,
                                              std::optional<WallMillis> at) -> Work<std::string> {
            asked.append(QStringLiteral("%1 %2").arg(shard.value).arg(at.value_or(0)));
            return [](const WorkWatch&) { return Result<std::string>("because of its load"); };
        };
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.runEventfully();
        QTest::keyClick(&window, Qt::Key_Y);
        QVERIFY(window.messages().text().contains(QStringLiteral("Select a shard first")));
        bench.bridge.selectShard({5});
        QTest::keyClick(&window, Qt::Key_Y);
        const auto* answer = window.findChild<WhySheet*>()->findChild<QPlainTextEdit*>();
        QTRY_COMPARE(answer->toPlainText(), QStringLiteral("because of its load"));
        for (auto* button : window.findChild<InspectorPanel*>()->findChildren<QPushButton*>())
            if (button->text().startsWith(QStringLiteral("Expla"))) button->click();
        for (auto* table : window.findChild<EventsView*>()->findChildren<QTableView*>())
            if (table->accessibleName().startsWith(QStringLiteral("Recoveries")))
                Q_EMIT table->activated(table->model()->index(0, 0));
        const RecoverySnapshot& newest = bench.bridge.history().recoveries().back();
        QCOMPARE(asked.mid(0, 2), QStringList({QStringLiteral("5 0"), QStringLiteral("5 0")}));
        QCOMPARE(asked.size(), 3);
        QCOMPARE(asked[2], QStringLiteral("%1 %2").arg(newest.shard.value).arg(newest.wallMs));
    }

    void window_canBeMadeNarrow_onEveryPage()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        bench.bridge.selectShard({5});
        for (const QString& page : MainWindow::viewNames()) {
            window.showView(page);
            window.resize(900, 700);
            QCoreApplication::processEvents();
            QVERIFY2(window.width() == 900, qPrintable(page));
        }
    }

    void window_comesBack_withItsPageAndTheme()
    {
        const QTemporaryDir settings;
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, settings.path());
        ConsoleBench bench;
        {
            MainWindow window(bench.bridge, bench.theme, {});
            window.showView(QStringLiteral("raft"));
            bench.theme.apply(*qApp, ThemeKind::kLight);
            window.close();
        }
        bench.theme.apply(*qApp, ThemeKind::kDark);
        const MainWindow next(bench.bridge, bench.theme, {.startView = {}});
        QCOMPARE(next.currentView(), QStringLiteral("raft"));
        QCOMPARE(bench.theme.kind(), ThemeKind::kLight);
    }

    void severalShards_areSummedUpByTheInspector()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        window.show();
        bench.run(5);
        bench.bridge.selectShards({{1}, {5}, {6}}, {6});
        QVERIFY(showsText(*window.findChild<InspectorPanel*>(), QStringLiteral("3 shards")));
    }

    void readOnlyWindow_hasNoChangingActions()
    {
        ConsoleBench bench;
        MainWindow window(bench.bridge, bench.theme, {.readOnly = true, .persist = false});
        for (const QAction* action : window.allActions()) {
            QVERIFY(!action->text().contains(QStringLiteral("Kill")));
            QVERIFY(!action->text().contains(QStringLiteral("Move")));
            QVERIFY(!action->text().contains(QStringLiteral("Edit")));
            QVERIFY(!action->text().contains(QStringLiteral("Checkpoint now")));
        }
        for (const QString& name : MainWindow::viewNames())
            QVERIFY(window.showView(name));
        QVERIFY(!window.showView(QStringLiteral("nothing")));
    }
};

QTEST_MAIN(MainWindowTest)
#include "tst_main_window.moc"
