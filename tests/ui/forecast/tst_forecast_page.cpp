#include "tests/support/console_bench.h"
#include "tests/support/held_rehearsal.h"
#include "tests/support/shown_words.h"
#include "ui/bridge/commands/checkpoint_effect.h"
#include "ui/forecast/capacity_scene.h"
#include "ui/forecast/card_list.h"
#include "ui/forecast/forecast_chart_panel.h"
#include "ui/forecast/forecast_view.h"
#include "ui/forecast/rate_backtest.h"
#include "ui/theme/unit_wrap.h"

#include <QAction>
#include <QApplication>
#include <QComboBox>
#include <QPushButton>
#include <QTabWidget>
#include <QTableView>
#include <QtTest>

#include <set>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

constexpr Minute kNoon = 20'000 * kMinutesPerDay + 720;
constexpr std::int64_t afterNoon(Minute minutes) { return (kNoon + minutes) * 60'000; }

// Noon on a clock of 600 times the speed, between a morning peak and one at 15:00.
void addDailyPeaks(ClusterSnapshot& snapshot)
{
    CapacitySnapshot& capacity = snapshot.capacity;
    capacity = {};
    capacity.mode = AutoscaleMode::kAuto;
    capacity.nowMs = afterNoon(0);
    capacity.wallMs = snapshot.wallMs;
    capacity.clockSpeed = 600;
    capacity.terms.leadMs = 1'800'000;
    capacity.live = 4;
    capacity.offeredLoad = 2 * kOneNode;
    capacity.advice.gate = CapacityGate::kOpen;
    for (const auto& [ahead, nodes] : {std::pair{60, 2}, {180, 6}, {300, 2}, {1440, 9}})
        capacity.advice.curve.push_back(
            {kNoon + ahead, nodes * 900'000, nodes * kOneNode, nodes * 1'100'000});
    capacity.past = {{kNoon - 240, kOneNode, 0, 2, 2}, {kNoon - 120, 3 * kOneNode, 0, 4, 2}};
    capacity.planned = {
        {.atMs = afterNoon(90), .readyMs = afterNoon(120), .fromNodes = 4, .toNodes = 7}};
    capacity.incidents = {{.forecastMs = afterNoon(-600),
                           .actedMs = afterNoon(-240),
                           .readyMs = afterNoon(-210),
                           .loadCameMs = afterNoon(-200),
                           .peakLoad = 3 * kOneNode,
                           .records = 200,
                           .lateRecords = 3,
                           .chosen = {100, 0, 12, 0},
                           .reactive = {100, 37, 11, 720'000},
                           .failedMs = afterNoon(-120),
                           .recoveredShards = 4,
                           .recoveryMs = 420,
                           .recoveryTargetMs = 1000,
                           .samples = capacity.past}};
}

struct ForecastStage : ConsoleBench {
    explicit ForecastStage(std::function<void(ClusterSnapshot&)> edit = {})
    {
        theme.apply(*qApp, ThemeKind::kDark);
        link.setEdit(std::move(edit));
        view.resize(1180, 600);
        view.show();
        run(22);
    }
    ForecastBand& chart() const
    {
        return *view.findChild<ForecastChartPanel*>()->findChild<ForecastBand*>();
    }
    QPushButton* button(const QString& text) const
    {
        const auto all = view.findChildren<QPushButton*>();
        return *std::ranges::find(all, text, &QPushButton::text);
    }

    std::shared_ptr<HeldRehearsal> rehearsal = rehearseWhenTold(bridge);
    ForecastView view{bridge, theme};
};

ClusterSnapshot noonSnapshot()
{
    ScriptedLink link;
    link.setEdit(addDailyPeaks);
    link.advance(1000);
    return *link.latest();
}

}  // namespace

class ForecastPageTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void chart_withADailyForecast_drawsTheFutureAndThePlannedCapacity()
    {
        const ForecastStage stage(addDailyPeaks);
        const ForecastScene& scene = stage.chart().scene();
        QCOMPARE(scene.speed, 600);
        QCOMPARE(scene.leadMs, 1'800'000);
        QCOMPARE(sceneValueAt(scene.planned, afterNoon(89)), 4 * kOneNode);
        QCOMPARE(sceneValueAt(scene.planned, afterNoon(90)), 7 * kOneNode);
        QVERIFY(showsText(stage.view, u"peak at ≈6 nodes around 15:00 simulated time, in 3 h"_s));
        const ForecastPainter layout(scene, stage.theme, ForecastDetail::kFull,
                                     stage.chart().size());
        QVERIFY(stage.chart()
                    .textAt(qRound(layout.xOf(afterNoon(90))))
                    .contains(u"Scale from 4 to 7 nodes"_s));
        const QRect ahead =
            QRectF(QPointF(layout.xOf(afterNoon(30)), 0), layout.plot().bottomRight()).toRect();
        const QImage drawn = stage.chart().grab(ahead).toImage();
        ForecastScene blind = scene;
        blind.future.clear();
        stage.chart().setScene(blind);
        QVERIFY(stage.chart().grab(ahead).toImage() != drawn);
    }

    void chart_ofAFreshJob_hasNoForecastAndSaysWhenItStarts()
    {
        ForecastStage stage([](ClusterSnapshot& now) {
            now.capacity = {};
            now.capacity.historyMinutes = 20;
        });
        const ForecastScene& scene = stage.chart().scene();
        QVERIFY(scene.future.empty());
        QVERIFY(scene.emptyText.contains(u"starts after two minutes"));
        QVERIFY(showsText(stage.view, u"starts in 2 h 40 min"_s));
        QVERIFY(showsText(stage.view, u"Nothing yet"_s));
        QCOMPARE(scene.title, u"Records per second"_s);
        stage.link.setEngine(EngineState::kDone, true);
        stage.run(10);
        QVERIFY(scene.future.empty());
        QVERIFY(!stage.button(u"Accept"_s)->isEnabled());
    }

    void chart_clickedInTheFuture_showsThatMoment()
    {
        const ForecastStage stage(addDailyPeaks);
        QTest::mouseClick(&stage.chart(), Qt::LeftButton, {}, {stage.chart().width() * 3 / 4, 150});
        QVERIFY(stage.bridge.showsFuture());
        QVERIFY(stage.chart().scene().shownMs > stage.chart().scene().nowMs);
    }

    void marks_nameEveryKindOfHappening()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.expectations = {{1, 3, 0, afterNoon(20), afterNoon(40), kOneNode}};
        now.capacity.actions.emplace_back();
        now.plans.emplace_back();
        now.recoveries.assign(3, {1, now.wallMs, {}, RestoreCause::kNodeKilled});
        std::multiset<ForecastMarkKind> kinds;
        for (const ForecastMark& mark : forecastMarks(now))
            kinds.insert(mark.kind);
        QCOMPARE(std::set(kinds.begin(), kinds.end()).size(), std::size_t{6});
        QCOMPARE(kinds.count(ForecastMarkKind::kFailure), std::size_t{1});
    }

    void marks_ofCloseOrders_addUp()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.planned.push_back({.atMs = afterNoon(95), .fromNodes = 7, .toNodes = 9});
        now.capacity.planned.push_back({.atMs = afterNoon(101), .fromNodes = 9, .toNodes = 10});
        const std::vector<ForecastMark> marks = forecastMarks(now, 600'000);
        QCOMPARE(std::ranges::count(marks, u"4\u219210"_s, &ForecastMark::label), 1);
    }

    void wrappedText_keepsNumbersWithTheirUnits()
    {
        QCOMPARE(keepUnits(u"node 1 has 7 % for 5 min."_s),
                 u"node 1 has 7\u00A0% for 5\u00A0min."_s);
    }

    void sentence_beforeAQuietPeriod_namesThePeakAfterIt()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.advice.curve.front().p50 = kOneNode / 2;
        QVERIFY(nextExpectedText(now).contains(u"peak at ≈6 nodes"_s));
        now.capacity.offeredLoad = 9 * kOneNode;
        QVERIFY(nextExpectedText(now).contains(u"fall to ≈50 % of a node by 13:00"_s));
    }

    void declaredLoad_withoutAForecast_isAStepAboveTheCapacity()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.mode = AutoscaleMode::kOff;
        now.capacity.advice = {};
        now.capacity.planned.clear();
        now.capacity.expectations = {{1, 3, 0, afterNoon(20), afterNoon(40), 2 * kOneNode}};
        const FutureCurve curve = clusterFuture(now);
        QCOMPARE(futureAt(curve, now.wallMs + 1900).p50, 2 * kOneNode);
        QCOMPARE(futureAt(curve, now.wallMs + 3900).p50, 6 * kOneNode);
        QCOMPARE(futureAt(curve, now.wallMs + 4100).p50, 2 * kOneNode);
        QVERIFY(nextActionText(now).contains(u"exceeds the capacity by 12:20"_s));
    }

    void futurePicture_spreadsTheForecastByTheUsualShares()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.shares = {{kNoon + 180, std::vector<std::uint32_t>(now.shards.size())}};
        now.capacity.shares[0].millionths[3] = kOneNode;
        const WallMillis peak = now.wallMs + 18'000;
        const ClusterSnapshot then = futurePicture(now, peak);
        QCOMPARE(then.shards[3].predicted, 6 * kOneNode);
        QCOMPARE(then.nodes[then.shards[3].node.value].load, 6 * kOneNode);
        QCOMPARE(futureAt(shardFuture(now, {3}), peak).p50, 6 * kOneNode);
        QCOMPARE(futureAt(shardFuture(now, {4}), peak).p50, 0);
        QCOMPARE(plannedNodesAt(now, peak), 7U);
        QCOMPARE(futurePicture(now, peak + 1'000'000).wallMs, now.wallMs + 144'000);
    }

    void savings_thatAreNegative_areStatedAsALoss_andAddUpAfterRounding()
    {
        ClusterSnapshot now = noonSnapshot();
        // 2.57 and 1.03 node-hours differ by 1.53.
        now.capacity.past = {
            {.comparedMinutes = 30, .nodeMinutes = 154, .reactiveNodeMinutes = 62}};
        QVERIFY(savedText(now).startsWith(u"Nothing yet"));
        now.capacity.actions = {{.cause = CapacityCause::kForecast}};
        QVERIFY(savedText(now).startsWith(u"≈1.6 more node-hours"));
        const ForecastCard card = effectCards(now, {}).at(2);
        QCOMPARE(card.rows.at(2).join(u'|'), u"Node-hours|2.6|≈1.0"_s);
        QCOMPARE(card.rows.at(3).join(u'|'), u"Extra node-hours|≈1.6"_s);
    }

    void recoveryTime_isTheSumOfItsDisplayedParts()
    {
        ClusterSnapshot now;
        now.shards.emplace_back().recoveryEstimateMs = 34;
        now.intervalGain = {100, 200, 500, 4, 8, 304, 154};
        const ForecastCard card = effectCards(now, {}).at(1);
        QCOMPARE(card.rows.at(3).join(u'|'), u"Detect and load|≈30 ms|≈30 ms"_s);
        QCOMPARE(card.rows.at(4).join(u'|'), u"+ Replay an interval|≈300 ms|≈150 ms"_s);
        QCOMPARE(card.rows.at(5).join(u'|'), u"= Recovery time|≈330 ms|≈180 ms"_s);
        QVERIFY(checkpointEffectText(now, {}).contains(u"recovery ≈330 ms"));

        now.shards[0].intervalMs = 500;
        QCOMPARE(effectCards(now, {}).at(1).rows.size(), 1U);
        QVERIFY(checkpointEffectText(now, {}).contains(u"save nothing"));
    }

    void page_ofAPartitionedCluster_hasAForecastAndABacktest()
    {
        const ForecastStage stage([](ClusterSnapshot& now) {
            addDailyPeaks(now);
            now.partitions = {{.id = 0}, {.id = 1}};
            RateOutlook& rates = now.capacity.advice.rates;
            rates = {kNoon - 600, 60, 1, {}, {{kNoon, 1, 2, 3}}};
            rates.past.assign(10, {2, 3});
        });
        QVERIFY(stage.chart().scene().ratePerValue > 0);
        QVERIFY(!stage.chart().scene().future.empty());
        QVERIFY(showsText(stage.view, u"rec/s for the next 24 h"_s));
        QVERIFY(showsText(stage.view, u"Repeating the last value"_s));
    }

    void forecast_ofInputInBatches_doesNotDropToZero()
    {
        ClusterSnapshot now;
        now.state = EngineState::kRunning;
        now.recordsPerSecond = 60;
        ShardSnapshot& shard = now.shards.emplace_back();
        shard.actual = 200;
        shard.ahead = {{.shard = {}, .horizon = 0},
                       {.shard = {}, .horizon = 1},
                       {.shard = {}, .p50 = 200, .horizon = kOneSecond}};
        QCOMPARE(futureAt(clusterFuture(now), 300).p50, 200);
    }

    void sparseHistory_isShownInRecordsPerSecond_besideNaiveRivals()
    {
        const ForecastStage stage([](ClusterSnapshot& now) {
            addDailyPeaks(now);
            RateOutlook& rates = now.capacity.advice.rates;
            rates = {kNoon - 2 * kMinutesPerDay, 60, 1, {}, {{kNoon, 0.01F, 0.02F, 0.03F}}};
            for (int hour = 0; hour < 48; ++hour)
                rates.past.push_back({hour % 2 == 0 ? 0.01F : 0.03F, hour < 24 ? -1 : 0.02F});
        });
        const ForecastScene& scene = stage.chart().scene();
        QCOMPARE(sceneValueText(scene, scene.actual.back().value), u"0.03 rec/s"_s);
        const ForecastCard card = effectCards(*stage.bridge.newest(), {}).at(0);
        QCOMPARE(card.rows.at(0).join(u'|'), u"Forecast, 1 h ahead|50 %"_s);
        QCOMPARE(card.rows.at(1).back(), u"100 %"_s);
        QCOMPARE(card.rows.at(2).back(), u"0 %"_s);
    }

    void checkpointStorm_atLowLoad_isAnAlert()
    {
        ClusterSnapshot now = noonSnapshot();
        const auto alerts = [&now](Ppm load, IntervalCode code) {
            for (ShardSnapshot& shard : now.shards) {
                shard.intervalMs = 100;
                shard.intervalCode = code;
                shard.actual = shard.waiting = load;
            }
            return std::ranges::count(healthOf(now), u"checkpoint-storm"_s, &HealthPart::id) == 1;
        };
        QVERIFY(alerts(kOneNode / 1000, IntervalCode::kRecoveryTarget));
        QVERIFY(!alerts(kOneNode / 5, IntervalCode::kRecoveryTarget));
        QVERIFY(!alerts(kOneNode / 1000, IntervalCode::kFixed));
    }

    void incident_inProgress_comparesThePeakBothWays()
    {
        const ForecastStage stage(addDailyPeaks);
        stage.view.findChild<QTabWidget*>()->setCurrentIndex(3);
        for (const char* text : {"In progress", "02:00", "40 min ahead", "08:40", "1.5 %",
                                 "≈37 % if reactive", "within the 1 s target"})
            QVERIFY2(showsText(stage.view, QString::fromUtf8(text)), text);
        ClusterSnapshot now = noonSnapshot();
        now.capacity.incidents[0].recoveryMs = 1001;
        QVERIFY(incidentCards(now).at(0).lines.at(0).contains(u"missed the 1 s target"_s));
    }

    void incidentCard_agreesWithItsTimes()
    {
        ClusterSnapshot now = noonSnapshot();
        now.capacity.incidents[0].loadCameMs += 50'000;
        const ForecastCard card = incidentCards(now).at(0);
        QCOMPARE(card.rows.at(1).back(), u"40 min ahead"_s);
    }

    void verdict_agreesWithItsFigures()
    {
        ClusterSnapshot now = noonSnapshot();
        const auto verdict = [&now](Ppm has, Ppm without) {
            now.proposals.front().has = has;
            now.proposals.front().without = without;
            return proposalCards(now).back().state;
        };
        QCOMPARE(verdict(600'000, 900'000), u"Helped"_s);
        QCOMPARE(verdict(1'000'000, 2'700'000), u"Not enough"_s);
        QCOMPARE(verdict(300'000, 200'000), u"Not needed"_s);
        QCOMPARE(verdict(900'000, 900'000), u"Did not help"_s);
    }

    void proposals_inASmallWindow_showAtLeastThreeWithWholeTexts()
    {
        ForecastStage stage([](ClusterSnapshot& now) {
            now.proposals.insert(now.proposals.begin(), 8, now.proposals.front());
        });
        stage.view.showProposals();
        stage.view.resize(890, 600);
        stage.run(10);
        QCOMPARE(stage.view.size(), QSize(890, 600));
        int whole = 0;
        for (const QLabel* label : stage.view.findChildren<QLabel*>()) {
            if (!label->isVisible()) continue;
            QVERIFY2(label->heightForWidth(label->width()) <= label->height(),
                     qPrintable(label->text()));
            if (label->text().contains(u"as of"_s) && label->visibleRegion() == label->rect())
                ++whole;
        }
        QVERIFY(whole >= 3);
        QCOMPARE(stage.view.findChild<QTableView*>()->model()->rowCount(), 10);
    }

    void openProposal_isAccepted()
    {
        ForecastStage stage;
        stage.view.showProposals();
        QVERIFY(showsText(stage.view, u"Awaiting decision"_s));
        QVERIFY(showsText(stage.view, u"Split shard 5"_s));
        QTest::mouseClick(stage.button(u"Accept"_s), Qt::LeftButton);
        const auto& decided = std::get<DecideCommand>(stage.link.sent().back().body);
        QVERIFY(decided.accept);
        QCOMPARE(decided.proposal, std::uint64_t{2});
    }

    void isolateProposal_isEditedAndRehearsed()
    {
        ForecastStage stage([](ClusterSnapshot& now) {
            ProposalSnapshot& open = now.proposals.back();
            open.steps.clear();
            open.command = "isolate 'C-17' --over 3";
            open.shard = ShardId{5};
            open.key = "C-17";
            open.over = 3;
        });
        const QSignalSpy edits(&stage.view, &ForecastView::editRequested);
        stage.button(u"Edit"_s)->click();
        QCOMPARE(edits.size(), 1);
        stage.button(u"Rehearse"_s)->click();
        QCOMPARE(std::get<IsolateCommand>(stage.rehearsal->command).key, std::string("C-17"));
        QVERIFY(showsText(stage.view, u"Spread key C-17 over 3 shards"_s));
    }
};

QTEST_MAIN(ForecastPageTest)
#include "tst_forecast_page.moc"
