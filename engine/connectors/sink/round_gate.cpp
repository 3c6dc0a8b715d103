#include "engine/connectors/sink/round_gate.h"

#include "engine/common/base/mutant.h"

#include <algorithm>
#include <span>

namespace foreshard {
namespace {

constexpr std::size_t kWaitingRoundsMax = 128;

}  // namespace

FrameNo RoundGate::credit(ShardId shard) const
{
    if (bytes_ <= aheadBytesMax_) return newest(shard);
    const std::vector<RoundEnd>& ends = rounds_.empty() ? announced_.ends : rounds_.front().ends;
    const auto end = std::ranges::find(ends, shard, &RoundEnd::shard);
    // An announcement omits a shard that a merge ends.
    if (end == ends.end()) return rounds_.empty() ? newest(shard) : 0;
    return std::min(newest(shard), end->n);
}

void RoundGate::add(OutputBatch batch, SinkTarget& target)
{
    target_ = &target;
    bytes_ += batch.packed.size();
    newest_[batch.shard] = batch.n;
    batches_.push_back(std::move(batch));
}

void RoundGate::add(OutputRound round)
{
    if (!round.isApplied) {
        announced_ = std::move(round);
        return;
    }
    if (!rounds_.empty() && rounds_.back() == round) return;
    if (rounds_.size() == kWaitingRoundsMax) {
        // Every second round joins its successor.
        for (std::size_t i = 1; i < kWaitingRoundsMax / 2; ++i)
            rounds_[i] = std::move(rounds_[2 * i]);
        rounds_.resize(kWaitingRoundsMax / 2);
    }
    rounds_.push_back(std::move(round));
}

bool RoundGate::isComplete(const OutputRound& round) const
{
    const auto hasArrived = [this](const RoundEnd& end) {
        return newest(end.shard) >= end.neededN || target_->has(end.shard) >= end.neededN;
    };
    if (mutant(Mutant::kCommitPartOfRound)) return std::ranges::any_of(round.ends, hasArrived);
    return std::ranges::all_of(round.ends, hasArrived);
}

bool RoundGate::release()
{
    if (target_ == nullptr) return true;
    while (!rounds_.empty() && (isComplete(rounds_.front()) || isComplete(rounds_.back()))) {
        if (isComplete(rounds_.front())) {
            ShardFrames ends;
            for (const RoundEnd& end : rounds_.front().ends)
                ends[end.shard] = end.n;
            pass(ends);
        }
        rounds_.pop_front();
    }
    if (bytes_ <= roundBytesMax_) return true;
    pass(ShardFrames(newest_));
    return false;
}

void RoundGate::pass(const ShardFrames& ends)
{
    const auto passed = std::stable_partition(
        batches_.begin(), batches_.end(),
        [&ends](const OutputBatch& one) { return one.n > frameOf(ends, one.shard); });
    if (passed == batches_.end()) return;
    for (const OutputBatch& batch : std::span(passed, batches_.end())) {
        bytes_ -= batch.packed.size();
        if (batch.n == newest(batch.shard)) newest_.erase(batch.shard);
        // Another writer may have added the batch, and a target refuses a damaged one.
        const FrameNo has = target_->has(batch.shard);
        if (batch.n > has && batch.previous <= has) target_->append(batch);
    }
    batches_.erase(passed, batches_.end());
    target_->endRound();
}

}  // namespace foreshard
