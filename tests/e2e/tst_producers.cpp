// `foreshard produce` pushes into a running engine: every record arrives, also when the engine is
// stopped or killed meanwhile, and hostile producers do no harm.
#include "tests/e2e/program.h"

#include <QFile>
#include <QTemporaryDir>
#include <QtTest>

#include <memory>

namespace foreshard::e2e {
namespace {

constexpr int kRecords = 30'000;
constexpr int kKeys = 50;

// Records and keys of `results --format csv`.
std::pair<qint64, int> countedIn(const Outcome& results)
{
    qint64 records = 0;
    int keys = -1;  // the header
    for (const QByteArray& line : results.out.split('\n')) {
        if (line.isEmpty()) continue;
        ++keys;
        records += line.split(',').value(1).toLongLong();
    }
    return {records, keys};
}

}  // namespace

class ProducersTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void init();
    void records_ofTwoProducers_areAllThereOnce();
    void engineStoppedInBetween_getsTheRest();
    void engineKilledInBetween_losesNothing();
    void producerWithoutAnEngine_givesUpAndSaysSo();
    void placeThatTakesNothing_isRefused();
    void badLines_areRejected_andTheEngineGoesOn();

private:
    QString path(const char* name) const { return folder_->filePath(QString::fromLatin1(name)); }
    QString source() const { return QStringLiteral("zmq:ipc://") + path("s"); }
    QString endpoint() const { return QStringLiteral("ipc://") + path("e"); }
    std::unique_ptr<RunningProgram> engine() const;
    QStringList produce(const char* file) const
    {
        return {QStringLiteral("produce"), QStringLiteral("--to"), source(), path(file)};
    }
    std::pair<qint64, int> results() const
    {
        return countedIn(
            runProgram({QStringLiteral("results"), QStringLiteral("--data"), path("data")}));
    }

    std::unique_ptr<QTemporaryDir> folder_;
};

void ProducersTest::init()
{
    folder_ = std::make_unique<QTemporaryDir>();
    QFile file(path("in.jsonl"));
    QVERIFY(file.open(QIODevice::WriteOnly));
    for (int i = 0; i < kRecords; ++i) {
        file.write("{\"key\":\"k" + QByteArray::number(i % kKeys) + "\",\"value\":1}");
        if (i + 1 < kRecords) file.write("\n");
    }
}

std::unique_ptr<RunningProgram> ProducersTest::engine() const
{
    auto program = std::make_unique<RunningProgram>(QStringList{
        QStringLiteral("run"), QStringLiteral("--source"), source(), QStringLiteral("--key"),
        QStringLiteral("key"), QStringLiteral("--value"), QStringLiteral("value"),
        QStringLiteral("--data"), path("data"), QStringLiteral("--predictor"),
        QStringLiteral("off"), QStringLiteral("--shards"), QStringLiteral("4"),
        QStringLiteral("--nodes"), QStringLiteral("2"), QStringLiteral("--listen"), endpoint()});
    for (int i = 0; i < 6000 && !QFile::exists(path("s")); ++i)
        QTest::qSleep(10);
    return program;
}

void ProducersTest::records_ofTwoProducers_areAllThereOnce()
{
    const auto running = engine();
    RunningProgram other(produce("in.jsonl"));
    const Outcome pushed = runProgram(produce("in.jsonl"));
    QVERIFY2(pushed.exitCode == 0, qPrintable(described(pushed)));
    QVERIFY(pushed.err.contains("30000 of 30000 sent records are durable"));
    QVERIFY(other.waitForEnd(30'000));
    QCOMPARE(other.outcome().exitCode, 0);
    running->terminate();
    QVERIFY(running->waitForEnd(30'000));
    QCOMPARE(running->outcome().exitCode, 0);
    QCOMPARE(results(), std::pair(qint64{2} * kRecords, kKeys));
    const Outcome stream =
        runProgram({QStringLiteral("rebuild"), QStringLiteral("--data"), path("data")});
    QCOMPARE(stream.out.count('\n'), 2 * kRecords);
}

void ProducersTest::engineStoppedInBetween_getsTheRest()
{
    auto running = engine();
    RunningProgram producer(produce("in.jsonl")
                            + QStringList{QStringLiteral("--rate"), QStringLiteral("10000")});
    QVERIFY(waitForInput(endpoint(), 1000));
    running->terminate();
    QVERIFY(running->waitForEnd(30'000));
    QCOMPARE(running->outcome().exitCode, 0);
    QVERIFY(producer.running());
    running = engine();
    QVERIFY(producer.waitForEnd(60'000));
    QCOMPARE(producer.outcome().exitCode, 0);
    running->terminate();
    QVERIFY(running->waitForEnd(30'000));
    QCOMPARE(results(), std::pair(qint64{kRecords}, kKeys));
}

// What was durable and not acknowledged comes again, and is recognised.
void ProducersTest::engineKilledInBetween_losesNothing()
{
    auto running = engine();
    RunningProgram producer(produce("in.jsonl")
                            + QStringList{QStringLiteral("--rate"), QStringLiteral("10000")});
    for (int i = 0; i < 3; ++i) {
        QTest::qWait(500);
        running->kill();
        QVERIFY(running->waitForEnd(10'000));
        running = engine();
    }
    QVERIFY(producer.waitForEnd(60'000));
    QCOMPARE(producer.outcome().exitCode, 0);
    running->terminate();
    QVERIFY(running->waitForEnd(30'000));
    QCOMPARE(results(), std::pair(qint64{kRecords}, kKeys));
}

void ProducersTest::producerWithoutAnEngine_givesUpAndSaysSo()
{
    const Outcome outcome = runProgram(
        produce("in.jsonl") + QStringList{QStringLiteral("--patience"), QStringLiteral("1")});
    QVERIFY2(outcome.exitCode == 1, qPrintable(described(outcome)));
    QCOMPARE(missingIn(outcome.err, {"30000 records are not acknowledged"}), QString());
    QVERIFY(outcome.err.contains("0 of 30000 sent records are durable"));
}

void ProducersTest::placeThatTakesNothing_isRefused()
{
    for (const char* to : {"csv:x", "tcp://127.0.0.1:1", "zmq:nowhere", "zmq:"}) {
        const Outcome outcome = runProgram({QStringLiteral("produce"), QStringLiteral("--to"),
                                            QString::fromLatin1(to), path("in.jsonl")});
        QVERIFY2(outcome.exitCode == 2, qPrintable(described(outcome)));
    }
    const Outcome absent = runProgram(produce("absent"));
    QVERIFY2(absent.exitCode == 1, qPrintable(described(absent)));
}

void ProducersTest::badLines_areRejected_andTheEngineGoesOn()
{
    QFile bad(path("bad"));
    QVERIFY(bad.open(QIODevice::WriteOnly));
    bad.write(QByteArray("PAR1\0\xff\xfe junk\n\n\n{\"key\":\n", 23) + QByteArray(3'000'000, 'x'));
    bad.close();
    const auto running = engine();
    const Outcome junk = runProgram(produce("bad"));
    QVERIFY2(junk.exitCode == 0, qPrintable(described(junk)));
    QCOMPARE(runProgram(produce("in.jsonl")).exitCode, 0);
    running->terminate();
    QVERIFY(running->waitForEnd(30'000));
    const Outcome outcome = running->outcome();
    QVERIFY2(outcome.exitCode == 0, qPrintable(described(outcome)));
    QVERIFY(outcome.err.contains("rows"));
    QCOMPARE(results(), std::pair(qint64{kRecords}, kKeys));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::ProducersTest)
#include "tst_producers.moc"
