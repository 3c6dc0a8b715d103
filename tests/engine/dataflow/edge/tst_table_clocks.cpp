#include "engine/connectors/broker/partition_times.h"
#include "engine/dataflow/edge/table_clocks.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/sql/compile.h"

#include <QTest>

using namespace foreshard;

namespace {

// Tables 0 and 1 are combined, and table 2 is unrelated.
constexpr const char* kThreeTables = R"(
CREATE TABLE a (t TIMESTAMP, WATERMARK FOR t AS t) WITH (uri = 'csv:a');
CREATE TABLE b (t TIMESTAMP, WATERMARK FOR t AS t) WITH (uri = 'csv:b');
CREATE TABLE c (t TIMESTAMP, WATERMARK FOR t AS t) WITH (uri = 'csv:c');
CREATE VIEW ab AS SELECT t FROM a UNION ALL SELECT t FROM b;
CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM tumble(ab, t, INTERVAL '1' SECOND)
    GROUP BY window_start;
CREATE MATERIALIZED VIEW w AS SELECT count(*) AS n FROM tumble(c, t, INTERVAL '1' SECOND)
    GROUP BY window_start;
)";
using Times = std::vector<std::int64_t>;

// The tables have had rows up to 500, 100 and 300.
struct ClockRig {
    explicit ClockRig(Times idleMs = {}, std::uint32_t partitions = 0, const std::string& set = {})
        : plan(sql::compileSql(set + kThreeTables).value())
    {
        EdgeOptions options;
        options.schema = sql::schemaOfPlan(plan, {{"a", "csv:a"}, {"b", "csv:b"}, {"c", "csv:c"}});
        options.idleMs = std::move(idleMs);
        options.partition = {0, partitions};
        options.clusterTimes = [this] { return cluster; };
        clocks = TableClocks::of(options, &plan, {}).value();
        for (const std::int64_t ms : {500, 100, 300})
            inputs.push_back({.streamMs = ms, .latestMs = ms, .caughtUp = true});
    }
    Times after(Nanos span, std::int64_t sendersMs = kNoTime)
    {
        for (const Instant end = now + span; now < end; now = now + 100ms) {
            clocks.take(inputs, {}, now);
            clocks.advance(wallMs, sendersMs);
        }
        return {clocks.byTable().begin(), clocks.byTable().end()};
    }

    sql::Plan plan;
    WallMillis wallMs = 0;
    std::vector<TableTime> cluster;
    std::vector<InputTime> inputs;
    TableClocks clocks;
    Instant now;
};

// The partitions have had rows up to 500 and 100.
struct PartitionRig {
    PartitionRig()
    {
        state.partitions = {{{"t", 0}}, {{"t", 1}}};
        state.surveyed = true;
        times.noteState();
        times.noteRow(0, 500);
        times.noteRow(1, 100);
    }
    std::int64_t after(Nanos span)
    {
        times.noteState();
        for (const Instant end = now + span; now < end; now = now + 100ms)
            times.passTime(now);
        return times.passTime(now).streamMs;
    }

    StreamSchema schema;
    SourcePosition position;
    FeedState state;
    PartitionTimes times{{schema, position, 0, false, {}}, state};
    Instant now;
};

}  // namespace

class TableClocksTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void quietPartition_holdsForTenSeconds_andAgainAfterItsNextRow()
    {
        PartitionRig rig;
        QCOMPARE(rig.after(9900ms), 100);
        QCOMPARE(rig.after(100ms), 500);
        rig.times.noteRow(1, 600);
        rig.times.noteRow(0, 900);
        QCOMPARE(rig.after(9s), 600);
    }

    void outagesAndPauses_areNotQuietTime()
    {
        PartitionRig rig;
        rig.state.waitingFor = "the broker is down";
        QVERIFY(rig.after(60s) <= 100);
        rig.state.waitingFor.clear();
        rig.state.partitions[1].waits = true;
        QCOMPARE(rig.after(60s), 100);
        rig.state.partitions[1].waits = false;
        QCOMPARE(rig.after(1s), 100);
        rig.now = rig.now + 60s;
        QCOMPARE(rig.after(1s), 100);
    }

    void quietTable_withoutIdle_keepsItsTimeAndIsNamed()
    {
        ClockRig rig;
        QCOMPARE(rig.after(60s), (Times{500, 100, 300}));
        const std::vector<TableTime> times = rig.clocks.describe();
        QVERIFY(!times[0].isHeldBack() && times[1].isHeldBack() && !times[2].isHeldBack());
        QVERIFY(times[1].input == "csv:b");
    }

    void idleTable_followsACombinedTable_andThenTheClock()
    {
        ClockRig rig({30'000, 2000, 0});
        QCOMPARE(rig.after(1s), (Times{500, 100, 300}));
        QCOMPARE(rig.after(2s), (Times{500, 500, 300}));
        const std::int64_t closedMs = 500 + rig.plan.reachMs;
        QCOMPARE(rig.after(30s), (Times{closedMs, closedMs, 300}));
    }

    void idleTable_withLocalTimes_followsTheClockOfItsZone()
    {
        constexpr std::int64_t kFiveHoursMs = 18'000'000;
        ClockRig rig({100, 100, 0}, 0, "SET time_zone = 'America/Bogota';");
        rig.wallMs = kFiveHoursMs + 1100;
        QCOMPARE(rig.after(300ms), (Times{1000, 1000, 300}));
    }

    void tableWithoutIdle_takesThatOfACombinedTable()
    {
        ClockRig rig({2000, 0, 0});
        rig.inputs[0].hasRows = true;
        QCOMPARE(rig.after(3s), (Times{500, 500, 300}));
    }

    void quietWorker_adoptsEachTablesTimeAfterTheHold()
    {
        ClockRig rig({}, 2);
        rig.cluster = {{.streamMs = 900}, {.streamMs = 800}, {.streamMs = 700}};
        rig.inputs[1].caughtUp = false;
        rig.inputs[2].inputs = InputTime::Inputs::kAbsent;
        QCOMPARE(rig.after(9s), (Times{500, 100, 700}));
        QCOMPARE(rig.after(2s), (Times{900, 100, 700}));
    }

    void quietWorker_followsTheClockOnlyIfTheWholeClusterIsQuiet()
    {
        ClockRig rig({0, 0, 1000}, 2);
        rig.cluster.resize(3);
        QCOMPARE(rig.after(5s).back(), 300);
        rig.cluster.back().quietMs = 5000;
        QCOMPARE(rig.after(1s).back(), 300 + rig.plan.reachMs);
    }

    void quietWorker_withoutACoordinator_followsTheShuffle()
    {
        ClockRig rig({}, 2);
        QCOMPARE(rig.after(11s, 400), (Times{500, 400, 400}));
    }
};

QTEST_GUILESS_MAIN(TableClocksTest)
#include "tst_table_clocks.moc"
