// What a machine with a valid key may say, and who may change the roster.
#include "engine/cluster/membership/edge_clock.h"
#include "engine/cluster/nodes/owner_nodes.h"
#include "engine/common/wire/senders.h"
#include "tests/support/door_rig.h"

#include <QTest>

namespace foreshard {
namespace {

using test::DoorRig;

constexpr NodeLife kFirst{DoorRig::kTerm, 1};

// All that a node says of a shard, and to whom.
std::vector<std::pair<std::string, Message>> wordsOf(NodeId node, ShardId shard)
{
    const Tenure tenure{shard, Epoch{1}};
    CheckpointDone done{node, {}};
    done.info.shard = shard;
    Poisoned poisoned{node, Epoch{1}, {}};
    poisoned.letter.place.shard = shard;
    OutputBatch outputs;
    outputs.shard = shard;
    outputs.node = node;
    NodeReport report;
    report.node = node;
    report.incarnation = 1;
    report.shards.emplace_back().shard = shard;
    return {{"edge", Subscribe{tenure, node, 1}},
            {"edge", Applied{tenure, node}},
            {"control", done},
            {"control", poisoned},
            {"control", Recovered{tenure, node}},
            {"control", RestoreFailed{tenure, node, {}, Errc::kCorrupt, {}}},
            {"control", report},
            {"edge", outputs},
            {"sink", outputs}};
}

struct Greeted : DoorRig {
    Greeted()
    {
        greet("one");
        greet("two");
    }
    bool refuses(const std::string& name, MachineBody body)
    {
        const std::size_t before = refused.size();
        comes(name, std::move(body));
        return sent.empty() && refused.size() == before + 1 && refused.back().starts_with(name);
    }
};

// The worker of "edge", whose guests are nodes 0 and 1 with the shards of their numbers.
struct Seated : DoorRig {
    Seated()
    {
        PartitionAssignment row{0, "edge"};
        row.guests = {{"one", NodeId{0}, {}, true}, {"two", NodeId{1}, {}, true}};
        nodes.assign(row);
        ControlOptions control;
        nodes.configure(kTerm, control);
        nodes.lead({{}, [this](const auto& /*work*/) { ++reported; }});
        seatOf("one");
        seatOf("two");
        assign(NodeId{0}, ShardId{0});
        assign(NodeId{1}, ShardId{1});
    }
    // Gives the incarnation that its node is to be in.
    std::uint32_t seatOf(const std::string& name, std::uint64_t process = 1)
    {
        Hello hello;
        hello.process = process;
        nodes.take({name, 0}, hello);
        return std::get<Welcome>(decodeMachineMessage(routed.message)->body).life.incarnation;
    }
    void assign(NodeId node, ShardId shard, bool follows = false)
    {
        Assign assign;
        assign.shard = shard;
        assign.follows = follows;
        nodes.toNode({"control", nodeAddress(node), {}, encode(assign)});
    }
    bool passes(const std::string& name, Carried carried)
    {
        sent.clear();
        nodes.take({name, 0}, std::move(carried));
        return !sent.empty();
    }
    bool refuses(const std::string& name, Carried carried)
    {
        const int before = reported;
        return !passes(name, std::move(carried)) && reported == before + 1;
    }

    Routed routed;  // the newest
    int reported = 0;
    ServiceNetwork services{[this](Routed one) { routed = std::move(one); }};
    Machine owner{"edge", {}, {}, {}, bitOf(MachineRole::kNode), {}, NodeId{2}};
    WorkerSeat seat{env_, services, 0, owner, {}, [](const NodeStart& /*start*/) {}};
    OwnerNodes nodes{seat};
};

Errc codeOf(const Result<Roster>& roster) { return roster.ok() ? Errc::kIo : roster.error().code; }

}  // namespace

class MachinesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void node_ofItsOwnShard_isHeard()
    {
        Seated rig;
        for (const auto& [to, message] : wordsOf(NodeId{0}, ShardId{0})) {
            QVERIFY(rig.passes("one", Carried{"node/0", to, kFirst, encode(message)}));
            QCOMPARE(rig.sent.front().to, to);
        }
        QCOMPARE(rig.reported, 0);
    }
    void node_ofAnothersShardOrNameOrLaterLife_isRefused()
    {
        Seated rig;
        for (const auto& [to, message] : wordsOf(NodeId{0}, ShardId{1}))
            QVERIFY(rig.refuses("one", Carried{"node/0", to, kFirst, encode(message)}));
        for (const auto& [to, message] : wordsOf(NodeId{1}, ShardId{1})) {
            const Bytes bytes = encode(message);
            QVERIFY(rig.refuses("one", Carried{"node/0", to, kFirst, bytes}));
            QVERIFY(rig.refuses("one", Carried{"node/1", to, kFirst, bytes}));
            QVERIFY(!rig.passes("voter", Carried{"node/1", to, kFirst, bytes}));
            QVERIFY(!rig.passes("two", Carried{"node/1", to, {DoorRig::kTerm, 2}, bytes}));
            QVERIFY(!rig.passes("two", Carried{"node/1", to, {DoorRig::kTerm + 1, 1}, bytes}));
        }
        QVERIFY(rig.refuses("one", Carried{"node/0", "control", kFirst, encode(OutputTaken{})}));
        QVERIFY(rig.refuses("one", Carried{"node/0", "control", kFirst, encode(Command{})}));
    }
    void node_asAnotherPart_isRefused()
    {
        Greeted rig;
        QVERIFY(rig.refuses("one", Carried{"node/0", "edge", kFirst, encode(Applied{})}));
        QVERIFY(rig.refuses("token", Carried{"node/0", "edge", kFirst, encode(Applied{})}));
        QVERIFY(rig.refuses("one", Carried{"sink", "node/1", kFirst, encode(OutputTaken{})}));
        QVERIFY(rig.refuses("one", Carried{"control", "edge", {}, encode(Truncate{})}));
        QVERIFY(rig.refuses("one", Carried{"predictor", "control", {}, encode(PredictReply{})}));
        QVERIFY(rig.refuses("one", Carried{"raft/1", "raft/0", {}, encodeRaftMessage({})}));
        QVERIFY(rig.refuses("one", Carried{"peer:1", kSourceDoor, {}, encode(Produce{})}));
        QVERIFY(rig.refuses("one", Welcome{}));
        QVERIFY(rig.refuses("one", Welcome{{}, {}, DoorRig::kTerm + 1}));
    }
    void client_ofANode_isAViewerWhateverItClaims()
    {
        Greeted rig;
        const std::string ann =
            provenName("peer:1", {PeerRole::kOperator, "ann", std::string(64, 'f')});
        QVERIFY(rig.refuses("one", Carried{ann, kOutsideDoor, {}, encode(Command{})}));
        rig.comes("one", Carried{"peer:1", kOutsideDoor, {}, encode(Command{})});
        const std::string name = rig.sent.at(0).from;
        QCOMPARE(provenKey(name)->role, PeerRole::kViewer);
        rig.door->send("control", name, encode(CommandReply{}));
        QCOMPARE(rig.answer<Carried>().to, "peer:1");
        rig.comes("voter", Carried{ann, kOutsideDoor, {}, encode(Command{})});
        QCOMPARE(provenKey(rig.sent.at(0).from)->name, "ann");
    }
    void outputs_ofAFollowerOrFormerOwner_doNotReachTheSink()
    {
        Seated rig;
        const Bytes outputs = encode(wordsOf(NodeId{0}, ShardId{1}).back().second);
        const auto passes = [&] { return rig.passes("one", {"node/0", "sink", kFirst, outputs}); };
        rig.assign(NodeId{0}, ShardId{1}, true);
        QVERIFY(!passes());
        rig.assign(NodeId{0}, ShardId{1});
        QVERIFY(passes());
        rig.assign(NodeId{1}, ShardId{1});
        QVERIFY(!passes());
    }
    void life_isOfOneProcess_andTheOldOneIsNotHeard()
    {
        Seated rig;
        QCOMPARE(rig.seatOf("one", 2), 2U);
        QVERIFY(!rig.passes("one", Carried{"node/0", "edge", kFirst, encode(Applied{})}));
        QCOMPARE(rig.reported, 0);
        rig.nodes.restart(NodeId{0});
        QCOMPARE(rig.seatOf("one", 2), 3U);
    }
    void machine_isOfOneProcess_andANodeGetsTheSettings()
    {
        Greeted rig;
        Hello twin;
        twin.process = 2;
        rig.comes("one", twin);
        QVERIFY(rig.sent.empty());
        rig.time = rig.time + 1s;
        rig.comes("one", twin);
        QCOMPARE(rig.answer<Welcome>().roster.at(0).settings, DoorRig::roster().settings);
    }
    void protocol_ofTheNeighbour_isHeardAndNoOther()
    {
        DoorRig rig;
        Hello hello;
        hello.process = 1;
        rig.comes("one", hello, kProtocol + 1);
        QCOMPARE(rig.sent.size(), 1U);
        rig.comes("one", hello, kProtocol + 2);
        QVERIFY(rig.sent.empty() && rig.refused.size() == 1);
    }
    void token_letsInItsRolesForItsTime()
    {
        const std::string edge(64, 'a');
        const std::string token(64, 'e');
        const Roster roster =
            *changed(DoorRig::roster(), edge, InviteAsked{token, *parseRoles("node"), 100}, 0);
        JoinAsked join{{"three", std::string(64, 'f'), "", {}, *parseRoles("node"), {}, {}}};
        QCOMPARE(codeOf(changed(roster, token, join, 101)), Errc::kReadOnly);
        QCOMPARE(codeOf(changed(roster, edge, join, 0)), Errc::kReadOnly);
        QCOMPARE(codeOf(changed(roster, token, LeaveAsked{"one"}, 0)), Errc::kReadOnly);
        Roster withBroker = roster;
        withBroker.brokerMachine = "one";
        QCOMPARE(codeOf(changed(withBroker, edge, LeaveAsked{"one"}, 0)), Errc::kInvalid);
        const Roster left = *changed(roster, edge, LeaveAsked{"one"}, 0);
        const Roster joined = *changed(left, token, join, 100);
        QCOMPARE(machineNamed(joined, "three")->node.value, 0U);
        QVERIFY(*changed(joined, token, join, 100) == joined);
        join.machine = roster.machines.front();  // to be shown what only that one may see
        QCOMPARE(codeOf(changed(roster, token, join, 0)), Errc::kReadOnly);
        join.machine.roles = *parseRoles("node");
        QCOMPARE(codeOf(changed(roster, token, join, 0)), Errc::kBusy);
    }
    void controlLog_takesNineMembersAndNoMore()
    {
        const std::string token(64, 'e');
        const auto roles = *parseRoles("edge");
        Roster roster = DoorRig::roster();  // two are members already
        roster.replica = "nats://replica";
        roster = *changed(roster, std::string(64, 'a'), InviteAsked{token, roles, 100}, 0);
        const auto join = [&](char digit) {
            const std::string name = std::string("edge") + digit;
            const Machine edge{name, std::string(64, digit), name + ":7000", {}, roles, {}, {}};
            return changed(roster, token, JoinAsked{edge}, 0);
        };
        for (char digit = '3'; digit <= '9'; ++digit) {
            const Result<Roster> joined = join(digit);
            QVERIFY(joined.ok());
            roster = *joined;
        }
        QCOMPARE(codeOf(join('0')), Errc::kBusy);
    }
    void edgeClock_goesByTheFastestAnswer()
    {
        EdgeClock clock;
        const Instant zero;
        QCOMPARE(clock.heard(zero, zero + 1h + 1ms, zero + 2ms), Nanos{1h});
        QCOMPARE(clock.heard(zero + 1s, zero + 1h + 1s, zero + 2s), Nanos{1h});
        QCOMPARE(clock.heard(zero + 20s, zero + 2h + 21s, zero + 22s), Nanos{2h});
    }
};

}  // namespace foreshard

QTEST_APPLESS_MAIN(foreshard::MachinesTest)
#include "tst_machines.moc"
