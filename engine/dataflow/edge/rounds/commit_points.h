#pragma once
// CommitPoints tells the sink up to which frames it may commit the outputs of a stage: at the ends
// of rounds, and before a split, a merge or a stop, which all wait for the sink. Pure.
#include "engine/common/model/message.h"
#include "engine/dataflow/edge/rounds/round_rules.h"
#include "engine/dataflow/edge/stages/stage_progress.h"

namespace foreshard {

// As RoundProgress::layouts.
std::map<std::uint32_t, std::uint64_t> outputLayouts(const RoundRules& rules,
                                                     const RouteTable& routes);

class CommitPoints {
public:
    // Both outlive it.
    CommitPoints(const RoundRules& rules, StageProgress& progress)
        : rules_(rules), progress_(progress)
    {
    }

    void assign(const RouteTable& routes);
    // As assign(), but adds no point yet.
    void noteShards(const RouteTable& routes);
    void heard(const Applied& applied);
    // REQUIRES: the shards have applied the round, which began after the last split or merge.
    void add(OutputRound round);
    // Adds a point after the newest frames of every output.
    void addFinal();

    // The messages for the sink since the last call.
    std::vector<OutputRound> take() { return std::exchange(unsent_, {}); }
    // Queues each stage's newest point again, and `next`, which is not applied yet.
    void repeat(std::vector<OutputRound> next);

private:
    struct Shard {
        std::uint32_t stage = 0;
        FrameNo heard = 0;
        FrameNo sinkN = 0;
    };

    void addBoundary(std::uint32_t stage);
    void sendBoundaries();
    void send(OutputRound round);

    const RoundRules& rules_;
    StageProgress& progress_;
    std::map<ShardId, Shard> shards_;              // with those that a merge ends
    std::map<std::uint32_t, OutputRound> newest_;  // by stage
    std::vector<OutputRound> unsent_;
    bool hasSink_ = false;
};

}  // namespace foreshard
