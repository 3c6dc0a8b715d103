// Lag, backpressure and the tail of recent records.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/record_codec.h"
#include "engine/common/wire/senders.h"
#include "engine/control/view/command_reply.h"
#include "engine/control/view/flow_meter.h"
#include "engine/control/view/tail_collector.h"
#include "engine/dataflow/node/recent_messages.h"
#include "engine/job/archive/stored_tail.h"
#include "tests/e2e/program.h"

#include <QJsonArray>
#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;

namespace {

// One shard that receives a frame of 100 records in each tick of 100 ms.
struct MeterRig {
    MeterRig()
    {
        assignment.shards[ShardId{0}] = {};
        edge.shards.emplace_back().tick.shard = ShardId{0};
    }

    const FlowSnapshot& run(int ticks, const std::function<void()>& each)
    {
        for (int i = 0; i < ticks; ++i) {
            edge.offer.uptimeNanos += 100'000'000;
            each();
            meter.sample(
                Instant{edge.offer.uptimeNanos}, edge, assignment,
                [this](const ShardAssignment&) { return &owner; }, sinkRows);
        }
        return meter.flow();
    }
    void read()
    {
        EdgeShardReport& shard = edge.shards.front();
        edge.source.recordsIn = shard.recordsIn = shard.bufferedRecords = ++shard.lastN * 100;
    }
    void keepUp()
    {
        read();
        owner.applied = edge.shards.front().lastN;
        sinkRows += 5;
    }

    AssignmentState assignment;
    EdgeReport edge;
    NodeShardReport owner;
    std::uint64_t sinkRows = 0;
    FlowMeter meter;
};

struct CollectorRig {
    CollectorRig()
    {
        for (const std::uint32_t id : {0U, 1U}) {
            NodeReport report;
            report.node = NodeId{id};
            report.incarnation = 1;
            nodes.heard(report, now);
            nodes.noteUp(report, 1);
        }
    }

    void ask() { collector.take(now, "console", 7, nodes, effects); }
    void answer(const std::string& node, Offset offset)
    {
        LocateReply reply;
        reply.id = sent<Command>().back().id;
        reply.reply.tail.input.emplace_back().offset = offset;
        collector.heard(now, node, reply, effects);
    }
    template <class T>
    std::vector<T> sent() const
    {
        std::vector<T> all;
        for (const Effect& effect : effects.list()) {
            if (const auto* one = std::get_if<T>(&std::get<Send>(effect).message))
                all.push_back(*one);
        }
        return all;
    }

    Instant now{1};
    NodeTable nodes{2, 1s};
    TailCollector collector{100};
    Effects effects;
};

Bytes frameOf(Offset offset, const Bytes& line)
{
    RecordView record;
    record.offset = offset;
    record.raw = line;
    RecordPacker packer;
    packer.add(record);
    Frame frame{{}, packer.take()};
    frame.header.n = frame.header.batch = frame.header.parts = frame.header.records = 1;
    frame.header.firstOffset = frame.header.lastOffset = offset;
    return encodeFrame(frame);
}

}  // namespace

class FlowTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void job_thatKeepsUp_hasItsRatesAndNoLag()
    {
        MeterRig rig;
        const FlowSnapshot& flow = rig.run(80, [&] { rig.keepUp(); });
        QCOMPARE(flow.readPerSecond, 1000.0);
        QCOMPARE(flow.writtenPerSecond, 50.0);
        QCOMPARE(flow.lagMs, 0);
        QCOMPARE(flow.sourceBlocked, 0);
    }

    void lag_ofAStalledShard_isTheAgeOfItsOldestRecord()
    {
        MeterRig rig;
        rig.owner.outputsFull = true;
        const FlowSnapshot& flow = rig.run(1001, [&] { rig.read(); });
        QCOMPARE(flow.lagMs, 100'000);
        QCOMPARE(flow.unappliedRecords, 100'100U);
        QCOMPARE(flow.shardsBlocked, 1U);
        rig.run(1, [&] { rig.owner.applied = 501; });
        QVERIFY(flow.lagMs >= 50'000 && flow.lagMs < 53'000);
        QCOMPARE(rig.run(1, [&] { rig.keepUp(); }).lagMs, 0);
    }

    void lag_underBackpressure_includesTheWaitAtTheSource()
    {
        MeterRig rig;
        const FlowSnapshot& flow = rig.run(61, [&] {
            rig.edge.offer.waiting += 100;
            rig.edge.source.blockedNanos += 50'000'000;
        });
        QCOMPARE(flow.lagMs, 6000);
        QCOMPARE(flow.sourceBlocked, kOneNode / 2);
    }

    void replay_ofProcessedFrames_isNoLag()
    {
        MeterRig rig;
        rig.run(20, [&] { rig.keepUp(); });
        QCOMPARE(rig.run(20, [&] { rig.owner.applied = 3; }).lagMs, 0);
    }

    void rates_afterARestartOfTheEdge_startAgain()
    {
        MeterRig rig;
        rig.run(20, [&] { rig.keepUp(); });
        rig.edge = MeterRig().edge;
        QCOMPARE(rig.run(2, [&] { rig.keepUp(); }).readPerSecond, 1000.0);
    }

    void tail_ofANode_isBoundedAndHasNoRepeats()
    {
        RecentMessages recent;
        for (Offset offset = 0; offset < 100; ++offset)
            recent.addFrame(frameOf(offset, "ann,5\r\n"));
        recent.addFrame(frameOf(99, "ann,5\r\n"));
        Tail tail = recent.tail();
        QCOMPARE(tail.input.size(), Tail::kRowsMax);
        QCOMPARE(tail.input.front().offset, 80U);
        QCOMPARE(tail.input.back().text, "ann,5");
        recent.addFrame(frameOf(100, Bytes(RecentMessages::kBytesMax, 'x')));
        tail = recent.tail();
        QCOMPARE(tail.input.size(), 1U);
        QCOMPARE(tail.input.back().text.size(), TailRow::kBytesMax);
    }

    void outputRow_namesItsCells_andCannotForgeOthers()
    {
        OutputPacker packer;
        packer.add(4, "ann", {std::uint64_t{3}, Cell{}, BytesView("a\tb=1")});
        OutputBatch batch;
        batch.rows = 1;
        batch.packed = packer.take();
        batch.columns = "count\nsum\nlast";
        RecentMessages recent;
        recent.addOutputs(encode(batch));
        const Bytes text = recent.tail().output.at(0).text;
        QVERIFY(text.starts_with("count=3\tlast=a"));
        QCOMPARE(std::count(text.begin(), text.end(), '\t'), 1);
    }

    void clients_shareOneRound_inOffsetOrder()
    {
        CollectorRig rig;
        rig.ask();
        rig.answer("node/0", 9);
        QVERIFY(rig.sent<CommandReply>().empty());
        rig.answer("node/1", 4);
        rig.ask();
        QCOMPARE(rig.sent<Command>().size(), 2U);
        const auto replies = rig.sent<CommandReply>();
        QCOMPARE(replies.size(), 2U);
        QCOMPARE(replies[1].tail.input.at(0).offset, 4U);
        QCOMPARE(replies[1].tail.input.at(1).offset, 9U);
    }

    void silentNode_delaysABoundedNumberOfClients()
    {
        CollectorRig rig;
        for (std::size_t i = 0; i <= TailCollector::kClientsMax; ++i)
            rig.ask();
        QCOMPARE(rig.sent<CommandReply>().at(0).code, Errc::kBusy);
        rig.answer("node/0", 9);
        rig.collector.tick(rig.now + TailCollector::kPatience, rig.effects);
        const auto replies = rig.sent<CommandReply>();
        QCOMPARE(replies.size(), TailCollector::kClientsMax + 1);
        QCOMPARE(replies.back().tail.input.size(), 1U);
    }

    void tail_isOpenToViewers_butOnlyThroughControl()
    {
        QVERIFY(onlyAsks(Command{.body = TailCommand{}}));
        QVERIFY(maySay("control", "node/0", WireType::kCommand));
        QVERIFY(!maySay("peer:1", "node/0", WireType::kCommand));
        QVERIFY(!maySay("peer:1", "control", WireType::kLocateReply));
    }

    void tail_ofARealJob_showsItsRecords_alsoAfterItStops()
    {
        const QTemporaryDir folder;
        QFile input(folder.filePath(QStringLiteral("in.csv")));
        QVERIFY(input.open(QIODevice::WriteOnly));
        input.write("user,amount\nann,5\nbob,many\nann,7\n");
        input.close();
        const auto words = [&folder](const char* line) {
            return QString::fromLatin1(line).split(u' ').replaceInStrings(QStringLiteral("@"),
                                                                          folder.path());
        };
        e2e::RunningProgram engine(
            words("run --source csv:@/in.csv --follow --key user --value amount "
                  "--data @/data --sink jsonl:@/out.jsonl --listen ipc://@/ctl"));
        QJsonObject tail;
        const auto complete = [&] {
            tail =
                e2e::parseJson(e2e::runProgram(words("ctl --connect ipc://@/ctl tail --json")).out);
            return tail.value(u"input").toArray().size() == 3
                   && tail.value(u"output").toArray().size() == 2;
        };
        QVERIFY(QTest::qWaitFor(complete, 60'000));
        QCOMPARE(tail.value(u"input")[2][u"text"].toString(), QStringLiteral("ann,7"));
        QVERIFY(tail.value(u"input")[1][u"rejected"].toBool());
        QVERIFY(tail.value(u"output")[1][u"text"].toString().contains(u"sum=12"));
        engine.terminate();
        QVERIFY(engine.waitForEnd(60'000));
        PosixDisk disk;
        const auto stored = storedTail(disk, folder.filePath(QStringLiteral("data")).toStdString());
        QVERIFY(stored.ok());
        QCOMPARE(stored->tail.input.size(), 3U);
        QCOMPARE(stored->tail.input.back().text, "ann,7");
    }
};

QTEST_GUILESS_MAIN(FlowTest)
#include "tst_flow.moc"
