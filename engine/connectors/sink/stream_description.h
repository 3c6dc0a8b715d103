#pragma once
// What an engine tells its sink ahead of any row. Packed form: FORMAT.md. Pure.
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/output_layout.h"

#include <functional>
#include <map>
#include <optional>

namespace foreshard {

// A frame of each shard; a shard that is missing has 0.
using ShardFrames = std::map<ShardId, FrameNo>;
FrameNo frameOf(const ShardFrames& frames, ShardId shard);

// Numbers that a store keeps with its progress, by names without blanks.
using ProgressMarks = std::map<std::string, std::uint64_t>;

struct StreamDescription {
    std::uint64_t stream = 0;
    OutputLayout layout;
    ShardFrames confirmed;  // by the sink, as the checkpoints knew when the engine began
    // Called before each commit to a store. May be empty, and is not packed.
    std::function<void(ProgressMarks&)> noteInput = {};
};

Bytes packDescription(const StreamDescription& description);
// Nothing: it is another message, or makes no sense.
std::optional<StreamDescription> unpackDescription(BytesView message);

// The next step of an error with ErrorReason::kNeedsResink.
inline constexpr const char* kResinkAdvice =
    "rewrite it from the data directory with `foreshard resink`, which first deletes the rows of a "
    "table or file";
inline constexpr const char* kForcedResinkAdvice =
    "run `foreshard resink --force`, which deletes all rows of a table or file, whoever wrote them";

// kGap when the target has less of the shard than it had confirmed.
Status checkHolds(ShardId shard, FrameNo has, FrameNo confirmed);

}  // namespace foreshard
