#pragma once
// OwnershipCore sees to it that every shard has the owner that the shard map names, and gives it
// another one: its standby when its node dies, the same node again when that returns, other
// nodes when it stays away (Placement), and the target of a move. It reconciles by level: every
// report of a node is compared with the map, and what is missing is said again, so any message may
// be lost. Pure: effects say what is to be done; see effects.h.
#include "engine/common/base/time.h"
#include "engine/control/shards/move_core.h"
#include "engine/control/shards/placement.h"
#include "engine/control/shards/route_core.h"
#include "engine/control/shards/standby_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/load_tracker.h"
#include "engine/control/view/step_figures.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The shards of each node, at one version of the map: a report costs what its node has.
struct OwnedShards {
    LogIndex version = 0;
    std::map<NodeId, std::vector<ShardId>> byNode;
    const std::vector<ShardId>& by(NodeId node, const AssignmentState& assignment);

    // By shard id: the epoch of a shard that no split or merge has changed; otherwise 0.
    std::vector<Epoch> plainEpochs;
    // The shards that the node owns or reports, sorted, except those that it owns and reports with
    // their plain epoch. Control has nothing to send about those, and saves their lookups.
    std::vector<ShardId> toReconcile(const NodeReport& report, const AssignmentState& assignment,
                                     const std::function<bool(ShardId)>& isAlwaysWanted);
};

class OwnershipCore {
public:
    // `endedWell`: the data directory is new, or the last engine in it ended well.
    OwnershipCore(const ControlView& view, const LoadTracker& loads, bool endedWell);

    // The epochs of this start are committed: owners may be told. `began`: since when the shards
    // have had no owner.
    // `adopts`: another control has given the shards their owners. Those that still have them in
    // the epoch in force keep them; the others get a new one, because nobody knows what they did
    // before.
    void begin(Instant began, bool adopts);
    void reconcile(Instant now, const NodeReport& report, Effects& effects);
    // A node is gone: what others have followed is theirs at once.
    void nodeGone(Instant now, NodeId node, RestoreCause cause, Effects& effects);
    // A node lives again: its shards get a new epoch each.
    void nodeReturned(Instant now, const NodeTable::Return& back, Effects& effects);
    // With every tick: the shards of nodes that stay away go to the others, in one entry.
    void spread(Instant now, Effects& effects);
    // A shard is live again; nothing when that was its first owner, or followed a clean end.
    // REQUIRES: it was said in the epoch in force.
    std::optional<RecoverySnapshot> recovered(Instant now, const Recovered& recovered);

    // REQUIRES: the shard exists, no move of it is under way, and `to` is another node.
    // `group`: the open plan that it is a step of.
    void startMove(Instant now, PlanId plan, ShardId shard, NodeId to, const std::string& actor,
                   Effects& effects, LogIndex group = 0);
    // Ends the moves of an open plan, or the one of `shard`, that have changed nothing yet. Gives
    // how many.
    std::size_t cancelMoves(Instant now, LogIndex group, ShardId shard, Effects& effects);
    void step(Instant now, Effects& effects);
    const MoveCore* activeMove(ShardId shard) const;
    bool moving() const { return !moves_.empty(); }
    // Among them those that have ended since the last step.
    const std::vector<MoveCore>& moves() const { return moves_; }
    Placement& placement() { return placement_; }
    const Placement& placement() const { return placement_; }
    StandbyCore& standbys() { return standbys_; }
    const StandbyCore& standbys() const { return standbys_; }
    const StepFigures& usualMove() const { return usual_; }
    // How long a shard is away whose next owner has followed it.
    Nanos usualPause() const { return Nanos{static_cast<std::int64_t>(usual_.pauseMs * 1e6)}; }

    // The shard was given a new epoch to go back to an older checkpoint.
    void setBack(Instant now, ShardId shard);
    // Tells the owner at once, unless an append of the shard is under way.
    void assignNow(Instant now, ShardId shard, Effects& effects);
    RouteCore& routes() { return routes_; }
    // Outcome of an append with a ticket of this part.
    void committed(Instant now, std::uint64_t number, const Result<LogIndex>& index,
                   Effects& effects);

    // Records in the chain that the shard's owner was told to load.
    std::uint64_t assignedRecords(ShardId shard) const;
    std::uint64_t movesDone() const { return movesDone_; }
    std::uint64_t recoveriesDone() const { return recoveriesDone_; }
    std::uint64_t restoresDone() const { return restoresDone_; }

private:
    enum class Phase : std::uint8_t {
        kSettled,
        kTakingOver  // its next epoch is proposed and not yet committed
    };
    struct Shard {
        Phase phase = Phase::kSettled;
        bool toStandby = false;      // and who is proposed has followed it
        bool standbyBegins = false;  // it was told, and has not said that it is live
        bool adopts = false;         // its owner has not said yet that it has it
        Instant lastAssign;
        Instant lastFollow;
        RestoreCause cause = RestoreCause::kStart;  // why its present owner had to restore
        std::uint64_t assignedRecords = 0;
        Instant downSince;
        std::int64_t detectMs = 0;
    };
    // What a ticket of this part stands for.
    struct Proposal {
        std::vector<ShardAssignment> shards;
        RestoreCause cause = RestoreCause::kStart;
        std::string reason;
        bool isMove = false;
    };

    void assign(Instant now, ShardId shard, Effects& effects);
    // The report comes from the node that the shard is on its way to.
    void watchTarget(Instant now, MoveCore& move, const NodeReport& report, Effects& effects);
    // Shards of that node whose standby has come up with them.
    void letStandbysOwn(Instant now, const NodeTable::Return& gone, Effects& effects);
    // The next epoch of these owners, as they are given.
    void takeOver(std::vector<ShardAssignment> owners, RestoreCause cause,
                  const std::string& reason, Effects& effects);
    void moveCommitted(Instant now, ShardId shard, const Result<LogIndex>& index, Effects& effects);
    void noteLive(Instant now, const NodeReport& report, Effects& effects);
    void propose(AssignmentEntry entry, Proposal proposal, Effects& effects);

    const ControlView& view_;
    const LoadTracker& loads_;
    bool endedWell_;
    ShardTable<Shard> shards_;
    std::vector<MoveCore> moves_;
    OwnedShards owned_;
    Placement placement_;
    StandbyCore standbys_;
    StepFigures usual_;  // what moves have taken lately
    std::map<std::uint64_t, Proposal> proposals_;
    std::uint64_t nextTicket_ = 1;
    RouteCore routes_;
    std::uint64_t movesDone_ = 0;
    std::uint64_t recoveriesDone_ = 0;
    std::uint64_t restoresDone_ = 0;
};

}  // namespace foreshard
