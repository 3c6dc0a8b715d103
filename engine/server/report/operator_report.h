#pragma once
// What the command line says of the operators of a stream.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace foreshard {

nlohmann::ordered_json operatorsJson(const ClusterSnapshot& snapshot);
// A line for each.
std::string operatorLines(const ClusterSnapshot& snapshot);
// At a start: what will take more memory or time than it seems to. `ends`: --until-end.
std::vector<std::string> notesOnJob(const StreamSchema& schema, bool ends);
// How many of its records came late.
std::string lateText(const OperatorSnapshot& one);
// At an end: which records are in no result.
std::vector<std::string> operatorWarnings(const ClusterSnapshot& snapshot);

}  // namespace foreshard
