#include "app/bench/cost_trial.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/files/posix_disk.h"

#include <QFile>
#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;

// Records that cost what their type and length say, and a bit by chance.
class CostTrialTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void costOfTypeAndSize_isLearnt()
    {
        const QTemporaryDir folder;
        QFile file(folder.filePath(QStringLiteral("in.csv")));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write("time,kind,cost,text\n");
        SplitMix64 random(9);
        for (int i = 0; i < 6000; ++i) {
            const auto size = static_cast<int>(100 + random.below(900));
            const bool dear = random.below(3) == 0;
            const double cost = (dear ? 5 : 1) * size * (0.9 + 0.2 * random.unit());
            const qint64 at = 1'700'000'000'000 + i * 50LL + static_cast<qint64>(random.below(40));
            file.write(QByteArray::number(at) + (dear ? ",dear," : ",cheap,")
                       + QByteArray::number(cost) + "," + QByteArray(size, 'x') + "\n");
        }
        file.close();
        CostTrial trial;
        trial.schema.source = "csv:" + file.fileName().toStdString();
        trial.schema.keyField = trial.schema.typeField = "kind";
        trial.schema.valueField = "cost";
        trial.schema.timeField = "time";
        trial.schema.recordBytesMax = 1U << 20U;
        PosixDisk disk;
        const Result<CostScore> score = tryCosts(disk, trial);
        QVERIFY2(score.ok(), score.ok() ? "" : score.error().message.c_str());
        QCOMPARE(score->records, std::size_t{1800});
        QVERIFY2(score->r2 > 0.95, std::to_string(score->r2).c_str());
        QVERIFY(score->ahead < 0.15);
        QVERIFY(score->byCount > 2 * score->ahead);
    }

    void streamWithoutCosts_isRefused()
    {
        const QTemporaryDir folder;
        QFile file(folder.filePath(QStringLiteral("in.csv")));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write("time,cost\n1,2\n2,3\n");
        file.close();
        CostTrial trial;
        trial.schema.source = "csv:" + file.fileName().toStdString();
        trial.schema.keyField = "time";
        trial.schema.valueField = "cost";
        trial.schema.timeField = "time";
        trial.schema.recordBytesMax = 1U << 20U;
        PosixDisk disk;
        QVERIFY(!tryCosts(disk, trial).ok());
    }
};

QTEST_GUILESS_MAIN(CostTrialTest)
#include "tst_cost_trial.moc"
