#include "engine/common/base/split_mix.h"
#include "engine/dataflow/delivery/producer_core.h"
#include "engine/connectors/source/push_queue.h"
#include "engine/connectors/source/pushed_source.h"

#include <QtTest>

#include <algorithm>
#include <optional>
#include <vector>

using namespace foreshard;
using Verdict = PushQueue::Verdict;

namespace {

Produce chunk(std::uint64_t producer, std::uint64_t n, std::uint64_t oldest, const char* lines)
{
    return {producer, n, oldest, lines};
}

// Everything that waits becomes durable.
std::vector<PushQueue::Receipt> drain(PushQueue& queue, std::uint64_t& byte, Instant now)
{
    byte += queue.take(1U << 30U).size();
    queue.readUpTo(byte);
    return queue.durable(byte, now);
}

// A source that is killed now and then and two producers, with a way between them that loses,
// doubles and swaps messages. Its batches end anywhere, and some lines are over the limit.
struct Chaos {
    explicit Chaos(std::uint64_t seed) : random(seed) { start(); }

    static std::string lineOf(std::size_t who, int n)
    {
        return std::to_string(who) + ":" + std::to_string(n)
               + std::string(n % 7 == 0 ? 700 : 200, '.');
    }
    void start()
    {
        StreamSchema schema;
        schema.keyField = "key";
        schema.recordBytesMax = 256;
        batches.clear();
        queue = PushQueue({20'000, 10});
        auto parser = makeParser(schema, RecordFormatKind::kJsonl);
        source = openPushed("zmq:", std::move(*parser), queue, stored, 150).value();
    }
    void store()
    {
        batches.push_back(source->read(random.below(2000) + 1, now).value());
        for (; !batches.empty() && random.chance(600); batches.pop_front()) {
            for (const RecordView& record : batches.front().parsed.records)
                stream += record.raw;
            stored = batches.front().after;
            for (const PushQueue::Receipt& receipt : queue.durable(stored.byte, now))
                toProducers.push_back(receipt.produced);
        }
        if (random.chance(20)) start();
    }
    void step()
    {
        now = now + 20ms;
        for (std::size_t i = 0; i < producers.size(); ++i) {
            if (added[i] < kRecords && random.chance(700)) producers[i].add(lineOf(i, added[i]++));
            if (random.chance(100) || added[i] == kRecords) producers[i].flush();
            while (const std::optional<Produce> next = producers[i].next(now))
                toEngine.push_back(*next);
        }
        if (toEngine.size() > 1 && random.chance(200)) std::swap(toEngine.front(), toEngine.back());
        for (const Produce& message : std::exchange(toEngine, {})) {
            if (random.chance(200)) continue;
            const int times = random.chance(100) ? 2 : 1;
            for (int i = 0; i < times; ++i)
                if (queue.offer("peer", message) == Verdict::kKnown)
                    toProducers.push_back(queue.answerToRepeat(message.producer));
        }
        store();
        for (const Produced& message : std::exchange(toProducers, {})) {
            if (random.chance(200)) continue;
            for (ProducerCore& producer : producers)
                producer.heard(message, now);
        }
    }
    bool over() const
    {
        return added == std::vector<int>(2, kRecords) && producers[0].allDurable()
               && producers[1].allDurable();
    }

    static constexpr int kRecords = 2000;
    SplitMix64 random;
    Instant now{1};
    PushQueue queue;
    std::unique_ptr<Source> source;
    std::deque<Source::Batch> batches;  // not durable yet
    SourcePosition stored;
    std::vector<ProducerCore> producers{ProducerCore(7), ProducerCore(9)};
    std::vector<int> added{0, 0};
    std::vector<Produce> toEngine;
    std::vector<Produced> toProducers;
    Bytes stream;
};

}  // namespace

class PushQueueTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void chunks_areTakenOnceAndInOrder()
    {
        PushQueue queue;
        QVERIFY(queue.beginAt({100}).ok());
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("a", chunk(1, 3, 1, "z\n")) == Verdict::kLater);
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x\n")) == Verdict::kKnown);
        QVERIFY(queue.offer("b", chunk(2, 1, 1, "other\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("a", chunk(1, 2, 1, "y\n")) == Verdict::kTaken);
        QCOMPARE(queue.take(1 << 20), Bytes("x\nother\ny\n"));
        QVERIFY(queue.take(1 << 20).empty());
        queue.readUpTo(110);
        QVERIFY(queue.durable(101, {}).empty());
        const auto receipts = queue.durable(108, {});
        QCOMPARE(receipts.size(), std::size_t{2});
        QCOMPARE(receipts[0].to, std::string("a"));
        QCOMPARE(receipts[0].produced.n, std::uint64_t{1});
        QCOMPARE(queue.durable(110, {}).front().produced.n, std::uint64_t{2});
        QCOMPARE(queue.durableOf(1), std::uint64_t{2});
    }

    // Otherwise 6 would pass for the first one, and 5 for a repeat: it would be lost.
    void producerThatIsNotKnown_goesOnWithItsOldestChunk()
    {
        PushQueue queue;
        QVERIFY(queue.offer("a", chunk(1, 6, 5, "6\n")) == Verdict::kLater);
        QVERIFY(queue.offer("a", chunk(1, 5, 5, "5\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("a", chunk(1, 6, 5, "6\n")) == Verdict::kTaken);
    }

    void halfALine_isRefused()
    {
        PushQueue queue;
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x")) == Verdict::kRefused);
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "")) == Verdict::kRefused);
    }

    void queueThatIsFull_takesLater_butAlwaysOne()
    {
        PushQueue queue({4, 2});
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "a long line\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("a", chunk(1, 2, 1, "x\n")) == Verdict::kLater);
        static_cast<void>(queue.take(1));
        QVERIFY(queue.offer("a", chunk(1, 2, 1, "x\n")) == Verdict::kTaken);
    }

    void producers_areForgotten_onlyWhenNothingOfThemWaits()
    {
        PushQueue queue({1000, 2});
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "1\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("b", chunk(2, 1, 1, "2\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("c", chunk(3, 1, 1, "3\n")) == Verdict::kLater);
        queue.readUpTo(2);
        static_cast<void>(queue.durable(2, {}));
        QVERIFY(queue.offer("c", chunk(3, 1, 1, "3\n")) == Verdict::kTaken);
        QCOMPARE(queue.durableOf(1), std::uint64_t{0});
    }

    void producerThatHasLeft_isInNoCursor_andForgottenFirst()
    {
        PushQueue queue({1000, 2});
        std::uint64_t byte = 0;
        queue.offer("a", chunk(1, 1, 1, "1\n"));
        queue.offer("b", chunk(2, 1, 1, "2\n"));
        drain(queue, byte, {});
        queue.leave(2);
        QCOMPARE(queue.readUpTo(byte).size(), std::size_t{20});
        QVERIFY(queue.offer("b", chunk(2, 1, 1, "2\n")) == Verdict::kKnown);
        QVERIFY(queue.offer("c", chunk(3, 1, 1, "3\n")) == Verdict::kTaken);
        QCOMPARE(queue.durableOf(1), std::uint64_t{1});
    }

    void chunkThatWasHalfRead_goesOnThere_unlessItHasChanged()
    {
        PushQueue before;
        before.offer("a", chunk(1, 1, 1, "x\ny\n"));
        PushQueue queue;
        QVERIFY(queue.beginAt({.byte = 2, .cursor = before.readUpTo(2)}).ok());
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x\n")) == Verdict::kChanged);
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "xyz\n")) == Verdict::kChanged);
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x\ny\n")) == Verdict::kTaken);
        QCOMPARE(queue.take(100), Bytes("y\n"));
    }

    void cursorThatIsCut_isRefused() { QVERIFY(!PushQueue().beginAt({.cursor = "short"}).ok()); }

    void credit_followsWhatBecomesDurable_andIsShared()
    {
        PushQueue queue({.creditMin = 5, .creditMax = 30});
        QVERIFY(queue.beginAt({}).ok());
        std::uint64_t byte = 0;
        queue.offer("a", chunk(1, 1, 1, "123456789\n"));
        queue.offer("b", chunk(2, 1, 1, "123456789\n"));
        QCOMPARE(queue.answerToRepeat(1).credit, std::uint64_t{0});
        QCOMPARE(drain(queue, byte, {}).front().produced.credit, std::uint64_t{20});
        queue.offer("a", chunk(1, 2, 2, "x\n"));
        QCOMPARE(drain(queue, byte, {}).front().produced.credit, std::uint64_t{30});
        queue.offer("a", chunk(1, 3, 3, "x\n"));
        QCOMPARE(drain(queue, byte, Instant{} + 2s).front().produced.credit, std::uint64_t{5});
    }

    void producerThatIgnoresItsCredit_leavesRoomForOthers()
    {
        PushQueue queue({.creditMin = 1, .creditMax = 2, .chunksMax = 2});
        QVERIFY(queue.offer("a", chunk(1, 1, 1, "x\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("a", chunk(1, 2, 1, "x\n")) == Verdict::kLater);
        QVERIFY(queue.offer("b", chunk(2, 1, 1, "x\n")) == Verdict::kTaken);
        QVERIFY(queue.offer("c", chunk(3, 1, 1, "x\n")) == Verdict::kLater);
    }

    void producer_sendsWhatItHasCreditFor_orOneChunk()
    {
        ProducerCore producer(1);
        for (int i = 0; i < 10; ++i) {
            producer.add("x");
            producer.flush();
        }
        const auto sentAt = [&producer](Instant now) {
            int chunks = 0;
            while (producer.next(now))
                ++chunks;
            return chunks;
        };
        QCOMPARE(sentAt({}), 1);
        producer.heard({1, 1, {}, 6}, {});
        QCOMPARE(sentAt({}), 3);
        QCOMPARE(sentAt(Instant{} + 10s), 1);
        producer.farewell();
        QCOMPARE(sentAt(Instant{} + 20s), 0);
    }

    void records_throughLossesRepeatsAndKills_comeOnceAndInOrder()
    {
        for (std::uint64_t seed = 1; seed <= 30; ++seed) {
            Chaos chaos(seed);
            for (int i = 0; i < 200'000 && !chaos.over(); ++i)
                chaos.step();
            QVERIFY2(chaos.over(), qPrintable(QString::number(seed)));
            std::vector<int> next{0, 0};
            std::size_t begin = 0;
            for (std::size_t end = chaos.stream.find('\n'); end != Bytes::npos;
                 end = chaos.stream.find('\n', begin)) {
                const std::size_t who = chaos.stream[begin] == '0' ? 0 : 1;
                QCOMPARE(chaos.stream.substr(begin, end - begin), Chaos::lineOf(who, next[who]++));
                begin = end + 1;
            }
            QCOMPARE(next, std::vector<int>(2, Chaos::kRecords));
        }
    }
};

QTEST_GUILESS_MAIN(PushQueueTest)
#include "tst_push_queue.moc"

#include <deque>
#include <memory>
