#include "engine/query/pipeline/steps/step_chain.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/scalar/json_view.h"
#include "engine/query/pipeline/steps/selection.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using StepRunner = std::function<Status(RowBatch&, ValueContext&, std::int64_t)>;

// Repeats or drops rows so that they are `rows`, which never descend, and appends columns.
void expandRows(RowBatch& batch, RowList rows, std::span<Column> appended)
{
    FS_CHECK(rows.empty() || rows.back() < batch.size());
    if (rows.size() != batch.size() || std::ranges::adjacent_find(rows) != rows.end())
        batch = batch.select(rows);
    for (Column& column : appended)
        batch.columns.push_back(std::move(column));
}

Result<StepRunner> selectionRunner(const FilterStep* filter, const ProjectStep* project)
{
    FS_TRY(const Selection selection, Selection::compile(filter, project));
    return StepRunner([selection](RowBatch& batch, ValueContext& context, std::int64_t) {
        selection.run(batch, context);
        return Status();
    });
}

struct UnnestRunner {
    Evaluator array;
    bool outer = false;
    bool ordinal = false;

    Status operator()(RowBatch& batch, ValueContext& context, std::int64_t /*arrivalMs*/) const
    {
        const Column arrays = array.evaluate(batch, context);
        std::vector<std::uint32_t> rows;
        std::array added{Column{{TypeKind::kJson}}, Column{{TypeKind::kBigint}}};
        for (std::uint32_t row = 0; row < batch.size(); ++row) {
            const auto add = [&](BytesView element, std::int64_t number) {
                rows.push_back(row);
                added[0].texts.push_back(element == "null" ? kNullText : element);
                added[1].cells.push_back(number);
            };
            const BytesView text = arrays.isNullAt(row) ? "null" : arrays.texts[row];
            json::Items items(text);
            if (!items.isArray() && text != "null")
                context.errors.add("unnest: the value is not an array");
            std::int64_t count = 0;
            while (items.isArray() && items.next())
                add(items.value(), ++count);
            if (count == 0 && outer) add(kNullText, kNullCell);
        }
        expandRows(batch, rows, std::span(added).first(ordinal ? 2 : 1));
        return {};
    }
};

// A row without a time is in no window.
struct WindowRunner {
    WindowStep step;

    Status operator()(RowBatch& batch, ValueContext& /*context*/, std::int64_t /*arrivalMs*/) const
    {
        const auto [size, every, offset] = step.window;
        FS_CHECK(step.timeColumn < batch.columns.size());
        const std::vector<std::int64_t>& times = batch.columns[step.timeColumn].cells;
        std::vector<std::uint32_t> rows;
        std::array added{Column{{TypeKind::kTimestamp}}, Column{{TypeKind::kTimestamp}}};
        rows.reserve(times.size());
        added[0].cells.reserve(times.size());
        std::int64_t first = kNoTime;  // the start of the previous row's earliest window
        for (std::uint32_t row = 0; row < times.size(); ++row) {
            const std::int64_t time = times[row];
            if (time == kNullCell) continue;
            if (time - size >= first || time - size < first - every)
                first = floorTo(time - size - offset, every) + offset + every;
            for (std::int64_t start = first; start <= time; start += every) {
                rows.push_back(row);
                added[0].cells.push_back(start);
            }
        }
        added[1].cells = added[0].cells;
        for (std::int64_t& end : added[1].cells)
            end += size;
        expandRows(batch, rows, added);
        return {};
    }
};

Status appendArrival(RowBatch& batch, ValueContext& /*context*/, std::int64_t arrivalMs)
{
    batch.columns.push_back(
        {{TypeKind::kTimestamp}, std::vector<std::int64_t>(batch.size(), arrivalMs)});
    return {};
}

class LookupRunner {
public:
    static Result<StepRunner> compile(const LookupStep& step, const OpenLookup& open)
    {
        if (!open)
            return Error{Errc::kUnsupported, "cannot read the lookup table " + step.table
                                                 + " here: run the job with `foreshard run`"};
        LookupRunner runner;
        runner.outer_ = step.outer;
        FS_TRY(runner.table_, open(step));
        for (const Scalar& key : step.keys) {
            FS_TRY(Evaluator evaluator, Evaluator::compile(key));
            runner.keys_.push_back(std::move(evaluator));
        }
        if (step.condition) {
            FS_TRY(runner.condition_, Evaluator::compile(*step.condition));
        }
        return StepRunner(std::move(runner));
    }

    Status operator()(RowBatch& batch, ValueContext& context, std::int64_t /*arrivalMs*/) const
    {
        RowBatch keys;
        keys.origins = batch.origins;
        for (const Evaluator& key : keys_)
            keys.columns.push_back(key.evaluate(batch, context));
        FS_TRY(Matches matches, table_->find(keys, context));
        if (condition_) applyCondition(batch, matches, context);
        if (outer_) addUnmatched(batch.size(), matches);
        expandRows(batch, matches.rows, matches.columns);
        return {};
    }

private:
    using Matches = LookupTable::Matches;

    static void pickValues(Matches& matches, RowList picked)
    {
        for (Column& column : matches.columns) {
            const Column all = std::exchange(column, {column.type});
            column.append(all, picked);
        }
    }

    void applyCondition(const RowBatch& batch, Matches& matches, ValueContext& context) const
    {
        RowBatch pairs = batch.select(matches.rows);
        pairs.columns.insert(pairs.columns.end(), matches.columns.begin(), matches.columns.end());
        std::vector<std::uint32_t> kept = condition_->matches(pairs, context);
        pickValues(matches, kept);
        for (std::uint32_t& match : kept)
            match = matches.rows[match];
        matches.rows = std::move(kept);
    }

    static void addUnmatched(std::size_t rowCount, Matches& matches)
    {
        const std::vector<std::uint32_t> matched = std::exchange(matches.rows, {});
        const auto nulls = static_cast<std::uint32_t>(matched.size());
        for (Column& column : matches.columns)
            column.appendNull();
        std::vector<std::uint32_t> picked;
        for (std::uint32_t row = 0, match = 0; row < rowCount; ++row) {
            if (match == nulls || matched[match] != row) picked.push_back(nulls);
            while (match < nulls && matched[match] == row)
                picked.push_back(match++);
            matches.rows.resize(picked.size(), row);
        }
        pickValues(matches, picked);
    }

    std::shared_ptr<LookupTable> table_;
    std::vector<Evaluator> keys_;
    std::optional<Evaluator> condition_;
    bool outer_ = false;
};

}  // namespace

Result<StepChain> StepChain::compile(const std::vector<Step>& steps, const OpenLookup& open)
{
    using Compiled = Result<StepRunner>;
    std::size_t next = 0;
    const Overloaded compileStep{
        [&](const FilterStep& step) {
            const auto* project =
                next < steps.size() ? std::get_if<ProjectStep>(&steps[next]) : nullptr;
            if (project != nullptr) ++next;
            return selectionRunner(&step, project);
        },
        [](const ProjectStep& step) { return selectionRunner(nullptr, &step); },
        [](const UnnestStep& step) -> Compiled {
            FS_TRY(Evaluator array, Evaluator::compile(step.array));
            return StepRunner(UnnestRunner{std::move(array), step.outer, step.ordinal});
        },
        [](const WindowStep& step) -> Compiled {
            if (step.window.everyMs > 0) return StepRunner(WindowRunner{step});
            return Error{Errc::kCorrupt, "a window of the plan has no period: plan the job again"};
        },
        [](const ArrivalStep&) -> Compiled { return StepRunner(appendArrival); },
        [&](const LookupStep& step) { return LookupRunner::compile(step, open); }};
    StepChain chain;
    while (next < steps.size()) {
        FS_TRY(StepRunner runner, std::visit(compileStep, steps[next++]));
        chain.steps_.push_back(std::move(runner));
    }
    return chain;
}

Status StepChain::run(RowBatch& batch, ValueContext& context, std::int64_t arrivalMs) const
{
    for (const StepRunner& step : steps_)
        FS_TRY_STATUS(step(batch, context, arrivalMs));
    return {};
}

}  // namespace foreshard::sql
