#include "engine/cluster/partition/producers/producer_route.h"

#include "engine/common/wire/senders.h"

namespace foreshard {
namespace {

constexpr char kProducerService[] = "producers";
// The prefix of "MACHINE/PRODUCER", which is a producer's name at the edge of a partition.
constexpr std::string_view kRelayedProducer = "peer:producer/";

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

}  // namespace

Status ProducerForwarder::start(Strand& strand)
{
    listener_ = services_.listen(kProducerService, strand,
                                 std::bind_front(&ProducerForwarder::reply, this));
    return producers_.open(kRelayDoor, strand, std::bind_front(&ProducerForwarder::forward, this));
}

void ProducerForwarder::forward(const std::string& producer, const SharedBytes& chunk) const
{
    const Result<Message> decoded = decode(chunk);
    const auto* const produce = decoded.ok() ? std::get_if<Produce>(&*decoded) : nullptr;
    // Partition 0 answers what is not a chunk.
    const std::uint64_t partition = produce == nullptr ? 0 : produce->producer % partitions_;
    services_.send({{}, static_cast<std::uint32_t>(partition)}, kProducerService,
                   ProducerMessage{producer, chunk}.pack());
}

void ProducerForwarder::reply(const ServicePeer& from, const SharedBytes& message) const
{
    const std::optional<ProducerMessage> receipt = ProducerMessage::of(message);
    if (!receipt) return;
    const Result<Message> decoded = decode(receipt->body);
    const auto* const produced = decoded.ok() ? std::get_if<Produced>(&*decoded) : nullptr;
    if (produced != nullptr && produced->producer % partitions_ == from.partition)
        producers_.send(kRelayDoor, receipt->producer, Bytes(receipt->body));
}

std::shared_ptr<void> listenForChunks(ServiceNetwork& services, Strand& strand, Network& engine)
{
    const auto take = [&engine](const ServicePeer& from, const SharedBytes& bytes) {
        const std::optional<ProducerMessage> chunk = ProducerMessage::of(bytes);
        if (!chunk || from.partition != kNoPartition) return;
        engine.send(std::string(kRelayedProducer) + from.machine + '/' + chunk->producer,
                    kSourceDoor, Bytes(chunk->body));
    };
    return services.listen(kProducerService, strand, take);
}

std::unique_ptr<Network> withProducerReplies(std::unique_ptr<Network> engine,
                                             ServiceNetwork& services)
{
    return std::make_unique<ReplyNetwork>(std::move(engine), services);
}

}  // namespace foreshard
