#pragma once
// RosterKeeper keeps the roster in the control log. Where its member leads, it answers who wants it
// changed, and makes the members of the Raft log those of the roster: a machine is in the roster
// before it learns and votes, and until it votes no more, so that a majority can always be reached.
// A lead that falls to a machine that may not lead is handed on. Lives on the strand of the
// log's member.
#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/slowdown.h"
#include "engine/storage/consensus/raft_member.h"
#include "engine/storage/control_log/replicated_log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/cluster.h"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class RosterKeeper {
public:
    struct Options {
        Machine self;
        Roster roster;               // as this machine has it; the first one begins the log with it
        RaftMember* raft = nullptr;  // null: the log has no members of its own to look after
        std::function<void()> resign = {};                  // without `raft`: gives the lead up
        std::function<void(const Roster&)> committed = {};  // a newer one
        std::function<void(const std::string& to, RosterAnswered)> answer = {};
        std::function<void(const std::string&)> audit = {};    // who has changed what
        std::function<void(const std::string&)> refused = {};  // who has tried
    };

    // Of a leader whose engine runs.
    struct NodeRules {
        // Drains the machine's node; true once the machine may leave.
        std::function<bool(const Machine&)> drain;
        // Such a machine may come back with an empty disk, and then replaces its old entry.
        std::function<bool(const Machine&)> isProvisioned;
    };

    // `log` outlives it.
    RosterKeeper(Strand& strand, ReplicatedLog& log, Options options);

    void lead(bool leads) { leads_ = leads; }
    void setNodeRules(NodeRules rules) { nodeRules_ = std::move(rules); }
    // It leads, and the log has a roster and all that was ever committed on this disk.
    bool isReady() const;
    const Machine& self() const { return options_.self; }
    // Of the log. REQUIRES: isReady() has been true.
    const Roster& roster() const { return *logged_; }
    void ask(const std::string& from, const std::string& key, const RosterAsked& asked);
    // Asks on behalf of this machine, repeatedly until there is an answer or `timeout` is over.
    void request(RosterWish wish, Nanos timeout, std::function<void(const Status&)> done);
    // For a step of a conversion. Does nothing if the log has another version by now, or is about
    // to get one.
    void replace(Roster changed);
    // Whether the other voters that are reachable would be a majority after this machine has left.
    Status checkMajority(const Machine& without) const;
    void saw(std::vector<MachineSnapshot> machines);
    const std::vector<MachineSnapshot>& machines() const { return machines_; }
    // Also stretches the election timeout.
    void setSlowdowns(Slowdowns slowdowns);
    const Slowdowns& slowdowns() const { return slowdowns_; }
    // Asks another machine to lead, one that `fits` if that is set. False: none is there.
    bool handOver(const std::function<bool(const MachineSnapshot&)>& fits = {});

private:
    struct Request {
        RosterWish wish;
        Instant until;
        std::function<void(const Status&)> done;
    };

    void tick();
    void repeatRequests();
    void answer(const std::string& to, const RosterAnswered& answered);
    void readLog();
    void propose(const Roster& roster, std::function<void()> done);
    Roster withoutPredecessor(const RosterWish& wish) const;
    // True once the machine is no member of the Raft log, for good.
    bool letGo(const Machine& machine);
    void settleMembers();
    void upgradeFormat();

    Strand& strand_;
    ReplicatedLog& log_;
    Options options_;
    std::optional<NodeRules> nodeRules_;
    Bytes sealed_;  // of logged_
    std::optional<Roster> logged_;
    std::vector<MachineSnapshot> machines_;
    Slowdowns slowdowns_;
    std::map<std::uint64_t, Request> requests_;
    std::uint64_t lastRequest_ = 0;
    bool leads_ = false;
    bool proposing_ = false;
    Instant lettingGoUntil_;  // nobody is made a member meanwhile
    Lifetime lifetime_;
};

}  // namespace foreshard
