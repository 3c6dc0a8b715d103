#pragma once
// The partitions of a partitioned cluster in a status, for programs and for people.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>

namespace foreshard {

nlohmann::ordered_json partitionsJson(const ClusterSnapshot& snapshot);
nlohmann::ordered_json milestonesJson(const ClusterSnapshot& snapshot);
// A table, followed by each partition's problem; escaped.
std::string partitionLines(const ClusterSnapshot& snapshot);
// The summary, the machines and the partitions.
std::string partitionedStatusText(const ClusterSnapshot& snapshot);
// The lowest replication factor of the partition logs; empty until a worker has reported one.
std::string replicationLine(const ClusterSnapshot& snapshot);

}  // namespace foreshard
