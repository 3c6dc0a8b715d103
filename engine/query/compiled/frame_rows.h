#pragma once
// FrameRows collects the output of one frame, either row by row or already packed.
#include "engine/common/wire/output_codec.h"
#include "engine/query/state/row_taker.h"

#include <utility>

namespace foreshard {

// As in OutputBatch.
struct PackedOutput {
    std::uint32_t rows = 0;
    Bytes packed = {};
};

class FrameRows final : public RowTaker {
public:
    void take(Offset offset, BytesView key, const std::vector<Cell>& row) override
    {
        packer_.add(offset, key, row);
    }
    // Instead of take().
    void set(PackedOutput output) { whole_ = std::move(output); }
    // Discards the rows that a failed attempt has passed to take().
    void clear() { packer_.clear(); }
    PackedOutput release()
    {
        if (packer_.count() == 0) return std::exchange(whole_, {});
        return {packer_.count(), packer_.take()};
    }

private:
    OutputPacker packer_;
    PackedOutput whole_;
};

}  // namespace foreshard
