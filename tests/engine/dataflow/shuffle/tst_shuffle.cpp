#include "engine/common/base/crc32c.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/sim/sim_broker.h"
#include "engine/dataflow/edge/shuffle/stage_sender.h"
#include "engine/dataflow/shuffle/inbox.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/query/sql/compile.h"

#include <QtTest>

using namespace foreshard;

namespace {

constexpr std::uint64_t kJob = 0x0123456789abcdef;

Bytes noise(std::uint64_t seed, std::size_t size)
{
    Bytes bytes;
    for (SplitMix64 random(seed); bytes.size() < size;)
        appendNumber(bytes, random.next());
    return bytes;
}

// Output 5 of shard 2 with 3 rows, from partition 1, at watermark 1000.
Bytes storedMessage()
{
    return QByteArray::fromHex(
               "f74956a00100000001000000efcdab896745230107000000000000000100000000000000"
               "000000000100000027000000f018e803000000000000d007000000000000000000000000"
               "00c00002000000030000000504726f7773")
        .toStdString();
}

// The first column of table p decides the partition.
sql::Plan partitionedPlan(const std::string& query, int version = 8)
{
    sql::Plan plan = sql::compileSql(
                         "SET dialect = 'flink';"
                         "CREATE TABLE p (k BIGINT, v BIGINT); CREATE TABLE u (k BIGINT, v BIGINT);"
                         + query)
                         .value();
    for (sql::Stage& stage : plan.stages)
        stage.isRevised = stage.isRevised && version >= 7;
    plan.outputs[0].isConsistent = version >= 8;
    plan.onError = sql::OnError::kSkip;  // as in all plans before version 12
    std::vector<sql::TablePartitioning> tables;
    if (plan.sources[0].name == "p") tables.push_back({{0}, "murmur2"});
    return sql::partitionPlan(plan, tables).value();
}

QString shufflesOf(const std::string& query)
{
    const sql::Plan partitioned = partitionedPlan(query);
    QStringList all;
    for (const sql::Stage& stage : partitioned.stages)
        if (stage.shuffle) all << QString::fromStdString(stage.summary);
    return all.join(u';');
}

// A partition that sends to itself.
struct Loopback {
    explicit Loopback(const sim::BrokerFaults& faults = {}) : broker(world, 1, faults) {}

    Status run(Nanos span)
    {
        for (const Instant end = world.now() + span; world.now() < end || !outbox.isIdle();) {
            world.runFor(5ms);
            FS_TRY_STATUS(outbox.poll());
            FS_TRY_STATUS(inbox->poll());
            while (!inbox->isEmpty()) {
                Parcel parcel = inbox->take();
                inbox->release(position = parcel.after);
                if (std::ranges::count(received, parcel.payload) == 0)
                    received.push_back(std::move(parcel.payload));
            }
        }
        return {};
    }
    void restart() { inbox = std::make_unique<Inbox>(link, position, 1); }

    sim::World world{1};
    sim::SimBroker broker;
    std::shared_ptr<BrokerLogs> logs = broker.logs();
    ShuffleLink link{*logs, world.strand("edge"), {0, 1}, 1, kJob};
    Outbox outbox{link, 7, true};
    InboxPosition position;
    std::unique_ptr<Inbox> inbox = std::make_unique<Inbox>(link, position, 1);
    std::vector<Bytes> received;
};

}  // namespace

class ShuffleTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sender_pausesAtItsShare_untilTheReceiverTrims_evenAfterAnIncompleteParcel()
    {
        for (const bool writerDied : {false, true}) {
            Loopback loop;
            const auto budget = std::make_shared<BrokerBudget>();
            budget->inboxBytes = 100'000;
            loop.link.budget = budget;
            loop.restart();
            const auto log = loop.logs->open("s-1-0");
            QVERIFY(log->create().ok());
            const Bytes half = encodeParcel({kJob, 0, 9, 1}, noise(0, 300'000)).front();
            if (writerDied) QVERIFY(log->append({half}).ok());
            Outbox outbox(loop.link, 8, false);
            std::uint64_t sent = 0;
            const auto offer = [&] {
                FS_CHECK(outbox.poll().ok());
                if (outbox.isIdle() && !outbox.isFull() && sent < 50)
                    outbox.send({noise(++sent, 10'000)});
            };

            for (int step = 0; step < 200; ++step, loop.world.runFor(100ms))
                offer();
            QCOMPARE(sent, 10U);
            for (int step = 0; step < 300; ++step, offer())
                QVERIFY(loop.run(100ms).ok());

            QCOMPARE(sent, 50U);
            QVERIFY(loop.received.back() == noise(50, 10'000));
        }
    }

    void plan_shufflesOnlyWhereKeysAreDivided()
    {
        const std::pair<const char*, const char*> cases[] = {
            {"SELECT v FROM u WHERE k > 0", ""},
            {"SELECT k, v, count(*) FROM p GROUP BY v, k", ""},
            {"SELECT a.v, b.v AS w FROM p a JOIN p b USING (k)", ""},
            {"SELECT v, avg(k) FROM p GROUP BY v", "pre-aggregate, then shuffle by v"},
            {"SELECT v, count(DISTINCT k) FROM p GROUP BY v", "shuffle by v"},
            {"SELECT sum(v) FROM u", "pre-aggregate, then shuffle to partition 0"},
            {"SELECT p.k, sum(u.v) FROM p JOIN u USING (k) GROUP BY p.k",
             "shuffle by k;shuffle by k"},
            {"SELECT b.k, count(*) FROM p a LEFT JOIN p b ON a.k = b.k GROUP BY b.k",
             "pre-aggregate, then shuffle by k"},
            {"SELECT n, max(k) FROM (SELECT k, count(*) AS n FROM p GROUP BY k) x GROUP BY n",
             "aggregate by k, then shuffle by n"}};
        for (const auto& [query, shuffles] : cases)
            QCOMPARE(shufflesOf(query), QString::fromLatin1(shuffles));
    }

    // Partitions store this hash, and stop if their job compiles to another plan after an upgrade.
    void plan_keepsItsStoredHash()
    {
        QStringList hashes;
        QStringList revised;
        QStringList consistent;
        for (const char* query :
             {"SELECT v, avg(k) FROM p WHERE k > 0 GROUP BY v",
              "SELECT p.k, count(DISTINCT u.v) FROM p JOIN u USING (k) GROUP BY p.k",
              "SELECT n, max(k) FROM (SELECT k, count(*) AS n FROM u GROUP BY k) x GROUP BY n"}) {
            hashes << QString::number(sql::hashOfPlan(partitionedPlan(query, 6), 4), 16);
            revised << QString::number(sql::hashOfPlan(partitionedPlan(query, 7), 4), 16);
            consistent << QString::number(sql::hashOfPlan(partitionedPlan(query), 4), 16);
        }
        QCOMPARE(consistent.join(u' '),
                 QStringLiteral("fee73fce06a79285 66ace73f8a9a9c61 c6181ef66b45187d"));
        QCOMPARE(revised.join(u' '),
                 QStringLiteral("3d5c146760b98481 34a132d5148b97ad 45e465b1b06830d5"));
        QCOMPARE(hashes.join(u' '),
                 QStringLiteral("a6f5490646af43b7 e0900bac03bb5db9 6abab243711c3b77"));
    }

    void brokerOutage_isReportedUnlessBrief()
    {
        Loopback loop({.failPerMille = 1000});
        QVERIFY(loop.run(1s).ok());
        QVERIFY(loop.inbox->problem().empty());
        QVERIFY(loop.run(10s).ok());
        QVERIFY(loop.inbox->problem().starts_with("shuffle through s-1-0"));
        loop.broker.setFaults({});
        QVERIFY(loop.run(10s).ok());
        QVERIFY(loop.inbox->problem().empty());
    }

    void storedMessage_isReadOnce()
    {
        const Parcel parcel = ParcelAssembler(kJob, {}).add(storedMessage())->value();
        ShuffleProgress progress{std::vector<SenderProgress>(2)};
        std::vector<StageOutput> outputs;
        for (int copy = 0; copy < 2; ++copy)
            QVERIFY(receiveOutputs(parcel, progress, outputs).ok());
        QCOMPARE(outputs.size(), 1U);
        QVERIFY(outputs[0].shard.value == 2 && outputs[0].n == 5 && outputs[0].packed == "rows");
        QCOMPARE(progress.rowsReceived, 3U);
        QCOMPARE(progress.senders[1].mark.watermarkMs, 1000);
        QCOMPARE(progress.combined().watermarkMs, kNoTime);
        QCOMPARE(progress.slowest(), 1U);
    }

    void changedMessage_isRefused()
    {
        const Bytes whole = storedMessage();
        for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
            Bytes changed = whole;
            const std::size_t at = bit / 8;
            changed[at] = static_cast<char>(changed[at] ^ 1 << bit % 8);
            QCOMPARE(ParcelAssembler(kJob, {}).add(changed).error().code, Errc::kCorrupt);
            QVERIFY(!ParcelAssembler(kJob, {}).add(whole.substr(0, at)).ok());
            storeNumber(changed.data(), crc32c(changed.substr(4)));
            const auto resealed = ParcelAssembler(kJob, {}).add(changed);
            const bool isVersionOrJob = (at >= 4 && at < 8) || (at >= 12 && at < 20);
            QCOMPARE(!resealed.ok() && resealed.error().code == Errc::kUnsupported, isVersionOrJob);
        }
    }

    void abandonedParcel_holdsTheInboxOnlyForAWhile()
    {
        ParcelAssembler assembler(kJob, {});
        QVERIFY(!assembler.add(encodeParcel({kJob}, noise(1, 300'000)).front())->has_value());
        for (std::uint64_t i = 0; i < parcelSpanMax(2); ++i)
            QCOMPARE(assembler.add(storedMessage())->value().after.next, 0U);
        QCOMPARE(assembler.add(storedMessage())->value().after.next, parcelSpanMax(2) + 2);
    }

    void largeParcels_arriveInOrderThroughFaultsAndRestarts()
    {
        Loopback loop({.failPerMille = 300, .shortReadPerMille = 200});
        std::vector<Bytes> sent;
        for (std::size_t i = 0; i < 90; ++i) {
            loop.outbox.send({sent.emplace_back(noise(i, 8 + i % 3 * 250'000))});
            QVERIFY(loop.run(300ms).ok());
            if (i % 7 == 0) loop.restart();
        }
        QVERIFY(loop.run(60s).ok());
        QVERIFY(loop.received == sent);
        QVERIFY(loop.broker.counts().lateMessages > 0);
        loop.broker.setFaults({});
        QCOMPARE(loop.logs->open("s-1-0")->extent()->first, loop.position.next - 1);
    }

    void deletedOrRecreatedInbox_isAnError()
    {
        Loopback loop;
        loop.outbox.send({"first"});
        QVERIFY(loop.run(1s).ok());
        loop.broker.removeLog("s-1-0");
        QCOMPARE(loop.run(1s).error().code, Errc::kGap);
        QVERIFY(loop.logs->open("s-1-0")->create().ok());
        loop.restart();
        QCOMPARE(loop.run(1s).error().code, Errc::kGap);
        QVERIFY(loop.logs->open("s-1-0")->append(encodeParcel({kJob}, "other")).ok());
        loop.restart();
        QCOMPARE(loop.run(1s).error().code, Errc::kGap);
    }

    void quietPartition_followsOnlyAfterTheGrace()
    {
        TimeFollower follower;
        QCOMPARE(follower.follow(10, 5000), kNoTime);
        QCOMPARE(follower.follow(20, 6999), kNoTime);
        QCOMPARE(follower.follow(30, 7000), 10);
        QCOMPARE(follower.follow(40, 0), kNoTime);
        QCOMPARE(follower.follow(50, 2000), 40);
    }
};

QTEST_GUILESS_MAIN(ShuffleTest)
#include "tst_shuffle.moc"
