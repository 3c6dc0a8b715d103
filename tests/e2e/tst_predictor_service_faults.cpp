// The predictor as a process of its own that is slow, frozen, killed, or somebody else: the engine
// goes on by measured load, and takes forecasts again when there are any.
#include "tests/e2e/late_socket.h"
#include "tests/e2e/program.h"

#include <QJsonArray>
#include <QTemporaryDir>
#include <QtTest>

#include <atomic>
#include <csignal>
#include <cstring>
#include <sys/socket.h>
#include <sys/un.h>
#include <thread>
#include <unistd.h>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {
namespace {

// Tells everybody who connects the same senseless bytes.
class Babbler {
public:
    explicit Babbler(const QByteArray& path) : socket_(::socket(AF_UNIX, SOCK_STREAM, 0))
    {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        std::strncpy(address.sun_path, path.constData(), sizeof address.sun_path - 1);
        listens_ = ::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0
                   && ::listen(socket_, 8) == 0;
        thread_ = std::thread([this] {
            const QByteArray babble(60'000, '\xff');
            for (int peer = 0; (peer = ::accept(socket_, nullptr, nullptr)) >= 0; ++heard_) {
                const ssize_t sent = ::send(peer, babble.constData(),
                                            static_cast<std::size_t>(babble.size()), MSG_NOSIGNAL);
                static_cast<void>(sent);
                ::close(peer);
            }
        });
    }
    ~Babbler()
    {
        ::shutdown(socket_, SHUT_RDWR);
        thread_.join();
        ::close(socket_);
    }
    Babbler(const Babbler&) = delete;
    Babbler& operator=(const Babbler&) = delete;

    bool listens() const { return listens_; }
    int heard() const { return heard_; }

private:
    int socket_;
    bool listens_ = false;
    std::atomic<int> heard_{0};
    std::thread thread_;
};

}  // namespace

class PredictorServiceFaultsTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void tenTimesTooSlow_isLeftOut_andTakenBack();
    void frozen_thenKilled_costsForecastsAndNothingElse();
    void garbage_isNoForecast();

private:
    QString at(const char* name) const { return folder_.filePath(QString::fromLatin1(name)); }
    QString endpoint(const char* name) const { return u"ipc://"_s + at(name); }
    QStringList engine(const char* data, const char* predictor = "p") const
    {
        return {u"run"_s,     u"--source"_s,    u"synth:mixed?rate=5000"_s, u"--data"_s,
                at(data),     u"--predictor"_s, endpoint(predictor),        u"--listen"_s,
                endpoint("e")};
    }
    QJsonObject status() const
    {
        return parseJson(
            runProgram({u"ctl"_s, u"--connect"_s, endpoint("e"), u"status"_s, u"--json"_s}).out);
    }
    qint64 answered() const { return status()[u"predictor"][u"answered"].toInteger(); }
    QString gate() const { return status()[u"predictor"][u"gate"].toString(); }
    // Nothing stands still: more records are applied, and soon after they have arrived.
    bool goesOn() const
    {
        const qint64 before = status()[u"records_applied"].toInteger();
        QTest::qWait(500);
        const QJsonObject now = status();
        return now[u"records_applied"].toInteger() > before + 500;
    }

    QTemporaryDir folder_;
};

// An answer is wanted within a tick, a tenth of a second, and takes ten of them.
void PredictorServiceFaultsTest::tenTimesTooSlow_isLeftOut_andTakenBack()
{
    const RunningProgram predictor({u"predictor"_s, u"--listen"_s, endpoint("p")});
    QTRY_VERIFY_WITH_TIMEOUT(QFile::exists(at("p")), 30'000);
    LateSocket between(at("between").toLocal8Bit(), at("p").toLocal8Bit());
    QVERIFY(between.listens());
    RunningProgram engine(this->engine("slow", "between"));
    // Asked once a round: the model may go from one of these to the other at any moment.
    const auto isJudged = [this] {
        const QString code = status()[u"predictor"][u"gate_code"].toString();
        return code == u"model" || code == u"inaccurate";
    };
    QVERIFY(QTest::qWaitFor(isJudged, 40'000));

    between.delay(std::chrono::seconds(1));
    QTRY_VERIFY_WITH_TIMEOUT(gate().startsWith(u"reactive (no answer"_s), 3000);
    const qint64 late = answered();
    for (int i = 0; i < 4; ++i) {
        QVERIFY(goesOn());
        QVERIFY(gate().startsWith(u"reactive (no answer"_s));
    }
    QVERIFY(answered() > late);  // they do come, and are no longer of use

    between.delay(std::chrono::seconds(0));
    QTRY_VERIFY_WITH_TIMEOUT(!gate().startsWith(u"reactive (no answer"_s), 5000);
    engine.terminate();
    QVERIFY(engine.waitForEnd(20'000));
    QCOMPARE(engine.outcome().exitCode, 0);
}

void PredictorServiceFaultsTest::frozen_thenKilled_costsForecastsAndNothingElse()
{
    const QStringList service{u"predictor"_s, u"--listen"_s, endpoint("p")};
    const auto predictor = std::make_unique<RunningProgram>(service);
    RunningProgram engine(this->engine("data"));
    QTRY_VERIFY_WITH_TIMEOUT(answered() > 5, 30'000);

    predictor->send(SIGSTOP);
    QTRY_VERIFY_WITH_TIMEOUT(gate().startsWith(u"reactive (no answer"_s), 3000);
    QVERIFY(goesOn());
    predictor->send(SIGCONT);
    const qint64 silent = answered();
    QTRY_VERIFY_WITH_TIMEOUT(answered() > silent + 5, 10'000);

    predictor->kill();
    QVERIFY(predictor->waitForEnd(5000));
    QTRY_VERIFY_WITH_TIMEOUT(gate().startsWith(u"reactive (no answer"_s), 3000);
    QVERIFY(goesOn());
    const qint64 dead = answered();
    const RunningProgram again(service);
    QTRY_VERIFY_WITH_TIMEOUT(answered() > dead + 5, 20'000);
    engine.terminate();
    QVERIFY(engine.waitForEnd(20'000));
    QCOMPARE(engine.outcome().exitCode, 0);
}

void PredictorServiceFaultsTest::garbage_isNoForecast()
{
    QFile::remove(at("p"));
    const Babbler babbler(at("p").toLocal8Bit());
    QVERIFY(babbler.listens());
    RunningProgram engine(this->engine("other"));
    QTRY_VERIFY_WITH_TIMEOUT(status()[u"records_applied"].toInteger() > 5000, 20'000);
    QVERIFY(goesOn());
    QVERIFY(babbler.heard() > 0);
    QCOMPARE(answered(), 0);
    QVERIFY(gate().startsWith(u"reactive"_s));
    engine.terminate();
    QVERIFY(engine.waitForEnd(20'000));
    QCOMPARE(engine.outcome().exitCode, 0);
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::PredictorServiceFaultsTest)
#include "tst_predictor_service_faults.moc"
