// Writers of one table on a stream that loses replies, and stores messages late or not at all.
#include "engine/common/base/mutant.h"
#include "engine/server/tables/pushed_table.h"

#include <QTest>

#include <deque>
#include <random>
#include <set>

using namespace foreshard;

namespace {

struct Sent {
    Bytes message;
    std::uint64_t key = 0;
    std::uint64_t id = 0;
    std::optional<std::uint64_t> atEnd = {};  // otherwise after the previous id
};

struct Broker {
    bool happens(unsigned percent) { return isFaulty && random() % 100 < percent; }

    bool store(const Sent& sent)
    {
        const bool fits = sent.atEnd ? *sent.atEnd == stored.size()
                                     : !stored.empty() && stored.back().id + 1 == sent.id;
        if (fits) stored.push_back(sent);
        return fits;
    }

    // Before each request.
    Status step()
    {
        for (; !late.empty() && happens(60); late.pop_front())
            store(late.front());
        if (rival && happens(10)) std::exchange(rival, {})();
        return happens(10) ? Error{Errc::kUnavailable, "no reply"} : Status{};
    }

    std::mt19937 random;
    bool isFaulty = true;
    std::vector<Sent> stored = {};
    std::deque<Sent> late = {};
    std::uint64_t ids = 0;
    std::function<void()> rival = {};  // runs once, between two requests of another writer
};

class FaultyStream final : public TableStream {
public:
    explicit FaultyStream(Broker& broker) : broker_(broker) {}

    Status create() override { return broker_.step(); }

    Result<std::uint64_t> end() override
    {
        FS_TRY_STATUS(broker_.step());
        return broker_.stored.size();
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from) override
    {
        FS_TRY_STATUS(broker_.step());
        std::vector<LogMessage> messages;
        for (; from < broker_.stored.size() && !broker_.happens(20); ++from)
            messages.push_back({from, broker_.stored[from].message});
        return messages;
    }

    Result<Bytes> messageAt(std::uint64_t position) override
    {
        FS_TRY_STATUS(broker_.step());
        return broker_.stored.at(position).message;
    }

    Result<LogMessage> newestOf(std::uint64_t key) override
    {
        FS_TRY_STATUS(broker_.step());
        LogMessage newest;
        for (std::size_t i = 0; i < broker_.stored.size(); ++i)
            if (broker_.stored[i].key == key) newest = {i, broker_.stored[i].message};
        return newest;
    }

    Result<std::size_t> append(std::uint64_t end, std::span<const Bytes> messages,
                               std::uint64_t key) override
    {
        FS_TRY_STATUS(broker_.step());
        std::size_t stored = 0;
        bool isCut = false;
        ++broker_.ids;
        for (const Bytes& message : messages) {
            Sent sent{message, key, ++broker_.ids};
            if (&message == messages.data()) sent.atEnd = end;
            isCut = isCut || broker_.happens(10);
            if (isCut && !broker_.happens(20)) broker_.late.push_back(sent);
            if (!isCut && broker_.store(sent)) ++stored;
        }
        if (isCut || broker_.happens(10)) return Error{Errc::kUnavailable, "no reply"};
        return stored;
    }

private:
    Broker& broker_;
};

sql::Output numbers(bool hasKey)
{
    return {
        "t", {{"n", {sql::TypeKind::kBigint}}}, hasKey ? sql::ColumnList{0} : sql::ColumnList{}};
}

std::unique_ptr<PushedTable> tableOn(Broker& broker, bool hasKey)
{
    return std::make_unique<PushedTable>(numbers(hasKey), std::make_unique<FaultyStream>(broker),
                                         PushedTable::Options{1U << 20U, 0s, 0s, 0s});
}

Status mayAlwaysWait() { return {}; }

// A machine dies during a write, and the client repeats it with its key on another one.
void writeThroughCrashes(Broker& broker, bool hasKey, const TableWrite& write)
{
    const auto crashes = [&]() -> Status {
        return write.key != 0 && broker.happens(20) ? Error{Errc::kTimeout, "crashed"} : Status{};
    };
    Result<std::uint64_t> written = 0;
    do {
        written = tableOn(broker, hasKey)->write(write, crashes);
    } while (!written.ok() && written.error().code == Errc::kTimeout);
    QVERIFY2(written.ok(), written.ok() ? "" : written.error().message.c_str());
}

TableWrite writeOf(std::uint64_t id, std::uint64_t rows)
{
    TableWrite write{{}, id};
    while (write.edits.size() < rows) {
        const std::string number = std::to_string(100 * id + write.edits.size());
        write.edits.push_back({{}, RowCodec(numbers(false)).cellOfText(0, number, {}).value()});
    }
    return write;
}

std::multiset<Bytes> rowsIn(PushedTable& table)
{
    const sql::RowPages pages = table.read({}, mayAlwaysWait).value();
    std::multiset<Bytes> rows;
    for (const sql::CountedRow& row : sql::rowsOfPages(pages))
        for (std::int64_t copy = 0; copy < row.copies; ++copy)
            rows.emplace(row.packed);
    return rows;
}

struct CrashedWrites {
    unsigned failedSeed = 0;    // the first with a partial or missing write
    std::size_t abandoned = 0;  // seeds that have left an unfinished write in the stream
};

CrashedWrites crashWriters()
{
    CrashedWrites found;
    for (unsigned seed = 1; seed <= 200; ++seed) {
        Broker broker{std::mt19937(seed)};
        const auto reader = tableOn(broker, seed % 2 == 0);
        const auto crashes = [&]() -> Status {
            return broker.happens(40) ? Error{Errc::kTimeout, "crashed"} : Status{};
        };
        for (std::uint64_t id = 1; id <= 10; ++id) {
            const auto written = tableOn(broker, seed % 2 == 0)->write(writeOf(id, 7), crashes);
            const std::multiset<Bytes> rows = rowsIn(*reader);
            if (rows.size() % 7 != 0
                || (written.ok() && rows.count(writeOf(id, 1).edits[0].after) != 1))
                return {seed};
        }
        found.abandoned += broker.stored.size() - rowsIn(*reader).size() > 0 ? 1U : 0U;
    }
    return found;
}

}  // namespace

class PushedTableTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyAcknowledgedRow_isStoredOnce()
    {
        for (unsigned seed = 1; seed <= 300; ++seed) {
            Broker broker{std::mt19937(seed)};
            const bool hasKey = seed % 2 == 0;
            std::multiset<Bytes> expected;
            const auto writeRows = [&](std::uint64_t id) {
                TableWrite write = writeOf(id, 1 + broker.random() % 6);
                write.key = broker.happens(50) ? id : 0;
                for (const RowEdit& edit : write.edits)
                    expected.insert(edit.after);
                writeThroughCrashes(broker, hasKey, write);
            };
            for (std::uint64_t id = 1; id <= 10; ++id) {
                broker.rival = [&, id] { writeRows(id + 10); };
                writeRows(id);
            }
            broker.rival = {};
            for (const Sent& sent : broker.late)
                broker.store(sent);
            const auto reader = tableOn(broker, hasKey);
            QVERIFY2(rowsIn(*reader) == expected, ("seed " + std::to_string(seed)).c_str());
            QCOMPARE(reader->total(mayAlwaysWait).value(), expected.size());
        }
    }

    void theRowsOfACrashedWriter_appearTogetherOrNever()
    {
        const CrashedWrites found = crashWriters();
        QCOMPARE(found.failedSeed, 0U);
        QVERIFY(found.abandoned > 100);
    }

    void plantedBug_isFound()
    {
        if (!kMutantsBuilt) QSKIP("no planted bugs in this build: ./dev mutants has them");
        selectMutant(Mutant::kTakeUnfinishedWrite);
        const CrashedWrites found = crashWriters();
        selectMutant(Mutant::kNone);
        QVERIFY(found.failedSeed != 0);
    }

    void aCancellation_storesAllRowsOrNone()
    {
        for (unsigned seed = 1; seed <= 100; ++seed) {
            Broker broker{std::mt19937(seed)};
            PushedTable table(numbers(false), std::make_unique<FaultyStream>(broker),
                              {1U << 20U, 0s, 0s, 3600s});
            const TableWrite write = writeOf(1, 20);
            unsigned calls = 0;
            const auto written = table.write(write, [&]() -> Status {
                return ++calls > seed % 3 ? Error{Errc::kTimeout, "canceled"} : Status{};
            });
            QCOMPARE(broker.stored.size(), written.ok() ? 20U : 0U);
        }
    }

    void aWriteOfAnOutdatedRow_storesNothing()
    {
        Broker broker{std::mt19937(1), false};
        const auto one = tableOn(broker, true);
        const Bytes row = one->codec().cellOfText(0, "7", {}).value();
        const Bytes other = one->codec().cellOfText(0, "8", {}).value();
        QVERIFY(one->write({{{{}, row}}, 1}, mayAlwaysWait).ok());
        QVERIFY(tableOn(broker, true)->write({{{row, {}}}, 2}, mayAlwaysWait).ok());
        QCOMPARE(one->write({{{{}, other}, {row, row}}, 3}, mayAlwaysWait).error().code,
                 Errc::kStale);
        QCOMPARE(broker.stored.size(), 2U);
    }
};

QTEST_APPLESS_MAIN(PushedTableTest)
#include "tst_pushed_table.moc"
