#pragma once
// What stands behind one open entry of the console.
#include "engine/server/host/engine_host.h"
#include "engine/server/host/scenario_player.h"
#include "ui/bridge/engine_bridge.h"

#include <QTemporaryDir>

#include <memory>
#include <string>

namespace foreshard {

// Each member may use those above it. The first four belong to the demo.
struct Backend {
    std::unique_ptr<QTemporaryDir> folder;
    std::unique_ptr<EngineHost> engine;
    std::unique_ptr<ScenarioPlayer> scenario;
    std::shared_ptr<QObject> story;
    std::unique_ptr<ui::EngineLink> link;
    std::unique_ptr<ui::EngineBridge> bridge;
    bool modelWaits = false;  // the console starts the predictor after the window has painted
    std::string data = {};    // the data directory, when it is on this machine
};

}  // namespace foreshard
