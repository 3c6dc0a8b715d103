#pragma once
// What the New cluster dialog asks for, and what it is told about the progress. Values only.
#include <QString>

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard::ui {

// Also the name of a folder, whose path must fit into a socket address.
inline constexpr char kClusterNamePattern[] = "[A-Za-z0-9][A-Za-z0-9_-]{0,31}";

struct NewCluster {
    QString name = {};
    int machines = 3;
    // HOST:PORT. If set, only the first machine is created, and the others join from elsewhere.
    std::string address = {};
    std::string broker = {};       // --replica
    std::string checkpoints = {};  // --checkpoints
};

enum class ClusterTask : std::uint8_t {
    kNone,
    kStarting,
    kStopping,
    kDeleting
};

struct LocalClusterStatus {
    ClusterTask task = ClusterTask::kNone;
    int machines = 0;  // on this computer
    int running = 0;
    std::optional<bool> broker = {};  // whether the private broker runs, if there is one
    bool isDistributed = false;       // it may have machines on other computers
    std::string error = {};           // of the last task
    std::string joinToken = {};       // a secret; only after a creation with an address

    bool isStopped() const { return running == 0 && !isDistributed; }
};

}  // namespace foreshard::ui
