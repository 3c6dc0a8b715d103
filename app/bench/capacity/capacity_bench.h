#pragma once
// `foreshard bench capacity`: what each autoscaling policy would have cost on a recorded load.
#include "app/bench/capacity/capacity_report.h"
#include "engine/common/base/result.h"
#include "engine/common/base/work_count.h"
#include "engine/forecast/capacity/load_trace.h"

#include <string>
#include <vector>

namespace foreshard {

// As written on the command line.
struct CapacityBenchOptions {
    std::vector<std::string> traces;
    std::string column;
    std::string step;
    std::string lead = "10m";
    std::string maxWait = "10s";
    std::string lateShare = "1%";
    double meanNodes = 20;  // 0: the values are nodes already
    std::string model;      // empty: the bundled one; "linear": no network
    std::vector<std::string> trainOn;
    std::string fault = "none";
    bool json = false;
    WorkWatch watch;
};

Result<std::string> runCapacityBench(const CapacityBenchOptions& options);

// Checks the options that do not describe the trace.
Result<CapacityTerms> capacityTermsOf(const CapacityBenchOptions& options);
// The benchmark for a trace that is not in a file. `name` is for messages.
Result<CapacityReport> studyTrace(const std::string& name, const LoadTrace& trace,
                                  const CapacityBenchOptions& options);

// The value of --step; 0 for an empty one.
Result<double> traceStepMinutes(const std::string& text);

}  // namespace foreshard
