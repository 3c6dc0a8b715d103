#include "engine/server/partition/undivided/cluster_news.h"

#include "engine/cluster/nodes/worker_nodes.h"
#include "engine/cluster/overview/undivided_status.h"
#include "engine/common/wire/codec.h"
#include "engine/control/control_driver.h"
#include "engine/server/host/partition_hooks.h"

#include <thread>

namespace foreshard {
namespace {

class ClusterNewsService final : public WorkerService {
public:
    ClusterNewsService(WorkerPort port, WorkerNodes& nodes) : port_(std::move(port)), nodes_(nodes)
    {
    }

    Status configure(EngineHostOptions& options) override
    {
        options.partition->completeSample = [this](ClusterSnapshot& sample) {
            if (facts_) addClusterFacts(sample, *facts_);
        };
        // The machine has logged the coordinator's events already.
        options.control.log = [this, log = options.control.log](LogLevel level, LogLine line) {
            if (noting_ != std::this_thread::get_id()) log(level, line);
        };
        return {};
    }

    void started(EngineHost& engine) override
    {
        listener_ = port_.services.listen(
            kClusterNewsService, port_.strand,
            std::bind_front(&ClusterNewsService::take, this, std::ref(engine)));
    }

private:
    void take(EngineHost& engine, const ServicePeer& from, const SharedBytes& bytes)
    {
        Result<Message> message = decode(bytes);
        auto* const news = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
        if (news == nullptr || from.machine != port_.here.self.name) return;
        nodes_.fillEmptyNodes(news->capacity.mode == AutoscaleMode::kAuto);
        engine.withControl([this, facts = std::move(*news)](ControlDriver& control) {
            noting_ = std::this_thread::get_id();
            for (const EventSnapshot& event : facts.events)
                control.note(event.severity, event.code, event.text, event.wallMs);
            noting_ = std::thread::id();
            facts_ = facts;
        });
    }

    WorkerPort port_;
    WorkerNodes& nodes_;
    std::optional<ClusterSnapshot> facts_;  // on the control strand
    std::atomic<std::thread::id> noting_;
    std::shared_ptr<void> listener_;
};

}  // namespace

std::unique_ptr<WorkerService> makeClusterNewsService(const WorkerPort& port, WorkerNodes& nodes)
{
    return std::make_unique<ClusterNewsService>(port, nodes);
}

}  // namespace foreshard
