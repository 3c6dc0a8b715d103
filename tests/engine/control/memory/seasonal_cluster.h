#pragma once
// A simulated engine with two nodes and eight shards. A minute of its capacity clock is a second.
// The load is constant, but from minute 40 to 55 of every hour all of it goes to a few shards.
#include "engine/common/env/sim/world.h"
#include "engine/common/wire/codec.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/dataflow/sharding/sharder.h"
#include "engine/job/assembly/engine_parts.h"

#include <algorithm>
#include <deque>

namespace foreshard::test {

class SeasonalCluster {
public:
    static constexpr Minute kStart = 20'000 * kMinutesPerDay;
    static constexpr std::uint32_t kShards = 8;  // the even ones start on node 0
    static constexpr std::size_t kRate = 240;

    SeasonalCluster(const std::vector<std::uint32_t>& hotShards, Ppm load) : load_(load)
    {
        world.disk().putFile("in.csv", stream(hotShards));
        options.control.dataDirectory = "data";
        options.control.nodes = 2;
        options.control.shards = kShards;
        options.control.capacityClock = {60, startOfMinute(kStart)};
        options.edge.schema.source = "csv:in.csv";
        options.edge.schema.keyField = "key";
        options.edge.schema.valueField = "cost";
        options.edge.ratePerSecond = kRate;
        options.operatorSpec.name = "work";
        options.operatorSpec.work = options.operatorSpec.workByValue = true;
        const auto receive = [this](const std::string&, const SharedBytes& bytes) {
            heard(decode(bytes).value());
        };
        for (const char* name : {"operator", "predictor"})
            FS_CHECK(outside_.network.open(name, outside_.strand, receive).ok());
    }
    ~SeasonalCluster() { world.crash(process_, sim::Ending::kKilled); }
    SeasonalCluster(const SeasonalCluster&) = delete;
    SeasonalCluster& operator=(const SeasonalCluster&) = delete;

    // A running engine first loses its power.
    void start(std::size_t members = 1)
    {
        if (parts_) world.crash(process_, sim::Ending::kPowerCut);
        parts_.reset();
        process_ = world.startProcess("engine");
        const auto seat = [this] {
            const std::string name = std::to_string(envs_.size());
            return &envs_.emplace_back(world.env(world.strand(process_, name)));
        };
        EngineSeats seats;
        std::generate_n(std::back_inserter(seats.control), members, seat);
        seats.edge = seat();
        seats.query = seat();
        seats.nodes = {seat(), seat()};
        seats.run = [](Env&, const std::function<Status()>& work) { return work(); };
        seats.pulse = [](NodeId) { return NodePulse{}; };
        seats.startAgain = [this](NodeId id) { parts_->startNode(id); };
        seats.nodeFailed = [](const Error&) { FS_CHECK(false); };
        parts_ = std::make_unique<EngineParts>(options, seats);
        FS_CHECK(parts_->start().ok());
    }
    void runTo(Minute minute) { world.runFor(sim::World::kStart + minute * 1s - world.now()); }
    CommandReply ask(CommandBody body)
    {
        Command command;
        command.body = std::move(body);
        reply_.reset();
        outside_.network.send("operator", "control", encode(command));
        world.runUntil(world.now() + 5s, [this] { return reply_.has_value(); });
        return reply_.value();
    }
    LoadSeries history() { return ask(LoadHistoryCommand{0, kLoadHistoryMinutes}).series; }
    ClusterSnapshot status() { return parts_->control()->snapshot(); }

    sim::World world{1, {}};
    EngineOptions options;
    CapacityGate gate = CapacityGate::kOpen;

private:
    Bytes stream(const std::vector<std::uint32_t>& hotShards) const
    {
        std::vector<std::vector<std::string>> keys(kShards);
        for (int i = 0; i < 100; ++i) {
            const std::string key = "k" + std::to_string(i);
            keys[slotOf(key) / (kSlotCount / kShards)].push_back(key);
        }
        const std::string cost = "," + std::to_string(load_ / static_cast<Ppm>(kRate)) + "\n";
        Bytes text = "key,cost\n";
        for (std::size_t row = 0; row < 130 * kRate; ++row) {
            const std::size_t minute = row / kRate % 60;
            const bool hot = minute >= 40 && minute < 55;
            const std::size_t shards = hot ? hotShards.size() : kShards;
            text += keys[hot ? hotShards[row % shards] : row % shards].at(row / shards % 2) + cost;
        }
        return text;
    }
    // The predictor knows the total, and nothing about shards.
    void heard(const Message& message)
    {
        if (const auto* reply = std::get_if<CommandReply>(&message)) reply_ = *reply;
        const auto* request = std::get_if<CapacityRequest>(&message);
        if (request == nullptr) return;
        CapacityReply reply{request->historyId, request->historyEnd, {}};
        reply.advice.at = request->historyEnd;
        reply.advice.gate = gate;
        reply.advice.peak = reply.advice.capacity = load_;
        for (const Minute ahead : {Minute{1}, kMinutesPerDay})
            reply.advice.curve.push_back({request->historyEnd + ahead, load_, load_, load_});
        outside_.network.send("predictor", "control", encode(reply));
    }

    Ppm load_;
    Env outside_ = world.env(world.strand(world.startProcess("outside"), "outside"));
    sim::ProcessId process_{};
    std::deque<Env> envs_;
    std::unique_ptr<EngineParts> parts_;
    std::optional<CommandReply> reply_;
};

}  // namespace foreshard::test
