#pragma once
// ServiceNetwork connects the instances of a service on the machines and in the workers of a
// cluster. Every process has one. A message may be lost, late or doubled. Any thread may call.
//
// The sender's machine is proven. Only machines with the role control or predictor can send without
// a partition, except to read views or the catalog, to deliver a log, or within another job; a
// receiver that expects a partition's owner compares the machine with the table.
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/common/env/env.h"
#include "engine/common/model/scaling/partition_table.h"

#include <atomic>
#include <map>

namespace foreshard {

class ServiceNetwork {
public:
    using Handler = std::function<void(const ServicePeer& from, const SharedBytes& message)>;

    // `route` must not block.
    explicit ServiceNetwork(std::function<void(Routed)> route) : route_(std::move(route)) {}

    // The handler runs on `strand` until the result is destroyed, which must happen on that strand.
    [[nodiscard]] std::shared_ptr<void> listen(const std::string& service, Strand& strand,
                                               Handler handler);
    void send(ServicePeer to, std::string service, SharedBytes message) const;
    // For the host of this object. Drops a message for which nobody listens.
    void deliver(Routed routed);

private:
    struct Listener {
        Strand* strand = nullptr;
        std::weak_ptr<Handler> handler;
    };
    using Listeners = std::map<std::string, Listener>;

    std::function<void(Routed)> route_;
    // Replaced as a whole, because it changes rarely and every message reads it.
    AtomicSharedPtr<const Listeners> listeners_{std::make_shared<Listeners>()};
};

// Between a guest's node and the owner: MachineMessage.
inline constexpr char kNodeService[] = "node";
// ViewMessage, between any machine and the owners.
inline constexpr char kViewService[] = "views";
// The messages of the jobs that statements have created: engine/cluster/jobs/FORMAT.md.
inline constexpr char kJobTrafficService[] = "job-traffic";
inline constexpr char kCatalogOrderService[] = "catalog-orders";
inline constexpr char kCatalogService[] = "catalog";
// A CommandReply with a log, from any machine to the coordinator.
inline constexpr char kLogReplyService[] = "log-reply";
// GuestReport to the coordinator, and GuestWishes back.
inline constexpr char kGuestService[] = "guests";
// HandOver, from the owner to the target and from there to the coordinator.
inline constexpr char kHandOverService[] = "hand-over";

}  // namespace foreshard
