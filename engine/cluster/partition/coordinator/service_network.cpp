#include "engine/cluster/partition/coordinator/service_network.h"

namespace foreshard {

std::shared_ptr<void> ServiceNetwork::listen(const std::string& service, Strand& strand,
                                             Handler handler)
{
    auto kept = std::make_shared<Handler>(std::move(handler));
    for (std::shared_ptr<const Listeners> seen = listeners_.load();;) {
        auto changed = std::make_shared<Listeners>(*seen);
        Listener& listener = (*changed)[service];
        FS_CHECK(listener.handler.expired());
        listener = {&strand, kept};
        if (listeners_.compareExchange(seen, std::move(changed))) return kept;
    }
}

void ServiceNetwork::send(ServicePeer to, std::string service, SharedBytes message) const
{
    route_({std::move(service), {}, std::move(to), std::move(message)});
}

void ServiceNetwork::deliver(Routed routed)
{
    const std::shared_ptr<const Listeners> listeners = listeners_.load();
    const auto found = listeners->find(routed.service);
    if (found == listeners->end() || found->second.handler.expired()) return;
    found->second.strand->post([handler = found->second.handler, routed = std::move(routed)] {
        if (const auto take = handler.lock()) (*take)(routed.from, routed.message);
    });
}

}  // namespace foreshard
