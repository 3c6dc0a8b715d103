#include "engine/server/catalog/catalog_session.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/catalog/statements.h"

namespace foreshard::catalog {
namespace {

constexpr std::uint64_t kNoticedLagMs = 10'000;
constexpr Nanos kDeployedWait = 500ms;

// The job of a new materialized view starts at the commit. Until then, its transaction reads one
// that has only pushed tables as a plain view.
void describeWithNewViews(const JobCatalog& catalog, pg::Catalog& relations)
{
    describeObjects(catalog, relations);
    for (pg::Relation& relation : relations.relations) {
        if (relation.kind != pg::RelationKind::kMaterializedView) continue;
        const CatalogObject* const view = catalog.find(relation.oid);
        if (view == nullptr || view->job.since != 0 || std::ranges::contains(view->job.streams, 0U))
            continue;
        if (const CatalogObject* const schema = catalog.find(view->schema);
            schema != nullptr && schema->kind == ObjectKind::kJob)
            continue;
        relation.kind = pg::RelationKind::kView;
        relation.storedAs.clear();
    }
}

// Null for a view of the deployed job.
const CatalogObject* objectOf(const JobCatalog& catalog, const sql::Output& view)
{
    const auto found = std::ranges::find(catalog.objects, view.name, storedNameOf);
    return found == catalog.objects.end() ? nullptr : &*found;
}

// The SQLSTATE classes of a row's failure begin with 2.
bool isAboutRow(const Error& error) { return *sql::stateCodeOf(error).value_or("") == '2'; }

class CatalogSession final : public pg::ChangeSession {
public:
    CatalogSession(ClusterCatalog& cluster, ViewStore& deployed, pg::QueryMemory& memory,
                   const std::string& operatorName)
        : cluster_(cluster),
          deployed_(deployed),
          isOperator_(!operatorName.empty()),
          transaction_(cluster, memory, operatorName + " (SQL login)")
    {
    }

    Result<ViewList> views(const MayWait& mayWait) override
    {
        FS_TRY_STATUS(refresh(mayWait));
        return seen_.views;
    }

    Result<pg::SharedCatalog> catalog(const MayWait& mayWait) override
    {
        FS_TRY_STATUS(refresh(mayWait));
        return seen_.relations;
    }

    sql::SqlDialect dialect() const override
    {
        return cluster_.hasDeployedJob() && !isOperator_ ? deployed_.dialect()
                                                         : sql::SqlDialect::kPostgres;
    }

    Result<sql::RowPages> read(const sql::Output& view, const sql::WantedKeys& keys,
                               const MayWait& mayWait) override
    {
        const CatalogObject* const object = objectOf(*seen_.shown, view);
        if (object == nullptr) return deployed_.read(view, keys, mayWait);
        if (object->stream == 0) {
            FS_TRY(const OpenView open, openView(*object, mayWait));
            return open.job->replicas().read(open.shape, keys, open.mayWait);
        }
        return transaction_.read(*object, keys, mayWait);
    }

    Result<ViewSnapshot> snapshot(const sql::Output& view, const MayWait& mayWait) override
    {
        const CatalogObject* const object = objectOf(*seen_.shown, view);
        if (object == nullptr) return deployed_.snapshot(view, mayWait);
        if (object->stream == 0) {
            FS_TRY(const OpenView open, openView(*object, mayWait));
            return open.job->replicas().snapshot(open.shape, open.mayWait);
        }
        return transaction_.snapshot(*object, mayWait);
    }

    Result<ViewChanges> subscribe(const sql::Output& view, std::size_t lagBytesMax,
                                  const MayWait& mayWait) override
    {
        const CatalogObject* const object = objectOf(*seen_.shown, view);
        if (object == nullptr) return deployed_.subscribe(view, lagBytesMax, mayWait);
        if (object->stream != 0)
            return Error{Errc::kUnsupported, "a table has no subscriptions"}.withAdvice(
                "subscribe to a materialized view that selects from it");
        FS_TRY(const OpenView open, openView(*object, mayWait));
        FS_TRY(const ViewChanges changes,
               open.job->replicas().subscribe(open.shape, lagBytesMax, open.mayWait));
        return ViewChanges(
            [this, changes, job = open.job, id = object->job.id](const MayWait& again) {
                return changes([&] {
                    const Status exists = checkExists(id, again);
                    return exists.ok() ? again() : exists;
                });
            });
    }

    OmittedRows omittedRows(const sql::Output& view) override
    {
        const CatalogObject* const object = objectOf(*seen_.shown, view);
        if (object == nullptr) return deployed_.omittedRows(view);
        const std::shared_ptr<JobViews> job =
            object->stream == 0 ? cluster_.viewsOf(object->job) : nullptr;
        return job ? job->replicas().omittedRows(shapeOf(*object)) : OmittedRows{};
    }

    Result<std::vector<ClusterSnapshot>> status(const MayWait& mayWait) override
    {
        return cluster_.hasDeployedJob() ? deployed_.status(mayWait)
                                         : std::vector<ClusterSnapshot>();
    }
    Result<std::vector<CatalogEntry>> catalogJobs(const MayWait& mayWait) override
    {
        return cluster_.jobs(mayWait);
    }
    Diagnosis clusterDiagnosis() override { return deployed_.clusterDiagnosis(); }

    Status show(const Tokens& statement, const pg::ChangeContext& context,
                pg::Cursor& rows) override
    {
        return withScope(context, [&](const StatementScope& scope) {
            StatementReader in(statement);
            in.accept({"show"});
            return runShow(in, scope, rows);
        });
    }

    Result<Tokens> queryOf(const Tokens& statement, const pg::ChangeContext& context) override
    {
        return withScope(context, std::bind_front(queryOfChange, std::cref(statement)));
    }

    Result<sql::Fields> columnsOf(const pg::RowInput& input,
                                  const pg::ChangeContext& context) override
    {
        return withScope(context, std::bind_front(columnsOfInput, std::cref(input)));
    }

    Result<std::string> change(const Tokens& statement, const pg::ChangeContext& context) override
    {
        return withScope(context, [&statement](const StatementScope& scope) -> Result<std::string> {
            StatementReader in(statement);
            if (in.accept({"insert"})) return runInsert(statement, in, scope);
            if (in.accept({"update"})) return runUpdate(in, scope);
            if (in.accept({"delete"})) return runDelete(in, scope);
            if (in.accept({"truncate"})) return runTruncate(in, scope);
            FS_TRY_STATUS(scope.checkMayDefine());
            if (in.accept({"create"})) return runCreate(in, scope);
            if (in.accept({"alter"})) return runAlter(in, scope);
            if (in.accept({"drop"})) return runDrop(in, scope);
            if (in.accept({"refresh"})) return runRefresh(in, scope);
            return sql::planner::refusedAt(
                in.peek().at, "the statement " + upperCase(in.peek().text),
                "use CREATE, ALTER, DROP, INSERT, UPDATE, DELETE, COPY or TRUNCATE");
        });
    }

    Result<std::uint64_t> push(const pg::RowInput& input, BytesView data,
                               const pg::ChangeContext& context) override
    {
        return withScope(context, std::bind_front(pushRows, std::cref(input), data));
    }

    std::vector<std::string> takeNotices() override
    {
        const std::set<std::string> taken = std::exchange(notices_, {});
        return {taken.begin(), taken.end()};
    }

    std::size_t mark() const override { return transaction_.mark(); }
    void rollBack(std::size_t mark) override { transaction_.rollBack(mark); }
    void releaseMoment() override { transaction_.releaseMoment(); }
    Status commit(const MayWait& mayWait) override { return transaction_.commit(mayWait); }

private:
    struct Seen {
        SharedJobCatalog objects;
        ViewList deployed;
        std::string whyIncomplete = {};
        SharedJobCatalog shown = {};  // withViewsOfJobs()
        pg::SharedCatalog relations = {};
        ViewList views = {};
    };
    struct OpenView {
        std::shared_ptr<JobViews> job;
        sql::Output shape;
        MayWait mayWait = {};  // also fails if the job is dropped or failing
    };

    template <class Run>
    std::invoke_result_t<Run, const StatementScope&> withScope(const pg::ChangeContext& context,
                                                               Run run)
    {
        FS_TRY_STATUS(refresh(context.mayWait));
        const Seen held = seen_;
        return run(StatementScope{cluster_, transaction_, context, *held.objects, *held.relations});
    }

    // A statement for the catalog must not wait long for a deployed job that starts or fails.
    Result<ViewList> deployedViews(bool usesCatalog, const MayWait& mayWait,
                                   std::string& whyIncomplete)
    {
        static const ViewList kNoViews = std::make_shared<const std::vector<sql::Output>>();
        if (!cluster_.hasDeployedJob()) return kNoViews;
        if (!usesCatalog) return deployed_.views(mayWait);
        const auto until = std::chrono::steady_clock::now() + (skipsDeployed_ ? 0s : kDeployedWait);
        Result<ViewList> views = deployed_.views([until]() -> Status {
            return std::chrono::steady_clock::now() < until ? Status{} : Error{Errc::kTimeout, {}};
        });
        skipsDeployed_ = !views.ok();
        if (views.ok()) return views;
        const Error& error = views.error();
        whyIncomplete = "the deployed job has not started, so its views may be missing"
                        + (error.code == Errc::kTimeout ? "" : ": " + error.message);
        notices_.insert(whyIncomplete);
        return seen_.deployed ? seen_.deployed : kNoViews;
    }

    Status refresh(const MayWait& mayWait)
    {
        Seen next;
        FS_TRY(next.objects, transaction_.draft(mayWait));
        FS_TRY(next.deployed, deployedViews(isOperator_ || !next.objects->objects.empty(), mayWait,
                                            next.whyIncomplete));
        if (next.objects == seen_.objects && next.deployed == seen_.deployed
            && next.whyIncomplete == seen_.whyIncomplete)
            return {};
        pg::Catalog relations = pg::catalogOfViews(*next.deployed);
        relations.whyIncomplete = next.whyIncomplete;
        next.shown = withViewsOfJobs(next.objects);
        describeWithNewViews(*next.shown, relations);
        std::vector<sql::Output> views = *next.deployed;
        for (const CatalogObject& object : next.shown->objects)
            if (std::string name = storedNameOf(object); !name.empty())
                views.emplace_back(shapeOf(object)).name = std::move(name);
        next.relations = std::make_shared<const pg::Catalog>(std::move(relations));
        next.views = std::make_shared<const std::vector<sql::Output>>(std::move(views));
        seen_ = std::move(next);
        return {};
    }

    Status checkExists(std::uint64_t job, const MayWait& mayWait)
    {
        FS_TRY(const SharedJobCatalog newest, cluster_.current(mayWait));
        if (newest->ownerOfJob(job) != nullptr) return {};
        return Error{Errc::kUnavailable, "the view was dropped, or its table truncated"}.withAdvice(
            "repeat the statement");
    }

    // Waits for the rows that existed when the view was created, and for the connection's own.
    Result<OpenView> openView(const CatalogObject& view, const MayWait& mayWait)
    {
        const CatalogJob& job = view.job;
        const std::string title = seen_.objects->titleOf(view);
        OpenView open{cluster_.viewsOf(job), shapeOf(view)};
        if (!open.job)
            return Error{Errc::kUnavailable, title + " does not run"}.withAdvice(
                job.since == 0 ? "COMMIT first" : "repeat the statement");
        open.mayWait = [this, &mayWait, id = job.id]() -> Status {
            FS_TRY_STATUS(checkExists(id, mayWait));
            const CatalogEntry now = cluster_.lastStateOf(id);
            if (now.state != nameOf(PartitionState::kFailing)) return mayWait();
            return Error{Errc::kUnavailable, "its job is failing: " + now.problem};
        };
        const CatalogEntry now = cluster_.lastStateOf(job.id);
        // The read itself fails while the view is in error, and it knows that earlier.
        if (now.problem.empty() ? now.lagMs > kNoticedLagMs : !now.isInError)
            notices_.insert(
                title + " is not current: "
                + (!now.problem.empty()
                       ? now.problem
                       : "its job is " + std::to_string(now.lagMs / 1000) + " s behind"));
        std::vector<std::uint64_t> messages = job.backfill;
        for (std::size_t i = 0; i < messages.size(); ++i)
            messages[i] = std::max(messages[i], transaction_.writtenTotal(job.streams[i]));
        const bool isPushed = !job.streams.empty() && !std::ranges::contains(job.streams, 0U);
        const Result<bool> hasWrites =
            open.job->await(open.shape, messages, isPushed, open.mayWait);
        if (!hasWrites.ok())
            return isAboutRow(hasWrites.error())
                       ? hasWrites.error()
                       : hasWrites.error().during(title + " has not caught up");
        if (!*hasWrites)
            notices_.insert(title + " may lack the newest writes: its partitions are still busy");
        return open;
    }

    ClusterCatalog& cluster_;
    ViewStore& deployed_;
    bool skipsDeployed_ = false;  // while the deployed job does not answer
    const bool isOperator_;
    Transaction transaction_;
    Seen seen_;
    std::set<std::string> notices_;
};

}  // namespace

std::unique_ptr<pg::ChangeSession> makeCatalogSession(ClusterCatalog& cluster, ViewStore& deployed,
                                                      pg::QueryMemory& memory,
                                                      const std::string& operatorName)
{
    return std::make_unique<CatalogSession>(cluster, deployed, memory, operatorName);
}

}  // namespace foreshard::catalog
