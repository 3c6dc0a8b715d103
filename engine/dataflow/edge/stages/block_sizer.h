#pragma once
// BlockSizer limits the input of a block whose rows are multiplied, because all frames of a block
// are in memory until they are written together. Pure.
#include "engine/dataflow/edge/block_cutter.h"

#include <algorithm>

namespace foreshard {

inline std::uint64_t bytesOfFrames(const CutBlock& cut)
{
    std::uint64_t sum = 0;
    for (const FrameLoad& load : cut.loads)
        for (const std::uint32_t bytes : load.bytes)
            sum += bytes;
    return sum;
}

class BlockSizer {
public:
    void note(std::uint64_t inputBytes, const CutBlock& cut)
    {
        largest_ = std::max(largest_, inputBytes);
        inputBytes_ = inputBytes_ / 2 + inputBytes;
        frameBytes_ = frameBytes_ / 2 + bytesOfFrames(cut);
    }

    // Blocks begin small, and grow until their frames are a few times the usual size of a block.
    std::uint64_t limit(std::uint64_t usualBytes) const
    {
        const std::uint64_t fitting =
            kFramesPerInput * usualBytes * (inputBytes_ + 1) / (frameBytes_ + 1);
        return std::min({usualBytes, kGrowth * largest_, std::max(fitting, kBytesMin)});
    }

private:
    static constexpr std::uint64_t kBytesMin = 256;
    static constexpr std::uint64_t kGrowth = 8;
    static constexpr std::uint64_t kFramesPerInput = 3;

    std::uint64_t largest_ = kBytesMin;
    // Of recent blocks.
    std::uint64_t inputBytes_ = 0;
    std::uint64_t frameBytes_ = 0;
};

}  // namespace foreshard
