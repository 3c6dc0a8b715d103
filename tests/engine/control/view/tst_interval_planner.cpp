#include "engine/common/base/result.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/view/load_tracker.h"
#include "engine/storage/control_log/assignment_core.h"

#include <QTest>

using namespace foreshard;

namespace {

// Four nodes with four shards each, under a promise of 1 s.
struct TrackedCluster {
    TrackedCluster()
    {
        AssignmentEntry entry = makeBootstrap(4, 16, RoutingMode::kKeyed, {});
        entry.index = 1;
        entry.policy.kind = PolicyKind::kPromise;
        applyEntry(state, entry);
        for (const auto& [id, shard] : state.shards) {
            owners[id] = shard.node;
            checkpoint(id.value, 1000);
        }
    }

    // A full checkpoint and a delta of the same size, each after 1,000 records on ten keys.
    void checkpoint(std::uint32_t shard, std::uint64_t bytes)
    {
        CheckpointInfo info;
        info.shard = ShardId{shard};
        info.bytes = bytes;
        info.keys = 10;
        info.storeMicros = static_cast<std::int64_t>(bytes);
        for (const CheckpointKind kind : {CheckpointKind::kFull, CheckpointKind::kDelta}) {
            info.kind = kind;
            info.recordsApplied = applied += 1000;
            tracker.noteCheckpoint(info);
        }
    }

    // Each load varies by up to 5 %.
    void run(int ticks)
    {
        for (int i = 0; i < ticks; ++i) {
            EdgeReport report;
            report.offer.backfilling = backfilling;
            for (const auto& [id, node] : owners) {
                ShardTick& tick = report.shards.emplace_back().tick;
                tick.shard = id;
                tick.records = recordsPerTick;
                tick.backlog = backlog;
                tick.actual = clampPpm(kOneNode * loads[id.value] * (0.95 + 0.1 * random.unit()));
            }
            now = now + 100ms;
            tracker.onEdgeReport(report, owners, now);
            tracker.decide(state, now);
        }
    }
    std::uint32_t ms(std::uint32_t shard) const { return tracker.of(ShardId{shard}).interval.ms; }
    Ppm forecast(std::uint32_t shard) const { return tracker.of(ShardId{shard}).forecast.p50; }
    // The shards of the node that has shard 0.
    std::vector<std::uint32_t> neighbours() const
    {
        std::vector<std::uint32_t> shards;
        for (const auto& [id, node] : owners)
            if (node == owners.at(ShardId{0})) shards.push_back(id.value);
        return shards;
    }

    LoadTracker tracker{{4, 16, 0, 10min}};
    AssignmentState state;
    std::map<ShardId, NodeId> owners;
    std::vector<double> loads = std::vector<double>(16, 0.05);
    SplitMix64 random{1};
    Instant now;
    std::uint64_t applied = 0;
    std::uint32_t recordsPerTick = 100;
    Ppm backlog = 0;
    bool backfilling = false;
};

}  // namespace

class IntervalPlannerTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void busierShard_ofOneNode_checkpointsMoreOften()
    {
        TrackedCluster cluster;
        const std::vector<std::uint32_t> shards = cluster.neighbours();
        int strictPairs = 0;
        for (int round = 0; round < 50; ++round) {
            for (double& load : cluster.loads)
                load = 0.01 + 0.17 * cluster.random.unit();
            cluster.run(300);
            for (const std::uint32_t busy : shards) {
                for (const std::uint32_t quiet : shards) {
                    const double ratio = cluster.loads[busy] / cluster.loads[quiet];
                    QVERIFY(ratio < 1.1 || cluster.ms(busy) <= cluster.ms(quiet));
                    QVERIFY(ratio < 3 || cluster.ms(busy) < cluster.ms(quiet));
                    strictPairs += ratio < 3 ? 0 : 1;
                }
            }
        }
        QVERIFY(strictPairs > 30);
    }

    void overloadedNode_doesNotShortenTheIntervalsOfOthers()
    {
        TrackedCluster cluster;
        cluster.run(100);
        const std::uint32_t before = cluster.ms(0);
        for (const auto& [id, node] : cluster.owners)
            if (node != cluster.owners.at(ShardId{0}))
                cluster.loads[id.value] = 0.04 + id.value % 3 * 0.2;
        cluster.run(100);
        QCOMPARE(cluster.ms(0), before);
    }

    void shardAtTheLongestInterval_leavesItsBudgetToTheOthers()
    {
        TrackedCluster cluster;
        const std::vector<std::uint32_t> shards = cluster.neighbours();
        std::ranges::fill(cluster.loads, 0.0005);
        cluster.loads[0] = 0.3;
        cluster.recordsPerTick = 10;  // so few that the load decides
        cluster.run(100);
        double replay = 0;
        for (const std::uint32_t shard : shards)
            replay += cluster.loads[shard] * cluster.ms(shard) / 1000;
        QCOMPARE(cluster.ms(shards.back()), 10'000U);
        // (0.8 - 0.03) * 0.5 - 0.3 * 0.03
        QVERIFY2(replay > 0.33 && replay < 0.42, qPrintable(QString::number(replay)));
    }

    void target_lengthensIntervalsWithTheUptime_andTightensThemAtOnce()
    {
        TrackedCluster cluster;
        cluster.state.policy = targetPolicy(1000);
        std::ranges::fill(cluster.loads, 0.00005);
        cluster.run(200);
        QCOMPARE(cluster.ms(0), 10'000U);
        cluster.run(18'000);
        QCOMPARE(cluster.ms(0), 600'000U);
        cluster.loads[0] = 0.2;
        cluster.run(20);
        QVERIFY(cluster.ms(0) < 5000);
    }

    void stall_changesNoInterval_butALastingBacklogDoes()
    {
        TrackedCluster cluster;
        cluster.run(100);
        const std::uint32_t before = cluster.ms(0);
        cluster.backlog = kOneNode / 5;
        cluster.run(5);
        QCOMPARE(cluster.ms(0), before);
        cluster.run(30);
        QVERIFY(cluster.ms(0) < before / 2);
        // Checkpoints cannot remove a backlog, so they do not multiply with it.
        cluster.backlog = 5 * kOneNode;
        cluster.run(30);
        QVERIFY(cluster.ms(0) > before / 2);
        QVERIFY(!cluster.tracker.of(ShardId{0}).interval.reachable);
    }

    void spike_leavesNoTraceAfterAMinute()
    {
        TrackedCluster cluster;
        for (int tick = 0; tick < 30; ++tick) {
            std::ranges::fill(cluster.loads, tick % 7 < 3 ? 2 : 0.002);
            cluster.run(1);
        }
        std::ranges::fill(cluster.loads, 0.002);
        cluster.run(600);
        QVERIFY(cluster.tracker.of(ShardId{0}).forecast.p90 < 10'000);
        QCOMPARE(cluster.ms(0), 10'000U);
    }

    void reason_ofAnUnchangedInterval_followsTheLoad()
    {
        TrackedCluster cluster;
        cluster.recordsPerTick = 1;
        std::ranges::fill(cluster.loads, 0.007);
        cluster.run(100);
        const IntervalDecision before = cluster.tracker.of(ShardId{0}).interval;
        std::ranges::fill(cluster.loads, 0.0005);
        cluster.run(600);
        const IntervalDecision& after = cluster.tracker.of(ShardId{0}).interval;
        QCOMPARE(after.ms, before.ms);
        QVERIFY(after.reason != before.reason);
        QVERIFY(after.quotedLoad < 0.013);
    }

    void singleInterval_belowThePeak_takesMoreCheckpointsAndReplaysLess()
    {
        TrackedCluster cluster;
        cluster.run(300);
        std::ranges::fill(cluster.loads, 0.025);
        cluster.run(300);
        const IntervalGain& gain = cluster.tracker.intervalGain();
        QVERIFY(gain.singleCheckpointsPerSecond > 1.3 * gain.checkpointsPerSecond);
        QVERIFY(gain.replayMs > 1.3 * gain.singleReplayMs);
    }

    void backfill_isForgottenWhenItEnds()
    {
        TrackedCluster cluster;
        cluster.backfilling = true;
        std::ranges::fill(cluster.loads, 0.25);
        cluster.run(50);
        QVERIFY(cluster.ms(0) < 1000);
        cluster.backfilling = false;
        std::ranges::fill(cluster.loads, 0.002);
        cluster.run(2);
        QCOMPARE(cluster.ms(0), 10'000U);
    }

    void gain_comesFromSkewAndFromLoadBelowThePeak()
    {
        TrackedCluster cluster;
        cluster.run(100);
        QVERIFY(!cluster.tracker.intervalGain().isKnown());
        cluster.run(200);
        QVERIFY(std::abs(cluster.tracker.intervalGain().savedShare()) < 0.1);
        std::ranges::fill(cluster.loads, 0.025);
        cluster.run(300);
        QVERIFY(cluster.tracker.intervalGain().savedShare() > 0.3);

        TrackedCluster skewed;
        std::ranges::fill(skewed.loads, 0.01);
        skewed.loads[0] = 0.3;
        skewed.run(300);
        QVERIFY(skewed.tracker.intervalGain().savedShare() > 0.3);
        skewed.state.policy.kind = PolicyKind::kFixed;
        skewed.run(300);
        QVERIFY(!skewed.tracker.intervalGain().isKnown());
    }

    void noisyEqualLoads_rarelyChangeAnInterval()
    {
        TrackedCluster cluster;
        cluster.run(100);
        int changes = 0;
        for (int tick = 0; tick < 1000; ++tick) {
            const std::uint32_t before = cluster.ms(0);
            cluster.run(1);
            changes += cluster.ms(0) != before ? 1 : 0;
        }
        QVERIFY(changes < 10);
    }

    void expensiveStorage_lengthensTheInterval_andAnOverrideStays()
    {
        TrackedCluster cluster;
        const std::vector<std::uint32_t> shards = cluster.neighbours();
        cluster.state.shards.at(ShardId{shards[1]}).intervalOverrideMs = 60;
        cluster.loads[shards[1]] = 0.01;
        cluster.loads[0] = 0.1;
        cluster.checkpoint(0, 1'000'000);
        cluster.run(50);
        QCOMPARE(cluster.ms(shards[1]), 60U);
        QVERIFY(cluster.ms(shards[2]) > 100);
        QVERIFY(cluster.ms(0) > 2 * cluster.ms(shards[2]));
    }

    void outlook_tightensTheInterval_untilItIsWithdrawn()
    {
        TrackedCluster cluster;
        cluster.run(50);
        const std::uint32_t before = cluster.ms(0);
        for (const Ppm outlook : {kOneNode / 2, 5 * kOneNode}) {
            cluster.tracker.setOutlook(ShardId{0}, outlook);
            cluster.run(1);
            QVERIFY(cluster.ms(0) < before / 4);
            QVERIFY(cluster.forecast(0) < 60'000);
            QVERIFY(cluster.tracker.of(ShardId{0}).interval.reachable);
        }
        cluster.tracker.setOutlook(ShardId{0}, 0);
        cluster.run(1);
        QVERIFY(cluster.ms(0) > before * 3 / 4);
    }
};

QTEST_GUILESS_MAIN(IntervalPlannerTest)
#include "tst_interval_planner.moc"
