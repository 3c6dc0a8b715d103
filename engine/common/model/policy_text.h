#pragma once
// Interval policies as people write them: "classes", "fixed:300", "promise", "promise:1s,5%,64MB".
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"

#include <string>

namespace foreshard {

// `what` is what the user gave it as, for the message of kInvalid.
Result<IntervalPolicySetting> parsePolicy(const std::string& text,
                                          const std::string& what = "--policy");
// parsePolicy() gives the same setting again.
std::string textOf(const IntervalPolicySetting& policy);

}  // namespace foreshard
