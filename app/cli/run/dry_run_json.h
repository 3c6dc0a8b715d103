#pragma once
// The output of `run --dry-run --json`, which scripts and the console read.
#include "engine/common/base/error.h"

#include <string>
#include <vector>

namespace foreshard {

struct DryRunOutcome {
    std::string action;  // "new", "resume", "apply" or "reprocess"
    std::string message;
    bool partial = false;  // retention has deleted records that reprocessing would read
    bool releasesSavepoints = false;
    // The outputs of a SQL job that keeps stages.
    std::vector<std::string> kept = {};
    std::vector<std::string> computed = {};
    std::vector<std::string> removed = {};
};

std::string dryRunJson(const DryRunOutcome& outcome);
// Like reportError(), and also prints the error as JSON on standard output.
int reportErrorWithJson(const Error& error);

}  // namespace foreshard
