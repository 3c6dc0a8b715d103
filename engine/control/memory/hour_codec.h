#pragma once
// One hour of the load history as a blob; see FORMAT.md. Values keep three significant digits.
#include "engine/common/base/bytes.h"
#include "engine/common/model/scaling/offered_load.h"

#include <array>
#include <optional>
#include <vector>

namespace foreshard {

// In ascending order of precedence.
enum class MinuteOrigin : std::uint8_t {
    kNone = 0,
    kBackfill = 1,
    kImport = 2,
    kMeasured = 3
};

struct StoredMinute {
    static constexpr std::size_t kBusyMax = 8;

    MinuteOrigin origin = MinuteOrigin::kNone;
    MinuteLoad means = {};             // unless measured, only the load
    std::vector<BusyRange> busy = {};  // see SlotProfile; shares are multiples of 0.4 %
    friend bool operator==(const StoredMinute&, const StoredMinute&) = default;
};
using StoredHour = std::array<StoredMinute, 60>;

Bytes encodeHour(const StoredHour& hour);
// Nothing for damaged bytes or an unknown version.
std::optional<StoredHour> decodeHour(BytesView bytes);

}  // namespace foreshard
