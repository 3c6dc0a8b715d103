#include "engine/common/base/result.h"
#include "engine/common/base/split_mix.h"
#include "engine/control/view/load_tracker.h"
#include "engine/storage/control_log/assignment_core.h"

#include <QTest>

using namespace foreshard;

namespace {

// Four nodes with four shards each, under the default policy.
struct TrackedCluster {
    TrackedCluster()
    {
        AssignmentEntry entry = makeBootstrap(4, 16, RoutingMode::kKeyed, {});
        entry.index = 1;
        entry.policy.kind = PolicyKind::kPromise;
        applyEntry(state, entry);
        for (const auto& [id, shard] : state.shards) {
            owners[id] = shard.node;
            tracker.noteCheckpoint(id, 200us);
        }
    }

    // Each load varies by up to 5 %.
    void run(int ticks)
    {
        for (int i = 0; i < ticks; ++i) {
            EdgeReport report;
            for (const auto& [id, node] : owners) {
                ShardTick& tick = report.shards.emplace_back().tick;
                tick.shard = id;
                tick.records = 100;
                tick.actual = clampPpm(kOneNode * loads[id.value] * (0.95 + 0.1 * random.unit()));
            }
            now = now + 100ms;
            tracker.onEdgeReport(report, owners, now);
            tracker.decide(state, now);
        }
    }
    std::uint32_t ms(std::uint32_t shard) const { return tracker.of(ShardId{shard}).interval.ms; }
    Ppm forecast(std::uint32_t shard) const { return tracker.of(ShardId{shard}).forecast.p50; }

    LoadTracker tracker{{4, 16, 0}};
    AssignmentState state;
    std::map<ShardId, NodeId> owners;
    std::vector<double> loads = std::vector<double>(16, 0.05);
    SplitMix64 random{1};
    Instant now;
};

}  // namespace

class IntervalOrderTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void higherForecast_onAnyNode_checkpointsMoreOften()
    {
        TrackedCluster cluster;
        int strictPairs = 0;
        for (int tick = 0; tick < 5000; ++tick) {
            if (cluster.random.chance(300))
                cluster.loads[cluster.random.below(16)] = 0.01 + 0.17 * cluster.random.unit();
            cluster.run(1);
            for (std::uint32_t pair = 0; pair < 16 * 16; ++pair) {
                const std::uint32_t busy = pair / 16;
                const std::uint32_t quiet = pair % 16;
                if (cluster.forecast(busy) <= cluster.forecast(quiet)) continue;
                QVERIFY(cluster.ms(busy) <= cluster.ms(quiet));
                const bool atLimit = cluster.ms(busy) == 50 || cluster.ms(busy) == 10'000;
                if (atLimit || cluster.forecast(busy) < 1.26 * cluster.forecast(quiet)) continue;
                QVERIFY(cluster.ms(busy) < cluster.ms(quiet));
                ++strictPairs;
            }
        }
        QVERIFY(strictPairs > 100'000);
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

    void overrideAndExpensiveCheckpoints_areExemptFromTheOrder()
    {
        TrackedCluster cluster;
        cluster.state.shards.at(ShardId{1}).intervalOverrideMs = 60;
        cluster.loads[1] = 0.01;
        cluster.loads[0] = 0.1;
        cluster.tracker.noteCheckpoint(ShardId{0}, 2s);
        cluster.run(50);
        QCOMPARE(cluster.ms(1), 60U);
        QVERIFY(cluster.ms(2) > 100);
        QVERIFY(cluster.ms(0) > cluster.ms(2));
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

QTEST_GUILESS_MAIN(IntervalOrderTest)
#include "tst_interval_order.moc"
