// Runs the same aggregate, defined by flags and by SQL, through the CompiledJob interface.
#include "engine/common/model/stage_slots.h"
#include "engine/common/wire/record_codec.h"
#include "engine/job/archive/results.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/query/operator/operator_guard.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/sql/compile.h"

#include <QtTest>

using namespace foreshard;

namespace {

constexpr BytesView kCountedKeys[] = {"b", "a", "b"};
constexpr const char* kCountedCsv = "key,count\na,1\nb,2\n";

struct CountingJob {
    StreamSchema schema;
    Bytes payload;  // of a frame with kCountedKeys
};

CountingJob countWithFlags()
{
    StreamSchema schema;
    schema.aggregates = "count";
    schema.operators = {{"totals=aggregate"}};
    RecordPacker packer;
    for (const BytesView key : kCountedKeys) {
        RecordView record;
        record.offset = packer.count();
        record.key = key;
        packer.add(record);
    }
    return {schema, packer.take()};
}

CountingJob countWithSql()
{
    const sql::Plan plan =
        sql::compileSql(
            "CREATE TABLE t (key TEXT) WITH (connector = 'stdin', format = 'csv');"
            "CREATE MATERIALIZED VIEW totals AS SELECT key, count(*) AS count FROM t GROUP BY key")
            .value();
    sql::RowBatch rows(plan.stages.at(0).inputs.at(0).columns);
    Offset offset = 0;
    for (const BytesView key : kCountedKeys) {
        rows.columns.at(0).texts.push_back(key);
        rows.endRow(false, offset++, kSourceSlots);
    }
    std::vector<NamedSource> sources(1);
    sources[0].uri = "csv:t.csv";
    return {sql::schemaOfPlan(plan, sources), sql::encodeStageFrame({{rows}})};
}

std::string countsIn(const CompiledJob& job, std::unique_ptr<KeyedState> state)
{
    ShardStates states;
    states.push_back(std::move(state));
    return formatCsv({job, std::move(states), job.findResult("totals").value()});
}

}  // namespace

class CompiledJobTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    // Every test runs once for each of these rows.
    void initTestCase_data()
    {
        QTest::addColumn<bool>("withSql");
        QTest::newRow("flags") << false;
        QTest::newRow("SQL") << true;
    }

    void init()
    {
        QFETCH_GLOBAL(bool, withSql);
        const CountingJob counting = withSql ? countWithSql() : countWithFlags();
        schema_ = counting.schema;
        job_ = compileJob(schema_).value();
        stage_ = job_->results().at(0).stage;
        frame_.records = counting.payload;
        frame_.header.lastOffset = 2;
    }

    void frame_onANode_givesTheResults()
    {
        auto state = newState();
        QCOMPARE(applyOnNode(*state, nullptr).records, std::uint64_t{3});
        QCOMPARE(countsIn(*job_, std::move(state)), std::string(kCountedCsv));
    }

    void replayedFrame_hasTheOutputAndStateOfTheNode()
    {
        const auto live = newState();
        const auto replayed = newState();
        FrameRows rows;
        applyOnNode(*live, &rows);
        const PackedOutput sent = rows.release();

        const PackedOutput again = job_->replayFrame(*replayed, stage_, frame_, {}).value();

        QVERIFY(sent.rows >= 2);
        QCOMPARE(again.rows, sent.rows);
        QCOMPARE(again.packed, sent.packed);
        QCOMPARE(replayed->packFull(), live->packFull());
        QCOMPARE(rows.release().rows, 0U);
    }

    void replayedState_omitsKeysThatHaveMoved()
    {
        auto state = newState();
        const KeyFilter all = [](BytesView /*key*/) { return true; };
        QVERIFY(job_->replayState(*state, stage_, frame_, {}).ok());
        QVERIFY(job_->replayState(*state, stage_, frame_, {.gone = all}).ok());
        job_->advanceTime(*state, stage_, 0, 2);
        QCOMPARE(countsIn(*job_, std::move(state)), std::string(kCountedCsv));
    }

    void frame_truncatedOrOfAnotherStage_isRejected()
    {
        QVERIFY(job_->acceptsFrame(stage_, frame_.records));
        QVERIFY(!job_->acceptsFrame(stage_ + 1, frame_.records));
        frame_.records.pop_back();
        QVERIFY(!job_->acceptsFrame(stage_, frame_.records));
        QCOMPARE(job_->replayFrame(*newState(), stage_, frame_, {}).error().code, Errc::kCorrupt);
    }

    void sinkOutput_describesTheRowsThatAreSent()
    {
        const auto state = newState();
        applyOnNode(*state, nullptr);
        const SinkOutput output = job_->sinkOutput("totals").value();
        const OutputRoute route = job_->routeOf(output.stage);
        QCOMPARE(route.to, OutputRoute::To::kSink);
        QCOMPARE(route.columns, output.layout.cellLines());

        const PackedOutput all = job_->resultsForSink(*state, stage_, output.layout, 2).value();
        QCOMPARE(all.rows, 2U);
        OutputRow first;
        QVERIFY(OutputUnpacker(all.packed).next(first));
        QCOMPARE(first.cells.size(), output.layout.cells.size());
    }

    void unknownResult_isRejectedWithTheChoices()
    {
        const Result<std::size_t> found = job_->findResult("total");
        QCOMPARE(found.error().code, Errc::kInvalid);
        QVERIFY(found.error().message.find("totals") != std::string::npos);
    }

    void description_listsPartsAndCommands_alsoWithoutCompiling()
    {
        QFETCH_GLOBAL(bool, withSql);
        for (const JobDescription& job : {job_->description(), describeJob(schema_).value()}) {
            QCOMPARE(job.stages.size(), std::size_t{stage_});
            QCOMPARE(job.viewNames().empty(), !withSql);
            QCOMPARE(job.operators.empty(), withSql);
            QCOMPARE(job.traits.supports(JobCommand::kResultsOfView), withSql);
            QCOMPARE(job.traits.check(JobCommand::kSpreadKey).ok(), !withSql);
        }
    }

    void unsupportedCommand_namesItsArgument()
    {
        QFETCH_GLOBAL(bool, withSql);
        const JobCommand command = withSql ? JobCommand::kResultsOfKey : JobCommand::kResultsOfView;
        const Status status = traitsOf(schema_).check(command, "tea");
        QVERIFY(status.error().message.starts_with(withSql ? "--key tea:" : "results --view tea:"));
    }

private:
    std::unique_ptr<KeyedState> newState() const
    {
        return std::make_unique<KeyedState>(job_->keyed());
    }

    FrameApplier::Done applyOnNode(KeyedState& state, FrameRows* rows) const
    {
        const OperatorSpec spec;
        const OperatorWatch watch{};
        OperatorGuard guard(spec, watch, Assign{});
        CostMeter costs;
        const SharedFrame frame{frame_.header, {}, frame_.records};
        return job_->makeApplier(spec, costs)->apply(frame, {state, guard, stage_, rows}).value();
    }

    StreamSchema schema_;
    std::unique_ptr<CompiledJob> job_;
    std::uint32_t stage_ = 0;
    Frame frame_;
};

QTEST_APPLESS_MAIN(CompiledJobTest)
#include "tst_compiled_job.moc"
