#pragma once
// PlanCore carries out plans of several steps: a few steps at once, each an entry of the log of its
// own, which takes the step off the plan. What is left stands in the log, so whoever is control
// goes on with it. A step that has become pointless is left out; one that cannot be made ends the
// plan. While records wait for too long there is one step at a time: a plan may be what ends the
// wait. No state moves while the budget is spent. Pure: effects say what is to be done.
#include "engine/common/base/time.h"
#include "engine/control/plans/move_budget.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/reshard_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace foreshard {

// Its plans are never throttled, because new nodes are the remedy for high latency.
inline constexpr char kPoolActor[] = "node pool";

class PlanCore {
public:
    // While one record in a hundred waits longer than this, steps are made one by one.
    static constexpr Nanos kLatencyMax = 1s;

    PlanCore(const ControlView& view, OwnershipCore& ownership, ReshardCore& reshards,
             MoveBudget& budget)
        : view_(view), ownership_(ownership), reshards_(reshards), budget_(budget)
    {
    }

    // `latency`: of the slowest record in a hundred, lately.
    void step(Instant now, Nanos latency, Effects& effects);
    bool any() const { return !view_.assignment.open.empty(); }
    // Outcome of an append with a ticket of this part.
    void committed(Instant now, std::uint64_t number, const Status& status, Effects& effects);

private:
    enum class Begun : std::uint8_t {
        kYes,
        kNotYet,
        kPointless,
        kNever
    };
    struct Proposed {
        LogIndex plan = 0;
        std::vector<ShardId> shards;  // whose owners are to be told
    };

    void carryOut(Instant now, const OpenPlan& plan, const std::set<ShardId>& unsettled,
                  Effects& effects);
    // Moves to nodes that stay away are left out; what has to leave a cordoned node goes to
    // another. False: there is no such move.
    bool avoidAbsent(const OpenPlan& plan, Effects& effects);
    Begun begin(Instant now, const OpenPlan& plan, const PlanStep& step, Effects& effects);
    Begun beginMove(Instant now, const OpenPlan& plan, ShardId shard, NodeId to, Effects& effects);
    ShardId holderOf(const PlanStep& step) const;
    bool waitsForEarlier(const OpenPlan& plan, std::size_t number) const;
    Begun beginReslot(Instant now, const OpenPlan& plan, const PlanStep& step, Effects& effects);
    // `steps` are all that is left of the plan; none: it ends, for `reason`.
    void change(const OpenPlan& plan, std::vector<PlanStep> steps, std::string reason,
                Effects& effects);
    void propose(AssignmentEntry entry, Proposed proposed, Effects& effects);
    std::string actorOf(const OpenPlan& plan) const;
    // Shards that are in the middle of a change.
    std::size_t busy(const std::set<ShardId>& unsettled) const;

    const ControlView& view_;
    OwnershipCore& ownership_;
    ReshardCore& reshards_;
    MoveBudget& budget_;
    std::map<std::uint64_t, Proposed> proposed_;
    std::uint64_t nextTicket_ = 1;
    std::string obstacle_;  // why a step cannot be made
    bool slow_ = false;     // records wait
};

}  // namespace foreshard
