#pragma once
// Coordinator runs on the leader of a cluster for one term. It commits the decisions of
// CoordinatorCore, sends the table to the agents, and answers clients. No record passes through the
// coordinator. Lives on the machine's strand.
#include "engine/cluster/membership/audit_log.h"
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/cluster/partition/coordinator/client_sessions.h"
#include "engine/cluster/partition/coordinator/coordinator_core.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"
#include "engine/control/cluster_driver.h"

namespace foreshard {

// Which of the cluster's jobs a coordinator is for. All of it outlives the coordinator.
struct CoordinatorScope {
    JobLoads* loads = nullptr;
    // The highest number of a status, event or savepoint round of the machine's earlier
    // coordinators. Lower ones are ignored, and a coordinator may be replaced within a term.
    std::uint64_t* lastSeq = nullptr;
    // Of a job that a statement has created. Null: the deployed job, with the keeper's roster.
    const Roster* roster = nullptr;
    // Of the deployed job. Sees each authorized command first, and takes those for other jobs.
    std::function<Result<bool>(const std::string& client, const Command&)> divert = {};
    AdvanceJob advance = {};
};

class Coordinator {
public:
    // Uses `member`, `machines`, `machineAdmin`, `balance`, `log` and `onHistory` of the options.
    // REQUIRES: keeper.isReady().
    static Result<std::unique_ptr<Coordinator>> start(Env env, RosterKeeper& keeper,
                                                      const ControlOptions& options,
                                                      std::uint32_t awaitedMachines,
                                                      CoordinatorScope scope);
    // Call once, right after start(). `network` outlives this object.
    void serve(ServiceNetwork& network, const std::vector<MakeCoordinatorService>& services);
    ~Coordinator();
    Coordinator(const Coordinator&) = delete;
    Coordinator& operator=(const Coordinator&) = delete;

    // A proposal has failed, so the draft is ahead of the log: replace this object.
    bool hasFailed() const { return failed_; }
    // For RosterKeeper::NodeRules.
    bool drain(const Machine& machine);
    // For a command that another coordinator has authorized. The client gets the reply.
    Status dispatch(const std::string& from, const Command& command);
    // The same without a reply, for a command on machines.
    void repeat(const Command& command) { static_cast<void>(core_.execute(command)); }
    void note(const Say& event);
    void audit(const std::string& text, const std::string& actor = {});
    void refused(const std::string& text);
    // Empty until the agents have reported, because the totals would be too low.
    std::optional<ClusterSnapshot> snapshot();

private:
    Coordinator(Env env, RosterKeeper& keeper, const ControlOptions& options, PartitionTable table,
                std::uint32_t awaitedMachines, CoordinatorScope scope);
    const Roster& roster() const { return scope_.roster ? *scope_.roster : keeper_.roster(); }
    void tick();
    void decide();
    bool hasStatus() const;
    void commit(const std::function<void()>& then = {});
    void sendTable(const CoordinatorView::Host& host);
    void fromAgent(const std::string& machine, const SharedBytes& bytes);
    void fromWorker(ServiceNetwork& network, const ServicePeer& from, const SharedBytes& bytes);
    void fromClient(const std::string& from, const char* door, const SharedBytes& bytes);
    Status authorize(const std::string& from, Command& command);
    void perform(Effects effects);
    void record(const HistoryEvent& event);

    Env env_;
    RosterKeeper& keeper_;
    const ControlOptions& options_;
    CoordinatorScope scope_;
    CoordinatorView view_;
    CoordinatorCore core_;
    ClientSessions clients_;
    ClusterDriver machines_;
    AuditLog audit_{*options_.member};
    BoundedRing<EventSnapshot> events_{256};
    std::vector<DrillSnapshot> drills_;
    RunningTime running_;
    Instant began_;
    Nanos settledAt_{0};  // when no version of the table was waiting for its commit
    std::uint64_t ticks_ = 0;
    struct {
        std::uint64_t snapshot;
        std::uint64_t event;
    } seqs_;
    struct {
        std::uint64_t count = 0;
        Instant nextEvent;
    } refusals_;
    bool failed_ = false;
    struct {
        std::vector<std::unique_ptr<CoordinatorService>> all;
        std::vector<std::shared_ptr<void>> listeners;
    } services_;
    Lifetime lifetime_;
};

// As the control log has it; without rows if none is stored.
Result<PartitionTable> storedPartitionTable(const ControlState& state);

}  // namespace foreshard
