// The advice that `foreshard serve` prints for errors of a partition's engine.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/sink/stream_description.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/server/partition/worker/worker_advice.h"

#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;

class WorkerAdviceTest : public QObject {
    Q_OBJECT

    static Error reportedByEdge(const Error& error)
    {
        EdgeReport report;
        report.failure = error.during("edge");
        return std::get<EdgeReport>(decode(encode(Message{report})).value()).failure.value();
    }

private Q_SLOTS:
    void damagedFile_isRestoredFromTheBroker_onlyInThePartitionsFolder()
    {
        const QTemporaryDir temporary;
        const std::string folder = temporary.path().toStdString();
        PosixDisk disk;
        QVERIFY(disk.writeWhole(DataDirectory(folder).at(kRepositoryNote), "damaged").ok());
        const Status bound = bindRepository(disk, folder, "dir:" + folder + "/repository", 1);

        const Error error = reportedByEdge(bound.error());

        QVERIFY(withPartitionAdvice(error, folder)
                    .message.ends_with(
                        "the checkpoints: the next worker restores the directory from the broker"));
        QCOMPARE(withPartitionAdvice(error, folder + "2").advice(), "restore it from a backup");
        QVERIFY(withPartitionAdvice(withDeletionAdvice(bound, folder).error(), folder)
                    .advice()
                    .starts_with("delete " + folder));
    }

    void damagedFormatStamp_needsTheFolderDeleted()
    {
        const QTemporaryDir temporary;
        const std::string folder = temporary.path().toStdString();
        PosixDisk disk;
        QVERIFY(disk.writeWhole(DataDirectory(folder).formatStamp(), "damaged").ok());

        const Status bound = withDeletionAdvice(checkDataFormat(disk, folder).error(), folder);

        QVERIFY(
            bound.error().message.ends_with("no format number: delete " + folder
                                            + ", which the next worker restores from the broker"));
    }

    void sinkThatLostOutputs_needsAllMachinesStopped()
    {
        const Error error = reportedByEdge(checkHolds(ShardId{1}, 2, 3).error());

        QVERIFY(withPartitionAdvice(error, "/p")
                    .message.starts_with(error.message + "; stop all machines first"));
    }
};

QTEST_GUILESS_MAIN(WorkerAdviceTest)
#include "tst_worker_advice.moc"
