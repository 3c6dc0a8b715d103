// Savepoints and restores in a simulated engine whose retention deletes as much as it may.
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/codec.h"
#include "engine/control/shards/savepoint_core.h"
#include "engine/job/archive/results.h"
#include "engine/simulation/sim_engine.h"
#include "engine/storage/control_log/savepoints.h"
#include "tests/engine/control/control_stage.h"
#include "tests/support/keyed_rows.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::sim;

namespace {

constexpr ShardId kPinned{0};
constexpr std::uint64_t kRetainBytes = 20'000;
constexpr std::uint64_t kRate = 500;

ClusterShape smallCluster()
{
    ClusterShape shape;
    shape.nodes = 2;
    shape.shards = 4;
    shape.policy.kind = PolicyKind::kFixed;
    shape.policy.fixedMs = 100;
    shape.records = 30 * kRate;
    shape.ratePerSecond = kRate;
    shape.segmentBytesMax = 8000;
    shape.retainBytes = kRetainBytes;
    shape.logSnapshotBytesMin = 4000;
    shape.cacheBytesMax = shape.backlogBytesMax = shape.windowBytes = 1U << 20U;
    shape.batchBytes = shape.frameBytes = 1U << 12U;
    return shape;
}

class RunningJob {
public:
    explicit RunningJob(ClusterShape shape = smallCluster())
    {
        Bytes input = "k,v\n";
        for (std::uint64_t i = 0; i < shape.records; ++i)
            input += "key" + std::to_string(i % 97) + "," + std::to_string(1000 + i % 13) + "\n";
        world.disk().putFile("input.csv", input);
        options_.dataDirectory = "data";
        options_.shape = std::move(shape);
        options_.schema.source = "csv:input.csv";
        options_.schema.keyField = "k";
        options_.schema.valueField = "v";
        options_.seed = 2;
        options_.onState = [this](EngineState state, const Error*) { state_ = state; };
        FS_CHECK(client_.disk.createDirectories("data").ok());
        FS_CHECK(client_.disk.writeWhole("data/stream.schema", encodeSchema(options_.schema)).ok());
        const auto receive = [this](const std::string&, const Bytes& bytes) {
            reply_ = std::get<CommandReply>(decode(bytes).value());
        };
        FS_CHECK(client_.network.open("operator", client_.strand, receive).ok());
        restart();
    }
    ~RunningJob() { world.crash(engine_->process()); }

    void restart()
    {
        if (engine_) world.crash(engine_->process());
        engine_.reset();
        engine_ = std::make_unique<SimEngine>(world, options_);
        FS_CHECK(engine_->start().ok());
        world.runFor(2s);
    }
    CommandReply ask(CommandBody body, bool dryRun = false)
    {
        reply_.reset();
        const Command command{.id = ++commands_, .dryRun = dryRun, .body = std::move(body)};
        client_.network.send("operator", "control", encode(command));
        world.runUntil(world.now() + 20s, [this] { return reply_.has_value(); });
        FS_CHECK(reply_.has_value());
        return *reply_;
    }
    CommandReply create(const std::string& name, ShardId shard = kPinned)
    {
        return ask(SavepointCommand{SavepointAction::kCreate, name, shard});
    }
    CommandReply restore(const std::string& name)
    {
        return ask(SavepointCommand{SavepointAction::kRestore, name});
    }
    CommandReply release(const std::string& name)
    {
        return ask(SavepointCommand{SavepointAction::kRelease, name});
    }
    ClusterSnapshot status() { return engine_->snapshot(); }
    bool reported(EventCode code)
    {
        return std::ranges::count(status().events, code, &EventSnapshot::code) > 0;
    }
    std::string finalResults()
    {
        world.runUntil(world.now() + 120s, [this] { return state_ == EngineState::kDone; });
        FS_CHECK(state_ == EngineState::kDone);
        return formatCsv(readResults(client_.disk, "data", test::plainJob()).value());
    }

    World world{7};

private:
    Env client_ = world.env(world.strand("client"));
    SimEngine::Options options_;
    std::unique_ptr<SimEngine> engine_;
    EngineState state_ = EngineState::kStarting;
    std::optional<CommandReply> reply_;
    std::uint64_t commands_ = 0;
};

std::string undisturbedResults()
{
    ClusterShape shape = smallCluster();
    shape.ratePerSecond = 0;
    return RunningJob(shape).finalResults();
}

// Control in a cluster, asked to pin a checkpoint at frame 5.
struct PinStage : test::ControlStage {
    LoadTracker loads{{2, 2, 0}};
    OwnershipCore ownership{view, loads, false};
    RestoreCore restores{view, ownership, settingBack, 500};
    SavepointCore core{view, restores};
    Effects effects;

    PinStage()
    {
        list(kPinned, 5, 1);
        core.take(test::kNow, "ctl", {.body = SavepointCommand{{}, "a", kPinned}}, false, effects);
    }
    void commit()
    {
        const ChangeSavepoint append = test::all<ChangeSavepoint>(effects).back();
        foreshard::apply(known, {.index = known.index + 1, .change = append.change});
        core.committed(append.ticket.number, {}, effects);
    }
};

}  // namespace

class SavepointTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void savepoint_afterMoveFailoverAndCrash_restoresExactlyOnce()
    {
        ClusterShape shape = smallCluster();
        shape.members = 3;
        RunningJob job(shape);
        QVERIFY(job.create("a").ok);
        const CheckpointInfo saved = job.status().savepoints.at(0).checkpoint;
        QVERIFY(job.ask(MoveCommand{{kPinned}, NodeId{1}}).ok);
        job.world.runFor(2s);
        QVERIFY(job.ask(DrillCommand{DrillKind::kKillLeader, {}}).ok);
        job.world.runFor(4s);
        job.restart();
        job.world.runFor(12s);
        QVERIFY(job.status().shards.at(0).restorable.at(0) > saved.id);

        const CommandReply restored = job.restore("a");

        QVERIFY2(restored.ok, restored.message.c_str());
        job.world.runFor(1s);
        QVERIFY(job.status().recoveries.back().recordsReplayed > 2 * kRate);
        QCOMPARE(job.finalResults(), undisturbedResults());
    }

    void restoreOfAnOlderSavepoint_keepsTheNewerOne()
    {
        RunningJob job;
        for (const char* name : {"old", "new"}) {
            QVERIFY(job.create(name).ok);
            job.world.runFor(4s);
        }
        for (const char* name : {"old", "new", "new", "old"})
            QVERIFY(job.restore(name).ok);
        QVERIFY(job.release("old").ok);
        job.restart();
        QCOMPARE(job.finalResults(), undisturbedResults());
    }

    void diskSpace_isReported_andFreedByRelease()
    {
        RunningJob job;
        QVERIFY(job.create("").ok);
        job.restart();
        job.world.runFor(12s);
        const SavepointSnapshot held = job.status().savepoints.at(0);
        const std::string file = "data/" + held.checkpoint.file;
        QVERIFY(held.stateBytes >= held.checkpoint.bytes);
        QVERIFY(held.boxBytes > 10 * kRetainBytes);
        QCOMPARE(held.boxBytes, job.status().boxBytes);
        QVERIFY(job.world.disk().fileBytes(file));

        QVERIFY(job.release("savepoint-1").ok);

        job.world.runFor(12s);
        QVERIFY(job.status().boxBytes < held.boxBytes / 5);
        QVERIFY(!job.world.disk().fileBytes(file));
        QCOMPARE(job.restore(held.name).code, Errc::kNotFound);
    }

    void splitAndMerge_makeOnlyTheirOwnSavepointsUnusable()
    {
        RunningJob job;
        for (std::uint32_t shard = 0; shard < 4; ++shard)
            QVERIFY(job.create(std::to_string(shard), ShardId{shard}).ok);
        QVERIFY(job.ask(SplitCommand{ShardId{0}, NodeId{1}}).ok);
        QVERIFY(job.ask(MergeCommand{ShardId{1}, ShardId{2}}).ok);
        job.world.runFor(3s);
        for (std::size_t i = 0; i < 3; ++i) {
            const SavepointSnapshot one = job.status().savepoints.at(i);
            QCOMPARE(one.state, SavepointState::kResharded);
            QCOMPARE(one.boxBytes + one.stateBytes, std::uint64_t{0});
            QVERIFY(job.restore(one.name).message.find("split or merged") != std::string::npos);
        }
        QVERIFY(job.reported(EventCode::kSavepointUnusable));
        QVERIFY(job.release("2").ok);
        QVERIFY(job.restore("3").ok);
    }

    void damagedSavepoint_isRefusedUntilItsFileIsRepaired()
    {
        RunningJob job;
        QVERIFY(job.create("a").ok);
        job.restart();
        job.world.runFor(4s);
        const std::string file = "data/" + job.status().savepoints.at(0).checkpoint.file;
        const Bytes intact = job.world.disk().fileBytes(file).value();
        job.world.disk().putFile(file, Bytes(intact.size(), 'x'));
        QVERIFY(!job.restore("a").ok);
        job.world.runFor(12s);
        QCOMPARE(job.status().savepoints.at(0).state, SavepointState::kDamaged);

        job.world.disk().putFile(file, intact);

        QVERIFY(job.restore("a").ok);
        QCOMPARE(job.status().savepoints.at(0).state, SavepointState::kRestorable);
    }

    void checkpointWhoseRecordsAreDeleted_isNotOffered()
    {
        ClusterShape shape = smallCluster();
        shape.keepCheckpoints = 200;
        RunningJob job(shape);
        const CheckpointId old = job.status().shards.at(0).lastCheckpoint.id;
        job.world.runFor(5s);
        for (int life = 0; life < 2; ++life) {
            const std::vector<CheckpointId> offered = job.status().shards.at(0).restorable;
            QVERIFY(offered.at(0) > old);
            const std::string advice = job.ask(RestoreCommand{kPinned, {999'999}}).message;
            QVERIFY(std::stoull(advice.substr(advice.find("one of ") + 7)) >= offered[0].value);
            QVERIFY(job.ask(RestoreCommand{kPinned, offered.back()}, true).ok);
            QCOMPARE(job.ask(RestoreCommand{kPinned, old}).code, Errc::kGap);
            QCOMPARE(job.ask(SavepointCommand{{}, "a", kPinned, old}).code, Errc::kGap);
            job.restart();
        }
    }

    void longRestore_stopsNeitherReadingNorTheNodesOtherShards()
    {
        ClusterShape shape = smallCluster();
        shape.operatorSpec.work = shape.operatorSpec.workByValue = true;  // 1 ms a record
        shape.backlogBytesMax = 24'000;
        shape.records = 70 * kRate;
        RunningJob job(shape);
        QVERIFY(job.create("a").ok);
        job.world.runFor(50s);

        QVERIFY(job.restore("a").ok);

        for (int i = 0; i < 12; ++i) {
            const ClusterSnapshot before = job.status();
            job.world.runFor(400ms);
            const ClusterSnapshot after = job.status();
            QCOMPARE(after.shards[0].state, ShardState::kReplaying);
            for (std::size_t other = 1; other < 4; ++other)
                QVERIFY(after.shards[other].applied > before.shards[other].applied);
        }
        job.world.runFor(8s);
        const ClusterSnapshot end = job.status();
        QVERIFY(end.shards[0].appliedOffset + kRate > end.source.nextOffset);
    }

    void holdThatArrivesAfterRetention_withdrawsTheSavepoint()
    {
        PinStage stage;
        stage.commit();
        EdgeReport report;
        report.tick = 100;
        report.holdsVersion = stage.known.index;
        report.shards.emplace_back().deletedN = 6;
        stage.edge.heard(report, stage.effects);

        stage.core.edgeHeard(stage.effects);
        stage.commit();

        QVERIFY(stage.known.savepoints.empty());
        QCOMPARE(test::sent<CommandReply>(stage.effects).at(0).code, Errc::kGap);
    }

    void invalidRequests_andDryRuns_changeNothing()
    {
        RunningJob job;
        QVERIFY(job.create("a").ok);
        for (const std::string& name : {std::string("a"), std::string("\n"), std::string(65, 'x')})
            QVERIFY(!job.create(name).ok);
        QCOMPARE(job.create("b", ShardId{9}).code, Errc::kNotFound);
        QCOMPARE(job.release("b").code, Errc::kNotFound);
        QVERIFY(job.ask(SavepointCommand{SavepointAction::kCreate, "b"}, true).ok);
        QCOMPARE(job.status().savepoints.size(), std::size_t{1});
        ControlState full;
        full.savepoints.resize(Savepoint::kCountMax);
        QVERIFY(checkSavepoint(full, {"b", kPinned, {1}}).error().message.starts_with("the limit"));
    }
};

QTEST_GUILESS_MAIN(SavepointTest)
#include "tst_savepoint.moc"
