// The rules and bounds of rounds. The simulation checks the protocol as a whole.
#include "engine/common/base/split_mix.h"
#include "engine/connectors/sink/round_gate.h"
#include "engine/dataflow/edge/rounds/round_pace.h"
#include "engine/dataflow/edge/rounds/round_rules.h"
#include "engine/dataflow/edge/shuffle/round_alignment.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/pipeline/stage/held_changes.h"
#include "engine/query/pipeline/stage/net_changes.h"
#include "engine/query/sql/compile.h"
#include "engine/query/state/keyed_state.h"

#include <QObject>
#include <QTest>

using namespace foreshard;

namespace {

constexpr ShardId kFast{1};
constexpr ShardId kSlow{2};

struct RecordingTarget final : SinkTarget {
    const std::string& name() const override { return log; }
    void describe(const StreamDescription& /*description*/) override {}
    bool isOpen() const override { return true; }
    bool whole() const override { return true; }
    SinkStatus status() const override { return {}; }
    std::string relief() const override { return {}; }
    const std::string& columns() const override { return log; }
    Status bind(std::uint64_t /*stream*/, const std::string& /*columns*/) override { return {}; }
    FrameNo has(ShardId shard) const override { return frameOf(frames, shard); }
    FrameNo durable(ShardId shard) const override { return has(shard); }
    bool admits(ShardId /*shard*/, Epoch /*epoch*/) override { return true; }
    void append(const OutputBatch& batch) override
    {
        frames[batch.shard] = batch.n;
        log += (batch.shard == kFast ? 'f' : 's') + std::to_string(batch.n);
    }
    void endRound() override { log += ';'; }
    std::uint64_t bytesUnderWay() const override { return 0; }
    Status stillThere() override { return {}; }
    Status tick() override { return {}; }

    ShardFrames frames;
    std::string log;
};

OutputBatch tenBytes(ShardId shard, FrameNo n)
{
    return {{shard, Epoch{1}}, {}, 1, n, n - 1, 0, 1, Bytes(10, 'x'), {}, 1};
}

OutputRound roundUpTo(FrameNo fast, FrameNo slow, bool isApplied = true)
{
    return {1, {{kFast, fast, fast}, {kSlow, slow, slow}}, isApplied};
}

RoundRules::Stage lastStageOf(const std::string& statements)
{
    const std::string table = "CREATE TABLE t (k BIGINT, v BIGINT) WITH (path = 't.csv');";
    return RoundRules::of(sql::compileSql(table + statements).value()).stages.back();
}

Parcel parcelAt(std::uint64_t position, std::uint32_t sender, std::uint64_t ended)
{
    Parcel parcel{sender, {}, {position}, {position + 1}};
    SenderMark{.round = {1, ended, ended, 0}}.write(parcel.payload);
    return parcel;
}

}  // namespace

class RoundsTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void output_holdsChanges_onlyIfAFrameCouldShowAFalseRow()
    {
        const std::string nested = "SELECT max(n) FROM (SELECT count(*) n FROM t GROUP BY k) s";
        QVERIFY(!lastStageOf("SELECT k, sum(v) FROM t GROUP BY k").holds);
        QVERIFY(lastStageOf(nested).holds);
        QVERIFY(
            lastStageOf("SELECT sum(v) FROM (SELECT v FROM t UNION ALL SELECT -v FROM t) s").holds);
        QVERIFY(!lastStageOf("SET consistency = 'eventual';" + nested).takesPart);
    }

    void pace_lengthensRounds_andThenStopsThem_asMoreAreInFlight()
    {
        RoundPace pace(false);
        const Instant now = Instant{} + 10s;
        pace.noteRound(now);

        QVERIFY(pace.allowsRound(now, 7, false));
        QVERIFY(!pace.allowsRound(now, 8, false));
        QVERIFY(pace.allowsRound(now + 1s, 255, false));
        QVERIFY(!pace.allowsRound(now + 1s, 256, true));
    }

    void gate_waitsForEveryShard_andKeepsLaterFrames()
    {
        RecordingTarget target;
        RoundGate gate;
        gate.add(tenBytes(kFast, 1), target);
        gate.add(tenBytes(kFast, 2), target);
        gate.add(roundUpTo(1, 1));
        QVERIFY(gate.release() && target.log.empty());

        gate.add(tenBytes(kSlow, 1), target);

        QVERIFY(gate.release());
        QCOMPARE(target.log, "f1s1;");
    }

    void gate_withManyWaitingRounds_joinsThem()
    {
        RecordingTarget target;
        RoundGate gate;
        for (FrameNo n = 1; n <= 1000; ++n) {
            gate.add(roundUpTo(n, 1));
            gate.add(tenBytes(kFast, n), target);
        }
        gate.add(tenBytes(kSlow, 1), target);

        QVERIFY(gate.release());
        QVERIFY(target.log.starts_with("f1s1;") && target.log.ends_with("f1000;"));
        QVERIFY(std::ranges::count(target.log, ';') <= 128);
    }

    void gate_overItsLimits_creditsOnlyTheNextRound_andThenCommitsAPart()
    {
        RecordingTarget target;
        RoundGate gate(20, 40);
        gate.add(roundUpTo(1, 9, false));
        gate.add(tenBytes(kFast, 1), target);
        gate.add(tenBytes(kFast, 2), target);
        QCOMPARE(gate.credit(kFast), FrameNo{2});
        gate.add(tenBytes(kSlow, 1), target);
        gate.add(tenBytes(kSlow, 2), target);
        QCOMPARE(gate.credit(kFast), FrameNo{1});
        QCOMPARE(gate.credit(kSlow), FrameNo{2});
        QVERIFY(gate.release() && target.log.empty());

        gate.add(tenBytes(kSlow, 3), target);

        QVERIFY(!gate.release());
        QCOMPARE(target.log, "f1f2s1s2s3;");
    }

    void node_doesNotCountHeldOutputs_andRepeatsThemForANewSink()
    {
        OutputCore core(SinkMode::kImmediate, 5, 5);
        core.add(1, 1, Bytes(10, 'x'));
        QVERIFY(core.next({}) != nullptr && core.full());
        core.held(1, {});
        QVERIFY(!core.full() && core.next(Instant{} + 2s) == nullptr);

        QCOMPARE(core.next(Instant{} + 3s)->n, FrameNo{1});
        QVERIFY(core.full());
    }

    void heldChanges_stayBounded_andReleaseTheirNetEffect()
    {
        const sql::EntryLayout layout;
        KeyedState state(layout);
        const sql::Fields columns{{"n", {sql::TypeKind::kBigint}}};
        std::map<std::int64_t, std::int64_t> net;
        SplitMix64 random(7);
        sql::RowBatch rows(columns);
        for (int i = 0; i < 100'000; ++i) {
            const auto value = static_cast<std::int64_t>(random.below(4000));
            const bool retracts = net[value] > 0 || (net[value] == 0 && random.chance(500));
            net[value] += retracts ? -1 : 1;
            rows.columns[0].cells.push_back(value);
            rows.endRow(retracts, 0, static_cast<std::uint32_t>(value % 2));
        }
        sql::ValueContext values;
        {
            EntryStore entries(state);
            sql::HeldChanges(entries, true).add(rows);
        }
        KeyedState restored(layout);
        QVERIFY(restored.load(state.packFull()).ok());
        rows.clear();
        EntryStore entries(restored);
        sql::HeldChanges(entries, true).takeAll(rows, values);
        QVERIFY(rows.size() < 10'000);
        sql::keepNetChanges(rows);

        std::erase_if(net, [](const auto& one) { return one.second == 0; });
        QCOMPARE(rows.size(), net.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
            QCOMPARE(net.at(rows.columns[0].cells[row]) < 0, rows.retracts[row] != 0);
    }

    void heldChange_hasTheStoredFormOfPlanVersion8()
    {
        const sql::EntryLayout layout;
        KeyedState state(layout);
        sql::RowBatch rows(sql::Fields{{"n", {sql::TypeKind::kBigint}}});
        rows.columns[0].cells.push_back(7);
        rows.endRow(true, 3, 5);
        EntryStore entries(state);
        sql::HeldChanges(entries, true).add(rows);
        Bytes key;
        sql::beginKey(key, 5, 248);

        const KeyEntry& head = entries.open(key, keyHash(key));

        QCOMPARE(EntryStore::word(head), std::int64_t{8} << 32U);
        QCOMPARE(QByteArray::fromStdString(Bytes(EntryStore::bytes(head))).toHex(),
                 "080000000300000000000000010700000000000000");
    }

    void parcel_ofALaterRound_waits_andIsReadAgainAfterARestart()
    {
        ShuffleProgress progress{std::vector<SenderProgress>(2)};
        RoundAlignment alignment;
        std::vector<StageOutput> outputs;
        for (const Parcel& parcel : {parcelAt(0, 0, 1), parcelAt(1, 0, 2), parcelAt(2, 1, 1)})
            QVERIFY(alignment.add(parcel, 0, progress, outputs).ok());
        QCOMPARE(progress.senders[0].mark.round.ended, std::uint64_t{1});
        QCOMPARE(progress.inbox.next, std::uint64_t{1});

        QVERIFY(alignment.resume(1, progress, outputs).ok());

        QCOMPARE(progress.senders[0].mark.round.ended, std::uint64_t{2});
        QCOMPARE(progress.inbox.next, std::uint64_t{3});
    }

    void progress_keepsTransactionsAndBoundaries()
    {
        StageProgress progress{std::vector<EdgeStageReport>(1)};
        progress.rounds = {true, true, 70, {{1, 99}}, {{1, {{kFast, 300}}}}};
        const Bytes bytes = encodeProgress(progress);

        const RoundProgress read = decodeProgress(bytes, 1).value().rounds;

        QVERIFY(read.isInTransaction && read.hasTransactions && read.reserved == 70);
        QVERIFY(read.layouts == progress.rounds.layouts);
        QVERIFY(read.boundaries == progress.rounds.boundaries);
        for (std::size_t size = 1; size < bytes.size(); ++size)
            QVERIFY(!decodeProgress(bytes.substr(0, size), 1).ok());
    }
};

QTEST_GUILESS_MAIN(RoundsTest)
#include "tst_rounds.moc"
