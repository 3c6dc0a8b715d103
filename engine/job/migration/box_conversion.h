#pragma once
// Rewrites the buffer boxes of a format 1 directory. Format 2 takes the slot of a key from other
// bits of its hash, so most records move to a frame of another shard. Their bytes do not change.
#include "engine/job/migration/format1_directory.h"

#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

// The shard that holds a key after the migration.
class KeyOwners {
public:
    explicit KeyOwners(const AssignmentState& assignment);
    // With routing by class any shard may hold any key, so the key stays in `oldShard`.
    ShardId ownerOf(BytesView key, ShardId oldShard) const;

private:
    std::vector<ShardId> bySlot_;  // empty: routing by class
};

struct ConvertedBoxes {
    struct ShardEnd {
        FrameNo lastFrame = 0;  // never below the number that it had in format 1
        Offset offset = 0;      // one past the last offset of that frame
    };
    std::map<ShardId, ShardEnd> shards;
    std::map<Offset, DeadLetter> deadLetters;  // with their new places
    // The records [begin, end) and the CRC-32C of their raw bytes, in stream order.
    Offset begin = 0;
    Offset end = 0;
    std::uint32_t crc = 0;
    WallMillis lastWallMs = 0;  // when the last batch was cut
};

// Writes the boxes of `target` from the complete batches. `oldLastFrames` has every shard.
Result<ConvertedBoxes> convertBoxes(Disk& disk, Random& random, const Format1Directory& old,
                                    const std::map<ShardId, FrameNo>& oldLastFrames,
                                    const DataDirectory& target);

}  // namespace foreshard
