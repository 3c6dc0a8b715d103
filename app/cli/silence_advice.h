#pragma once
// Why an engine may not answer, and what to do about it.
#include "engine/base/result.h"

#include <string>

namespace foreshard {

// Looks who listens there, for two seconds at most.
Error silenceAt(const std::string& endpoint);

}  // namespace foreshard
