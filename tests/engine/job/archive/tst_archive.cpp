#include "engine/job/archive/archive.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/verify.h"
#include "engine/common/base/result.h"
#include "engine/storage/box/box_store.h"
#include "engine/common/env/forwarding_disk.h"
#include "engine/storage/journal/segment_format.h"
#include "tests/engine/job/archive/directory_feeder.h"

#include <QtTest>

#include <map>
#include <memory>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr ShardId kA{0};
constexpr ShardId kB{1};
constexpr Offset kAll = ~Offset{0};

// What rebuild hands out; the offsets are checked to follow each other.
struct Rebuilt {
    Status status;
    Bytes text;
};

Rebuilt rebuild(SimRig& rig, Offset from = 0, Offset to = kAll)
{
    Rebuilt rebuilt;
    const auto archive = Archive::open(rig.disk(), "data");
    if (!archive.ok()) return {archive.error(), {}};
    rebuilt.status = archive->rebuild(from, to, [&rebuilt](const RecordView& record) {
        rebuilt.text += record.raw;
        return Status{};
    });
    return rebuilt;
}

// Lets something happen just before the reader opens its nth file.
struct PausingDisk final : ForwardingDisk {
    explicit PausingDisk(Disk& disk) : ForwardingDisk(disk) {}
    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override
    {
        if (opensLeft-- == 0) meanwhile();
        return inner().open(path, mode);
    }
    int opensLeft = 0;
    std::function<void()> meanwhile;
};

// What the records below `to` come to, computed from what fill() writes alone.
std::string referenceAsOf(Offset to)
{
    std::map<Bytes, Totals> totals;
    for (Offset offset = 0; offset < to; ++offset)
        totals[keyOf(offset)].add(static_cast<double>(offset));
    std::string csv = "key,count,sum,min,max\n";
    for (const auto& [key, total] : totals) {
        csv += key + ',' + std::to_string(total.count);
        for (const double number : {total.sum, total.min, total.max})
            csv += ',' + plainDecimal(number);
        csv += '\n';
    }
    return csv;
}

std::string asOf(SimRig& rig, Offset offset)
{
    const auto rows = readResults(rig.disk(), "data", plainJob(), {offset, {}});
    return rows.ok() ? formatCsv(*rows)
                     : errcName(rows.error().code) + (": " + rows.error().message);
}

Bytes stream(Offset from, Offset to)
{
    Bytes text;
    for (Offset offset = from; offset < to; ++offset)
        text += rawOf(offset);
    return text;
}

VerifyReport verify(SimRig& rig)
{
    const auto report = verifyDataDirectory(rig.disk(), "data");
    FS_CHECK(report.ok());
    return *report;
}

bool names(const Error& error, const std::string& file)
{
    return error.message.find(file) != std::string::npos;
}

}  // namespace

class ArchiveTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rebuild_givesTheStreamBack()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 40);
        QVERIFY(rig.exists(segment(0, 4)));
        QCOMPARE(rebuild(rig).text, stream(0, 200));
        QCOMPARE(rebuild(rig, 17, 101).text, stream(17, 101));
        QVERIFY(rebuild(rig, 500).status.ok());
        QVERIFY(rebuild(rig, 500).text.empty());
        const auto archive = Archive::open(rig.disk(), "data");
        QCOMPARE(archive->begin(), Offset{0});
        QCOMPARE(archive->end(), Offset{200});
    }

    void rebuild_leavesAnUnfinishedBatchOut()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 3);
        const Bytes content = rig.file(segment(1, 1));
        rig.world.disk().putFile(segment(1, 1), content.substr(0, content.size() - 8));
        const Rebuilt rebuilt = rebuild(rig);
        QVERIFY(rebuilt.status.ok());
        QCOMPARE(rebuilt.text, stream(0, 10));
    }

    void lostSegment_isAGap_wherever()
    {
        for (const int batches : {7, 12, 40}) {
            for (const std::uint64_t lost : {std::uint64_t{1}, std::uint64_t{2}}) {
                SimRig rig;
                fill(rig, *openStore(rig), batches);
                if (!rig.exists(segment(0, lost + 1))) continue;
                QVERIFY(rig.disk().remove(segment(0, lost)).ok());
                const Rebuilt rebuilt = rebuild(rig);
                QVERIFY2(!rebuilt.status.ok(),
                         (std::to_string(batches) + "/" + std::to_string(lost)).c_str());
                QCOMPARE(rebuilt.status.error().code, Errc::kGap);
                QCOMPARE(rebuilt.text, stream(0, rebuilt.text.empty() ? 0 : countOf(rebuilt.text)));
            }
        }
    }

    void verify_ofALostSegment_saysGap()
    {
        SimRig rig;
        assign(rig);
        fill(rig, *openStore(rig), 40);
        QVERIFY(rig.disk().remove(segment(0, 2)).ok());
        const VerifyReport report = verify(rig);
        QVERIFY(report.gap);
        QVERIFY(!report.problems.empty());
    }

    void readerThatPauses_besideAnEngine_findsNoGap()
    {
        for (const int batches : {12, 60}) {
            for (int pauseAt = 0;; ++pauseAt) {
                SimRig rig;
                assign(rig);
                const auto write = [&](int count) {
                    const auto store = openStore(rig, 20'000);
                    fill(rig, *store, count);
                    for (const ShardId shard : {kA, kB})
                        store->truncate(shard, store->core().lastDurable(shard));
                };
                write(40);
                PausingDisk disk(rig.disk());
                disk.opensLeft = pauseAt;
                disk.meanwhile = [&] { write(batches); };
                const auto report = verifyDataDirectory(disk, "data");
                QVERIFY(report.ok());
                if (!report->problems.empty()) QFAIL(report->problems.front().text.c_str());
                if (disk.opensLeft >= 0) break;
            }
        }
    }

    void retainFrom_recentFrames_readsNoOldSegment()
    {
        SimRig rig;
        const auto store = openStore(rig);
        fill(rig, *store, 40);
        store->truncate(kA, 38);
        rig.world.disk().putFile(segment(0, 1), "unreadable");
        rig.world.disk().putFile(indexPath("data/box/0", 1), "unreadable");
        QVERIFY(store->retainFrom(kA, 30, false).ok());
        QVERIFY(!store->retainFrom(kA, 1, false).ok());
    }

    void flippedByte_isNamed_byRebuildAndVerify()
    {
        SimRig rig;
        assign(rig);
        fill(rig, *openStore(rig), 40);
        const auto archive = Archive::open(rig.disk(), "data");
        const IndexedSegment second = archive->catalog().filesOf(archive->catalog().segments()[1]);
        const FramePlace frame = second.read()->frames()[1].place;
        QCOMPARE(second.segmentFile(), segment(0, 2));
        rig.world.disk().flipByte(segment(0, 2), frame.position + frame.size / 2);
        const Rebuilt rebuilt = rebuild(rig);
        QCOMPARE(rebuilt.status.error().code, Errc::kCorrupt);
        QVERIFY(names(rebuilt.status.error(), segment(0, 2)));
        QVERIFY(names(rebuilt.status.error(), "offset " + std::to_string(frame.position)));
        QCOMPARE(rebuilt.text, stream(0, countOf(rebuilt.text)));
        const VerifyReport report = verify(rig);
        QVERIFY(!report.gap);
        QVERIFY(!report.problems.empty());
        QCOMPARE(report.problems.front().file, segment(0, 2));
        QCOMPARE(report.problems.front().position, frame.position);
        QCOMPARE(report.problems.size(), std::size_t{1});
    }

    void flippedByte_inTheNewestSegment_isNamedToo()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 3);
        rig.world.disk().flipByte(segment(0, 1), 60);
        const auto archive = Archive::open(rig.disk(), "data");
        QVERIFY(!archive.ok());
        QCOMPARE(archive.error().code, Errc::kCorrupt);
        QVERIFY(names(archive.error(), segment(0, 1)));
    }

    void verify_whereverTheEndOfABoxIsCut_isNoMilderThanRebuild()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 2);
        rig.run(2s);
        std::size_t refused = 0;
        for (int cut = 0; cut < 70; ++cut) {
            const auto file = rig.disk().open(segment(0, 1), OpenMode::kAppend);
            QVERIFY((*file)->truncate((*file)->size() - 8).ok());
            const bool whole = rebuild(rig).status.ok();
            refused += whole ? 0 : 1;
            QVERIFY(whole || !verify(rig).problems.empty());
        }
        QVERIFY(refused > 10);
    }
    void verify_ofASoundDirectory_findsNothing()
    {
        SimRig rig;
        assign(rig);
        fill(rig, *openStore(rig), 40);
        for (const FrameNo n : {FrameNo{5}, FrameNo{9}, FrameNo{30}})
            checkpoint(rig, n);
        const VerifyReport report = verify(rig);
        for (const VerifyProblem& problem : report.problems)
            qWarning("%s: %s", problem.file.c_str(), problem.text.c_str());
        QVERIFY(report.problems.empty());
        QCOMPARE(report.records, std::uint64_t{200});
        QCOMPARE(report.frames, std::uint64_t{80});
        QCOMPARE(report.checkpoints, std::uint64_t{3});
        QCOMPARE(report.shards, std::uint64_t{2});
    }

    void verify_afterRetention_findsNothing_andTheRestRebuilds()
    {
        SimRig rig;
        assign(rig);
        {
            const auto store = openStore(rig, 9000);
            fill(rig, *store, 60);
            store->truncate(kA, 60);
            store->truncate(kB, 60);
        }
        QVERIFY(!rig.exists(segment(0, 1)));
        const auto archive = Archive::open(rig.disk(), "data");
        QVERIFY(archive.ok());
        QVERIFY(archive->begin() > 0);
        QCOMPARE(rebuild(rig, archive->begin()).text, stream(archive->begin(), 300));
        QCOMPARE(rebuild(rig).status.error().code, Errc::kGap);
        for (const VerifyProblem& problem : verify(rig).problems)
            QFAIL(problem.text.c_str());
    }

    // A crash can leave a new segment without a frame; then nothing in the box says which batches
    // the removed segments had parts of.
    void box_thatRetentionHasEmptied_leavesTheRestToRebuild()
    {
        SimRig rig;
        assign(rig);
        Offset end = 0;
        {
            const auto store = openStore(rig);
            fill(rig, *store, 10);
        }
        std::uint64_t newest = 1;
        while (rig.exists(segment(1, newest + 1)))
            ++newest;
        rig.world.disk().putFile(segment(1, newest + 1),
                                 encodeSegmentHeader({"box/1", newest + 1, 7, 0, 0}));
        {
            const auto store = openStore(rig, 1);
            end = store->sourcePosition().nextOffset;
            for (FrameNo n = 11; n <= 50; ++n) {
                QVERIFY(feed(*store, end, {{0, 0, 3}}, [](const Status&) {}).ok());
                rig.run(100ms);
                store->truncate(kB, 10);
            }
        }
        QVERIFY(!rig.exists(segment(1, newest)));
        QVERIFY(rig.exists(segment(0, 1)));  // still needed
        const auto archive = Archive::open(rig.disk(), "data");
        QCOMPARE(archive->begin(), Offset{50});
        const Rebuilt rest = rebuild(rig, 50);
        QVERIFY(rest.status.ok());
        QCOMPARE(rest.text, stream(50, end));
        QCOMPARE(rebuild(rig).status.error().code, Errc::kGap);
        for (const VerifyProblem& problem : verify(rig).problems)
            QFAIL(problem.text.c_str());
    }

    void verify_ofADamagedCheckpoint_namesIt()
    {
        SimRig rig;
        assign(rig);
        fill(rig, *openStore(rig), 10);
        checkpoint(rig, 5);
        const auto known = SingleControlLog::read(rig.disk(), "data");
        const CheckpointInfo info = *known->checkpoints.newest(kA);
        rig.world.disk().flipByte("data/" + info.file, info.position + info.bytes / 2);
        const VerifyReport report = verify(rig);
        QVERIFY(!report.problems.empty());
        QCOMPARE(report.problems.front().file, "data/" + info.file);
    }

    void verify_ofAFrameWhoseEpochTheLogNeverGaveOut_saysThatItsEndIsLost()
    {
        SimRig rig;
        assign(rig);
        {
            const auto store = openStore(rig);
            Frame frame = makeFrame(kA, 1, 0, 3);
            frame.header.epoch = Epoch{2};
            frame.header.sourceAfter = positionAt(3);
            const Status status =
                store->append({{BoxId{0}, frame}}, [](const Status& done) { FS_CHECK(done.ok()); });
            QVERIFY(status.ok());
            rig.run();
        }
        const VerifyReport report = verify(rig);
        QCOMPARE(report.problems.size(), std::size_t{1});
        QCOMPARE(report.problems.front().file, segmentPath("data/control", 1));
        QVERIFY(report.problems.front().text.find("before epoch 2") != std::string::npos);
    }

    void verify_namesTheMemberWhoseLogIsDamaged()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 20);
        checkpoint(rig, 8);
        Bytes log = rig.file(segmentPath("data/control", 1));
        const std::string copy = segmentPath("data/member/1/control", 1);
        rig.world.disk().putFile(copy, log);
        QVERIFY(verify(rig).problems.empty());
        log[kSegmentHeaderBytes + 40] ^= 1;
        rig.world.disk().putFile(copy, log);
        const VerifyReport report = verify(rig);
        QCOMPARE(report.problems.size(), std::size_t{1});
        QVERIFY2(report.problems.front().text.find(copy) != std::string::npos,
                 report.problems.front().text.c_str());
    }

    void directory_ofAnEarlierVersion_isRefusedByEveryTool()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 10);
        rig.world.disk().putFile(segmentPath("data/assignment", 1), "of another format");
        const auto verified = verifyDataDirectory(rig.disk(), "data");
        const auto results = readResults(rig.disk(), "data", plainJob());
        const auto found = locate(rig.disk(), "data", LocateCommand{});
        for (const std::string& message :
             {verified.error().message, results.error().message, found.error().message,
              rebuild(rig).status.error().message})
            QVERIFY2(message.find("created by a pre-release version") != std::string::npos,
                     message.c_str());
    }

    void locate_byOffset_namesShardBoxFileAndCheckpoint()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 20);
        checkpoint(rig, 8);
        LocateCommand what;
        what.offset = 36;  // batch 8, second record of its shard-0 part
        const auto reply = locate(rig.disk(), "data", what);
        QVERIFY(reply.ok());
        QCOMPARE(reply->hits.size(), std::size_t{1});
        const LocateHit& hit = reply->hits.front();
        QVERIFY(hit.verified);
        QCOMPARE(hit.shard, kA);
        QCOMPARE(hit.box, BoxId{0});
        QCOMPARE(hit.n, FrameNo{8});
        QCOMPARE(hit.firstOffset, Offset{36});
        QCOMPARE(hit.checkpoint, CheckpointId{1});
        QVERIFY(rig.file(hit.file).find(rawOf(36), hit.position) != Bytes::npos);
        QCOMPARE(hit.line + '\n', rawOf(36));
        what.offset = 1000;
        const auto none = locate(rig.disk(), "data", what);
        QCOMPARE(none.error().code, Errc::kNotFound);
        QVERIFY(none.error().message.find("has 100 records") != std::string::npos);
    }

    void locate_byKey_findsEveryRecordOfIt()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 20);
        LocateCommand what;
        what.byKey = true;
        what.key = "key 4";  // offsets 4, 14, 24 ...: all of shard 1
        const auto reply = locate(rig.disk(), "data", what);
        QVERIFY(reply.ok());
        std::uint64_t records = 0;
        for (const LocateHit& hit : reply->hits) {
            QCOMPARE(hit.shard, kB);
            QCOMPARE(hit.checkpoint, CheckpointId{});
            records += hit.records;
        }
        QCOMPARE(records, std::uint64_t{10});
        QCOMPARE(locate(rig.disk(), "data", what, 3)->hits.size(), std::size_t{3});
        what.key = "no such key";
        const auto none = locate(rig.disk(), "data", what);
        QVERIFY(none->hits.empty());
        QVERIFY(none->message.find("no record with this key") != std::string::npos);
    }

    void results_areTheSame_withAndWithoutCheckpoints()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 30);
        assign(rig);
        const auto replayed = readResults(rig.disk(), "data", plainJob());
        QVERIFY(replayed.ok());
        QCOMPARE(replayed->size(), std::size_t{10});
        QCOMPARE(rowsOf(*replayed).front().key, Bytes("key 0"));
        QVERIFY(rowsOf(*replayed).front().value == (Totals{15, 1050, 0, 140}));
        checkpoint(rig, 12);
        checkpoint(rig, 25);
        const auto restored = readResults(rig.disk(), "data", plainJob());
        QVERIFY(restored.ok());
        QCOMPARE(formatCsv(*restored), formatCsv(*replayed));
    }

    void asOf_everyOffset_isTheReference_whateverCheckpointIsNearest()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 30);
        for (const FrameNo n : {FrameNo{7}, FrameNo{12}, FrameNo{25}})
            checkpoint(rig, n);
        for (Offset offset = 0; offset <= 150; ++offset)
            QCOMPARE(asOf(rig, offset), referenceAsOf(offset));
        QVERIFY(asOf(rig, 151).starts_with("gap"));
        QVERIFY2(asOf(rig, 151).find("ends at 150") != std::string::npos, asOf(rig, 151).c_str());
    }

    void asOf_withADamagedCheckpoint_comesFromTheOneBefore()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 30);
        checkpoint(rig, 12);
        checkpoint(rig, 25);
        const CheckpointInfo info =
            *SingleControlLog::read(rig.disk(), "data")->checkpoints.newest(kA);
        rig.world.disk().flipByte("data/" + info.file, info.position + info.bytes / 2);
        for (const Offset offset : {Offset{130}, Offset{150}})
            QCOMPARE(asOf(rig, offset), referenceAsOf(offset));
    }

    void asOf_behindRetention_namesTheFirstThatCanBeHad()
    {
        SimRig rig;
        assign(rig);
        {
            const auto store = openStore(rig, 9000);
            fill(rig, *store, 60);
            for (const FrameNo n : {FrameNo{50}, FrameNo{56}, FrameNo{58}})
                checkpoint(rig, n);
            // Shard 1 has no checkpoint, so its frames stay; box 0 loses its oldest segments.
            store->truncate(kA, 56);
        }
        QVERIFY(!rig.exists(segment(0, 1)));
        const std::string refusal = asOf(rig, 100);
        QVERIFY2(refusal.starts_with("gap: shard 0 lacks frame "), refusal.c_str());
        const std::string words = "the first available offset is ";
        const std::size_t at = refusal.find(words);
        QVERIFY2(at != std::string::npos, refusal.c_str());
        const Offset first = std::stoull(refusal.substr(at + words.size()));
        QVERIFY(first > 100 && first <= 248);
        for (Offset offset = first; offset <= 300; ++offset)
            QCOMPARE(asOf(rig, offset), referenceAsOf(offset));
        QVERIFY(asOf(rig, first - 1).starts_with("gap"));
    }

    void asOf_ofAShardWhoseFramesAreAllGone_isNeverAnEmptyState()
    {
        SimRig rig;
        {
            const auto store = openStore(rig, 4000);
            Offset next = 0;
            for (int i = 0; i < 60; ++i) {
                std::vector<Part> parts = {{1, kB.value, 5}};
                if (i < 10) parts = {{0, kA.value, 3}, {1, kB.value, 2}};
                QVERIFY(feed(*store, next, parts, [](const Status&) {}).ok());
                rig.run(100ms);
            }
            checkpoint(rig, 10);
            store->truncate(kA, 10);
            store->truncate(kB, 60);
        }
        const std::string refusal = asOf(rig, 20);
        QVERIFY2(refusal.starts_with("gap"), refusal.c_str());
    }

    void results_withoutAFrameTheyNeed_areAGap()
    {
        SimRig rig;
        fill(rig, *openStore(rig), 40);
        checkpoint(rig, 2);
        QVERIFY(rig.disk().remove(segment(0, 2)).ok());
        QCOMPARE(readResults(rig.disk(), "data", plainJob()).error().code, Errc::kGap);
    }

    void formats_writePlainNumbersAndQuoteKeys()
    {
        QCOMPARE(plainDecimal(5), std::string("5"));
        QCOMPARE(plainDecimal(0.1), std::string("0.1"));
        QCOMPARE(plainDecimal(-12.75), std::string("-12.75"));
        QCOMPARE(plainDecimal(1e21), std::string("1000000000000000000000"));
        QCOMPARE(formatCsv(tableOf({{"a,\"b\"", 1}, {"a,\"b\"", 2}})),
                 std::string("key,count,sum,min,max\n\"a,\"\"b\"\"\",2,3,1,2\n"));
        QCOMPARE(formatJsonl(tableOf({{"q\"\n", 2}})),
                 std::string("{\"key\":\"q\\\"\\u000a\",\"count\":1,\"sum\":2,\"min\":2,"
                             "\"max\":2}\n"));
    }

    void directory_withoutAStream_isNotFound()
    {
        SimRig rig;
        QCOMPARE(Archive::open(rig.disk(), "data").error().code, Errc::kNotFound);
        QCOMPARE(verifyDataDirectory(rig.disk(), "data").error().code, Errc::kNotFound);
    }

private:
    static Offset countOf(const Bytes& text)
    {
        return static_cast<Offset>(std::count(text.begin(), text.end(), '\n'));
    }
};

QTEST_GUILESS_MAIN(ArchiveTest)
#include "tst_archive.moc"
