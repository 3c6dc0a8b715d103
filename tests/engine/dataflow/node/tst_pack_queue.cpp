#include "engine/common/base/result.h"
#include "engine/dataflow/node/pack_queue.h"
#include "engine/dataflow/node/shard_core.h"

#include <QTest>

using namespace foreshard;

namespace {

// Pieces of 1 ms that run within 600 ms.
int piecesRun(const std::vector<Nanos>& deadlines, bool framesWait)
{
    PackQueue queue;
    int pieces = 0;
    const std::function<void(Instant)> enqueue = [&](Instant deadline) {
        queue.push([&enqueue, deadline] { enqueue(deadline); }, deadline);
    };
    for (const Nanos deadline : deadlines)
        enqueue(Instant{} + deadline);
    for (Instant now; now < Instant{} + 600ms; now = now + 1ms) {
        if (!queue.isDue(now, framesWait)) continue;
        queue.take()();
        queue.noteRun(now, now + 1ms);
        ++pieces;
    }
    return pieces;
}

}  // namespace

class PackQueueTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void idleNode_packsWithoutPause() { QCOMPARE(piecesRun({1s}, false), 600); }
    void emptyQueue_isNeverDue() { QCOMPARE(piecesRun({}, false), 0); }
    void waitingFrames_leaveFivePercent() { QCOMPARE(piecesRun({1s, 1s, 1s}, true), 30); }
    void deadline_isHalfTheInterval_unlessRequested()
    {
        const Instant start = Instant{} + 10s;
        ShardCore core(0, {}, 4s, Instant{});
        core.started(start, CheckpointKind::kFull);
        QVERIFY(core.packDeadline() == start + 2s);
        core.setInterval(2s, start);
        QVERIFY(core.packDeadline() == start + 1s);
        core.request(CheckpointReason::kClose);
        QVERIFY(core.packDeadline() == start);
        core.committed(CheckpointId{1}, 1);
        core.started(start + 1s, CheckpointKind::kDelta);
        QVERIFY(core.packDeadline() == start + 1s);
    }
    void earliestDeadline_raisesTheShareToAThird()
    {
        QCOMPARE(piecesRun({1s, 300ms}, true), 15 + 100);
    }
};

QTEST_GUILESS_MAIN(PackQueueTest)
#include "tst_pack_queue.moc"
