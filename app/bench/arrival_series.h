#pragma once
// Reads recorded streams as load series for `predict train`: records per step of event time.
#include "engine/forecast/predict/training/predict_commands.h"

#include <string>
#include <vector>

namespace foreshard {

struct ArrivalSources {
    std::vector<std::string> uris;        // csv:, jsonl: or lines: files
    std::vector<std::string> timeFields;  // one for all sources, or one for each
    std::string pattern;                  // for lines:
};

// The records may be in any order. Each series has about four records per step.
Result<std::vector<TrainingSeries>> readArrivalSeries(Disk& disk, const ArrivalSources& sources);

}  // namespace foreshard
