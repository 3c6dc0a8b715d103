#include "engine/common/env/sim/world.h"
#include "engine/common/env/tick_timer.h"

#include <QtTest>

using namespace foreshard;

namespace {

constexpr Nanos kPeriod = 10ms;

struct Ticker {
    explicit Ticker(bool slowsWhenIdle)
        : timer(world.strand("ticker"), slowsWhenIdle, [this] {
              ++ticks;
              timer.schedule(kPeriod);
          })
    {
        timer.schedule(kPeriod);
        world.runFor(TickTimer::kIdleAfter + 1005ms);
    }
    int ticksIn(Nanos span)
    {
        ticks = 0;
        world.runFor(span);
        return ticks;
    }

    sim::World world{1};
    TickTimer timer;
    int ticks = 0;
};

}  // namespace

class TickTimerTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void withoutWork_ticksRarely()
    {
        QCOMPARE(Ticker(true).ticksIn(5 * TickTimer::kIdlePeriod), 5);
    }

    void unlessAskedToSlow_keepsItsPeriod() { QCOMPARE(Ticker(false).ticksIn(200ms), 20); }

    void work_restoresThePeriodAtOnceAndReplacesTheSlowTick()
    {
        Ticker ticker(true);

        ticker.timer.noteWork();

        QCOMPARE(ticker.ticksIn(15ms), 1);
        QCOMPARE(ticker.ticksIn(500ms), 50);
    }
};

QTEST_GUILESS_MAIN(TickTimerTest)
#include "tst_tick_timer.moc"
