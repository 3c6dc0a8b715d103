// The console beside an engine that is frozen, killed, far away, flooded, or fed with nonsense: it
// says so, answers the pointer all the while, and goes on when the engine does. With PICTURES set
// to a folder it leaves a picture of each.
#include "app/links/network_link.h"
#include "engine/common/env/real/process_stats.h"
#include "tests/e2e/late_socket.h"
#include "tests/e2e/program.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/outages.h"
#include "ui/window/main_window.h"

#include <QElapsedTimer>
#include <QLabel>
#include <QTemporaryDir>
#include <QTimer>
#include <QtTest>

#include <algorithm>
#include <csignal>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {
namespace {

// The window on an engine, and for how long at most it did not answer.
class Watched {
public:
    explicit Watched(const QString& endpoint)
        : link_(std::move(NetworkLink::remote(endpoint.toStdString(), false)).value()),
          bridge_(*link_),
          window_(bridge_, theme_, {.persist = false})
    {
        theme_.apply(*qApp, ui::ThemeKind::kDark);
        window_.resize(1280, 800);
        window_.show();
        since_.start();
        QObject::connect(&beat_, &QTimer::timeout, &window_,
                         [this] { longest_ = std::max(longest_, since_.restart()); });
        beat_.start(10);
    }

    ui::EngineBridge& bridge() { return bridge_; }
    ui::Condition condition() const { return ui::conditionOf(bridge_); }
    // Since the last call, in milliseconds.
    qint64 longestPause() { return std::exchange(longest_, 0); }
    const ui::MainWindow& window() const { return window_; }
    void picture(const QString& name)
    {
        const QString folder = qEnvironmentVariable("PICTURES");
        if (!folder.isEmpty()) window_.grab().save(folder + u'/' + name + u".png"_s);
    }

private:
    std::unique_ptr<NetworkLink> link_;
    ui::Theme theme_;
    ui::EngineBridge bridge_;
    ui::MainWindow window_;
    QTimer beat_;
    QElapsedTimer since_;
    qint64 longest_ = 0;
};

// Nobody takes that for a frozen window, also beside other programs on a small machine.
constexpr qint64 kNoticed = 700;

}  // namespace

class ConsoleTroubleTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void frozenEngine_isLate_thenLost_andBackWhenItIs()
    {
        RunningProgram engine(this->engine("frozen", u"synth:mixed?rate=5000"_s));
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        engine.send(SIGSTOP);
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kLate, 5000);
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kLost, 10'000);
        QVERIFY(!seen.bridge().takesCommands());
        seen.picture(u"frozen"_s);
        engine.send(SIGCONT);
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 10'000);
        QVERIFY2(seen.longestPause() < kNoticed, "the window stood still");
    }

    void killedEngine_isLost_andBackWhenItIsStartedAgain()
    {
        auto engine =
            std::make_unique<RunningProgram>(this->engine("killed", u"synth:mixed?rate=5000"_s));
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        engine->kill();
        QVERIFY(engine->waitForEnd(5000));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kLost, 15'000);
        seen.picture(u"killed"_s);
        engine =
            std::make_unique<RunningProgram>(this->engine("killed", u"synth:mixed?rate=5000"_s));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        QVERIFY2(seen.longestPause() < kNoticed, "the window stood still");
    }

    void outage_isKnownToAConsoleThatConnectsLater_andToCtl()
    {
        const auto stored = [this](const QString& list) {
            const Outcome told =
                runProgram({u"ctl"_s, u"--connect"_s, endpoint("e"), u"--json"_s, u"samples"_s});
            return QJsonDocument::fromJson(told.out)[list].toArray().size();
        };
        RunningProgram first(engine("outage", u"synth:mixed?rate=200"_s) << u"--members=3"_s);
        QTRY_VERIFY_WITH_TIMEOUT(stored(u"samples"_s) > 0, 60'000);
        first.kill();
        QVERIFY(first.waitForEnd(30'000));
        const WallMillis deadMs = QDateTime::currentMSecsSinceEpoch();
        const RunningProgram second(engine("outage", u"synth:mixed?rate=200"_s)
                                    << u"--members=3"_s);
        QTRY_VERIFY_WITH_TIMEOUT(stored(u"outages"_s) > 0, 60'000);
        Watched seen(endpoint("e"));
        const ui::SnapshotHistory& history = seen.bridge().history();
        QTRY_VERIFY_WITH_TIMEOUT(ui::outageAt(history.outages(), deadMs) != nullptr, 60'000);
        QCOMPARE(ui::outageAt(history.outages(), deadMs)->kind, OutageKind::kEngineDown);
        QVERIFY(history.samples(ShardId{0}).front().wallMs < deadMs);
        QTRY_COMPARE_WITH_TIMEOUT(
            std::ranges::count(history.events(), EventCode::kEngineRestarted, &EventSnapshot::code),
            1, 60'000);
    }

    void stoppedEngine_isStopped_alsoWhenItIsGone()
    {
        RunningProgram engine(this->engine("stopped", u"synth:mixed?rate=5000"_s));
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        engine.terminate();
        QTRY_COMPARE_WITH_TIMEOUT(seen.bridge().linkState(), ui::LinkState::kLost, 20'000);
        QCOMPARE(seen.condition(), ui::Condition::kStopped);
        seen.picture(u"stopped"_s);
    }

    void slowAndCutLink_isNoNewsOfTheEngine()
    {
        RunningProgram engine(this->engine("slow", u"synth:mixed?rate=5000"_s));
        QTRY_VERIFY_WITH_TIMEOUT(QFile::exists(at("e")), 20'000);
        auto between = std::make_unique<LateSocket>(at("way").toLocal8Bit(), at("e").toLocal8Bit());
        QVERIFY(between->listens());
        Watched seen(endpoint("way"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        between->delay(std::chrono::seconds(3));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kLate, 5000);
        seen.picture(u"slow"_s);
        between->delay(std::chrono::seconds(0));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 10'000);
        between.reset();
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kLost, 15'000);
        seen.picture(u"cut"_s);
        QVERIFY(engine.running());
    }

    void floodedEngine_leavesTheWindowInHand()
    {
        RunningProgram engine(this->engine("flood", u"synth:mixed"_s)
                              + QStringList{u"--shards"_s, u"64"_s});
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        static_cast<void>(seen.longestPause());
        // Ten times what it shows usually.
        QTRY_VERIFY_WITH_TIMEOUT(seen.bridge().snapshot()->recordsPerSecond > 10'000, 20'000);
        QTest::qWait(4000);
        seen.picture(u"flood"_s);
        QVERIFY2(seen.longestPause() < kNoticed, "the window stood still");
    }

    // FORESHARD_MINUTES=30, and QTEST_FUNCTION_TIMEOUT beyond that.
    void largeEngine_keepsTheLinkSteady_andMemoryFlat()
    {
        const int minutes = qEnvironmentVariableIntValue("FORESHARD_MINUTES");
        if (minutes == 0) QSKIP("it takes as long as FORESHARD_MINUTES says");
        RunningProgram engine(this->engine("large", u"synth:mixed?rate=200"_s)
                              + QStringList{u"--nodes=50"_s, u"--shards=1000"_s});
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        int losses = 0;
        connect(&seen.bridge(), &ui::EngineBridge::linkChanged, this, [&losses] { ++losses; });
        std::uint64_t full = 0;  // when it remembers as much as it ever will
        for (int minute = 1; minute <= minutes; ++minute) {
            QTest::qWait(60'000);
            const std::uint64_t bytes = readProcessStats().rssBytes;
            qInfo("minute %d: %.0f MB", minute, static_cast<double>(bytes) / 1e6);
            const ui::SnapshotHistory& history = seen.bridge().history();
            const bool forgets = history.samples(ShardId{0}).size() < history.cluster().size();
            if (full == 0 && forgets) full = bytes;
            QVERIFY(full == 0 || bytes < full + full / 10);
        }
        seen.picture(u"large"_s);
        QCOMPARE(losses, 0);
    }

    void hostileTexts_areShownAsTheyAre()
    {
        QFile file(at("bad.csv"));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write("key,value\n");
        const QByteArray evil = "<img src=x><b>\x1b[31mred\u202Eder\x07";
        for (int i = 0; i < 200'000; ++i)
            file.write(evil + QByteArray::number(i % 3) + ",1\n");
        file.close();
        RunningProgram engine(this->engine("hostile", u"csv:"_s + file.fileName())
                              + QStringList{u"--rate"_s, u"5000"_s});
        Watched seen(endpoint("e"));
        QTRY_COMPARE_WITH_TIMEOUT(seen.condition(), ui::Condition::kRunning, 60'000);
        const auto hot = [&seen]() -> std::optional<ShardId> {
            for (const ShardSnapshot& shard : seen.bridge().snapshot()->shards)
                if (!shard.hottestKey.empty()) return shard.id;
            return std::nullopt;
        };
        QTRY_VERIFY_WITH_TIMEOUT(hot().has_value(), 60'000);
        seen.bridge().selectShard(*hot());
        const auto showsKey = [](const QLabel* label) { return label->text().contains(u"<img"_s); };
        QTRY_VERIFY_WITH_TIMEOUT(
            std::ranges::any_of(seen.window().findChildren<QLabel*>(), showsKey), 60'000);
        seen.picture(u"hostile"_s);
        for (const QLabel* label : seen.window().findChildren<QLabel*>()) {
            const QString text = label->text();
            QVERIFY(!text.contains(QChar(0x1b)) && !text.contains(QChar(0x202e)));
            if (!text.contains(u"<img"_s)) continue;
            QCOMPARE(label->textFormat(), Qt::PlainText);
        }
    }

private:
    QString at(const char* name) const { return folder_.filePath(QString::fromLatin1(name)); }
    QString endpoint(const char* name) const { return u"ipc://"_s + at(name); }
    QStringList engine(const char* data, const QString& source) const
    {
        return {u"run"_s,      u"--source"_s, source,           u"--data"_s, at(data),
                u"--listen"_s, endpoint("e"), u"--predictor"_s, u"off"_s};
    }

    QTemporaryDir folder_;
};

}  // namespace foreshard::e2e

QTEST_MAIN(foreshard::e2e::ConsoleTroubleTest)
#include "tst_console_trouble.moc"
