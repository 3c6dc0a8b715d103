#pragma once
// Substitutes for the frames of a cut whose input is gone. Pure.
#include "engine/cluster/partition/log/log_entry.h"

namespace foreshard::partition_log {

// The frames keep their headers, so numbers, offsets and watermarks continue. Each record becomes a
// rejected row with the reason lost-input, and stage frames have no rows. kCorrupt.
Result<Pieces> lostFrames(const LoggedBatch& batch);

}  // namespace foreshard::partition_log
