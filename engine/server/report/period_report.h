#pragma once
// The samples and outages of a period of history, as a table or as JSON.
#include "engine/common/model/status/history_period.h"

#include <string>

namespace foreshard {

std::string periodText(const HistoryPeriod& period, WallRange range);
std::string periodJson(const HistoryPeriod& period, WallRange range);

}  // namespace foreshard
