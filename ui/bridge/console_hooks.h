#pragma once
// What the pages of one cluster may ask of the console around them. Each hook may be empty. Qt
// thread only.
#include "ui/bridge/insight.h"

#include <QString>

namespace foreshard::ui {

// A cluster whose machines all run on this computer.
struct LocalClusterRequest {
    QString name = {};  // a number is appended if the name is taken
    int machines = 3;
    int partitions = 0;       // 0: one for each machine
    std::string sql = {};     // the job; may be empty
    std::string config = {};  // the text of a file for --config; may be empty
    QString startView = {};   // empty: the overview
};

struct ConsoleHooks {
    // Shows the progress or the error, and opens the cluster. Empty in a read-only console.
    std::function<void(const LocalClusterRequest&)> createLocalCluster = {};

    // The rest is set only for a local cluster, and takes the name of a machine.
    // Nothing: the machine has joined from elsewhere.
    std::function<std::optional<bool>(const std::string&)> isMachineRunning = {};
    std::function<Status(const std::string&)> killMachine = {};
    std::function<Work<bool>(const std::string&)> startMachine = {};
    std::function<Work<Bytes>(const MachineLogCommand&)> readStoredLog = {};
};

}  // namespace foreshard::ui
