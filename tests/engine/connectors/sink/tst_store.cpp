// What the real program cannot be made to meet at will: any order of shards, any lost answer.
#include "engine/connectors/sink/real/sqlite_connection.h"
#include "engine/connectors/sink/store_session.h"
#include "engine/common/wire/output_codec.h"

#include <QTemporaryDir>
#include <QTest>

#include <algorithm>

using namespace foreshard;

namespace {

// Carries every statement out, but loses the answer to one.
class LosingConnection final : public SqlConnection {
public:
    LosingConnection(const std::string& path, int lost) : real_(sqliteConnection(path)), left_(lost)
    {
    }
    SqlDialect dialect() const override { return real_->dialect(); }
    Status connect() override { return real_->connect(); }
    Result<std::string> run(const SqlStatement& statement) override
    {
        Result<std::string> answer = real_->run(statement);
        if (--left_ == 0) return Error{Errc::kUnavailable, "lost"};
        return answer;
    }
    std::optional<SqlRefusal> refusal() const override
    {
        return left_ == 0 ? std::nullopt : real_->refusal();
    }

private:
    std::unique_ptr<SqlConnection> real_;
    int left_;
};

StreamDescription streamOf(RowEffect effect)
{
    const OperatorLayout rows{
        "", effect, 2, {{"a", CellType::kWhole, 1}, {"b", CellType::kWhole, 2}}};
    return {7, {{"row", "a", "b", "late_record"}, {"key"}, {rows}, true}, {}};
}

// The first frame of a shard whose number is the offset of its one row.
OutputBatch row(std::uint32_t offset, BytesView kind, std::uint64_t a, std::uint64_t b)
{
    OutputPacker packer;
    packer.add(offset, "k", {kind, a, b, {}});
    OutputBatch batch;
    batch.shard = ShardId{offset};
    batch.n = batch.rows = 1;
    batch.packed = packer.take();
    return batch;
}

Status deliver(StoreSession& session, const OutputBatch& batch)
{
    std::vector<OutputBatch> batches{batch};
    return session.write(batches);
}

class Database {
public:
    StoreSession session(RowEffect effect, int lost = 0, const SqlStoreOptions& options = {})
    {
        auto connection = std::make_unique<LosingConnection>(path_, lost);
        SqlTables tables =
            SqlTables::of(streamOf(effect).layout, "t", false, connection->dialect()).value();
        return {std::make_unique<SqlStore>(std::move(connection), "t", std::move(tables), options),
                streamOf(effect), ++writers_};
    }
    std::string ask(const std::string& sql) const
    {
        const auto reader = sqliteConnection(path_);
        FS_CHECK(reader->connect().ok());
        return reader->run({sql}).value();
    }
    std::string rows() const
    {
        return ask("SELECT group_concat(a||'-'||b) FROM (SELECT * FROM t ORDER BY a)");
    }

private:
    QTemporaryDir folder_;
    std::string path_ = folder_.path().toStdString() + "/db";
    std::uint64_t writers_ = 0;
};

void expectInAnyOrder(RowEffect effect, std::vector<OutputBatch> batches, const std::string& rows)
{
    do {
        Database database;
        StoreSession session = database.session(effect);
        for (const OutputBatch& batch : batches)
            QVERIFY(deliver(session, batch).ok());
        QCOMPARE(database.rows(), rows);
    } while (std::ranges::next_permutation(batches, {}, &OutputBatch::shard).found);
}

}  // namespace

class StoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rows_inAnyOrderOfShards_makeTheSameTable();
    void answer_lostAtAnyStatement_doublesNothing();
    void refusedRow_withAnyAnswerLost_isSetAsideOnce();
    void writer_withASuccessor_getsNoRowIn();
    void description_cutAnywhere_isNone();
};

void StoreTest::rows_inAnyOrderOfShards_makeTheSameTable()
{
    expectInAnyOrder(RowEffect::kReplacesKey, {row(1, "update", 9, 9), row(2, "update", 3, 4)},
                     "3-4");
    expectInAnyOrder(RowEffect::kReplacesWindow,
                     {row(1, "early", 0, 1), row(2, "final", 0, 2), row(3, "early", 0, 3)}, "0-2");
    expectInAnyOrder(RowEffect::kReplacesSessions,
                     {row(1, "early", 3, 5), row(2, "early", 7, 9), row(3, "final", 1, 5)},
                     "1-5,7-9");
    expectInAnyOrder(RowEffect::kRanks,
                     {row(1, "update", 1, 5), row(2, "update", 1, 6), row(3, "update", 1, 7)},
                     "1-7,2-6");
}

void StoreTest::answer_lostAtAnyStatement_doublesNothing()
{
    for (int lost = 1, doubts = 0; doubts == lost - 1; ++lost) {
        Database database;
        StoreSession session = database.session(RowEffect::kAppends, lost);
        for (const OutputBatch& batch : {row(1, "final", 1, 1), row(2, "final", 2, 2)}) {
            if (deliver(session, batch).ok()) continue;
            ++doubts;
            QVERIFY(deliver(session, batch).ok());
        }
        QCOMPARE(database.rows(), std::string("1-1,2-2"));
    }
}

void StoreTest::refusedRow_withAnyAnswerLost_isSetAsideOnce()
{
    for (int lost = 1, doubts = 0; doubts == lost - 1; ++lost) {
        Database database;
        database.ask("CREATE TABLE t (key, a CHECK (a <> 2), b, _offset, _shard, _n, _i)");
        StoreSession session = database.session(RowEffect::kAppends, lost, {.setsRowsAside = true});
        std::vector batches{row(1, "final", 1, 1), row(2, "final", 2, 2), row(3, "final", 3, 3)};
        if (!session.write(batches).ok()) {
            ++doubts;
            QVERIFY(session.write(batches).ok());
        }
        QCOMPARE(database.rows(), std::string("1-1,3-3"));
        QCOMPARE(database.ask("SELECT group_concat(shard) FROM foreshard_refused"), "2");
        QCOMPARE(session.refusedRows(), 1U);
    }
}

void StoreTest::writer_withASuccessor_getsNoRowIn()
{
    Database database;
    StoreSession zombie = database.session(RowEffect::kAppends);
    StoreSession successor = database.session(RowEffect::kAppends);
    QVERIFY(deliver(zombie, row(1, "final", 1, 1)).ok());
    QVERIFY(deliver(successor, row(1, "final", 1, 1)).ok());
    QVERIFY(!deliver(zombie, row(2, "final", 9, 9)).ok());
    QCOMPARE(deliver(zombie, row(2, "final", 9, 9)).error().code, Errc::kStale);
    QVERIFY(deliver(successor, row(2, "final", 2, 2)).ok());
    QCOMPARE(database.rows(), std::string("1-1,2-2"));
}

void StoreTest::description_cutAnywhere_isNone()
{
    const Bytes packed = packDescription(streamOf(RowEffect::kRanks));
    QCOMPARE(packDescription(unpackDescription(packed).value()), packed);
    for (std::size_t size = 0; size < packed.size(); ++size)
        QVERIFY(!unpackDescription(packed.substr(0, size)));
}

QTEST_GUILESS_MAIN(StoreTest)
#include "tst_store.moc"
