#pragma once
// Proofs of what a data directory holds: made beside a rebuild, and checked against it.
#include "engine/job/archive/archive.h"
#include "engine/job/archive/proof.h"
#include "engine/common/model/data_directory.h"

#include <map>
#include <string>

namespace foreshard {

// What each shard has of the offsets [from, to).
Result<std::map<ShardId, ProofShard>> shardsIn(const Archive& archive, Offset from, Offset to);
// The schema the stream was read with.
Result<StreamSchema> schemaOf(Disk& disk, const DataDirectory& dataDirectory);

// kCorrupt with what differs and its offset; kGap when records of the proof are no longer there.
// `watch` is told in bytes.
Status checkProof(Disk& disk, const DataDirectory& dataDirectory, const Proof& proof,
                  const WorkWatch& watch = {});

}  // namespace foreshard
