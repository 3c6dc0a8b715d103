#include "engine/common/wire/codec.h"
#include "engine/dataflow/delivery/producer_core.h"
#include "engine/simulation/partitions/sim_client.h"

namespace foreshard::sim {
namespace {

class SimProducer {
public:
    SimProducer(ClusterContext& context, const Env& env, const std::vector<TopicMessage>& lines)
        : context_(context), env_(env), lines_(lines), id_(env.random.next()), core_(id_)
    {
        const Status opened = env_.network.open(
            name_, env_.strand,
            [this](const std::string& /*from*/, const SharedBytes& bytes) { heard(bytes); });
        FS_CHECK(opened.ok());
        tick();
    }

    bool isDone() const { return core_.recordsDurable() == lines_.size(); }

private:
    void tick()
    {
        if (isDone()) return;
        env_.strand.postAfter(50ms, [this] { tick(); });
        for (std::uint64_t next = core_.recordsAdded();
             next < lines_.size() && lines_[next].at <= env_.strand.now(); ++next) {
            core_.add(lines_[next].value);
            if (env_.random.next() % 4 == 0) core_.flush();
        }
        core_.flush();
        pump();
    }

    void pump()
    {
        while (std::optional<Produce> chunk = core_.next(env_.strand.now())) {
            const bool isRepeated = chunk->n <= newestSent_;
            newestSent_ = std::max(newestSent_, chunk->n);
            ++context_.counts[isRepeated ? "chunks_repeated" : "chunks_sent"];
            if (isRepeated && chunk->n == chunk->oldest) ++edge_;
            const auto machine =
                static_cast<std::uint32_t>((id_ + edge_) % SimCluster::kControlMachines);
            env_.network.send(name_, producerAddressOf(machine), encode(*std::move(chunk)));
        }
    }

    void heard(const SharedBytes& bytes)
    {
        const auto reply = std::get<Produced>(decode(bytes).value());
        if (!core_.heard(reply, env_.strand.now()))
            context_.violations.report("producer", name_ + " has received another one's reply");
        if (reply.failure) context_.violations.report("producer", reply.failure->message);
        pump();
    }

    ClusterContext& context_;
    Env env_;
    const std::vector<TopicMessage>& lines_;
    std::uint64_t id_;
    std::string name_ = "peer:" + std::to_string(id_);
    ProducerCore core_;
    std::uint64_t newestSent_ = 0;
    std::uint64_t edge_ = 0;
};

class SimProducers final : public SimClient {
public:
    explicit SimProducers(ClusterContext& context)
    {
        World& world = context.world;
        const Env env = world.env(world.strand(world.startProcess("producers"), "producers"));
        for (const auto& [input, lines] : context.job.topics)
            producers_.emplace_back(context, env, lines);
    }

    std::string awaited() const override
    {
        return std::ranges::all_of(producers_, &SimProducer::isDone)
                   ? ""
                   : "a producer's lines are not acknowledged";
    }

private:
    std::deque<SimProducer> producers_;
};

}  // namespace

std::unique_ptr<SimClient> startProducers(ClusterContext& context)
{
    return std::make_unique<SimProducers>(context);
}

}  // namespace foreshard::sim
