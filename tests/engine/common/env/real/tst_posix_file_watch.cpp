#include "engine/common/env/real/files/posix_file_watch.h"

#include <QtTest>

#include <atomic>
#include <fstream>

using namespace foreshard;

class PosixFileWatchTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void appendedData_causesANotice_alsoAfterARotation()
    {
        for (const char* const watched : {"/in.csv", "/*.csv", ""}) {
            const QTemporaryDir folder;
            const std::string path = folder.filePath(QStringLiteral("in.csv")).toStdString();
            std::atomic<int> notices = 0;
            const auto appendAndCount = [&] {
                std::ofstream(path, std::ios::app) << "1\n";
                return notices.load();
            };
            appendAndCount();
            const auto watch =
                watchPosixFiles({folder.path().toStdString() + watched}, [&notices] { ++notices; });
            QVERIFY(watch != nullptr);
            QTRY_VERIFY_WITH_TIMEOUT(appendAndCount() > 0, 30'000);

            QCOMPARE(std::rename(path.c_str(), (path + ".1").c_str()), 0);
            notices = 0;

            QTRY_VERIFY_WITH_TIMEOUT(appendAndCount() > 3, 30'000);
        }
    }

    void deviceOrPatternOfFolders_cannotBeWatched()
    {
        QVERIFY(watchPosixFiles({"/dev/null"}, [] {}) == nullptr);
        QVERIFY(watchPosixFiles({"logs-*/in.csv"}, [] {}) == nullptr);
    }
};

QTEST_GUILESS_MAIN(PosixFileWatchTest)
#include "tst_posix_file_watch.moc"
