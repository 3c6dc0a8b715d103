#pragma once
// Why an engine may not answer, and what to do about it.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// Looks who listens there, for two seconds at most. `endpoint` may be a list.
Error silenceAt(const std::string& endpoint);

}  // namespace foreshard
