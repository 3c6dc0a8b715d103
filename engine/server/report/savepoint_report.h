#pragma once
// The savepoints of an engine as JSON and text.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace foreshard {

nlohmann::ordered_json savepointsJson(const ClusterSnapshot& snapshot);
std::string savepointLines(const ClusterSnapshot& snapshot);

}  // namespace foreshard
