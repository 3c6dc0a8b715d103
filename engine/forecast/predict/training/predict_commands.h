#pragma once
// What `foreshard predict train` and `foreshard predict eval` do, without their command line. Both
// answer with one JSON document. They block for as long as the work takes (training: minutes).
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/base/work_count.h"
#include "engine/common/env/env.h"
#include "engine/forecast/predict/caged_model.h"
#include "engine/forecast/predict/training/tick_stream.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace foreshard {

struct TrainingSeries {
    std::string name;  // for the manifest
    std::vector<double> values;
};

struct TrainOptions {
    std::vector<std::string> traces;  // CSV files with a header, beside the synthetic streams
    std::string column;               // of the traces; empty: the last column
    std::vector<TickStream> streams;  // further ones to train on
    std::vector<TickStream> heldOut;  // only scored, one by one
    std::string out;                  // the model file; its manifest gets the ending .json
    std::vector<std::string> modulePaths;
    std::vector<TrainingSeries> arrivals;  // of recorded streams; used like the traces
    std::vector<std::string> recordings;   // files; see tick_recording.h
    std::string name = "shard_predictor";
    std::uint32_t version = 3;
    std::uint64_t seed = 1;
    int epochs = 30;
    WallMillis wallMs = 0;                        // written into the manifest as the day of making
    std::function<void(const std::string&)> log;  // progress, one line each
};

struct EvalOptions {
    std::vector<std::string> traces;  // CSV files with a header
    std::string column;               // empty: the last column
    bool json = false;                // else a table
    std::vector<int> horizons{1, 5, 10};
    double trainFraction = 0.6;
    bool isOnline = true;
    std::string modelPath;
    std::vector<std::string> modulePaths;
    AskCage cage;  // see TorchForecaster::Options; no copy of a caged model goes on learning
    // Gets an SVG picture of the forecasts for the first horizon beside what came, if it is set.
    std::function<Status(BytesView svg)> picture;
    WorkWatch watch;  // told in hundredths of a trace
};

// {"model", "manifest", "sha256", "rows", "validation_rows", "held_out": {...},
// "held_out_streams": [...]}
Result<std::string> trainCommand(Disk& disk, const TrainOptions& options);
// A table, or {"trace", "column", "model", "rows", ..., "horizons": [{"steps", "mae_last",
// "relative_mae": {}, "coverage_p90": {}}]}; of several traces {"traces": [...], "together":
// [{"steps", "relative_mae", "worst"}]}, the geometric mean and the worst of what the engine says.
Result<std::string> evalCommand(Disk& disk, const EvalOptions& options);

// The numbers of one column of a CSV text; rows without a number there are skipped and counted.
struct ColumnValues {
    std::string column;
    std::vector<double> values;
    std::size_t skipped = 0;
};
Result<ColumnValues> readColumn(const std::string& path, BytesView csv, const std::string& column);

}  // namespace foreshard
