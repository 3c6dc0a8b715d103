// `run --scenario`: what a demo does to its cluster leaves its marks, and says that it is no real
// fault.
#include "tests/e2e/program.h"

#include <QJsonArray>
#include <QTemporaryDir>
#include <QtTest>

#include <algorithm>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {

namespace {

// An engine that plays a scenario with a tenth of the usual records.
struct Demo {
    explicit Demo(const QString& scenario)
        : engine({u"run"_s, u"--scenario"_s, scenario, u"--source"_s, u"synth:shop?rate=5000"_s,
                  u"--data"_s, folder.filePath(u"data"_s), u"--listen"_s, endpoint(),
                  u"--predictor"_s, u"off"_s})
    {
    }
    QString endpoint() const { return u"ipc://"_s + folder.filePath(u"e"_s); }
    QByteArray ctl(const QStringList& words) const
    {
        return runProgram(QStringList{u"ctl"_s, u"--connect"_s, endpoint()} + words).out;
    }
    QJsonObject status() const { return parseJson(ctl({u"status"_s, u"--json"_s})); }
    int end()
    {
        engine.terminate();
        return engine.waitForEnd(20'000) ? engine.outcome().exitCode : -1;
    }

    QTemporaryDir folder;
    RunningProgram engine;
};

}  // namespace

class ScenarioTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void kill_isRecoveredFrom_andNamesItsReason();
    void hotKey_makesItsShardHigh();
    void wrongNameOrSource_isRefused_data();
    void wrongNameOrSource_isRefused();
};

void ScenarioTest::kill_isRecoveredFrom_andNamesItsReason()
{
    Demo demo(u"kill"_s);
    QTRY_VERIFY_WITH_TIMEOUT(demo.status()[u"recovery_count"].toInteger() > 0, 60'000);
    const QByteArray events = demo.ctl({u"events"_s});
    QVERIFY2(events.contains("scenario: node 1 was killed"), events.constData());
    QCOMPARE(demo.end(), 0);
}

void ScenarioTest::hotKey_makesItsShardHigh()
{
    Demo demo(u"hot-key"_s);
    const auto isSeen = [&demo] {
        const QJsonArray shards = demo.status()[u"shards"].toArray();
        return std::any_of(shards.begin(), shards.end(), [](const QJsonValue& shard) {
            const QJsonObject busiest = shard[u"busiest_key"].toObject();
            return shard[u"class"] == u"high"_s && busiest[u"key"] == u"toys-0005"_s
                   && busiest[u"share"].toDouble() > 0.5;
        });
    };
    QTRY_VERIFY_WITH_TIMEOUT(isSeen(), 60'000);
    QCOMPARE(demo.end(), 0);
}

void ScenarioTest::wrongNameOrSource_isRefused_data()
{
    QTest::addColumn<QStringList>("flags");
    QTest::addColumn<QByteArray>("says");
    QTest::newRow("name") << QStringList{u"--scenario"_s, u"flash-sail"_s}
                          << QByteArray("did you mean 'flash-sale'?");
    QTest::newRow("source") << QStringList{u"--scenario"_s, u"kill"_s, u"--source"_s,
                                           u"synth:mixed"_s}
                            << QByteArray("remove --source");
    QTest::newRow("pace") << QStringList{u"--scenario"_s, u"kill"_s, u"--source"_s,
                                         u"synth:shop?rate=0"_s}
                          << QByteArray("add a rate");
    QTest::newRow("neither") << QStringList{u"--nodes"_s, u"2"_s} << QByteArray("--source");
}

void ScenarioTest::wrongNameOrSource_isRefused()
{
    QFETCH(QStringList, flags);
    QFETCH(QByteArray, says);
    const QTemporaryDir folder;
    const Outcome refused =
        runProgram(QStringList{u"run"_s, u"--data"_s, folder.filePath(u"data"_s)} + flags);
    QCOMPARE(refused.exitCode, 2);
    const QString wrong = missingIn(refused.err, {says});
    QVERIFY2(wrong.isEmpty(), qPrintable(wrong));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::ScenarioTest)
#include "tst_scenario.moc"
