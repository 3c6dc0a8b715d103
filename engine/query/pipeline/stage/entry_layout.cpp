#include "engine/query/pipeline/stage/entry_layout.h"

#include "engine/query/state/keyed_state.h"

namespace foreshard::sql {

EntryLayout::EntryLayout()
{
    appendNumber(initial_, kNeverMs);
    appendNumber(initial_, std::int64_t{0});
}

std::int64_t EntryLayout::wakeAt(const KeyStateView& state) const
{
    return loadNumber<std::int64_t>(state.fixed);
}

bool EntryLayout::isSpent(const KeyStateView& state) const
{
    return state.rest.empty() && BytesView(state.fixed, initial_.size()) == initial_;
}

void EntryLayout::measure(const KeyStateView& /*state*/, bool adds,
                          std::span<OperatorFigures> figures) const
{
    adds ? ++figures.front().open : --figures.front().open;
}

StageFigures stageFiguresOf(const KeyedState& state)
{
    StageFigures figures = state.finalRows().stageCounts();
    figures.stateEntries = state.keys();
    figures.stateBytes = state.figures().front().bytes;
    return figures;
}

}  // namespace foreshard::sql
