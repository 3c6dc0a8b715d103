#include "engine/dataflow/node/checkpoint_pack.h"

#include "engine/common/base/crash_point.h"
#include "engine/dataflow/node/shard_runner.h"
#include "engine/query/state/state_spill.h"

namespace foreshard {
namespace {

constexpr Nanos kPiece = 500us;  // about what NodeOptions::piecesOfBytes take

std::size_t packStepOf(KeyedState& state, const NodeContext& context)
{
    const StateSpill* const spill = state.spill();
    return spill != nullptr && spill->isActive() ? spill->packStepBytes() : context.piecesOfBytes;
}

}  // namespace

CheckpointPack::CheckpointPack(NodeContext& context, ManagedState& state, CheckpointInfo info,
                               FrameNo lastOutputN)
    : context_(context), state_(state), info_(std::move(info)), lastOutputN_(lastOutputN)
{
    state_.beginCheckpoint(info_);
    toSpend_ = context_.operatorSpec.declaredPacking(info_.keys);
}

bool CheckpointPack::packPiece()
{
    const Nanos usedBefore = context_.env.strand.used();
    isComplete_ = state_->packMore(packStepOf(*state_, context_));
    if (const Nanos piece = std::min(toSpend_, kPiece); piece.count() > 0) {
        context_.env.strand.spend(piece, context_.operatorSpec.workBusy);
        toSpend_ -= piece;
        isComplete_ = isComplete_ && toSpend_.count() == 0;
    }
    took_ += context_.env.strand.used() - usedBefore;
    Pieces& parts = packedPartsOf(*state_);
    if (!stream_ && !isComplete_ && sizeOf(parts) > CheckpointStore::kStreamedBytes)
        stream_ = context_.store.openStream(info_);
    if (stream_) stream_->add(std::exchange(parts, {}));
    return isComplete_;
}

void CheckpointPack::store(const Assign& assign, Bytes outputs,
                           std::function<void(Result<CheckpointInfo>)> done)
{
    info_.snapshotMicros = took_.count() / 1000;
    crashPoint("checkpoint.store.before");
    Pieces state = state_.takeCheckpoint(assign);
    if (stream_)
        stream_->finish(info_, std::move(state), std::move(done), std::move(outputs));
    else
        context_.store.store(info_, std::move(state), std::move(done), std::move(outputs));
}

}  // namespace foreshard
