#pragma once
// The machines of a cluster and its control log in a status, for programs and for people.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace foreshard {

nlohmann::ordered_json machinesJson(const ClusterSnapshot& snapshot);
// A head and a line for each machine; escaped. Empty when the engine is one process.
std::string machinesTable(const ClusterSnapshot& snapshot);
// Escapes the cells, and shows an empty one as "-". REQUIRES: rows of one length.
std::string alignedTable(std::vector<std::vector<std::string>> rows);
nlohmann::ordered_json raftJson(const RaftSnapshot& raft);
std::string raftLines(const ClusterSnapshot& snapshot);
// What follows a node's figures in its line: "  on b (rack-2), speed 0.93"; escaped. Empty for a
// node of the engine's own process.
std::string placeText(const NodeSnapshot& node);

}  // namespace foreshard
