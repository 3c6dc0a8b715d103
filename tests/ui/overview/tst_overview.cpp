// The Overview page and the window around it.
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/deploy/deploy_texts.h"
#include "ui/forecast/forecast_cards.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/inspector/shard_answer.h"
#include "ui/overview/alerts_panel.h"
#include "ui/overview/live_tail.h"
#include "ui/overview/stage_card.h"
#include "ui/theme/formatting.h"
#include "ui/tree/entry_watch.h"
#include "ui/views/overview_view.h"
#include "ui/window/main_window.h"
#include "ui/window/status/drawer.h"
#include "ui/window/status/health_header.h"
#include "ui/window/status/status_message_bar.h"

#include <QLabel>
#include <QPushButton>
#include <QTableView>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

struct Shell {
    explicit Shell(const QString& view = {})
        : window(bench.bridge, bench.theme, {.startView = view, .persist = false})
    {
        bench.link.setEdit([this](ClusterSnapshot& snapshot) {
            snapshot.flow.measured = true;
            snapshot.proposals.clear();
            if (edit) edit(snapshot);
        });
        window.show();
        bench.run(10);
    }

    std::ptrdiff_t tailRequests() const
    {
        return std::ranges::count_if(bench.link.sent(), [](const Command& command) {
            return std::holds_alternative<TailCommand>(command.body);
        });
    }

    std::function<void(ClusterSnapshot&)> edit;
    ConsoleBench bench;
    MainWindow window;
};

template <class Widget>
Widget* visibleChild(const QWidget& parent, const QString& name)
{
    for (Widget* child : parent.findChildren<Widget*>()) {
        const bool matches =
            child->accessibleName() == name || child->property("text").toString() == name;
        if (matches && child->isVisible()) return child;
    }
    qFatal("no visible widget: %s", qPrintable(name));
}

ClusterSnapshot blockedJob()
{
    ClusterSnapshot job;
    job.shards.resize(4);
    job.recordsPerSecond = 120.4;
    job.source.uri = "csv:orders.csv";
    job.source.recordsIn = job.source.nextOffset = 900;
    job.source.recordsRejected = 2;
    job.sink.uri = "sqlite:out.db, jsonl:out.jsonl";
    job.flow = {.measured = true,
                .writtenPerSecond = 30,
                .lagMs = 2400,
                .sourceBlocked = kOneNode / 2,
                .shardsBlocked = 1};
    job.operators = {{.name = "daily",
                      .text = "window",
                      .timed = true,
                      .watermarkMs = kDayMs,
                      .figures = {.late = 71}}};
    return job;
}

}  // namespace

class OverviewTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void window_opensOnTheOverview_andKeepsEveryOldViewName()
    {
        Shell shell;
        QCOMPARE(pages().size(), 7U);
        QCOMPARE(shell.window.currentView(), QStringLiteral("overview"));
        for (const char* name : {"board", "timeline", "heatmap", "charts", "forecast", "raft",
                                 "correlation", "streams", "results", "events", "operators"}) {
            QVERIFY(shell.window.showView(QLatin1String(name)));
            QCOMPARE(shell.window.currentView(), QLatin1String(name));
        }
        QVERIFY(shell.window.showView(QStringLiteral("shards")));
        QCOMPARE(shell.window.currentView(), QStringLiteral("board"));
    }

    void diagnosis_isTheSameInBannerHeaderAndAlerts_andLeadsToItsRemedy()
    {
        const QString sentence = QStringLiteral("2 min behind: key 'a' is hot");
        Shell shell;
        shell.edit = [&](ClusterSnapshot& snapshot) {
            snapshot.recordsPerSecond = 0;
            snapshot.flow.lagMs = 120'000;
            snapshot.diagnosis = {sentence.toStdString(),
                                  {{.code = "hot-key",
                                    .severity = EventSeverity::kError,
                                    .text = "key 'a' is hot",
                                    .sinceMs = 1,
                                    .shard = ShardId{1}}}};
        };
        shell.bench.run(10);
        QTRY_COMPARE(shell.window.findChild<QLabel*>(QStringLiteral("diagnosis"))->text(),
                     sentence);
        QVERIFY(shell.window.findChild<HealthHeader*>()->sentence().startsWith(sentence));
        QTRY_COMPARE(shell.window.alerts().book().active().size(), 1U);
        QCOMPARE(shell.window.alerts().book().active()[0].text, sentence);
        visibleChild<QPushButton>(shell.window, QStringLiteral("Show the shard"))->click();
        QCOMPARE(shell.window.currentView(), QStringLiteral("board"));
    }

    void silence_isNotifiedOnceWithTheName_unlessTheJobWasStopped()
    {
        EntryWatch watch;
        const auto observe = [&watch](Pulse pulse, std::int64_t seconds) {
            const TreeEntry entry{.cluster = {.where = {}, .name = QStringLiteral("shop")},
                                  .pulse = pulse};
            return watch.observe(entry, 1000 * seconds).value_or(EntryWatch::Notice()).title;
        };
        QVERIFY(observe(Pulse::kSilent, 20).isEmpty() && observe(Pulse::kAlive, 21).isEmpty());
        QVERIFY(observe(Pulse::kSilent, 25).isEmpty());
        QCOMPARE(observe(Pulse::kSilent, 31), QStringLiteral("shop has stopped responding"));
        QVERIFY(observe(Pulse::kSilent, 50).isEmpty() && observe(Pulse::kAlive, 51).isEmpty());
        QVERIFY(observe(Pulse::kStopped, 52).isEmpty() && observe(Pulse::kSilent, 90).isEmpty());
    }

    void deployment_thatRemovesOutputs_saysReplaceAndNamesThem()
    {
        ManageJobCommand deploy;
        deploy.action = JobAction::kDeploy;
        const Change change = describeJobCommand(
            deploy, {.method = JobMethod::kReprocess, .notes = {"by_shop is removed"}});
        QCOMPARE(change.verb, QStringLiteral("Replace"));
        QVERIFY(change.warning.contains(u"removes these outputs: by_shop."));
    }

    void graph_labelsEveryFigure()
    {
        const JobStages stages = stagesOf(blockedJob(), StageMoment::kNow);
        QCOMPARE(
            stageText(stages.source),
            QStringLiteral("csv:orders.csv\nRead offset: 900\nRejected: 2\nBackpressure: 50 %"));
        QCOMPARE(stageText(stages.operators.at(0)),
                 QStringLiteral("window\n4 shards\nWatermark (UTC): 1970-01-02 00:00:00\n"
                                "Late rows: 71\nBackpressure: 25 %"));
        QCOMPARE(stages.input.rate, QStringLiteral("120 rec/s"));
        QCOMPARE(stages.input.lag, QStringLiteral("lag 2.4 s"));
        QCOMPARE(stages.output.rate, QStringLiteral("30 rows/s"));
        QCOMPARE(stages.sink.details.size(), 2);
        QVERIFY(stages.input.blocked && !stages.source.figures.at(1).warning);
    }

    void graph_ofAStoppedJob_inventsNoFigures()
    {
        const JobStages stages = stagesOf(blockedJob(), StageMoment::kStored);
        QVERIFY(stages.input.rate.isEmpty() && stages.input.lag.isEmpty());
        QCOMPARE(stages.source.figures.back().value, unknownText());
        QCOMPARE(stages.sink.figures.front().value, unknownText());
    }

    void graph_ofManyOperators_sumsUpTheRest()
    {
        ClusterSnapshot job = blockedJob();
        job.operators.resize(16);
        QCOMPARE(stagesOf(job, StageMoment::kNow).operators.back().title,
                 QStringLiteral("14 more operators"));
    }

    void card_leadsToItsTab()
    {
        Shell shell;
        visibleChild<StageCard>(shell.window, QStringLiteral("Source"))->click();
        QCOMPARE(shell.window.currentView(), QStringLiteral("streams"));
    }

    void tail_isRequestedOnlyWhileItIsSeen_andLeavesNoTrace()
    {
        Shell shell(QStringLiteral("raft"));
        QCOMPARE(shell.tailRequests(), 0);
        shell.bench.bridge.access().readOnly = true;
        shell.window.showView(QStringLiteral("overview"));
        shell.bench.run(20);
        QCOMPARE(shell.tailRequests(), 2);
        const auto* table = visibleChild<QTableView>(shell.window, QStringLiteral("Recent input"));
        QCOMPARE(table->model()->index(0, 1).data().toString(), QStringLiteral("ann,5"));
        QVERIFY(shell.bench.bridge.commands().commands().empty());
        QCOMPARE(shell.window.messages().text(), QString());
        shell.bench.bridge.rewind(shell.bench.bridge.newest()->wallMs - 1000);
        shell.bench.run(20);
        QCOMPARE(shell.tailRequests(), 2);
        QVERIFY(!table->isVisible());
    }

    void tail_isNotRequestedBeforeTheFlowIsMeasured()
    {
        Shell shell(QStringLiteral("raft"));
        shell.edit = [](ClusterSnapshot& snapshot) { snapshot.flow = {}; };
        shell.bench.run(1);
        shell.window.showView(QStringLiteral("overview"));
        QCOMPARE(shell.tailRequests(), 0);
        QVERIFY(showsText(shell.window, QStringLiteral("No records yet")));
    }

    void outputRows_becomeColumns_withRoundedNumbers()
    {
        const TailTable table =
            outputTable({{1, {}, "ann", "n=3\tavg=3.3333333333333335"}, {2, {}, "bob", "n=1"}});
        QCOMPARE(table.headers.join(u'|'), QStringLiteral("Key|n|avg"));
        QCOMPARE(table.rows.at(0).join(u'|'), QStringLiteral("bob|1|"));
        QCOMPARE(table.rows.at(1).join(u'|'), QStringLiteral("ann|3|3.3333"));
    }

    void alert_leadsToItsCause()
    {
        Shell shell;
        shell.edit = [](ClusterSnapshot& snapshot) { snapshot.sink.problem = "the disk is full"; };
        for (int i = 0; i < 6; ++i) {
            shell.bench.run(5);
            shell.window.alerts().look();
        }
        const auto& panel = *shell.window.findChild<AlertsPanel*>();
        QVERIFY(showsText(panel, QStringLiteral("the sink is not accepting rows")));
        visibleChild<QAbstractButton>(panel, QStringLiteral("Show"))->click();
        QCOMPARE(shell.window.currentView(), QStringLiteral("streams"));
    }

    void health_isColouredOnlyWhereActionIsNeeded()
    {
        ClusterSnapshot job = blockedJob();
        job.shards[0].loadClass = LoadClass::kHigh;
        job.shards[0].predicted = kOneNode / 4;
        job.source.recordsRejected = 100;
        const std::vector<HealthPart> parts = healthOf(job);
        for (const HealthPart& part : parts)
            QCOMPARE(part.tone != HealthTone::kPlain, part.wrong);
        QCOMPARE(std::ranges::count(parts, QStringLiteral("rejected"), &HealthPart::id), 1);
    }

    void inspector_takesNoRoomUntilAClickHasEnded()
    {
        Shell shell(QStringLiteral("board"));
        auto& dock = *shell.window.findChild<InspectorDock*>();
        const ShardBoard& board = shell.window.boardView().board();
        QVERIFY(!dock.isVisible());
        const int width = board.width();
        const QPoint card = board.viewport()->mapTo(&shell.window, board.cardRect({3}).center());
        QTest::mousePress(shell.window.windowHandle(), Qt::LeftButton, {}, card);
        shell.bench.bridge.selectShard({3});
        shell.bench.run(5);
        QCOMPARE(board.width(), width);
        QTest::mouseRelease(shell.window.windowHandle(), Qt::LeftButton, {}, card);
        QTRY_VERIFY_WITH_TIMEOUT(dock.isVisible(), 30'000);
        dock.close();
        QVERIFY(!dock.isVisible() && !shell.bench.bridge.selectedShard());
        shell.bench.bridge.selectNode({1});
        QVERIFY(dock.isVisible());
    }

    void inspector_leavesTheOverviewItsWidth_untilTheNextSelection()
    {
        Shell shell(QStringLiteral("board"));
        const auto& dock = *shell.window.findChild<InspectorDock*>();
        shell.bench.bridge.selectShard({3});

        shell.window.showView(QStringLiteral("overview"));
        QVERIFY(!dock.isVisible() && shell.bench.bridge.selectedShard());
        shell.window.showView(QStringLiteral("timeline"));
        QVERIFY(dock.isVisible());
        shell.window.showView(QStringLiteral("events"));
        shell.bench.bridge.selectShard({4});
        QVERIFY(dock.isVisible());
    }

    void newProposal_goesBeforeAnOldError_whichIsKept()
    {
        Shell shell;
        StatusMessageBar& bar = shell.window.messages();
        bar.showError(QStringLiteral("old"), {});
        shell.edit = [](ClusterSnapshot& snapshot) {
            snapshot.proposals.emplace_back().id = 8;
            snapshot.proposals.back().state = ProposalState::kOpen;
        };
        shell.bench.run(5);
        QVERIFY2(bar.text().startsWith(u"Proposal 8"), qPrintable(bar.text()));
        visibleChild<QAbstractButton>(bar, QStringLiteral("Earlier error"))->click();
        shell.bench.run(5);
        QCOMPARE(bar.text(), QStringLiteral("old"));
    }

    void longQuestion_isNeverCut()
    {
        Shell shell;
        StatusMessageBar& bar = shell.window.messages();
        const int height = bar.height();
        const auto question = [] { return QStringLiteral("Many words. ").repeated(50); };
        bar.ask(question, QStringLiteral("Apply"), [] {});
        QVERIFY(showsText(bar, question()) && bar.height() > height);
        bar.forget();
        QCOMPARE(bar.height(), height);
    }

    void longEventsAndAlerts_wrapInsteadOfBeingCut()
    {
        Shell shell(QStringLiteral("events"));
        shell.edit = [](ClusterSnapshot& snapshot) {
            EventSnapshot& event = snapshot.events.emplace_back();
            event.seq = 1000;
            event.wallMs = snapshot.wallMs;
            event.severity = EventSeverity::kWarning;
            event.text = QByteArray("many words ").repeated(30).toStdString();
        };
        shell.bench.run(5);
        shell.window.findChild<Drawer*>()->open(Drawer::kAlerts);
        for (const char* name : {"Events, newest first", "Rows of the drawer"}) {
            const auto* table = visibleChild<QTableView>(shell.window, QLatin1String(name));
            QTRY_VERIFY_WITH_TIMEOUT(table->rowHeight(0) > space::kRowHeight, 30'000);
        }
    }

    void events_followTheTimeRange()
    {
        Shell shell(QStringLiteral("events"));
        moveShards(shell.bench.bridge, {ShardId{3}}, NodeId{2});
        shell.bench.run(10);
        const auto* rows =
            visibleChild<QTableView>(shell.window, QStringLiteral("Events, newest first"))->model();
        shell.bench.link.advance(90'000);
        shell.bench.run(1);
        const int all = rows->rowCount();
        shell.bench.bridge.time().showLast(TimeRange::kMinuteMs);
        shell.bench.run(5);
        QVERIFY(rows->rowCount() < all);
    }

    void figuresOfTheEngine_areShownInPlainWords()
    {
        ClusterSnapshot job;
        job.predictor.errorRatio = 0.72;
        QVERIFY(modelCards(job, {}).at(1).lines.contains(
            u"Forecast error is 28 % below a moving average."));
        ShardSnapshot shard;
        shard.intervalMs = 60;
        shard.intervalCode = IntervalCode::kRecoveryTarget;
        shard.intervalReason = "recovery target 1 s: node load forecast 81 %";
        QVERIFY(answerOf(shard, {}).startsWith(
            u"Checkpoint every 60 ms. Recovery target 1 s. Node load forecast 81 %."));
        QCOMPARE(engineText("there is no open proposal: see `proposals`"),
                 QStringLiteral("there is no open proposal"));
    }
};

QTEST_MAIN(OverviewTest)
#include "tst_overview.moc"
