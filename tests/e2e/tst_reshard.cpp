// Shards that are split and merged while a stream runs: whatever is asked for, and whenever the
// program is killed, the results are those of an undisturbed run, and so is what they were earlier.
#include "tests/e2e/program.h"
#include "tests/support/thorough.h"

#include <QFile>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QTemporaryDir>
#include <QtTest>

#include <random>

namespace foreshard::e2e {
namespace {

using namespace Qt::StringLiterals;

constexpr int kRecords = 60'000;
// The stream then lasts a minute, and outlasts a test's commands on a busy machine.
const QString kSlowRate = u"1000"_s;

}  // namespace

class ReshardTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void splitsAndMerges_leaveTheResultsAlone();
    void killedInBetween_goesOnExactly();
    void plansOfSeveralSteps_areCarriedOut_alsoByTheNextProcess();
    void rescalingToOneShard_isUndone_soThatEachNodeHasItsSlotsAgain();
    void oneKey_dealtOutToSeveralShards_hasOneResult();
    void nodesWithStandbys_mayDieAllTheTime();
    void nextStart_mayHaveMoreNodesOrFewer();
    void senseless_isRefused();

private:
    QString at(const QString& name) const { return folder_.filePath(name); }
    QString endpoint() const { return u"ipc://"_s + at(u"e.sock"_s); }
    // Without the predictor, which loads LibTorch.
    QStringList run(const QString& data, const QString& rate = u"12000"_s) const
    {
        return runWithPredictor(data, rate) << u"--predictor"_s << u"off"_s;
    }
    QStringList runWithPredictor(const QString& data, const QString& rate = u"12000"_s) const
    {
        return {u"run"_s,
                u"--source"_s,
                u"csv:"_s + at(u"in.csv"_s),
                u"--key"_s,
                u"key"_s,
                u"--agg"_s,
                u"count,sum(value),first(value),last(value),distinct(value)"_s,
                u"--data"_s,
                at(data),
                u"--until-end"_s,
                u"--rate"_s,
                rate,
                u"--shards"_s,
                u"3"_s,
                u"--nodes"_s,
                u"2"_s,
                u"--listen"_s,
                endpoint()};
    }
    Outcome ctl(const QStringList& words) const
    {
        return runProgram(QStringList{u"ctl"_s, u"--connect"_s, endpoint()} + words);
    }
    // A split or a merge of shards that there are. True when it was accepted.
    bool change(std::mt19937& random)
    {
        const QJsonArray shards =
            parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"shards"].toArray();
        if (shards.isEmpty()) return false;
        const auto draw = [&] {
            return QString::number(
                shards.at(static_cast<int>(random() % static_cast<unsigned>(shards.size())))
                    .toObject()[u"id"]
                    .toInt());
        };
        if (random() % 5 == 0 && shards.size() < 9) {
            const QString key = u'k' + QString::number(random() % 997);
            return ctl({u"isolate"_s, key, u"1"_s, u"--over"_s, QString::number(1 + random() % 3)})
                       .exitCode
                   == 0;
        }
        const bool split = shards.size() < 3 || (shards.size() < 9 && random() % 2 == 0);
        const QStringList words = split ? QStringList{u"split"_s, draw(), u"1"_s}
                                        : QStringList{u"merge"_s, draw(), draw()};
        return ctl(words).exitCode == 0;
    }
    QByteArray results(const QString& data, const QStringList& more = {}) const
    {
        return runProgram(QStringList{u"results"_s, u"--data"_s, at(data)} + more).out;
    }
    // Lets a slow engine read on, stops it, and reads the rest at full speed.
    void finish(RunningProgram& engine, QStringList arguments) const
    {
        QVERIFY(waitForInput(endpoint(), 1000));
        engine.terminate();
        QVERIFY(engine.waitForEnd(60'000));
        QCOMPARE(engine.outcome().exitCode, 0);
        arguments[arguments.indexOf(u"--rate"_s) + 1] = u"max"_s;
        const Outcome ended = runProgram(arguments);
        QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    }

    QTemporaryDir folder_;
    QByteArray expected_;
};

void ReshardTest::initTestCase()
{
    QFile file(at(u"in.csv"_s));
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write("key,value\n");
    for (int i = 0; i < kRecords; ++i)
        file.write("k" + QByteArray::number(i * 7919 % 997) + "," + QByteArray::number(i) + "\n");
    file.close();
    QCOMPARE(runProgram(run(u"plain"_s, u"max"_s)).exitCode, 0);
    expected_ = results(u"plain"_s);
    QVERIFY(expected_.count('\n') > 990);
}

void ReshardTest::splitsAndMerges_leaveTheResultsAlone()
{
    std::mt19937 random(7);
    int changes = 0;
    {
        RunningProgram slow(runWithPredictor(u"changed"_s, kSlowRate));
        while (changes < 5 && !slow.waitForEnd(30))
            changes += change(random) ? 1 : 0;
        slow.terminate();
        QVERIFY(slow.waitForEnd(60'000));
        RunningProgram engine(runWithPredictor(u"changed"_s));
        while (engine.running()) {
            changes += change(random) ? 1 : 0;
            engine.waitForEnd(30);
        }
        const Outcome ended = engine.outcome();
        QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    }
    QVERIFY2(changes >= 5, qPrintable(QString::number(changes)));
    QCOMPARE(results(u"changed"_s), expected_);
    const Outcome verified = runProgram({u"verify"_s, u"--data"_s, at(u"changed"_s)});
    QVERIFY2(verified.exitCode == 0, qPrintable(described(verified)));
    QFile input(at(u"in.csv"_s));
    QVERIFY(input.open(QIODevice::ReadOnly));
    QVERIFY(runProgram({u"rebuild"_s, u"--data"_s, at(u"changed"_s)}).out == input.readAll());
    // Also where a shard had just been split or merged, and no checkpoint behind that is left.
    for (int offset = 500; offset < kRecords; offset += test::repeats(6800, 1700)) {
        const QStringList asOf{u"--as-of"_s, QString::number(offset)};
        QVERIFY2(results(u"changed"_s, asOf) == results(u"plain"_s, asOf),
                 qPrintable(QString::number(offset)));
    }
}

void ReshardTest::killedInBetween_goesOnExactly()
{
    std::mt19937 random(11);
    int changes = 0;
    const int kills = test::repeats(2, 4);
    for (int i = 0; i < kills; ++i) {
        RunningProgram engine(run(u"killed"_s, kSlowRate));
        QVERIFY(waitForInput(endpoint(), 100));
        for (int tries = 0; tries < 12 && engine.running(); ++tries) {
            changes += change(random) ? 1 : 0;
            engine.waitForEnd(static_cast<int>(random() % 60));
        }
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
        QVERIFY(results(u"killed"_s).count('\n') > 10);
    }
    const Outcome ended = runProgram(run(u"killed"_s, u"max"_s));
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QVERIFY2(changes > kills, qPrintable(QString::number(changes)));
    QCOMPARE(results(u"killed"_s), expected_);
}

void ReshardTest::plansOfSeveralSteps_areCarriedOut_alsoByTheNextProcess()
{
    const auto status = [this] { return parseJson(ctl({u"status"_s, u"--json"_s}).out); };
    const auto shardsNow = [&] { return status()[u"shards"].toArray().size(); };
    const auto settled = [&] {
        for (const QJsonValue& plan : status()[u"plans"].toArray())
            if (plan[u"left"].toInt() > 0) return false;
        return true;
    };
    {
        RunningProgram engine(run(u"plans"_s, kSlowRate));
        QTRY_VERIFY_WITH_TIMEOUT(shardsNow() == 3, 60'000);
        const Outcome tried = ctl({u"--dry-run"_s, u"reshard"_s, u"9"_s});
        QVERIFY2(tried.out.contains("expected: 6 steps"), qPrintable(described(tried)));
        QCOMPARE(ctl({u"reshard"_s, u"9"_s}).exitCode, 0);
        engine.waitForEnd(100);
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
    }
    RunningProgram engine(run(u"plans"_s, kSlowRate));
    QTRY_COMPARE_WITH_TIMEOUT(shardsNow(), 9, 60'000);
    QTRY_VERIFY_WITH_TIMEOUT(settled(), 60'000);
    const Outcome drained = ctl({u"drain"_s, u"0"_s});
    QVERIFY2(drained.exitCode == 0, qPrintable(described(drained)));
    QTRY_COMPARE_WITH_TIMEOUT(status()[u"nodes"][0][u"shards"].toInt(), 0, 60'000);
    QVERIFY(status()[u"nodes"][0][u"cordoned"].toBool());
    QTRY_VERIFY_WITH_TIMEOUT(settled(), 60'000);
    const Outcome again = ctl({u"drain"_s, u"1"_s});
    QVERIFY2(again.exitCode != 0, qPrintable(described(again)));  // no other node is left
    const Outcome undone = ctl({u"undo"_s});
    QVERIFY2(undone.exitCode == 0, qPrintable(described(undone)));
    QTRY_VERIFY_WITH_TIMEOUT(status()[u"nodes"][0][u"shards"].toInt() > 0, 60'000);
    finish(engine, run(u"plans"_s));
    QCOMPARE(results(u"plans"_s), expected_);
}

void ReshardTest::rescalingToOneShard_isUndone_soThatEachNodeHasItsSlotsAgain()
{
    const auto places = [this] {
        QStringList all;
        const QJsonObject now = parseJson(ctl({u"status"_s, u"--json"_s}).out);
        for (const QJsonValue& plan : now[u"plans"].toArray())
            if (plan[u"left"].toInt() > 0) return all;
        for (const QJsonValue& shard : now[u"shards"].toArray())
            all.append(QString::fromUtf8(QJsonDocument(shard[u"slots"].toArray()).toJson())
                       + QString::number(shard[u"node"].toInt()));
        all.sort();
        return all;
    };
    QStringList arguments = run(u"back"_s, kSlowRate);
    arguments[arguments.indexOf(u"--shards"_s) + 1] = u"6"_s;
    RunningProgram engine(arguments);
    QTRY_COMPARE_WITH_TIMEOUT(places().size(), 6, 60'000);
    const QStringList before = places();
    QCOMPARE(ctl({u"reshard"_s, u"1"_s}).exitCode, 0);
    QTRY_COMPARE_WITH_TIMEOUT(places().size(), 1, 60'000);
    QCOMPARE(ctl({u"undo"_s}).exitCode, 0);
    QTRY_COMPARE_WITH_TIMEOUT(places(), before, 60'000);
    finish(engine, arguments);
    QCOMPARE(results(u"back"_s), expected_);
}

void ReshardTest::oneKey_dealtOutToSeveralShards_hasOneResult()
{
    const auto shardsNow = [this] {
        return parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"shards"].toArray().size();
    };
    for (int kill = 0; kill < 2; ++kill) {
        RunningProgram engine(run(u"dealt"_s, kSlowRate));
        QTRY_VERIFY_WITH_TIMEOUT(shardsNow() >= 3, 60'000);
        const QStringList isolate{u"isolate"_s, u"k7"_s, u"1"_s, u"--over"_s};
        if (kill == 0) {
            const Outcome dealt = ctl(isolate + QStringList{u"3"_s});
            QVERIFY2(dealt.exitCode == 0, qPrintable(described(dealt)));
            QTRY_COMPARE_WITH_TIMEOUT(shardsNow(), 6, 60'000);
            const Outcome again = ctl(isolate + QStringList{u"3"_s});
            QVERIFY2(again.err.contains("a different --over"), qPrintable(described(again)));
        } else {
            QCOMPARE(shardsNow(), 6);
            QCOMPARE(ctl({u"undo"_s}).exitCode, 0);
            QTRY_COMPARE_WITH_TIMEOUT(shardsNow(), 3, 60'000);
            finish(engine, run(u"dealt"_s));
            break;
        }
        QVERIFY(waitForInput(endpoint(), 3000));
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
        QVERIFY(results(u"dealt"_s, {u"--as-of"_s, u"3000"_s})
                == results(u"plain"_s, {u"--as-of"_s, u"3000"_s}));
    }
    QCOMPARE(results(u"dealt"_s), expected_);
}

void ReshardTest::nodesWithStandbys_mayDieAllTheTime()
{
    const Outcome ended =
        runProgram(run(u"standby"_s)
                   + QStringList{u"--standby"_s, u"all"_s, u"--drill"_s, u"kill-node:400"_s});
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QCOMPARE(results(u"standby"_s), expected_);
}

void ReshardTest::nextStart_mayHaveMoreNodesOrFewer()
{
    QStringList arguments = run(u"nodes"_s, kSlowRate);
    const int nodes = static_cast<int>(arguments.indexOf(u"--nodes"_s)) + 1;
    for (const QString& count : {u"2"_s, u"5"_s, u"1"_s, u"3"_s}) {
        arguments[nodes] = count;
        RunningProgram engine(arguments);
        QVERIFY(waitForInput(endpoint(), 700));
        const QJsonArray now = parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"nodes"].toArray();
        QCOMPARE(now.size(), count.toInt());
        QVERIFY(now.first().toObject()[u"shards"].toInt() > 0);
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
    }
    arguments[arguments.indexOf(u"--rate"_s) + 1] = u"max"_s;
    const Outcome ended = runProgram(arguments);
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QCOMPARE(results(u"nodes"_s), expected_);
}

void ReshardTest::senseless_isRefused()
{
    RunningProgram engine(run(u"refused"_s, kSlowRate));
    QVERIFY(waitForInput(endpoint(), 700));
    for (const QStringList& words :
         {QStringList{u"split"_s, u"77"_s}, QStringList{u"split"_s, u"0"_s, u"9"_s},
          QStringList{u"merge"_s, u"1"_s, u"1"_s}, QStringList{u"merge"_s, u"0"_s, u"77"_s},
          QStringList{u"drain"_s, u"9"_s}, QStringList{u"reshard"_s, u"5000"_s},
          QStringList{u"cancel"_s}, QStringList{u"cancel"_s, u"--shard"_s, u"0"_s},
          QStringList{u"member"_s, u"remove"_s, u"0"_s}}) {
        const Outcome refused = ctl(words);
        QVERIFY2(refused.exitCode != 0, qPrintable(words.join(u' ')));
        QCOMPARE(missingIn(refused.err, {}), QString());
    }
    const Outcome tried = ctl({u"--dry-run"_s, u"split"_s, u"0"_s, u"1"_s});
    QVERIFY2(tried.exitCode == 0 && tried.out.contains("dry run"), qPrintable(described(tried)));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::ReshardTest)
#include "tst_reshard.moc"
