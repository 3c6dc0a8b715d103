// An engine whose control log has three members: control goes on when the one that leads ends, and
// nothing is lost or counted twice, whoever is killed.
#include "tests/e2e/program.h"
#include "tests/e2e/stream_file.h"

#include <QDir>
#include <QElapsedTimer>
#include <QJsonArray>
#include <QTemporaryDir>
#include <QtTest>

#include <algorithm>

namespace foreshard::e2e {
namespace {

using namespace Qt::StringLiterals;

constexpr int kRecords = 40'000;

}  // namespace

class MembersTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void leader_killedAgainAndAgain_costsNoRecord();
    void leader_thatNobodyHears_costsNoRecord();
    void process_killed_goesOnWithAllMembers();
    void directoryOfOneMember_getsTheOthers_andKeepsThem();
    void member_comesAndGoes_whileTheStreamRuns();
    void membersInProcessesOfTheirOwn_keepTheLogThroughKills();

private:
    QString at(const QString& name) const { return folder_.filePath(name); }
    // Without the predictor, which loads LibTorch.
    QStringList run(const QString& data) const
    {
        return runWithPredictor(data) << u"--predictor"_s << u"off"_s;
    }
    QStringList runWithPredictor(const QString& data) const
    {
        return {u"run"_s,         u"--source"_s, u"csv:"_s + at(u"in.csv"_s),
                u"--key"_s,       u"key"_s,      u"--value"_s,
                u"value"_s,       u"--data"_s,   at(data),
                u"--until-end"_s, u"--rate"_s,   u"8000"_s,
                u"--listen"_s,    endpoint()};
    }
    QString endpoint() const { return u"ipc://"_s + at(u"e.sock"_s); }
    Outcome ctl(const QStringList& words) const
    {
        return runProgram(QStringList{u"ctl"_s, u"--connect"_s, endpoint()} + words);
    }
    QStringList member(int number) const
    {
        const QString text = QString::number(number);
        return {u"member"_s, u"--join"_s, u"ipc://"_s + at(u"m.sock"_s), u"--number"_s,
                text,        u"--data"_s, at(u"member-"_s + text)};
    }
    // How many members say that they follow with the whole log.
    int followers() const
    {
        const QJsonArray members =
            parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"raft"][u"members"].toArray();
        return static_cast<int>(std::count_if(
            members.begin(), members.end(),
            [](const QJsonValue& member) { return member[u"role"].toString() == u"follower"_s; }));
    }
    QByteArray results(const QString& data) const
    {
        return runProgram({u"results"_s, u"--data"_s, at(data)}).out;
    }

    QTemporaryDir folder_;
    QByteArray expected_;
};

void MembersTest::initTestCase()
{
    QFile file(at(u"in.csv"_s));
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write("key,value\n");
    for (int i = 0; i < kRecords; ++i)
        file.write("k" + QByteArray::number(i * 7919 % 97) + "," + QByteArray::number(i) + "\n");
    file.close();
    QStringList plain = run(u"plain"_s);
    plain[plain.indexOf(u"8000"_s)] = u"max"_s;
    QCOMPARE(runProgram(plain).exitCode, 0);
    expected_ = results(u"plain"_s);
    QVERIFY(expected_.count('\n') > 90);
}

void MembersTest::leader_killedAgainAndAgain_costsNoRecord()
{
    RunningProgram engine(runWithPredictor(u"three"_s) + QStringList{u"--members"_s, u"3"_s});
    int kills = 0;
    while (engine.running()) {
        const Outcome drill = ctl({u"drill"_s, u"--no-wait"_s, u"kill-leader"_s});
        if (drill.exitCode == 0) ++kills;
        engine.waitForEnd(900);
    }
    const Outcome ended = engine.outcome();
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QVERIFY2(kills >= 2, qPrintable(QString::number(kills)));
    QCOMPARE(results(u"three"_s), expected_);
    const Outcome verified = runProgram({u"verify"_s, u"--data"_s, at(u"three"_s)});
    QVERIFY2(verified.exitCode == 0, qPrintable(described(verified)));
}

void MembersTest::leader_thatNobodyHears_costsNoRecord()
{
    RunningProgram engine(run(u"alone"_s) + QStringList{u"--members"_s, u"3"_s});
    QVERIFY(waitForInput(endpoint(), 1000));
    ctl({u"drill"_s, u"--no-wait"_s, u"slow-disk"_s, u"1"_s});
    const Outcome drill = ctl({u"drill"_s, u"--no-wait"_s, u"partition-leader"_s});
    QVERIFY2(drill.exitCode == 0, qPrintable(described(drill)));
    QVERIFY(engine.waitForEnd(60'000));
    const Outcome ended = engine.outcome();
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QCOMPARE(results(u"alone"_s), expected_);
}

void MembersTest::process_killed_goesOnWithAllMembers()
{
    const QStringList arguments = run(u"killed"_s) + QStringList{u"--members"_s, u"3"_s};
    for (int i = 0; i < 3; ++i) {
        RunningProgram engine(arguments);
        QVERIFY(waitForInput(endpoint(), 2000));
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
    }
    const Outcome ended = runProgram(arguments);
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QCOMPARE(results(u"killed"_s), expected_);
}

void MembersTest::directoryOfOneMember_getsTheOthers_andKeepsThem()
{
    {
        RunningProgram engine(run(u"grown"_s));
        QVERIFY(waitForInput(endpoint(), 2000));
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
    }
    const Outcome ended = runProgram(run(u"grown"_s) + QStringList{u"--members"_s, u"3"_s});
    QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    QCOMPARE(results(u"grown"_s), expected_);
    QVERIFY(QDir(at(u"grown/member/2/control"_s)).exists());
    const Outcome fewer = runProgram(run(u"grown"_s) + QStringList{u"--members"_s, u"1"_s});
    QVERIFY(fewer.exitCode != 0 && fewer.err.contains("--members 3"));
}

void MembersTest::member_comesAndGoes_whileTheStreamRuns()
{
    QStringList arguments = run(u"changing"_s) + QStringList{u"--members"_s, u"3"_s};
    // The stream must outlast the changes, also on a busy machine.
    arguments[arguments.indexOf(u"8000"_s)] = u"2500"_s;
    RunningProgram engine(arguments);
    const auto members = [this] {
        return parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"raft"][u"members"].toArray().size();
    };
    const auto change = [this](const QString& how, const QString& which) {
        const Outcome done = ctl({u"member"_s, how, which});
        return done.exitCode == 0 ? QString() : described(done);
    };
    QTRY_COMPARE_WITH_TIMEOUT(members(), 3, 60'000);
    QCOMPARE(change(u"remove"_s, u"2"_s), QString());
    QTRY_COMPARE_WITH_TIMEOUT(members(), 2, 60'000);
    QCOMPARE(change(u"add"_s, u"2"_s), QString());
    QTRY_COMPARE_WITH_TIMEOUT(members(), 3, 60'000);
    QCOMPARE(change(u"replace"_s, u"1"_s), QString());
    QVERIFY(engine.waitForEnd(120'000));
    QCOMPARE(engine.outcome().exitCode, 0);
    QCOMPARE(results(u"changing"_s), expected_);
}

void MembersTest::membersInProcessesOfTheirOwn_keepTheLogThroughKills()
{
    const QStringList arguments =
        run(u"joined"_s) + QStringList{u"--members-at"_s, u"ipc://"_s + at(u"m.sock"_s)};
    RunningProgram second(member(2));
    {
        RunningProgram first(member(1));
        RunningProgram engine(arguments);
        QTRY_COMPARE_WITH_TIMEOUT(followers(), 2, 60'000);
        // With one of the others gone there is a majority.
        first.kill();
        QVERIFY(first.waitForEnd(10'000));
        QVERIFY(!engine.waitForEnd(500));
        engine.kill();
        QVERIFY(engine.waitForEnd(10'000));
    }
    const Outcome alone = runProgram(run(u"joined"_s));
    QVERIFY2(alone.err.contains("--members-at"), qPrintable(described(alone)));
    const Outcome other = runProgram({u"member"_s, u"--join"_s, u"ipc://"_s + at(u"m.sock"_s),
                                      u"--number"_s, u"1"_s, u"--data"_s, at(u"joined"_s)});
    QCOMPARE(other.exitCode, 2);
    {
        // An empty copy under a known number has forgotten what it voted for.
        RunningProgram engine(arguments);
        QDir(at(u"member-1"_s)).removeRecursively();
        const Outcome forgot = runProgram(member(1));
        QVERIFY2(forgot.exitCode == 5 && forgot.err.contains("a different copy"),
                 qPrintable(described(forgot)));
        QVERIFY(engine.waitForEnd(120'000));
        const Outcome ended = engine.outcome();
        QVERIFY2(ended.exitCode == 0, qPrintable(described(ended)));
    }
    QCOMPARE(results(u"joined"_s), expected_);
    second.terminate();
    QVERIFY(second.waitForEnd(10'000));
    QVERIFY2(second.outcome().exitCode == 0, qPrintable(described(second.outcome())));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::MembersTest)
#include "tst_members.moc"
