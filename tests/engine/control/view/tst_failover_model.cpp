#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/early_checkpoints.h"
#include "engine/control/view/failover_model.h"
#include "tests/engine/control/control_stage.h"

#include <QTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

struct FailoverStage : ControlStage {
    // Both shards receive frames up to `n`.
    Nanos restoreTimeAt(FailoverModel& model, FrameNo n)
    {
        heardEdge(n);
        model.observe(kNow, view);
        return model.restoreTime();
    }
    Nanos timeForFrames(FailoverModel model)
    {
        restoreTimeAt(model, 0);
        return restoreTimeAt(model, 10'000);
    }
    // Of an hour in which only the node of kShard has this estimate.
    std::vector<ShardId> earlyCheckpoints(Nanos estimate) const
    {
        const LoadTracker loads({});
        ReplayGuard guard;
        Effects effects;
        for (const Instant now : {kNow, kNow + 1h})
            requestEarlyCheckpoints(now, {view, loads, {{kShard, {estimate}}}}, guard, effects);
        std::vector<ShardId> shards;
        for (const CheckpointNow& request : sent<CheckpointNow>(effects))
            shards.push_back(request.shard);
        return shards;
    }
    void restore(RereadWork work, Nanos time)
    {
        const auto store = [this](const BlobWritten& blob) { known.blobs[blob.key] = blob.value; };
        FailoverModel model({.atStart = {work, time}, .store = store}, known);
        for (const auto& [id, owner] : assignment.shards)
            model.noteRecovered(view, {{id, owner.epoch}, owner.node});
    }
};

// Rereading 100,000 frames of both shards typically takes 1.6 s.
struct RehearsalStage : FailoverStage {
    int rehearsals = 0;
    FailoverModel model{
        {.store = [this](const BlobWritten& blob) { known.blobs[blob.key] = blob.value; },
         .rehearse = [this] { ++rehearsals; }},
        known};

    RehearsalStage()
    {
        assignment.policy = targetPolicy(5000);
        rehearsalsAt(0s, 0);
    }
    int rehearsalsAt(Nanos uptime, FrameNo n, std::uint64_t waiting = 0)
    {
        heardEdge(n);
        EdgeReport report = edge.report();
        ++report.tick;
        report.offer.waiting = waiting;
        Effects news;
        FS_CHECK(edge.heard(report, news));
        model.observe(kNow + uptime, view);
        return rehearsals;
    }
};

// The seconds at which a shard with an interval of 100 s is due, if it takes no checkpoint.
std::vector<int> dueSeconds(double targetUsed)
{
    ReplayGuard guard;
    const std::array shards{ReplayGuard::Shard{kShard, CheckpointId{1}, 100'100ms, targetUsed}};
    std::vector<int> seconds;
    for (int second = 0; second < 150; ++second)
        if (!guard.step(kNow + second * 1s, shards).empty()) seconds.push_back(second);
    return seconds;
}

}  // namespace

class FailoverModelTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void checkpoint_comesEarlier_whenTheEstimateIsCloseToTheTarget()
    {
        QCOMPARE(dueSeconds(0.88), std::vector<int>{});
        QCOMPARE(dueSeconds(0.92), (std::vector<int>{51, 102}));
        QCOMPARE(dueSeconds(50), (std::vector<int>{51, 102}));
    }

    void earlyCheckpoints_areStaggered_unlessTheTargetIsAlmostUsedUp()
    {
        const ShardId other{7};
        for (const double used : {0.92, 0.97}) {
            ReplayGuard guard;
            const std::array shards{ReplayGuard::Shard{kShard, CheckpointId{1}, 100s, used},
                                    ReplayGuard::Shard{other, CheckpointId{2}, 90s, used}};
            guard.step(kNow, shards);
            if (used > 0.95) {
                QCOMPARE(guard.step(kNow + 60s, shards), (std::vector{kShard, other}));
                continue;
            }
            QCOMPARE(guard.step(kNow + 60s, shards), std::vector{other});
            QVERIFY(guard.step(kNow + 60'500ms, shards).empty());
            QCOMPARE(guard.step(kNow + 61s, shards), std::vector{kShard});
        }
    }

    void replay_isTheWorkSinceTheCheckpoint_withoutThatOfColdCaches()
    {
        FailoverStage stage;
        FailoverModel model({}, stage.known);
        const auto replayMsAfter = [&](FrameNo applied, Nanos busy) {
            NodeReport report = stage.report(kNode, applied);
            for (NodeShardReport& shard : report.shards)
                shard.busyNanos = busy.count();
            FS_CHECK(stage.nodes.heard(report, kNow));
            stage.restoreTimeAt(model, applied);
            return std::lround(model.replaySeconds(kShard) * 1000);
        };

        QCOMPARE(replayMsAfter(10, 100ms), 100);  // an owner's first work is a replay
        QCOMPARE(replayMsAfter(20, 1100ms), 1100);
        QCOMPARE(replayMsAfter(100'020, 2100ms), 1700);
        BudgetedShard planned;
        model.complete(kShard, 0, planned);
        QCOMPARE(std::lround(planned.replayShare * 2100), 1700);
        stage.list(kShard, 100'020, 1);
        QCOMPARE(replayMsAfter(100'021, 2150ms), 50);
    }

    void earlyCheckpoint_isRequested_onlyForUnsavedShardsOfTheEndangeredNode()
    {
        FailoverStage stage;
        const std::vector<ShardId> none;
        stage.heardEdge(10);
        QCOMPARE(stage.earlyCheckpoints(4900ms), none);

        stage.assignment.policy = targetPolicy(5000);
        QCOMPARE(stage.earlyCheckpoints(4900ms), std::vector{kShard});
        QCOMPARE(stage.earlyCheckpoints(4000ms), none);
        stage.list(kShard, 10, 1);
        QCOMPARE(stage.earlyCheckpoints(4900ms), none);
        stage.heardEdge(11);
        QCOMPARE(stage.earlyCheckpoints(4900ms), std::vector{kShard});
        stage.assignment.shards.at(kShard).intervalOverrideMs = 60'000;
        QCOMPARE(stage.earlyCheckpoints(4900ms), none);
    }

    void regularCheckpoint_postponesTheEarlyOne()
    {
        ReplayGuard guard;
        std::array shards{ReplayGuard::Shard{kShard, CheckpointId{1}, 100s, 1}};
        QVERIFY(guard.step(kNow, shards).empty());

        shards[0].newest = CheckpointId{2};

        QVERIFY(guard.step(kNow + 50s, shards).empty());
        QVERIFY(guard.step(kNow + 90s, shards).empty());
        QCOMPARE(guard.step(kNow + 110s, shards), std::vector<ShardId>{kShard});
    }

    void rereading_beginsAtTheOldestCheckpoint()
    {
        FailoverStage stage;
        FailoverModel model({}, stage.known);
        stage.restoreTimeAt(model, 0);
        const Nanos unsaved = stage.restoreTimeAt(model, 10'000);
        QVERIFY(unsaved > 50ms);

        stage.list(kShard, 10'000, 1);
        QVERIFY(stage.restoreTimeAt(model, 10'001) >= unsaved);
        stage.list(ShardId{1}, 10'001, 2);
        QVERIFY(stage.restoreTimeAt(model, 10'002) < unsaved / 10);
    }

    void largeState_exceedsTheDefaultTarget_unlessAGuestHasIt()
    {
        FailoverStage stage;
        CheckpointInfo info = stage.infoOf(kShard, 1, 1);
        info.bytes = 1U << 30U;
        QVERIFY(stage.checkpoints.add(info));
        FailoverModel onOwner({.homeNode = kNode}, stage.known);
        FailoverModel onGuest({.homeNode = kOther}, stage.known);

        QVERIFY(stage.restoreTimeAt(onOwner, 1) > 5s);
        QVERIFY(stage.restoreTimeAt(onGuest, 1) < 1s);
    }

    void rehearsal_waitsUntilRereadingMatters_andThePartitionKeepsUp()
    {
        RehearsalStage stage;
        QCOMPARE(stage.rehearsalsAt(1min, 10'000), 0);
        QCOMPARE(stage.rehearsalsAt(1min, 100'000, 1'000'000), 0);
        stage.assignment.policy = {};
        QCOMPARE(stage.rehearsalsAt(1min, 100'000), 0);
        stage.assignment.policy = targetPolicy(5000);
        QCOMPARE(stage.rehearsalsAt(1min, 100'000), 1);
        QCOMPARE(stage.rehearsalsAt(3h, 250'000), 1);

        QCOMPARE(RehearsalStage().rehearsalsAt(10s, 100'000), 0);
        QCOMPARE(RehearsalStage().rehearsalsAt(1min, 1'000'000), 0);
    }

    void rehearsals_becomeRarer_untilTheyAreHourly()
    {
        RehearsalStage stage;
        std::vector<int> minutes;
        for (int minute = 1; minute < 180; ++minute) {
            if (stage.rehearsalsAt(minute * 1min, 100'000) == std::ssize(minutes)) continue;
            minutes.push_back(minute);
            stage.model.noteRehearsal({});
        }
        QCOMPARE(minutes, (std::vector{1, 2, 4, 12, 44, 104, 164}));
    }

    void rehearsal_correctsTheEstimate_alsoOfLaterWorkers()
    {
        RehearsalStage stage;
        const Nanos typical = stage.timeForFrames({{}, stage.known});
        stage.model.noteRehearsal({{}, 1min});
        QCOMPARE(stage.timeForFrames({{}, stage.known}), typical);

        stage.model.noteRehearsal({{.frames = 400'000}, 20 * typical / 3});

        const Nanos learned = stage.timeForFrames({{}, stage.known});
        QVERIFY(learned > typical / 3 && learned < typical / 2);
    }

    void slowRestore_raisesTheEstimateOfLaterWorkers()
    {
        FailoverStage stage;
        const Nanos typical = stage.timeForFrames({{}, stage.known});

        stage.restore({.frames = 10}, 1min);
        QCOMPARE(stage.timeForFrames({{}, stage.known}), typical);
        stage.restore({.frames = 400'000}, 3 * 20 * typical);

        const Nanos learned = stage.timeForFrames({{}, stage.known});
        QVERIFY(learned > 2 * typical && learned <= 3 * typical);
        stage.known.blobs[FailoverModel::kBlobKey] = "short";
        QCOMPARE(stage.timeForFrames({{}, stage.known}), typical);
    }
};

QTEST_GUILESS_MAIN(FailoverModelTest)
#include "tst_failover_model.moc"
