// Where the batches of a PostgreSQL source end, and what their cursors store.
#include "engine/common/base/hex.h"
#include "engine/connectors/postgres/change_decoder.h"
#include "engine/connectors/postgres/change_queue.h"
#include "engine/connectors/source/source_cursors.h"

#include <QtTest>

#include <algorithm>

using namespace foreshard;

namespace {

constexpr std::size_t kRowOfAChunk = 300'000;

// Two tables with the OIDs 1 and 2.
struct DecodedStream {
    explicit DecodedStream(cdc::StreamPosition start = {"s", 10, 0, {{10}, {10}}})
        : position(std::move(start))
    {
        for (const std::uint32_t oid : {1U, 2U})
            FS_CHECK(decoder.take(cdc::Relation{oid, {{"v"}}}).ok());
    }

    Status commit(cdc::Lsn lsn, const std::vector<std::uint32_t>& oids, std::size_t rowBytes = 1)
    {
        const Bytes text(rowBytes, 'x');
        FS_TRY_STATUS(decoder.take(cdc::Begin{lsn}));
        for (const std::uint32_t oid : oids)
            FS_TRY_STATUS(
                decoder.take(cdc::Change{'c', oid, {}, {{cdc::TupleValue::Kind::kText, text}}}));
        return decoder.take(cdc::Commit{lsn + 1});
    }

    // The next batch's records, and whether its cursor is within a transaction.
    std::string next(std::size_t bytesMax)
    {
        std::ptrdiff_t records = 0;
        for (const cdc::EventChunk& chunk : queue.take(bytesMax).chunks) {
            records += std::ranges::count(chunk.byTable[0] + chunk.byTable[1], '\n');
            taken = chunk.after;
        }
        return std::to_string(records) + (isInTransaction(taken.cursorOf(0)) ? " open" : " whole");
    }

    std::vector<cdc::DatabaseTable> tables = {{.oid = 1}, {.oid = 2}};
    cdc::StreamPosition position;
    cdc::StreamPosition taken;
    cdc::ChangeQueue queue;
    cdc::ChangeDecoder decoder{position, tables, [this](cdc::EventChunk chunk) {
                                   queue.push(std::move(chunk));
                                   return Status{};
                               }};
};

}  // namespace

class ChangeDecoderTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void batch_endsAtItsLastCommit()
    {
        DecodedStream stream;
        QVERIFY(stream.commit(20, {1, 2}).ok() && stream.commit(30, {1}).ok());
        QVERIFY(stream.commit(40, {1, 2, 1}, kRowOfAChunk).ok());
        for (const char* expected : {"3 whole", "2 open", "1 whole"})
            QCOMPARE(stream.next(2 * kRowOfAChunk), expected);
    }

    void repeatedChanges_areDroppedEvenWithinATransaction()
    {
        DecodedStream stream({"s", 40, 2, {{10}, {10}}});
        QVERIFY(stream.commit(30, {1}).ok() && stream.commit(40, {1, 9, 2, 1}).ok());
        QCOMPARE(stream.next(SIZE_MAX), "2 whole");
    }

    void transactionThatEndsWithOtherTables_isClosedByAHeartbeat()
    {
        DecodedStream stream;
        QVERIFY(stream.commit(20, {1, 9}, kRowOfAChunk).ok());
        QCOMPARE(stream.next(1), "1 open");
        QCOMPARE(stream.next(1), "1 whole");
    }

    void snapshotOfOneTable_staysOpenUntilTheOthersReachIt()
    {
        DecodedStream stream({"s", 10, 0, {{10}, {}}});
        QVERIFY(stream.decoder.beginCopy(1, {50}).ok() && stream.decoder.endCopies().ok());
        QVERIFY(stream.commit(20, {1, 2, 2}).ok());
        QCOMPARE(stream.next(SIZE_MAX), "2 open");
        QVERIFY(stream.decoder.take(cdc::Keepalive{50}).ok());
        QCOMPARE(stream.next(SIZE_MAX), "1 whole");
    }

    void oversizedChange_isRefused()
    {
        const Status status = DecodedStream().commit(20, {1}, 16U << 20U);
        QVERIFY(!status.ok() && status.error().code == Errc::kInvalid);
    }

    void cursorOfVersion1_staysReadable()
    {
        Bytes cursor = fromHex(
            "465354584e2d4fff01"
            "0900000000000000"
            "0200000000000000"
            "0300000000000000"
            "04000000050000000600000007000000"
            "73");
        const cdc::StreamPosition expected{"s", 9, 2, {{3, 4, 5, 6, 7}}};
        cdc::StreamPosition read;
        QVERIFY(read.addTable(cursor).ok());
        QVERIFY(read.cursorOf(0) == cursor && expected.cursorOf(0) == cursor);
        QVERIFY(!read.addTable(cursor.substr(0, 20)).ok());
        cursor[8] = 2;
        QVERIFY(!read.addTable(cursor).ok());
    }
};

QTEST_GUILESS_MAIN(ChangeDecoderTest)
#include "tst_change_decoder.moc"
