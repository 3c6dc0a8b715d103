#pragma once
// BoxFiles looks at the buffer boxes of a data directory as files, which may be damaged, and may be
// written to meanwhile. It remembers what it has seen: after a cut, make another. One thread at a
// time; errors are the disk's.
#include "engine/storage/box/box_segments.h"
#include "engine/cluster/replica/replica_context.h"

#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace foreshard::replica {

class BoxFiles : public BoxSegments {
public:
    struct Survey {
        std::uint64_t soundUpTo = 0;  // cut behind this batch, the boxes have no fault
        std::uint64_t newest = 0;     // of which anything is there
    };

    explicit BoxFiles(const Context& context)
        : BoxSegments(context.disk, context.data), context_(context)
    {
    }

    // Nothing: not all of it is here.
    Result<std::optional<WholeBatch>> read(std::uint64_t batch);
    // Reads all. Batches from `wholeFrom` on must be whole.
    Result<Survey> survey(std::uint64_t wholeFrom) const;

    // These two REQUIRE that nobody has the boxes open. Removes what lies behind `batch`, damaged
    // or not; with 0, all.
    Status cutBehind(std::uint64_t batch);
    // Makes empty boxes look as if retention had removed all in front of these frames.
    Status beginWith(const std::vector<SealedFrame>& frames, Random& random);

private:
    using Key = std::pair<BoxId, std::uint64_t>;

    // Adds the frames of `batch` that the loaded segments have.
    void findLoaded(std::uint64_t batch, std::map<std::uint32_t, FrameEntry>& parts) const;
    Status load(std::uint64_t batch);

    const Context& context_;
    std::map<Key, std::uint64_t> lastBatchOf_;  // of sealed segments
    std::map<BoxId, std::vector<FrameEntry>> loaded_;
    OpenSegment reading_;
};

}  // namespace foreshard::replica
