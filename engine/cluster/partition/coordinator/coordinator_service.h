#pragma once
// A part of the coordinator with a protocol of its own. It lives on the machine's strand, for one
// term. What must survive the term belongs in a blob of the control log.
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/cluster/partition/coordinator/client_sessions.h"
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/common/model/status/history.h"

namespace foreshard {

// Commits a step of the job's change of generation. The second argument is called afterwards, also
// if that has failed.
using AdvanceJob = std::function<void(const GenerationAsked&, std::function<void()>)>;

// All of it outlives the service.
struct CoordinatorPort {
    Env env;
    ServiceNetwork& services;
    const CoordinatorView& view;
    RosterKeeper& keeper;
    ReplicatedLog& log;
    ClientSessions& clients;
    std::function<void(const Say&)> note;
    // As CoordinatorCore::execute(); the change is committed with the next tick.
    std::function<Result<std::string>(const Command&)> execute;
    // REQUIRES: view.isComplete(), and every service hasStatus().
    std::function<ClusterSnapshot()> status = {};
    // Moves the machine's work away for the next few seconds.
    std::function<void(const Machine&)> drain = {};
    // Whether overloaded partitions receive guests, whatever the balance mode is.
    std::function<void(bool)> lendMachines = {};
    std::function<void(const std::string& text, const std::string& actor)> audit = {};
    // The membership list, with the settings and the generation of the coordinator's job.
    std::function<const Roster&()> job = {};
    AdvanceJob advance = {};
    std::uint64_t* lastSeq = nullptr;  // see CoordinatorScope
};

class CoordinatorService {
public:
    virtual ~CoordinatorService() = default;

    // Ten times a second, once the view is complete.
    virtual void tick() {}
    // An authorized command, before the coordinator looks at it. False: it is not for this service.
    // After true, the service replies through CoordinatorPort::clients; an error is the reply.
    virtual Result<bool> take(const std::string& /*client*/, const Command& /*command*/)
    {
        return false;
    }
    // Each event of the coordinator, with its number.
    virtual void noted(std::uint64_t /*seq*/, const HistoryEvent& /*event*/) {}
    // False: the status of the cluster cannot be completed yet.
    virtual bool hasStatus() const { return true; }
    // Adds to the status of the cluster.
    virtual void complete(ClusterSnapshot& /*status*/) {}
};

using MakeCoordinatorService =
    std::function<std::unique_ptr<CoordinatorService>(const CoordinatorPort&)>;

}  // namespace foreshard
