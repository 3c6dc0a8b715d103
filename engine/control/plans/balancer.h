#pragma once
// Balancer looks for a node that is about to have more to do than it can, and has shards moved or
// split, or the records of one key dealt out, before records wait. What it finds is a proposal: in
// mode `auto` it asks for the plan as an operator would, otherwise somebody accepts or rejects it.
// What it has split it merges again, one shard after the other, when nothing has been busy for
// long. Each gets a verdict: what the busiest node has to do a while later, beside what it would
// have with the shards where they were. When the last plans together have brought nothing it only
// proposes from then on. While no node has too much to do, a shard that would be away for longer
// than promised gets a standby, and a node that is back without its shards gets its part again.
//
// It decides nothing while a figure is missing or old, or while nodes or shards come back; a need
// must last, after a plan it rests, and a shard that it has moved stays for a while. How long each
// of that lasts was tried on recorded and generated loads: see `bench reshard`. Pure.
#include "engine/common/base/time.h"
#include "engine/control/plans/lookahead.h"
#include "engine/control/plans/plan_trust.h"
#include "engine/control/plans/planner.h"
#include "engine/control/plans/standby_advice.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/load_tracker.h"
#include "engine/common/model/command.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

class Balancer {
public:
    static constexpr Nanos kLookEvery = 500ms;
    static constexpr Ppm kFull = 800'000;   // a node that is forecast to have so much is helped
    static constexpr Ppm kWorth = 100'000;  // that a plan must take off the busiest node
    static constexpr Nanos kLasts = 1s;     // the need, before anything is done
    static constexpr Nanos kStays = 15s;    // a shard that was moved
    static constexpr Nanos kWithdrawnAfter = 2s;  // of figures that do not hold
    static constexpr Nanos kJudgedAfter = 5s;
    static constexpr Ppm kIdle = 300'000;    // no node has so much to do
    static constexpr Nanos kIdleFor = 5min;  // before a shard is given up, and between two
    static constexpr Nanos kBetweenProposals = 15s;
    static constexpr Nanos kProposedAgain = 60s;
    static constexpr std::size_t kStepsMax = 8;  // of one plan
    static constexpr Nanos kCatchesUp = 30s;     // a new standby, at the latest
    static constexpr Nanos kBackFor = 5s;        // a node, before it gets its part again

    struct Draft {
        CommandBody body;
        Ppm after = 0;          // the busiest node would have
        std::string help;       // the command for it
        std::string need = {};  // empty: the busiest node's load
        Nanos away{0};          // of a standby: see ProposalSnapshot
        Nanos awayAfter{0};
        std::optional<Preparation> preparation = {};
        ShardId shard = kNoShard;  // that has the hot key
    };

    Balancer(const ControlView& view, const LoadTracker& loads, const Planner& planner,
             const OwnershipCore& ownership, BalanceMode mode, Lookahead* ahead = nullptr)
        : view_(view),
          loads_(loads),
          planner_(planner),
          placement_(ownership.placement()),
          standbys_(view, loads, ownership),
          ahead_(ahead),
          mode_(mode)
    {
    }

    // To be called some times a second. `planRuns`: of anybody. Returns what it asks for.
    std::optional<Command> step(Instant now, bool planRuns, Effects& effects);
    BalanceMode mode() const { return mode_; }
    void set(BalanceMode mode)
    {
        mode_ = mode;
        trust_ = {};
        proposed_.reset();
    }
    // An earlier control has given the numbers up to this one.
    void goOn(std::uint64_t lastId) { lastId_ = lastId; }

    // The plan of the open proposal `id`, 0: of whichever is open. kNotFound: it is not.
    Result<CommandBody> open(std::uint64_t id) const;
    // `actor` has answered the open one, and asks for its plan if it accepts. REQUIRES: there is
    // one.
    void answered(Instant now, bool accepts, const std::string& actor, Effects& effects);

private:
    using Owners = std::map<ShardId, NodeId>;
    struct Proposal {
        ProposalSnapshot shown;
        CommandBody body;
        Instant at;
        std::optional<Preparation> preparation;
        std::optional<NodeId> node;  // the overloaded one
        Instant heldAt;              // when the figures were last confirmed
        // Of one that is carried out:
        Owners before;  // the plan, of the shards that it names; of all if it names none
        LogIndex version = 0;
        ShardId next = {};  // no shard had this number yet
        std::string actor;
    };

    std::optional<Draft> relieve(Instant now, const std::map<NodeId, double>& nodes);
    // What Lookahead wants done before the load arrives.
    std::optional<Draft> prepare(Instant now);
    // A merge, when there is more than enough room.
    std::optional<Draft> shrink(Instant now, const std::map<NodeId, double>& nodes);
    // Moves, when a node has far less than its part, as behind an absence.
    std::optional<Draft> refill(Instant now, const std::map<NodeId, double>& nodes);
    // A standby, when a shard would be away for too long; or one less.
    std::optional<Draft> guard(Instant now, const std::map<NodeId, double>& nodes);
    // Is everything known, and does every shard run?
    bool isCalm(Instant now) const;
    std::map<NodeId, double> loadsWith(const Owners& owners) const;
    std::optional<Draft> draft(const std::map<NodeId, double>& nodes) const;
    void propose(Instant now, const std::map<NodeId, double>& nodes, Draft draft, Effects& effects);
    void make(Instant now, const std::string& actor, Effects& effects);
    bool mayBeJudged(Instant now, const Proposal& made) const;
    void judge(Instant now, const Proposal& made, Effects& effects);
    void judgeLoads(const Proposal& made, ProposalSnapshot& shown) const;
    void watchOpen(Instant now, const std::map<NodeId, double>& nodes, Effects& effects);
    // Writes down what the draft would do for these loads.
    void show(const std::map<NodeId, double>& nodes, Draft draft, Proposal& made) const;
    // Why the open proposal's figures do not hold; empty if they do.
    std::string objection(Instant now, const std::map<NodeId, double>& nodes);
    void withdraw(const std::string& why, Effects& effects);

    const ControlView& view_;
    const LoadTracker& loads_;
    const Planner& planner_;
    const Placement& placement_;
    StandbyAdvice standbys_;
    Lookahead* ahead_;  // null: only the current load counts
    BalanceMode mode_;
    Instant looked_;
    std::uint64_t tick_ = 0;        // of the edge's report that was looked at
    std::optional<Instant> since_;  // a node is too full
    std::optional<Instant> idle_;   // none has much to do since, or since the last merge
    std::set<ShardId> born_;        // by plans of its own
    Instant quiet_;                 // no plan has run since
    std::optional<Instant> proposed_;
    std::string said_;                  // by the last proposal: the same one waits longer
    std::optional<Proposal> open_;      // nobody has answered it
    std::deque<Proposal> made_;         // to be judged, oldest first
    std::map<ShardId, Instant> moved_;  // by a plan of its own
    std::uint64_t lastId_ = 0;
    PlanTrust trust_;
};

}  // namespace foreshard
