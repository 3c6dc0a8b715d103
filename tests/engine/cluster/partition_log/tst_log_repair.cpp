#include "engine/cluster/partition/log/tail_records.h"
#include "engine/cluster/partition/repair/log_repair.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/repository/copies/copied_repository.h"
#include "engine/dataflow/shuffle/parcel_order.h"
#include "tests/engine/cluster/partition_log/log_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

Env envOf(LogRig& rig, std::uint32_t machine)
{
    const auto process = rig.world.startProcess("machine", {rig.disks.at(machine)});
    return rig.world.env(rig.world.strand(process, "repair"));
}

std::uint64_t repair(LogRig& rig, std::uint32_t machine, std::uint64_t restartEnd = UINT64_MAX)
{
    return partition_log::repairLog(envOf(rig, machine).disk, "data", *rig.log, restartEnd).value();
}

// Returns what has gone wrong. The rig compares all frames with those of earlier owners.
QString own(LogRig& rig, std::uint32_t machine, int batches)
{
    LogOwner owner(rig, machine, rig.options.epoch + 1);
    Status status = owner.start();
    if (status.ok()) {
        owner.work(batches);
        status = owner.failure;
    }
    return QString::fromStdString(status.ok() ? rig.violation : status.error().message);
}

// REQUIRES: the log is not trimmed.
void cutAt(LogRig& rig, std::uint64_t end)
{
    std::vector<Bytes> kept;
    while (kept.size() < end)
        kept.push_back(rig.log->read(kept.size(), 1, 0s)->front().bytes);
    rig.broker.removeLog("p-0");
    FS_CHECK(rig.log->create().ok() && rig.log->append(kept).ok());
}

bool isLoss(const Status& status)
{
    return !status.ok() && status.error().reason == ErrorReason::kBrokerLoss;
}

Parcel parcelAt(std::uint64_t position, const ParcelStamp& stamp)
{
    return {0, "rows", {position}, {position + 1}, 0, stamp};
}

}  // namespace

class LogRepairTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cutAtAnyMessage_isRepairedByBothOwnersInAnyOrder()
    {
        for (std::uint64_t end = 0;; ++end) {
            LogRig rig;
            rig.options.retainBytes = 1U << 30U;
            QCOMPARE(own(rig, 0, 20), QString());
            QCOMPARE(own(rig, 1, 20), QString());
            if (end == rig.log->extent()->end) break;
            cutAt(rig, end);

            repair(rig, 1);
            repair(rig, 0);
            repair(rig, 1);

            QCOMPARE(repair(rig, 0) + repair(rig, 1), 0U);
            QCOMPARE(own(rig, 2, 1), QString());
        }
    }

    void largeEntry_isCompletedAfterItsFirstPiece()
    {
        LogRig rig;
        LogOwner owner(rig, 0, 1);
        QVERIFY(owner.start().ok());
        owner.append(3, 32'000);
        owner.work(0);
        cutAt(rig, rig.log->extent()->end - 2);

        QCOMPARE(repair(rig, 0), 1U);
        QCOMPARE(own(rig, 1, 1), QString());
    }

    void shortLog_isNoticedByAnIdleOwnerAndNotClaimed()
    {
        LogRig rig;
        LogOwner owner(rig, 0, 1);
        QVERIFY(owner.start().ok());
        owner.work(5);
        cutAt(rig, 3);
        rig.world.runFor(11s);

        QVERIFY(isLoss(owner.failure));
        LogOwner next(rig, 1, 2);
        QVERIFY(isLoss(next.log->restore(owner.log->losses().logEnds.at(0))));
        QCOMPARE(next.log->losses().requests.size(), 1U);
        QCOMPARE(rig.log->extent()->end, 3U);
    }

    void entriesThatASuccessorNeverSaw_doNotStopLaterOwners()
    {
        LogRig rig;
        rig.options.retainBytes = 1U << 30U;
        QCOMPARE(own(rig, 0, 30), QString());
        const std::uint64_t abandoned = partition_log::syncTail(envOf(rig, 0).disk, "data").value();
        cutAt(rig, 3);
        QVERIFY(LogOwner(rig, 1, 3).log->restore().ok());

        QCOMPARE(repair(rig, 0), 0U);

        QVERIFY(LogOwner(rig, 0, 4).log->restore(abandoned).ok());
    }

    void reusedPosition_isNoticedAfterAFailedAppend()
    {
        LogRig rig;
        LogOwner owner(rig, 0, 1);
        QVERIFY(owner.start().ok());
        owner.work(5);
        cutAt(rig, rig.log->extent()->end - 1);
        QVERIFY(rig.log->append({rig.log->read(0, 1, 0s)->front().bytes}).ok());
        rig.broker.cutOff(0, 200ms);
        owner.work(1);

        QVERIFY(isLoss(owner.failure));
    }

    void deletedOrPurgedLog_restartsFromABoundedCopy()
    {
        for (const bool deleted : {true, false}) {
            LogRig rig;
            rig.options.copySegmentBytes = 1024;
            QCOMPARE(own(rig, 0, 1000), QString());
            const std::size_t segments = rig.disks[0]->list("data/copy/messages").size();
            QVERIFY(segments > 100 && segments <= 257);
            QVERIFY(rig.log->trim(UINT64_MAX).ok());
            if (deleted) rig.broker.removeLog("p-0");

            QCOMPARE(repair(rig, 0), 0U);
            QVERIFY(repair(rig, 0, 0) > 0);
            QCOMPARE(own(rig, 1, 0), QString());
            QCOMPARE(own(rig, 2, 30), QString());
        }
    }

    void earlyParcel_isReadAgainAfterTheMissingOne()
    {
        ParcelOrder order({ParcelReceipt{{1, 1}}});
        Parcel third = parcelAt(10, {{{1, 3}}, {1, 2}});
        Parcel second = parcelAt(11, {{{1, 2}}, {1, 1}});

        QVERIFY(!order.admit(third).value() && third.payload.empty());
        QCOMPARE(order.missing("s").at(0).last.count, 2U);
        QVERIFY(order.admit(second).value() && !second.payload.empty());
        QCOMPARE(second.after.next, 10U);
    }

    void senderThatLostReceivedBatches_isRefused()
    {
        const auto admits = [](const ParcelStamp& stamp) {
            Parcel parcel = parcelAt(0, stamp);
            return ParcelOrder({ParcelReceipt{{5, 4}, 2, 30, 7, 1000}}).admit(parcel).ok();
        };
        QVERIFY(admits({{{50, 1}, 3, 40, 9}, {5, 2}, {{7, 30}}}));
        QVERIFY(admits({{{1, 9}, 1, 3, 3}, {1, 8}}));  // a fenced predecessor
        QVERIFY(!admits({{{50, 1}, 3, 40, 9}, {5, 2}, {{7, 29}}}));
        QVERIFY(!admits({{{50, 1}, 3, 40, 9}, {1, 2}, {{3, 35}}}));
        QVERIFY(!admits({{{5, 1}, 2, 3, 9}, {1, 2}}));
        QVERIFY(!admits({{{4, 1}, 3, 3, 9}, {1, 2}}));
        QVERIFY(admits({{{4, 1}, 2, 3, 9, 999}, {1, 2}}));  // a predecessor on the same machine
        QVERIFY(!admits({{{4, 1}, 2, 3, 9, 1001}, {1, 2}}));
    }

    void startOfAnOwner_doesNotFollowAClockBackwards()
    {
        LogRig rig;
        rig.options.startMs = 2000;
        QVERIFY(LogOwner(rig, 0, 1).start().ok());
        rig.options.startMs = 1000;
        LogOwner next(rig, 0, 1);

        QVERIFY(next.start().ok());

        QCOMPARE(next.log->parcelCopy()->stamp(false).receipt.startMs, 2000U);
    }

    void directory_hasAllBatches_onlyAfterItsOwnBatchInThisEpoch()
    {
        LogRig rig;
        const auto hasAll = [&rig](std::uint64_t epoch, int batches) {
            LogOwner owner(rig, 0, epoch);
            FS_CHECK(owner.start().ok());
            owner.work(batches);
            return owner.log->hasAllBatches();
        };
        QVERIFY(!hasAll(1, 1));
        QVERIFY(hasAll(1, 1));
        QVERIFY(!hasAll(2, 0));
        QVERIFY(!hasAll(2, 1));
        QVERIFY(hasAll(2, 1));
    }

    void lostObject_isRequestedAndCopiesAreBounded()
    {
        LogRig rig;
        const Env env = envOf(rig, 0);
        const auto inner = rig.broker.repository(0);
        CopiedRepository copied(*inner, env.disk, env.strand, {"data", 0, 1, 10'000});
        QVERIFY(copied.start({}).ok());
        for (const char* name : {"a", "b", "c"}) {
            copied.put(name, {SharedBytes(Bytes(name))}, env.strand, [](const Status&) {});
            rig.world.runFor(1s);
        }
        QVERIFY(inner->remove("c").ok() && copied.list().ok());

        LossReport report;
        copied.addRequest(report);
        QCOMPARE(report.requests.size(), 1U);
        QCOMPARE(env.disk.list("data/copy/objects")->size(), 2U);
        QCOMPARE(copied.get("c").error().code, Errc::kUnavailable);
        rig.world.runFor(CopiedRepository::kRepairTimeout);
        QCOMPARE(copied.get("c").error().code, Errc::kNotFound);
    }
};

QTEST_GUILESS_MAIN(LogRepairTest)
#include "tst_log_repair.moc"
