#include "engine/query/pipeline/steps/selection.h"

#include "engine/query/pipeline/steps/failed_rows.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kSharedExpressionsMax = 32;

std::size_t occurrencesOf(const Scalar& wanted, std::span<const Scalar> scalars)
{
    std::size_t count = 0;
    for (const Scalar& scalar : scalars)
        count += scalar == wanted ? 1 : occurrencesOf(wanted, scalar.arguments);
    return count;
}

bool readsAnyColumn(const Scalar& scalar)
{
    return scalar.kind == Scalar::Kind::kColumn
           || std::ranges::any_of(scalar.arguments, readsAnyColumn);
}

// A call that `candidates` compute for every row, and that occurs more than once in `all`.
const Scalar* findRepeatedCall(std::span<const Scalar> candidates, std::span<const Scalar> all)
{
    for (const Scalar& scalar : candidates) {
        if (scalar.kind != Scalar::Kind::kCall) continue;
        // A call without columns may stand for each element of an array.
        if (occurrencesOf(scalar, all) > 1 && readsAnyColumn(scalar)) return &scalar;
        if (scalar.text == kTryCall) continue;
        const std::span arguments(scalar.arguments);
        if (const Scalar* found =
                findRepeatedCall(isConditional(scalar) ? arguments.first(1) : arguments, all))
            return found;
    }
    return nullptr;
}

void readFromFirstColumn(const Scalar& shared, std::vector<Scalar>& scalars)
{
    for (Scalar& scalar : scalars) {
        if (scalar == shared)
            scalar = Scalar::column(0, shared.type);
        else if (scalar.kind == Scalar::Kind::kColumn)
            ++scalar.cell;
        else
            readFromFirstColumn(shared, scalar.arguments);
    }
}

// Takes the repeated calls of the first `count` expressions out of all of them.
Result<std::vector<Evaluator>> extractShared(std::vector<Scalar>& scalars, std::size_t count)
{
    std::vector<Evaluator> shared;
    while (shared.size() < kSharedExpressionsMax) {
        const Scalar* repeated = findRepeatedCall(std::span(scalars).first(count), scalars);
        if (repeated == nullptr) break;
        FS_TRY(Evaluator evaluator, Evaluator::compile(*repeated));
        shared.push_back(std::move(evaluator));
        readFromFirstColumn(Scalar(*repeated), scalars);
    }
    return shared;
}

void prependShared(const std::vector<Evaluator>& shared, RowBatch& batch, ValueContext& context)
{
    for (const Evaluator& evaluator : shared)
        batch.columns.insert(batch.columns.begin(), evaluator.evaluate(batch, context));
}

void markReadColumns(const std::vector<Scalar>& scalars, std::vector<bool>& reads)
{
    for (const Scalar& scalar : scalars) {
        markReadColumns(scalar.arguments, reads);
        if (scalar.kind != Scalar::Kind::kColumn) continue;
        const auto position = static_cast<std::size_t>(scalar.cell);
        reads.resize(std::max(reads.size(), position + 1));
        reads[position] = true;
    }
}

ColumnList markedColumns(const std::vector<bool>& marks)
{
    ColumnList columns = allColumns(marks.size());
    std::erase_if(columns, [&marks](std::size_t i) { return !marks[i]; });
    return columns;
}

// As traceErrors(), for a batch that begins with the columns of `shared`. `reads` counts after
// them.
void traceErrorsAfter(const std::vector<Evaluator>& shared, RowBatch& batch,
                      const ColumnList& reads, const Recompute& compute, ValueContext& context)
{
    const auto end = batch.columns.begin() + std::ssize(shared);
    std::vector<Column> computed(std::move_iterator(batch.columns.begin()),
                                 std::move_iterator(end));
    batch.columns.erase(batch.columns.begin(), end);
    const auto computeAll = [&](RowBatch& some, ValueContext& scratch) {
        prependShared(shared, some, scratch);
        compute(some, scratch);
    };
    traceErrors(batch, reads, computeAll, context);
    batch.columns.insert(batch.columns.begin(), std::move_iterator(computed.begin()),
                         std::move_iterator(computed.end()));
}

template <class T>
void compactValues(std::vector<T>& values, RowList rows)
{
    for (std::size_t i = 0; i < rows.size(); ++i)
        values[i] = values[rows[i]];
    values.resize(rows.size());
}

}  // namespace

std::optional<ColumnList> columnsReadBy(const std::vector<Step>& steps)
{
    const auto* const filter = steps.empty() ? nullptr : std::get_if<FilterStep>(steps.data());
    const std::size_t next = filter != nullptr ? 1 : 0;
    const auto* const project =
        next < steps.size() ? std::get_if<ProjectStep>(&steps[next]) : nullptr;
    if (project == nullptr) return std::nullopt;
    std::vector<bool> reads;
    markReadColumns(project->columns, reads);
    if (filter != nullptr) markReadColumns({filter->condition}, reads);
    return markedColumns(reads);
}

RowBatch copyColumns(const RowBatch& rows, const ColumnList& columns)
{
    RowBatch copy;
    for (const Column& column : rows.columns)
        copy.columns.push_back({column.type});
    for (const std::size_t i : columns)
        copy.columns[i] = rows.columns[i];
    copy.origins = rows.origins;
    copy.retracts = rows.retracts;
    copy.slots = rows.slots;
    copy.watermarks = rows.watermarks;
    return copy;
}

Result<Selection> Selection::compile(const FilterStep* filter, const ProjectStep* project)
{
    Selection selection;
    std::vector<Scalar> scalars;
    if (project != nullptr) scalars = project->columns;
    if (filter != nullptr) {
        scalars.insert(scalars.begin(), filter->condition);
        std::vector<bool> reads;
        markReadColumns(scalars, reads);
        selection.reads_ = markedColumns(reads);
        FS_TRY(selection.sharedByFilter_, extractShared(scalars, 1));
        FS_TRY(selection.condition_, Evaluator::compile(scalars.front()));
        scalars.erase(scalars.begin());
    }
    if (project != nullptr) FS_TRY_STATUS(selection.compileProjection(std::move(scalars)));
    return selection;
}

Status Selection::compileProjection(std::vector<Scalar> columns)
{
    projects_ = true;
    markReadColumns(columns, projectionReads_);
    FS_TRY(sharedByProjection_, extractShared(columns, columns.size()));
    for (auto column = columns.begin(); column != columns.end(); ++column) {
        FS_TRY(Evaluator value, Evaluator::compile(*column));
        projected_.push_back({std::move(value), std::nullopt});
        const auto isSameColumn = [column](const Scalar& other) {
            return other.kind == column->kind && other.cell == column->cell;
        };
        if (column->kind == Scalar::Kind::kColumn
            && std::none_of(column + 1, columns.end(), isSameColumn))
            projected_.back().movedFrom = static_cast<std::size_t>(column->cell);
    }
    return {};
}

void Selection::run(RowBatch& batch, ValueContext& context) const
{
    if (condition_) filterRows(batch, context);
    if (projects_) projectRows(batch, context);
}

void Selection::filterRows(RowBatch& batch, ValueContext& context) const
{
    prependShared(sharedByFilter_, batch, context);
    const std::vector<std::uint32_t> rows = condition_->matches(batch, context);
    if (hasUntracedErrors(context))
        traceErrorsAfter(
            sharedByFilter_, batch,
            projects_ ? reads_ : allColumns(batch.columns.size() - sharedByFilter_.size()),
            [this](RowBatch& some, ValueContext& scratch) { condition_->matches(some, scratch); },
            context);
    if (projects_)
        batch.columns.resize(projectionReads_.size());
    else
        batch.columns.erase(batch.columns.begin(),
                            batch.columns.begin() + std::ssize(sharedByFilter_));
    if (rows.size() == batch.size()) return;

    std::vector<Column> columns = std::exchange(batch.columns, {});
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (projects_ && !projectionReads_[i]) continue;
        columns[i].type.isText() ? compactValues(columns[i].texts, rows)
                                 : compactValues(columns[i].cells, rows);
    }
    batch = batch.select(rows);
    batch.columns = std::move(columns);
}

std::vector<Column> Selection::computeColumns(const RowBatch& batch, ValueContext& context) const
{
    std::vector<Column> columns(projected_.size());
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (!projected_[i].movedFrom) columns[i] = projected_[i].value.evaluate(batch, context);
    return columns;
}

void Selection::projectRows(RowBatch& batch, ValueContext& context) const
{
    prependShared(sharedByProjection_, batch, context);
    std::vector<Column> columns = computeColumns(batch, context);
    if (hasUntracedErrors(context))
        traceErrorsAfter(sharedByProjection_, batch, markedColumns(projectionReads_),
                         std::bind_front(&Selection::computeColumns, this), context);
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (const auto from = projected_[i].movedFrom) columns[i] = std::move(batch.columns[*from]);
    batch.columns = std::move(columns);
}

}  // namespace foreshard::sql
