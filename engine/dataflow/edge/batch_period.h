#pragma once
// The period of BatchPace for one job. Pure.
#include "engine/dataflow/edge/batch_pace.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

inline Nanos batchPeriodOf(const EdgeOptions& options, const sql::Plan& plan)
{
    std::size_t messages = 0;
    for (const sql::Stage& stage : plan.stages)
        if (stage.shuffle && options.partition.isPartitioned())
            messages += options.partition.count - 1;
    return BatchPace::periodOf(options.latencyBudget, plan.stages.size(), messages);
}

}  // namespace foreshard
