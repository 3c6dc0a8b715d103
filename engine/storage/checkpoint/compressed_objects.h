#pragma once
// A checkpoint's object may be compressed, because a failover spends most of its time on fetching
// and hashing bytes. See FORMAT.md.
#include "engine/common/env/repository.h"

namespace foreshard {

// Compresses the large checkpoints that it stores in `inner`, on the threads of `disk`, which must
// outlive it. get() returns them as they are stored.
std::shared_ptr<Repository> compressingCheckpoints(std::shared_ptr<Repository> inner, Disk& disk);

// The envelopes of a checkpoint of `size` bytes. An uncompressed or damaged object stays as it is.
Bytes expandObject(Bytes object, std::uint64_t size);

}  // namespace foreshard
