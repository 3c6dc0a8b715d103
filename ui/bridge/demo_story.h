#pragma once
// How far the demo's story has come. A demo's bridge has a DemoStory as its property "demoStory".
#include "engine/common/model/status/history_period.h"

#include <QObject>

#include <functional>

namespace foreshard::ui {

inline constexpr const char* kClusterDemoScenario = "daily-peak-cluster";

enum class DemoStep : std::uint8_t {
    kForecast,
    kScaleAhead,
    kPeak,
    kResult
};
enum class DemoClock : std::uint8_t {
    kAwaitsEngine,
    kAwaitsForecast,
    kRuns,
    kEnded
};

struct DemoState {
    DemoStep step = DemoStep::kForecast;
    DemoClock clock = DemoClock::kAwaitsEngine;
    WallRange evening = {};     // on the capacity clock
    std::int64_t killedMs = 0;  // likewise; 0: no node was killed yet
    bool onCluster = false;
    std::string problem = {};
};

class DemoStory final : public QObject {
public:
    explicit DemoStory(std::function<DemoState()> state) : state_(std::move(state)) {}

    DemoState state() const { return state_(); }

private:
    std::function<DemoState()> state_;
};

}  // namespace foreshard::ui
