#include "tests/support/held_rehearsal.h"
#include "tests/support/shown_words.h"
#include "tests/ui/gate/gate_rig.h"
#include "ui/board/board_view.h"

#include <QApplication>
#include <QHeaderView>
#include <QMenu>
#include <QSignalSpy>
#include <QTableView>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

// As large as in a window of 1280 x 800 with the inspector open.
struct BoardRig : GateRig {
    Theme theme;
    BoardView view{bridge, theme};
    ShardBoard& board = view.board();
    PlanDraft& draft = view.draft();

    BoardRig()
    {
        view.resize(890, 538);
        view.show();
        link.publish();
    }
    void drag(ShardId shard, NodeId to, Qt::KeyboardModifiers keys = {})
    {
        const QPoint target = board.columnRect(to).topLeft() + QPoint(60, 40);
        QTest::mousePress(board.viewport(), Qt::LeftButton, keys, board.cardRect(shard).center());
        QTest::mouseMove(board.viewport(), target);
        QTest::mouseRelease(board.viewport(), Qt::LeftButton, keys, target);
        QCoreApplication::processEvents();
    }
    void change(const QString& control, const QString& choice)
    {
        shownButton(draft, QStringLiteral("Change: ") + control).click();
        QWidget* menu = QApplication::activePopupWidget();
        for (QAction* action : menu->actions())
            if (action->text().section(u'\t', 0, 0) == choice) action->trigger();
        menu->close();
        QCoreApplication::processEvents();
    }
    void edit(ProposalSnapshot proposal)
    {
        proposal.id = 7;
        link.now.proposals = {proposal};
        link.publish();
        draft.edit(proposal);
        QCoreApplication::processEvents();
    }
    bool isRed(ShardId shard)
    {
        const QImage card = board.viewport()->grab(board.cardRect(shard)).toImage();
        for (int y = 0; y < card.height(); ++y)
            for (int x = 0; x < card.width(); ++x)
                if (card.pixel(x, y) == theme.tokens().failed.rgb()
                    || card.pixel(x, y) == theme.tokens().loadHigh.rgb())
                    return true;
        return false;
    }
};

}  // namespace

class BoardDraftTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void stagedMoves_areGhostCards_withBeforeAndAfterOnTheNodes()
    {
        BoardRig rig;
        rig.drag({0}, {9}, Qt::ShiftModifier);
        rig.drag({1}, {9});
        const BoardLayout& places = rig.board.places();
        QCOMPARE(places.ghosts.size(), 2U);
        QVERIFY(places.columns.at({9}).contains(places.ghosts.at(1)));
        QVERIFY(places.ghosts.at(1).bottom() < places.cards.at({3}).top());
        QVERIFY(rig.board.textOf(NodeId{9}).contains(u"40 % before the change, 60 % after"));
        QVERIFY(rig.board.textOf(ShardId{0}).contains(u"draft \u2192 node 9"));
        rig.draft.discard();
        QVERIFY(places.ghosts.empty() && rig.link.applied.empty());
        QVERIFY(!rig.board.textOf(NodeId{9}).contains(u"after"));
    }

    void draft_thatBecomesHarmfulWhileWaiting_warnsAndAsks()
    {
        BoardRig rig;
        rig.link.plannedSteps = moveSteps({{0}}, {9});
        rig.draft.propose(RebalanceCommand{}, {});
        QTRY_VERIFY(shownButton(rig.draft, QStringLiteral("Apply")).isEnabled());
        QVERIFY(!showsText(rig.draft, QStringLiteral("\u26A0")));
        rig.link.now.shards[3].predicted = 790'000;
        rig.link.publish();
        QTRY_VERIFY_WITH_TIMEOUT(showsText(rig.draft, QStringLiteral("Overloads node 9")), 60'000);
        QTest::keyClick(&rig.draft, Qt::Key_Return);
        QVERIFY(rig.link.applied.empty() && rig.draft.open());
        QVERIFY(rig.question().warning.contains(u"109 % to 119 %"));
        rig.agree();
        QCOMPARE(std::get<PlanCommand>(rig.link.applied.at(0)).steps, rig.link.plannedSteps);
        QVERIFY(!rig.draft.open());
    }

    void drop_onAForecastBoard_isStagedAndJudgedOnTheForecast()
    {
        BoardRig rig;
        rig.link.now.shards[3].ahead = {{{3}, 600'000, 700'000, 800'000, kThreeSeconds}};
        rig.link.publish();
        rig.bridge.time().showFuture(rig.link.now.wallMs + 3000);
        QCoreApplication::processEvents();
        QVERIFY(showsText(rig.view, QStringLiteral("Forecast for")));
        rig.drag({0}, {9});
        QVERIFY(rig.link.applied.empty() && rig.bridge.showsFuture());
        QVERIFY(showsText(rig.draft, QStringLiteral("On the forecast load: Overloads node 9")));
        rig.drag({0}, {5});
        shownButton(rig.draft, QStringLiteral("Apply now")).click();
        QCOMPARE(std::get<PlanCommand>(rig.link.applied.at(0)).steps, moveSteps({{0}}, {5}));
        QVERIFY(!showsText(rig.view, QStringLiteral("Forecast for")));
    }

    void proposedSteps_ofEveryKind_canBeEditedAndRehearsed()
    {
        BoardRig rig;
        const auto held = rehearseWhenTold(rig.bridge);
        ProposalSnapshot proposal;
        proposal.steps = {{PlanStepKind::kMove, {0}, {2}},
                          {PlanStepKind::kSplit, {1}, {0}},
                          {PlanStepKind::kMerge, {2}, {}, {}, {3}}};
        rig.edit(proposal);
        rig.change(QStringLiteral("shard 0 \u2192 node 2"), QStringLiteral("node 5"));
        rig.change(QStringLiteral("split shard 1 \u2192 node 0"), QStringLiteral("node 9"));
        rig.change(QStringLiteral("shard 3 into shard 2"), QStringLiteral("shard 2 into shard 3"));
        rig.draft.rehearse();
        const std::vector<PlanStep> edited = {{PlanStepKind::kMove, {0}, {5}},
                                              {PlanStepKind::kSplit, {1}, {9}},
                                              {PlanStepKind::kMerge, {3}, {}, {}, {2}}};
        QCOMPARE(held->steps, edited);
        QCOMPARE(rig.board.places().ghosts.size(), 3U);
        QVERIFY(rig.board.textOf(NodeId{9}).contains(u"55 % after"));
    }

    void proposedIsolation_canBeEditedAndRehearsed()
    {
        BoardRig rig;
        const auto held = rehearseWhenTold(rig.bridge);
        ProposalSnapshot proposal;
        proposal.key = "a\xff'";
        proposal.over = 2;
        rig.edit(proposal);
        rig.change(QStringLiteral("Shards for the key: 2"), QStringLiteral("3"));
        shownButton(rig.draft, QStringLiteral("Rehearse")).click();
        QCOMPARE(std::get<IsolateCommand>(held->command).over, 3U);
        rig.draft.carryOut();
        QTRY_COMPARE(rig.link.applied.size(), 2U);
        QCOMPARE(std::get<IsolateCommand>(rig.link.applied[0]).key, proposal.key);
        QVERIFY(!std::get<DecideCommand>(rig.link.applied[1]).accept);
    }

    void proposedStandby_canBeEditedAndRehearsed()
    {
        BoardRig rig;
        const auto held = rehearseWhenTold(rig.bridge);
        ProposalSnapshot proposal;
        proposal.shard = {5};
        proposal.command = "standby 5 auto";
        rig.edit(proposal);
        rig.change(QStringLiteral("Engine default"), QStringLiteral("Off"));
        rig.draft.rehearse();
        QCOMPARE(std::get<StandbyCommand>(held->command).standby, StandbyWish::kOff);
    }

    void proposal_withdrawnWhileInTheDraft_isAppliedAsAPlan()
    {
        BoardRig rig;
        ProposalSnapshot proposal;
        proposal.steps = moveSteps({{0}}, {2});
        rig.edit(proposal);
        rig.link.now.proposals.back().state = ProposalState::kPassed;
        rig.link.publish();
        rig.draft.carryOut();
        QCOMPARE(std::get<PlanCommand>(rig.link.applied.at(0)).steps, proposal.steps);
    }

    void draft_thatInvalidatesASavepoint_warns()
    {
        BoardRig rig;
        rig.link.now.savepoints.emplace_back().name = "before-sale";
        rig.link.publish();
        rig.draft.gather(moveSteps({{0}}, {2}));
        QVERIFY(!showsText(rig.draft, QStringLiteral("before-sale")));
        rig.draft.gather({{PlanStepKind::kMerge, {1}, {}, {}, {0}}});
        QVERIFY(showsText(rig.draft, QStringLiteral("before-sale")));
    }

    void shift_selectsARangeOnAClick_butStagesOneCardOnADrag()
    {
        BoardRig rig;
        rig.bridge.selectShard({0});
        QTest::mouseClick(rig.board.viewport(), Qt::LeftButton, Qt::ShiftModifier,
                          rig.board.cardRect({2}).center());
        QCOMPARE(rig.bridge.selectedShards(), (std::vector<ShardId>{{0}, {1}, {2}}));
        rig.drag({6}, {9}, Qt::ShiftModifier);
        QCOMPARE(rig.draft.steps(), moveSteps({{6}}, {9}));
    }

    void splitMenu_saysWhatItChooses()
    {
        BoardRig rig;
        rig.bridge.selectShard({5});
        rig.view.showSplitMenu({});
        QCOMPARE(QApplication::activePopupWidget()->actions().front()->text(),
                 QStringLiteral("Split shard 5: place the new shard on"));
    }

    void card_isRed_onlyWhenActionIsNeeded()
    {
        BoardRig rig;
        rig.link.now.shards[0].loadClass = LoadClass::kHigh;
        rig.link.now.shards[1].promiseKept = false;
        rig.link.now.shards[2].predicted = 2 * kOneNode;
        rig.link.now.shards[3].state = ShardState::kUnowned;
        rig.link.publish();
        QVERIFY(!rig.isRed({0}));
        QVERIFY(rig.isRed({1}) && rig.isRed({2}) && rig.isRed({3}));
    }

    void cardFigures_haveLabelsAndUnits()
    {
        BoardRig rig;
        rig.link.now.shards[0].recoveryEstimateMs = 39;
        rig.link.publish();
        const auto* card =
            dynamic_cast<const ShardCardItem*>(rig.board.itemAt(rig.board.cardRect({0}).center()));
        QStringList lines;
        for (const BoardFigure& one : card->figures())
            lines.append(one.label + u' ' + one.value);
        QCOMPARE(lines.join(u'|'),
                 QStringLiteral("Load 10 %|Checkpoint every 1 s|Recovery 39 ms|Buffered 0 B"));
    }

    void cards_afterAPlanADraftAndOneMoreShard_keepTheirHeight()
    {
        BoardRig rig;
        const int height = rig.board.cardRect({0}).height();
        const int room = rig.board.height();
        rig.link.now.plans.emplace_back().index = 4;
        rig.link.addShard();
        rig.link.publish();
        QCoreApplication::processEvents();
        QCOMPARE(rig.board.height(), room);
        rig.drag({0}, {9}, Qt::ShiftModifier);
        QCOMPARE(rig.board.cardRect({0}).height(), height);
        QVERIFY(!rig.board.places().rows);
    }

    void planTable_showsEveryHeaderWhole()
    {
        BoardRig rig;
        shownButton(rig.view, QStringLiteral("Show all plans")).click();
        const QHeaderView* header =
            rig.view.findChild<PlanTray*>()->findChild<QTableView*>()->horizontalHeader();
        for (int column = 0; column < header->count(); ++column)
            QTRY_VERIFY(header->sectionSize(column) >= header->sectionSizeHint(column));
    }

    void node_thatLeavesDuringADrag_getsNoShard()
    {
        BoardRig rig;
        rig.link.now.nodes.push_back({.id = NodeId{12}, .state = NodeState::kUp});
        rig.link.publish();
        rig.bridge.selectShard({3});
        rig.board.beginMove();
        QCOMPARE(rig.board.input().drag().target(), NodeId{12});
        rig.link.now.nodes.pop_back();
        rig.link.publish();
        QTest::keyClick(&rig.board, Qt::Key_Return);
        QVERIFY(rig.link.applied.empty());
        QCOMPARE(rig.board.shownNodes(), (std::vector<NodeId>{{0}, {2}, {5}, {9}}));
    }

    void hiddenBoard_skipsSnapshots_andCatchesUpWhenShown()
    {
        BoardRig rig;
        rig.view.hide();
        const QSignalSpy ticks(&rig.board, &ShardBoard::shown);
        rig.link.addShard();
        rig.link.publish();
        QVERIFY(ticks.isEmpty());
        rig.view.show();
        QCOMPARE(rig.board.cardsShown(), 17U);
    }
};

QTEST_MAIN(BoardDraftTest)
#include "tst_board_draft.moc"
