#pragma once
// A recording has the shard model's inputs from running jobs, as CSV with one line for each shard
// and tick. docs/appendix/tuning/model-card.md lists the columns.
#include "engine/common/base/bytes.h"
#include "engine/forecast/predict/forecast_model.h"

#include <functional>
#include <memory>

namespace foreshard {

// Answers as `model` does, and passes the recording to `write` in whole lines.
std::unique_ptr<ForecastModel> recordTicks(std::unique_ptr<ForecastModel> model,
                                           std::function<void(BytesView)> write);

// The ticks of each shard, in order. `path` is for errors.
Result<std::vector<std::vector<ShardTick>>> readRecording(const std::string& path, BytesView csv);

}  // namespace foreshard
