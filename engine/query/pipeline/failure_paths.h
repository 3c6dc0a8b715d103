#pragma once
// Where in a plan failures can arise, and which outputs they reach. Stages are indexes into
// Plan::stages. Pure.
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/query/pipeline/plan.h"

#include <set>

namespace foreshard::sql {

// Whether a rejected row of the table puts its outputs in error. A changelog stops the job instead.
bool failsOnRejectedRows(const Plan& plan, const SourceTable& table);
// Whether the stage's own steps or its join condition can fail. An aggregate that overflows is too
// rare to count.
bool mayFailOnNode(const Stage& stage);
// Whether they can replace a value by NULL instead.
bool mayTolerateOnNode(const Plan& plan, const Stage& stage);
// Whether a failure can arise in the stage or before it.
bool mayReceiveFailures(const Plan& plan, std::size_t stage);

// What feeds a stage, directly or not. It includes the stage.
struct Upstream {
    std::set<std::size_t> stages;
    std::set<std::size_t> tables;
};
Upstream upstreamOf(const Plan& plan, std::size_t stage);

// The rows that a stage lacks, or has with a NULL, because the job tolerates their errors.
// `figures` is by stage, and `rejected` by table.
std::uint64_t toleratedRows(const Plan& plan, std::size_t stage,
                            std::span<const StageFigures> figures,
                            std::span<const std::uint64_t> rejected);
// The rows that the stage, or one that feeds it, has dropped as late.
std::uint64_t lateRowsBefore(const Plan& plan, std::size_t stage,
                             std::span<const StageFigures> figures);

}  // namespace foreshard::sql
