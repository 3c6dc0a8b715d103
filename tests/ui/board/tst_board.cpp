#include "tests/support/held_rehearsal.h"
#include "tests/support/scripted_link.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_menus.h"
#include "ui/board/board_view.h"
#include "ui/board/plan_tray.h"
#include "ui/board/shard_drag_controller.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/theme/theme.h"

#include <QAbstractItemModelTester>
#include <QAccessible>
#include <QApplication>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QPauseAnimation>
#include <QPushButton>
#include <QTableView>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

ScriptedLink& lockedIf(ScriptedLink& link, bool readOnly)
{
    link.setReadOnly(readOnly);
    return link;
}

QPushButton* buttonOf(const QWidget& widget, const QString& name)
{
    for (auto* button : widget.findChildren<QPushButton*>())
        if (button->accessibleName() == name && !button->isHidden()) return button;
    qFatal("no button: %s", qPrintable(name));
}

// A board on the scripted engine, shown without a display.
struct Stage {
    ScriptedLink link;
    Theme theme;
    EngineBridge bridge;
    BoardView view;

    explicit Stage(bool readOnly = false) : bridge(lockedIf(link, readOnly)), view(bridge, theme)
    {
        link.advance(3000);
        QCoreApplication::processEvents();
        view.resize(1000, 700);
        view.show();
        view.board().setFocus();
        QCoreApplication::processEvents();
        // All animations share one clock, so the cards have arrived when this one ends.
        QPauseAnimation motion(kMotionMs + 50);
        motion.start();
        QTRY_COMPARE_WITH_TIMEOUT(motion.state(), QAbstractAnimation::Stopped, 60'000);
    }
    ShardBoard& board() { return view.board(); }
    QPoint card(std::uint32_t shard) { return board().cardRect({shard}).center(); }
    QPoint column(std::uint32_t node)
    {
        return board().columnRect({node}).topLeft() + QPoint(40, 120);
    }
    void press(QPoint at) { QTest::mousePress(board().viewport(), Qt::LeftButton, {}, at); }
    void dragTo(QPoint from, QPoint to)
    {
        for (int i = 1; i <= 10; ++i)
            QTest::mouseMove(board().viewport(), from + (to - from) * i / 10);
    }
    void release(QPoint at) { QTest::mouseRelease(board().viewport(), Qt::LeftButton, {}, at); }
    void key(Qt::Key key) { QTest::keyClick(&board(), key); }
    // Commands of a kind that were to change something.
    template <class Body>
    int count() const
    {
        return static_cast<int>(
            std::count_if(link.sent().begin(), link.sent().end(), [](const Command& command) {
                return !command.dryRun && std::holds_alternative<Body>(command.body);
            }));
    }
    std::vector<MoveCommand> moves() const
    {
        std::vector<MoveCommand> found;
        for (const auto& command : link.sent()) {
            if (const auto* move = std::get_if<MoveCommand>(&command.body)) found.push_back(*move);
        }
        return found;
    }
    NodeId nodeOf(std::uint32_t shard) const { return bridge.snapshot()->shards.at(shard).node; }
};

}  // namespace

class BoardTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void plan_thatNamesAKeyLikeMarkup_isTextInItsToolTip();
    void tablesOfThePage_areValidModels_whileShardsMove();
    void intervalSetByHand_isMarkedOnItsCard_andFound();
    void press_withoutMoving_isAClick()
    {
        ShardDragController drag(10);
        drag.press({50, 50}, {{3}});
        drag.moveTo({54, 50}, NodeId{1});
        QVERIFY(drag.state() == ShardDragController::State::kPressed);
        QVERIFY(!drag.release({54, 50}, NodeId{1}));
        QVERIFY(drag.state() == ShardDragController::State::kIdle);
    }

    void drag_overANode_wishesTheMoveOnce()
    {
        ShardDragController drag(10);
        drag.press({0, 0}, {{3}, {4}});
        QVERIFY(drag.moveTo({20, 0}, NodeId{2}));
        QVERIFY(!drag.moveTo({21, 0}, NodeId{2}));
        QVERIFY(drag.holdsLayout());
        const auto wish = drag.release({22, 0}, NodeId{2});
        QVERIFY(wish);
        QCOMPARE(wish->shards.size(), std::size_t{2});
        QCOMPARE(wish->to.value, 2U);
        QVERIFY(!drag.release({22, 0}, NodeId{2}));
    }

    void drag_outsideEveryNode_wishesNothing()
    {
        ShardDragController drag(10);
        drag.press({0, 0}, {{3}});
        drag.moveTo({20, 0}, NodeId{2});
        QVERIFY(!drag.release({500, 0}, {}));
    }

    void choosing_staysInsideTheNodes()
    {
        ShardDragController drag(10);
        drag.beginChoosing({{3}}, {{0}, {1}, {2}}, {2});
        QCOMPARE(drag.target()->value, 1U);  // no right neighbour: the left one
        drag.choose(-1);
        drag.choose(-1);
        QCOMPARE(drag.target()->value, 0U);
        for (int i = 0; i < 5; ++i)
            drag.choose(1);
        QCOMPARE(drag.target()->value, 2U);
        drag.choose(-1);
        QCOMPARE(drag.commit()->to.value, 1U);
        QVERIFY(!drag.commit());
    }

    void draft_showsTheForecast_andIsCarriedOutOrNot()
    {
        Stage stage;
        stage.view.draft().propose(RebalanceCommand{}, QStringLiteral("balance"));
        QCoreApplication::processEvents();
        PlanDraft& draft = stage.view.draft();
        QVERIFY(draft.text().contains(QStringLiteral("4 ")));
        QVERIFY(draft.text().contains(QStringLiteral("node 0: 62 \u2192 45 %")));
        QTest::keyClick(&draft, Qt::Key_Escape);
        QVERIFY(!draft.open());
        QCOMPARE(stage.count<RebalanceCommand>(), 0);
        stage.view.draft().propose(RebalanceCommand{}, QStringLiteral("balance"));
        QCoreApplication::processEvents();
        QTest::keyClick(&draft, Qt::Key_Return);
        QCOMPARE(stage.count<RebalanceCommand>(), 1);
    }

    void draft_ofKnownSteps_isRehearsed()
    {
        Stage stage;
        const auto held = rehearseWhenTold(stage.bridge);
        PlanDraft& draft = stage.view.draft();
        draft.propose(RebalanceCommand{}, QStringLiteral("balance"));
        QTest::keyClick(&draft, Qt::Key_R);
        QVERIFY(!showsText(draft, QStringLiteral("Rehearsing")));
        const PlanStep move{PlanStepKind::kMove, {3}, {2}};
        draft.gather({move});
        QTest::keyClick(&draft, Qt::Key_R);
        QVERIFY(showsText(draft, QStringLiteral("Rehearsing")));
        QCOMPARE(held->steps, std::vector<PlanStep>{move});
        QTRY_VERIFY(showsText(draft, QStringLiteral("50 %")));  // of the way
        held->curtain.release();
        QTRY_VERIFY(showsText(draft, QStringLiteral("node 2: 51 %")));
        draft.gather({{PlanStepKind::kMove, {4}, {2}}});
        QVERIFY2(!showsText(draft, QStringLiteral("51 %")), "it was of another plan");
    }

    void planUnderWay_isCancelled_notUndone()
    {
        Stage stage;
        auto* tray = stage.view.findChild<PlanTray*>();
        moveShards(stage.bridge, {ShardId{3}}, NodeId{1});
        stage.link.advance(100);
        QCoreApplication::processEvents();
        const auto* button = tray->findChild<QPushButton*>();
        QVERIFY(tray->model().rows().front().underWay);
        QCOMPARE(button->text(), QStringLiteral("Cancel"));
        tray->undo();
        QCOMPARE(stage.count<UndoCommand>(), 0);
        QCOMPARE(stage.count<CancelCommand>(), 1);
    }

    void proposal_thatIsEdited_isRejected_onceTheOtherPlanIsTaken()
    {
        Stage stage;
        ProposalSnapshot proposal = stage.bridge.snapshot()->proposals.back();
        proposal.steps = {{PlanStepKind::kMove, {1}, {2}}, {PlanStepKind::kMove, {5}, {2}}};
        PlanDraft& draft = stage.view.draft();
        draft.edit(proposal);
        buttonOf(draft, QStringLiteral("Remove: shard 1 \u2192 node 2"))->click();
        draft.gather({{PlanStepKind::kMove, {9}, {0}}});
        QVERIFY(draft.text().contains(QStringLiteral("2 moves, from proposal 2")));
        QCoreApplication::processEvents();
        stage.link.refuseNext(Errc::kStale, "the shard map has changed: look again");
        draft.carryOut();
        QCoreApplication::processEvents();
        QCOMPARE(stage.count<DecideCommand>(), 0);  // it is still open
        draft.edit(proposal);
        draft.gather({{PlanStepKind::kMove, {9}, {0}}});
        QCoreApplication::processEvents();
        draft.carryOut();
        QCoreApplication::processEvents();
        const auto& decided = std::get<DecideCommand>(stage.link.sent().back().body);
        QVERIFY(!decided.accept);
        QCOMPARE(decided.proposal, proposal.id);
    }

    void proposal_thatIsCarriedOutAsItWas_isAccepted()
    {
        Stage stage;
        PlanDraft& draft = stage.view.draft();
        draft.edit(stage.bridge.snapshot()->proposals.back());
        QCoreApplication::processEvents();
        QTest::keyClick(&draft, Qt::Key_Return);
        QVERIFY(std::get<DecideCommand>(stage.link.sent().back().body).accept);
        QCOMPARE(stage.count<PlanCommand>(), 0);
    }

    void draft_withoutItsLastStep_isGone()
    {
        Stage stage;
        PlanDraft& draft = stage.view.draft();
        draft.gather({{PlanStepKind::kMove, {9}, {0}}});
        buttonOf(draft, QStringLiteral("Remove: shard 9 \u2192 node 0"))->click();
        QVERIFY(!draft.open());
    }

    void movesThatAreGathered_areOnePlan()
    {
        Stage stage;
        for (const std::uint32_t shard : {1U, 2U}) {
            stage.board().setFocus();
            stage.bridge.selectShard({shard});
            stage.key(Qt::Key_M);
            stage.key(Qt::Key_Right);
            stage.key(Qt::Key_Space);
            QCoreApplication::processEvents();
        }
        QVERIFY(stage.moves().empty());
        QVERIFY(stage.view.draft().text().contains(QStringLiteral("Draft: 2")));
        const auto& asked = std::get<PlanCommand>(stage.link.sent().back().body);
        QCOMPARE(asked.steps.size(), std::size_t{2});
    }

    void plan_addsUpTheLoads_andSaysWhyNot()
    {
        ClusterSnapshot snapshot;
        snapshot.nodes.resize(2);
        snapshot.nodes[1].id = {2};
        snapshot.nodes[0].state = snapshot.nodes[1].state = NodeState::kUp;
        snapshot.shards.resize(3);
        snapshot.shards[1].predicted = 480'000;
        snapshot.shards[2].node = {2};
        snapshot.shards[2].predicted = 310'000;
        snapshot.shards[0].id = {17};
        snapshot.shards[0].predicted = 140'000;
        snapshot.shards[0].bufferedRecords = 8120;
        const MovePlan plan = planMove(snapshot, {{17}}, {2});
        QVERIFY(plan.possible());
        QCOMPARE(movePlanText(plan),
                 QStringLiteral("17 \u2192 node 2: node 0: 62 \u2192 48 %, node 2: 31 \u2192 45 %, "
                                "replays 8\u202F120 records"));
        QVERIFY(!planMove(snapshot, {{17}}, {0}).possible());
        QVERIFY(!planMove(snapshot, {{17}}, {9}).possible());
        snapshot.nodes[1].state = NodeState::kDead;
        QVERIFY(!planMove(snapshot, {{17}}, {2}).possible());
    }

    void dragOfACard_sendsExactlyOneMove_andTheCardWaitsForTheEngine()
    {
        Stage stage;
        const QPoint from = stage.card(5);
        const QRect home = stage.board().cardRect({5});
        const QPoint to = stage.column(3);
        stage.press(from);
        stage.dragTo(from, to);
        QVERIFY(stage.board().gestureUnderWay());
        stage.release(to);
        QCOMPARE(stage.moves().size(), std::size_t{1});
        QCOMPARE(stage.moves().front().to.value, 3U);
        QCOMPARE(stage.moves().front().shards, std::vector<ShardId>{{5}});
        QCOMPARE(stage.board().cardRect({5}), home);
        stage.link.advance(1000);
        QCoreApplication::processEvents();
        QCOMPARE(stage.nodeOf(5).value, 3U);
        QTRY_VERIFY(stage.board().columnRect({3}).contains(stage.card(5)));
    }

    void dragOntoItsOwnNode_sendsNothing()
    {
        Stage stage;
        const QPoint from = stage.card(5);
        const QPoint to = from + QPoint(30, 30);
        stage.press(from);
        stage.dragTo(from, to);
        stage.release(to);
        QVERIFY(stage.moves().empty());
    }

    void escape_duringADrag_sendsNothing()
    {
        Stage stage;
        const QPoint from = stage.card(5);
        stage.press(from);
        stage.dragTo(from, stage.column(3));
        stage.key(Qt::Key_Escape);
        QVERIFY(!stage.board().gestureUnderWay());
        stage.release(stage.column(3));
        QVERIFY(stage.link.sent().empty());
    }

    void snapshots_duringADrag_keepTheDragAndTheLayout()
    {
        Stage stage;
        const QPoint from = stage.card(5);
        stage.press(from);
        stage.dragTo(from, stage.column(3));
        // Meanwhile another shard is moved by somebody else.
        stage.link.send({.body = MoveCommand{{{6}}, {0}}});
        const QRect before = stage.board().cardRect({6});
        stage.link.advance(1500);
        QCoreApplication::processEvents();
        QCOMPARE(stage.nodeOf(6).value, 0U);
        QVERIFY(stage.board().gestureUnderWay());
        QCOMPARE(stage.board().cardRect({6}), before);
        stage.release(stage.column(3));
        QCOMPARE(stage.moves().back().to.value, 3U);
        QVERIFY(stage.board().cardRect({6}) != before);
    }

    void keyboardMove_doesTheSameAsTheMouse()
    {
        Stage stage;
        stage.bridge.selectShard({5});
        const auto own = stage.nodeOf(5).value;
        QCOMPARE(own, 1U);
        stage.key(Qt::Key_M);
        QVERIFY(stage.board().gestureUnderWay());
        stage.key(Qt::Key_Right);  // 2 was offered first
        stage.key(Qt::Key_Return);
        QCOMPARE(stage.moves().size(), std::size_t{1});
        QCOMPARE(stage.moves().front().to.value, 3U);
        QVERIFY(!stage.board().gestureUnderWay());
    }

    void keyboardMove_escape_sendsNothing()
    {
        Stage stage;
        stage.bridge.selectShard({5});
        stage.key(Qt::Key_M);
        stage.key(Qt::Key_Escape);
        QVERIFY(stage.link.sent().empty());
    }

    void arrows_walkBetweenCards_andSelectionIsShared()
    {
        Stage stage;
        stage.bridge.selectShard({5});
        stage.key(Qt::Key_Right);
        QCOMPARE(stage.bridge.selectedShard()->value, 6U);
        stage.key(Qt::Key_Down);
        QCOMPARE(stage.bridge.selectedShard()->value, 10U);
    }

    void ctrlClick_selectsSeveral_andTheyMoveTogether()
    {
        Stage stage;
        QTest::mouseClick(stage.board().viewport(), Qt::LeftButton, {}, stage.card(1));
        QTest::mouseClick(stage.board().viewport(), Qt::LeftButton, Qt::ControlModifier,
                          stage.card(5));
        QCOMPARE(stage.board().chosenShards().size(), std::size_t{2});
        const QPoint from = stage.card(5);
        stage.press(from);
        stage.dragTo(from, stage.column(0));
        stage.release(stage.column(0));
        QCOMPARE(stage.moves().size(), std::size_t{1});
        QCOMPARE(stage.moves().front().shards.size(), std::size_t{2});
    }

    void checkpointKey_sendsOneCommand()
    {
        Stage stage;
        stage.bridge.selectShard({5});
        stage.key(Qt::Key_C);
        QCOMPARE(stage.link.sent().size(), std::size_t{1});
        QVERIFY(std::holds_alternative<CheckpointCommand>(stage.link.sent().front().body));
    }

    void filter_leavesWhatFits_andCounts()
    {
        Stage stage;
        const auto choose = [&](const QString& words) {
            BoardChoice choice;
            choice.words = words.split(u' ', Qt::SkipEmptyParts);
            stage.board().choose(choice);
            return stage.board().cardsShown();
        };
        QCOMPARE(choose({}), std::size_t{16});
        QCOMPARE(choose(QStringLiteral("5")), std::size_t{1});
        QCOMPARE(choose(QStringLiteral("node 2")), std::size_t{4});
        QCOMPARE(choose(QStringLiteral("node 2 shard 6")), std::size_t{1});
        QCOMPARE(choose(QStringLiteral("nothing like it")), std::size_t{0});
        QTest::keyClick(&stage.board(), Qt::Key_Right);  // there is no card to go to
        QVERIFY(stage.board().chosenShards().size() <= 1);
    }

    void slash_filters_andEscapeShowsAllAgain()
    {
        Stage stage;
        stage.key(Qt::Key_Slash);
        auto* field = stage.view.findChild<QLineEdit*>();
        QVERIFY(field->hasFocus());
        QTest::keyClicks(field, QStringLiteral("high"));
        QVERIFY(stage.board().cardsShown() < 16);
        QTest::keyClick(field, Qt::Key_Escape);
        QCOMPARE(stage.board().cardsShown(), std::size_t{16});
        QVERIFY(stage.board().hasFocus());
    }

    void highestFirst_isTheOrderOfWhatIsShown()
    {
        Stage stage;
        BoardChoice choice;
        choice.metric = ShardMetric::kBuffered;
        choice.highestFirst = true;
        stage.board().choose(choice);
        const auto& samples = stage.bridge.history();
        std::vector<std::pair<int, double>> column;
        for (const ShardSnapshot& shard : stage.bridge.snapshot()->shards)
            if (shard.node == NodeId{1})
                column.emplace_back(stage.board().cardRect(shard.id).top(),
                                    metricOf(choice.metric, samples.samples(shard.id).back()));
        std::sort(column.begin(), column.end());
        for (std::size_t i = 1; i < column.size(); ++i)
            QVERIFY(column[i - 1].second >= column[i].second);
    }

    void cardsWithoutRoom_areRows()
    {
        ClusterSnapshot snapshot;
        snapshot.nodes.resize(2);
        snapshot.nodes[1].id = NodeId{1};
        for (std::uint32_t id = 0; id < 40; ++id) {
            snapshot.shards.emplace_back().id = ShardId{id};
            snapshot.shards.back().node = NodeId{id % 2};
        }
        QVERIFY(BoardLayout::of(snapshot, {500, 600}).rows);
        BoardChoice cards;
        cards.density = BoardDensity::kCards;
        QVERIFY(!BoardLayout::of(snapshot, {500, 600}, cards).rows);
        snapshot.shards.resize(4);
        const BoardLayout roomy = BoardLayout::of(snapshot, {500, 900});
        QVERIFY(roomy.cards.begin()->second.height() > space::kCardHeight);
    }

    void nodesOutOfSight_canBeDroppedOn()
    {
        Stage stage;
        stage.view.resize(420, 600);  // two of four columns have room
        QCoreApplication::processEvents();
        NodeStrip& strip = stage.board().strip();
        QVERIFY(strip.isVisible());
        const QPoint from = stage.card(4);
        const QPoint tile = strip.tileOf({3}).center().toPoint();
        const QPoint to = stage.board().viewport()->mapFromGlobal(strip.mapToGlobal(tile));
        stage.press(from);
        stage.dragTo(from, to);
        stage.release(to);
        QCOMPARE(stage.moves().size(), std::size_t{1});
        QCOMPARE(stage.moves().front().to, NodeId{3});
    }

    void nothingSelected_nothingHappens()
    {
        Stage stage;
        stage.key(Qt::Key_C);
        stage.key(Qt::Key_M);
        QVERIFY(stage.link.sent().empty());
        stage.key(Qt::Key_Right);  // the first arrow chooses the first card
        QCOMPARE(stage.board().chosenShards(), std::vector<ShardId>{{0}});
    }

    void screenReader_findsEveryCard()
    {
        Stage stage;
        QAccessibleInterface* board = QAccessible::queryAccessibleInterface(&stage.board());
        QCOMPARE(board->childCount(), 16 + 4);
        QAccessibleInterface* card = board->child(5);
        QVERIFY(card->text(QAccessible::Name).startsWith(QStringLiteral("shard 5 on node 1, ")));
        QVERIFY(!card->state().selected);
        stage.bridge.selectShard({5});
        QVERIFY(card->state().selected);
        QCOMPARE(board->childAt(card->rect().center().x(), card->rect().center().y()), card);
        QCOMPARE(board->indexOfChild(card), 5);
    }

    void standbyMenu_asksForOne()
    {
        Stage stage;
        stage.bridge.selectShard({5});
        const std::unique_ptr<QMenu> menu(makeStandbyMenu(stage.bridge, {ShardId{5}}, nullptr));
        menu->actions().front()->trigger();
        const auto& asked = std::get<StandbyCommand>(stage.link.sent().back().body);
        QCOMPARE(asked.shard, ShardId{5});
        QCOMPARE(asked.standby, StandbyWish::kOn);
    }

    void readOnly_dragsNothing()
    {
        Stage stage(true);
        const QPoint from = stage.card(5);
        stage.press(from);
        stage.dragTo(from, stage.column(3));
        QVERIFY(!stage.board().gestureUnderWay());
        stage.release(stage.column(3));
        stage.key(Qt::Key_M);
        stage.key(Qt::Key_C);
        QVERIFY(stage.link.sent().empty());
        QVERIFY(stage.view.shardActions().isEmpty());
    }

    void tableTwin_takesThePlaceOfTheBoard()
    {
        Stage stage;
        stage.view.setTable(true);
        QVERIFY(stage.view.showsTable());
        stage.view.setTable(false);
        QVERIFY(!stage.view.showsTable());
    }
};

void BoardTest::plan_thatNamesAKeyLikeMarkup_isTextInItsToolTip()
{
    ClusterSnapshot snapshot;
    PlanSnapshot& plan = snapshot.plans.emplace_back();
    plan.index = 2;
    plan.reason = "isolate '<b>x</b>'";
    PlanTableModel model;
    model.show(snapshot);
    const QString tip = model.index(0, 0).data(Qt::ToolTipRole).toString();
    QVERIFY2(tip.contains(QStringLiteral("&lt;b&gt;x")), qPrintable(tip));
}

void BoardTest::tablesOfThePage_areValidModels_whileShardsMove()
{
    Stage stage;
    for (auto* table : stage.view.findChildren<QTableView*>())
        new QAbstractItemModelTester(table->model(),
                                     QAbstractItemModelTester::FailureReportingMode::QtTest, table);
    const PlanTableModel& plans = stage.view.findChild<PlanTray*>()->model();
    QCOMPARE(plans.rowCount(), 0);
    for (const std::uint32_t shard : {5U, 6U}) {
        moveShards(stage.bridge, {{shard}}, {0});
        stage.link.advance(100);
        QCoreApplication::processEvents();
    }
    QCOMPARE(plans.rowCount(), 2);
    stage.link.advance(1000);
    QCoreApplication::processEvents();
    QCOMPARE(plans.rowCount(), 0);
}

void BoardTest::intervalSetByHand_isMarkedOnItsCard_andFound()
{
    Stage stage;
    BoardChoice pinned;
    pinned.words = {QStringLiteral("pinned")};
    stage.board().choose(pinned);
    QCOMPARE(stage.board().cardsShown(), std::size_t{0});
    stage.bridge.send(IntervalCommand{{5}, 5000}, QStringLiteral("interval"));
    stage.link.advance(100);
    QCoreApplication::processEvents();
    stage.board().choose(pinned);
    QCOMPARE(stage.board().cardsShown(), std::size_t{1});
    QVERIFY(isPinned(stage.bridge.snapshot()->shards[5]));
}

QTEST_MAIN(BoardTest)
#include "tst_board.moc"
