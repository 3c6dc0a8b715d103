// The Cluster page: what its views show, and which commands their controls send.
#include "tests/support/console_bench.h"
#include "tests/support/machines.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/health/health.h"
#include "ui/bridge/past_picture.h"
#include "ui/cluster/drills_view.h"
#include "ui/cluster/join_dialog.h"
#include "ui/cluster/machines_view.h"
#include "ui/cluster/raft_view.h"
#include "ui/cluster/term_strip.h"
#include "ui/models/raft_log_model.h"
#include "ui/views/operators_view.h"
#include "ui/views/streams_view.h"
#include "ui/window/main_window.h"

#include <QClipboard>
#include <QComboBox>
#include <QLineEdit>
#include <QMenu>
#include <QSpinBox>
#include <QTabWidget>
#include <QTableView>
#include <QTest>

#include <stdexcept>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

constexpr WallMillis kConnectedMs = ScriptedLink::Options{}.startWallMs;  // 09:11:04

// Member 2 led, and member 1 took over, both before the console connected.
void threeMembers(ClusterSnapshot& snapshot)
{
    RaftSnapshot& raft = snapshot.raft;
    raft.term = 2;
    raft.leader = 1;
    raft.members = {{0, RaftRole::kFollower, 1, 5},
                    {1, RaftRole::kLeader, 1, 0},
                    {2, RaftRole::kFollower, 1, 5}};
    raft.terms = {{1, 2, kConnectedMs - 200'000, kConnectedMs - 3400},
                  {2, 1, kConnectedMs - 3000, 0}};
}

template <class View>
struct PageBench : ConsoleBench {
    explicit PageBench(std::function<void(ClusterSnapshot&)> edit = {})
    {
        view.resize(1180, 600);
        view.show();
        change(std::move(edit));
    }
    void change(std::function<void(ClusterSnapshot&)> edit)
    {
        link.setEdit(std::move(edit));
        run(10);
    }
    template <class Widget>
    Widget& child(const QString& name)
    {
        for (Widget* one : view.template findChildren<Widget*>())
            if (one->accessibleName() == name || one->property("text") == name) return *one;
        throw std::runtime_error("no widget " + name.toStdString());
    }
    QPushButton& button(const QString& text) { return child<QPushButton>(text); }
    template <class Body>
    Body sentBy(const QString& text)
    {
        const std::size_t before = link.sent().size();
        link.ignoreNext();
        button(text).click();
        return std::get<Body>(link.sent().at(before).body);
    }

    View view{bridge, theme};
};

}  // namespace

class ClusterPageTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void lateConsole_showsTheEnginesLanesAndTermStarts()
    {
        PageBench<RaftView> page(threeMembers);
        const auto& strip = page.child<TermStrip>(u"Terms over time"_s);
        const std::vector<TermSpan>& terms = strip.timeline().terms;
        QCOMPARE(terms.size(), 2U);
        QVERIFY(terms[0].leader == 2U && terms[1].leader == 1U);
        QCOMPARE(strip.timeline().range.fromMs, terms[0].time.fromMs);
        QCOMPARE(terms[0].time.fromMs, kConnectedMs - 200'000);
        QVERIFY(showsText(page.view,
                          u"Term 2 began at 09:11:01 UTC, after 400 ms without a leader."_s));
        page.bridge.time().zoom({kConnectedMs, kConnectedMs + 900});
        page.run(5);
        QCOMPARE(strip.timeline().terms.size(), 1U);
    }

    void restart_endsTheOldLaneAtTheOutage()
    {
        ClusterSnapshot now;
        now.wallMs = 60'000;
        now.raft.term = 2;
        now.raft.terms = {{1, 2, 1000, 0}, {2, 0, 29'000, 0}};
        HistoryPeriod period;
        period.outages = {{20'000, 28'900, OutageKind::kEngineDown}};
        SnapshotHistory history;
        history.add(now);
        history.merge(period);
        const LeaderTimeline timeline = leaderTimeline(now, history, {0, now.wallMs});
        QVERIFY(timeline.terms.at(0).leader == 2U);
        QCOMPARE(timeline.terms.at(0).time.toMs, 20'000);
        QCOMPARE(timeline.outages.size(), 1U);
    }

    void commitCount_equalsTheCommittedIndex()
    {
        PageBench<RaftView> page;
        moveShards(page.bridge, {ShardId{3}}, NodeId{1});
        page.run(20);
        const LogIndex index = page.bridge.newest()->raft.commit;
        QVERIFY(index > 1);
        QVERIFY(showsText(page.view, u"commits in this range: %1."_s.arg(index)));
    }

    void longReason_isShownInFull()
    {
        const QString reason = u"a long reason "_s.repeated(20);
        PageBench<RaftView> page(
            [&](ClusterSnapshot& one) { one.raft.recent.front().reason = reason.toStdString(); });
        const auto& log = page.child<QTableView>(u"Control log, newest first"_s);
        for (const int width : {1820, 890}) {
            page.view.resize(width, 900);
            page.run(1);
            const QRect column(0, 0, log.columnWidth(RaftLogModel::kReason), 0);
            QTRY_VERIFY(
                log.rowHeight(0)
                >= log.fontMetrics().boundingRect(column, Qt::TextWordWrap, reason).height());
        }
    }

    void members_canTakeOver_failOver_andLeave()
    {
        PageBench<RaftView> page(threeMembers);
        auto& members = page.child<QTableView>(u"Members of the control log"_s);
        members.selectRow(1);
        QVERIFY(!page.button(u"Make leader"_s).isEnabled());
        members.selectRow(2);
        QCOMPARE(page.sentBy<TransferLeaderCommand>(u"Make leader"_s).member, 2U);
        QCOMPARE(page.sentBy<DrillCommand>(u"Failover drill"_s).kind, DrillKind::kKillLeader);
        QMenu* const menu = page.button(u"Membership"_s).menu();
        Q_EMIT menu->aboutToShow();
        page.link.ignoreNext();
        menu->actions().constLast()->trigger();
        const auto change = std::get<MemberCommand>(page.link.sent().back().body);
        QVERIFY(change.change == MemberChange::kReplace && change.member == 2);
    }

    void impossibleLeaderChanges_areExplained_withoutFlags()
    {
        PageBench<RaftView> page;
        QVERIFY(!page.button(u"Failover drill"_s).isEnabled());
        QVERIFY(showsText(page.view, u"No other member"_s));
        QVERIFY(!showsText(page.view, u"--"_s));
        page.change([](ClusterSnapshot& one) {
            threeMembers(one);
            one.raft.etcd = true;
        });
        page.child<QTableView>(u"Members of the control log"_s).selectRow(2);
        QVERIFY(!page.button(u"Make leader"_s).isEnabled());
        QVERIFY(showsText(page.view, u"etcd does not let you choose"_s));
    }

    void drillTarget_isPresetFromTheSelection_andChosenByTheUser()
    {
        PageBench<DrillsView> page;
        const QString run = u"Run drill"_s;
        QVERIFY(!page.button(run).isEnabled());
        page.bridge.selectShard(ShardId{5});
        QCOMPARE(page.sentBy<DrillCommand>(run).node.value, 1U);
        page.child<QComboBox>(u"Target"_s).setCurrentText(u"node 3"_s);
        page.run(10);
        QCOMPARE(page.sentBy<DrillCommand>(run).node.value, 3U);
        page.change([](ClusterSnapshot& one) { one.nodes.pop_back(); });
        QVERIFY(!page.button(run).isEnabled());
        page.child<QComboBox>(u"Drill"_s).setCurrentText(u"Lose a checkpoint"_s);
        const auto drill = page.sentBy<DrillCommand>(run);
        QVERIFY(drill.kind == DrillKind::kLoseCheckpoint && drill.node.value == 5);
    }

    void guardedDrill_namesItsTarget_andWaitsForConfirmation()
    {
        PageBench<DrillsView> page;
        QString asked;
        page.bridge.access().guarded = true;
        page.bridge.access().ask = [&](const auto& describe, const auto&) {
            asked = describe().title;
        };
        page.bridge.selectNode(NodeId{2});
        page.child<QComboBox>(u"Drill"_s).setCurrentText(u"Freeze a node"_s);
        page.button(u"Run drill"_s).click();
        QVERIFY(asked.contains(u"node 2"));
        QVERIFY(std::ranges::all_of(page.link.sent(), &Command::dryRun));
    }

    void drillResult_comparesTargetForecastAndMeasuredTime()
    {
        PageBench<DrillsView> page([](ClusterSnapshot& one) {
            one.drills = {
                {.over = true, .shards = 4, .promisedMs = 200, .forecastMs = 150, .totalMs = 250}};
        });
        const auto* model = page.child<QTableView>(u"Drills, newest first"_s).model();
        QCOMPARE(model->index(0, 2).data(), u"200 ms"_s);
        QCOMPARE(model->index(0, 3).data(), u"150 ms"_s);
        QCOMPARE(model->index(0, 4).data(), u"250 ms"_s);
        QVERIFY(model->index(0, 5).data().toString().contains(u"nothing lost, target missed"));
    }

    void machineActions_followTheSelectedMachine()
    {
        PageBench<MachinesView> page(spreadOverMachines);
        auto& table = page.child<QTableView>(u"Machines of the cluster"_s);
        QCOMPARE(table.model()->index(1, MachineRow::kZone).data(), u"rack-2"_s);
        QCOMPARE(table.model()->index(1, MachineRow::kVersion).data(), u"1.4.0"_s);
        table.selectRow(0);
        QVERIFY(!page.button(u"Remove"_s).isEnabled());
        table.selectRow(2);
        page.change([](ClusterSnapshot& one) {
            spreadOverMachines(one);
            one.machines.erase(one.machines.begin() + 1);
        });
        QCOMPARE(page.sentBy<DrainCommand>(u"Drain"_s).node.value, 2U);
        QVERIFY(page.sentBy<RemoveMachineCommand>(u"Remove"_s).name == "m3");
        page.bridge.access().readOnly = true;
        page.run(10);
        for (const QPushButton* button : page.view.findChildren<QPushButton*>())
            QVERIFY2(!button->isEnabled(), qPrintable(button->text()));
    }

    void joinCommand_quotesTheEnginesToken()
    {
        PageBench<MachinesView> page(spreadOverMachines);
        page.button(u"Add a machine\u2026"_s).click();
        QVERIFY(!page.button(u"Copy command"_s).isEnabled());
        page.sentBy<InviteMachineCommand>(u"Create a join token"_s);
        CommandReply reply;
        reply.id = page.link.sent().back().id;
        reply.joinToken = "fs1,a'b";
        Q_EMIT page.bridge.replyArrived(reply);
        QTest::keyClicks(&page.child<QLineEdit>(u"Zone"_s), u"rack; 3"_s);
        page.button(u"Copy command"_s).click();
        QCOMPARE(QGuiApplication::clipboard()->text(),
                 u"echo 'fs1,a'\\''b' |\n  foreshard cluster join --token - --data machine5.data "
                 "--name machine5 --zone rack3 &&\nforeshard serve --data machine5.data"_s);
    }

    void autoscaling_keepsEdits_andSendsThemOnlyOnApply()
    {
        PageBench<MachinesView> page([](ClusterSnapshot& one) {
            one.capacity.mode = AutoscaleMode::kPropose;
            one.capacity.terms = {2, 8};
            one.capacity.live = 4;
            one.capacity.starting = 1;
            one.capacity.wanted = 6;
        });
        page.view.findChild<QTabWidget*>()->setCurrentIndex(1);
        QCOMPARE(page.child<QDoubleSpinBox>(u"A record is late after"_s).text(), u"10 s"_s);
        QCOMPARE(figure(page.view, u"Starting"_s), u"1"_s);
        page.child<QComboBox>(u"Mode"_s).setCurrentText(u"Automatic"_s);
        page.child<QSpinBox>(u"Minimum"_s).setValue(9);
        QVERIFY(!page.button(u"Apply settings"_s).isEnabled());
        page.child<QSpinBox>(u"Maximum"_s).setValue(12);
        page.run(10);
        QVERIFY(page.link.sent().empty());
        const auto sent = page.sentBy<AutoscaleCommand>(u"Apply settings"_s);
        QVERIFY(sent.mode == AutoscaleMode::kAuto && sent.minNodes == 9 && sent.maxNodes == 12);
        QCOMPARE(sent.lateAfterMs, 0);
        QVERIFY(page.sentBy<AutoscaleCommand>(u"Accept proposal"_s).accept);
    }

    void autoscaling_isHiddenWhileTheLogIsShown_andHasNoTabInThePast()
    {
        PageBench<MachinesView> page;
        const auto* tabs = page.view.findChild<QTabWidget*>();
        QVERIFY(tabs->isTabVisible(1) && !page.button(u"Apply settings"_s).isVisible());

        page.bridge.rewind(page.bridge.newest()->wallMs - 500);
        page.run(10);

        QVERIFY(!tabs->isTabVisible(1));
    }

    void partitionHealth_reportsOverloadAndFailure_alsoForThePast()
    {
        const PageBench<MachinesView> page([](ClusterSnapshot& snapshot) {
            spreadOverPartitions(snapshot);
            snapshot.partitions[1].state = PartitionState::kDone;
            snapshot.partitions[2].load = kOneNode;
        });
        const auto reports = [](const ClusterSnapshot& snapshot, const QString& text) {
            return std::ranges::any_of(healthOf(snapshot), [&text](const HealthPart& part) {
                return part.wrong && part.text.contains(text);
            });
        };
        const ClusterSnapshot& now = *page.bridge.newest();
        QVERIFY(reports(now, u"Partition 2 is at 100"_s));
        QVERIFY(reports(now, u"6 of 8 partitions running, 1 finished"_s));
        QVERIFY(reports(*pictureAt(page.bridge.history(), now, now.wallMs - 1), u"6 of 8"_s));
    }

    void spilledStateAndShuffle_appearOnlyWhenTheJobHasThem()
    {
        const auto large = [](ClusterSnapshot& snapshot) {
            spreadOverPartitions(snapshot);
            snapshot.operators.resize(1);
            snapshot.nodes[0].spilledBytes = snapshot.nodes[1].spilledBytes = 2'100'000;
            snapshot.source.sight.shuffle = {.rowsSent = 9, .rowsReceived = 7};
        };
        PageBench<MachinesView> machines(spreadOverMachines);
        auto& table = machines.child<QTableView>(u"Machines of the cluster"_s);
        QVERIFY(table.isColumnHidden(MachineRow::kSpilled));
        machines.change(large);
        QCOMPARE(table.model()->index(0, MachineRow::kSpilled).data(), u"2.1 MB"_s);
        QCOMPARE(table.model()->index(0, MachineRow::kPartitions).data(), u"3"_s);
        machines.change({});
        QCOMPARE(table.columnViewportPosition(MachineRow::kShards),
                 table.columnWidth(MachineRow::kName) + table.columnWidth(MachineRow::kState));
        PageBench<OperatorsView> operators(large);
        QVERIFY(showsText(operators.view, u"4.2 MB spilled"_s));
        QVERIFY(operators.button(u"Show results"_s).isHidden());
        PageBench<StreamsView> streams;
        QVERIFY(!showsText(streams.view, u"Shuffle"_s));
        streams.change(large);
        QVERIFY(showsText(streams.view, u"9 rows sent, 7 received"_s));
    }
};

QTEST_MAIN(ClusterPageTest)
#include "tst_cluster_page.moc"
