#include "engine/control/shards/savepoint_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/control/shards/restore_points.h"
#include "engine/control/view/command_reply.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>

namespace foreshard {
namespace {

std::string unusedSavepointName(const ControlState& state)
{
    for (std::size_t number = state.savepoints.size() + 1;; ++number) {
        std::string name = "savepoint-" + std::to_string(number);
        if (findSavepoint(state, name) == nullptr) return name;
    }
}

std::string whyUnusable(const Savepoint& savepoint, SavepointState state)
{
    const std::string cause = state == SavepointState::kResharded
                                  ? nameOf(savepoint.checkpoint.shard) + " was split or merged"
                              : state == SavepointState::kDamaged
                                  ? "its checkpoint is damaged"
                                  : "the records after it were deleted";
    return "savepoint '" + savepoint.name + "' cannot be restored: " + cause
           + ": release it and create a new one";
}

}  // namespace

SavepointCore::SavepointCore(const ControlView& view, RestoreCore& restores)
    : view_(view), restores_(restores)
{
}

void SavepointCore::take(Instant now, const std::string& from, const Command& command,
                         bool stopping, Effects& effects)
{
    const auto refuse = [&](const Error& error) {
        effects.send(from, refused(view_.assignment, command, error));
    };
    if (stopping) return refuse(errorOf(ErrorReason::kEngineStopping));
    const auto& asked = std::get<SavepointCommand>(command.body);
    if (asked.action == SavepointAction::kRestore) {
        const Result<RestoreCommand> restore = restoration(asked.name);
        if (!restore.ok()) return refuse(restore.error());
        return restores_.begin(now, from, command, *restore, effects);
    }
    const Result<SavepointChanged> change =
        asked.action == SavepointAction::kCreate ? creation(asked) : release(asked.name);
    if (!change.ok()) return refuse(change.error());
    if (view_.settingBack.contains(change->shard)) {
        return refuse(
            {Errc::kBusy, nameOf(change->shard) + " is being restored: wait until that finishes"});
    }
    if (command.dryRun) return answer({from, command, *change}, effects);
    propose({from, command, *change}, effects);
}

Result<SavepointChanged> SavepointCore::creation(const SavepointCommand& asked) const
{
    SavepointChanged change{asked.name, asked.shard, asked.checkpoint};
    if (change.name.empty()) change.name = unusedSavepointName(view_.state);
    if (change.checkpoint.value == 0 && view_.owner(asked.shard) != nullptr) {
        const CheckpointInfo* newest = view_.checkpoints.newest(asked.shard);
        if (newest == nullptr) {
            return errorOf(ErrorReason::kNoCheckpoint, {asked.shard.value});
        }
        change.checkpoint = newest->id;
    }
    const auto chain = restorableChain(view_, change.shard, change.checkpoint);
    if (!chain.ok()) return chain.error();
    FS_TRY_STATUS(checkSavepoint(view_.state, change));
    return change;
}

Result<SavepointChanged> SavepointCore::release(const std::string& name) const
{
    FS_TRY(const Savepoint* savepoint, savepointNamed(view_.state, name));
    return SavepointChanged{name, savepoint->checkpoint.shard, {}};
}

Result<RestoreCommand> SavepointCore::restoration(const std::string& name) const
{
    FS_TRY(const Savepoint* savepoint, savepointNamed(view_.state, name));
    if (stateOf(view_.state, *savepoint) == SavepointState::kResharded)
        return Error{Errc::kInvalid, whyUnusable(*savepoint, SavepointState::kResharded)};
    return RestoreCommand{savepoint->checkpoint.shard, savepoint->checkpoint.id};
}

void SavepointCore::propose(Request request, Effects& effects)
{
    const std::uint64_t number = nextTicket_++;
    effects.add(ChangeSavepoint{request.change, {ControlPart::kSavepoints, number}});
    committing_.emplace(number, std::move(request));
}

void SavepointCore::committed(std::uint64_t number, const Status& status, Effects& effects)
{
    Request request = std::move(committing_.extract(number).mapped());
    if (!status.ok() && !request.failure) request.failure = status.error();
    effects.send("edge", frameHolds(view_.state));
    if (request.failure || request.change.checkpoint.value == 0) return answer(request, effects);
    request.committedAt = view_.state.index;
    awaitingHold_.push_back(std::move(request));
}

void SavepointCore::edgeHeard(Effects& effects)
{
    const EdgeReport& report = view_.edge.report();
    for (Request& request : std::exchange(awaitingHold_, {})) {
        if (report.holdsVersion >= request.committedAt)
            confirm(std::move(request), effects);
        else
            awaitingHold_.push_back(std::move(request));
    }
    HoldFrames wanted = frameHolds(view_.state);
    if (!awaitingHold_.empty()
        || !std::ranges::equal(wanted.holds, report.held, {}, {}, &HeldFrames::hold))
        effects.send("edge", std::move(wanted));
    reportUnusable(effects);
}

// Retention may have deleted frames after an old checkpoint just before the hold arrived.
void SavepointCore::confirm(Request request, Effects& effects)
{
    const ShardId shard = request.change.shard;
    const Savepoint* savepoint = findSavepoint(view_.state, shard, request.change.checkpoint);
    const FrameNo deletedN = view_.edge.of(shard).deletedN;
    if (savepoint == nullptr || savepoint->checkpoint.n >= deletedN)
        return answer(request, effects);
    request.failure = framesDeleted(shard, savepoint->checkpoint.n + 1, deletedN);
    request.change.checkpoint = {};
    propose(std::move(request), effects);
}

void SavepointCore::answer(const Request& request, Effects& effects) const
{
    const Command& command = request.command;
    if (request.failure)
        return effects.send(request.from, refused(view_.assignment, command, *request.failure));
    const SavepointChanged& change = request.change;
    const bool releases = change.checkpoint.value == 0;
    std::string text = "savepoint '" + change.name + "'"
                       + (releases ? " is released"
                                   : " keeps checkpoint " + std::to_string(change.checkpoint.value)
                                         + " of " + nameOf(change.shard));
    if (command.dryRun) {
        text = "dry run: " + text;
    } else {
        effects.say(EventSeverity::kInfo,
                    releases ? EventCode::kSavepointReleased : EventCode::kSavepointCreated, text);
    }
    effects.send(request.from, accepted(view_.assignment, command, text));
}

void SavepointCore::reportUnusable(Effects& effects)
{
    const std::set<std::string> before = std::exchange(usable_, {});
    for (const Savepoint& savepoint : view_.state.savepoints) {
        const SavepointState state =
            stateOf(view_.state, savepoint, view_.edge.of(savepoint.checkpoint.shard).deletedN);
        if (state == SavepointState::kRestorable) {
            usable_.insert(savepoint.name);
        } else if (before.contains(savepoint.name)) {
            effects.say(EventSeverity::kWarning, EventCode::kSavepointUnusable,
                        whyUnusable(savepoint, state));
        }
    }
}

}  // namespace foreshard
