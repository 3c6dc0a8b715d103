#include "app/bench/arrival_series.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/forecast/predict/training/trace_replay.h"

#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;

class RecordedTrainingTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void replay_ofAnySeries_isRepeatableAndConsistent()
    {
        const std::vector<std::vector<double>> all{{0}, {-5, 3}, {1e308, 1e308, 0}, {1, 2, 9, 4}};
        for (std::uint64_t seed = 0; seed < 40; ++seed) {
            const auto ticks = replayAsShard(all[seed % all.size()], 300, seed);
            const auto again = replayAsShard(all[seed % all.size()], 300, seed);
            QCOMPARE(ticks.size(), std::size_t{300});
            std::uint64_t records = 0;
            for (std::size_t t = 0; t < ticks.size(); ++t) {
                QCOMPARE(ticks[t].actual, again[t].actual);
                QVERIFY(ticks[t].records > 0 || ticks[t].actual == 0);
                records += ticks[t].records;
            }
            QVERIFY(records > 0);
        }
    }

    void arrivals_areCountedByEventTime_andUnusableSourcesAreRefused()
    {
        const QTemporaryDir folder;
        const std::string path = folder.path().toStdString() + "/events.csv";
        std::string csv = "at,constant\n";
        for (int i = 0; i < 400; ++i)
            csv += std::string(i % 4 == 0 ? "1700000900" : "1700000000") + ",1700000000\n";
        PosixDisk disk;
        QVERIFY(disk.writeWhole(path, csv).ok());
        const auto series = readArrivalSeries(disk, {{"csv:" + path}, {"at"}, ""});
        QVERIFY(series.ok());
        QCOMPARE(series->front().name, std::string("events.csv (400 records)"));
        QCOMPARE(series->front().values.front(), 300.0);
        QCOMPARE(series->front().values.back(), 100.0);
        QVERIFY(!readArrivalSeries(disk, {{"csv:" + path}, {}, ""}).ok());
        QVERIFY(!readArrivalSeries(disk, {{"csv:" + path}, {"constant"}, ""}).ok());
        QVERIFY(!readArrivalSeries(disk, {{"synth:mixed"}, {"at"}, ""}).ok());
    }
};

QTEST_GUILESS_MAIN(RecordedTrainingTest)
#include "tst_recorded_training.moc"
