#include "engine/server/partition/worker/worker_node.h"

#include "engine/common/env/real/crash_handler.h"
#include "engine/server/host/state_memory.h"
#include "engine/storage/checkpoint/compressed_objects.h"

namespace foreshard {
namespace {

std::function<void(NodeOptions&)> nodeAdjustment(const EngineHostOptions& options)
{
    return [data = options.control.dataDirectory, shards = options.control.shards,
            limit = options.stateMemory](NodeOptions& node) {
        EngineOptions engine;
        engine.control.dataDirectory = data;
        engine.control.shards = shards;
        engine.node = std::move(node);
        limitStateMemory(engine, limit);
        node = std::move(engine.node);
        node.slowsWhenIdle = true;
    };
}

}  // namespace

Result<std::unique_ptr<WorkerNode>> WorkerNode::open(const EngineHostOptions& engine,
                                                     ServiceNetwork& services, Options options)
{
    std::unique_ptr<WorkerNode> made(new WorkerNode);
    WorkerNode& self = *made;
    self.id_ = options.here.self.node;
    self.standby_ = engine.control.standby;
    self.disk_->keepPrivate(options.machineData);
    self.disk_->useRepository(compressingCheckpoints(std::move(options.repository), *self.disk_));
    self.disk_->startThreads();
    self.wires_ = std::make_shared<ZmqNetwork>(engine.security);
    CrashHandler::install({});
    MachineNode::Options node{self.id_, engine.control.dataDirectory, engine.control.log};
    node.adjust = nodeAdjustment(engine);
    node.failed = std::move(options.failed);
    FS_TRY(self.node_, MachineNode::open(*self.disk_, self.random_, std::move(node)));
    self.meter_.watch(self.node_->strand());
    WorkerSeat seat{Env{self.strand_, *self.disk_, *self.wires_, self.random_}, services,
                    engine.edge.partition.index, options.here.self, self.node_->marks()};
    seat.beginNode = [&self](NodeStart start) {
        self.hasBegun_ = true;
        self.node_->begin(self.links_->nodeDoor(), std::move(start));
    };
    seat.pulse = [&self] { return self.node_->pulse(); };
    seat.freezeNode = [&strand = self.node_->strand()](Nanos span) {
        strand.post([&strand, span] { strand.spend(span, false); });
    };
    seat.onShardsArrived = std::move(options.onShardsArrived);
    self.links_.emplace(std::move(seat));
    return made;
}

void WorkerNode::addHooks(PartitionHooks& hooks)
{
    hooks.disk = disk_;
    hooks.wires = wires_;
    hooks.nodes = &links_->supervisor();
}

void WorkerNode::complete(Term term, EngineOptions& engine)
{
    links_->own(term, engine.control);
    // A node begins only after its marks have been counted.
    if (!hasBegun_) engine.control.marks = node_->marks();
    engine.edge.opened = [this, opened = std::move(engine.edge.opened)](const BoxEnds& ends) {
        boxEnds_ = ends;
        return opened(ends);
    };
}

void WorkerNode::lead(EngineHost& engine, const ReplicatedLog& log)
{
    PartitionEngine led{engine.nodeJob()};
    led.job.boxEnds = boxEnds_;
    led.withControl = std::bind_front(&EngineHost::withControl, &engine);
    led.holdBack = std::bind_front(&EngineHost::holdBack, &engine);
    led.log = &log;
    led.network = &engine.partsNetwork();
    led.standby = standby_;
    links_->lead(std::move(led));
}

}  // namespace foreshard
