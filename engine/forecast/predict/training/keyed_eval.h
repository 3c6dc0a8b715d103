#pragma once
// Scores what the engine says of a keyed stream: the ticks go through ForecastCore as in a running
// engine, with a model that answers at once. Pure but for the model.
#include "engine/common/base/result.h"
#include "engine/forecast/predict/predictor_module.h"

#include <cstdint>

namespace foreshard {

struct KeyedSetup {
    std::uint64_t seed = 1;
    std::uint32_t ticks = 6000;  // of 100 ms
    AskModel ask;                // null: the simple experts alone
    bool data = true;  // false: the model sees loads only, no counts, types, keys or nodes
};

// Of the mean load of the next second, over all shards.
struct KeyedScore {
    double versusLast = 0;   // error beside that of "the newest tick stays"
    double versusMean5 = 0;  // and of the mean of the last five
    double classF1 = 0;      // high, medium or low, by the classes of the engine; their mean
    double coverageP90 = 0;
    double worstP90 = 0;  // of twenty parts of the time
    // Shards that become high after a while below: p90 was high before, in so many cases, so long
    // before, and in vain so often an hour and shard.
    double alarmRecall = 0;
    double alarmLeadSeconds = 0;  // median
    double falseAlarms = 0;
};

Result<KeyedScore> evaluateKeyed(const KeyedSetup& setup);

}  // namespace foreshard
