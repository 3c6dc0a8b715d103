#include "engine/common/model/status/interval_change.h"

#include <cstdio>

namespace foreshard {
namespace {

// Per mille of a node, as in all of the history.
std::string perMille(Ppm load)
{
    char text[32];
    std::snprintf(text, sizeof text, "%.6g", load / 1000.0);
    return text;
}

}  // namespace

HistoryEvent eventOf(const IntervalChange& decision)
{
    HistoryEvent event;
    event.wallMs = decision.wallMs;
    event.kind = EventKind::kDecision;
    event.code = EventCode::kIntervalChosen;
    event.shard = decision.shard;
    const bool stays = decision.wasMs == decision.intervalMs;
    event.text = nameOf(decision.shard) + ": checkpoint every "
                 + std::to_string(decision.intervalMs) + " ms, "
                 + (stays ? "unchanged" : "was " + std::to_string(decision.wasMs)) + ": "
                 + decision.reason;
    event.detail = "{\"interval_ms\":" + std::to_string(decision.intervalMs)
                   + ",\"was_ms\":" + std::to_string(decision.wasMs) + ",\"class\":\""
                   + nameOf(decision.loadClass) + "\",\"p10\":" + perMille(decision.forecast.p10)
                   + ",\"p50\":" + perMille(decision.forecast.p50) + ",\"p90\":"
                   + perMille(decision.forecast.p90) + ",\"actual\":" + perMille(decision.actual)
                   + ",\"backlog\":" + perMille(decision.waiting) + ",\"reason_code\":\""
                   + nameOf(decision.code) + "\"}";
    return event;
}

HistoryEvent eventOf(const IntervalGain& gain, WallMillis wallMs)
{
    HistoryEvent event;
    event.wallMs = wallMs;
    event.kind = EventKind::kInterval;
    event.code = EventCode::kIntervalsCompared;
    event.text = describe(gain);
    event.detail = jsonOf(gain);
    return event;
}

}  // namespace foreshard
