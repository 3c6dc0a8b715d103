#pragma once
// Capacity control in `ctl status`, `ctl capacity` and `why --capacity`. Texts are escaped.
#include "engine/common/model/scaling/autoscale.h"
#include "engine/storage/history/history_reader.h"

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

nlohmann::ordered_json capacityJson(const CapacitySnapshot& capacity);
// For the overview; every line starts with a line break.
std::string capacitySummary(const CapacitySnapshot& capacity);
// The summary, the forecast and the recent actions.
std::string capacityLines(const CapacitySnapshot& capacity);

struct CapacityPast {
    std::optional<CapacityState> state;  // as last stored
    std::vector<HistoryEvent> events;
};
// The latest events of capacity control up to `at`, oldest first.
Result<std::vector<HistoryEvent>> capacityEvents(HistoryReader& history,
                                                 std::optional<WallMillis> at);
std::string textOf(const CapacityPast& past);
std::string jsonOf(const CapacityPast& past);

}  // namespace foreshard
