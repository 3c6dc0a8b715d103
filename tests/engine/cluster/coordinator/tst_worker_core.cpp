#include "engine/cluster/worker/worker_core.h"
#include "engine/common/base/error_reason.h"

#include <QTest>

using namespace foreshard;

namespace {

struct SteppedWorker : WorkerCore {
    SteppedWorker() : WorkerCore("a") {}

    bool assignTo(const char* owner, std::uint64_t epoch)
    {
        PartitionAssignment row;
        row.owner = owner;
        row.epoch = Epoch{epoch};
        return assign(row);
    }
    Reaction take(const Status& status = {}, bool awaitsRepair = false)
    {
        const Next next = begin().value();
        steps.push_back(next.step);
        now = now + next.delay;
        return finish({status, now, now, awaitsRepair});
    }
    void ownUntil(WorkerStep last)
    {
        assignTo("a", 2);
        while (steps.empty() || steps.back() != last)
            take();
    }

    Instant now;
    std::vector<WorkerStep> steps;
};

const Error kBrokerIsDown{Errc::kUnavailable, "the broker is down"};

}  // namespace

class WorkerCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void target_followsAndThenTakesEveryStepInOrder()
    {
        using enum WorkerStep;
        SteppedWorker worker;
        QVERIFY(worker.assignTo("b", 1) && !worker.begin());
        worker.shardsArrived(worker.now);
        QVERIFY(worker.take().isReadyToOwn && worker.exitsOnStop(false));

        worker.ownUntil(kLead);

        const std::vector all = {kFollow,           kBind,       kRestore,     kAttach,
                                 kFencePredecessor, kEmptySinks, kChangeSinks, kLead};
        QVERIFY(worker.steps == all && !worker.begin());
        QVERIFY(!worker.exitsOnStop(false) && worker.exitsOnStop(true));
        QVERIFY(!worker.assignTo("a", 3) && !worker.assignTo("b", 2));
    }

    void owner_exitsAtOnce_onlyIfTheTargetHasReceivedItsShards()
    {
        PartitionAssignment row{.owner = "a", .target = "b", .epoch = Epoch{2}};
        SteppedWorker worker;
        worker.ownUntil(WorkerStep::kLead);
        QVERIFY(worker.assign(row));

        row.live = true;
        row.guests = {{"b"}};
        QVERIFY(worker.assign(row));
        SteppedWorker cancelled = worker;
        row.live = false;

        QVERIFY(!worker.assign(row));
        row.target.clear();
        QVERIFY(cancelled.assign(row));
    }

    void restore_waitsForTheBrokerAndForARepair()
    {
        const Error lost{Errc::kGap, "lost", ErrorReason::kBrokerLoss};
        SteppedWorker worker;
        worker.ownUntil(WorkerStep::kBind);
        QCOMPARE(worker.take(kBrokerIsDown).warning, kBrokerIsDown.message);
        while (worker.now < Instant{} + 10min) {
            const WorkerCore::Reaction reaction = worker.take(kBrokerIsDown);
            QVERIFY(reaction.status.ok() && reaction.warning.empty());
        }
        QVERIFY(worker.take(lost, true).status.ok());
        QCOMPARE(worker.problem(), "lost");
        QVERIFY(!worker.take(lost, false).status.ok());
    }

    void busySink_endsTheWorkerAfterTheTimeout()
    {
        SteppedWorker worker;
        worker.ownUntil(WorkerStep::kFencePredecessor);
        while (worker.take(Error{Errc::kBusy, "locked"}).status.ok())
            QVERIFY(worker.now < Instant{} + 1min);
        QVERIFY(worker.now == Instant{} + WorkerCore::kRetryTimeout);
    }
};

QTEST_GUILESS_MAIN(WorkerCoreTest)
#include "tst_worker_core.moc"
