#include "app/console/demo/demo_player.h"
#include "app/console/demo/shop_evening.h"
#include "engine/forecast/capacity/forecast/capacity_advisor.h"
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "ui/bridge/commands/scaling_effect.h"
#include "ui/forecast/demo_texts.h"
#include "ui/forecast/demo_view.h"

#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

// The engine's forecaster and controller on the demo's load, in simulated time.
struct SimulatedEvening {
    static constexpr double kSecondsPerRecord = 0.0085;
    static constexpr std::int64_t kLeadMs = 32 * kCapacityMinuteMs;

    CapacitySnapshot runUntil(Minute end)
    {
        while (series.end() < end) {
            inputs.nowMs = startOfMinute(series.end());
            inputs.load = shop_evening::rateAt(series.end()) * kSecondsPerRecord;
            const CapacityAdvice advice = advisor.advise(1, series, core.terms());
            for (int second = 0; second < 60; ++second)
                tick(advice);
            backlog = std::max(0.0, backlog + inputs.load - inputs.live);
            longestWait = std::max(longestWait, backlog / inputs.live);
            series.minutes.push_back({loadOfNodes(inputs.load)});
        }
        CapacitySnapshot shown = core.snapshot();
        shown.past = core.trail().lastDay(series, shown.actions);
        return shown;
    }
    void tick(const CapacityAdvice& advice)
    {
        Effects effects;
        inputs.steadyMs += 1000;
        core.tick(inputs, series, advice, effects);
        const std::uint32_t requested = std::max(core.state().requested, 2U);
        inputs.live = std::min(inputs.live, requested);
        arrivals.resize(requested - inputs.live, inputs.steadyMs + kLeadMs);
        inputs.live += static_cast<std::uint32_t>(std::erase(arrivals, inputs.steadyMs));
        inputs.starting = static_cast<std::uint32_t>(arrivals.size());
    }

    CapacityCore core{{{AutoscaleMode::kAuto, 2, 8, 3 * kCapacityMinuteMs}, kLeadMs}, {}};
    CapacityAdvisor advisor{nullptr};
    LoadSeries series = shop_evening::history(kSecondsPerRecord);
    CapacityInputs inputs{.live = 2};
    std::vector<std::int64_t> arrivals;
    double backlog = 0;
    double longestWait = 0;  // minutes
};

}  // namespace

class DemoStoryTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rival_scalesDownOffPeak_andTheShadedAreaIsTheSaving()
    {
        SimulatedEvening evening;
        const ScalingEffect early = scalingEffectOf(evening.runUntil(shop_evening::at(17)));
        ClusterSnapshot end;
        end.capacity = evening.runUntil(shop_evening::kEnd);
        const ScalingEffect effect = scalingEffectOf(end.capacity);
        QVERIFY(!early.forecastActed);
        QCOMPARE(early.savedTenths(), 0);
        QVERIFY(effect.forecastActed);
        QVERIFY(evening.longestWait < 3);
        QCOMPARE(end.capacity.past.back().reactiveNodes, 2U);
        QVERIFY(effect.savedTenths() > 0);
        const ForecastScene scene = demoScene(DemoScript().state(), end);
        double nodeMinutes = 0;
        for (Minute minute = shop_evening::kStart; minute + 1 < shop_evening::kEnd; ++minute) {
            nodeMinutes += nodesOfLoad(sceneValueAt(scene.reactive, startOfMinute(minute)))
                           - nodesOfLoad(sceneValueAt(scene.capacity, startOfMinute(minute)));
        }
        QVERIFY(std::abs(nodeMinutes / 6 - static_cast<double>(effect.savedTenths())) <= 1);
    }

    void history_withoutAnAcknowledgement_isSentAgainDayByDay()
    {
        DemoScript script;
        ClusterSnapshot status;
        status.state = EngineState::kRunning;
        status.shards.emplace_back().recordsIn = 1;
        status.shards.back().nanosPerRecord = 1000;
        status.capacity.nowMs = startOfMinute(shop_evening::kStart);
        status.capacity.live = status.capacity.terms.minNodes;
        status.capacity.clockSpeed = 300;
        status.capacity.clockPaused = true;
        const auto sentAt = [&](Nanos time) {
            return std::get<SeedLoadCommand>(script.observe(Instant{} + time, status).value())
                .series;
        };
        QVERIFY(!script.observe(Instant{}, status));
        const LoadSeries whole = sentAt(1min);
        // The next leader has only the oldest hour.
        status.capacity.historyMinutes = shop_evening::kHistoryMinutes;
        LoadSeries again{whole.first, {}};
        while (again.end() < whole.end()) {
            const LoadSeries day = sentAt(2min);
            QCOMPARE(day.first, again.end());
            QCOMPARE(day.end() - day.first, kMinutesPerDay);
            again.minutes.insert(again.minutes.end(), day.minutes.begin(), day.minutes.end());
            script.historyStored();
        }
        QVERIFY(again == whole);
        QVERIFY(!script.observe(Instant{} + 3min, status));
    }

    void clock_waitsForAForecast_atTheStartAndWhenItIsStale()
    {
        DemoScript script;
        ClusterSnapshot status;
        status.state = EngineState::kRunning;
        CapacitySnapshot& capacity = status.capacity;
        capacity.nowMs = startOfMinute(shop_evening::kStart);
        capacity.historyMinutes = shop_evening::kHistoryMinutes;
        capacity.clockPaused = true;
        QVERIFY(!script.observe(Instant{} + 1h, status));
        QVERIFY(demoStatusText(script.state()).contains(u"waits for the forecast"));
        const auto commandAt = [&](Nanos time) {
            return std::get<AutoscaleCommand>(script.observe(Instant{} + time, status).value());
        };
        capacity.advice.at = shop_evening::kStart;
        capacity.advice.replayedMinutes = capacity.historyMinutes;
        QVERIFY(commandAt(2h).resumesClock);
        capacity.clockPaused = false;
        capacity.nowMs = startOfMinute(shop_evening::at(17));
        QVERIFY(commandAt(3h).pausesClock);
        // An overloaded evening does not leave its nodes running.
        capacity.nowMs = startOfMinute(shop_evening::kEnd);
        capacity.clockPaused = true;
        capacity.wanted = 8;
        QCOMPARE(commandAt(4h).maxNodes, capacity.terms.minNodes);
    }

    void story_onARealEngine_runsItsSqlAndStartsTheClockAfterTheForecast()
    {
        const QTemporaryDir folder;
        const std::string path = folder.path().toStdString();
        const DemoPlayer::Endpoints endpoints{"ipc://" + path + "/c", "ipc://" + path + "/i"};
        RunWords words = shop_evening::runWords(endpoints.input, path + "/data").value();
        words.listen = endpoints.control;
        EngineHostOptions options = engineOptions(words).value();
        options.modulePaths.clear();
        options.capacityModelPath = path + "/missing.pt";
        options.predictorWaits = true;
        const auto engine = EngineHost::start(std::move(options)).value();
        const auto player = DemoPlayer::start(endpoints, nullptr).value();
        QTRY_VERIFY_WITH_TIMEOUT(player->state().clock == DemoClock::kAwaitsForecast, 120'000);
        const std::int64_t startMs = player->state().evening.fromMs;
        // The snapshot is empty during an election.
        QTRY_COMPARE_WITH_TIMEOUT(engine->snapshot().capacity.nowMs, startMs, 60'000);
        QVERIFY(engine->startPredictor().ok());
        QTRY_VERIFY_WITH_TIMEOUT(engine->snapshot().capacity.nowMs > startMs, 240'000);
        QCOMPARE(engine->snapshot().source.recordsRejected, 0U);
        QVERIFY(demoModelText(engine->snapshot()).contains(u"its network is missing"));
    }

    void score_ofAnOverloadedRun_showsTheMeasuredLatenessLargest()
    {
        ConsoleBench bench;
        bench.link.setEdit([](ClusterSnapshot& now) {
            now.capacity = {};
            now.capacity.past = {{.comparedMinutes = 5,
                                  .nodeMinutes = 30,
                                  .reactiveNodeMinutes = 60,
                                  .records = 10,
                                  .lateRecords = 10,
                                  .work = 5}};
        });
        bench.run(2);
        const DemoStory story([] { return DemoState{}; });
        DemoView view(bench.bridge, story, bench.theme, nullptr);
        view.show();
        QVERIFY(std::ranges::any_of(view.findChildren<QLabel*>(), [](const QLabel* label) {
            return label->text() == u"100 %" && label->font().pointSize() >= type::kNumber;
        }));
        QVERIFY(!showsText(view, estimateText(u"0.5"_s)));
    }
};

QTEST_MAIN(DemoStoryTest)
#include "tst_demo_story.moc"
