#pragma once
// Imports and exports the load history of a running engine.
#include "engine/common/base/result.h"
#include "engine/common/model/message.h"

#include <functional>
#include <string>

namespace foreshard {

// Returns a snapshot for a StatusCommand, and a CommandReply otherwise.
using EngineRequest = std::function<Result<Message>(CommandBody)>;

struct LoadImport {
    std::string file;
    std::string column;
    std::string step;
    std::string unit;  // "records" or "nodes"; empty: nodes only for an exported file
    double scale = 1;
    bool dryRun = false;  // the request sends dry runs
};

// The load of one record a minute, in nodes.
Result<double> loadOfOneRecord(const ClusterSnapshot& status);

Result<std::string> exportLoadHistory(const EngineRequest& request, bool json);
Result<CommandReply> importLoadHistory(const EngineRequest& request, const LoadImport& flags);

}  // namespace foreshard
