#include "engine/control/plans/undo.h"
#include "engine/control/shards/reshard_core.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

struct Rig : ControlStage {
    LoadTracker loads{{2, 2, 0}};
    OwnershipCore ownership{view, loads, false};
    ReshardCore reshards{view, ownership};

    LogIndex commit(AssignmentEntry entry)
    {
        entry.index = assignment.version + 1;
        entry.reason = "asked for";
        applyEntry(assignment, entry);
        return entry.index;
    }
    LogIndex move(ShardId shard, NodeId to, LogIndex undoes = 0, LogIndex group = 0)
    {
        AssignmentEntry entry;
        entry.group = group;
        entry.plan = PlanId{1};
        entry.undoes = undoes;
        ShardAssignment owner = assignment.shards.at(shard);
        owner.node = to;
        owner.box = BoxId{to.value};
        owner.epoch = Epoch{owner.epoch.value + 1};
        entry.shards = {owner};
        return commit(entry);
    }
    template <class T>
    T undo(LogIndex plan = 0) const
    {
        const Result<Undoing> undoing = undoingOf(view, plan);
        FS_CHECK(undoing.ok() && undoing->steps.size() == 1);
        return std::get<T>(commandOf(undoing->steps.front()));
    }
};

}  // namespace

class UndoTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void move_isUndoneByTheMoveBack()
    {
        Rig rig;
        const LogIndex plan = rig.move(kShard, kOther);
        const auto back = rig.undo<MoveCommand>(plan);
        QVERIFY(back.shards == std::vector<ShardId>{kShard});
        QCOMPARE(back.to, kNode);
    }

    void split_isUndoneByTheMerge_andMergeByTheSplitAtTheOldBorder()
    {
        Rig rig;
        const std::vector<SlotRange> slots = rig.assignment.shards.at(ShardId{1}).slots;
        const LogIndex first = rig.commit(*rig.reshards.split({kShard, kOther}));
        QCOMPARE(undoingOf(rig.view, first).error().code, Errc::kBusy);
        rig.move(ShardId{2}, kOther, 0, first);  // the new shard is where it should be
        const auto merge = rig.undo<MergeCommand>();
        QCOMPARE(merge.shard, kShard);
        QCOMPARE(merge.ends, ShardId{2});

        Rig other;
        const LogIndex plan = other.commit(*other.reshards.merge({kShard, ShardId{1}}));
        QCOMPARE(undoingOf(other.view, plan).error().code, Errc::kBusy);
        AssignmentEntry ended;
        ended.kind = AssignmentEntryKind::kEnded;
        ended.shards = {other.assignment.shards.at(ShardId{1})};
        other.commit(ended);
        const auto split = other.undo<SplitCommand>(plan);
        QCOMPARE(split.to, kOther);
        QVERIFY(split.slots == slots);
    }

    void merge_ofAShardThatMovedForIt_isUndoneByASplitThatLeadsHome()
    {
        Rig rig;
        AssignmentEntry opened;
        opened.kind = AssignmentEntryKind::kPlanOpened;
        opened.steps = {{PlanStepKind::kMerge, kShard, {}, {}, ShardId{1}}};
        const LogIndex plan = rig.commit(opened);
        rig.move(ShardId{1}, kNode, 0, plan);
        AssignmentEntry merge = *rig.reshards.merge({kShard, ShardId{1}});
        merge.group = plan;
        rig.commit(merge);
        AssignmentEntry ended;
        ended.kind = AssignmentEntryKind::kEnded;
        ended.shards = {rig.assignment.shards.at(ShardId{1})};
        rig.commit(ended);
        QCOMPARE(rig.undo<SplitCommand>(plan).to, kOther);
    }

    void whatWasChangedSince_isRefusedByName_andTheNewestIsTaken()
    {
        Rig rig;
        const LogIndex first = rig.move(kShard, kOther);
        rig.move(kShard, kNode);
        QVERIFY(undoingOf(rig.view, first).error().message.find("undo the later")
                != std::string::npos);
        QCOMPARE(rig.undo<MoveCommand>().to, kOther);
        QCOMPARE(undoingOf(rig.view, 99).error().code, Errc::kNotFound);
    }

    void planOfSeveralSteps_isUndoneFromItsLastOneOn()
    {
        Rig rig;
        AssignmentEntry opened;
        opened.kind = AssignmentEntryKind::kPlanOpened;
        opened.steps = {{PlanStepKind::kSplit, kShard, kOther},
                        {PlanStepKind::kMove, kShard, kOther}};
        const LogIndex plan = rig.commit(opened);
        QCOMPARE(undoingOf(rig.view, plan).error().code, Errc::kBusy);
        AssignmentEntry split = *rig.reshards.split({kShard, kOther});
        split.group = plan;
        rig.commit(split);
        QCOMPARE(rig.assignment.open.at(plan).left.size(), std::size_t{2});
        rig.move(ShardId{2}, kOther, 0, plan);
        AssignmentEntry move;
        move.plan = PlanId{plan};
        move.group = plan;
        move.shards = {rig.assignment.shards.at(kShard)};
        move.shards.front().node = kOther;
        move.shards.front().epoch = Epoch{9};
        rig.commit(move);
        QVERIFY(rig.assignment.open.empty());
        const Result<Undoing> undoing = undoingOf(rig.view, plan);
        QVERIFY(undoing.ok());
        const std::vector<PlanStep> wanted = {
            {PlanStepKind::kMove, kShard, kNode},
            {PlanStepKind::kMerge, kShard, kNode, {}, ShardId{2}}};
        QVERIFY(undoing->steps == wanted);
        // A later change of any of its shards stands in the way.
        rig.move(ShardId{2}, kNode);
        QCOMPARE(undoingOf(rig.view, plan).error().code, Errc::kStale);
    }

    void undoingTwice_takesTheChangeBeforeBack_andAnUndoingCanBeUndoneByNumber()
    {
        Rig rig;
        const LogIndex first = rig.move(ShardId{1}, kNode);
        const LogIndex second = rig.move(kShard, kOther);
        QCOMPARE(undoingOf(rig.view, 0)->plan, second);
        const LogIndex undone = rig.move(kShard, kNode, second);
        QCOMPARE(undoingOf(rig.view, 0)->plan, first);
        QCOMPARE(rig.undo<MoveCommand>(undone).to, kOther);
        rig.move(kShard, kOther, undone);
        QCOMPARE(undoingOf(rig.view, 0)->plan, second);
    }

    void oneSlot_sharedByTwoShards_isUndoneByTheMerge_andNothingElseTakesIt()
    {
        Rig rig;
        const std::vector<SlotRange> slot = {{5, 6}};
        rig.commit(*rig.reshards.split({kShard, kOther, slot}));
        const ShardId alone{2};
        FS_CHECK(rig.assignment.shards.at(alone).slots == slot);
        // As if the first state of the new shard was listed.
        rig.assignment.shards.at(alone).parent = {};
        const Result<AssignmentEntry> shared = rig.reshards.split({alone, kNode, slot});
        QVERIFY2(shared.ok(), shared.ok() ? "" : shared.error().message.c_str());
        QVERIFY(shared->shards.front().shared == slot && shared->shards.back().slots == slot);
        rig.commit(*shared);
        QCOMPARE(rig.undo<MergeCommand>().ends, ShardId{3});
    }

    void recoveries_areNobodysPlan()
    {
        Rig rig;
        AssignmentEntry entry;
        entry.shards = {rig.assignment.shards.at(kShard)};
        entry.shards.front().epoch = Epoch{2};
        rig.commit(entry);
        QCOMPARE(undoingOf(rig.view, 0).error().code, Errc::kNotFound);
        for (std::size_t i = 0; i < PlanRecord::kKept + 5; ++i)
            rig.move(kShard, i % 2 == 0 ? kOther : kNode);
        QCOMPARE(rig.assignment.plans.size(), PlanRecord::kKept);
    }
};

QTEST_GUILESS_MAIN(UndoTest)
#include "tst_undo.moc"
