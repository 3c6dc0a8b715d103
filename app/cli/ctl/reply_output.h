#pragma once
// The engine's answer to a command as `ctl` and `locate` print it.
#include "engine/common/model/command.h"

#include <string>

namespace foreshard {

// One JSON document; keys are a contract: added to, never renamed. `drill`: that it began, or null.
std::string replyJson(const CommandReply& reply, const DrillSnapshot* drill = nullptr);
// A line per hit of a look-up; empty when there is none.
std::string hitLines(const CommandReply& reply);
std::string tailLines(const Tail& tail);

}  // namespace foreshard
