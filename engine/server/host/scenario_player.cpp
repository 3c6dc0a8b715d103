#include "engine/server/host/scenario_player.h"

#include "engine/server/host/daily_peak.h"
#include "engine/common/base/overloaded.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/wire/codec.h"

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
    const Status opened = engine_.network().open(kActor, strand_,
        [this](const std::string& /*from*/, const Bytes& bytes) { onReply(bytes); });
    if (!opened.ok())
        engine_.note(EventSeverity::kError, EventCode::kScenarioStep,
                     opened.error().during("start the scenario").message);
    else
        strand_.post([this] { look(); });
}

ScenarioPlayer::~ScenarioPlayer()
{
    strand_.stop();
    engine_.network().close(kActor);
}

void ScenarioPlayer::look()
{
    const Instant now = strand_.now();
    if (!script_) begin(now);
    if (seeding_ && now >= seeding_->at) seedHistory(*seeding_, now);
    if (heldUntil_) holdAutoscaling(now);
    if (settingMode_ && now >= settingMode_->at)
        send(AutoscaleCommand{.setsMode = true, .mode = mode_}, *settingMode_, now);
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
    if (snapshot.capacity.historyMinutes < kMinutesPerDay)
        seeding_ = Repetition{now + kMeasureCostFor, ++lastId_};
    if (snapshot.capacity.mode != AutoscaleMode::kAuto) return;
    setAutoscaleMode(AutoscaleMode::kOff, now);
    heldUntil_ = now + kFirstForecastWithin;
}

void ScenarioPlayer::holdAutoscaling(Instant now)
{
    if (now < *heldUntil_ && engine_.snapshot().capacity.advice.gate != CapacityGate::kOpen) return;
    heldUntil_.reset();
    setAutoscaleMode(AutoscaleMode::kAuto, now);
}

void ScenarioPlayer::setAutoscaleMode(AutoscaleMode mode, Instant now)
{
    mode_ = mode;
    settingMode_ = Repetition{now, ++lastId_};
}

void ScenarioPlayer::seedHistory(Repetition& repetition, Instant now)
{
    repetition.at = now + kMeasureCostFor;
    Result<LoadSeries> series = earlierShopLoad(stream_, now - zero_, engine_.snapshot());
    if (series.ok()) send(SeedLoadCommand{*std::move(series)}, repetition, now);
}

void ScenarioPlayer::send(CommandBody body, Repetition& repetition, Instant now)
{
    repetition.at = now + kRepeatCommandAfter;
    const Command command{.id = repetition.id, .actor = kActor, .body = std::move(body)};
    engine_.network().send(kActor, "control", encode(command));
}

void ScenarioPlayer::onReply(const Bytes& bytes)
{
    const Result<Message> message = decode(bytes);
    const auto* const reply = message.ok() ? std::get_if<CommandReply>(&*message) : nullptr;
    if (reply == nullptr || (!reply->ok && reply->code != Errc::kInvalid)) return;
    if (seeding_ && seeding_->id == reply->id) seeding_.reset();
    if (settingMode_ && settingMode_->id == reply->id) settingMode_.reset();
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
