#include "engine/job/assembly/engine_parts.h"

#include "engine/job/archive/tracing/lineage.h"
#include "engine/query/compiled/compiled_job.h"

#include <algorithm>

namespace foreshard {

EngineParts::EngineParts(EngineOptions options, EngineSeats seats)
    : options_(std::move(options)), seats_(std::move(seats)), nodes_(seats_.nodes.size())
{
    FS_CHECK(nodes_.size() == (seats_.nodesElsewhere != nullptr ? 0 : nodeSeats(options_.control)));
    // The nodes of a partition have the numbers of their machines, and share its boxes.
    const std::uint32_t withOwnBox = options_.control.homeNode ? 1 : options_.control.nodes;
    options_.control.boxes = std::max(
        {options_.edge.boxes.boxes, withOwnBox, static_cast<std::uint32_t>(nodes_.size())});
    options_.control.slowsWhenIdle |= options_.edge.partition.isPartitioned();
    options_.control.nodesReadBoxes = seats_.nodesElsewhere == nullptr
                                      && !options_.edge.partition.isPartitioned()
                                      && !options_.edge.replica;
    options_.control.boxesAreLimited = options_.edge.boxes.deletes();
    options_.node.slowsWhenIdle = options_.control.slowsWhenIdle;
    options_.control.recordPatience = options_.operatorTimeout;
}

EngineParts::~EngineParts() { close(); }

EdgeOptions EngineParts::edgeOptions() const
{
    EdgeOptions edge = options_.edge;
    edge.dataDirectory = options_.control.dataDirectory;
    edge.boxes.boxes = options_.control.boxes;
    edge.hasSinks = options_.node.outputs.on;
    return edge;
}

NodeOptions EngineParts::nodeOptions(NodeId id)
{
    Node& node = nodes_.at(id.value);
    NodeOptions options = options_.node;
    options.node = id;
    options.incarnation = ++node.incarnation;
    options.dataDirectory = options_.control.dataDirectory;
    options.operatorSpec = options_.operatorSpec;
    options.job = job_.get();
    if (seats_.watchOf) options.watch = seats_.watchOf(id);
    options.beat = &node.beat;
    options.replayAncestors = [data = options.dataDirectory, job = job_.get(),
                               spill = options.spill](Disk& disk, ShardId shard) {
        Result<InheritedState> found = replayAncestors(disk, data, *job, shard, spill);
        if (!found.ok()) return RestoredShard{{}, {}, found.error(), {}};
        return RestoredShard{std::move(found->state), OutputCore::packConfirmed(found->lastOutputN),
                             {}, {}, found->place};
    };
    return options;
}

Status EngineParts::start()
{
    FS_TRY(job_, compileJob(options_.edge.schema, options_.frameOutputBytes));
    const JobDescription& job = job_->description();
    if (options_.control.routing != RoutingMode::kKeyed)
        FS_TRY_STATUS(job.traits.check(JobCommand::kRouteByClass));
    options_.control.operators = job_->operators();
    options_.control.stages = job.stages;
    options_.control.functions = job.functions;
    options_.control.mergesKeys = job.mergesKeys;
    // The edge reads the control log before control appends to it, so it goes first.
    FS_TRY_STATUS(seats_.run(*seats_.edge, [this] {
        edge_ = std::make_unique<EdgeDriver>(*seats_.edge, edgeOptions());
        const Status started = edge_->start();
        return started.ok() ? edge_->checkLog() : started;
    }));
    began_ = true;
    NodeSupervisor& supervisor = seats_.nodesElsewhere != nullptr ? *seats_.nodesElsewhere : *this;
    control_ = std::make_unique<ControlSeats>(seats_.control, supervisor, options_.control,
                                              seats_.nodeFailed);
    FS_TRY_STATUS(control_->start(seats_.run));
    if (seats_.controlRuns) seats_.controlRuns();
    FS_TRY_STATUS(seats_.run(*seats_.query, [this] {
        query_ = std::make_unique<QueryDriver>(*seats_.query, job_->keyed(),
                                               options_.control.dataDirectory);
        query_->setPast(options_.restorePast);
        return query_->start();
    }));
    // NodePool starts the others when they are needed.
    for (std::uint32_t i = 0; i < nodes_.size() && i < options_.control.nodes; ++i) {
        FS_TRY_STATUS(seats_.run(*seats_.nodes[i], [this, i] { return tryStartNode(NodeId{i}); }));
    }
    return {};
}

Status EngineParts::tryStartNode(NodeId id)
{
    Node& node = nodes_.at(id.value);
    node.driver = std::make_unique<NodeDriver>(*seats_.nodes[id.value], nodeOptions(id));
    return node.driver->start().during("start " + nameOf(id));
}

void EngineParts::startNode(NodeId id)
{
    if (const Status status = tryStartNode(id); !status.ok()) seats_.nodeFailed(status.error());
}

void EngineParts::restart(NodeId id)
{
    seats_.nodes.at(id.value)->strand.post(lifetime_.guard([this, id] {
        dropNode(id);
        seats_.startAgain(id);
    }));
}

void EngineParts::killNode(NodeId id)
{
    seats_.nodes.at(id.value)->strand.post(lifetime_.guard([this, id] {
        dropNode(id);
        control_->post([id](ControlDriver& control) { control.nodeGone(id); });
    }));
}

void EngineParts::drill(DrillKind kind, std::uint32_t member, const StandStill& still)
{
    if (kind == DrillKind::kFreezeNode) {
        Strand& strand = seats_.nodes.at(still.node->value)->strand;
        return strand.post([&strand, span = still.span] { strand.spend(span, false); });
    }
    if (kind != DrillKind::kDelayBox) return control_->drill(kind, member);
    seats_.edge->strand.post(lifetime_.guard([this, still] {
        if (edge_) edge_->holdBack(still.shards, still.span);
    }));
}

void EngineParts::startPredictor(Env& env, std::unique_ptr<ForecastModel> model, Nanos loadDelay,
                                 AdviceOptions advice)
{
    PredictorService::Options service;
    service.name = options_.control.predictorName;
    service.log = options_.control.log;
    service.loadDelay = loadDelay;
    service.advice = std::move(advice);
    predictor_ = std::make_unique<PredictorService>(env, std::move(model), service);
    // An error does not end the engine: measured load decides, and the status says so.
    static_cast<void>(predictor_->start());
}

void EngineParts::watchHangs(Env& env, std::vector<WitnessSlot*> slots,
                             std::function<void(WitnessSlot&)> hung)
{
    hangs_ = std::make_unique<HangWatch>(env, std::move(slots), options_.operatorTimeout,
                                         std::move(hung));
    hangs_->start();
}

void EngineParts::close()
{
    hangs_.reset();
    for (Node& node : nodes_)
        node.driver.reset();
    predictor_.reset();
    query_.reset();
    edge_.reset();
    if (control_) control_->close();
}

}  // namespace foreshard
