#include "app/links/console_rehearsal.h"
#include "tests/support/held_rehearsal.h"
#include "tests/ui/gate/gate_rig.h"
#include "ui/widgets/rehearsal_card.h"

#include <QProgressBar>
#include <QTest>
#include <QThreadPool>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

// Six seconds in which shard 3, on node 9, has a hot key.
struct HotKeyRig : GateRig {
    HotKeyRig()
    {
        link.now.shards.resize(4);
        link.now.policy = {PolicyKind::kFixed, 60'000};
        for (ShardSnapshot& shard : link.now.shards)
            shard.actual = shard.id == ShardId{3} ? 100'000 : 5000;
        link.now.shards[3].hottestKey = "acme";
        link.now.shards[3].hottestShare = 900'000;
        for (int second = 0; second < 6; ++second)
            link.publish();
    }
    Work<Rehearsal> work(const CommandBody& command, const std::stop_token& stop = {}) const
    {
        return consoleRehearsal(link.now, bridge.history(), command, stop);
    }
};

PlanCommand moveOfTheHotShard() { return {moveSteps({{3}}, {5})}; }

}  // namespace

class ConsoleRehearsalTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void move_betweenNodesWithGapsInTheirIds_namesTheRealNodes()
    {
        const auto result = HotKeyRig().work(moveOfTheHotShard())({});
        QVERIFY(result.ok());
        QCOMPARE(result->idle.busiest, NodeId{9});
        QCOMPARE(result->plan.busiest, NodeId{5});
    }

    void isolation_lowersTheBusiestNode()
    {
        const auto result = HotKeyRig().work(IsolateCommand{"acme", {0}, 3})({});
        QVERIFY(result.ok());
        QVERIFY(result->plan.mean < result->idle.mean / 4 * 3);
    }

    void standby_shortensTheRecovery()
    {
        const auto result = HotKeyRig().work(StandbyCommand{{3}, StandbyWish::kOn})({});
        QVERIFY(result.ok() && result->idle.recoveryMs && result->plan.recoveryMs);
        QCOMPARE_LT(*result->plan.recoveryMs, *result->idle.recoveryMs);
    }

    void stopRequest_endsTheSimulationAtOnce()
    {
        const std::stop_source stop;
        int seconds = 0;
        const auto watch = [&](std::uint64_t /*done*/, std::uint64_t /*total*/) {
            ++seconds;
            stop.request_stop();
        };
        QVERIFY(!HotKeyRig().work(moveOfTheHotShard(), stop.get_token())(watch).ok());
        QCOMPARE(seconds, 1);
    }

    void card_showsProgress_andStopsItsThreadWhenCancelledOrClosed()
    {
        for (const bool closes : {false, true}) {
            GateRig rig;
            const auto held = rehearseWhenTold(rig.bridge);
            auto card = std::make_unique<RehearsalCard>(rig.bridge);
            card->rehearse(moveOfTheHotShard());
            QTRY_COMPARE_WITH_TIMEOUT(card->findChild<QProgressBar*>()->value(), 50, 60'000);
            QVERIFY(!held->stop.stop_requested());
            closes ? card.reset() : shownButton(*card, QStringLiteral("Cancel rehearsal")).click();
            QVERIFY(QThreadPool::globalInstance()->waitForDone(60'000));
        }
    }
};

QTEST_MAIN(ConsoleRehearsalTest)
#include "tst_console_rehearsal.moc"
