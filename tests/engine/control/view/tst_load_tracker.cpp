#include "engine/common/base/result.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/control/shards/move_core.h"
#include "engine/control/view/load_tracker.h"

#include <QtTest>

#include <map>

using namespace foreshard;

namespace {

constexpr ShardId kShard{0};
constexpr NodeId kNode{0};
constexpr Instant kBegin{1'000'000'000};
const std::map<ShardId, NodeId> kOwners = {{kShard, kNode}};

NodeReport nodeReport(Nanos uptime, Nanos busy, std::uint32_t incarnation = 1)
{
    NodeReport report;
    report.node = kNode;
    report.incarnation = incarnation;
    report.uptimeNanos = uptime.count();
    report.busyNanos = busy.count();
    return report;
}

NodeShardReport shardReport(std::uint64_t records, Nanos busy, FrameNo applied)
{
    NodeShardReport report;
    report.shard = kShard;
    report.epoch = Epoch{1};
    report.recordsApplied = records;
    report.busyNanos = busy.count();
    report.applied = applied;
    return report;
}

EdgeReport edgeReport(std::uint32_t records, Ppm actual, FrameNo lastN)
{
    EdgeShardReport entry;
    entry.tick.shard = kShard;
    entry.tick.records = records;
    entry.tick.actual = actual;
    entry.lastN = lastN;
    EdgeReport report;
    report.shards = {entry};
    return report;
}

AssignmentState oneShard(std::uint32_t overrideMs = 0)
{
    AssignmentState state;
    AssignmentEntry entry = makeBootstrap(1, 1, RoutingMode::kKeyed, {});
    entry.index = 1;
    entry.shards.front().intervalOverrideMs = overrideMs;
    applyEntry(state, entry);
    return state;
}

// Offers the same load for three seconds.
void load(LoadTracker& tracker, Ppm actual, const AssignmentState& state)
{
    for (int i = 0; i < 30; ++i) {
        const Instant now = kBegin + i * Nanos{100ms};
        tracker.onEdgeReport(edgeReport(100, actual, 0), kOwners, now);
        tracker.decide(state, now);
    }
}

MoveCore moveCore() { return {PlanId{1}, kShard, NodeId{0}, NodeId{1}, Epoch{4}, kBegin}; }

}  // namespace

class LoadTrackerTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rowsThatFanOut_reachThePredictorInTheLastClass()
    {
        const auto classesAt = [](std::uint64_t fanOut) {
            LoadTracker tracker({});
            NodeReport node;
            node.shards.emplace_back().stage = {100, 100 * fanOut};
            tracker.onNodeReport(node);
            EdgeReport edge;
            edge.shards.emplace_back().tick = {.shard = {}, .records = 100, .types = {80, 20}};
            const ShardTick tick =
                tracker.onEdgeReport(edge, {{ShardId{}, NodeId{}}}, {}).shards.at(0);
            return std::vector(std::begin(tick.types), std::end(tick.types));
        };
        QCOMPARE(classesAt(2), (std::vector{80U, 20U, 0U, 0U}));
        QCOMPARE(classesAt(8), (std::vector{20U, 5U, 0U, 75U}));
    }

    void windowsThatWillClose_areInTheForecast_andInWhatPlansGoBy()
    {
        LoadTracker tracker({1, 1, 0});
        const AssignmentState state = oneShard();
        NodeReport node = nodeReport(1s, 0s);
        node.shards = {shardReport(0, 0s, 0)};
        // A timer has cost 3 us; half of 600,000 wait for the minute's end.
        node.shards[0].timers = {0, 60'000, 600'000, {60'000, 120'000}, 1'000'000, 3'000'000'000};
        // The stream's time goes twice as fast as the clock.
        for (int tick = 0; tick <= 295; ++tick) {
            EdgeReport edge = edgeReport(0, 0, 0);
            edge.source.streamTimeMs = tick * 200;
            tracker.onEdgeReport(edge, kOwners, kBegin + tick * Nanos{100ms});
            tracker.onNodeReport(node);
            tracker.decide(state, kBegin + tick * Nanos{100ms});
            QVERIFY(std::abs(tracker.planned(kShard).p50 - (tick < 270 ? 0 : 300'000)) < 1000);
            QVERIFY(std::abs(tracker.of(kShard).closing - (tick < 290 ? 0 : 900'000)) < 1000);
        }
    }

    void nodeCpu_isTheBusyShareOfItsTime()
    {
        LoadTracker tracker({1, 1, 0});
        tracker.onNodeReport(nodeReport(1s, 0s));
        for (int i = 1; i <= 20; ++i)
            tracker.onNodeReport(nodeReport(1s + i * Nanos{50ms}, i * Nanos{20ms}));
        QCOMPARE(tracker.nodeCpu(kNode), 400'000);
        // A restarted node counts from zero again; that is no negative load.
        tracker.onNodeReport(nodeReport(10ms, 1ms, 2));
        tracker.onNodeReport(nodeReport(60ms, 21ms, 2));
        QCOMPARE(tracker.nodeCpu(kNode), 400'000);
        QCOMPARE(tracker.nodeCpu(NodeId{9}), 0);
    }

    void tick_isFilledIn_withTheMeasuredCostAndTheNode()
    {
        LoadTracker tracker({1, 1, 1000});
        NodeReport report = nodeReport(1s, 0s);
        report.rssBytes = 250;
        report.shards = {shardReport(0, 0s, 0)};
        tracker.onNodeReport(report);
        report = nodeReport(2s, 500ms);
        report.rssBytes = 250;
        report.shards = {shardReport(1000, 100ms, 10)};  // 100 us a record
        tracker.onNodeReport(report);
        const auto request = tracker.onEdgeReport(edgeReport(200, 0, 10), kOwners, kBegin);
        QCOMPARE(request.tick, std::uint64_t{1});
        QCOMPARE(request.shards.size(), std::size_t{1});
        QCOMPARE(request.shards[0].actual, 200'000);  // 200 records: 20 ms of the 100
        QCOMPARE(request.shards[0].backlog, 0);
        QCOMPARE(request.shards[0].nodeMemory, 250'000);
        QCOMPARE(tracker.nodeCpu(kNode), 500'000);
        QCOMPARE(request.shards[0].nodeCpu, 250'000);  // half of what is new
    }

    void costOfTheEdge_isKept_andBacklogGrowsWithTheFramesThatWait()
    {
        LoadTracker tracker({1, 1, 0});
        const auto first = tracker.onEdgeReport(edgeReport(100, 640'000, 10), kOwners, kBegin);
        QCOMPARE(first.shards[0].actual, 640'000);
        const auto second =
            tracker.onEdgeReport(edgeReport(100, 640'000, 20), kOwners, kBegin + 100ms);
        QVERIFY(first.shards[0].backlog > 0);
        QVERIFY(second.shards[0].backlog > first.shards[0].backlog);
    }

    void shard_whoseKeysCostMoreThanItsTypes_isLoadedMore()
    {
        LoadTracker tracker({1, 1, 0});
        NodeReport report = nodeReport(1s, 0s);
        report.shards = {shardReport(0, 0s, 0)};
        tracker.onNodeReport(report);
        report.shards = {shardReport(1000, 100ms, 10)};  // 100 us a record
        tracker.onNodeReport(report);
        // 100 records, of which the edge expects 50 us each.
        const auto request = tracker.onEdgeReport(edgeReport(100, 50'000, 10), kOwners, kBegin);
        QCOMPARE(request.shards[0].actual, 100'000);
        QCOMPARE(tracker.of(kShard).nanosPerRecord, 100'000.0);
    }

    void rate_isThatOfTheLastSecond()
    {
        LoadTracker tracker({1, 1, 0});
        for (int i = 0; i < 30; ++i)
            tracker.onEdgeReport(edgeReport(i < 20 ? 500 : 40, 1000, 0), kOwners,
                                 kBegin + i * Nanos{100ms});
        QCOMPARE(tracker.of(kShard).rate.records, 400.0);
        QCOMPARE(tracker.of(kShard).rate.load, 1000);
    }

    void costs_ofAllNodes_areOneList()
    {
        LoadTracker tracker({2, 1, 0});
        NodeReport report = nodeReport(1s, 0s);
        report.costs = {{16, 100, 30}};
        tracker.onNodeReport(report);
        report.node = NodeId{1};
        report.costs = {{16, 200, 10}, {32, 7, 1}};
        tracker.onNodeReport(report);
        report.costs.clear();
        tracker.onNodeReport(report);  // says nothing new
        const std::vector<RecordCost> costs = tracker.costs();
        QCOMPARE(costs.size(), std::size_t{2});
        QCOMPARE(costs[0].nanos, 125.0);
        QCOMPARE(costs[0].records, 40.0);
        // Node 0 has left.
        for (int i = 0; i < 110; ++i) {
            tracker.onNodeReport(report);
            tracker.onEdgeReport({}, {}, kBegin + i * Nanos{100ms});
        }
        QCOMPARE(tracker.costs()[0].nanos, 200.0);
    }

    void shard_withoutAnOwner_isNotAskedAbout()
    {
        LoadTracker tracker({1, 1, 0});
        QVERIFY(tracker.onEdgeReport(edgeReport(1, 1, 1), {}, kBegin).shards.empty());
    }

    void costs_areNotReadFromAShardThatBeganAnew()
    {
        LoadTracker tracker({1, 1, 0});
        NodeReport report = nodeReport(1s, 0s);
        report.shards = {shardReport(1000, 500ms, 10)};
        tracker.onNodeReport(report);
        // Restored at a later record, with its time counted from zero.
        report.shards = {shardReport(2000, 1ms, 20)};
        tracker.onNodeReport(report);
        const auto request = tracker.onEdgeReport(edgeReport(1000, 0, 20), kOwners, kBegin);
        QCOMPARE(request.shards[0].actual, 0);
    }

    void heavyShard_becomesHigh_andCheckpointsOften()
    {
        LoadTracker tracker({1, 1, 0});
        load(tracker, 900'000, oneShard());
        QCOMPARE(tracker.of(kShard).loadClass, LoadClass::kHigh);
        QCOMPARE(tracker.of(kShard).interval.ms, 100U);
        QVERIFY(tracker.status(kBegin + 3s).gate.find("reactive") != std::string::npos);
    }

    void lightShard_staysLow_andAnOverrideWins()
    {
        LoadTracker tracker({1, 1, 0});
        load(tracker, 20'000, oneShard());
        QCOMPARE(tracker.of(kShard).loadClass, LoadClass::kLow);
        QCOMPARE(tracker.of(kShard).interval.ms, 1000U);
        LoadTracker overridden({1, 1, 0});
        load(overridden, 20'000, oneShard(333));
        QCOMPARE(overridden.of(kShard).interval.ms, 333U);
    }

    void busiestShard_isHigh_unlessItIsNearlyIdle()
    {
        const auto classAt = [](Ppm actual) {
            AssignmentEntry entry =
                makeBootstrap(4, 4, RoutingMode::kKeyed, {PolicyKind::kPromise});
            entry.index = 1;
            AssignmentState state;
            applyEntry(state, entry);
            LoadTracker tracker({4, 4, 0});
            load(tracker, actual, state);
            return tracker.of(kShard).loadClass;
        };
        QCOMPARE(classAt(600), LoadClass::kLow);
        QCOMPARE(classAt(100'000), LoadClass::kHigh);
    }

    void idleShard_ofVeryMany_isLow()
    {
        LoadTracker tracker({1, 4096, 0});
        load(tracker, 0, oneShard());
        QCOMPARE(tracker.of(kShard).loadClass, LoadClass::kLow);
    }

    void move_commitsOnce_whenTheTargetIsLevel()
    {
        MoveCore move = moveCore();
        move.heard(false, 7, kBegin + 1s);  // it catches up
        QVERIFY(!move.takeCommit(kBegin + MoveCore::kSilentMax));
        move.heard(true, 9, kBegin + 2950ms);
        QVERIFY(move.takeCommit(kBegin + 3s));
        QVERIFY(!move.takeCommit(kBegin + 3s));
        QVERIFY(move.phase() == MovePhase::kCommitting);
        move.live(kBegin + 3s);  // before its commit nobody is live
        QVERIFY(!move.over());
        move.committed(9, kBegin + 3005ms);
        move.live(kBegin + 3009ms);
        QVERIFY(move.over());
        QVERIFY(move.phase() == MovePhase::kDone);
        QCOMPARE(move.committedAt(), LogIndex{9});
        QCOMPARE(move.pause(kBegin + 10s), Nanos{4ms});
    }

    void move_toATargetThatIsBehind_waitsWhileThatComesNearer()
    {
        MoveCore move = moveCore();
        Instant now = kBegin;
        for (Nanos behind = 8s; behind > 1s; behind -= 1s) {
            now = now + 1900ms;
            move.heard(true, static_cast<FrameNo>(now.nanos), now, behind);
            QVERIFY(!move.takeCommit(now));
        }
        move.heard(true, 1, now + 1s, 1s);
        QVERIFY(!move.takeCommit(now + 1900ms));
        QVERIFY(move.takeCommit(now + MoveCore::kCloseMax + 1s));
    }

    void move_toATargetThatIsSilent_isCommittedAllTheSame()
    {
        MoveCore move = moveCore();
        QVERIFY(!move.takeCommit(kBegin + MoveCore::kSilentMax - 1ms));
        QVERIFY(move.takeCommit(kBegin + MoveCore::kSilentMax));
    }

    void move_toATargetThatStillLoads_isNotCommitted()
    {
        MoveCore move = moveCore();
        move.loads(kBegin + 20s);
        QVERIFY(!move.takeCommit(kBegin + 21s));
        QVERIFY(move.takeCommit(kBegin + 20s + MoveCore::kSilentMax));
    }

    void move_whoseSourceIsGone_doesNotWait_andItsPauseCountsFromThen()
    {
        MoveCore move = moveCore();
        move.sourceGone(kBegin + 10ms);
        QVERIFY(move.takeCommit(kBegin + 15ms));
        move.committed(9, kBegin + 20ms);
        move.live(kBegin + 40ms);
        QCOMPARE(move.pause(kBegin + 1s), Nanos{30ms});
    }

    void move_thatFailed_isOver()
    {
        MoveCore move = moveCore();
        move.heard(true, 1, kBegin);
        QVERIFY(move.takeCommit(kBegin));
        move.failed(kBegin + 30ms);
        QVERIFY(move.over());
        move.live(kBegin + 1s);
        QVERIFY(move.phase() == MovePhase::kFailed);
        QCOMPARE(move.pause(kBegin + 5s), Nanos{0});  // the source has never stopped
        QCOMPARE(std::string(nameOf(move.phase())), std::string("failed"));
    }
};

QTEST_GUILESS_MAIN(LoadTrackerTest)
#include "tst_load_tracker.moc"
