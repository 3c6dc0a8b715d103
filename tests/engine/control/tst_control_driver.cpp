#include "engine/common/base/result.h"
#include "engine/control/control_driver.h"
#include "engine/common/model/addresses.h"
#include "engine/common/wire/codec.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

class NoSupervisor final : public NodeSupervisor {
public:
    int restarts = 0;
    std::uint32_t newest = 1;
    void restart(NodeId) override { ++restarts; }
    std::uint32_t newestIncarnation(NodeId) const override { return newest; }
    NodePulse pulse(NodeId) const override { return {}; }
};

// Control with a first node that the test plays, and others that nobody plays.
class ControlRig : public SimRig {
public:
    explicit ControlRig(std::uint32_t nodes = 1)
        : nodes_(nodes), peers_(world.env(world.strand("peers")))
    {
        startControl();
        const Status opened = peers_.network.open(
            "node/0", peers_.strand, [this](const std::string&, const Bytes& message) {
                const Result<Message> decoded = decode(message);
                FS_CHECK(decoded.ok());
                if (const auto* assign = std::get_if<Assign>(&*decoded))
                    owned[assign->shard] = assign->epoch;
            });
        FS_CHECK(opened.ok());
        listen("query", reads);
        listenAsEdge();
        listen("operator", answers);
        run(100ms);
    }
    // The node reports that it runs no shard, and so do the others.
    void report(std::uint32_t incarnation)
    {
        NodeReport report;
        report.incarnation = incarnation;
        supervisor_.newest = std::max(supervisor_.newest, incarnation);
        for (int i = 0; i < 10; ++i) {
            for (report.node = {}; report.node.value < nodes_; ++report.node.value)
                peers_.network.send(nodeAddress(report.node), "control", encode(report));
            run(50ms);
        }
    }

    // A fresh control on what the one before has left; the peers live on.
    void replaceControl()
    {
        control_.reset();
        startControl();
        run(100ms);
    }

    ClusterSnapshot snapshot() { return control_->snapshot(); }
    int restarts() const { return supervisor_.restarts; }

    void command(CommandBody body, bool dryRun = false, std::string actor = "operator")
    {
        peers_.network.send(
            "operator", "control",
            encode(Command{
                .id = 1, .dryRun = dryRun, .actor = std::move(actor), .body = std::move(body)}));
        run(10ms);
    }

    void nextLife() { ++supervisor_.newest; }
    // The node has stored a full checkpoint of shard 0, and control lists it as number 1.
    void listCheckpoint(FrameNo n = 5)
    {
        CheckpointDone done;
        done.info.epoch = owned.at(ShardId{0});
        done.info.n = n;
        done.info.file = "checkpoint/0/000000000001.seg";
        done.info.position = (n - 5) * 100;
        done.info.bytes = 100;
        peers_.network.send("node/0", "control", encode(done));
        run(50ms);
        reads.clear();  // the scrub's
    }
    void say(const std::string& from, const Message& message)
    {
        peers_.network.send(from, "control", encode(message));
        run(50ms);
    }

    std::map<ShardId, Epoch> owned;  // the newest epoch that control has told the node
    std::vector<ScrubRequest> reads;
    std::vector<Retain> retains;
    std::vector<Truncate> truncates;
    std::vector<CommandReply> answers;

private:
    void startControl()
    {
        ControlOptions options;
        options.dataDirectory = "data";
        options.nodes = nodes_;
        options.shards = 2;
        control_ = std::make_unique<ControlDriver>(env(), supervisor_, options);
        FS_CHECK(control_->start().ok());
    }
    void listenAsEdge()
    {
        const Status opened = peers_.network.open(
            "edge", peers_.strand, [this](const std::string&, const Bytes& message) {
                const Result<Message> decoded = decode(message);
                FS_CHECK(decoded.ok());
                if (const auto* retain = std::get_if<Retain>(&*decoded)) retains.push_back(*retain);
                if (const auto* one = std::get_if<Truncate>(&*decoded)) truncates.push_back(*one);
            });
        FS_CHECK(opened.ok());
    }
    template <class T>
    void listen(const std::string& name, std::vector<T>& heard)
    {
        const Status opened = peers_.network.open(
            name, peers_.strand, [&heard](const std::string&, const Bytes& message) {
                const Result<Message> decoded = decode(message);
                FS_CHECK(decoded.ok());
                if (const auto* one = std::get_if<T>(&*decoded)) heard.push_back(*one);
            });
        FS_CHECK(opened.ok());
    }

    NoSupervisor supervisor_;
    std::uint32_t nodes_;
    Env peers_;
    std::unique_ptr<ControlDriver> control_;
};

Retained retainedAt(std::uint64_t fence)
{
    Retained retained;
    retained.shard = ShardId{0};
    retained.fence = fence;
    retained.lastN = 9;
    return retained;
}

}  // namespace

class ControlDriverTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void node_heardInItsFirstIncarnation_getsTheEpochOfTheStart()
    {
        ControlRig rig;
        rig.report(1);
        QCOMPARE(rig.owned.size(), std::size_t{2});
        QCOMPARE(rig.owned[ShardId{0}].value, std::uint64_t{1});
    }

    // Its first one may have run unheard, and the edge serves one incarnation an epoch.
    void node_firstHeardInItsSecondIncarnation_getsANewEpoch()
    {
        ControlRig rig;
        rig.report(2);
        QCOMPARE(rig.owned.size(), std::size_t{2});
        QCOMPARE(rig.owned[ShardId{0}].value, std::uint64_t{2});
    }

    void node_thatComesBackWhileItsShardsMoveIsCommitted_isNotGivenTheShardAgain()
    {
        ControlRig rig(2);
        rig.report(1);
        QVERIFY(rig.owned.contains(ShardId{0}));
        rig.command(MoveCommand{{ShardId{0}}, NodeId{1}});
        rig.world.disk().slowSyncs("/control", 5s, 6s);  // the plan is committed, not the new owner
        rig.run(60ms);
        rig.owned.clear();
        rig.report(1);  // it runs nothing, so the move goes on
        rig.report(2);
        QVERIFY(rig.owned.empty());
    }

    // Of simulation seed 403813: the move's epoch was taken before the recovery's was committed.
    void move_askedForWhileTheShardIsTakenOver_waitsAndNeverGivesAnEpochTwice()
    {
        ControlRig rig(2);
        rig.report(1);
        rig.owned.clear();
        rig.world.disk().slowSyncs("/control", 5s, 6s);
        rig.report(2);  // its recovery is being committed now
        rig.command(IntervalCommand{ShardId{1}, 100});
        rig.command(MoveCommand{{ShardId{0}}, NodeId{1}});
        for (int i = 0; i < 14; ++i)
            rig.report(2);
        const std::map<ShardId, Epoch> before = rig.owned;
        rig.owned.clear();
        rig.report(3);
        for (const auto& [shard, epoch] : rig.owned)
            QVERIFY(!before.contains(shard) || before.at(shard) < epoch);
        for (int i = 0; i < 30; ++i)
            rig.report(3);
        const ClusterSnapshot snapshot = rig.snapshot();
        QCOMPARE(snapshot.shards.front().node, NodeId{1});
        QVERIFY(snapshot.shards.front().epoch.value >= std::uint64_t{3});
    }

    void drill_onANodeThatIsBeingStarted_isRefused()
    {
        ControlRig rig(2);
        rig.report(1);
        for (int i = 0; i < 5; ++i)
            rig.command(DrillCommand{DrillKind::kKillNode, NodeId{0}});
        QCOMPARE(rig.restarts(), 1);
    }

    void move_thatNamesAShardManyTimes_isOneMove()
    {
        ControlRig rig(2);
        rig.report(1);
        rig.command(MoveCommand{{ShardId{0}, ShardId{0}, ShardId{0}}, NodeId{1}});
        rig.run(100ms);
        QCOMPARE(rig.snapshot().moves.size(), std::size_t{1});
    }

    void message_thatItsSenderMayNotSayOrThatCannotBe_isRefusedAndCounted()
    {
        ControlRig rig;
        rig.report(1);
        CheckpointDone done;
        done.info.epoch = rig.owned.at(ShardId{0});
        done.info.n = 5;
        done.info.bytes = 100;
        done.info.file = "checkpoint/0/000000000001.seg";
        rig.say("peer:00", done);  // from outside
        rig.say("node/1", done);   // in another's name
        done.info.file = "checkpoint/0/../../forged.seg";
        rig.say("node/0", done);
        done.info.file = "checkpoint/0/000000000001.seg";
        done.info.n = 1'000'000'000;
        rig.say("node/0", done);
        NodeReport report;
        report.incarnation = ~std::uint32_t{0};
        rig.say("node/0", report);
        const ClusterSnapshot snapshot = rig.snapshot();
        QCOMPARE(snapshot.refusedMessages, std::uint64_t{5});
        QCOMPARE(snapshot.checkpointCount, std::uint64_t{0});
        rig.listCheckpoint();
        QCOMPARE(rig.snapshot().checkpointCount, std::uint64_t{1});
    }

    void interval_outsideWhatMayBeAskedFor_isRefusedAlsoAsAPolicy()
    {
        for (const std::uint32_t ms : {0U, 9U, 600'001U, ~0U}) {
            ControlRig rig;
            rig.report(1);
            rig.command(PolicyCommand{{PolicyKind::kFixed, ms}});
            if (ms != 0) rig.command(IntervalCommand{ShardId{0}, ms});
            QCOMPARE(rig.answers.size(), std::size_t{ms == 0 ? 1U : 2U});
            for (const CommandReply& answer : rig.answers)
                QVERIFY(!answer.ok && answer.code == Errc::kInvalid);
        }
        ControlRig rig;
        rig.report(1);
        rig.command(PolicyCommand{{PolicyKind::kFixed, 10}});
        QVERIFY(rig.answers.size() == 1 && rig.answers.front().ok);
    }

    void command_ofMoreTextThanAnyNeeds_isRefusedAndNotKept()
    {
        ControlRig rig;
        rig.report(1);
        rig.command(PolicyCommand{{PolicyKind::kFixed, 10}}, false, std::string(1'000'000, 'x'));
        rig.command(MoveCommand{std::vector<ShardId>(250'000, ShardId{0}), NodeId{0}});
        QCOMPARE(rig.snapshot().refusedMessages, std::uint64_t{2});
        QVERIFY(rig.answers.empty());
    }

    void report_ofTheLifeBefore_doesNotSayThatTheNodeIsUp()
    {
        ControlRig rig;
        rig.report(1);
        rig.command(DrillCommand{DrillKind::kKillNode, NodeId{0}});
        rig.nextLife();
        rig.report(1);  // was on its way
        QVERIFY(rig.snapshot().nodes.front().state != NodeState::kUp);
        rig.report(2);
        QVERIFY(rig.snapshot().nodes.front().state == NodeState::kUp);
    }

    void restore_beginsWhenTheChainIsReadBack_andAsksAgainForIt()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        QCOMPARE(rig.reads.size(), std::size_t{1});
        const ScrubRequest request = rig.reads.front();
        QCOMPARE(request.chain.size(), std::size_t{1});
        QCOMPARE(request.chain.front().id, CheckpointId{1});
        // Late ones of the edge change nothing before that.
        rig.say("edge", retainedAt(1));
        rig.run(3s);
        const auto same = [&request](const ScrubRequest& one) { return one.id == request.id; };
        QCOMPARE(std::count_if(rig.reads.begin(), rig.reads.end(), same), 2);
        QVERIFY(rig.retains.empty() && rig.answers.empty());
        ScrubReply allHold;
        allHold.id = request.id;
        rig.say("query", allHold);
        rig.say("query", allHold);
        QVERIFY(!rig.retains.empty());
        QCOMPARE(rig.retains.front().fromN, FrameNo{6});
        rig.say("edge", retainedAt(rig.retains.front().fence));
        rig.run(1s);
        QCOMPARE(rig.answers.size(), std::size_t{1});
        QVERIFY(rig.answers.front().message.find("is restored to checkpoint 1")
                != std::string::npos);
    }

    void restore_afterADryRun_takesNoLateAnswerOfThat()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        const auto begin = [&rig](bool dryRun) {
            rig.reads.clear();
            rig.retains.clear();
            rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}}, dryRun);
            ScrubReply allHold;
            allHold.id = rig.reads.front().id;
            rig.say("query", allHold);
        };
        begin(true);
        const Retained dry = retainedAt(rig.retains.front().fence);
        rig.say("edge", dry);
        QCOMPARE(rig.answers.size(), std::size_t{1});
        begin(false);
        rig.say("edge", dry);  // it came twice
        rig.run(1s);
        QCOMPARE(rig.answers.size(), std::size_t{1});
        rig.say("edge", retainedAt(rig.retains.back().fence));
        rig.run(1s);
        QCOMPARE(rig.answers.size(), std::size_t{2});
    }

    // The edge that lives on ignores whatever is of before its newest fence.
    void control_thatIsReplaced_goesOnWithTheFencesOfTheOneBefore()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}}, true);
        ScrubReply allHold;
        allHold.id = rig.reads.front().id;
        rig.say("query", allHold);
        const std::uint64_t fence = rig.retains.back().fence;
        QVERIFY(fence > 0);
        rig.truncates.clear();
        rig.replaceControl();
        rig.report(1);
        QVERIFY(rig.owned.at(ShardId{0}) > Epoch{1});
        rig.listCheckpoint(6);
        QVERIFY(!rig.truncates.empty());
        for (const Truncate& truncate : rig.truncates)
            QVERIFY(truncate.fence >= fence);
    }

    // The query strand lives on, too, and may answer late.
    void control_thatIsReplaced_takesNoAnswerToTheOneBefore()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        ScrubReply late;
        late.id = rig.reads.front().id;
        rig.reads.clear();
        rig.replaceControl();
        rig.report(1);
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        QVERIFY(!rig.reads.empty());
        rig.say("query", late);
        QVERIFY(rig.retains.empty());
    }

    void truncation_whileARestoreWaits_freesNothingThatItNeeds()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        ScrubReply allHold;
        allHold.id = rig.reads.front().id;
        rig.truncates.clear();
        rig.say("query", allHold);
        QVERIFY(!rig.retains.empty());
        rig.listCheckpoint(6);  // is not taken while it goes on
        for (const Truncate& truncate : rig.truncates)
            QVERIFY(truncate.n == 0 || truncate.fence < rig.retains.back().fence);
        rig.say("edge", retainedAt(rig.retains.back().fence));
        rig.run(1s);
        QVERIFY(rig.answers.back().ok);
        rig.report(1);
        rig.truncates.clear();
        rig.listCheckpoint(7);
        QVERIFY(!rig.truncates.empty());
        QCOMPARE(rig.truncates.back().fence, rig.retains.back().fence);
    }

    void restore_toAChainThatDoesNotHold_isRefusedWithItsDamage()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        const std::uint64_t id = rig.reads.front().id;
        rig.say("query",
                ScrubReply{id, CheckpointId{1}, Errc::kCorrupt, "checkpoint 1 is damaged"});
        QCOMPARE(rig.answers.size(), std::size_t{1});
        QCOMPARE(rig.answers.front().code, Errc::kCorrupt);
        QCOMPARE(rig.answers.front().message, std::string("checkpoint 1 is damaged"));
        rig.run(1s);
        QVERIFY(rig.retains.empty());
    }

    void restore_whenNobodyReadsTheChain_endsAndCanBeRepeated()
    {
        ControlRig rig;
        rig.report(1);
        rig.listCheckpoint();
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        QCOMPARE(rig.answers.back().code, Errc::kBusy);
        rig.run(11s);
        QCOMPARE(rig.answers.back().code, Errc::kTimeout);
        QVERIFY(rig.answers.back().message.find("not verified in time") != std::string::npos);
        rig.command(RestoreCommand{ShardId{0}, CheckpointId{1}});
        QCOMPARE(rig.answers.size(), std::size_t{2});
    }
};

QTEST_GUILESS_MAIN(ControlDriverTest)
#include "tst_control_driver.moc"
