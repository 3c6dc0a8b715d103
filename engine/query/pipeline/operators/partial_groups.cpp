#include "engine/query/pipeline/operators/partial_groups.h"

#include "engine/query/pipeline/operators/call_columns.h"
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// Has no state: it combines the rows of one frame.
class PartialGroups final : public StageOperator {
public:
    PartialGroups(GroupOperator group, StageInput input)
        : group_(std::move(group)), input_(std::move(input)), empty_(group_.calls, input_.columns)
    {
        if (group_.window) bounds_.emplace(*group_.window);
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& input = sides.front();
        ColumnList key = input_.key;
        if (group_.window || !input.retracts.empty()) {
            key.push_back(input.columns.size());
            input.columns.push_back(subgroupsOf(input));
        }
        const KeyGroups groups(input, key, 0);
        std::vector<std::uint32_t> rows = allRows(input.size());
        if (group_.keepsEmpty)
            std::erase_if(rows, [&seeds = input.columns[input_.columns.size() - 1]](auto row) {
                return seeds.isNullAt(row);
            });
        std::vector<std::int64_t> counts(groups.size());
        for (const std::uint32_t row : rows)
            ++counts[groups.groupOfRow()[row]];
        const std::vector<BytesView> stored = accumulate(input, rows, groups, work.values);
        // Insertions come first, so that no count falls below zero.
        for (const bool retractions : {false, true}) {
            for (std::size_t group = 0; group < groups.size(); ++group) {
                const std::uint32_t last = groups.lastRows()[group];
                if ((input.retracts[last] != 0) == retractions)
                    emit(input, last, counts[group], stored[group], work.out);
            }
        }
    }

private:
    // Returns the stored accumulators of each group.
    std::vector<BytesView> accumulate(const RowBatch& input, RowList rows, const KeyGroups& groups,
                                      ValueContext& values) const
    {
        CallColumns calls(empty_, groups.size(), false);
        std::vector<std::uint32_t> accepted;
        for (std::size_t call = 0; call < calls.size(); ++call)
            calls[call].add(input, acceptedRows(empty_[call], input, rows, accepted),
                            groups.groupOfRow());
        std::vector<char*> places;
        std::vector<BytesView> stored;
        for (const std::size_t size : calls.measure()) {
            places.push_back(values.texts.allocate(size));
            stored.push_back(size == 0 ? kZeroLengthText : BytesView(places.back(), size));
        }
        calls.write(std::move(places));
        return stored;
    }

    // Keeps panes apart, or else retractions from insertions.
    Column subgroupsOf(const RowBatch& input) const
    {
        Column column{{TypeKind::kBigint}};
        if (!bounds_) {
            for (std::size_t row = 0; row < input.size(); ++row)
                column.cells.push_back(input.retracts[row]);
            return column;
        }
        const Column& times = input.columns[*input_.timeColumn];
        column.cells = times.cells;
        for (std::int64_t& cell : column.cells) {
            const std::int64_t ms = millisOfCell(cell, times.type);
            cell = isEventTime(ms) ? bounds_->paneOf(ms).startMs : kNullCell;
        }
        return column;
    }

    void emit(const RowBatch& input, std::uint32_t last, std::int64_t rows, BytesView calls,
              RowBatch& out) const
    {
        Column* to = out.columns.data();
        for (const std::size_t i : input_.key)
            (to++)->append(input.columns[i], last);
        if (group_.window) (to++)->append(input.columns[*input_.timeColumn], last);
        (to++)->cells.push_back(input.retracts[last] != 0 ? -rows : rows);
        to->texts.push_back(calls);
        out.endRow(false, input.origins[last], input.slots[last]);
    }

    GroupOperator group_;
    StageInput input_;
    Accumulators empty_;
    std::optional<WindowBounds> bounds_;
};

}  // namespace

bool canPreaggregate(const GroupOperator& group, const std::vector<StageInput>& inputs)
{
    if (group.window && group.window->everyMs == 0) return false;
    // A source may retract rows that it has never inserted, which only the whole group can tell.
    for (const StageInput& input : inputs)
        if (input.retracts && input.fromSource) return false;
    const bool retracts = std::ranges::any_of(inputs, &StageInput::retracts);
    return std::ranges::none_of(group.calls, [&](const Aggregation& call) {
        return call.distinct || call.collects
               || (retracts && Accumulator(call, inputs[0].columns).isExtreme());
    });
}

void splitAggregate(Stage& sender, StageInput& received, GroupOperator& group)
{
    FS_CHECK(!group.partial && !group.merges && (!group.window || received.timeColumn));
    Fields partial;
    for (const std::size_t i : received.key)
        partial.push_back(received.columns[i]);
    received.key = allColumns(partial.size());
    if (group.window) partial.push_back(received.columns[*received.timeColumn]);
    received.timeColumn = group.window ? std::optional(received.key.size()) : std::nullopt;
    partial.push_back({"rows", {TypeKind::kBigint}});
    partial.push_back({"partials", {TypeKind::kText}});
    sender.operation = GroupOperator{group.calls, group.window, true, {}, group.keepsEmpty};
    sender.emitted = sender.columns = partial;
    sender.retracts = received.retracts = false;
    group.merges = std::exchange(received.columns, partial);
}

MadeOperator makePartialGroups(const Stage& stage, const GroupOperator& operation)
{
    FS_CHECK(operation.partial && !operation.merges);
    return std::unique_ptr<StageOperator>(
        std::make_unique<PartialGroups>(operation, unitedInput(stage)));
}

}  // namespace foreshard::sql
