#pragma once
// CommandCore answers commands: it refuses what cannot be, does what is one message or one entry of
// the log, and hands plans and restores to the parts that know them. It also knows who watches
// and who waits for a look-up. Pure: effects say what is to be done; see effects.h.
#include "engine/common/base/time.h"
#include "engine/control/drill_core.h"
#include "engine/control/plans/balancer.h"
#include "engine/control/plans/plan_commands.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/restore_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/engine_life.h"
#include "engine/control/view/tail_collector.h"
#include "engine/common/model/command.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace foreshard {

class CommandCore {
public:
    static constexpr std::size_t kCommandsWaitingMax = 64;  // for the control log
    static constexpr std::size_t kWatchersMax = 64;
    static constexpr std::size_t kLookUpsMax = 64;

    struct Parts {
        OwnershipCore& ownership;
        RestoreCore& restores;
        PlanCommands& plans;
        Balancer& balancer;
        DrillCore& drills;
    };

    // `firstId` numbers the look-ups: an answer to an earlier control must match none of them.
    CommandCore(const ControlView& view, const EngineLife& life, Parts parts, std::uint64_t firstId)
        : view_(view), life_(life), parts_(parts), tails_(firstId), nextId_(firstId)
    {
    }

    // Why `command` may not be done now, for reasons that hold for every command.
    Status admissible(const Command& command) const;
    void take(Instant now, const std::string& from, const Command& command, Effects& effects);
    void located(const LocateReply& reply, Effects& effects);
    TailCollector& tails() { return tails_; }
    // Outcome of an append with a ticket of this part.
    void committed(Instant now, std::uint64_t number, const Result<LogIndex>& index,
                   Effects& effects);
    struct Watcher {
        std::string name;
        bool whole = true;  // it needs a whole snapshot; else what has changed since the last one
    };
    // Those who have asked for snapshots lately. Each is to be sent one now.
    std::vector<Watcher> watchers(Instant now);

private:
    struct Asked {  // by whom, and what to say once it is done
        std::string from;
        Command command;
        std::string done;
        std::vector<ShardId> changed = {};  // their owners are to be told at once
    };
    struct Watching {
        Instant heard;  // last
        bool follows = false;
        bool whole = true;  // the next one that it gets
    };
    struct LookUp {
        std::string peer;
        std::uint64_t id = 0;  // the peer's number for the look-up
        Instant since;
    };

    Status knownShard(ShardId shard) const;
    void plan(Instant now, const std::string& from, const Command& command, Effects& effects);
    Result<std::string> member(const Command& command, const MemberCommand& member,
                               Effects& effects) const;
    Result<std::string> checkpoint(const Command& command, const CheckpointCommand& checkpoint,
                                   Effects& effects) const;
    void decide(Instant now, const std::string& from, const Command& command,
                const DecideCommand& decide, Effects& effects);
    Result<std::string> stop(const Command& command, Effects& effects) const;
    void balance(const std::string& from, const Command& command, BalanceMode mode,
                 Effects& effects);
    void interval(const std::string& from, const Command& command, const IntervalCommand& interval,
                  Effects& effects);
    void policy(const std::string& from, const Command& command, const PolicyCommand& policy,
                Effects& effects);
    void subscribe(Instant now, const std::string& from, const Command& command, Effects& effects);
    void follow(Instant now, const std::string& from, const Command& command,
                const FollowCommand& follow, Effects& effects);
    Result<std::uint64_t> beginLookUp(Instant now, const std::string& from, const Command& command);
    void readHistory(Instant now, const std::string& from, const Command& command,
                     Effects& effects);
    void lookUp(Instant now, const std::string& from, Command command, const char* reader,
                Effects& effects);
    void locate(Instant now, const std::string& from, const Command& command,
                const LocateCommand& locate, Effects& effects);
    void propose(Asked asked, AssignmentEntry entry, Effects& effects);
    void answer(const std::string& to, const Command& command, const Result<std::string>& outcome,
                Effects& effects) const;

    const ControlView& view_;
    const EngineLife& life_;
    Parts parts_;
    std::map<std::uint64_t, Asked> proposed_;
    std::map<std::uint64_t, LookUp> lookUps_;
    std::map<std::string, Watching> watchers_;
    TailCollector tails_;
    std::uint64_t nextId_;
    std::uint64_t nextTicket_ = 1;
};

}  // namespace foreshard
