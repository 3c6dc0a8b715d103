#pragma once
// The bundled load model for benchmarks on a virtual cluster.
#include "app/bench/report.h"
#include "engine/common/env/env.h"
#include "engine/forecast/predict/forecast_model.h"

#include <functional>
#include <memory>

namespace foreshard {

using ModelFactory = std::function<std::unique_ptr<ForecastModel>()>;

// The models answer and learn on the calling thread, so runs are repeatable. `disk` must outlive
// them. If the model cannot be loaded, the result is empty and `report` gets the reason.
ModelFactory bundledModel(Disk& disk, BenchReport& report);

}  // namespace foreshard
