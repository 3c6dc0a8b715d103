// The workbench without widgets: the catalog, generated tables, the form's SQL and live queries.
#include "engine/connectors/broker/kafka/kafka_client.h"
#include "engine/connectors/parquet/parquet_library.h"
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/connectors/sink/real/sqlite_connection.h"
#include "engine/server/sql/login_files.h"
#include "tests/engine/connectors/drivers/scripted_service.h"
#include "tests/ui/workbench/sql_folder.h"
#include "ui/workbench/query_recipe.h"
#include "ui/workbench/query_texts.h"
#include "ui/workbench/sql_statements.h"

#include <QDirIterator>
#include <QTest>

#include <librdkafka/rdkafka_mock.h>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

using Words = std::vector<std::string>;
using Cells = std::vector<Words>;
using Coverage = QueryRows::Coverage;

template <class T>
T orDie(const Result<T>& result)
{
    if (!result.ok()) qFatal("%s", result.error().message.c_str());
    return *result;
}

bool has(const std::string& text, const char* part) { return text.find(part) != std::string::npos; }

QueryRows settled(const LiveQuery& query, std::uint64_t least = 0, std::uint64_t most = 250'000)
{
    QueryRows rows;
    test::eventually([&] {
        rows = orDie(query(most));
        return rows.coverage != Coverage::kReading && rows.rowsRead >= least;
    });
    return rows;
}

Cells cellsOf(const QueryRows& rows) { return rows.outputs->at(0).rows.rows; }

struct Service : test::SqlFolder {
    LiveQuery query(const std::string& text) const
    {
        const PreparedQuery prepared = sql->prepare(text, {});
        if (!prepared.query)
            qFatal("%s\n%s", prepared.problem.value_or(SqlProblem{}).message.c_str(), text.c_str());
        return prepared.query;
    }
    Cells cells(const std::string& text) const { return cellsOf(settled(query(text))); }
    DeclaredTable declare(const std::string& address, const std::string& item = {},
                          TableRole role = TableRole::kSource) const
    {
        return orDie(sql->declare({address, item, role}, {}));
    }
};

}  // namespace

class SqlServiceTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void query_hasThePlanTheRowsAndTheProblems()
    {
        const Service s;
        const PreparedQuery prepared = s.sql->prepare(
            s.table("k,amount\na,1\nb,0\na,2\nc,many\n") + "SELECT sum(6 / amount) FROM t", {});
        const QueryRows rows = settled(prepared.query);
        QCOMPARE(cellsOf(rows), Cells{{"9"}});
        QVERIFY(has(prepared.plan, "6 / amount"));
        QVERIFY(rows.rejected == 1 && has(rows.firstReject, "many"));
        QCOMPARE(rows.valueErrors, 1U);
    }

    void query_stopsAtItsLimits_andFollowsAGrowingFile()
    {
        const Service s;
        const std::string table =
            s.table("k,amount\n" + QByteArray("a,1\n").repeated(3000).toStdString());
        const LiveQuery query = s.query(table + "SELECT k FROM t");
        const QueryRows first = settled(query, 0, 1500);
        QVERIFY(first.coverage == Coverage::kRowLimit && first.rowsRead == 1500);
        QCOMPARE(cellsOf(first).size(), QueryRows::kShownMax);
        QCOMPARE(settled(query).outputs->at(0).rows.all, 3000U);
        s.append("t.csv", "b,2");
        QCOMPARE(settled(query).outputs->at(0).rows.all, 3001U);
        const QueryRows joined =
            settled(s.query(table + "SELECT a.k FROM t a JOIN t b ON a.k = b.k"));
        QVERIFY(joined.coverage == Coverage::kSizeLimit && joined.rowsRead < 1000);
    }

    void server_outsideTheCatalog_isNotContacted()
    {
        const Service s;
        const std::string server = "password = 'sesame', url = 'host=" + s.at("") + "');";
        const ServerNames named{"postgres " + s.at("")};
        const std::string changes =
            "CREATE TABLE n WITH (connector = 'postgres-cdc', " + server + "SELECT * FROM n";
        for (const std::string& text :
             {changes, s.table() + "CREATE TABLE n (k TEXT) WITH (connector = 'postgres', " + server
                           + "SELECT t.k FROM t JOIN n ON n.k = t.k"}) {
            const PreparedQuery prepared = s.sql->prepare(text, {});
            QVERIFY(!prepared.problem && !prepared.query);
            QCOMPARE(prepared.unknownServers, named);
        }
        QVERIFY(s.sql->prepare(changes, named).problem.has_value());
    }

    void file_isDeclaredAsItIsWritten()
    {
        const Service s;
        const DeclaredTable table = s.declare(
            s.append("My sales.csv",
                     "order;unit price;born;at\n1;2,5;1990-01-01;2024-05-17 10:05:00\n"
                     "2;n/a;1950-01-01;2024-05-17 10:04:20\n3;1,25;1970-01-01;2062-05-17 10:04:20\n"
                     "4;1,25;1970-01-01;2024-05-17 10:06:00\n"));
        QVERIFY2(has(table.statement, "\"order\" BIGINT"), table.statement.c_str());
        QCOMPARE(table.timeColumn, "at");
        QCOMPARE(table.survey.delayMs, 41'000);
        QCOMPARE(s.cells(table.statement + "SELECT count(*), min(\"unit price\") FROM my_sales"),
                 (Cells{{"4", "1.25"}}));
        QCOMPARE(
            s.declare(s.append("e.jsonl", "{\"id\":1700000001,\"ts\":1700000000000}\n")).timeColumn,
            "ts");
        QCOMPARE(s.declare(s.append("days.csv", "k,day\na,2024-05-17\n")).timeColumn, "day");
        QCOMPARE(
            s.declare(
                 s.append("web.log",
                          "1.2.3.4 - - [17/May/2015:10:05:03 +0000] \"GET /a HTTP/1.1\" 200 1\n"))
                .timeColumn,
            "time");
        QVERIFY(!has(s.declare(s.append("plain.csv", "k,n\na,1\n")).statement, "idle"));
        QVERIFY(!s.sql->declare({s.append("empty.csv", "")}, {}).ok());
    }

    void recentFile_withALongDelay_saysThatWindowsStayOpen()
    {
        const Service s;
        const DeclaredTable table =
            s.declare(s.append("a.csv", "k,at\na,2024-05-17 10:00\na,2024-04-17 10:00\n"));
        const auto textAfter = [&table](std::int64_t days) {
            return declarationText(table, TableRole::kSource,
                                   table.survey.latestMs + days * kDayMs);
        };
        QVERIFY(textAfter(1).contains(u"stay open until 2024-06-17"));
        QVERIFY(!textAfter(40).contains(u"stay open"));
    }

    void folderAndSqlite_areListedAndJoined()
    {
        const Service s;
        s.append("a.csv", "k,n\na,1\n");
        s.append("b.csv", "k,n\nb,2\n");
        const auto database = sqliteConnection(s.at("shop.db"));
        QVERIFY(database->connect().ok());
        QVERIFY(database
                    ->runAll({{"CREATE TABLE rates (k VARCHAR(9), rate INT)"},
                              {"INSERT INTO rates VALUES ('b', 7)"}})
                    .ok());
        QCOMPARE(orDie(s.sql->items(s.at(""))), (Words{"*.csv", "a.csv", "b.csv"}));
        const ui::CatalogEntry shop = orDie(s.sql->add(s.at("shop.db")));
        QCOMPARE(orDie(s.sql->items(shop.address)), Words{"rates"});
        const DeclaredTable files = s.declare(s.at(""), "*.csv");
        QCOMPARE(s.cells(files.statement + s.declare(shop.address, "rates", shop.roles[0]).statement
                         + "SELECT n * rate FROM " + files.name + " f JOIN rates ON rates.k = f.k"),
                 Cells{{"14"}});
        QVERIFY(!s.sql->add(s.at("missing.csv")).ok());
    }

    void parquet_isDeclaredAsAFileOrAPartitionedFolder()
    {
        if (!parquetLibrary().ok()) QSKIP("the Parquet module is not built");
        const Service s;
        const std::string job =
            "CREATE TABLE t WITH (path = '"
            + s.append("a.csv", "k,at\na,2024-05-17 10:05\na,2024-05-17 10:00\n")
            + "'); CREATE TABLE o WITH (format = 'parquet', partition_by = 'k', path = '"
            + s.at("lake") + "'); INSERT INTO o SELECT * FROM t";
        QStringList arguments =
            QStringLiteral("run --until-end --predictor off --shards 1 --data").split(u' ');
        arguments << QString::fromStdString(s.at("d")) << QStringLiteral("--query")
                  << QString::fromStdString(job);
        QCOMPARE(QProcess::execute(QStringLiteral(FORESHARD_BIN_DIR "/foreshard"), arguments), 0);
        QDirIterator files(QString::fromStdString(s.at("lake/k=a")), QDir::Files);
        for (const std::string& path : {s.at("lake"), files.next().toStdString()}) {
            const DeclaredTable table = s.declare(path);
            QCOMPARE(table.survey.delayMs, 360'000);
            QCOMPARE(s.cells(table.statement + "SELECT at FROM " + table.name).size(), 2U);
        }
    }

    void catalogFile_ofVersion1IsRead_andANewerOneIsKept()
    {
        const Service s;
        QDir(s.folder.path()).mkdir(QStringLiteral("catalog"));
        const std::string file =
            s.append("catalog/entries.json",
                     R"({"version": 1, "entries": ["/in/a.csv", "kafka:b:9092/any"]})");
        QVERIFY(s.sql->forget("/in/a.csv").ok());
        QCOMPARE(orDie(s.sql->entries()).at(0).title, "kafka b:9092");
        std::ofstream(file) << R"({"version": 2})";
        QVERIFY(!s.sql->add(s.at("")).ok() && !s.sql->entries().ok());
    }

    void natsLogin_isTested_andStoredOnlyInAPrivateFile()
    {
        const Service s;
        const test::NatsServer server(
            "authorization { users: [{user: ann, password: sesame}, {user: rig}] }\nno_auth_user: "
            "rig\n");
        test::publishTo(server, "CLICKS", {R"({"page":"/"})"});
        test::publishTo(server, "EMPTY", {});
        test::publishTo(server, "TEXT", {"no JSON"});
        const std::string login =
            "nats:" + test::urlOf(server.port) + "/any?auth.user=ann&auth.password=";
        QVERIFY(!s.sql->add(login + "wrong").ok() && s.sql->entries()->empty());
        const std::string address = orDie(s.sql->add(login + "sesame")).address;
        QCOMPARE(orDie(s.sql->items(address)), (Words{"CLICKS", "EMPTY", "TEXT"}));
        const DeclaredTable table = s.declare(address, "CLICKS");
        QCOMPARE(table.timeColumn, "message_time");
        QVERIFY(!has(s.sql->entries()->at(0).address + table.statement, "sesame"));
        const QString secret = QString::fromStdString(table.statement)
                                   .section(QStringLiteral("settings = '"), 1)
                                   .section(u'\'', 0, 0);
        QVERIFY(QFile::exists(secret)
                && !QFile::permissions(secret).testAnyFlags(QFile::ReadGroup | QFile::ReadOther));
        QCOMPARE(cellsOf(settled(s.query(table.statement + "SELECT page FROM clicks"), 1)),
                 Cells{{"/"}});
        for (const auto& [stream, doubt] :
             {std::pair{"EMPTY", "no messages"}, {"TEXT", "not JSON"}}) {
            const DeclaredTable bare = s.declare(address, stream);
            QVERIFY2(!bare.doubts.empty() && has(bare.doubts[0], doubt), bare.statement.c_str());
        }
    }

    void kafkaTopic_isMeasuredByPartition_withoutItsStraggler()
    {
        const Service s;
        const auto host = KafkaClient::open({}, {RD_KAFKA_PRODUCER}).value();
        const Handle<rd_kafka_mock_cluster_t, rd_kafka_mock_cluster_destroy> mock(
            rd_kafka_mock_cluster_new(host->get(), 1));
        rd_kafka_mock_topic_create(mock.get(), "shop.orders", 2, 1);
        const std::string uri =
            std::string("kafka:") + rd_kafka_mock_cluster_bootstraps(mock.get()) + "/any";
        const auto producer =
            KafkaClient::open(*parseBrokerAddress(uri), {RD_KAFKA_PRODUCER}).value();
        const KafkaTopic topic(rd_kafka_topic_new(producer->get(), "shop.orders", nullptr));
        for (int i = 0; i < 3000; ++i) {
            const int second = i % 1500 - (i == 2999 ? 86'400 : i % 10 == 9 ? 21 : 0);
            std::string row = "{\"ts\":" + std::to_string(1'700'000'000 + second) + '}';
            QCOMPARE(rd_kafka_produce(topic.get(), i / 1500, RD_KAFKA_MSG_F_COPY, row.data(),
                                      row.size(), nullptr, 0, nullptr),
                     0);
        }
        QCOMPARE(rd_kafka_flush(producer->get(), 60'000), RD_KAFKA_RESP_ERR_NO_ERROR);

        QCOMPARE(orDie(s.sql->items(orDie(s.sql->add(uri)).address)), Words{"shop.orders"});
        const DeclaredTable table = s.declare(uri, "shop.orders");
        QCOMPARE(table.survey.delayMs, 31'000);
        QCOMPARE(table.survey.stragglers, 1U);
        const QueryRows rows =
            settled(s.query(table.statement
                            + "SELECT count(*) FROM tumble(shop_orders, ts, "
                              "INTERVAL '1' MINUTE) GROUP BY window_start, window_end"),
                    3000);
        QCOMPARE(rows.rowsRead, 3000U);
        QVERIFY(rows.late <= 1);  // the straggler, unless the other partition was still unread
    }

    void postgresTable_isASourceALookupOrASink()
    {
        const Service s;
        test::ScriptedService server("postgres_service.py");
        const std::string conninfo = server.firstLine().toStdString();
        QVERIFY(!conninfo.empty());
        const auto database = postgresConnection(*parsePostgres(conninfo, {}));
        QVERIFY(database->connect().ok());
        QVERIFY(database
                    ->runAll({{"CREATE USER ann SUPERUSER PASSWORD 'sesame'"},
                              {"CREATE TABLE prices (k text PRIMARY KEY, price numeric(9, 2))"},
                              {"INSERT INTO prices VALUES ('b', 2.5)"},
                              {"CREATE VIEW cheap AS TABLE prices"}})
                    .ok());
        const std::string address =
            orDie(s.sql->add("postgres:" + conninfo + "?table=any&user=ann&password=sesame"))
                .address;
        QCOMPARE(orDie(s.sql->items(address)), (Words{"cheap", "prices"}));
        const std::string changes = s.declare(address, "prices").statement;
        const auto logins = loginFilesOf(changes + "SELECT 1 WHERE settings = '/other'");
        QVERIFY(logins.size() == 1 && std::ifstream(*logins.begin()).good());
        QVERIFY(has(changes, "'postgres-cdc'") && !has(address + changes, "sesame"));
        QCOMPARE(s.cells(changes + s.declare(address, "out", TableRole::kSink).statement
                         + "INSERT INTO out_sink SELECT * FROM prices"),
                 (Cells{{"b", "2.50"}}));
        QCOMPARE(s.cells(s.table() + s.declare(address, "cheap", TableRole::kLookup).statement
                         + "SELECT amount * price FROM t JOIN cheap ON cheap.k = t.k"),
                 Cells{{"7.50"}});
        QCOMPARE(orDie(database->run({"SELECT count(*) FROM pg_replication_slots"})), "0");
        QCOMPARE(orDie(s.sql->items(address)).size(), 2U);
    }

    void form_writesEachJoinAndWindow()
    {
        const Service s;
        const std::string tables =
            s.declare(
                 s.append("orders.csv", "id,ts\n1,2024-01-01 10:00:05\n2,2024-01-01 10:00:55\n"))
                .statement
            + s.declare(
                   s.append("pay.csv",
                            "id,order_id,ts\n8,1,2024-01-01 10:00:06\n9,2,2024-01-01 10:01:05\n"))
                  .statement;
        QueryRecipe recipe{QStringLiteral("v"), orDie(s.sql->columns(tables, "orders")),
                           orDie(s.sql->columns(tables, "pay"))};
        std::tie(recipe.sourceKey, recipe.joinedKey) = guessJoinKeys(recipe.source, recipe.joined);
        const auto cells = [&] {
            return s.cells(tables + orDie(sqlOfRecipe(recipe)).toStdString());
        };
        QCOMPARE(cells().size(), 2U);
        recipe.window = WindowKind::kTumbling;
        recipe.size = QStringLiteral("1m");
        QVERIFY(!sqlOfRecipe(recipe).ok());
        recipe.source.time = recipe.joined.time = "ts";
        QCOMPARE(cells().size(), 1U);
        recipe.keepsUnmatched = true;
        QCOMPARE(cells().size(), 2U);
        recipe.keepsUnmatched = false;
        recipe.aggregates = QStringLiteral("count(*), sum(coalesce(pay_id, 0))");
        QCOMPARE(cells().at(0).back(), "8");
        recipe.within = recipe.slide = QStringLiteral("30s");
        QCOMPARE(cells().at(0).back(), "17");
        recipe.window = WindowKind::kSliding;
        QCOMPARE(cells().size(), 3U);
        recipe.window = WindowKind::kSession;
        recipe.filter = QStringLiteral("id > 1");
        recipe.groups = QStringLiteral("id");
        QCOMPARE(cells().at(0).back(), "9");
    }

    void statements_areEditedInPlace_howeverUnfinished()
    {
        const QString name = QStringLiteral("T");
        const auto sql = QStringLiteral(
            "create table t (ts TIMESTAMP(3), watermark for ts AS ts%1) -- ;\n"
            "WITH (path = ';)'%2); CREATE MATERIALIZED VIEW v AS SELECT 1; SELECT 2");
        const QString plain = sql.arg(u"", u"");
        const QString repaired = withIdle(withDelay(plain, name, 120'000), name);
        QCOMPARE(repaired, sql.arg(u" - INTERVAL '2' MINUTE", u", idle = '10s'"));
        QCOMPARE(withDelay(repaired, name, 5000), repaired);
        QVERIFY(declarationsOf(plain).simplified().endsWith(u"CREATE VIEW v AS SELECT 1;"));
        QVERIFY(withStatements(plain, name, true).contains(u");\n\nT\n\nCREATE MAT"));
        QVERIFY(withStatements(plain, name, false).endsWith(u"SELECT 2;\n\nT\n"));
        for (qsizetype at = 0; at < plain.size(); ++at) {
            for (const QString& part :
                 {plain.left(at), plain.mid(at), QString(plain).remove(at, 3)}) {
                QCOMPARE(declarationsOf(part).size(), part.size());
                QVERIFY(withIdle(withDelay(part, name, 5000), name).startsWith(part.left(30)));
            }
        }
    }

    void statements_followTheEnginesQuotes()
    {
        const auto sql = QStringLiteral(
            "CREATE TABLE `my-t` (WATERMARK FOR `event time` AS `event time`);"
            "CREATE VIEW v AS SELECT E'it\\'s;', $$';$$, $a$;$$'$a$; SELECT 1");
        const std::vector<EditorStatement> all = statementsOf(sql);
        QCOMPARE(all.size(), 3U);
        QCOMPARE(unquotedName(all.front().name + all.front().time), u"my-tevent time");
        QVERIFY(all.back().isOutput());
    }

    void paths_areResolvedOnlyInTableOptions()
    {
        const auto sql = QStringLiteral(
            "CREATE TABLE t WITH ('path' = '%1a', uri = 'csv:%1b', "
            "path = '/c'); -- WITH (path = 'd')\nSELECT 1 WHERE (path = 'e')");
        QCOMPARE(withAbsolutePaths(sql.arg(u""), QDir(QStringLiteral("/it's"))),
                 sql.arg(u"/it''s/"));
    }
};

QTEST_MAIN(SqlServiceTest)
#include "tst_sql_service.moc"
