// Where the batches of a PostgreSQL source end, and what their cursors store.
#include "engine/common/base/hex.h"
#include "engine/connectors/postgres/change_decoder.h"
#include "engine/connectors/postgres/change_queue.h"
#include "engine/connectors/postgres/history_proof.h"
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

    cdc::TableColumn column{.name = "v", .isUsed = true, .storedName = "v"};
    std::vector<cdc::DatabaseTable> tables = {{.oid = 1, .columns = {column}},
                                              {.oid = 2, .columns = {column}}};
    cdc::StreamPosition position;
    cdc::StreamPosition taken;
    cdc::ChangeQueue queue;
    cdc::ChangeDecoder decoder{position, tables,
                               [this](cdc::EventChunk chunk) {
                                   queue.push(std::move(chunk));
                                   return Status{};
                               },
                               [](cdc::Lsn) { return Status{}; }};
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

    void oversizedChange_leadsToACopyThatRefusesTheRow()
    {
        DecodedStream stream;
        const Status streamed = stream.commit(20, {1}, 16U << 20U);
        QVERIFY(!streamed.ok() && streamed.error().code == Errc::kStale);
        QVERIFY(stream.position.copies[0].lsn == 0);
        DecodedStream next(stream.position);
        QVERIFY(next.decoder.beginCopy(0, {50}).ok());
        const Status copied =
            next.decoder.copyRow(0, {{cdc::TupleValue::Kind::kText, Bytes(16U << 20U, 'x')}});
        QVERIFY(!copied.ok() && copied.error().code == Errc::kInvalid);
    }

    void history_mustRepeatTheLastTransactionAndNoOther()
    {
        const cdc::StreamPosition position{.lsn = 50, .last = {20, 1000, 7}};
        QVERIFY(cdc::HistoryProof(position, 50).isComplete());
        QVERIFY(!cdc::HistoryProof(position, 10).accepts(cdc::Begin{20, 1001, 7}));
        QVERIFY(!cdc::HistoryProof(position, 10).accepts(cdc::Keepalive{60}));
        cdc::HistoryProof same(position, 10);
        QVERIFY(same.accepts(position.last) && same.accepts(cdc::Change{})
                && same.accepts(cdc::Commit{21}) && !same.isComplete());
        cdc::HistoryProof other = same;
        QVERIFY(same.accepts(cdc::Keepalive{50}) && same.isComplete());
        QVERIFY(other.accepts(cdc::Begin{30, 1002, 8}) && !other.accepts(cdc::Change{}));
    }

    void cursorOfVersion2_staysReadable()
    {
        const Bytes cursor = fromHex(
            "465354584e2d43ff02"
            "090000000000000000000000000000000300000000000000"
            "0100"
            "0400000000000000050000000000000006000000"
            "07000000000000000800000009000000"
            "0a0000000b0000000c0000000d0000000e000000"
            "0f000000100000001100000012000000"
            "130000001400150001"
            "73");
        const cdc::TableCopy copy{3, 10, 11, 12, 13, 14, {15, 16}, {17, 18}, {{19, 20, 21, 1}}};
        const cdc::StreamPosition expected{"s", 9, 0, {copy}, {4, 5, 6}, 7, 8, 9};
        cdc::StreamPosition read;
        QVERIFY(read.addTable(cursor).ok());
        QVERIFY(read.cursorOf(0) == cursor && expected.cursorOf(0) == cursor);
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
        const cdc::StreamPosition expected{"s", 9, 2, {{3}}};
        cdc::StreamPosition read;
        QVERIFY(read.addTable(cursor).ok());
        QVERIFY(read.cursorOf(0) == expected.cursorOf(0));
        QVERIFY(!read.addTable(cursor.substr(0, 20)).ok());
        cursor[8] = 3;
        QVERIFY(!read.addTable(cursor).ok());
    }
};

QTEST_GUILESS_MAIN(ChangeDecoderTest)
#include "tst_change_decoder.moc"
