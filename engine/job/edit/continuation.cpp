#include "engine/job/edit/continuation.h"

#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

Error cannotContinue(const char* cause) { return {Errc::kUnsupported, cause}; }

bool carriesChanges(const Plan& plan, const StageInput& input)
{
    return input.retracts
           || (input.fromSource && !input.isSeed
               && plan.sources[input.from].envelope != Envelope::kNone);
}

// A retraction must pass the same filters as its insertion, so those on changing rows stay.
Plan withoutChangeableFilters(Plan plan)
{
    const auto isFilter = [](const Step& step) { return std::holds_alternative<FilterStep>(step); };
    for (Stage& stage : plan.stages) {
        if (!stage.retracts) std::erase_if(stage.steps, isFilter);
        for (StageInput& input : stage.inputs)
            if (!carriesChanges(plan, input)) std::erase_if(input.steps, isFilter);
    }
    return plan;
}

Bytes storedFormOf(Stage stage)
{
    Plan plan;
    plan.stages.push_back(std::move(stage));
    return encodePlan(plan);
}

// All that determines the format of the stage's frames and state.
Bytes layoutOf(const Stage& stage)
{
    Stage bare{{}, {}, stage.inputs, stage.operation, {}, {}, stage.columns, stage.retracts};
    bare.ttlMs = stage.ttlMs;
    for (Field& field : bare.columns)
        field.name.clear();
    for (StageInput& input : bare.inputs) {
        input.from = 0;
        input.steps.clear();
        input.isPortioned = false;
        for (Field& field : input.columns)
            field.name.clear();
    }
    return storedFormOf(std::move(bare));
}

bool isSameSteps(const std::vector<Step>& one, const std::vector<Step>& other)
{
    return storedFormOf({{}, {}, {}, {}, {}, one, {}})
           == storedFormOf({{}, {}, {}, {}, {}, other, {}});
}

// Such a join has stored rows that the input's filter rejects, so a new filter would see them too.
bool readsSharedJoin(const Plan& plan, const StageInput& input)
{
    if (input.fromSource) return false;
    const Stage& from = plan.stages[input.from];
    std::ptrdiff_t readers = 0;
    for (const Stage& stage : plan.stages)
        readers += std::ranges::count_if(stage.inputs, [&input](const StageInput& one) {
            return !one.fromSource && one.from == input.from;
        });
    return isJoinStage(from) && from.reason.find("equal joins") != std::string::npos && readers > 1;
}

}  // namespace

Continuation::Continuation(const Plan& stored, const Plan& wanted)
    : stored_(describe(stored)),
      wanted_(describe(wanted)),
      storedCore_(describe(withoutChangeableFilters(stored))),
      wantedCore_(describe(withoutChangeableFilters(wanted)))
{
}

Continuation::Described Continuation::describe(Plan plan)
{
    std::vector<RowMeaning> stages = meanings_.ofStages(plan);
    return {std::move(plan), std::move(stages)};
}

RowMeaning Continuation::rowsInto(const Described& job, std::size_t stage, std::size_t input)
{
    const StageInput& one = job.plan.stages[stage].inputs[input];
    return meanings_.after(meanings_.ofInput(job.plan, job.stages, one), one.steps);
}

void Continuation::pin(std::size_t stored)
{
    if (!pinned_.insert(stored).second) return;
    for (const StageInput& input : stored_.plan.stages[stored].inputs)
        if (!input.fromSource) pin(input.from);
}

Status Continuation::add(std::size_t stored, std::size_t wanted)
{
    const auto before = std::pair(pinned_, changes_);
    Status status = match(stored, wanted);
    const auto isChanged = [this](std::size_t stage) { return changes_.contains(stage); };
    if (status.ok() && std::ranges::any_of(pinned_, isChanged))
        status = cannotContinue("the changed rows are also used unchanged");
    if (!status.ok()) std::tie(pinned_, changes_) = before;
    return status;
}

Status Continuation::checkState(std::size_t stored, std::size_t wanted)
{
    const Stage& stage = stored_.plan.stages[stored];
    const Error otherState = cannotContinue("its keys, aggregates, windows or joins change");
    const Error retracted =
        cannotContinue("the change applies to rows that can be updated or deleted");
    if (layoutOf(stage) != layoutOf(wanted_.plan.stages[wanted])) return otherState;
    const bool isStateless =
        std::holds_alternative<PassOperator>(stage.operation) && !stage.retracts;
    for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
        const RowMeaning before = rowsInto(storedCore_, stored, i);
        const RowMeaning now = rowsInto(wantedCore_, wanted, i);
        if (before.filters != now.filters) return retracted;
        if (before.rows != now.rows) return otherState;
        if (before.columns != now.columns && !isStateless) return otherState;
    }
    if (stage.retracts && storedCore_.stages[stored] != wantedCore_.stages[wanted])
        return retracted;
    return {};
}

Status Continuation::match(std::size_t stored, std::size_t wanted)
{
    if (stored_.stages[stored] == wanted_.stages[wanted]) {
        pin(stored);
        return {};
    }
    if (const auto known = changes_.find(stored); known != changes_.end())
        return known->second.wanted == wanted
                   ? Status{}
                   : cannotContinue("shared rows would change in two ways");
    FS_TRY_STATUS(checkState(stored, wanted));
    const Stage& before = stored_.plan.stages[stored];
    const Stage& now = wanted_.plan.stages[wanted];
    StepChange change{wanted, {}, !before.retracts && !isSameSteps(before.steps, now.steps)};
    for (std::size_t i = 0; i < now.inputs.size(); ++i) {
        const StageInput& input = before.inputs[i];
        if (rowsInto(stored_, stored, i) == rowsInto(wanted_, wanted, i)) {
            if (!input.fromSource) pin(input.from);
            continue;
        }
        if (!isSameSteps(input.steps, now.inputs[i].steps)
            && (readsSharedJoin(stored_.plan, input)
                || readsSharedJoin(wanted_.plan, now.inputs[i])))
            return cannotContinue("the change follows a join that other outputs share");
        if (!input.fromSource) FS_TRY_STATUS(match(input.from, now.inputs[i].from));
        change.inputs.insert(i);
    }
    changes_[stored] = std::move(change);
    return {};
}

}  // namespace foreshard::sql
