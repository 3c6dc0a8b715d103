#include "tests/ui/gate/gate_rig.h"
#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/widgets/change_dialog.h"
#include "ui/widgets/wheel_guard.h"

#include <QComboBox>
#include <QMessageBox>
#include <QSpinBox>
#include <QTest>
#include <QWheelEvent>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

template <class... Bodies>
std::vector<CommandBody> everyAlternative(const std::variant<Bodies...>& /*any*/)
{
    return {CommandBody{Bodies{}}...};
}

template <class... Bodies>
bool holdsOneOf(const CommandBody& body)
{
    return (std::holds_alternative<Bodies>(body) || ...);
}

bool onlyReads(const CommandBody& body)
{
    return holdsOneOf<StatusCommand, LocateCommand, SubscribeCommand, FollowCommand,
                      LoadHistoryCommand, HistoryCommand, TailCommand, ResultsCommand,
                      JobVersionsCommand, MachineLogCommand>(body);
}

}  // namespace

class GateTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyChange_inGuardedMode_isDescribedAndWaitsForConsent()
    {
        for (const CommandBody& body : everyAlternative(CommandBody{})) {
            GateRig rig;
            rig.bridge.access().guarded = true;
            rig.bridge.send(body, {});
            QCOMPARE(rig.questions, onlyReads(body) ? 0 : 1);
            if (!onlyReads(body)) {
                const Change change = rig.question();
                QVERIFY(!change.title.isEmpty() && !change.verb.isEmpty()
                        && !change.cost.isEmpty());
                QVERIFY(rig.link.applied.empty());
                rig.agree();
            }
            QCOMPARE(rig.link.applied.size(), 1U);
            QCOMPARE(rig.link.applied.front().index(), body.index());
        }
    }

    void everyChange_inReadOnlyMode_isRefusedEvenIfConfirmed()
    {
        for (const CommandBody& body : everyAlternative(CommandBody{})) {
            GateRig rig;
            rig.bridge.access().readOnly = true;
            rig.bridge.send(body, {}, {.confirmed = true});
            QCOMPARE(rig.link.applied.size(), onlyReads(body) ? 1U : 0U);
            QCOMPARE(rig.questions, 0);
        }
    }

    void disruptiveChange_inFreeMode_asksAndNamesItsTarget()
    {
        const std::vector<std::pair<CommandBody, const char*>> changes = {
            {DrillCommand{DrillKind::kKillNode, {5}}, "node 5"},
            {DrillCommand{DrillKind::kFreezeNode, {9}}, "node 9"},
            {DrillCommand{DrillKind::kDelayBox, {2}}, "node 2"},
            {DrillCommand{DrillKind::kLoseCheckpoint, {7}}, "shard 7"},
            {DrillCommand{DrillKind::kSlowDisk, {1}}, "member 1"},
            {RestoreCommand{{3}, {41}}, "shard 3 to checkpoint 41"},
            {DrainCommand{{2}}, "node 2"},
            {RemoveMachineCommand{"berlin"}, "berlin"},
            {BalanceCommand{BalanceMode::kAuto}, "planner"}};
        for (const auto& [body, target] : changes) {
            GateRig rig;
            rig.bridge.send(body, {});
            QVERIFY2(rig.link.applied.empty() && rig.questions == 1, target);
            QVERIFY2(rig.question().title.contains(QLatin1String(target)), target);
        }
    }

    void move_inFreeMode_asksOnlyIfHarmful_withCurrentFigures()
    {
        GateRig rig;
        QVERIFY(moveShards(rig.bridge, {{0}}, {9}) != 0);
        QCOMPARE(rig.questions, 0);
        rig.link.now.shards[3].predicted = 650'000;
        rig.link.publish();
        std::uint64_t sent = 0;
        rig.bridge.send(MoveCommand{{{0}}, {9}}, {},
                        {.onSent = [&](std::uint64_t id) { sent = id; }});
        QCOMPARE(sent, 0U);
        QCOMPARE(
            rig.question().warning,
            QStringLiteral("Overloads node 9: its load rises from 95 % to 105 % of capacity."));
        rig.link.now.shards[3].predicted = 750'000;
        rig.link.publish();
        QVERIFY(questionText(rig.question()).contains(u"115 %"));
        rig.agree();
        QCOMPARE(rig.bridge.commands().text(sent), QStringLiteral("Move shard 0 to node 9"));
    }

    void plan_thatLowersAHighPeak_doesNotWarn()
    {
        QVERIFY(loadWarning({{{0}, 1'500'000, 950'000}, {{1}, 400'000, 950'000}}).isEmpty());
        QVERIFY(!loadWarning({{{0}, 950'000, 180'000}, {{1}, 1'090'000, 1'320'000}}).isEmpty());
    }

    void plan_thatAddsToAnOverloadedNode_warnsEvenIfThePeakFalls()
    {
        QVERIFY(loadWarning({{{0}, 3'160'000, 2'550'000}, {{3}, 2'470'000, 3'080'000}})
                    .contains(u"node 3"));
    }

    void fewerNodes_thanTheLoadNeeds_warn()
    {
        ClusterSnapshot now = SteadyLink().now;
        now.capacity.live = 4;
        for (const Ppm load : {300'000, 800'000}) {
            for (NodeSnapshot& node : now.nodes)
                node.predicted = load;
            for (const CommandBody& body :
                 {CommandBody{DrainCommand{{5}}}, CommandBody{AutoscaleCommand{.maxNodes = 3}}})
                QCOMPARE(describeChange(body, now)->warning.contains(u"107 %"), load == 800'000);
        }
    }

    void severalCommands_inGuardedMode_shareOneQuestion()
    {
        GateRig rig;
        rig.bridge.access().guarded = true;
        checkpointShards(rig.bridge, {{1}, {2}, {3}});
        QCOMPARE(rig.questions, 1);
        QVERIFY(rig.link.applied.empty());
        rig.agree();
        QCOMPARE(rig.link.applied.size(), 3U);
    }

    void consent_afterTheClusterWasReplaced_sendsNothing()
    {
        GateRig rig;
        killNode(rig.bridge, {2});
        rig.link.now.dataDirectory = "another";
        rig.link.publish();
        rig.link.applied.clear();
        rig.agree();
        QVERIFY(rig.link.applied.empty());
    }

    void jobChange_isAppliedOnlyAfterConsent_andNeverWhenReadOnly()
    {
        const Change change{QStringLiteral("Delete job a"), QStringLiteral("Delete"), {}, {}, true};
        int applied = 0;
        for (const QString& answer : {QStringLiteral("Cancel"), change.verb}) {
            QWidget page;
            confirmChange(&page, {}, change, [&] { ++applied; });
            QCOMPARE(applied, 0);
            shownButton(*page.findChild<QMessageBox*>(), answer).click();
        }
        QCOMPARE(applied, 1);
        QWidget page;
        confirmChange(&page, {.readOnly = true}, {change.title}, [&] { ++applied; });
        QCOMPARE(applied, 1);
        QVERIFY(page.findChild<QMessageBox*>()->text().contains(u"read-only"));
    }

    void wheelNotch_overASetting_changesNothing()
    {
        QComboBox box;
        box.addItems({QStringLiteral("off"), QStringLiteral("propose"), QStringLiteral("auto")});
        QSpinBox spin;
        spin.setValue(5);
        // The first round, without the guard, shows that the notch would change both.
        for (int round = 0; round < 2; ++round) {
            for (QWidget* setting : QWidgetList{&box, &spin}) {
                QWheelEvent notch({5, 5}, {5, 5}, {}, {0, -120}, {}, {}, Qt::NoScrollPhase, false);
                QCoreApplication::sendEvent(setting, &notch);
            }
            QCOMPARE(box.currentIndex(), 1);
            QCOMPARE(spin.value(), 4);
            installWheelGuard();
        }
    }
};

QTEST_MAIN(GateTest)
#include "tst_gate.moc"
