#include "engine/control/plans/standby_advice.h"

#include <algorithm>
#include <cstdio>

namespace foreshard {
namespace {

using Away = RecoveryForecast::Away;

std::string seconds(Nanos time)
{
    char text[32];
    std::snprintf(text, sizeof text, time < 100ms ? "%.3f s" : "%.1f s", toSeconds(time));
    return text;
}

}  // namespace

std::optional<StandbyAdvice::Advice> StandbyAdvice::look(Instant now)
{
    // What it saw before a longer pause says nothing of now.
    if (now - looked_ > kLasts) {
        since_.reset();
        idle_.reset();
    }
    looked_ = now;
    const std::map<ShardId, Away> away = forecast_.all(now);
    std::optional<Advice> advice = guard(away);
    if (!advice) {
        since_.reset();
        return release(now, away);
    }
    idle_.reset();
    if (!since_) since_ = now;
    if (now - *since_ < kLasts) return std::nullopt;
    return advice;
}

std::optional<StandbyAdvice::Advice> StandbyAdvice::guard(const std::map<ShardId, Away>& away) const
{
    const IntervalPolicySetting& policy = view_.assignment.policy;
    const Nanos promised = std::chrono::milliseconds(policy.backWithinMs);
    if (policy.kind != PolicyKind::kPromise) return std::nullopt;
    // The shards of a node come back one behind the other: the one with the most to replay is in
    // the way of the others.
    const std::pair<const ShardId, Away>* most = nullptr;
    for (const auto& one : away) {
        const ShardAssignment& owner = *view_.owner(one.first);
        const bool has = ownership_.standbys().of(one.first).has_value();
        if (has || owner.standby != StandbyWish::kAuto || one.second.time <= promised) continue;
        if (most == nullptr || one.second.replay > most->second.replay) most = &one;
    }
    if (most == nullptr) return std::nullopt;
    const auto& [shard, is] = *most;
    return Advice{{shard, StandbyWish::kOn},
                  nameOf(shard) + " would take " + seconds(is.time) + " to recover if "
                      + nameOf(view_.owner(shard)->node) + " failed; the target is "
                      + seconds(promised),
                  is.time,
                  ownership_.usualPause()};
}

std::optional<StandbyAdvice::Advice> StandbyAdvice::release(Instant now,
                                                            const std::map<ShardId, Away>& away)
{
    const IntervalPolicySetting& policy = view_.assignment.policy;
    const Nanos promised = std::chrono::milliseconds(policy.backWithinMs);
    std::erase_if(given_, [this](ShardId id) {
        const ShardAssignment* shard = view_.owner(id);
        return shard == nullptr || shard->standby != StandbyWish::kOn;
    });
    const auto free = std::find_if(given_.begin(), given_.end(), [&](ShardId id) {
        return policy.kind != PolicyKind::kPromise || away.at(id).restored < promised / 2;
    });
    if (free == given_.end()) {
        idle_.reset();
        return std::nullopt;
    }
    if (!idle_) idle_ = now;
    if (now - *idle_ < kIdleFor) return std::nullopt;
    idle_ = now;
    const Away& is = away.at(*free);
    return Advice{{*free, StandbyWish::kAuto},
                  nameOf(*free) + " would recover within " + seconds(is.restored)
                      + " without its standby, and has for five minutes",
                  is.time,
                  is.restored};
}

void StandbyAdvice::taken(const StandbyCommand& command)
{
    if (command.standby == StandbyWish::kOn) given_.insert(command.shard);
}

bool StandbyAdvice::isDone(const StandbyCommand& command) const
{
    const ShardAssignment* owner = view_.owner(command.shard);
    if (owner == nullptr || owner->standby != command.standby) return false;
    return command.standby != StandbyWish::kOn || ownership_.standbys().isReady(command.shard);
}

bool StandbyAdvice::holds(Instant now, const StandbyCommand& command, Nanos away) const
{
    const IntervalPolicySetting& policy = view_.assignment.policy;
    const Nanos target = std::chrono::milliseconds(policy.backWithinMs);
    const Away is = forecast_.all(now).at(command.shard);
    if (command.standby != StandbyWish::kOn)
        return policy.kind != PolicyKind::kPromise || is.restored < target;
    return is.time > std::max(target, away / 2) && is.time < 2 * away;
}

void StandbyAdvice::judge(Instant now, const StandbyCommand& command, ProposalSnapshot& shown) const
{
    const bool done = isDone(command);
    shown.state = done ? ProposalState::kGood : ProposalState::kVain;
    if (!done) {
        shown.verdict = "it was refused, or the standby has not caught up";
        return;
    }
    const Away is = forecast_.all(now).at(command.shard);
    shown.verdict = nameOf(command.shard) + " would recover in " + seconds(is.time) + ", "
                    + seconds(std::chrono::milliseconds(shown.awayAfterMs)) + " was forecast";
    if (command.standby == StandbyWish::kOn)
        shown.verdict += ", and without its standby in " + seconds(is.restored);
}

}  // namespace foreshard
