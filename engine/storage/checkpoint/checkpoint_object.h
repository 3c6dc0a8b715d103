#pragma once
// The names of checkpoints in a repository (FORMAT.md). Pure.
#include "engine/common/model/checkpoint.h"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace foreshard {

// Which bytes a checkpoint is, however often it is listed. File and position alone come again when
// a node's number goes to a machine with an empty disk.
struct StoredAt {
    ShardId shard;
    NodeId node;
    std::uint64_t segment = 0;
    std::uint64_t position = 0;
    std::uint32_t crc = 0;
    friend auto operator<=>(const StoredAt&, const StoredAt&) = default;
};

struct CheckpointObject {
    StoredAt at;
    Epoch epoch;  // in which it was written
};

StoredAt storedAt(const CheckpointInfo& info);
std::string objectName(const CheckpointObject& object);
// Nothing: no checkpoint has this name.
std::optional<CheckpointObject> objectNamed(std::string_view name);

}  // namespace foreshard
