#pragma once
// Which shards and frames a query for results has to read.
#include "engine/job/archive/archive.h"
#include "engine/storage/control_log/control_state.h"

#include <set>

namespace foreshard {

using ShardGroups = std::vector<std::set<ShardId>>;

// Groups of shards such that each key's current state is in one group; with `key`, only its group.
// Empty if the shard map does not tell: during a split or merge, or with routing by class.
ShardGroups independentShards(const ControlState& known, const std::optional<Bytes>& key);

// In stream order, the frames between each shard's newest checkpoint before `to` and that offset.
// Of the later frames it has each shard's first and last. Empty `shards` means all.
Result<std::vector<FrameEntry>> framesToReplay(const Archive& archive, const ManifestCore& manifest,
                                               Offset to, const std::set<ShardId>& shards = {});

// The frames of the last batch that begins before `to`.
Result<std::vector<FrameEntry>> lastBatchBefore(const BoxCatalog& catalog, Offset to);

}  // namespace foreshard
