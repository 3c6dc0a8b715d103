#pragma once
// Tells EdgeOptions::opened where each shard's frames end at the start of an edge.
#include "engine/dataflow/edge/edge_options.h"

namespace foreshard {

// REQUIRES: nothing was appended to the boxes or the control log since they were opened.
Status reportBoxEnds(Disk& disk, const EdgeOptions& options, const BoxStore& boxes);

}  // namespace foreshard
