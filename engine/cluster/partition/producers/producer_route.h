#pragma once
// Carries the chunks of producers from an edge machine to the owner of partition (producer id mod
// N), and the replies back. Neither side keeps state: a producer repeats what is not acknowledged,
// and the partition drops repeats. Opens no socket.
#include "engine/cluster/partition/coordinator/service_network.h"

namespace foreshard {

// Where an edge machine's network delivers what producers send.
inline constexpr char kRelayDoor[] = "door/producer-relay";

// The side of an edge machine.
class ProducerForwarder {
public:
    // Borrows both networks.
    ProducerForwarder(Network& producers, ServiceNetwork& services, std::uint32_t partitions)
        : producers_(producers), services_(services), partitions_(partitions)
    {
    }
    ~ProducerForwarder() { producers_.close(kRelayDoor); }
    ProducerForwarder(const ProducerForwarder&) = delete;
    ProducerForwarder& operator=(const ProducerForwarder&) = delete;

    Status start(Strand& strand);
    // Any thread.
    void setPartitions(std::uint32_t partitions) { partitions_ = partitions; }

private:
    void forward(const std::string& producer, const SharedBytes& chunk) const;
    void reply(const ServicePeer& from, const SharedBytes& message) const;

    Network& producers_;
    ServiceNetwork& services_;
    std::atomic<std::uint32_t> partitions_;
    std::shared_ptr<void> listener_;
};

// The side of a worker. Passes chunks to the edge on `engine` until the result is destroyed.
[[nodiscard]] std::shared_ptr<void> listenForChunks(ServiceNetwork& services, Strand& strand,
                                                    Network& engine);
// The engine's network, which sends replies to the machine at which their producer is connected.
std::unique_ptr<Network> withProducerReplies(std::unique_ptr<Network> engine,
                                             ServiceNetwork& services);

}  // namespace foreshard
