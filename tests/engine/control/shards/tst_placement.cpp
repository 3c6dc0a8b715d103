// All parts of control among nodes that have places, differ in speed, and may stay away.
#include "engine/control/control_core.h"
#include "engine/common/model/addresses.h"
#include "engine/dataflow/sharding/route_changes.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

#include <algorithm>
#include <cmath>

using namespace foreshard;
using namespace foreshard::test;
using namespace std::chrono_literals;

namespace {

using Counts = std::vector<std::uint32_t>;

struct FakeNode {
    bool on = true;
    bool fails = false;
    bool follows = true;  // false: it never comes up with an owner
    std::uint32_t incarnation = 1;
    std::uint32_t restarts = 0;
    double nanos = 1000;  // for a record
    std::map<ShardId, Assign> has = {};
};

// Nodes that do as they are told, and a log that takes what it may at once.
class Cluster final : public NodeSupervisor {
public:
    // A letter a node: its zone, and its host if that is not its own.
    Cluster(std::uint32_t shards, const std::string& zones, const std::string& hosts = "0123456789")
        : nodes(zones.size())
    {
        options.nodes = static_cast<std::uint32_t>(zones.size());
        options.shards = shards;
        options.forecasts = false;
        options.silence = 800ms;
        options.spreadAfter = 300ms;
        for (std::size_t i = 0; i < zones.size(); ++i)
            options.places.push_back({hosts.substr(i, 1), zones.substr(i, 1)});
    }

    void restart(NodeId id) override
    {
        FakeNode& node = nodes.at(id.value);
        ++node.incarnation;
        ++node.restarts;
        node.has.clear();
    }
    std::uint32_t newestIncarnation(NodeId id) const override
    {
        return nodes.at(id.value).incarnation;
    }
    NodePulse pulse(NodeId) const override { return {}; }

    void start(Nanos span = 1s)
    {
        core = std::make_unique<ControlCore>(options, *this,
                                             ControlCore::Log{log, suspects_, pending_}, 1000);
        core->begin(now_, effects_);
        perform();
        run(span);
    }
    void run(Nanos span)
    {
        for (const Instant end = now_ + span; now_ < end;) {
            now_ = now_ + 50ms;
            for (NodeId id{0}; id.value < nodes.size(); ++id.value)
                if (nodes[id.value].on) hear(reportOf(id));
            if (++ticks_ % 2 == 0) hear(edgeReport());
            core->tick(now_, 50ms, std::vector<NodePulse>(nodes.size()), effects_);
            perform();
        }
    }
    CommandReply ask(CommandBody body)
    {
        Command command;
        command.id = replies_.size() + 1;
        command.body = std::move(body);
        hear(command);
        return replies_.back();
    }

    Counts counts() const
    {
        Counts counts(nodes.size());
        for (const auto& [id, shard] : log.assignment.shards)
            ++counts.at(shard.node.value);
        return counts;
    }
    std::uint32_t ownerOf(std::uint32_t shard) const
    {
        return log.assignment.shards.at(ShardId{shard}).node.value;
    }
    ClusterSnapshot snapshot() { return core->snapshots().build(now_, 5000, {}, {}); }
    bool allLive()
    {
        return std::ranges::all_of(snapshot().shards, [this](const ShardSnapshot& shard) {
            return shard.state == ShardState::kLive && nodes.at(shard.node.value).on;
        });
    }
    int said(const std::string& text) const
    {
        return static_cast<int>(std::ranges::count_if(
            events, [&](const std::string& one) { return one.find(text) != std::string::npos; }));
    }

    ControlOptions options;
    std::vector<FakeNode> nodes;
    std::map<ShardId, Ppm> loads;  // at the usual speed; 1 % of a node unless it is here
    ControlState log;
    std::unique_ptr<ControlCore> core;
    std::vector<std::string> events;
    std::vector<RecoverySnapshot> recoveries;

private:
    NodeReport reportOf(NodeId id) const
    {
        const FakeNode& node = nodes[id.value];
        NodeReport report;
        report.node = id;
        report.incarnation = node.incarnation;
        if (node.fails) report.failure = Error{Errc::kIo, "its disk is broken"};
        report.costs = {{recordClassOf("a", 10), node.nanos, 1000}};
        for (const auto& [shard, assign] : node.has) {
            NodeShardReport entry;
            entry.shard = shard;
            entry.epoch = assign.epoch;
            entry.state =
                assign.follows && !node.follows ? ShardState::kRestoring : ShardState::kLive;
            (assign.follows ? report.followers : report.shards).push_back(entry);
        }
        return report;
    }
    EdgeReport edgeReport() const
    {
        EdgeReport report;
        report.tick = ticks_;
        report.routeVersion = log.assignment.version;
        report.drained = core->stopping();
        for (const auto& [id, owner] : log.assignment.shards) {
            EdgeShardReport entry;
            entry.tick.shard = id;
            entry.tick.records = 100;
            const Ppm usual = loads.contains(id) ? loads.at(id) : 10'000;
            entry.tick.actual = clampPpm(usual * nodes.at(owner.node.value).nanos / 1000);
            report.shards.push_back(entry);
        }
        return report;
    }
    void hear(const Message& message)
    {
        core->message(now_, "somebody", message, effects_);
        perform();
    }
    void deliver(const Send& send)
    {
        if (const auto* reply = std::get_if<CommandReply>(&send.message))
            replies_.push_back(*reply);
        for (NodeId id{0}; id.value < nodes.size(); ++id.value) {
            FakeNode& node = nodes[id.value];
            if (!node.on || send.to != nodeAddress(id)) continue;
            if (const auto* revoke = std::get_if<Revoke>(&send.message))
                node.has.erase(revoke->shard);
            const auto* assign = std::get_if<Assign>(&send.message);
            if (assign == nullptr) continue;
            const bool restores = !node.has.contains(assign->shard) && !assign->follows;
            node.has[assign->shard] = *assign;
            Recovered recovered;
            recovered.shard = assign->shard;
            recovered.epoch = assign->epoch;
            recovered.cause = assign->cause;
            if (restores) core->message(now_, send.to, recovered, effects_);
        }
    }
    void commit(ProposeAssignment change)
    {
        change.entry.index = log.assignment.version + 1;
        const Status status = check(log, change.entry);
        if (status.ok()) applyEntry(log.assignment, change.entry);
        core->appended(now_, change.ticket, {status, log.assignment.version, {}}, effects_);
    }
    void perform()
    {
        while (!effects_.empty()) {
            for (const Effect& effect : effects_.take()) {
                FS_CHECK(!std::holds_alternative<Fail>(effect));
                if (const auto* one = std::get_if<Send>(&effect)) deliver(*one);
                if (const auto* one = std::get_if<ProposeAssignment>(&effect)) commit(*one);
                if (const auto* one = std::get_if<RestartNode>(&effect)) restart(one->node);
                if (const auto* one = std::get_if<Say>(&effect)) events.push_back(one->text);
                if (const auto* one = std::get_if<NoteRecovery>(&effect))
                    recoveries.push_back(one->recovery);
            }
        }
    }

    SuspectCore suspects_;
    PendingAppends pending_;
    Effects effects_;
    Instant now_ = kNow;
    std::uint64_t ticks_ = 0;
    std::vector<CommandReply> replies_;
};

}  // namespace

class PlacementTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rackThatStaysAway_hasItsShardsSpread_inOneEntry()
    {
        Cluster cluster(12, "abab");
        cluster.start();
        const LogIndex before = cluster.log.assignment.version;
        cluster.nodes[1].on = cluster.nodes[3].on = false;
        cluster.run(1s);
        QCOMPARE(cluster.counts(), (Counts{3, 3, 3, 3}));
        cluster.run(300ms);
        QCOMPARE(cluster.counts(), (Counts{6, 0, 6, 0}));
        QCOMPARE(cluster.log.assignment.version, before + 1);
        QVERIFY(cluster.allLive());
        QCOMPARE(
            cluster.said(
                "node 1 and 1 more remain unavailable (node silent): 6 shards are being restored"),
            1);
        QCOMPARE(cluster.recoveries.size(), std::size_t{6});
        QCOMPARE(cluster.recoveries.front().detectMs, std::int64_t{800});
        QCOMPARE(cluster.recoveries.front().totalMs, std::int64_t{1100});
    }

    void withoutATimeToWait_shardsWaitForTheirNode()
    {
        Cluster cluster(4, "ab");
        cluster.options.spreadAfter.reset();
        cluster.start();
        cluster.nodes[1].on = false;
        cluster.run(10s);
        QCOMPARE(cluster.counts(), (Counts{2, 2}));
    }

    void nodeThatIsBackInTime_keepsItsShards()
    {
        Cluster cluster(4, "ab");
        cluster.start();
        cluster.nodes[1].on = false;
        cluster.run(900ms);
        cluster.nodes[1].on = true;
        cluster.nodes[1].incarnation += 3;
        cluster.run(2s);
        QCOMPARE(cluster.counts(), (Counts{2, 2}));
        QVERIFY(cluster.allLive());
    }

    void nodeThatIsNeverHeard_isSaidOnce_andSeldomStarted()
    {
        Cluster cluster(4, "ab");
        cluster.nodes[1].on = false;
        cluster.start(2s);
        QCOMPARE(cluster.counts(), (Counts{4, 0}));
        const std::size_t events = cluster.events.size();
        cluster.run(1h);
        QCOMPARE(cluster.events.size(), events);
        QVERIFY(cluster.nodes[1].restarts <= 12);
    }

    void spreading_goesByLoad_andSparesCordonedNodes_unlessThereIsNoOther()
    {
        Cluster cluster(8, "aaaa");
        cluster.loads[ShardId{0}] = 500'000;
        cluster.start(2s);
        QVERIFY(cluster.ask(CordonCommand{NodeId{2}, false}).ok);
        cluster.nodes[3].on = false;
        cluster.run(2s);
        QCOMPARE(cluster.counts(), (Counts{2, 4, 2, 0}));
        cluster.nodes[0].on = cluster.nodes[1].on = false;
        cluster.run(2s);
        QCOMPARE(cluster.counts(), (Counts{0, 0, 8, 0}));
        QVERIFY(cluster.allLive());
    }

    void whenAllWereDead_thoseThatComeBackTogether_share()
    {
        Cluster cluster(6, "aaa");
        cluster.start();
        for (FakeNode& node : cluster.nodes)
            node.on = false;
        cluster.run(20s);
        cluster.nodes[0].on = true;
        cluster.run(150ms);
        cluster.nodes[1].on = true;
        cluster.run(1s);
        QCOMPARE(cluster.counts(), (Counts{3, 3, 0}));
        QVERIFY(cluster.allLive());
    }

    void controlThatGoesOn_spreadsWhatTheOneBeforeLeft_alsoWhileItStops()
    {
        Cluster cluster(4, "ab");
        cluster.start();
        cluster.nodes[1].on = false;
        cluster.run(900ms);
        cluster.options.goesOn = true;
        cluster.start(100ms);
        Effects stop;
        cluster.core->stop(stop);
        cluster.run(2s);
        QCOMPARE(cluster.counts(), (Counts{4, 0}));
        QCOMPARE(cluster.core->end(), EndCore::Step::kSettled);
    }

    void shardsInTheMiddleOfASplit_stayTogether()
    {
        Cluster cluster(3, "aaa");
        cluster.start();
        QVERIFY(cluster.ask(SplitCommand{ShardId{2}, NodeId{2}}).ok);
        cluster.nodes[2].on = false;
        cluster.run(2s);
        QCOMPARE(cluster.counts()[2], 0U);
        QCOMPARE(cluster.ownerOf(3), cluster.ownerOf(2));
    }

    void moveToANodeThatDies_endsItsPlan_andTheShardNeverStops()
    {
        Cluster cluster(2, "ab");
        cluster.start();
        cluster.nodes[1].on = false;
        QVERIFY(cluster.ask(MoveCommand{{kShard}, kOther}).ok);
        cluster.run(10s);
        QVERIFY(cluster.log.assignment.open.empty());
        QCOMPARE(cluster.log.assignment.shards.at(kShard).epoch, Epoch{1});
        QCOMPARE(cluster.snapshot().plans.back().outcome, "stopped: node 1 is still unavailable");
        QVERIFY(cluster.allLive());
    }

    void drain_whoseTargetDies_goesToAnother()
    {
        Cluster cluster(12, "aaa");
        cluster.nodes[1].follows = false;
        cluster.start();
        QVERIFY(cluster.ask(DrainCommand{kNode}).ok);
        cluster.run(500ms);
        cluster.nodes[1].on = false;
        cluster.run(3s);
        QCOMPARE(cluster.counts(), (Counts{0, 0, 12}));
        QVERIFY(cluster.log.assignment.open.empty() && cluster.allLive());
    }

    void commandThatNamesADeadNode_isRefused()
    {
        Cluster cluster(4, "ab");
        cluster.nodes[1].on = false;
        cluster.start(2s);
        for (const CommandBody& body :
             {CommandBody{MoveCommand{{kShard}, kOther}}, CommandBody{SplitCommand{kShard, kOther}},
              CommandBody{IsolateCommand{"key", kOther, 2}},
              CommandBody{PlanCommand{{{PlanStepKind::kMove, kShard, kOther}}}}}) {
            const CommandReply reply = cluster.ask(body);
            QVERIFY(!reply.ok && reply.message.find("node 1 is down") != std::string::npos);
        }
        QVERIFY(!cluster.ask(DrainCommand{kNode}).ok);
    }

    void nodeThatIsBack_isOfferedItsPart_whileAnotherStaysAway()
    {
        Cluster cluster(12, "aaa");
        cluster.options.balance = BalanceMode::kPropose;
        cluster.nodes[1].on = cluster.nodes[2].on = false;
        cluster.start(10s);
        cluster.nodes[1].on = true;
        cluster.run(10s);
        QCOMPARE(cluster.said("node 1 has 0 of 12 shards"), 1);
        QCOMPARE(cluster.counts(), (Counts{12, 0, 0}));
        cluster.core->balancer().set(BalanceMode::kAuto);
        cluster.run(60s);
        QCOMPARE(cluster.counts(), (Counts{6, 6, 0}));
    }

    void nodeThatJoins_getsItsPart_andOneThatIsAwayNone()
    {
        Cluster cluster(6, "aa");
        cluster.nodes[1].on = false;
        cluster.start(2s);
        cluster.nodes[0].has.clear();
        cluster.nodes.emplace_back();
        cluster.options.places.push_back({"new", "a"});
        cluster.options.nodes = 3;
        cluster.start(200ms);
        QCOMPARE(cluster.counts(), (Counts{3, 0, 3}));
    }

    void nodeWhoseDiskFails_losesItsShardsAtOnce_andGetsNoneForAWhile()
    {
        Cluster cluster(6, "aaa");
        cluster.options.balance = BalanceMode::kAuto;
        cluster.start();
        cluster.nodes[2].fails = true;
        cluster.run(100ms);
        QCOMPARE(cluster.counts(), (Counts{3, 3, 0}));
        cluster.run(20s);
        QCOMPARE(cluster.said("node 2 has failed and is considered down: its disk is broken"), 1);
        QVERIFY(cluster.nodes[2].restarts <= 4);
        cluster.nodes[2].fails = false;
        cluster.run(1min);
        QCOMPARE(cluster.snapshot().nodes[2].state, NodeState::kUp);
        QCOMPARE(cluster.counts(), (Counts{3, 3, 0}));
        cluster.run(Placement::kAils);
        QCOMPARE(cluster.counts(), (Counts{2, 2, 2}));
    }

    void firstMap_andSpreading_areEvenOverZones()
    {
        Cluster cluster(2, "aabbc");
        cluster.start();
        QCOMPARE(cluster.counts(), (Counts{1, 0, 1, 0, 0}));
        cluster.nodes[2].on = false;
        cluster.run(2s);
        QCOMPARE(cluster.counts(), (Counts{1, 0, 0, 1, 0}));
        QCOMPARE(cluster.snapshot().nodes[3].place, (NodePlace{"3", "b"}));
    }

    void standby_isInAnotherZone_alsoWhenItsOwnerHasMoved()
    {
        Cluster cluster(1, "aabb");
        cluster.options.standby = StandbyFor::kAll;
        cluster.start(2s);
        QCOMPARE(cluster.snapshot().shards[0].standby, NodeId{2});
        QVERIFY(cluster.ask(MoveCommand{{kShard}, NodeId{3}}).ok);
        cluster.run(2s);
        QCOMPARE(cluster.snapshot().shards[0].standby, NodeId{0});
        QVERIFY(cluster.ask(DrainCommand{NodeId{0}}).ok);
        cluster.run(2s);
        QCOMPARE(cluster.snapshot().shards[0].standby, NodeId{1});
        cluster.nodes[3].on = false;
        cluster.run(950ms);
        QCOMPARE(cluster.ownerOf(0), 1U);
        QCOMPARE(cluster.recoveries.back().detectMs, std::int64_t{800});
    }

    void standby_isNeverOnTheHostOfItsOwner()
    {
        Cluster cluster(1, "aaa", "xxy");
        cluster.options.standby = StandbyFor::kAll;
        cluster.start(2s);
        QCOMPARE(cluster.snapshot().shards[0].standby, NodeId{2});
        cluster.nodes[2].on = false;
        cluster.run(3s);
        QVERIFY(!cluster.snapshot().shards[0].hasStandby);
    }

    void nodeOfHalfTheSpeed_isMeasured_andGetsHalfAsMuch()
    {
        Cluster cluster(20, "aaaa");
        cluster.nodes[2].nanos = 2000;
        cluster.start(3s);
        QCOMPARE(cluster.snapshot().nodes[0].speed, kOneNode);
        QCOMPARE(cluster.snapshot().nodes[2].speed, kOneNode / 2);
        QVERIFY(cluster.ask(DrainCommand{NodeId{3}}).ok);
        cluster.run(3s);
        QCOMPARE(cluster.counts()[2], 5U);
        QVERIFY(cluster.ask(RebalanceCommand{}).ok);
        cluster.run(3s);
        QCOMPARE(cluster.counts(), (Counts{8, 8, 4, 0}));
        cluster.nodes[0].on = false;
        cluster.run(2s);
        QVERIFY(cluster.counts()[1] >= 13 && cluster.counts()[2] >= 6);
    }

    void speed_isByTheSameClasses_andNoiseMovesNothing()
    {
        const RecordClass cheap = recordClassOf("cheap", 10);
        const RecordClass dear = recordClassOf("dear", 10);
        NodeSpeeds speeds;
        speeds.measure({{NodeId{0}, {{cheap, 100, 9000}, {dear, 5000, 10}}},
                        {NodeId{1}, {{cheap, 100, 10}, {dear, 5000, 9000}}},
                        {NodeId{2}, {{cheap, 110, 900}, {dear, std::nan(""), 900}}},
                        {NodeId{3}, {{recordClassOf("own", 10), 1e6, 9000}}}});
        QCOMPARE(speeds.of(NodeId{0}), 1.0);
        QCOMPARE(speeds.of(NodeId{1}), 1.0);
        QCOMPARE(speeds.of(NodeId{2}), 1 / 1.1);
        QCOMPARE(speeds.of(NodeId{3}), 0.0);
        QCOMPARE(speeds.costRatio(NodeId{3}, NodeId{2}), 1.0);
    }

    void routes_travelAsDifferences_andSurviveALoss()
    {
        ControlStage stage(100);
        RouteCore routes(stage.view);
        std::uint64_t tick = 0;
        const auto update = [&](LogIndex known) {
            Effects effects;
            EdgeReport report;
            report.tick = ++tick;
            report.routeVersion = known;
            stage.edge.heard(report, effects);
            ++stage.assignment.version;
            routes.send(kNow, effects);
            return sent<RouteTable>(effects).back();
        };
        RouteTable table;
        QVERIFY(applyRoutes(update(0), table));
        RouteTable behind = table;
        auto& shards = stage.assignment.shards;
        ++shards[ShardId{7}].epoch.value;
        shards.erase(ShardId{99});
        const RouteTable late = update(table.version);
        shards[ShardId{100}].shard = ShardId{100};

        const RouteTable next = update(table.version);

        QCOMPARE(next.shards.size(), std::size_t{2});
        QVERIFY(applyRoutes(next, table) && !applyRoutes(late, table));
        const RouteTable empty = update(table.version);
        QVERIFY(empty.shards.empty() && empty.removed.empty() && !applyRoutes(empty, behind));
        const RouteTable whole = update(behind.version);
        QVERIFY(whole.base == 0 && whole.shards == table.shards);
    }

    void changesOfALargeMap_thatComeTogether_areToldAsOne()
    {
        ControlStage stage(4000);
        RouteCore routes(stage.view);
        routes.gather();
        Effects effects;
        for (const Nanos later : {0ms, 1ms, 2ms})
            routes.send(kNow + later, effects);
        QCOMPARE(sent<RouteTable>(effects).size(), std::size_t{1});
        for (const Nanos later : {50ms, 100ms})
            routes.sendOwed(kNow + later, effects);
        QCOMPARE(sent<RouteTable>(effects).size(), std::size_t{2});
    }
};

QTEST_GUILESS_MAIN(PlacementTest)
#include "tst_placement.moc"
