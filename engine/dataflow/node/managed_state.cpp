#include "engine/dataflow/node/managed_state.h"

#include "engine/dataflow/node/shard_runner.h"
#include "engine/query/state/state_spill.h"
#include "engine/storage/checkpoint/state_files.h"

namespace foreshard {
namespace {

// Reached when writes fail. A stalled shard resumes only with the next frame or tick.
constexpr double kStallingBacklog = SpillStore::kWriteBacklogMax + 3;
constexpr std::size_t kStallingRuns = 128;
constexpr Nanos kFullDiskRetry = 200ms;

// Builds the compaction's next file while the previous files are written.
Status writeAndCompact(SpillStore& store, Disk& disk, Compaction* compaction)
{
    if (compaction == nullptr) return store.persist(disk);
    if (store.writeBacklog() > SpillStore::kWriteBacklogMax) FS_TRY_STATUS(store.persist(disk));
    return store.persist(disk, [compaction] { return compaction->step(); });
}

}  // namespace

ManagedState::ManagedState(NodeContext& context)
    : context_(context), state_(std::make_unique<KeyedState>(context.job.keyed()))
{
}

ManagedState::~ManagedState() = default;

void ManagedState::reset(std::unique_ptr<KeyedState> state) { state_ = std::move(state); }

bool ManagedState::failed() const
{
    return failedInBackground_ || (state_->spill() != nullptr && !state_->spill()->status().ok());
}

bool ManagedState::stalls() const
{
    StateSpill* const spill = state_->spill();
    if (spill == nullptr || !spill->isActive()) return false;
    return failed() || spill->store()->writeBacklog() > kStallingBacklog
           || spill->cold().compactionBacklog() > kStallingRuns;
}

bool ManagedState::maintain()
{
    if (context_.store.stateFiles() == nullptr) return true;  // without touching an idle state
    StateSpill* const spill = state_->spill();
    if (spill == nullptr) return true;
    if (!failed()) spill->relieve();
    if (!spill->status().ok()) context_.fail(spill->status().error());
    if (spill->isActive()) workInBackground();
    return !failed();
}

void ManagedState::workInBackground()
{
    Env& env = context_.env;
    if (working_ || failed() || env.strand.now() < retryAt_) return;
    const std::shared_ptr<SpillStore>& store = state_->spill()->store();
    const auto compaction = state_->spill()->cold().nextCompaction(store, state_->keys());
    if (!compaction && store->writeBacklog() == 0) return;
    working_ = true;
    const File::Done back =
        lifetime_.guard([this, compacts = compaction != nullptr](const Status& status) {
            working_ = false;
            if (isTransientWriteError(status)) {
                retryAt_ = context_.env.strand.now() + kFullDiskRetry;
            } else if (!status.ok()) {
                failedInBackground_ = true;
                context_.fail(status.error().during("maintain spilled state"));
            }
            if (compacts) workInBackground();
        });
    env.disk.workLater(
        [store, compaction, &disk = env.disk, back]() -> Disk::Then {
            const Status status = writeAndCompact(*store, disk, compaction.get());
            return [back, status] { back(status); };
        },
        env.strand);
}

void ManagedState::beginCheckpoint(CheckpointInfo& info)
{
    if (state_->spill() != nullptr && state_->spill()->isActive()) {
        info.kind = CheckpointKind::kFull;
        info.base = {};
    }
    const bool full = info.kind == CheckpointKind::kFull;
    info.keys = full ? state_->keys() : state_->changedKeys();
    state_->beginPack(full ? KeyedState::Pack::kFull : KeyedState::Pack::kChanges);
}

Pieces ManagedState::takeCheckpoint(const Assign& assign)
{
    if (StateFilePublisher* const publisher = context_.store.stateFiles()) {
        StateFilePublisher::Basis basis{{}, damaged_};
        if (committed_ && committed_->epoch == assign.epoch)
            basis.committed = *committed_;
        else if (!assign.chain.empty())
            basis.committed = assign.chain.back();
        publisher->setBasis(assign.shard, std::move(basis));
    }
    return state_->takePacked();
}

void ManagedState::noteCommitted(const CheckpointInfo& info)
{
    if (state_->spill() != nullptr) committed_ = std::make_unique<CheckpointInfo>(info);
    damaged_ = false;
}

void ManagedState::noteAnswer(const CheckpointAnswer& answer)
{
    damaged_ = damaged_ || answer.outcome == CheckpointOutcome::kInvalidated
               || (answer.outcome == CheckpointOutcome::kFullWanted && answer.id == CheckpointId{});
}

void ManagedState::addSizesTo(NodeReport& report) const
{
    report.residentBytes += residentBytesOf(*state_);
    if (StateSpill* const spill = state_->spill())
        report.spilledBytes += fileBytesOf(spill->cold().runs());
}

}  // namespace foreshard
