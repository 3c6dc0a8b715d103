// Records to frames: which shard, which frame, which number, and what of it is counted.
#include "engine/common/base/split_mix.h"
#include "engine/dataflow/edge/batch_core.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/record_codec.h"

#include <QtTest>

#include <deque>
#include <set>
#include <string>

using namespace foreshard;

namespace {

constexpr std::uint64_t kFrameBytes = 500;

// Two shards with half of the slots each, shard i in box 10 + i at epoch 20 + i.
RouteTable twoShards()
{
    RouteTable routes;
    routes.version = 1;
    for (std::uint32_t i = 0; i < 2; ++i)
        routes.shards.push_back({ShardId{i},
                                 {{i * kSlotCount / 2, (i + 1) * kSlotCount / 2}},
                                 NodeId{i},
                                 BoxId{10 + i},
                                 Epoch{20 + i},
                                 0,
                                 {},
                                 {},
                                 {}});
    return routes;
}

// Records 0..count-1 with keys "k0", "k1"...
class Records {
public:
    explicit Records(std::size_t count)
    {
        for (std::size_t i = 0; i < count; ++i) {
            RecordView record;
            record.offset = i;
            record.key = texts_.emplace_back("k" + std::to_string(i));
            record.raw = "some raw bytes\n";
            all.push_back(record);
        }
    }

    std::vector<RecordView> all;

private:
    std::deque<std::string> texts_;
};

BatchCore assigned()
{
    BatchCore core(kFrameBytes);
    const Status status = core.assign(twoShards());
    FS_CHECK(status.ok());
    return core;
}

RecordColumns columnsOf(const std::vector<RecordView>& records)
{
    RecordColumns columns;
    for (const RecordView& record : records)
        columns.append(record);
    return columns;
}

BatchCore::Cut cutAll(BatchCore& core, const std::vector<RecordView>& records)
{
    RecordColumns columns = columnsOf(records);
    return core.take(cutBlock(columns, core.routing(false)), kNoTime);
}

std::vector<RecordView> unpack(const BoxFrame& frame)
{
    std::vector<RecordView> records;
    RecordUnpacker unpacker(frame.unsealed.records());
    RecordView record;
    while (unpacker.next(record))
        records.push_back(record);
    FS_CHECK(unpacker.status().ok());
    return records;
}

}  // namespace

class BatchCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyRecord_isOnceInAFrameOfItsShard()
    {
        BatchCore core = assigned();
        const Records records(200);
        const BatchCore::Cut cut = cutAll(core, records.all);
        std::set<Offset> seen;
        for (const BoxFrame& frame : cut.frames) {
            const FrameHeader& header = frame.frame.header;
            const std::vector<RecordView> inside = unpack(frame);
            QCOMPARE(inside.size(), std::size_t{header.records});
            QCOMPARE(inside.front().offset, header.firstOffset);
            QCOMPARE(inside.back().offset, header.lastOffset);
            for (const RecordView& record : inside) {
                QVERIFY(seen.insert(record.offset).second);
                QCOMPARE(slotOf(record.key) / (kSlotCount / 2), header.shard.value);
            }
        }
        QCOMPARE(seen.size(), std::size_t{200});
        QCOMPARE(cut.dataRecords, std::uint64_t{200});
    }
    void frame_hasTheBoxAndEpochOfItsShardsOwner()
    {
        BatchCore core = assigned();
        const BatchCore::Cut cut = cutAll(core, Records(50).all);
        for (const BoxFrame& frame : cut.frames) {
            const ShardId shard = frame.frame.header.shard;
            QCOMPARE(frame.box, BoxId{10 + shard.value});
            QCOMPARE(frame.frame.header.epoch, Epoch{20 + shard.value});
        }
    }
    void frame_isCut_byTheRecordThatFillsIt_andAtTheEndOfTheBatch()
    {
        BatchCore core = assigned();
        const BatchCore::Cut cut = cutAll(core, Records(200).all);
        std::map<ShardId, std::vector<std::size_t>> sizes;
        for (const BoxFrame& frame : cut.frames)
            sizes[frame.frame.header.shard].push_back(frame.unsealed.records().size());
        QCOMPARE(sizes.size(), std::size_t{2});
        for (const auto& [shard, of] : sizes) {
            QVERIFY(of.size() > 2);
            for (std::size_t i = 0; i + 1 < of.size(); ++i)
                QVERIFY2(of[i] >= kFrameBytes - 100 && of[i] < kFrameBytes + 50,
                         std::to_string(of[i]).c_str());
        }
        QVERIFY(cutAll(core, {}).frames.empty());  // nothing is left over
    }
    void fewLongKeysOutsideTheirRows_stillEndTheirFrame()
    {
        BatchCore core = assigned();
        Records records(3000);
        const Bytes longKey(300, 'k');
        for (std::size_t i = 101; i < 111; ++i)
            records.all[i].key = longKey;
        const BatchCore::Cut cut = cutAll(core, records.all);
        QCOMPARE(cut.dataRecords, std::uint64_t{3000});
        for (const BoxFrame& frame : cut.frames)
            QVERIFY(frame.unsealed.records().size()
                    < kFrameBytes + unpack(frame).back().key.size() + 50);
    }
    void longFrameThatDoesNotShrink_endsTheCompressionOfItsBlock()
    {
        SplitMix64 random(1);
        const Bytes repeats(5000, 'x');
        for (const std::size_t length : {std::size_t{600}, std::size_t{5000}}) {
            Bytes noise;
            while (noise.size() < length)
                noise += static_cast<char>(random.next());
            Records records(2);
            records.all[0].raw = noise;
            records.all[1].raw = repeats;
            records.all[1].key = records.all[0].key;
            RecordColumns columns = columnsOf(records.all);
            Routing routing = assigned().routing(false);
            routing.compress = true;
            CutBlock block = cutBlock(columns, routing);
            QCOMPARE(block.frames.size(), std::size_t{2});
            QVERIFY(block.frames[0].unsealed.sealCompressed({}).empty());
            QCOMPARE(block.frames[1].unsealed.sealCompressed({}).empty(), length == 5000);
        }
    }
    void keyWithMostOfAShardsRecords_isNamed()
    {
        BatchCore core = assigned();
        Records records(200);
        for (std::size_t i = 0; i < 200; i += 2)
            records.all[i].key = "hot";
        const ShardId shard{slotOf("hot") / (kSlotCount / 2)};
        const auto report = [&] {
            cutAll(core, records.all);
            return core.closeTick(100ms).at(shard.value);
        };
        report();  // by now it knows the slot
        const EdgeShardReport second = report();
        QCOMPARE(second.hottestKey, Bytes("hot"));
        QVERIFY(second.hottestSlotPpm > 500'000);
    }
    void offsetsAndKeyHashes_goWithTheFrame()
    {
        BatchCore core = assigned();
        Records records(50);
        records.all[7].kind = RecordKind::kRejected;
        const BatchCore::Cut cut = cutAll(core, records.all);
        for (const BoxFrame& frame : cut.frames) {
            const std::vector<RecordView> inside = unpack(frame);
            IndexedRecords wanted;
            for (const RecordView& record : inside) {
                wanted.distances.push_back(
                    static_cast<std::uint32_t>(record.offset - frame.frame.header.firstOffset));
                const bool keyed = record.kind == RecordKind::kData || !record.key.empty();
                if (keyed) wanted.keyHashes.push_back(keyHash(record.key));
            }
            QVERIFY(frame.indexed.distances == wanted.distances);
            QVERIFY(frame.indexed.keyHashes == wanted.keyHashes);
        }
    }
    void block_mustBeCutAgain_onlyWhenSlotsChangeTheirShard()
    {
        BatchCore core = assigned();
        const Records records(50);
        RecordColumns columns = columnsOf(records.all);
        CutBlock block = cutBlock(columns, core.routing(false));
        const CutBlock other = cutBlock(columns, core.routing(false));
        RouteTable routes = twoShards();
        routes.shards[0].epoch = Epoch{99};
        QVERIFY(core.assign(routes).ok() && core.isCurrent(block));
        QCOMPARE(core.take(std::move(block), kNoTime).frames.front().frame.header.epoch, Epoch{99});

        std::swap(routes.shards[0].slots, routes.shards[1].slots);

        QVERIFY(core.assign(routes).ok() && !core.isCurrent(other));
    }

    void streamTime_isTheRunningMaximum_raisedByEarlierBlocks()
    {
        BatchCore core = assigned();
        Records records(4);
        const std::int64_t times[] = {10, 40, 20, 50};
        for (RecordView& record : records.all) {
            record.key = "same";
            record.eventTimeMs = record.streamTimeMs = times[record.offset];
        }
        RecordColumns columns = columnsOf(records.all);
        CutBlock block = cutBlock(columns, core.routing(true));
        QCOMPARE(block.times.streamMs, std::int64_t{50});

        BatchCore::Cut cut = core.take(std::move(block), 30);

        std::vector<std::int64_t> streamTimes;
        for (const RecordView& record : unpack(cut.frames.at(0)))
            streamTimes.push_back(record.streamTimeMs);
        QCOMPARE(streamTimes, (std::vector<std::int64_t>{30, 40, 40, 50}));
    }

    void rejectedRecords_areKept_butNotCounted()
    {
        BatchCore core = assigned();
        Records records(3);
        records.all[1].kind = RecordKind::kRejected;
        records.all[2].kind = RecordKind::kHeader;
        const BatchCore::Cut cut = cutAll(core, records.all);
        QCOMPARE(cut.dataRecords, std::uint64_t{1});
        std::uint32_t kept = 0;
        for (const BoxFrame& frame : cut.frames)
            kept += frame.frame.header.records;
        QCOMPARE(kept, 3U);
        std::uint64_t counted = 0;
        for (const EdgeShardReport& report : core.closeTick(100ms))
            counted += report.recordsIn;
        QCOMPARE(counted, std::uint64_t{1});
    }
    void report_namesEveryKnownShard_alsoBeforeATableCame()
    {
        BatchCore core(kFrameBytes);
        core.know(ShardId{1});
        core.know(ShardId{1});
        QCOMPARE(core.closeTick(100ms).size(), std::size_t{1});
        QCOMPARE(core.closeTick(100ms).front().tick.shard, ShardId{1});
        QVERIFY(core.assign(twoShards()).ok());
        QCOMPARE(core.closeTick(100ms).size(), std::size_t{2});
    }
    void mostFrequentKey_isSoughtInEachTickAnew()
    {
        BatchCore core = assigned();
        Records records(4);
        for (RecordView& record : records.all)
            record.key = "same";
        cutAll(core, records.all);
        const std::size_t shard = slotOf("same") / (kSlotCount / 2);
        QCOMPARE(core.closeTick(100ms)[shard].tick.topKeyShare, kOneNode);
        cutAll(core, Records(100).all);
        QVERIFY(core.closeTick(100ms)[shard].tick.topKeyShare < kOneNode / 10);
    }
    void load_isWhatTheRecordsCost_onceThatIsKnown()
    {
        BatchCore core = assigned();
        Records records(4);
        for (RecordView& record : records.all)
            record.key = "same";
        const std::size_t shard = slotOf("same") / (kSlotCount / 2);
        cutAll(core, records.all);
        QCOMPARE(core.closeTick(100ms)[shard].tick.actual, 0);
        const RecordView& one = records.all.front();
        core.price({{recordClassOf(one.type, one.raw.size()), 1e7, 100}});
        cutAll(core, records.all);
        QCOMPARE(core.closeTick(100ms)[shard].tick.actual, kOneNode / 10 * 4);
    }
    void tableWithAGap_isRefused_andTheFormerStays()
    {
        BatchCore core = assigned();
        RouteTable gap = twoShards();
        gap.shards.pop_back();
        QCOMPARE(core.assign(gap).error().code, Errc::kInvalid);
        QCOMPARE(cutAll(core, Records(50).all).dataRecords, std::uint64_t{50});
    }
    void stamp_numbersEachShardOnBehindTheBoxes()
    {
        BoxCore boxes;
        FrameEntry known;
        known.shard = ShardId{1};
        known.n = 1;
        boxes.add(known);
        std::vector<BoxFrame> frames(4);
        for (std::size_t i = 0; i < frames.size(); ++i) {
            frames[i].frame.header.shard = ShardId{static_cast<std::uint32_t>(i % 2)};
            frames[i].frame.header.firstOffset = 1000 + i;
        }
        const BatchStamp stamp{{100, 4, 4, 9}, 1234, {Instant{} + 5s, 20ms}, 1000};
        stampFrames(frames, boxes, stamp);
        const std::vector<FrameNo> expected{1, 2, 2, 3};
        for (std::size_t i = 0; i < frames.size(); ++i) {
            const FrameHeader& header = frames[i].frame.header;
            QCOMPARE(header.n, expected[i]);
            QCOMPARE(header.sourceAfter, stamp.sourceAfter);
            QCOMPARE(header.wallMs, stamp.wallMs);
            QCOMPARE(header.dueAt.nanos, 5'000'000'000 + 20'000'000 * static_cast<std::int64_t>(i));
        }
    }

    void stamp_givesTheCursorToTheLastFrameOfTheHighestShard()
    {
        std::vector<BoxFrame> frames(4);
        frames[1].frame.header.shard = frames[2].frame.header.shard = ShardId{5};
        stampFrames(frames, BoxCore{}, {{.cursor = "there"}, 0, {}, 0});
        for (std::size_t i = 0; i < frames.size(); ++i)
            QCOMPARE(frames[i].frame.header.sourceAfter.cursor, Bytes(i == 2 ? "there" : ""));
    }
};

QTEST_GUILESS_MAIN(BatchCoreTest)
#include "tst_batch_core.moc"
