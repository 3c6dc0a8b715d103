// What the board's menus and letters do with what is chosen on it.
#include "engine/common/model/scaling/release_command.h"
#include "tests/support/scripted_link.h"
#include "ui/board/board_view.h"
#include "ui/theme/theme.h"

#include <QApplication>
#include <QContextMenuEvent>
#include <QMenu>
#include <QPushButton>
#include <QScrollBar>
#include <QSignalSpy>
#include <QTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

// A node and a shard more each time.
class GrowingLink final : public EngineLink {
public:
    void grow()
    {
        const auto id = static_cast<std::uint32_t>(now_.seq++);
        now_.wallMs += 100;
        now_.state = EngineState::kRunning;
        now_.nodes.emplace_back().id = NodeId{id};
        now_.nodes.back().state = NodeState::kUp;
        now_.shards.emplace_back().id = ShardId{id};
        now_.shards.back().node = NodeId{id};
        latest_ = std::make_shared<const ClusterSnapshot>(now_);
        wake_();
        QCoreApplication::processEvents();
    }

    void setListener(std::function<void()> wake) override { wake_ = std::move(wake); }
    SnapshotPtr latest() const override { return latest_; }
    std::uint64_t send(Command) override { return 0; }
    std::vector<CommandReply> takeReplies() override { return {}; }
    LinkState state() const override { return LinkState::kConnected; }
    std::string description() const override { return {}; }
    bool readOnly() const override { return false; }

private:
    ClusterSnapshot now_;
    SnapshotPtr latest_;
    std::function<void()> wake_;
};

struct Stage {
    ScriptedLink link;
    Theme theme;
    EngineBridge bridge{link};
    BoardView view{bridge, theme};
    QSignalSpy whys{&view, &BoardView::whyRequested};
    QSignalSpy kills{&view, &BoardView::killRequested};

    Stage()
    {
        link.advance(3000);
        QCoreApplication::processEvents();
        view.resize(1000, 700);
        view.show();
        (void)QTest::qWaitForWindowActive(&view);
        view.board().setFocus();
        QCoreApplication::processEvents();
        bridge.selectShard({5});
    }
    void press(const QKeySequence& key) const
    {
        QTest::keySequence(QApplication::focusWidget(), key);
    }
    void openMenuAt(QPoint at)
    {
        QWidget* board = view.board().viewport();
        QContextMenuEvent event(QContextMenuEvent::Mouse, at, board->mapToGlobal(at));
        QCoreApplication::sendEvent(board, &event);
    }
    void openMenuOfCard() { openMenuAt(view.board().cardRect({5}).center()); }
    void openMenuOfNode(std::uint32_t node)
    {
        const QRect column = view.board().columnRect({node});
        openMenuAt(column.topLeft() + QPoint(column.width() / 2, 16));
    }
    // Chooses in the open menu, and the menus below it.
    static void pick(const QStringList& path)
    {
        auto* const open = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        const QMenu* menu = open;
        for (const QString& title : path) {
            QVERIFY2(menu != nullptr, qPrintable(title));
            const QList<QAction*> actions = menu->actions();
            const auto found =
                std::find_if(actions.begin(), actions.end(), [&title](const QAction* action) {
                    return action->text().section(u'\t', 0, 0) == title;
                });
            QVERIFY2(found != actions.end(), qPrintable(title));
            menu = (*found)->menu();
            if (menu == nullptr) (*found)->trigger();
        }
        open->close();
    }
    template <class Body>
    Body newest() const
    {
        const auto* body = std::get_if<Body>(&link.sent().back().body);
        return body == nullptr ? Body{} : *body;
    }
    // Changes with whatever an item can do here.
    std::array<std::size_t, 4> traces()
    {
        const bool moves = view.board().gestureUnderWay();
        const bool table = view.showsTable();
        return {link.sent().size(), static_cast<std::size_t>(whys.size() + kills.size()),
                std::size_t{moves}, std::size_t{table}};
    }
};

void collect(const QMenu& menu, std::vector<QAction*>& items)
{
    for (QAction* action : menu.actions()) {
        if (action->menu() != nullptr)
            collect(*action->menu(), items);
        else if (!action->isSeparator() && action->isEnabled())
            items.push_back(action);
    }
}

}  // namespace

class BoardMenusTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void stripOfNodes_liesAboveTheScrollBar()
    {
        ScriptedLink link({.nodes = 20, .shards = 40});
        const Theme theme;
        EngineBridge bridge(link);
        ShardBoard board(bridge, theme);
        board.resize(900, 600);
        board.show();
        link.advance(100);
        const QScrollBar* bar = board.horizontalScrollBar();
        QTRY_VERIFY(bar->isVisible() && board.strip().isVisible());
        QVERIFY(board.strip().geometry().bottom() < bar->mapTo(&board, QPoint()).y());
    }

    void shardAndNode_thatComeDuringAMove_areShownAfterIt()
    {
        GrowingLink link;
        const Theme theme;
        EngineBridge bridge(link);
        ShardBoard board(bridge, theme);
        board.show();
        link.grow();
        link.grow();
        bridge.selectShard({0});
        board.beginMove();
        QVERIFY(board.gestureUnderWay());
        link.grow();
        board.resize(900, 600);
        QCoreApplication::processEvents();
        board.cancelGesture();
        link.grow();
        QCOMPARE(board.cardsShown(), std::size_t{4});
    }

    void tableKey_turnsTheBoardIntoATable_andBack()
    {
        Stage stage;
        stage.press(Qt::Key_T);
        QVERIFY(stage.view.showsTable());
        stage.press(Qt::Key_T);
        QVERIFY(!stage.view.showsTable());
    }

    void splitKey_draftsASplit_ontoTheChosenNode()
    {
        Stage stage;
        stage.press(Qt::Key_S);
        Stage::pick({QStringLiteral("node 2")});
        QVERIFY(stage.view.draft().open());
        const std::vector<PlanStep> asked{{PlanStepKind::kSplit, {5}, {2}}};
        QCOMPARE(stage.newest<PlanCommand>().steps, asked);
        QVERIFY(stage.link.sent().back().dryRun);
    }

    void mergeKey_draftsOneShardOfThem()
    {
        Stage stage;
        stage.press(Qt::Key_J);
        QVERIFY(!stage.view.draft().open());  // one alone has nothing to take over
        stage.bridge.selectShards({{5}, {6}}, {5});
        stage.press(Qt::Key_J);
        QVERIFY(stage.view.draft().open());
        const PlanStep step = stage.newest<PlanCommand>().steps.front();
        QCOMPARE(step.kind, PlanStepKind::kMerge);
        QCOMPARE(step.shard, ShardId{5});
        QCOMPARE(step.ends, ShardId{6});
    }

    void intervalKey_setsTheChosenOne()
    {
        Stage stage;
        stage.press(Qt::Key_I);
        Stage::pick({QStringLiteral("250 ms")});
        QCOMPARE(stage.newest<IntervalCommand>().shard, ShardId{5});
        QCOMPARE(stage.newest<IntervalCommand>().intervalMs, 250U);
    }

    void balanceKey_draftsABalance()
    {
        Stage stage;
        stage.press(Qt::Key_B);
        QVERIFY(stage.view.draft().open());
        QVERIFY(std::holds_alternative<RebalanceCommand>(stage.link.sent().back().body));
        QVERIFY(stage.link.sent().back().dryRun);
    }

    void balance_namesItsMoves_andCarriesOutJustThose()
    {
        Stage stage;
        stage.link.ignoreNext();
        stage.press(Qt::Key_B);
        CommandReply reply;
        reply.id = stage.link.sent().back().id;
        reply.steps = {{PlanStepKind::kMove, {3}, {0}}, {PlanStepKind::kMove, {7}, {1}}};
        reply.forecast.steps = 2;
        Q_EMIT stage.bridge.replyArrived(reply);
        QCoreApplication::processEvents();
        QStringList buttons;
        for (const auto* button : stage.view.draft().findChildren<QPushButton*>())
            buttons.append(button->accessibleName());
        QVERIFY(buttons.contains(QStringLiteral("Change: shard 7 \u2192 node 1")));
        stage.press(Qt::Key_Return);
        const std::vector<PlanStep> moves{{PlanStepKind::kMove, {3}, {0}},
                                          {PlanStepKind::kMove, {7}, {1}}};
        QVERIFY(!stage.link.sent().back().dryRun);
        QCOMPARE(stage.newest<PlanCommand>().steps, moves);
    }

    void draftKey_stagesAMove_andMovesNothing()
    {
        Stage stage;
        stage.press(Qt::Key_D);
        Stage::pick({QStringLiteral("node 2")});
        QVERIFY(stage.view.draft().open());
        QVERIFY(stage.link.sent().back().dryRun);
        QCOMPARE(stage.newest<PlanCommand>().steps.at(0).to, NodeId{2});
    }

    void fewCards_inALowView_doNotBecomeRows()
    {
        const Stage stage;
        for (const double height : {460.0, 330.0})
            QVERIFY(!BoardLayout::of(*stage.bridge.snapshot(), {900, height}).rows);
    }

    void plan_showsTheNumberByWhichItIsUndone()
    {
        ClusterSnapshot snapshot;
        snapshot.plans.emplace_back().index = 5;
        snapshot.plans.back().reason = "2 moves";
        PlanTableModel model;
        model.show(snapshot);
        QCOMPARE(model.index(0, 0).data().toString(), QStringLiteral("5: 2 moves"));
    }

    void undoKey_takesTheNewestPlanBack()
    {
        Stage stage;
        stage.press(QKeySequence::Undo);
        QVERIFY(std::holds_alternative<UndoCommand>(stage.link.sent().back().body));
    }

    void menuOfACard_movesIt_andSaysWhatTheNodesWouldHave()
    {
        Stage stage;
        stage.openMenuOfCard();
        Stage::pick({QStringLiteral("Move shard 5 to"), QStringLiteral("node 3")});
        QCOMPARE(stage.newest<MoveCommand>().shards, std::vector<ShardId>{{5}});
        QCOMPARE(stage.newest<MoveCommand>().to, NodeId{3});
    }

    void menuOfANode_releasesManualPlacements()
    {
        Stage stage;
        stage.openMenuOfNode(1);
        Stage::pick({QStringLiteral("Release manual placements")});
        QVERIFY(isRelease(stage.link.sent().back().body));
    }

    void menuOfANode_drainsIt()
    {
        Stage stage;
        stage.openMenuOfNode(1);
        Stage::pick({QStringLiteral("Drain node 1: move its shards to the others\u2026")});
        QVERIFY(stage.view.draft().open());
        QCOMPARE(stage.newest<DrainCommand>().node, NodeId{1});
    }

    void menuOfANode_changesTheNumberOfShards()
    {
        Stage stage;
        stage.openMenuOfNode(1);
        Stage::pick({QStringLiteral("Number of shards"), QStringLiteral("32")});
        QVERIFY(stage.view.draft().open());
        QCOMPARE(stage.newest<RescaleCommand>().shards, 32U);
    }

    void eachItem_ofTheMenusOfCardsAndNodes_doesSomething()
    {
        std::size_t tried = 0;
        for (const bool ofNode : {false, true}) {
            for (std::size_t at = 0;; ++at, ++tried) {
                Stage stage;
                ofNode ? stage.openMenuOfNode(2) : stage.openMenuOfCard();
                auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
                QVERIFY(menu != nullptr);
                std::vector<QAction*> items;
                collect(*menu, items);
                if (at == items.size()) break;
                const auto before = stage.traces();
                items[at]->trigger();
                QVERIFY2(stage.traces() != before, qPrintable(items[at]->text()));
            }
        }
        QVERIFY(tried > 20);
    }
};

QTEST_MAIN(BoardMenusTest)
#include "tst_board_menus.moc"
