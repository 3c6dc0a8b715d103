#include "engine/common/model/status/interval_gain.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

std::string kilobyteRateText(double bytesPerSecond)
{
    return plainDecimal(std::round(bytesPerSecond / 100) / 10) + " kB/s";
}

}  // namespace

void IntervalGain::add(const IntervalGain& other)
{
    if (!other.isKnown()) return;
    singleIntervalMs =
        isKnown() ? std::min(singleIntervalMs, other.singleIntervalMs) : other.singleIntervalMs;
    bytesPerSecond += other.bytesPerSecond;
    singleBytesPerSecond += other.singleBytesPerSecond;
    checkpointsPerSecond += other.checkpointsPerSecond;
    singleCheckpointsPerSecond += other.singleCheckpointsPerSecond;
    replayMs = std::max(replayMs, other.replayMs);
    singleReplayMs = std::max(singleReplayMs, other.singleReplayMs);
}

std::string jsonOf(const IntervalGain& gain)
{
    if (!gain.isKnown()) return "null";
    return R"({"estimate":true,"bytes_per_second":)" + jsonNumber(std::round(gain.bytesPerSecond))
           + R"(,"single_interval_ms":)" + std::to_string(gain.singleIntervalMs)
           + R"(,"single_interval_bytes_per_second":)"
           + jsonNumber(std::round(gain.singleBytesPerSecond)) + R"(,"saved_share":)"
           + jsonNumber(std::round(gain.savedShare() * 1000) / 1000) + "}";
}

std::string describe(const IntervalGain& gain)
{
    return "checkpoints write " + kilobyteRateText(gain.bytesPerSecond) + ", against "
           + kilobyteRateText(gain.singleBytesPerSecond) + " with one interval of "
           + std::to_string(gain.singleIntervalMs) + " ms and the same recovery time (estimate)";
}

}  // namespace foreshard
