#pragma once
// Reads a history file for a console, also beside an engine that writes it.
#include "engine/common/model/command.h"
#include "engine/common/model/status/history_period.h"
#include "engine/common/model/status/history_picture.h"

#include <string>

namespace foreshard {

inline constexpr std::size_t kPeriodMomentsMax = 2000;
inline constexpr std::size_t kPeriodSamplesMax = 180'000;  // of all shards, and of all nodes
inline constexpr std::size_t kPeriodRowsMax = 2000;        // events, recoveries or moves
inline constexpr std::size_t kPeriodCheckpointsMax = 10'000;

// The newest rows of each kind. Empty where there is no history or it cannot be read: no figure
// depends on it.
HistoryPicture readHistoryPicture(const std::string& path);

// The requested period within the limits above, plus the nearest sample on each side. Errors as
// HistoryReader::open(), and kInvalid for a period that ends before it begins.
Result<HistoryPeriod> readHistoryPeriod(const std::string& path, const HistoryCommand& request);

}  // namespace foreshard
