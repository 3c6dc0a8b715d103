#pragma once
// Everything in memory has a bound (docs/reference/limits.md). Looks at what the edge, where
// the input piles up, holds now and then.
#include "engine/dataflow/edge/edge_driver.h"
#include "engine/simulation/checkers/violations.h"
#include "engine/simulation/cluster_shape.h"
#include "engine/simulation/random_stream.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <cstdint>
#include <string>

namespace foreshard::sim {

class MemoryChecker {
public:
    MemoryChecker(Violations& violations, const ClusterShape& shape, const RandomStream& stream)
        : violations_(violations),
          shape_(shape),
          stream_(stream),
          // The records lie in words.
          frameHead_(encodeFrame(Frame{}).size() + 7)
    {
    }

    // Each limit may be passed by the one batch or frame that filled it.
    void check(const EdgeDriver::MemoryUse& use)
    {
        // After a start, frames that were applied but are in no checkpoint wait again: the backlog
        // may begin above the limit, and nothing is read until it is below.
        // The input does not bound the batches of a pipeline, which include outputs.
        if (!stream_.pipeline)
            within("not applied", use.backlogBytes,
                   std::max(shape_.backlogBytesMax + batchMost(), use.backlogAtStart));
        within("cached", use.cacheBytes, std::max(shape_.cacheBytesMax, frameMost()));
        within("sent and not confirmed", use.inFlightBytes, shape_.windowBytes + frameMost());
    }

private:
    // What a record and a frame take beside their texts (engine/common/wire/FORMAT.md).
    static constexpr std::uint64_t kRecordHead = 36;  // with all columns
    // Length, offset, kind, reason and key of a short row. Rows that fill more columns are longer
    // than kRowLeast, so fewer of them fit into a batch.
    static constexpr std::uint64_t kShortRowColumns = 8;
    static constexpr std::uint64_t kColumnHeads = 160;
    static constexpr std::uint64_t kStageFrameFactor = 16;
    static constexpr std::uint64_t kRowLeast = 3;  // of a simulated stream, with its line end

    // Key and type are cut out of the text, which is kept as well.
    static std::uint64_t packed(std::uint64_t records, std::uint64_t head, std::uint64_t text)
    {
        return records * head + 2 * text;
    }
    // A frame is cut once it is full, so its last record may lie over the limit.
    std::uint64_t frameMost() const
    {
        return (stream_.pipeline ? kStageFrameFactor : 1) * shape_.frameBytes
               + packed(1, kRecordHead, stream_.schema.recordBytesMax) + frameHead_;
    }
    // As many bytes of input as were asked for, and the record whose begin had come before. Of
    // every shard, full frames and one that is not.
    std::uint64_t batchMost() const
    {
        const std::uint64_t asked = shape_.batchBytes + stream_.schema.recordBytesMax;
        const std::uint64_t text = std::min<std::uint64_t>(asked, stream_.input.size());
        const std::uint64_t records = packed(text / kRowLeast + 1, kShortRowColumns, text);
        return records + records / shape_.frameBytes * frameHead_
               + shape_.shards * (frameHead_ + kColumnHeads);
    }

    void within(const char* what, std::uint64_t bytes, std::uint64_t most)
    {
        if (bytes <= most) return;
        violations_.report("memory", "the edge holds " + std::to_string(bytes) + " bytes " + what
                                         + ", where " + std::to_string(most) + " are the limit");
    }

    Violations& violations_;
    const ClusterShape& shape_;
    const RandomStream& stream_;
    std::uint64_t frameHead_;
};

}  // namespace foreshard::sim
