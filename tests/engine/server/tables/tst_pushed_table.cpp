// Writers of one table on a stream that loses replies, and stores messages late or not at all.
#include "engine/server/tables/pushed_table.h"

#include <QTest>

#include <deque>
#include <random>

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
        return happens(10) ? Error{Errc::kUnavailable, "no reply"} : Status{};
    }

    std::mt19937 random;
    bool isFaulty = true;
    std::vector<Sent> stored = {};
    std::deque<Sent> late = {};
    std::uint64_t ids = 0;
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

    Result<Bytes> newestOf(std::uint64_t key) override
    {
        FS_TRY_STATUS(broker_.step());
        Bytes newest;
        for (const Sent& sent : broker_.stored)
            if (sent.key == key) newest = sent.message;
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

}  // namespace

class PushedTableTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyAcknowledgedRow_isStoredOnce()
    {
        for (unsigned seed = 1; seed <= 300; ++seed) {
            Broker broker{std::mt19937(seed)};
            const bool hasKey = seed % 2 == 0;
            const RowCodec codec(numbers(hasKey));
            std::vector<Bytes> expected;
            for (std::uint64_t id = 1; id <= 10; ++id) {
                TableWrite write{{}, id, broker.happens(50) ? id : 0};
                for (std::uint64_t number = 1, rows = 1 + broker.random() % 6; number <= rows;
                     ++number) {
                    expected.push_back(
                        codec.cellOfText(0, std::to_string(expected.size()), {}).value());
                    write.edits.push_back({{}, expected.back(), number});
                }
                writeThroughCrashes(broker, hasKey, write);
            }
            for (const Sent& sent : broker.late)
                broker.store(sent);
            std::vector<Bytes> stored;
            stored.reserve(broker.stored.size());
            for (const Sent& sent : broker.stored)
                stored.push_back(codec.editOf(sent.message).value().after);
            QVERIFY2(stored == expected, ("seed " + std::to_string(seed)).c_str());
            const sql::RowPages pages = tableOn(broker, hasKey)->read({}, mayAlwaysWait).value();
            QCOMPARE(sql::rowsOfPages(pages).size(), expected.size());
        }
    }

    void aCancellation_storesAllRowsOrNone()
    {
        for (unsigned seed = 1; seed <= 100; ++seed) {
            Broker broker{std::mt19937(seed)};
            PushedTable table(numbers(false), std::make_unique<FaultyStream>(broker),
                              {1U << 20U, 0s, 0s, 3600s});
            TableWrite write{{}, 1};
            for (std::uint64_t n = 1; n <= 20; ++n)
                write.edits.push_back({{}, table.codec().cellOfText(0, "7", {}).value(), n});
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
        QVERIFY(one->write({{{{}, row, 1}}, 1}, mayAlwaysWait).ok());
        QVERIFY(tableOn(broker, true)->write({{{row, {}, 1}}, 2}, mayAlwaysWait).ok());
        QCOMPARE(one->write({{{{}, other, 1}, {row, row, 2}}, 3}, mayAlwaysWait).error().code,
                 Errc::kStale);
        QCOMPARE(broker.stored.size(), 2U);
    }
};

QTEST_APPLESS_MAIN(PushedTableTest)
#include "tst_pushed_table.moc"
