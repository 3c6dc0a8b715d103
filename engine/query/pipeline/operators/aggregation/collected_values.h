#pragma once
// CollectedValues holds the values of one call and one group in order, for a call whose result no
// running value can give. It leaves that result in the call's accumulator. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/accumulator.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

class CollectedValues {
public:
    static constexpr char kTags = 5;

    // Uses kTags tags from `tag` on. `number` is the call's position in its operator.
    CollectedValues(StageWork& work, BytesView groupKey, char tag, std::size_t number,
                    Accumulator& result);
    CollectedValues(const CollectedValues&) = delete;
    CollectedValues& operator=(const CollectedValues&) = delete;

    // Without a window. `mayRetract` is the same in every call.
    void update(const RowBatch& input, RowList rows, bool mayRetract);
    void clear();

    void addToPane(const RowBatch& input, RowList rows, std::int64_t paneMs);
    // Reduces the panes before `endMs`, and forgets those before `keptFromMs`.
    void closeWindow(std::int64_t endMs, std::int64_t keptFromMs);

private:
    // Where the last search for a percentile ended, so that the next one is short.
    struct Cursor {
        std::int64_t values = 0;
        std::int64_t before = 0;  // the values whose places are below `place`
        Bytes place = {};
    };

    Bytes keyWith(char tagOffset) const;
    bool isPercentile() const { return result_.reduction() <= Reduction::kDiscretePercentile; }
    // Appends to place_, and sets packed_. False: the row retracts an unknown value.
    bool locate(const RowBatch& input, std::uint32_t row, bool mayRetract);
    bool locateByArrival(bool retracts);
    // Returns the change in the number of values that count.
    std::int64_t changeCount(bool retracts);
    void findPercentile(Cursor& cursor);
    void findEnd(bool mayRetract);

    StageWork& work_;
    Accumulator& result_;
    const Aggregation& call_;
    Bytes key_;
    SortedMap values_;
    Bytes place_;
    Bytes packed_;
};

}  // namespace foreshard::sql
