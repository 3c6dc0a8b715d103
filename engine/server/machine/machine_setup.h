#pragma once
// What every machine has: options, endpoints, the copy of the control log, and the stored
// membership list.
#include "engine/cluster/etcd/etcd_member.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/machine/machine_folder.h"
#include "engine/server/monitor/metrics_server.h"
#include "engine/storage/control_log/control_member.h"

#include <set>

namespace foreshard {

namespace pg {
class Server;
}

struct MachineOptions {
    MachineFolder folder;
    std::string bind;       // where it listens for machines; empty: the address in the roster
    std::string listen;     // for clients on other machines; may be empty
    std::string producers;  // where it listens for them; empty: where the source says
    MetricsServer* metrics = nullptr;
    pg::Server* pgServer = nullptr;
    std::uint32_t protocol = kProtocol;
    bool elastic = false;  // see elastic_machine.h
    Nanos drainTimeout{0};
    std::string job;  // the name of the catalog's job whose folder this is; empty: the machine's
    std::function<bool()> stopAsked;  // does not wait
    LogSink log;                      // on any thread
    bool verbose = false;
    bool refusesTasks = false;          // see engine/server/deploy/task_runner.h
    std::uint32_t awaitedMachines = 0;  // see MachineWait
};

Status checkListen(const MachineOptions& options, const Machine& self);
Status listenAsMachine(ZmqNetwork& wires, const MachineOptions& options, const Machine& self);
bool isRemoved(const MachineFolder& folder, const Membership& now);
// Blocks. False after `patience`.
bool waitUntil(Nanos patience, const std::function<bool()>& isSo);

struct MemberLog {
    // On the strand of `env`, where the callbacks run too. `machine` outlives the log.
    Status open(Env& env, const MachineOptions& machine, const Membership& now,
                const std::function<void(bool)>& leads,
                const std::function<void(const Error&)>& failed);

    std::unique_ptr<ControlMember> raft;  // or
    std::unique_ptr<EtcdMember> etcd;
    ReplicatedLog* log = nullptr;
};

// Passes membership lists and failures from the strands to the main thread, which may block.
class RosterFollower {
public:
    // Any thread.
    void offer(const Roster& roster);
    void fail(const Error& error);
    // Stores the newest list, updates `now` and dials new control machines. Returns the first
    // failure.
    Status follow(const MachineFolder& folder, ZmqNetwork& wires, Membership& now);
    // Passes a refusal by the network to `report` on `strand`, unless the key belongs to a machine
    // that has just joined and connected before its key was in the allow-list. Any thread.
    void reportRefusal(Strand& strand, const KeyRefusal& refusal,
                       const std::function<void(const std::string&)>& report);

private:
    bool isMemberKey(const std::string& key);

    std::set<std::string> dialed_;
    std::uint64_t dialedVersion_ = 0;
    std::mutex mutex_;  // guards the rest
    std::optional<Roster> offered_;
    std::optional<Error> failure_;
};

}  // namespace foreshard
