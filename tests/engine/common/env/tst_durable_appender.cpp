#include "engine/common/base/split_mix.h"
#include "engine/common/env/durable_appender.h"
#include "tests/support/counting_disk.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

#include <memory>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

const std::string kFile = "data/file";
const Error kBroken{Errc::kIo, "broken"};

// An appender on the virtual disk, and what it has answered.
class AppenderRig : public SimRig {
public:
    explicit AppenderRig(std::uint64_t seed = 1, const sim::WorldOptions& options = {})
        : SimRig(seed, options)
    {
        world.disk().putFile(kFile, "head ");
        open();
    }
    void open(DurableAppender::Front front = {}, Nanos syncEvery = Nanos{0})
    {
        counting = std::make_unique<CountingDisk>(disk(), kFile);
        doors_ = std::make_unique<Env>(Env{env().strand, *counting, env().network, env().random});
        writer = std::make_unique<DurableAppender>(*doors_, std::move(front), syncEvery);
        writer->adopt(std::move(counting->open(kFile, OpenMode::kAppend)).value());
    }
    void append(const Bytes& data)
    {
        writer->append({data}, [this](const Status& status, const Pieces& text) {
            (status.ok() ? durable : failed) += joined(text);
        });
    }
    void fillDisk(std::uint64_t room) { world.disk().setCapacity(world.disk().usedBytes() + room); }
    void emptyDisk() { world.disk().setCapacity(std::nullopt); }
    Bytes content() { return file(kFile); }

    std::unique_ptr<CountingDisk> counting;
    std::unique_ptr<DurableAppender> writer;
    Bytes durable;  // what was answered with success, one after the other
    Bytes failed;

private:
    std::unique_ptr<Env> doors_;
};

}  // namespace

class DurableAppenderTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void appends_completeInOrder_andSurviveAPowerCut()
    {
        AppenderRig rig;
        for (const char* text : {"one ", "two ", "three "})
            rig.append(text);
        QCOMPARE(rig.writer->end(), std::uint64_t{19});
        QCOMPARE(rig.writer->durable(), std::uint64_t{5});
        rig.run();
        QCOMPARE(rig.durable, Bytes("one two three "));
        QCOMPARE(rig.writer->durable(), std::uint64_t{19});
        QVERIFY(rig.writer->idle());
        rig.crash();
        QCOMPARE(rig.content(), Bytes("head one two three "));
    }

    void syncedRarely_answersWhatIsWritten_andSyncsWithTheNextAfterTheInterval()
    {
        AppenderRig rig;
        rig.open({}, 100ms);
        const auto append = [&rig](const Bytes& text) {
            const Bytes wanted = rig.durable + text;
            rig.append(text);
            while (rig.durable != wanted)
                rig.run(1ms);
        };
        append("one ");
        QCOMPARE(rig.writer->durable(), std::uint64_t{9});
        append("two ");
        QCOMPARE(rig.writer->durable(), std::uint64_t{9});
        rig.run(100ms);
        append("three ");
        QCOMPARE(rig.writer->durable(), std::uint64_t{19});
    }

    void syncedRarely_syncsBeforeAStep()
    {
        AppenderRig rig;
        rig.open({}, Nanos::max());
        for (const char* text : {"one ", "two "})
            rig.append(text);
        rig.run();
        QCOMPARE(rig.durable, Bytes("one two "));
        std::uint64_t durable = 0;
        rig.writer->run([&] {
            durable = rig.writer->durable();
            return Status{};
        });
        rig.run();
        QCOMPARE(durable, std::uint64_t{13});
        rig.crash();
        QCOMPARE(rig.content(), Bytes("head one two "));
    }

    void syncedRarely_onAFullDisk_keepsWhatWasAnswered()
    {
        AppenderRig rig;
        rig.open({}, Nanos::max());
        rig.append("one ");
        rig.append("two ");
        rig.run();
        rig.fillDisk(2);
        rig.append("three ");
        rig.run();
        rig.emptyDisk();
        rig.run();
        QCOMPARE(rig.durable, Bytes("one two three "));
        QCOMPARE(rig.content(), Bytes("head one two three "));
    }

    void fullDisk_isNoFailure_whatWaitsIsWrittenBehindTheDurableEnd()
    {
        sim::WorldOptions options;
        options.disk.failedWriteStaysPerMille = 1000;
        AppenderRig rig(1, options);
        rig.append("one ");
        rig.run();
        rig.fillDisk(6);
        for (const char* text : {"two ", "three ", "four "})
            rig.append(text);
        rig.run();
        rig.append("five ");
        rig.run();
        QVERIFY(rig.writer->waiting() && rig.writer->full() && rig.writer->status().ok());
        QVERIFY(rig.durable == "one " || rig.durable == "one two ");
        rig.emptyDisk();
        rig.run();
        QCOMPARE(rig.durable, Bytes("one two three four five "));
        QCOMPARE(rig.failed, Bytes());
        QVERIFY(!rig.writer->waiting() && !rig.writer->full());
        QCOMPARE(rig.content(), Bytes("head one two three four five "));
    }

    void writtenAgain_isEncodedAnew()
    {
        AppenderRig rig;
        rig.open([&rig](const Pieces&) { return "[" + std::to_string(rig.writer->end()) + "]"; });
        rig.append("one ");
        rig.append("two ");
        rig.run();
        QCOMPARE(rig.content(), Bytes("head [5]one [12]two "));
        rig.fillDisk(0);
        rig.append("three ");
        rig.append("four ");
        rig.run();
        rig.emptyDisk();
        rig.run();
        QCOMPARE(rig.content(), Bytes("head [5]one [12]two [20]three [30]four "));
        QCOMPARE(rig.durable, Bytes("one two three four "));
    }

    void failedSync_endsIt_andNothingIsSyncedAgain()
    {
        AppenderRig rig;
        rig.append("one ");
        rig.run();
        rig.world.disk().failNextSync(kFile);
        rig.append("two ");
        rig.append("three ");
        rig.run();
        const std::uint64_t syncs = rig.counting->syncs;
        rig.append("four ");
        rig.run();
        QCOMPARE(rig.counting->syncs, syncs);
        QCOMPARE(rig.durable, Bytes("one "));
        QCOMPARE(rig.failed, Bytes("two three four "));
        QCOMPARE(rig.writer->status().error().code, Errc::kIo);
        QCOMPARE(rig.writer->durable(), std::uint64_t{9});
    }

    void failedSync_whileTheFileIsCutBack_endsItToo()
    {
        AppenderRig rig;
        rig.fillDisk(0);
        rig.append("one ");
        rig.run();
        rig.world.disk().failNextSync(kFile);
        rig.emptyDisk();
        rig.run();
        QCOMPARE(rig.failed, Bytes("one "));
        QVERIFY(!rig.writer->status().ok() && !rig.writer->waiting());
    }

    void step_comesBetweenWhatIsBeforeAndBehindIt()
    {
        AppenderRig rig;
        Bytes before;
        rig.append("one ");
        rig.writer->run([&] {
            before = rig.content();
            rig.world.disk().putFile("data/next", {});
            rig.writer->adopt(std::move(rig.disk().open("data/next", OpenMode::kAppend)).value());
            return Status{};
        });
        rig.append("two ");
        QVERIFY(before.empty());
        rig.run();
        QCOMPARE(before, Bytes("head one "));
        QCOMPARE(rig.content(), before);
        QCOMPARE(rig.file("data/next"), Bytes("two "));
        QCOMPARE(rig.durable, Bytes("one two "));
    }

    void step_withoutRoom_isTriedAgain()
    {
        AppenderRig rig;
        int tries = 0;
        rig.writer->run([&tries] {
            return ++tries < 4 ? Status{Error{Errc::kNoSpace, "full"}} : Status{};
        });
        QCOMPARE(tries, 1);  // at once: nothing was under way
        rig.append("one ");
        QVERIFY(rig.writer->waiting() && rig.writer->full());
        rig.run(DurableAppender::kSpaceAgain * 5 / 2);
        QCOMPARE(tries, 3);
        QCOMPARE(rig.content(), Bytes("head "));
        rig.run();
        QCOMPARE(tries, 4);
        QCOMPARE(rig.content(), Bytes("head one "));
        QVERIFY(!rig.writer->full());
    }

    void step_thatFails_takesAllBehindItAlong()
    {
        AppenderRig rig;
        std::vector<Errc> heard;
        rig.append("one ");
        rig.writer->run([] { return Status{kBroken}; },
                        [&heard](const Error& error) { heard.push_back(error.code); });
        rig.append("two ");
        rig.run();
        QCOMPARE(heard, std::vector<Errc>{Errc::kIo});
        QCOMPARE(rig.durable, Bytes("one "));
        QCOMPARE(rig.failed, Bytes("two "));
        QCOMPARE(rig.content(), Bytes("head one "));
    }

    void owner_mayGoAway_whenItIsAnswered()
    {
        AppenderRig rig;
        rig.writer->append({Bytes("one ")},
                           [&rig](const Status&, const Pieces&) { rig.writer.reset(); });
        rig.append("two ");
        rig.run();
        QVERIFY(rig.writer == nullptr);
        QCOMPARE(rig.durable, Bytes());
    }

    void fullDisksAndPowerCuts_leaveAPrefixWithAllThatWasDurable()
    {
        for (std::uint64_t seed = 1; seed <= 100; ++seed) {
            sim::WorldOptions options;
            options.disk.failedWriteStaysPerMille = 700;
            AppenderRig rig(seed, options);
            SplitMix64 random(seed);
            Bytes all;
            for (int turn = 0; turn < 20; ++turn) {
                if (random.chance(400)) rig.fillDisk(random.below(100));
                if (random.chance(400)) rig.emptyDisk();
                for (std::uint64_t i = random.below(5); i > 0; --i) {
                    const Bytes text = std::to_string(all.size()) + " ";
                    all += text;
                    rig.append(text);
                }
                rig.run(random.chance(500) ? 100us : 300ms);
            }
            QVERIFY(all.starts_with(rig.durable));
            rig.crash();
            QVERIFY(rig.content().starts_with("head " + rig.durable));
            QVERIFY2(("head " + all).starts_with(rig.content()), std::to_string(seed).c_str());
        }
    }
};

QTEST_GUILESS_MAIN(DurableAppenderTest)
#include "tst_durable_appender.moc"
