#include "engine/control/state_file_keeper.h"

#include "engine/control/repository_keeper.h"
#include "engine/storage/control_log/savepoints.h"

namespace foreshard {
namespace {

constexpr Nanos kLocalStateRound = 2s;
constexpr Nanos kLocalStateGrace = 5s;
constexpr Nanos kStateObjectRound = 10s;
// A single round fails when one of its checkpoints is discarded meanwhile.
constexpr std::size_t kFailuresBeforeWarning = 3;

std::vector<CheckpointInfo> spilledCheckpoints(const ControlState& state)
{
    std::vector<CheckpointInfo> kept = state.checkpoints.all();
    for (CheckpointInfo& info : pinnedCheckpoints(state))
        kept.push_back(std::move(info));
    std::erase_if(kept, [](const CheckpointInfo& info) { return info.spilledBytes == 0; });
    return kept;
}

// An object is settled once the checkpoint that uploaded it is committed, or never can be. Later
// checkpoints take objects only from committed ones, so this is safe even with an outdated log.
std::function<bool(const StateObjectOrigin&)> settledObjects(const ControlState& state)
{
    std::map<ShardId, std::pair<Epoch, FrameNo>> reached;
    for (const auto& [id, shard] : state.assignment.ended)
        reached[id] = {Epoch{UINT64_MAX}, 0};
    for (const auto& [id, owner] : state.assignment.shards) {
        if (!isBorn(state, owner)) continue;
        const CheckpointInfo* const newest = state.checkpoints.newest(id);
        reached[id] = {owner.epoch, newest && newest->epoch == owner.epoch ? newest->n : 0};
    }
    return [reached = std::move(reached)](const StateObjectOrigin& origin) {
        const auto shard = reached.find(origin.shard);
        return shard != reached.end() && std::pair(origin.epoch, origin.n) < shard->second;
    };
}

bool hasStateFiles(Disk& disk, const DataDirectory& data)
{
    const Result<std::vector<std::string>> names = disk.list(data.at(kStateFolder));
    return names.ok() && !names->empty();
}

}  // namespace

StateFileKeeper::StateFileKeeper(Env& env, const DataDirectory& data,
                                 const std::shared_ptr<SpillStore>& store,
                                 const ControlState& state, std::function<void(const Error&)> warn)
    : env_(env),
      state_(state),
      warn_(std::move(warn)),
      collector_(env, data, store),
      needed_(store || hasStateFiles(env.disk, data) || !spilledCheckpoints(state).empty())
{
}

void StateFileKeeper::tick(const std::map<std::uint64_t, CheckpointDone>& listing)
{
    if (!needed_ || env_.strand.now() < nextRound_ || holdsJobSavepoint(state_)) return;
    const bool remote = env_.disk.repository() != nullptr;
    nextRound_ = env_.strand.now() + (remote ? kStateObjectRound : kLocalStateRound);
    std::vector<CheckpointInfo> kept = spilledCheckpoints(state_);
    for (const auto& [ticket, done] : listing)
        if (done.info.spilledBytes > 0) kept.push_back(done.info);
    collector_.collect({std::move(kept), remote ? settledObjects(state_) : nullptr,
                        remote ? RepositoryKeeper::kGrace : kLocalStateGrace},
                       [this](const Status& status) {
                           failures_ = status.ok() ? 0 : failures_ + 1;
                           if (failures_ == kFailuresBeforeWarning)
                               warn_(status.error().during("delete unused state files"));
                       });
}

}  // namespace foreshard
