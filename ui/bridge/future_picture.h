#pragma once
// The future according to one snapshot, in wall time: load curves, planned actions, and the cluster
// as it is forecast to be. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/future_texts.h"

#include <QString>

#include <vector>

namespace foreshard::ui {

struct FuturePoint {
    WallMillis wallMs = 0;
    Ppm p10 = 0;
    Ppm p50 = 0;
    Ppm p90 = 0;
};
// By time, starting with the current load. Empty if nothing is forecast.
using FutureCurve = std::vector<FuturePoint>;

enum class ForecastReach : std::uint8_t {
    kLongest,  // the capacity forecast and declared load if there are any, otherwise kSeconds
    kSeconds   // the shard forecast
};

struct FutureAction {
    WallMillis wallMs = 0;
    QString text;  // "Scale from 2 to 4 nodes"
    PlannedAction action;
};

bool hasLongForecast(const ClusterSnapshot& now);
// False if the longest forecast exists only as load: declared events, or a history without rates.
bool forecastsRate(const ClusterSnapshot& now);
// `now.wallMs` if nothing is forecast.
WallMillis forecastEnd(const ClusterSnapshot& now);

FutureCurve clusterFuture(const ClusterSnapshot& now, ForecastReach reach = {});
// Of the shards that the node owns now.
FutureCurve nodeFuture(const ClusterSnapshot& now, NodeId node, ForecastReach reach = {});
FutureCurve shardFuture(const ClusterSnapshot& now, ShardId shard, ForecastReach reach = {});
// Interpolated; the nearest end outside the curve.
FuturePoint futureAt(const FutureCurve& curve, WallMillis at);

// Those that have yet to start, by time.
std::vector<FutureAction> plannedActions(const ClusterSnapshot& now);
// The nodes that are expected to be live.
std::uint32_t plannedNodesAt(const ClusterSnapshot& now, WallMillis at);

// Loads, rates and load classes are those forecast for `at`. Shards stay on their current nodes, so
// that a move staged on the picture is valid now.
ClusterSnapshot futurePicture(const ClusterSnapshot& now, WallMillis at);

}  // namespace foreshard::ui
