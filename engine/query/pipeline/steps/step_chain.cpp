#include "engine/query/pipeline/steps/step_chain.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/base/timed_work.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/steps/failed_rows.h"
#include "engine/query/pipeline/steps/selection.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using StepRunner = std::function<Status(RowBatch&, ValueContext&, std::int64_t)>;

// Repeats or drops rows so that they are `rows`, which never descend, and appends columns.
void expandRows(RowBatch& batch, RowList rows, std::span<Column> appended, ValueContext& context)
{
    FS_CHECK(rows.empty() || rows.back() < batch.size());
    std::size_t copies = 0;
    for (std::size_t i = 1; i < rows.size(); ++i)
        copies += rows[i] == rows[i - 1] ? 1U : 0U;
    context.addedRows += copies;
    if (rows.size() != batch.size() || copies > 0) batch = batch.select(rows);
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

    Column arraysOf(const RowBatch& batch, ValueContext& context) const
    {
        Column arrays = array.evaluate(batch, context);
        for (const BytesView text : arrays.texts)
            if (!isNull(text) && text != "null" && !json::Items(text).isArray())
                context.errors.add("unnest: the value is not an array");
        return arrays;
    }

    Status operator()(RowBatch& batch, ValueContext& context, std::int64_t /*arrivalMs*/) const
    {
        const Column arrays = arraysOf(batch, context);
        if (hasUntracedErrors(context))
            traceErrors(batch, allColumns(batch.columns.size()),
                        std::bind_front(&UnnestRunner::arraysOf, this), context);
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
            std::int64_t count = 0;
            while (items.isArray() && items.next())
                add(items.value(), ++count);
            if (count == 0 && outer) add(kNullText, kNullCell);
            if (!context.admitsRows(rows.size())) return {};
        }
        expandRows(batch, rows, std::span(added).first(ordinal ? 2 : 1), context);
        return {};
    }
};

// A row without a time is in no window.
struct WindowRunner {
    std::size_t timeColumn = 0;
    WindowBounds bounds;

    Status operator()(RowBatch& batch, ValueContext& context, std::int64_t /*arrivalMs*/) const
    {
        FS_CHECK(timeColumn < batch.columns.size());
        const Column& times = batch.columns[timeColumn];
        const DataType bound{TypeKind::kTimestamp, 0, times.type.form};
        std::vector<std::uint32_t> rows;
        std::array added{Column{bound}, Column{bound}};
        rows.reserve(batch.size());
        WindowBounds::Pane pane;
        std::vector<WindowBounds::Pane> windows;  // that contain it
        for (std::uint32_t row = 0; row < batch.size(); ++row) {
            const std::int64_t ms = times.millisAt(row);
            if (ms == kNullCell) continue;
            if (ms < pane.startMs || ms >= pane.endMs) {
                pane = bounds.paneOf(ms);
                windows.clear();
                for (auto end = bounds.endAfter(ms); bounds.startOf(end) <= ms;
                     end = bounds.endAfter(end))
                    windows.push_back({bounds.startOf(end), end});
            }
            for (const auto& [start, end] : windows) {
                rows.push_back(row);
                added[0].cells.push_back(start);
                added[1].cells.push_back(end);
            }
            if (!context.admitsRows(rows.size())) return {};
        }
        expandRows(batch, rows, added, context);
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
        runner.outer_ = step.outer || step.numbersMatches;
        runner.numbers_ = step.numbersMatches;
        runner.name_ = step.table;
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
        const TimedWork timed(WorkKind::kLookups, 0, name_);
        RowBatch keys = keysOf(batch, context);
        if (hasUntracedErrors(context))
            traceErrors(batch, allColumns(batch.columns.size()),
                        std::bind_front(&LookupRunner::keysOf, this), context);
        if (numbers_) hideRetractions(batch, keys.columns.front());
        FS_TRY(Matches matches, table_->find(keys, context));
        if (!context.admitsRows(matches.rows.size())) return {};
        if (condition_) applyCondition(batch, matches, context);
        raiseUntracedErrors(context);
        if (numbers_) numberMatches(matches);
        if (outer_) addUnmatched(batch.size(), matches);
        if (numbers_) std::ranges::replace(matches.columns.back().cells, kNullCell, 0);
        expandRows(batch, matches.rows, matches.columns, context);
        return {};
    }

private:
    using Matches = LookupTable::Matches;

    RowBatch keysOf(const RowBatch& batch, ValueContext& context) const
    {
        RowBatch keys;
        keys.origins = batch.origins;
        for (const Evaluator& key : keys_)
            keys.columns.push_back(key.evaluate(batch, context));
        return keys;
    }

    // A key with a NULL matches nothing.
    static void hideRetractions(const RowBatch& batch, Column& key)
    {
        for (std::size_t row = 0; row < batch.size(); ++row) {
            if (batch.retracts[row] == 0) continue;
            if (key.type.isText())
                key.texts[row] = kNullText;
            else
                key.cells[row] = kNullCell;
        }
    }

    static void numberMatches(Matches& matches)
    {
        auto& numbers = matches.columns.emplace_back(Column{{TypeKind::kBigint}}).cells;
        for (std::size_t i = 0; i < matches.rows.size(); ++i)
            numbers.push_back(i > 0 && matches.rows[i] == matches.rows[i - 1] ? numbers.back() + 1
                                                                              : 1);
    }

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

    std::string name_;
    std::shared_ptr<LookupTable> table_;
    std::vector<Evaluator> keys_;
    std::optional<Evaluator> condition_;
    bool outer_ = false;
    bool numbers_ = false;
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
            if (step.window.everyMs > 0)
                return StepRunner(WindowRunner{step.timeColumn, WindowBounds(step.window)});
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
