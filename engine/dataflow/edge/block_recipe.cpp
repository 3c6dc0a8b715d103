#include "engine/dataflow/edge/block_recipe.h"

#include "engine/dataflow/edge/stages/stage_cutter.h"

namespace foreshard {
namespace {

// `decide(row, expectedMs)` returns the row's stream time.
template <class Decide>
void walkStreamTimes(const RecordColumns& records, Decide decide)
{
    std::int64_t ms = kNoTime;
    std::int64_t limitMs = kNeverMs;
    for (std::uint32_t row = 0; row < records.size(); ++row) {
        const std::int64_t eventMs = records.eventTimes[row];
        const std::int64_t expectedMs = std::max(ms, std::min(eventMs, limitMs));
        ms = decide(row, expectedMs);
        if (ms != expectedMs) limitMs = ms < eventMs ? ms : kNeverMs;
    }
}

bool looksUpSourceRows(const sql::Plan& plan)
{
    for (const sql::Stage& stage : plan.stages)
        for (const sql::StageInput& input : stage.inputs)
            for (const sql::Step& step : input.steps)
                if (input.fromSource && std::holds_alternative<sql::LookupStep>(step)) return true;
    return false;
}

}  // namespace

std::shared_ptr<const BlockRecipe> BlockRecipe::take(ParsedBatch& block, const CutBlock& cut,
                                                     const Routing& routing)
{
    const std::shared_ptr<InputTrace> trace = std::exchange(block.trace, nullptr);
    if (!trace || routing.sharder->isSequential()) return nullptr;
    const RecordColumns& records = block.records;
    std::size_t rows = 0;
    for (const InputRun& run : trace->runs)
        rows += run.rows;
    if (rows != records.size()) return nullptr;
    auto recipe = std::make_shared<BlockRecipe>();
    recipe->trace = std::move(*trace);
    recipe->firstOffset = records.firstOffset;
    recipe->source = records.sources[0];
    recipe->hasSources = !records.sources.empty();
    recipe->hasStreamTimes = !records.streamTimes.empty();
    if (recipe->hasStreamTimes) {
        walkStreamTimes(records, [&](std::uint32_t row, std::int64_t expectedMs) {
            const std::int64_t ms = records.streamTimes[row];
            if (ms != expectedMs) recipe->steps.push_back({row, ms});
            return ms;
        });
    }
    recipe->slots = routing.slots;
    recipe->frameBytes = routing.frameBytes;
    recipe->timed = routing.timed;
    recipe->arrivalMs = routing.arrivalMs;
    recipe->withStageFrames =
        routing.stages != nullptr && !looksUpSourceRows(routing.stages->plan());
    for (const BoxFrame& frame : cut.frames) {
        if (frame.frame.header.records == 0 && !recipe->withStageFrames) break;
        recipe->checksums.push_back(frame.unsealed.checksum());
    }
    return recipe;
}

void BlockRecipe::restore(RecordColumns& records) const
{
    records.renumber(firstOffset);
    if (hasSources)
        std::fill_n(records.sources.materialize(records.size()), records.size(), source);
    records.streamTimes.clear();
    if (!hasStreamTimes) return;
    std::int64_t* const times = records.streamTimes.materialize(records.size());
    auto step = steps.begin();
    walkStreamTimes(records, [&](std::uint32_t row, std::int64_t expectedMs) {
        return times[row] = step != steps.end() && step->row == row ? (step++)->ms : expectedMs;
    });
}

}  // namespace foreshard
