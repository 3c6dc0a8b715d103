#include "engine/query/adhoc/batch_query.h"

#include "engine/query/adhoc/recursive_rows.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/state/state_spill.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {

struct BatchQuery::Part {
    struct OneStep {
        StepChain chain;
        bool multiplies = false;
    };
    using Steps = std::vector<OneStep>;

    // Without its steps, which would otherwise fail on values that are retracted later.
    Stage stage;
    std::optional<CompiledStage> compiled;  // nothing for a PassOperator
    std::vector<Steps> inputs;
    Steps after;
};

struct BatchQuery::Loop {
    std::string result;
    std::string previous;
    bool isDistinct = false;
    BatchQuery first = {};
    BatchQuery next = {};
};

namespace {

using QueryPart = BatchQuery::Part;
using TakeRows = std::function<Status(RowBatch&)>;

constexpr std::size_t kPortionRows = 1024;
constexpr std::size_t kPortionBytes = 1U << 20U;
// An expression can make a text of a megabyte, and UNNEST many rows.
constexpr std::size_t kFewRows = 16;

Result<QueryPart::Steps> compileSteps(const std::vector<Step>& steps)
{
    QueryPart::Steps compiled;
    for (const Step& step : steps) {
        FS_TRY(StepChain chain, StepChain::compile({step}));
        compiled.push_back({std::move(chain), std::holds_alternative<UnnestStep>(step)
                                                  || std::holds_alternative<WindowStep>(step)});
    }
    return compiled;
}

Result<std::shared_ptr<const QueryPart>> compilePart(const Stage& stage)
{
    const auto part = std::make_shared<QueryPart>();
    part->stage = stage;
    part->stage.steps.clear();
    part->stage.output.reset();
    part->stage.columns = stage.emitted;
    FS_TRY(part->after, compileSteps(stage.steps));
    for (const StageInput& input : stage.inputs) {
        FS_TRY(part->inputs.emplace_back(), compileSteps(input.steps));
    }
    if (!std::holds_alternative<PassOperator>(stage.operation))
        FS_TRY_STATUS(part->compiled.emplace(part->stage, nullptr, kPortionBytes).compile(nullptr));
    return {part};
}

Status checkValues(const ValueContext& values)
{
    if (values.errors.count == 0) return {};
    return withState(values.errors.state, {Errc::kInvalid, values.errors.first})
        .withAdvice("exclude such values with WHERE, nullif() or CASE");
}

// A job that does not depend on the order of an enum continues when the database changes its
// labels.
Status checkLabels(const Column& column, const std::vector<DataType>& orderedEnums)
{
    if (std::ranges::count(orderedEnums, column.type) == 0) return {};
    for (const BytesView text : column.texts)
        if (!isNull(text) && !isLabelOf(column.type, text))
            return Error{
                Errc::kInvalid,
                "an enum cannot be ordered: its label '" + Bytes(text)
                    + "' is newer than the job: cast it to TEXT, or run the job with --reprocess"};
    return {};
}

class Execution {
public:
    Execution(const BatchQuery& query, std::vector<RowPages> tables, const BatchQuery::Watch& watch)
        : query_(query), tables_(std::move(tables)), watch_(watch)
    {
    }

    // May stop once it has `enough` rows.
    Status runStage(const QueryPart& part, std::int64_t enough)
    {
        PageWriter out;
        const TakeRows keep = [&](RowBatch& rows) {
            const std::size_t before = out.bytes();
            out.add(rows);
            heldBytes_ += out.bytes() - before;
            missing_ -= static_cast<std::int64_t>(rows.size());
            return Status{};
        };
        const TakeRows finish = [&](RowBatch& rows) { return runSteps(part.after, rows, keep); };
        missing_ = enough;
        if (part.compiled) {
            FS_TRY(const RowPages emitted, runOperator(part));
            FS_TRY_STATUS(scan(emitted, part.stage.emitted, finish));
        }
        for (std::size_t i = 0; !part.compiled && i < part.inputs.size(); ++i)
            FS_TRY_STATUS(readInput(part, i, finish));
        workBytes_ = 0;
        outputs_.push_back(out.take());
        return {};
    }

    RowPages& lastOutput() { return outputs_.back(); }

    Status sort(RowPages& pages, const Output& table)
    {
        if (table.order.empty()) return {};
        std::vector<std::pair<Bytes, CountedRow>> keyed;
        RowBatch cells(table.columns);
        for (BytesView page : pages) {
            workBytes_ += page.size();
            ValueContext spellings;
            for (CountedRow row; takeCountedRow(page, row); cells.clear()) {
                Bytes& key = keyed.emplace_back(Bytes(), row).first;
                unpackRow(row.packed, cells.columns);
                for (const SortKey& by : table.order)
                    normalizeColumn(cells.columns[by.column], spellings);
                appendSortKey(cells, 0, table.order, key);
                workBytes_ += key.size() + sizeof(keyed[0]);
            }
            FS_TRY_STATUS(check());
        }
        std::sort(keyed.begin(), keyed.end());
        PageWriter sorted;
        for (const auto& entry : keyed)
            sorted.add(entry.second);
        pages = sorted.take();
        return {};
    }

private:
    Status check() const { return watch_(heldBytes_ + workBytes_); }

    // Portions begin small, and grow while they add little memory.
    Status scan(const RowPages& pages, const Fields& columns, const TakeRows& take,
                std::size_t portion = kFewRows)
    {
        RowBatch rows(columns);
        for (BytesView page : pages) {
            for (CountedRow row; missing_ > 0 && takeCountedRow(page, row);) {
                for (; row.copies > 0; --row.copies) {
                    BytesView packed = row.packed;
                    unpackRow(packed, rows.columns);
                    rows.endRow(false, origin_++, 0);
                    if (rows.size() < portion) continue;
                    const std::size_t before = heldBytes_ + workBytes_;
                    FS_TRY_STATUS(take(rows));
                    rows = RowBatch(columns);
                    if (heldBytes_ + workBytes_ < before + kPortionBytes)
                        portion = std::min(2 * portion, kPortionRows);
                }
            }
        }
        return rows.size() > 0 ? take(rows) : Status{};
    }

    Status runSteps(std::span<const QueryPart::OneStep> steps, RowBatch& rows, const TakeRows& take)
    {
        FS_TRY_STATUS(check());
        if (rows.size() == 0 || missing_ <= 0) return {};
        const std::size_t portion = !steps.empty() && steps[0].multiplies ? kFewRows : kPortionRows;
        if (rows.size() > portion) {
            const std::vector<std::uint32_t> all = allRows(rows.size());
            for (RowList rest = all; !rest.empty();) {
                RowBatch some = rows.select(rest.first(std::min(portion, rest.size())));
                rest = rest.subspan(some.size());
                FS_TRY_STATUS(runSteps(steps, some, take));
            }
            return {};
        }
        if (steps.empty()) return take(rows);
        ValueContext values;
        FS_TRY_STATUS(steps[0].chain.run(rows, values));
        FS_TRY_STATUS(checkValues(values));
        return runSteps(steps.subspan(1), rows, take);
    }

    Status readInput(const QueryPart& part, std::size_t index, const TakeRows& take)
    {
        const StageInput& input = part.stage.inputs[index];
        const auto run = [&](RowBatch& rows) { return runSteps(part.inputs[index], rows, take); };
        if (input.isSeed) {
            RowBatch seed = seedRow(origin_++);
            return run(seed);
        }
        if (!input.fromSource)
            return scan(outputs_[input.from], query_.plan().stages[input.from].columns, run);
        const BatchQuery::Source& source = query_.sources()[input.from];
        return scan(tables_[input.from], source.table.columns, [&](RowBatch& rows) -> Status {
            std::vector<Column> all = std::exchange(rows.columns, {});
            for (const std::size_t column : source.used)
                rows.columns.push_back(std::move(all[column]));
            for (const Column& column : rows.columns)
                FS_TRY_STATUS(checkLabels(column, query_.orderedEnums()));
            return run(rows);
        });
    }

    // OVER would revise its earlier results after every portion.
    Status readInputAtOnce(const QueryPart& part, std::size_t index, const TakeRows& take)
    {
        constexpr std::size_t kCopiesInOperator = 4;
        PageWriter all;
        FS_TRY_STATUS(readInput(part, index, [&](RowBatch& rows) {
            all.add(rows);
            workBytes_ = kCopiesInOperator * all.bytes();
            return check();
        }));
        return scan(all.take(), part.stage.inputs[index].columns, take, SIZE_MAX);
    }

    Status applyFrame(const QueryPart& part, KeyedState& state, StageFrame frame)
    {
        FrameHeader header;
        header.eventTimeMs = kNoTime;
        do {
            const auto outcome = part.compiled->run(state, std::exchange(frame, {}), header);
            FS_TRY_STATUS(checkValues(outcome.values));
            emitted_.add(outcome.rows);
            if (part.stage.retracts && emitted_.bytes() > 2 * nettedBytes_ + kPortionBytes)
                netEmitted();
            workBytes_ = residentBytesOf(state) + 2 * emitted_.bytes();
            FS_TRY_STATUS(check());
        } while (EntryStore(state).nextDue(kNoTime) != nullptr);
        return {};
    }

    void netEmitted()
    {
        const RowPages changes = emitted_.take();
        for (const CountedRow& row : netRows(rowsOfPages(changes)))
            emitted_.add(row);
        nettedBytes_ = emitted_.bytes();
    }

    Result<RowPages> runOperator(const QueryPart& part)
    {
        const EntryLayout layout;
        KeyedState state(layout);
        const bool isOver = std::holds_alternative<OverOperator>(part.stage.operation);
        // The right side comes first, so that left and anti joins retract nothing.
        for (std::size_t i = part.inputs.size(); i-- > 0;) {
            const TakeRows apply = [&](RowBatch& rows) {
                StageFrame frame;
                for (const StageInput& input : part.stage.inputs)
                    frame.inputs.emplace_back(input.columns);
                assignSlots(rows, part.stage.inputs[i].key, 0, kSlotCount);
                frame.inputs[i] = std::move(rows);
                return applyFrame(part, state, std::move(frame));
            };
            FS_TRY_STATUS(isOver ? readInputAtOnce(part, i, apply) : readInput(part, i, apply));
        }
        if (part.stage.retracts) netEmitted();
        workBytes_ = emitted_.bytes();
        return emitted_.take();
    }

    const BatchQuery& query_;
    std::vector<RowPages> tables_;
    const BatchQuery::Watch& watch_;
    std::vector<RowPages> outputs_;  // by stage
    PageWriter emitted_;             // by the current operator
    std::size_t nettedBytes_ = 0;
    std::size_t heldBytes_ = 0;  // by the outputs
    std::size_t workBytes_ = 0;
    std::int64_t missing_ = 0;  // rows of the current stage
    std::uint64_t origin_ = 0;
};

// REQUIRES: each row has one copy.
RowPages rowRange(const RowPages& pages, std::int64_t first, std::int64_t end)
{
    PageWriter range;
    std::int64_t number = 0;
    for (BytesView page : pages)
        for (CountedRow row; number < end && takeCountedRow(page, row); ++number)
            if (number >= first) range.add(row);
    return range.take();
}

// Null if the source has no rows.
const Output* tableNamed(const std::string& name, const QueryScope& scope,
                         const std::vector<RecursivePlan>& recursions)
{
    for (const RecursivePlan& recursion : recursions)
        for (const Output* const table : {&recursion.result, &recursion.previous})
            if (table->name == name) return table;
    const auto table = std::ranges::find(scope.tables, name, &Output::name);
    return table == scope.tables.end() ? nullptr : &*table;
}

}  // namespace

Result<BatchQuery> BatchQuery::compile(planner::Tokens query, const QueryScope& scope)
{
    FS_TRY(planner::Syntax select, planner::parseStatement(std::move(query), scope.dialect));
    return compile(std::move(select), scope);
}

Result<BatchQuery> BatchQuery::compile(planner::Syntax query, const QueryScope& scope)
{
    FS_TRY(QueryPlan planned, compileQuery(std::move(query), scope));
    const std::vector<RecursivePlan> recursions = std::exchange(planned.recursions, {});
    FS_TRY(BatchQuery made, ofPlan(std::move(planned), scope, recursions));
    for (const RecursivePlan& recursion : recursions) {
        Loop loop{recursion.result.name, recursion.previous.name, recursion.isDistinct};
        for (const auto& [plan, part] :
             {std::pair{&recursion.first, &loop.first}, {&recursion.next, &loop.next}}) {
            FS_TRY(*part,
                   ofPlan({.plan = *plan, .orderedEnums = made.orderedEnums()}, scope, recursions));
            made.sources_.insert(made.sources_.end(), part->sources_.begin(), part->sources_.end());
        }
        made.loops_.push_back(std::make_shared<const Loop>(std::move(loop)));
    }
    return made;
}

Result<BatchQuery> BatchQuery::ofPlan(QueryPlan query, const QueryScope& scope,
                                      const std::vector<RecursivePlan>& recursions)
{
    BatchQuery made;
    made.query_ = std::move(query);
    made.columns_ = made.plan().outputs[0].columns;
    made.columns_.resize(made.query_.shownColumns);
    for (const SourceTable& read : made.plan().sources) {
        Source& source = made.sources_.emplace_back();
        const Output* const table = tableNamed(read.name, scope, recursions);
        if (table == nullptr) continue;
        source = {*table, wantedKeys(made.plan(), made.sources_.size() - 1, *table)};
        if (table != tableNamed(read.name, scope, {})) source.table.name.clear();
        for (const Field& field : read.columns) {
            const auto column = std::ranges::find(table->columns, field.name, &Field::name);
            FS_CHECK(column != table->columns.end());
            source.used.push_back(static_cast<std::size_t>(column - table->columns.begin()));
        }
    }
    for (const Stage& stage : made.plan().stages) {
        FS_TRY(made.parts_.emplace_back(), compilePart(stage));
        if (stage.output == 0U) break;
    }
    return made;
}

Result<RowPages> BatchQuery::run(std::vector<RowPages> tables, const Watch& watch) const
{
    ComputedTables computed;
    std::size_t heldBytes = 0;
    std::size_t loopBytes = 0;
    const Watch watchAll = [&](std::size_t bytes) { return watch(heldBytes + loopBytes + bytes); };
    auto rest = tables.begin() + std::ssize(plan().sources);
    const auto takeTablesOf = [&rest](const BatchQuery& part) {
        rest += std::ssize(part.sources_);
        return std::vector(rest - std::ssize(part.sources_), rest);
    };
    for (const auto& loop : loops_) {
        FS_TRY(RowPages first, loop->first.runPlan(takeTablesOf(loop->first), computed, watchAll));
        const std::vector<RowPages> read = takeTablesOf(loop->next);
        const auto next = [&](const RowPages& added, std::size_t bytes) -> Result<RowPages> {
            loopBytes = bytes;
            FS_TRY_STATUS(watchAll(0));
            computed[loop->previous] = added;
            return loop->next.runPlan(read, computed, watchAll);
        };
        FS_TRY(computed[loop->result], recursiveRows(std::move(first), loop->isDistinct, next));
        computed.erase(loop->previous);
        heldBytes += sizeOf(computed[loop->result]);
        loopBytes = 0;
    }
    return runPlan(std::move(tables), computed, watchAll);
}

Result<RowPages> BatchQuery::runPlan(std::vector<RowPages> tables, const ComputedTables& computed,
                                     const Watch& watch) const
{
    for (std::size_t i = 0; i < plan().sources.size(); ++i)
        if (const auto found = computed.find(plan().sources[i].name); found != computed.end())
            tables[i] = found->second;
    Execution execution(*this, std::move(tables), watch);
    const Output& result = plan().outputs[0];
    const std::int64_t end = query_.offset + query_.limit;
    for (const auto& part : parts_) {
        const bool mayStop = part == parts_.back() && result.order.empty();
        FS_TRY_STATUS(execution.runStage(*part, mayStop ? end : INT64_MAX));
    }
    RowPages& rows = execution.lastOutput();
    FS_TRY_STATUS(execution.sort(rows, result));
    if (query_.offset == 0 && query_.limit > INT32_MAX) return std::move(rows);
    return rowRange(rows, query_.offset, end);
}

}  // namespace foreshard::sql
