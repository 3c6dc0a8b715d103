#include "app/host/scenario_player.h"

#include "app/host/daily_peak.h"
#include "engine/common/base/overloaded.h"
#include "engine/connectors/format/source_uri.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr Nanos kLookEvery = 50ms;
constexpr Nanos kMeasureCostFor = 3s;
constexpr Nanos kFirstForecastWithin = 15s;
constexpr Nanos kRepeatCommandAfter = 3s;
constexpr const char* kActor = "scenario";

SynthOptions optionsOf(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    return *synthOptions(*uri, {});  // the engine has opened it
}

}  // namespace

ScenarioPlayer::ScenarioPlayer(EngineHost& engine, const std::string& source)
    : engine_(engine), stream_(optionsOf(source))
{
    strand_.post([this] { look(); });
}

void ScenarioPlayer::look()
{
    const Instant now = strand_.now();
    if (!script_) begin(now);
    if (seedAt_ && now >= *seedAt_) seedHistory(now);
    if (resumeAt_) repeatResume(now);
    if (heldUntil_) holdAutoscaling(now);
    if (script_) {
        const std::vector<ShopScript::Cue> due = script_->due(std::max(now - zero_, Nanos{0}));
        // Nothing happens any more in a shop whose stream has ended.
        if (!due.empty() && engine_.snapshot().source.end) return;
        for (const ShopScript::Cue& cue : due)
            play(cue);
    }
    strand_.postAfter(kLookEvery, [this] { look(); });
}

void ScenarioPlayer::begin(Instant now)
{
    const ClusterSnapshot snapshot = engine_.snapshot();
    const Offset next = snapshot.source.nextOffset;
    if (snapshot.state != EngineState::kRunning || snapshot.nodes.empty() || next == 0) return;
    // The autoscaler refuses commands before its first tick.
    if (stream_.scenario.name == kDailyPeakScenario && snapshot.capacity.nowMs == 0) return;
    const Nanos streamTime = madeStream(stream_)->timeOf(next);
    zero_ = now - streamTime;
    script_.emplace(stream_.scenario, static_cast<std::uint32_t>(snapshot.nodes.size()),
                    streamTime);
    if (stream_.scenario.name != kDailyPeakScenario) return;
    seedAt_ = now + kMeasureCostFor;
    if (snapshot.capacity.mode != AutoscaleMode::kAuto) return;
    setAutoscaleMode(AutoscaleMode::kOff);
    heldUntil_ = now + kFirstForecastWithin;
}

void ScenarioPlayer::holdAutoscaling(Instant now)
{
    if (now < *heldUntil_ && engine_.snapshot().capacity.advice.gate != CapacityGate::kOpen) return;
    heldUntil_.reset();
    resumeAt_ = now + kRepeatCommandAfter;
    setAutoscaleMode(AutoscaleMode::kAuto);
}

// Control drops a command while it has no leader.
void ScenarioPlayer::repeatResume(Instant now)
{
    if (engine_.snapshot().capacity.mode != AutoscaleMode::kOff) return resumeAt_.reset();
    if (now < *resumeAt_) return;
    resumeAt_ = now + kRepeatCommandAfter;
    setAutoscaleMode(AutoscaleMode::kAuto);
}

void ScenarioPlayer::setAutoscaleMode(AutoscaleMode mode)
{
    engine_.command({.actor = kActor, .body = AutoscaleCommand{.setsMode = true, .mode = mode}});
}

void ScenarioPlayer::seedHistory(Instant now)
{
    const ClusterSnapshot status = engine_.snapshot();
    if (status.capacity.historyMinutes >= kMinutesPerDay) return seedAt_.reset();
    seedAt_ = now + kMeasureCostFor;
    if (Result<LoadSeries> series = earlierShopLoad(stream_, now - zero_, status); series.ok())
        engine_.command({.actor = kActor, .body = SeedLoadCommand{*std::move(series)}});
}

void ScenarioPlayer::play(const ShopScript::Cue& cue)
{
    std::visit(Overloaded{[this](const std::string& text) {
                              engine_.note(EventSeverity::kInfo, EventCode::kScenarioStep,
                                           std::string(kActor) + ": " + text);
                          },
                          [this](const DrillCommand& drill) {
                              Command command;
                              command.actor = kActor;
                              command.body = drill;
                              engine_.command(std::move(command));
                          }},
               cue);
}

}  // namespace foreshard
