// Which shards control reconciles after a node's report.
#include "engine/control/shards/ownership_core.h"

#include <QtTest>

using namespace foreshard;

class OwnedShardsTest final : public QObject {
    Q_OBJECT

    using Ids = QList<std::uint32_t>;

    AssignmentState assignment_;
    NodeReport report_;
    OwnedShards owned_;

    ShardAssignment& shard(std::uint32_t id) { return assignment_.shards[ShardId{id}]; }

    Ids reconciled(const Ids& alwaysWanted = {})
    {
        const auto isWanted = [&](ShardId id) { return alwaysWanted.contains(id.value); };
        Ids ids;
        for (const ShardId id : owned_.toReconcile(report_, assignment_, isWanted))
            ids.append(id.value);
        return ids;
    }

private Q_SLOTS:
    // Node 0 owns and reports the shards 0 to 3, and control has seen that once.
    void init()
    {
        assignment_ = {};
        report_ = {};
        owned_ = {};
        assignment_.version = 1;
        for (std::uint32_t id = 0; id < 4; ++id) {
            NodeShardReport& entry = report_.shards.emplace_back();
            entry.shard = shard(id).shard = ShardId{id};
            entry.epoch = shard(id).epoch = Epoch{2};
        }
        QCOMPARE(reconciled(), Ids{});
    }

    void wantedShard_isReconciledThoughItAgrees() { QCOMPARE(reconciled({2}), Ids{2}); }

    void missingShards_areReconciled()
    {
        report_.shards = {report_.shards[1]};
        QCOMPARE(reconciled(), (Ids{0, 2, 3}));
    }

    void staleUnbornAndUnknownShards_areReconciled()
    {
        report_.shards[0].epoch = Epoch{1};
        report_.shards[2].unborn = true;
        report_.shards.emplace_back().shard = ShardId{9};
        QCOMPARE(reconciled(), (Ids{0, 2, 9}));
    }

    void unsortedReport_hidesNoDifference()
    {
        report_.shards[1].epoch = Epoch{1};
        std::ranges::reverse(report_.shards);
        QCOMPARE(reconciled().count(1U), 1);
    }

    void changedAssignment_isReconciled_data()
    {
        QTest::addColumn<bool>("byPlan");
        QTest::newRow("plan") << true;
        QTest::newRow("other entry") << false;
    }

    void changedAssignment_isReconciled()
    {
        QFETCH(const bool, byPlan);
        PlanRecord plan;
        plan.index = ++assignment_.version;
        plan.before = {shard(0), shard(1), shard(2)};
        shard(0).node = NodeId{1};
        shard(1).epoch = Epoch{3};
        shard(2).slotsSince = Epoch{2};
        plan.after = {shard(0), shard(1), shard(2)};
        if (byPlan) assignment_.plans.push_back(plan);
        QCOMPARE(reconciled(), (Ids{0, 1, 2}));

        report_.shards[1].epoch = Epoch{3};
        QCOMPARE(reconciled(), (Ids{0, 2}));
    }
};

QTEST_GUILESS_MAIN(OwnedShardsTest)
#include "tst_owned_shards.moc"
