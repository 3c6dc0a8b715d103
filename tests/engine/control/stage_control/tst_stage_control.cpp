// Control with the stages of a pipeline, and whether the simulation notices faults between them.
#include "engine/common/model/stage_slots.h"
#include "engine/control/control_core.h"
#include "engine/job/archive/directory_picture.h"
#include "engine/simulation/pipeline_stream.h"
#include "engine/simulation/rehearsal.h"
#include "engine/simulation/sim_engine.h"
#include "engine/simulation/simulation.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/read_picture.h"
#include "tests/engine/control/control_stage.h"
#include "tests/engine/simulation/planted_bugs.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

class Immortal final : public NodeSupervisor {
public:
    void restart(NodeId /*node*/) override {}
    std::uint32_t newestIncarnation(NodeId /*node*/) const override { return 1; }
    NodePulse pulse(NodeId /*node*/) const override { return {}; }
};

// One node. Shards 1 and 2 feed shards 3 and 4, which write to a sink.
struct TwoStages {
    TwoStages()
    {
        options.nodes = 1;
        options.shards = 2;
        options.sinkUri = "sink";
        options.stages.resize(2);
        options.stages[1].output = "result";
        core = std::make_unique<ControlCore>(options, supervisor,
                                             ControlCore::Log{known, suspects, pending}, 1);
        core->begin(now, effects);
        ProposeAssignment first = all<ProposeAssignment>(effects).front();
        first.entry.index = 1;
        applyEntry(known.assignment, first.entry);
        core->appended(now, first.ticket, {{}, 1, {}}, effects);
        node.incarnation = 1;
        for (const auto& [id, owner] : known.assignment.shards) {
            node.shards.push_back({{id, owner.epoch}, ShardState::kLive});
            edge.shards.emplace_back().tick.shard = id;
        }
        edge.stages.resize(2);
        pass(1);
    }

    ClusterSnapshot pass(int ticks)
    {
        static_cast<void>(effects.take());
        for (; ticks > 0; --ticks) {
            now = now + 100ms;
            ++edge.tick;
            node.uptimeNanos = edge.offer.uptimeNanos += 100'000'000;
            core->message(now, "node/0", node, effects);
            core->message(now, "edge", edge, effects);
            core->tick(now, 50ms, std::vector<NodePulse>(1), effects);
            core->snapshots().sample(now);
        }
        return core->snapshots().build(now, 0, {}, {});
    }

    // The reason for a refusal; empty if there is none.
    std::string ask(CommandBody body)
    {
        static_cast<void>(effects.take());
        Command command;
        command.id = ++commands;
        command.body = std::move(body);
        core->message(now, "operator", command, effects);
        const auto replies = sent<CommandReply>(effects);
        return replies.empty() || replies.front().ok ? "" : replies.front().message;
    }

    ControlState known;
    SuspectCore suspects;
    PendingAppends pending;
    Immortal supervisor;
    ControlOptions options;
    std::unique_ptr<ControlCore> core;
    Effects effects;
    Instant now = kNow;
    NodeReport node;
    EdgeReport edge;
    std::uint64_t commands = 0;
};

bool has(const std::string& text, const char* part) { return text.find(part) != std::string::npos; }

// The edge believes that a shard has nothing to emit, and lets the next stage's watermark pass.
Bytes hidePendingWork(Bytes message)
{
    Result<Message> decoded = decode(message);
    auto* applied = decoded.ok() ? std::get_if<Applied>(&*decoded) : nullptr;
    if (applied == nullptr) return message;
    applied->outputN = 0;
    return encode(*applied);
}

// The edge receives each shard's first rows again in place of the later ones.
class StuckOutputs final : public Network {
public:
    explicit StuckOutputs(Network& inner) : inner_(inner) {}
    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        if (name != "edge") return inner_.open(name, strand, std::move(handler));
        return inner_.open(
            name, strand, [this, handler](const std::string& from, const SharedBytes& bytes) {
                Result<Message> decoded = decode(bytes);
                auto* batch = decoded.ok() ? std::get_if<OutputBatch>(&*decoded) : nullptr;
                if (batch == nullptr) return handler(from, bytes);
                const OutputBatch& first = first_.emplace(batch->shard, *batch).first->second;
                batch->rows = first.rows;
                batch->packed = first.packed;
                handler(from, encode(*batch));
            });
    }
    void close(const std::string& name) override { inner_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        inner_.send(from, to, std::move(message));
    }

private:
    Network& inner_;
    std::map<ShardId, OutputBatch> first_;
};

template <class Bug, class... More>
bool isNoticed(const char* as, More... more)
{
    sim::SimulationOptions options{.faultSet = "pipelines,network,bad-network"};
    options.doors.network = [=](Network& network) {
        return std::make_unique<Bug>(network, more...);
    };
    for (; options.seed <= 200; ++options.seed)
        if (has(sim::simulate(options).violation, as)) return true;
    return false;
}

}  // namespace

class StageControlTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void firstMap_coversEachStage_andSpreadsItOverTheNodes()
    {
        const auto shards = makeBootstrap(3, 3, RoutingMode::kKeyed, {}, 7).shards;
        std::uint32_t next = 0;
        std::set<std::pair<std::uint32_t, NodeId>> places;
        for (const ShardAssignment& shard : shards) {
            QCOMPARE(shard.slots.front().first, next);
            QCOMPARE(stageOfSlot(next, 7), shard.stage);
            next = shard.slots.front().last;
            QCOMPARE(stageOfSlot(next - 1, 7), shard.stage);
            places.emplace(shard.stage, shard.node);
        }
        QCOMPARE(next, kSlotCount);
        QCOMPARE(places.size(), 22U);
    }

    void changesAcrossStages_areRefused()
    {
        TwoStages rig;
        const PlanStep merge{PlanStepKind::kMerge, ShardId{0}, {}, {}, ShardId{1}};
        QVERIFY(has(rig.ask(MergeCommand{ShardId{2}, ShardId{3}}), "stages 1 and 2"));
        QVERIFY(has(rig.ask(PlanCommand{{merge}}), "stages 0 and 1"));
        QVERIFY(has(rig.ask(SplitCommand{ShardId{0}, NodeId{0}}), "cannot be split"));
        QVERIFY(has(rig.ask(PlanCommand{{{PlanStepKind::kSplit, ShardId{0}}}}), "cannot be split"));
        QVERIFY(has(rig.ask(IsolateCommand{"k", NodeId{0}, 2}), "SQL job"));
        QCOMPARE(rig.ask(SplitCommand{ShardId{3}, NodeId{0}}), "");
        QCOMPARE(all<ProposeAssignment>(rig.effects).at(0).entry.shards.back().stage, 2U);
    }

    void rescale_changesEachStage()
    {
        for (const std::uint32_t shards : {1U, 3U}) {
            TwoStages rig;
            QCOMPARE(rig.ask(RescaleCommand{shards}), "");
            const auto steps = all<ProposeAssignment>(rig.effects).at(0).entry.steps;
            QCOMPARE(steps.size(), 2U);
            for (std::uint32_t i = 0; i < 2; ++i) {
                QCOMPARE(rig.core->view().owner(steps[i].shard)->stage, i + 1);
                if (shards == 1) QCOMPARE(rig.core->view().owner(steps[i].ends)->stage, i + 1);
            }
        }
    }

    void rehearsal_followsTheRulesOfStages()
    {
        RecordedLoads loads{.nodes = 1, .seconds = {{}}};
        for (std::uint32_t id = 0; id < 5; ++id)
            loads.seconds[0][ShardId{id}] = {NodeId{0}, 0.01, {}, 0, (id + 1) / 2};
        loads.seconds.push_back(loads.seconds[0]);
        QVERIFY(has(rehearse(loads, {MergeCommand{ShardId{2}, ShardId{3}}}).error().message,
                    "stages 1 and 2"));
        const Rehearsed merged = rehearse(loads, {MergeCommand{ShardId{3}, ShardId{4}}}).value();
        QCOMPARE(merged.plans.size(), 1U);
        QVERIFY(merged.waitP99 > 0);
    }

    void record_isAppliedOnlyAfterTheLastStage()
    {
        TwoStages rig;
        rig.node.shards[0].recordsApplied = 10;
        rig.edge.shards[1].lastN = 1;
        QCOMPARE(rig.pass(9).recordsApplied, 0U);
        rig.node.shards[1].applied = rig.node.shards[1].outputsPending = 1;
        QCOMPARE(rig.pass(9).recordsApplied, 0U);
        rig.node.shards[1].outputsPending = 0;
        QCOMPARE(rig.pass(1).recordsApplied, 0U);
        rig.edge.shards[4].lastN = 1;
        QCOMPARE(rig.pass(9).recordsApplied, 0U);
        rig.node.shards[4].applied = 1;
        rig.node.shards[4].recordsApplied = 70;
        QCOMPARE(rig.pass(1).recordsApplied, 10U);
    }

    void ratesCountRecords_andTheOfferedLoadCoversAllStages()
    {
        TwoStages rig;
        ClusterSnapshot last;
        for (int tick = 0; tick < 30; ++tick) {
            for (const auto& [id, rows] : {std::pair{0U, 100U}, {1U, 100U}, {3U, 300U}}) {
                NodeShardReport& shard = rig.node.shards[id];
                rig.edge.shards[id].tick.records = rows;
                shard.stage.rowsIn = shard.recordsApplied += rows;
                shard.busyNanos += id == 0 ? 0 : std::int64_t{rows} * 100'000;
            }
            rig.edge.offer.records += 100;
            last = rig.pass(1);
        }
        QCOMPARE(last.recordsPerSecond, 1000.0);
        QCOMPARE(last.stages[1].rowsInPerSecond, 3000.0);
        QCOMPARE(last.stages[1].load, 300'000);
        // The mean includes the idle tick at the start.
        QCOMPARE(rig.core->autoscaler().snapshot().offeredLoad / 1000, 400 * 30 / 31);
    }

    void outputsForTheEdge_areBackpressure_andNotPendingAtTheSink()
    {
        TwoStages rig;
        rig.node.shards[1].outputsFull = true;
        rig.node.shards[1].outputBytes = 900;
        rig.node.shards[3].outputBytes = 5;
        const ClusterSnapshot last = rig.pass(30);
        QCOMPARE(last.stages[0].backpressure, kOneNode);
        QCOMPARE(last.stages[1].backpressure, 0);
        QCOMPARE(last.sink.pendingBytes, 5U);
        QCOMPARE(last.flow.shardsBlocked, 0U);
    }

    void losses_areReportedOnce_andSurviveARecovery()
    {
        TwoStages rig;
        rig.edge.stages[0] = {kNoTime, 1, "division by zero"};
        rig.node.shards[2].stage = {.late = 3, .valueErrors = 4};
        rig.pass(1);
        QVERIFY(says(rig.effects, "late rows dropped so far: 3"));
        QVERIFY(says(rig.effects, "5; the first: division by zero"));
        rig.node.shards[2].stage = {};
        QCOMPARE(rig.pass(1).stages[0].figures.late, 3U);
        rig.node.shards[2].stage.late = 3;
        rig.pass(1);
        QVERIFY(!says(rig.effects, "late rows"));
    }

    void timersOfAStage_followItsWatermark()
    {
        TwoStages rig;
        rig.edge.source.streamTimeMs = 900'000;
        rig.edge.stages[1].watermarkMs = 1000;
        rig.node.shards[3].timers = {1000, 5000, 100'000, {5000}};
        QCOMPARE(rig.pass(10).shards[3].closing, 0);
        rig.edge.stages[1].watermarkMs = 4900;
        QVERIFY(rig.pass(1).shards[3].closing > 0);
    }

    void stoppedDirectory_showsTheStagesOfTheLastSample()
    {
        SplitMix64 random(1);
        sim::SimEngine::Options options;
        options.shape = sim::drawShape(random, {});
        const sim::RandomStream stream = sim::drawPipeline(random, options.shape, {});
        options.shape.sink = false;
        options.shape.routing = RoutingMode::kKeyed;
        options.dataDirectory = "data";
        options.schema = stream.schema;
        bool done = false;
        options.onState = [&done](EngineState state, const Error*) {
            done = state == EngineState::kDone;
        };
        sim::World world(1);
        for (const auto& [path, bytes] : stream.files)
            world.disk().putFile(path, bytes);
        sim::SimEngine engine(world, options);
        QVERIFY(engine.start().ok());
        world.runUntil(world.now() + 60s, [&done] { return done; });
        const ClusterSnapshot last = engine.snapshot();
        engine.crash(sim::Ending::kKilled);
        world.disk().putFile(DataDirectory("data").schema(), encodeSchema(stream.schema));
        const QTemporaryDir folder;
        const std::string history = folder.path().toStdString() + "/history";
        QVERIFY(HistoryStore::open(history, 1U << 24U).value()->write({}, {last}).ok());

        const ClusterSnapshot shown = readPicture(world.env(world.strand("reader")).disk, "data",
                                                  EngineSight::kEnded, readHistoryPicture(history))
                                          ->snapshot;

        QCOMPARE(shown.recordsApplied, stream.records);
        QCOMPARE(shown.shards.back().stage, last.stages.size());
        QCOMPARE(shown.stages.at(0).name, last.stages[0].name);
        QCOMPARE(shown.stages[0].shards, options.shape.shardsPerStage);
        QVERIFY(shown.stages[0].figures.rowsIn > 0);
        QCOMPARE(shown.stages.back().figures, last.stages.back().figures);
    }

    void pipelineSeed_hasTheSameTraceTwice()
    {
        for (std::uint64_t seed = 6'000'003; seed < 6'000'020; seed += 4) {
            const sim::SimulationReport report = sim::simulate({.seed = seed});
            QVERIFY2(report.ok && has(report.shape, "pipeline"), report.violation.c_str());
            QCOMPARE(sim::simulate({.seed = seed}).traceHash, report.traceHash);
        }
    }

    void earlyWatermark_isNoticed()
    {
        QVERIFY(isNoticed<sim::ChangingNetwork>("after the watermark", hidePendingWork));
    }
    void lostRow_isNoticed() { QVERIFY(isNoticed<StuckOutputs>("which is lost")); }
};

QTEST_GUILESS_MAIN(StageControlTest)
#include "tst_stage_control.moc"
