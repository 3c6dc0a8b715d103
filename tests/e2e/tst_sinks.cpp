// Outputs of the real program in a file, with the engine and the sink killed at random moments:
// every row must be there once, and in order. FORESHARD_E2E_SEED sets the moments.
#include "engine/common/base/split_mix.h"
#include "tests/e2e/program.h"
#include "tests/support/small_mount.h"

#include <QDir>
#include <QFile>
#include <QJsonDocument>
#include <QTemporaryDir>
#include <QtTest>

#include <algorithm>
#include <map>
#include <memory>

namespace foreshard::e2e {
namespace {

constexpr int kRecords = 40'000;
constexpr int kKeys = 300;

struct Row {
    int shard = 0;
    qint64 n = 0, offset = 0, count = 0;
    int i = 0, of = 0;
    QByteArray key;
    double sum = 0;
};

std::vector<Row> rowsOf(const QString& path)
{
    QFile file(path);
    std::vector<Row> rows;
    if (!file.open(QIODevice::ReadOnly)) return rows;
    while (!file.atEnd()) {
        const QJsonObject json = parseJson(file.readLine());
        Row row;
        row.shard = json[u"shard"].toInt(-1);
        row.n = json[u"n"].toInteger();
        row.i = json[u"i"].toInt();
        row.of = json[u"of"].toInt();
        row.offset = json[u"offset"].toInteger();
        row.key = json[u"key"].toString().toUtf8();
        row.count = json[u"count"].toInteger();
        row.sum = json[u"sum"].toDouble();
        rows.push_back(row);
    }
    return rows;
}

}  // namespace

class SinksTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }
    void engineAndSink_killedInTurn_putEveryRowOutOnce_data();
    void engineAndSink_killedInTurn_putEveryRowOutOnce();
    void sinkProcessOnAFullDisk_isWaitedFor_andPutsEveryRowOutOnce();
    void sinkFile_cutOrRenamedWhileItIsWritten_isNamed_data();
    void sinkFile_cutOrRenamedWhileItIsWritten_isNamed();
    void sinkThatIsTheSource_isRefused();
    void sinkThatIsNoFile_isRefused();
    void otherSink_onTheSameData_isRefused();
    void foreignFile_isRefused();

private:
    QString path(const char* name) const { return folder_->filePath(QString::fromLatin1(name)); }
    QStringList runWith(const QString& sink) const;
    static QStringList atFullSpeed(QStringList arguments)
    {
        arguments[arguments.indexOf(QStringLiteral("--rate")) + 1] = QStringLiteral("max");
        return arguments;
    }
    // What is wrong with the rows of the file; empty when nothing is.
    QString wrong(const char* file = "out") const;
    // A file on a disk of 1 MiB, which is too small for all rows.
    QString pathOnSmallDisk(const QString& name) const
    {
        QDir().mkpath(path("small"));
        return path("small/") + name;
    }

    std::uint64_t seed_ = 1;
    QTemporaryDir streams_;
    QString input_;
    std::vector<std::pair<QByteArray, double>> records_;
    std::unique_ptr<QTemporaryDir> folder_;
};

void SinksTest::initTestCase()
{
    seed_ =
        static_cast<std::uint64_t>(std::max(1, qEnvironmentVariableIntValue("FORESHARD_E2E_SEED")));
    SplitMix64 random(seed_);
    input_ = streams_.filePath(QStringLiteral("in.csv"));
    QFile file(input_);
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write("key,value\n");
    for (int i = 0; i < kRecords; ++i) {
        const QByteArray key = "key " + QByteArray::number(random.below(kKeys));
        const double value = static_cast<double>(random.below(4000)) / 4;
        file.write(key + ',' + QByteArray::number(value) + '\n');
        records_.emplace_back(key, value);
    }
}

QStringList SinksTest::runWith(const QString& sink) const
{
    return {QStringLiteral("run"),
            QStringLiteral("--source"),
            QStringLiteral("csv:") + input_,
            QStringLiteral("--key"),
            QStringLiteral("key"),
            QStringLiteral("--value"),
            QStringLiteral("value"),
            QStringLiteral("--nodes"),
            QStringLiteral("3"),
            QStringLiteral("--shards"),
            QStringLiteral("8"),
            QStringLiteral("--data"),
            path("data"),
            QStringLiteral("--rate"),
            QString::number(kRecords / 4),
            QStringLiteral("--predictor"),
            QStringLiteral("off"),
            QStringLiteral("--until-end"),
            QStringLiteral("--report"),
            path("report.json"),
            QStringLiteral("--sink"),
            sink};
}

QString SinksTest::wrong(const char* file) const
{
    const std::vector<Row> rows = rowsOf(path(file));
    if (rows.size() != records_.size())
        return QStringLiteral("%1 rows for %2 records").arg(rows.size()).arg(records_.size());
    std::map<int, Row> lastOf;                            // shard
    std::map<QByteArray, std::pair<qint64, double>> key;  // count and sum so far
    for (const Row& row : rows) {
        const QString where =
            QStringLiteral("shard %1, frame %2, row %3").arg(row.shard).arg(row.n).arg(row.i);
        const Row last = lastOf.contains(row.shard) ? lastOf[row.shard] : Row{};
        const bool next = row.n == last.n && row.i == last.i + 1 && row.of == last.of;
        const bool first = row.n > last.n && row.i == 1 && last.i == last.of;
        if (!next && !first) return where + QStringLiteral(" is out of turn");
        lastOf[row.shard] = row;
        // Offset 0 is the header line.
        const auto& [wantedKey, value] = records_.at(static_cast<std::size_t>(row.offset - 1));
        auto& [count, sum] = key[row.key];
        ++count;
        sum += value;
        if (row.key != wantedKey || row.count != count || row.sum != sum)
            return where + QStringLiteral(" is not what its record makes");
    }
    return {};
}

void SinksTest::engineAndSink_killedInTurn_putEveryRowOutOnce_data()
{
    QTest::addColumn<QString>("mode");
    QTest::newRow("committed") << QStringLiteral("committed");
    QTest::newRow("immediate") << QStringLiteral("immediate");
}

void SinksTest::engineAndSink_killedInTurn_putEveryRowOutOnce()
{
    QFETCH(QString, mode);
    const QString endpoint = QStringLiteral("ipc://") + path("sink.sock");
    const QStringList sinkArguments = {QStringLiteral("sink"), QStringLiteral("--listen"), endpoint,
                                       QStringLiteral("--out"),
                                       QStringLiteral("jsonl:") + path("out")};
    const QStringList arguments =
        runWith(QStringLiteral("zmq:") + endpoint + QStringLiteral("?mode=") + mode);
    SplitMix64 random(seed_ + 1);
    auto sink = std::make_unique<RunningProgram>(sinkArguments);
    auto engine = std::make_unique<RunningProgram>(arguments);
    int kills = 0;
    for (int turn = 0; turn < 10; ++turn) {
        if (engine->waitForEnd(100 + static_cast<int>(random.below(500)))) break;
        auto& victim = turn % 2 == 0 ? sink : engine;
        victim->kill();
        QVERIFY(victim->waitForEnd(10'000));
        victim = std::make_unique<RunningProgram>(turn % 2 == 0 ? sinkArguments : arguments);
        ++kills;
    }
    QVERIFY(kills >= 4);
    QVERIFY2(engine->waitForEnd(60'000), "the engine waits for something");
    const Outcome last = engine->outcome();
    QVERIFY2(last.exitCode == 0, qPrintable(described(last)));
    QCOMPARE(wrong(), QString());
    sink->terminate();
    QVERIFY(sink->waitForEnd(10'000));
    qInfo("%d kills", kills);
}

void SinksTest::sinkProcessOnAFullDisk_isWaitedFor_andPutsEveryRowOutOnce()
{
    const QString file = pathOnSmallDisk(QStringLiteral("out"));
    test::SmallMount mount(path("small").toStdString(), "1m");
    FS_NEED_MOUNT(mount);
    const QString endpoint = QStringLiteral("ipc://") + path("sink.sock");
    RunningProgram sink({QStringLiteral("sink"), QStringLiteral("--listen"), endpoint,
                         QStringLiteral("--out"), QStringLiteral("jsonl:") + file});
    RunningProgram engine(runWith(QStringLiteral("zmq:") + endpoint));
    QVERIFY(
        sink.waitForError("is full: free some space, and writing resumes automatically", 20'000));
    QVERIFY(!engine.waitForEnd(4000));
    QVERIFY(mount.change("size=64m"));
    QVERIFY(sink.waitForError("disk space is available again", 20'000));
    QVERIFY2(engine.waitForEnd(60'000), "the engine waits for something");
    const Outcome last = engine.outcome();
    QVERIFY2(last.exitCode == 0, qPrintable(described(last)));
    QCOMPARE(wrong("small/out"), QString());
    sink.terminate();
    QVERIFY(sink.waitForEnd(10'000));
    QCOMPARE(sink.outcome().exitCode, 0);
}

void SinksTest::sinkFile_cutOrRenamedWhileItIsWritten_isNamed_data()
{
    QTest::addColumn<QString>("command");
    QTest::addColumn<QString>("said");
    const auto row = [](const char* name, const char* command, const char* said) {
        QTest::newRow(name) << QString::fromLatin1(command) << QString::fromLatin1(said);
    };
    row("emptied", ": > rows", "was truncated or overwritten");
    row("cut to 100 bytes", "truncate -s 100 rows", "was truncated or overwritten");
    row("cut by a few bytes", "truncate -s -5 rows", "was truncated or overwritten");
    row("renamed", "mv rows rows.1", "deleted or renamed");
    // At no moment is there none.
    row("renamed, and a new one there", "ln rows rows.1; : > new; mv new rows",
        "was truncated or overwritten");
}

void SinksTest::sinkFile_cutOrRenamedWhileItIsWritten_isNamed()
{
    QFETCH(QString, command);
    QFETCH(QString, said);
    RunningProgram engine(runWith(QStringLiteral("jsonl:") + path("rows")));
    QTRY_VERIFY_WITH_TIMEOUT(QFileInfo(path("rows")).size() > 900'000, 20'000);
    const QString there = QStringLiteral("cd \"$1\"; ") + command;
    QCOMPARE(runOther(QStringLiteral("bash"),
                      {QStringLiteral("-c"), there, QStringLiteral("sh"), folder_->path()})
                 .exitCode,
             0);
    QVERIFY(engine.waitForEnd(30'000));
    const Outcome outcome = engine.outcome();
    QVERIFY2(outcome.exitCode == 4, qPrintable(described(outcome)));
    QCOMPARE(missingIn(outcome.err, {said.toLatin1().constData()}), QString());
    // The next start does not take it for whole either; what no checkpoint counts on it sends
    // again.
    const Outcome again = runProgram(runWith(QStringLiteral("jsonl:") + path("rows")));
    QVERIFY2(again.exitCode == 0 || again.exitCode == 3 || again.exitCode == 4,
             qPrintable(described(again)));
    if (again.exitCode == 0) QCOMPARE(wrong("rows"), QString());
}

void SinksTest::sinkThatIsTheSource_isRefused()
{
    const QString linked = path("linked");
    QVERIFY(QFile::link(input_, linked));
    QFile source(input_);
    QVERIFY(source.open(QIODevice::ReadOnly));
    const QByteArray before = source.readAll();
    for (const QString& sink : {input_, linked}) {
        const Outcome outcome = runProgram(runWith(QStringLiteral("csv:") + sink));
        QVERIFY2(outcome.exitCode == 2, qPrintable(described(outcome)));
        QCOMPARE(missingIn(outcome.err, {"is also the source"}), QString());
    }
    QVERIFY(source.seek(0));
    QCOMPARE(source.readAll(), before);
}

void SinksTest::sinkThatIsNoFile_isRefused()
{
    const QString pipe = path("pipe");
    QCOMPARE(runOther(QStringLiteral("mkfifo"), {pipe}).exitCode, 0);
    for (const QString& sink : {pipe, QStringLiteral("/dev/null")}) {
        const Outcome outcome = runProgram(runWith(QStringLiteral("jsonl:") + sink));
        QVERIFY2(outcome.exitCode == 2, qPrintable(described(outcome)));
        QCOMPARE(missingIn(outcome.err, {"use a regular file"}), QString());
        QVERIFY(!QFile::exists(sink + QStringLiteral(".lock")));
    }
}

void SinksTest::otherSink_onTheSameData_isRefused()
{
    const Outcome first = runProgram(atFullSpeed(runWith(QStringLiteral("csv:") + path("rows"))));
    QVERIFY2(first.exitCode == 0, qPrintable(described(first)));
    for (const char* other : {"null:", "csv:elsewhere"}) {
        const Outcome again = runProgram(runWith(QString::fromLatin1(other)));
        QCOMPARE(again.exitCode, 2);
        QCOMPARE(missingIn(again.err, {"--sink csv:", "another --data"}), QString());
    }
}

void SinksTest::foreignFile_isRefused()
{
    QFile file(path("diary"));
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write("mine\n");
    file.close();
    const Outcome outcome = runProgram(runWith(QStringLiteral("jsonl:") + path("diary")));
    QCOMPARE(outcome.exitCode, 2);
    QCOMPARE(missingIn(outcome.err, {"is not overwritten"}), QString());
    QVERIFY(file.open(QIODevice::ReadOnly));
    QCOMPARE(file.readAll(), QByteArray("mine\n"));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::SinksTest)
#include "tst_sinks.moc"
