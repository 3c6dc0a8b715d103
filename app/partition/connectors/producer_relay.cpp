#include "app/partition/connectors/producer_relay.h"

#include "app/host/partition_hooks.h"
#include "app/host/pipeline_options.h"
#include "engine/common/wire/senders.h"
#include "engine/connectors/format/source_kinds.h"

namespace foreshard {
namespace {

constexpr char kProducerService[] = "producers";
constexpr char kRelayDoor[] = "door/producer-relay";
// The prefix of "MACHINE/PRODUCER", which is a producer's name at the edge of a partition.
constexpr std::string_view kRelayedProducer = "peer:producer/";
constexpr Nanos kListenAgain = 500ms;

struct ProducerMessage {
    std::string producer;  // its name on the edge machine
    BytesView body;

    Bytes pack() const { return (producer + '\0').append(body); }
    static std::optional<ProducerMessage> of(BytesView packed)
    {
        const std::size_t end = packed.find('\0');
        if (end == BytesView::npos || !isOutsider(packed)) return std::nullopt;
        return ProducerMessage{std::string(packed.substr(0, end)), packed.substr(end + 1)};
    }
};

// Diverts the edge's replies to the machine at which their producer is connected.
class ReplyNetwork final : public Network {
public:
    ReplyNetwork(std::unique_ptr<Network> inner, ServiceNetwork& services)
        : inner_(std::move(inner)), services_(services)
    {
    }

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return inner_->open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { inner_->close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        if (!to.starts_with(kRelayedProducer)) return inner_->send(from, to, std::move(message));
        const std::string way = to.substr(kRelayedProducer.size());
        const std::size_t slash = way.find('/');
        services_.send({way.substr(0, slash)}, kProducerService,
                       ProducerMessage{way.substr(slash + 1), message}.pack());
    }

private:
    std::unique_ptr<Network> inner_;
    ServiceNetwork& services_;
};

class ProducerService final : public WorkerService {
public:
    explicit ProducerService(const WorkerPort& port) : port_(port) {}

    Status configure(EngineHostOptions& options) override
    {
        if (!sourceOfKind(options.edge.schema, SourceKind::kPushed)) return {};
        options.partition->makeNetwork = [this, make = std::move(options.partition->makeNetwork)] {
            return std::make_unique<ReplyNetwork>(make(), port_.services);
        };
        listener_ = port_.services.listen(kProducerService, port_.strand,
                                          std::bind_front(&ProducerService::take, this));
        return {};
    }

private:
    void take(const ServicePeer& from, const SharedBytes& bytes) const
    {
        const std::optional<ProducerMessage> chunk = ProducerMessage::of(bytes);
        if (!chunk || from.partition != kNoPartition) return;
        port_.network.send(std::string(kRelayedProducer) + from.machine + '/' + chunk->producer,
                           kSourceDoor, Bytes(chunk->body));
    }

    WorkerPort port_;
    std::shared_ptr<void> listener_;
};

class ProducerRelay {
public:
    ProducerRelay(const MachineOptions& machine, std::uint32_t partitions, ZmqNetwork& wires,
                  ServiceNetwork& services)
        : machine_(machine), partitions_(partitions), wires_(wires), services_(services)
    {
    }
    ~ProducerRelay() { wires_.close(kRelayDoor); }
    ProducerRelay(const ProducerRelay&) = delete;
    ProducerRelay& operator=(const ProducerRelay&) = delete;

    Status start(const std::string& ofSource)
    {
        listener_ = services_.listen(kProducerService, strand_,
                                     std::bind_front(&ProducerRelay::reply, this));
        FS_TRY_STATUS(
            wires_.open(kRelayDoor, strand_, std::bind_front(&ProducerRelay::forward, this)));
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

private:
    Status listen(const std::string& endpoint)
    {
        return wires_.listen(endpoint, kRelayDoor, producerBounds());
    }

    void listenLater(const std::string& endpoint)
    {
        strand_.postAfter(kListenAgain, [this, endpoint] {
            if (!listen(endpoint).ok()) return listenLater(endpoint);
            machine_.log(LogLevel::kInfo,
                         {LogTopic::kMachine, "machine: listening for producers at " + endpoint});
        });
    }

    void forward(const std::string& producer, const SharedBytes& chunk) const
    {
        const Result<Message> decoded = decode(chunk);
        const auto* const produce = decoded.ok() ? std::get_if<Produce>(&*decoded) : nullptr;
        // Partition 0 answers what is not a chunk.
        const std::uint64_t partition = produce == nullptr ? 0 : produce->producer % partitions_;
        services_.send({{}, static_cast<std::uint32_t>(partition)}, kProducerService,
                       ProducerMessage{producer, chunk}.pack());
    }

    void reply(const ServicePeer& from, const SharedBytes& message) const
    {
        const std::optional<ProducerMessage> receipt = ProducerMessage::of(message);
        if (!receipt) return;
        const Result<Message> decoded = decode(receipt->body);
        const auto* const produced = decoded.ok() ? std::get_if<Produced>(&*decoded) : nullptr;
        if (produced != nullptr && produced->producer % partitions_ == from.partition)
            wires_.send(kRelayDoor, receipt->producer, Bytes(receipt->body));
    }

    const MachineOptions& machine_;
    std::uint32_t partitions_;
    ZmqNetwork& wires_;
    ServiceNetwork& services_;
    std::shared_ptr<void> listener_;
    StrandThread strand_{"fs-producers"};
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

Result<std::shared_ptr<void>> openProducerRelay(const MachineOptions& machine,
                                                const Membership& here, const RunWords& words,
                                                ZmqNetwork& wires, ServiceNetwork& services)
{
    if (!here.self.is(MachineRole::kEdge)) return std::shared_ptr<void>();
    const std::optional<std::string> endpoint = producerEndpointOf(words);
    if (!endpoint) return std::shared_ptr<void>();
    const auto relay =
        std::make_shared<ProducerRelay>(machine, here.roster.partitions, wires, services);
    FS_TRY_STATUS(relay->start(*endpoint));
    return std::shared_ptr<void>(relay);
}

std::unique_ptr<WorkerService> makeProducerService(const WorkerPort& port)
{
    return std::make_unique<ProducerService>(port);
}

}  // namespace foreshard
