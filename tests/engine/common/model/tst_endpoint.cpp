#include "engine/common/model/endpoint.h"
#include "engine/common/model/endpoint_list.h"

#include <QtTest>

using namespace foreshard;

class EndpointTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void wellWritten_isTaken()
    {
        for (const char* text :
             {"tcp://127.0.0.1:1", "tcp://localhost:7070", "tcp://[::1]:65535", "tcp://host.lan:80",
              "ipc:///run/a.sock", "ipc://relative.sock", "ipc://@abstract", "inproc://name"})
            QVERIFY2(checkEndpoint("--listen", text).ok(), text);
    }

    void badlyWritten_isRefusedWithTheCause_data()
    {
        QTest::addColumn<QString>("cause");
        const auto row = [](const char* text, const char* cause) {
            QTest::newRow(text) << QString::fromLatin1(cause);
        };
        row("", "this is not an endpoint");
        row("127.0.0.1:7070", "this is not an endpoint");
        row("TCP://127.0.0.1:7070", "this is not an endpoint");
        row("tcp://", "it has no port");
        row("tcp://127.0.0.1", "it has no port");
        row("tcp://127.0.0.1:", "it has no port");
        row("tcp://[::1]", "it has no port");
        row("tcp://:7070", "it has no address");
        row("tcp://127.0.0.1:0", "port 0 selects a random port");
        row("tcp://127.0.0.1:00000", "port 0 selects a random port");
        row("tcp://127.0.0.1:*", "'*' is not a port");
        row("tcp://127.0.0.1:-1", "'-1' is not a port");
        row("tcp://127.0.0.1: 7070", "this is not an address");
        row("tcp://127.0.0.1:7070/x", "this is not an address");
        row("tcp://127.0.0.1:70a", "'70a' is not a port");
        row("tcp://127.0.0.1:65536", "invalid port 65536");
        row("tcp://127.0.0.1:22999999", "invalid port 22999999");
        row("tcp://127.0.0.1:4294967297", "invalid port 4294967297");
        row("tcp://127.0.0.1:18446744073709551617", "invalid port 18446744073709551617");
        row("tcp://127.0.0.1:80;127.0.0.2:80", "this is not an address");
        row("ipc://", "it has no path");
        row("ipc://@", "it has no path");
        row("ipc://*", "* selects a random path");
        row("inproc://", "it has no name");
    }

    void badlyWritten_isRefusedWithTheCause()
    {
        QFETCH(const QString, cause);
        const Status status = checkEndpoint("--listen", QTest::currentDataTag());
        QVERIFY(!status.ok());
        QCOMPARE(status.error().code, Errc::kInvalid);
        const QString message = QString::fromStdString(status.error().message);
        QVERIFY2(message.contains(QStringLiteral(": ") + cause), qPrintable(message));
    }

    void list_isPartedWhereAnEndpointBegins_andEachIsChecked()
    {
        const std::vector<std::string> parts = {"tcp://a@h:1", "ipc:///a,b", "tcp://[::1]:2"};
        QVERIFY(endpointsOf("tcp://a@h:1,ipc:///a,b, tcp://[::1]:2") == parts);
        std::string most = "tcp://h:1";
        for (std::size_t port = 2; port <= kEndpointsMax; ++port)
            most += ",tcp://h:" + std::to_string(port);
        QVERIFY(checkEndpointList("--connect", most).ok());
        QVERIFY(!checkEndpointList("--connect", most + ",tcp://h:99").ok());
        QVERIFY(!checkEndpoint("--listen", most).ok());
        for (const char* text : {"", ",tcp://h:1", "tcp://h:1,", "tcp://h:1,g:2",
                                 "tcp://h:1,tcp://g", "tcp://h:1,tcp://h:1"})
            QVERIFY2(!checkEndpointList("--connect", text).ok(), text);
    }

    void choice_staysWhileItHears_andGoesOnAfterSilenceOrWithoutConnection()
    {
        EndpointChoice choice(3);
        const auto sentTo = [&choice](Nanos at, std::size_t unconnected = 9) {
            int taker = -1;
            choice.offer(Instant{at.count()}, [&](std::size_t place) {
                if (place != unconnected) taker = static_cast<int>(place);
                return place != unconnected;
            });
            return taker;
        };
        QCOMPARE(sentTo(0s), 0);
        choice.heard(0);
        QCOMPARE(sentTo(60s), 0);  // nothing was asked meanwhile
        QCOMPARE(sentTo(60'500ms), 0);
        choice.heard(2);
        QCOMPARE(sentTo(61s), 1);
        QCOMPARE(sentTo(61'100ms, 1), 2);
        QCOMPARE(sentTo(61'900ms), 2);
        QCOMPARE(sentTo(62s), 0);
    }

    void path_tooLongForASocket_isRefused()
    {
        const std::string longest(107, 'a');
        QVERIFY(checkEndpoint("--listen", "ipc://" + longest).ok());
        QVERIFY(!checkEndpoint("--listen", "ipc://a" + longest).ok());
    }
};

QTEST_GUILESS_MAIN(EndpointTest)
#include "tst_endpoint.moc"
