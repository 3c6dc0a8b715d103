// The bridge and the history it keeps.
#include "tests/support/scripted_link.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/happenings.h"
#include "ui/bridge/health/health.h"
#include "ui/bridge/past_picture.h"
#include "ui/bridge/commands/shard_commands.h"

#include <QTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

class BridgeTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void manyWakeUps_giveOneSnapshot()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        QCoreApplication::processEvents();
        int seen = 0;
        connect(&bridge, &EngineBridge::snapshotChanged, this, [&] { ++seen; });
        link.advance(5000);
        link.wake();
        QCoreApplication::processEvents();
        QCOMPARE(seen, 1);
        QCOMPARE(bridge.snapshot()->seq, 50U);
        link.wake();  // nothing new
        QCoreApplication::processEvents();
        QCOMPARE(seen, 1);
        link.advance(100);
        QCoreApplication::processEvents();
        QCOMPARE(seen, 2);
    }

    void paused_keepsThePicture_butRemembersOn()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        link.advance(100);
        QCoreApplication::processEvents();
        bridge.setPaused(true);
        link.advance(100);
        QCoreApplication::processEvents();
        QCOMPARE(bridge.snapshot()->seq, 1U);
        QCOMPARE(bridge.history().samples(ShardId{0}).size(), std::size_t{2});
        bridge.send(CheckpointCommand{ShardId{0}}, {});
        QVERIFY(!bridge.paused());
        QCOMPARE(bridge.snapshot()->seq, 2U);
    }

    void fullQueue_isAnsweredBusy()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        link.fillQueue();
        bool busy = false;
        connect(&bridge, &EngineBridge::replyArrived, this,
                [&](const CommandReply& reply) { busy = !reply.ok && reply.code == Errc::kBusy; });
        QCOMPARE(moveShards(bridge, {{1}}, {2}), 0U);
        QVERIFY(busy);
    }

    void command_withoutAnAnswer_hasAnOutcome_thatALateAnswerCorrects()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        link.advance(100);
        QCoreApplication::processEvents();
        bridge.commands().setPatience(50);
        link.ignoreNext();
        std::vector<CommandReply> replies;
        connect(&bridge, &EngineBridge::replyArrived, this,
                [&](const CommandReply& reply) { replies.push_back(reply); });
        const auto id = moveShards(bridge, {{1}}, {2});
        QCOMPARE(bridge.commands().waiting(), std::size_t{1});
        QTRY_COMPARE(replies.size(), std::size_t{1});
        QCOMPARE(replies[0].id, id);
        QCOMPARE(replies[0].code, Errc::kTimeout);
        QVERIFY(
            outcomeText(*bridge.commands().find(id)).contains(QStringLiteral("outcome unknown")));
        CommandReply late;
        late.id = id;
        late.version = 9;
        bridge.commands().answered(late);
        QCOMPARE(outcomeText(*bridge.commands().find(id)), QStringLiteral("applied at index 9"));
    }

    void command_whileTheLinkIsLost_isRefused_notSent()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        link.advance(100);
        link.setState(LinkState::kLost, "nobody answers");
        QCoreApplication::processEvents();
        QVERIFY(!bridge.takesCommands());
        Errc code = Errc::kInvalid;
        connect(&bridge, &EngineBridge::replyArrived, this,
                [&](const CommandReply& reply) { code = reply.code; });
        QCOMPARE(moveShards(bridge, {{1}}, {2}), 0U);
        QCOMPARE(code, Errc::kUnavailable);
        QVERIFY(link.sent().empty());
        QCOMPARE(bridge.commands().commands().back().outcome, CommandOutcome::kRefused);
    }

    void ledger_keepsTheNewest_andNamesNoIndex_whenNothingChanged()
    {
        CommandLedger ledger;
        for (std::uint64_t id = 1; id <= CommandLedger::kKept + 10; ++id)
            ledger.sent({id, {}, 0, 0, false, 7});
        QCOMPARE(ledger.commands().size(), CommandLedger::kKept);
        QVERIFY(ledger.find(1) == nullptr);
        CommandReply reply;
        reply.id = 200;
        reply.version = 7;
        reply.message = "checkpoint asked for";
        ledger.answered(reply);
        QCOMPARE(outcomeText(*ledger.find(200)), QStringLiteral("checkpoint asked for"));
    }

    void rewound_showsThatMoment_takesNothing_andEndsLive()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        for (int i = 0; i < 100; ++i) {
            link.advance(100);
            QCoreApplication::processEvents();
            if (i == 50) moveShards(bridge, {{3}}, {1});
        }
        const SnapshotPtr newest = bridge.snapshot();
        QCOMPARE(newest->shards[3].node, NodeId{1});
        const WallMillis then = newest->wallMs - 7000;
        bridge.rewind(then);
        QVERIFY(bridge.rewound() && bridge.paused());
        const SnapshotPtr past = bridge.snapshot();
        QCOMPARE(past->wallMs, then);
        QCOMPARE(past->shards.size(), newest->shards.size());
        QCOMPARE(past->shards[3].node, NodeId{3});
        QVERIFY(past->moves.empty());
        QVERIFY(past->raft.commit < newest->raft.commit);
        QVERIFY(past->checkpoints.back().wallMs <= then);
        QVERIFY(past->shards[3].lastCheckpoint.wallMs <= then);
        link.advance(100);
        QCoreApplication::processEvents();
        QCOMPARE(bridge.snapshot(), past);
        const std::size_t sent = link.sent().size();
        QCOMPARE(bridge.send(CheckpointCommand{ShardId{0}}, {}), 0U);
        QCOMPARE(link.sent().size(), sent);
        bridge.rewind(newest->wallMs + 5000);  // the future is now
        QVERIFY(!bridge.rewound() && !bridge.paused());
        QCOMPARE(bridge.snapshot()->seq, newest->seq + 1);
        bridge.rewind(1);  // before all that is remembered
        QVERIFY(!bridge.rewound());
    }

    void planThatWasUnderWay_isSoInThePast()
    {
        SnapshotHistory history;
        ClusterSnapshot snapshot;
        const auto add = [&](WallMillis at, std::uint32_t left) {
            ++snapshot.seq;
            snapshot.wallMs = at;
            snapshot.plans.back().left = left;
            history.add(snapshot);
        };
        snapshot.plans.emplace_back().wallMs = 1000;
        add(1000, 2);
        add(1500, 1);
        add(2000, 0);
        QCOMPARE(pictureAt(history, snapshot, 1700)->plans.front().left, 1U);
        QCOMPARE(pictureAt(history, snapshot, 2000)->plans.front().left, 0U);
    }

    void health_saysWhatIsWrongFirst_andLeadsToIt()
    {
        ScriptedLink link;
        link.advance(3000);
        ClusterSnapshot snapshot = *link.latest();
        const auto words = [&snapshot] {
            QStringList all;
            for (const HealthPart& part : healthOf(snapshot))
                all.append(part.text);
            return all;
        };
        snapshot.shards[0].loadClass = LoadClass::kHigh;
        snapshot.shards[0].recoveryEstimateMs = 1300;
        for (auto& shard : snapshot.shards)
            if (shard.id != ShardId{0}) shard.loadClass = LoadClass::kLow;
        for (auto& node : snapshot.nodes)
            node.load = 100'000;
        QCOMPARE(
            words().join(QStringLiteral(", ")),
            QStringLiteral(
                "4 nodes up, 1 high-load shard, p99 latency 6.2 ms, worst-case recovery: 1.30 s"));
        snapshot.nodes[2].state = NodeState::kDead;
        snapshot.nodes[1].load = 950'000;
        const std::vector<HealthPart> parts = healthOf(snapshot);
        QCOMPARE(words().mid(0, 3), QStringList({QStringLiteral("node 2 is down"),
                                                 QStringLiteral("node 1 is at 95 % load"),
                                                 QStringLiteral("3 of 4 nodes up")}));
        QVERIFY(parts[0].wrong && parts[0].tone == HealthTone::kFailed);
        QCOMPARE(parts[0].target.node, std::optional(NodeId{2}));
    }

    void happenings_areTold_ofNodesPlansAndElections()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        const auto run = [&](int steps) {
            for (int i = 0; i < steps; ++i) {
                link.advance(100);
                QCoreApplication::processEvents();
            }
        };
        run(10);
        moveShards(bridge, {{3}}, {2});
        run(10);
        link.elect();
        killNode(bridge, {1});
        run(10);
        std::vector<HappeningKind> kinds;
        for (const Happening& one : happeningsOf(bridge.history(), *bridge.snapshot()))
            kinds.push_back(one.kind);
        for (const HappeningKind kind : {HappeningKind::kPlan, HappeningKind::kElection,
                                         HappeningKind::kFailure, HappeningKind::kAlert})
            QCOMPARE(std::count(kinds.begin(), kinds.end(), kind), std::ptrdiff_t{1});
        QCOMPARE(kinds.front(), HappeningKind::kPlan);
    }

    void reply_carriesTheCommandsWords()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        std::uint64_t answered = 0;
        connect(&bridge, &EngineBridge::replyArrived, this,
                [&](const CommandReply& reply) { answered = reply.id; });
        const auto id = moveShards(bridge, {{17 % 16}}, {2});
        QCoreApplication::processEvents();
        QCOMPARE(answered, id);
        QCOMPARE(bridge.commands().text(id), QStringLiteral("Move shard 1 to node 2"));
    }

    void eachCondition_hasItsOwnCause_wordsAndGlyph_data()
    {
        QTest::addColumn<LinkState>("link");
        QTest::addColumn<EngineSight>("sight");
        QTest::addColumn<EngineState>("state");
        QTest::addColumn<bool>("sourceEnd");
        QTest::addColumn<int>("ageMs");
        QTest::addColumn<Condition>("condition");
        const auto live = [](const char* name, EngineState state, bool end, int ageMs,
                             Condition condition) {
            QTest::newRow(name) << LinkState::kConnected << EngineSight::kLive << state << end
                                << ageMs << condition;
        };
        live("starting", EngineState::kStarting, false, 0, Condition::kStarting);
        live("running", EngineState::kRunning, false, 0, Condition::kRunning);
        live("source ended", EngineState::kDraining, true, 0, Condition::kSourceEnded);
        live("stopping", EngineState::kDraining, false, 0, Condition::kStopping);
        live("finished", EngineState::kDone, true, 0, Condition::kFinished);
        live("finished, and gone since", EngineState::kDone, true, 9000, Condition::kFinished);
        live("stopped", EngineState::kDone, false, 0, Condition::kStopped);
        live("failed", EngineState::kFailed, false, 0, Condition::kFailed);
        live("late", EngineState::kRunning, false, 2000, Condition::kLate);
        const auto files = [](const char* name, EngineSight sight, bool end, Condition condition) {
            QTest::newRow(name) << LinkState::kConnected << sight << EngineState::kDone << end
                                << 99'000 << condition;
        };
        files("files, finished", EngineSight::kEnded, true, Condition::kFinished);
        files("files, stopped", EngineSight::kEnded, false, Condition::kStopped);
        files("files, dead", EngineSight::kKilled, false, Condition::kDead);
        files("files, in use", EngineSight::kElsewhere, false, Condition::kElsewhere);
        QTest::newRow("lost") << LinkState::kLost << EngineSight::kLive << EngineState::kRunning
                              << false << 9000 << Condition::kLost;
    }
    void eachCondition_hasItsOwnCause_wordsAndGlyph()
    {
        QFETCH(LinkState, link);
        QFETCH(EngineSight, sight);
        QFETCH(EngineState, state);
        QFETCH(bool, sourceEnd);
        QFETCH(int, ageMs);
        QFETCH(Condition, condition);
        ClusterSnapshot newest;
        newest.state = state;
        newest.source.end = sourceEnd;
        newest.recordsPerSecond = 100;
        const SnapshotHistory history;
        QCOMPARE(conditionOf({link, sight, ageMs}, &newest, history), condition);
        QVERIFY(conditionText(condition).contains(u' '));
        QCOMPARE(conditionOf({LinkState::kConnected}, nullptr, history), Condition::kConnecting);
    }

    void sourceThatGivesNothing_isIdle_notRunning()
    {
        SnapshotHistory history;
        ClusterSnapshot newest;
        newest.state = EngineState::kRunning;
        const auto condition = [&] {
            return conditionOf({LinkState::kConnected, EngineSight::kLive, 0}, &newest, history);
        };
        for (int i = 0; i < 40; ++i) {
            newest.seq = static_cast<std::uint64_t>(i) + 1;
            newest.wallMs = i * 100;
            newest.recordsPerSecond = i == 0 ? 50 : 0;
            history.add(newest);
            if (i == 20) QCOMPARE(condition(), Condition::kRunning);
        }
        QCOMPARE(condition(), Condition::kIdle);
        newest.shards.resize(1);
        newest.shards[0].recordsIn = 3;  // three wait
        QCOMPARE(condition(), Condition::kRunning);
    }

    void nodeThatIsBackAtOnce_stillCountsAsAFailure_andOnce()
    {
        SnapshotHistory history;
        ClusterSnapshot snapshot;
        snapshot.seq = 1;
        snapshot.wallMs = 100'000;
        for (std::uint64_t seq = 1; seq <= 4; ++seq)
            snapshot.recoveries.push_back({seq, 90'000, ShardId{7}, RestoreCause::kNodeKilled});
        snapshot.recoveries.front().cause = RestoreCause::kStart;
        history.add(snapshot);
        const std::vector<Happening> all = happeningsOf(history, snapshot);
        QCOMPARE(all.size(), std::size_t{1});
        QCOMPARE(all.front().kind, HappeningKind::kFailure);
        QCOMPARE(all.front().target.shard, std::optional(ShardId{7}));
    }

    void samplesOfBefore_comeInFront_withoutThoseThatAreKnown()
    {
        SnapshotHistory history;
        ClusterSnapshot snapshot;
        snapshot.shards.resize(1);
        snapshot.seq = 1;
        snapshot.wallMs = 5000;
        history.add(snapshot);
        std::vector<std::shared_ptr<const ClusterSnapshot>> past;
        for (const WallMillis at : {3000, 4000, 5000}) {
            snapshot.wallMs = at;
            past.push_back(std::make_shared<const ClusterSnapshot>(snapshot));
        }
        ClusterSnapshot first = *past.front();
        first.events.push_back({.seq = 77, .wallMs = 2000, .text = "killed"});
        past.front() = std::make_shared<const ClusterSnapshot>(first);
        const auto generation = history.generation();
        history.merge(periodOf(past));
        QCOMPARE(history.events().size(), std::size_t{1});
        QVERIFY(history.generation() > generation);  // so that the lists begin anew
        std::vector<WallMillis> times;
        for (const LoadSample& sample : history.samples(ShardId{0}))
            times.push_back(sample.wallMs);
        QCOMPARE(times, std::vector<WallMillis>({3000, 4000, 5000}));
        QCOMPARE(history.cluster().size(), std::size_t{3});
    }

    void history_keepsEveryCheckpointOnce()
    {
        ScriptedLink link;
        SnapshotHistory history;
        for (int i = 0; i < 100; ++i) {
            link.advance(100);
            history.add(*link.latest());
        }
        QCOMPARE(history.checkpoints().size(), std::size_t{link.latest()->checkpointCount});
        QCOMPARE(history.checkpoints().back().id, link.latest()->checkpoints.back().id);
    }
};

QTEST_MAIN(BridgeTest)
#include "tst_bridge.moc"
