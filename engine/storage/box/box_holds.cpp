#include "engine/storage/box/box_holds.h"

#include "engine/storage/box/frame_search.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void BoxHolds::set(const HoldFrames& wanted)
{
    if (wanted.version <= version_) return;
    version_ = wanted.version;
    auto before = std::exchange(batches_, {});
    for (const FrameHold& hold : wanted.holds)
        batches_[hold] = before[hold];
}

void BoxHolds::resolve()
{
    for (auto& [hold, batch] : batches_) {
        if (batch || core_.lastAppended(hold.shard) <= hold.n) continue;
        if (const FrameEntry* first = core_.find(hold.shard, hold.n + 1)) {
            batch = first->batch;
            continue;
        }
        const auto found = findStoredFrames(disk_, boxes_, hold.shard, hold.n + 1, hold.n + 2);
        // After a read error, the frame may be in any segment.
        batch = !found.ok() ? 0 : found->empty() ? kNoBatch : found->begin()->second.batch;
    }
}

std::uint64_t BoxHolds::oldestBatch()
{
    resolve();
    std::uint64_t oldest = kNoBatch;
    for (const auto& [hold, batch] : batches_)
        oldest = std::min(oldest, batch.value_or(kNoBatch));
    return oldest;
}

std::vector<HeldFrames> BoxHolds::report()
{
    if (batches_.empty()) return {};
    resolve();
    // Each segment counts for the newest hold that keeps it, and then for all older ones.
    std::map<std::uint64_t, std::uint64_t, std::greater<>> bytesFrom;
    for (const auto& [hold, batch] : batches_)
        bytesFrom[batch.value_or(kNoBatch)] = 0;
    for (const auto& [id, box] : boxes_) {
        for (const auto& [segment, lastBatch] : box.lastBatchOf) {
            const auto newest = bytesFrom.lower_bound(lastBatch);
            if (newest != bytesFrom.end())
                newest->second += box.journal->segmentBytes().at(segment);
        }
    }
    std::uint64_t total = 0;
    for (auto& [batch, bytes] : bytesFrom)
        bytes = total += bytes;
    std::vector<HeldFrames> held;
    held.reserve(batches_.size());
    for (const auto& [hold, batch] : batches_)
        held.push_back({hold, bytesFrom[batch.value_or(kNoBatch)]});
    return held;
}

}  // namespace foreshard
