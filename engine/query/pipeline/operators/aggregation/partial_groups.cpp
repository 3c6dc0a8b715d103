#include "engine/query/pipeline/operators/aggregation/partial_groups.h"

#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/operators/aggregation/call_columns.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <algorithm>
#include <bit>

namespace foreshard::sql {
namespace {

// Partial rows that replace fewer rows each cost more than they save.
constexpr std::size_t kReductionMin = 4;

// Visits those of the first `count` rows that have a time.
template <class Visit>
void forEachPane(const GroupOperator& group, const StageInput& input, const RowBatch& rows,
                 std::size_t count, Visit visit)
{
    const WindowBounds bounds(group.window.value_or(WindowSpec{}));
    const Column& times = rows.columns[input.timeColumn.value_or(0)];
    WindowBounds::Pane pane;
    for (std::size_t row = 0; row < count; ++row) {
        const std::int64_t ms = times.millisAt(row);
        if (!isEventTime(ms)) continue;
        if (ms < pane.startMs || ms >= pane.endMs) pane = bounds.paneOf(ms);
        visit(row, pane);
    }
}

// The first `count` rows by key, and by pane or else by sign.
RowGroups subgroupsOf(const GroupOperator& group, const StageInput& input, const RowBatch& rows,
                      std::size_t count)
{
    RowGroups groups(count);
    for (const std::size_t i : input.key)
        groups.divideBy(rows.columns[i]);
    if (!group.window && rows.retracts.empty()) return groups;
    Column extra{{TypeKind::kBigint}, std::vector<std::int64_t>(count, kNullCell)};
    for (std::size_t row = 0; row < count && !group.window; ++row)
        extra.cells[row] = rows.retracts[row];
    if (group.window)
        forEachPane(group, input, rows, count, [&extra](std::size_t row, WindowBounds::Pane pane) {
            extra.cells[row] = pane.startMs;
        });
    groups.divideBy(extra);
    return groups;
}

std::vector<std::int64_t> countsOf(const RowBatch& input, GroupedRows of, bool merges)
{
    std::vector<std::int64_t> counts(of.groups.size());
    const RowList groupOf = of.groups.groupOfRow();
    for (const std::uint32_t row : of.rows)
        counts[groupOf[row]] += merges ? rowsOfPartial(input, row) : 1;
    return counts;
}

// The stored accumulators of each group.
std::vector<BytesView> accumulate(const Accumulators& empty, const RowBatch& input, GroupedRows of,
                                  bool merges, ValueContext& values)
{
    CallColumns calls(empty, of.groups.size(), false);
    std::vector<std::uint32_t> accepted;
    if (merges) calls.merge(input.columns.back().texts, of.groups.groupOfRow());
    for (std::size_t call = 0; call < calls.size() && !merges; ++call)
        calls[call].add(input, acceptedRows(empty[call], input, of.rows, accepted),
                        of.groups.groupOfRow());
    std::vector<char*> places;
    std::vector<BytesView> stored;
    for (const std::size_t size : calls.measure()) {
        places.push_back(values.texts.allocate(size));
        stored.push_back(size == 0 ? kZeroLengthText : BytesView(places.back(), size));
    }
    calls.write(std::move(places));
    return stored;
}

// Whether a row is late depends on the stream time at its record, which a partial row lacks.
bool hasLateRows(const GroupOperator& group, const StageInput& input, const RowBatch& rows)
{
    bool isLate = false;
    if (group.window && !rows.watermarks.empty())
        forEachPane(group, input, rows, rows.size(), [&](std::size_t row, WindowBounds::Pane pane) {
            isLate |= rows.watermarks[row] - input.delayMs >= pane.endMs;
        });
    return isLate;
}

// How many groups `rows` rows have, if they resemble the sample. The share of its groups with one
// row estimates how fast new ones appear (Good, 1953). Uses integers, because a partition must cut
// the same frames again on another machine.
std::size_t estimateGroups(const RowGroups& sample, std::size_t rows)
{
    const auto singles = static_cast<std::size_t>(std::ranges::count(sample.countRows(), 1U));
    std::size_t groups = sample.size();
    for (std::size_t seen = sample.groupOfRow().size(); seen < rows; seen *= 2)
        groups += groups * singles / sample.size() * std::min(seen, rows - seen) / seen;
    return groups;
}

// As differences between neighbours.
TextColumn originsByGroup(const RowBatch& rows, GroupedRows of,
                          const std::vector<std::int64_t>& counts,
                          std::vector<std::uint32_t>& lastRows, ValueContext& values)
{
    struct List {
        char* end = nullptr;
        std::uint64_t previous = 0;
    };
    // The first difference is from 0, and no other is larger than twice the range of all origins.
    constexpr std::size_t kVarintBytesMax = 10;
    const auto [least, most] = std::ranges::minmax(rows.origins);
    const auto each = static_cast<std::size_t>(std::bit_width(most - least)) / 7 + 1;
    char* next = values.texts.allocate(kVarintBytesMax * counts.size() + each * of.rows.size());
    std::vector<List> lists(counts.size());
    TextColumn texts(counts.size());
    for (std::size_t group = 0; group < lists.size(); ++group) {
        texts[group] = {next, next};
        lists[group].end = next;
        next += kVarintBytesMax + each * static_cast<std::size_t>(counts[group]);
    }
    const RowList groupOf = of.groups.groupOfRow();
    const std::uint64_t* const origins = rows.origins.data();
    lastRows.resize(counts.size());
    for (const std::uint32_t row : of.rows) {
        const std::uint32_t group = groupOf[row];
        const std::uint64_t origin = origins[row];
        List& list = lists[group];
        lastRows[group] = row;
        list.end = writeVarint(list.end, foldSign(origin - std::exchange(list.previous, origin)));
    }
    for (std::size_t group = 0; group < lists.size(); ++group)
        texts[group] = {texts[group].data(), lists[group].end};
    return texts;
}

RowBatch makePartialRows(const GroupOperator& group, const StageInput& input, const RowBatch& rows,
                         GroupedRows of, ValueContext& values)
{
    const std::vector<std::int64_t> counts = countsOf(rows, of, false);
    std::vector<std::uint32_t> lastRows;
    TextColumn origins = originsByGroup(rows, of, counts, lastRows, values);
    const std::vector<BytesView> stored =
        accumulate(Accumulators(group.calls, input.columns), rows, of, false, values);
    Column sizes{{TypeKind::kBigint}};
    Column calls{{TypeKind::kText}};
    for (std::size_t from = 0; from < counts.size(); ++from) {
        if (counts[from] == 0) continue;
        lastRows[sizes.cells.size()] = lastRows[from];
        origins[sizes.cells.size()] = origins[from];
        sizes.cells.push_back(counts[from]);
        calls.texts.push_back(stored[from]);
    }
    lastRows.resize(sizes.cells.size());
    origins.resize(sizes.cells.size());
    RowBatch partials = rows.select(lastRows);
    partials.watermarks.clear();
    for (std::size_t i = 0; i < partials.columns.size(); ++i) {
        if (i == input.timeColumn || std::ranges::count(input.key, i) > 0) continue;
        std::ranges::fill(partials.columns[i].cells, kNullCell);
        std::ranges::fill(partials.columns[i].texts, kNullText);
    }
    partials.columns.push_back({{TypeKind::kText}, {}, std::move(origins)});
    partials.columns.push_back(std::move(sizes));
    partials.columns.push_back(std::move(calls));
    return partials;
}

// Has no state: it combines the rows of one frame.
class PartialGroups final : public StageOperator {
public:
    PartialGroups(GroupOperator group, StageInput input)
        : group_(std::move(group)), input_(std::move(input)), empty_(group_.calls, input_.columns)
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& input = sides.front();
        const bool merges = isPreaggregated(input, input_);
        const RowGroups groups = subgroupsOf(group_, input_, input, input.size());
        std::vector<std::uint32_t> rows = allRows(input.size());
        if (group_.keepsEmpty && !merges)
            std::erase_if(rows, [&seeds = input.columns[input_.columns.size() - 1]](auto row) {
                return seeds.isNullAt(row);
            });
        const auto counts = countsOf(input, {groups, rows}, merges);
        const auto stored = accumulate(empty_, input, {groups, rows}, merges, work.values);
        // Insertions come first, so that no count falls below zero.
        for (const bool retractions : {false, true}) {
            for (std::size_t group = 0; group < stored.size(); ++group) {
                const std::uint32_t last = groups.lastRows()[group];
                if ((input.retracts[last] != 0) == retractions)
                    emit(input, last, counts[group], stored[group], work.out);
            }
        }
    }

private:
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

void preaggregate(const Stage& stage, const StageInput& input, RowBatch& rows, ValueContext& values)
{
    constexpr std::size_t kSampleRows = 2048;
    constexpr std::size_t kEstimatedReductionMin = 3;  // the estimate tends to be high
    if (rows.size() < 2 * kSampleRows || input.isSeed || !takesPreaggregatedRows(stage)) return;
    const auto& group = std::get<GroupOperator>(stage.operation);
    const auto estimate = estimateGroups(subgroupsOf(group, input, rows, kSampleRows), rows.size());
    if (estimate * kEstimatedReductionMin > rows.size()) return;
    if (hasLateRows(group, input, rows)) return;
    const RowGroups groups = subgroupsOf(group, input, rows, rows.size());
    if (groups.size() * kReductionMin > rows.size()) return;
    rows = makePartialRows(group, input, rows, {groups, allRows(rows.size())}, values);
}

std::optional<RowBatch> partialRowsOf(const Stage& stage, const RowBatch& rows, GroupedRows of,
                                      ValueContext& values)
{
    if (of.rows.empty() || of.groups.size() * kReductionMin > of.rows.size()) return std::nullopt;
    return makePartialRows(std::get<GroupOperator>(stage.operation), stage.inputs.front(), rows, of,
                           values);
}

std::uint64_t representedRows(const Stage& stage, const StageInput& input, const RowBatch& rows)
{
    if (input.isSeed) return 0;
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    if (group == nullptr || (!group->merges && !isPreaggregated(rows, input))) return rows.size();
    std::uint64_t count = 0;
    for (std::size_t row = 0; row < rows.size(); ++row)
        count += static_cast<std::uint64_t>(std::abs(rowsOfPartial(rows, row)));
    return count;
}

RowBatch membersOfPartials(const RowBatch& partials)
{
    const std::size_t columns = partials.columns.size() - kPreaggregateTypes.size();
    std::vector<std::uint32_t> rows;
    std::vector<std::uint64_t> origins;
    for (std::uint32_t row = 0; row < partials.size(); ++row) {
        std::uint64_t origin = 0;
        for (NumberReader list(partials.columns[columns].texts[row]);
             list.ok() && !list.rest().empty();) {
            origins.push_back(origin += unfoldSign(takeVarint(list)));
            rows.push_back(row);
        }
    }
    RowBatch members = partials.select(rows);
    members.origins = std::move(origins);
    members.columns.resize(columns);
    return members;
}

MadeOperator makePartialGroups(const Stage& stage, const GroupOperator& operation)
{
    FS_CHECK(operation.partial && !operation.merges);
    return std::unique_ptr<StageOperator>(
        std::make_unique<PartialGroups>(operation, unitedInput(stage)));
}

}  // namespace foreshard::sql
