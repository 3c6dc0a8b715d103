#include "engine/cluster/partition/capacity/capacity_messages.h"
#include "engine/cluster/partition/capacity/job_demand.h"
#include "engine/cluster/partition/capacity/machine_sizer.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"

#include <QTest>

using namespace foreshard;

namespace {

constexpr Term kSizedTerm = 1;

// Two partitions on the machine "own". A machine whose name is a digit has that ordinal.
struct SizedCluster {
    SizedCluster()
    {
        roster.partitions = 2;
        join("own");
    }

    static PartitionTable firstTable()
    {
        PartitionTable first;
        first.rows = {{0, "own"}, {1, "own"}};
        return first;
    }
    static std::optional<std::uint32_t> ordinalOf(const Machine& machine)
    {
        if (machine.name.size() != 1) return std::nullopt;
        return static_cast<std::uint32_t>(machine.name[0] - '0');
    }
    void join(const std::string& name)
    {
        Machine machine;
        machine.name = machine.key = name;
        machine.roles = bitOf(MachineRole::kNode);
        roster.machines.push_back(machine);
        view.tick(0s, roster, {});
        view.heard(name, {1, ++reports, kSizedTerm});
    }
    void assign(std::uint32_t partition, const std::string& owner)
    {
        PartitionTable table = view.table();
        table.rows[partition].owner = owner;
        view.commit(table);
    }
    void summarize(std::uint32_t partition, PartitionState state, Ppm load, std::int64_t lagMs = 0)
    {
        ClusterSnapshot summary = startingSummary();
        summary.state = EngineState::kRunning;
        PartitionSnapshot& row = summary.partitions.front();
        row.state = state;
        row.load = load;
        row.lagMs = lagMs;
        AgentReport report{1, ++reports, kSizedTerm};
        report.workers = {{.partition = partition, .alive = true, .summary = {summary}}};
        view.heard("own", std::move(report));
    }
    // Returns the newest scale that was requested.
    std::optional<std::uint32_t> want(std::uint32_t machines)
    {
        for (int i = 0; i < 3; ++i) {
            Effects effects;
            steps = sizer.tick(now = now + 100ms, {machines}, Status(), effects);
            if (steps.scale) scale = steps.scale;
        }
        return scale;
    }

    Roster roster;
    CoordinatorView view{kSizedTerm, firstTable()};
    MachineSizer sizer{view, ordinalOf, 1min};
    JobDemand demand{view};
    MachineSizer::Steps steps;
    std::optional<std::uint32_t> scale;
    Instant now;
    std::uint64_t reports = 0;
};

}  // namespace

class ClusterCapacityTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void sizer_withoutAWish_leavesTheProvisionerAlone()
    {
        SizedCluster cluster;
        cluster.join("0");
        QVERIFY(!cluster.want(0));
        QVERIFY(cluster.steps.drain.empty());
        QCOMPARE(cluster.sizer.status().live, 2U);
    }

    void backfills_ofAllPartitions_areAddedOnce()
    {
        SizedCluster cluster;
        const PartitionDemand report{.backfill = {100, {{.load = 3, .recordsPerSecond = 2}}}};
        cluster.demand.heard(0, report);
        QVERIFY(cluster.demand.takeBackfill().minutes.empty());
        for (const std::uint32_t partition : {0U, 1U})
            cluster.demand.heard(partition, report);
        const LoadSeries sum{100, {{.load = 6, .recordsPerSecond = 4}}};
        QVERIFY(cluster.demand.takeBackfill() == sum);
        QVERIFY(cluster.demand.takeBackfill().minutes.empty());
    }

    void sizer_countsTheOperatorsMachines()
    {
        SizedCluster cluster;
        QVERIFY(cluster.want(3) == 2U);
        QCOMPARE(cluster.sizer.status().starting, 2U);
    }

    void surplusMachine_isReleasedOnlyWithoutPartitionsAndShards()
    {
        SizedCluster cluster;
        cluster.join("0");
        cluster.assign(1, "0");
        QVERIFY(cluster.want(1) == 1U);
        QCOMPARE(cluster.steps.drain.size(), std::size_t{1});
        PartitionTable table = SizedCluster::firstTable();
        table.rows[1].guests = {{"0"}};
        cluster.view.commit(table);
        QVERIFY(cluster.want(1) == 1U);
        cluster.view.commit(SizedCluster::firstTable());
        QVERIFY(cluster.want(1) == 0U);
    }

    void surplusMachine_staysWhileALowerOrdinalIsMissing()
    {
        SizedCluster cluster;
        cluster.join("1");
        QVERIFY(cluster.want(2) == 2U);
        QVERIFY(cluster.steps.drain.empty());
        cluster.join("0");
        QVERIFY(cluster.want(2) == 1U);
    }

    void sizer_atTheLimitOfTheRoster_reportsIt()
    {
        SizedCluster cluster;
        QVERIFY(cluster.want(256) == 99U);
        QVERIFY(!cluster.sizer.status().problem.empty());
    }

    void demand_includesTheRestOfEachWorker()
    {
        SizedCluster cluster;
        for (const std::uint32_t partition : {0U, 1U}) {
            QCOMPARE(cluster.demand.totals().sample.load, MinuteLoad::kMissing);
            cluster.summarize(partition, PartitionState::kRunning, 400'000);
            cluster.demand.heard(partition, {true, 0.1, 0.1});
        }
        QCOMPARE(cluster.demand.totals().sample.load, 800'000);
        QCOMPARE(cluster.demand.shareOf(0, cluster.demand.totals().load), 125'000);
    }

    void demand_ofALaggingPartition_includesWhatItCannotRead()
    {
        SizedCluster cluster;
        cluster.summarize(0, PartitionState::kRunning, 1'000'000, 5000);
        cluster.demand.heard(0, {true, 0.5, 0.25});
        QCOMPARE(cluster.demand.totals().load, 2.0);
    }

    void demand_ofARestoringPartition_staysAsItWas()
    {
        SizedCluster cluster;
        cluster.summarize(0, PartitionState::kRunning, 400'000);
        cluster.demand.heard(0, {true, 0.1, 0.1});
        cluster.summarize(0, PartitionState::kStarting, 1'500'000);
        cluster.demand.heard(0, {});
        QCOMPARE(cluster.demand.totals().load, 0.4);
        cluster.demand.heard(0, {true, 0.1, 0.1});
        QCOMPARE(cluster.demand.totals().load, 0.4);
    }

    void messages_areDecodedOnlyIfWhole()
    {
        const PartitionDemand demand{true, 0.5, 0.25, 3, 4, 5, 6, 7, 8, {9, {{1, 0, 0, 0, 0, 2}}}};
        OutlookMessage outlook{"m1", {1'700'000'000'000, 2, 3, 4}};
        outlook.outlook.advice.curve = {{5, 6, 7, 8, 9}};
        outlook.outlook.expectations = {{1, 2.5, 3, 4, 5, 6, true}};
        const Bytes first = encodeDemand(demand);
        const Bytes second = encodeOutlook(outlook);
        QVERIFY(decodeDemand(first) == demand);
        QVERIFY(decodeOutlook(second) == outlook);
        for (std::size_t size = 0; size < first.size(); ++size)
            QVERIFY(!decodeDemand(BytesView(first).substr(0, size)));
        for (std::size_t size = 0; size < second.size(); ++size)
            QVERIFY(!decodeOutlook(BytesView(second).substr(0, size)));
    }
};

QTEST_GUILESS_MAIN(ClusterCapacityTest)
#include "tst_cluster_capacity.moc"
