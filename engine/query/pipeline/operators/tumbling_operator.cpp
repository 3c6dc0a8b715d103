// GROUP BY with tumbling windows. Each window of a key is a group, whose timer is the window's end.
#include "engine/query/pipeline/operators/aggregation/group_entries.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <numeric>

namespace foreshard::sql {
namespace {

class TumblingGroups final : public StageOperator {
public:
    TumblingGroups(StageInput input, const GroupOperator& group)
        : input_(std::move(input)),
          calls_(group.calls),
          empty_(calls_, group.argumentsIn(input_.columns)),
          bounds_(group.window.value_or(WindowSpec{})),
          merges_(group.merges.has_value())
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& input = sides.front();
        ColumnList key = input_.key;
        key.push_back(input.columns.size());
        const bool merges = merges_ || isPreaggregated(input, input_);
        Column starts = admitRows(input, merges, work);
        input.columns.push_back(std::move(starts));
        const KeyGroups groups(input, key, 0);
        starts = std::move(input.columns.back());
        input.columns.pop_back();

        GroupEntries entries(groups, empty_, false, work.state);
        const std::int64_t before = std::reduce(entries.words.begin(), entries.words.end());
        merges ? entries.mergePartials(input) : addRows(input, groups, entries);
        work.fates.held += static_cast<std::uint64_t>(
            std::reduce(entries.words.begin(), entries.words.end()) - before);
        const std::vector<KeyEntry*>& stored = entries.store();
        WindowBounds::Pane window;
        for (std::size_t group = 0; group < stored.size(); ++group) {
            moveTo(starts.cells[groups.lastRows()[group]], window);
            work.state.setTimer(*stored[group], window.endMs);
        }
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        if (!work.scratch.has_value()) work.scratch = empty_;
        auto& calls = std::any_cast<Accumulators&>(work.scratch);
        RowBatch& out = work.out;
        const std::size_t keyColumns = input_.key.size();
        BytesView key = work.values.keep(entry.key().substr(kKeyHeadBytes));
        unpackRow(key, std::span(out.columns).first(keyColumns + 1));
        out.columns[keyColumns + 1].cells.push_back(timerMs);
        calls.load(EntryStore::bytes(entry));
        calls.appendResults(out, work.values);
        out.endRow(false, work.lastOrigin, slotOfPrefix(entry.key()));
        work.fates.released += static_cast<std::uint64_t>(EntryStore::word(entry));
        work.state.erase(entry);
    }

private:
    void moveTo(std::int64_t ms, WindowBounds::Pane& window) const
    {
        if (ms < window.startMs || ms >= window.endMs) window = bounds_.paneOf(ms);
    }

    // Drops the rows that are late or have no time. Returns the start of each other row's window.
    Column admitRows(RowBatch& input, bool merges, StageWork& work) const
    {
        const Column& times = input.columns[input_.timeColumn.value_or(0)];
        Column starts{{TypeKind::kBigint}, std::vector<std::int64_t>(input.size())};
        std::vector<std::uint32_t> kept(input.size());
        std::size_t count = 0;
        WindowBounds::Pane window;
        for (std::uint32_t row = 0; row < kept.size(); ++row) {
            const std::int64_t ms = times.millisAt(row);
            const bool hasTime = isEventTime(ms);
            if (hasTime) moveTo(ms, window);
            if (!hasTime || window.endMs <= work.watermarkAt(input, row)) {
                (hasTime ? work.late : work.fates.skipped) +=
                    static_cast<std::uint64_t>(merges ? rowsOfPartial(input, row) : 1);
                continue;
            }
            starts.cells[count] = window.startMs;
            kept[count++] = row;
        }
        if (count < kept.size()) input = input.select(RowList(kept).first(count));
        starts.cells.resize(count);
        return starts;
    }

    void addRows(const RowBatch& input, const KeyGroups& groups, GroupEntries& entries) const
    {
        for (const std::uint32_t group : groups.groupOfRow())
            ++entries.words[group];
        CallColumns& calls = entries.calls;
        const std::vector<std::uint32_t> rows = allRows(input.size());
        std::vector<std::uint32_t> accepted;
        for (std::size_t call = 0; call < calls.size(); ++call)
            calls[call].add(input, acceptedRows(empty_[call], input, rows, accepted),
                            groups.groupOfRow());
    }

    StageInput input_;
    std::vector<Aggregation> calls_;
    Accumulators empty_;
    WindowBounds bounds_;
    bool merges_;
};

}  // namespace

bool hasOneEntryPerWindow(const Stage& stage, const GroupOperator& operation)
{
    if (!stage.isRevised || !operation.window) return false;
    const WindowSpec& window = *operation.window;
    const StageInput input = unitedInput(stage);
    return window.everyMs == window.sizeMs && window.everyMonths == window.sizeMonths
           && !window.cumulates && input.timeColumn && !input.retracts
           && std::ranges::none_of(operation.calls, [](const Aggregation& call) {
                  return call.distinct || call.collects;
              });
}

MadeOperator makeTumblingGroups(const Stage& stage, const GroupOperator& operation)
{
    return std::unique_ptr<StageOperator>(
        std::make_unique<TumblingGroups>(unitedInput(stage), operation));
}

}  // namespace foreshard::sql
