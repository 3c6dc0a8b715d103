#include "engine/server/partition/view_service.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/overview/partition_details.h"
#include "engine/server/pgwire/server.h"
#include "engine/server/views/view_feed.h"

namespace foreshard {
namespace {

class ViewService final : public WorkerService {
public:
    explicit ViewService(const WorkerPort& port) : port_(port) {}

    Status configure(EngineHostOptions& options) override
    {
        directory_ = options.control.dataDirectory;
        options.wrapEdgeNetwork = std::bind_front(&ViewFeed::tap, feed_);
        return {};
    }

    void started(EngineHost& engine) override
    {
        const auto status = [this, &engine] {
            const ClusterSnapshot whole = engine.snapshot();
            ClusterSnapshot details =
                detailsOf(whole, port_.partition, port_.here.roster.partitions);
            details.state = whole.state;
            details.wallMs = whole.wallMs;
            details.failure = whole.failure;
            details.flow = whole.flow;
            details.source = whole.source;
            details.stages = whole.stages;
            details.sink.problem = whole.sink.problem;
            return details;
        };
        feed_->start({port_.disk, directory_, status});
        listener_ = port_.services.listen(
            kViewService, port_.strand, [this](const ServicePeer& from, const SharedBytes& asked) {
                feed_->request(asked, [this, from](SharedBytes reply) {
                    port_.services.send(from, kViewService, std::move(reply));
                });
            });
    }

private:
    WorkerPort port_;
    std::string directory_;
    std::shared_ptr<ViewFeed> feed_ = ViewFeed::make();
    std::shared_ptr<void> listener_;
};

}  // namespace

std::unique_ptr<WorkerService> makeViewService(const WorkerPort& port)
{
    return std::make_unique<ViewService>(port);
}

std::shared_ptr<void> serveViews(const MachineOptions& machine, const Roster& roster,
                                 ServiceNetwork& services, Strand& strand,
                                 pg::CatalogAccess* catalog)
{
    pg::Server* const server = machine.pgServer;
    if (server == nullptr) return {};
    server->start(
        std::max(1U, roster.partitions),  // 0 until the cluster is converted
        [&services](std::uint32_t partition, SharedBytes asked) {
            services.send({{}, partition}, kViewService, std::move(asked));
        },
        machine.log, catalog);
    return services.listen(kViewService, strand,
                           [server](const ServicePeer& from, const SharedBytes& reply) {
                               server->receive(from.partition, reply);
                           });
}

}  // namespace foreshard
