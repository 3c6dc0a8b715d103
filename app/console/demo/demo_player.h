#pragma once
// DemoPlayer is the demo's shop and operator. It produces events for the time that the engine's
// capacity clock shows, and sends the commands of DemoScript. It has its own thread and
// connections, and treats an embedded engine and a cluster alike.
#include "app/console/demo/demo_cluster.h"
#include "app/console/demo/demo_script.h"
#include "app/links/network_link.h"
#include "engine/connectors/source/shop_stream.h"
#include "engine/server/host/producer.h"

namespace foreshard {

class DemoPlayer {
public:
    struct Endpoints {
        std::string control;
        std::string input;
    };

    // `cluster` is null for an embedded engine.
    static Result<std::shared_ptr<DemoPlayer>> start(const Endpoints& endpoints,
                                                     std::unique_ptr<DemoCluster> cluster);
    ~DemoPlayer() { strand_.stop(); }

    // Any thread.
    ui::DemoState state() const;

private:
    void tick();
    Status play();
    Status produce(std::int64_t clockMs, Nanos elapsed);

    std::unique_ptr<DemoCluster> cluster_;
    std::unique_ptr<NetworkLink> link_;
    ZmqNetwork network_{WireSecurity{}};
    std::unique_ptr<Producer> producer_;
    ShopStream shop_{{}};
    DemoScript script_;
    std::optional<std::uint64_t> historyCommandId_;
    Instant playedAt_;
    double recordsDue_ = 0;
    std::uint64_t recordsSent_ = 0;
    mutable std::mutex mutex_;  // guards shown_
    ui::DemoState shown_ = script_.state();
    StrandThread strand_{"fs-demo"};
};

}  // namespace foreshard
