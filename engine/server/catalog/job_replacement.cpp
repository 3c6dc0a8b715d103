#include "engine/server/catalog/job_replacement.h"

#include "engine/common/base/error_reason.h"
#include "engine/job/change/change_planner.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/catalog/definitions.h"

namespace foreshard::catalog {
namespace {

Result<JobDefinition> definitionLike(const StatementScope& scope, const CatalogObject& replaced,
                                     CatalogObject object)
{
    const auto streams = scope.cluster.streams();
    object.id = replaced.id;
    return JobDefinition::of(scope.catalog, object, streams.ok() ? streams->get() : nullptr,
                             replaced.job.generation);
}

bool differOnlyInSpelling(const std::string& a, const std::string& b)
{
    return std::ranges::equal(tokensOf(a), tokensOf(b), [](const Token& x, const Token& y) {
        return x.kind == y.kind && (x.kind == Token::Kind::kWord ? x.is(y.text) : x.sql == y.sql);
    });
}

bool differOnlyInTuning(JobDefinition a, JobDefinition b)
{
    // Unless on_error is set, a limit decides whether rejected rows are errors.
    if (!sql::hasSetting(a.sql, "on_error")
        && a.flags.contains("max-rejects") != b.flags.contains("max-rejects"))
        return false;
    for (const std::string& flag : tuningFlags()) {
        a.flags.erase(flag);
        b.flags.erase(flag);
    }
    return a.sql == b.sql && a.flags == b.flags && a.partitions == b.partitions;
}

// As an edit of a job's file does.
Status inheritOnError(const StatementScope& scope, const CatalogObject& replaced,
                      CatalogObject& object)
{
    FS_TRY(const WrittenOptions stored, readOptions(tokensOf(replaced.options)));
    FS_TRY(WrittenOptions options, readOptions(tokensOf(object.options)));
    const auto kept = std::ranges::find(stored, "on_error", &WrittenOption::name);
    if (kept == stored.end() || std::ranges::contains(options, "on_error", &WrittenOption::name))
        return {};
    options.push_back(*kept);
    object.options = optionsText(options);
    scope.context.notice(scope.catalog.titleOf(object) + " keeps on_error = " + kept->value[0].sql);
    return {};
}

void addVersion(const StatementScope& scope, const CatalogObject* replaced, const ChangePlan& plan,
                CatalogObject& object)
{
    JobVersions& versions = object.versions =
        replaced != nullptr ? replaced->versions : JobVersions();
    if (!plan.discards && replaced != nullptr && replaced->options == object.options) return;
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    versions.push_back({versions.empty() ? 1 : versions.back().number + 1,
                        std::chrono::duration_cast<std::chrono::milliseconds>(now).count(),
                        scope.transaction.actor(),
                        replaced == nullptr ? "created"
                        : plan.discards     ? "replaced by a new job"
                                            : "other options",
                        object.job.partitions, storedClausesOf(object)});
    if (versions.size() > JobCatalog::kVersionsMax) versions.erase(versions.begin());
}

}  // namespace

Status planJobChange(const StatementScope& scope, const CatalogObject* replaced,
                     CatalogObject& object)
{
    ChangeFacts facts{.hasJob = replaced != nullptr};
    JobDefinition wanted;
    if (replaced != nullptr) {
        FS_TRY_STATUS(inheritOnError(scope, *replaced, object));
        if (differOnlyInSpelling(replaced->definition, object.definition))
            object.definition = replaced->definition;
        FS_TRY(JobDefinition stored, definitionLike(scope, *replaced, *replaced));
        FS_TRY(wanted, definitionLike(scope, *replaced, object));
        if (!wanted.choosesPartitions) stored.partitions = replaced->job.partitions;
        facts.isSameQuery = differOnlyInTuning(stored, wanted);
    }
    facts.examine = [&](const ChangePlan& plan) -> Status {
        if (plan.method != JobMethod::kSettings) return scope.planJob(scope.catalog, object);
        if (!facts.isSameQuery)
            return Error{Errc::kInvalid, "the query differs", ErrorReason::kDifferentJob};
        object.id = replaced->id;
        object.shape = replaced->shape;
        object.job = replaced->job;
        return scope.cluster.host().retune(wanted, object.job);
    };
    FS_TRY(const ChangePlan plan, planChange({}, facts));
    addVersion(scope, replaced, plan, object);
    if (replaced != nullptr)
        scope.context.notice(scope.catalog.titleOf(object)
                             + (plan.discards ? " has a new job, which reads its tables again"
                                              : " keeps its job and its state"));
    return {};
}

}  // namespace foreshard::catalog
