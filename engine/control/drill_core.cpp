#include "engine/control/drill_core.h"

#include "engine/common/base/error_catalog.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kMemberDrill = 10s;
constexpr std::int64_t kReportedLate = 500;  // ms
constexpr double kWorkedOff = 50'000;        // ppm: so little of a second's work always waits

std::int64_t millis(Nanos span) { return static_cast<std::int64_t>(toMillis(span)); }
std::string millisText(Nanos span) { return std::to_string(millis(span)) + " ms"; }

Error noSuch(const std::string& what, std::uint32_t count)
{
    return {Errc::kNotFound, what + ": no such target: use 0 to " + std::to_string(count - 1)};
}

}  // namespace

Result<std::string> DrillCore::describeMember(const DrillCommand& drill) const
{
    const std::string what = std::string("drill ") + nameOf(drill.kind);
    if (life_.members == 1)
        return errorOf(ErrorReason::kSingleMember, {what});
    const std::uint32_t member = drill.node.value;
    if (drill.kind == DrillKind::kKillLeader)
        return std::string("the control log's leader was killed");
    if (drill.kind == DrillKind::kPartitionLeader)
        return std::string("the control log's leader is partitioned for two seconds");
    if (member >= life_.members) return noSuch(what + " " + std::to_string(member), life_.members);
    if (member > 0 && life_.membersElsewhere)
        return Error{Errc::kInvalid, what + ": member " + std::to_string(member)
                                         + " is a separate process: pause that process instead"};
    return "the disk of member " + std::to_string(member)
           + " has a latency of 900 ms for ten seconds";
}

Result<std::string> DrillCore::describe(const DrillCommand& drill, Instant now) const
{
    const NodeId node = drill.node;
    const std::string what =
        std::string("drill ") + nameOf(drill.kind) + " " + std::to_string(node.value);
    if (drill.worker)
        return Error{Errc::kInvalid,
                     "drill kill-worker: this needs a whole partitioned cluster: use kill-node"};
    switch (drill.kind) {
        case DrillKind::kKillLeader:
        case DrillKind::kPartitionLeader:
        case DrillKind::kSlowDisk:
            return describeMember(drill);
        case DrillKind::kBreakModel:
            return std::string("the model's forecasts are ") + nameOf(drill.fault) + " for "
                   + millisText(kModelWrong);
        case DrillKind::kLoseCheckpoint: {
            const ShardId shard{node.value};
            if (view_.owner(shard) == nullptr)
                return Error{Errc::kNotFound, what + ": no such shard: see `shards`"};
            const CheckpointInfo* newest = view_.checkpoints.newest(shard);
            if (newest == nullptr)
                return Error{Errc::kNotFound,
                             what + ": the shard has no checkpoint yet: wait for one"};
            return "the latest checkpoint of " + nameOf(shard) + ", "
                   + std::to_string(newest->id.value) + ", is lost";
        }
        case DrillKind::kKillNode:
        case DrillKind::kFreezeNode:
        case DrillKind::kDelayBox:
            break;
    }
    if (node.value >= view_.assignment.nodes) return noSuch(what, view_.assignment.nodes);
    if (!view_.nodes.has(node))
        return Error{Errc::kNotFound, nameOf(node) + " is not in service: choose another node"};
    // Starts that queue up would keep the engine from its end.
    if (view_.nodes.of(node).restarting) {
        return errorOf(ErrorReason::kNodeRestarting, {node.value});
    }
    if (drill.kind == DrillKind::kKillNode) {
        const std::map<ShardId, RecoveryForecast::Away> away = forecast_.of(node, now);
        Nanos longest{0};
        for (const auto& [shard, is] : away)
            longest = std::max(longest, is.time);
        return nameOf(node) + " was killed: " + std::to_string(away.size())
               + " shards are forecast to recover within " + millisText(longest);
    }
    if (drill.kind == DrillKind::kFreezeNode)
        return nameOf(node) + " is frozen for " + millisText(kStill);
    return "the buffer box of " + nameOf(node) + " delivers nothing for " + millisText(kStill);
}

Result<std::string> DrillCore::take(Instant now, const Command& command, const DrillCommand& drill,
                                    Effects& effects)
{
    FS_TRY(std::string text, describe(drill, now));
    if (life_.stopping) return errorOf(ErrorReason::kEngineStopping);
    // Who does it by himself has reasons that nobody sees: without his name it may pass for real.
    const bool asked = command.actor == Command{}.actor;
    if (!command.dryRun) begin(now, drill, asked ? text : command.actor + ": " + text, effects);
    return text;
}

std::vector<ShardId> DrillCore::shardsOf(NodeId node) const
{
    std::vector<ShardId> shards;
    for (const auto& [id, owner] : view_.assignment.shards)
        if (owner.node == node) shards.push_back(id);
    return shards;
}

void DrillCore::begin(Instant now, const DrillCommand& drill, const std::string& text,
                      Effects& effects)
{
    Running& running = running_.emplace_back();
    running.began = now;
    running.card.id = static_cast<std::uint64_t>(now.nanos) / 1'000'000;
    running.card.kind = drill.kind;
    running.card.target = drill.node.value;
    effects.say(EventSeverity::kWarning, EventCode::kDrillStarted, text);
    switch (drill.kind) {
        case DrillKind::kKillNode:
            killNode(now, drill.node, running, effects);
            break;
        case DrillKind::kFreezeNode:
            effects.add(CauseFault{drill.kind, 0, {drill.node, {}, kStill}});
            break;
        case DrillKind::kDelayBox:
            effects.add(CauseFault{drill.kind, 0, {std::nullopt, shardsOf(drill.node), kStill}});
            break;
        case DrillKind::kLoseCheckpoint: {
            const ShardId shard{drill.node.value};
            running.lost = view_.checkpoints.newest(shard)->id;
            parts_.checkpoints.invalidate(shard, running.lost, "lost in a drill", effects);
            break;
        }
        case DrillKind::kBreakModel:
            parts_.loads.spoilModel(drill.fault, now + kModelWrong);
            break;
        case DrillKind::kKillLeader:
        case DrillKind::kPartitionLeader:
        case DrillKind::kSlowDisk:
            effects.add(CauseFault{drill.kind, drill.node.value});
            break;
    }
    effects.add(NoteDrill{running.card});
}

void DrillCore::killNode(Instant now, NodeId node, Running& running, Effects& effects)
{
    const IntervalPolicySetting& policy = view_.assignment.policy;
    if (policy.kind == PolicyKind::kPromise) running.card.promisedMs = policy.backWithinMs;
    for (const auto& [shard, is] : forecast_.of(node, now))
        running.forecast[shard] = is.time;
    running.card.shards = static_cast<std::uint32_t>(running.forecast.size());
    for (const auto& [shard, time] : running.forecast) {
        const NodeShardReport* entry = view_.reported(shard);
        if (entry != nullptr) running.applied[shard] = entry->applied;
    }
    parts_.nodes.noteKilled(node, now);
    effects.add(RestartNode{node});
    parts_.ownership.nodeGone(now, node, RestoreCause::kNodeKilled, effects);
}

void DrillCore::recovered(const RecoverySnapshot& recovery)
{
    for (Running& running : running_)
        if (running.forecast.contains(recovery.shard))
            running.back.try_emplace(recovery.shard, recovery);
}

bool DrillCore::isBack(Running& running) const
{
    DrillSnapshot& card = running.card;
    const RecoverySnapshot* last = nullptr;
    card.framesLost = card.recordsReplayed = 0;
    Nanos forecast{0};
    for (const auto& [shard, time] : running.forecast) {
        if (view_.owner(shard) == nullptr) continue;  // a merge has ended it
        const NodeShardReport* entry = view_.reported(shard);
        if (entry == nullptr || entry->state != ShardState::kLive) return false;
        const auto back = running.back.find(shard);
        const bool moved = view_.owner(shard)->node != NodeId{card.target};
        if (back == running.back.end() && moved) continue;  // to a node that has followed it
        if (back == running.back.end()) return false;
        card.framesLost += std::max(running.applied[shard], entry->applied) - entry->applied;
        card.recordsReplayed += back->second.recordsReplayed;
        forecast = std::max(forecast, time);
        if (last == nullptr || back->second.totalMs > last->totalMs) last = &back->second;
    }
    if (last == nullptr) {
        card.outcome = "the node had no shards";
        return true;
    }
    card.forecastMs = millis(forecast);
    card.detectMs = last->detectMs;
    card.loadMs = last->loadMs;
    card.replayMs = last->replayMs;
    card.totalMs = last->totalMs;
    return true;
}

bool DrillCore::hasCaughtUp(Instant now, Running& running) const
{
    // What waited shows in the reports a moment later.
    if (now - running.began < kStill + 200ms) return false;
    double waiting = 0;
    for (const ShardId shard : shardsOf(NodeId{running.card.target}))
        waiting += parts_.loads.of(shard).tick.backlog;
    if (waiting > kWorkedOff) return false;
    running.card.totalMs = millis(now - running.began);
    running.card.outcome =
        "backlog cleared " + millisText(now - running.began - kStill) + " after the fault ended";
    if (running.card.kind == DrillKind::kFreezeNode)
        running.card.outcome += "; no shards moved, because the node was slow but alive";
    return true;
}

bool DrillCore::hasAnother(Instant now, Running& running) const
{
    const ShardId shard{running.card.target};
    const CheckpointInfo* newest = view_.checkpoints.newest(shard);
    if (newest == nullptr || newest->id <= running.lost) return false;
    running.card.totalMs = millis(now - running.began);
    running.card.outcome = "the next checkpoint was committed after "
                           + millisText(now - running.began)
                           + "; until then the buffer box retained the records after an older one";
    return true;
}

bool DrillCore::isOver(Instant now, Running& running) const
{
    switch (running.card.kind) {
        case DrillKind::kKillNode: {
            if (!isBack(running)) return false;
            // Killed again before it was back, it was away all the time. Reports come late.
            const std::int64_t since = millis(now - running.began);
            DrillSnapshot& card = running.card;
            if (card.outcome.empty() && since > card.totalMs + kReportedLate) {
                card.detectMs += since - card.totalMs;
                card.totalMs = since;
            }
            return true;
        }
        case DrillKind::kFreezeNode:
        case DrillKind::kDelayBox:
            return hasCaughtUp(now, running);
        case DrillKind::kLoseCheckpoint:
            return hasAnother(now, running);
        case DrillKind::kBreakModel: {
            if (now - running.began < kModelWrong) return false;
            // 1 stands for the mean itself, which takes the place of experts that err more.
            const double ratio = parts_.loads.status(now).errorRatio;
            char error[64];
            std::snprintf(error, sizeof error, "%.2f", ratio);
            running.card.outcome = ratio < 1 ? std::string("the forecast error was ") + error
                                                   + " times that of a half-second moving average"
                                             : "the forecast error exceeded that of a half-second "
                                               "moving average, which is used instead";
            return true;
        }
        case DrillKind::kKillLeader:
        case DrillKind::kPartitionLeader:
        case DrillKind::kSlowDisk:
            break;
    }
    if (now - running.began < kMemberDrill) return false;
    running.card.outcome = "the control log's leader did not change";
    return true;
}

void DrillCore::step(Instant now, Effects& effects)
{
    std::erase_if(running_, [&](Running& running) {
        const bool late = now - running.began > kPatience;
        if (!isOver(now, running) && !late) return false;
        DrillSnapshot& card = running.card;
        card.over = true;
        if (late && card.outcome.empty()) {
            card.shards = 0;
            card.outcome = "not finished after " + millisText(kPatience) + ": see `shards`";
        }
        effects.say(EventSeverity::kInfo, EventCode::kDrillFinished, foreshard::describe(card));
        effects.add(NoteDrill{std::move(card)});
        return true;
    });
}

}  // namespace foreshard
