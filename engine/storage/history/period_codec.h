#pragma once
// The encoding of a HistoryPeriod in a command reply; see FORMAT.md. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/command.h"
#include "engine/common/model/status/history_period.h"

namespace foreshard {

inline constexpr std::uint32_t kPeriodVersion = HistoryCommand{}.version;

// `version` is the newest one that the client reads.
Bytes encodePeriod(const HistoryPeriod& period, std::uint32_t version = kPeriodVersion);
// kUnsupported for another version, kCorrupt for damaged bytes.
Result<HistoryPeriod> decodePeriod(BytesView bytes);

// True if all times are plausible and all samples are in order. Readers rely on both.
bool isWellFormed(const HistoryPeriod& period);

}  // namespace foreshard
