#pragma once
// ScenarioPlayer gives a running engine what the script of its made-up shop has for the cluster:
// faults, as commands of "scenario", and words for people, so that nobody takes them for real ones.
// It has a thread of its own: the command line and the console do the same.
#include "engine/server/host/engine_host.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/connectors/source/shop_script.h"
#include "engine/connectors/source/synth.h"

#include <optional>
#include <string>

namespace foreshard {

class ScenarioPlayer {
public:
    // The engine, which outlives it, runs on `source`, a synth:shop with a scenario.
    ScenarioPlayer(EngineHost& engine, const std::string& source);
    ~ScenarioPlayer();
    ScenarioPlayer(const ScenarioPlayer&) = delete;
    ScenarioPlayer& operator=(const ScenarioPlayer&) = delete;

private:
    // Control drops a command while it has no leader, and an election undoes one that is not stored
    // yet, although the status has shown its effect. So a command is repeated until it is accepted.
    struct Repetition {
        Instant at;
        std::uint64_t id = 0;
    };

    void look();
    // When the stream's time is known, which goes on where an earlier run has stopped.
    void begin(Instant now);
    void seedHistory(Repetition& repetition, Instant now);
    // With the history but no forecast, the reactive rule would order the peak's nodes at once.
    void holdAutoscaling(Instant now);
    void setAutoscaleMode(AutoscaleMode mode, Instant now);
    void send(CommandBody body, Repetition& repetition, Instant now);
    void onReply(const Bytes& bytes);
    void play(const ShopScript::Cue& cue);

    EngineHost& engine_;
    SynthOptions stream_;
    Instant zero_;  // when the stream's time was 0
    std::optional<ShopScript> script_;
    std::optional<Repetition> seeding_;
    std::optional<Instant> heldUntil_;
    AutoscaleMode mode_ = AutoscaleMode::kAuto;
    std::optional<Repetition> settingMode_;
    std::uint64_t lastId_ = 0;
    StrandThread strand_{"fs-scenario"};
};

}  // namespace foreshard
