#include "engine/simulation/partitions/sim_worker_node.h"

#include "engine/cluster/partition/producers/producer_route.h"
#include "engine/common/base/crc32c.h"
#include "engine/query/compiled/compiled_job.h"

namespace foreshard::sim {
namespace {

// SimEngine wants to own its network.
class BorrowedNetwork final : public Network {
public:
    explicit BorrowedNetwork(Network& inner) : inner_(inner) {}

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return inner_.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { inner_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        inner_.send(from, to, std::move(message));
    }

private:
    Network& inner_;
};

}  // namespace

SimWorkerNode::SimWorkerNode(ClusterContext& cluster, std::uint64_t stream, WorkerSeat seat,
                             Strand& strand, std::string directory,
                             std::function<void(const Error&)> failed)
    : cluster_(cluster),
      stream_(stream),
      shape_(cluster.shapeOf(seat.partition)),
      directory_(std::move(directory)),
      id_(seat.self.node),
      services_(seat.services)
{
    const Env env{strand, seat.env.disk, seat.env.network, seat.env.random};
    seat.beginNode = [this, &strand, failed = std::move(failed)](NodeStart start) {
        strand.post([this, failed, start = std::move(start)] {
            if (const Status begun = node_->begin(start); !begun.ok()) failed(begun.error());
        });
    };
    seat.pulse = [] { return NodePulse{}; };
    seat.freezeNode = [](Nanos) {};
    links_.emplace(std::move(seat));
    node_.emplace(env, links_->nodeDoor(), std::bind_front(&SimWorkerNode::optionsFor, this));
}

Result<NodeOptions> SimWorkerNode::optionsFor(const NodeJob& job)
{
    if (!job_) {
        FS_TRY(job_, compileJob(job.schema, shape_.frameOutputBytes));
    }
    NodeOptions options = SimEngine::nodeOptions(shape_, directory_, cluster_.world.now());
    options.node = id_;
    options.outputs.stream = stream_;
    options.dataDirectory = directory_;
    options.job = job_.get();
    options.slowsWhenIdle = true;
    return options;
}

void SimWorkerNode::configure(SimEngine::Options& engine)
{
    engine.nodesElsewhere = &links_->supervisor();
    engine.doors.network = [this](Network&) {
        return withProducerReplies(std::make_unique<BorrowedNetwork>(*links_), services_);
    };
}

void SimWorkerNode::complete(Term term, EngineOptions& engine)
{
    links_->own(term, engine.control);
    engine.edge.opened = [this, opened = std::move(engine.edge.opened)](const BoxEnds& ends) {
        boxEnds_ = ends;
        return opened ? opened(ends) : Status{};
    };
}

void SimWorkerNode::lead(SimEngine& engine, const ReplicatedLog& log, const Roster& roster)
{
    PartitionEngine led;
    led.job.schema = cluster_.schemaOf(roster);
    led.job.sinks = crc32c(roster.settings);
    led.job.boxEnds = boxEnds_;
    led.withControl = std::bind_front(&ControlSeats::post, engine.parts().controlSeats());
    led.holdBack = [](const StandStill&) {};
    led.log = &log;
    led.standby = shape_.standby;
    links_->lead(std::move(led));
}

}  // namespace foreshard::sim
