#include "engine/query/compiled/compiled_flag_job.h"

#include "engine/common/model/message.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/record_codec.h"
#include "engine/query/compiled/operator_results.h"
#include "engine/query/compiled/record_applier.h"
#include "engine/query/operator/operator_layout.h"
#include "engine/query/pipeline/table/describe_job.h"

namespace foreshard {
namespace {

bool reachesOperators(const RecordView& record, const DeadOffsets& dead)
{
    return record.kind == RecordKind::kData && !(dead && dead(record.offset));
}

class CompiledFlagJob final : public CompiledJob {
public:
    CompiledFlagJob(Job job, std::unique_ptr<KeyedOperator> all)
        : job_(std::move(job)),
          description_(describeJob(job_)),
          keyed_(std::move(all)),
          set_(dynamic_cast<const OperatorSet*>(keyed_.get()))
    {
        for (const OperatorPlan& plan : job_.operators) {
            JobResult result;
            result.name = plan.name;
            result.member = results_.size();
            result.keyed = set_ == nullptr ? keyed_.get() : &set_->member(result.member);
            result.keyColumns = job_.keyFields;
            if (result.keyColumns.size() <= 1) result.keyColumns = {"key"};
            result.columns = result.keyed->columns();
            result.timed = plan.timed();
            result.needsStreamTime = !description_.mergesKeys;
            if (plan.top > 0) result.top = &plan;
            results_.push_back(std::move(result));
        }
    }

    const JobDescription& description() const override { return description_; }
    const KeyedOperator& keyed() const override { return *keyed_; }
    const std::vector<JobResult>& results() const override { return results_; }

    std::vector<OperatorSnapshot> operators() const override
    {
        if (set_ != nullptr) return job_.snapshots();
        return {{"aggregate", "aggregate"}};
    }

    std::unique_ptr<FrameApplier> makeApplier(const OperatorSpec& spec,
                                              CostMeter& costs) const override
    {
        return std::make_unique<RecordApplier>(spec, costs);
    }

    void reportFigures(KeyedState& state, std::uint32_t /*stage*/,
                       NodeShardReport& report) const override
    {
        report.operators = state.figures();
    }

    Result<PackedOutput> replayFrame(KeyedState& state, std::uint32_t /*stage*/, const Frame& frame,
                                     const DeadOffsets& dead) const override
    {
        FrameRows rows;
        RecordUnpacker records(frame.records);
        RecordView record;
        state.beginFrame();
        try {
            while (records.next(record))
                if (reachesOperators(record, dead)) state.apply(record, &rows);
        } catch (const std::bad_alloc&) {
            throw;
        } catch (const std::exception& exception) {
            return Error{Errc::kBusy, "the operator fails on the record at offset "
                                          + std::to_string(record.offset) + " ("
                                          + printable(exception.what())
                                          + "): it is not deterministic: use --from-checkpoints"};
        }
        FS_TRY_STATUS(records.status());
        const FrameHeader& header = frame.header;
        if (header.timers > 0)
            state.passTime(header.eventTimeMs, header.lastOffset, &rows, header.timers);
        return rows.release();
    }

    Status replayState(KeyedState& state, std::uint32_t /*stage*/, const Frame& frame,
                       const ReplayScope& scope) const override
    {
        RecordUnpacker records(frame.records);
        state.beginFrame();
        for (RecordView record; records.next(record) && record.offset < scope.to;) {
            if (scope.wanted && !scope.wanted(record.key)) continue;
            if (scope.gone && scope.gone(record.key)) continue;
            if (reachesOperators(record, scope.dead)) FS_TRY_STATUS(replayRecord(state, record));
        }
        return records.status();
    }

    void advanceTime(KeyedState& state, std::uint32_t /*stage*/, std::int64_t timeMs,
                     Offset offset) const override
    {
        constexpr std::size_t kTimersAtOnce = 4096;
        do
            state.beginFrame();
        while (state.passTime(timeMs, offset, nullptr, kTimersAtOnce) > 0);
    }

    bool acceptsFrame(std::uint32_t stage, BytesView payload) const override
    {
        RecordColumns records;
        return stage == 0 && decodeRecords(payload, records).ok();
    }

    OutputRoute routeOf(std::uint32_t /*stage*/) const override
    {
        OutputRoute route{OutputRoute::To::kSink};
        for (const std::string& column : keyed_->columns())
            route.columns.append(route.columns.empty() ? "" : "\n").append(column);
        return route;
    }

    Result<SinkOutput> sinkOutput(const std::string& /*name*/) const override
    {
        return SinkOutput{layoutOf(job_, *keyed_)};
    }

    Result<PackedOutput> resultsForSink(KeyedState& state, std::uint32_t /*stage*/,
                                        const OutputLayout& layout, Offset offset) const override
    {
        return packOperatorResults(set_, state, layout, offset);
    }

    Result<std::size_t> findResult(const std::string& name) const override
    {
        std::string names;
        for (std::size_t i = 0; i < results_.size(); ++i) {
            if (name.empty() || results_[i].name == name) return i;
            names.append(i == 0 ? "" : ", ").append(results_[i].name);
        }
        return Error{Errc::kInvalid,
                     "--operator " + printable(name) + ": unknown operator: use " + names};
    }

    ResultContent readResult(std::size_t index, ShardStates states,
                             std::int64_t streamTimeMs) const override
    {
        ResultContent content;
        content.states = std::move(states);
        content.sorted = !results_.at(index).timed;
        content.operators = operators();
        for (OperatorSnapshot& one : content.operators)
            if (streamTimeMs != kNoTime) one.watermarkMs = streamTimeMs - one.latenessMs;
        std::vector<const KeyedState*> shards;
        for (const std::unique_ptr<KeyedState>& state : content.states) {
            shards.push_back(state.get());
            const std::vector<OperatorFigures> figures = state->figures();
            for (std::size_t i = 0; i < content.operators.size(); ++i)
                content.operators[i].figures.add(figures[i]);
        }
        content.keys.emplace(*keyed_, shards);
        if (set_ == nullptr)
            content.rows = content.keys->rows();
        else
            addOperatorRows(*set_, index, streamTimeMs, content);
        return content;
    }

private:
    Job job_;
    JobDescription description_;
    std::unique_ptr<KeyedOperator> keyed_;
    const OperatorSet* set_;  // keyed_, unless that is a single plain aggregate
    std::vector<JobResult> results_;
};

}  // namespace

Result<std::unique_ptr<CompiledJob>> makeFlagJob(const StreamSchema& schema)
{
    FS_TRY(Job job, jobOf(schema));
    FS_TRY(auto keyed, makeOperator(schema));
    return {std::make_unique<CompiledFlagJob>(std::move(job), std::move(keyed))};
}

}  // namespace foreshard
