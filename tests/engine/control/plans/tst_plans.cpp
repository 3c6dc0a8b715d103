#include "engine/control/plans/plan_commands.h"
#include "engine/control/plans/plan_core.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;
using namespace std::chrono_literals;

namespace {

constexpr Nanos kFast{0};

// Three nodes; what is proposed is committed at once.
struct Rig : ControlStage {
    explicit Rig(std::uint32_t shards = 6) : ControlStage(shards)
    {
        heardEdge(3);
        heardUp();
    }

    void heardUp()
    {
        for (const NodeId node : {kNode, kOther}) {
            NodeReport up = report(node, 3);
            FS_CHECK(nodes.heard(up, kNow));
            nodes.noteUp(up, 1);
        }
    }
    Command of(CommandBody body, bool dryRun = false) const
    {
        Command command;
        command.actor = "anna";
        command.dryRun = dryRun;
        command.body = std::move(body);
        return command;
    }
    Result<PlanCommands::Outcome> take(CommandBody body, bool dryRun = false)
    {
        return *commands.take(kNow, of(std::move(body), dryRun), effects);
    }
    // Asks for it, and commits the entry that opens it.
    LogIndex open(CommandBody body)
    {
        AssignmentEntry entry = *take(std::move(body))->entry;
        entry.actor = "anna";
        return commit(std::move(entry));
    }
    LogIndex commit(AssignmentEntry entry)
    {
        entry.index = assignment.version + 1;
        FS_CHECK(checkEntry(assignment, entry).ok());
        applyEntry(assignment, entry);
        return entry.index;
    }
    // The targets of the moves that have begun are as far as the sources, and are committed.
    void finishMoves()
    {
        for (const ProposeAssignment& proposed : stepUntilCommit())
            commitMove(proposed);
    }
    std::vector<ProposeAssignment> stepUntilCommit()
    {
        for (const NodeId node : {kNode, kOther}) {
            NodeReport follows = report(node, 3);
            for (const auto& [id, owner] : assignment.shards) {
                const MoveCore* move = ownership.activeMove(id);
                if (move == nullptr || move->to() != node) continue;
                NodeShardReport entry;
                entry.shard = id;
                entry.epoch = owner.epoch;
                entry.state = ShardState::kLive;
                entry.applied = 3;
                follows.followers.push_back(entry);
            }
            FS_CHECK(nodes.heard(follows, kNow));
            ownership.reconcile(kNow, follows, effects);
        }
        std::vector<ProposeAssignment> proposed = all<ProposeAssignment>(effects);
        static_cast<void>(effects.take());
        return proposed;
    }
    void commitMove(const ProposeAssignment& proposed)
    {
        const LogIndex index = commit(proposed.entry);
        ownership.committed(kNow, proposed.ticket.number, index, effects);
        ownership.reconcile(kNow, report(proposed.entry.shards.front().node, 3), effects);
        ownership.step(kNow, effects);
        static_cast<void>(effects.take());
    }
    std::size_t shardsOn(NodeId node) const
    {
        return static_cast<std::size_t>(
            std::count_if(assignment.shards.begin(), assignment.shards.end(),
                          [node](const auto& one) { return one.second.node == node; }));
    }

    LoadTracker loads{{2, 6, 0}};
    OwnershipCore ownership{view, loads, false};
    ReshardCore reshards{view, ownership};
    MoveBudget budget{0};
    Planner planner{view, loads, budget};
    PlanCommands commands{view, ownership, reshards, planner, false};
    PlanCore core{view, ownership, reshards, budget};
    Effects effects;
};

}  // namespace

class PlansTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void standby_isChosen_whereTheLeastIsToDo_andLetGo()
    {
        Rig rig;
        const StandbyCore& standbys = rig.ownership.standbys();
        QCOMPARE(rig.take(StandbyCommand{ShardId{9}}).error().code, Errc::kNotFound);
        rig.open(StandbyCommand{kShard});
        rig.ownership.step(kNow, rig.effects);
        QCOMPARE(standbys.of(kShard), std::optional(kOther));
        QVERIFY(!standbys.of(ShardId{1}));
        QVERIFY(!rig.take(StandbyCommand{kShard})->entry);  // so already
        rig.open(StandbyCommand{kShard, StandbyWish::kOff});
        rig.ownership.step(kNow + 1s, rig.effects);
        QVERIFY(!standbys.of(kShard));
    }

    void drain_movesEverythingAway_aFewAtATime_andCordonsTheNode()
    {
        Rig rig(12);
        const LogIndex plan = rig.open(DrainCommand{kNode});
        QVERIFY(rig.assignment.cordoned.contains(kNode));
        QCOMPARE(rig.assignment.open.at(plan).left.size(), std::size_t{6});
        rig.core.step(kNow, kFast, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), Planner::kStepsAtOnce);
        for (int round = 0; round < 3 && rig.core.any(); ++round) {
            rig.finishMoves();
            rig.core.step(kNow, kFast, rig.effects);
        }
        QVERIFY(!rig.core.any());
        QCOMPARE(rig.shardsOn(kNode), std::size_t{0});
        QCOMPARE(rig.assignment.plans.front().actor, std::string("anna"));
    }

    void lastNode_isNotDrained()
    {
        Rig rig;
        rig.open(DrainCommand{kNode});
        QCOMPARE(rig.take(DrainCommand{kOther}).error().code, Errc::kInvalid);
        QCOMPARE(rig.take(CordonCommand{kOther, false}).error().code, Errc::kInvalid);
        rig.commit(*rig.take(CordonCommand{kNode, true})->entry);
        QVERIFY(rig.assignment.cordoned.empty());
    }

    void dryRun_saysWhatTheNodesWouldHave_andChangesNothing()
    {
        Rig rig;
        const auto outcome = rig.take(DrainCommand{kNode}, true);
        QCOMPARE(outcome->forecast.steps, 3U);
        QCOMPARE(outcome->forecast.records, std::uint64_t{21});
        QCOMPARE(outcome->forecast.nodes.size(), std::size_t{2});
        QVERIFY(outcome->forecast.nodes.front().after < outcome->forecast.nodes.front().before);
        QVERIFY(rig.effects.empty());
    }

    void rescale_cutsTheShardsIntoEqualParts_andMergesThem()
    {
        Rig rig(2);
        const auto more = rig.take(RescaleCommand{8});
        QCOMPARE(more->entry->steps.size(), std::size_t{6});
        std::uint32_t slots = 0;
        for (const PlanStep& step : more->entry->steps)
            for (const SlotRange& range : step.slots)
                slots += range.last - range.first;
        QCOMPARE(slots, kSlotCount / 4 * 3);
        const auto fewer = rig.take(RescaleCommand{1});
        QCOMPARE(fewer->entry->steps.size(), std::size_t{1});
        QCOMPARE(fewer->entry->steps.front().kind, PlanStepKind::kMerge);
        QVERIFY(!rig.take(RescaleCommand{2})->entry);
        QCOMPARE(rig.take(RescaleCommand{0}).error().code, Errc::kInvalid);
    }

    void merge_ofShardsOnTwoNodes_bringsThemTogetherFirst()
    {
        Rig rig;
        const LogIndex plan = rig.open(MergeCommand{kShard, ShardId{1}});
        rig.core.step(kNow, kFast, rig.effects);
        QCOMPARE(rig.ownership.activeMove(ShardId{1})->to(), kNode);
        rig.finishMoves();
        QCOMPARE(rig.assignment.shards.at(ShardId{1}).node, kNode);
        QCOMPARE(rig.assignment.open.at(plan).left.size(), std::size_t{1});
        rig.core.step(kNow, kFast, rig.effects);
        rig.commit(all<ProposeAssignment>(rig.effects).front().entry);
        QVERIFY(rig.assignment.shards.at(ShardId{1}).into.there());
        QVERIFY(rig.assignment.open.empty());
        // Those that are together already need no plan.
        QCOMPARE(rig.take(MergeCommand{ShardId{2}, ShardId{4}})->entry->kind,
                 AssignmentEntryKind::kReslot);
    }

    void rescale_whileAPlanChangesShards_isRefused()
    {
        Rig rig;
        rig.open(DrainCommand{kNode});
        QCOMPARE(rig.take(RescaleCommand{2}).error().code, Errc::kBusy);
    }

    void freshControl_goesOnWithWhatIsLeft()
    {
        Rig rig;
        rig.open(DrainCommand{kNode});
        PlanCore fresh(rig.view, rig.ownership, rig.reshards, rig.budget);
        fresh.step(kNow, kFast, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{3});
    }

    void stepsAreMadeOneByOne_whileRecordsWaitForLong()
    {
        Rig rig;
        rig.open(DrainCommand{kNode});
        rig.core.step(kNow, 2s, rig.effects);
        QVERIFY(says(rig.effects, "one step at a time"));
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{1});
        rig.core.step(kNow, 2s, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{1});
        rig.core.step(kNow, kFast, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{3});
    }

    void stateMovesNoFaster_thanTheBudgetAllows()
    {
        Rig rig;
        for (std::uint32_t shard = 0; shard < 6; ++shard)
            rig.list(ShardId{shard}, 3, shard + 1);
        rig.open(DrainCommand{kNode});
        const std::uint64_t bytes = rig.view.stateBytes(kShard);
        QCOMPARE(bytes, std::uint64_t{100});
        MoveBudget budget(bytes / 2);  // 2 s each
        PlanCore slow(rig.view, rig.ownership, rig.reshards, budget);
        slow.step(kNow, kFast, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{1});
        static_cast<void>(rig.effects.take());
        slow.step(kNow + 1900ms, kFast, rig.effects);
        QVERIFY(all<NoteMove>(rig.effects).empty());
        QVERIFY(budget.owed() > 0ms);
        slow.step(kNow + 2100ms, kFast, rig.effects);
        QCOMPARE(all<NoteMove>(rig.effects).size(), std::size_t{1});
        // Two of a drain's three moves have to wait, and the last costs nobody anything.
        const Planner planner(rig.view, rig.loads, budget);
        const auto steps = *planner.drain(kNode);
        const std::uint32_t ms = planner.forecast(steps, {}).durationMs;
        QVERIFY(ms >= 6000 && ms < 7000);
    }

    void cancel_endsThePlan_andWhatHasChangedNothingYet()
    {
        Rig rig;
        const LogIndex plan = rig.open(DrainCommand{kNode});
        rig.core.step(kNow, kFast, rig.effects);
        rig.commit(*rig.take(CancelCommand{})->entry);
        QVERIFY(!rig.core.any());
        QVERIFY(rig.ownership.activeMove(kShard) == nullptr);
        QCOMPARE(rig.assignment.plans.front().index, plan);
        QVERIFY(rig.assignment.plans.front().outcome.find("cancelled by anna") == 0);
        QCOMPARE(rig.take(CancelCommand{}).error().code, Errc::kNotFound);
    }

    void undoOfADrain_liftsItsOwnCordonOnly()
    {
        for (const bool cordoned : {false, true}) {
            Rig rig;
            if (cordoned) rig.commit(*rig.take(CordonCommand{kNode, false})->entry);
            rig.open(DrainCommand{kNode});
            rig.core.step(kNow, kFast, rig.effects);
            rig.finishMoves();
            QVERIFY(!rig.core.any());
            rig.open(UndoCommand{});
            QCOMPARE(rig.assignment.cordoned.contains(kNode), cordoned);
        }
    }

    void undoThatWasCancelledInTime_canBeAskedForAgain()
    {
        Rig rig;
        const LogIndex move = rig.open(MoveCommand{{kShard}, kOther});
        rig.core.step(kNow, kFast, rig.effects);
        rig.finishMoves();
        rig.open(UndoCommand{move});
        rig.commit(*rig.take(CancelCommand{})->entry);
        QVERIFY(rig.take(UndoCommand{move}).ok());
        QVERIFY(rig.take(UndoCommand{}).ok());
    }

    void stepThatWasMadeAlready_isLeftOut_andOneThatCannotBe_endsThePlan()
    {
        Rig rig;
        AssignmentEntry entry;
        entry.kind = AssignmentEntryKind::kPlanOpened;
        entry.steps = {{PlanStepKind::kMove, kShard, kNode},
                       {PlanStepKind::kSplit, ShardId{9}, kNode}};
        rig.commit(entry);
        for (int i = 0; i < 2; ++i) {
            rig.core.step(kNow, kFast, rig.effects);
            const ProposeAssignment change = all<ProposeAssignment>(rig.effects).front();
            static_cast<void>(rig.effects.take());
            rig.commit(change.entry);
            rig.core.committed(kNow, change.ticket.number, {}, rig.effects);
            static_cast<void>(rig.effects.take());
        }
        QVERIFY(!rig.core.any());
        QVERIFY(rig.assignment.plans.front().outcome.find("no such shard") != std::string::npos);
    }

    void rebalance_movesNothing_whenTheNodesAreEven()
    {
        Rig rig;
        QVERIFY(!rig.take(RebalanceCommand{})->entry);
        for (std::uint32_t id = 0; id < 6; ++id)
            rig.assignment.shards.at(ShardId{id}).node = kNode;
        // Idle shards are spread, too: as behind the maintenance of a node.
        QCOMPARE(rig.take(RebalanceCommand{})->entry->steps.size(), std::size_t{2});
    }

    void rebalance_asADryRun_namesEachMove()
    {
        Rig rig;
        for (std::uint32_t id = 0; id < 6; ++id)
            rig.assignment.shards.at(ShardId{id}).node = kNode;
        const auto outcome = rig.take(RebalanceCommand{}, true);
        QCOMPARE(outcome->entry->steps.size(), std::size_t{2});
        for (const PlanStep& step : outcome->entry->steps) {
            const std::string words = "move shard " + std::to_string(step.shard.value) + " to node "
                                      + std::to_string(step.to.value);
            QVERIFY2(outcome->text.find(words) != std::string::npos, outcome->text.c_str());
        }
    }

    void nonsense_isRefused_whoeverSendsIt()
    {
        Rig rig;
        QCOMPARE(rig.take(IsolateCommand{"key", kOther, 4'000'000'000U}).error().code,
                 Errc::kInvalid);
        PlanStep merge{PlanStepKind::kMerge, kShard};
        merge.ends = kShard;
        QCOMPARE(rig.take(PlanCommand{{merge}}).error().code, Errc::kInvalid);
    }

    void standby_ownsTheShard_whenItsNodeIsGone()
    {
        Rig rig;
        rig.ownership.standbys().keep(StandbyFor::kAll);
        rig.ownership.step(kNow, rig.effects);
        QCOMPARE(rig.ownership.standbys().of(kShard).value_or(NodeId{9}), kOther);
        QVERIFY(!rig.ownership.standbys().isReady(kShard));
        NodeReport follows = rig.report(kOther, 3);
        rig.ownership.reconcile(kNow, follows, rig.effects);
        QVERIFY(sent<Assign>(rig.effects, "node/1").front().follows);
        NodeShardReport entry;
        entry.shard = kShard;
        entry.epoch = Epoch{1};
        entry.state = ShardState::kLive;
        follows.followers = {entry};
        QVERIFY(rig.nodes.heard(follows, kNow));
        QVERIFY(rig.ownership.standbys().isReady(kShard));
        // Its word is older than the list: while it goes on nobody sends it away.
        rig.list(kShard, 20, 20);
        rig.list(kShard, 30, 21);
        static_cast<void>(rig.effects.take());
        follows.followers.front().applied = 10;
        QVERIFY(rig.nodes.heard(follows, kNow + 50ms));
        rig.ownership.reconcile(kNow + 50ms, follows, rig.effects);
        QVERIFY(sent<Revoke>(rig.effects, "node/1").empty());
        // One that stands still while others report is none.
        QVERIFY(rig.nodes.heard(rig.report(kNode, 3), kNow + 1s));
        QVERIFY(!rig.ownership.standbys().isReady(kShard));
        QVERIFY(rig.nodes.heard(follows, kNow + 1s));
        static_cast<void>(rig.effects.take());
        rig.ownership.nodeGone(kNow, kNode, RestoreCause::kNodeKilled, rig.effects);
        const auto proposed = all<ProposeAssignment>(rig.effects);
        QCOMPARE(proposed.size(), std::size_t{1});
        QCOMPARE(proposed.front().entry.shards.size(), std::size_t{1});  // the others restore
        QCOMPARE(proposed.front().entry.shards.front().node, kOther);
        const LogIndex index = rig.commit(proposed.front().entry);
        static_cast<void>(rig.effects.take());
        rig.ownership.committed(kNow, proposed.front().ticket.number, index, rig.effects);
        const auto assigns = sent<Assign>(rig.effects, "node/1");
        QCOMPARE(assigns.size(), std::size_t{1});
        QVERIFY(!assigns.front().follows);
        NodeReport now = rig.report(kOther, 3);
        rig.ownership.reconcile(kNow, now, rig.effects);
        QCOMPARE(all<NoteRecovery>(rig.effects).size(), std::size_t{1});
    }
};

QTEST_GUILESS_MAIN(PlansTest)
#include "tst_plans.moc"
