#pragma once
// WindowDistinct holds the arguments of one key's DISTINCT calls, by pane. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/accumulator.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

class WindowDistinct {
public:
    enum class Method : std::uint8_t {
        kOnePane,  // of each window, so no value repeats
        kRescan,   // reads all values for each window
        kCounted   // counts the panes of each value as the window slides; not for min or max
    };

    WindowDistinct(Method method, const Accumulators& empty, StageWork& work, BytesView key);
    WindowDistinct(const WindowDistinct&) = delete;
    WindowDistinct& operator=(const WindowDistinct&) = delete;

    void add(std::size_t call, const RowBatch& input, RowList rows, std::int64_t paneMs);
    // Adds the values of the panes before `endMs`, and forgets those before `keptFromMs`.
    void closeWindow(Accumulators& calls, std::int64_t endMs, std::int64_t keptFromMs);

private:
    // The values of the panes before `endMs`.
    struct Totals {
        Accumulators calls;
        std::int64_t endMs = kNoTime;
    };

    Totals loadTotals() const;
    void storeTotals(const Totals& totals);
    // `place` is a key of values_.
    void count(BytesView place, std::int64_t change, Accumulators& calls);
    // In portions, each in order. `visit` may change the map.
    void forEachIn(std::int64_t fromMs, std::int64_t endMs,
                   const std::function<void(BytesView place)>& visit);

    Method method_;
    const Accumulators& empty_;
    StageWork& work_;
    Bytes valuesKey_;
    Bytes totalsKey_;
    SortedMap values_;
};

}  // namespace foreshard::sql
