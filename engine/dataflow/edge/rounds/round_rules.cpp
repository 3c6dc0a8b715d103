#include "engine/dataflow/edge/rounds/round_rules.h"

#include "engine/query/pipeline/failure_paths.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/pushed_sources.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

bool mayRepeatRows(const sql::Step& step)
{
    return std::holds_alternative<sql::UnnestStep>(step)
           || std::holds_alternative<sql::WindowStep>(step)
           || std::holds_alternative<sql::LookupStep>(step);
}

// Then no frame ends between two rows that belong together.
bool getsOneRowPerRecord(const sql::Stage& stage)
{
    std::set<std::pair<bool, std::size_t>> origins;
    return std::ranges::all_of(stage.inputs, [&origins](const sql::StageInput& input) {
        return input.isSeed
               || (!input.retracts && std::ranges::none_of(input.steps, mayRepeatRows)
                   && origins.emplace(input.fromSource, input.from).second);
    });
}

// Each key of the stage then sees a prefix of every partition's input at any time.
bool readsOneShuffledSource(const sql::Plan& plan, const sql::Stage& stage)
{
    if (stage.inputs.size() != 1 || !getsOneRowPerRecord(stage)) return false;
    const sql::Stage& sender = plan.stages[stage.inputs.front().from];
    // Such a stage spreads the rows of a key over its shards.
    if (sql::isFunctionStage(sender) && sender.inputs.front().key.empty()) return false;
    return getsOneRowPerRecord(sender)
           && std::ranges::all_of(sender.inputs, &sql::StageInput::fromSource);
}

bool mayLeaveWork(const sql::Stage& stage)
{
    if (stage.ttlMs != 0 || sql::defersRows(stage)) return true;
    if (const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation))
        return group->window.has_value();
    if (const auto* const top = std::get_if<sql::TopOperator>(&stage.operation))
        return top->perWindow;
    return !std::holds_alternative<sql::PassOperator>(stage.operation)
           && !std::holds_alternative<sql::UpsertOperator>(stage.operation);
}

bool isConsistentOutput(const sql::Plan& plan, const sql::Stage& stage)
{
    return stage.output && plan.outputs[*stage.output].isConsistent;
}

// Rows that are never retracted cannot be false, but they can be a part of a transaction.
bool needsRoundsInShuffles(const sql::Plan& plan)
{
    const bool hasPushedTable = std::ranges::any_of(plan.sources, sql::isPushed);
    std::vector<bool> followsShuffle;
    for (const sql::Stage& stage : plan.stages) {
        const bool follows = std::ranges::any_of(stage.inputs, [&](const sql::StageInput& input) {
            return !input.fromSource
                   && (plan.stages[input.from].shuffle || followsShuffle[input.from]);
        });
        followsShuffle.push_back(follows);
        if (follows && isConsistentOutput(plan, stage)
            && (hasPushedTable || (stage.retracts && !readsOneShuffledSource(plan, stage))))
            return true;
    }
    return false;
}

}  // namespace

RoundRules RoundRules::of(const sql::Plan& plan, bool hasSinks)
{
    RoundRules rules{std::vector<Stage>(plan.stages.size()), needsRoundsInShuffles(plan)};
    for (std::size_t index = plan.stages.size(); index-- > 0;) {
        const sql::Stage& planned = plan.stages[index];
        Stage& stage = rules.stages[index];
        stage.isOutput = isConsistentOutput(plan, planned);
        stage.commits =
            stage.isOutput && planned.output && sql::goesToSink(plan.outputs[*planned.output]);
        stage.leavesWork = mayLeaveWork(planned);
        stage.findsFailures =
            stage.commits && hasSinks && plan.failsOnErrors() && sql::mayFailOnNode(planned);
        stage.isShuffle = planned.shuffle.has_value();
        stage.takesPart = stage.isOutput || !stage.readers.empty();
        if (!stage.takesPart) continue;
        for (const sql::StageInput& input : planned.inputs) {
            if (input.fromSource || (plan.stages[input.from].shuffle && !rules.crossesShuffles))
                continue;
            stage.inputs.push_back(input.from);
            rules.stages[input.from].readers.push_back(index);
        }
        stage.holds = stage.isOutput
                      && (!stage.inputs.empty() || stage.findsFailures
                          || (planned.retracts && !getsOneRowPerRecord(planned)));
    }
    return rules;
}

}  // namespace foreshard
