#pragma once
// Which node owns which slots: the state that the control log keeps.
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/balance_mode.h"
#include "engine/common/model/standby.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

enum class RoutingMode : std::uint8_t {
    kKeyed = 0,
    kClass = 1
};

// Half-open range [first, last) of slots.
struct SlotRange {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    friend bool operator==(const SlotRange&, const SlotRange&) = default;
};

constexpr std::uint32_t countOf(const std::vector<SlotRange>& slots)
{
    std::uint32_t count = 0;
    for (const SlotRange& range : slots)
        count += range.last - range.first;
    return count;
}

// One ownership of a shard: whatever is said of an older epoch than the one in force is void.
struct Tenure {
    ShardId shard;
    Epoch epoch;
    friend bool operator==(const Tenure&, const Tenure&) = default;
};

// Another shard, and the epoch of it at which keys changed their shard.
struct Kin {
    ShardId shard = kNoShard;
    Epoch since;
    bool there() const { return shard != kNoShard; }
    friend bool operator==(const Kin&, const Kin&) = default;
};

struct ShardAssignment {
    ShardId shard;
    std::vector<SlotRange> slots;
    NodeId node;
    BoxId box;
    Epoch epoch;
    std::uint32_t intervalOverrideMs = 0;  // 0: the policy decides
    // Its slots have been these since that epoch. Frames of earlier ones may hold keys of others,
    // and so may its state until it is through the seam between them; see Seam in message.h.
    Epoch slotsSince;
    Kin parent = {};  // a split has made it: its first state is cut out of that one's
    Kin into = {};    // a merge ends it: it gets no more records, and that one takes its state
    // One key can be more than a node can do: then several shards have its slot, and nothing else,
    // and get the slot's records in turn. These slots of the shard were shared in its newest split,
    // whose new shard began with all known of them, or merge. Of one that ends: those it had.
    std::vector<SlotRange> shared = {};
    StandbyWish standby = StandbyWish::kAuto;
    std::uint32_t stage = 0;  // see stage_slots.h
    friend bool operator==(const ShardAssignment&, const ShardAssignment&) = default;
};

enum class PolicyKind : std::uint8_t {
    kClasses = 0,
    kPromise = 1,
    kFixed = 2
};
// What an operator may ask for.
inline constexpr std::uint32_t kIntervalMsMin = 10;
inline constexpr std::uint32_t kIntervalMsMax = 600'000;
constexpr bool isInterval(std::uint32_t ms) { return ms >= kIntervalMsMin && ms <= kIntervalMsMax; }

struct IntervalPolicySetting {
    PolicyKind kind = PolicyKind::kClasses;
    std::uint32_t fixedMs = 500;  // for kFixed
    // For kPromise. So long after the death of its node a shard is back:
    std::uint32_t backWithinMs = 1000;
    std::uint32_t overheadMaxPpm = 100'000;  // of a node's time, that checkpoints may take
    std::uint64_t bufferedBytesMax = 0;      // that a node would have to replay; 0: no limit
    friend bool operator==(const IntervalPolicySetting&, const IntervalPolicySetting&) = default;
};

// A shard that a split has made counts as born once so many copies of its first state are listed;
// from then on it has an owner.
inline constexpr std::size_t kBirthCopies = 2;

// One change of the shard map that is still to be made.
enum class PlanStepKind : std::uint8_t {
    kMove = 0,
    kSplit = 1,
    kMerge = 2
};
template <>
inline constexpr std::array kNames<PlanStepKind> = {"move", "split", "merge"};
struct PlanStep {
    PlanStepKind kind = PlanStepKind::kMove;
    ShardId shard;
    NodeId to = {};                     // of a move; of a split: where the new shard lives
    std::vector<SlotRange> slots = {};  // of a split: those of the new shard; empty: half the load
    ShardId ends = kNoShard;            // of a merge
    friend bool operator==(const PlanStep&, const PlanStep&) = default;
};

// A plan of several steps, each an entry of its own. Whoever is control carries out what is left.
struct OpenPlan {
    LogIndex index = 0;       // of the entry that has opened it
    std::uint32_t steps = 0;  // that it had
    std::vector<PlanStep> left;
};
inline constexpr std::size_t kOpenPlansMax = 8;
inline constexpr std::size_t kPlanStepsMax = 4096;

// A change that somebody has asked for: who had which slots in front of it and behind. A plan of
// several steps has a record of its own, which names shards only if the first step began it, and
// one for each step that was made.
struct PlanRecord {
    static constexpr std::size_t kKept = 32;  // plans, each with all its steps

    LogIndex index = 0;  // of its entry: the number by which it is undone
    std::string actor;
    std::string reason;
    WallMillis wallMs = 0;
    std::vector<ShardAssignment> before;
    std::vector<ShardAssignment> after;
    LogIndex group = 0;  // the plan that it is of; 0: it stands alone
    // Of a plan of several steps: what was expected of it, and why it ended early, if it did.
    std::uint32_t expectedMs = 0;
    std::uint32_t expectedPauseMs = 0;
    std::string outcome = {};
    LogIndex undoes = 0;               // the plan that it takes back
    std::vector<NodeId> cordons = {};  // that it made

    bool heads() const { return group != 0 && group == index; }
};

struct AssignmentState {
    LogIndex version = 0;  // index of the last applied entry
    RoutingMode routing = RoutingMode::kKeyed;
    IntervalPolicySetting policy;
    std::uint32_t nodes = 0;
    std::map<ShardId, ShardAssignment> shards;
    // Those whose state others have. Their numbers are never given again.
    std::map<ShardId, ShardAssignment> ended;
    std::uint64_t recordsOfEnded = 0;  // that they had applied
    std::vector<PlanRecord> plans;     // newest last
    std::map<LogIndex, OpenPlan> open;
    std::set<NodeId> cordoned;                    // get no shard unless somebody names them
    BalanceMode balance = BalanceMode::kPropose;  // the planner
    std::uint32_t stages = 0;  // the highest stage of a shard; 0: the job is not a pipeline

    // A pipeline's stage 0 has one shard, which has no state and is never split or merged.
    bool logsSource(const ShardAssignment& shard) const { return stages > 0 && shard.stage == 0; }
};

// One change of the shard map, an entry of the control log. `kind` says which members count.
enum class AssignmentEntryKind : std::uint8_t {
    kBootstrap = 0,  // the whole first state: routing, policy, nodes, shards, balance
    // shards: new owner, box and epoch of each one listed (same slots); nodes: there are so many
    // now
    kAssign = 1,
    kInterval = 2,     // shards: new intervalOverrideMs of each one listed
    kPolicy = 3,       // policy
    kMoveStarted = 4,  // audit of a plan: shard(s) and target; changes no owner
    kMoveFinished = 5,
    // shards: each one listed has new slots and an epoch of its own; new ones begin; steps: to be
    // made next
    kReslot = 6,
    kEnded = 7,        // shards: they are no more, others have their state
    kPlanOpened = 8,   // steps, and what is expected of them; cordons
    kPlanChanged = 9,  // the open plan `group` has only these steps left; none: it is over
    kCordoned = 10,    // cordons, uncordons
    kStandby = 11,     // shards: new standby of each one listed
    kBalance = 12,     // balance
};

struct AssignmentEntry {
    LogIndex index = 0;
    std::uint64_t term = 1;
    AssignmentEntryKind kind = AssignmentEntryKind::kAssign;
    RoutingMode routing = RoutingMode::kKeyed;
    IntervalPolicySetting policy;
    std::uint32_t nodes = 0;
    std::vector<ShardAssignment> shards;
    PlanId plan;
    std::string actor;   // who asked: "operator", "recovery", "start"
    std::string reason;  // one sentence
    WallMillis wallMs = 0;
    LogIndex group = 0;  // the open plan that this is a step of
    std::vector<PlanStep> steps = {};
    std::uint32_t expectedMs = 0;
    std::uint32_t expectedPauseMs = 0;
    std::vector<NodeId> cordons = {};
    std::vector<NodeId> uncordons = {};
    LogIndex undoes = 0;  // the plan that this takes back
    BalanceMode balance = BalanceMode::kPropose;
    friend bool operator==(const AssignmentEntry&, const AssignmentEntry&) = default;
};

}  // namespace foreshard
