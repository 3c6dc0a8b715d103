#pragma once
// The stages of a SQL job on the command line.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>

namespace foreshard {

nlohmann::ordered_json stageSampleJson(const StageSample& stage);
nlohmann::ordered_json stagesJson(const ClusterSnapshot& snapshot);
// A row of figures for each stage; empty for other jobs.
std::string stageTable(const ClusterSnapshot& snapshot);
// The table, then each stage's operation, inputs, output and shards, then the warnings.
std::string stageLines(const ClusterSnapshot& snapshot);
// Appended to the summary line: ", 3 late rows, 1 value error".
std::string stageLossSummary(const ClusterSnapshot& snapshot);
// A line for each stage that multiplies rows.
std::string multiplicationLines(const ClusterSnapshot& snapshot);
// Rows and values that are missing from the results.
std::vector<std::string> stageWarnings(const ClusterSnapshot& snapshot);

}  // namespace foreshard
