#pragma once
// EngineAlerts gives the status of an engine in one process to an AlertMonitor, once a second.
#include "engine/job/assembly/engine_parts.h"
#include "engine/server/alerts/alert_settings.h"

namespace foreshard {

class AlertMonitor;

class EngineAlerts {
public:
    // Connects itself to `control`.
    EngineAlerts(const AlertSettings& settings, ControlOptions& control);
    // Before the engine's network is destroyed.
    ~EngineAlerts();
    EngineAlerts(const EngineAlerts&) = delete;
    EngineAlerts& operator=(const EngineAlerts&) = delete;

    // Borrows the parts until stop().
    void start(EngineParts& parts);
    // Call after the engine's strands have stopped. Waits for the notification of a failure.
    void stop(const Status& outcome);

private:
    void look();

    std::unique_ptr<AlertMonitor> monitor_;
    std::string dataDirectory_;
    bool notifies_;
    bool hasMembers_;
    std::atomic<EngineParts*> parts_{nullptr};
    Instant startedAt_;
    std::atomic<Instant> answeredAt_;
    std::atomic<Instant> nextLookAt_;
};

}  // namespace foreshard
