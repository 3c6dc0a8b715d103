#pragma once
// Trains the long-horizon network on recorded traces.
#include "engine/forecast/capacity/load_trace.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/forecast/predict/training/predict_commands.h"

namespace foreshard {

// Uses the traces, column, seed, epochs and log of `options`. `stepMinutes` applies to traces
// without times.
Result<VerifiedModel> trainCapacityModel(Disk& disk, const TrainOptions& options,
                                         double stepMinutes);
// `foreshard predict train --capacity`: writes the model and its manifest, and gives a JSON
// summary.
Result<std::string> trainCapacityCommand(Disk& disk, const TrainOptions& options,
                                         double stepMinutes);

// The trace at its own resolution.
Result<LoadTrace> readTrainingTrace(Disk& disk, const std::string& path,
                                    const TraceOptions& options);
// Recognises a training trace, or a long part of one, under any name and at any scale.
bool wasTrainedOn(const ModelManifest& manifest, const LoadTrace& trace);

}  // namespace foreshard
