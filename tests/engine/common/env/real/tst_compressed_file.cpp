// Files that give up room: readers see what was there before, damage is named, and nothing that
// happens to a file meanwhile is undone.
#include "engine/common/base/crc32c.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/files/compressed_file.h"
#include "engine/common/env/real/files/file_shrinker.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/strand_thread.h"

#include <QTemporaryDir>
#include <QtTest>

#include <atomic>
#include <chrono>
#include <cstring>
#include <fcntl.h>
#include <future>
#include <sys/resource.h>
#include <thread>
#include <unistd.h>

using namespace foreshard;

namespace {

constexpr std::size_t kBlock = kCompressedBlockBytes;
constexpr std::size_t kHeadBytes = 16;
constexpr std::size_t kFootBytes = 24;
constexpr int kPatienceMs = 20'000;

Bytes rows(std::size_t length)
{
    Bytes text;
    SplitMix64 random(length);
    while (text.size() < length)
        text += "row," + std::to_string(random.below(1000)) + ",shipped\n";
    text.resize(length);
    return text;
}

Bytes noise(std::size_t length)
{
    Bytes text(length, '\0');
    SplitMix64 random(length);
    for (char& byte : text)
        byte = static_cast<char>(random.below(256));
    return text;
}

Bytes envelopeOf(const Bytes& payload)
{
    Bytes head("FSV1\1\0\0\0\0\0\0\0\0\0\0\0", 16);
    head[8] = static_cast<char>(payload.size());
    const std::uint32_t crc = crc32c(head.substr(4, 8) + payload);
    std::memcpy(head.data() + 12, &crc, sizeof crc);
    return head + payload;
}

struct Fixture {
    std::string at(const std::string& name) const
    {
        return folder.filePath(QString::fromStdString(name)).toStdString();
    }
    std::string write(const std::string& name, const Bytes& content)
    {
        FS_CHECK(disk.writeWhole(at(name), content).ok());
        return at(name);
    }
    static bool compressed(const std::string& path)
    {
        const auto fd = openFile(path, O_RDONLY, "open");
        return fd.ok() && isCompressed(fd->get());
    }
    // Files are taken one after the other, so what was asked for before is over, too.
    bool shrunk(const std::string& path)
    {
        disk.shrink(path);
        return QTest::qWaitFor([&] { return compressed(path); }, kPatienceMs);
    }
    std::string writeShrunk(const std::string& name, const Bytes& content)
    {
        const std::string path = write(name, content);
        FS_CHECK(shrunk(path));
        return path;
    }
    // The bytes on the disk, whatever they mean.
    static Bytes raw(const std::string& path)
    {
        const auto fd = openFile(path, O_RDONLY, "open");
        return readAt(fd->get(), 0, sizeOf(fd->get(), path).value(), path).value();
    }

    QTemporaryDir folder;
    PosixDisk disk;
};

}  // namespace

class CompressedFileTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void reads_atEveryBorder_giveWhatWasThere_data();
    void reads_atEveryBorder_giveWhatWasThere();
    void reads_anywhere_giveWhatWasThere();
    void file_withAnyBitChanged_isRefusedOrSeenToBeAnother();
    void shortEnvelopes_needNoRoomForChecksums_andKeepTheirDamage();
    void file_ofVersion2_staysReadable();
    void file_cutAnywhere_isRefused();
    void file_thatNamesAbsurdSizes_isRefusedAtOnce();
    void file_ofANewerFormat_isRefusedAsSuch();
    void file_removedMeanwhile_staysAway();
    void file_replacedMeanwhile_keepsItsNewContent();
    void file_openedForAppending_goesOnAtItsEnd();
    void file_thatGetsNoSmaller_staysAsItIs();
    void restOfAKilledProcess_isPassedOverAndReplaced();
    void disk_withoutRoom_keepsTheFile();
    void disk_thatCloses_leavesWholeFilesAndNoRest();
    void files_beyondTheBound_areLeftAsTheyAre();
};

void CompressedFileTest::reads_atEveryBorder_giveWhatWasThere_data()
{
    QTest::addColumn<std::size_t>("length");
    for (const std::size_t length :
         {std::size_t{200}, kBlock - 1, kBlock, kBlock + 1, 2 * kBlock, 3 * kBlock + 17})
        QTest::addRow("%zu bytes", length) << length;
}

void CompressedFileTest::reads_atEveryBorder_giveWhatWasThere()
{
    QFETCH(std::size_t, length);
    Fixture f;
    const Bytes content = rows(length);
    const std::string path = f.writeShrunk("a", content);
    QVERIFY(Fixture::raw(path).size() < length);
    QVERIFY(f.disk.readWhole(path).value() == content);
    const auto file = f.disk.open(path, OpenMode::kRead).value();
    QCOMPARE(file->size(), std::uint64_t{length});
    for (std::size_t border = 0; border <= length + kBlock; border += kBlock) {
        for (const std::size_t from : {border - 1, border, border + 1}) {
            for (const std::size_t wanted : {std::size_t{0}, std::size_t{1}, std::size_t{2}, kBlock,
                                             kBlock + 2, ~std::size_t{0}}) {
                const Bytes expected = from < length ? content.substr(from, wanted) : Bytes{};
                QVERIFY(file->read(from, wanted).value() == expected);
            }
        }
    }
}

void CompressedFileTest::reads_anywhere_giveWhatWasThere()
{
    Fixture f;
    const Bytes content = rows(5 * kBlock + 333);
    const auto file = f.disk.open(f.writeShrunk("a", content), OpenMode::kRead).value();
    SplitMix64 random(5);
    for (int i = 0; i < 2000; ++i) {
        const std::size_t from = random.below(content.size());
        const std::size_t length = random.below(i % 10 == 0 ? 2 * kBlock : 500);
        QVERIFY(file->read(from, length).value() == content.substr(from, length));
    }
}

void CompressedFileTest::file_withAnyBitChanged_isRefusedOrSeenToBeAnother()
{
    Fixture f;
    const Bytes content = Bytes(kBlock, 'a') + Bytes(100, 'b');
    const Bytes sound = Fixture::raw(f.writeShrunk("a", content));
    for (std::size_t i = 0; i < sound.size() * 8; ++i) {
        Bytes changed = sound;
        changed[i / 8] = static_cast<char>(changed[i / 8] ^ (1 << (i % 8)));
        const std::string path = f.write("b", changed);
        const Result<Bytes> found = f.disk.readWhole(path);
        if (i / 8 < 8) {  // not known as a compressed file any more
            QVERIFY(found.value() == changed);
            continue;
        }
        QVERIFY2(!found.ok(), qPrintable(QStringLiteral("bit %1").arg(i)));
        QCOMPARE(found.error().code, Errc::kCorrupt);
        QVERIFY(found.error().message.starts_with(path + " is damaged at byte "));
    }
}

void CompressedFileTest::shortEnvelopes_needNoRoomForChecksums_andKeepTheirDamage()
{
    constexpr std::size_t kCount = 30'000;
    Fixture f;
    Bytes content;
    for (std::size_t i = 0; i < kCount; ++i)
        content += envelopeOf(std::to_string(10'000'000 + i));
    QVERIFY(Fixture::raw(f.writeShrunk("a", content)).size() < 4 * kCount);
    content.insert(0, envelopeOf(envelopeOf("a nested")));
    SplitMix64 random(1);
    for (int i = 0; i < 5000; ++i)
        content[random.below(content.size())] = static_cast<char>(random.below(256));
    content.resize(content.size() - 3);
    const std::string path = f.writeShrunk("b", content);
    QCOMPARE(Fixture::raw(path)[8], '\2');
    QVERIFY(f.disk.readWhole(path).value() == content);
}

void CompressedFileTest::file_ofVersion2_staysReadable()
{
    Fixture f;
    const QByteArray stored = QByteArray::fromHex(
        "8946535041434b0a020000000000000028b52ffd2018c1000046535631010000000800000000000000"
        "31323334353637382100000075e21582180000000000000000000400bb0cc31646535041434b4544");
    QVERIFY(f.disk.readWhole(f.write("a", stored.toStdString())).value() == envelopeOf("12345678"));
}

void CompressedFileTest::file_cutAnywhere_isRefused()
{
    Fixture f;
    const Bytes sound = Fixture::raw(f.writeShrunk("a", Bytes(kBlock + 100, 'a')));
    for (std::size_t length = 8; length < sound.size(); ++length) {
        const std::string path = f.write("b", sound.substr(0, length));
        const Result<Bytes> found = f.disk.readWhole(path);
        QVERIFY(!found.ok());
        QCOMPARE(found.error().code, Errc::kCorrupt);
        QVERIFY(!f.disk.open(path, OpenMode::kRead).ok());
    }
}

void CompressedFileTest::file_thatNamesAbsurdSizes_isRefusedAtOnce()
{
    Fixture f;
    const Bytes sound = Fixture::raw(f.writeShrunk("a", rows(1000)));
    for (const std::uint64_t size : {~0ULL, ~0ULL - kBlock, 1ULL << 40U, 0ULL}) {
        Bytes changed = sound;
        std::memcpy(changed.data() + changed.size() - kFootBytes, &size, sizeof size);
        const Result<Bytes> found = f.disk.readWhole(f.write("b", changed));
        QVERIFY(!found.ok());
        QCOMPARE(found.error().code, Errc::kCorrupt);
    }
}

void CompressedFileTest::file_ofANewerFormat_isRefusedAsSuch()
{
    Fixture f;
    Bytes changed = Fixture::raw(f.writeShrunk("a", rows(1000)));
    changed[8] = 3;
    const std::size_t foot = changed.size() - kFootBytes;
    const BytesView all = changed;
    const std::uint32_t crc =
        crc32c(all.substr(foot - 8, 20), crc32c(all.substr(0, kHeadBytes)));  // table, foot
    std::memcpy(changed.data() + foot + 12, &crc, sizeof crc);
    const Result<Bytes> found = f.disk.readWhole(f.write("b", changed));
    QVERIFY(!found.ok());
    QCOMPARE(found.error().code, Errc::kUnsupported);
}

void CompressedFileTest::file_removedMeanwhile_staysAway()
{
    Fixture f;
    const Bytes content = rows(20 * kBlock);
    for (int i = 0; i < 30; ++i) {
        const std::string path = f.write("gone", content);
        f.disk.shrink(path);
        std::this_thread::sleep_for(std::chrono::milliseconds(i));
        QVERIFY(f.disk.remove(path).ok());
        f.writeShrunk("next", rows(1000));
        QVERIFY(f.disk.list(f.folder.path().toStdString()).value()
                == std::vector<std::string>{"next"});
    }
}

void CompressedFileTest::file_replacedMeanwhile_keepsItsNewContent()
{
    Fixture f;
    for (int i = 0; i < 30; ++i) {
        const std::string path = f.write("a", rows(20 * kBlock));
        f.disk.shrink(path);
        std::this_thread::sleep_for(std::chrono::milliseconds(i));
        f.write("a", "new");
        f.writeShrunk("next", rows(1000));
        QVERIFY(f.disk.readWhole(path).value() == "new");
    }
}

void CompressedFileTest::file_openedForAppending_goesOnAtItsEnd()
{
    StrandThread strand("test");
    Fixture f;
    const Bytes content = rows(kBlock + 5);
    const std::string path = f.writeShrunk("a", content);
    {
        const auto file = f.disk.open(path, OpenMode::kAppend).value();
        QCOMPARE(file->size(), std::uint64_t{content.size()});
        std::promise<Status> done;
        file->append("more", true, strand, [&](const Status& status) { done.set_value(status); });
        QVERIFY(done.get_future().get().ok());
    }
    QVERIFY(!Fixture::compressed(path));
    QVERIFY(f.disk.readWhole(path).value() == content + "more");
    strand.stop();
}

void CompressedFileTest::file_thatGetsNoSmaller_staysAsItIs()
{
    Fixture f;
    const Bytes content = noise(kBlock + 5);
    const std::string path = f.write("a", content);
    f.disk.shrink(path);
    f.writeShrunk("next", rows(1000));
    QVERIFY(Fixture::raw(path) == content);
    QCOMPARE(f.disk.list(f.folder.path().toStdString()).value().size(), std::size_t{2});
}

void CompressedFileTest::restOfAKilledProcess_isPassedOverAndReplaced()
{
    Fixture f;
    const Bytes content = rows(3 * kBlock);
    const std::string path = f.write("a", content);
    f.write("a.zst.tmp", noise(5 * kBlock));
    QVERIFY(f.disk.readWhole(path).value() == content);
    QVERIFY(f.shrunk(path));
    QVERIFY(f.disk.readWhole(path).value() == content);
    QVERIFY(f.disk.list(f.folder.path().toStdString()).value() == std::vector<std::string>{"a"});
}

void CompressedFileTest::disk_withoutRoom_keepsTheFile()
{
    Fixture f;
    const Bytes content = rows(20 * kBlock);
    const std::string path = f.write("a", content);
    const std::string small = f.write("next", rows(1000));
    rlimit before{};
    ::getrlimit(RLIMIT_FSIZE, &before);
    const rlimit limited{kBlock, before.rlim_max};
    ::setrlimit(RLIMIT_FSIZE, &limited);
    f.disk.shrink(path);
    const bool went = f.shrunk(small);
    ::setrlimit(RLIMIT_FSIZE, &before);
    QVERIFY(went);
    QVERIFY(Fixture::raw(path) == content);
    QCOMPARE(f.disk.list(f.folder.path().toStdString()).value().size(), std::size_t{2});
}

void CompressedFileTest::disk_thatCloses_leavesWholeFilesAndNoRest()
{
    Fixture f;
    const Bytes content = rows(100 * kBlock);
    for (int i = 0; i < 10; ++i) {
        const std::string path = f.write("a", content);
        {
            PosixDisk closing;
            closing.shrink(path);
            std::this_thread::sleep_for(std::chrono::milliseconds(5 * i));
        }
        QVERIFY(f.disk.readWhole(path).value() == content);
        QVERIFY(f.disk.list(f.folder.path().toStdString()).value()
                == std::vector<std::string>{"a"});
    }
}

void CompressedFileTest::files_beyondTheBound_areLeftAsTheyAre()
{
    std::promise<void> gate;
    const std::shared_future<void> opened = gate.get_future().share();
    std::atomic<bool> begun = false;
    FileShrinker shrinker([&](const std::string&, int) -> Result<UniqueFd> {
        begun = true;
        opened.wait();
        return Error{Errc::kNotFound, "not there"};
    });
    shrinker.ask("first");
    QVERIFY(QTest::qWaitFor([&] { return begun.load(); }, kPatienceMs));
    for (std::size_t i = 0; i < FileShrinker::kWaitingMax + 5; ++i)
        shrinker.ask("later");
    QCOMPARE(shrinker.waiting(), FileShrinker::kWaitingMax + 1);
    gate.set_value();
}

QTEST_GUILESS_MAIN(CompressedFileTest)
#include "tst_compressed_file.moc"
