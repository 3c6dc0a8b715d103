#pragma once
// Parses the arguments of `run --autoscale`, `ctl autoscale` and `ctl expect`. An empty string is
// an argument that was not given. Errors are kInvalid and name the argument.
#include "engine/common/base/result.h"
#include "engine/common/model/scaling/autoscale.h"

#include <string>

namespace foreshard {

struct AutoscaleWords {
    std::string nodes = {};
    std::string mode = {};
    std::string maxWait = {};
    std::string lateShare = {};
};

struct ExpectWords {
    std::string factor = {};
    std::string at = {};
    std::string in = {};
    std::string duration = {};
    std::uint64_t cancel = 0;
};

Result<AutoscaleSettings> autoscaleSettings(const AutoscaleWords& words);
Result<AutoscaleCommand> autoscaleCommand(const AutoscaleWords& words);
// A time of day means its next occurrence on the engine's capacity clock, which shows `nowMs`.
Result<ExpectCommand> expectCommand(const ExpectWords& words, std::int64_t nowMs);

}  // namespace foreshard
