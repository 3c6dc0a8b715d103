#include "engine/common/base/result.h"
#include "engine/common/base/split_mix.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "tests/support/frame_builder.h"
#include "tests/support/keyed_rows.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

#include <memory>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr ShardId kShard{5};
constexpr NodeId kNode{0};
const std::string kAddress = "node/0";

Assign assignOf(Epoch epoch, std::vector<CheckpointInfo> chain = {})
{
    return {{kShard, epoch}, 100, std::move(chain), RestoreCause::kStart, {}, {}};
}

// Frame n holds three records: two of key "k", one of its own key; values are n.
Frame frameOf(FrameNo n)
{
    FrameBuilder frame(kShard, n);
    Offset offset = (n - 1) * 3;
    const Bytes own = "own " + std::to_string(n);
    for (const BytesView key : {BytesView("k"), BytesView("k"), BytesView(own)})
        frame.add(offset++, key, static_cast<double>(n), "raw\n");
    return frame.take();
}

// A node between an edge and a control that the test plays itself.
class NodeRig : public SimRig {
public:
    explicit NodeRig(std::uint64_t seed = 1, const sim::WorldOptions& options = {})
        : SimRig(seed, options), peers_(world.env(world.strand("peers")))
    {
        for (const char* place : {"edge", "control"}) {
            const Status opened = peers_.network.open(
                place, peers_.strand, [this](const std::string&, const Bytes& message) {
                    const auto decoded = decode(message);
                    FS_CHECK(decoded.ok());
                    heard.push_back(*decoded);
                });
            FS_CHECK(opened.ok());
        }
        boot(1);
    }
    // A new incarnation; the old one says nothing and saves nothing.
    void boot(std::uint32_t incarnation)
    {
        node.reset();
        NodeOptions options;
        options.node = kNode;
        options.incarnation = incarnation;
        options.dataDirectory = "data";
        options.operatorSpec = operatorSpec;
        options.job = &plainJob();
        options.piecesOfBytes = piecesOfBytes;
        node = std::make_unique<NodeDriver>(env(), options);
        FS_CHECK(node->start().ok());
        run(20ms);
    }
    void say(const char* from, const Message& message)
    {
        peers_.network.send(from, kAddress, encode(message));
        run(3ms);
    }
    void deliver(FrameNo n) { deliver(n, n); }
    void deliver(FrameNo first, FrameNo last)
    {
        for (FrameNo n = first; n <= last; ++n)
            send(frameOf(n));
        run(3ms);
    }
    void send(const Frame& frame) { peers_.network.send("edge", kAddress, encodeFrame(frame)); }
    // Control assigns the shard, and the edge has nothing to say again.
    void own()
    {
        say("control", assignOf(Epoch{1}));
        say("edge", Subscribed{{kShard, Epoch{1}}, 0, 0});
    }
    // The checkpoint that follows frame n.
    CheckpointDone saved(FrameNo n)
    {
        deliver(n);
        run(150ms);
        return last<CheckpointDone>();
    }
    // Answers a checkpoint as control does.
    void list(const CheckpointDone& done, std::uint64_t id)
    {
        say("control",
            CheckpointAnswer{
                {kShard, done.info.epoch}, CheckpointOutcome::kListed, CheckpointId{id}});
    }
    template <class T>
    std::vector<T> all() const
    {
        std::vector<T> found;
        for (const Message& message : heard) {
            if (const T* one = std::get_if<T>(&message)) found.push_back(*one);
        }
        return found;
    }
    template <class T>
    T last() const
    {
        const std::vector<T> found = all<T>();
        FS_CHECK(!found.empty());
        return found.back();
    }
    // The state that `chain` restores.
    std::vector<TotalsRow> restore(const std::vector<CheckpointInfo>& chain)
    {
        const auto states = CheckpointStore::load(disk(), "data", chain);
        FS_CHECK(states.ok());
        KeyedState state(plainOperator());
        for (const CheckpointStore::Part& part : *states)
            FS_CHECK(state.load(part.state).ok());
        return rowsOf(std::vector<const KeyedState*>{&state});
    }

    std::vector<Message> heard;
    OperatorSpec operatorSpec;
    std::size_t piecesOfBytes = NodeOptions{}.piecesOfBytes;
    std::unique_ptr<NodeDriver> node;

private:
    Env peers_;
};

Totals expected(FrameNo frames)
{
    Totals k;
    for (FrameNo n = 1; n <= frames; ++n) {
        k.add(static_cast<double>(n));
        k.add(static_cast<double>(n));
    }
    return k;
}

CheckpointInfo listed(CheckpointInfo info, std::uint64_t id)
{
    info.id = CheckpointId{id};
    return info;
}

}  // namespace

class NodeDriverTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void ownedShard_subscribes_appliesAndConfirms()
    {
        NodeRig rig;
        rig.say("control", assignOf(Epoch{1}));
        const auto subscribe = rig.last<Subscribe>();
        QCOMPARE(subscribe.shard, kShard);
        QCOMPARE(subscribe.fromN, FrameNo{1});
        QCOMPARE(subscribe.epoch, Epoch{1});
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 2, 2});
        QVERIFY(rig.all<Recovered>().empty());
        rig.deliver(1);
        rig.deliver(2);
        QCOMPARE(rig.last<Applied>().n, FrameNo{2});
        QCOMPARE(rig.last<Recovered>().recordsReplayed, std::uint64_t{6});
        rig.run(100ms);
        const auto report = rig.last<NodeReport>();
        QCOMPARE(report.shards.size(), std::size_t{1});
        QCOMPARE(report.shards[0].state, ShardState::kLive);
        QCOMPARE(report.shards[0].recordsApplied, std::uint64_t{6});
        QCOMPARE(report.shards[0].appliedOffset, Offset{6});
    }

    void subscribe_isRepeated_untilTheEdgeAnswers()
    {
        NodeRig rig;
        rig.say("control", assignOf(Epoch{1}));
        rig.run(450ms);
        const std::size_t asked = rig.all<Subscribe>().size();
        QVERIFY(asked >= 4 && asked <= 6);
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 0, 0});
        rig.run(450ms);
        QCOMPARE(rig.all<Subscribe>().size(), asked);
    }

    void largeState_continuesItsChain_afterAFailure()
    {
        NodeRig rig;
        rig.own();
        const CheckpointInfo full = listed(rig.saved(1).info, 11);
        rig.piecesOfBytes = full.bytes - 1;
        rig.boot(2);
        Assign assign = assignOf(Epoch{2}, {full});
        assign.cause = RestoreCause::kNodeKilled;
        rig.say("control", assign);
        rig.say("edge", Subscribed{{kShard, Epoch{2}}, 0, 0});
        rig.run(20ms);
        const CheckpointInfo next = rig.saved(2).info;
        QCOMPARE(next.kind, CheckpointKind::kDelta);
        QCOMPARE(next.base, full.id);
        QCOMPARE(next.keys, std::uint64_t{2});
        const auto rows = rig.restore({full, next});
        QCOMPARE(rows.size(), std::size_t{3});
        QCOMPARE(rows[0].value, expected(2));
    }

    void checkpoints_areFullThenDelta_andRestoreTheState()
    {
        NodeRig rig;
        rig.own();
        const auto first = rig.saved(1);
        QCOMPARE(first.info.kind, CheckpointKind::kFull);
        QCOMPARE(first.info.n, FrameNo{1});
        QCOMPARE(first.info.offset, Offset{3});
        QCOMPARE(first.info.keys, std::uint64_t{2});
        rig.list(first, 11);
        rig.deliver(2);
        const auto second = rig.saved(3);
        QCOMPARE(second.info.kind, CheckpointKind::kDelta);
        QCOMPARE(second.info.base, CheckpointId{11});
        QCOMPARE(second.info.n, FrameNo{3});
        QCOMPARE(second.info.keys, std::uint64_t{3});
        const auto rows = rig.restore({first.info, second.info});
        QCOMPARE(rows.size(), std::size_t{4});
        QCOMPARE(rows[0].key, Bytes("k"));
        QCOMPARE(rows[0].value, expected(3));
    }

    void dearCheckpoints_ofSeveralShards_leaveTimeForRecords()
    {
        NodeRig rig;
        rig.operatorSpec = parseOperator("work?scale=20&state=large").value();
        rig.boot(2);
        for (std::uint32_t shard = 1; shard <= 4; ++shard) {
            Assign assign = assignOf(Epoch{1});
            assign.shard = ShardId{shard};
            rig.say("control", assign);
            rig.say("edge", Subscribed{{ShardId{shard}, Epoch{1}}, 0, 0});
        }
        for (FrameNo n = 1; n <= 150; ++n) {  // that take about 60 % of the node's time
            for (std::uint32_t shard = 1; shard <= 4; ++shard) {
                FrameBuilder frame(ShardId{shard}, n);
                frame.header().dueAt = rig.env().strand.now();
                rig.send(frame.add(n).take());
            }
            rig.run(3ms);
        }
        rig.run(500ms);
        for (const CheckpointDone& done : rig.all<CheckpointDone>())
            QVERIFY(done.info.snapshotMicros >= 10'000);
        LatencyHistogram latency;
        latency.add(rig.last<NodeReport>().latencyBuckets);
        QVERIFY(latency.quantile(1) < 10'000);
    }

    void checkpoint_isAnnounced_untilItIsListed()
    {
        NodeRig rig;
        rig.own();
        rig.deliver(1);
        rig.run(500ms);
        const auto said = rig.all<CheckpointDone>();
        QVERIFY(said.size() >= 4);
        QCOMPARE(said.back().info.position, said.front().info.position);  // the same one
        rig.list(said.back(), 1);
        rig.run(300ms);
        QCOMPARE(rig.all<CheckpointDone>().size(), said.size());
    }

    void answerToAnEarlierCheckpoint_doesNotPassForTheNext()
    {
        NodeRig rig;
        rig.own();
        const auto first = rig.saved(1);
        rig.list(first, 1);
        QCOMPARE(rig.saved(2).info.n, FrameNo{2});
        rig.list(first, 1);  // doubled and late
        rig.deliver(3);
        rig.run(300ms);
        QCOMPARE(rig.last<CheckpointDone>().info.n, FrameNo{2});  // still not listed
        rig.list(rig.last<CheckpointDone>(), 2);
        rig.run(150ms);
        QCOMPARE(rig.last<CheckpointDone>().info.n, FrameNo{3});
        QCOMPARE(rig.last<CheckpointDone>().info.base, CheckpointId{2});
    }

    void assignForAnotherLifeOfTheNode_isNotTaken()
    {
        NodeRig rig;
        Assign late = assignOf(Epoch{2});
        late.incarnation = 7;
        rig.say("control", late);
        QVERIFY(rig.all<Subscribe>().empty());
        late.incarnation = 1;
        rig.say("control", late);
        QCOMPARE(rig.last<Subscribe>().epoch, Epoch{2});
    }

    void follower_keepsTheState_saysNothing_andGoesOnAsTheOwner()
    {
        NodeRig rig;
        Assign follows = assignOf(Epoch{1});
        follows.follows = true;
        rig.say("control", follows);
        QVERIFY(rig.last<Subscribe>().follows);
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 1, 1});
        rig.deliver(1);
        rig.deliver(2);
        rig.run(300ms);
        QVERIFY(rig.all<CheckpointDone>().empty() && rig.all<Recovered>().empty());
        QVERIFY(rig.last<NodeReport>().shards.empty());
        QCOMPARE(rig.last<NodeReport>().followers.front().applied, FrameNo{2});
        rig.say("control", assignOf(Epoch{2}));
        const auto subscribe = rig.last<Subscribe>();
        QVERIFY(!subscribe.follows);
        QCOMPARE(subscribe.fromN, FrameNo{3});  // nothing is restored or applied again
        rig.say("edge", Subscribed{{kShard, Epoch{2}}, 2, 2});
        rig.run(300ms);
        QCOMPARE(rig.last<CheckpointDone>().info.n, FrameNo{2});
        QCOMPARE(rig.last<NodeReport>().shards.front().state, ShardState::kLive);
    }

    void follower_thatHasARecordThatWasGivenUp_restores()
    {
        NodeRig rig;
        Assign follows = assignOf(Epoch{1});
        follows.follows = true;
        rig.say("control", follows);
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 0, 0});
        rig.deliver(1);
        Assign owns = assignOf(Epoch{2});
        owns.dead.push_back({kShard, 1, 0, 0});
        rig.say("control", owns);
        QCOMPARE(rig.last<Subscribe>().fromN, FrameNo{1});
    }

    void nextOwner_restoresTheChain_andGoesOnBehindIt()
    {
        NodeRig rig;
        rig.own();
        std::vector<CheckpointInfo> chain;
        for (FrameNo n = 1; n <= 3; ++n) {
            const auto done = rig.saved(n);
            chain.push_back(listed(done.info, n));
            rig.list(done, n);
        }
        rig.deliver(4);  // applied, not saved
        rig.boot(2);
        rig.heard.clear();
        rig.say("control", assignOf(Epoch{2}, chain));
        QCOMPARE(rig.last<Subscribe>().fromN, FrameNo{4});
        QCOMPARE(rig.last<Subscribe>().incarnation, 2U);
        rig.say("edge", Subscribed{{kShard, Epoch{2}}, 4, 4});
        rig.deliver(3);
        rig.deliver(4);
        rig.run(200ms);
        QCOMPARE(rig.last<Recovered>().recordsReplayed, std::uint64_t{3});
        const auto done = rig.last<CheckpointDone>();
        QCOMPARE(done.info.kind, CheckpointKind::kFull);
        QCOMPARE(done.info.recordsApplied, std::uint64_t{12});
        QCOMPARE(rig.restore({done.info})[0].value, expected(4));
    }

    void doubledLostAndReorderedFrames_areAppliedOnce()
    {
        NodeRig rig;
        rig.own();
        rig.say("control", SetInterval{kShard, Epoch{1}, 60'000});
        SplitMix64 random(3);
        // Go-back-N: what is not confirmed comes again, amid repeats and strays.
        FrameNo applied = 0;
        for (int turn = 0; turn < 400 && applied < 40; ++turn) {
            rig.deliver(1 + random.below(std::min<FrameNo>(40, applied + 4)));
            rig.deliver(std::min<FrameNo>(40, applied + 1 + random.below(2)));
            if (!rig.all<Applied>().empty()) applied = rig.last<Applied>().n;
        }
        QCOMPARE(applied, FrameNo{40});
        rig.say("control", CheckpointNow{{kShard, Epoch{1}}, CheckpointReason::kCommand});
        rig.run(50ms);
        const auto done = rig.last<CheckpointDone>();
        QCOMPARE(done.info.reason, CheckpointReason::kCommand);
        QCOMPARE(done.info.recordsApplied, std::uint64_t{120});
        QCOMPARE(rig.restore({done.info})[0].value, expected(40));
    }

    void refusedCheckpoint_fencesTheShard()
    {
        NodeRig rig;
        rig.own();
        rig.saved(1);
        rig.say("control", CheckpointAnswer{{kShard, Epoch{1}}, CheckpointOutcome::kFenced});
        const std::size_t confirmed = rig.all<Applied>().size();
        rig.deliver(2);
        rig.run(100ms);
        QCOMPARE(rig.all<Applied>().size(), confirmed);
        QVERIFY(rig.last<NodeReport>().shards.empty());
    }

    // Of simulation seed 515915: the first answer was lost, and the next one said "invalidated" for
    // ever.
    void checkpointInvalidatedBeforeItsAnswerCame_isFollowedByAnotherFullOne()
    {
        NodeRig rig;
        rig.own();
        const CheckpointInfo first = rig.saved(1).info;
        QCOMPARE(first.kind, CheckpointKind::kFull);
        const CheckpointAnswer invalidated{
            {kShard, Epoch{1}}, CheckpointOutcome::kInvalidated, CheckpointId{7}};
        rig.say("control", invalidated);
        rig.run(150ms);
        const CheckpointDone second = rig.last<CheckpointDone>();
        QCOMPARE(second.info.kind, CheckpointKind::kFull);
        QVERIFY(second.info.position != first.position);
        rig.say("control", invalidated);  // it came twice
        rig.list(second, 8);
        const std::size_t said = rig.all<CheckpointDone>().size();
        rig.run(1s);
        QCOMPARE(rig.all<CheckpointDone>().size(), said);
    }

    void ownershipOfAnotherEpoch_isToldApart()
    {
        NodeRig rig;
        rig.say("control", assignOf(Epoch{5}));
        rig.say("control", assignOf(Epoch{4}));  // late
        rig.say("control", Revoke{kShard, Epoch{4}});
        rig.run(100ms);
        QCOMPARE(rig.last<NodeReport>().shards.size(), std::size_t{1});
        QCOMPARE(rig.last<NodeReport>().shards[0].epoch, Epoch{5});
        rig.say("control", Revoke{kShard, Epoch{5}});
        rig.run(100ms);
        QVERIFY(rig.last<NodeReport>().shards.empty());
    }

    void recordThatThrows_isGivenUpAfterThreeTries_andTheRestOfItsFrameIsAppliedOnce()
    {
        NodeRig rig;
        rig.operatorSpec.poison = {{PoisonKind::kThrow, "own 2"}, {PoisonKind::kFlaky, "k"}};
        rig.boot(2);
        rig.say("control", assignOf(Epoch{1}));
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 3, 3});
        rig.deliver(1);
        rig.deliver(2);
        rig.deliver(2);  // the edge says it again
        rig.deliver(3);
        QCOMPARE(rig.last<Applied>().n, FrameNo{1});
        const DeadLetter letter = rig.last<Poisoned>().letter;
        QCOMPARE(letter.place, (RecordPlace{kShard, 2, 2, 5}));
        QCOMPARE(letter.tries, kOperatorTriesMax);
        QCOMPARE(letter.key, Bytes("own 2"));
        QCOMPARE(letter.raw, Bytes("raw\n"));
        QVERIFY(letter.reason.find("own 2") != std::string::npos);
        rig.run(250ms);
        QVERIFY(rig.all<Poisoned>().size() >= 3);  // until it is answered
        rig.say("control", Quarantined{kShard, Epoch{1}, 5});
        QCOMPARE(rig.last<Applied>().n, FrameNo{3});  // which has waited behind it
        rig.deliver(3);
        rig.run(150ms);
        QCOMPARE(rig.last<Applied>().n, FrameNo{3});
        QCOMPARE(rig.last<NodeReport>().shards[0].recordsApplied, std::uint64_t{8});
    }

    void framesThatHaveWaited_areAppliedFasterThanNewOnesCome()
    {
        NodeRig rig;
        rig.operatorSpec.poison = {{PoisonKind::kThrow, "own 1"}};
        rig.boot(2);
        rig.say("control", assignOf(Epoch{1}));
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 0, 0});
        rig.deliver(1, 100);
        rig.say("control", Quarantined{kShard, Epoch{1}, 2});
        QVERIFY(rig.last<Applied>().n < 50);  // a few at a time
        rig.deliver(101, 120);
        QCOMPARE(rig.last<Applied>().n, FrameNo{120});
    }

    void deadRecord_isLeftOut_andASuspectOfThreeTriesIsNotTriedAgain()
    {
        NodeRig rig;
        Assign assign = assignOf(Epoch{1});
        assign.dead = {{kShard, 1, 2, 2}};
        assign.suspects = {{{kShard, 2, 0, 3}, 2, 1, "crashed"},
                           {{kShard, 2, 1, 4}, 3, 1, "crashed"}};
        rig.say("control", assign);
        rig.say("edge", Subscribed{{kShard, Epoch{1}}, 2, 2});
        rig.deliver(1);
        rig.deliver(2);
        QCOMPARE(rig.all<Poisoned>().size(), std::size_t{1});
        QCOMPARE(rig.last<Poisoned>().letter.place.offset, Offset{4});
        QCOMPARE(rig.last<Poisoned>().letter.reason, std::string("crashed"));
        rig.run(150ms);
        const auto rows = rig.restore({listed(rig.last<CheckpointDone>().info, 1)});
        QCOMPARE(rows.size(), std::size_t{1});  // k of frame 1, and nothing of frame 2
        QCOMPARE(rows[0].value, expected(1));
    }

    void damagedCheckpoint_isReported_andTheNodeGoesOn()
    {
        NodeRig rig;
        rig.own();
        const CheckpointInfo info = listed(rig.saved(1).info, 1);
        rig.world.disk().flipByte("data/" + info.file, info.position + 30);
        rig.boot(2);
        rig.say("control", assignOf(Epoch{2}, {info}));
        rig.run(100ms);
        const auto failed = rig.last<RestoreFailed>();
        QCOMPARE(failed.id, info.id);
        QCOMPARE(failed.code, Errc::kCorrupt);
        QVERIFY(failed.text.find(info.file) != std::string::npos);
        QVERIFY(!rig.last<NodeReport>().failure);
        QVERIFY(rig.last<NodeReport>().shards.empty());  // nothing of a state that is not whole
        rig.say("control", assignOf(Epoch{2}));
        rig.run(100ms);
        QCOMPARE(rig.last<NodeReport>().shards.size(), std::size_t{1});
    }
};

QTEST_GUILESS_MAIN(NodeDriverTest)
#include "tst_node_driver.moc"
