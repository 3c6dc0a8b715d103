#pragma once
// How far the sample has come. A sample's bridge has a SampleStory as its property "demoStory".
#include "engine/common/base/ids.h"

#include <QObject>

#include <functional>
#include <string>

namespace foreshard::ui {

inline constexpr const char* kSampleScenario = "sample";
inline constexpr const char* kClusterSampleScenario = "sample-cluster";

enum class SampleStep : std::uint8_t {
    kStarting,
    kCalm,
    kForecast,
    kBurst,
    kRelief,  // the hot shard has left its overloaded place
    kFailure,
    kEnded
};

struct SampleState {
    SampleStep step = SampleStep::kStarting;
    ShardId hot = kNoShard;
    std::uint32_t calmIntervalMs = 0;  // of the hot shard, before the burst was forecast
    int secondsLeft = 0;               // until the next step, if that has a fixed time
    std::int64_t peakLagMs = 0;
    bool onCluster = false;
    QString sql = {};
    std::string problem = {};
};

class SampleStory final : public QObject {
public:
    explicit SampleStory(std::function<SampleState()> state) : state_(std::move(state)) {}

    SampleState state() const { return state_(); }

private:
    std::function<SampleState()> state_;
};

}  // namespace foreshard::ui
