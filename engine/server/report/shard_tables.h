#pragma once
// The shards, nodes and checkpoints of a status, as text in columns.
#include "engine/common/model/status/snapshot.h"

#include <string>

namespace foreshard {

std::string shardLines(const ClusterSnapshot& s);
std::string nodeLines(const ClusterSnapshot& s);
std::string checkpointLines(const ClusterSnapshot& s);

}  // namespace foreshard
