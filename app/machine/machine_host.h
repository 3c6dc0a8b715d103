#pragma once
// MachineHost is one machine of a cluster in this process: its door, its copy of the control log,
// its node and predictor as its roles say, and, once it leads, the engine. It is never taken apart:
// a leader that is deposed starts its process anew, and an end is an exit. So nothing of an old
// lead can act, and every start of an engine is the one that follows a crash.
//
// Called on one thread, which may wait.
#include "app/machine/cluster_options.h"
#include "app/machine/leader_admin.h"
#include "app/machine/machine_folder.h"
#include "app/machine/machine_node.h"
#include "app/machine/machine_pool.h"
#include "app/machine/machine_setup.h"
#include "app/machine/outage_watch.h"
#include "app/monitor/engine_monitor.h"
#include "engine/cluster/membership/audit_log.h"
#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/storage/control_log/control_member.h"
#include "engine/cluster/etcd/etcd_member.h"
#include "engine/cluster/replica/replica_keeper.h"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace foreshard {

class MachineHost {
public:
    // Locks the folder and begins to speak. Also after an error the process must end by _exit.
    static Result<MachineHost*> start(MachineOptions options);

    // To be called again and again; starts the engine when its time has come. An error ends the
    // machine. False: it has left the cluster.
    Result<bool> step();
    // Drains the node or hands the lead on, and says farewell, or, as the only edge, lets the
    // engine end well.
    Status stop();

private:
    // Of a machine with kControl; on control's strand.
    struct Member : MemberLog {
        StrandThread strand{"fs-control"};
        std::optional<Env> env;
        std::unique_ptr<RosterKeeper> keeper;
        std::atomic<bool> leads{false};
        std::optional<AuditLog> audit;  // while it leads
        std::vector<std::pair<WallMillis, std::string>>
            untold;  // audit lines that wait for an engine

        AuditLog& auditLog() { return audit ? *audit : audit.emplace(*log); }
    };
    // Of a machine with kEdge.
    struct Edge {
        std::unique_ptr<ReplicaKeeper> replica;
        std::atomic<bool> began{false};  // to take over: the lead must not end from here on
        Roster roster;                   // of that moment
        std::unique_ptr<NodeSeats> seats;
        std::unique_ptr<MachinePool> pool;
        std::optional<LeaderAdmin> admin;
        std::atomic<EngineHost*> engine{nullptr};
        std::unique_ptr<EngineMonitor> monitor;
        std::atomic<std::chrono::steady_clock::time_point> auditWritten{};
        OutageWatch outage;
        ReplicaKnown known;  // when it began
        BoxEnds boxEnds;     // likewise
        // Follows the newest committed roster.
        std::atomic<bool> writesColumns{false};
    };
    struct Predictor {
        StrandThread strand{"fs-predictor"};
        SideThread model{"fs-model", "the model"};
        SideThread learner{"fs-learner", "the online model"};
        SideThread advisor{"fs-advisor", "the capacity forecast"};
        std::unique_ptr<PredictorService> service;
    };

    explicit MachineHost(MachineOptions options) : options_(std::move(options)) {}
    Status open();
    Status openDoor();
    Status openMember();
    Status openEdge();
    void openPredictor();
    Status takeNews();
    void onLead(bool leads);
    Status lead();
    // On control's strand.
    bool givesWay();
    Status startEngine(Term term);
    void letNodesIn(Term term, EngineHost& engine);
    Result<EngineHostOptions> engineOptions(const Roster& roster) const;
    void audit(const std::string& text);
    void tellAudit();
    void awaitAudit() const;
    void refused(const std::string& text);

    MachineOptions options_;
    Membership now_;  // as it is on the disk, or should be
    std::shared_ptr<void> lock_;
    std::shared_ptr<PosixDisk> disk_ = std::make_shared<PosixDisk>();
    SystemRandom random_;
    std::shared_ptr<ZmqNetwork> wires_;
    RosterFollower follower_;
    StrandThread doorStrand_{"fs-door"};
    std::optional<Env> doorEnv_;
    std::unique_ptr<MachineDoor> door_;
    std::unique_ptr<Member> member_;
    std::unique_ptr<Edge> edge_;
    std::unique_ptr<MachineNode> node_;
    std::unique_ptr<Predictor> predictor_;
    std::atomic<bool> stopping_{false};
    std::mutex mutex_;                          // guards refusedAt_
    std::map<std::string, Instant> refusedAt_;  // when it was last said
};

}  // namespace foreshard
