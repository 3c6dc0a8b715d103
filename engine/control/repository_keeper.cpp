#include "engine/control/repository_keeper.h"

#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kRound = 10s;
constexpr Nanos kRoundAgain = 1s;    // after one without an answer
constexpr Nanos kTroubleLasts = 1s;  // or its end does, before it is said
constexpr std::size_t kRemovedAtOnce = 256;

// The reverse of CheckpointCore::mayList(), as far as that can never change again. A shard is set
// back only to what is listed or pinned.
bool isGarbage(const ControlState& state, const CheckpointObject& object)
{
    const StoredAt& at = object.at;
    if (state.assignment.ended.contains(at.shard)) return true;
    const auto owner = state.assignment.shards.find(at.shard);
    if (owner == state.assignment.shards.end() || !isBorn(state, owner->second)) return false;
    bool over = object.epoch < owner->second.epoch;
    for (const CheckpointInfo& info : state.checkpoints.of(at.shard)) {
        const StoredAt listed = storedAt(info);
        if (listed == at) return false;
        const bool overtakes =
            info.epoch == object.epoch && info.node == at.node && !info.setsBack
            && std::tie(listed.segment, listed.position) > std::tie(at.segment, at.position);
        over = over || overtakes;
    }
    return over;
}

}  // namespace

RepositoryKeeper::RepositoryKeeper(Strand& strand, Repository& repository,
                                   const ControlState& state, std::function<void(const Say&)> say)
    : strand_(strand),
      repository_(repository),
      state_(state),
      say_(std::move(say)),
      saidTrue_(strand.now())
{
}

void RepositoryKeeper::tick()
{
    const Instant now = strand_.now();
    watchTrouble(now);
    if (underWay_ > 0 || now < nextRound_) return;
    ++underWay_;
    auto back = lifetime_.guard([this](const auto& names) { listed(names); });
    repository_.workLater(
        [back](Repository& repository) mutable -> Disk::Then {
            return [back, names = repository.list()]() mutable { back(names); };
        },
        strand_);
}

void RepositoryKeeper::watchTrouble(Instant now)
{
    const std::string trouble = repository_.trouble();
    if (trouble.empty() != troubled_) saidTrue_ = now;
    if (now - saidTrue_ < kTroubleLasts) return;
    troubled_ = !troubled_;
    saidTrue_ = now;
    if (!troubled_)
        return say_({EventSeverity::kInfo, EventCode::kRepositoryRecovered,
                     "the repository is available again"});
    say_({EventSeverity::kError, EventCode::kRepositoryUnavailable,
          "checkpoints are waiting for the repository; the buffer boxes retain all records "
          "meanwhile: "
              + trouble});
}

void RepositoryKeeper::listed(const Result<std::vector<std::string>>& names)
{
    --underWay_;
    const Instant now = strand_.now();
    nextRound_ = now + (names.ok() ? kRound : kRoundAgain);
    if (!names.ok()) return;  // that is its trouble
    const std::map<std::string, Instant> before = std::exchange(garbageSince_, {});
    if (holdsJobSavepoint(state_)) return;
    std::vector<std::string> due;
    std::map<ShardId, std::vector<StoredAt>> pinned;
    for (const CheckpointInfo& info : pinnedCheckpoints(state_))
        pinned[info.shard].push_back(storedAt(info));
    for (const std::string& name : *names) {
        const std::optional<CheckpointObject> object = objectNamed(name);
        if (!object || !isGarbage(state_, *object)) continue;
        if (std::ranges::count(pinned[object->at.shard], object->at) > 0) continue;
        const auto known = before.find(name);
        const Instant since = known == before.end() ? now : known->second;
        garbageSince_.emplace_hint(garbageSince_.end(), name, since);
        if (now - since >= kGrace) due.push_back(name);
    }
    // The names are sorted by shard, so consecutive runs would give one thread all large objects.
    std::vector<std::vector<std::string>> tasks((due.size() + kRemovedAtOnce - 1) / kRemovedAtOnce);
    for (std::size_t i = 0; i < due.size(); ++i)
        tasks[i % tasks.size()].push_back(std::move(due[i]));
    for (std::vector<std::string>& task : tasks)
        removeLater(std::move(task));
}

void RepositoryKeeper::removeLater(std::vector<std::string> names)
{
    ++underWay_;
    auto back = lifetime_.guard([this](const Status& status) { removed(status); });
    repository_.workLater(
        [back, names = std::move(names)](Repository& repository) mutable -> Disk::Then {
            Status status;
            for (auto name = names.begin(); name != names.end() && status.ok(); ++name)
                status = repository.remove(*name);
            return [back, status]() mutable { back(status); };
        },
        strand_);
}

void RepositoryKeeper::removed(const Status& status)
{
    --underWay_;
    if (std::exchange(leftGarbage_, !status.ok()) || status.ok()) return;
    say_({EventSeverity::kWarning, EventCode::kCleanupFailed,
          "old checkpoints could not be deleted from the repository yet: "
              + status.error().message});
}

}  // namespace foreshard
