// What an operator asks about decisions: drills with their cards, why a shard was as it was, and
// what a plan would have done.
#include "tests/e2e/program.h"

#include <QJsonArray>
#include <QTemporaryDir>
#include <QtTest>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {

class DecisionsTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void drills_tellHowTheClusterCameThrough();
    void why_saysWhatWasDecided_andFromWhat();
    void rehearse_showsWhatAPlanWouldHaveDone();
    void nonsense_isRefused();
    void cleanupTestCase();

private:
    QString data() const { return folder_.filePath(u"data"_s); }
    QString endpoint() const { return u"ipc://"_s + folder_.filePath(u"e"_s); }
    Outcome ctl(const QString& words) const
    {
        return runProgram(QStringList{u"ctl"_s, u"--connect"_s, endpoint()} + words.split(u' '));
    }
    Outcome ask(const QStringList& words) const
    {
        return runProgram(words + QStringList{u"--data"_s, data()});
    }

    QTemporaryDir folder_;
    std::unique_ptr<RunningProgram> engine_;
};

void DecisionsTest::initTestCase()
{
    engine_ = std::make_unique<RunningProgram>(QStringList{
        u"run"_s, u"--source"_s, u"synth:mixed?rate=3000"_s, u"--data"_s, data(), u"--operator"_s,
        u"work"_s, u"--listen"_s, endpoint(), u"--predictor"_s, u"off"_s});
    QTRY_VERIFY_WITH_TIMEOUT(
        parseJson(ctl(u"status --json"_s).out)[u"records_applied"].toInteger() > 6000, 30'000);
}

void DecisionsTest::drills_tellHowTheClusterCameThrough()
{
    const Outcome killed = ctl(u"drill kill-node 1 --json"_s);
    QVERIFY2(killed.exitCode == 0, qPrintable(described(killed)));
    const QJsonObject card = parseJson(killed.out)[u"drill"].toObject();
    QVERIFY(card[u"over"].toBool());
    QCOMPARE(card[u"shards"].toInt(), 4);
    QCOMPARE(card[u"frames_lost"].toInt(), 0);
    QCOMPARE(card[u"promised_ms"].toInt(), 1000);
    QVERIFY(card[u"total_ms"].toInt() < 1000);
    QCOMPARE(ctl(u"checkpoint 2"_s).exitCode, 0);
    const auto isSaved = [this] {
        const QJsonObject shards = parseJson(ctl(u"shards --json"_s).out);
        return shards[u"shards"][2][u"last_checkpoint"].isObject();
    };
    QTRY_VERIFY_WITH_TIMEOUT(isSaved(), 60'000);
    for (const char* drill : {"lose-checkpoint 2", "delay-box 0", "freeze-node 3"}) {
        const Outcome done = ctl(u"drill "_s + QString::fromLatin1(drill));
        QVERIFY2(done.exitCode == 0, qPrintable(described(done)));
        QVERIFY(done.out.contains("after") || done.out.contains("after the fault ended"));
    }
    QCOMPARE(ctl(u"drills"_s).out.count('\n'), 4);
}

void DecisionsTest::why_saysWhatWasDecided_andFromWhat()
{
    const Outcome why = ask({u"why"_s, u"--shard"_s, u"2"_s});
    QVERIFY2(why.exitCode == 0, qPrintable(described(why)));
    for (const char* part : {"shard 2 at ", "load: ", "recovery target 1.00 s", "based on"})
        QVERIFY2(why.out.contains(part), why.out.constData());
    const QJsonObject json = parseJson(ask({u"why"_s, u"--shard"_s, u"2"_s, u"--json"_s}).out);
    QVERIFY(!json[u"decisions"].toArray().isEmpty());
}

void DecisionsTest::rehearse_showsWhatAPlanWouldHaveDone()
{
    // All that node 0 has goes away.
    QStringList words{u"rehearse"_s, u"--json"_s};
    for (const int shard : {0, 4, 8, 12})
        words << u"move %1 1"_s.arg(shard);
    const Outcome done = ask(words);
    QVERIFY2(done.exitCode == 0, qPrintable(described(done)));
    const QJsonObject json = parseJson(done.out);
    const auto loadOf = [&json](const char* when) {
        return json[QString::fromLatin1(when)][u"nodes"][0][u"mean"].toDouble();
    };
    QVERIFY(loadOf("as_it_was") > 0.01);
    QVERIFY(loadOf("with_the_plan") < loadOf("as_it_was") / 2);
}

void DecisionsTest::nonsense_isRefused()
{
    QCOMPARE(ask({u"why"_s, u"--shard"_s, u"99"_s}).exitCode, 1);
    QCOMPARE(ask({u"why"_s, u"--shard"_s, u"2"_s, u"--at"_s, u"tomorrow"_s}).exitCode, 2);
    QCOMPARE(ask({u"rehearse"_s, u"move 1"_s}).exitCode, 2);
    QCOMPARE(ask({u"rehearse"_s, u"move 1 99"_s}).exitCode, 1);
    QCOMPARE(ctl(u"drill kill-node 9"_s).exitCode, 1);
    QCOMPARE(ctl(u"drill kill-everything"_s).exitCode, 1);
    QCOMPARE(ctl(u"accept 77"_s).exitCode, 1);
    QCOMPARE(ctl(u"policy promise:soon"_s).exitCode, 2);
}

void DecisionsTest::cleanupTestCase()
{
    engine_->terminate();
    QVERIFY(engine_->waitForEnd(20'000));
    QCOMPARE(engine_->outcome().exitCode, 0);
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::DecisionsTest)
#include "tst_decisions.moc"
