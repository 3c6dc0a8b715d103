#include "engine/cluster/worker/worker_core.h"

#include "engine/common/base/error_reason.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kRetryStepAfter = 100ms;
constexpr Nanos kRetryAfterLoss = 500ms;  // the time of a repair

}  // namespace

bool WorkerCore::assign(const PartitionAssignment& row)
{
    if (epoch_ != Epoch{} && (row.owner != machine_ || row.epoch != epoch_)) return false;
    // The target has the shards, so a final checkpoint would only prolong the pause.
    if (epoch_ != Epoch{} && row_.isWarmingUp() && !row.live && row.target == row_.target)
        return false;
    row_ = row;
    if (row.owner == machine_) epoch_ = row.epoch;
    return true;
}

std::optional<WorkerCore::Next> WorkerCore::begin()
{
    const bool owns = epoch_ != Epoch{};
    if (running_ || leads_ || (!owns && !std::exchange(follows_, false))) return std::nullopt;
    const Next next = owns ? next_ : Next{WorkerStep::kFollow};
    running_ = next.step;
    return next;
}

WorkerCore::Reaction WorkerCore::finish(const Outcome& outcome)
{
    FS_CHECK(running_.has_value());
    const Status& status = outcome.status;
    if (std::exchange(running_, std::nullopt) == WorkerStep::kFollow) {
        const bool isReady = pace_.passed(outcome.began, outcome.ended, status.ok());
        follows_ = follows_ && !isReady;
        return {
            {}, status.ok() ? "" : status.error().during("prepare to take over").message, isReady};
    }
    if (!status.ok()) return retry(outcome);
    problem_.clear();
    failingSince_.reset();
    leads_ = next_.step == WorkerStep::kLead;
    if (!leads_) next_ = {static_cast<WorkerStep>(static_cast<std::uint8_t>(next_.step) + 1)};
    return {};
}

WorkerCore::Reaction WorkerCore::retry(const Outcome& outcome)
{
    const Error& error = outcome.status.error();
    next_.delay = kRetryStepAfter;
    if (next_.step == WorkerStep::kRestore) {
        if (error.reason == ErrorReason::kBrokerLoss && outcome.awaitsRepair) {
            next_.delay = kRetryAfterLoss;
        } else if (error.code != Errc::kUnavailable) {
            return {error};
        }
        return {{}, std::exchange(problem_, error.message).empty() ? error.message : ""};
    }
    const Instant since = failingSince_.emplace(failingSince_.value_or(outcome.ended));
    const bool isRepeatable =
        next_.step == WorkerStep::kFencePredecessor || next_.step == WorkerStep::kEmptySinks;
    const bool mayPass = error.code == Errc::kUnavailable || error.code == Errc::kBusy;
    if (isRepeatable && mayPass && outcome.ended - since < kRetryTimeout) return {};
    return {error};
}

}  // namespace foreshard
