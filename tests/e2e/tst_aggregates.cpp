// Every function of `--agg` against SQLite, on real streams and a made one: the engine reads them
// with nodes killed and shards moved, and is itself killed three times on the way.
#include "engine/common/base/split_mix.h"
#include "tests/e2e/program.h"
#include "tests/e2e/stream_file.h"

#include <QFile>
#include <QJsonDocument>
#include <QJsonObject>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QtTest>

#include <cmath>
#include <functional>
#include <sqlite3.h>

namespace foreshard::e2e {
namespace {

constexpr double kSeconds = 2.5;  // that a stream lasts: longer than the three lives together

struct Record {
    QByteArray key;
    QByteArray number;  // empty: it has none
    QByteArray text;
};

// What is asked of every stream; %1 is its number, %2 its text.
const QStringList kCalls{QStringLiteral("count"),        QStringLiteral("sum(%1)"),
                         QStringLiteral("avg(%1)"),      QStringLiteral("min(%1)"),
                         QStringLiteral("max(%1)"),      QStringLiteral("stddev(%1)"),
                         QStringLiteral("first(%2)"),    QStringLiteral("last(%2)"),
                         QStringLiteral("distinct(%2)"), QStringLiteral("quantile(%1,0.9)")};
constexpr int kDeviation = 5;
constexpr int kDistinct = 8;
constexpr int kQuantile = 9;

const char* const kQuery =
    "WITH ranked AS (SELECT k, x, row_number() OVER (PARTITION BY k ORDER BY x) AS n,"
    " count(*) OVER (PARTITION BY k) AS c FROM r WHERE x IS NOT NULL),"
    " nth AS MATERIALIZED (SELECT k, min(x) AS x FROM ranked WHERE n >= 0.9 * c GROUP BY k) "
    "SELECT r.k, count(*), sum(r.x), avg(r.x), min(r.x), max(r.x),"
    " sqrt(max(0, sum(r.x * r.x) - sum(r.x) * avg(r.x)) / (count(r.x) - 1)),"
    " (SELECT t FROM r AS f WHERE f.k = r.k AND t IS NOT NULL ORDER BY i LIMIT 1),"
    " (SELECT t FROM r AS f WHERE f.k = r.k AND t IS NOT NULL ORDER BY i DESC LIMIT 1),"
    " count(DISTINCT r.t), min(nth.x) "
    "FROM r LEFT JOIN nth ON nth.k = r.k GROUP BY r.k ORDER BY r.k";

class Database {
public:
    Database() { QVERIFY(sqlite3_open(":memory:", &db_) == SQLITE_OK); }
    ~Database() { sqlite3_close(db_); }
    Database(const Database&) = delete;
    Database& operator=(const Database&) = delete;

    // Calls `row` for each row of the answer.
    void run(const char* sql, const QList<QByteArray>& values = {},
             const std::function<void(sqlite3_stmt*)>& row = {})
    {
        sqlite3_stmt* statement = nullptr;
        if (sqlite3_prepare_v2(db_, sql, -1, &statement, nullptr) != SQLITE_OK)
            QFAIL(sqlite3_errmsg(db_));
        for (int i = 0; i < values.size(); ++i) {
            if (!values[i].isNull())
                sqlite3_bind_text(statement, i + 1, values[i].constData(),
                                  static_cast<int>(values[i].size()), SQLITE_TRANSIENT);
        }
        while (sqlite3_step(statement) == SQLITE_ROW) {
            if (row) row(statement);
        }
        sqlite3_finalize(statement);
    }

private:
    sqlite3* db_ = nullptr;
};

bool near(double a, double b, double relative) { return std::abs(a - b) <= relative * std::abs(b); }

// Empty when the cell is what SQLite says.
QString difference(int call, const QJsonValue& got, sqlite3_stmt* row)
{
    const int column = call + 1;
    const bool null = sqlite3_column_type(row, column) == SQLITE_NULL;
    const double number = sqlite3_column_double(row, column);
    const QString text =
        QString::fromUtf8(reinterpret_cast<const char*>(sqlite3_column_text(row, column)));
    bool same = false;
    if (null)
        same = got.isNull();
    else if (got.isString())
        same = got.toString() == text;
    else if (call == kDistinct && number > 256)
        same = near(got.toDouble(), number, 0.06);
    else if (call == kQuantile)
        same =
            std::abs(got.toDouble()) <= std::abs(number) && near(got.toDouble(), number, 1 / 128.);
    else
        same = near(got.toDouble(), number, call == kDeviation ? 1e-6 : 1e-14);
    if (same) return {};
    return kCalls[call] + QStringLiteral(" is ") + got.toVariant().toString()
           + QStringLiteral(", SQLite says ") + text;
}

}  // namespace

class AggregatesTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void fieldThatIsMissing_countsForNoFunction_whateverTheLineBeforeHad();
    void reviews_areWhatSqliteSays();
    void webServerLog_isWhatSqliteSays();
    void madeStream_withGapsAndQuotes_isWhatSqliteSays();
    void otherAggregates_onTheSameDirectory_areRefused();

private:
    void check(const StreamFile& stream, const QString& number, const QString& text,
               const QList<Record>& records);
};

void AggregatesTest::fieldThatIsMissing_countsForNoFunction_whateverTheLineBeforeHad()
{
    const QTemporaryDir folder;
    QFile file(folder.filePath(QStringLiteral("in.jsonl")));
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write(
        "{\"key\":\"a\",\"v\":5,\"t\":\"x\"}\n{\"key\":\"b\"}\n{\"key\":\"a\"}\n"
        "{\"v\":7,\"t\":\"no key\"}\n{\"key\":\"c\",\"v\":null,\"t\":\"\"}\n");
    file.close();
    const QString data = folder.filePath(QStringLiteral("data"));
    const Outcome run =
        runProgram({QStringLiteral("run"), QStringLiteral("--source"),
                    QStringLiteral("jsonl:") + file.fileName(), QStringLiteral("--agg"),
                    QStringLiteral("count,sum(v),last(v),first(t),distinct(t)"),
                    QStringLiteral("--data"), data, QStringLiteral("--predictor"),
                    QStringLiteral("off"), QStringLiteral("--until-end")});
    QVERIFY2(run.exitCode == 0, qPrintable(described(run)));
    const Outcome results = runProgram({QStringLiteral("results"), QStringLiteral("--data"), data});
    QCOMPARE(results.out.mid(results.out.indexOf('\n') + 1),
             QByteArray("a,2,5,5,x,1\nb,1,,,,0\nc,1,,,,0\n"));
}

void AggregatesTest::check(const StreamFile& stream, const QString& number, const QString& text,
                           const QList<Record>& records)
{
    QTemporaryDir folder;
    const QString data = folder.filePath(QStringLiteral("data"));
    const QString calls =
        kCalls.join(u',').replace(QStringLiteral("%1"), number).replace(QStringLiteral("%2"), text);
    QStringList run{QStringLiteral("run"),
                    QStringLiteral("--data"),
                    data,
                    QStringLiteral("--agg"),
                    calls,
                    QStringLiteral("--until-end"),
                    QStringLiteral("--predictor"),
                    QStringLiteral("off")};
    const QStringList source = stream.fromFile();
    for (int i = 0; i < source.size(); ++i) {
        if (source[i] == QStringLiteral("--value"))
            ++i;
        else
            run += source[i];
    }
    const QStringList busy{
        QStringLiteral("--rate"),  QString::number(int(double(records.size()) / kSeconds)),
        QStringLiteral("--drill"), QStringLiteral("move:90"),
        QStringLiteral("--drill"), QStringLiteral("kill-node:170")};
    for (const int moment : {500, 700, 600}) {
        RunningProgram program(run + busy);
        QVERIFY2(!program.waitForEnd(moment), described(program.outcome()).toUtf8().constData());
        program.kill();
        QVERIFY(program.waitForEnd(10'000));
    }
    const Outcome last = runProgram(run);
    QVERIFY2(last.exitCode == 0, described(last).toUtf8().constData());
    const Outcome results = runProgram({QStringLiteral("results"), QStringLiteral("--data"), data,
                                        QStringLiteral("--format"), QStringLiteral("jsonl")});
    QVERIFY2(results.exitCode == 0, described(results).toUtf8().constData());
    const QList<QByteArray> lines = results.out.split('\n');

    Database database;
    database.run("CREATE TABLE r (i INTEGER PRIMARY KEY, k TEXT, x REAL, t TEXT)");
    database.run("BEGIN");
    for (const Record& record : records) {
        const auto orNull = [](const QByteArray& field) {
            return field.isEmpty() ? QByteArray() : field;
        };
        database.run("INSERT INTO r (k, x, t) VALUES (?, ?, ?)",
                     {record.key, orNull(record.number), orNull(record.text)});
    }
    database.run("CREATE INDEX by_key ON r (k, i)");
    int at = 0;
    QString wrong;
    database.run(kQuery, {}, [&](sqlite3_stmt* row) {
        const QJsonObject got = parseJson(lines.value(at++));
        const QString key =
            QString::fromUtf8(reinterpret_cast<const char*>(sqlite3_column_text(row, 0)));
        if (!wrong.isEmpty()) return;
        if (got.value(QStringLiteral("key")).toString() != key)
            wrong = QStringLiteral("no key ") + key;
        for (int call = 0; call < kCalls.size() && wrong.isEmpty(); ++call) {
            QString name = kCalls[call];
            name.replace(QStringLiteral("%1"), number).replace(QStringLiteral("%2"), text);
            if (!got.contains(name))
                wrong = QStringLiteral("no column ") + name;
            else
                wrong = difference(call, got.value(name), row);
        }
        if (!wrong.isEmpty()) wrong += QStringLiteral(", key ") + key;
    });
    QVERIFY2(wrong.isEmpty(), wrong.toUtf8().constData());
    QCOMPARE(lines.size(), at + 1);
}

void AggregatesTest::reviews_areWhatSqliteSays()
{
    const StreamFile stream = reviews();
    if (stream.absent) QSKIP("the public data sets are not there");
    QList<Record> records;
    for (const QByteArray& line : stream.bytes.split('\n').mid(1)) {
        const QList<QByteArray> cells = line.split(',');
        if (cells.size() >= 4) records.push_back({cells[1], cells[2], cells[0]});
    }
    check(stream, QStringLiteral("rating"), QStringLiteral("reviewerId"), records);
}

void AggregatesTest::webServerLog_isWhatSqliteSays()
{
    const StreamFile stream = apacheLog();
    if (stream.absent) QSKIP("the public data sets are not there");
    const QRegularExpression pattern(
        QString::fromLatin1(R"re(^(\S+) \S+ \S+ \[[^\]]+\] "((?:[^"\\]|\\.)*)" \d+ (\S+))re"));
    QList<Record> records;
    for (const QByteArray& line : stream.bytes.split('\n')) {
        const QRegularExpressionMatch match = pattern.match(QString::fromUtf8(line));
        if (!match.hasMatch()) continue;
        const QByteArray size = match.captured(3).toUtf8();
        records.push_back({match.captured(1).toUtf8(), size == "-" ? QByteArray("0") : size,
                           match.captured(2).toUtf8()});
    }
    check(stream, QStringLiteral("bytes"), QStringLiteral("request"), records);
}

void AggregatesTest::madeStream_withGapsAndQuotes_isWhatSqliteSays()
{
    const QTemporaryDir folder;
    StreamFile stream;
    stream.path = folder.filePath(QStringLiteral("made.csv"));
    stream.format = QStringLiteral("csv");
    stream.fields = {QStringLiteral("--key"), QStringLiteral("k")};
    stream.bytes = "t,x,k\n";
    SplitMix64 random(7);
    QList<Record> records;
    for (int i = 0; i < 20'000; ++i) {
        Record record{"k" + QByteArray::number(random.below(60)), {}, {}};
        if (random.chance(900))
            record.number =
                QByteArray::number((double(random.below(1 << 20)) - 5e5) / 1000, 'f', 3);
        if (random.chance(900)) record.text = "a, \"b\" " + QByteArray::number(random.below(900));
        QByteArray quoted = record.text;
        quoted.replace("\"", "\"\"");
        stream.bytes += record.text.isEmpty() ? QByteArray() : '"' + quoted + '"';
        stream.bytes += ',' + record.number + ',' + record.key + '\n';
        records.push_back(record);
    }
    QFile file(stream.path);
    QVERIFY(file.open(QIODevice::WriteOnly) && file.write(stream.bytes) == stream.bytes.size());
    file.close();
    check(stream, QStringLiteral("x"), QStringLiteral("t"), records);
}

void AggregatesTest::otherAggregates_onTheSameDirectory_areRefused()
{
    const QTemporaryDir folder;
    const StreamFile stream = makeCsv(folder.path(), 100, 1);
    QStringList run{QStringLiteral("run"),
                    QStringLiteral("--data"),
                    folder.filePath(QStringLiteral("data")),
                    QStringLiteral("--until-end"),
                    QStringLiteral("--predictor"),
                    QStringLiteral("off")};
    run += stream.fromFile();
    const Outcome both =
        runProgram(run + QStringList{QStringLiteral("--agg"), QStringLiteral("count")});
    QCOMPARE(both.exitCode, 2);
    QCOMPARE(missingIn(both.err, {"--agg", "--value"}), QString());
    QCOMPARE(runProgram(run).exitCode, 0);
    run.removeAt(run.indexOf(QStringLiteral("--value")) + 1);
    run.removeAll(QStringLiteral("--value"));
    const Outcome other =
        runProgram(run + QStringList{QStringLiteral("--agg"), QStringLiteral("count")});
    QCOMPARE(other.exitCode, 2);
    QCOMPARE(missingIn(other.err, {"--agg count"}), QString());
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::AggregatesTest)
#include "tst_aggregates.moc"
