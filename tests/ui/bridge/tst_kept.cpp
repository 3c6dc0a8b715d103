// What the console keeps: alerts, notes, limits and clusters, also between its starts.
#include "ui/bridge/health/alert_book.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/saved_clusters.h"

#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

std::vector<HealthPart> wrong(const char* id)
{
    HealthPart part{QStringLiteral("p99 2.1 s"), HealthTone::kFailed, true, {}};
    part.id = QString::fromLatin1(id);
    return {part};
}

}  // namespace

class KeptTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void init()
    {
        QVERIFY(folder_.isValid());
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, folder_.path());
        consoleSettings().clear();
    }

    void alert_beginsOnceItHasLasted_andFlickeringIsOne()
    {
        AlertBook book;
        QVERIFY(book.observe(wrong("latency"), 1000).empty());
        QVERIFY(book.active().empty());
        QCOMPARE(book.observe(wrong("latency"), 3000).size(), std::size_t{1});
        QVERIFY(book.observe({}, 6000).empty());
        QVERIFY(book.observe(wrong("latency"), 7000).empty());
        QCOMPARE(book.active().size(), std::size_t{1});
        QCOMPARE(book.active().front().sinceMs, WallMillis{1000});
        static_cast<void>(book.observe({}, 13'000));
        QVERIFY(book.active().empty());
    }

    void acknowledged_untilItIsOver_silenced_alsoWhenItComesAgain()
    {
        AlertBook book;
        static_cast<void>(book.observe(wrong("dead"), 1000));
        static_cast<void>(book.observe(wrong("dead"), 3000));
        book.acknowledge(QStringLiteral("dead"));
        QVERIFY(!book.active().front().isLoud(3000));
        book.silence(QStringLiteral("dead"), 60'000);
        static_cast<void>(book.observe({}, 10'000));
        static_cast<void>(book.observe(wrong("dead"), 20'000));
        QVERIFY2(book.observe(wrong("dead"), 22'000).empty(), "it is silent");
        QCOMPARE(book.active().size(), std::size_t{1});
        static_cast<void>(book.observe({}, 70'000));
        static_cast<void>(book.observe(wrong("dead"), 80'000));
        QCOMPARE(book.observe(wrong("dead"), 82'000).size(), std::size_t{1});
    }

    void limits_moveWhatIsWrong()
    {
        ClusterSnapshot snapshot;
        snapshot.latency.p99 = snapshot.latency.max = 300'000;
        const auto isWrong = [&](const HealthLimits& limits) {
            for (const HealthPart& part : healthOf(snapshot, limits))
                if (part.id == QStringLiteral("latency")) return part.wrong;
            return false;
        };
        QVERIFY(!isWrong({}));
        HealthLimits strict;
        strict.p99Ms = 200;
        QVERIFY(isWrong(strict));
        saveLimits(strict);
        QCOMPARE(savedLimits(), strict);
    }

    void damagedSettings_areTheUsualOnes()
    {
        consoleSettings().setValue(QStringLiteral("alerts/p99_ms"), QStringLiteral("soon"));
        consoleSettings().setValue(QStringLiteral("alerts/recovery_ms"), -5);
        QCOMPARE(savedLimits(), HealthLimits{});
    }

    void notes_areOfTheirCluster()
    {
        const std::vector<Note> notes = {{1000, QStringLiteral("deployed 4.2, \"again\"")},
                                         {2000, QStringLiteral("=1+1")}};
        saveNotes("/data/a [x]/y", notes);
        QCOMPARE(savedNotes("/data/a [x]/y"), notes);
        QVERIFY(savedNotes("/data/b").empty());
        saveNotes("/data/a [x]/y", {});
        QVERIFY(savedNotes("/data/a [x]/y").empty());
    }

    void clusters_theOneUsedLastIsFirst_andKeepsItsName()
    {
        const SavedCluster production{ClusterKind::kConnect, QStringLiteral("tcp://10.0.0.1:7000"),
                                      QStringLiteral("prod"), ClusterMode::kGuarded,
                                      ClusterColour::kProduction};
        saveCluster(production);
        saveCluster({ClusterKind::kOpen, QStringLiteral("/data"), {}, ClusterMode::kReadOnly});
        saveCluster({});  // the demo is always there
        QCOMPARE(savedClusters().size(), std::size_t{2});
        const SavedCluster again = asRemembered({ClusterKind::kConnect, production.where});
        QCOMPARE(again, production);
        saveCluster(again);
        QCOMPARE(savedClusters().front(), production);
        forgetCluster(production);
        QCOMPARE(savedClusters().size(), std::size_t{1});
        saveCluster(production);
        for (int i = 0; i < 30; ++i)
            saveCluster({ClusterKind::kOpen, QString::number(i)});
        QCOMPARE(savedClusters().size(), kSavedClustersMax);
        QCOMPARE(savedClusters().back(), production);
    }

    void clusters_leftOpen_comeBack_butNoEngineIsStarted()
    {
        const SavedCluster engine{
            ClusterKind::kConnect, QStringLiteral("ipc:///a"), {}, ClusterMode::kReadOnly};
        const SavedCluster files{ClusterKind::kOpen, QStringLiteral("/data")};
        noteLeftOpen({engine, {}, {ClusterKind::kStream, QStringLiteral("[]")}, files});
        QCOMPARE(clustersLeftOpen(), (std::vector{engine, files}));
        noteLeftOpen({});
        QVERIFY(clustersLeftOpen().empty());
    }

private:
    QTemporaryDir folder_;
};

QTEST_GUILESS_MAIN(KeptTest)
#include "tst_kept.moc"
