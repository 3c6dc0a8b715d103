// What the console says when an engine ends, falls silent, comes back, or is another one.
#include "tests/support/machines.h"
#include "tests/support/scripted_link.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/bridge/health/happenings.h"
#include "ui/bridge/policy_scores.h"
#include "ui/cluster/leader_timeline.h"
#include "ui/forecast/forecast_view.h"
#include "ui/models/text_rows_model.h"
#include "ui/timeline/timeline_coordinates.h"
#include "ui/timeline/timeline_scene.h"
#include "ui/views/correlation_start.h"
#include "ui/views/correlation_view.h"
#include "ui/views/save_page.h"
#include "ui/window/status/health_header.h"
#include "ui/window/main_window.h"
#include "ui/window/status/status_message_bar.h"

#include <QLineEdit>
#include <QTabWidget>
#include <QTableView>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

// The scripted engine, on a data directory that may become another.
class SwappedLink final : public EngineLink {
public:
    ScriptedLink engine;
    std::string directory = "orders";

    void setListener(std::function<void()> wake) override { engine.setListener(std::move(wake)); }
    std::shared_ptr<const ClusterSnapshot> latest() const override
    {
        if (!engine.latest()) return nullptr;
        auto snapshot = std::make_shared<ClusterSnapshot>(*engine.latest());
        snapshot->dataDirectory = directory;
        return snapshot;
    }
    std::uint64_t send(Command command) override { return engine.send(std::move(command)); }
    std::vector<CommandReply> takeReplies() override { return engine.takeReplies(); }
    LinkState state() const override { return engine.state(); }
    std::string description() const override { return engine.description(); }
    bool readOnly() const override { return false; }
};

struct Stage {
    SwappedLink link;
    EngineBridge bridge{link};
    Theme theme{};
    MainWindow window{bridge, theme, {.persist = false}};

    Stage()
    {
        window.resize(1280, 800);
        window.show();
        run(30);
    }
    void run(int steps)
    {
        for (int i = 0; i < steps; ++i) {
            link.engine.advance(100);
            QCoreApplication::processEvents();
        }
    }
    void loseLink()
    {
        link.engine.setState(LinkState::kLost, "ipc://engine");
        QCoreApplication::processEvents();
    }
};

ClusterSnapshot at(WallMillis wallMs, std::uint64_t term = 0)
{
    ClusterSnapshot snapshot;
    snapshot.seq = static_cast<std::uint64_t>(wallMs);
    snapshot.wallMs = wallMs;
    snapshot.raft.term = term;
    return snapshot;
}

HistoryPeriod past(ClusterSnapshot snapshot)
{
    return periodOf({std::make_shared<const ClusterSnapshot>(std::move(snapshot))});
}

}  // namespace

class TruthTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void engineThatHasEndedInOrder_isNoLostLink()
    {
        Stage stage;
        stage.link.engine.setEngine(EngineState::kDone, false);
        stage.run(1);
        stage.loseLink();
        QCOMPARE(conditionOf(stage.bridge), Condition::kStopped);
        QVERIFY(stage.window.messages().text().contains(u"shut down cleanly"));
        QVERIFY(!showsText(stage.window, u"disconnected"_s));
    }

    void failedEngine_boardDoesNotOfferDragging()
    {
        Stage stage;
        stage.run(1);
        QVERIFY(showsText(stage.window, u"Drag a card"_s));
        stage.link.engine.setEngine(EngineState::kFailed, false);
        stage.run(1);
        QVERIFY(showsText(stage.window, u"the engine has failed"_s));
        QVERIFY(!showsText(stage.window, u"Drag a card"_s));
    }

    void lostLink_isSaidInAPastMomentToo()
    {
        Stage stage;
        stage.bridge.rewind(stage.bridge.snapshot()->wallMs - 1000);
        stage.loseLink();
        QVERIFY(showsText(*stage.window.findChild<HealthHeader*>(), u"disconnected"_s));
    }

    void anotherCluster_getsNothingThatWasMeantForTheFirst()
    {
        Stage stage;
        auto* correlation = stage.window.findChild<CorrelationView*>();
        stage.window.showView(u"correlation"_s);
        correlation->searchKey("C-1017");
        stage.window.boardView().draft().gather({{PlanStepKind::kMove, {3}, {2}}});
        stage.window.killNode({2});
        stage.run(2);
        QVERIFY(showsText(*correlation, u"verified"_s));
        stage.link.directory = "others";
        stage.run(1);
        QVERIFY(!stage.window.messages().asking());
        QVERIFY(stage.window.messages().text().contains(u"its data directory is others"));
        QVERIFY(!stage.window.boardView().draft().open());
        QVERIFY(!showsText(*correlation, u"verified"_s));
        QCOMPARE(stage.bridge.history().cluster().size(), std::size_t{1});
    }

    void draft_thatCannotBeSent_stays()
    {
        Stage stage;
        PlanDraft& draft = stage.window.boardView().draft();
        draft.gather({{PlanStepKind::kMove, {3}, {2}}});
        stage.run(2);
        stage.bridge.rewind(stage.bridge.snapshot()->wallMs - 1000);
        const std::size_t sent = stage.link.engine.sent().size();
        draft.carryOut();
        QCOMPARE(stage.link.engine.sent().size(), sent);
        QVERIFY(stage.window.messages().text().contains(u"Changes are disabled"));
        QVERIFY(draft.open());
    }

    void failedSearch_leavesNoErrorAboveTheNextOne()
    {
        Stage stage;
        auto* correlation = stage.window.findChild<CorrelationView*>();
        stage.window.showView(u"correlation"_s);
        stage.link.engine.refuseNext(Errc::kGap, "retention deleted it");
        correlation->searchOffset(1);
        stage.run(1);
        QVERIFY(showsText(*correlation, u"retention deleted it"_s));
        correlation->searchKey("C-1017");
        stage.run(1);
        QVERIFY(showsText(*correlation, u"verified"_s));
        QVERIFY(!stage.window.messages().text().contains(u"retention"));
    }

    void error_hidesNoLaterOutcome_andComesBack()
    {
        const Theme theme;
        StatusMessageBar bar(theme);
        bar.showError(u"refused"_s, {});
        bar.showNews(u"saved"_s);
        bar.showNews(u"done"_s);
        QCOMPARE(bar.text(), u"done"_s);
        QTRY_COMPARE_WITH_TIMEOUT(bar.text(), u"refused"_s, 20'000);
    }

    void silence_andTimeWithoutAnEngine_areHappenings()
    {
        SnapshotHistory history;
        history.add(at(100'000));
        history.add(at(110'000));
        HistoryPeriod earlier = past(at(40'000));
        earlier.outages = {{40'000, 100'000}};
        history.merge(earlier);
        const std::vector<Happening> all = happeningsOf(history, at(110'000), {});
        QCOMPARE(all.size(), std::size_t{2});
        QVERIFY(all[0].text.startsWith(u"Engine down for 1 min"));
        QVERIFY(all[1].text.startsWith(u"No contact for 10"));
    }

    void failureUnderAnEarlierEngine_keepsItsMarkAndItsBars()
    {
        SnapshotHistory history;
        history.add(at(100'000));
        ClusterSnapshot before = at(99'000);
        before.recoveries = {{7, 99'000, ShardId{1}, RestoreCause::kNodeKilled}};
        before.checkpoints.emplace_back().id = CheckpointId{5};
        history.merge(past(before));
        QCOMPARE(happeningsOf(history, at(100'000), {}).at(0).kind, HappeningKind::kFailure);
        TimelineScene scene;
        for (int i = 0; i < 2; ++i)
            scene.observe(history, at(100'000));
        QCOMPARE(scene.barCount(), std::size_t{1});
        QCOMPARE(scene.lanes().at(1).recoveries.size(), std::size_t{1});
        QVERIFY(!scene.lanes().at(1).state);  // nor is that shard there any more
    }

    void termsBeforeTheConsoleCame_areThoseOfTheLog()
    {
        ClusterSnapshot now = at(100'000, 3);
        for (const std::uint64_t term : {1U, 2U, 3U}) {
            AssignmentEntry& entry = now.raft.recent.emplace_back();
            entry.index = entry.term = term;
            entry.wallMs = 95'000 + 1000 * static_cast<WallMillis>(term);
        }
        SnapshotHistory history;
        history.add(now);
        history.merge(past(at(96'500)));
        const LeaderTimeline timeline = leaderTimeline(now, history, {0, now.wallMs});
        QCOMPARE(timeline.terms.size(), 3U);
        QCOMPARE(timeline.terms.front().time.fromMs, 96'000);
        QVERIFY(timelineSummary(timeline).startsWith(u"Term 3 began at 00:01:38 UTC."));
    }

    void timeline_thatHadNoWidth_keepsItsSpan()
    {
        TimelineCoordinates time;
        time.setWidth(0);
        const double span = time.spanMs();
        time.setWidth(900);
        QCOMPARE(time.spanMs(), span);
    }

    void savedTable_hasNoFormula_andItsNumbers()
    {
        TextRowsModel rows({u"key"_s}, nullptr);
        rows.setRows({{u"=cmd|calc"_s}, {u"-2+cmd|x"_s}, {u"-4.25"_s}, {u"-1e+20"_s}});
        QCOMPARE(csvOf(rows),
                 "\"key\"\r\n\"'=cmd|calc\"\r\n\"'-2+cmd|x\"\r\n\"-4.25\"\r\n\"-1e+20\"\r\n");
    }

    void board_byClass_hasTheHighOnesOnTop()
    {
        Stage stage;
        ShardBoard& board = stage.window.boardView().board();
        BoardChoice choice;
        choice.byClass = true;
        board.choose(choice);
        const auto& shards = stage.bridge.snapshot()->shards;
        int compared = 0;
        for (const ShardSnapshot& a : shards) {
            for (const ShardSnapshot& b : shards) {
                if (a.node != b.node || a.loadClass <= b.loadClass) continue;
                QVERIFY(board.cardRect(a.id).top() < board.cardRect(b.id).top());
                ++compared;
            }
        }
        QVERIFY(compared > 0);
    }

    void policies_areScoredSideBySide()
    {
        Stage stage;
        stage.bridge.send(PolicyCommand{{PolicyKind::kFixed, 100}}, {}, {.confirmed = true});
        stage.run(30);
        const auto scores = policyScores(stage.bridge.history(), stage.bridge.snapshot()->wallMs);
        QCOMPARE(scores.size(), std::size_t{2});
        QCOMPARE(scores.front().policy.kind, PolicyKind::kFixed);
        QVERIFY(scores.back().checkpoints > 0 && scores.back().awayMs > 0);
        stage.window.showView(u"forecast"_s);
        stage.window.findChild<ForecastView*>()->findChild<QTabWidget*>()->setCurrentIndex(2);
        QTRY_VERIFY(showsText(stage.window, u"; previously: "_s));
    }

    void engineOfAnotherProtocol_isOnlyLookedAt_untilItIsUpgraded()
    {
        Stage stage;
        stage.link.engine.setEdit([](ClusterSnapshot& snapshot) { ++snapshot.protocol; });
        stage.run(5);
        QVERIFY(!stage.bridge.takesCommands());
        QCOMPARE(stage.bridge.send(StopCommand{}, {}), std::uint64_t{0});
        QVERIFY(stage.link.engine.sent().empty());
        stage.window.messages().forget();
        QTRY_VERIFY(showsText(stage.window, u"the engine protocol %1"_s.arg(kProtocol + 1)));
        stage.link.engine.setEdit({});
        stage.run(5);
        QVERIFY(stage.bridge.takesCommands());
    }

    void machinesOfACluster_areShown_andOneThatIsNotHeardIsNamed()
    {
        Stage stage;
        const auto tables = stage.window.findChildren<QTableView*>();
        const auto machines =
            std::ranges::find(tables, u"Machines of the cluster"_s, &QTableView::accessibleName);
        QVERIFY(machines != tables.end());
        stage.window.showView(u"machines"_s);
        QCOMPARE((*machines)->model()->index(0, 0).data(), u"node 0"_s);
        stage.link.engine.setEdit(spreadOverMachines);
        stage.run(5);
        QVERIFY((*machines)->isVisible());
        QCOMPARE((*machines)->model()->rowCount(), 4);
        QCOMPARE((*machines)->model()->index(0, 0).data(), u"m1"_s);
        QCOMPARE(healthOf(*stage.bridge.newest()).front().text, u"machine m4 is unreachable"_s);
        stage.window.showView(u"streams"_s);
        QVERIFY(showsText(stage.window, u"JetStream 2.9.10"_s));
    }

    void correlation_offersRecentKeys_andRebuilds()
    {
        Stage stage;
        stage.bridge.insight().verify = [] { return Work<std::string>{}; };
        stage.bridge.insight().rebuild = [](const std::string& path) -> Work<std::string> {
            return [path](const WorkWatch&) { return Result<std::string>("all is in " + path); };
        };
        stage.window.findChild<CorrelationView*>()->searchKey("C-1017");
        stage.run(1);
        auto* start = stage.window.findChild<CorrelationStart*>();
        stage.window.showView(u"correlation"_s);
        stage.window.findChild<CorrelationView*>()->findChild<QLineEdit*>()->clear();
        QCOMPARE(start->findChild<QTableView*>()->model()->index(0, 0).data(), u"C-1017"_s);
        start->rebuildInto(u"here"_s);
        QTRY_VERIFY(showsText(*start, u"all is in here"_s));
    }
};

QTEST_MAIN(TruthTest)
#include "tst_truth.moc"
