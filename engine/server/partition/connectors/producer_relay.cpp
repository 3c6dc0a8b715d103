#include "engine/server/partition/connectors/producer_relay.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/common/wire/senders.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/server/host/partition_hooks.h"
#include "engine/server/host/pipeline_options.h"

namespace foreshard {
namespace {

constexpr Nanos kListenAgain = 500ms;

class ProducerService final : public WorkerService {
public:
    explicit ProducerService(const WorkerPort& port) : port_(port) {}

    Status configure(EngineHostOptions& options) override
    {
        if (!sourceOfKind(options.edge.schema, SourceKind::kPushed)) return {};
        options.partition->makeNetwork = [this, make = std::move(options.partition->makeNetwork)] {
            return withProducerReplies(make(), port_.services);
        };
        listener_ = listenForChunks(port_.services, port_.strand, port_.network);
        return {};
    }

private:
    WorkerPort port_;
    std::shared_ptr<void> listener_;
};

std::optional<std::string> producerEndpointOf(const RunWords& words)
{
    const Result<std::vector<std::string>> sources = sourceUrisOf(words);
    // The workers report such a job, and the machine must stay up to take new settings.
    if (!sources.ok()) return std::nullopt;
    for (const std::string& source : *sources) {
        const Result<SourceUri> uri = parseSourceUri(source);
        if (uri.ok() && uri->kind == SourceKind::kPushed) return uri->path;
    }
    return std::nullopt;
}

}  // namespace

Status ProducerRelay::start(const std::string& ofSource)
{
    ofSource_ = ofSource;
    FS_TRY_STATUS(forwarder_.start(strand_));
    if (!machine_.producers.empty()) return listen(machine_.producers);
    Status listens = listen(ofSource);
    if (listens.ok() || listens.error().code != Errc::kBusy) return listens;
    // Another machine of this host may have the endpoint.
    machine_.log(LogLevel::kWarning, "machine: the producers' endpoint " + ofSource
                                         + " is in use: this machine takes it once it is "
                                           "free; `serve --producers` sets another one");
    listenLater(ofSource);
    return {};
}

Status ProducerRelay::listen(const std::string& endpoint)
{
    return wires_.listen(endpoint, kRelayDoor, producerBounds());
}

void ProducerRelay::listenLater(const std::string& endpoint)
{
    strand_.postAfter(kListenAgain, [this, endpoint] {
        if (!listen(endpoint).ok()) return listenLater(endpoint);
        machine_.log(LogLevel::kInfo,
                     {LogTopic::kMachine, "machine: listening for producers at " + endpoint});
    });
}

bool ProducerRelay::serves(const RunWords& words) const
{
    return producerEndpointOf(words) == ofSource_;
}

Result<std::unique_ptr<ProducerRelay>> ProducerRelay::open(const MachineOptions& machine,
                                                           const Membership& here,
                                                           const RunWords& words, ZmqNetwork& wires,
                                                           ServiceNetwork& services)
{
    if (!here.self.is(MachineRole::kEdge)) return std::unique_ptr<ProducerRelay>();
    const std::optional<std::string> endpoint = producerEndpointOf(words);
    if (!endpoint) return std::unique_ptr<ProducerRelay>();
    auto relay = std::make_unique<ProducerRelay>(machine, here.roster.partitions, wires, services);
    FS_TRY_STATUS(relay->start(*endpoint));
    return relay;
}

std::unique_ptr<WorkerService> makeProducerService(const WorkerPort& port)
{
    return std::make_unique<ProducerService>(port);
}

}  // namespace foreshard
