#pragma once
// The steps of a trace as cards, followed by the views and sinks that they reach. Pure.
#include "engine/common/model/inquiry.h"
#include "ui/overview/job_stages.h"

namespace foreshard::ui {

struct TraceCard {
    JobStage card;
    std::vector<std::uint32_t> inputs = {};
    ShardId shard = kNoShard;
    std::uint32_t partition = kNoPartition;
    bool isReached = true;
    int level = 0;  // one more than that of its inputs
};

// REQUIRES: the steps form a tree in which each is linked to an earlier one.
std::vector<TraceCard> traceCardsOf(const std::vector<TraceStep>& steps,
                                    const ClusterSnapshot& now);

}  // namespace foreshard::ui
