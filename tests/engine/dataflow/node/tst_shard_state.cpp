#include "engine/common/base/result.h"
#include "engine/common/model/checkpoint_chain.h"
#include "engine/dataflow/node/shard_core.h"

#include <QtTest>

#include <vector>

using namespace foreshard;
using Verdict = ShardCore::Verdict;

namespace {

constexpr Instant kBegin{1'000'000'000};

ShardCore liveCore(Nanos interval = 500ms)
{
    ShardCore core(0, {}, interval, kBegin);
    core.subscribed(0);
    return core;
}

// Starts what is due and has it listed as `id`. REQUIRES: something is due.
CheckpointKind checkpoint(ShardCore& core, Instant now, std::uint64_t id)
{
    const auto due = core.due(now);
    FS_CHECK(due.has_value());
    core.started(now, due->kind);
    core.committed(CheckpointId{id}, 1);
    return due->kind;
}

}  // namespace

class ShardStateTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void frames_areAppliedOnceAndInOrder()
    {
        ShardCore core(4, CheckpointId{9}, 500ms, kBegin);
        QVERIFY(core.judge(4) == Verdict::kDuplicate);
        QVERIFY(core.judge(6) == Verdict::kAhead);
        QVERIFY(core.judge(5) == Verdict::kApply);
        core.applied(5);
        QVERIFY(core.judge(5) == Verdict::kDuplicate);
        QVERIFY(core.judge(6) == Verdict::kApply);
    }

    void emptyShardThatOthersTakeOver_savesItAgain_whenItsCheckpointIsDamaged()
    {
        ShardCore core = liveCore();
        core.rebase(kBegin);
        QVERIFY(!core.due(kBegin + 1min));  // it has no state
        core.reshaped();
        core.started(kBegin, core.due(kBegin)->kind);
        core.failed();
        core.rebase(kBegin);
        QCOMPARE(core.due(kBegin + 1min)->kind, CheckpointKind::kFull);
    }

    void idleShard_repeatsItsCheckpoint_soThatOldFilesCanBeDeleted()
    {
        ShardCore core = liveCore();
        core.applied(1);
        Instant now = kBegin + 10s;
        checkpoint(core, now, 1);
        QVERIFY(!core.due(now + ShardCore::kIdle / 2));
        now = now + ShardCore::kIdle + 1s;
        QCOMPARE(checkpoint(core, now, 2), CheckpointKind::kDelta);
        QVERIFY(!core.due(now + ShardCore::kIdleAgain / 2));
        QCOMPARE(checkpoint(core, now + ShardCore::kIdleAgain + 1s, 3), CheckpointKind::kFull);
    }

    void idleShard_repeatsItsCheckpointOnce_atACommand()
    {
        ShardCore core = liveCore();
        core.applied(1);
        checkpoint(core, kBegin + 10s, 1);
        core.request(CheckpointReason::kCommand);
        QCOMPARE(checkpoint(core, kBegin + 11s, 2), CheckpointKind::kDelta);
        core.request(CheckpointReason::kCommand);
        QVERIFY(!core.due(kBegin + 12s));
    }

    void followerThatGoesOnAsTheOwner_savesWhatTheCheckpointsInForceLack()
    {
        // It began with a checkpoint at frame 110, which was invalidated since.
        ShardCore core(110, CheckpointId{45}, 500ms, kBegin);
        core.subscribed(110);
        QVERIFY(!core.due(kBegin + 1min));
        core.goOn(96);
        QCOMPARE(core.due(kBegin + 1min)->kind, CheckpointKind::kFull);
    }

    void shard_isLive_onceItHasAppliedWhatTheBoxHeld()
    {
        ShardCore core(0, {}, 500ms, kBegin);
        core.subscribed(2);
        QCOMPARE(core.state(), ShardState::kReplaying);
        core.applied(1);
        core.subscribed(9);  // said again, later: the mark stays
        QVERIFY(!core.takeCaughtUp());
        core.applied(2);
        QCOMPARE(core.state(), ShardState::kLive);
        QVERIFY(core.takeCaughtUp());
        QVERIFY(!core.takeCaughtUp());
    }

    void checkpoint_isDue_afterTheInterval_whenSomethingChanged()
    {
        ShardCore core = liveCore();
        QVERIFY(!core.due(kBegin + 10s));
        core.applied(1);
        QVERIFY(!core.due(kBegin + 499ms));
        const auto due = core.due(kBegin + 500ms);
        QVERIFY(due.has_value());
        QCOMPARE(due->reason, CheckpointReason::kInterval);
        core.started(kBegin + 500ms, due->kind);
        core.applied(2);
        QVERIFY(!core.due(kBegin + 5s));  // one is under way
        core.committed(CheckpointId{1}, 1);
        QVERIFY(core.due(kBegin + 5s));
        core.setInterval(10s, kBegin + 5s);
        QVERIFY(!core.due(kBegin + 5s));
        core.request(CheckpointReason::kCommand);
        QCOMPARE(core.due(kBegin + 5s)->reason, CheckpointReason::kCommand);
    }

    void changingInterval_addsNoCheckpoints_andAStableOneIsAlignedAgain()
    {
        ShardCore core = liveCore();
        Instant now = kBegin;
        Instant last;
        const auto checkpointsIn20s = [&](const std::function<Nanos(int)>& intervalAt) {
            int count = 0;
            for (int ms = 0; ms < 20'000; ++ms, now = now + 1ms) {
                core.setInterval(intervalAt(ms), now);
                core.applied(core.appliedN() + 1);
                if (!core.due(now)) continue;
                core.started(now, CheckpointKind::kDelta);
                core.committed(CheckpointId{1}, 1);
                last = now;
                ++count;
            }
            return count;
        };
        const int count = checkpointsIn20s([](int ms) { return 1300ms + ms / 170 % 5 * 310ms; });
        QVERIFY2(count >= 10 && count <= 16, qPrintable(QString::number(count)));
        QVERIFY(checkpointsIn20s([](int) { return 1s; }) <= 21);
        QCOMPARE(Nanos{last.nanos} % 1s, Nanos{0});
    }

    // They are written and synced together then.
    void checkpoints_ofShardsThatBeganApart_areDueTogether()
    {
        const auto dueFrom = [](Nanos interval, Nanos began) {
            ShardCore core(0, {}, interval, kBegin + began);
            core.subscribed(0);
            core.applied(1);
            Nanos at = began;
            while (!core.due(kBegin + at))
                at += 1ms;
            return at;
        };
        QCOMPARE(dueFrom(1000ms, 0ms), Nanos{1000ms});
        QCOMPARE(dueFrom(1000ms, 730ms), Nanos{1000ms});
        QCOMPARE(dueFrom(100ms, 730ms), Nanos{800ms});
    }

    void checkpoints_areFullFirst_thenDeltas_thenFullAgain()
    {
        ShardCore core = liveCore();
        Instant now = kBegin;
        std::vector<CheckpointKind> kinds;
        for (FrameNo n = 1; n <= kChainDeltas + 3; ++n) {
            core.applied(n);
            now = now + 500ms;
            kinds.push_back(checkpoint(core, now, n));
        }
        QCOMPARE(kinds.front(), CheckpointKind::kFull);
        for (std::size_t i = 1; i <= kChainDeltas; ++i)
            QCOMPARE(kinds[i], CheckpointKind::kDelta);
        QCOMPARE(kinds[kChainDeltas + 1], CheckpointKind::kFull);
        QCOMPARE(kinds[kChainDeltas + 2], CheckpointKind::kDelta);
    }

    void fullCheckpoint_ofALargeState_waitsForItsDeltasToCount()
    {
        const auto deltasBeforeTheNextFull = [](std::uint64_t fullBytes, std::uint64_t deltaBytes) {
            ShardCore core = liveCore();
            for (FrameNo n = 1;; ++n) {
                core.applied(n);
                const Instant now = kBegin + n * 1s;
                const auto due = core.due(now);
                const bool full = due->kind == CheckpointKind::kFull;
                if (full && n > 1) return n - 2;
                core.started(now, due->kind);
                core.committed(CheckpointId{n}, full ? fullBytes : deltaBytes);
            }
        };
        const std::uint64_t large = 100 * kLargeCheckpointBytes;
        QCOMPARE(deltasBeforeTheNextFull(large, large / 50), FrameNo{25});
        QCOMPARE(deltasBeforeTheNextFull(large, large), FrameNo{kChainDeltas});
        QCOMPARE(deltasBeforeTheNextFull(large, 1), FrameNo{kChainDeltasOfLarge});
        QCOMPARE(deltasBeforeTheNextFull(1000, 1), FrameNo{kChainDeltas});
    }

    void longInterval_endsAChainOfOutdatedKeys_butNotOneOfNewKeys()
    {
        const auto deltas = [](Nanos interval, std::uint64_t newKeys) {
            ShardCore core = liveCore(interval);
            for (FrameNo n = 1;; ++n) {
                core.applied(n);
                const auto due = core.due(kBegin + n * 1h);
                if (due->kind == CheckpointKind::kFull && n > 1) return n - 2;
                core.started(kBegin + n * 1h, due->kind);
                core.committed(CheckpointId{n}, kLargeCheckpointBytes, n == 1 ? 1000 : 250,
                               1000 + (n - 1) * newKeys);
            }
        };
        QCOMPARE(deltas(20s, 0), FrameNo{2});
        QCOMPARE(deltas(5min, 0), FrameNo{9});
        QCOMPARE(deltas(20s, 250), FrameNo{kChainDeltas});
    }

    void uploadedState_getsOnlyEmptyDeltasOnOneBase()
    {
        ShardCore core = liveCore();
        core.applied(1);
        checkpoint(core, kBegin + 1s, 1);
        for (std::uint64_t id = 2; id < 300; ++id) {
            if (id % 3 == 0) core.applied(core.appliedN() + 1);
            const Instant now = kBegin + id * 2h;
            const auto due = core.due(now, true);
            QVERIFY(due && due->kind == CheckpointKind::kDelta && due->base == CheckpointId{1});
            core.started(now, due->kind, due->isEmpty);
            core.committed(CheckpointId{id}, 1);
        }
        core.applied(core.appliedN() + 1);
        QCOMPARE(core.due(kBegin + 1000h)->base, CheckpointId{299});
        core.rebase(kBegin + 1000h);
        QCOMPARE(core.due(kBegin + 1001h, true)->kind, CheckpointKind::kFull);
    }

    void longInterval_thatFollowsTheLoad_keepsItsElapsedShare()
    {
        ShardCore core = liveCore(100s);
        core.applied(1);
        checkpoint(core, Instant{} + 100s, 1);
        core.applied(2);
        core.setInterval(60s, Instant{} + 150s);
        QVERIFY(!core.due(Instant{} + 179s));
        QVERIFY(core.due(Instant{} + 180s));
        core.setInterval(20s, Instant{} + 151s);
        QVERIFY(core.due(Instant{} + 151s));
    }

    void delta_isBuiltOnTheNewestListedOne()
    {
        ShardCore core = liveCore();
        core.applied(1);
        checkpoint(core, kBegin + 1s, 31);
        QCOMPARE(core.newest(), CheckpointId{31});
        core.applied(2);
        QCOMPARE(core.due(kBegin + 2s)->base, CheckpointId{31});
    }

    void firstCheckpoint_afterARestoreOrAFailure_isFull()
    {
        ShardCore restored(7, CheckpointId{3}, 500ms, kBegin);
        restored.applied(8);
        QCOMPARE(restored.due(kBegin + 1s)->kind, CheckpointKind::kFull);
        checkpoint(restored, kBegin + 1s, 4);
        restored.applied(9);
        const auto due = restored.due(kBegin + 2s);
        QCOMPARE(due->kind, CheckpointKind::kDelta);
        restored.started(kBegin + 2s, due->kind);
        restored.failed();
        QCOMPARE(restored.due(kBegin + 3s)->kind, CheckpointKind::kFull);
    }

    void pause_behindDamage_isShortForWhoHurries()
    {
        ShardCore core = liveCore();
        core.applied(1);
        Instant now = kBegin;
        for (int i = 0; i < 8; ++i) {  // damage again and again: the pause has grown
            core.rebase(now);
            now = now + ShardCore::kPauseMax;
            const auto due = core.due(now);
            QVERIFY(due);
            core.started(now, due->kind);
            core.committed(CheckpointId{std::uint64_t(i) + 1}, 1);
        }
        core.rebase(now);
        core.request(CheckpointReason::kClose);
        QVERIFY(!core.due(now + 2s));
        core.hurry(now + 2s);
        core.hurry(now + 2500ms);  // said again, it is no later
        QVERIFY(!core.due(now + 2s + ShardCore::kHurriedPause - 1ms));
        QVERIFY(core.due(now + 2s + ShardCore::kHurriedPause));
    }
};

QTEST_GUILESS_MAIN(ShardStateTest)
#include "tst_shard_state.moc"
