// The gestures of an operator with a real pointer and real keys: an X server of its own, a window
// manager, and events that come from outside the program.
#include "tests/support/console_bench.h"
#include "tests/support/virtual_display.h"
#include "ui/board/board_view.h"
#include "ui/board/plan_draft.h"
#include "ui/widgets/handbook.h"
#include "ui/window/main_window.h"
#include "ui/window/shortcut_sheet.h"
#include "ui/window/time_strip.h"

#include <QApplication>
#include <QDockWidget>
#include <QMenu>
#include <QProcess>
#include <QPushButton>
#include <QtTest>

#include <algorithm>
#include <cstdio>
#include <utility>
#include <variant>
#include <vector>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

class Hand {
public:
    void moveTo(QPoint global)
    {
        words_ << QStringLiteral("mousemove") << QString::number(global.x())
               << QString::number(global.y());
        rest();
    }
    void press() { words_ << QStringLiteral("mousedown") << QStringLiteral("1"); }
    void release() { words_ << QStringLiteral("mouseup") << QStringLiteral("1"); }
    void hold(const char* key) { words_ << QStringLiteral("keydown") << QLatin1String(key); }
    void letGo(const char* key) { words_ << QStringLiteral("keyup") << QLatin1String(key); }
    void type(const char* key) { words_ << QStringLiteral("key") << QLatin1String(key); }
    void click(QPoint global)
    {
        moveTo(global);
        press();
        release();
        rest();
    }
    // `with`: a key that is held while it lets go.
    void drag(QPoint from, QPoint to, const char* with = nullptr)
    {
        moveTo(from);
        press();
        for (int i = 1; i <= 6; ++i)
            moveTo(from + (to - from) * i / 6);
        if (with != nullptr) hold(with);
        release();
        if (with != nullptr) letGo(with);
    }
    void rest() { words_ << QStringLiteral("sleep") << QStringLiteral("0.03"); }
    // Does all of it, while the window goes on living.
    bool act()
    {
        QProcess process;
        process.start(QStringLiteral("xdotool"), std::exchange(words_, {}));
        const bool done =
            QTest::qWaitFor([&process] { return process.state() == QProcess::NotRunning; }, 60'000);
        QGuiApplication::sync();
        return done && process.exitCode() == 0;
    }

private:
    QStringList words_;
};

struct Stage {
    ConsoleBench bench;
    MainWindow window{bench.bridge, bench.theme, {.persist = false}};
    Hand hand;

    Stage()
    {
        bench.run(30);
        window.resize(1280, 800);
        window.show();
        (void)QTest::qWaitForWindowActive(&window, 60'000);
        bench.run(2);
    }
    ShardBoard& board() { return window.boardView().board(); }
    QPoint card(std::uint32_t shard)
    {
        return board().viewport()->mapToGlobal(board().cardRect({shard}).center());
    }
    QPoint node(std::uint32_t id)
    {
        const QRect column = board().columnRect({id});
        return board().viewport()->mapToGlobal(column.topLeft() + QPoint(column.width() / 2, 150));
    }
    template <class T>
    const T* newestSent() const
    {
        const auto& sent = bench.link.sent();
        const auto found = std::find_if(sent.rbegin(), sent.rend(), [](const Command& command) {
            return !command.dryRun && std::holds_alternative<T>(command.body);
        });
        return found == sent.rend() ? nullptr : &std::get<T>(found->body);
    }
    NodeId nodeOf(std::uint32_t shard) { return bench.bridge.newest()->shards[shard].node; }
    static QPoint middle(const QWidget& widget)
    {
        return widget.mapToGlobal(widget.rect().center());
    }
};

}  // namespace

class PointerTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void card_isDraggedToANode_andTakenBack()
    {
        Stage stage;
        const std::uint32_t to = stage.nodeOf(5).value == 2 ? 1 : 2;
        stage.hand.drag(stage.card(5), stage.node(to));
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.newestSent<MoveCommand>() != nullptr);
        const auto* move = stage.newestSent<MoveCommand>();
        QCOMPARE(move->to, NodeId{to});
        stage.bench.run(20);
        stage.hand.type("ctrl+z");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.newestSent<UndoCommand>() != nullptr);
    }

    void severalCards_areGathered_andCarriedOutAsOnePlan()
    {
        Stage stage;
        // Two of one node, to another.
        std::vector<std::uint32_t> shards;
        for (const ShardSnapshot& shard : stage.bench.bridge.newest()->shards)
            if (shard.node == NodeId{0} && shards.size() < 2) shards.push_back(shard.id.value);
        QCOMPARE(shards.size(), std::size_t{2});
        stage.hand.click(stage.card(shards[0]));
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.window.findChild<QDockWidget*>()->isVisible());
        stage.bench.run(1);
        stage.hand.hold("ctrl");
        stage.hand.click(stage.card(shards[1]));
        stage.hand.letGo("ctrl");
        QVERIFY(stage.hand.act());
        QTest::qWait(QApplication::doubleClickInterval() + 100);  // else it is a double click
        stage.hand.drag(stage.card(shards[1]), stage.node(3), "shift");
        QVERIFY(stage.hand.act());
        PlanDraft& draft = stage.window.boardView().draft();
        QTRY_VERIFY(draft.open());
        stage.bench.run(5);  // its forecast
        const auto buttons = draft.findChildren<QPushButton*>();
        const auto carryOut = std::find_if(buttons.begin(), buttons.end(), [](auto* button) {
            return button->property("role") == QStringLiteral("primary");
        });
        QVERIFY(carryOut != buttons.end());
        stage.hand.click(Stage::middle(**carryOut));
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.newestSent<PlanCommand>() != nullptr);
        const auto* plan = stage.newestSent<PlanCommand>();
        QCOMPARE(plan->steps.size(), std::size_t{2});
    }

    void lineOfTime_isClicked_andAllGoesBack()
    {
        Stage stage;
        stage.bench.run(600);
        const auto& time = *stage.window.findChild<TimeStrip*>();
        stage.hand.click(time.mapToGlobal(QPoint(time.width() / 2, time.height() / 2)));
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.bench.bridge.rewound());
        stage.hand.type("End");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(!stage.bench.bridge.rewound());
    }

    void shard_isSplit_fromTheKeyboard()
    {
        Stage stage;
        stage.hand.click(stage.card(3));
        stage.hand.type("s");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(QApplication::activePopupWidget() != nullptr);
        stage.hand.type("Down");
        stage.hand.type("Return");
        QVERIFY(stage.hand.act());
        PlanDraft& draft = stage.window.boardView().draft();
        QTRY_VERIFY(draft.open());
        QVERIFY2(draft.text().contains(QStringLiteral("split")), qPrintable(draft.text()));
    }

    // A shifted key is another one on every keyboard.
    void questionMark_showsTheShortcuts_andF1TheHandbook()
    {
        Stage stage;
        stage.hand.type("question");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.window.findChild<ShortcutSheet*>() != nullptr);
        auto* sheet = stage.window.findChild<ShortcutSheet*>();
        QVERIFY(sheet->isVisible());
        QVERIFY(QTest::qWaitForWindowActive(sheet, 60'000));
        sheet->close();
        QVERIFY(QTest::qWaitForWindowActive(&stage.window, 60'000));
        stage.hand.type("F1");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.window.findChild<Handbook*>() != nullptr);
        const auto* book = stage.window.findChild<Handbook*>();
        QVERIFY(book->isVisible());
    }

    void node_isKilled_afterAQuestion()
    {
        Stage stage;
        const QRect column = stage.board().columnRect({1});
        const QPoint head = stage.board().viewport()->mapToGlobal(column.topLeft())
                            + QPoint(column.width() / 2, 16);
        stage.hand.click(head);
        QVERIFY(stage.hand.act());
        QTRY_COMPARE(stage.bench.bridge.selectedNode(), std::optional(NodeId{1}));
        stage.window.killNode({1});  // the menu's own act
        QTest::qWait(600);           // what was meant for something else does not answer it
        stage.hand.type("Return");
        QVERIFY(stage.hand.act());
        QTRY_VERIFY(stage.newestSent<DrillCommand>() != nullptr);
        const auto* drill = stage.newestSent<DrillCommand>();
        QCOMPARE(drill->node, NodeId{1});
    }
};

int main(int argc, char** argv)
{
    if (!VirtualDisplay::canBe()) {
        std::puts("SKIP   : Xvfb, openbox and xdotool are needed for a real pointer");
        return 0;
    }
    VirtualDisplay display;
    if (!display.start()) {
        std::puts("FAIL!  : the X server does not start");
        return 1;
    }
    QApplication application(argc, argv);
    PointerTest test;
    return QTest::qExec(&test, argc, argv);
}

#include "tst_pointer.moc"
