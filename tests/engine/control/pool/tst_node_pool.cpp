#include "engine/control/plans/planner.h"
#include "engine/control/plans/undo.h"
#include "engine/control/pool/node_pool.h"
#include "engine/control/pool/node_provider.h"
#include "engine/control/pool/pool_moves.h"
#include "engine/control/shards/ownership_core.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

using Counts = std::vector<std::uint32_t>;

struct FakeMachines final : NodeProvider, NodeSupervisor {
    PoolMembers members(Instant) const override { return list; }
    std::uint32_t scaleMax() const override { return 20; }
    std::optional<Status> outcome() const override { return answer; }
    void scale(Instant, std::uint32_t count) override { requests.push_back(count); }
    void restart(NodeId) override {}
    std::uint32_t newestIncarnation(NodeId) const override { return 1; }
    NodePulse pulse(NodeId) const override { return {}; }

    PoolMembers list = {{kNode, {{}, {}, true}}, {kOther, {{}, {}, true}}};
    std::optional<Status> answer = Status{};
    Counts requests;
};

// Two nodes that the operator started, and 12 shards. A plan makes one move in each tick.
struct PoolRig : ControlStage {
    PoolRig() : ControlStage(12)
    {
        options.nodes = 2;
        options.nodesMax = 22;
        options.provider = &machines;
        options.provisionTimeout = 20s;
        replaceControl();
    }
    void replaceControl()
    {
        pool = std::make_unique<NodePool>(
            view, NodePool::Parts{nodes, ownership, planner, loads, machines}, options);
    }
    void deliver(std::uint32_t node, std::optional<std::uint32_t> ordinal)
    {
        machines.list[NodeId{node}] = {{}, ordinal, true};
    }
    void commit(AssignmentEntry entry)
    {
        entry.index = assignment.version + 1;
        applyEntry(assignment, entry);
    }
    void moveOne()
    {
        if (assignment.open.empty() || movesStall) return;
        const OpenPlan& plan = assignment.open.begin()->second;
        AssignmentEntry entry;
        entry.group = plan.index;
        entry.shards = {assignment.shards.at(plan.left.front().shard)};
        entry.shards.front().node = plan.left.front().to;
        ++entry.shards.front().epoch.value;
        commit(entry);
        ++moves;
    }
    void tick()
    {
        for (const auto& [id, node] : nodes.all()) {
            nodes.heard(report(id, 1), now);
            nodes.noteUp(report(id, 1), 1);
        }
        Effects effects;
        pool->tick(now, effects);
        for (const ProposeAssignment& proposed : all<ProposeAssignment>(effects)) {
            commit(proposed.entry);
            pool->committed({}, effects);
        }
        for (const CallProvider& call : all<CallProvider>(effects)) {
            if (call.kind == CallProvider::Kind::kScale) machines.scale(now, call.value);
            if (call.kind == CallProvider::Kind::kDismiss) dismissed.insert(NodeId{call.value});
            if (call.kind == CallProvider::Kind::kRemove) machines.list.erase(NodeId{call.value});
        }
        for (const Say& event : all<Say>(effects))
            ++events[event.code];
        moveOne();
    }
    void run(Nanos span = 3s)
    {
        for (const Instant end = now + span; now < end; now = now + 50ms)
            tick();
    }
    void want(std::uint32_t count, Nanos span = 3s)
    {
        pool->want(count);
        run(span);
    }
    Counts shardCounts() const
    {
        Counts counts(assignment.nodes);
        for (const auto& [id, shard] : assignment.shards)
            ++counts.at(shard.node.value);
        return counts;
    }
    bool hasProblem(const char* text) const
    {
        return pool->status().problem.find(text) != std::string::npos;
    }

    FakeMachines machines;
    ControlOptions options;
    LoadTracker loads{{}};
    OwnershipCore ownership{view, loads, true};
    MoveBudget budget{0};
    Planner planner{view, loads, budget};
    std::unique_ptr<NodePool> pool;
    Instant now = kNow;
    bool movesStall = false;
    int moves = 0;
    std::set<NodeId> dismissed;
    std::map<EventCode, int> events;
};

}  // namespace

class NodePoolTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void newNode_ofAnIdlePipeline_getsAShareOfEveryStage()
    {
        std::vector<PlacedShard> shards;
        shards.reserve(16);
        for (std::uint32_t id = 0; id < 16; ++id)
            shards.push_back({ShardId{id}, NodeId{0}, 0, id / 8});
        std::array<int, 2> moved{};
        for (const PlanStep& step : poolMoves(shards, {{NodeId{0}, NodeId{1}}, {NodeId{1}}, {}}))
            ++moved.at(step.shard.value / 8);
        QCOMPARE(moved, (std::array{4, 4}));
    }

    void joiningNode_withoutLoad_getsItsShare()
    {
        PoolRig rig;
        rig.machines.list[NodeId{2}] = {};
        rig.run();
        QVERIFY(!rig.nodes.has(NodeId{2}));  // not started yet, so not dead either
        rig.deliver(2, {});
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{4, 4, 4}));
        QCOMPARE(rig.moves, 4);
        QVERIFY(rig.machines.requests.empty());
    }

    void moves_withOneHotShard_followTheLoad()
    {
        const std::vector<PlacedShard> shards = {{ShardId{0}, kNode, 100'000},
                                                 {ShardId{1}, kNode, 400'000},
                                                 {ShardId{2}, kNode, 100'000},
                                                 {ShardId{3}, kNode, 100'000}};
        const auto steps = poolMoves(shards, {{kNode, kOther}, {kOther}, {}});
        QVERIFY(steps == (std::vector<PlanStep>{{PlanStepKind::kMove, ShardId{1}, kOther}}));
    }

    void leavingNode_isDismissedOnlyWhenEmpty()
    {
        PoolRig rig;
        rig.movesStall = rig.machines.list[kNode].leaving = true;
        rig.run();
        QVERIFY(rig.dismissed.empty());
        QCOMPARE(rig.pool->status().draining, 1U);
        rig.movesStall = false;
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{0, 12}));
        QVERIFY(rig.dismissed.contains(kNode) && !rig.nodes.has(kNode));
    }

    void drain_ofANodeThatHasLeft_cannotBeUndone()
    {
        PoolRig rig;
        rig.machines.list[kNode].leaving = true;
        rig.run();
        PlanRecord& move = rig.assignment.plans.emplace_back();
        move.index = rig.assignment.version + 1;
        move.before = move.after = {rig.assignment.shards.begin()->second};
        move.before.front().node = kNode;
        const auto inverse = inverseOf(rig.view, move);
        QVERIFY(!inverse.ok());
        QCOMPARE(inverse.error().code, Errc::kUnavailable);
    }

    void troubledNode_getsNoShardsAndBlocksNoOther()
    {
        PoolRig rig;
        rig.movesStall = true;
        rig.deliver(2, 0);
        rig.want(4);
        rig.machines.list[NodeId{2}].troubled = true;
        rig.movesStall = false;
        rig.deliver(3, 1);
        rig.assignment.nodes = 4;
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{4, 4, 0, 4}));
        QVERIFY(rig.hasProblem("node 2 receives no shards"));
        rig.machines.list[NodeId{2}].troubled = false;
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{3, 3, 3, 3}));
    }

    void nodes_whenAllLeave_doNotWait()
    {
        PoolRig rig;
        rig.machines.list[kNode].leaving = rig.machines.list[kOther].leaving = true;
        rig.run();
        QCOMPARE(rig.dismissed.size(), 2U);
        QCOMPARE(rig.moves, 0);
    }

    void order_isMeasuredAndCanBeCancelled()
    {
        PoolRig rig;
        rig.want(4, 10s);
        QCOMPARE(rig.pool->status().starting, 2U);
        rig.deliver(2, 0);
        rig.want(3, 1min);
        QCOMPARE(rig.machines.requests, (Counts{2, 1}));
        const Nanos lead = rig.pool->status().lead.value_or(0s);
        QVERIFY(lead > 10s && lead < 11s);
        QCOMPARE(rig.events[EventCode::kProvisionerProblem], 0);
    }

    void release_acrossALeaderChange_drainsTheHighestOrdinalFirst()
    {
        PoolRig rig;
        rig.deliver(2, 1);
        rig.deliver(3, 0);
        rig.want(4);
        rig.movesStall = true;
        rig.want(3);
        rig.replaceControl();
        rig.want(3);
        QCOMPARE(rig.machines.requests, (Counts{2, 2}));
        rig.movesStall = false;
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{4, 4, 0, 4}));
        QCOMPARE(rig.machines.requests.back(), 1U);
        rig.run(20s);
        QVERIFY(rig.hasProblem("still runs"));
    }

    void higherOrdinal_whileALowerOneIsMissing_stays()
    {
        PoolRig rig;
        rig.deliver(2, 1);
        rig.want(4);
        rig.want(3);
        QCOMPARE(rig.shardCounts(), (Counts{4, 4, 4}));
        QCOMPARE(rig.machines.requests, (Counts{2}));
    }

    void seats_afterHundredsOfJoins_areReused()
    {
        PoolRig rig;
        for (int round = 0; round < 300; ++round) {
            rig.deliver(2, 0);
            rig.want(3);
            QCOMPARE(rig.shardCounts(), (Counts{4, 4, 4}));
            rig.want(2);
            rig.assignment.cordoned.insert(NodeId{2});
            rig.machines.list[NodeId{2}].running = false;
            rig.run();
            QCOMPARE(rig.shardCounts(), (Counts{6, 6}));
            QCOMPARE(rig.nodes.all().size(), 2U);
        }
        QCOMPARE(rig.events[EventCode::kNodeJoined], 300);
        QCOMPARE(rig.events[EventCode::kNodeReleased], 300);
    }

    void failingProvisioner_isReportedOnceAndRetriedWithBackOff()
    {
        PoolRig rig;
        rig.machines.answer = Error{Errc::kUnavailable, "no quota"};
        rig.want(3, 40s);
        QVERIFY(rig.hasProblem("no quota"));
        QCOMPARE(rig.machines.requests.size(), 6U);  // after 0, 1, 3, 7, 15 and 31 s
        rig.machines.answer = Status{};
        rig.deliver(2, 0);
        rig.run(30s);
        QCOMPARE(rig.events[EventCode::kProvisionerProblem], 1);
        QCOMPARE(rig.events[EventCode::kProvisionerRecovered], 1);
    }

    void hangingOrLateProvisioner_isReported()
    {
        PoolRig rig;
        rig.machines.answer.reset();
        rig.want(3, 25s);
        QVERIFY(rig.hasProblem("no answer within 20 s"));
        rig.machines.answer = Status{};
        rig.run();
        QVERIFY(rig.hasProblem("has not joined"));
        rig.deliver(2, 0);
        rig.run();
        QVERIFY(rig.pool->status().problem.empty());
        QCOMPARE(rig.pool->status().live, 3U);
    }

    void order_beyondTheShards_isCapped()
    {
        PoolRig rig;
        rig.want(15);
        QCOMPARE(rig.machines.requests, (Counts{10}));
        QVERIFY(rig.hasProblem("ctl reshard"));
    }

    void threads_enterServiceAfterTheDelay()
    {
        PoolRig rig;
        rig.options.provider = nullptr;
        rig.options.provisionDelay = 5s;
        rig.replaceControl();
        rig.want(4);
        QCOMPARE(rig.shardCounts(), (Counts{6, 6}));
        rig.run();
        QCOMPARE(rig.shardCounts(), (Counts{3, 3, 3, 3}));
        rig.want(1);
        QCOMPARE(rig.shardCounts(), (Counts{12}));
    }
};

QTEST_APPLESS_MAIN(NodePoolTest)
#include "tst_node_pool.moc"
