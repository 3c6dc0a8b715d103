// What only the log of an undivided job does: it starts from buffer boxes, and keeps their tail.
#include "engine/server/conversion/replica_import.h"
#include "tests/engine/cluster/partition_log/log_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

struct UndividedRig : LogRig {
    UndividedRig()
    {
        options.retainBytes = 0;
        options.keepsHistory = true;
    }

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
        QCOMPARE(successor->boxes->span().wholeFrom, 1U);
    }

    void conversion_afterAWorkersClaim_changesNothing()
    {
        UndividedRig rig;
        rig.runWithoutLog(1, 8);
        const std::uint64_t end = rig.log->extent()->end;
        QCOMPARE(rig.convert(0).error().code, Errc::kStale);
        QCOMPARE(rig.log->extent()->end, end);
    }

    void unloggedBatches_surviveARestart_unlessAnotherMachineHasContinued()
    {
        for (const bool isContinued : {false, true}) {
            UndividedRig rig;
            rig.options.keepsUnlogged = true;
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
            QCOMPARE(rig.start(0, 3)->boxes->span().last, last);
            QCOMPARE(rig.start(2, 4)->boxes->span().last, last);
        }
    }
};

QTEST_GUILESS_MAIN(UndividedLogTest)
#include "tst_undivided_log.moc"
