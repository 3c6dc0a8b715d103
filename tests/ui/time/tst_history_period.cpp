// A period of history on its way from the engine's file into the console's memory.
#include "app/links/recording.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/read_picture.h"
#include "tests/support/history_week.h"
#include "ui/bridge/past_picture.h"

#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

class HistoryPeriodTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { QVERIFY(writeHistoryWeek(path("week"), week_).ok()); }

    void fullFile_keepsTheWeek_withItsLagPeakFailureAndOutage()
    {
        const HistoryPeriod period = read("week", 100);
        QVERIFY(period.cluster.size() <= 100 && period.cluster.size() >= 40);
        QCOMPARE(period.cluster.front().wallMs, week_.endMs - HistoryWeek::kLengthMs);
        QCOMPARE(period.cluster.back().wallMs, week_.endMs);
        const auto peak =
            std::ranges::find(period.cluster, week_.failureMs(), &ClusterSample::wallMs);
        QVERIFY(peak != period.cluster.end());
        QCOMPARE(peak->flow.lagMs, 90'000);
        QCOMPARE(peak->nodesUp, 7U);
        QCOMPARE(period.outages, std::vector{week_.outage()});
        QCOMPARE(period.events.size(), 1U);
        QCOMPARE(period.recoveries.size(), 1U);
        QVERIFY(!period.checkpoints.empty());
    }

    void intervalDecisions_doNotDisplaceOlderEvents()
    {
        const auto store = HistoryStore::open(path("decisions"), HistoryStore::kBytesMin).value();
        HistoryEvent event;
        event.text = "node 3 has exited";
        QVERIFY(store->write({event}, {}).ok());
        event.kind = EventKind::kDecision;
        event.detail = std::string(400, 'x');
        for (int i = 0; i < 50; ++i)
            QVERIFY(store->write(std::vector<HistoryEntry>(100, event), {}).ok());
        QCOMPARE(read("decisions").events.size(), 1U);
    }

    void reply_isBounded_andKeepsWarningsFirst()
    {
        std::vector<HistoryEntry> entries{
            HistoryEvent{1, EventSeverity::kError, {}, "old", {}, {}, {}, {}}};
        entries.resize(kPeriodRowsMax + 10, HistoryEvent{2, {}, {}, "new", {}, {}, {}, {}});
        entries.resize(entries.size() + kPeriodCheckpointsMax + 10, CheckpointInfo{});
        std::vector<ClusterSnapshot> samples(2 * kPeriodMomentsMax);
        for (std::size_t i = 0; i < samples.size(); ++i) {
            samples[i].wallMs = 1000 * static_cast<WallMillis>(i);
            samples[i].shards.emplace_back().id = ShardId{999};
        }
        for (std::uint32_t id = 0; id < 999; ++id)
            samples.back().shards.emplace_back().id = ShardId{id};
        QVERIFY(
            HistoryStore::open(path("large"), 64U << 20U).value()->write(entries, samples).ok());
        const HistoryPeriod period = read("large", UINT32_MAX);
        QVERIFY(period.cluster.size() <= kPeriodMomentsMax);
        QVERIFY(1000 * period.shards.at(ShardId{999}).size() <= kPeriodSamplesMax);
        QCOMPARE(period.checkpoints.size(), kPeriodCheckpointsMax);
        QCOMPARE(period.events.size(), kPeriodRowsMax);
        QCOMPARE(period.events.front().text, "old");
        QCOMPARE(readHistoryPeriod(path("large"), {2, 1}).error().code, Errc::kInvalid);
    }

    void fileOfAnEarlierRelease_givesSumsAndOutages_alsoAfterAnUpgrade()
    {
        QVERIFY(openHistory(path("old"), false)
                    .value()
                    ->execute(
                        "PRAGMA application_id=0x46534831; PRAGMA user_version=1;"
                        "CREATE TABLE event(id,wall_ms,severity,kind,shard,node,actor,text,detail);"
                        "CREATE TABLE checkpoint(id,wall_ms,shard,node,text,detail);"
                        "CREATE TABLE sample_total(wall_ms,records_per_second);"
                        "INSERT INTO sample_total VALUES(10000,8),(11000,8),(31000,8),(32000,8);"
                        "CREATE TABLE sample_node AS SELECT wall_ms,2 node FROM sample_total;"
                        "CREATE TABLE sample_shard AS "
                        "SELECT wall_ms,0 shard,2 node,1.5 actual,4 lag FROM sample_total")
                    .ok());
        for (int pass = 0; pass < 2; ++pass) {
            const HistoryPeriod period = read("old");
            QCOMPARE(period.outages, (std::vector<Outage>{{11'000, 31'000}}));
            QCOMPARE(period.cluster.at(3).load, 1500);
            QCOMPARE(period.cluster.at(3).behind, 4U);
            QVERIFY(!period.cluster.at(3).flow.measured);
            QVERIFY(HistoryStore::open(path("old"), HistoryStore::kBytesMin).ok());
        }
    }

    void encoding_isStable_andRefusesDamage()
    {
        HistoryPeriod period;
        period.nodes[NodeId{2}] = {{300, 4, 5, 6}};
        period.outages = {{7, 8, OutageKind::kNotRecorded}};
        const Bytes bytes = encodePeriod(period);
        QCOMPARE(QByteArray(bytes.data(), 17).toHex(), "0200010201ac0204050601000107080100");
        const Bytes old = encodePeriod(period, 1);
        QCOMPARE(QByteArray(old.data(), 16).toHex(), "0100010201ac02040506010001070801");
        QCOMPARE(decodePeriod(old)->outages, period.outages);
        QCOMPARE(decodePeriod(bytes)->outages, period.outages);
        for (std::size_t size = 0; size < bytes.size(); ++size)
            QVERIFY(!decodePeriod(bytes.substr(0, size)).ok());
        QCOMPARE(decodePeriod('\3' + bytes.substr(1)).error().code, Errc::kUnsupported);
        QVERIFY(!decodePeriod("\x01\xff\xff\xff\xff\x7f").ok());
        period.nodes[NodeId{2}].push_back({299});
        QVERIFY(!decodePeriod(encodePeriod(period)).ok());
    }

    void momentAfterAnOutage_isNotDescribedByASampleBeforeIt()
    {
        SnapshotHistory history;
        history.merge(read("week", 20));
        const auto then = pictureAt(history, week_.snapshotAt(week_.endMs), week_.outage().toMs);
        QCOMPARE(then->raft.term, 2U);
        QCOMPARE(then->shards.size(), week_.shards);
    }

    void samePeriodTwice_addsNothing()
    {
        SnapshotHistory history;
        const HistoryPeriod period = read("week");
        history.merge(period);
        const auto generation = history.generation();
        history.merge(period);
        QCOMPARE(history.generation(), generation);
        QCOMPARE(history.cluster().size(), period.cluster.size());
        QCOMPARE(history.outages().size(), 1U);
        ClusterSnapshot live = week_.snapshotAt(week_.endMs + 100);
        live.events = period.events;
        history.add(live);
        QCOMPARE(history.events().size(), 1U);
    }

    void memory_isBounded_andKeepsTheChosenRange()
    {
        for (const std::uint32_t shards : {8U, 2000U}) {
            SnapshotHistory history;
            ClusterSnapshot snapshot = HistoryWeek{.shards = shards}.snapshotAt(1000);
            history.retain({1000, 5000});
            for (; snapshot.seq <= (shards == 8 ? 18'000U : 600U); ++snapshot.seq) {
                snapshot.wallMs += 100;
                history.add(snapshot);
                history.add(snapshot);
                QVERIFY(history.cluster().size() <= SnapshotHistory::kSamples);
                QVERIFY(history.samples(ShardId{7}).size() <= SnapshotHistory::kSamples / 2);
                QVERIFY(shards * history.samples(ShardId{7}).size()
                        <= SnapshotHistory::kShardSamples);
            }
            QCOMPARE(history.samples(ShardId{7}).at(39).wallMs, 5000);
            QCOMPARE(history.samples(ShardId{7}).back().wallMs, snapshot.wallMs);
            QCOMPARE(pictureAt(history, snapshot, snapshot.wallMs - 40'000)->shards.size(), shards);
        }
    }

    void restart_isAnOutage_thatARecordingKeeps()
    {
        const SnapshotHistory history =
            watched({{7, 10'000}, {8, 11'000}, {1, 20'000}, {2, 21'000}});
        const ClusterSnapshot newest = week_.snapshotAt(21'000);
        QCOMPARE(history.outages(), (std::vector<Outage>{{11'000, 20'000}}));
        QCOMPARE(history.generation(), 1U);
        QCOMPARE(pictureAt(history, newest, 10'500)->shards.size(), week_.shards);
        const auto during = pictureAt(history, newest, 11'500);
        QVERIFY(during->state == EngineState::kDone && during->shards.empty()
                && during->nodes.empty());
        QCOMPARE(periodOf(picturesOf(history, newest)).outages, history.outages());
    }

    void lostContact_isFilledFromTheEnginesHistory()
    {
        SnapshotHistory history = watched({{1, week_.endMs - 30'000}, {2, week_.endMs}});
        QCOMPARE(history.outages().at(0).kind, OutageKind::kNoContact);
        history.merge(*readHistoryPeriod(path("week"), {week_.endMs - 60'000, week_.endMs}));
        QVERIFY(history.outages().empty());
    }

    void clockSetBack_leavesSamplesInOrder()
    {
        const SnapshotHistory history = watched({{1, 1000}, {2, 3000}, {3, 2000}});
        QCOMPARE(history.cluster().size(), 2U);
        QCOMPARE(history.samples(ShardId{0}).back().wallMs, 2000);
    }

private:
    std::string path(const char* name) const { return folder_.path().toStdString() + '/' + name; }
    HistoryPeriod read(const char* name, std::uint32_t moments = 600) const
    {
        return *decodePeriod(
            encodePeriod(*readHistoryPeriod(path(name), {0, week_.endMs, moments})));
    }
    SnapshotHistory watched(const std::vector<std::pair<std::uint64_t, WallMillis>>& seen) const
    {
        SnapshotHistory history;
        for (const auto& [seq, at] : seen) {
            ClusterSnapshot snapshot = week_.snapshotAt(at);
            snapshot.seq = seq;
            history.add(snapshot);
        }
        return history;
    }

    QTemporaryDir folder_;
    HistoryWeek week_{.shards = 8, .bytesMax = 2U << 20U};
};

QTEST_GUILESS_MAIN(HistoryPeriodTest)
#include "tst_history_period.moc"
