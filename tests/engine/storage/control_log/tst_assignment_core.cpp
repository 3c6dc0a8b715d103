#include "engine/common/base/result.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/slot_ranges.h"

#include <QtTest>

#include <vector>

using namespace foreshard;

namespace {

AssignmentEntry bootstrap() { return makeBootstrap(3, 6, RoutingMode::kKeyed, {}); }

AssignmentState started()
{
    AssignmentState state;
    AssignmentEntry entry = bootstrap();
    entry.index = 1;
    applyEntry(state, entry);
    return state;
}

AssignmentEntry ownership(ShardId shard, NodeId node, Epoch epoch, LogIndex at = 0)
{
    AssignmentEntry entry;
    entry.index = at;
    entry.kind = AssignmentEntryKind::kAssign;
    ShardAssignment change;
    change.shard = shard;
    change.node = node;
    change.box = BoxId{node.value};
    change.epoch = epoch;
    entry.shards = {change};
    return entry;
}

}  // namespace

class AssignmentCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void slotRanges_behaveLikeSetsOfSlots()
    {
        const auto slotsOf = [](std::uint32_t bits) {
            std::vector<SlotRange> ranges;
            for (std::uint32_t slot = 0; slot < 6; ++slot) {
                if ((bits >> slot & 1U) == 0) continue;
                if (ranges.empty() || ranges.back().last != slot) ranges.push_back({slot, slot});
                ++ranges.back().last;
            }
            return ranges;
        };
        for (std::uint32_t a = 0; a < 64; ++a) {
            for (std::uint32_t b = 0; b < 64; ++b) {
                QVERIFY(slotUnion(slotsOf(a), slotsOf(b)) == slotsOf(a | b));
                QVERIFY(slotDifference(slotsOf(a), slotsOf(b)) == slotsOf(a & ~b));
            }
        }
    }

    void bootstrap_coversEverySlotOnce_andSpreadsTheShards()
    {
        const AssignmentState state = started();
        QCOMPARE(state.shards.size(), std::size_t{6});
        std::uint32_t slot = 0;
        std::vector<int> owned(3);
        for (const auto& [id, shard] : state.shards) {
            QCOMPARE(shard.slots.size(), std::size_t{1});
            QCOMPARE(shard.slots.front().first, slot);
            slot = shard.slots.front().last;
            ++owned[shard.node.value];
            QCOMPARE(shard.epoch, Epoch{1});
        }
        QCOMPARE(slot, kSlotCount);
        QCOMPARE(owned, (std::vector<int>{2, 2, 2}));
    }

    void bootstrap_ofAsManyShardsAsSlots_givesEachOne()
    {
        for (const std::uint32_t shards : {100'000U, kSlotCount}) {
            const AssignmentEntry entry =
                makeBootstrap(10, shards, RoutingMode::kKeyed, IntervalPolicySetting{});
            std::uint32_t slot = 0;
            for (const ShardAssignment& shard : entry.shards) {
                QCOMPARE(shard.slots.front().first, slot);
                slot = shard.slots.front().last;
                QVERIFY(slot > shard.slots.front().first);
            }
            QCOMPARE(slot, kSlotCount);
        }
    }

    void ownership_changesOnlyWithAGrowingEpoch()
    {
        AssignmentState state = started();
        const Status same = checkEntry(state, ownership(ShardId{4}, NodeId{2}, Epoch{1}, 2));
        QVERIFY(!same.ok());
        QCOMPARE(same.error().code, Errc::kStale);
        const AssignmentEntry next = ownership(ShardId{4}, NodeId{2}, Epoch{2}, 2);
        QVERIFY(checkEntry(state, next).ok());
        const std::vector<SlotRange> slots = state.shards[ShardId{4}].slots;
        applyEntry(state, next);
        QCOMPARE(state.version, LogIndex{2});
        QCOMPARE(state.shards[ShardId{4}].node, NodeId{2});
        QCOMPARE(state.shards[ShardId{4}].box, BoxId{2});
        QCOMPARE(state.shards[ShardId{4}].slots, slots);
    }

    void entry_withAnUnknownShardOrNodeOrIndex_isRefused()
    {
        const AssignmentState state = started();
        QCOMPARE(checkEntry(state, ownership(ShardId{6}, NodeId{0}, Epoch{2}, 2)).error().code,
                 Errc::kNotFound);
        QCOMPARE(checkEntry(state, ownership(ShardId{0}, NodeId{3}, Epoch{2}, 2)).error().code,
                 Errc::kNotFound);
        QCOMPARE(checkEntry(state, ownership(ShardId{0}, NodeId{1}, Epoch{2}, 3)).error().code,
                 Errc::kStale);
        AssignmentEntry again = bootstrap();
        again.index = 2;
        QCOMPARE(checkEntry(state, again).error().code, Errc::kInvalid);
        AssignmentEntry interval = ownership(ShardId{6}, NodeId{0}, Epoch{2}, 2);
        interval.kind = AssignmentEntryKind::kInterval;
        QCOMPARE(checkEntry(state, interval).error().code, Errc::kNotFound);
    }

    void spreading_leavesCordonedNodesAlone()
    {
        std::vector<ShardAssignment> shards = bootstrap().shards;
        spreadOver(4, {NodeId{0}, NodeId{9}}, shards);
        std::map<NodeId, int> many;
        for (const ShardAssignment& shard : shards)
            ++many[shard.node];
        QVERIFY((many == std::map<NodeId, int>{{NodeId{1}, 2}, {NodeId{2}, 2}, {NodeId{3}, 2}}));
        spreadOver(2, {NodeId{0}, NodeId{1}}, shards);
        QVERIFY(std::all_of(shards.begin(), shards.end(),
                            [](const ShardAssignment& shard) { return shard.node.value < 2; }));
    }

    void intervalAndPolicy_changeNothingElse()
    {
        AssignmentState state = started();
        const ShardAssignment before = state.shards[ShardId{1}];
        AssignmentEntry interval = ownership(ShardId{1}, NodeId{9}, Epoch{9}, 2);
        interval.kind = AssignmentEntryKind::kInterval;
        interval.shards.front().intervalOverrideMs = 250;
        applyEntry(state, interval);
        QCOMPARE(state.shards[ShardId{1}].intervalOverrideMs, 250U);
        QCOMPARE(state.shards[ShardId{1}].node, before.node);
        QCOMPARE(state.shards[ShardId{1}].epoch, before.epoch);
        AssignmentEntry standby = ownership(ShardId{1}, NodeId{9}, Epoch{9}, 3);
        standby.kind = AssignmentEntryKind::kStandby;
        standby.shards.front().standby = StandbyWish::kOn;
        applyEntry(state, standby);
        QCOMPARE(state.shards[ShardId{1}].standby, StandbyWish::kOn);
        QCOMPARE(state.shards[ShardId{1}].node, before.node);
        AssignmentEntry policy;
        policy.index = 4;
        policy.kind = AssignmentEntryKind::kPolicy;
        policy.policy = {PolicyKind::kFixed, 700};
        applyEntry(state, policy);
        QCOMPARE(state.policy.fixedMs, 700U);
        AssignmentEntry balance;
        balance.index = 5;
        balance.kind = AssignmentEntryKind::kBalance;
        balance.balance = BalanceMode::kOff;
        applyEntry(state, balance);
        QCOMPARE(state.balance, BalanceMode::kOff);
        QCOMPARE(state.policy.fixedMs, 700U);
        QCOMPARE(state.version, LogIndex{5});
    }
};

QTEST_GUILESS_MAIN(AssignmentCoreTest)
#include "tst_assignment_core.moc"
