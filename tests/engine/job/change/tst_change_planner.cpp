#include "engine/common/base/error_reason.h"
#include "engine/job/change/change_planner.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/sql/compile.h"

#include <QtTest>

using namespace foreshard;

namespace {

enum class Finding : std::uint8_t {
    kComplete,
    kPartial,
    kImpossible,
    kReplacedSource,
    kUnreachable
};

const std::string kSum = "CREATE MATERIALIZED VIEW a AS SELECT k, sum(v) FROM t GROUP BY k;";
const std::string kFiltered =
    "CREATE MATERIALIZED VIEW a AS SELECT k, sum(v) FROM t WHERE v > 3 GROUP BY k;";
const std::string kMost = "CREATE MATERIALIZED VIEW b AS SELECT max(v) FROM t;";

StreamSchema schemaOfViews(const std::string& views)
{
    const std::string table = "CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 't.csv');";
    NamedSource source;
    source.uri = "csv:t.csv";
    return sql::schemaOfPlan(sql::compileSql(table + views).value(), {source});
}

// Each view has a sink.
struct Site {
    Site(const std::string& stored, const std::string& wanted)
        : facts{true, schemaOfViews(stored), schemaOfViews(wanted), stored == wanted}
    {
        for (const std::string view : {"a", "b"})
            if (wanted.find("VIEW " + view) != std::string::npos)
                facts.sinks.emplace_back().output = view;
        facts.isBound = [](const ChangePlan&, const SinkUri&) { return true; };
        facts.examine = [this](ChangePlan& plan) -> Status {
            if (plan.method == JobMethod::kSettings && !facts.isSameQuery)
                return Error{Errc::kInvalid, "another job", ErrorReason::kDifferentJob};
            const Finding found = findings[plan.method];
            if (found == Finding::kImpossible) return Error{Errc::kUnsupported, "impossible"};
            if (found == Finding::kUnreachable) return Error{Errc::kUnavailable, "try again"};
            if (found != Finding::kComplete) plan.losses = {"input is missing"};
            plan.mayHaveLostPosition = found == Finding::kReplacedSource;
            return {};
        };
    }

    std::string outcome(const ChangeRequest& request = {}) const
    {
        const Result<ChangePlan> plan = planChange(request, facts);
        return plan.ok() ? nameOf(plan->method) : plan.error().message;
    }

    ChangeFacts facts;
    std::map<JobMethod, Finding> findings;
};

}  // namespace

class ChangePlannerTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void plan_withAnyFindings_losesNothingThatAMethodCanKeep()
    {
        for (const std::string& kept : {std::string(), kMost}) {
            Site site(kSum + kept, kFiltered + kept);
            site.facts.hasSavepoint = true;
            for (int all = 0; all < 27; ++all) {
                site.findings = {{JobMethod::kEdit, static_cast<Finding>(all % 3)},
                                 {JobMethod::kReprocess, static_cast<Finding>(all / 3 % 3)},
                                 {JobMethod::kSavepoint, static_cast<Finding>(all / 9)}};
                // Without a kept output, an edit needs sources that reprocessing has checked.
                const bool canEdit = all % 3 == 0 && (!kept.empty() || all / 3 % 3 != 2);
                const bool canBeComplete = canEdit || all / 3 % 3 == 0 || all / 9 == 0;

                const auto plan = planChange({Reprocessing::kAlsoIfEditFails}, site.facts);

                QCOMPARE(plan.ok() && !plan->isPartial(), canBeComplete);
                QVERIFY(!plan.ok() || plan->discards);
            }
        }
    }

    void unchangedOutput_keepsItsStateAndItsSink()
    {
        const Site site(kSum + kMost, kFiltered + kMost);

        const ChangePlan plan = planChange({}, site.facts).value();

        const std::vector<PlannedOutput> outputs = {{"a", OutputOrigin::kStoredInput}, {"b"}};
        QVERIFY(plan.outputs == outputs);
        QCOMPARE(plan.sinks.filled.at(0).output, "a");
        QCOMPARE(plan.sinks.continued.at(0).output, "b");
    }

    void unchangedOutput_isNotGivenUpForAnotherLoss()
    {
        Site site(kSum, kSum + kMost);
        site.findings = {{JobMethod::kEdit, Finding::kPartial}};
        QCOMPARE(site.outcome(), "reprocess");
        QCOMPARE(site.outcome({Reprocessing::kForbidden}), "edit");
        site.findings[JobMethod::kReprocess] = Finding::kPartial;
        QCOMPARE(site.outcome(), "edit");
        site.findings[JobMethod::kEdit] = Finding::kImpossible;
        QCOMPARE(site.outcome(), "impossible");
        site.findings[JobMethod::kEdit] = Finding::kUnreachable;
        QCOMPARE(site.outcome({Reprocessing::kAlsoIfEditFails}), "try again");
    }

    void unchangedOutput_isRecomputedOnlyWithItsOwnConsent()
    {
        Site site(kSum + kMost, kFiltered + kMost);
        const auto plan = [&site] {
            return planChange({Reprocessing::kAlsoIfEditFails}, site.facts).value();
        };
        QVERIFY(!plan().report().isPartial);

        site.findings = {{JobMethod::kEdit, Finding::kImpossible}};
        QVERIFY(plan().report().isPartial && plan().recomputed == std::vector<std::string>{"b"});
        site.findings = {};
        site.facts.isFailing = true;
        QVERIFY(plan().report().isPartial && plan().text().contains("b is unchanged"));
    }

    void storedInput_replacesDeletedInput_butNotAReplacedSource()
    {
        Site site(kSum, kFiltered);
        site.findings = {{JobMethod::kReprocess, Finding::kPartial}};
        QCOMPARE(site.outcome(), "edit");
        site.findings = {{JobMethod::kReprocess, Finding::kReplacedSource}};
        QCOMPARE(site.outcome(), "reprocess");
    }

    void unchangedJob_isReprocessedOnlyOnRequest()
    {
        const Site site(kSum, kSum);
        QCOMPARE(site.outcome(), "apply");
        QCOMPARE(site.outcome({Reprocessing::kAlsoIfUnchanged}), "reprocess");
        QCOMPARE(site.outcome({Reprocessing::kAlsoIfUnchanged, true}), "apply");
    }

    void fromNow_discardsNothing_andNeverFallsBackToReprocessing()
    {
        Site site(kSum, kFiltered);
        site.facts.partitions = 3;
        site.facts.stored = partitionJob(schemaOfViews(kSum), 3).value().schema;

        const ChangePlan plan = planChange({.fromNow = true}, site.facts).value();

        QVERIFY(plan.outputs.at(0).origin == OutputOrigin::kContinued);
        QVERIFY(!plan.discards && plan.sinks.filled.empty());
        QVERIFY(std::ranges::none_of(plan.edit->stages, &StageEdit::catchesUp));
        site.facts.isFailing = true;
        QCOMPARE(site.outcome(), "reprocess");
        QVERIFY(site.outcome({.fromNow = true}).find("is failing") != std::string::npos);
    }

    void confirmedMethod_isNeverReplacedByAnother()
    {
        Site site(kSum, kFiltered);
        site.findings = {{JobMethod::kEdit, Finding::kImpossible}};
        QCOMPARE(site.outcome({.confirmed = JobMethod::kEdit}), "impossible");
        QCOMPARE(planChange({.confirmed = JobMethod::kSavepoint}, site.facts).error().code,
                 Errc::kStale);
    }
};

QTEST_GUILESS_MAIN(ChangePlannerTest)
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "tst_change_planner.moc"
