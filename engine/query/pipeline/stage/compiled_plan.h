#pragma once
// CompiledPlan owns a plan and its compiled stages. Pure; threads may share it.
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/entry_layout.h"

namespace foreshard::sql {

// Stages are numbered as in model/stage_slots.h.
class CompiledPlan {
public:
    // A frame's further output waits in the state.
    static constexpr std::size_t kFrameOutputBytes = 8U << 20U;

    static Result<std::unique_ptr<CompiledPlan>> make(
        Plan plan, std::size_t frameOutputBytes = kFrameOutputBytes);

    const Plan& plan() const { return plan_; }
    const EntryLayout& entries() const { return entries_; }
    // REQUIRES: 0 < stage <= plan().stages.size().
    const CompiledStage& compiled(std::uint32_t stage) const { return *stages_.at(stage - 1); }

private:
    Plan plan_;
    EntryLayout entries_;
    std::vector<std::unique_ptr<CompiledStage>> stages_;
};

}  // namespace foreshard::sql
