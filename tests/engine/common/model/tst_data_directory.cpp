#include "engine/common/model/data_directory.h"

#include <QtTest>

#include <string>

using namespace foreshard;

class DataDirectoryTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    // Directories that earlier versions have made are opened by these names.
    void names_stayAsTheyAre()
    {
        const DataDirectory data("some/where");
        QCOMPARE(data.path(), std::string("some/where"));
        QCOMPARE(data.controlLog(), std::string("some/where/control"));
        QCOMPARE(data.box(BoxId{3}), std::string("some/where/box/3"));
        QCOMPARE(data.checkpoints(NodeId{2}), std::string("some/where/checkpoint/2"));
        QCOMPARE(data.schema(), std::string("some/where/stream.schema"));
        QCOMPARE(data.sourcePrefix(), std::string("some/where/source.prefix"));
        QCOMPARE(data.sourceFingerprint(), std::string("some/where/source.fingerprint"));
        QCOMPARE(data.sinkBinding(), std::string("some/where/stream.sink"));
        QCOMPARE(data.sinkSecret(), std::string("some/where/stream.secret"));
        QCOMPARE(data.pairedSink(), std::string("some/where/stream.paired"));
        QCOMPARE(data.membersElsewhere(), std::string("some/where/stream.members"));
        QCOMPARE(data.memberNumber(), std::string("some/where/member.number"));
        QCOMPARE(data.suspects(), std::string("some/where/deadletter/suspects"));
        QCOMPARE(data.witness(), std::string("some/where/deadletter/witness"));
        QCOMPARE(data.history(), std::string("some/where/history.sqlite"));
        QCOMPARE(data.lock(), std::string("some/where/LOCK"));
        QCOMPARE(data.seal(), std::string("some/where/SEAL"));
        QCOMPARE(data.reserve(), std::string("some/where/reserve"));
    }

    void names_belowAnyDirectory_areWhatItsPathsEndWith()
    {
        const std::string name = DataDirectory::names().checkpoints(NodeId{2});
        QCOMPARE(name, std::string("checkpoint/2"));
        QCOMPARE(DataDirectory("data").at(name), std::string("data/checkpoint/2"));
    }
};

QTEST_GUILESS_MAIN(DataDirectoryTest)
#include "tst_data_directory.moc"
