#include "engine/control/pool/node_pool.h"

#include "engine/control/plans/plan_core.h"
#include "engine/control/plans/planner.h"
#include "engine/control/plans/shard_pins.h"
#include "engine/control/pool/pool_moves.h"
#include "engine/control/pool/provision_orders.h"
#include "engine/control/pool/thread_nodes.h"
#include "engine/control/shards/ownership_core.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Nodes of one order arrive almost together, and one plan for all of them needs fewer moves.
constexpr Nanos kGatherArrivals = 200ms;
constexpr Nanos kPoolPlanPause = 250ms;
constexpr Nanos kRemoveReleasedAfter = 2s;

std::string poolTaskText(const char* verb, const std::set<NodeId>& nodes)
{
    if (nodes.empty()) return {};
    return verb
           + (nodes.size() == 1 ? nameOf(*nodes.begin()) : std::to_string(nodes.size()) + " nodes");
}

const OpenPlan* openPoolPlan(const AssignmentState& assignment)
{
    if (assignment.open.empty()) return nullptr;
    for (const PlanRecord& plan : assignment.plans) {
        if (assignment.open.contains(plan.index) && plan.actor == kPoolActor)
            return &assignment.open.at(plan.index);
    }
    return nullptr;
}

}  // namespace

class NodePool::State {
public:
    State(const ControlView& view, Parts parts, const ControlOptions& options)
        : view_(view),
          parts_(parts),
          options_(options),
          threads_(options, parts.supervisor, view.nodes.all().size()),
          provider_(options.provider != nullptr ? *options.provider : threads_),
          orders_(options.provisionTimeout + options.provisionDelay)
    {
    }

    void want(std::uint32_t nodes) { wanted_ = nodes; }
    void tick(Instant now, Effects& effects);
    void committed(const Status& status, Effects& effects);
    const PoolStatus& status() const { return status_; }

private:
    struct Target {
        std::uint32_t scale = 0;
        std::set<NodeId> surplus;
        std::string limit;  // why the wanted count is out of reach
    };

    bool isUp(NodeId node) const { return view_.nodes.of(node).state == NodeState::kUp; }
    bool isEmpty(NodeId node) { return owned_.by(node, view_.assignment).empty(); }
    bool isDrained(NodeId node);
    bool mayReceive(NodeId node) const;
    Target target() const;
    void admit(Instant now, const Target& target);
    void release(const Target& target, Effects& effects);
    void announce(Instant now, Effects& effects);
    void dismiss(Instant now, Effects& effects);
    void order(Instant now, const Target& target, Effects& effects);
    void updateMap(Effects& effects);
    void review(Instant now, const OpenPlan& open, Effects& effects);
    void plan(Instant now, Effects& effects);
    void propose(AssignmentEntry entry, LogIndex version, Effects& effects);
    void report(const Target& target, Effects& effects);

    const ControlView& view_;
    Parts parts_;
    const ControlOptions& options_;
    ThreadNodes threads_;
    const NodeProvider& provider_;
    ProvisionOrders orders_;
    std::uint32_t wanted_ = 0;
    bool active_ = false;
    PoolMembers members_;  // as of this tick
    OwnedShards owned_;
    std::set<NodeId> unfilled_;
    std::set<NodeId> filling_;  // by the entry that is being appended
    std::set<NodeId> unannounced_;
    std::map<NodeId, Instant> stoppedSince_;
    std::uint32_t stopping_ = 0;  // drained, and still running
    LogIndex stoppedPlan_ = 0;
    bool appending_ = false;
    Instant admittedAt_;
    Instant planAt_;
    PoolStatus status_;
};

void NodePool::State::tick(Instant now, Effects& effects)
{
    if (!active_) {
        if (options_.provider == nullptr && wanted_ == 0) return report({}, effects);
        active_ = true;
        // An earlier control may have admitted these.
        for (const auto& [id, node] : view_.nodes.all())
            if (isEmpty(id)) unfilled_.insert(id);
    }
    if (options_.provider == nullptr) threads_.start(now, effects);
    members_ = provider_.members(now);
    const Target goal = target();
    admit(now, goal);
    announce(now, effects);
    release(goal, effects);
    order(now, goal, effects);
    dismiss(now, effects);
    if (!appending_) updateMap(effects);
    if (!appending_) plan(now, effects);
    report(goal, effects);
}

NodePool::State::Target NodePool::State::target() const
{
    Target target;
    if (wanted_ == 0) return target;
    const auto shards = static_cast<std::uint32_t>(view_.assignment.shards.size());
    const std::uint32_t wanted = std::min(wanted_, shards);
    if (wanted < wanted_)
        target.limit = "more nodes are wanted than there are shards: add shards with `ctl reshard`";
    const auto serves = [this](NodeId id) {
        return !members_.at(id).leaving && !view_.assignment.cordoned.contains(id);
    };
    std::map<std::uint32_t, NodeId, std::greater<>> provisioned;
    std::uint32_t planned = 0;
    std::uint32_t live = 0;
    for (const auto& [id, member] : members_) {
        if (serves(id) && isUp(id)) ++live;
        if (member.troubled)
            target.limit =
                nameOf(id)
                + " receives no shards: it cannot use the checkpoint repository: check its log";
        if (member.ordinal)
            provisioned[*member.ordinal] = id;
        else if (serves(id) && !parts_.ownership.placement().isAway(id))
            ++planned;
    }
    const std::uint32_t scaleMax = provider_.scaleMax();
    for (; planned < wanted && target.scale < scaleMax; ++target.scale) {
        const auto node = provisioned.find(target.scale);
        if (node == provisioned.end() || !view_.assignment.cordoned.contains(node->second))
            ++planned;
    }
    if (planned < wanted) {
        target.limit =
            "the provisioner is at its limit of " + std::to_string(scaleMax) + " nodes: "
            + (options_.provider == nullptr ? "restart with a higher maximum in --autoscale"
                                            : "use larger machines");
    }
    for (const auto& [ordinal, id] : provisioned) {
        if (ordinal < target.scale) break;
        if (serves(id) && isUp(id)) {
            if (live <= wanted) break;  // stands in for a lower ordinal that is not up
            --live;
        }
        target.surplus.insert(id);
    }
    return target;
}

void NodePool::State::admit(Instant now, const Target& target)
{
    for (NodeId id{0}; id.value < std::min(view_.assignment.nodes, nodeSeats(options_));
         ++id.value) {
        const auto found = members_.find(id);
        const PoolMember* const member = found == members_.end() ? nullptr : &found->second;
        if (member != nullptr) parts_.ownership.placement().locate(id, member->place);
        if (view_.nodes.has(id)) continue;
        const bool joins =
            member != nullptr && member->running && !member->leaving && !target.surplus.contains(id)
            && (wanted_ == 0 || !member->ordinal || orders_.isRequested(*member->ordinal));
        // An entry that was being appended during the release may have put a shard there.
        if (!joins && isEmpty(id)) continue;
        parts_.nodes.add(id, parts_.supervisor.newestIncarnation(id), now);
        if (!joins) continue;
        unfilled_.insert(id);
        unannounced_.insert(id);
        admittedAt_ = now;
    }
}

bool NodePool::State::isDrained(NodeId node)
{
    const NodeReport& report = view_.nodes.of(node).report;
    if (!isEmpty(node) || (isUp(node) && !(report.shards.empty() && report.followers.empty())))
        return false;
    return std::ranges::none_of(parts_.ownership.moves(), [node](const MoveCore& move) {
        return !move.over() && (move.to() == node || move.from() == node);
    });
}

void NodePool::State::release(const Target& target, Effects& effects)
{
    std::vector<NodeId> drained;
    for (const auto& [id, node] : view_.nodes.all()) {
        const auto member = members_.find(id);
        const bool drains =
            member == members_.end() || member->second.leaving || target.surplus.contains(id);
        if (node.draining && !drains) {
            unfilled_.insert(id);
            if (!isUp(id)) unannounced_.insert(id);  // a new machine has the seat
        }
        parts_.nodes.setDraining(id, drains);
        if (drains && isDrained(id)) drained.push_back(id);
    }
    for (const NodeId id : drained) {
        if (isUp(id))
            effects.say(EventSeverity::kInfo, EventCode::kNodeReleased,
                        nameOf(id) + " is drained and out of service");
        parts_.nodes.remove(id);
        parts_.ownership.placement().forget(id);
        unfilled_.erase(id);
        unannounced_.erase(id);
    }
}

void NodePool::State::announce(Instant now, Effects& effects)
{
    std::erase_if(unannounced_, [&](NodeId id) {
        const auto& shards = view_.nodes.of(id).report.shards;
        const auto member = members_.find(id);
        if (member == members_.end()
            || std::ranges::count(shards, ShardState::kLive, &NodeShardReport::state) == 0)
            return false;
        std::string text = nameOf(id) + " has joined and has its first live shard";
        const std::optional<std::uint32_t>& ordinal = member->second.ordinal;
        if (const auto lead = ordinal ? orders_.delivered(now, *ordinal) : std::nullopt)
            text += ", " + std::to_string(*lead / 1ms) + " ms after the request";
        effects.say(EventSeverity::kInfo, EventCode::kNodeJoined, std::move(text));
        return true;
    });
}

void NodePool::State::order(Instant now, const Target& target, Effects& effects)
{
    status_.starting = stopping_ = 0;
    if (wanted_ == 0) return orders_.suspend();
    ProvisionOrders::Demand demand;
    demand.scale = target.scale;
    for (std::uint32_t ordinal = 0; ordinal < target.scale; ++ordinal)
        demand.missing.insert(ordinal);
    demand.absent = demand.missing;
    for (const auto& [id, member] : members_) {
        if (!member.ordinal) continue;
        const std::uint32_t ordinal = *member.ordinal;
        if (view_.nodes.has(id)) {
            // No node is stopped before it is drained.
            demand.scale = std::max(demand.scale, ordinal + 1);
            demand.absent.erase(ordinal);
            if (isUp(id)) demand.missing.erase(ordinal);
        } else if (member.running && ordinal >= target.scale) {
            ++stopping_;
            if (!orders_.isRequested(ordinal)) demand.lingering.insert(ordinal);
        }
    }
    status_.starting = static_cast<std::uint32_t>(demand.missing.size());
    const std::optional<std::uint32_t> scale = orders_.step(now, demand, provider_.outcome());
    if (!scale) return;
    if (options_.provider == nullptr) return threads_.scale(now, *scale);
    effects.add(CallProvider{CallProvider::Kind::kScale, *scale});
}

void NodePool::State::dismiss(Instant now, Effects& effects)
{
    if (options_.provider == nullptr) return;
    const bool hasReceiver = std::ranges::any_of(view_.nodes.all(), [this](const auto& one) {
        const bool starts = one.second.state == NodeState::kStarting && !one.second.draining;
        return starts || mayReceive(one.first);
    });
    const std::map<NodeId, Instant> before = std::exchange(stoppedSince_, {});
    for (const auto& [id, member] : members_) {
        if (member.leaving && (!hasReceiver || view_.nodes.of(id).state == NodeState::kDead))
            effects.add(CallProvider{CallProvider::Kind::kDismiss, id.value});
        if (!member.ordinal || member.running || !isEmpty(id)) continue;
        const Instant since = stoppedSince_[id] = before.contains(id) ? before.at(id) : now;
        const bool released = orders_.isReleased(*member.ordinal);
        if (now - since >= (released ? kRemoveReleasedAfter : options_.provisionTimeout))
            effects.add(CallProvider{CallProvider::Kind::kRemove, id.value});
    }
}

void NodePool::State::updateMap(Effects& effects)
{
    const AssignmentState& assignment = view_.assignment;
    AssignmentEntry entry;
    std::uint32_t seats = members_.empty() ? 1 : members_.rbegin()->first.value + 1;
    for (const auto& [id, node] : view_.nodes.all())
        seats = std::max(seats, id.value + 1);
    if (seats != assignment.nodes) {
        entry.nodes = seats;
        entry.reason = "the highest node number is now " + std::to_string(seats - 1);
        // With the version, a seat cannot receive a shard just before it is dropped.
        return propose(std::move(entry), seats < assignment.nodes ? assignment.version : 0,
                       effects);
    }
    for (const NodeId id : assignment.cordoned)
        if (!members_.contains(id) && !view_.nodes.has(id)) entry.uncordons.push_back(id);
    if (entry.uncordons.empty()) return;
    entry.kind = AssignmentEntryKind::kCordoned;
    entry.reason = "a cordoned node has left";
    propose(std::move(entry), 0, effects);
}

bool NodePool::State::mayReceive(NodeId node) const
{
    const auto member = members_.find(node);
    return member != members_.end() && !member->second.troubled && !member->second.reserved
           && parts_.ownership.placement().isOpen(node);
}

// Stops a plan with an unusable target, so that its shards stay live and the next plan can start.
void NodePool::State::review(Instant now, const OpenPlan& open, Effects& effects)
{
    const auto step = std::ranges::find_if(
        open.left, [this](const PlanStep& one) { return isUp(one.to) && !mayReceive(one.to); });
    if (step == open.left.end()) return;
    for (const PlanStep& one : open.left)
        if (view_.nodes.has(one.to)) unfilled_.insert(one.to);
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPlanChanged;
    entry.group = stoppedPlan_ = open.index;
    entry.reason = "stopped: " + nameOf(step->to) + " cannot receive shards";
    planAt_ = now + kPoolPlanPause;
    propose(std::move(entry), 0, effects);
}

void NodePool::State::plan(Instant now, Effects& effects)
{
    if (const OpenPlan* open = openPoolPlan(view_.assignment)) return review(now, *open, effects);
    if (const LogIndex stopped = std::exchange(stoppedPlan_, 0); stopped != 0) {
        for (const MoveCore& move : parts_.ownership.moves()) {
            // A shard whose source has failed needs the new epoch of its move.
            if (move.group() == stopped && !move.over() && !move.hasLostSource())
                parts_.ownership.cancelMoves(now, 0, move.shard(), effects);
        }
    }
    if (now < planAt_ || (status_.starting > 0 && now - admittedAt_ < kGatherArrivals)) return;
    PoolNodes nodes;
    for (const auto& [id, node] : view_.nodes.all()) {
        if (node.draining && isUp(id) && !isEmpty(id)) nodes.draining.insert(id);
        if (!mayReceive(id)) continue;
        nodes.open.insert(id);
        const bool isNeeded = wanted_ > 0;
        if (unfilled_.contains(id) || (isNeeded && isEmpty(id))) nodes.fresh.insert(id);
    }
    if (nodes.fresh.empty() && nodes.draining.empty()) return;
    planAt_ = now + kPoolPlanPause;
    std::vector<PlacedShard> shards;
    const std::set<ShardId> pinned = pinnedShards(view_.state);
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (shard.into.there()) continue;
        const MoveCore* const move = parts_.ownership.activeMove(id);
        shards.push_back({id, move != nullptr ? move->to() : shard.node,
                          static_cast<double>(parts_.loads.planned(id).p50), shard.stage,
                          pinned.contains(id)});
    }
    std::erase_if(unfilled_, [&nodes](NodeId id) { return nodes.fresh.contains(id); });
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPlanOpened;
    entry.steps = poolMoves(std::move(shards), nodes);
    if (entry.steps.empty()) return;
    const bool both = !nodes.fresh.empty() && !nodes.draining.empty();
    entry.reason = poolTaskText("drain ", nodes.draining) + (both ? " and " : "")
                   + poolTaskText("fill ", nodes.fresh);
    const PlanForecast forecast =
        parts_.planner.forecast(entry.steps, parts_.ownership.usualMove());
    entry.expectedMs = forecast.durationMs;
    entry.expectedPauseMs = forecast.pauseMs;
    filling_ = nodes.fresh;
    propose(std::move(entry), 0, effects);
}

void NodePool::State::propose(AssignmentEntry entry, LogIndex version, Effects& effects)
{
    entry.actor = kPoolActor;
    appending_ = true;
    effects.add(ProposeAssignment{std::move(entry), version, {ControlPart::kPool, 0}});
}

void NodePool::State::committed(const Status& status, Effects& effects)
{
    appending_ = false;
    if (!status.ok()) unfilled_.merge(filling_);
    filling_.clear();
    // After any other error, the next tick tries again.
    if (!status.ok() && status.error().code == Errc::kIo)
        effects.fail(status.error().during("commit a change of the nodes"));
}

void NodePool::State::report(const Target& target, Effects& effects)
{
    status_.live = 0;
    status_.draining = stopping_;
    for (const auto& [id, node] : view_.nodes.all()) {
        if (node.state != NodeState::kUp) continue;
        if (node.draining)
            ++status_.draining;
        else if (!view_.assignment.cordoned.contains(id))
            ++status_.live;
    }
    status_.lead = orders_.lead();
    status_.leadsMeasured = orders_.leadsMeasured();
    const std::string& problem = orders_.problem().empty() ? target.limit : orders_.problem();
    if (problem == status_.problem) return;
    status_.problem = problem;
    if (!problem.empty())
        effects.say(EventSeverity::kWarning, EventCode::kProvisionerProblem, problem);
    else if (wanted_ > 0)
        effects.say(EventSeverity::kInfo, EventCode::kProvisionerRecovered,
                    "the provisioner has recovered");
}

NodePool::NodePool(const ControlView& view, Parts parts, const ControlOptions& options)
    : state_(std::make_unique<State>(view, parts, options))
{
}

NodePool::~NodePool() = default;

void NodePool::want(std::uint32_t nodes) { state_->want(nodes); }

void NodePool::tick(Instant now, Effects& effects) { state_->tick(now, effects); }

void NodePool::committed(const Status& status, Effects& effects)
{
    state_->committed(status, effects);
}

const PoolStatus& NodePool::status() const { return state_->status(); }

}  // namespace foreshard
