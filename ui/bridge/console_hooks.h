#pragma once
// What the pages of one cluster may ask of the console around them. Each hook may be empty. Qt
// thread only.
#include "ui/bridge/insight.h"

#include <QString>

namespace foreshard::ui {

struct ConsoleHooks {
    // Closes the demo at the next turn of the event loop, and opens this one.
    std::function<void(const QString& scenario)> openDemo = {};
    // Replaces this view by that of a job of the catalog, or with an empty name by that of the
    // deployed job. Takes effect at the next turn of the event loop.
    std::function<void(const QString& name)> openJob = {};

    // The rest is set only for a local cluster, and takes the name of a machine.
    // Nothing: the machine has joined from elsewhere.
    std::function<std::optional<bool>(const std::string&)> isMachineRunning = {};
    std::function<Work<bool>(const std::string&)> killMachine = {};
    std::function<Work<bool>(const std::string&)> startMachine = {};
    std::function<Work<Bytes>(const MachineLogCommand&)> readStoredLog = {};
};

}  // namespace foreshard::ui
