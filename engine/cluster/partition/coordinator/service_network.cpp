#include "engine/cluster/partition/coordinator/service_network.h"

namespace foreshard {

std::shared_ptr<void> ServiceNetwork::listen(const std::string& service, Strand& strand,
                                             Handler handler)
{
    auto kept = std::make_shared<Handler>(std::move(handler));
    const std::lock_guard lock(mutex_);
    Listener& listener = listeners_[service];
    FS_CHECK(listener.handler.expired());
    listener = {&strand, kept};
    return kept;
}

void ServiceNetwork::send(ServicePeer to, std::string service, SharedBytes message) const
{
    route_({std::move(service), {}, std::move(to), std::move(message)});
}

void ServiceNetwork::deliver(Routed routed)
{
    const std::lock_guard lock(mutex_);
    const auto found = listeners_.find(routed.service);
    if (found == listeners_.end() || found->second.handler.expired()) return;
    found->second.strand->post([handler = found->second.handler, routed = std::move(routed)] {
        if (const auto take = handler.lock()) (*take)(routed.from, routed.message);
    });
}

}  // namespace foreshard
