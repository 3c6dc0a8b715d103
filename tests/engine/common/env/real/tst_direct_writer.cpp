#include "engine/common/env/real/files/direct_writer.h"
#include "engine/common/env/real/posix_io.h"

#include <QTemporaryDir>
#include <QTest>

#include <fcntl.h>
#include <random>

using namespace foreshard;

class DirectWriterTest : public QObject {
    Q_OBJECT

    static Bytes randomBytes(std::mt19937& random, std::size_t size)
    {
        Bytes bytes(size, '\0');
        for (char& one : bytes)
            one = static_cast<char>(random());
        return bytes;
    }

private Q_SLOTS:
    void appendsOfAnyAlignment_reachAReaderThatFollowsThroughThePageCache()
    {
        const QTemporaryDir folder;
        const std::string path = folder.path().toStdString() + "/log";
        const Result<UniqueFd> file = openFile(path, O_RDWR | O_CREAT, "create");
        QVERIFY(file.ok());
        DirectWriter writer;
        // PosixDisk then uses the page cache instead, which tst_posix_disk covers.
        if (!writer.isAvailable(file->get()))
            QSKIP("TMPDIR's file system refuses O_DIRECT, as tmpfs does before Linux 6.6");
        std::seed_seq seed{1};
        std::mt19937 random(seed);
        Bytes expected;

        for (const std::size_t size : {8192U, 1U, 4094U, 1U, 4097U, 4095U, 2'500'001U, 300'000U}) {
            const Bytes data = randomBytes(random, size);
            const std::size_t split = random() % size;
            const Pieces pieces{data.substr(0, split), Bytes(), data.substr(split)};
            QVERIFY(writer.write(file->get(), pieces, expected.size(), path).ok());
            expected += data;

            const Result<Bytes> read = readAt(file->get(), 0, expected.size() + 1, path);
            QVERIFY(read.ok() && *read == expected);
        }
    }
};

QTEST_GUILESS_MAIN(DirectWriterTest)
#include "tst_direct_writer.moc"
