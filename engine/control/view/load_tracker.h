#pragma once
// LoadTracker turns reports into loads, forecasts, classes and intervals per shard. It fills in
// what the edge cannot know (what the shard's own keys cost, its backlog, the node's state), scores
// what was forecast against what came, and falls back to the reactive estimate whenever the gate
// says so. Pure: time arrives with each call.
#include "engine/common/base/time.h"
#include "engine/control/view/closing_forecast.h"
#include "engine/control/view/fan_out_meter.h"
#include "engine/control/view/interval_planner.h"
#include "engine/control/view/node_speeds.h"
#include "engine/common/model/message.h"
#include "engine/common/model/rows/record_cost.h"
#include "engine/common/model/shard_table.h"
#include "engine/forecast/capacity/forecast_check.h"
#include "engine/forecast/predict/forecast_core.h"
#include "engine/forecast/predict/interval_policy.h"
#include "engine/forecast/predict/load_classifier.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class LoadTracker {
public:
    struct Options {
        std::uint32_t nodes = 1;
        std::uint32_t shards = 1;
        std::uint64_t memoryTotalBytes = 0;  // 0: unknown
        Nanos intervalMax = 10s;             // of the promise
        bool forecasts = true;               // see ControlOptions
        bool measuresSpeeds = false;         // false: the nodes share a machine, and are alike
        FailoverModel* failover = nullptr;   // of a partition; outlives the tracker
    };
    // Over the last second.
    struct Rate {
        double records = 0;  // a second
        double bytes = 0;    // a second
        Ppm load = 0;        // mean
    };
    struct ShardLoad {
        ShardTick tick;  // newest, filled in
        Rate rate;
        double nanosPerRecord = 0;  // measured lately
        LoadForecast forecast;      // the one in force, of the next second
        ForecastCore::Ahead ahead;  // of every horizon
        Ppm closing = 0;            // the part of `forecast` that timers bring
        Ppm outlook = 0;            // see setOutlook()
        LoadClass loadClass = LoadClass::kLow;
        IntervalDecision interval;
    };

    explicit LoadTracker(Options options);

    void onNodeReport(const NodeReport& report);
    // One tick (100 ms) of all shards. `owner` gives the node of each shard. Returns what to ask
    // the predictor.
    PredictRequest onEdgeReport(const EdgeReport& report, const std::map<ShardId, NodeId>& owner,
                                Instant now);
    // What records cost, by the newest word of each node.
    std::vector<RecordCost> costs() const { return mergeCosts(costs_); }
    FailoverModel* failover() const { return options_.failover; }
    const NodeSpeeds& speeds() const { return speeds_; }
    void onPredictReply(const PredictReply& reply, Instant now);
    // The shard's load within about a minute, from the long-horizon forecast or a declared event.
    // Under a recovery target, intervals are set for that load until the next call. 0: none.
    void setOutlook(ShardId shard, Ppm load);
    // Classes and intervals for all shards from what is known now.
    void decide(const AssignmentState& assignment, Instant now);

    const ShardLoad& of(ShardId shard) const;
    // What plans go by: the load of the next three seconds, and what waits, as if it were worked
    // off in six.
    LoadForecast planned(ShardId shard) const;
    const ShardTable<ShardLoad>& all() const { return loads_; }
    Ppm nodeCpu(NodeId node) const;  // over the last second
    PredictorStatus status(Instant now) const;
    void noteCheckpoint(const CheckpointInfo& info) { intervals_.noteCheckpoint(info); }
    const IntervalGain& intervalGain() const { return intervals_.gain(); }
    // Sums over all shards, in nodes, at the last decide().
    struct Totals {
        double forecast = 0;
        double measured = 0;
    };
    const Totals& totals() const { return totals_; }
    // False while measured load replaces a forecast that stayed far from it.
    bool trustsForecast() const { return check_.isTrusted(); }
    void noteRestore(Nanos time);
    void spoilModel(ModelFault fault, Instant until) { forecasts_.spoilModel(fault, until); }
    // From a node's death to its shard's state being loaded, as measured lately.
    Nanos restoreTime() const { return restoreTime_; }

private:
    struct Busy {
        std::int64_t uptimeNanos = 0;
        std::int64_t busyNanos = 0;
    };
    struct Node {
        std::uint32_t incarnation = 0;
        std::int64_t uptimeNanos = 0;
        std::int64_t busyNanos = 0;
        std::uint64_t netBytes = 0;
        std::uint64_t heardAtTick = 0;
        std::deque<Busy> second;  // the reports of the last second
        Ppm cpu = 0;
        Ppm memory = 0;
        Ppm network = 0;
    };
    // A sum in which what is older weighs less.
    struct Fading {
        double records = 0;
        double nanos = 0;
        void add(double newRecords, double newNanos)
        {
            constexpr double kKept = 0.95;
            records = kKept * records + newRecords;
            nanos = kKept * nanos + newNanos;
        }
        double perRecord() const { return records > 0 ? nanos / records : 0; }
    };
    struct Work {  // of one tick
        std::uint32_t records = 0;
        std::uint32_t bytes = 0;
        Ppm load = 0;
    };
    struct Shard {
        FrameNo applied = 0;
        std::int64_t busyNanos = 0;
        std::uint64_t recordsApplied = 0;
        Epoch epoch;
        double recordsPerFrame = 1;
        FrameNo lastN = 0;
        Fading measured;                           // by its node
        Fading expected;                           // by the edge, which knows no shard's own cost
        std::vector<Work> second;                  // the ticks of the last second
        double usual = 0;                          // load of the last seconds, the older ones less
        double usualClosing = 0;                   // likewise
        FanOutMeter fanOut;
    };
    void measure(Shard& shard, const NodeShardReport& entry);
    void fillIn(ShardTick& tick, const EdgeShardReport& report, NodeId node);
    void addClosing(ShardId shard, ShardLoad& load) const;
    Rate rateOf(const std::vector<Work>& second) const;
    double meanOfUsual(const AssignmentState& assignment) const;
    void forecast(const AssignmentState& assignment, Instant now);

    Options options_;
    ForecastCore forecasts_;
    ClosingForecast closings_;
    LoadClassifier classifier_;
    IntervalPlanner intervals_;
    ForecastCheck check_;
    Totals totals_;
    bool backfilling_ = false;
    std::map<NodeId, Node> nodes_;
    ShardTable<Shard> shards_;
    ShardTable<ShardLoad> loads_;
    std::map<NodeId, std::vector<RecordCost>> costs_;
    bool newCosts_ = false;  // since the speeds were measured
    NodeSpeeds speeds_;
    Fading measured_;                 // by all nodes
    std::uint64_t number_ = 0;        // of the tick
    std::uint32_t ticksAReport_ = 1;  // of 100 ms
    Nanos restoreTime_ = 30ms;  // from a node's death until its shards replay: `bench recovery`
};

}  // namespace foreshard
