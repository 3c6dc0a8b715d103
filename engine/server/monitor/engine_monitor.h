#pragma once
// EngineMonitor looks at an engine about once a second, on a thread of its own, and tells those who
// watch it: a MetricsServer, and systemd where that has started the program (sd_notify(3)). The
// watchdog is fed only when the strands of control and edge have both answered; control in turn
// watches the nodes. An engine that waits for a source, a sink or room on its disk is alive: a new
// start would not help it.
#include "engine/server/host/engine_host.h"
#include "engine/server/monitor/metrics_page.h"
#include "engine/server/monitor/metrics_server.h"

#include <memory>

namespace foreshard {

class EngineMonitor {
public:
    // Null when nobody watches. `metrics` may be null; it outlives the monitor, and `engine` is not
    // closed before the monitor has gone.
    static std::unique_ptr<EngineMonitor> start(EngineHost& engine, MetricsServer* metrics);
    EngineMonitor(EngineHost& engine, MetricsServer* metrics);
    // Tells systemd that the program is ending.
    ~EngineMonitor();
    EngineMonitor(const EngineMonitor&) = delete;
    EngineMonitor& operator=(const EngineMonitor&) = delete;

private:
    void look();
    void tellService(const ClusterSnapshot& snapshot);
    void onEdgeAnswer();

    EngineHost& engine_;
    MetricsServer* metrics_;
    ProcessFacts process_;
    Nanos watchdog_;      // 0: there is none
    bool ready_ = false;  // as systemd was told
    bool stopping_ = false;
    StrandThread strand_{"fs-monitor"};
};

}  // namespace foreshard
