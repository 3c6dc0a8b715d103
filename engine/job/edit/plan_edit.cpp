#include "engine/job/edit/plan_edit.h"

#include "engine/common/base/overloaded.h"
#include "engine/job/edit/continuation.h"
#include "engine/job/edit/row_meaning.h"
#include "engine/job/edit/stage_rows.h"
#include "engine/job/edit/table_merge.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

std::size_t stageWriting(const Plan& plan, std::size_t output)
{
    return static_cast<std::size_t>(
        std::ranges::find(plan.stages, std::optional(output), &Stage::output)
        - plan.stages.begin());
}

// Before plan version 9, the same statements gave JSON for arrays and most of their elements.
bool hasSameForm(const Output& stored, const Output& wanted, bool isDefinedAlike)
{
    const auto isKept = [isDefinedAlike](DataType old, DataType now) {
        return old == now
               || (isDefinedAlike && old.kind == TypeKind::kJson && old.detail == nullptr);
    };
    return std::ranges::equal(stored.columns, wanted.columns, isKept, &Field::type, &Field::type)
           && stored.primaryKey == wanted.primaryKey && stored.retracts == wanted.retracts
           && stored.materialized == wanted.materialized
           && goesToSink(stored) == goesToSink(wanted);
}

bool hasSameNames(const Output& stored, const Output& wanted)
{
    return stored.name == wanted.name
           && std::ranges::equal(stored.columns, wanted.columns, {}, &Field::name, &Field::name);
}

// A stage's state does not tell in which order its rows were emitted.
bool needsArrivalOrder(const Operator& operation)
{
    return std::visit(
        Overloaded{[](const GroupOperator& group) {
                       return std::ranges::any_of(group.calls, dependsOnRowOrder);
                   },
                   [](const TopOperator& top) { return top.order.empty(); },
                   [](const OverOperator& over) { return over.order.empty(); },
                   [](const UpsertOperator&) { return true; }, [](const auto&) { return false; }},
        operation);
}

// The candidates are the stored stages, a copy of each without its output, and the wanted stages.
// The edited plan has those that lead to an output.
class PlanEditor {
public:
    PlanEditor(const Plan& stored, const Plan& wanted, const std::set<std::string>& sameTables)
        : stored_(stored),
          wanted_(wanted),
          storedRows_(meanings_.ofStages(stored)),
          wantedRows_(meanings_.ofStages(wanted)),
          firstWanted_(2 * stored.stages.size())
    {
        const auto isValid = [&](const StageInput& input) -> bool {
            if (!input.fromSource) return isValid_[input.from];
            const SourceTable& table = stored.sources[input.from];
            const auto now = indexOfName(wanted.sources, table.name);
            return input.isSeed
                   || (now && sameTables.contains(table.name)
                       && table.skipsRejected == wanted.sources[*now].skipsRejected
                       && canStillRead(input, table, wanted.sources[*now]));
        };
        for (const Stage& stage : stored.stages)
            isValid_.push_back(stored.onError == wanted.onError
                               && std::ranges::all_of(stage.inputs, isValid));
        for (const Plan* const plan : {&stored, &stored, &wanted})
            candidates_.insert(candidates_.end(), plan->stages.begin(), plan->stages.end());
        for (std::size_t i = 0; i < firstWanted_; ++i)
            candidates_[i].output.reset();
        edit_.plan = wanted;
        edit_.plan.stages.clear();
    }

    Result<PlanEdit> run(AppliesTo scope) &&
    {
        matchOutputs();
        if (scope == AppliesTo::kNewInput) continueOutputs();
        for (std::size_t i = 0; i < wanted_.stages.size(); ++i)
            for (StageInput& input : candidates_[firstWanted_ + i].inputs)
                if (!readStoredStage(i, input) && !input.fromSource) input.from += firstWanted_;
        std::set<std::size_t> used;
        for (std::size_t i = 0; i < candidates_.size(); ++i)
            if (candidates_[i].output) used.merge(traceOutput(i));
        if (used.size() > Plan::kStagesMax)
            return Error{Errc::kUnsupported, "the kept and the new stages exceed the limit of "
                                                 + std::to_string(Plan::kStagesMax)}
                .withAdvice("run the old job with --reprocess, which merges repeated stages");
        mergeSources(used);
        for (const std::size_t candidate : used)
            FS_TRY_STATUS(addStage(candidate));
        return std::move(edit_);
    }

private:
    void matchOutputs()
    {
        for (std::size_t i = 0; i < wanted_.outputs.size(); ++i) {
            edit_.outputs.push_back({wanted_.outputs[i].name});
            if (const auto old = indexOfName(stored_.outputs, wanted_.outputs[i].name))
                edit_.outputs[i].replaces = !keep(*old, i);
        }
        for (std::size_t old = 0; old < stored_.outputs.size(); ++old) {
            bool stays = indexOfName(wanted_.outputs, stored_.outputs[old].name).has_value();
            for (std::size_t i = 0; i < wanted_.outputs.size() && !stays; ++i)
                stays = !edit_.outputs[i].keptFrom && !edit_.outputs[i].replaces && keep(old, i);
            if (!stays) edit_.removed.push_back(stored_.outputs[old].name);
        }
    }

    // A plan from before version 8 is eventually consistent without saying so.
    bool changesConsistency(const Output& before, const Output& now) const
    {
        return before.isConsistent != now.isConsistent
               && (setsConsistency(stored_) || setsConsistency(wanted_));
    }

    bool keep(std::size_t old, std::size_t output)
    {
        const Output& before = stored_.outputs[old];
        Output& now = edit_.plan.outputs[output];
        const std::size_t stage = stageWriting(stored_, old);
        const bool isDefinedAlike =
            hasSameNames(before, now) && definesAlike(stored_, wanted_, now.name);
        if (!isValid_[stage] || !hasSameForm(before, now, isDefinedAlike)
            || changesConsistency(before, now))
            return false;
        if (storedRows_[stage] != wantedRows_[stageWriting(wanted_, output)] && !isDefinedAlike)
            return false;
        if (isDefinedAlike) now.columns = before.columns;
        useStoredStage(old, output);
        return true;
    }

    void useStoredStage(std::size_t old, std::size_t output)
    {
        const Output& before = stored_.outputs[old];
        Output& now = edit_.plan.outputs[output];
        // A replay of the kept frames must repeat their outputs.
        now.isConsistent = before.isConsistent;
        now.isGathered = before.isGathered;
        Stage& stage = candidates_[stageWriting(stored_, old)];
        stage.output = output;
        stage.columns = now.columns;
        candidates_[firstWanted_ + stageWriting(wanted_, output)].output.reset();
        edit_.outputs[output].keptFrom = before.name;
        edit_.outputs[output].isRenamed = !hasSameNames(before, now);
    }

    // Returns the obstacle, if there is one.
    std::string continueOutput(Continuation& continuation, std::size_t output)
    {
        const Output& now = wanted_.outputs[output];
        const std::size_t old = indexOfName(stored_.outputs, now.name).value_or(0);
        const Output& before = stored_.outputs[old];
        const std::size_t stage = stageWriting(stored_, old);
        if (!isValid_[stage]) return "one of its tables changes";
        if (!hasSameNames(before, now) || !hasSameForm(before, now, false))
            return "its columns or its key change";
        if (changesConsistency(before, now)) return "its consistency changes";
        const Status added = continuation.add(stage, stageWriting(wanted_, output));
        if (!added.ok()) return added.error().message;
        useStoredStage(old, output);
        return {};
    }

    void continueOutputs()
    {
        Continuation continuation(stored_, wanted_);
        for (std::size_t i = 0; i < stored_.stages.size(); ++i)
            if (candidates_[i].output) continuation.pin(i);
        for (std::size_t i = 0; i < edit_.outputs.size(); ++i) {
            OutputEdit& output = edit_.outputs[i];
            if (!output.replaces) continue;
            output.obstacle = continueOutput(continuation, i);
            output.continues = output.obstacle.empty();
            output.replaces = !output.continues;
        }
        for (const auto& [index, change] : continuation.changes()) {
            Stage& stage = candidates_[index];
            const Stage& wanted = wanted_.stages[change.wanted];
            if (change.ownSteps) stage.steps = wanted.steps;
            for (const std::size_t i : change.inputs) {
                const std::size_t from = std::exchange(stage.inputs[i], wanted.inputs[i]).from;
                if (!stage.inputs[i].fromSource) stage.inputs[i].from = from;
                changedInputs_.emplace(index, i);
            }
            edit_.changed[stage.name] = change.ownSteps;
            isValid_[index] = false;  // its state fits neither definition, so nothing new reads it
        }
        for (std::size_t i = 0; i < stored_.stages.size(); ++i)
            for (const StageInput& input : stored_.stages[i].inputs)
                if (!input.fromSource && !isValid_[input.from]) isValid_[i] = false;
    }

    bool isOfWantedPlan(std::size_t candidate, std::size_t input) const
    {
        return candidate >= firstWanted_ || changedInputs_.contains({candidate, input});
    }

    bool mayFeed(std::size_t index, const StageInput& input) const
    {
        const Stage& stage = stored_.stages[index];
        if (!isValid_[index] || stage.retracts != input.retracts || !holdsItsRows(stored_, stage))
            return false;
        if (!stage.output) return true;
        // Such a view is shuffled by its key, and its copy would not be.
        const bool isPlacedByKey = std::holds_alternative<PassOperator>(stage.operation)
                                   && !stored_.outputs[*stage.output].primaryKey.empty();
        return candidates_[index].output && !isPlacedByKey;
    }

    // Connects the input to a stored stage that holds its rows, if there is one.
    bool readStoredStage(std::size_t wanted, StageInput& input)
    {
        const Stage& stage = wanted_.stages[wanted];
        const auto [reader, read] = isFunctionStage(stage) ? readerOfFunctions(wanted_, wanted)
                                                           : FunctionReader{stage, input};
        if (input.isSeed || read.timeColumn || needsArrivalOrder(reader.operation)) return false;
        const RowMeaning start = meanings_.ofInput(wanted_, wantedRows_, input);
        const std::span<const Step> all = input.steps;
        for (std::size_t done = all.size() + 1; done-- > 0;) {
            const RowMeaning rows = meanings_.after(start, all.first(done));
            if (input.fromSource && rows.rows == start.rows) break;
            for (std::size_t i = 0; i < stored_.stages.size(); ++i) {
                if (!mayFeed(i, input)) continue;
                auto steps = meanings_.derive(rows, storedRows_[i], stored_.stages[i].columns);
                if (!steps) continue;
                std::ranges::copy(all.subspan(done), std::back_inserter(*steps));
                input.steps = std::move(*steps);
                input.fromSource = false;
                // A stage with an output cannot feed other stages.
                input.from = stored_.stages[i].output ? stored_.stages.size() + i : i;
                return true;
            }
        }
        return false;
    }

    std::string describeState(std::size_t candidate) const
    {
        const Stage& stage = candidates_[candidate % stored_.stages.size()];
        if (stage.output) return wanted_.outputs[*stage.output].name;
        const ChangeTable* const table = changeTableOf(stage);
        return table != nullptr ? table->name : "stage " + stage.name;
    }

    // Returns the candidates that lead to this one, and notes what its output starts from.
    std::set<std::size_t> traceOutput(std::size_t last)
    {
        OutputEdit& output = edit_.outputs[*candidates_[last].output];
        std::set<std::size_t> used = {last};
        for (std::size_t i = last + 1; i-- > 0;) {
            if (!used.contains(i)) continue;
            for (const StageInput& input : candidates_[i].inputs) {
                if (!input.fromSource) used.insert(input.from);
                if (i < firstWanted_ || input.isSeed) continue;
                if (input.fromSource)
                    output.tables.insert(wanted_.sources[input.from].name);
                else if (input.from < firstWanted_)
                    output.states.insert(describeState(input.from));
            }
        }
        return used;
    }

    void mergeSources(const std::set<std::size_t>& used)
    {
        std::map<std::size_t, std::vector<const StageInput*>> readers;
        for (const std::size_t candidate : used) {
            const std::vector<StageInput>& inputs = candidates_[candidate].inputs;
            for (std::size_t i = 0; i < inputs.size(); ++i)
                if (!isOfWantedPlan(candidate, i) && inputs[i].fromSource && !inputs[i].isSeed)
                    readers[inputs[i].from].push_back(&inputs[i]);
        }
        for (SourceTable& table : edit_.plan.sources) {
            const auto old = indexOfName(stored_.sources, table.name);
            if (old && readers.contains(*old))
                table = mergeTables(stored_.sources[*old], readers[*old], table);
        }
    }

    std::string unusedName(const std::string& like) const
    {
        for (std::size_t number = edit_.plan.stages.size() + 1;; ++number) {
            std::string name = like.substr(0, like.rfind('-') + 1) + std::to_string(number);
            if (!indexOfName(stored_.stages, name) && !indexOfName(edit_.plan.stages, name))
                return name;
        }
    }

    Status addStage(std::size_t candidate)
    {
        Stage stage = candidates_[candidate];
        const bool isFresh = candidate >= firstWanted_;
        auto* const upsert = std::get_if<UpsertOperator>(&stage.operation);
        for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
            StageInput& input = stage.inputs[i];
            if (!input.fromSource) input.from = places_.at(input.from);
            if (!input.fromSource || input.isSeed) continue;
            const SourceTable& own =
                (isOfWantedPlan(candidate, i) ? wanted_ : stored_).sources[input.from];
            input.from = indexOfName(wanted_.sources, own.name).value_or(0);
            const SourceTable& merged = edit_.plan.sources[input.from];
            FS_TRY_STATUS(readMergedTable(input, own, merged));
            if (upsert == nullptr || !upsert->changes || !own.rules || own.rules->buckets == 0)
                continue;
            ChangeTable& changes = *upsert->changes;
            changes.isSharded = merged.rules->buckets > 1;
            changes.deletedKeysMax =
                changes.deletedKeysMax * own.rules->buckets / merged.rules->buckets;
        }
        if (candidate >= stored_.stages.size()) {
            stage.name = unusedName(stage.name);
            if (isFresh)
                edit_.fresh.insert(stage.name);
            else
                edit_.copies[stage.name] = candidates_[candidate].name;
        }
        places_[candidate] = edit_.plan.stages.size();
        edit_.plan.stages.push_back(std::move(stage));
        return {};
    }

    const Plan& stored_;
    const Plan& wanted_;
    RowMeanings meanings_;
    std::vector<RowMeaning> storedRows_;
    std::vector<RowMeaning> wantedRows_;
    std::vector<bool> isValid_;  // by stored stage: its tables still give it the same rows
    std::vector<Stage> candidates_;
    std::size_t firstWanted_;
    std::set<std::pair<std::size_t, std::size_t>> changedInputs_;  // stored stage and input
    std::map<std::size_t, std::size_t> places_;  // of the candidates in the edited plan
    PlanEdit edit_;
};

}  // namespace

Result<PlanEdit> editPlan(const Plan& stored, const Plan& wanted,
                          const std::set<std::string>& sameTables, AppliesTo scope)
{
    // Only an output with the same stages can continue.
    if (scope == AppliesTo::kNewInput && std::ranges::none_of(stored.stages, isFunctionStage))
        return PlanEditor(stored, withoutFunctionStages(wanted), sameTables).run(scope);
    return PlanEditor(stored, wanted, sameTables).run(scope);
}

}  // namespace foreshard::sql
