#pragma once
// The jobs of a cluster's catalog in a status, for programs and for people.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>

namespace foreshard {

nlohmann::ordered_json catalogJobsJson(const ClusterSnapshot& snapshot);
// A table, followed by each job's problem; escaped. Empty without such jobs.
std::string catalogJobLines(const ClusterSnapshot& snapshot);
// "3 of 4 jobs run"; empty without such jobs.
std::string catalogSummary(const ClusterSnapshot& snapshot);

}  // namespace foreshard
