#include "engine/common/model/stage_slots.h"
#include "engine/common/wire/codec.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/query/compiled/compiled_sql_job.h"
#include "engine/query/pipeline/stage_frame.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr ShardId kShard{5};
constexpr std::uint32_t kToEdge = 1;
constexpr std::uint32_t kToSink = 2;
constexpr std::uint32_t kToBlackhole = 3;
const sql::Fields kFields = {{"n", {sql::TypeKind::kBigint}}};

sql::Plan passingPlan()
{
    sql::Stage stage;
    stage.inputs = {{.columns = kFields}};
    stage.emitted = stage.columns = kFields;
    sql::Plan plan;
    plan.stages = {stage, stage, stage};
    plan.stages[kToSink - 1].output = 0;
    plan.stages[kToBlackhole - 1].output = 1;
    plan.outputs = {{"table", kFields}, {"nothing", kFields}};
    plan.outputs[0].isConsistent = true;
    plan.outputs[1].options = {{"connector", "blackhole"}};
    return plan;
}

// A node with a sink in committed mode and one shard of a stage. The test plays its peers.
class StageRig : public SimRig {
public:
    explicit StageRig(std::uint32_t stage)
        : SimRig(1, {}), stage_(stage), peers_(world.env(world.strand("peers")))
    {
        for (const char* peer : {"edge", "control", "sink"}) {
            const auto hear = [this, peer](const std::string& /*from*/, const Bytes& message) {
                heard_[peer].push_back(decode(message).value());
            };
            FS_CHECK(peers_.network.open(peer, peers_.strand, hear).ok());
        }
        restart();
    }

    void restart()
    {
        node_.reset();
        run(20ms);
        heard_.clear();
        NodeOptions options;
        options.dataDirectory = "data";
        options.job = pipeline_.get();
        options.outputs.on = true;
        node_ = std::make_unique<NodeDriver>(env(), options);
        FS_CHECK(node_->start().ok());
    }
    void say(const char* from, const Message& message)
    {
        peers_.network.send(from, "node/0", encode(message));
        run(100ms);
    }
    // Forgets the earlier messages.
    void listenFor(Nanos time)
    {
        heard_.clear();
        run(time);
    }
    Tenure tenure() const { return {assigned.shard, assigned.epoch}; }
    // The next epoch.
    void assign(bool follows = false)
    {
        assigned.shard = kShard;
        assigned.stage = stage_;
        assigned.intervalMs = 3'600'000;
        assigned.follows = follows;
        ++assigned.epoch.value;
        say("control", assigned);
        say("edge", Subscribed{tenure(), newest_, newest_});
    }
    void reshard()
    {
        assigned.seam.since = Epoch{assigned.epoch.value + 1};
        assigned.seam.slots = {{kSourceSlots, kSourceSlots + 1}};
        assign();
    }
    // A frame with one row.
    void deliver(FrameNo n)
    {
        sql::RowBatch row(kFields);
        row.columns[0].cells = {7};
        row.endRow(false, n, kSourceSlots);
        Frame frame{{}, sql::encodeStageFrame({{row}})};
        frame.header.shard = kShard;
        frame.header.epoch = assigned.epoch;
        frame.header.n = frame.header.batch = newest_ = n;
        frame.header.parts = frame.header.timers = 1;
        peers_.network.send("edge", "node/0", encodeFrame(frame));
        run(100ms);
    }
    void confirm(const char* from, FrameNo n) { say(from, OutputTaken{tenure(), {}, n, {}}); }
    // A default message if the peer has received none.
    template <class T>
    T last(const char* peer)
    {
        T found{};
        for (const Message& message : heard_[peer])
            if (const T* one = std::get_if<T>(&message)) found = *one;
        return found;
    }
    FrameNo applied() { return last<Applied>("edge").n; }

    Assign assigned;

private:
    std::uint32_t stage_;
    FrameNo newest_ = 0;
    std::unique_ptr<CompiledJob> pipeline_ = makeSqlJob(passingPlan()).value();
    Env peers_;
    std::map<std::string, std::vector<Message>> heard_;
    std::unique_ptr<NodeDriver> node_;
};

}  // namespace

class StageNodeTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void outputForTheEdge_leavesWithoutACheckpoint()
    {
        StageRig rig(kToEdge);
        rig.assign();

        rig.deliver(1);

        const auto batch = rig.last<OutputBatch>("edge");
        BytesView packed = batch.packed;
        sql::RowBatch rows(kFields);
        QVERIFY(sql::decodeBatch(packed, rows).ok());
        QVERIFY(rows.columns[0].cells == std::vector<std::int64_t>{7});
        QCOMPARE(rig.last<Applied>("edge").outputN, FrameNo{1});
    }

    void outputForABlackhole_isOnlyCounted()
    {
        StageRig rig(kToBlackhole);
        rig.assign();

        rig.deliver(1);

        const NodeShardReport report = rig.last<NodeReport>("control").shards.at(0);
        QCOMPARE(report.stage.rowsOut, std::uint64_t{1});
        QCOMPARE(report.outputsPending, std::uint64_t{0});
    }

    void boundary_inCommittedMode_takesACheckpointAndWaitsForTheSink()
    {
        StageRig rig(kToSink);
        rig.assign();
        rig.deliver(1);

        rig.reshard();
        rig.deliver(2);
        QCOMPARE(rig.last<CheckpointDone>("control").info.n, FrameNo{1});
        QCOMPARE(rig.last<OutputBatch>("sink").n, FrameNo{0});
        rig.say("control",
                CheckpointAnswer{rig.tenure(), CheckpointOutcome::kListed, CheckpointId{1}});
        QCOMPARE(rig.last<OutputBatch>("sink").n, FrameNo{1});
        QCOMPARE(rig.applied(), FrameNo{1});
        rig.confirm("sink", 1);

        QCOMPARE(rig.applied(), FrameNo{2});
    }

    // Seed 77500110: the edge ignores a standby, and sends a merged shard no frame to answer. The
    // sink then never got the commit that the remaining shard waited for.
    void standby_thatIsPromotedAndMergedAway_repeatsWhatItHasApplied()
    {
        StageRig rig(kToSink);
        rig.assign(true);
        rig.deliver(1);
        rig.confirm("sink", 1);
        rig.assign();
        rig.listenFor(5s);
        QVERIFY(rig.last<Applied>("edge").epoch != rig.assigned.epoch);

        rig.assigned.seam.takesSince = Epoch{rig.assigned.epoch.value + 1};
        rig.reshard();

        rig.listenFor(5s);
        QVERIFY(rig.last<Applied>("edge").epoch == rig.assigned.epoch);
        QCOMPARE(rig.applied(), FrameNo{1});
    }

    void boundary_afterARestore_waitsForTheOutputsOfTheCheckpoint()
    {
        StageRig rig(kToEdge);
        rig.assign();
        rig.deliver(1);
        rig.say("control", CheckpointNow{rig.tenure()});
        // The checkpoint stores the outputs only after it has waited for their confirmation.
        QCOMPARE(rig.last<CheckpointDone>("control").info.n, FrameNo{0});
        rig.run(ShardCore::kOutputWait);
        rig.assigned.chain = {rig.last<CheckpointDone>("control").info};
        rig.assigned.chain[0].id = CheckpointId{1};

        rig.restart();
        rig.reshard();
        rig.deliver(2);
        QCOMPARE(rig.last<OutputBatch>("edge").n, FrameNo{1});
        rig.confirm("edge", 1);

        QCOMPARE(rig.last<OutputBatch>("edge").n, FrameNo{2});
        QCOMPARE(rig.last<NodeReport>("control").shards.at(0).stage.rowsIn, std::uint64_t{2});
    }

    void boundary_ofAPromotedFollower_waitsForTheOutputsItHeldBack()
    {
        StageRig rig(kToEdge);
        rig.assign(true);
        rig.deliver(1);
        QCOMPARE(rig.last<OutputBatch>("edge").n, FrameNo{0});

        rig.reshard();
        rig.deliver(2);
        QCOMPARE(rig.last<OutputBatch>("edge").n, FrameNo{1});
        rig.confirm("edge", 1);

        QCOMPARE(rig.applied(), FrameNo{2});
    }
};

QTEST_GUILESS_MAIN(StageNodeTest)
#include "tst_stage_node.moc"
