#pragma once
// How well the cost of a stream's records is known before anybody works on them: the records are
// read as `run` reads them, cost what their value says, and are costed by what was measured of
// those in front of them.
#include "engine/common/env/env.h"
#include "engine/common/model/rows/record.h"
#include "engine/forecast/predict/training/forecast_goals.h"

namespace foreshard {

struct CostTrial {
    StreamSchema schema;         // with the fields of type, value and time
    double windowSeconds = 2;    // of the records' own time
    double learnFraction = 0.7;  // of the records, before scoring begins
};

Result<CostScore> tryCosts(Disk& disk, const CostTrial& trial);

}  // namespace foreshard
