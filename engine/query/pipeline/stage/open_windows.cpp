#include "engine/query/pipeline/stage/open_windows.h"

#include "engine/query/pipeline/output_mode.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/stage_snapshots.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::int64_t kAfterAllWindowsMs = std::int64_t{1} << 60U;

class WindowCloser {
public:
    using StateOf = std::function<Result<std::unique_ptr<KeyedState>>(std::uint32_t)>;

    WindowCloser(const CompiledPlan& plan, const StateOf& stateOf) : plan_(plan), stateOf_(stateOf)
    {
    }

    // Returns the rows that the stage emits.
    Result<RowBatch> close(std::uint32_t number, KeyedState& state)
    {
        const CompiledStage& compiled = plan_.compiled(number);
        FS_TRY(StageFrame frame, lastFrameOf(number));
        FrameHeader header;
        header.eventTimeMs = kNoTime;
        header.timers = kAllTimers;
        if (compiled.output() != nullptr && compiled.output()->isConsistent)
            setOutputMode(header, OutputMode::kRelease);
        if (holdsRowsByTime(compiled.stage())) header.eventTimeMs = kAfterAllWindowsMs;
        RowBatch emitted(compiled.stage().columns);
        do {
            CompiledStage::Outcome outcome = compiled.run(state, std::exchange(frame, {}), header);
            BytesView encoded = texts_.texts.store(encodeBatch(outcome.rows));
            if (outcome.rows.size() > 0) FS_TRY_STATUS(decodeBatch(encoded, emitted));
        } while (EntryStore(state).nextDue(header.eventTimeMs) != nullptr);
        return emitted;
    }

private:
    bool mayEmit(const Stage& stage) const
    {
        return holdsRowsByTime(stage)
               || std::ranges::any_of(stage.inputs, [this](const StageInput& input) {
                      return !input.fromSource && mayEmit(plan_.plan().stages[input.from]);
                  });
    }

    Result<RowBatch> rowsOf(std::uint32_t number)
    {
        if (!emitted_.contains(number)) {
            FS_TRY(const auto state, stateOf_(number));
            FS_TRY(RowBatch rows, close(number, *state));
            emitted_[number] = std::move(rows);
        }
        return emitted_[number];
    }

    Result<StageFrame> lastFrameOf(std::uint32_t number)
    {
        const std::vector<Stage>& stages = plan_.plan().stages;
        const SlotRange slots = slotsOfPlanStage(plan_.plan(), number);
        StageFrame frame;
        for (const StageInput& input : stages[number - 1].inputs) {
            RowBatch& rows = frame.inputs.emplace_back(input.columns);
            if (input.fromSource || !mayEmit(stages[input.from])) continue;
            const Result<StepChain> steps = StepChain::compile(input.steps);
            if (stages[input.from].shuffle || !steps.ok())
                return Error{Errc::kInvalid,
                             "--open-windows: the rows of stage " + stages[input.from].name
                                 + " pass a shuffle or a lookup before they reach this view: "
                                   "create a view of the window itself"};
            FS_TRY(RowBatch received, rowsOf(static_cast<std::uint32_t>(input.from + 1)));
            if (received.size() > 0) FS_TRY_STATUS(steps->run(received, texts_));
            if (received.size() > 0) rows = std::move(received);
            routeByKey(rows, stages[number - 1], input, slots);
        }
        return frame;
    }

    const CompiledPlan& plan_;
    const StateOf& stateOf_;
    ValueContext texts_;
    std::map<std::uint32_t, RowBatch> emitted_;
};

}  // namespace

Status closeOpenWindows(const CompiledPlan& plan, KeyedState& state, std::uint32_t stage,
                        const WindowCloser::StateOf& stateOf)
{
    FS_TRY_STATUS(WindowCloser(plan, stateOf).close(stage, state));
    return {};
}

}  // namespace foreshard::sql
