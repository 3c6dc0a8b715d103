// The example script and the example plug-in in the real program, against a computation of their
// results and rows here.
#include "engine/common/base/split_mix.h"
#include "tests/e2e/program.h"
#include "tests/e2e/stream_file.h"

#include <QFile>
#include <QJsonArray>
#include <QTemporaryDir>
#include <QTest>

#include <algorithm>
#include <map>
#include <memory>

namespace foreshard::e2e {
namespace {

using namespace Qt::StringLiterals;

QString example(const QString& name)
{
    return QStringLiteral(FORESHARD_SOURCE_DIR "/resources/examples/") + name;
}

struct Expected {
    QByteArray results = "key,records,rises,last,note\n";
    QByteArrayList rows;  // "offset,key,cells", sorted
};

// Key, value and note are the last three fields.
Expected risesIn(const QByteArray& csv, const QByteArray& deadKey = {})
{
    struct Key {
        int records = 0, rises = 0, last = 0;
        QByteArray note = "none";
        QByteArray cells() const
        {
            return ',' + QByteArray::number(records) + ',' + QByteArray::number(rises) + ','
                   + QByteArray::number(last) + ',' + note;
        }
    };
    std::map<QByteArray, Key> keys;
    Expected expected;
    const QByteArrayList lines = csv.trimmed().split('\n');
    for (qsizetype offset = 1; offset < lines.size(); ++offset) {
        const QByteArrayList fields = lines[offset].trimmed().split(',').last(3);
        if (fields[0] == deadKey) continue;
        Key& key = keys[fields[0]];
        const int before = std::exchange(key.last, fields[1].toInt());
        if (++key.records == 1 || key.last <= before) continue;
        ++key.rises;
        key.note = fields[2];
        expected.rows += QByteArray::number(offset) + ',' + fields[0] + key.cells();
    }
    for (const auto& [name, key] : keys)
        expected.results += name + key.cells() + '\n';
    std::sort(expected.rows.begin(), expected.rows.end());
    return expected;
}

// One of them has the key "bad".
QByteArray madeRows(int rows)
{
    SplitMix64 random(9);
    QByteArray csv = "key,value,note\n";
    for (int row = 0; row < rows; ++row) {
        if (row == rows / 2) csv += "bad,1,x\n";
        csv += 'k' + QByteArray::number(random.below(300)) + ',';
        csv += QByteArray::number(random.below(100)) + ',' + QByteArray(1 + row % 30, 'n') + '\n';
    }
    return csv;
}

}  // namespace

class UserOperatorsTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }
    void both_withKillsSplitsAndMerges_areExact_data();
    void both_withKillsSplitsAndMerges_areExact();
    void badCode_losesThatRecordOnly_data();
    void badCode_losesThatRecordOnly();
    void script_isKeptWithTheData_andAnotherOneIsRefused();
    void script_withStateInAGlobal_isRefusedBeforeAnythingIsMade();

private:
    QString at(const QString& name) const { return folder_->filePath(name); }
    QString script() const { return u"lua:"_s + example(u"rises.lua"_s); }
    QString library() const { return built_.filePath(u"rises.so"_s); }
    QString plugin() const { return u"plugin:"_s + library(); }
    QString endpoint() const { return u"ipc://"_s + at(u"e.sock"_s); }
    void write(const QString& name, const QByteArray& bytes) const
    {
        QFile file(at(name));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(bytes);
    }
    QStringList run(const QString& keyed) const
    {
        return u"run --key key --until-end --predictor off --shards 4 --nodes 3"_s.split(u' ')
               << u"--source"_s << u"csv:"_s + at(u"in.csv"_s) << u"--data"_s << at(u"data"_s)
               << u"--sink"_s << u"csv:"_s + at(u"out.csv"_s) << u"--operator"_s << keyed;
    }
    QByteArray ask(const QString& words) const
    {
        const Outcome outcome = runProgram(words.split(u' ') << u"--data"_s << at(u"data"_s));
        return outcome.exitCode == 0 ? outcome.out : outcome.err;
    }
    // Those that begin with `name`, if any, without it.
    QByteArrayList sinkRows(const QByteArray& name = {}) const;
    bool reshard(bool split) const;

    QTemporaryDir built_;
    std::unique_ptr<QTemporaryDir> folder_;
};

QByteArrayList UserOperatorsTest::sinkRows(const QByteArray& name) const
{
    QFile file(at(u"out.csv"_s));
    QByteArrayList rows;
    if (!file.open(QIODevice::ReadOnly)) return rows;
    for (file.readLine(); !file.atEnd();) {
        QByteArrayList fields = file.readLine().split(',').mid(4);
        fields.removeLast();
        if (name.isEmpty() || fields.takeAt(2) == name) rows += fields.join(',');
    }
    std::sort(rows.begin(), rows.end());
    return rows;
}

bool UserOperatorsTest::reshard(bool split) const
{
    const auto ctl = [this](const QStringList& words) {
        return runProgram(QStringList{u"ctl"_s, u"--connect"_s, endpoint()} + words);
    };
    const QJsonArray shards = parseJson(ctl({u"status"_s, u"--json"_s}).out)[u"shards"].toArray();
    if (shards.size() < 2) return false;
    const auto id = [&](int i) { return QString::number(shards.at(i)[u"id"].toInt()); };
    return (split ? ctl({u"split"_s, id(0), u"1"_s}) : ctl({u"merge"_s, id(0), id(1)})).exitCode
           == 0;
}

void UserOperatorsTest::initTestCase()
{
    const Outcome built = runOther(
        u"cc"_s, u"-O2 -shared -fPIC -std=c99 -Wall -Wextra -pedantic -Werror -o"_s.split(u' ')
                     << library() << example(u"rises.c"_s)
                     << QStringLiteral("-I" FORESHARD_SOURCE_DIR "/resources/include"));
    QVERIFY2(built.exitCode == 0, qPrintable(described(built)));
    QVERIFY(QFile::setPermissions(library(), QFile::ReadOwner));
}

void UserOperatorsTest::both_withKillsSplitsAndMerges_areExact_data()
{
    QTest::addColumn<QByteArray>("csv");
    QTest::newRow("generated") << madeRows(30'000);
    QTest::newRow("reviews") << reviews().bytes.replace("vendorId,rating,date", "key,value,note");
}

void UserOperatorsTest::both_withKillsSplitsAndMerges_areExact()
{
    QFETCH(const QByteArray, csv);
    if (csv.isEmpty()) QSKIP("reviews.csv is not beside the sources");
    write(u"in.csv"_s, csv);
    const QStringList words = run(script())
                              << u"--operator"_s << plugin() << u"--listen"_s << endpoint();
    QStringList troubled = words + u"--drill kill-node:300 --rate"_s.split(u' ')
                           << QString::number(csv.count('\n') / 5);
    troubled.removeOne(u"--until-end"_s);
    for (int kill = 0; kill < 4; ++kill) {
        RunningProgram program(troubled);
        bool accepted = false;
        for (int tries = 0; !accepted && tries < 100 && !program.waitForEnd(100); ++tries)
            accepted = reshard(kill % 2 == 0);
        QVERIFY2(!program.waitForEnd(300 + 70 * kill),
                 qPrintable(program.running() ? QString() : described(program.outcome())));
        QVERIFY(accepted);
        program.kill();
        program.waitForEnd(5000);
    }
    const Outcome outcome = runProgram(words);
    QVERIFY2(outcome.exitCode == 0, qPrintable(described(outcome)));
    const Expected expected = risesIn(csv);
    for (const QString& name : {u"lua"_s, u"plugin"_s}) {
        QCOMPARE(ask(u"results --format csv --operator "_s + name), expected.results);
        QCOMPARE(sinkRows(name.toUtf8()), expected.rows);
    }
}

void UserOperatorsTest::badCode_losesThatRecordOnly_data()
{
    QTest::addColumn<QString>("keyed");
    QTest::addColumn<QString>("reason");
    QTest::addColumn<int>("restarts");
    QTest::newRow("script fails") << script() + u"?config=fail:bad"_s << u"on purpose"_s << 0;
    QTest::newRow("script loops") << script() + u"?config=hang:bad"_s << u"million steps"_s << 0;
    QTest::newRow("plug-in fails") << plugin() + u"?config=fail:bad"_s << u"on purpose"_s << 0;
    QTest::newRow("plug-in crashes") << plugin() + u"?config=crash:bad"_s << u"SIGSEGV"_s << 3;
    QTest::newRow("plug-in hangs") << plugin() + u"?config=hang:bad"_s << u"bad"_s << 3;
}

void UserOperatorsTest::badCode_losesThatRecordOnly()
{
    QFETCH(const QString, keyed);
    QFETCH(const QString, reason);
    QFETCH(const int, restarts);
    const QByteArray csv = madeRows(3000);
    write(u"in.csv"_s, csv);
    const Outcome outcome =
        runProgram(run(keyed) << u"--operator-timeout"_s << (restarts > 0 ? u"0.5"_s : u"10"_s));
    QVERIFY2(outcome.exitCode == 0, qPrintable(described(outcome)));
    QCOMPARE(outcome.err.count("restarting automatically"), restarts);
    const Expected expected = risesIn(csv, "bad");
    QCOMPARE(ask(u"results --format csv"_s), expected.results);
    QCOMPARE(sinkRows(), expected.rows);
    const QByteArray letters = ask(u"deadletter --json"_s);
    QCOMPARE(parseJson(letters)[u"dead_letters"].toArray().size(), 1);
    QVERIFY2(letters.contains(reason.toUtf8()), letters.constData());
}

void UserOperatorsTest::script_isKeptWithTheData_andAnotherOneIsRefused()
{
    const QStringList words = run(u"lua:"_s + at(u"s.lua"_s));
    write(u"in.csv"_s, "key\na\na\n");
    write(u"s.lua"_s, "columns = {{c = 0}} function apply(state) state.c = state.c + 1 end");
    QCOMPARE(runProgram(words).exitCode, 0);
    write(u"s.lua"_s, "columns = {{c = 0}} function apply(state) state.c = state.c + 2 end");
    const Outcome other = runProgram(words);
    QVERIFY2(other.exitCode > 0 && other.err.contains("checksum"), qPrintable(described(other)));
    QVERIFY(QFile::remove(at(u"s.lua"_s)));
    QCOMPARE(ask(u"results --format csv"_s), "key,c\na,2\n");
}

void UserOperatorsTest::script_withStateInAGlobal_isRefusedBeforeAnythingIsMade()
{
    write(u"in.csv"_s, "key\na\n");
    write(u"s.lua"_s, "columns = {{c = 0}} n = 0\nfunction apply() n = n + 1 end");
    const Outcome outcome = runProgram(run(u"lua:"_s + at(u"s.lua"_s)));
    QCOMPARE(missingIn(outcome.err, {"s.lua:2", "global 'n'", "declare a column"}), QString());
    QVERIFY(outcome.exitCode > 0 && !QFile::exists(at(u"data"_s)));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::UserOperatorsTest)
#include "tst_user_operators.moc"
