#include "engine/job/change/change_planner.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/job/edit/sink_edit.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <algorithm>

namespace foreshard {
namespace {

bool isComplete(const Result<ChangePlan>& plan) { return plan.ok() && !plan->isPartial(); }

bool fitsJobs(const Result<ChangePlan>& plan)
{
    return plan.ok() || plan.error().reason != ErrorReason::kDifferentJob;
}

Error outdatedPlan()
{
    return {Errc::kStale, "the plan does not fit the job: try again", ErrorReason::kDifferentJob};
}

std::vector<std::string> outputNamesOf(const std::optional<StreamSchema>& schema)
{
    std::vector<std::string> names;
    if (!schema) return names;
    if (const auto job = describeJob(*schema); job.ok())
        std::ranges::transform(job->outputs, std::back_inserter(names), &NamedOutput::name);
    return names;
}

OutputOrigin originAfterEdit(const ChangePlan& plan, const sql::OutputEdit& output)
{
    if (output.keptFrom) return output.continues ? OutputOrigin::kContinued : OutputOrigin::kKept;
    const auto isStored = [&plan](const std::string& table) {
        return !plan.rereadsSources
               && sql::indexOfName(plan.edit->storedPlan.sources, table).has_value();
    };
    return output.states.empty() && std::ranges::none_of(output.tables, isStored)
               ? OutputOrigin::kSource
               : OutputOrigin::kStoredInput;
}

class ChangePlanner {
public:
    ChangePlanner(const ChangeRequest& request, const ChangeFacts& facts)
        : request_(request), facts_(facts)
    {
    }

    // The job pauses while an edit reads the sources, so every other complete method comes first.
    Result<ChangePlan> run()
    {
        Result<ChangePlan> best = choose();
        if (best.ok() && best->method == JobMethod::kReprocess
            && request_.reprocessing == Reprocessing::kAlsoIfEditFails && !request_.confirmed)
            best->recomputed = unchangedOutputs();
        if (!best.ok() || !best->isPartial() || !best->edit
            || facts_.reprocessesFrom != OutputOrigin::kSource
            || mutant(Mutant::kPlanAvoidableLoss))
            return best;
        Result<ChangePlan> reread = consider(best->method, true);
        return isComplete(reread) ? reread : best;
    }

private:
    Result<ChangePlan> choose()
    {
        if (request_.confirmed) return repeat(*request_.confirmed);
        if (!facts_.hasJob) return consider(JobMethod::kStart);
        if (request_.fromNow) return continueJob();
        const bool isForced = request_.reprocessing == Reprocessing::kAlsoIfUnchanged;
        if (request_.repartitions)
            return consider(isForced ? JobMethod::kReprocess : JobMethod::kRepartition);
        if (const Status compared = compare(sql::AppliesTo::kAllInput); !compared.ok())
            return improveOn(compared.error());
        // Only an edit can give the stored input other tables.
        if (edit_ && edit_->changesTables() && facts_.reprocessesFrom != OutputOrigin::kSource)
            return consider(JobMethod::kEdit);
        if (isForced && !(edit_ && edit_->changesOutputs())) return consider(JobMethod::kReprocess);
        if (edit_ && edit_->keepsAnOutput()) {
            Result<ChangePlan> edited = consider(JobMethod::kEdit);
            // With no changed output, the confirmation would ask to reprocess the whole job.
            const bool onlyReplacesSinks =
                edited.ok() && edited->discards && !edit_->changesOutputs();
            if (fitsJobs(edited) && (!onlyReplacesSinks || !mayReprocess()))
                return improveOn(std::move(edited));
        }
        if (!isForced) {
            Result<ChangePlan> settings = consider(JobMethod::kSettings);
            if (fitsJobs(settings) || !mayReprocess()) return settings;
        }
        return recompute();
    }

    bool mayReprocess() const { return request_.reprocessing != Reprocessing::kForbidden; }

    Status compare(sql::AppliesTo scope)
    {
        if (facts_.isSameQuery || facts_.isFailing || !facts_.stored || !facts_.wanted) return {};
        FS_TRY(std::optional<JobEdit> edit,
               JobEdit::between(*facts_.stored, *facts_.wanted, facts_.partitions, scope));
        if (edit) edit_ = std::make_shared<JobEdit>(std::move(*edit));
        return {};
    }

    std::vector<std::string> unchangedOutputs() const
    {
        std::shared_ptr<const JobEdit> edit = edit_;
        if (facts_.isFailing && facts_.stored && facts_.wanted)
            if (auto other = JobEdit::between(*facts_.stored, *facts_.wanted, facts_.partitions,
                                              sql::AppliesTo::kAllInput);
                other.ok() && *other)
                edit = std::make_shared<JobEdit>(std::move(**other));
        std::vector<std::string> names;
        // Otherwise reprocessing is all that the user can have asked for.
        if (!edit || (!facts_.isFailing && !edit->changesOutputs())) return names;
        for (std::size_t i = 0; i < edit->outputs.size(); ++i)
            if (edit->outputs[i].keptFrom) names.push_back(edit->outputs[i].name);
        return names;
    }

    Result<ChangePlan> repeat(JobMethod method)
    {
        if (facts_.hasJob == (method == JobMethod::kStart)
            || (method == JobMethod::kSavepoint && !facts_.hasSavepoint))
            return outdatedPlan();
        if (method == JobMethod::kEdit) FS_TRY_STATUS(compare(sql::AppliesTo::kAllInput));
        if (method == JobMethod::kContinue) FS_TRY_STATUS(compare(sql::AppliesTo::kNewInput));
        return consider(method);
    }

    Result<ChangePlan> continueJob()
    {
        const auto refuse = [](const std::string& cause, const char* advice) {
            return Error{Errc::kInvalid, "the job cannot change from now on: " + cause}.withAdvice(
                advice);
        };
        if (request_.repartitions)
            return refuse("the number of partitions changes too", "make two separate changes");
        FS_TRY_STATUS(compare(sql::AppliesTo::kNewInput));
        Result<ChangePlan> plan = consider(edit_ ? JobMethod::kContinue : JobMethod::kSettings);
        if (plan.ok()) return plan;
        // The error would be about recomputing this output, which the user has not asked for.
        for (std::size_t i = 0; edit_ && i < edit_->outputs.size(); ++i)
            if (const sql::OutputEdit& output = edit_->outputs[i]; !output.obstacle.empty())
                return plan.error().during(output.name + " cannot continue because "
                                           + output.obstacle + ", and cannot be recomputed");
        if (fitsJobs(plan)) return plan;
        if (facts_.isFailing)
            return refuse("a partition is failing", "correct that first, or reprocess the job");
        return refuse(
            "that needs a SQL job with the same sources and partitioning, and a sink that remains",
            "reprocess the job instead");
    }

    // An edit keeps outputs, so only a method without its losses replaces it.
    Result<ChangePlan> improveOn(Result<ChangePlan> edited) const
    {
        if (isComplete(edited) || !mayReprocess()
            || (!edited.ok() && request_.reprocessing != Reprocessing::kAlsoIfEditFails))
            return edited;
        Result<ChangePlan> other = recompute();
        const bool mayPass =
            !edited.ok()
            && (edited.error().code == Errc::kUnavailable || edited.error().code == Errc::kBusy);
        if (!other.ok() || (mayPass && other->isPartial())) return edited;
        if (!edited.ok())
            other->notes.push_back("no output is kept: " + edited.error().withoutAdvice().message);
        const bool isBetter =
            !edited.ok() || isComplete(other) || other->method == JobMethod::kSavepoint;
        return isBetter ? other : edited;
    }

    Result<ChangePlan> recompute() const
    {
        Result<ChangePlan> best = consider(JobMethod::kReprocess);
        if (isComplete(best)) return best;
        // Only the examination of reprocessing checks the sources, which an edit keeps reading.
        const bool canResume = best.ok() && !best->mayHaveLostPosition;
        if (facts_.hasSavepoint) {
            Result<ChangePlan> saved = consider(JobMethod::kSavepoint);
            if (isComplete(saved)) return saved;
            if (saved.ok())
                best = std::move(saved);
            else if (best.ok())
                best->notes.push_back("the savepoint of that version cannot be used: "
                                      + saved.error().withoutAdvice().message);
        }
        // The stored input or the state of a stage may have the rows that reprocessing lacks.
        if (!canResume || !edit_ || edit_->keepsAnOutput() || edit_->changesTables()) return best;
        Result<ChangePlan> edited = consider(JobMethod::kEdit);
        return isComplete(edited) ? edited : best;
    }

    OutputOrigin originBy(JobMethod method) const
    {
        if (method == JobMethod::kStart) return OutputOrigin::kSource;
        if (method == JobMethod::kSavepoint) return OutputOrigin::kSavepoint;
        return method == JobMethod::kReprocess ? facts_.reprocessesFrom : OutputOrigin::kKept;
    }

    void planOutputs(ChangePlan& plan) const
    {
        if (plan.edit) {
            for (const sql::OutputEdit& output : edit_->outputs)
                plan.outputs.push_back({output.name, originAfterEdit(plan, output)});
            plan.removed = edit_->removed;
            plan.discards = edit_->discards();
            return;
        }
        const OutputOrigin origin = originBy(plan.method);
        plan.discards = facts_.hasJob && origin != OutputOrigin::kKept;
        if (plan.discards) plan.removed = outputNamesOf(facts_.stored);
        for (const std::string& name : outputNamesOf(facts_.wanted)) {
            plan.outputs.push_back({name, origin});
            std::erase(plan.removed, name);
        }
    }

    void planSinks(ChangePlan& plan) const
    {
        SinkFates& fates = plan.sinks;
        fates.detached = facts_.omittedSinks;
        bool keepsASink = false;
        for (const SinkUri& sink : facts_.sinks) {
            const bool isBound = facts_.isBound(plan, sink);
            const bool keepsRows = plan.edit ? continuesSink(*edit_, sink) : !plan.discards;
            (isBound && keepsRows ? fates.continued : fates.filled).push_back(sink);
            keepsASink = keepsASink || isBound;
        }
        // That is more likely a mistake, and needs the same confirmation.
        if (plan.edit && !fates.detached.empty() && !keepsASink) plan.discards = true;
    }

    Result<ChangePlan> consider(JobMethod method, bool rereadsSources = false) const
    {
        ChangePlan plan{.method = method, .rereadsSources = rereadsSources};
        if (method == JobMethod::kEdit || method == JobMethod::kContinue) {
            if (!edit_) return outdatedPlan();
            plan.edit = edit_;
        }
        planOutputs(plan);
        planSinks(plan);
        if (plan.discards && facts_.stored && facts_.wanted)
            plan.notes = changedJobSettings(*facts_.stored, *facts_.wanted);
        FS_TRY_STATUS(facts_.examine(plan));
        return plan;
    }

    const ChangeRequest& request_;
    const ChangeFacts& facts_;
    std::shared_ptr<const JobEdit> edit_;
};

}  // namespace

Result<ChangePlan> planChange(const ChangeRequest& request, const ChangeFacts& facts)
{
    return ChangePlanner(request, facts).run();
}

}  // namespace foreshard
