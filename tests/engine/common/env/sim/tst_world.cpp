#include "engine/common/env/sim/faults.h"
#include "engine/common/env/sim/world.h"

#include <QtTest>

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::sim;

namespace {

// Answers every new ball with the next one and writes each to a synced log; serves again when
// balls stay away. Balls carry numbers, so that doubled ones do not multiply.
class Player {
public:
    Player(Env env, std::string me, std::string other)
        : env_(env), me_(std::move(me)), other_(std::move(other))
    {
        auto opened = env_.disk.open(me_ + ".log", OpenMode::kCreate);
        FS_CHECK(opened.ok());
        log_ = std::move(opened).value();
        const Status open = env_.network.open(
            me_, env_.strand, [this](const auto&, const Bytes& ball) { hit(ball); });
        FS_CHECK(open.ok());
        watch();
    }
    std::uint64_t seen() const { return seen_; }

private:
    void hit(const Bytes& ball)
    {
        const std::uint64_t number = std::stoull(ball);
        if (number <= last_) return;
        last_ = number;
        ++seen_;
        env_.strand.spend(Nanos{static_cast<std::int64_t>(env_.random.next() % 5000)}, true);
        log_->append(ball, true, env_.strand, [this](const Status&) { serve(); });
    }
    void serve() { env_.network.send(me_, other_, std::to_string(++last_)); }
    void watch()
    {
        // Two who always serve at once would never hear anything new.
        const Nanos patience =
            5ms + Nanos{static_cast<std::int64_t>(env_.random.next() % 10'000'000)};
        env_.strand.postAfter(patience, [this, before = seen_] {
            if (seen_ == before) serve();
            watch();
        });
    }

    Env env_;
    std::string me_;
    std::string other_;
    std::unique_ptr<File> log_;
    std::uint64_t last_ = 0;
    std::uint64_t seen_ = 0;
};

struct Outcome {
    std::uint64_t hash = 0;
    std::uint64_t events = 0;
    std::uint64_t seen = 0;
};

Outcome pingPong(std::uint64_t seed, std::uint64_t events)
{
    WorldOptions options;
    options.network.lossPerMille = 20;
    options.network.duplicatePerMille = 15;
    options.network.reorderPerMille = 20;
    World world(seed, options);
    const ProcessId left = world.startProcess("left");
    const ProcessId right = world.startProcess("right");
    Player a(world.env(world.strand(left, "a")), "a", "b");
    Player b(world.env(world.strand(right, "b")), "b", "a");
    while (world.events() < events && world.step()) {
    }
    return {world.traceHash(), world.events(), a.seen() + b.seen()};
}

// The same with one player's process crashing and starting again, as the seed's fault plan says.
std::uint64_t pingPongUnderFaults(std::uint64_t seed)
{
    const FaultPlan plan = drawFaults(seed, 20s);
    World world(seed);
    const ProcessId right = world.startProcess("right");
    Player b(world.env(world.strand(right, "b")), "b", "a");
    ProcessId left{};
    std::unique_ptr<Player> a;
    const auto start = [&] {
        if (a) return;
        left = world.startProcess("left");
        a = std::make_unique<Player>(world.env(world.strand(left, "a")), "a", "b");
    };
    start();
    applyFaults(world, plan, [&](const FaultEvent& event) {
        if (event.kind == FaultKind::kPauseEngine) world.pause(right, event.span);
        if (event.kind != FaultKind::kCrashEngine || !a) return;
        world.crash(left);
        a.reset();
        world.at(world.now() + event.span, start);
    });
    world.runFor(plan.duration);
    const std::uint64_t seen = b.seen();
    world.runFor(5s);
    FS_CHECK(b.seen() > seen);
    return world.traceHash();
}

}  // namespace

class WorldTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void history_withOneSeed_isAlwaysTheSame()
    {
        const Outcome first = pingPong(7, 100'000);
        const Outcome second = pingPong(7, 100'000);
        QCOMPARE(first.events, std::uint64_t{100'000});
        QVERIFY(first.seen > 1000);
        QCOMPARE(first.hash, second.hash);
        QCOMPARE(first.seen, second.seen);
        // The same with every compiler; changes only when the rules of the world do.
        QCOMPARE(first.hash, std::uint64_t{9248607461740620625ULL});
    }

    void history_withAnotherSeed_differs()
    {
        QVERIFY(pingPong(7, 5'000).hash != pingPong(8, 5'000).hash);
    }

    void history_underFaults_isAlwaysTheSame_andGoesOnAfterwards()
    {
        for (std::uint64_t seed = 0; seed < 10; ++seed)
            QCOMPARE(pingPongUnderFaults(seed), pingPongUnderFaults(seed));
    }

    void note_changesTheHash()
    {
        World plain(1);
        World noted(1);
        noted.note("hello");
        QVERIFY(plain.traceHash() != noted.traceHash());
        QVERIFY(noted.recent().back().ends_with("hello"));
    }

    void recent_keepsTheLastTwoHundredLines()
    {
        World world(1);
        for (int i = 0; i < 500; ++i)
            world.note(std::to_string(i));
        QCOMPARE(world.recent().size(), std::size_t{200});
        QVERIFY(world.recent().front().ends_with("300"));
        QVERIFY(world.recent().back().ends_with("499"));
    }

    void traceEvents_whenOn_showsTasks()
    {
        World world(1, {.traceEvents = true});
        world.strand("edge").post([] {});
        world.runFor(1ms);
        QVERIFY(world.recent().back().find("task edge") != std::string::npos);
    }

    void timers_runByTime_andInOrderOfInsertionWhenEqual()
    {
        World world(1);
        SimStrand& strand = world.strand("s");
        std::string order;
        strand.postAfter(3ms, [&] { order += 'd'; });
        strand.postAfter(1ms, [&] { order += 'b'; });
        strand.postAfter(2ms, [&] { order += 'c'; });
        strand.postAfter(3ms, [&] { order += 'e'; });
        strand.post([&] { order += 'a'; });
        world.runFor(10ms);
        QCOMPARE(order, std::string("abcde"));
        QCOMPARE(world.now().nanos, (World::kStart + 10ms).nanos);
    }

    void posts_ofOneStrand_runInOrderOneAtATime()
    {
        World world(1);
        SimStrand& strand = world.strand("s");
        std::vector<int> order;
        for (int i = 0; i < 100; ++i)
            strand.post([&, i] {
                strand.post([&, i] { order.push_back(100 + i); });
                order.push_back(i);
            });
        world.runFor(0ms);
        QCOMPARE(order.size(), std::size_t{200});
        QVERIFY(std::is_sorted(order.begin(), order.end()));
    }

    void spend_movesTheStrandsClock_andHoldsItsNextTask()
    {
        World world(1);
        SimStrand& busy = world.strand("busy");
        SimStrand& other = world.strand("other");
        Instant after{};
        Instant next{};
        Instant otherRan{};
        Instant answered{};
        Instant timer{};
        busy.post([&] {
            busy.spend(5ms, true);
            after = busy.now();
            busy.postAfter(1ms, [&] { timer = busy.now(); });
            other.post([&] { answered = other.now(); });
        });
        busy.post([&] { next = busy.now(); });
        other.post([&] { otherRan = other.now(); });
        world.runFor(20ms);
        QCOMPARE(after.nanos, (World::kStart + 5ms).nanos);
        QCOMPARE(next.nanos, after.nanos);
        QCOMPARE(otherRan.nanos, World::kStart.nanos);
        // What a task posts after spending comes from that later time.
        QCOMPARE(answered.nanos, after.nanos);
        QCOMPARE(timer.nanos, (after + 1ms).nanos);
    }

    void timers_dueWhileBusy_runAfterwardsInOrder()
    {
        World world(1);
        SimStrand& strand = world.strand("s");
        std::string order;
        strand.post([&] { strand.spend(10ms, false); });
        strand.postAfter(2ms, [&] { order += 'b'; });
        strand.postAfter(1ms, [&] {
            order += 'a';
            strand.spend(5ms, false);
        });
        strand.postAfter(12ms, [&] { order += 'c'; });
        world.runFor(11ms);
        QCOMPARE(order, std::string("a"));
        world.runFor(5ms);
        QCOMPARE(order, std::string("abc"));
    }

    void pause_freezesTheProcess_andNobodyElse()
    {
        World world(1);
        const ProcessId engine = world.startProcess("engine");
        SimStrand& frozen = world.strand(engine, "frozen");
        SimStrand& free = world.strand("free");
        Instant frozenRan{};
        Instant frozenTimer{};
        Instant freeRan{};
        frozen.postAfter(1ms, [&] { frozenTimer = frozen.now(); });
        world.pause(engine, 50ms);
        frozen.post([&] { frozenRan = frozen.now(); });
        free.postAfter(1ms, [&] { freeRan = free.now(); });
        world.runFor(100ms);
        QCOMPARE(frozenRan.nanos, (World::kStart + 50ms).nanos);
        QCOMPARE(frozenTimer.nanos, (World::kStart + 50ms).nanos);
        QCOMPARE(freeRan.nanos, (World::kStart + 1ms).nanos);
    }

    void crash_dropsTasksAndTimers_andWhatTheyCaptured()
    {
        World world(1);
        const ProcessId engine = world.startProcess("engine");
        SimStrand& strand = world.strand(engine, "s");
        int ran = 0;
        const auto held = std::make_shared<int>(0);
        strand.post([&ran, held] { ++ran; });
        strand.postAfter(1ms, [&ran, held] { ++ran; });
        world.crash(engine);
        QCOMPARE(held.use_count(), 1L);
        strand.post([&ran, held] { ++ran; });
        strand.postAfter(1ms, [&ran, held] { ++ran; });
        QCOMPARE(held.use_count(), 1L);
        world.runFor(1s);
        QCOMPARE(ran, 0);
        QVERIFY(!world.alive(engine));
    }

    void crash_fromWithin_letsTheTaskEndWithoutEffect()
    {
        World world(1);
        const ProcessId engine = world.startProcess("engine");
        SimStrand& strand = world.strand(engine, "s");
        Env env = world.env(strand);
        bool ended = false;
        int later = 0;
        strand.post([&] {
            world.crash(engine);
            strand.post([&] { ++later; });
            QVERIFY(!env.disk.writeWhole("x", "y").ok());
            ended = true;
        });
        world.runFor(1s);
        QVERIFY(ended);
        QCOMPARE(later, 0);
        QVERIFY(!world.disk().fileBytes("x"));
    }

    void at_actsAtItsTime()
    {
        World world(1);
        Instant when{};
        world.at(world.now() + 3s, [&] { when = world.now(); });
        QVERIFY(world.runUntil(world.now() + 10s, [&] { return when.nanos != 0; }));
        QCOMPARE(when.nanos, (World::kStart + 3s).nanos);
        QVERIFY(!world.runUntil(world.now() + 1s, [] { return false; }));
        QCOMPARE(world.now().nanos, (World::kStart + 4s).nanos);
    }

    void wallClock_mayJump_withoutTouchingTime()
    {
        World world(1);
        SimStrand& strand = world.strand("s");
        const WallMillis before = strand.wallNow();
        world.jumpWallClock(-1h);
        QCOMPARE(strand.wallNow(), before - 3'600'000);
        QCOMPARE(strand.now().nanos, World::kStart.nanos);
    }

    void random_isOneSeededStreamPerProcess()
    {
        const auto draw = [](std::uint64_t seed) {
            World world(seed);
            const ProcessId one = world.startProcess("one");
            const ProcessId two = world.startProcess("two");
            Random& first = world.env(world.strand(one, "a")).random;
            Random& second = world.env(world.strand(two, "b")).random;
            const std::uint64_t a = first.next();
            const std::uint64_t b = second.next();
            return std::array{a, b};
        };
        QCOMPARE(draw(5), draw(5));
        QVERIFY(draw(5) != draw(6));
        QVERIFY(draw(5)[0] != draw(5)[1]);
    }

    void pausedStrand_waitsAlone_andDoesLateWhatWasQueued()
    {
        World world(1);
        const ProcessId engine = world.startProcess("engine");
        SimStrand& frozen = world.strand(engine, "frozen");
        SimStrand& other = world.strand(engine, "other");
        std::vector<std::pair<std::string, std::int64_t>> seen;
        const auto note = [&](const char* name) {
            seen.emplace_back(name, (world.now() - World::kStart).count() / 1'000'000);
        };
        world.pause(frozen, 50ms);
        frozen.postAfter(10ms, [&] { note("timer"); });
        frozen.post([&] { note("task"); });
        other.postAfter(20ms, [&] { note("other"); });
        world.runFor(100ms);
        QCOMPARE(seen, (std::vector<std::pair<std::string, std::int64_t>>{
                           {"other", 20}, {"task", 50}, {"timer", 50}}));
    }

    void world_mayEnd_withWorkLeft()
    {
        const auto held = std::make_shared<int>(0);
        {
            World world(1);
            SimStrand& strand = world.strand("s");
            strand.post([&strand, held] { strand.post([held] {}); });
            strand.postAfter(1s, [held] {});
            QVERIFY(
                world.env(strand).network.open("n", strand, [held](const auto&, Bytes) {}).ok());
        }
        QCOMPARE(held.use_count(), 1L);
    }

    void trivialEvents_areCheap()
    {
        World world(1);
        std::array<SimStrand*, 4> strands{};
        for (auto& strand : strands)
            strand = &world.strand("s");
        std::uint64_t left = 1'000'000;
        const std::function<void(std::size_t)> hop = [&](std::size_t i) {
            if (left == 0) return;
            --left;
            strands[(i + 1) % 4]->postAfter(Nanos{static_cast<std::int64_t>(left % 100)},
                                            [&hop, i] { hop(i + 1); });
        };
        for (std::size_t i = 0; i < 64; ++i)
            hop(i);
        const auto begin = std::chrono::steady_clock::now();
        while (world.step()) {
        }
        const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
        qInfo("%.2f million events/s", static_cast<double>(world.events()) / took.count() / 1e6);
        // Wide, for sanitizers and busy machines; the aim is a million a second.
        QVERIFY(took.count() < 20);
    }
};

QTEST_GUILESS_MAIN(WorldTest)
#include "tst_world.moc"
