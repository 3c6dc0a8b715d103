#pragma once
// For a store without transactions: the frames that are about to be sent, as marks of its progress.
// With them, a count of rows or the last row says how far a commit came. Pure.
#include "engine/connectors/sink/store.h"

#include <vector>

namespace foreshard {

// The mark that counts the rows which are there of the shard's next frame.
std::string partMark(ShardId shard);

class CommitPlan {
public:
    // `end`: where the store ends before the first of the rows.
    static void note(StoreProgress& progress, std::span<const OutputBatch> batches,
                     std::uint64_t end);
    // Removes its marks. It has no rows if there are none.
    static CommitPlan takeFrom(StoreProgress& progress);

    std::uint64_t end() const { return end_; }
    std::uint64_t rows() const;
    // Those in front of that frame. Nothing: it has no such frame.
    std::optional<std::uint64_t> rowsBefore(ShardId shard, FrameNo n) const;
    // Its first `rows` rows have arrived.
    void advance(StoreProgress& progress, std::uint64_t rows) const;

private:
    struct Frame {
        ShardId shard;
        FrameNo n = 0;
        std::uint64_t rows = 0;  // that are to be sent
    };

    std::vector<Frame> frames_;
    std::uint64_t end_ = 0;
};

}  // namespace foreshard
