// The conversion of an undivided job starts its log from buffer boxes, or appends their tail.
#include "engine/cluster/partition/log/partition_restore.h"
#include "engine/server/conversion/replica_import.h"
#include "tests/engine/cluster/partition_log/log_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

struct UndividedRig : LogRig {
    UndividedRig() { options.retainBytes = 1ULL << 50U; }

    std::unique_ptr<LogOwner> start(std::uint32_t machine, std::uint64_t epoch)
    {
        auto owner = std::make_unique<LogOwner>(*this, machine, epoch);
        const Status status = owner->start();
        expect(status.ok(), status.ok() ? "" : status.error().message);
        if (!violation.empty()) qFatal("%s", violation.c_str());
        return owner;
    }

    // Leaves machine 0 with buffer boxes, and the broker without a log.
    void runWithoutLog(int batches, std::size_t words)
    {
        const auto owner = start(0, 1);
        for (int i = 0; i < batches; ++i) {
            owner->append(kShards, words);
            world.runFor(200ms);
        }
        owner->work(10);
        world.runFor(1s);
        control = owner->log->member().journal().snapshot().value();
        files = {{"source.prefix", std::to_string(owner->boxes->span().last / 10)}};
    }

    // Stops after `batches`.
    Status convert(std::uint32_t machine, int batches = INT_MAX)
    {
        const LogOwner process(*this, machine, 1);
        const auto ignore = [](LogLevel /*level*/, std::string_view /*text*/) {};
        return importReplica(
            process.env.disk, process.env.random, *broker.logs(process.process, machine),
            {{}, 1, "data", control, files, 0, [&batches] { return batches-- > 0; }, ignore});
    }

    Status appendTail(std::uint32_t machine)
    {
        const LogOwner process(*this, machine, 1);
        const auto ignore = [](LogLevel /*level*/, std::string_view /*text*/) {};
        const auto stopped = partition_log::readClaim(process.env.disk, "data").cursor;
        return importReplica(process.env.disk, process.env.random,
                             *broker.logs(process.process, machine),
                             {{}, 1, "data", {}, {}, 0, [] { return true; }, ignore, stopped});
    }

    Bytes control;
    std::vector<SourceAid> files;
};

}  // namespace

class UndividedLogTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void conversion_thatIsInterrupted_givesAnotherMachineAllBatches()
    {
        UndividedRig rig;
        rig.runWithoutLog(40, 8192);  // enough for several snapshots
        rig.broker.removeLog("p-0");
        QCOMPARE(rig.convert(0, 25).error().code, Errc::kUnavailable);
        const std::uint64_t interrupted = rig.log->extent()->end;
        QVERIFY(interrupted > 2);
        QVERIFY(rig.convert(0).ok());
        QVERIFY(rig.log->extent()->end < 3 * interrupted);  // it has not begun again
        const auto successor = rig.start(1, 1);
        QCOMPARE(successor->boxes->span().last, 50U);
        LogOwner reader(rig, 2, 0);
        QVERIFY(copyPartition(reader.env.disk, reader.env.random, *rig.broker.logs(), rig.options,
                              RestoreDepth::kHistory)
                    .ok());
        QCOMPARE(startBoxes(reader.env, "data", {"data/box"})->boxes->span().wholeFrom, 1U);
    }

    void conversion_afterAWorkersClaim_changesNothing()
    {
        UndividedRig rig;
        rig.runWithoutLog(1, 8);
        const std::uint64_t end = rig.log->extent()->end;
        QCOMPARE(rig.convert(0).error().code, Errc::kStale);
        QCOMPARE(rig.log->extent()->end, end);
    }

    void unloggedBatches_surviveTheConversion_unlessAnotherMachineHasContinued()
    {
        for (const bool isContinued : {false, true}) {
            UndividedRig rig;
            auto owner = rig.start(0, 1);
            owner->work(5);
            rig.broker.cutOff(0, 10s);
            owner->work(3);
            owner.reset();
            rig.world.runFor(20s);
            QCOMPARE(rig.batch, 5U);
            std::uint64_t last = 8;
            if (isContinued) {
                const auto successor = rig.start(1, 2);
                successor->work(1);
                last = successor->boxes->span().last;
                QVERIFY(last < 8);  // the append in flight may have reached the log
            }
            QVERIFY(rig.appendTail(0).ok());
            QCOMPARE(rig.start(0, 3)->boxes->span().last, last);
            QCOMPARE(rig.start(2, 4)->boxes->span().last, last);
        }
    }
};

QTEST_GUILESS_MAIN(UndividedLogTest)
#include "tst_undivided_log.moc"
