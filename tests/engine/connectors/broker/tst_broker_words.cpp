#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/broker/nats/jetstream_queries.h"

#include <QTest>

using namespace foreshard;

class BrokerWordsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cursor_keepsEveryPartitionThatHasMoved();
    void cursor_thatIsCutOrOfAnotherSource_isRefused();
    void cursor_keepsTheEarliestSyncTimeOfPartitionsWithRows();
    void cursor_keepsOnlyTheNewestMissingPartitions();
    void subjects_overlapIfOneSubjectMatchesBoth();
    void password_howeverItIsMiswritten_isNotShown();
    void feed_isTheSameOnOtherServersButNotWithOtherRows();
};

void BrokerWordsTest::cursor_keepsEveryPartitionThatHasMoved()
{
    const Bytes cursor = encodeCursor({{{"a", 0}, {128, 127, 9}},
                                       {{"b", 0}, {}},
                                       {{"a", 300}, {UINT64_MAX, 0, 0}},
                                       {{"S"}, {1, 1, 2}}});
    const std::vector<LogPartition> back = decodeCursor(cursor).value();
    QCOMPARE(back.size(), std::size_t{3});
    QCOMPARE(back[0].place.behindLast, std::uint64_t{127});
    QCOMPARE(back[1].id.name(), std::string("a/300"));
    QCOMPARE(back[1].place.next, UINT64_MAX);
    QCOMPARE(back[2].id.name(), std::string("S"));
    QCOMPARE(encodeCursor(back), cursor);
}

void BrokerWordsTest::cursor_thatIsCutOrOfAnotherSource_isRefused()
{
    const Bytes cursor = encodeCursor({{{"orders", 1}, {1000, 1000, 7}}});
    for (std::size_t length = 2; length < cursor.size(); ++length)
        QCOMPARE(decodeCursor(cursor.substr(0, length)).error().code, Errc::kCorrupt);
    QVERIFY(!decodeCursor("").ok());
    QVERIFY(!decodeCursor("\x01" + Bytes(40, '\xff')).ok());
}

void BrokerWordsTest::password_howeverItIsMiswritten_isNotShown()
{
    for (const char* uri :
         {"nats:u:hush@h/S", "nats://hush@h/S", "nats:u:1/hush@h/S", "nats:u:hush?@h/S",
          "nats:u:hush,x@h/S", "kafka:u:hush@h/t", "kafka:h/t?sasl.password=a&hush"}) {
        const Result<BrokerAddress> address = parseBrokerAddress(uri);
        const std::string shown =
            withoutSecrets(uri) + (address.ok() ? "" : address.error().message);
        QVERIFY2(shown.find("hush") == std::string::npos, uri);
    }
}

void BrokerWordsTest::feed_isTheSameOnOtherServersButNotWithOtherRows()
{
    QVERIFY(isSameFeed("kafka:h/a,b", "kafka:[::1]:9092,i/b,a?group=g&on-loss=skip&format=json"));
    for (const char* other : {"kafka:h/a,b", "nats:h/a", "kafka:h/a?format=bytes", "csv:a"})
        QVERIFY2(!isSameFeed("kafka:h/a", other), other);
}

void BrokerWordsTest::cursor_keepsTheEarliestSyncTimeOfPartitionsWithRows()
{
    const Bytes cursor = encodeCursor({{{"a", 0}, {5, 5, 1, false, 900}},
                                       {{"a", 1}, {7, 7, 1, false, 800}},
                                       {{"a", 2}, {7, 0, 0, false, 100}}});

    const std::vector<LogPartition> back = decodeCursor(cursor).value();

    QCOMPARE(back.size(), std::size_t{3});
    QCOMPARE(back[0].place.syncedAtSeconds, 800U);
    QCOMPARE(back[2].place.syncedAtSeconds, 0U);
    QCOMPARE(encodeCursor(back), cursor);
}

void BrokerWordsTest::cursor_keepsOnlyTheNewestMissingPartitions()
{
    std::vector<LogPartition> partitions = {{{"present", 0}, {5, 5, 1}}};
    QCOMPARE(encodeCursor(partitions).front(), '\x01');
    for (std::size_t i = 0; i <= kMissingPartitionsMax; ++i)
        partitions.push_back({{"hidden", static_cast<std::int32_t>(i)}, {7, 7, 2, true}});
    const std::vector<LogPartition> back = decodeCursor(encodeCursor(partitions)).value();
    QCOMPARE(countMissing(back), kMissingPartitionsMax);
    QVERIFY(!back[0].place.missing);
    QCOMPARE(back[1].id.name(), std::string("hidden/1"));
    QCOMPARE(back[1].place.next, std::uint64_t{7});
}

void BrokerWordsTest::subjects_overlapIfOneSubjectMatchesBoth()
{
    for (const char* other : {"a.b", "*.b", "a.>", ">", "*.*"})
        QVERIFY2(subjectsOverlap("a.*", other) && subjectsOverlap(other, "a.*"), other);
    for (const char* other : {"a", "ab.c", "a.b.c", "a.b.>", "*", "b.>"})
        QVERIFY2(!subjectsOverlap("a.*", other) && !subjectsOverlap(other, "a.*"), other);
}

QTEST_APPLESS_MAIN(BrokerWordsTest)
#include "engine/connectors/drivers/sources.h"
#include "tst_broker_words.moc"
