#pragma once
// `foreshard backtest`: what would have been forecast for a job's past input, and what autoscaling
// by that forecast would have saved.
#include "app/bench/capacity/capacity_bench.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

struct BacktestOptions {
    RunWords job;
    std::string trace;              // instead of the job: only the warnings are scored
    CapacityBenchOptions capacity;  // without a trace
    double nodeRate = 0;            // records per second of a busy node; 0: see capacity.meanNodes
};

Result<std::string> runBacktest(const BacktestOptions& options);

}  // namespace foreshard
