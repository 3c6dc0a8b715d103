#pragma once
// What a ForecastBand draws: load before and after "now", capacity, and marks. All times of a scene
// are on one clock, which is the capacity clock for long horizons. Pure.
#include "ui/bridge/future_picture.h"
#include "ui/bridge/snapshot_history.h"

#include <QString>

#include <optional>
#include <vector>

namespace foreshard::ui {

class EngineBridge;

struct ScenePoint {
    static constexpr Ppm kGap = -1;

    std::int64_t atMs = 0;
    Ppm value = kGap;
};
using SceneLine = std::vector<ScenePoint>;

// In order of precedence, for marks that overlap.
enum class ForecastMarkKind : std::uint8_t {
    kFailure,
    kEvent,
    kPlanned,
    kScaling,
    kProposal,
    kMove
};

struct ForecastMark {
    std::int64_t atMs = 0;
    ForecastMarkKind kind = ForecastMarkKind::kMove;
    QString label;
    QString text;
};

struct ForecastScene {
    QString title;
    QString emptyText;  // replaces the chart
    WallRange range;
    std::optional<std::int64_t> nowMs;
    std::optional<std::int64_t> shownMs;  // the other pages show this moment
    std::int64_t speed = 1;
    std::int64_t leadMs = 0;  // 0: not drawn
    double ratePerValue = 0;  // records per second; 0: the values are load
    Ppm leastTop = 0;         // keeps the scale still
    SceneLine actual;
    FutureCurve earlier;  // what was forecast for the past
    FutureCurve future;
    // Each value of these three holds until the next point.
    SceneLine capacity;
    SceneLine planned;
    SceneLine reactive;
    std::vector<ForecastMark> marks;
    std::vector<Outage> outages;
    bool countsMachines = false;  // instead of the nodes of one process
};

// The whole job if both are empty.
struct LoadSubject {
    std::optional<ShardId> shard = {};
    std::optional<NodeId> node = {};
};

// The last `pastMs` before the moment shown, and the next seconds. REQUIRES: there is a snapshot.
ForecastScene secondsScene(const EngineBridge& bridge, LoadSubject subject,
                           std::int64_t pastMs = 30'000);
// With the unit of the scene.
QString sceneValueText(const ForecastScene& scene, Ppm value);
// The value of the last point up to `atMs`; kGap outside the line.
Ppm sceneValueAt(const SceneLine& line, std::int64_t atMs);

}  // namespace foreshard::ui
