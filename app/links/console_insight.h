#pragma once
// What the console has the engine's own functions work out.
#include "ui/bridge/insight.h"

#include <string>

namespace foreshard {

// `data`: the data directory of the engine that is shown, if it is at hand; else empty, and answers
// come from the engine through `ask`, or from what the console remembers.
ui::Insight consoleInsight(const std::string& data, const ui::AskEngine& ask = {});

}  // namespace foreshard
