#pragma once
// ClusterDriver is the part of control that acts on a replicated log and its machines. It records
// the leaders' terms, transfers leadership, runs a cluster's failover drill, and adds and removes
// machines. It knows nothing about shards. Lives on the control strand.
#include "engine/common/env/env.h"
#include "engine/control/control_options.h"
#include "engine/control/view/effects.h"
#include "engine/storage/control_log/leader_history.h"

#include <functional>
#include <string>

namespace foreshard {

class ClusterDriver {
public:
    using Perform = std::function<void(Effects)>;

    // REQUIRES: options.member leads.
    ClusterDriver(Strand& strand, const ControlOptions& options, Perform perform);

    // Records this term, and reports the drill that ended the previous one.
    void start();
    // False: the command is for ControlCore, which also refuses a stale one.
    bool take(const std::string& from, const Command& command);
    const std::vector<LeaderTerm>& terms() const { return history_.terms; }

private:
    Status checkTransfer(std::uint32_t member) const;
    Status checkLeaderChange(std::optional<std::uint32_t> successor) const;
    Result<std::string> transfer(std::uint32_t member, bool dryRun);
    Result<std::string> failOver(bool dryRun);
    void reportDrill(const LeaderHistory& stored);
    void invite(const std::string& from, const Command& command);
    Result<std::string> remove(const std::string& machine, bool dryRun);
    void reply(const std::string& to, const Command& command, const Result<std::string>& outcome,
               std::string token = {});
    void warn(EventCode code, const std::string& text);

    Strand& strand_;
    const ControlOptions& options_;
    ReplicatedLog& log_;
    Perform perform_;
    LeaderHistory history_;
    bool changingLeader_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
