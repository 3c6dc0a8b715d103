#pragma once
// The data directory of a machine in a cluster: that of an engine, and beside it who the machine is
// (FORMAT.md of engine/cluster/membership). Any thread; every call reads or writes the files.
#include "engine/common/env/zmq/key_folder.h"
#include "engine/common/model/cluster.h"

#include <string>

namespace foreshard {

struct Membership {
    Roster roster;
    Machine self;
};

struct MachineFolder {
    std::string path;
    // Set in the folder of a job of the catalog, which has a roster but no keys.
    std::string machinePath = {};

    const std::string& home() const { return machinePath.empty() ? path : machinePath; }
    KeyFolder keys() const { return {home() + "/keys"}; }
    std::string rosterFile() const { return path + "/roster"; }
    std::string nodeData() const { return path + "/node"; }
    // Has the machine's copy of the cluster's control log.
    std::string logDirectory() const;
    std::string provisioner() const { return path + "/provisioner"; }
    // There since its copy of the control log was begun: a copy that is lost must not vote again.
    std::string memberMark() const { return path + "/member.begun"; }
    std::string leftMark() const { return path + "/LEFT"; }
    std::string drillMark() const { return path + "/DRILL"; }
    std::string localEndpoint() const { return "ipc://" + home() + "/ctl.sock"; }

    // Makes the folder and a key, or takes that of a join that has failed; gives the public one.
    // kBusy: it has other files.
    Result<std::string> prepare() const;
    Result<std::string> ensureKey() const;  // the same, whatever files it has
    // kInvalid: it is of no machine, or of one that has left. kCorrupt.
    Result<Membership> read() const;
    // The Command::job of the job in this folder.
    std::string jobAddress() const;
    // And lets its machines in.
    Status keep(const Roster& roster) const;
    // Moves the cluster's control log into a folder of its own, and leaves a copy for the job of an
    // undivided cluster that is being converted. May be repeated. REQUIRES: the log is closed.
    Status separateLog() const;
};

// Fills in the host name where the machine has no name or host.
Machine withHostDefaults(Machine machine);

// How a machine with kControl is dialed, and the role that its key has.
std::string endpointOf(const KeyFolder& keys, const Machine& machine);
PeerRole peerRoleOf(const Machine& machine);

}  // namespace foreshard
