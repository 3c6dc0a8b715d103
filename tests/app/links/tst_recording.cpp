// A console's memory as a file: what another one sees of it, and what it does with damage.
#include "app/links/recording.h"

#include <QTemporaryDir>
#include <QtTest>

#include <fstream>
#include <limits>

using namespace foreshard;

namespace {

ClusterSnapshot at(int second)
{
    ClusterSnapshot snapshot;
    snapshot.seq = static_cast<std::uint64_t>(second + 1);
    snapshot.wallMs = 1'767'258'664'000 + 1000 * second;
    snapshot.state = EngineState::kRunning;
    snapshot.recordsPerSecond = second;
    snapshot.nodes.resize(1);
    snapshot.shards.resize(3);
    for (std::uint32_t i = 0; i < 3; ++i) {
        snapshot.shards[i].id = ShardId{i};
        snapshot.shards[i].state = ShardState::kLive;
        snapshot.shards[i].actual = 1000 * second + static_cast<int>(i);
    }
    return snapshot;
}

}  // namespace

class RecordingTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase()
    {
        ui::SnapshotHistory history;
        for (int second = 0; second < 60; ++second)
            history.add(at(second));
        const auto pictures = picturesOf(history, at(59));
        QCOMPARE(pictures.size(), std::size_t{60});
        QVERIFY(writeRecording(path(), pictures).ok());
    }

    void another_seesEverySecond()
    {
        auto link = RecordingLink::open(path());
        QVERIFY2(link.ok(), link.ok() ? "" : link.error().message.c_str());
        QCOMPARE((*link)->latest()->shards[2].actual, Ppm{59'002});
        const auto past = (*link)->takePast();
        QCOMPARE(past.size(), std::size_t{59});
        QCOMPARE(past[17]->shards[1].actual, Ppm{17'001});
        QVERIFY((*link)->takePast().empty());
        QVERIFY((*link)->send({}) != 0);
        QCOMPARE((*link)->takeReplies().front().code, Errc::kReadOnly);
    }

    void momentThatNeverWas_isRefused()
    {
        ClusterSnapshot far = at(59);
        far.events.emplace_back().wallMs = std::numeric_limits<WallMillis>::max();
        const std::string other = folder_.filePath(QStringLiteral("far")).toStdString();
        const auto picture = std::make_shared<const ClusterSnapshot>(far);
        QVERIFY(writeRecording(other, {picture}).ok());
        QCOMPARE(readRecording(other).error().code, Errc::kCorrupt);
    }

    void damageAndOtherFiles_areRefusedWithWords()
    {
        std::ifstream in(path(), std::ios::binary);
        const std::string whole((std::istreambuf_iterator<char>(in)), {});
        const auto outcome = [&](const std::string& bytes) {
            const std::string other = folder_.filePath(QStringLiteral("b")).toStdString();
            std::ofstream(other, std::ios::binary) << bytes;
            const auto read = readRecording(other);
            return read.ok() ? Errc::kIo : read.error().code;
        };
        QCOMPARE(outcome(""), Errc::kInvalid);
        QCOMPARE(outcome("a,b\n1,2\n"), Errc::kInvalid);
        QCOMPARE(outcome(whole.substr(0, whole.size() - 5)), Errc::kGap);
        std::string flipped = whole;
        flipped[whole.size() / 2] = static_cast<char>(flipped[whole.size() / 2] ^ 1);
        QCOMPARE(outcome(flipped), Errc::kCorrupt);
        QVERIFY(!readRecording("/no/such/file").ok());
        QVERIFY(!writeRecording("/no/such/folder/a.fsrec", {}).ok());
    }

private:
    std::string path() const { return folder_.filePath(QStringLiteral("a.fsrec")).toStdString(); }
    QTemporaryDir folder_;
};

QTEST_GUILESS_MAIN(RecordingTest)
#include "tst_recording.moc"
