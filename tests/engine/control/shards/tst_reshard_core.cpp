#include "engine/control/shards/reshard_core.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;
using namespace std::chrono_literals;

namespace {

struct Rig : ControlStage {
    LoadTracker loads{{2, 2, 0}};
    OwnershipCore ownership{view, loads, false};
    ReshardCore core{view, ownership};
    Effects effects;

    // The change is committed as it stands.
    AssignmentEntry commit(Result<AssignmentEntry> change)
    {
        FS_CHECK(change.ok());
        change->index = assignment.version + 1;
        FS_CHECK(check(known, ControlChange{*change}).ok());
        applyEntry(assignment, *change);
        return *change;
    }
    std::uint32_t slotsOf(ShardId shard) const
    {
        std::uint32_t count = 0;
        for (const SlotRange& range : assignment.shards.at(shard).slots)
            count += range.last - range.first;
        return count;
    }
    // A checkpoint behind the shard's seam.
    void listThrough(ShardId shard, FrameNo n, std::uint64_t id,
                     CheckpointState state = CheckpointState::kVerified)
    {
        CheckpointInfo info = infoOf(shard, n, id);
        info.slotsSince = assignment.shards.at(shard).slotsSince;
        info.state = state;
        FS_CHECK(checkpoints.add(info));
    }
    CheckpointInfo firstState(ShardId shard, std::uint64_t id)
    {
        CheckpointInfo info = infoOf(shard, 0, id);
        info.node = kNode;  // of the parent
        FS_CHECK(checkpoints.add(info));
        return info;
    }
};

constexpr ShardId kNew{2};

}  // namespace

class ReshardCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void split_givesTheUpperHalfOfTheSlotsToTheNextNumber()
    {
        Rig rig;
        const AssignmentEntry split = rig.commit(rig.core.split({kShard, kOther}));
        QCOMPARE(rig.slotsOf(kShard), kSlotCount / 4);
        QCOMPARE(rig.slotsOf(kNew), kSlotCount / 4);
        const ShardAssignment& begins = rig.assignment.shards.at(kNew);
        // It begins where its state is, and moves from there.
        QCOMPARE(begins.node, kNode);
        QVERIFY((split.steps == std::vector<PlanStep>{{PlanStepKind::kMove, kNew, kOther}}));
        QVERIFY(rig.assignment.open.at(split.index).left == split.steps);
        QVERIFY((begins.parent == Kin{kShard, Epoch{2}}));
        QCOMPARE(rig.assignment.shards.at(kShard).slotsSince, Epoch{2});
    }

    void newShard_hasAnOwner_onceTwoCopiesOfItsFirstStateAreListed()
    {
        Rig rig;
        rig.commit(rig.core.split({kShard, kOther}));
        rig.firstState(kNew, 1);
        rig.core.listed(kNow, kNew, rig.effects);
        QVERIFY(sent<Assign>(rig.effects).empty());
        rig.firstState(kNew, 2);
        rig.core.listed(kNow, kNew, rig.effects);
        const auto assigns = sent<Assign>(rig.effects, "node/0");
        QCOMPARE(assigns.size(), std::size_t{1});
        QCOMPARE(assigns.front().chain.size(), std::size_t{1});
    }

    void newShard_thatHasBegunBesideItsParent_isToldUntilItKnows()
    {
        Rig rig;
        rig.commit(rig.core.split({kShard, kOther}));
        NodeReport report = rig.report(kNode, 3);
        NodeShardReport begun;
        begun.shard = kNew;
        begun.epoch = Epoch{1};
        begun.state = ShardState::kLive;
        begun.unborn = true;
        report.shards.push_back(begun);
        rig.ownership.reconcile(kNow, report, rig.effects);
        const auto toldOf = [&rig] {
            const auto assigns = sent<Assign>(rig.effects, "node/0");
            return std::count_if(assigns.begin(), assigns.end(),
                                 [](const Assign& assign) { return assign.shard == kNew; });
        };
        QCOMPARE(toldOf(), 0);
        rig.firstState(kNew, 1);
        rig.firstState(kNew, 2);
        rig.ownership.reconcile(kNow, report, rig.effects);
        QCOMPARE(toldOf(), 1);
        report.shards.back().unborn = false;
        rig.ownership.reconcile(kNow + 1s, report, rig.effects);
        QCOMPARE(toldOf(), 1);
    }

    void parent_isToldWhoIsToBeBorn_untilItIs()
    {
        Rig rig;
        rig.commit(rig.core.split({kShard, kOther}));
        rig.ownership.assignNow(kNow, kShard, rig.effects);
        QCOMPARE(sent<Assign>(rig.effects).back().seam.births.size(), std::size_t{1});
        rig.firstState(kNew, 1);
        rig.firstState(kNew, 2);
        rig.ownership.assignNow(kNow, kShard, rig.effects);
        QVERIFY(sent<Assign>(rig.effects).back().seam.births.empty());
    }

    void parent_thatGoesBackAcrossTwoSplits_isToldWhatItGaveAtTheEarlierOne()
    {
        Rig rig;
        std::uint64_t id = 0;
        const auto split = [&](ShardId parent, ShardId child) {
            rig.commit(rig.core.split({parent, kNode}));
            rig.firstState(child, ++id);
            rig.firstState(child, ++id);
            ++id;
            rig.listThrough(parent, id, id);
        };
        split(kShard, kNew);
        const std::vector<SlotRange> given = rig.assignment.shards.at(kNew).slots;
        split(kNew, ShardId{3});  // it has only half of them by now
        split(kShard, ShardId{4});
        rig.checkpoints.forget(kShard);
        rig.ownership.assignNow(kNow, kShard, rig.effects);
        const Seam seam = sent<Assign>(rig.effects).back().seam;
        QCOMPARE(seam.births.size(), std::size_t{1});
        QCOMPARE(seam.births.front().shard, kNew);
        QVERIFY(seam.births.front().slots == given);
        QVERIFY(seam.births.front().parent.since < seam.since);
    }

    void shard_changesOnceAtATime()
    {
        Rig rig;
        rig.commit(rig.core.split({kShard, kOther}));
        QCOMPARE(rig.core.split({kShard, kOther}).error().code, Errc::kBusy);
        QCOMPARE(rig.core.merge({ShardId{1}, kNew}).error().code, Errc::kBusy);
        rig.firstState(kNew, 1);
        rig.firstState(kNew, 2);
        QCOMPARE(rig.core.split({kShard, kOther}).error().code, Errc::kBusy);
        rig.listThrough(kShard, 5, 3);
        QVERIFY(rig.core.split({kShard, kOther}).ok());
    }

    void merge_givesAllSlotsToOne_andItsStateOnceThatIsComplete()
    {
        Rig rig;
        rig.list(ShardId{1}, 4, 1);
        rig.commit(rig.core.merge({kShard, ShardId{1}}));
        QCOMPARE(rig.slotsOf(kShard), kSlotCount);
        QCOMPARE(rig.slotsOf(ShardId{1}), 0U);
        rig.ownership.assignNow(kNow, kShard, rig.effects);
        const Seam before = sent<Assign>(rig.effects, "node/0").back().seam;
        QCOMPARE(before.takesFrom, ShardId{1});
        QVERIFY(before.taken.empty());  // the listed one is from in front of the seam
        rig.listThrough(ShardId{1}, 6, 2);
        rig.core.listed(kNow, ShardId{1}, rig.effects);
        QCOMPARE(sent<Assign>(rig.effects, "node/0").back().seam.taken.back().n, FrameNo{6});
    }

    void mergedShard_isToldThatItGetsNoMoreRecords()
    {
        Rig rig;
        rig.commit(rig.core.merge({kShard, ShardId{1}}));
        rig.listThrough(ShardId{1}, 6, 1);
        rig.ownership.assignNow(kNow, ShardId{1}, rig.effects);
        const Seam seam = sent<Assign>(rig.effects).back().seam;
        QCOMPARE(seam.takesFrom, kNoShard);
        QVERIFY(seam.takesSince == seam.since && seam.since != Epoch{});
    }

    void mergedShard_ends_onceTwoCheckpointsOfTheOtherHaveItsState()
    {
        Rig rig;
        rig.commit(rig.core.merge({kShard, ShardId{1}}));
        rig.listThrough(ShardId{1}, 6, 1);
        rig.heardLive(6);
        rig.listThrough(kShard, 5, 2);
        rig.core.step(kNow, rig.effects);
        QVERIFY(all<ProposeAssignment>(rig.effects).empty());
        // With nothing new to save it is asked for the second.
        QCOMPARE(sent<CheckpointAnswer>(rig.effects, "node/0").back().outcome,
                 CheckpointOutcome::kFullWanted);
        rig.listThrough(kShard, 7, 3);
        // Its node applies it once more, as its checkpoint was damaged: the sink lacks the rest.
        rig.heardEdge(8);
        rig.core.step(kNow + 500ms, rig.effects);
        QVERIFY(all<ProposeAssignment>(rig.effects).empty());
        rig.heardLive(8);
        rig.core.step(kNow + 1s, rig.effects);
        const auto proposed = all<ProposeAssignment>(rig.effects);
        QCOMPARE(proposed.size(), std::size_t{1});
        rig.core.step(kNow + 2s, rig.effects);
        QCOMPARE(all<ProposeAssignment>(rig.effects).size(), std::size_t{1});
        rig.commit(proposed.front().entry);
        QVERIFY(!rig.assignment.shards.contains(ShardId{1}));
        rig.core.committed(kNow, proposed.front().ticket.number, {}, rig.effects);
        QCOMPARE(sent<RouteTable>(rig.effects).back().shards.size(), std::size_t{1});
        // Its number is never given again.
        QCOMPARE(nextShard(rig.assignment), ShardId{2});
    }

    void whatCannotBe_isRefusedWithItsReason()
    {
        Rig rig;
        QCOMPARE(rig.core.split({ShardId{9}, kOther}).error().code, Errc::kNotFound);
        QCOMPARE(rig.core.split({kShard, NodeId{9}}).error().code, Errc::kNotFound);
        QCOMPARE(rig.core.merge({kShard, kShard}).error().code, Errc::kInvalid);
        rig.assignment.routing = RoutingMode::kClass;
        QCOMPARE(rig.core.split({kShard, kOther}).error().code, Errc::kInvalid);
        QCOMPARE(rig.core.merge({kShard, ShardId{1}}).error().code, Errc::kInvalid);
    }
};

QTEST_GUILESS_MAIN(ReshardCoreTest)
#include "tst_reshard_core.moc"
