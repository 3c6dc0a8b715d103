#pragma once
// Totals of one key's panes, so that a window of many panes needs only a few merges. This is the
// two-stack method: each older pane has the total from itself to the end of the older panes, and
// the newer panes share one total. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/accumulator.h"
#include "engine/query/pipeline/operators/sorted_map.h"

namespace foreshard::sql {

class PaneTotals {
public:
    PaneTotals(EntryStore& state, BytesView key);
    PaneTotals(const PaneTotals&) = delete;
    PaneTotals& operator=(const PaneTotals&) = delete;

    // Loads the total of the panes before `endMs`, and then forgets those before `keptFromMs`. A
    // value of `panes` is the pane's end and its accumulators.
    void closeWindow(const SortedMap& panes, std::int64_t endMs, std::int64_t keptFromMs,
                     Accumulators& calls);
    // Must be called when a pane gets rows.
    void noteChange(std::int64_t paneMs);

private:
    void rebuild(const SortedMap& panes, std::int64_t endMs, Accumulators& calls);

    EntryStore& state_;
    Bytes olderKey_;
    Bytes newerKey_;
    SortedMap older_;
};

}  // namespace foreshard::sql
