#pragma once
// The folder of a local cluster: a data directory and a log for each machine, and the files of the
// private broker. docs/operating/clusters.md lists them. Starts no process.
#include "engine/server/machine/machine_folder.h"
#include "engine/server/services/local_service.h"

#include <memory>

namespace foreshard {

// What the machines' membership lists do not record.
struct LocalLayout {
    static constexpr std::uint32_t kMostMachines = 32;

    std::uint32_t machines = 0;
    std::string workingDirectory;  // where the job's relative paths start
};

struct StoredLocalCluster {
    LocalLayout layout;
    Roster roster;  // the newest of the machines' copies
};

struct LocalFolder {
    std::string path;  // absolute

    static std::string machineName(std::uint32_t index) { return 'm' + std::to_string(index); }
    MachineFolder machine(std::uint32_t index) const { return {path + '/' + machineName(index)}; }
    LocalService machineService(std::uint32_t index) const;
    bool hasJoined(std::uint32_t index) const;

    LocalService brokerService() const;
    std::string brokerStore() const { return path + "/nats"; }
    // Exists only if the cluster has a private broker.
    std::string brokerConfig() const { return path + "/nats.conf"; }
    // Closes the store to other users, if there is a private broker.
    Status prepareBrokerStore() const;

    // False if the folder is missing or empty. kInvalid: it has another purpose.
    Result<bool> isInUse() const;
    // Creates the folder, and waits for any other `start` or `stop` on it.
    Result<std::shared_ptr<void>> lock(const LocalControls& controls) const;
    // Nothing until the first machine has been created.
    Result<std::optional<StoredLocalCluster>> read() const;
    Status store(const LocalLayout& layout) const;
};

}  // namespace foreshard
