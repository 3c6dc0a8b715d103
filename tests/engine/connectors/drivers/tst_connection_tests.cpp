// The connection test of each connector, against files and servers that the test creates.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/broker/kafka/kafka_client.h"
#include "engine/connectors/drivers/driver.h"
#include "engine/connectors/parquet/parquet_library.h"
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/connectors/sink/real/sqlite_connection.h"
#include "tests/engine/cluster/replica/nats_rig.h"
#include "tests/engine/connectors/drivers/scripted_service.h"

#include <QtTest>

#include <zmq.hpp>

#include <librdkafka/rdkafka_mock.h>

using namespace foreshard;

namespace {

OutputLayout probedLayout() { return {{}, {"key"}, {{"rows"}}}; }

Result<std::uint64_t> probeSink(const std::string& text)
{
    FS_TRY(const SinkUri uri, resolveSinkUri(text));
    PosixDisk disk;
    return testSink(disk, uri, probedLayout());
}

// Writes to the sink as the job with stream number 77 would.
Status claimSink(const std::string& text)
{
    FS_TRY(const SinkUri uri, resolveSinkUri(text));
    FS_TRY(const auto store, makeStore(uri, probedLayout()));
    FS_TRY_STATUS(store->connect());
    FS_TRY_STATUS(store->begin(Clearing::kNothing));
    StoreProgress progress{.stream = 77, .writer = 1, .commits = 1};
    return store->commit({}, progress);
}

using test::ScriptedService;

class ProbedFolder {
public:
    std::string at(const std::string& name) const
    {
        return folder_.path().toStdString() + '/' + name;
    }
    std::map<QString, Bytes> contents() const
    {
        std::map<QString, Bytes> files;
        for (const QString& name : QDir(folder_.path()).entryList(QDir::Files | QDir::Hidden))
            files[name] = PosixDisk().readWhole(at(name.toStdString())).value();
        return files;
    }

private:
    QTemporaryDir folder_;
};

}  // namespace

class ConnectionTestsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyConnector_hasACaseInThisClass()
    {
        QByteArray cases;
        for (int i = 0; i < metaObject()->methodCount(); ++i)
            cases.append(' ').append(metaObject()->method(i).name());
        for (const Connector& connector : allConnectors()) {
            std::string prefix = ' ' + std::string(connector.name) + '_';
            std::erase_if(prefix, [](char c) { return c == '+' || c == '-'; });
            QVERIFY2(cases.contains(prefix.c_str()), prefix.c_str());
        }
    }

    void blackhole_isAlwaysAvailable() { QCOMPARE(*probeSink("null:"), 0U); }

    void stdin_isNotRead()
    {
        for (const char* uri : {"-?format=csv", "csv:-"})
            QVERIFY(testSource(uri)->rows.empty() && testSource(uri)->file.empty());
        QCOMPARE(testSource("-?format=xml").error().code, Errc::kInvalid);
    }

    void synth_givesRowsWhateverItsRate()
    {
        QVERIFY(std::ranges::count(testSource("synth:shop?rate=1")->rows, '\n') > 100);
        QCOMPARE(testSource("synth:unknown").error().code, Errc::kInvalid);
    }

    void file_isFoundButNotCreated()
    {
        const ProbedFolder folder;
        std::ofstream(folder.at("a.csv")) << "k\n1\n";
        const auto before = folder.contents();

        QCOMPARE(testSource("csv:" + folder.at("*.csv"))->file, folder.at("a.csv"));
        QCOMPARE(testSource("csv:" + folder.at("*.log")).error().code, Errc::kNotFound);
        QCOMPARE(testSource("csv:" + folder.at("b.csv")).error().code, Errc::kNotFound);
        QCOMPARE(*probeSink("csv:" + folder.at("out.csv")), 0U);
        QCOMPARE(probeSink("csv:" + folder.at("missing/out.csv")).error().code, Errc::kNotFound);
        QVERIFY(folder.contents() == before);
    }

    void sqlite_keepsEveryByteOfTheDatabase()
    {
        const ProbedFolder folder;
        std::ofstream(folder.at("text.db")) << std::string(4096, 'x');
        QVERIFY(claimSink("sqlite:" + folder.at("job.db")).ok());
        {
            const auto user = sqliteConnection(folder.at("user.db"));
            QVERIFY(user->connect().ok() && user->run({"CREATE TABLE own (a)"}).ok());
            QCOMPARE(*user->run({"PRAGMA journal_mode=DELETE"}), "delete");
        }
        const auto before = folder.contents();

        QCOMPARE(*probeSink("sqlite:" + folder.at("new.db")), 0U);
        QCOMPARE(*probeSink("sqlite:" + folder.at("user.db")), 0U);
        QCOMPARE(*probeSink("sqlite:" + folder.at("job.db")), 77U);
        QCOMPARE(probeSink("sqlite:" + folder.at("text.db")).error().code, Errc::kCorrupt);
        QVERIFY(folder.contents() == before);
    }

    void sqlite_seesProgressThatIsOnlyInTheWal()
    {
        const ProbedFolder folder;
        const auto other = sqliteConnection(folder.at("job.db"));
        QVERIFY(other->connect().ok() && other->run({"CREATE TABLE own (a)"}).ok());
        QVERIFY(claimSink("sqlite:" + folder.at("job.db")).ok());
        QVERIFY(
            QFile::link(QStringLiteral("job.db"), QString::fromStdString(folder.at("link.db"))));

        QCOMPARE(*probeSink("sqlite:" + folder.at("job.db")), 77U);
        QCOMPARE(*probeSink("sqlite:" + folder.at("link.db")), 77U);
    }

    void zmq_needsAListenerOnlyAsASink()
    {
        const ProbedFolder folder;
        const std::string endpoint = "ipc://" + folder.at("socket");
        QVERIFY(testSource("zmq:" + endpoint).ok() && !testSource("zmq:nonsense").ok());
        QCOMPARE(probeSink("zmq:" + endpoint).error().code, Errc::kUnavailable);

        zmq::context_t context;
        zmq::socket_t service(context, zmq::socket_type::router);
        service.bind(endpoint);
        QVERIFY(test::eventually([&] { return probeSink("zmq:" + endpoint).ok(); }));
    }

    void postgres_checksTheLoginAndCreatesNoTable()
    {
        ScriptedService server("postgres_service.py");
        const std::string conninfo = server.firstLine().toStdString();
        QVERIFY2(!conninfo.empty(), "PostgreSQL did not start");
        const std::string sink = "postgres:" + conninfo + "?table=t";

        QCOMPARE(*probeSink(sink), 0U);
        const auto refused = probeSink(sink + "&user=unknown&password=hush");
        QVERIFY(!refused.ok() && refused.error().message.find("hush") == std::string::npos);
        const auto user = postgresConnection(*parsePostgres(conninfo, ""));
        QVERIFY(user->connect().ok());
        QCOMPARE(*user->run({"SELECT count(*) FROM pg_tables WHERE schemaname='public'"}), "0");
        QVERIFY(claimSink(sink).ok());
        QCOMPARE(*probeSink(sink), 77U);
    }

    void postgrescdc_createsNoSlotAndNoPublication()
    {
        ScriptedService server("postgres_service.py");
        const std::string conninfo = server.firstLine().toStdString();
        QVERIFY2(!conninfo.empty(), "PostgreSQL did not start");
        const auto user = postgresConnection(*parsePostgres(conninfo, ""));
        QVERIFY(user->connect().ok());
        const std::string source = "postgres-cdc:" + conninfo + "?table=s";
        QVERIFY(!testSource(source).ok());
        QVERIFY(user->run({"CREATE TABLE s (id int PRIMARY KEY)"}).ok() && testSource(source).ok());
        QCOMPARE(*user->run({"TABLE pg_replication_slots"}) + *user->run({"TABLE pg_publication"}),
                 "");
    }

    void parquet_createsNoFolder()
    {
        const ProbedFolder folder;
        const std::string uri = "parquet:" + folder.at("lake");
        if (!parquetLibrary().ok()) QSKIP("needs Apache Arrow: ./dev parquet installs it");

        QCOMPARE(testSource(uri).error().code, Errc::kNotFound);
        QCOMPARE(*probeSink(uri), 0U);
        QVERIFY(!QFile::exists(QString::fromStdString(folder.at("lake"))));
    }

    void parquets3_createsNoObject()
    {
        if (!parquetLibrary().ok()) QSKIP("needs Apache Arrow: ./dev parquet installs it");
        ScriptedService server("s3_service.py");
        const QByteArrayList words = server.firstLine().split(' ');
        QCOMPARE(words.size(), 4);
        qputenv("AWS_ACCESS_KEY_ID", words[1]);
        qputenv("AWS_SECRET_ACCESS_KEY", words[2]);
        qputenv("AWS_SESSION_TOKEN", words[3]);
        qputenv("no_proxy", "127.0.0.1");
        const std::string uri =
            "parquet+s3://bucket/lake?region=eu-north-1&endpoint=http://127.0.0.1:"
            + words[0].toStdString();

        QCOMPARE(testSource(uri).error().code, Errc::kNotFound);
        QCOMPARE(*probeSink(uri), 0U);
        QCOMPARE(server.stop(), 0);
    }

    void nats_createsNoStreamAndNoDurableConsumer()
    {
        test::NatsServer server;
        const std::string address = "nats:" + test::urlOf(server.port);
        {
            const NatsClient client = server.connect().value();
            jsCtx* js = client.jetStream.get();
            jsStreamConfig config{};
            jsStreamConfig_Init(&config);
            config.Name = "IN";
            QCOMPARE(js_AddStream(nullptr, js, &config, nullptr, nullptr), NATS_OK);
            QCOMPARE(js_Publish(nullptr, js, "IN", "{\"a\":17}", 8, nullptr, nullptr), NATS_OK);

            QVERIFY(testSource(address + "/IN?consumer=job&start=latest")->rows.find("\"a\":17")
                    != Bytes::npos);
            QVERIFY(!testSource(address + "/MISSING").ok());
            QCOMPARE(*probeSink(address + "/out"), 0U);

            Handle<jsAccountInfo, jsAccountInfo_Destroy> account;
            QCOMPARE(js_GetAccountInfo(Into(account), js, nullptr, nullptr), NATS_OK);
            QCOMPARE(account->Streams, 1);
            Handle<jsConsumerInfo, jsConsumerInfo_Destroy> consumer;
            QCOMPARE(js_GetConsumerInfo(Into(consumer), js, "IN", "job", nullptr, nullptr),
                     NATS_NOT_FOUND);
        }
        server.kill();
        QCOMPARE(probeSink(address + "/out").error().code, Errc::kUnavailable);
    }

    void kafka_isSampledUntilItsBrokerStops()
    {
        const auto host = KafkaClient::open({}, {RD_KAFKA_PRODUCER}).value();
        const Handle<rd_kafka_mock_cluster_t, rd_kafka_mock_cluster_destroy> mock(
            rd_kafka_mock_cluster_new(host->get(), 1));
        const std::string address =
            std::string("kafka:") + rd_kafka_mock_cluster_bootstraps(mock.get());
        {
            const auto producer =
                KafkaClient::open(*parseBrokerAddress(address + "/in"), {RD_KAFKA_PRODUCER})
                    .value();
            const KafkaTopic topic(rd_kafka_topic_new(producer->get(), "in", nullptr));
            std::string row = "{\"a\":17}";
            QCOMPARE(rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, row.data(), row.size(),
                                      "k", 1, nullptr),
                     0);
            QCOMPARE(rd_kafka_flush(producer->get(), 60'000), RD_KAFKA_RESP_ERR_NO_ERROR);
        }

        QVERIFY(testSource(address + "/in?group=job&start=latest")->rows.find("\"a\":17")
                != Bytes::npos);
        QCOMPARE(*probeSink(address + "/out"), 0U);
        rd_kafka_mock_broker_set_down(mock.get(), 1);
        QCOMPARE(testSource(address + "/in").error().code, Errc::kUnavailable);
        QCOMPARE(probeSink(address + "/out").error().code, Errc::kUnavailable);
    }

    // The mock broker of librdkafka 2.0 creates topics regardless of this setting.
    void kafka_previewHasNoGroupAndMayNotCreateTopics()
    {
        const auto previewUri = driverOf(*connectorNamed("kafka")).source.previewUri;
        QCOMPARE(*previewUri("kafka:h/t?group=job&allow.auto.create.topics=true"),
                 "kafka:h/t?allow.auto.create.topics=false");
    }
};

QTEST_GUILESS_MAIN(ConnectionTestsTest)
#include "tst_connection_tests.moc"
