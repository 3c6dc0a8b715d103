#include "engine/control/plans/balancer.h"

#include "engine/common/model/scaling/release_command.h"
#include "engine/control/plans/shard_pins.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/unsettled.h"
#include "engine/control/plans/plan_commands.h"
#include "engine/common/model/status/hottest_key.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace foreshard {
namespace {

constexpr const char* kActor = kPlannerActor;
// One key, or a few, that no split can take apart.
constexpr std::uint32_t kOneKeyPpm = 700'000;
constexpr Nanos kFresh = 1s;
constexpr double kWorthPart = 0.15;     // of the busiest node's load, that a plan must take off it
constexpr Nanos kThoughtOver = 30s;     // a proposal, by somebody who rehearses it, say
constexpr double kPartOfKey = 400'000;  // of a node, that each shard of a dealt out key has

std::string percent(double ppm)
{
    return std::to_string(static_cast<int>(ppm / 10'000 + 0.5)) + " %";
}

// 0 says that it is about loads.
std::uint32_t millisOf(Nanos away)
{
    return away == Nanos{0} ? 0 : std::max(1U, static_cast<std::uint32_t>(toMillis(away)));
}

// What the plan is for, behind it.
std::string outcomeOf(const ProposalSnapshot& shown)
{
    return shown.awayMs == 0 ? percent(shown.after) : std::to_string(shown.awayAfterMs) + " ms";
}

auto busiest(const std::map<NodeId, double>& nodes)
{
    return std::max_element(nodes.begin(), nodes.end(),
                            [](const auto& a, const auto& b) { return a.second < b.second; });
}

// A node's backlog grows: the planner must not back off.
bool isOverloaded(const std::map<NodeId, double>& nodes)
{
    return !nodes.empty() && busiest(nodes)->second >= kOneNode;
}

// Has `actor` made a plan behind that version of the shard map?
bool wasMade(const std::vector<PlanRecord>& plans, LogIndex version, const std::string& actor)
{
    return std::any_of(plans.begin(), plans.end(), [&](const PlanRecord& plan) {
        return plan.index > version && plan.actor == actor;
    });
}

bool wasUndone(const std::vector<PlanRecord>& plans, LogIndex version, const std::string& actor)
{
    return std::any_of(plans.begin(), plans.end(), [&](const PlanRecord& undo) {
        const auto isUndone = [&](const PlanRecord& plan) {
            return plan.index == undo.undoes && plan.actor == actor;
        };
        return undo.undoes > version && std::any_of(plans.begin(), plans.end(), isUndone);
    });
}

std::map<ShardId, NodeId> ownersIn(const AssignmentState& assignment)
{
    std::map<ShardId, NodeId> owners;
    for (const auto& [id, shard] : assignment.shards)
        owners[id] = shard.node;
    return owners;
}

// One that has less than half of its part, by count and by load, and how many shards that is.
std::optional<std::pair<NodeId, std::size_t>> shortNode(const AssignmentState& assignment,
                                                        const Placement& placement, Instant now,
                                                        const std::map<NodeId, double>& nodes)
{
    std::map<NodeId, std::size_t> shards;
    double sum = 0;
    for (const auto& [id, shard] : assignment.shards)
        ++shards[shard.node];
    for (const auto& [id, load] : nodes)
        sum += load;
    for (const auto& [id, load] : nodes) {
        if (!placement.isOpen(id) || placement.upFor(now, id) < Balancer::kBackFor) continue;
        const bool few = 2 * shards[id] * nodes.size() < assignment.shards.size();
        if (few && 2 * load * static_cast<double>(nodes.size()) <= sum) return {{id, shards[id]}};
    }
    return std::nullopt;
}

std::string needOf(std::pair<NodeId, std::size_t> has, const ControlView& view,
                   const std::map<NodeId, double>& nodes)
{
    return nameOf(has.first) + " has " + std::to_string(has.second) + " of "
           + std::to_string(view.assignment.shards.size()) + " shards, and the busiest node is at "
           + percent(busiest(nodes)->second) + " load";
}

// The planner counts a node's backlog as load, which can make its figure far higher than the
// node's measured one.
std::string overloadOf(std::pair<NodeId, double> node, const ControlView& view,
                       const LoadTracker& loads)
{
    double arriving = 0;
    for (const auto& [id, shard] : view.assignment.shards)
        if (shard.node == node.first) arriving += loads.of(id).ahead[kThreeSeconds].p50;
    const std::string text =
        nameOf(node.first) + " is forecast to reach " + percent(node.second) + " of capacity";
    const double backlog = node.second - arriving;
    return text
           + (backlog < Balancer::kWorth ? "" : ", of which " + percent(backlog) + " is backlog");
}

std::map<ShardId, Instant> withPinned(std::map<ShardId, Instant> staying, const ControlView& view)
{
    for (const ShardId shard : pinnedShards(view.state))
        staying.try_emplace(shard);
    return staying;
}

bool isNear(double load, Ppm stated)
{
    return std::abs(load - stated) <= std::max(1.5 * Balancer::kWorth, 0.2 * stated);
}

// What the best node for a standby of the shard would have with it.
double leastWith(const ShardAssignment& owner, const LoadTracker& loads, const Placement& placement,
                 const std::map<NodeId, double>& nodes)
{
    const double more = loads.planned(owner.shard).p50;
    double least = 1e12;
    for (const auto& [id, load] : nodes) {
        if (placement.between(id, owner.node) == Placement::Distance::kSameHost) continue;
        least = std::min(least, load + more * loads.speeds().costRatio(owner.node, id));
    }
    return least;
}

Ppm busiestBehind(const Planner& planner, const std::vector<PlanStep>& steps,
                  const std::map<NodeId, double>& nodes)
{
    std::map<NodeId, double> after = nodes;
    for (const NodeForecast& node : planner.forecast(steps, {}).nodes)
        after[node.node] = node.after;
    return clampPpm(busiest(after)->second);
}

// Splits the shard, or isolates or spreads its hottest key. Nothing if none is possible.
std::optional<Balancer::Draft> relief(const ControlView& view, const LoadTracker& loads,
                                      const Planner& planner, ShardId shard,
                                      const std::map<NodeId, double>& nodes)
{
    const EdgeShardReport& edge = view.edge.of(shard);
    const ShardAssignment& owner = *view.owner(shard);
    if (countOf(owner.slots) < 2) return std::nullopt;  // it is as small as it gets
    if (view.assignment.logsSource(owner)) return std::nullopt;
    const std::optional<NodeId> idlest = planner.idlestNode();
    if (!idlest) return std::nullopt;
    if (edge.hottestSlotPpm < kOneKeyPpm) {
        std::vector<PlanStep> split{{PlanStepKind::kSplit, shard, *idlest}};
        const Ppm after = busiestBehind(planner, split, nodes);
        return Balancer::Draft{PlanCommand{std::move(split)}, after,
                               "split " + std::to_string(shard.value)};
    }
    const Bytes& key = edge.hottestKey;
    if (key.empty()) return std::nullopt;
    if (!traitsOfStages(view.assignment.stages).supports(JobCommand::kSpreadKey)) {
        const SlotRange slot{edge.hottestSlot, edge.hottestSlot + 1};
        std::vector<PlanStep> split{{PlanStepKind::kSplit, shard, *idlest, {slot}}};
        const Ppm after = busiestBehind(planner, split, nodes);
        return Balancer::Draft{
            PlanCommand{std::move(split)}, after,
            "isolate '" + printable(key) + "' --stage " + std::to_string(owner.stage)};
    }
    if (key.size() >= kHottestKeyBytesMax) return std::nullopt;  // only a whole key can be named
    const double ofKey = loads.planned(shard).p50 * (edge.hottestSlotPpm / 1e6);
    const auto over = std::clamp(static_cast<std::uint32_t>(std::ceil(ofKey / kPartOfKey)), 2U,
                                 std::max(2U, view.assignment.nodes));
    const double left = busiest(nodes)->second - ofKey * (over - 1) / over;
    return Balancer::Draft{IsolateCommand{key, kAnyNode, over},
                           clampPpm(left),
                           "isolate '" + printable(key) + "' --over " + std::to_string(over),
                           {},
                           {},
                           {},
                           {},
                           shard};
}

}  // namespace

std::optional<Command> Balancer::step(Instant now, bool planRuns, Effects& effects)
{
    if (open_ && open_->version != view_.assignment.version)
        withdraw("the shard map has changed", effects);
    if (planRuns) {
        quiet_ = now;
        since_.reset();
        return std::nullopt;
    }
    const bool idle = mode_ == BalanceMode::kOff && made_.empty() && !open_;
    if (idle || now - looked_ < kLookEvery) return std::nullopt;
    looked_ = now;
    // The same report again says nothing of now.
    if (std::exchange(tick_, view_.edge.report().tick) == view_.edge.report().tick)
        return std::nullopt;
    if (open_) watchOpen(now, loadsWith({}), effects);
    if (!isCalm(now)) {
        since_.reset();
        return std::nullopt;
    }
    while (!made_.empty() && mayBeJudged(now, made_.front())) {
        const Proposal made = std::move(made_.front());
        made_.pop_front();
        judge(now, made, effects);
    }
    const std::map<NodeId, double> nodes = loadsWith({});
    const bool need = nodes.size() > 1 && busiest(nodes)->second >= kFull;
    if (!need) since_.reset();
    if (mode_ == BalanceMode::kOff) return std::nullopt;
    if (need && !since_) since_ = now;
    const Nanos rest = isOverloaded(nodes) ? PlanTrust::kRest : trust_.rest();
    const bool rests = quiet_ != Instant{} && now - quiet_ < rest;
    if (rests || open_) return std::nullopt;
    std::optional<Draft> plan = need ? relieve(now, nodes) : shrink(now, nodes);
    if (!plan && (!need || now - *since_ >= kLasts)) plan = prepare(now);
    if (!plan && !need) plan = refill(now, nodes);
    if (!plan && !need) plan = guard(now, nodes);
    if (!plan) return std::nullopt;
    propose(now, nodes, std::move(*plan), effects);
    if (mode_ == BalanceMode::kPropose) return std::nullopt;
    make(now, kActor, effects);
    Command command;
    command.actor = kActor;
    command.body = made_.back().body;
    return command;
}

std::optional<Balancer::Draft> Balancer::relieve(Instant now, const std::map<NodeId, double>& nodes)
{
    idle_.reset();
    if (now - *since_ < kLasts) return std::nullopt;
    const bool proposes = mode_ == BalanceMode::kPropose;
    if (proposes && proposed_ && now - *proposed_ < kBetweenProposals) return std::nullopt;
    std::erase_if(moved_, [now](const auto& one) { return now - one.second >= kStays; });
    std::optional<Draft> plan = draft(nodes);
    if (!plan) return std::nullopt;
    const bool same = said_ == nameOf(busiest(nodes)->first) + plan->help;
    const bool again = same && proposed_ && now - *proposed_ < kProposedAgain;
    return proposes && again ? std::nullopt : std::move(plan);
}

std::optional<Balancer::Draft> Balancer::prepare(Instant now)
{
    const bool again = proposed_ && now - *proposed_ < kProposedAgain;
    if (ahead_ == nullptr || (again && mode_ == BalanceMode::kPropose)) return std::nullopt;
    const std::optional<Preparation> due = ahead_->draft(now);
    if (!due) return std::nullopt;
    return Draft{due->body, due->with, due->command, due->need, due->away, due->awayWith, due};
}

std::optional<Balancer::Draft> Balancer::shrink(Instant now, const std::map<NodeId, double>& nodes)
{
    std::erase_if(born_, [this, pinned = pinnedShards(view_.state)](ShardId id) {
        const ShardAssignment* shard = view_.owner(id);
        return shard == nullptr || pinned.contains(id)
               || view_.owner(shard->parent.shard) == nullptr;
    });
    if (born_.empty() || busiest(nodes)->second >= kIdle) idle_.reset();
    if (born_.empty() || busiest(nodes)->second >= kIdle) return std::nullopt;
    if (ahead_ != nullptr && !ahead_->allowsMerges()) idle_.reset();
    if (!idle_) idle_ = now;
    if (now - *idle_ < kIdleFor) return std::nullopt;
    idle_ = now;
    const ShardId ends = *born_.rbegin();  // the newest: what was split last was needed least
    const ShardId stays = view_.owner(ends)->parent.shard;
    std::vector<PlanStep> merge{{PlanStepKind::kMerge, stays, {}, {}, ends}};
    const Ppm after = busiestBehind(planner_, merge, nodes);
    return Draft{PlanCommand{std::move(merge)}, after,
                 "merge " + std::to_string(stays.value) + " " + std::to_string(ends.value),
                 "every node has been below " + percent(kIdle) + " load for five minutes"};
}

std::optional<Balancer::Draft> Balancer::refill(Instant now, const std::map<NodeId, double>& nodes)
{
    if (!placement_.spreads()) return std::nullopt;
    const bool again = proposed_ && now - *proposed_ < kProposedAgain;
    const auto found = shortNode(view_.assignment, placement_, now, nodes);
    if (!found || (again && mode_ == BalanceMode::kPropose)) return std::nullopt;
    std::erase_if(moved_, [now](const auto& one) { return now - one.second >= kStays; });
    std::vector<PlanStep> moves = planner_.rebalance(withPinned(moved_, view_));
    std::erase_if(moves, [this](const PlanStep& step) { return !placement_.isOpen(step.to); });
    if (std::ranges::find(moves, found->first, &PlanStep::to) == moves.end()) return std::nullopt;
    const Ppm after = busiestBehind(planner_, moves, nodes);
    return Draft{PlanCommand{std::move(moves)}, after, "rebalance", needOf(*found, view_, nodes)};
}

std::optional<Balancer::Draft> Balancer::guard(Instant now, const std::map<NodeId, double>& nodes)
{
    const std::optional<StandbyAdvice::Advice> advice = standbys_.look(now);
    const bool proposes = mode_ == BalanceMode::kPropose;
    const bool again = proposes && proposed_ && now - *proposed_ < kProposedAgain;
    if (!advice || again) return std::nullopt;
    const auto& [shard, wish] = advice->command;
    Draft draft{advice->command,
                clampPpm(busiest(nodes)->second),
                "standby " + std::to_string(shard.value) + " " + nameOf(wish),
                advice->need,
                advice->away,
                advice->after};
    if (wish == StandbyWish::kOn) {
        // It does all that the owner does, and must not fill another node.
        const double has = leastWith(*view_.owner(shard), loads_, placement_, nodes);
        if (has >= kFull) return std::nullopt;
        draft.after = std::max(draft.after, clampPpm(has));
    }
    return draft;
}

std::string Balancer::objection(Instant now, const std::map<NodeId, double>& nodes)
{
    const ProposalSnapshot& shown = open_->shown;
    if (nodes.empty() || !isCalm(now)) return "a node or shard is not reporting";
    if (open_->preparation) {
        const std::optional<Preparation> due = ahead_->draft(now);
        return due && isNear(due->without, shown.idle) ? "" : "the expected load has changed";
    }
    if (const auto* standby = std::get_if<StandbyCommand>(&open_->body)) {
        const bool holds = standbys_.holds(now, *standby, std::chrono::milliseconds(shown.awayMs));
        return holds ? "" : "the recovery estimate has changed";
    }
    for (const auto node : {open_->node ? nodes.find(*open_->node) : nodes.end(), busiest(nodes)}) {
        if (node != nodes.end() && !isNear(node->second, shown.idle))
            return "the forecast for " + nameOf(node->first) + " changed to "
                   + percent(node->second);
    }
    const auto* plan = std::get_if<PlanCommand>(&open_->body);
    const Ppm after = plan == nullptr ? shown.after : busiestBehind(planner_, plan->steps, nodes);
    return isNear(after, shown.after) ? "" : "the plan's result changed to " + percent(after);
}

void Balancer::watchOpen(Instant now, const std::map<NodeId, double>& nodes, Effects& effects)
{
    const std::string why = objection(now, nodes);
    if (why.empty()) open_->heldAt = now;
    open_->shown.has = nodes.empty() ? 0 : clampPpm(busiest(nodes)->second);
    if (now - open_->heldAt >= kWithdrawnAfter) return withdraw(why, effects);
    const bool near = open_->shown.awayMs > 0 || open_->shown.has >= kFull - kWorth;
    if (now - open_->at < (near ? kProposedAgain : kThoughtOver)) return;
    ProposalSnapshot shown = std::exchange(open_, std::nullopt)->shown;
    shown.state = ProposalState::kPassed;
    shown.verdict = "no decision was made";
    effects.add(NoteProposal{std::move(shown)});
    if (!near) said_.clear();  // the next need is another one
}

void Balancer::show(const std::map<NodeId, double>& nodes, Draft draft, Proposal& made) const
{
    ProposalSnapshot& shown = made.shown;
    if (draft.need.empty()) made.node = busiest(nodes)->first;
    shown.need = made.node ? overloadOf(*busiest(nodes), view_, loads_) : draft.need;
    shown.prepares = draft.preparation.has_value();
    shown.command = draft.help;
    shown.idle = draft.preparation ? draft.preparation->without : clampPpm(busiest(nodes)->second);
    shown.after = draft.after;
    shown.awayMs = millisOf(draft.away);
    shown.awayAfterMs = millisOf(draft.awayAfter);
    if (const auto* plan = std::get_if<PlanCommand>(&draft.body)) {
        shown.forecast = planner_.forecast(plan->steps, {});
        shown.steps = plan->steps;
    }
    if (const auto* standby = std::get_if<StandbyCommand>(&draft.body))
        shown.shard = standby->shard;
    if (const auto* isolate = std::get_if<IsolateCommand>(&draft.body)) {
        shown.shard = draft.shard;
        shown.key = isolate->key;
        shown.over = isolate->over;
    }
    made.body = std::move(draft.body);
    made.preparation = std::move(draft.preparation);
    made.version = view_.assignment.version;
}

void Balancer::propose(Instant now, const std::map<NodeId, double>& nodes, Draft draft,
                       Effects& effects)
{
    Proposal& made = open_.emplace(Proposal{});
    ProposalSnapshot& shown = made.shown;
    shown.id = ++lastId_;
    show(nodes, std::move(draft), made);
    made.at = made.heldAt = now;
    said_ = nameOf(busiest(nodes)->first) + shown.command;
    effects.add(NoteProposal{shown});
    if (mode_ != BalanceMode::kPropose) return;
    proposed_ = now;
    effects.say(EventSeverity::kWarning, EventCode::kProposalOpened,
                shown.need + ": `" + shown.command + "` would reduce it to " + outcomeOf(shown)
                    + ": `accept` proposal " + std::to_string(shown.id)
                    + ", or apply proposals automatically with `balance auto`");
}

Result<CommandBody> Balancer::open(std::uint64_t id) const
{
    if (open_ && (id == 0 || id == open_->shown.id)) return open_->body;
    return Error{Errc::kNotFound, "there is no open proposal"
                                      + (id == 0 ? std::string() : " " + std::to_string(id))
                                      + ": see `proposals`"};
}

void Balancer::answered(Instant now, bool accepts, const std::string& actor, Effects& effects)
{
    if (accepts) return make(now, actor, effects);
    ProposalSnapshot shown = std::exchange(open_, std::nullopt)->shown;
    shown.state = ProposalState::kRejected;
    shown.has = clampPpm(busiest(loadsWith({}))->second);
    shown.verdict = "rejected by " + actor + ": the busiest node is at " + percent(shown.has);
    effects.add(NoteProposal{std::move(shown)});
}

void Balancer::make(Instant now, const std::string& actor, Effects& effects)
{
    Proposal& made = made_.emplace_back(*std::exchange(open_, std::nullopt));
    made.shown.state = ProposalState::kMade;
    made.before = ownersIn(view_.assignment);
    if (const auto* plan = std::get_if<PlanCommand>(&made.body)) {
        std::set<ShardId> named;
        for (const PlanStep& step : plan->steps)
            named.insert({step.shard, step.ends});
        for (const ShardId shard : named)
            moved_[shard] = now;
        std::erase_if(made.before, [&](const auto& one) { return !named.contains(one.first); });
    }
    if (const auto* standby = std::get_if<StandbyCommand>(&made.body)) standbys_.taken(*standby);
    made.version = view_.assignment.version;
    made.next = nextShard(view_.assignment);
    made.actor = actor;
    made.at = now;
    quiet_ = now;
    since_.reset();
    effects.add(NoteProposal{made.shown});
    if (made.preparation) ahead_->taken(*made.preparation);
    effects.say(EventSeverity::kInfo,
                made.preparation ? EventCode::kShardPrepared : EventCode::kProposalAccepted,
                made.shown.need + ": " + (actor == kActor ? "the planner" : actor) + " requests `"
                    + made.shown.command + "`, which reduces it to " + outcomeOf(made.shown));
}

void Balancer::withdraw(const std::string& why, Effects& effects)
{
    ProposalSnapshot shown = std::exchange(open_, std::nullopt)->shown;
    shown.state = ProposalState::kPassed;
    shown.withdrawn = true;
    shown.verdict = "withdrawn because " + why;
    effects.add(NoteProposal{std::move(shown)});
    proposed_.reset();  // a proposal with current figures may follow immediately
}

bool Balancer::isCalm(Instant now) const
{
    for (const auto& [id, node] : view_.nodes.all()) {
        if (id.value >= view_.assignment.nodes || placement_.isAway(id)) continue;
        if (node.state != NodeState::kUp || node.restarting || now - node.lastHeard > kFresh)
            return false;
    }
    if (!unsettledShards(view_.state).empty()) return false;
    return std::all_of(view_.assignment.shards.begin(), view_.assignment.shards.end(),
                       [this](const auto& one) {
                           const NodeShardReport* entry = view_.reported(one.first);
                           return entry != nullptr && entry->state == ShardState::kLive
                                  && !placement_.isGone(one.second.node);
                       });
}

std::map<NodeId, double> Balancer::loadsWith(const Owners& owners) const
{
    std::map<NodeId, double> nodes;
    for (std::uint32_t node = 0; node < view_.assignment.nodes; ++node)
        if (!placement_.isAway(NodeId{node})) nodes[NodeId{node}] = 0;
    for (const auto& [id, shard] : view_.assignment.shards) {
        // What splits have made since counts for the shard that it was.
        ShardId origin = id;
        for (const ShardAssignment* one = &shard; one != nullptr && !owners.contains(origin);) {
            origin = one->parent.shard;
            one = view_.owner(origin);
        }
        const auto owner = owners.find(origin);
        const NodeId node = owner == owners.end() ? shard.node : owner->second;
        nodes[node] += loads_.planned(id).p50 * loads_.speeds().costRatio(shard.node, node);
    }
    return nodes;
}

std::optional<Balancer::Draft> Balancer::draft(const std::map<NodeId, double>& nodes) const
{
    const double most = busiest(nodes)->second;
    std::optional<Draft> best;
    std::vector<PlanStep> moves = planner_.rebalance(withPinned(moved_, view_));
    if (placement_.spreads())  // nor to one that has failed a moment ago
        std::erase_if(moves, [this](const PlanStep& step) { return !placement_.isOpen(step.to); });
    if (moves.size() > kStepsMax) moves.resize(kStepsMax);
    if (!moves.empty()) {
        const Ppm after = busiestBehind(planner_, moves, nodes);
        best = Draft{PlanCommand{std::move(moves)}, after, "rebalance"};
    }
    // A shard that is too much for any node is taken apart.
    std::optional<ShardId> heaviest;
    const std::set<ShardId> pinned = pinnedShards(view_.state);
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (pinned.contains(id)) continue;
        const bool more = !heaviest || loads_.planned(id).p50 > loads_.planned(*heaviest).p50;
        if (shard.node == busiest(nodes)->first && more) heaviest = id;
    }
    std::optional<Draft> apart =
        heaviest ? relief(view_, loads_, planner_, *heaviest, nodes) : std::nullopt;
    if (apart && apart->after + kWorth <= (best ? best->after : most)) best = std::move(apart);
    const double worth = std::max<double>(kWorth, kWorthPart * most);
    if (!best || best->after + worth > most) return std::nullopt;
    return best;
}

bool Balancer::mayBeJudged(Instant now, const Proposal& made) const
{
    if (now - made.at < kJudgedAfter) return false;
    const auto* standby = std::get_if<StandbyCommand>(&made.body);
    return standby == nullptr || standbys_.isDone(*standby) || now - made.at >= kCatchesUp;
}

void Balancer::judgeLoads(const Proposal& made, ProposalSnapshot& shown) const
{
    const double without = busiest(loadsWith(made.before))->second;
    const double has = busiest(loadsWith({}))->second;
    const bool real = wasMade(view_.assignment.plans, made.version, made.actor);
    // It was refused, or somebody was faster; or it has changed nothing, where there was need:
    // with little to do any place is good.
    const bool vain = !real || (without >= kFull / 2.0 && has > without - kWorth / 2.0);
    shown.state = vain ? ProposalState::kVain : ProposalState::kGood;
    shown.has = clampPpm(has);
    shown.without = clampPpm(without);
    shown.verdict = real ? "the busiest node is at " + percent(has)
                               + " (predicted: " + percent(shown.after)
                               + "); without the plan it would be at " + percent(without)
                         : "the plan was refused, or another change came first";
    if (!real || !made.preparation) return;
    // The current load says nothing about a plan for a later one.
    shown.state = ProposalState::kGood;
    shown.verdict = "the plan is complete; the capacity actions record when the load arrives";
}

void Balancer::judge(Instant now, const Proposal& made, Effects& effects)
{
    ProposalSnapshot shown = made.shown;
    const auto* standby = std::get_if<StandbyCommand>(&made.body);
    const bool real = standby == nullptr ? wasMade(view_.assignment.plans, made.version, made.actor)
                                         : standbys_.isDone(*standby);
    if (standby != nullptr)
        standbys_.judge(now, *standby, shown);
    else
        judgeLoads(made, shown);
    if (standby == nullptr && wasUndone(view_.assignment.plans, made.version, made.actor)) {
        shown.state = ProposalState::kRejected;
        shown.verdict = "it was undone";
        effects.add(NoteProposal{std::move(shown)});
        return;
    }
    const bool vain = shown.state == ProposalState::kVain;
    if (real)
        effects.say(vain ? EventSeverity::kWarning : EventSeverity::kInfo,
                    EventCode::kProposalEvaluated,
                    "proposal " + std::to_string(shown.id) + (vain ? " was ineffective: " : ": ")
                        + shown.verdict);
    const double gain = static_cast<double>(shown.without) - shown.has;
    effects.add(NoteProposal{std::move(shown)});
    if (made.actor != kActor) return;
    for (const auto& [id, shard] : view_.assignment.shards)
        if (id >= made.next) born_.insert(id);
    std::optional<std::string> why;
    if (!real) why = trust_.refused();
    // A merge is for fewer shards, not for less load, and so is a standby.
    else if (standby == nullptr && !made.preparation && made.shown.idle >= kIdle)
        why = trust_.made(gain, vain);
    if (!why || (real && (made.shown.idle >= kOneNode || isOverloaded(loadsWith({}))))) return;
    set(BalanceMode::kPropose);
    effects.say(EventSeverity::kWarning, EventCode::kPlannerSuspended,
                *why + ": the planner now only proposes; `balance auto` resumes automatic plans");
}

}  // namespace foreshard
