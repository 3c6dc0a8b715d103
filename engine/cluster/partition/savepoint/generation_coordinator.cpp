#include "engine/cluster/partition/savepoint/generation_coordinator.h"

#include "engine/cluster/membership/generation_change.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {

std::string switchSavepoint(std::uint64_t generation)
{
    return std::string(kSwitchSavepointPrefix) + generationName(generation);
}

GenerationCoordinator::GenerationCoordinator(const CoordinatorPort& port)
    : port_(port), savepoints_(port)
{
}

void GenerationCoordinator::follow()
{
    if (change_ == port_.job().change) return;
    change_ = port_.job().change;
    renewedAt_ = port_.env.strand.now();
    hasResumed_ = false;
}

bool GenerationCoordinator::isStoppedByBackup() const
{
    const auto& blobs = port_.log.state().blobs;
    const auto stop = blobs.find(kStoppedJobKey);
    return stop != blobs.end() && !stop->second.ends_with(switchSavepoint(change_.generation));
}

void GenerationCoordinator::tick()
{
    savepoints_.tick();
    follow();
    if (isWaiting_) return;
    if (change_.step == GenerationStep::kPreparing
        && port_.env.strand.now() - renewedAt_ >= port_.view.stretch(kLease))
        advance(GenerationStep::kAbandoned);
    if (change_.step == GenerationStep::kAbandoned) resume();
    if (change_.step == GenerationStep::kSwitched) finishSwitch();
}

// The committed step kAbandoned excludes the switch, so the old generation may read on.
void GenerationCoordinator::resume()
{
    if (!hasResumed_) {
        if (savepoints_.isBusy()) return;
        if (!isStoppedByBackup()) savepoints_.resume(switchSavepoint(change_.generation));
        hasResumed_ = true;
    }
    if (!savepoints_.isResuming()) advance(GenerationStep::kNone);
}

void GenerationCoordinator::finishSwitch()
{
    const PartitionTable& table = port_.view.table();
    if (table.generation != port_.job().generation) return;  // about to be replaced
    if (port_.log.state().blobs.contains(kStoppedJobKey)) {
        isWaiting_ = true;
        port_.log.propose(BlobWritten{kStoppedJobKey, {}}, 0,
                          lifetime_.guard([this](const Result<ControlLog::Applied>& /*outcome*/) {
                              isWaiting_ = false;
                          }));
        return;
    }
    const auto hasStarted = [this](const PartitionAssignment& row) {
        const PartitionState state = port_.view.workerState(row.partition);
        return state == PartitionState::kRunning || state == PartitionState::kDone;
    };
    if (std::ranges::all_of(table.rows, hasStarted)) advance(GenerationStep::kNone);
}

void GenerationCoordinator::advance(GenerationStep step)
{
    GenerationAsked asked;
    asked.change = change_;
    asked.change.step = step;
    isWaiting_ = true;
    port_.advance(asked, lifetime_.guard([this] { isWaiting_ = false; }));
}

Result<bool> GenerationCoordinator::take(const std::string& client, const Command& command)
{
    const auto* const asked = std::get_if<SavepointCommand>(&command.body);
    if (asked == nullptr || asked->shard != kNoShard || command.partition != kNoPartition)
        return false;
    follow();
    const bool isPrepared = change_.step == GenerationStep::kPreparing;
    const bool creates = asked->action == SavepointAction::kCreate;
    if (creates && asked->name.starts_with(kSwitchSavepointPrefix)) {
        if (!isPrepared || asked->name != switchSavepoint(change_.generation))
            return Error{Errc::kStale, "the leader has abandoned the change: repeat the command"};
        // A failing job is replaced without a savepoint.
        if (isStoppedByBackup() && !(command.dryRun && hasFailingPartition(port_.view)))
            return Error{Errc::kInvalid,
                         "`backup --stop` has stopped the sources: run `foreshard cluster "
                         "resume` first"};
        renewedAt_ = port_.env.strand.now();
        if (!command.dryRun) return savepoints_.take(client, command);
        port_.clients.send(client, savepoints_.renewed(command));
        return true;
    }
    // A stop that fails resumes the sources.
    const bool mayResume = asked->action == SavepointAction::kRestore
                           || (creates && asked->name.starts_with(kStoppingSavepoint));
    if (mayResume && (isPrepared || change_.step == GenerationStep::kSwitched))
        return Error{Errc::kBusy,
                     "`cluster settings` is changing the partitions or the query: wait for that "
                     "command, or end it"};
    return savepoints_.take(client, command);
}

void GenerationCoordinator::complete(ClusterSnapshot& status)
{
    if (change_.step == GenerationStep::kSwitched) return;
    if (port_.log.state().blobs.contains(kStoppedJobKey) && !isStoppedByBackup()) {
        for (PartitionSnapshot& row : status.partitions)
            if (row.problem.empty()) row.problem = "`cluster settings` has stopped the source";
    }
    savepoints_.complete(status);
}

}  // namespace foreshard
