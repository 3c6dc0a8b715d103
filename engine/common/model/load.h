#pragma once
// Load is offered work as a share of one node's capacity, in parts per million: whole numbers, so
// that a replay never depends on floating point, and fine enough for a stream that needs a
// thousandth of a node.
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/model/status/status_codes.h"

#include <array>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class LoadClass : std::uint8_t {
    kLow = 0,
    kMedium = 1,
    kHigh = 2
};
template <>
inline constexpr std::array kNames<LoadClass> = {"low", "medium", "high"};

using Ppm = std::int32_t;
inline constexpr Ppm kOneNode = 1'000'000;        // the work that one node can just do
inline constexpr Ppm kLoadMax = 1000 * kOneNode;  // what is above is shown as this much

// Rounded, not below zero and not above kLoadMax; zero for what is no number.
constexpr Ppm clampPpm(double ppm)
{
    return ppm > 0 ? static_cast<Ppm>(ppm < kLoadMax ? ppm + 0.5 : kLoadMax) : 0;
}

// Loads are forecast as the mean of the time until then.
inline constexpr std::array<std::int32_t, 4> kHorizonMs{100, 500, 1000, 3000};
inline constexpr std::uint8_t kOneSecond = 2;  // of them, by index
inline constexpr std::uint8_t kThreeSeconds = 3;

struct LoadForecast {
    ShardId shard;
    Ppm p10 = 0;
    Ppm p50 = 0;
    Ppm p90 = 0;
    std::uint8_t horizon = kOneSecond;
    friend bool operator==(const LoadForecast&, const LoadForecast&) = default;
};

// One shard during one predictor tick (100 ms): what the predictor's features are made from.
struct ShardTick {
    ShardId shard;
    std::uint32_t records = 0;  // arrived in this tick
    std::uint32_t bytes = 0;
    std::uint32_t types[4] = {0, 0, 0, 0};  // records by cost bucket (cheap..dear), record_cost.h
    std::uint32_t typeBytes[4] = {0, 0, 0, 0};
    Ppm actual = 0;       // work offered in this tick: the measured cost of what arrived
    Ppm backlog = 0;      // work still waiting in the buffer box; kOneNode: a second of one node
    Ppm topKeyShare = 0;  // share of the tick's records that have the most frequent key
    Ppm nodeCpu = 0;      // of the node that owns the shard
    Ppm nodeMemory = 0;
    Ppm nodeNetwork = 0;
};

// What the status says about who decides the loads.
struct PredictorStatus {
    std::string model;  // "shard_predictor 1" or "reactive"
    std::string gate;   // "model", "reactive (model loading)", "reactive (model benched: ...)", ...
    double maeRatio = 0;     // rolling error of the model over the reactive estimate's
    double errorRatio = 0;   // the same of the forecasts in force; 0: none was scored yet
    std::string experts;     // whose word counts, of all shards: "median15 41 %, model 30 %, ..."
    double coverageP90 = 0;  // share of ticks whose load stayed below p90
    double batchMs = 0;      // last answer's time
    std::uint64_t answered = 0;
    std::uint64_t missed = 0;
    GateCode gateCode = GateCode::kUnknown;
};

}  // namespace foreshard
